-- One settings event.
WITH moved AS (
  UPDATE log_head SET position = $head::bigint, tree_size = $head, recorded_at = $time::timestamptz,
                      root = $root::bytea, frontier = $frontier::bytea,
                      fence = CASE WHEN fence IS NOT NULL OR $min_program::bigint > 0 THEN $head END
  WHERE position = $old_head::bigint AND epoch = $epoch::bigint AND root = $old_root::bytea
    AND ($locked::boolean OR abs(extract(epoch FROM clock_timestamp() - $time::timestamptz)) < 1
         OR $time = recorded_at AND $time > clock_timestamp())
  RETURNING log_head.position AS head
), batch AS NOT MATERIALIZED (
  SELECT ($positions::bigint[])[1] AS position, ($streams::text[])[1] AS stream,
         ($versions::bigint[])[1] AS version, ($types::text[])[1] AS type, ($actors::text[])[1] AS actor,
         ($reasons::text[])[1] AS reason, ($request_ids::text[])[1] AS request_id,
         ($command_ids::uuid[])[1] AS command_id, ($payloads::text[])[1] AS payload,
         ($salts::bytea[])[1] AS payload_salt, ($envelopes::text[])[1] AS envelope,
         ($leaf_hashes::bytea[])[1] AS leaf_hash, ($firsts::bigint[])[1] AS first
  FROM moved WHERE cardinality($positions) > 0
), appended AS (
  INSERT INTO events (position, stream, version, type, actor, reason, request_id, command_id, payload,
                      payload_salt, envelope, leaf_hash, recorded_at)
  SELECT position, stream, version, type, actor, reason, request_id, command_id, payload, payload_salt,
         envelope, leaf_hash, $time FROM batch
), ends AS (
  SELECT stream, first AS first_position, $time AS first_recorded_at, position, version, type,
         $time AS recorded_at, payload FROM batch WHERE first > 0
), newer_settings AS (
  SELECT ends.*, (SELECT ctid FROM settings
                  WHERE key >= substr(stream, length('settings/') + 1) AND key <= substr(stream, length('settings/') + 1)
                  ORDER BY key DESC LIMIT 1) AS place
  FROM ends WHERE starts_with(stream, 'settings/')
), updated_settings AS (
  UPDATE settings SET data = newer.payload::jsonb, version = newer.version, updated_at = newer.recorded_at FROM newer_settings newer WHERE settings.ctid = place
), first_settings AS (
  SELECT * FROM newer_settings WHERE place IS NULL
), fold_settings AS (
  
INSERT INTO settings (id, key, data, version, created_at, updated_at)
SELECT first_position, substr(stream, 10), coalesce(payload, 'null')::jsonb, version,
       first_recorded_at, recorded_at
FROM first_settings
), step AS (
  UPDATE projections SET position = $head FROM moved
  WHERE name = 'changed_paths' AND projections.position = $old_head AND $has_paths::boolean RETURNING name
), paths AS (
  INSERT INTO changed_paths (path, position, stream)
  SELECT p.* FROM step, unnest($paths::text[], $path_positions::bigint[], $path_streams::text[]) p
)
SELECT CASE WHEN $notify::boolean THEN pg_notify('writ_log', head::text) END,
       CASE WHEN $min_program > 0 THEN raise_min_program($min_program::integer) END
FROM moved;

