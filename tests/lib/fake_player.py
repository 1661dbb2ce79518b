"""A stand-in for yoke-screen on its socket."""

import json
import socket

from lab import DEADLINE_S


class Player:
    """Reports whatever facts the test gives it."""

    def __init__(self, dec):
        folder = dec.host.root / "run/yoke-screen"
        folder.mkdir(exist_ok=True)
        self.listener = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        self.listener.bind(str(folder / f"{dec.id}.sock"))
        self.listener.listen()
        self.listener.settimeout(DEADLINE_S)

    def accept(self):
        self.agent, _ = self.listener.accept()
        self.agent.settimeout(DEADLINE_S)

    def wait_play(self):
        self.accept()
        order, self.unread = {}, {}
        while order.get("order") != "play":
            message, descriptors, _, _ = socket.recv_fds(self.agent, 4096, 1)
            order = json.loads(message)
            self.unread[order["order"]] = order
        self.generation = order["generation"]
        self.stream = socket.socket(fileno=descriptors[0])

    def wait_order(self, name):
        """The next such order, or the last one before the order to play."""
        order = self.unread.pop(name, {})
        while order.get("order") != name:
            order = json.loads(self.agent.recv(4096))
        return order

    def say(self, **facts):
        self.tell(**{"datagrams": 1, "generation": self.generation, **facts})

    def tell(self, **message):
        self.agent.send(json.dumps(message, sort_keys=True, separators=(",", ":")).encode())
