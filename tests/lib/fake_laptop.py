"""A connection to the control server's socket for the encoders of Laptop sources."""

import socket

from lab import DEADLINE_S

SOCKET = "run/yoke-control/present.sock"


def connect_encoder(control, *packets):
    sock = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    sock.connect(str(control.host.root / SOCKET))
    sock.settimeout(DEADLINE_S)
    for packet in packets:
        sock.send(packet)
    return sock
