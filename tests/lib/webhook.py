"""A webhook, by default on a host's loopback interface, which collects the control server's alerts and heartbeats."""

import json
import pathlib
import queue
import threading
from typing import Any

from acceptor import HttpRequest, HttpServer
from lab import DEADLINE_S, Host

SECRET = "s3cr3t-t0ken"  # noqa: S105
DIRECT = {"no_proxy": "*"}


class Webhook(HttpServer):
    """Responds with `status` and `reason`; while `status` is None, not at all."""

    def __init__(
        self, host: Host, certificate: pathlib.Path | None = None, port: int = 0, address: str = "127.0.0.1"
    ) -> None:
        self.status: int | None = 200
        self.reason = b""
        self.requests: list[tuple[str, Any, bytes]] = []  # path, headers and body
        self.beats: list[str] = []  # the path of each GET
        self.messages: queue.Queue[dict[str, Any]] = queue.Queue()
        self.closing = threading.Event()
        host.lab.on_close(self.closing.set)
        super().__init__(host, (address, port), Request, certificate=certificate)
        self.url = f"{'https' if certificate else 'http'}://{address}:{self.port}/hooks/{SECRET}"

    def next(self) -> dict[str, Any]:
        return self.messages.get(timeout=2 * DEADLINE_S)


class Request(HttpRequest):
    server: Webhook

    def do_GET(self) -> None:
        self.server.beats.append(self.path)
        self.respond(self.server.status)

    def do_POST(self) -> None:
        status = self.server.status
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.server.requests.append((self.path, self.headers, body))
        if (self.path, self.headers["Content-Type"]) == (f"/hooks/{SECRET}", "application/json"):
            self.server.messages.put(json.loads(body))
        self.respond(status)

    def respond(self, status: int | None) -> None:
        if status is None:
            self.server.closing.wait()
        else:
            self.send_response(status)
            self.send_header("Location", self.server.url)
            self.end_headers()
            self.wfile.write(self.server.reason)
