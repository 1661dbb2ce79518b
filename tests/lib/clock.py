"""Clocks that a test sets."""

import os
import struct

import agent
from lab import preload


class Clock:
    """The clocks of the programs that are started with its `env` (tests/preload/clock.c)."""

    def __init__(self, lab, name, wall_s=0):
        self.path = lab.dir / f"{name}.clock"
        self.fifo = lab.dir / f"{name}.clock.set"
        os.mkfifo(self.fifo)
        self.monotonic_s = self.standing_s = 0
        self.put(wall_s)
        self.env = {"LD_PRELOAD": preload("clock"), "YOKE_TEST_CLOCK": str(self.path),
                    "ASAN_OPTIONS": agent.SANITIZER_ENV["ASAN_OPTIONS"] + ":verify_asan_link_order=0"}

    def put(self, wall_s):
        self.wall_s = wall_s
        times = struct.pack("qqq", int(wall_s * 10**9), int(self.monotonic_s * 10**9), round(self.standing_s * 1000) * 10**6)
        with open(self.path, "r+b" if self.path.exists() else "wb") as out:
            out.write(times)

    def set(self, wall_s):
        """Somebody sets the wall clock, and the kernel says so."""
        self.put(wall_s)
        fifo = os.open(self.fifo, os.O_RDWR | os.O_NONBLOCK)
        os.write(fifo, b"\1" * 8)
        return fifo  # open until it was read

    def stand(self, unix_s):
        """From now on, the wall clock stands at this time."""
        self.standing_s = unix_s
        self.put(self.wall_s)

    def leap(self, seconds):
        """So much time passes at once, on both clocks."""
        self.monotonic_s += seconds
        self.put(self.wall_s + seconds)
