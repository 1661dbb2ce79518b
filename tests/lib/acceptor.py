"""Accepts connections for all fake devices in one thread, which sleeps while nobody connects."""

import contextlib
import selectors
import socket
import threading
from collections.abc import Callable

_selector = selectors.EpollSelector()  # sees sockets that are added while it waits
_lock = threading.Lock()
_thread: threading.Thread | None = None


def watch(listener: socket.socket, accepted: Callable[[socket.socket], None]) -> None:
    """Calls `accepted` with each new connection, until close(listener). It must not block."""
    global _thread
    listener.setblocking(False)
    with _lock:
        _selector.register(listener, selectors.EVENT_READ, accepted)
        if _thread is None:
            _thread = threading.Thread(target=_serve, daemon=True)
            _thread.start()


def close(listener: socket.socket) -> None:
    with _lock:
        _selector.unregister(listener)
        listener.close()


def _serve() -> None:
    while True:
        for key, _ in _selector.select():
            assert isinstance(key.fileobj, socket.socket)
            with contextlib.suppress(OSError):  # closed meanwhile
                key.data(key.fileobj.accept()[0])
