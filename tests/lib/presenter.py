"""Presents recorded video through the API, as the web UI does (docs/api/presentation-records.md).

anna = Presenter(client, "laptop").play(slide("red"))      # client: an api.Client
anna.frames = slide("blue")
anna.stop()
"""

import array
import functools
import http.client
import itertools
import json
import math
import struct
import threading
import time

from file_source import ffmpeg
from lab import wait_ended, wait_for

H264, VP8, PCM = 1, 2, 3
BODY_MAX = 512 * 1024
DELIMITER = b"\0\0\0\1\x09"
TONE_HZ = 450


def record(kind, payload, seconds=None, detail=0, rate=0):
    return (
        struct.pack(
            ">HHIIQ", kind, detail, rate, len(payload), int(1e6 * (time.monotonic() if seconds is None else seconds))
        )
        + payload
    )


@functools.cache
def encode(graph, count=25, kind=H264, options=""):
    """The frames of a lavfi graph. Only the first is a keyframe."""
    common = f"-f lavfi -i '{graph}' -frames:v {count} -g {count} -pix_fmt yuv420p"
    if kind == H264:
        data = ffmpeg(f"{common} -c:v libx264 -preset ultrafast -tune zerolatency -aud 1 {options} -f h264")
        return [DELIMITER + frame for frame in data.split(DELIMITER)[1:]]
    data, frames = ffmpeg(f"{common} -c:v libvpx -deadline realtime {options} -f ivf")[32:], []
    while data:
        end = 12 + int.from_bytes(data[:4], "little")
        frames.append(data[12:end])
        data = data[end:]
    return frames


def slide(colour, size="320x180", kind=H264):
    return encode(f"color={colour}:s={size}", kind=kind)


def tone(samples, rate):
    """In stereo."""
    values = (int(12000 * math.sin(2 * math.pi * TONE_HZ * at / rate)) for at in range(samples))
    return array.array("h", (value for value in values for _ in range(2))).tobytes()


class Presenter:
    def __init__(self, client, source, sound=False):
        self.client, self.has_sound = client, sound
        self.path = f"/sources/{source}/presentation"
        self.answer = client.call("POST", self.path, {"sound": sound})
        self.number = self.answer["presentation"]
        self.connection = http.client.HTTPConnection(client.address, client.port)
        self.connection.sock = client.connect()
        self.connection.auto_open = False
        self.offset = self.keyframe_requests = 0
        self.frames = None
        self.thread, self.is_halted = None, threading.Event()

    def send(self, data=b""):
        """False once the presentation has ended."""
        headers = {name: value for name, value in self.client.headers.items() if value} | {
            "Content-Type": "application/octet-stream"
        }
        while True:
            self.connection.request(
                "PUT", f"/api/v1{self.path}/{self.number}?offset={self.offset}", data[:BODY_MAX], headers
            )
            self.answer = json.loads(self.connection.getresponse().read())
            if "offset" not in self.answer:
                return False
            self.keyframe_requests += self.answer["keyframe"]
            data, self.offset = data[self.answer["offset"] - self.offset :], self.answer["offset"]
            if not data:
                return True

    def play(self, frames, kind=H264, rate=10, matrix=0):
        """Loops over `self.frames` in a thread, with a tone if it has sound."""
        self.frames = frames
        self.is_halted.clear()
        self.thread = threading.Thread(target=self._loop, args=(kind, rate, matrix), daemon=True)
        self.thread.start()
        return self

    def _loop(self, kind, rate, matrix):
        sound, playing = tone(44100 // rate, 44100), None
        for due in itertools.count(time.monotonic(), 1 / rate):
            if self.is_halted.wait(due - time.monotonic()):
                return
            if playing != (self.frames, self.keyframe_requests):
                playing, frames = (self.frames, self.keyframe_requests), itertools.cycle(self.frames)
            data = record(kind, next(frames), due, matrix) + (
                record(PCM, sound, due, 2, 44100) if self.has_sound else b""
            )
            try:
                if not self.send(data):
                    return
            except (OSError, http.client.HTTPException) as error:
                self.answer = {"error": repr(error)}
                return

    def halt(self):
        """As when the lid is closed."""
        self.is_halted.set()
        if self.thread:
            wait_ended(self.thread)

    def stop(self):
        self.halt()
        self.client.call("DELETE", self.path)

    def wait_ended(self):
        """Sends no more records, and returns the reason."""
        self.halt()
        wait_for("the presentation ends", lambda: not self.send())
        return self.answer["ended"]["reason"]