-- A batch of settings and resources, with idempotency keys.
WITH moved AS (
  UPDATE log_head SET position = $head::bigint, tree_size = $head, recorded_at = $time::timestamptz,
                      root = $root::bytea, frontier = $frontier::bytea,
                      fence = CASE WHEN fence IS NOT NULL OR $min_program::bigint > 0 THEN $head END
  WHERE position = $old_head::bigint AND epoch = $epoch::bigint AND root = $old_root::bytea
    AND ($locked::boolean OR abs(extract(epoch FROM clock_timestamp() - $time::timestamptz)) < 1
         OR $time = recorded_at AND $time > clock_timestamp())
    AND NOT EXISTS (SELECT FROM unnest($key_actors::text[], $keys::text[]) AS k (actor, key)
                    JOIN commands c ON c.actor = k.actor AND c.idempotency_key = k.key)
  RETURNING log_head.position AS head
), batch AS (
  SELECT b.* FROM moved, unnest(
    $positions::bigint[], $streams::text[], $versions::bigint[], $types::text[], $actors::text[],
    $reasons::text[], $request_ids::text[], $command_ids::uuid[], $payloads::text[], $salts::bytea[],
    $envelopes::text[], $leaf_hashes::bytea[], $firsts::bigint[])
    AS b (position, stream, version, type, actor, reason, request_id, command_id,
          payload, payload_salt, envelope, leaf_hash, first)
), appended AS (
  INSERT INTO events (position, stream, version, type, actor, reason, request_id, command_id, payload,
                      payload_salt, envelope, leaf_hash, recorded_at)
  SELECT position, stream, version, type, actor, reason, request_id, command_id, payload, payload_salt,
         envelope, leaf_hash, $time FROM batch
), ends AS (
  SELECT stream, first AS first_position, $time AS first_recorded_at, position, version, type,
         $time AS recorded_at, payload FROM batch WHERE first > 0
), entries AS (
  SELECT e.* FROM moved, unnest($entry_streams::text[], $entries::text[]) e (stream, content)
), newer_settings AS (
  SELECT ends.*, (SELECT ctid FROM settings
                  WHERE key >= substr(stream, length('settings/') + 1) AND key <= substr(stream, length('settings/') + 1)
                  ORDER BY key DESC LIMIT 1) AS place
  FROM ends WHERE starts_with(stream, 'settings/')
), updated_settings AS (
  UPDATE settings SET data = newer.payload::jsonb, version = newer.version, updated_at = newer.recorded_at FROM newer_settings newer WHERE settings.ctid = place
), first_settings AS (
  SELECT * FROM newer_settings WHERE place IS NULL
), fold_settings AS (
  
INSERT INTO settings (id, key, data, version, created_at, updated_at)
SELECT first_position, substr(stream, 10), coalesce(payload, 'null')::jsonb, version,
       first_recorded_at, recorded_at
FROM first_settings
), newer_resources AS (
  SELECT ends.*, (SELECT ctid FROM resources
                  WHERE key >= substr(stream, length('resource/') + 1) AND key <= substr(stream, length('resource/') + 1)
                  ORDER BY key DESC LIMIT 1) AS place
  FROM ends WHERE starts_with(stream, 'resource/')
), updated_resources AS (
  
UPDATE resources SET data = newer.payload::json, version = newer.version, updated_at = newer.recorded_at,
                     position = newer.position,
                     uid = CASE WHEN newer.version = resources.version + 1 AND newer.type = 'resource.updated'
                                THEN resources.uid ELSE (newer.payload::json #>> '{metadata,uid}')::uuid END,
                     bytes = CASE WHEN newer.payload <> 'null' THEN octet_length(newer.payload) ELSE 0 END FROM newer_resources newer WHERE resources.ctid = place
), first_resources AS (
  SELECT * FROM newer_resources WHERE place IS NULL
), fold_resources AS (
  
INSERT INTO resources (id, key, data, version, created_at, updated_at, position, type, namespace, name,
                       uid, bytes)
SELECT first_position, substr(stream, 10), coalesce(payload, 'null')::json, version, first_recorded_at,
       recorded_at, position, split_part(stream, '/', 2) || '/' || split_part(stream, '/', 3),
       split_part(stream, '/', 4), split_part(stream, '/', 5),
       (payload::json #>> '{metadata,uid}')::uuid,
       CASE WHEN payload <> 'null' THEN octet_length(payload) ELSE 0 END
FROM first_resources
), resource_changes AS (
  SELECT split_part(stream, '/', 2) || '/' || split_part(stream, '/', 3) AS type, newer.position,
         (payload <> 'null')::integer - (uid IS NOT NULL)::integer AS objects,
         CASE WHEN payload <> 'null' THEN octet_length(payload) ELSE 0 END - coalesce(old.bytes, 0) AS bytes
  FROM newer_resources newer LEFT JOIN resources old ON old.ctid = place
), resource_sums AS (
  SELECT type, max(position) AS position, sum(objects) AS objects, sum(bytes) AS bytes,
         (SELECT ctid FROM resource_types old WHERE old.type >= changes.type AND old.type <= changes.type
          ORDER BY old.type DESC LIMIT 1) AS place
  FROM resource_changes changes GROUP BY type
), resource_totals AS (
  UPDATE resource_types types
  SET position = sums.position, objects = types.objects + sums.objects, bytes = types.bytes + sums.bytes
  FROM resource_sums sums WHERE types.ctid = sums.place
), resource_first AS (
  INSERT INTO resource_types (type, position, objects, bytes)
  SELECT type, position, objects, bytes FROM resource_sums WHERE place IS NULL
), resource_entries AS (
  SELECT *, count(stored_at) OVER same AS stored, count(*) OVER same AS copies FROM (
    SELECT CASE WHEN right(told.id, 1) = '-' THEN coalesce((
             SELECT ctid FROM resource_index old
             WHERE (old.type, old.index, old.value, old.namespace, old.place, old.name) =
                   (objects.type, left(told.id, -1), entry ->> 0, objects.namespace, entry ->> 1, objects.name)),
             '(0,0)') END AS stored_at,
           type, rtrim(told.id, '+-') AS index, entry ->> 0 AS value, namespace, entry ->> 1 AS place, name, key
    FROM (SELECT split_part(substr(stream, 10), '#', 1) AS key,
                 split_part(stream, '/', 2) || '/' || split_part(stream, '/', 3) AS type,
                 split_part(stream, '/', 4) AS namespace, split_part(split_part(stream, '/', 5), '#', 1) AS name, content
          FROM entries OFFSET 0) objects,
         jsonb_each(content::jsonb) told (id, places), jsonb_array_elements(places) entry
    UNION ALL
    SELECT old.* FROM entries CROSS JOIN LATERAL (
      SELECT ctid, type, index, value, namespace, place, name, key FROM resource_index
      WHERE key = split_part(substr(stream, 10), '#', 1)
        AND array_position(ARRAY(SELECT json_object_keys(content::json)), index) IS NOT NULL OFFSET 0) old
  ) wanted_and_stored WINDOW same AS (PARTITION BY value, name, index, place, namespace, type)
), resource_left AS (
  DELETE FROM resource_index WHERE ctid = ANY (ARRAY(SELECT stored_at FROM resource_entries WHERE stored = copies))
), resource_entered AS (
  INSERT INTO resource_index (type, index, value, namespace, place, name, key)
  SELECT type, index, value, namespace, place, name, key FROM resource_entries WHERE stored = 0
  ON CONFLICT DO NOTHING
), step AS (
  UPDATE projections SET position = $head FROM moved
  WHERE name = 'changed_paths' AND projections.position = $old_head AND $has_paths::boolean RETURNING name
), paths AS (
  INSERT INTO changed_paths (path, position, stream)
  SELECT p.* FROM step, unnest($paths::text[], $path_positions::bigint[], $path_streams::text[]) p
), remembered AS (
  INSERT INTO commands (actor, idempotency_key, command_id, fingerprint, first_position, last_position,
                        created_at)
  SELECT k.*, $time FROM moved, unnest($key_actors, $keys, $key_command_ids::uuid[], $fingerprints::bytea[],
                                       $key_firsts::bigint[], $key_lasts::bigint[]) k
)
SELECT CASE WHEN $notify::boolean THEN pg_notify('writ_log', head::text) END,
       CASE WHEN $min_program > 0 THEN raise_min_program($min_program::integer) END
FROM moved;
