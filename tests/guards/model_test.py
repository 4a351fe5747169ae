"""Seeded histories of writes, locks, exceptions, reverts and passing time, against an independent model.

WRIT_GUARD_STEPS and WRIT_GUARD_SEED give longer and other histories.
"""

import collections
import copy
import math
import os
import random
import time
from datetime import UTC, datetime

from deployment import AUDIT, GPU, GUARD, SETTINGS, UNSET, VALUE, Deployment, key, main

LIMIT, ANONYMOUS, QUEUE = "run.max_action_concurrency", "app.disallow_anonymous", "run.default_queue"
ENTRIES = {'labels["a"]': "a", 'labels["b"]': "b"}
FIELDS = {GPU: ["taskResource", "max", "gpu", "quantityValue"], LIMIT: ["run", "maxActionConcurrency", "intValue"],
          ANONYMOUS: ["app", "disallowAnonymous", "boolValue"], QUEUE: ["run", "defaultQueue", "stringValue"]}
# None is UNSET.
CHOICES = {GPU: ["2", "8", "8000m", "32", None], LIMIT: ["0", "5", "50", None], ANONYMOUS: [True, False, None],
           QUEUE: ["x", "y", "z", None], **{path: ["1", "2"] for path in ENTRIES}}
LOOSENESS = {GPU: {"2": 2, "8": 8, "8000m": 8, "32": 32, None: math.inf},
             LIMIT: {"5": 5, "50": 50, "0": math.inf, None: math.inf},
             ANONYMOUS: {True: 0, False: 1, None: 1}}
CHAINS = {"": [""], "d": ["", "d"], "d/p": ["", "d", "d/p"], "d/q": ["", "d", "d/q"]}


def within(path, value, limit):
    return LOOSENESS[path][value] <= LOOSENESS[path][limit] if path in LOOSENESS else value == limit


def encode(record):
    """A record with None for its entries has an UNSET map."""
    settings = {}
    for path in record.keys() & FIELDS.keys():
        *groups, name, field = FIELDS[path]
        group = settings
        for step in groups:
            group = group.setdefault(step, {})
        group[name] = {"state": UNSET} if record[path] is None else {"state": VALUE, field: record[path]}
    if entries := {name: record[path] for path, name in ENTRIES.items() if path in record}:
        settings["labels"] = {"state": UNSET} if None in entries.values() else {"state": VALUE, "mapValue": {"entries": entries}}
    return settings


def decode(settings, path):
    if path in ENTRIES:
        return settings.get("labels", {}).get("mapValue", {}).get("entries", {}).get(ENTRIES[path])
    *steps, field = FIELDS[path]
    for step in steps:
        settings = settings.get(step, {})
    return settings.get(field, "0" if path == LIMIT else False) if settings.get("state") == VALUE else None


def change_set(scope, fields):
    return {"changes": [{"key": key(scope), **fields}]}


class Model:
    def __init__(self):
        self.versions = {scope: [{}] for scope in CHAINS}
        self.locks = {}  # (scope, path): a number of its own
        self.exceptions = {}  # (scope, path): (value, end, numbers of the lifted locks)

    def asked(self, scope, path, now=math.inf):
        for level in reversed(CHAINS[scope]):
            value, end, _ = self.exceptions.get((level, path), (None, 0, []))
            if now < end:
                return value
            if path in self.versions[level][-1]:
                return self.versions[level][-1][path]
        return None

    def limits(self, scope, path):
        """(number, locked path, limit) of each lock above the scope."""
        found = [(self.locks[level, name], name, self.asked(level, path)) for level in CHAINS[scope][:-1]
                 for name in sorted({path, path.split("[")[0]}) if (level, name) in self.locks]
        return found if path in LOOSENESS else [(number, name, found[0][2]) for number, name, _ in found]

    def broken(self, scope, path, value, now, own=True):
        """The locked paths that `value` is looser than, where no live exception allows it."""
        live = [one for level in CHAINS[scope][:None if own else -1]
                if (one := self.exceptions.get((level, path))) and now < one[1]]
        return [name for number, name, limit in self.limits(scope, path) if not within(path, value, limit)
                and not any(number in lifts and within(path, value, allowed) for allowed, _, lifts in live)]

    @staticmethod
    def can_lock(record, path):
        if path == "labels":
            return bool(record.keys() & ENTRIES.keys())
        return path in record and (record[path] is not None or path in (ANONYMOUS, QUEUE))

    def accepts(self, scope, record, now):
        changed = record.items() - self.versions[scope][-1].items()
        broken = [name for path, value in changed for name in self.broken(scope, path, value, now, own=False)
                  if not (value is None and name in ENTRIES)]
        return not broken and all(self.can_lock(record, path) for level, path in self.locks if level == scope)


