"""Why a connection to the broker has ended."""

import signal
import socket
import ssl
import struct

import case
from campus import BROKER_PORT, Campus, Relay
from case import true
from lab import DEADLINE_S

CONNECT, PUBLISH_QOS_1, SUBSCRIBE = 0x10, 0x32, 0x82
TOO_LARGE = "a packet is too large for it; raise its limit (max_packet_size)"


class ScriptedBroker:
    """Takes mosquitto's place, for one relay."""

    def __init__(self, campus):
        campus.broker.process.end()
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(campus.broker.ca_file, campus.broker.ca_file.with_suffix(".key"))
        with campus.broker.host.entered():
            self.server = socket.create_server(("", BROKER_PORT))
        self.server.settimeout(DEADLINE_S)
        campus.lab.on_close(self.server.close)

    def accept(self, last):
        """Returns the next connection, once it has answered a packet of this type."""
        plain = self.server.accept()[0]
        plain.settimeout(DEADLINE_S)
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        client, kind = self.tls.wrap_socket(plain, server_side=True), None
        with client.makefile("rb") as stream:
            while kind != last:
                kind, size = stream.read(2)
                body = stream.read(size if size < 128 else size - 128 + 128 * stream.read(1)[0])
                if kind == CONNECT:
                    client.sendall(b"\x20\3\0\0\0")
                elif kind == SUBSCRIBE:
                    client.sendall(b"\x90\4" + body[:2] + b"\0\0")
                elif kind == PUBLISH_QOS_1:
                    client.sendall(b"\x40\2" + body[2 + int.from_bytes(body[:2], "big") :][:2])
        return client


def disconnect(reason):
    return bytes([0xE0, 2, reason, 0])


def test_the_brokers_reason_is_logged(lab):
    campus = Campus(lab, ("centre",))
    broker = ScriptedBroker(campus)
    relay = Relay(campus["centre"]).start(wait=False)
    for last, reason, text in (
        (PUBLISH_QOS_1, 0x96, "Message rate too high"),
        (CONNECT, 0x97, "Quota exceeded"),
        (PUBLISH_QOS_1, 0x87, "Not authorized"),
    ):
        with broker.accept(last) as client:
            client.sendall(disconnect(reason))
            relay.process.wait_log(f"ended the connection: {text};")
    with broker.accept(PUBLISH_QOS_1):
        relay.wait_connected(3)
    relay.process.wait_log("connection lost")  # not the earlier reason


def test_a_reason_is_read_behind_other_packets_and_before_a_reset(lab):
    campus = Campus(lab, ("centre",))
    broker = ScriptedBroker(campus)
    relay = Relay(campus["centre"]).start(wait=False)
    with broker.accept(PUBLISH_QOS_1) as client:
        relay.wait_connected()
        relay.process.signal(signal.SIGSTOP)
        client.sendall(b"\xd0\0")  # PINGRESP
        client.sendall(disconnect(0x98))
        client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    relay.process.signal(signal.SIGCONT)
    relay.process.wait_log("ended the connection: Administrative action;")


def test_a_packet_above_the_brokers_limit_is_named(lab):
    campus = Campus(lab, ("centre",))
    broker = campus.broker
    broker.config_file.write_text(broker.config_file.read_text().replace("max_packet_size 8192", "max_packet_size 200"))
    broker.restart()
    relay = Relay(campus["centre"]).start()
    case.decoder(lab, "tv", campus["centre"].host("tv"))
    relay.process.wait_log(TOO_LARGE)
    true("closed by the broker" not in relay.process.log(), relay.process.log())
    relay.process.end()

    long_subscription = Relay(campus["centre"], hear=[f"hall-{n}" for n in range(20)]).start(wait=False)
    long_subscription.wait_problem(TOO_LARGE)
