"""Samsung, LG and Sony displays for tests. tests/venue/signage_displays.py checks Samsung's with a third-party client.

Like many real ones, they serve one connection at a time, and ignore commands for another ID.
"""

import dataclasses
import re
import socket
import time

from acceptor import Acceptor
from lab import Host


@dataclasses.dataclass
class Quirks:
    id: int | None = None  # instead of the maker's default
    is_in_pc_mode: bool = False  # an HDMI input reads back with its other code
    splits: bool = False  # it sends each byte on its own
    hangs_up: bool = False  # after each answer
    boots: bool = False  # after "on", it drops every connection until settle() is called
    has_network_standby: bool = True  # otherwise it drops every connection while it is off
    refuses: str = ""  # the commands for "power" or "input"
    reply: bytes | None = None  # instead of each answer
    neighbours: bytes = b""  # what other displays on its line send before each answer
    busy: int = 0  # so many connections are closed at once, as by a serial server that has a client


class Display:
    """`input` is the number of an HDMI input, or 0 for the display's own player or home screen."""

    TYPE, PORT, ID = "", 0, 0
    COMMAND = re.compile(b"")
    INPUTS: tuple[int, ...] = ()  # their codes; HDMI 4 is missing

    def __init__(self, host: Host, quirks: Quirks | None = None, port: int | None = None) -> None:
        self.quirks = quirks or Quirks()
        self.id = self.ID if self.quirks.id is None else self.quirks.id
        self.address, self.port = "127.0.0.1", port or self.PORT
        self.is_on = self.is_booting = False
        self.input = 0
        self.dropped = 0  # connections
        self.commands: list[str] = []  # without queries
        self._acceptor = Acceptor(host, (self.address, self.port), self._converse, in_turn=True)

    def config(self, **more: object) -> dict[str, object]:
        """The "display" member of its screen."""
        return {
            "type": self.TYPE,
            "host": self.address,
            **({} if self.port == self.PORT else {"port": self.port}),
            **more,
        }

    def settle(self) -> None:
        self.is_booting = False

    def is_idle(self) -> bool:
        """Nobody is waiting for an answer."""
        return self._acceptor.is_idle()

    def close(self) -> None:
        self._acceptor.close()

    def answer(self, command: re.Match[bytes]) -> bytes:
        raise NotImplementedError

    def execute(self, topic: str, value: int | None) -> int | None:
        """`value` is None in a query. Returns the value for the answer, or None to refuse."""
        if value is None:
            return int(self.is_on) if topic == "power" else self.INPUTS[self.input] if self.is_on else None
        if topic == "power":
            self.commands.append("on" if value else "off")
            if self.quirks.refuses == topic or value > 1:
                return None
            self.is_on, self.is_booting = bool(value), self.quirks.boots and value == 1 and not self.is_on
            return value
        if self.quirks.refuses == topic or not self.is_on or value not in self.INPUTS:
            return None
        self.input = self.INPUTS.index(value)
        self.commands.append(f"input {self.input}")
        return value

    def _is_deaf(self) -> bool:
        return self.is_booting or not (self.is_on or self.quirks.has_network_standby)

    def _converse(self, client: socket.socket) -> None:
        client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.dropped += self._is_deaf()
        if self.quirks.busy > 0:
            self.quirks.busy -= 1
            return
        pending = b""
        while not self._is_deaf() and (part := client.recv(256)):
            pending += part
            while command := self.COMMAND.search(pending):
                pending = pending[command.end() :]
                answer = self.answer(command) if self.quirks.reply is None else self.quirks.reply
                client.sendall(self.quirks.neighbours)
                for piece in [bytes([byte]) for byte in answer] if self.quirks.splits else [answer]:
                    client.sendall(piece)
                    time.sleep(0.001 * self.quirks.splits)
                if self.quirks.hangs_up:
                    return


class Samsung(Display):
    TYPE, PORT, ID = "samsung", 1515, 0
    COMMAND = re.compile(rb"\xaa(.)(.)(?:\x00|\x01(.))(.)", re.DOTALL)
    INPUTS = (0x20, 0x21, 0x23, 0x31)

    def answer(self, command: re.Match[bytes]) -> bytes:
        code, target, data, checksum = (group[0] if group else None for group in command.groups())
        if target != self.id or checksum != sum(command[0][1:-1]) % 256:
            return b""
        value = self.execute("power" if code == 0x11 else "input", data) if code in (0x11, 0x14) else None
        if data is None and value in self.INPUTS[1:] and self.quirks.is_in_pc_mode:
            value += 1
        body = bytes([0xFF, self.id, 3, ord("N" if value is None else "A"), command[1][0], value or 0])
        return b"\xaa" + body + bytes([sum(body) % 256])


class Lg(Display):
    TYPE, PORT, ID = "lg", 9761, 1
    COMMAND = re.compile(rb"(ka|xb) ([0-9a-fA-F]{2,3}) ([0-9a-fA-F]{2})\r")
    INPUTS = (0xE0, 0x90, 0x91, 0x92)

    def answer(self, command: re.Match[bytes]) -> bytes:
        data = int(command[3], 16)
        if int(command[2], 16) != self.id:
            return b""
        value = self.execute("power" if command[1] == b"ka" else "input", None if data == 0xFF else data)
        if data == 0xFF and value in self.INPUTS[1:] and self.quirks.is_in_pc_mode:
            value += 0x10
        verdict = f"NG{data:02x}" if value is None else f"OK{value:02X}"
        return f"{chr(command[1][1])} {self.id:02x} {verdict}x".encode()


class Sony(Display):
    TYPE, PORT = "sony", 20060
    COMMAND = re.compile(rb"\*S(?:C(POWR|INPT)(\d{16})|E(POWR|INPT)#{16})\n")
    INPUTS = (0, 100000001, 100000002, 100000003)

    def answer(self, command: re.Match[bytes]) -> bytes:
        name = (command[1] or command[3]).decode()
        value = self.execute("power" if name == "POWR" else "input", int(command[2]) if command[1] else None)
        if value is None or (name == "INPT" and value == 0):
            return f"*SA{name}{'F' * 16}\n".encode()
        if command[1]:  # the notice of the change may come first
            return f"*SN{name}{value:016}\n*SA{name}{0:016}\n".encode()
        return f"*SNVOLU{20:016}\n*SA{name}{value:016}\n".encode()
