"""A broker that is gone, slow, restarted or misconfigured."""

import re
import signal
import socket
import ssl
import threading
import time

import agent
import case
import peer
import servers
import wire
from campus import BROKER_NAME, BROKER_PORT, TOPIC, Campus, Relay, make_certificate, memory_kib
from case import equal, exits, true
from clock import Clock
from lab import SANITIZED, wait_for

MEMORY_KIB = 32 * 1024
TWO = ("centre", "hall-1")


def stays_small(relay):
    true(SANITIZED or memory_kib(relay.process) < MEMORY_KIB, f"peak memory: {memory_kib(relay.process)} KiB")


def is_named(relay, test, text):
    """By the running relay and by --check, whose last line is that test."""
    relay.start(wait=False).wait_problem(text)
    last = exits(relay.check(), 1, text).out.splitlines()[-1]
    true(last.split()[:2] == ["FAIL", test] and text in last and ";" in last, last)
    equal(relay.process.log().count(text), 1, "log lines for all attempts")
    equal(relay.process.end(), 0, "exit status")


def test_name_and_connection_problems_are_named(lab):
    campus = Campus(lab, TWO)
    centre = campus["centre"]
    is_named(Relay(centre, broker={"host": "nowhere.example.org"}), "name", "cannot resolve the name")
    is_named(Relay(centre, broker={"port": 8884}), "connection", "cannot connect: Connection refused")
    centre.cut()
    is_named(Relay(centre), "connection", "cannot connect: no response")


def test_certificate_problems_are_named(lab):
    campus = Campus(lab, TWO)
    centre, broker = campus["centre"], campus.broker
    with open(broker.config_file, "a", encoding="ascii") as config:
        config.write("listener 1883\n")
    broker.restart()
    is_named(
        Relay(centre, broker={"ca_file": str(make_certificate(lab.agent_dir, "other"))}),
        "certificate",
        "self-signed certificate",
    )
    is_named(Relay(centre, broker={"host": broker.host.address}), "certificate", "IP address mismatch")
    with open(campus.hosts_file, "a", encoding="ascii") as hosts:
        hosts.write(f"{broker.host.address} alias.example.org\n")
    is_named(Relay(centre, broker={"host": "alias.example.org"}), "certificate", "hostname mismatch")
    is_named(Relay(centre, broker={"port": 1883}), "certificate", "TLS handshake failed")
    without_authority = Relay(centre)
    del without_authority.config["broker"]["ca_file"]
    without_authority.write_config()
    is_named(without_authority, "certificate", "certificate rejected")


def test_the_issuing_authority_or_its_root_is_trusted(lab):
    campus = Campus(lab, TWO)
    issuer, root = servers.make_issued_certificate(campus.broker.ca_file, BROKER_NAME)
    campus.broker.restart()
    for name, authority in zip(TWO, (issuer, root), strict=True):
        Relay(campus[name], broker={"ca_file": str(authority)}).start()
    other, _ = servers.make_issued_certificate(lab.agent_dir / "other.crt", BROKER_NAME)
    is_named(Relay(campus["centre"], broker={"ca_file": str(other)}), "certificate", "certificate rejected")


def test_a_relay_that_may_not_read_is_reported_by_the_others(lab):
    campus = Campus(lab, (*TWO, "hall-2", "old"))
    acl = campus.broker.acl_file.read_text()
    campus.broker.acl_file.write_text(
        f"pattern readwrite {TOPIC}/%u\n"
        + "".join(f"user {name}\ntopic read {TOPIC}/+\n" for name in ("centre", "hall-2"))
    )
    campus.broker.restart()
    # A heartbeat need not have "receives".
    campus.broker.host.spawn(
        "old",
        [
            *campus.broker.client("mosquitto_pub", "old"),
            "-t",
            f"{TOPIC}/old",
            "-m",
            "relay 0123456789abcdef",
            "--repeat",
            "1000",
            "--repeat-delay",
            "1",
        ],
    )
    hall, deaf = Relay(campus["hall-2"], hear=["centre"]).start(), Relay(campus["hall-1"]).start()
    centre = Relay(campus["centre"])

    def results():
        return sorted(re.findall(r"^(\w+) +hear .*?(hall-\d|old)", centre.check().out, re.MULTILINE))

    wait_for(
        "--check, before the relay runs",
        lambda: results() == [("FAIL", "hall-1"), ("ok", "hall-2"), ("ok", "old")],
        explain=results,
    )
    centre.start().wait_problem(
        "centre is not heard by hall-1: the broker delivers nothing from here; "
        f"allow the account there to read {TOPIC}/centre"
    )
    equal([relay.process.log().count("is not heard") for relay in (centre, hall, deaf)], [1, 0, 0], "warnings")
    campus.broker.acl_file.write_text(acl)
    campus.broker.process.signal(signal.SIGHUP)
    centre.wait_status("connected, hears 3 networks")


def test_a_refused_login_is_tried_ever_more_slowly(lab):
    def refusals():
        return campus.broker.process.log().count("not authori")

    def is_tried_after(seconds, before):
        clock.leap(seconds)
        time.sleep(0.5)
        return refusals() > before

    campus, clock = Campus(lab, TWO), Clock(lab, "relay")
    relay = Relay(campus["centre"])
    right = relay.password_file.read_bytes()
    relay.password_file.write_text("wrong")
    relay.start(wait=False, env=clock.env).process.wait_log("rejected the account")
    attempts = sum(is_tried_after(6, refusals()) for _ in range(25))
    true(3 < attempts < 17, f"{attempts} attempts in 160 s")
    relay.password_file.write_bytes(right)
    relay.reload()
    relay.wait_connected()


