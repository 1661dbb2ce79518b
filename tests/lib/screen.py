"""A screen whose picture is looked at, for tests of yoke-screen: sources of real pictures, an X server without
a card, an eye on it, and an agent's part: it joins the groups and passes the sockets."""

import contextlib
import functools
import json
import mmap
import os
import pathlib
import shutil
import socket
import struct
import subprocess
import sys
import threading
import time

import case
from lab import BUILD, DEADLINE_S, TOOL_LIMIT_S, command, wait_ended, wait_for

WIDTH, HEIGHT, RATE = 320, 180, 25
KEY_INTERVAL_S = 0.48
PORT = 5004
RED, BLUE = "239.10.0.5", "239.10.0.6"
COLOURS = {RED: "red", BLUE: "blue"}
USER = 65534
FOLDER = "run/yoke-screen"
STEP_S = 0.002
COLOUR_ROW = HEIGHT // 20  # above the words


def need_everything():
    for program in ("ffmpeg", "Xvfb", "setpriv"):
        case.need_program(program)
    case.need_root()
    if not (BUILD / "yoke-player.so").exists():
        raise case.Skip("yoke-player.so is not built; run make screen")


@functools.cache
def make_displays_private():
    """An X server that looks for a free display itself takes no lock: another run would take the same one. To be
    called before the host of the player is made, which has to see them."""
    sockets = pathlib.Path("/tmp/.X11-unix")
    command(["mkdir", "-p", "-m", "1777", sockets])  # it stays, and every user's X server needs it
    command(["mount", "-t", "tmpfs", "-o", "mode=1777", "tmpfs", sockets])


def hide_devices(host):
    """Gives a host a /dev without sound cards, GPUs and decoders. The player then runs with its default options, but
    behaves the same on every machine and makes no noise."""
    host.run(["sh", "-ec", """
        mkdir -m 755 /run/dev; mkdir -m 1777 /run/dev/shm; ln -s /proc/self/fd /run/dev/fd
        for name in null zero random urandom; do touch /run/dev/$name; mount --bind /dev/$name /run/dev/$name; done
        mount --rbind /dev/shm /run/dev/shm; mount --rbind /run/dev /dev"""])


def make_picture(path, colour, *options, encoder="libx264", seconds=8):
    """A short film of one colour, with a bar that is another one in each picture, and a tone."""
    bar = f"drawbox=x=0:y={HEIGHT * 3 // 4}:w={WIDTH}:h={HEIGHT // 4}:color=white:t=fill:enable='mod(n,2)'"
    tuned = ["-preset", "ultrafast", "-tune", "zerolatency", "-sc_threshold", "0"] if encoder == "libx264" else []
    subprocess.run(["ffmpeg", "-nostdin", "-loglevel", "error", "-y",
                    "-f", "lavfi", "-i", f"color=c={colour}:size={WIDTH}x{HEIGHT}:rate={RATE},{bar}",
                    "-f", "lavfi", "-i", "sine=frequency=440:sample_rate=48000", "-t", str(seconds),
                    "-c:v", encoder, *tuned, "-g", str(round(RATE * KEY_INTERVAL_S)), "-pix_fmt", "yuv420p", "-c:a", "aac", *options,
                    "-muxdelay", "0", "-muxpreload", "0", "-f", "mpegts", str(path)], check=True)
    return path


PAINTER = """
import ctypes, sys, time
libc = ctypes.CDLL(None, use_errno=True)
libc.shmat.restype = ctypes.c_void_p
found = []
with open("/proc/sysvipc/shm", encoding="ascii") as segments:
    for _, segment, _, size, maker, *_ in map(str.split, list(segments)[1:]):
        place = libc.shmat(int(segment), None, 0) if maker == sys.argv[1] else None
        if place not in (None, ctypes.c_void_p(-1).value):
            found.append((place, int(size)))
end = time.monotonic() + 2
while found and time.monotonic() < end:
    for place, size in found:
        ctypes.memset(place, 0xff, size)
print(len(found))
"""


