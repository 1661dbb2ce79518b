"""An appliance with the HTTP API of Just Add Power's encoders and decoders, and its troubles.

Written from the published facts: one channel, commands that answer {"data":"OK"}, reads that answer
{"data":7}, failures as an "error" array, a connection a request. It lives in a thread of the test and
can be told to misbehave while it runs:

    box = Appliance(host, channel=3)
    box.trouble("silent", on="read")
    box.calm()

A test may also set `status` (NO_SIGNAL), `name`, `mac`, `has_mode`, `flexible` (see Flexible) and `volume`, and read
`audio`, `tv`, `cec`, `osd`, `rotation`, `layout` and `bezel`. `lacks` names the FEATURES that this model refuses.
appliance_rack.py runs many devices.

Another implementation of the same (Second, where there is one) has the same methods.
"""

import collections
import contextlib
import dataclasses
import json
import re
import socket
import struct
import threading
import time

import lab
from acceptor import Acceptor

API = "/cgi-bin/api"
REASONS = {200: "OK", 302: "Found", 400: "Bad Request", 401: "Unauthorized", 404: "Not Found",
           500: "Internal Server Error", 503: "Service Unavailable"}
RESET = object()    # in what a trouble yields: the connection breaks
FOREVER = object()  # nothing more is said

NO_SIGNAL = "No Video from Source"  # the status of an encoder without an input
SEARCHING = "Searching for Transmitter"  # of a decoder without a stream
# Commands that only some decoders have, by the start of their path.
FEATURES = {"cec": "/command/cec/", "osd": "/command/osd", "rotate": "/command/videowall/rotate/",
            "layout": "/command/videowall/layout", "bezel": "/command/videowall/bezel", "pull": "/command/imagepull"}
LAYOUT_MEMBERS = ("totalRows", "totalColumns", "rowPosition", "columnPosition")

Request = collections.namedtuple("Request", "at method path version headers body address")


def http(status, body, *, more=(), length=None, version="HTTP/1.1", eol="\r\n"):
    """The bytes of an answer."""
    length = len(body) if length is None else length
    lines = [f"{version} {status} {REASONS[status]}", "Content-Type: application/json",
             f"Content-Length: {length}", "Connection: close", *more]
    return (eol.join(lines) + eol + eol).encode() + body


