-- How far each webhook has been delivered. Not a projection: the log cannot rebuild it.
CREATE TABLE consumers (
  name      text   COLLATE "C" PRIMARY KEY,
  position  bigint NOT NULL
) WITH (fillfactor = 10);
