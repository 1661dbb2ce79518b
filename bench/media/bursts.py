"""Makes a sender bursty: collects its datagrams on loopback, and forwards them every 100 ms.

bursts.py LOCAL-PORT GROUP PORT
"""

import contextlib
import socket
import sys
import time

INTERVAL_S = 0.1


def forward(local_port: int, destination: tuple[str, int]) -> None:
    with socket.socket(type=socket.SOCK_DGRAM) as incoming, socket.socket(type=socket.SOCK_DGRAM) as outgoing:
        incoming.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4 << 20)
        incoming.bind(("127.0.0.1", local_port))
        incoming.setblocking(False)
        print("listening", flush=True)
        while True:
            time.sleep(INTERVAL_S)
            with contextlib.suppress(BlockingIOError):
                while True:
                    outgoing.sendto(incoming.recv(2048), destination)


if __name__ == "__main__":
    forward(int(sys.argv[1]), (sys.argv[2], int(sys.argv[3])))
