-- A stand-in for Flyte's database, to try the mirror without Flyte: its table, with two scopes.
CREATE TABLE settings (
  id bigserial PRIMARY KEY,
  key text UNIQUE NOT NULL,
  data jsonb DEFAULT '{}' NOT NULL,
  version bigint DEFAULT 1 NOT NULL,
  created_at timestamptz DEFAULT now() NOT NULL,
  updated_at timestamptz DEFAULT now() NOT NULL
);

INSERT INTO settings (key, data) VALUES
  ('v1::production:', '{"taskResource": {"max": {"gpu": {"state": "SETTING_STATE_VALUE", "quantityValue": "8"}}}}'),
  ('v1::production:recsys', '{"taskResource": {"max": {"gpu": {"state": "SETTING_STATE_VALUE", "quantityValue": "16"}}}}');
