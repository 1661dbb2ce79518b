"""Relays that hear no node of their own network."""

import agent
import case
from campus import Campus, Relay
from case import equal, exits, true
from lab import DEADLINE_S, wait_for

SILENT = "no node is heard on"
DENY = (
    "add table inet fw; add chain inet fw i { type filter hook input priority 0; policy drop; }; "
    "add rule inet fw i iif lo accept; add rule inet fw i meta l4proto tcp accept"
)


def wait_warnings(relay, count):
    log = relay.process.log
    wait_for(f"{count} warnings", lambda: log().count(SILENT) == count, timeout=40 + DEADLINE_S, explain=log)


def is_reported(relay, interface):
    text = f"{SILENT} {interface}; "
    wait_warnings(relay, 1)
    relay.wait_status(text)
    true(relay.status().startswith(f"{relay.name}: connected, hears "), relay.status())
    for said in (relay.status(), relay.process.log(), exits(relay.check(), 0, "check").err):
        for part in (text, "network.interface", "VLAN", "firewall", f"{agent.GROUP} port 9753"):
            true(part in said, f"no {part!r} in {said!r}")
    equal(relay.process.log().count(SILENT), 1, "log lines")


def is_not_reported(relay, status):
    said = relay.status() + exits(relay.check(), status, "check").err
    true(SILENT not in said, said)


def test_a_firewall_is_named_each_time_until_nodes_are_heard(lab):
    campus = Campus(lab, ("centre", "hall-1"))
    source = case.encoder(lab, "stage", campus["centre"].host("stage"))
    case.decoder(lab, "tv", campus["hall-1"].host("tv"))
    centre, hall = campus.start_relays()
    source.wait_hears("tv")
    hall.host.run(["nft", DENY])
    is_reported(hall, "eth0")
    is_not_reported(centre, 0)
    true(SILENT not in centre.process.log(), centre.process.log())

    hall.host.run(["nft", "delete table inet fw"])
    wait_for("the status is plain again", lambda: SILENT not in hall.status(), explain=hall.status)
    is_not_reported(hall, 0)
    hall.host.run(["nft", DENY])
    wait_warnings(hall, 2)


def test_own_events_and_relayed_frames_are_not_nodes(lab):
    """Both halls send events, and the centre's frames return to them by loopback."""
    campus = Campus(lab)
    case.encoder(lab, "stage", campus["centre"].host("stage"))
    case.decoder(lab, "tv", campus["hall-2"].host("tv"))
    Relay(campus["centre"]).start()
    empty, two_cards = (Relay(campus[name], hear=["centre"]) for name in ("hall-1", "hall-2"))
    two_cards.host.run(
        [
            "sh",
            "-ec",
            "ip link add eth1 up type veth peer name wire; ip link set wire up; "
            "ip addr add 192.168.9.2/24 dev eth1; ip route replace 224.0.0.0/4 dev eth1",
        ]
    )
    for relay in (empty, two_cards):
        relay.start()
    is_reported(empty, "eth0")
    is_reported(two_cards, "eth1")


def test_nodes_that_arrive_only_from_the_broker_do_not_count_in_the_check(lab):
    campus = Campus(lab, ("centre",))
    case.decoder(lab, "tv", campus["centre"].host("tv"))
    campus.start_relays()
    spare = Relay(campus["centre"])
    spare.host.run(["nft", DENY])
    checked = exits(spare.check(), 0, "check")
    true("1 seen" in checked.out and SILENT in checked.err, repr(checked))


def test_a_known_cause_is_named_instead(lab):
    campus = Campus(lab)
    campus["hall-1"].peer("stranger", "consumer", key=b"k" * 64)
    other_key = Relay(campus["hall-1"]).start()
    no_card = Relay(campus["hall-2"])
    no_card.config["network"] = {"interface": "eth7"}
    no_card.write_config()
    no_card.start()
    wait_warnings(Relay(campus["centre"]).start(), 1)  # started last
    for relay, cause in ((other_key, "not signed with the relay's key"), (no_card, "eth7")):
        relay.wait_problem(cause)
        is_not_reported(relay, 1)
        true(SILENT not in relay.process.log(), relay.process.log())
