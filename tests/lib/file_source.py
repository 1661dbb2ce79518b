"""Runs yoke-encoder on a file or folder, records what it sends over loopback, and decodes the recording."""

import array
import itertools
import pathlib
import select
import shlex
import socket
import subprocess
import threading

import case
from lab import BUILD, wait_ended, wait_for

WIDTH, HEIGHT, RATE = 192, 108, 10
VIDEO_START = b"\x41\x00"  # a TS packet that begins a frame
X264 = "-c:v libx264 -preset ultrafast"
NAMES = {
    (0, 0, 0): "black",
    (1, 0, 0): "red",
    (0, 1, 0): "lime",
    (0, 0, 1): "blue",
    (1, 1, 0): "yellow",
    (1, 1, 1): "white",
}


def ffmpeg(arguments, output="-", data=b""):
    case.need_program("ffmpeg")
    done = subprocess.run(
        ["ffmpeg", "-y", "-v", "error", *shlex.split(arguments), output],
        input=data,
        capture_output=True,
        check=False,
        timeout=300,
    )
    case.equal(done.returncode, 0, f"ffmpeg {arguments}: {done.stderr.decode(errors='replace')}")
    return done.stdout if output == "-" else output


def solid(colour, seconds=1, filters=""):
    return f'-f lavfi -i "color={colour}:s=64x36:r={RATE}:d={seconds}{filters}"'


def image(colour):
    return ffmpeg(f"{solid(colour)} -frames:v 1 -c:v png -f image2pipe")


def pixel(frame, x, y):
    """The place is a fraction of the width and height."""
    at = 3 * (int(y * HEIGHT) * WIDTH + int(x * WIDTH))
    return tuple(frame[at : at + 3])


def colour_name(rgb):
    return NAMES.get(tuple(int(value > 128) for value in rgb), "other")


def runs(values, rate):
    """Each stretch of equal values, with its length in seconds."""
    return [(value, len(list(same)) / rate) for value, same in itertools.groupby(values)]


def pts_of(packet):
    field = packet[packet.index(b"\0\0\1\xe0") + 9 :]
    return ((field[0] & 14) << 29 | field[1] << 22 | field[2] >> 1 << 15 | field[3] << 7 | field[4] >> 1) / 90000


class FileSource:
    """A context manager that takes the agent's place."""

    def __init__(
        self,
        path,
        *options,
        size=f"{WIDTH}x{HEIGHT}",
        rate=RATE,
        kbits="1000",
        program=BUILD / "yoke-encoder",
        log=subprocess.DEVNULL,
        env=None,
    ):
        if not program.exists():
            raise case.Skip("yoke-encoder is not built; run make encoder")
        self.packets, self.times, self.starts = [], [], []  # the last two per frame: PTS, and index of its first packet
        self.statuses = [["waiting", "ok", "", "ok", ""]]
        self.tap = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.tap.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 22)
        self.tap.bind(("127.0.0.1", 0))
        self.link, theirs = socket.socketpair(type=socket.SOCK_SEQPACKET)
        with theirs:
            self.process = subprocess.Popen(
                [
                    program,
                    f"file:{path}",
                    *map(str, self.tap.getsockname()),
                    "127.0.0.1",
                    size,
                    str(rate),
                    kbits,
                    *options,
                ],
                stdin=theirs,
                stderr=log,
                env=env,
            )
        self.thread = threading.Thread(target=self._record, daemon=True)
        self.thread.start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        status = self.process.poll()
        self.process.kill()
        self.process.wait()
        wait_ended(self.thread)
        self.tap.close()
        self.link.close()
        case.equal(status, None, "exit status of the encoder")

    def _record(self):
        while True:
            if self.link in select.select([self.tap, self.link], [], [])[0]:
                if not (status := self.link.recv(2000)):
                    return
                self.statuses.append(status.decode().split("\n"))
                continue
            datagram = self.tap.recv(2000)
            for at in range(0, len(datagram), 188):
                self.packets.append(packet := datagram[at : at + 188])
                if packet[1:3] == VIDEO_START:
                    self.starts.append(len(self.packets) - 1)
                    self.times.append(pts_of(packet))

    def wait(self, what, check):
        return wait_for(what, check, explain=lambda: f"status {self.statuses[-1]}")

    def wait_status(self, *words):
        self.wait(f"a status with {words}", lambda: all(word in " ".join(self.statuses[-1]) for word in words))

    def wait_healthy(self):
        self.wait("a status without problems", lambda: self.statuses[-1][::2] == ["sending", "", ""])

    def recording(self, seconds=0):
        """All complete frames so far, after at least that many seconds of the stream."""
        self.wait(f"{seconds} s of video", lambda: len(self.times) > 3 and self.times[-2] - self.times[0] >= seconds)
        return b"".join(self.packets[: self.starts[-1]])

    def frame(self):
        """The third frame, as RGB."""
        size = 3 * WIDTH * HEIGHT
        return ffmpeg(
            "-f mpegts -i - -frames:v 3 -sws_flags accurate_rnd+full_chroma_int -pix_fmt rgb24 -f rawvideo",
            data=self.recording(),
        )[-size:]

    def colours(self, seconds=0):
        data = ffmpeg(
            f"-f mpegts -i - -vf setpts=PTS-STARTPTS,fps={RATE},scale=1:1 "
            "-fps_mode passthrough -pix_fmt rgb24 -f rawvideo",
            data=self.recording(seconds),
        )
        return runs((colour_name(data[at : at + 3]) for at in range(0, len(data), 3)), RATE)

    def wait_colour(self, colour):
        """Returns the seconds from the call to its first frame, on the stream's clock."""
        start = self.times[-1] - self.times[0] if self.times else 0
        steps = itertools.count(start + 1)
        seen = self.wait(colour, lambda: (seen := self.colours(next(steps)))[-1][0] == colour and seen)
        return sum(length for _, length in seen[:-1]) - start

    def sounds(self, seconds):
        """Stretches of "tone" and "silence", to 0.01 s."""
        samples = array.array(
            "h", ffmpeg("-f mpegts -i - -af aresample=8000:async=1 -ac 1 -f s16le", data=self.recording(seconds))
        )
        return runs(
            ("tone" if max(samples[at : at + 80]) > 400 else "silence" for at in range(0, len(samples), 80)), 100
        )

    def proc(self, file, key):
        """A number from a file in the encoder's /proc folder."""
        return int(pathlib.Path(f"/proc/{self.process.pid}/{file}").read_text().split(f"{key}:")[1].split()[0])


def expect_runs(found, wanted, what, tolerance=0.35):
    """`found` begins with `wanted`. A busy host drops frames, hence the tolerance."""
    case.true(
        len(found) >= len(wanted)
        and all(a[0] == b[0] and abs(a[1] - b[1]) <= tolerance for a, b in zip(found, wanted, strict=False)),
        f"{what}: found {found}, wanted {wanted}",
    )
