"""An imitated HDMI matrix for the example program `line`. It accepts one connection at a time."""

import re
import select
import socket
import threading
from typing import Any

from acceptor import Acceptor
from lab import Host
from manual import ROOT
from node_folder import Folder

EXAMPLES = ROOT / "examples/switchers"


class Matrix:
    """Each output starts on input 1. Input 0 shows nothing."""

    def __init__(
        self, host: Host, outputs: int, address: str = "127.0.0.1", port: int = 0, command_s: float = 0
    ) -> None:
        self.routes = dict.fromkeys(range(1, outputs + 1), 1)
        self.command_s = command_s
        self.is_on = True
        self.refused: set[int] = set()  # inputs for which it replies with an error
        self.ignored: set[int] = set()  # inputs that it acknowledges without switching
        self.switches: list[tuple[int, int]] = []
        self.runs: list[int] = []  # the number of switches of each connection that has read the routes
        self.overlaps = 0  # connections that were closed because another was open
        self._busy = threading.Lock()
        self.command = [str(EXAMPLES / "line"), address, str(Acceptor(host, (address, port), self._converse).port)]

    def add_screen(self, folder: Folder, output: int, shows: str | None = None, **driver: Any) -> None:
        folder.add_screen(
            f"tv-{output}",
            shows,
            driver={"type": "command", "system": "bar", "output": str(output), "command": self.command, **driver},
        )

    @staticmethod
    def add_source(folder: Folder, number: int) -> None:
        folder.add_source(f"sat-{number}", driver={"type": "command"}, media={"system": "bar", "input": str(number)})

    def _converse(self, link: socket.socket) -> None:
        with link.makefile() as lines:
            if not self._busy.acquire(blocking=False):
                self.overlaps += 1
                return
            reply, before = "OK", len(self.switches)
            hangup = select.poll()
            hangup.register(link, select.POLLRDHUP)
            try:
                while reply == "OK" and self.is_on and (line := lines.readline()):
                    hangup.poll(self.command_s * 1000)  # a program that was killed frees the connection
                    if (reply := self._obey(line, before)) == "OK":
                        link.sendall(b"OK\r\n")
            finally:
                self._busy.release()  # before the last reply, after which the next run may start
            if reply != "OK":
                link.sendall(reply.encode() + b"\r\n")

    def _obey(self, line: str, before: int) -> str:
        found = re.fullmatch(r"SET OUT(\d+) IN(\d+)", line.strip())
        if not found:
            self.runs.append(len(self.switches) - before)
            return " ".join(f"OUT{output} IN{source}" for output, source in self.routes.items())
        output, source = map(int, found.groups())
        self.switches.append((output, source))
        if source in self.refused:
            return "ERROR"
        if source not in self.ignored:
            self.routes[output] = source
        return "OK"
