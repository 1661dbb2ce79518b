"""Web pages for tests: servers, and yoke-web without systemd."""

import contextlib
import http.server
import pathlib
import shutil
import socket
import ssl
import threading
from collections.abc import Callable
from typing import Any

import case
from lab import BUILD, ROOT, Host, Process

USER = 65533
SOCKET = "run/yoke-web.sock"


def need_browser() -> None:
    for program in ("chromium", "Xvfb", "bwrap"):
        case.need_program(program)
    case.need_root()
    if not (BUILD / "yoke-web").exists():
        raise case.Skip("yoke-web is not built; run make web")


def need_server(name: str) -> str:
    """Returns its path. tools/deps unpacks it, because installing its package would start it."""
    path = shutil.which(name, path=f"{ROOT}/build/tools:/usr/sbin:/usr/bin")
    if path is None:
        raise case.Skip(f"{name} is missing; run tools/deps screen-test")
    return path


def descendants(pid: int) -> dict[int, str]:
    """The command line of each process below this one."""
    found = {}
    for children in pathlib.Path(f"/proc/{pid}/task").glob("*/children"):
        with contextlib.suppress(OSError):  # it has just ended
            for child in map(int, children.read_text().split()):
                found[child] = pathlib.Path(f"/proc/{child}/cmdline").read_text().replace("\0", " ")
                found.update(descendants(child))
    return found


def family(pid: int) -> list[int]:
    return [pid, *descendants(pid)]


class WebService:
    """Does what yoke-web.socket does: starts the program for each connection, as another user."""

    def __init__(self, host: Host) -> None:
        need_browser()
        self.host = host
        self.program = shutil.copy(BUILD / "yoke-web", host.root / "run")
        self.processes: list[Process] = []
        self.listener = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        self.listener.bind(str(host.root / SOCKET))
        (host.root / SOCKET).chmod(0o666)
        self.listener.listen()
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self) -> None:
        while True:
            with self.listener.accept()[0] as connection:
                self.processes.append(
                    self.host.spawn(
                        "yoke-web",
                        [
                            "setpriv",
                            f"--reuid={USER}",
                            f"--regid={USER}",
                            "--clear-groups",
                            "--no-new-privs",
                            "--pdeathsig",
                            "KILL",
                            "/run/yoke-web",
                        ],
                        stdin=connection,
                    )
                )


class Request(http.server.BaseHTTPRequestHandler):
    server: "Site"

    def do_GET(self) -> None:
        path = self.path.split("?")[0]
        self.server.requests.append((path, self.headers["Authorization"]))
        answer = self.server.routes.get(path, lambda request: request.send("", 404))
        with contextlib.suppress(ConnectionError):
            answer(self) if callable(answer) else self.send(answer)

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        self.do_GET()

    def send(self, body: str, status: int = 200, **headers: str) -> None:
        self.send_response(status)
        for name, value in {"Content_Type": "text/html", "Access_Control_Allow_Origin": "*", **headers}.items():
            self.send_header(name.replace("_", "-"), value)
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_: Any) -> None:
        pass


class Site(http.server.ThreadingHTTPServer):
    """`routes` maps a path to its HTML, or to a function of the Request."""

    request_queue_size = 64

    def __init__(
        self,
        host: Host,
        routes: dict[str, str | Callable[[Request], object]],
        port: int = 80,
        address: str | None = None,
        certificate: pathlib.Path | None = None,
    ) -> None:
        with host.entered():
            super().__init__((address or host.address, port), Request)
        self.routes, self.certificate = routes, certificate
        self.requests: list[tuple[str, str | None]] = []
        self.url = f"{'https' if certificate else 'http'}://{address or host.address}:{port}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def server_bind(self) -> None:
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self.socket.bind(self.server_address)  # the base class would look its name up

    def finish_request(self, request: Any, client_address: Any) -> None:
        if self.certificate is None:
            super().finish_request(request, client_address)
            return
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.certificate, self.certificate.with_suffix(".key"))
        with contextlib.suppress(OSError), context.wrap_socket(request, server_side=True) as secure:
            super().finish_request(secure, client_address)

    def count(self, path: str) -> int:
        return sum(requested == path for requested, _ in self.requests)

    def stop(self) -> None:
        self.shutdown()
        self.server_close()


def painted(colour: str, more: str = "") -> str:
    return f'<!doctype html><body style="background: {colour}">{more}'


def redirect(location: str) -> Callable[[Request], object]:
    return lambda request: request.send("", 302, Location=location)
