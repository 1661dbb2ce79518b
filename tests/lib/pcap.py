"""Capture files for tests, written from what is published about the formats."""

import struct

RAW, ETHERNET, COOKED, COOKED_V2 = 101, 1, 113, 276
HEADER_BYTES = 24
GROUP = "239.121.111.107"
PORT = 9753


def _address(text):
    return bytes(map(int, text.split(".")))


def udp(payload, *, source="10.0.0.1", port=40001, group=GROUP, to=PORT):
    """A UDP datagram in an IPv4 packet."""
    segment = struct.pack("!HHHH", port, to, 8 + len(payload), 0) + payload
    header = struct.pack("!BBHHHBBH4s4s", 0x45, 0, 20 + len(segment), 1, 0, 1, 17, 0,
                         _address(source), _address(group))
    return header + segment


def pcap(packets, link=RAW, order="<", magic=0xA1B2C3D4, snap=65535):
    """A file of packets, given as (seconds, bytes); of each the first `snap` bytes."""
    out = [struct.pack(order + "IHHiIII", magic, 2, 4, 0, 0, snap, link)]
    for when, packet in packets:
        seconds = int(when)
        kept = packet[:snap]
        out.append(struct.pack(order + "IIII", seconds, int((when - seconds) * 1e6), len(kept),
                               len(packet)) + kept)
    return b"".join(out)


def pcapng(packets):
    """The same as a pcapng file."""
    def block(kind, body):
        body += bytes(-len(body) % 4)
        length = struct.pack("<I", len(body) + 12)
        return struct.pack("<I", kind) + length + body + length
    out = [block(0x0A0D0D0A, struct.pack("<IHHq", 0x1A2B3C4D, 1, 0, -1)), block(1, struct.pack("<HHI", RAW, 0, 0))]
    out += [block(6, struct.pack("<5I", 0, *divmod(int(when * 10**6), 2**32), len(packet), len(packet)) + packet) for when, packet in packets]
    return b"".join(out)
