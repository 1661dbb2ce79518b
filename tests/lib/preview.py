"""yoke-preview and a client of its socket, written from src/lib/media/preview.h."""

import collections
import itertools
import pathlib
import socket
import struct
import subprocess

import case
from lab import BUILD, DEADLINE_S, wait_for

WIDTH, HEIGHT = 320, 180
STREAM, PULL = 1, 2
RESULTS = ("ok", "busy", "no-signal", "no-picture", "too-large", "failed", "bad-request")

Answer = collections.namedtuple("Answer", "result body")


def need_service():
    case.need_program("ffmpeg")
    if not (BUILD / "yoke-preview").exists():
        raise case.Skip("yoke-preview is not built; run make preview")


class Picture:
    """A JPEG, decoded by FFmpeg."""

    def __init__(self, jpeg):
        self.jpeg = jpeg
        self.pixels = subprocess.run(
            [
                "ffmpeg",
                "-loglevel",
                "error",
                "-f",
                "mjpeg",
                "-i",
                "-",
                "-sws_flags",
                "accurate_rnd+full_chroma_int",
                "-pix_fmt",
                "rgb24",
                "-f",
                "rawvideo",
                "-",
            ],
            input=jpeg,
            stdout=subprocess.PIPE,
            check=True,
        ).stdout
        case.equal(len(self.pixels), WIDTH * HEIGHT * 3, "bytes of the decoded preview")

    def colour(self, x, y):
        at = 3 * (y * WIDTH + x)
        return tuple(self.pixels[at : at + 3])

    def expect(self, x, y, colour, what, tolerance=8):
        found = self.colour(x, y)
        case.true(
            all(abs(a - b) <= tolerance for a, b in zip(found, colour, strict=True)),
            f"{what}: {found} at {x},{y}, wanted {colour}",
        )


class Service:
    def __init__(self, host, *options, env=None):
        need_service()
        self.host = host
        name = f"preview-{len(host.lab.processes)}"
        self.path = host.lab.dir / f"{name}.sock"
        self.process = host.spawn(
            name, [BUILD / "yoke-preview", *options], {"YOKE_PREVIEW_SOCKET": str(self.path), **(env or {})}
        )
        self.process.wait_log("listening")

    def children(self):
        pid = self.process.pid
        return [int(word) for word in pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]

    def groups(self):
        return {group for group in self.host.memberships() if not group.startswith("224.0.0.")}

    def wait_idle(self):
        wait_for("no child and no membership", lambda: not self.children() and not self.groups())


class Client:
    def __init__(self, path):
        self.socket = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        self.socket.settimeout(DEADLINE_S)
        self.socket.connect(str(path))
        self.numbers = itertools.count(1)
        self.answers = {}

    def ask(self, address, port, kind=STREAM, sender="0.0.0.0", program=0, interface=""):
        number = next(self.numbers)
        self.socket.send(
            struct.pack(
                "=BBHI4s4sHH16s",
                1,
                kind,
                0,
                number,
                socket.inet_aton(address),
                socket.inet_aton(sender),
                port,
                program,
                interface.encode(),
            )
        )
        return number

    def answer(self, number):
        while number not in self.answers:
            packet = self.socket.recv(1 << 17)
            _, result, _, answered = struct.unpack_from("=BBHI", packet)
            self.answers[answered] = Answer(RESULTS[result], packet[8:])
        return self.answers[number]

    def picture(self, number, what):
        answer = self.answer(number)
        case.true(answer.result == "ok", f"{what}: {answer}")
        return Picture(answer.body)

    def refusal(self, number, result, words):
        answer = self.answer(number)
        case.true(
            answer.result == result and words.encode() in answer.body and b"; " in answer.body,
            f"wanted {result} with {words!r} and a remedy, found {answer.result}: {answer.body[:200]}",
        )
