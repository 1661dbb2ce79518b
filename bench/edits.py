"""How long an edit holds up the control server of a large site, relative to one GET /state."""

import argparse
import datetime
import pathlib
import statistics
import struct
import threading
import time
from collections.abc import Callable
from typing import Any

from control import Control
from crowd import Crowd
from figures import say
from lab import Lab, preload, wait_for

SCREENS, SOURCES, ROOMS, PRESETS = 900, 100, 90, 256
DAYS = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"]
AFTERMATH_S = 1.5  # for the save, and for the events of an open page
QUIET_MS = 100  # of CPU time in AFTERMATH_S; the announcements alone take less
STATE_READS = 3
TURN = struct.Struct("q")
STATE = ("GET", "/state", None)
REMOVAL = {"number": None}

Request = tuple[str, str, Any]


class Site:
    """Each preset has a schedule. Half of them name every screen; the others have a line for each room, or `*`.

    Only rooms and patterns reach the screen "spare". A page is open."""

    def __init__(self, lab: Lab, divisor: int) -> None:
        office = lab.host("office")
        self.turns = office.root / "turns"
        self.turns.write_bytes(TURN.pack(0))
        self.control = Control(office, site={"time_zone": "UTC"})
        self.control.start({"LD_PRELOAD": preload("turns"), "YOKE_TEST_TURNS": str(self.turns)})
        self.screens = [f"tv-{n}" for n in range(SCREENS // divisor - 1)]
        self.sources = [f"src-{n}" for n in range(SOURCES // divisor)]
        crowd = Crowd(lab.host("crowd"))
        for node in (*self.screens, "spare", *self.sources):
            crowd.add(node, "producer" if node in self.sources else "consumer", node.upper(), can=["power", "tile"])
        wait_for("all have numbers", lambda: self.count_numbered() == len(crowd.nodes), 120)
        self.rooms = [self.screens[n :: ROOMS // divisor] for n in range(ROOMS // divisor)]
        self.rooms[-1].append("spare")
        for number, screens in enumerate(self.rooms):
            self.control.call("PUT", f"/rooms/r{number}", {"screens": screens})
        self.control.call("PUT", "/accounts/manager", {"role": "operator"})
        for number in range(round(PRESETS / divisor)):
            self.add_preset(number)
        for offline in (self.screens[1], "spare"):  # only those can be removed or replaced
            crowd.stop(offline)
        crowd.add("new", "consumer", "New", can=["power", "tile"])
        self.control.wait_heard("new")
        stream = self.control.send("GET", "/events").getresponse()
        threading.Thread(target=lambda: all(stream), daemon=True).start()

    def count_numbered(self) -> int:
        return sum(bool(one["number"]) for one in self.control.devices().values())

    def add_preset(self, number: int) -> None:
        kinds = (self.screens, [f"room:r{n}" for n in range(len(self.rooms))], self.screens, ["*"])
        lines = [
            {"screen": word, "source": self.sources[(number + n // 10) % len(self.sources)]}
            for n, word in enumerate(kinds[number % len(kinds)])
        ]
        due = datetime.datetime.now(datetime.UTC) + datetime.timedelta(minutes=150 + 5 * number)
        self.control.call("PUT", f"/salvos/p{number}", {"lines": lines})
        self.control.call(
            "PUT", f"/schedules/s{number}", {"salvo": f"p{number}", "days": DAYS, "times": [f"{due:%H:%M}"]}
        )

    def add_staff(self) -> None:
        self.control.offer(*self.sources)
        for number in range(len(self.rooms)):
            self.control.call("PUT", f"/accounts/staff-{number}", {"role": "staff", "rooms": [f"r{number}"]})

    def longest_turn_ms(self, request: Request, has_aftermath: bool) -> float:
        """The most CPU time between two polls of the event loop, during the call and the work that it leaves."""
        with self.turns.open("r+b") as turns:
            turns.write(TURN.pack(0))
        self.control.call(*request)
        if has_aftermath:
            self.wait_until_quiet()
        return int(TURN.unpack(self.turns.read_bytes())[0]) / 1e6

    def measure(self, name: str, requests: list[Request]) -> None:
        """Each request is compared with reads just before it, because a virtual machine's speed drifts."""
        pairs = []
        for request in requests:
            state_ms = statistics.median(self.longest_turn_ms(STATE, False) for _ in range(STATE_READS))
            pairs.append((self.longest_turn_ms(request, True), state_ms))
        say(
            f"edit-{name}",
            screens=len(self.screens) + 1,
            turn_ms=statistics.median(turn_ms for turn_ms, _ in pairs),
            states=statistics.median(turn_ms / state_ms for turn_ms, state_ms in pairs),
        )

    def wait_until_quiet(self) -> None:
        assert self.control.process is not None
        schedstat = pathlib.Path(f"/proc/{self.control.process.pid}/schedstat")
        busy_ms = float("inf")
        while busy_ms > QUIET_MS:
            began = cpu_ms(schedstat)
            time.sleep(AFTERMATH_S)
            busy_ms = cpu_ms(schedstat) - began


def cpu_ms(schedstat: pathlib.Path) -> float:
    return int(schedstat.read_text().split()[0]) / 1e6


def check(method: str, path: str, body: Any) -> Request:
    return "POST", "/impact", {"edits": [{"method": method, "path": path, "body": body}]}


def checks(site: Site) -> dict[str, Request]:
    named, moved = site.screens[1], {"screens": [*site.rooms[0], site.screens[2]]}
    return {
        "check-move": check("PUT", "/rooms/r0", moved),
        "check-remove": check("PUT", "/screens/spare", REMOVAL),
        "check-remove-named": check("PUT", f"/screens/{named}", REMOVAL),
        "check-replace-named": check("PUT", "/screens/new", {"replaces": named}),
        "check-room-sources": check("PUT", "/rooms/r0", {"sources": ["src-2"]}),
        "check-new-room": check("PUT", "/rooms/Terrace", {"screens": []}),
    }


def repeatable() -> dict[str, Callable[[int], Request]]:
    """By the number of the round."""
    return {
        "note": lambda n: ("PUT", "/sources/src-3", {"note": f"Match {n}"}),
        "link": lambda _: ("PUT", "/accounts/manager", {"token": True}),
        "order-sources": lambda n: ("PUT", "/sources/src-3", {"place": n}),
        "order-rooms": lambda n: ("PUT", "/rooms/r1", {"place": n}),
        "order-presets": lambda n: ("PUT", "/salvos/p1", {"place": n}),
    }


def single(site: Site) -> dict[str, Request]:
    """In an order in which each can be made."""
    wall = {"layout": "1x2", "screens": site.screens[4:6]}
    return {
        "move": ("PUT", "/rooms/r0", {"screens": [*site.rooms[0], site.screens[2]]}),
        "week-after-move": ("GET", "/week", None),
        "room-sources": ("PUT", "/rooms/r0", {"sources": ["src-2"]}),
        "rename-room": ("PUT", "/rooms/r1", {"name": "Terrace"}),
        "rename-screen": ("PUT", "/screens/tv-3", {"name": "Door"}),
        "rename-source": ("PUT", "/sources/src-4", {"name": "Racing"}),
        "number": ("PUT", "/screens/tv-3", {"number": 9000}),
        "replace": ("PUT", "/screens/new", {"replaces": site.screens[1]}),
        "remove": ("PUT", "/screens/spare", REMOVAL),
        "import": ("PUT", "/devices", {"devices": [{"id": "tv-3", "role": "screen", "room": "r2"}]}),
        "wall": ("PUT", "/walls/main", wall),
        "lock": ("PUT", "/locks", {"screens": ["tv-3"]}),
        "preset": ("PUT", "/salvos/p0", {"record": ["*"]}),
        "schedule": ("PUT", "/schedules/s0", {"enabled": False}),
        "skip": ("POST", "/schedules/s1/skip", {}),
        "account": ("PUT", "/accounts/staff", {"role": "staff", "rooms": ["r2"]}),
        "site": ("PUT", "/site", {"name": "Arena"}),
        "remove-room": ("DELETE", "/rooms/r3", None),
    }


def edits(args: argparse.Namespace) -> None:
    for divisor in (10,) if args.quick else (10, 1):
        with Lab() as lab:
            site = Site(lab, divisor)
            site.wait_until_quiet()
            rounds = min(args.rounds, 3)
            for name, numbered in repeatable().items():
                site.measure(name, [numbered(n) for n in range(rounds)])
            for name, request in checks(site).items():
                site.measure(name, [request] * rounds)
            site.add_staff()
            for name, request in checks(site).items():
                site.measure(f"{name}-staff", [request])
            for name, request in single(site).items():
                site.measure(name, [request])
