"""A PJLink projector for tests. tests/venue/projectors.py checks it with a third-party client.

Like many real ones, it serves one connection at a time and refuses commands while its lamp warms up
or cools down.
"""

import contextlib
import dataclasses
import enum
import hashlib
import os
import socket
import time
from collections.abc import Iterator

from acceptor import Acceptor
from lab import Host

PORT = 4352
PASSWORD = "Fixture1"
INPUTS = ("11", "31", "32")
IDLE_LIMIT_S = 30


class Inquiry(enum.Enum):
    """The response to "PJLINK 2", the question for SHA-256."""

    SHA256 = enum.auto()  # and MD5 is refused
    ERRA = enum.auto()
    ECHO = enum.auto()
    HANG_UP = enum.auto()
    SILENCE = enum.auto()


@dataclasses.dataclass
class Model:
    password: str | None = None
    inquiry: Inquiry = Inquiry.ERRA
    greeting: str | None = None  # instead of PJLink's; "" is silence
    ending: str = "\r"
    hangs_up: bool = False  # after each command
    volunteers: bool = False  # a line that nobody asked for precedes each response
    is_broken: bool = False
    is_slow: bool = False  # it warms up and cools down until settle() is called


class Projector:
    def __init__(self, host: Host, model: Model | None = None, address: str = "127.0.0.1", port: int = PORT) -> None:
        self.model = model or Model()
        self.address, self.port = address, port
        self.is_on = self.is_changing = False
        self.input = INPUTS[0]
        self.connections = 0
        self.commands: list[str] = []  # without queries
        self.switched_at = 0.0
        self._acceptor = Acceptor(host, (address, port), self._serve, in_turn=True)

    def config(self, **more: object) -> dict[str, object]:
        """The "display" member of its screen."""
        return {"type": "pjlink", "host": self.address, "port": self.port, **more}

    def settle(self) -> None:
        self.is_changing = False

    def close(self) -> None:
        self._acceptor.close()

    def _serve(self, client: socket.socket) -> None:
        self.connections += 1
        client.settimeout(IDLE_LIMIT_S)
        with contextlib.suppress(StopIteration):
            self._converse(client)

    def _send(self, client: socket.socket, line: str) -> None:
        client.sendall((line + self.model.ending).encode())

    def _converse(self, client: socket.socket) -> None:
        lines = _lines(client)
        line = self._log_in(client, lines)
        while line is not None:
            if self.model.volunteers:
                self._send(client, "%1AVMT=30")
            self._send(client, f"{line[:6]}={self._respond(line[2:6].upper(), line[7:])}")
            line = None if self.model.hangs_up else next(lines)

    def _log_in(self, client: socket.socket, lines: Iterator[str]) -> str | None:
        """Returns the first command, or None to disconnect."""
        model, challenge = self.model, os.urandom(4).hex()
        if model.greeting != "":
            self._send(client, model.greeting or ("PJLINK 0" if model.password is None else f"PJLINK 1 {challenge}"))
        line = next(lines)
        if model.password is None:
            return line
        proof = hashlib.md5((challenge + model.password).encode()).hexdigest()
        if model.inquiry is Inquiry.SHA256:
            if line != "PJLINK 2":
                self._send(client, "PJLINK ERRA")
                return None
            nonce = os.urandom(16)
            self._send(client, f"PJLINK 2 {nonce.hex()}")
            line = next(lines)
            mixed = bytes(a ^ b for a, b in zip(nonce, bytes.fromhex(line[:32]), strict=True))
            proof = line[:32] + hashlib.sha256((mixed.hex() + model.password).encode()).hexdigest()
        elif line == "PJLINK 2" and model.inquiry is not Inquiry.ERRA:
            if model.inquiry is Inquiry.ECHO:
                self._send(client, line)
            if model.inquiry is not Inquiry.HANG_UP:
                next(lines)
            return None
        if not line.startswith(proof):
            self._send(client, "PJLINK ERRA")
            return None
        return line[len(proof) :]

    def _respond(self, command: str, value: str) -> str:
        if value != "?":
            self.commands.append(f"{command} {value}")
        if self.model.is_broken:
            return "ERR4"
        if command == "POWR":
            return self._power(value)
        if command == "INPT":
            return self._select(value)
        return {"INST": " ".join(INPUTS), "CLSS": "1"}.get(command, "ERR1")

    def _power(self, value: str) -> str:
        if value == "?":
            return str(2 * self.is_changing + self.is_on)
        if value not in ("0", "1"):
            return "ERR2"
        if self.is_changing:
            return "ERR3"
        if self.is_on != (value == "1"):
            self.is_on, self.is_changing, self.switched_at = value == "1", self.model.is_slow, time.monotonic()
        return "OK"

    def _select(self, value: str) -> str:
        if not self.is_on or self.is_changing:
            return "ERR3"
        if value == "?":
            return self.input
        if value not in INPUTS:
            return "ERR2"
        self.input = value
        return "OK"


def _lines(client: socket.socket) -> Iterator[str]:
    pending = b""
    while part := client.recv(256):
        *lines, pending = (pending + part).split(b"\r")
        yield from (line.decode() for line in lines)
