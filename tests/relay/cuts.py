"""A link that silently discards everything, and returns."""

import time

import case
from campus import ROUTED_MEDIA, Campus
from case import equal, exits, true
from lab import wait_for

TCP_RETRY_S = 20  # after the long cuts below, TCP would not retransmit before this time


def switch_during_cut(lab, cut_network, seconds):
    campus = Campus(lab, ("centre", "hall-1"))
    relays = campus.start_relays(star=True)
    source = case.encoder(lab, "source", campus["centre"].host("source"), media=ROUTED_MEDIA)
    local = case.encoder(lab, "local", campus["hall-1"].host("local"), media=case.OTHER_MEDIA)
    screen, neighbour = (case.decoder(lab, name, campus["hall-1"].host(name)) for name in ("screen", "neighbour"))
    case.wait_both(source, screen)
    case.wait_both(local, neighbour)
    link = campus["hall-1"] if cut_network == "hall" else campus.broker.network
    connections = relays[1].connections()
    link.cut()
    until = time.monotonic() + seconds
    exits(source.yoke("pair", "screen", "source", "--timeout", "0.3"), 69, "a switch across the cut")
    if seconds > 10:
        case.pair(local, "neighbour", "local")
        relays[1].wait_problem("cannot connect: no response")
        relays[0].wait_problem("no heartbeat from hall-1" if cut_network == "hall" else "cannot connect: no response")
    time.sleep(max(0, until - time.monotonic()))
    equal(screen.status()["self"]["pairing"]["producer"], None, "the screen during the cut")
    link.mend()
    returned = time.monotonic()
    screen.wait_shows("source")
    took = time.monotonic() - returned
    case.record("relay-return", took)
    case.within(took, TCP_RETRY_S, "the switch after the link's return")
    true(seconds < 10 or relays[1].connections() > connections, "after a long cut, the relay uses a new connection")
    for relay in relays:
        relay.wait_status("connected, hears 1 network;")


def test_a_cut_shorter_than_the_heartbeat_timeout(lab):
    switch_during_cut(lab, "hall", 1.5)


def test_a_short_cut(lab):
    switch_during_cut(lab, "hall", 3.5)


@case.early
def test_a_long_cut_of_a_network(lab):
    """TCP alone would try next about 25 s after the return."""
    switch_during_cut(lab, "hall", 28)


@case.early
def test_a_long_cut_of_the_broker(lab):
    switch_during_cut(lab, "broker", 28)


@case.early
def test_a_quiet_network_does_not_look_cut_off(lab):
    relays = Campus(lab).start_relays()
    time.sleep(20)  # longer than the broker's keep-alive allows
    for relay in relays:
        equal(relay.status(), f"{relay.name}: connected, hears 2 networks; frames out 0, in 0", "status")
        equal(len(relay.process.log().splitlines()), 3, "log lines: joined, started and connected")


def test_a_relay_follows_a_change_of_its_address(lab):
    campus = Campus(lab, ("centre", "hall-1"))
    relay, _ = campus.start_relays()
    campus["hall-1"].peer("node", "consumer")
    listener = campus["centre"].peer("listener")
    listener.wait_from(relay.host.address)
    relay.host.change_address("10.1.0.200")
    relay.host.run(["ip", "route", "replace", "default", "via", "10.1.0.1"])
    listener.wait_from("10.1.0.200")
    wait_for("all is well", lambda: "connected, hears 1 network" in relay.status())
    true("second relay" not in relay.process.log(), relay.process.log())
