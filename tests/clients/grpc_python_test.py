#!/usr/bin/env python3
"""grpcio, gRPC's own client for Python, with the published package flyteidl2, against a running Writ.

    grpc_python_test.py WRIT
"""

import json
import sys
import unittest
from pathlib import Path

import runtimes
from with_writ import WritServer

HERE = Path(__file__).resolve()
FLOW = HERE.parents[1] / "acceptance" / "settings" / "flow"
SECONDS = 30


class GrpcPython(unittest.TestCase):
    first = None
    tls = False

    @classmethod
    def setUpClass(cls):
        cls.writ = cls.enterClassContext(cls.first.beside(tls=cls.tls))

    def setUp(self):
        import grpc
        from flyteidl2.settings import settings_service_pb2 as service
        from flyteidl2.settings.settings_service_pb2_grpc import SettingsServiceStub
        self.grpc, self.service, self.stub = grpc, service, SettingsServiceStub

    def address(self, writ):
        return writ.tls_address if self.tls else writ.url.removeprefix("http://")

    def open(self, writ, **options):
        """Returns a connection of its own."""
        settings = [("grpc.use_local_subchannel_pool", 1)]
        if self.tls:
            trust = self.grpc.ssl_channel_credentials(writ.authority.read_bytes())
            channel = self.grpc.secure_channel(self.address(writ), trust, options=settings, **options)
        else:
            channel = self.grpc.insecure_channel(self.address(writ), options=settings, **options)
        self.addCleanup(channel.close)
        return channel

    def failure(self, method, request, **options):
        with self.assertRaises(self.grpc.RpcError) as caught:
            method(request, **{"timeout": SECONDS, **options})
        return caught.exception

    def test_the_customer_flow_holds(self):
        from google.protobuf import json_format
        steps = [json.loads(file.read_text()) for file in sorted(FLOW.glob("*.json"))]
        self.assertEqual(len(steps), 8)
        for compression in (self.grpc.Compression.NoCompression, self.grpc.Compression.Gzip):
            with self.first.beside(tls=self.tls) as writ:
                client = self.stub(self.open(writ, compression=compression))
                for step in steps:
                    request = json_format.ParseDict(step["request"], getattr(self.service, f"{step['method']}Request")())
                    answer = getattr(client, step["method"])(request, timeout=SECONDS)
                    self.assertEqual(json_format.MessageToDict(answer), step["response"])

    def test_a_lost_update_is_told_with_its_details(self):
        from google.rpc import status_pb2
        client = self.stub(self.open(self.writ))
        key = {"domain": "contested"}
        client.CreateSettings(self.service.CreateSettingsRequest(key=key, settings={}), timeout=SECONDS)
        error = self.failure(client.UpdateSettings, self.service.UpdateSettingsRequest(key=key, settings={}, version=9))
        self.assertEqual(error.code(), self.grpc.StatusCode.FAILED_PRECONDITION)
        self.assertEqual(error.details(), "settings version conflict: v1::contested:")
        status = status_pb2.Status.FromString(dict(error.trailing_metadata())["grpc-status-details-bin"])
        self.assertEqual([detail.type_url for detail in status.details],
                         ["type.googleapis.com/writ.settings.v1.VersionConflict"])

    def test_metadata_reaches_the_event(self):
        client = self.stub(self.open(self.writ))
        client.CreateSettings(self.service.CreateSettingsRequest(key={"domain": "reasoned"}, settings={}),
                              timeout=SECONDS, metadata=[("writ-reason", "a new team")])
        changes = self.reflected("writ.audit.v1.AuditService", "ListChanges", {"filter": {"key": {"domain": "reasoned"}}})
        self.assertEqual([change.reason for answer in changes for change in answer.changes], ["a new team"])

    def test_many_calls_at_once_share_a_connection(self):
        client = self.stub(self.open(self.writ))
        request = self.service.GetSettingsRequest(key={"domain": "production"})
        wanted = client.GetSettings(request, timeout=SECONDS)
        for call in [client.GetSettings.future(request, timeout=SECONDS) for _ in range(500)]:
            self.assertEqual(call.result(), wanted)

    def reflected(self, service, method, request):
        """Calls what the server says that it has. Yields the answers."""
        from google.protobuf import json_format, message_factory
        from google.protobuf.descriptor_pool import DescriptorPool
        from grpc_reflection.v1alpha.proto_reflection_descriptor_database import ProtoReflectionDescriptorDatabase
        channel = self.open(self.writ)
        known = ProtoReflectionDescriptorDatabase(channel)
        self.assertIn(service, known.get_services())
        found = DescriptorPool(known).FindServiceByName(service).FindMethodByName(method)
        question, answer = map(message_factory.GetMessageClass, (found.input_type, found.output_type))
        kind = channel.unary_stream if found.server_streaming else channel.unary_unary
        call = kind(f"/{service}/{method}", question.SerializeToString, answer.FromString)
        answers = call(json_format.ParseDict(request, question()), timeout=SECONDS)
        return answers if found.server_streaming else [answers]

    def test_a_watch_tells_changes_and_can_be_left(self):
        client = self.stub(self.open(self.writ))
        client.CreateSettings(self.service.CreateSettingsRequest(key={"domain": "watched"}, settings={}), timeout=SECONDS)
        watch = self.reflected("writ.audit.v1.AuditService", "WatchChanges", {"afterPosition": "0"})
        for message in watch:
            if message.change.key.domain == "watched":
                break
        watch.cancel()

    def test_the_health_service_says_that_it_serves(self):
        from grpc_health.v1 import health_pb2, health_pb2_grpc
        client = health_pb2_grpc.HealthStub(self.open(self.writ))
        for name in ("", "flyteidl2.settings.SettingsService"):
            answer = client.Check(health_pb2.HealthCheckRequest(service=name), timeout=SECONDS)
            self.assertEqual(answer.status, health_pb2.HealthCheckResponse.SERVING)
        error = self.failure(client.Check, health_pb2.HealthCheckRequest(service="nothing"))
        self.assertEqual(error.code(), self.grpc.StatusCode.NOT_FOUND)
        watch = client.Watch(health_pb2.HealthCheckRequest(), timeout=SECONDS)
        self.assertEqual(next(watch).status, health_pb2.HealthCheckResponse.SERVING)
        watch.cancel()


class GrpcPythonOverTls(GrpcPython):
    tls = True


def main():
    runtimes.use_python_packages("grpc_python", HERE.with_name("grpc.txt"))
    program = sys.argv.pop(1)
    runtimes.end_on_signals()
    with WritServer(program) as writ:
        GrpcPython.first = writ
        return 0 if unittest.main(exit=False, verbosity=2).result.wasSuccessful() else 1


if __name__ == "__main__":
    sys.exit(main())
