"""The listening sockets of all fake devices and servers. One thread, which sleeps while nobody connects, accepts.

No thread waits on a descriptor that another one closes, because the next file would get its number. So a listener is
used only under a lock, and a connection is closed by the thread that serves it.
"""

import contextlib
import functools
import http.server
import pathlib
import queue
import select
import selectors
import socket
import ssl
import threading
from collections.abc import Callable
from typing import Any

from lab import Host

_lock = threading.Lock()


class Acceptor:
    """Calls `converse` with each connection in a thread of its own, and then closes it. OSError ends a conversation.

    `address` is that of a TCP port, or the path of a Unix socket. Without a `host`, the caller's network is used.
    With `in_turn`, one thread serves all connections, and lasts until close(). So do the programs that it spawns.
    `certificate` turns on TLS. It is read for each connection, with the file .key beside it.
    """

    def __init__(
        self,
        host: Host | None,
        address: tuple[str, int] | pathlib.Path,
        converse: Callable[[socket.socket], object],
        *,
        kind: socket.SocketKind = socket.SOCK_STREAM,
        in_turn: bool = False,
        certificate: pathlib.Path | None = None,
    ) -> None:
        self.certificate = certificate
        self._converse = converse
        self._unfinished = 0  # connections
        self._is_closed = False
        self._turns: queue.SimpleQueue[socket.socket | None] | None = queue.SimpleQueue() if in_turn else None
        if isinstance(address, pathlib.Path):
            self._listener = socket.socket(socket.AF_UNIX, kind)
            self._listener.bind(str(address))
            self._listener.listen()
        else:
            with host.entered() if host else contextlib.nullcontext():
                self._listener = socket.create_server(address)
            self.address, self.port = self._listener.getsockname()
        self._listener.setblocking(False)
        if self._turns:
            threading.Thread(target=self._serve_in_turn, args=[self._turns], daemon=True).start()
        with _lock:
            _selector().register(self._listener, selectors.EVENT_READ, self._accept)
        if host:
            host.lab.on_close(self.close)

    def is_idle(self) -> bool:
        """No connection is open or waiting."""
        with _lock:
            return not self._unfinished and not select.select([self._listener], [], [], 0)[0]

    def close(self) -> None:
        """Frees the address at once. Conversations that have begun go on."""
        with _lock:
            if self._is_closed:
                return
            self._is_closed = True
            _selector().unregister(self._listener)
            self._listener.close()
        if self._turns:
            self._turns.put(None)

    def _accept(self) -> None:
        with _lock:
            try:
                connection = self._listener.accept()[0]
            except OSError:  # closed meanwhile
                return
            self._unfinished += 1
            if self._turns:
                self._turns.put(connection)
            else:
                threading.Thread(target=self._serve, args=[connection], daemon=True).start()

    def _serve_in_turn(self, turns: queue.SimpleQueue[socket.socket | None]) -> None:
        while connection := turns.get():
            self._serve(connection)

    def _serve(self, connection: socket.socket) -> None:
        try:
            with connection, contextlib.suppress(OSError):
                if not self._is_closed:
                    with self._secured(connection) as peer:
                        self._converse(peer)
        finally:
            with _lock:
                self._unfinished -= 1

    def _secured(self, connection: socket.socket) -> socket.socket:
        if not (certificate := self.certificate):
            return connection
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate, certificate.with_suffix(".key"))
        return context.wrap_socket(connection, server_side=True)


class HttpRequest(http.server.BaseHTTPRequestHandler):
    server: Any  # an HttpServer

    def log_message(self, *_: object, **__: object) -> None:
        pass


class HttpServer(Acceptor):
    """It is the `server` of each `handler`. Set what they use first: it serves at once."""

    def __init__(
        self,
        host: Host | None,
        address: tuple[str, int],
        handler: Callable[..., http.server.BaseHTTPRequestHandler],
        **options: Any,
    ) -> None:
        def converse(connection: socket.socket) -> None:
            handler(connection, connection.getpeername(), self)
            connection.shutdown(socket.SHUT_WR)  # or a request that was not read to its end would cause only a reset

        super().__init__(host, address, converse, **options)


@functools.cache
def _selector() -> selectors.EpollSelector:
    """Made at its first use, because the tests are forks of one process and would share it."""
    selector = selectors.EpollSelector()  # sees sockets that are added while it waits, and keeps none open

    def accept() -> None:
        while True:
            for key, _ in selector.select():
                key.data()

    threading.Thread(target=accept, daemon=True).start()
    return selector
