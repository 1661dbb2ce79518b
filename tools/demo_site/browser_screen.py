"""The demo's browser screen, whose link works outside the site's namespaces."""

import asyncio
import contextlib
import socket
import threading

from gateway import PORT, Gateway
from lab import Host, Lab

CHUNK_BYTES = 65536


async def copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with contextlib.closing(writer), contextlib.suppress(OSError):
        while chunk := await reader.read(CHUNK_BYTES):
            writer.write(chunk)
            await writer.drain()


async def relay(from_browser: asyncio.StreamReader, to_browser: asyncio.StreamWriter) -> None:
    with contextlib.closing(to_browser), contextlib.suppress(OSError):
        from_gateway, to_gateway = await asyncio.open_connection("127.0.0.1", PORT)
        await asyncio.gather(copy(from_browser, to_gateway), copy(from_gateway, to_browser))


async def forward(listener: socket.socket, host: Host) -> None:
    with host.entered():
        server = await asyncio.start_server(relay, sock=listener)
        await server.serve_forever()


def start(lab: Lab, listener: socket.socket, screen_id: str, **options: object) -> str:
    """Returns the link, which has the address of `listener`."""
    host = lab.host("gateway")
    screen = Gateway(host).screen(screen_id, **options)
    listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    threading.Thread(target=asyncio.run, args=[forward(listener, host)], daemon=True).start()
    address, port = listener.getsockname()
    return f"http://{address}:{port}/#{screen.code}"
