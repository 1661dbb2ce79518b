"""What a relay costs: the delay of a switch across the broker, and CPU time and memory under load."""

import argparse
import pathlib
import re
import tempfile
import time

import case
from campus import ROUTED_MEDIA, Campus, Relay, memory_kib
from figures import BUILD, say
from lab import Lab, Process
from rest import cpu_s
from switch import flood
from timing import quantile, spawn

NODE_RATE = 0.5  # frames a second from a node at rest
MEMORY_MIB = 32


def switch_delay(rounds: int) -> None:
    """`yoke pair` from its start to its end, in turns to a screen in this network and in another."""
    with Lab() as lab, tempfile.TemporaryDirectory(dir="/dev/shm", prefix="yoke-bench-") as directory:
        campus = Campus(lab, ("centre", "hall"))
        campus.start_relays()
        quiet = {"log_level": "info"}
        source = case.encoder(lab, "source", campus["centre"].host("source"), media=ROUTED_MEDIA, more=quiet)
        for name in campus.networks:
            screen = case.decoder(
                lab, name, campus[name].host(name), state_dir=pathlib.Path(directory) / name, more=quiet
            )
            case.wait_both(source, screen)
        local, far = spawn(
            source.host,
            10 * rounds,
            *(
                ("exit", [BUILD / "yoke", "pair", name, "source", "--config", source.config_file])
                for name in campus.networks
            ),
        )
    say(
        "relay_switch",
        local_ms=local.median_ms,
        across_ms=far.median_ms,
        more_ms=far.median_ms - local.median_ms,
        wanted_ms=10,
        local_p95_ms=quantile(local.ms, 0.95),
        across_p95_ms=quantile(far.ms, 0.95),
    )


def start_nodes(relay: Relay, nodes: int) -> Process:
    return flood(
        relay.host,
        relay.config["psk_file"],
        "nodes",
        int(nodes * NODE_RATE),
        0,
        batch=1,
        origins=nodes,
        prefix=relay.name,
    )


def passed(relay: Relay) -> tuple[int, int]:
    """Frames published and delivered so far. Fails if the relay reports a problem."""
    found = re.search(r"frames out (\d+), in (\d+)", relay.status())
    case.true(found, f"{relay.name}: {relay.status()}")
    return (int(found[1]), int(found[2])) if found else (0, 0)


def measure(name: str, campus: Campus, shown: list[Relay], seconds: float, **facts: int) -> None:
    def wait(duration: float) -> None:
        until = time.monotonic() + duration
        while time.monotonic() < until:
            time.sleep(0.25)
            for relay in shown:
                relay.status()  # its socket holds only a few messages

    broker = campus.broker.process
    wait(3)
    start, broker_before = time.monotonic(), cpu_s(broker.pid)
    before = [(cpu_s(relay.process.pid), *passed(relay)) for relay in shown]
    wait(seconds)
    elapsed = time.monotonic() - start
    for relay, (cpu, published, delivered) in zip(shown, before, strict=True):
        now_published, now_delivered = passed(relay)
        say(
            name,
            **facts,
            relay=relay.name,
            out_per_s=round((now_published - published) / elapsed),
            in_per_s=round((now_delivered - delivered) / elapsed),
            cores=(cpu_s(relay.process.pid) - cpu) / elapsed,
            peak_mib=memory_kib(relay.process) / 1024,
            connections=relay.connections(),
        )
    say(
        name,
        **facts,
        broker_cores=(cpu_s(broker.pid) - broker_before) / elapsed,
        broker_peak_mib=memory_kib(broker) / 1024,
    )


def load(seconds: float) -> None:
    """5,000 nodes in the hall: its relay publishes their frames, and the centre's delivers them."""
    with Lab() as lab:
        campus = Campus(lab, ("centre", "hall"))
        relays = campus.start_relays()
        start_nodes(relays[1], 5000)
        measure("relay_load", campus, relays, seconds, nodes=5000)
    say("relay_load", wanted_cores=0.25, wanted_mib=MEMORY_MIB)


def star(networks: int, seconds: float) -> None:
    """250 nodes in each network. The halls hear the centre, and the centre hears all."""
    with Lab() as lab:
        campus = Campus(lab, ("centre", *(f"hall-{number}" for number in range(1, networks))))
        relays = campus.start_relays(star=True)
        for relay in relays:
            start_nodes(relay, 250)
        for relay in relays[:2]:
            relay.wait_status("connected, hears")
        measure("relay_star", campus, relays[:2], seconds, networks=networks)


def relaying(args: argparse.Namespace) -> None:
    seconds = 5 if args.quick else 20
    switch_delay(args.rounds)
    load(seconds)
    for networks in (4,) if args.quick else (4, 16, 40):
        star(networks, seconds)
