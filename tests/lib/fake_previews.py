"""A stand-in for yoke-preview on its usual socket, and simulated sources that control asks it about."""

import collections
import contextlib
import select
import socket
import struct
import threading

from lab import wait_ended

OK, BUSY, NO_SIGNAL = 0, 1, 2
STREAM, PULL = 1, 2
Request = collections.namedtuple("Request", "id kind address port sender program interface")


def jpeg(content):
    """Has only the markers of a JPEG file, since control must not decode it."""
    return b"\xff\xd8\xff" + content + b"\xff\xd9"


def answer(request, body, result=OK, version=1):
    return struct.pack("=BBxxI", version, result, request.id) + body


def announce(crowd, source, group, **members):
    """From now on this source of a Crowd announces a stream, as a current agent does."""
    crowd.update(source, **{"media": {"group": group, "port": 5004}, "can": ["name"], **members})


class FakePreviews:
    """`respond(request)` returns a packet, a list of them, or None for silence. By default the picture names
    the address."""

    def __init__(self, host):
        self.path = host.root / "run/yoke-preview.sock"
        self.respond = lambda request: answer(request, jpeg(request.address.encode()))
        self.requests = []
        self.clients = []
        self._thread = None
        host.lab.on_close(self.stop)

    def start(self):
        self.path.unlink(missing_ok=True)
        listener = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        listener.bind(str(self.path))
        listener.listen()
        self._ending = False
        self._thread = threading.Thread(target=self._run, args=[listener], daemon=True)
        self._thread.start()
        return self

    def stop(self):
        """The socket's file stays, as after a crash."""
        if self._thread:
            self._ending = True
            wait_ended(self._thread)
            self._thread = None

    def asked(self, address):
        return [request for request in self.requests if request.address == address]

    def _serve(self, client):
        with contextlib.suppress(ConnectionError):
            if packet := client.recv(100):
                kind, number, address, sender, port, program, interface = struct.unpack("=xBxxI4s4sHH16s", packet)
                request = Request(
                    number,
                    kind,
                    socket.inet_ntoa(address),
                    port,
                    socket.inet_ntoa(sender),
                    program,
                    interface.rstrip(b"\0").decode(),
                )
                self.requests.append(request)
                packets = self.respond(request) or []
                for one in packets if isinstance(packets, list) else [packets]:
                    client.send(one)
                return
        self.clients.remove(client)
        client.close()

    def _run(self, listener):
        while not self._ending:
            for ready in select.select([listener, *self.clients], [], [], 0.02)[0]:
                if ready is listener:
                    self.clients.append(listener.accept()[0])
                else:
                    self._serve(ready)
        for sock in (listener, *self.clients):
            sock.close()
        self.clients.clear()
