-- Leases and Events. They change every few seconds and matter only for a while, so they stay out of the log.
CREATE TABLE expiring_objects (
  type        text        COLLATE "C" NOT NULL,  -- INSTANCE/PLURAL
  namespace   text        COLLATE "C" NOT NULL,
  name        text        COLLATE "C" NOT NULL,
  data        text        NOT NULL,
  version     bigint      NOT NULL,              -- from the clock, so that none is reused after an expiry or a restore
  expires_at  timestamptz NOT NULL,
  PRIMARY KEY (type, namespace, name)
);
CREATE INDEX expiring_objects_expiry ON expiring_objects (expires_at);

-- Other writers wait while a commit's objects are compressed. Stored rows stay as they are.
DO $$
BEGIN
  ALTER TABLE resources ALTER data SET COMPRESSION lz4;
EXCEPTION WHEN feature_not_supported THEN
  NULL;
END $$;
