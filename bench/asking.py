"""What `yoke pair` costs on a host without an agent, and on one with many, and how long `yoke why` takes for a site."""

import argparse
import random
import statistics
import time

import case
from crowd import Crowd
from figures import BUILD, say
from lab import Lab, wait_for
from node_folder import Folder
from switch import pair_command, ready_pair
from timing import spawn

SCREENS = 200
AGENTS = 30


def no_agent(args: argparse.Namespace) -> None:
    """By ID, at a random time between two announcements, against the same command beside an agent."""
    there, here = [], []
    with Lab() as lab:
        _, dec = ready_pair(lab)
        laptop = lab.host("laptop")
        for _ in range(args.rounds):
            time.sleep(random.uniform(2, 4))  # noqa: S311
            there += spawn(laptop, 1, ("exit", pair_command(dec)))[0].ms
            here += spawn(dec.host, 1, ("exit", pair_command(dec)))[0].ms
    there_ms, here_ms = statistics.median(there), statistics.median(here)
    say("no-agent", ms=there_ms, with_agent_ms=here_ms, beyond_ms=there_ms - here_ms, wanted=200)


def many_agents(args: argparse.Namespace) -> None:
    """CPU time beside many local agents against that beside one, when each screen has a cached intent."""
    with Lab() as lab:
        one, many = lab.host("one"), lab.host("many")
        agents = [
            case.encoder(
                lab,
                f"sky-{number}",
                many if number else one,
                more={"log_level": "error"},
                start=False,
                media={"group": f"239.10.0.{number + 1}", "port": 5004},
            ).start(wait=False)
            for number in range(AGENTS + 1)
        ]
        crowd = Crowd(lab.host("crowd"))
        for number in range(SCREENS):
            crowd.add(f"tv-{number}", "consumer", f"TV {number}")
        wait_for(
            "all hear each other",
            lambda: all(len((made.try_status() or {}).get("nodes", ())) == SCREENS + AGENTS for made in agents),
        )
        case.exits(agents[0].yoke("pair", "tv-*", "sky-0"), 0, "pair")
        time.sleep(3)  # until the tool relies on the youngest agent
        command = [BUILD / "yoke", "pair", "tv-0", "sky-1", "--config", agents[0].config_file]
        few_ms = spawn(one, args.rounds, ("exit", command))[0].cpu_ms
        many_ms = spawn(many, args.rounds, ("exit", command))[0].cpu_ms
    say(
        "many-agents",
        agents=AGENTS,
        screens=SCREENS,
        cpu_ms=many_ms,
        one_cpu_ms=few_ms,
        of_one=many_ms / few_ms,
        wanted=3,
    )


def site_check(args: argparse.Namespace) -> None:
    """`yoke why` without a node, beside an agent and on a host without one. All screens are in one folder."""
    for count in (100,) if args.quick else (100, 1000):
        with Lab() as lab:
            rack, laptop = Folder(lab.host("rack")), lab.host("laptop")
            desk = case.encoder(lab, "sky")
            screens = [f"tv-{number}" for number in range(count - 1)]
            for screen in screens:
                rack.add_screen(screen, "sky", log_level="error")
            rack.start()
            rack.wait_active(*screens)
            time.sleep(3)  # until the tool relies on the agent
            command = [BUILD / "yoke", "why", "--config", desk.config_file]
            here, there = (statistics.median(spawn(host, 3, ("exit", command))[0].ms) for host in (desk.host, laptop))
        say("site-check", nodes=count, s=here / 1000, no_agent_s=there / 1000, wanted_s=10)
