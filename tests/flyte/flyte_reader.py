"""Reads settings as Flyte's run service does: one query, the published messages, and a merge that knows no locks."""

import psycopg
from flyteidl2.settings import settings_definition_pb2 as idl
from google.protobuf import json_format


def leaves(message, prefix=""):
    for field, child in message.ListFields():
        if "state" not in child.DESCRIPTOR.fields_by_name:
            yield from leaves(child, f"{prefix}{field.name}.")
        elif child.state != idl.SETTING_STATE_INHERIT:
            yield prefix + field.name, child


def merge(levels):
    """Values by path, from ProtoJSON records, broadest first. UNSET is None."""
    merged = {}
    for level in levels:
        for path, leaf in leaves(json_format.ParseDict(level, idl.Settings(), ignore_unknown_fields=True)):
            name, = set(leaf.DESCRIPTOR.fields_by_name) - {"state", "scope_level"}
            if leaf.state == idl.SETTING_STATE_UNSET:
                merged[path] = None
            elif name == "map_value":
                merged[path] = (merged.get(path) or {}) | dict(leaf.map_value.entries)
            else:
                merged[path] = getattr(leaf, name)
    return merged


def storage_keys(scope):
    domain, _, project = scope.partition("/")
    return list(dict.fromkeys(["v1:::", f"v1::{domain}:", f"v1::{domain}:{project}"]))


class FlyteReader:
    def __init__(self, url):
        self._url = url
        self._connection = psycopg.connect(url, autocommit=True)

    def close(self):
        self._connection.close()

    def reconnect(self):
        self.close()
        self._connection = psycopg.connect(self._url, autocommit=True)

    def read(self, scope):
        keys = storage_keys(scope)
        found = self._connection.execute("SELECT * FROM settings WHERE key = ANY(%s)", [keys])
        # Like Flyte, this fails if the table gains a column.
        rows = {key: data for _id, key, data, _version, _created, _updated in found}
        return merge(rows[key] for key in keys if key in rows)
