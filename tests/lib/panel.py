"""Clients of control's Videohub server and line protocol, and a site for them."""

import pathlib
import re
import select
import socket

import case
from case import equal, true
from control import Control, many_screens
from lab import DEADLINE_S, wait_for

INPUTS, OUTPUTS, LOCKS, ROUTING = "INPUT LABELS:", "OUTPUT LABELS:", "VIDEO OUTPUT LOCKS:", "VIDEO OUTPUT ROUTING:"
TELNET_OPTIONS = bytes.fromhex("fffb1f fffb18 fffd01 fffd03 fffa1f 0050 000a fff0")
SOURCES = ("sat", "pc", "news")


class Site:
    """Control with both surfaces, open to the hosts `desks`; the screens tv-1 ... and SOURCES have numbers in that order."""

    def __init__(self, lab, screens=3, desks=2, **more):
        self.wall, self.desks = lab.host("wall"), [lab.host(f"desk-{number}") for number in range(desks)]
        office = lab.host("office")
        surfaces = {name: {"listen": f"{office.address}:{kind.PORT}", "account": "panels", "allow": [desk.address for desk in self.desks], **more}
                    for name, kind in (("videohub", Hub), ("line", Line))}
        self.control = Control(office, site={"name": "Harbour Bar"}, **surfaces).start()
        self.call = self.control.call
        self.screens = many_screens(self.wall, screens)
        sources = [case.encoder(lab, name, office, media={"of": name}, more={"log_level": "error"}, start=False).start(wait=False) for name in SOURCES]
        self.control.wait_heard(*(one.id for one in self.screens + sources))
        for table, agents in (("screens", self.screens), ("sources", sources)):
            for number, one in enumerate(agents, 1):
                self.call("PUT", f"/{table}/{one.id}", {"number": number})
        self.control.offer(*SOURCES)
        self.call("PUT", "/accounts/panels", {"role": "operator"})
        for name in surfaces:
            wait_surface(self.control, name)

    def hub(self, desk=0):
        """Connected, with the dump read."""
        hub = Hub(self.desks[desk], self.control.host.address)
        hub.dump = hub.until("END PRELUDE:")
        return hub

    def line(self, desk=0):
        return Line(self.desks[desk], self.control.host.address)

    def saved(self):
        """The number of each screen's source, by the screens' own disks."""
        return [(None, *SOURCES).index(one.saved()["pairing"]["producer"]) for one in self.screens]


def need_pyatem():
    if not pathlib.Path("/usr/lib/python3/dist-packages/pyatem").is_dir():
        raise case.Skip("python3-pyatem is not installed")


def wait_surface(control, name, why=None):
    """Until it is open, or closed with these words; gives it."""
    def surface():
        return next((one for one in control.call("GET", "/state")["surfaces"] if one["name"] == name), {"open": False, "why": None})
    wait_for(f"{name}: {why or 'open'}", lambda: why in (surface()["why"] or "") if why else surface()["open"], explain=surface)
    return surface()


class Client:
    """`routes` is what it believes: the number of a screen -> that of its source."""

    def __init__(self, host, address, port=None, timeout=DEADLINE_S):
        with host.entered():
            self.socket = socket.create_connection((address, port or self.PORT), timeout)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.host, self.unread, self.routes = host, b"", {}

    def send(self, text):
        self.socket.sendall(text if isinstance(text, bytes) else text.encode())
        return self

    def receive(self):
        part = self.socket.recv(65536)
        if not part:
            raise ConnectionError("the server has closed the connection")
        self.unread += part

    def next(self):
        """The next block or line, without its end."""
        while self.END not in self.unread:
            self.receive()
        message, self.unread = self.unread.split(self.END, 1)
        self.apply(message.decode())
        return message.decode()

    def until(self, last):
        messages = [self.next()]
        while messages[-1] != last:
            messages.append(self.next())
        return messages

    def catch_up(self):
        """Reads what has come."""
        while select.select([self.socket], [], [], 0)[0]:
            self.receive()
        while self.END in self.unread:
            self.next()
        return self

    def wait_routes(self, sources):
        while self.routes != dict(enumerate(sources, 1)):
            self.next()

    def rest(self):
        """All that comes until the server closes."""
        try:
            while True:
                self.receive()
        except ConnectionError:
            self.socket.close()
        return self.unread.decode()


class Line(Client):
    PORT, END = 9756, b"\r\n"

    def apply(self, line):
        true(line.isprintable(), f"not one line: {line!r}")
        if found := re.fullmatch(r"\* STATUS (\d+) (\d+)", line):
            self.routes[int(found[1])] = int(found[2])

    def ask(self, line):
        return self.send(f"{line}\n").next()


class Hub(Client):
    """Holds every line that it gets against what the known clients need."""
    PORT, END = 9990, b"\n\n"

    def apply(self, block):
        header, *items = block.split("\n")
        true(re.fullmatch(r"[A-Z][A-Z0-9 ]*:", header) or block in ("ACK", "NAK"), f"not a block: {block!r}")
        true(all(item.isprintable() and not item.endswith(":") for item in items), f"an item ends a line or looks like a header: {block!r}")
        if header == "PROTOCOL PREAMBLE:":
            self.items = {name: {} for name in (INPUTS, OUTPUTS, LOCKS, ROUTING)}
        elif header == "VIDEOHUB DEVICE:":
            self.device = dict(item.split(": ", 1) for item in items)
            self.counts = {name: int(self.device["Video inputs" if name == INPUTS else "Video outputs"]) for name in self.items}
            true(max(self.counts.values()) <= 288, f"too many: {self.counts}")
            self.items = {name: {index: value for index, value in known.items() if index < self.counts[name]} for name, known in self.items.items()}
        elif header == "END PRELUDE:":
            equal({name: len(known) for name, known in self.items.items()}, self.counts, "items of the dump")
        elif header in self.items:
            self.apply_items(header, items)

    def apply_items(self, header, items):
        known = self.items[header]
        for item in items:
            index, value = re.fullmatch(r"(0|[1-9]\d*) (\S(?:.*\S)?)", item).groups()
            is_fit = value in ("U", "O", "L") if header == LOCKS else int(value) in self.items[INPUTS] if header == ROUTING else len(value.encode()) <= 47
            true(is_fit and int(index) < self.counts[header], f"{header} {item}")
            known[int(index)] = value
        true(header in (LOCKS, ROUTING) or len(set(known.values())) == len(known), f"equal labels: {known}")
        self.routes = {output + 1: int(source) for output, source in self.items[ROUTING].items()}

    def request(self, header, *items):
        return self.send("\n".join((header, *items, "\n")))

    def ask(self, header, *items):
        """The items of the block that follows the ACK."""
        self.request(header, *items).until("ACK")
        found, *answer = self.next().split("\n")
        equal(found, header, "the block after the ACK")
        return answer
