"""Starts the programs of the last release, or of the one that YOKE_RELEASE names."""

import os

import agent
import history

RELEASE = os.environ.get("YOKE_RELEASE", history.LAST)


def released_yoke(lab):
    return history.unpack(history.COMMITS[RELEASE], lab.dir / RELEASE)


def start_with(program, node):
    current, agent.YOKE = agent.YOKE, program
    try:
        return node.start()
    finally:
        agent.YOKE = current
