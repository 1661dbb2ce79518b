"""Forwards multicast like one `mroute` line of smcroute, for kernels without CONFIG_IP_MROUTE.

    multicast_router.py FROM GROUPS TO...
"""

import ipaddress
import socket
import struct
import sys

ETH_P_IP = 0x0800
TTL_AT, CHECKSUM_AT, DESTINATION_AT = 8, 10, 16


def forwarded(packet):
    """The packet after one hop. veth leaves the UDP checksum unfinished, so it is omitted."""
    size = (packet[0] & 0x0f) * 4
    header = bytearray(packet[:size])
    header[TTL_AT] -= 1
    header[CHECKSUM_AT:CHECKSUM_AT + 2] = bytes(2)
    total = sum(struct.unpack(f"!{size // 2}H", header)) % 0xffff
    header[CHECKSUM_AT:CHECKSUM_AT + 2] = struct.pack("!H", (0xffff - total) % 0xffff)
    return bytes(header) + packet[size:size + 6] + bytes(2) + packet[size + 8:]


def main(source, groups, *targets):
    groups = ipaddress.ip_network(groups)
    link = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM)
    link.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4 << 20)
    link.bind((source, ETH_P_IP))
    print("Ready", flush=True)
    while True:
        packet = link.recv(2048)
        group = packet[DESTINATION_AT:DESTINATION_AT + 4]
        if ipaddress.ip_address(group) in groups and packet[TTL_AT] > 1:
            mac = bytes([1, 0, 0x5e, group[1] & 0x7f, group[2], group[3]])
            for target in targets:
                link.sendto(forwarded(packet), (target, ETH_P_IP, 0, 0, mac))


if __name__ == "__main__":
    main(*sys.argv[1:])
