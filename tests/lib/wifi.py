"""Puts a link with delay, jitter, a rate and outages between a host and the lab's switch. It needs no netem.

    link = wifi.Link(host)          # OFFICE; the host keeps its address and its connections
    link.set(wifi.Shape(trip_ms=300, kbits=2000))
    with link.outage():
        ...

It delays Ethernet frames, so TCP's handshakes, slow start and retransmissions are real. Frames keep their order. An
outage loses them, and keeps the carrier.
"""

import asyncio
import contextlib
import json
import math
import random
import socket
import subprocess
import sys
import typing

import lab

ETH_P_ALL, SOL_PACKET, PACKET_VNET_HDR = 3, 263, 15
QUEUE_S = 0.2  # A frame that would wait longer for the rate is lost.
JITTER_PERIOD_S = 0.1  # A draw for each frame would keep a busy link at its longest delay.


class Shape(typing.NamedTuple):
    trip_ms: float = 0
    jitter_ms: float = 0  # the round trip varies by up to this much either way
    kbits: float = math.inf  # in each direction; 0 passes nothing


CABLE = Shape()
OFFICE = Shape(trip_ms=150, jitter_ms=20, kbits=20000)


class Link:
    def __init__(self, host, shape=OFFICE, seed=1):
        inner, port = f"{host.leg}-air", f"{host.leg}-port"
        lab.command(["ip", "link", "add", inner, "up", "type", "veth", "peer", "name", port])
        host.lab.on_close(lambda: lab.command(["ip", "link", "del", inner]))
        lab.command(["ip", "link", "set", host.leg, "nomaster"])
        lab.command(["ip", "link", "set", port, "master", "br0", "up"])
        name, argv = f"{host.name}-wifi", [sys.executable, "-B", __file__, host.leg, inner, seed]
        self.process = host.lab.adopt(lab.Process(name, argv, host.lab.dir / f"{name}.log", stdin=subprocess.PIPE))
        host.lab.on_close(self.process.kill)
        self.set(shape)
        lab.wait_for(name, lambda: " forwarding " in lab.command(["bridge", "link", "show", "dev", port]))

    def set(self, shape):
        """Returns once it applies."""
        self.shape, before = shape, self.process.log()
        self.process.popen.stdin.write(json.dumps(shape).encode() + b"\n")
        self.process.popen.stdin.flush()
        self.process.wait_until(str(shape), lambda: self.process.log() == f"{before}{shape}\n")

    @contextlib.contextmanager
    def outage(self):
        shape = self.shape
        self.set(shape._replace(kbits=0))
        try:
            yield
        finally:
            self.set(shape)


class Direction:
    def __init__(self, loop, source, sink, seed):
        self.loop, self.source, self.sink = loop, source, sink
        generator = random.Random(seed)
        self.draws = [generator.uniform(-1, 1) for _ in range(1000)]
        self.shape = CABLE
        self.started_at = self.free_at = self.due_at = loop.time()
        loop.add_reader(source, self.forward)

    def forward(self):
        frame, now = self.source.recv(1 << 17), self.loop.time()
        if self.shape.kbits == 0 or self.free_at > now + QUEUE_S:
            return
        self.free_at = max(self.free_at, now) + 8 * len(frame) / (1000 * self.shape.kbits)
        draw = self.draws[int((now - self.started_at) / JITTER_PERIOD_S) % len(self.draws)]
        delay_s = (self.shape.trip_ms + draw * self.shape.jitter_ms) / 2000
        self.due_at = max(self.due_at + 1e-6, self.free_at + delay_s)
        self.loop.call_at(self.due_at, self.sink.send, frame)


def open_interface(name):
    end = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0)
    end.setsockopt(SOL_PACKET, PACKET_VNET_HDR, 1)  # A veth leaves checksums and segmentation to the next device.
    end.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 22)
    end.bind((name, ETH_P_ALL))
    return end


def serve(host_side, switch_side, seed):
    """Applies the shapes on standard input, and echoes each."""
    loop = asyncio.new_event_loop()
    host, switch = open_interface(host_side), open_interface(switch_side)
    up, down = Direction(loop, host, switch, f"{seed} up"), Direction(loop, switch, host, f"{seed} down")

    def reshape():
        up.shape = down.shape = Shape(*json.loads(sys.stdin.readline() or sys.exit()))
        print(up.shape, flush=True)

    loop.add_reader(sys.stdin, reshape)
    loop.run_forever()


if __name__ == "__main__":
    serve(*sys.argv[1:])
