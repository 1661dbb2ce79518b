"""Floods two nodes with requests to announce, while a snooper checks them."""

import itertools
import json
import pathlib
import signal
import time

import agent
import case
import peer
from case import true

ANNOUNCEMENTS = 20  # more than the row that `cadence-fast` allows


def broken_rules(one: agent.Agent, other: agent.Agent, asker: peer.Peer, program: pathlib.Path) -> set[str]:
    """The rules that the snooper of `program` reports. Fails if a node does not answer, or too fast."""
    nodes, start = (one.id, other.id), asker.mark()
    snooper = one.host.spawn(
        "snoop", [program, "snoop", "--check", "--json", "--config", one.config_file], agent.SANITIZER_ENV
    )

    def flood() -> bool:
        for node in nodes:
            asker.send("evt", {"event": "announce", "detail": {"node": node}})
        time.sleep(0.02)
        return all(len(asker.select("ann", node, since=start)) >= ANNOUNCEMENTS for node in nodes)

    while not flood():
        true(one.process.running() and other.process.running(), "the nodes run")
    for node in nodes:
        gaps = [case.sent_after(*two) for two in itertools.pairwise(asker.select("ann", node, since=start))]
        true(min(gaps) > 0.2, f"{node} keeps its minimum interval: {gaps}")
        true(sum(gap < 1.3 for gap in gaps) > len(gaps) / 2, f"{node} answers: {gaps}")
    snooper.signal(signal.SIGINT)
    snooper.wait()
    *lines, summary = (json.loads(line) for line in snooper.log().splitlines() if line.startswith("{"))
    true(summary["heard"] > 2 * ANNOUNCEMENTS, f"the snooper has heard the flood: {summary}")
    return {line["rule"] for line in lines} - {"cadence-slow"}  # as on a busy machine
