"""A site of three networks at work. These are the quick tests that each change has to pass."""

import socket
import sys

import agent
import case
import manual
import peer
import wire
from box import Box
from campus import PAGE, ROUTED_MEDIA, TOPIC, Campus, Relay, password_of
from case import equal, true

IP_RECVTTL = 12
EVENT = {"event": "probe", "detail": {}}


def test_a_switch_crosses_and_hear_limits_what_arrives(lab):
    campus = Campus(lab)
    relays = campus.start_relays(star=True)
    listener = campus["centre"].peer("listener")
    source = case.encoder(lab, "source", campus["centre"].host("source"), media=ROUTED_MEDIA)
    near, far = (case.decoder(lab, f"tv-{n}", campus[f"hall-{n}"].host(f"tv-{n}")) for n in (1, 2))
    for screen in (near, far):
        case.wait_both(source, screen)
        case.pair(source, screen.id, "source")
    equal({node["id"] for node in near.status()["nodes"]} - {"tv-1"}, {"source"}, "what a hall hears")
    for relay, heard in zip(relays, ("2 networks", "1 network", "1 network"), strict=True):
        relay.wait_status(f"{relay.name}: connected, hears {heard};")
        true("warning" not in relay.process.log().lower(), relay.process.log())
    for node in (source, near, far):
        equal({reason: count for reason, count in case.drops(node).items() if count}, {}, f"drops of {node.id}")
    for name in ("hall-1", "hall-2"):
        stated = {"event": "network", "detail": {"hear": ["centre"], "name": name}}
        listener.wait(f"the event of {name}", "evt", where=stated.__eq__)
    equal(
        listener.select("evt", where=lambda body: body["detail"].get("name") == "centre"),
        [],
        "events of a relay without a filter",
    )


def test_only_verified_frames_pass_once_and_unchanged_with_ttl_1(lab):
    campus = Campus(lab, ("centre", "hall-1"))
    centre, _ = campus.start_relays()
    subscriber = campus.broker.subscribe("centre")
    sender = campus["hall-1"].peer("sender")
    host = campus["centre"].host("listener")
    with host.entered():
        listener = peer.open_group(host.address)
    listener.setsockopt(socket.IPPROTO_IP, IP_RECVTTL, 1)
    listener.settimeout(peer.DEADLINE_S)

    spaced = wire.canonical(sender.make("evt", EVENT)).replace(b'"v":1', b'"v": 1')
    longest = wire.canonical(sender.make("evt", EVENT)).ljust(1200)
    unsigned = wire.canonical({**sender.make("evt", EVENT), "sig": ""})
    forged = wire.canonical({**sender.make("evt", EVENT), "origin": "forged"})
    too_long = wire.canonical(sender.make("evt", EVENT)).ljust(1201)
    for raw in (spaced, spaced, longest, unsigned, forged, too_long, b"junk", spaced):
        sender.send_raw(raw)
    last = sender.send("bye", {})

    for wanted in (spaced, longest, last):
        raw, ((_, _, ttl),), _, (address, _) = listener.recvmsg(2000, 64)
        equal(
            (raw, int.from_bytes(ttl, sys.byteorder), address),
            (wanted, 1, centre.host.address),
            "frame, TTL and sender",
        )
    subscriber.wait_log(last.decode())
    published = [line for line in subscriber.log().splitlines() if line.startswith(TOPIC) and " relay " not in line]
    equal(published, [f"{TOPIC}/hall-1 {raw.decode()}" for raw in (spaced, longest, last)], "what reached the broker")


def test_bad_settings_are_refused_with_place_and_remedy(lab):
    relay = Relay(Campus(lab, ("centre",))["centre"])
    good = relay.config
    broker = good["broker"]
    loose = agent.key_file(relay.dir, b"secret", "loose")
    loose.chmod(0o644)
    for config, status, *words in (
        ({key: value for key, value in good.items() if key != "psk_file"}, 78, "open mode"),
        ({**good, "name": "hall/3"}, 78, 'name: "hall/3"'),
        ({**good, "haer": []}, 78, "haer", '"hear"'),
        ({**good, "hear": []}, 78, "hear: []"),
        ({**good, "hear": "hall"}, 78, 'hear: "hall"'),
        ({**good, "hear": ["#"]}, 78, 'hear: "#"'),
        ({**good, "hear": ["centre"]}, 78, "is this network"),
        ({**good, "hear": ["a", "a"]}, 78, "listed twice"),
        ({**good, "network": {"group": "10.0.0.1"}}, 78, "network.group"),
        ({**good, "network": {"port": 0}}, 78, "network.port"),
        ({**good, "network": {"interface": "239.1.1.1"}}, 78, "network.interface"),
        ({**good, "broker": "mqtt"}, 78, "broker"),
        ({**good, "broker": {**broker, "host": "mqtts://mqtt"}}, 78, "broker.host", "scheme"),
        ({**good, "broker": {**broker, "port": 65536}}, 78, "broker.port", "65536"),
        ({**good, "broker": {**broker, "topic": "yoke/#"}}, 78, "broker.topic", "yoke/#"),
        ({**good, "broker": {**broker, "user": "a\nb"}}, 78, "broker.user"),
        ({**good, "broker": {**broker, "ca_file": str(loose)}}, 78, "broker.ca_file", "PEM"),
        ({**good, "broker": {**broker, "ca_file": "/missing"}}, 78, "broker.ca_file", "/missing"),
        ({**good, "broker": {**broker, "password_file": "/missing"}}, 78, "broker.password_file", "/missing"),
        ({**good, "broker": {**broker, "password_file": str(loose)}}, 77, "broker.password_file", "chmod"),
    ):
        relay.config = config
        relay.write_config()
        case.refused(agent.yoke(relay.host, "relay", "--config", relay.config_file), status, relay.config_file, *words)
    case.refused(
        agent.yoke(relay.host, "relay", "--check"),
        78,
        "/etc/yoke/relay.json: does not exist",
        "docs/install/several-networks.md",
    )


def test_the_manuals_file_works_beside_the_nodes_of_a_host(lab):
    campus = Campus(lab, ("centre", "hall-1"))
    box = Box(lab, "box", campus["hall-1"].host("box"))
    box.write("site.psk", agent.KEY, 0o600)
    box.write("site.json", {"psk_file": "/etc/yoke/site.psk"})
    box.write("../hosts", campus.hosts_file.read_bytes())
    box.write("broker.crt", campus.broker.ca_file.read_bytes())
    box.write("relay.password", password_of("hall-1").encode(), 0o600)
    box.write("relay.json", manual.blocks(PAGE, "Set up a relay", "json")[0].encode())
    box.host.spawn("relay", [agent.YOKE, "relay"]).wait_log("publishing to yoke/campus/hall-1")
    case.refused(box.yoke("remove", "relay"), 64, "not a node")
    true((box.etc / "relay.json").exists(), "the relay's file was removed")
