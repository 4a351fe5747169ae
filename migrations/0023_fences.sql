-- The first event that an older server would misread raises `min_program`. An upgrade alone does not, so it can be
-- rolled back.
CREATE FUNCTION raise_min_program(needed integer) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM writ.check_may_append();
  UPDATE writ.schema_info SET min_program = needed WHERE min_program < needed;
END $$;

-- Servers of storage format 3 do not read `min_program` before every append. From that first event on, an append must
-- also move this column, which they do not know.
ALTER TABLE log_head ADD COLUMN fence bigint CONSTRAINT server_is_too_old CHECK (fence = position);

-- Returns the head. If that is beyond `confirmed`, the row lock writes WAL, so the caller's commit waits until the
-- synchronous standbys have everything up to the head. A row lock leaves no dead tuple, and only its one holder can
-- hang while the standbys are away.
CREATE FUNCTION replication_barrier(confirmed bigint) RETURNS bigint
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET lock_timeout = '2s' AS $$
DECLARE
  head bigint := (SELECT position FROM writ.log_head ORDER BY position DESC LIMIT 1);
BEGIN
  IF head > confirmed THEN
    PERFORM FROM writ.schema_info FOR UPDATE;
  END IF;
  RETURN coalesce(head, 0);
END $$;
