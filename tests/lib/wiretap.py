"""Records the TCP traffic of a host in the lab, as anybody on its open Wi-Fi could."""

import contextlib
import re
import socket

from lab import need_raw_sockets

ETH_P_ALL, ETH_P_IP, SO_RCVBUFFORCE = 3, 0x0800, 33
BUFFER_BYTES = 1 << 24
CODE_LENGTH = 16


class Wiretap:
    def __init__(self, host):
        need_raw_sockets()
        self.recorded = bytearray()
        with host.entered():
            self.socket = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, 0)
            self.socket.bind(("eth0", ETH_P_ALL))
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, BUFFER_BYTES)
        with contextlib.suppress(PermissionError):  # beyond the system's limit
            self.socket.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, BUFFER_BYTES)
        host.lab.on_close(self.socket.close)

    def read(self):
        """Returns all payloads so far, of both directions."""
        with contextlib.suppress(BlockingIOError):
            while True:
                packet, (_, protocol, *_) = self.socket.recvfrom(1 << 17, socket.MSG_DONTWAIT)
                if protocol == ETH_P_IP and packet[9] == socket.IPPROTO_TCP:
                    segment = packet[4 * (packet[0] & 15) :]
                    self.recorded += segment[4 * (segment[12] >> 4) :]
        return bytes(self.recorded)

    def leaks(self, link):
        """What the recording reveals of a browser screen."""
        recording = self.read()
        found = {
            "frames": re.search(rb"mfhd.{12}traf", recording, re.DOTALL),  # boxes of an MP4 fragment
            "texts": b'"volume"' in recording,
            "the link": link[-CODE_LENGTH:].encode() in recording,
        }
        return {name for name, is_found in found.items() if is_found}