def paint_over(pid):
    """Another user of the host writes into the memory that a process shares with its X server. Gives the number of
    pictures found there."""
    return int(command(["setpriv", "--reuid=4711", "--regid=4711", "--clear-groups", sys.executable, "-c", PAINTER, str(pid)]))


class Eye(threading.Thread):
    """Looks at the memory of an X server; remembers when the colour changed, and when the picture moved."""

    def __init__(self, folder):
        super().__init__(daemon=True)
        path = folder / "Xvfb_screen0"  # in the format of xwd: a header, colours, pixels of 32 bits
        with open(path, "rb") as file:
            self.memory = mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ)
        header = struct.unpack(">25I", self.memory[:100])
        self.pixels, self.line = header[0] + header[19] * 12, header[12]
        self.width, self.height = header[4:6]
        self.changes = [(time.monotonic(), self.colour(COLOUR_ROW))]
        self.moves = []
        self.ended = False
        self.start()

    def colour(self, row):
        at = self.pixels + row * self.line + 4 * (self.width // 2)
        blue, green, red = self.memory[at:at + 3]
        if max(red, green, blue) < 20:
            return "black"
        if min(red, green, blue) > 200:
            return "white"
        if red > 150 and max(green, blue) < 100:
            return "red"
        if blue > 150 and max(green, red) < 100:
            return "blue"
        return "plain" if blue < 100 else "other"

    def ink(self):
        """White pixels where texts are written: in the middle, above the bar that moves."""
        lines = self.memory[self.pixels + self.height // 5 * self.line:self.pixels + self.height * 7 // 10 * self.line]
        return sum(min(lines[at:at + 3]) > 200 for at in range(0, len(lines), 4))

    def wait_ink(self, check):
        wait_for("words come and go", lambda: check(self.ink()))

    def picture(self):
        """All pixels, four bytes each: blue, green, red, nothing."""
        return self.memory[self.pixels:self.pixels + self.height * self.line]

    def colours(self):
        """How many clearly different ones are seen; a test picture has dozens, words on black have few."""
        lines = self.picture()
        return len({(lines[at] >> 6, lines[at + 1] >> 6, lines[at + 2] >> 6) for at in range(0, len(lines), 4)})

    def save(self, path):
        """As an image."""
        subprocess.run(["ffmpeg", "-nostdin", "-loglevel", "error", "-y", "-f", "rawvideo", "-pix_fmt", "bgr0", "-s", f"{self.line // 4}x{self.height}",
                        "-i", "-", str(path)], input=self.picture(), check=True, timeout=TOOL_LIMIT_S)

    def run(self):
        bar = None
        while not self.ended:
            now = time.monotonic()
            seen = self.colour(COLOUR_ROW)
            if seen != self.changes[-1][1]:
                self.changes.append((now, seen))
            seen = self.colour(self.height * 7 // 8) == "white"
            if seen != bar:
                bar = seen
                self.moves.append(now)
            time.sleep(STEP_S)

    def now(self):
        return self.changes[-1][1]

    def wait(self, colour, timeout=DEADLINE_S):
        """When it began to be seen."""
        wait_for(f"{colour} on the screen", lambda: self.now() == colour, timeout, lambda: f"{self.now()} is seen")
        return self.changes[-1][0]

    def seen_since(self, start):
        """All colours since then, the one of that moment included."""
        before = [colour for at, colour in self.changes if at <= start][-1:]
        return before + [colour for at, colour in self.changes if at > start]

    def wait_moving(self):
        count = len(self.moves)
        wait_for("the picture moves", lambda: len(self.moves) > count + 5)


class Keys(threading.Thread):
    """On a host of its own: when key frames arrive."""

    def __init__(self, host, group):
        super().__init__(daemon=True)
        self.socket = join(host, group)
        self.times = []
        self.start()

    def run(self):
        while True:
            datagram = self.socket.recv(65536)
            for at in range(0, len(datagram), 188):
                packet = datagram[at:at + 188]
                if packet[1] & 0x40 and packet[3] & 0x20 and packet[4] and packet[5] & 0x40 and packet[1:3] == b"\x41\x00":
                    self.times.append(time.monotonic())

    def next(self, since):
        return next((at for at in self.times if at >= since), None)


def time_stamp(packet):
    """Of the picture that begins in a packet, in steps of 1/90000 s; None when none begins there."""
    if packet[1:3] != b"\x41\x00":
        return None
    unit = packet[5 + packet[4]:] if packet[3] & 0x20 else packet[4:]
    return (unit[9] & 0x0e) << 29 | unit[10] << 22 | (unit[11] & 0xfe) << 14 | unit[12] << 7 | unit[13] >> 1


def join(host, group, port=PORT):
    """A socket as the protocol wants it."""
    with host.entered():
        made = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    made.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    made.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4 << 20)
    made.setsockopt(socket.IPPROTO_IP, 49, 0)  # IP_MULTICAST_ALL
    made.bind((group, port))
    made.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, membership(host, group))
    with contextlib.suppress(OSError):  # "not connected", but it has its effect
        made.shutdown(socket.SHUT_WR)
    return made


def membership(host, group):
    return socket.inet_aton(group) + socket.inet_aton(host.address)


def held_by(pid):
    """MiB of a process, and its descriptors."""
    with open(f"/proc/{pid}/smaps_rollup", encoding="ascii") as sums:
        pss = next(int(line.split()[1]) for line in sums if line.startswith("Pss:"))
    return pss / 1024, len(os.listdir(f"/proc/{pid}/fd"))


class Screen:
    """An X server, the player on it, and what an agent does with that."""

    name = "screen"
    node = "screen-1"
    programs = BUILD
    size = f"{WIDTH}x{HEIGHT}"

    def __init__(self, lab, env=None, *, has_agent=False, options=(), driver=None, arguments=(), host=None):
        """`has_agent`: a real one gives the orders. `options`: of mpv, NAME=VALUE. `driver`: as in the agent's
        configuration. `arguments`: more of yoke-screen."""
        need_everything()
        self.has_agent = has_agent
        self.lab = lab
        make_displays_private()
        self.host = host or lab.host(self.name)
        hide_devices(self.host)
        lab.dir.chmod(0o711)
        self.folder = lab.dir / self.name
        self.folder.mkdir()
        self.program = self.folder / "yoke-screen"
        for name in ("yoke-screen", "yoke-player.so"):
            os.chmod(shutil.copy(self.programs / name, self.folder), 0o755)  # where another user may look
        self.config = self.folder / "agent.json"
        self.config.write_text(json.dumps({"node": {"id": self.node}, "driver": driver or {}}))
        self.display = self.start_server()
        self.eye = Eye(self.folder)
        lab.on_close(lambda: setattr(self.eye, "ended", True))
        place = self.host.root / FOLDER
        place.mkdir()
        os.chown(place, USER, USER)
        self.env = env or {}
        self.options = [word for option in options for word in ("--mpv", option)]
        self.options += arguments
        self.socket = self.stream = self.group = None
        self.generation = 0
        self.id = "yoke-screen"
        lab.agents.append(self)  # so that it is seen to stop in an orderly way
        self.facts = []
        self.start()

    def start_server(self, display=None):
        read, write = os.pipe()
        with open(self.lab.dir / "x.log", "ab") as log:
            server = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", "Xvfb", *([display] if display else []), "-displayfd", str(write), "-ac", "-nolisten", "tcp", "-nocursor",
                 "-screen", "0", f"{self.size}x24", "-fbdir", str(self.folder)],
                pass_fds=[write], stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.lab.on_close(lambda: (server.kill(), server.wait()))
        self.server = server
        os.close(write)
        with os.fdopen(read) as answer:
            return f":{answer.readline().strip()}"

    def start(self):
        self.process = self.host.spawn("yoke-screen", [
            "setpriv", f"--reuid={USER}", f"--regid={USER}", "--clear-groups", "--pdeathsig", "KILL",  # a change of user resets it
            self.program, "--config", self.config, *self.options], {"DISPLAY": self.display, "HOME": "/nonexistent", **self.env})
        if self.has_agent:
            return
        self.connect()
        self.wait_fact("its window stands", lambda facts: facts["output"])

    def check(self, *options, display=None, arguments=()):
        """Runs --check as the player's user. `options`: of mpv."""
        words = [word for option in options for word in ("--mpv", option)]
        return self.host.call(["setpriv", f"--reuid={USER}", f"--regid={USER}", "--clear-groups", self.program, "--check", *words, *arguments],
                              {"DISPLAY": display or self.display, "HOME": "/nonexistent", **self.env})

    def connect(self):
        """As the agent."""
        path = self.host.root / FOLDER / f"{self.node}.sock"
        self.socket = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        self.process.wait_until(f"{path} is served", lambda: self.socket.connect_ex(str(path)) == 0, explain=self.process.log)
        self.listening = threading.Thread(target=self.listen, args=[self.socket], daemon=True)
        self.listening.start()

    def listen(self, connection):
        while True:
            try:
                message = connection.recv(4096)
            except OSError:
                return
            if not message:
                return
            self.facts.append({"at": time.monotonic(), **json.loads(message)})

    def disconnect(self):
        self.socket.shutdown(socket.SHUT_RDWR)
        wait_ended(self.listening)
        self.socket.close()

    def send(self, order, *descriptors, **members):
        message = json.dumps({"order": order, **members}, sort_keys=True, ensure_ascii=False, separators=(",", ":")).encode()
        socket.send_fds(self.socket, [message], descriptors)

    def leave(self):
        if self.stream:
            self.stream.setsockopt(socket.IPPROTO_IP, socket.IP_DROP_MEMBERSHIP, membership(self.host, self.group))
            self.stream.close()
            self.stream = None

    def play(self, group, **selection):
        """Gives the moment of the order."""
        self.leave()
        self.stream, self.group = join(self.host, group), group
        self.generation += 1
        start = time.monotonic()
        self.send("play", self.stream.fileno(), generation=self.generation, **selection)
        return start

    def fact(self):
        return self.facts[-1] if self.facts else {}

    def wait_fact(self, what, check, timeout=DEADLINE_S):
        start = time.monotonic()
        return self.process.wait_until(what, lambda: next((f for f in reversed(self.facts) if f["at"] >= start and check(f)), None),
                                       timeout, lambda: f"{self.fact()}\n{self.process.log()}")

    def player(self):
        """The process id of the player itself."""
        path = pathlib.Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children")
        return int(wait_for("there is a player", lambda: path.read_text().split())[0])


class Desktop(Screen):
    """An X server for a player that the agent starts."""

    name = "desktop"

    def __init__(self, lab):
        super().__init__(lab, has_agent=True)

    def start(self):
        self.process = None


class Source:
    """An encoder on a host of its own that sends a film again and again."""

    def __init__(self, lab, group, film, what="0", before=("-re",)):
        self.host = lab.host(f"source{len(lab.hosts)}")
        self.argv = ["ffmpeg", "-nostdin", "-loglevel", "error", *before, "-stream_loop", "-1", "-i", film, "-map", what,
                     "-c", "copy", "-muxdelay", "0", "-muxpreload", "0", "-f", "mpegts",
                     f"udp://{group}:{PORT}?localaddr={self.host.address}&ttl=1&pkt_size=1316"]
        self.start()

    def start(self):
        self.process = self.host.spawn(f"ffmpeg-{self.host.name}", self.argv)


def red_and_blue(lab):
    """Two sources of one rhythm, and the times of their key frames."""
    need_everything()
    tap = lab.host("tap")
    keys = {}
    for group, colour in COLOURS.items():
        Source(lab, group, make_picture(lab.dir / f"{colour}.ts", colour))
        keys[group] = Keys(tap, group)
    return keys
