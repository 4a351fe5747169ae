"""Changing the owners of an existing object: adoption_test.py WRIT"""

from concurrent.futures import ThreadPoolExecutor

from support import CUPS, Client, ServerTest, crd, cup, main, rules

TYPE = {"apiVersion": "shop.example/v1", "kind": "Cup"}
PROTECTION = rules(rules=[{"on": ["delete"], "rule": "self.spec.text != 'gold' || request.actor == 'ada'"}])


def owners(*names):
    return [{**TYPE, "name": name} for name in names]


def adopt(name, *by):
    return "PATCH", f"{CUPS}/{name}", {"metadata": {"ownerReferences": owners(*by)}}


def create(api, **owners_by_name):
    operations = [{"op": "create", **TYPE, "namespace": "a", "object": cup(name, ownerReferences=owners(*by.split()))}
                  for name, by in owners_by_name.items()]
    for begin in range(0, len(operations), 100):
        api.ok("POST", "/apis/commit", {"operations": operations[begin:begin + 100]})


class Adoption(ServerTest):
    def test_the_cascade_follows_the_new_owners(self):
        api = self.start(crd())
        create(api, top="", adopted="", released="top", replaced="top")
        api.ok(*adopt("adopted", "top"))
        read = api.ok("GET", f"{CUPS}/released")
        del read["metadata"]["ownerReferences"]
        api.ok("PUT", f"{CUPS}/released", read)
        version = api.ok("GET", f"{CUPS}/replaced")["metadata"]["resourceVersion"]
        api.ok("PUT", f"{CUPS}/replaced", cup("replaced", "red", resourceVersion=version))
        api.ok("DELETE", f"{CUPS}/top")
        self.assertEqual(api.names(CUPS), ["released"])
        self.writ("verify")

    def test_one_commit_adopts_a_tree_and_deletes_it(self):
        api = self.start(crd())
        create(api, top="", middle="", low="middle")
        top, middle = ({**TYPE, **{key: api.ok("GET", f"{CUPS}/{name}")["metadata"][key]
                                   for key in ("namespace", "name", "uid", "resourceVersion")}} for name in ("top", "middle"))
        api.ok("POST", "/apis/commit", {"operations": [{"op": "patch", **middle, "patch": adopt("middle", "top")[2]},
                                                       {"op": "delete", **top}]})
        self.assertEqual(api.names(CUPS), [])

    def test_cycles_and_dead_owners_are_refused(self):
        api = self.start(crd())
        create(api, c0="", **{f"c{i + 1}": f"c{i}" for i in range(1000)}, other="")
        api.ok("POST", CUPS, cup("held", finalizers=["a.b/c"]))
        api.ok("DELETE", f"{CUPS}/held")
        for owner, cause in [("c0", "OwnershipCycle"), ("c1", "OwnershipCycle"), ("c999", "OwnershipCycle"),
                             ("missing", "OwnerNotFound"), ("held", "OwnerTerminating")]:
            self.assertEqual(api.error(*adopt("c0", "other", owner)), (422, cause))
        self.assertEqual(api.error(*adopt("other", "c1000")), (422, "TooManyOwners"))
        api.ok(*adopt("other", "c999"))

    def test_concurrent_adoptions_close_no_cycle(self):
        servers = [self.start(crd()), self.start(crd())]
        with ThreadPoolExecutor(2) as pool:
            for i in range(20):
                create(servers[0], **{f"a{i}": "", f"b{i}": f"a{i}", f"c{i}": "", f"d{i}": f"c{i}"})
                requests = [adopt(f"a{i}", f"d{i}"), adopt(f"c{i}", f"b{i}")]
                self.assertEqual(sorted(pool.map(lambda api, one: api.send(*one).status, servers, requests)), [200, 422])

    def test_it_is_no_way_around_delete_rules_or_scopes(self):
        self.admin, token = self.token("ada", "admin"), self.token("bob", "editor", "ns:a")
        ada = self.start(crd(), PROTECTION, crd("Shelf", scope="Cluster"))
        bob = Client(self.server.url, token)
        create(ada, doomed="", top="", middle="top", wide="", **{f"w{i}": "wide" for i in range(101)})
        ada.ok("POST", CUPS, cup("precious", "gold", ownerReferences=owners("middle")))
        for request in (adopt("precious", "doomed"), adopt("precious"), adopt("top", "doomed")):
            self.assertEqual(bob.error(*request), (422, "OwnerChangeForbidden"))
            ada.ok(*request, dryRun="All")
        self.assertEqual(bob.error(*adopt("wide", "doomed")), (422, "TooManyDependents"))
        bob.ok(*adopt("w0"))
        bob.ok(*adopt("wide", "doomed"))
        shelf = [{"op": "add", "path": "/metadata/ownerReferences", "value": [{**TYPE, "kind": "Shelf", "name": "any"}]}]
        self.assertEqual(bob.send("PATCH", f"{CUPS}/doomed", shelf).status, 403)


if __name__ == "__main__":
    main()
