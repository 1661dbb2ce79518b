"""How the control server's CPU time grows with the screens in a request, and what a full log costs to read."""

import argparse
import contextlib
import functools
import json
import sqlite3
import time
from collections.abc import Callable

import case
from control import Control, outcomes
from crowd import Crowd
from figures import Samples, say
from lab import Lab, wait_for

FEW, MANY = 60, 600
LOG_ROWS = 100_000
SOURCES = ("sat", "news")
CPUCLOCK_SCHED = 2


def cpu_ms(control: Control, work: Callable[[], object]) -> float:
    """Counts all threads, including those that have ended, as clock_getcpuclockid(3) does."""
    assert control.process is not None
    clock = ~control.process.pid << 3 | CPUCLOCK_SCHED
    before = time.clock_gettime(clock)
    work()
    return 1000 * (time.clock_gettime(clock) - before)


def open_site(lab: Lab, screens: int) -> Control:
    control, crowd = Control(lab.host("office")).start(), Crowd(lab.host("crowd"))
    for source in SOURCES:
        crowd.add(source, "producer", source.title())
    for number in range(screens):
        crowd.add(f"tv-{number}", "consumer", f"Café TV {number}")
    wait_for(
        "all have numbers",
        lambda: sum(bool(one["number"]) for one in control.devices().values()) == screens + len(SOURCES),
    )
    return control


def switch(control: Control, screens: list[str], source: str) -> None:
    """Returns when the log has every screen as active. Reading it from the file costs the server nothing."""
    request = control.call("POST", "/switch", {"screens": screens, "source": source, "timeout_ms": 60000})["request"]

    def is_logged() -> bool:
        with contextlib.closing(sqlite3.connect(control.database, timeout=60)) as database:
            rows = database.execute("SELECT value FROM log WHERE request = ?", [request]).fetchall()
        return any(set(outcomes(json.loads(row)).values()) == {"active"} for (row,) in rows)

    wait_for("all screens are active", is_logged)


def requests(control: Control, count: int, source: str) -> dict[str, Callable[[], object]]:
    ids, names = [f"tv-{i}" for i in range(count)], [f"café tv {i}" for i in range(count)]
    lines = [{"screen": name, "source": source.title()} for name in names]
    call = functools.partial(functools.partial, control.call)
    return {
        "check-ids": call("POST", "/switch", {"screens": ids, "source": source, "dry": True}),
        "check-names": call("POST", "/switch", {"lines": lines, "dry": True}),
        "switch": lambda: switch(control, names, source),
        "save-preset": call("PUT", "/salvos/all", {"lines": lines}),
        "check-preset": call("POST", "/salvos/all/run", {"dry": True}),
        "save-room": call("PUT", "/rooms/first", {"screens": names}),
        "move-to-room": call("PUT", "/rooms/second", {"screens": names}),
        "lock": call("PUT", "/locks", {"screens": names}),
        "identify": call("POST", "/identify", {"screens": names}),
    }


def measure(control: Control, count: int, rounds: int, samples: Samples, prefix: str) -> None:
    for number in range(rounds):
        for name, request in requests(control, count, SOURCES[number % 2]).items():
            samples.add({name: cpu_ms(control, request)}, prefix)
        control.call("DELETE", "/locks/*")
        control.call("DELETE", "/rooms/second")


def request_size(args: argparse.Namespace) -> None:
    """The smaller request runs on the large site, and on a site of its own size."""
    samples = Samples()
    for site, counts in ((FEW, (FEW,)), (MANY, (FEW, MANY))):
        with Lab() as lab:
            control = open_site(lab, site)
            for count in counts:
                measure(control, count, args.rounds, samples, f"{count}/{site} ")
            names = list(requests(control, 0, ""))
    for name in names:
        many = f"{MANY}/{MANY} {name}"
        say(
            "control-size",
            request=name,
            ms_600=samples.median(many),
            times_60=samples.ratio(many, f"{FEW}/{MANY} {name}"),
            times_60_small_site=samples.ratio(many, f"{FEW}/{FEW} {name}"),
            wanted=15,
        )


def log_entry(args: argparse.Namespace) -> None:
    """How much the database grows with each switch. The first half also fills other tables."""
    switches = 50 if args.quick else 200
    for count in (1, 10, 40):
        with Lab() as lab:
            control, sizes = open_site(lab, count), []
            for _ in range(2):
                for number in range(switches):
                    switch(control, [f"tv-{i}" for i in range(count)], SOURCES[number % 2])
                sizes.append(control.database.stat().st_size)
        say("control-log-entry", screens=count, bytes=(sizes[1] - sizes[0]) // switches)


def fill_log(control: Control) -> None:
    """Copies a real row of two screens. The oldest row gets a rare word."""
    control.switch(["tv-0", "tv-1"], SOURCES[0])
    row = wait_for("the row", lambda: control.call("GET", "/log")["rows"])[0]
    with contextlib.closing(sqlite3.connect(control.database, timeout=60)) as database, database:
        database.executemany(
            "INSERT INTO log (request, time, account, value) VALUES (?, ?, 'root', ?)",
            (
                (
                    i,
                    row["time"],
                    json.dumps(row | {"request": i, "panel": "rare" if i == 1 else None}, separators=(",", ":")),
                )
                for i in range(1, LOG_ROWS)
            ),
        )


def log_size(args: argparse.Namespace) -> None:
    samples = Samples()
    with Lab() as lab:
        control = open_site(lab, 2)
        fill_log(control)

        def search() -> None:
            pages = [control.call("GET", "/log?q=rare")]
            while pages[-1]["before"]:
                pages.append(control.call("GET", f"/log?q=rare&before={pages[-1]['before']}"))
            case.equal(sum(len(page["rows"]) for page in pages), 1, "rows found")
            samples.add({"bytes": len(json.dumps(pages))})

        def export() -> None:
            case.equal(control.yoke("log", "--since", "1d").out.count(": switch\n"), LOG_ROWS, "rows printed")

        for _ in range(min(args.rounds, 3)):
            samples.add({"search": cpu_ms(control, search), "export": cpu_ms(control, export)})
    say(
        "control-log",
        rows=LOG_ROWS,
        search_ms=samples.median("search"),
        search_bytes=samples.median("bytes"),
        export_ms=samples.median("export"),
        search_of_export=samples.ratio("search", "export"),
    )
