"""How long an edit holds up the control server of a large site, relative to one GET /state."""

import argparse
import contextlib
import datetime
import itertools
import pathlib
import re
import select
import statistics
import struct
import threading
import time
from collections.abc import Callable
from http import HTTPStatus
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
TIMES_OF_DAY = 8  # that the schedules share
USUAL_SWITCHES = 40
SAMPLE_PAUSE_S = 0.1
TURN = struct.Struct("q")
STATE = ("GET", "/state", None)
WEEK = ("GET", "/week", None)
REMOVAL = {"number": None}

Request = tuple[str, str, Any]


class Site:
    """Each preset has a schedule. Half of them name every screen; the others have a line for each room, or `*`.

    The schedules share a few times of day. Only rooms and patterns reach the screen "spare". A page is open."""

    def __init__(self, lab: Lab, divisor: int) -> None:
        office = lab.host("office")
        self.switches = itertools.count()
        self.opened = datetime.datetime.now(datetime.UTC)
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
        due = self.opened + datetime.timedelta(minutes=150 + 60 * (number // 4 % TIMES_OF_DAY))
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

    def outdate_plans(self) -> None:
        self.control.call("PUT", "/screens/tv-6", {"name": f"Screen {time.monotonic_ns()}"})
        self.control.call("GET", "/screens/tv-6")  # so that the edit's own turn has ended

    def measure(self, name: str, requests: list[Request], follows_edit: bool = False) -> None:
        """Each request is compared with reads just before it, because a virtual machine's speed drifts."""
        pairs = []
        for request in requests:
            state_ms = statistics.median(self.longest_turn_ms(STATE, False) for _ in range(STATE_READS))
            if follows_edit:
                self.outdate_plans()
            pairs.append((self.longest_turn_ms(request, True), state_ms))
        say(
            f"edit-{name}",
            screens=len(self.screens) + 1,
            turn_ms=statistics.median(turn_ms for turn_ms, _ in pairs),
            states=statistics.median(turn_ms / state_ms for turn_ms, state_ms in pairs),
        )

    def switch_ms(self) -> float:
        source = self.sources[next(self.switches) % 2]
        began = time.monotonic()
        self.control.switch(["tv-7"], source)
        return (time.monotonic() - began) * 1000

    def during(self, request: Request, sample: Callable[[], float]) -> list[float]:
        """Takes samples until the request is answered."""
        connection = self.control.send(*request)
        samples = [sample()]
        while not select.select([connection.sock], [], [], SAMPLE_PAUSE_S)[0]:
            samples.append(sample())
        assert connection.getresponse().status == HTTPStatus.OK
        return samples

    def memory_mib(self) -> float:
        """Of the server and its child together. Shared pages count once."""
        assert self.control.process is not None
        pid, kib = self.control.process.pid, 0
        for one in (pid, *pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split()):
            with contextlib.suppress(OSError):  # the child has just ended
                rollup = pathlib.Path(f"/proc/{one}/smaps_rollup").read_text()
                kib += sum(map(int, re.findall(r"^Pss: +(\d+)", rollup, re.MULTILINE)))
        return kib / 1024

    def measure_beside(self, name: str, request: Request, rounds: int) -> None:
        """Switches with and without the request take turns, for the same reason."""
        usual, beside = [], []
        for _ in range(rounds):
            for _ in range(USUAL_SWITCHES):
                time.sleep(SAMPLE_PAUSE_S)
                usual.append(self.switch_ms())
            beside += self.during(request, self.switch_ms)
        self.wait_until_quiet()
        say(
            f"edit-{name}",
            screens=len(self.screens) + 1,
            switch_ms=statistics.median(beside),
            usual_switches=statistics.median(beside) / statistics.median(usual),
            usual_mib=self.memory_mib(),
            peak_mib=max(self.during(request, self.memory_mib)),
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
        "check-rename-source": check("PUT", "/sources/src-4", {"name": "Racing"}),
        "check-remove-room": check("DELETE", "/rooms/r3", {}),
        "check-new-room": check("PUT", "/rooms/Terrace", {"screens": []}),
    }


def repeatable() -> dict[str, Callable[[int], Request]]:
    """By the number of the round."""
    return {
        "note": lambda n: ("PUT", "/sources/src-3", {"note": f"Match {n}"}),
        "link": lambda _: ("PUT", "/accounts/manager", {"token": True}),
        "order-sources": lambda n: ("PUT", "/sources/src-3", {"place": n}),
        "order-rooms": lambda n: ("PUT", "/rooms/r1", {"place": n}),
        "order-empty-room": lambda n: ("PUT", "/rooms/Empty", {"place": n}),
        "order-presets": lambda n: ("PUT", "/salvos/p1", {"place": n}),
    }


def after_an_edit() -> dict[str, Request]:
    return {
        "week": WEEK,
        "state": STATE,
        "schedules": ("GET", "/schedules", None),
        "lock-check": ("PUT", "/locks", {"screens": ["tv-3"], "minutes": 1440, "dry": True}),
    }


def single(site: Site) -> dict[str, Request]:
    """In an order in which each can be made."""
    wall = {"layout": "1x2", "screens": site.screens[4:6]}
    return {
        "move": ("PUT", "/rooms/r0", {"screens": [*site.rooms[0], site.screens[2]]}),
        "week": WEEK,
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
            for name, request in after_an_edit().items():
                site.measure(f"{name}-after-edit", [request] * rounds, follows_edit=True)
            site.add_staff()
            site.measure_beside("beside-check", checks(site)["check-room-sources"], rounds)
            for name, request in checks(site).items():
                site.measure(f"{name}-staff", [request])
            for name, request in single(site).items():
                site.measure(name, [request])