def bitmap(width, height, left, right=None):
    """A BMP file of 24 bits in one colour, or in two halves."""
    row = bytes(left[::-1]) * (width // 2) + bytes((right or left)[::-1]) * (width - width // 2)
    pixels = (row + bytes(-len(row) % 4)) * height
    return struct.pack("<2sI4xIIiiHH24x", b"BM", 54 + len(pixels), 54, 40, width, height, 1, 24) + pixels


def packed(value):
    return json.dumps(value, separators=(",", ":")).encode() + b"\n"


def failure(details, uri, **more):
    return packed({"error": [{"details": details, "uri": uri, **more}]})


# ---- troubles: what is sent instead of an answer. Numbers are pauses in seconds.

def _cut(status, body):
    yield http(status, body)[:-(len(body) // 2)]


def _reset_midway(status, body):
    yield http(status, body)[:-(len(body) // 2)]
    yield 0.05
    yield RESET


def _chunks(body, sizes="%x\r\n"):
    head = ("HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n"
            "Transfer-Encoding: chunked\r\nConnection: close\r\n\r\n").encode()
    parts = [body[i:i + 2] for i in range(0, len(body), 2)]
    return head + b"".join((sizes % len(p)).encode() + p + b"\r\n" for p in parts) + b"0\r\n\r\n"


def _trickle(status, body):
    for byte in http(status, body):
        yield bytes([byte])
        yield 1.0


def _padding(body, size):
    return body.rstrip()[:-1] + b',"pad":"' + b"x" * size + b'"}\n'


# name: what it makes of a regular status and body
SPOILT = {
    "late": lambda s, b: iter([2.5, http(s, b)]),
    "silent": lambda s, b: iter([FOREVER]),
    "reset": lambda s, b: iter([RESET]),
    "closed": lambda s, b: iter([]),
    "reset-midway": _reset_midway,
    "cut": _cut,
    "html": lambda s, b: iter([http(200, b"<html><title>Login</title></html>\n")]),
    "empty": lambda s, b: iter([http(200, b"")]),
    "huge": lambda s, b: iter([http(s, _padding(b, 4 << 20))]),
    "huge-header": lambda s, b: iter([http(s, b, more=["X-Filler: " + "h" * 40000])]),
    "huge-line": lambda s, b: iter([http(s, b, more=["X-Filler: " + "h" * 400000])]),
    "trickle": _trickle,
    "chunked": lambda s, b: iter([_chunks(b)]),
    "bad-chunk": lambda s, b: iter([_chunks(b, "z%x\r\n")]),
    "bad-length": lambda s, b: iter([http(s, b, length=-1)]),
    "no-length": lambda s, b: iter([b"HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n" + b]),
    "bare-lf": lambda s, b: iter([http(s, b, eol="\n")]),
    "http10": lambda s, b: iter([http(s, b, version="HTTP/1.0")]),
    "continue": lambda s, b: iter([b"HTTP/1.1 100 Continue\r\n\r\n" + http(s, b)]),
    "garbage": lambda s, b: iter([b"\x00\xff\x16\x03\x01 no HTTP at all\r\n\r\n"]),
}
# name: status and body of a refusal; the command is not obeyed
REFUSALS = {
    "unknown-uri": lambda uri: (404, failure("Invalid URI", uri)),
    "fault-500": lambda uri: (500, b"<html>500 Internal Server Error</html>\n"),
    "redirect": lambda uri: (302, b"<html>moved</html>\n"),
}
# Troubles of the command alone: it answers OK.
LIES = ("stuck", "elsewhere", "lagging")
LAG_S = 1.5

ALL = (*SPOILT, *REFUSALS, *LIES, "dropped")


@dataclasses.dataclass(frozen=True)
class Flexible:
    """Flexible mode. Known: `channel -v N` and `channel -a N` exist, command/channel is not supported, and the chip has
    `lmparam`. No source shows a real device's answers, so EVERY VALUE BELOW IS A GUESS; the first is the likeliest."""

    refusal: int | str = 400  # guess: command/channel answers 400, 404, "error" (with status 200), or "OK" without effect
    reading: str = "video"  # guess: details/channel is the "video" channel, "stale", "null", "false" or "404"
    answer: str = "output"  # guess: command/cli returns its "output" in data, "OK" always, "plain" text, or is "late"
    channel: str = "runs"  # guess: command/cli "runs" `channel`, is "refused", says "not found", or runs it with "no audio"
    lmparam: str = "prints"  # guess: it "prints" four digits, those with a "prompt", is "not found", or is "empty"
    interrupts: bool = True  # guess: selecting the current channel again interrupts the picture; see `interruptions`


class Appliance:
    """One device on a host; `restart` and `trouble` may come at any time."""

    def __init__(self, host, *, channel=0, role="decoder", model=None, firmware="B2.3.9",
                 status=None, port=0, system="multicast", address=None, name="box", flexible=False,
                 lacks=(), has_mode=True, audio=None, volume=None):
        self.host = host
        self.address = address or host.address
        self.name = name
        # True is the variant without any reading.
        self.flexible = Flexible(404, "404", lmparam="not found") if flexible is True else flexible
        self.audio = channel if audio is None else audio  # in Flexible mode; guess: a transmitter's may differ
        self.stale = channel  # what a stale reading says
        self.interruptions = 0
        self.volume = volume  # of the analog output, 0 to 11; None: the model has none
        self.has_mode = has_mode  # its details say whether it is a receiver
        self.lacks = set(lacks)
        self.tv = None  # "on" or "off", after the first command
        self.cec = []   # what it has sent to the TV: "on", "off", or bytes like "EF 82 10 00"
        self.osd = ""
        self.rotation = 0
        self.image_pull = False  # its parameters, until the next restart
        self.image = bitmap(320, 180, (40, 90, 200))  # what /pull.bmp serves meanwhile
        self.layout = [1, 1, 1, 1]
        self.bezel = None  # after the first command: its outer and visible size
        self.channel = channel
        self.role = role
        self.model = model or ("3G RX" if role == "decoder" else "3G TX")
        self.firmware = firmware
        self.status = status or ("Streaming Video" if role == "encoder" else "Decoding Video")
        self.system = system
        self.uptime = "1:02:03"
        self.requests = []
        self.busiest = 0  # most requests that waited for an answer at once
        self._waiting = 0
        self._lock = threading.RLock()
        self._troubles = {}  # "read", "set": (name, how often from now on, or None)
        self._shown = None   # (channel, until when) while a switch lags
        self._open = set()
        self._closing = False
        self._listener = self._listen(port)
        self.port = self._listener.port
        unique = socket.inet_aton(self.address)[1:]
        self.mac = (b"\xc2" + (0 if self.port == 80 else self.port).to_bytes(2, "big") + unique).hex(":").upper()
        host.lab.on_close(self.close)

    # ---- what a test does to it

    def trouble(self, name, on="any", count=None):
        """From now on, at reads, at commands ("set") or both; `count` times or until calm()."""
        if name not in ALL:
            raise ValueError(f"no such trouble: {name}")
        with self._lock:
            for which in ("read", "set") if on == "any" else (on,):
                self._troubles[which] = [name, count]

    def calm(self):
        with self._lock:
            self._troubles = {}

    def turn(self, channel):
        """Somebody else switches it."""
        with self._lock:
            self.channel = channel

    def restart(self, seconds, channel):
        """Dark for so long; what was open breaks; it comes back on that channel."""
        self._go_dark()
        threading.Timer(seconds, self._come_back, [channel]).start()

    def give_up_address(self):
        """It accepts no connections until take_address(). Open ones go on."""
        self._listener.close()

    def take_address(self, address):
        with self._lock:
            self.address = address
            self._listener = self._listen(self.port)

    def commands(self):
        """The channels it was commanded to, in order."""
        with self._lock:
            return [int(r.body) for r in self.requests if r.path == "/command/channel"]

    def cli(self):
        """The lines that its shell was given."""
        with self._lock:
            return [r.body.decode() for r in self.requests if r.path == "/command/cli"]

    def reads(self):
        """When its channel was read."""
        with self._lock:
            return [r.at for r in self.requests if r.path == "/details/channel"]

    def close(self):
        with self._lock:
            self._closing = True
            self._go_dark()

    # ---- connections

    def _listen(self, port):
        return Acceptor(self.host, (self.address, port), self._converse)

    def _go_dark(self):
        with self._lock:  # so that no connection is closed meanwhile
            self._listener.close()
            for connection in self._open:
                self._break(connection)

    def _come_back(self, channel):
        with self._lock:
            if not self._closing:
                self.channel = self.audio = channel
                self.image_pull = False
                self._listener = self._listen(self.port)

    @staticmethod
    def _break(connection):
        """The peer sees a reset."""
        with contextlib.suppress(OSError):
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            connection.shutdown(socket.SHUT_RD)

    def _converse(self, connection):
        waiting = 0
        with self._lock:
            self._open.add(connection)
        try:
            connection.settimeout(30)
            request = self._receive(connection)
            waiting = self._count(1)
            for piece in self._answer(request):
                if isinstance(piece, bytes) and waiting:
                    waiting += self._count(-1)
                if piece is RESET:
                    self._break(connection)
                    return
                if piece is FOREVER:
                    connection.recv(1)  # until the other side has enough
                elif isinstance(piece, float):
                    time.sleep(piece)
                else:
                    connection.sendall(piece)
        except ValueError:
            pass
        finally:
            self._count(-waiting)
            with self._lock:
                self._open.discard(connection)

    def _count(self, more):
        with self._lock:
            self._waiting += more
            self.busiest = max(self.busiest, self._waiting)
        return more

    @staticmethod
    def _receive(connection):
        data = b""
        while b"\r\n\r\n" not in data:
            more = connection.recv(4096)
            if not more:
                raise ValueError("no request")
            data += more
        head, body = data.split(b"\r\n\r\n", 1)
        first, *lines = head.decode("latin-1").split("\r\n")
        method, path, version = first.split(" ")
        headers = {name.lower(): value.strip() for name, _, value in
                   (line.partition(":") for line in lines)}
        while len(body) < int(headers.get("content-length", 0)):
            body += connection.recv(4096)
        return Request(time.monotonic(), method, path.removeprefix(API), version, headers, body, connection.getsockname()[0])

    # ---- what it answers

    def _take_trouble(self, which):
        with self._lock:
            name, count = self._troubles.get(which, (None, None))
            if count is not None:
                self._troubles[which][1] -= 1
                if count == 1:
                    del self._troubles[which]
            return name

    def _answer(self, request):
        with self._lock:
            self.requests.append(request)
        name = self._take_trouble("set" if request.method == "POST" else "read")
        if name == "dropped":
            return iter([RESET])
        if name in REFUSALS:
            status, body = REFUSALS[name](request.path)
        else:
            status, body = self._obey(request, name)
        if request.path == "/command/cli" and self.flexible and self.flexible.answer == "late":
            name = name or "late"
        if name in SPOILT:
            return SPOILT[name](status, body)
        more = [f"Location: http://{self.address}:{self.port}/elsewhere"] if status == 302 else []
        return iter([http(status, body, more=more)])

    def _obey(self, request, name):
        where = (request.method, request.path)
        if self.flexible and (answer := self._obey_flexibly(request)):
            return answer
        if where == ("POST", "/command/channel"):
            if not re.fullmatch(rb"[0-9]{1,4}", request.body):
                return 400, failure("Invalid value", request.path)
            self._switch(int(request.body), name)
            return 200, packed({"data": "OK"})
        if where == ("GET", "/pull.bmp"):
            return (200, self.image) if self.image_pull else (404, b"Not found")
        if where == ("POST", "/command/imagepull") and self.role == "encoder" and "pull" not in self.lacks:
            self.image_pull = name != "stuck" and json.loads(request.body)
            return 200, packed({"data": "OK"})
        if request.method == "POST":
            return self._command(request, name)
        value = self._tree()
        for part in request.path.split("/")[1:]:
            if not isinstance(value, dict) or part not in value:
                return 404, failure("Invalid URI", request.path)
            value = value[part]
        return 200, packed({"data": value})

    def _obey_flexibly(self, request):
        """None: as in Unified mode."""
        mode, path = self.flexible, request.path
        if path == "/command/channel":
            return {400: (400, failure("Failed", path)), 404: (404, failure("Invalid URI", path)),
                    "error": (200, failure("Failed", path)), "OK": (200, packed({"data": "OK"}))}[mode.refusal]
        if path == "/details/channel" and mode.reading == "404":
            return 404, failure("Invalid URI", path)
        if path == "/details/channel" and mode.reading != "video":
            return 200, packed({"data": {"stale": self.stale, "null": None, "false": False}[mode.reading]})
        if path != "/command/cli":
            return None
        output = self._run(request.body.decode())
        if output is None:
            return 400, failure("Failed", path)
        return 200, output.encode() if mode.answer == "plain" else packed({"data": "OK" if mode.answer == "OK" else output})

    def _run(self, line):
        """The output of a shell command; None: it is refused."""
        mode, switch = self.flexible, re.fullmatch(r"channel -([va]) (0|[1-9][0-9]{0,3})", line)
        if mode.channel == "refused" or (switch and switch[1] == "a" and mode.channel == "no audio"):
            return None
        if switch and mode.channel != "not found":
            with self._lock:
                self.interruptions += mode.interrupts and switch[1] == "v" and self.channel == int(switch[2])
                setattr(self, "channel" if switch[1] == "v" else "audio", int(switch[2]))
            return ""
        if line == "lmparam g CH_SELECT_V" and mode.lmparam != "not found":
            return {"prints": f"{self.channel:04}", "prompt": f"{self.channel:04}/usr/local/bin # ", "empty": ""}[mode.lmparam]
        return f"sh: {line.split()[0]}: not found"

    def _command(self, request, name):
        """The commands of a decoder, other than its channel. A body is JSON or a bare word."""
        path = request.path
        if self.role != "decoder" or any(path.startswith(FEATURES[lacked]) for lacked in self.lacks):
            return 400, failure("Not supported", path, requires=["3G+AVP RX"])
        if path == "/command/cli":  # a guess for Unified mode: `channel -v` does nothing
            return 200, packed({"data": "OK"})
        value = request.body.decode() if request.body.isalpha() else json.loads(request.body)
        if name == "stuck":
            pass
        elif path == "/command/audio/stereo/volume" and self.volume is not None and value in range(12):
            self.volume = value
        elif path == "/command/cec/tv" and value in ("on", "off"):
            self.tv = value
            self.cec.append(value)
        elif path == "/command/cec/bytes" and re.fullmatch(r"[0-9A-F]{2}( [0-9A-F]{2})*", str(value)):
            self.cec.append(value)
        elif path == "/command/osd" and isinstance(value, dict) and "string" in value:
            self.osd = value["string"]
        elif path == "/command/videowall/rotate/clockwise" and value in (0, 90, 180, 270):
            self.rotation = value
        elif path == "/command/videowall/layout" and 1 <= value[2] <= value[0] <= 16 and 1 <= value[3] <= value[1] <= 16:
            self.layout = value
        elif path == "/command/videowall/bezel" and all(1 <= value.get(key, 0) <= 65535 for key in ("ow", "oh", "vw", "vh")):
            self.bezel = value
        else:
            return 400, failure("Invalid value", path)
        return 200, packed({"data": "OK"})

    def _tree(self):
        rotate = None if "rotate" in self.lacks else {"clockwise": self.rotation}
        layout = None if "layout" in self.lacks else dict(zip(LAYOUT_MEMBERS, self.layout))
        return {"details": {"channel": self._reading(), "device": self._describe(), "videowall": {"layout": layout},
                            "audio": {"stereo": {"volume": self.volume}},
                            "imagepull": None if "pull" in self.lacks else self.image_pull},
                "settings": {"system": {"mode": self.system}, "device": {"name": self.name},
                             "videowall": {"rotate": rotate}}}

    def _switch(self, channel, name):
        with self._lock:
            if name == "stuck":
                return
            if name == "lagging":
                self._shown = (self.channel, time.monotonic() + LAG_S)
            self.channel = channel + 1 if name == "elsewhere" else channel

    def _reading(self):
        with self._lock:
            if self._shown is not None and time.monotonic() < self._shown[1]:
                return self._shown[0]
            return self.channel

    def _describe(self):
        mode = {"decoder": "Receiver", "encoder": "Transmitter"}.get(self.role, self.role)
        return {"firmware": {"date": "Wed, 05 Jul 2023 14:07:35 -0400", "version": self.firmware,
                             "update": {"eta": False, "progress": False}},
                "hostname": "box", **({"mode": mode} if self.has_mode else {}),
                "model": self.model, "status": self.status, "uptime": self.uptime,
                "network": {"ipaddress": self.address, "mtu": 8000, "speed": "1G", "mac": self.mac}}


class Second:
    """The other implementation, a program of its own (shared/tools/fake_jap.py)."""

    def __init__(self, host, *, channel=0, role="decoder", status="Decoding Video"):
        self.host = host
        self.address = host.address
        program = lab.shared_dir() / "tools/fake_jap.py"
        model = "3G RX" if role == "decoder" else "3G TX"
        name = f"second{len(host.lab.processes)}"
        self._process = host.spawn(name, ["python3", program, "--bind", host.address, "--channel",
                                          channel, "--role", role, "--model", model, "--status", status])
        line = self._process.wait_until("the device's port", lambda: re.search(r"^port (\d+)$", self._process.log(), re.M))
        self.port = int(line.group(1))

    def restart(self, seconds, channel):
        self._tell("/__state", f"saved={channel}")
        self._tell("/__fault", f"REBOOT={int(seconds * 1000)}")

    @property
    def channel(self):
        return self._tell("/__state")["channel"]

    def _tell(self, path, text=None):
        """Its control requests; they are not subject to its troubles."""
        method = "GET" if text is None else "POST"
        body = (text or "").encode()
        with self.host.entered():
            connection = socket.create_connection((self.address, self.port), 10)
        with connection:
            connection.sendall(f"{method} {path} HTTP/1.1\r\nHost: x\r\nContent-Length: "
                               f"{len(body)}\r\nConnection: close\r\n\r\n".encode() + body)
            data = b""
            while more := connection.recv(65536):
                data += more
        return json.loads(data.split(b"\r\n\r\n", 1)[1])
