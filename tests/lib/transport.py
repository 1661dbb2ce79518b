"""Generates MPEG-TS streams that a test can edit packet by packet, and sends them in real time.

A stream is a list of (seconds, bytes)."""

import itertools
import socket
import subprocess
import threading
import time

from lab import wait_ended
from screen import PORT, RATE, make_picture, time_stamp

VIDEO, AUDIO, PMT = 0x100, 0x101, 0x1000  # FFmpeg's default PIDs
SIZE = 188


def pid(packet):
    return (packet[1] & 0x1F) << 8 | packet[2]


def schedule(data, rate=RATE):
    """Each packet is due with the video frame that precedes it."""
    stream, frames = [], 0
    for offset in range(0, len(data), SIZE):
        packet = data[offset : offset + SIZE]
        frames += time_stamp(packet) is not None
        stream.append((frames / rate, packet))
    return stream


def channel(lab, colour, options="", seconds=30, rate=RATE, **more):
    """Moving video in one colour, with a tone of 440 Hz."""
    path = make_picture(
        lab.dir / f"{colour}.ts", colour, "-c:a", "mp2", "-r", str(rate), *options.split(), seconds=seconds, **more
    )
    return schedule(path.read_bytes(), rate)


def mux(arguments):
    return schedule(
        subprocess.run(
            [
                "ffmpeg",
                "-nostdin",
                "-loglevel",
                "error",
                *arguments.split(),
                "-t",
                "30",
                "-muxdelay",
                "0",
                "-f",
                "mpegts",
                "-",
            ],
            check=True,
            stdout=subprocess.PIPE,
        ).stdout
    )


def without(stream, number, start=0, end=float("inf")):
    return [(at, packet) for at, packet in stream if pid(packet) != number or not start <= at < end]


def joined_at(stream, start):
    return [(at - start, packet) for at, packet in stream if at >= start]


def delayed(stream, number, seconds):
    return sorted(((at + seconds * (pid(packet) == number), packet) for at, packet in stream), key=lambda item: item[0])


def edited(stream, number, edit):
    return [(at, edit(packet) if pid(packet) == number else packet) for at, packet in stream]


def scramble(packet):
    return packet[:3] + bytes([packet[3] | 0x80]) + packet[4:]


def garble(packet):
    """Keeps the TS and PES headers."""
    start = 5 + packet[4] if packet[3] & 0x20 else 4
    if packet[1] & 0x40:
        start += 9 + packet[start + 8]
    return packet[:start].ljust(SIZE, b"\x55")


def crc32(section):
    value = 0xFFFFFFFF
    for bit in (byte >> shift & 1 for byte in section for shift in range(7, -1, -1)):
        value = (value << 1 ^ (0x04C11DB7 if value >> 31 != bit else 0)) & 0xFFFFFFFF
    return value.to_bytes(4, "big")


def relabelled(stream, types, start=0, end=float("inf")):
    """Between `start` and `end`, the PMT lists `types`, a map from PID to stream type."""
    tracks = b"".join(bytes([kind, 0xE0 | number >> 8, number & 0xFF, 0xF0, 0]) for number, kind in types.items())
    section = bytes([2, 0xB0, 13 + len(tracks), 0, 1, 0xC3, 0, 0, 0xE1, 0, 0xF0, 0]) + tracks
    payload = (b"\0" + section + crc32(section)).ljust(SIZE - 4, b"\xff")
    return [(at, packet[:4] + payload if pid(packet) == PMT and start <= at < end else packet) for at, packet in stream]


class Sender:
    """Sends one stream at a time from a host of its own."""

    def __init__(self, lab):
        with lab.host(f"source{len(lab.hosts)}").entered():
            self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.stopped = threading.Event()
        self.thread = self.started = None
        lab.on_close(lambda: (self.stop(), self.socket.close()))

    def send(self, stream, group):
        self.stop()
        self.stopped.clear()
        self.started = time.monotonic()
        self.thread = threading.Thread(target=self.run, args=(stream, group), daemon=True)
        self.thread.start()

    def run(self, stream, group):
        for at, due in itertools.groupby(stream, key=lambda item: item[0]):
            if self.stopped.wait(max(0, self.started + at - time.monotonic())):
                return
            data = b"".join(packet for _, packet in due)
            for offset in range(0, len(data), 7 * SIZE):
                self.socket.sendto(data[offset : offset + 7 * SIZE], (group, PORT))

    def wait_until(self, position):
        time.sleep(max(0, self.started + position - time.monotonic()))

    def stop(self):
        self.stopped.set()
        if self.thread:
            wait_ended(self.thread)
