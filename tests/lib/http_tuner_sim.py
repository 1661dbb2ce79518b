#!/usr/bin/env python3
"""A network tuner for tests, with HDHomeRun's URLs and errors. It has one tuner, so it serves one connection.

    tests/lib/http_tuner_sim.py ADDRESS:PORT

Each channel has its own colour, pitch and codec. ffmpeg makes them at the start.
"""

import contextlib
import functools
import itertools
import subprocess
import sys
import threading
import time
from typing import Any, NamedTuple

from acceptor import HttpRequest, HttpServer

PORT = 5004
RATE = 25
SECONDS = 20  # then a channel starts again
TS_SIZE = 188
FRAME_START = b"\x41\x00"  # of a packet that begins a unit on PID 0x100


class Channel(NamedTuple):
    colour: str
    hertz: int
    codecs: str


H264 = "-c:v libx264 -preset ultrafast"
CHANNELS = {
    "2.1": Channel("red", 440, f"{H264} -c:a aac"),
    "4.1": Channel("green", 660, f"{H264} -bf 2 -c:a mp2"),
    "5.1": Channel("blue", 880, "-c:v mpeg2video -bf 2 -c:a ac3"),
}
ERRORS = {"7.1": "807 No Video Data", "8.1": "811 Content Protection Required"}


@functools.cache
def frames_of(channel: Channel) -> list[bytes]:
    """Its transport stream, cut before each picture. A white bar blinks in the lowest quarter."""
    picture = f"color=c={channel.colour}:s=320x180:r={RATE},drawbox=y=135:h=45:color=white:t=fill:enable='mod(n,2)'"
    stream = subprocess.run(
        [
            "ffmpeg",
            "-nostdin",
            "-loglevel",
            "error",
            "-f",
            "lavfi",
            "-i",
            picture,
            "-f",
            "lavfi",
            "-i",
            f"sine={channel.hertz}:r=48000",
            "-t",
            str(SECONDS),
            *channel.codecs.split(),
            "-g",
            "12",
            "-muxdelay",
            "0.1",
            "-f",
            "mpegts",
            "-",
        ],
        stdout=subprocess.PIPE,
        check=True,
    ).stdout
    starts = [at for at in range(0, len(stream), TS_SIZE) if stream[at + 1 : at + 3] == FRAME_START]
    return [stream[start:end] for start, end in itertools.pairwise([0, *starts[1:], len(stream)])]


class Request(HttpRequest):
    server: "HttpTuner"

    def do_GET(self) -> None:
        tuner, number = self.server, self.path.removeprefix("/auto/v")
        if number not in CHANNELS and number not in ERRORS:
            self.refuse(404, "801 Unknown Channel")
        elif number in tuner.taken or not tuner.lock.acquire(blocking=False):
            self.refuse(503, "805 All Tuners In Use")
        else:
            with contextlib.suppress(OSError):
                self.play(number)
            tuner.lock.release()

    def play(self, number: str) -> None:
        time.sleep(self.server.delay_s)
        if number in ERRORS:
            self.refuse(503, ERRORS[number])
            return
        self.server.tunes.append(number)
        self.send_response(200)
        self.send_header("Content-Type", "video/mpeg")
        self.end_headers()
        start = time.monotonic()
        for count, frame in enumerate(itertools.cycle(frames_of(CHANNELS[number]))):
            time.sleep(max(0, start + count / RATE - time.monotonic()))
            self.wfile.write(frame)

    def refuse(self, status: int, error: str) -> None:
        self.send_response(status)
        self.send_header("X-HDHomeRun-Error", error)
        self.send_header("Content-Length", "0")
        self.end_headers()


class HttpTuner(HttpServer):
    """`host` is one of a lab; without it, the caller's network is used."""

    def __init__(self, host: Any = None, address: str = "127.0.0.1", port: int = PORT) -> None:
        self.url = f"http://{address}:{port}/auto/v{{channel}}"
        self.delay_s = 0.0  # that it needs to tune
        self.taken: set[str] = set()  # channels for which it has no tuner free
        self.tunes: list[str] = []
        self.lock = threading.Lock()
        for channel in CHANNELS.values():
            frames_of(channel)
        super().__init__(host, (address, port), Request)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    listen, _, number = sys.argv[1].partition(":")
    HttpTuner(None, listen, int(number or PORT))
    threading.Event().wait()
