"""Starts the programs of the last release, or of the one that YOKE_RELEASE names."""

import os

import agent
import history

RELEASE = os.environ.get("YOKE_RELEASE", history.LAST)


def released_yoke(lab, version=RELEASE):
    return history.unpack(history.COMMITS[version], lab.dir / version)


def start_with(program, node):
    current, agent.YOKE = agent.YOKE, program
    try:
        return node.start()
    finally:
        agent.YOKE = current