def test_account_problems_are_named_and_a_reload_fixes_them(lab):
    campus = Campus(lab, TWO)
    is_named(
        Relay(campus["centre"], broker={"topic": "yoke/other"}),
        "publish",
        '"centre" may not publish to yoke/other/centre',
    )
    relay = Relay(campus["centre"])
    right = relay.password_file.read_bytes()
    relay.password_file.write_text("wrong")
    is_named(relay, "account", 'rejected the account "centre" or its password')
    relay.start(wait=False).process.wait_log("rejected the account")
    relay.password_file.write_bytes(right.replace(b"\n", b"\r\n"))
    relay.reload()
    relay.wait_connected()

    campus.broker.acl_file.write_text(f"pattern write {TOPIC}/%u\n")
    campus.broker.restart()
    true(
        'FAIL  subscribe    "centre" receives nothing' in exits(relay.check(), 1, "no permission to read").out,
        "the cause",
    )


def test_relays_wait_for_the_broker_and_follow_its_restart(lab):
    campus = Campus(lab, TWO)
    campus.broker.process.end()
    relays = [Relay(campus[name]).start(wait=False) for name in TWO]
    sender, listener = campus["centre"].peer("sender", "consumer"), campus["hall-1"].peer("listener")
    for life in (1, 2):
        for relay in relays:
            relay.wait_problem("cannot connect: Connection refused")
        lost = sender.send("evt", {"event": "lost", "detail": {}})
        campus.broker.start()
        for relay in relays:
            relay.wait_connected(life)
        listener.wait("an announcement", "ann", "sender", since=listener.mark())
        true(lost not in [heard.raw for heard in listener.heard], "nothing is queued while the broker is gone")
        campus.broker.process.kill()


def test_a_stalled_broker_is_named_and_memory_stays_bounded(lab):
    campus = Campus(lab, TWO)
    centre, _ = campus.start_relays()
    centre.host.run(["sysctl", "-qw", "net.ipv4.tcp_wmem=4096 16384 16384"])
    campus.broker.restart()
    centre.wait_connected(2)
    sender = campus["centre"].peer("sender")
    burst = [
        wire.canonical(sender.make("evt", {"event": "filler", "detail": {"text": "x" * 900}})) for _ in range(2000)
    ]
    peer.wait_for_listeners(5)
    campus.broker.process.signal(signal.SIGSTOP)
    for raw in burst:
        sender.send_raw(raw)
    for text in (
        "the broker does not take them fast enough",
        "does not respond in time",
        "TLS handshake failed: no response",
    ):
        centre.process.wait_log(text)
    stays_small(centre)
    campus.broker.process.signal(signal.SIGCONT)
    centre.wait_connected(3)


def test_a_message_of_256_mb_does_not_reach_the_relay(lab):
    campus = Campus(lab, TWO)
    broker = campus.broker
    broker.config_file.write_text(broker.config_file.read_text().replace("max_packet_size", "# max_packet_size"))
    broker.restart()
    relay = Relay(campus["centre"]).start()
    listener = campus["centre"].peer("listener")
    with open(broker.dir / "huge", "wb") as huge:
        huge.truncate(2**28 - 100)
    broker.publish("hall-1", broker.dir / "huge")
    wait_for(
        "the large message is named",
        lambda: broker.publish("hall-1", b"x" * 60000) or "(60000 bytes)" in relay.status(),
    )
    true("too large" not in relay.process.log(), relay.process.log())
    stays_small(relay)
    equal(listener.heard, [], "what entered the network")


def test_a_broker_that_ignores_the_size_limit_is_dropped(lab):
    case.need_plain_build("a limit on memory")
    campus = Campus(lab, TWO)
    campus.broker.process.end()
    tls, names = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), []
    tls.load_cert_chain(campus.broker.ca_file, campus.broker.ca_file.with_suffix(".key"))
    tls.sni_callback = lambda _, name, __: names.append(name)
    with campus.broker.host.entered():
        server = socket.create_server((campus.broker.host.address, BROKER_PORT))

    def serve():
        with tls.wrap_socket(server.accept()[0], server_side=True) as client:
            client.recv(4096)
            try:
                client.sendall(bytes.fromhex("200300000030ffffff7f"))  # CONNACK, and the longest PUBLISH
                for _ in range(256):
                    client.sendall(bytes(2**20))
            except OSError:
                server.close()

    threading.Thread(target=serve, daemon=True).start()
    relay = Relay(campus["centre"]).start(wait=False)
    relay.process.wait_log("a message is too large")
    stays_small(relay)
    equal(names, [BROKER_NAME], "the server name in the handshake")


def test_a_stalled_name_server_blocks_nothing(lab):
    campus = Campus(lab, TWO)
    relay = Relay(campus["centre"]).start()
    with relay.host.entered():
        silent = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    silent.bind(("127.0.0.1", 53))
    silent.settimeout(agent.DEADLINE_S)
    campus.resolver_file.write_text("nameserver 127.0.0.1\noptions timeout:30 attempts:5\n")
    campus.hosts_file.write_text("")
    campus.broker.process.end()
    silent.recv(512)
    campus.broker.start()
    relay.wait_connected(2)
    equal(relay.process.end(), 0, "exit status during a lookup")
