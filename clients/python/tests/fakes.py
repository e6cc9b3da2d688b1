"""Members that give scripted responses over HTTP, for faults that a real group does not show on demand."""

import json
import socket
import ssl
from collections.abc import Callable
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from itertools import cycle
from pathlib import Path
from random import SystemRandom
from threading import Thread
from typing import Any
from unittest import TestCase
from unittest.mock import patch
from urllib.parse import parse_qsl, urlsplit

from igra_client import Approver, Client, Group

Json = dict[str, Any]
ROOT = Path(__file__).parents[3]
WALLETS = json.loads((ROOT / "releases/formats/0.2/deposit-addresses-1.json").read_bytes())["wallets"]
VECTORS = json.loads((ROOT / "docs/examples/clients/vectors.json").read_bytes())
APPROVER = Approver.from_pem("shop", VECTORS["privateKey"].encode())
NAMES = ["alpha", "beta", "gamma", "delta"]
TOKEN = "secret-token"
# The timeout of a call that is expected to run into it, in seconds.
SHORT = 2


def group_of(wallet: Json, **changes: Any) -> Group:
    terms = {"network": wallet["network"], "threshold": wallet["threshold"], "address": wallet["groupAddress"]}
    return Group(**{**terms, "public_keys": wallet["publicKeys"], **changes})


GROUP = group_of(WALLETS[0])


@dataclass
class Response:
    body: Any
    status: int = 200
    headers: dict[str, str] = field(default_factory=dict)


# The member waits until the client gives up.
HANG = Response(None)


def error(status: int, code: str, retry_after: int = 0, **details: Any) -> Response:
    return Response({"code": code, "message": "no", "details": details}, status, {"Retry-After": str(retry_after)})


class Member:
    def __init__(self, name: str, group: Group = GROUP) -> None:
        self.name = name
        self.scripts: dict[str, list[Response]] = {}
        self.requests: list[tuple[str, Json]] = []
        self.on("/v1/identity", {"group": group.id, "member": name})
        self.on("/v1/group", {"members": [{"name": name} for name in NAMES[: len(group.public_keys)]], "quorum": 2})
        self.on("/v1/commands/challenge", {"member": name, "nonce": "1"})

    def on(self, path: str, *responses: Json | Response) -> None:
        """The last response repeats."""
        self.scripts[path] = [it if isinstance(it, Response) else Response(it) for it in responses]

    def got(self, path: str) -> list[Json]:
        """The body or the query of each request to this path."""
        return [content for seen, content in self.requests if seen == path]

    def respond(self, path: str, content: Json, wanted: str | None) -> Response:
        if wanted not in (None, self.name):
            return error(421, "misdirected", member=self.name)
        self.requests.append((path, content))
        script = self.scripts.get(path, [error(404, "not_found")])
        response = script.pop(0) if len(script) > 1 else script[0]
        body = response.body(content) if callable(response.body) else response.body
        return Response(body, response.status, response.headers | ({"Igra-Member": wanted} if wanted else {}))


class GroupTest(TestCase):
    """Each test gets a group's members. `down` is a URL that refuses connections, and `hanging` never responds."""

    group = GROUP

    def setUp(self) -> None:
        # With equal random numbers, a payment request goes to the URLs in their order.
        chance = patch.object(SystemRandom, "random", return_value=0.5)
        self.chance = chance.start()
        self.addCleanup(chance.stop)
        self.agents = set[str]()
        self.members = [Member(name, self.group) for name in NAMES[: len(self.group.public_keys)]]
        self.alpha, self.beta, self.gamma = self.members[:3]
        self.urls = [self.serve(member) for member in self.members]
        self.down, self.hanging = self.bind(lambda _: None), self.bind(socket.socket.listen)

    def client(self, urls: list[str] | None = None, **options: Any) -> Client:
        return Client(self.group, urls or self.urls, token=TOKEN, source="desk", approvers=[APPROVER], **options)

    def trusting(self, urls: list[str] | None = None, **options: Any) -> Client:
        return self.client(urls, trust_one_member=True, **options)

    def everywhere(self, path: str, *responses: Json | Response) -> None:
        for member in self.members:
            member.on(path, *responses)

    def serve(self, *members: Member, pem: str | None = None) -> str:
        """With several members, this is a load balancer. `pem` is a file with a TLS key and certificates."""
        turns, agents = cycle(members), self.agents

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                url, body = urlsplit(self.path), self.rfile.read(int(self.headers["Content-Length"] or 0))
                content = json.loads(body) if body else dict(parse_qsl(url.query))
                agents.add(self.headers["User-Agent"])
                response = next(turns).respond(url.path, content, self.headers["Igra-Member"])
                if response.body is None:
                    self.rfile.read()
                    return
                self.send_response_only(response.status)
                for name, value in response.headers.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(json.dumps(response.body).encode())

            do_POST = do_GET

        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        if pem:
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            tls.load_cert_chain(pem)
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        Thread(target=server.serve_forever, args=[0.01]).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return f"{'https' if pem else 'http'}://127.0.0.1:{server.server_port}"

    def bind(self, prepare: Callable[[socket.socket], None]) -> str:
        port = socket.socket()
        self.addCleanup(port.close)
        port.bind(("127.0.0.1", 0))
        prepare(port)
        return f"http://127.0.0.1:{port.getsockname()[1]}"