class RandomHistory(Deployment):
    def change(self, scope, **fields):
        return self.send(GUARD + "ApplyChanges", change_set(scope, fields))

    def write_record(self, scope, path):
        versions = self.model.versions[scope]
        request = {"key": key(scope), "version": len(versions)}
        if len(versions) > 1 and self.random.random() < 0.2:
            version = self.random.randrange(1, len(versions))
            record, method, request["toVersion"] = versions[version - 1], AUDIT + "Revert", version
        else:
            record = {name: value for name, value in versions[-1].items()
                      if name != path and not (path in ENTRIES and name in ENTRIES and value is None)}
            if (draw := self.random.random()) < 0.8:
                record[path] = self.random.choice(CHOICES[path])
            elif draw < 0.9 and path in ENTRIES:
                record.update(dict.fromkeys(ENTRIES))
            method, request["settings"] = SETTINGS + "UpdateSettings", encode(record)
        # The database's clock decides, which the server only estimates.
        start = time.time() - 1
        response = self.send(method, request)
        accepted = "code" not in response
        moments = [start, time.time() + 1]
        moments += [end for _, end, _ in self.model.exceptions.values() if moments[0] < end < moments[1]]
        self.assertIn(accepted, [self.model.accepts(scope, record, now) for now in moments], response)
        self.seen["accepted" if accepted else response["code"]] += 1
        if accepted:
            versions.append(record)

    def toggle_lock(self, scope, path):
        path = "labels" if path in ENTRIES and self.random.random() < 0.3 else path
        if self.model.locks.pop((scope, path), None):
            self.assertNotIn("code", self.change(scope, unlock=[path]))
            return
        response = self.change(scope, lock=[path])
        self.assertEqual("code" not in response, self.model.can_lock(self.model.versions[scope][-1], path), response)
        if "code" not in response:
            self.model.locks[scope, path] = response["position"]

    def grant(self, scope, path):
        value, seconds = self.random.choice(CHOICES[path]), self.random.choice([0.25, 2, 3600])
        lifts = [number for number, _, limit in self.model.limits(scope, path) if not within(path, value, limit)]
        response = self.change(scope, grant={"values": encode({path: value}), "duration": f"{seconds}s"})
        self.assertEqual("code" not in response, bool(lifts), response)
        if lifts:
            self.model.exceptions[scope, path] = (value, self.time_of(response["position"]) + seconds, lifts)

    def revoke(self, scope, path):
        self.change(scope, revoke=[path])
        self.model.exceptions.pop((scope, path), None)

    def time_of(self, position):
        return datetime.fromisoformat(self.call(AUDIT + "GetEvent", {"position": position})["time"]).timestamp()

    def settings_at(self, scope, at):
        return self.call(AUDIT + "GetSettingsAt", {"key": key(scope), "at": at})["effective"]["settings"]

    def check(self, model, scope, settings, now):
        for path in CHOICES:
            value, asked = decode(settings, path), model.asked(scope, path, now)
            where = f"{path} at {scope}: {value}, asks for {asked}"
            self.assertEqual(model.broken(scope, path, value, now), [], where)
            if model.broken(scope, path, asked, now):
                bounds = [limit for _, _, limit in model.limits(scope, path)]
                bounds += [one[0] for (_, name), one in model.exceptions.items() if name == path]
                self.assertIn(value, bounds, where)
                self.seen["capped"] += 1
            else:
                self.assertEqual(value, asked, where)
            self.seen["lifted"] += bool(model.broken(scope, path, value, math.inf))

    def check_present(self, scope, server=None):
        start = time.time()
        settings = self.effective(scope, server)
        if not any(start <= end <= time.time() for _, end, _ in self.model.exceptions.values()):
            self.check(self.model, scope, settings, start)

    def test_no_value_is_looser_than_its_locks(self):
        self.random = random.Random(int(os.environ.get("WRIT_GUARD_SEED", 1)))
        self.model, self.seen, past = Model(), collections.Counter(), []
        table = self.second_server("--read-from", "table")
        for scope in CHAINS:
            self.call(SETTINGS + "CreateSettings", {"key": key(scope), "settings": {}})
        for step in range(int(os.environ.get("WRIT_GUARD_STEPS", 500))):
            [action] = self.random.choices([self.write_record, self.toggle_lock, self.grant, self.revoke], [8, 4, 5, 2])
            action(self.random.choice(list(CHAINS)), self.random.choice(list(CHOICES)))
            scope = self.random.choice(list(CHAINS)[1:])
            self.check_present(scope, table if step % 2 else None)
            if step % 10 == 0:
                # The API allows for clock skew, so a point may be a few seconds ahead.
                later = datetime.fromtimestamp(time.time() + 3, UTC)
                self.check(self.model, scope, self.settings_at(scope, {"time": later.isoformat()}), later.timestamp())
                self.call(AUDIT + "Blame", {"key": key(scope)})
                self.call("writ.apply.v1.ApplyService/ApplyRun", {"key": key(scope), "runSpec": {"queue": "own"}})
                past.append((copy.deepcopy(self.model), scope, self.head()))
        self.assertEqual({name for name, count in self.seen.items() if count > 10},
                         {"accepted", "failed_precondition", "capped", "lifted"})

        self.writ("verify")
        self.writ("verify changed_paths")
        self.sql("DELETE FROM writ.settings; DELETE FROM writ.policies")
        self.writ("rebuild settings")
        self.writ("rebuild policies")
        for scope in CHAINS:
            self.check_present(scope, table)
        for model, scope, position in past:
            self.check(model, scope, self.settings_at(scope, {"position": position}), self.time_of(position))


class ConflictingExceptions(Deployment):
    def change(self, scope, **fields):
        self.call(GUARD + "ApplyChanges", change_set(scope, fields))

    def grant(self, scope, queue):
        self.change(scope, grant={"values": encode({QUEUE: queue}), "duration": "3600s"})

    def test_neither_outranks_a_lock_that_it_does_not_lift(self):
        for scope in ("", "d", "e"):
            self.call(SETTINGS + "CreateSettings", {"key": key(scope), "settings": encode({QUEUE: "locked"})})
        # The project's exception is older than the instance's lock, which the domain's exception lifts.
        self.change("d", lock=[QUEUE])
        self.grant("d/p", "project")
        self.change("", lock=[QUEUE])
        # The project's exception is older than the domain's lock, which nothing lifts.
        self.grant("e/p", "project")
        self.change("e", lock=[QUEUE])
        for domain in ("d", "e"):
            self.grant(domain, "domain")
            self.assertEqual(decode(self.effective(domain), QUEUE), "domain")
            self.assertEqual(decode(self.effective(domain + "/p"), QUEUE), "locked")


if __name__ == "__main__":
    main()
