"""A site that is just large enough for the control server to compute long answers in a child."""

import json
import os
import pathlib
import select
import signal

from crowd import Crowd
from lab import wait_for

SCREENS = [f"tv-{number}" for number in range(200)]
SOURCES = ["sat", "news"]
SCHEDULES = 13
DAYS = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"]
LIMIT_SOURCES = {"method": "PUT", "path": "/rooms/Bar", "body": {"sources": ["sat"]}}
CHECK = {"edits": [LIMIT_SOURCES] * 257}


def build(lab, call):
    """`call` is like that of a Control. Each preset shows "sat" on all screens but one."""
    crowd = Crowd(lab.host("crowd"))
    for node in SCREENS + SOURCES:
        crowd.add(node, "producer" if node in SOURCES else "consumer", node.upper())

    def has_all():
        state = call("GET", "/state")
        return sum(bool(one["number"]) for one in state["screens"] + state["sources"]) == len(crowd.nodes)

    wait_for("all devices have numbers", has_all)
    call("PUT", "/rooms/Bar", {"screens": SCREENS[:100]})
    for number in range(SCHEDULES):
        lines = [{"screen": screen, "source": SOURCES[at == 100 + number]} for at, screen in enumerate(SCREENS)]
        call("PUT", f"/salvos/p{number}", {"lines": lines})
        call(
            "PUT", f"/schedules/s{number}", {"salvo": f"p{number}", "days": DAYS, "times": ["03:33"], "enabled": False}
        )


def children(pid):
    return [int(one) for one in pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]


def status(pid):
    """Empty if there is no such process."""
    try:
        return dict(line.split(":\t", 1) for line in pathlib.Path(f"/proc/{pid}/status").read_text().splitlines())
    except (FileNotFoundError, ProcessLookupError):
        return {}


def freeze_check(pid, send):
    """Sends checks until it has stopped the child of one. Returns its connection and that child."""

    def attempt():
        connection = send("POST", "/impact", CHECK)

        def is_answered():
            return select.select([connection.sock], [], [], 0.001)[0]

        while not is_answered():
            for child in children(pid):
                facts = status(child)
                try:
                    if facts and int(facts["SigBlk"], 16) == 0:  # it has made its first steps
                        os.kill(child, signal.SIGSTOP)
                except ProcessLookupError:
                    continue
                if facts.get("State", "").startswith("T"):
                    return connection, child
        connection.close()
        return None

    return wait_for("a child that computes a check", attempt)


def answer(connection):
    response = connection.getresponse()
    return response.status, json.loads(response.read())
