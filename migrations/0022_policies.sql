-- The projection of guards, proposals and principals: streams named `policy/KEY`.
--
-- It has no row in `projections`: older servers stop writing when they find one that they do not know, and an
-- upgrade alone must be reversible. The first policy event raises `min_program` instead.
CREATE TABLE policies (
  id          bigint      PRIMARY KEY,  -- position of the stream's first event
  key         text        COLLATE "C" NOT NULL UNIQUE,
  data        jsonb       NOT NULL,
  version     bigint      NOT NULL,
  created_at  timestamptz NOT NULL,
  updated_at  timestamptz NOT NULL
) WITH (fillfactor = 70);
ALTER TABLE policies ALTER data SET STATISTICS 0;

-- Where operators manage grants themselves, roles keep working: they get what they have on `settings`.
DO $$
DECLARE
  part  record;
BEGIN
  FOR part IN SELECT privilege_type AS what,
                     CASE grantee WHEN 0 THEN 'PUBLIC' ELSE quote_ident(pg_get_userbyid(grantee)) END AS who
              FROM pg_class, aclexplode(relacl)
              WHERE oid = 'settings'::regclass AND grantee <> relowner
                AND grantee IN (SELECT grantee FROM pg_class, aclexplode(relacl) WHERE oid = 'events'::regclass) LOOP
    EXECUTE format('GRANT %s ON policies TO %s', part.what, part.who);
  END LOOP;
END $$;

-- The three functions are as before, except that they know `policies`.
CREATE OR REPLACE FUNCTION begin_build(of_projection text, of_version integer, first_pass boolean)
RETURNS boolean LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  live     regclass := to_regclass(format('writ.%I', of_projection));
  built    regclass := to_regclass(format('writ_build.%I', of_projection));
  options  text;
  part     record;
BEGIN
  PERFORM writ.check_may_append();
  IF live IS NULL OR of_projection NOT IN (SELECT name FROM writ.projections UNION ALL SELECT 'policies') THEN
    RAISE EXCEPTION 'there is no projection named %', of_projection USING ERRCODE = 'no_data_found';
  END IF;
  IF built IS NOT NULL
     AND EXISTS (SELECT FROM writ.builds b WHERE b.projection = of_projection AND b.version = of_version)
     AND writ.columns_of(built) = writ.columns_of(live)
     AND (SELECT count(DISTINCT relowner) FROM pg_class WHERE oid IN (live, built)) = 1 THEN
    RETURN false;
  END IF;
  EXECUTE format('DROP TABLE IF EXISTS writ_build.%I', of_projection);
  SELECT string_agg(o, ', ') INTO options
  FROM pg_class, unnest(array_append(reloptions, 'autovacuum_enabled=false')) o WHERE oid = live;
  -- Autovacuum would be in the way of the switch.
  EXECUTE format('CREATE TABLE writ_build.%I (LIKE %s INCLUDING ALL EXCLUDING INDEXES) WITH (%s)',
                 of_projection, live, options);
  FOR part IN SELECT format('ADD CONSTRAINT %I %s', conname, pg_get_constraintdef(oid)) AS what
              FROM pg_constraint WHERE conrelid = live AND contype IN ('p', 'u') LOOP
    EXECUTE format('ALTER TABLE writ_build.%I %s', of_projection, part.what);
  END LOOP;
  FOR part IN SELECT replace(pg_get_indexdef(indexrelid), format(' ON %s ', live),
                             format(' ON writ_build.%I ', of_projection)) AS what
              FROM pg_index WHERE indrelid = live
              AND NOT EXISTS (SELECT FROM pg_constraint WHERE conindid = indexrelid) LOOP
    EXECUTE part.what;
  END LOOP;
  EXECUTE format('ALTER TABLE writ_build.%I OWNER TO %I', of_projection,
                 (SELECT pg_get_userbyid(relowner) FROM pg_class WHERE oid = live));
  FOR part IN SELECT privilege_type AS what,
                     CASE grantee WHEN 0 THEN 'PUBLIC' ELSE quote_ident(pg_get_userbyid(grantee)) END AS who
              FROM pg_class, aclexplode(relacl) WHERE oid = live AND grantee <> relowner LOOP
    EXECUTE format('GRANT %s ON writ_build.%I TO %s', part.what, of_projection, part.who);
  END LOOP;
  DELETE FROM writ.builds WHERE projection = of_projection;
  INSERT INTO writ.builds (projection, version, first_head, after_stream, position)
  SELECT of_projection, of_version, position, CASE WHEN first_pass THEN '' END, 0 FROM writ.log_head;
  RETURN true;
