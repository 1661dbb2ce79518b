"""Web pages for tests: servers, and yoke-web without systemd."""

import contextlib
import pathlib
import shutil
import socket
from collections.abc import Callable

import case
from acceptor import Acceptor, HttpRequest, HttpServer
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
        Acceptor(host, host.root / SOCKET, self.serve, kind=socket.SOCK_SEQPACKET, in_turn=True)
        (host.root / SOCKET).chmod(0o666)

    def serve(self, connection: socket.socket) -> None:
        as_user = ["setpriv", f"--reuid={USER}", f"--regid={USER}", "--clear-groups", "--no-new-privs"]
        self.processes.append(
            self.host.spawn("yoke-web", [*as_user, "--pdeathsig", "KILL", "/run/yoke-web"], stdin=connection)
        )


class Request(HttpRequest):
    server: "Site"

    def do_GET(self) -> None:
        path = self.path.split("?")[0]
        self.server.requests.append((path, self.headers["Authorization"]))
        answer = self.server.routes.get(path, lambda request: request.send("", 404))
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


class Site(HttpServer):
    """`routes` maps a path to its HTML, or to a function of the Request."""

    def __init__(
        self,
        host: Host,
        routes: dict[str, str | Callable[[Request], object]],
        port: int = 80,
        address: str | None = None,
        certificate: pathlib.Path | None = None,
    ) -> None:
        self.routes = routes
        self.requests: list[tuple[str, str | None]] = []
        self.url = f"{'https' if certificate else 'http'}://{address or host.address}:{port}"
        super().__init__(host, (address or host.address, port), Request, certificate=certificate)

    def count(self, path: str) -> int:
        return sum(requested == path for requested, _ in self.requests)


def painted(colour: str, more: str = "") -> str:
    return f'<!doctype html><body style="background: {colour}">{more}'


def redirect(location: str) -> Callable[[Request], object]:
    return lambda request: request.send("", 302, Location=location)
