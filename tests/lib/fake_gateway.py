"""A stand-in for yoke-gateway on its socket, for one browser screen."""

import json
import select
import socket

from acceptor import Acceptor


class FakeGateway:
    """Reports a stream that plays and a closed browser, until the test changes `facts` or `viewer`."""

    def __init__(self, host):
        self.orders, self.facts, self.viewer = [], {}, {"viewer": "absent"}
        self.on_play = lambda group: None
        Acceptor(host, host.root / "run/yoke-gateway.sock", self._converse, kind=socket.SOCK_SEQPACKET, in_turn=True)

    def last(self, *names):
        return next((order for order in reversed(self.orders) if order["order"] in names), {})

    def _converse(self, agent):
        while not select.select([agent], [], [], 0.02)[0] or self._read(agent):
            self._report(agent)

    def _read(self, agent):
        message, descriptors, _, _ = socket.recv_fds(agent, 4096, 1)
        for descriptor in descriptors:
            with socket.socket(fileno=descriptor) as stream:
                self.on_play(stream.getsockname()[0])
        if message:
            self.orders.append(json.loads(message))
        return bool(message)

    def _report(self, agent):
        generation = self.last("play", "stop", "link").get("generation", 0)
        facts = {"generation": generation, "datagrams": 1, "picture_ms": min(generation, 1)}
        for report in (self.viewer, facts | self.facts):
            agent.send(json.dumps(report, sort_keys=True, separators=(",", ":")).encode())