END $$;

CREATE OR REPLACE FUNCTION erase_copies(of_position bigint) RETURNS void LANGUAGE plpgsql
SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  erased  record;
  model   text;
BEGIN
  SELECT stream, version INTO erased FROM writ.events WHERE position = of_position;
  DELETE FROM writ.commands
  WHERE first_position = (SELECT max(first_position) FROM writ.commands
                          WHERE first_position <= of_position AND last_position >= first_position)
    AND last_position >= of_position;
  DELETE FROM writ.commands
  WHERE last_position < first_position AND first_position > of_position
    AND first_position <= (SELECT position FROM writ.events
                           WHERE stream = erased.stream AND version = erased.version + 1);
  -- The row that an interrupted rebuild left. Only in a table of ours: the triggers of another would run with the
  -- owner's rights.
  FOR model IN SELECT projection FROM writ.builds WHERE projection IN ('settings', 'resources', 'policies') LOOP
    IF EXISTS (SELECT FROM pg_class built JOIN pg_class live USING (relowner)
               WHERE built.oid = to_regclass('writ_build.' || model) AND live.oid = to_regclass('writ.' || model)) THEN
      EXECUTE format('UPDATE writ_build.%I SET data = ''null'' WHERE version = $1 AND key = substr($2, length($3) + 1)'
                     ' AND starts_with($2, $3)', model)
      USING erased.version, erased.stream,
            CASE model WHEN 'settings' THEN 'settings/' WHEN 'policies' THEN 'policy/' ELSE 'resource/' END;
    END IF;
  END LOOP;
END $$;

CREATE OR REPLACE FUNCTION erase_event(of_position bigint) RETURNS text
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  recorded  record;
  target    record;
BEGIN
  PERFORM writ.check_may_append();
  SELECT position, type, envelope::jsonb -> 'detail' ->> 'erased_position' AS of INTO recorded
  FROM writ.events WHERE stream = 'log' ORDER BY version DESC LIMIT 1;
  IF (recorded.type, recorded.of) IS DISTINCT FROM ('log.erased', of_position::text) THEN
    RAISE EXCEPTION 'an erasure is recorded first' USING ERRCODE = 'object_not_in_prerequisite_state';
  END IF;
  SELECT stream, version, payload INTO target FROM writ.events WHERE position = of_position;
  IF NOT FOUND OR of_position = recorded.position THEN RETURN 'missing'; END IF;
  IF target.stream = 'log' THEN RETURN 'log'; END IF;
  IF target.payload IS NULL THEN RETURN 'erased'; END IF;
  IF NOT EXISTS (SELECT FROM writ.events
                 WHERE stream = target.stream AND version = target.version + 1) THEN
    RETURN 'newest';
  END IF;
  -- The locks of rebuilds. One that begins now waits for this transaction.
  IF NOT (pg_try_advisory_xact_lock(hashtext('writ.builds'), hashtext('settings'))
          AND pg_try_advisory_xact_lock(hashtext('writ.builds'), hashtext('policies'))
          AND pg_try_advisory_xact_lock(hashtext('writ.builds'), hashtext('resources'))) THEN
    RETURN 'rebuilding';
  END IF;
  UPDATE writ.events SET payload = NULL, payload_salt = NULL WHERE position = of_position;
  PERFORM writ.erase_copies(of_position);
  RETURN '';
END $$;
