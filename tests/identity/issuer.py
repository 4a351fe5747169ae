"""An OIDC issuer on loopback that signs whatever a test asks for, with the `openssl` program."""

import base64
import http.server
import json
import ssl
import subprocess
import tempfile
import threading
import time
from pathlib import Path


def b64(data):
    return base64.urlsafe_b64encode(data if isinstance(data, bytes) else json.dumps(data).encode()).rstrip(b"=").decode()


def openssl(*arguments, data=None):
    return subprocess.run(["openssl", *arguments], input=data, check=True, capture_output=True).stdout


class Key:
    def __init__(self, folder, kid, algorithm="RS256", bits=2048):
        self.kid, self.algorithm, self.file = kid, algorithm, folder / f"{kid}.pem"
        if algorithm == "RS256":
            openssl("genrsa", "-out", self.file, str(bits))
            modulus = openssl("rsa", "-in", self.file, "-noout", "-modulus").decode().split("=")[1]
            self.jwk = {"kid": kid, "kty": "RSA", "e": "AQAB", "n": b64(bytes.fromhex(modulus))}
        else:
            openssl("ecparam", "-genkey", "-name", "prime256v1", "-noout", "-out", self.file)
            point = openssl("pkey", "-in", self.file, "-pubout", "-outform", "DER")[-64:]
            self.jwk = {"kid": kid, "kty": "EC", "crv": "P-256", "x": b64(point[:32]), "y": b64(point[32:])}

    def sign(self, text):
        signature = openssl("dgst", "-sha256", "-sign", self.file, data=text.encode())
        if self.algorithm == "RS256":
            return signature
        r, s = signature[4:4 + signature[3]], signature[6 + signature[3]:]  # from DER
        return r[-32:].rjust(32, b"\0") + s[-32:].rjust(32, b"\0")


class Issuer:
    """Use it in a `with`. keys: what it publishes. handlers: by path, to answer otherwise. requests: the paths asked for."""

    def __init__(self, certificate_for=None):
        self._temporary = tempfile.TemporaryDirectory(prefix="writ_issuer_")
        self.folder = Path(self._temporary.name)
        self.keys, self.handlers, self.requests = [Key(self.folder, "first")], {}, []
        issuer = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                issuer.requests.append(self.path)
                try:
                    issuer.handlers.get(self.path, issuer._publish)(self)
                except (ConnectionError, ssl.SSLEOFError):
                    self.close_connection = True

            def do_POST(self):
                self.body = self.rfile.read(int(self.headers["Content-Length"])).decode()
                self.do_GET()

            def reply(self, document, status=200, **headers):
                body = json.dumps(document).encode()
                self.send_response(status)
                for name, value in {"Content-Length": len(body), **headers}.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_):
                pass

        self._server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        if certificate_for:
            self.certificate, key = self.folder / "tls.crt", self.keys[0].file
            openssl("req", "-x509", "-key", key, "-subj", "/CN=127.0.0.1", "-addext", f"subjectAltName={certificate_for}",
                    "-out", self.certificate)
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(self.certificate, key)
            context.sni_callback = lambda _socket, name, _context: setattr(self, "server_name", name)
            self._server.socket = context.wrap_socket(self._server.socket, server_side=True)
        self.url = f"{'https' if certificate_for else 'http'}://127.0.0.1:{self._server.server_port}"
        self.flags = ("--oidc-issuer", self.url, "--oidc-client-id", "writ")

    def __enter__(self):
        threading.Thread(target=self._server.serve_forever, args=(0.05,), daemon=True).start()
        return self

    def __exit__(self, *_):
        self.stop()
        self._temporary.cleanup()

    def stop(self):
        self._server.shutdown()
        self._server.server_close()

    def _publish(self, request):
        metadata = {"issuer": self.url, "jwks_uri": f"{self.url}/keys", "authorization_endpoint": f"{self.url}/authorize",
                    "token_endpoint": f"{self.url}/token"}
        request.reply({"keys": [key.jwk for key in self.keys]} if request.path == "/keys" else metadata)

    def jwt(self, person="ann", key=None, header=None, **claims):
        """A claim or header of None is left out."""
        key, now = key or self.keys[0], time.time()
        claims = {"iss": self.url, "aud": "writ", "sub": f"auth0|{person}", "email": f"{person}@example.com", "groups": ["ml"],
                  "iat": int(now), "exp": int(now) + 3600, **claims}
        parts = ({"alg": key.algorithm, "kid": key.kid, **(header or {})}, claims)
        text = ".".join(b64({name: value for name, value in part.items() if value is not None}) for part in parts)
        return f"{text}.{b64(key.sign(text))}"
