"""What the control server keeps through a wrong clock or a damaged database, and reading a long log."""

import contextlib
import datetime
import json
import os
import pathlib
import shutil
import sqlite3
import time

import agent
from case import equal, exits, refused, true
from clock import Clock
from control import Control
from lab import Lab, wait_for

DAY_S = 86400
BACKUP_S = 6 * 3600  # between two automatic copies
YEARS_S = 5 * 365 * DAY_S
ROWS = 2500  # more than two answers


def start(control: Control, env: dict[str, str] | None = None) -> Control:
    """With one known device, the server answers without first listening for nodes."""
    if not control.database.exists():
        control.start(env)
        wait_for("the database", control.database.exists)
        control.process.end()
        with contextlib.closing(sqlite3.connect(control.database)) as database, database:
            database.execute(
                "INSERT INTO records VALUES ('devices', 'tv', ?)",
                [json.dumps({"role": "consumer", "kind": "hdmi", "name": "TV"})],
            )
    return control.start(env)


def notes(control: Control) -> dict[str, str]:
    return {note["what"]: note["text"] for note in control.call("GET", "/state")["notes"]}


def rooms(control: Control) -> list[str]:
    return [room["name"] for room in control.call("GET", "/state")["rooms"]]


def logged(control: Control, query: str = "") -> list[str]:
    return [row["text"].split()[1].rstrip(":") for row in control.call("GET", f"/log?problems=false&{query}")["rows"]]


def backup(control: Control, number: int) -> pathlib.Path:
    return control.folder / f"control.db.backup-{number}"


def test_the_log_expires_with_time_and_not_with_a_jump_of_the_clock(lab: Lab) -> None:
    clock = Clock(lab, "office")
    control = start(Control(lab.host("office")), clock.env)
    control.call("PUT", "/rooms/first")
    control.process.end()
    clock.put(YEARS_S)
    control.start(clock.env).call("PUT", "/rooms/ahead")
    true("clock has jumped forward by 1825 days" in notes(control)["clock-jump"], "the note")
    clock.set(-YEARS_S)
    wait_for("the note", lambda: "jumped back" in notes(control)["clock-jump"])
    control.call("PUT", "/rooms/behind")
    clock.set(0)
    wait_for("the note ends", lambda: not notes(control))
    clock.leap(89 * DAY_S)
    control.call("PUT", "/rooms/last")
    equal(logged(control), ["last", "behind", "ahead", "first"], "after 89 days")
    clock.leap(2 * DAY_S)
    control.call("PUT", "/rooms/later")
    equal(logged(control), ["later", "last", "ahead"], "after 91 days")


def test_backups_rotate_and_damage_names_the_newest_intact_one(lab: Lab) -> None:
    clock, control = Clock(lab, "office"), Control(lab.host("office"))
    for name in "abcdef":
        start(control, clock.env).call("PUT", f"/rooms/{name}")
        clock.leap(BACKUP_S)
        control.process.end()
    kept = [backup(control, number).read_bytes() for number in range(1, 6)]
    equal(rooms(control.start(clock.env)), list("abcdef"), "rooms")
    control.process.end()
    equal([path.read_bytes() for path in sorted(control.folder.glob("*.backup-*"))], kept, "a restart rotates nothing")
    backup(control, 1).write_bytes(kept[0][:5000])
    for content, cause in (
        (b"", "empty"),
        (b"S", "empty"),
        (kept[0][:8192], "damaged"),
        (bytes(len(kept[0])), "damaged"),
    ):
        control.database.write_bytes(content)
        control.start().process.wait_log(f"restore the backup {backup(control, 2)} (from 2")
        true(cause in control.process.log(), control.process.log())
        control.process.end()
        refused(control.yoke("control", "--config", control.config_file, "--backup", lab.agent_dir / "copy"), 78, cause)
        equal((control.database.read_bytes(), backup(control, 2).read_bytes()), (content, kept[1]), "the files")
    shutil.copy(backup(control, 2), control.database)
    equal((rooms(control.start(clock.env)), notes(control)), (list("abcde"), {}), "after the restore")
    control.process.end()
    control.database.unlink()
    control.start().process.wait_log(f"restore the backup {control.database}.previous-1")
    shutil.copy(f"{control.database}.previous-1", control.folder / "previous")
    control.process.end()
    (control.folder / "previous").replace(control.database)
    equal(rooms(control.start()), list("abcde"), "the backup of a missing database")


def test_restarts_and_crashes_write_no_more_than_four_backups_a_day(lab: Lab) -> None:
    clock, control = Clock(lab, "office"), Control(lab.host("office"))
    for hour in range(0, 24, 2):
        start(control, clock.env).call("PUT", f"/rooms/{hour}")
        control.process.kill() if hour % 6 else control.process.end()
        clock.leap(2 * 3600)
    # The first copy after each start rotates, so none has replaced another.
    equal([path.name[-1] for path in sorted(control.folder.glob("*.backup-*"))], list("1234"), "the backups")

    newest = backup(control, 1).read_bytes()
    partial = control.folder / "control.db.backup-partial"
    partial.write_bytes(newest[:5000])
    os.utime(partial, (time.time() + clock.wall_s,) * 2)
    start(control, clock.env).call("PUT", "/rooms/later")
    control.process.end()
    equal(backup(control, 1).read_bytes(), newest, "a copy that was just interrupted is not repeated")


def test_a_failed_backup_is_reported_and_retried(lab: Lab) -> None:
    clock = Clock(lab, "office")
    control = start(Control(lab.host("office")), clock.env)
    blocker = control.folder / "control.db.backup-partial"
    blocker.mkdir()
    control.call("PUT", "/rooms/a")

    def is_reported_an_hour_later() -> bool:
        clock.leap(3600)
        return "backup" in notes(control)

    wait_for("the failure", is_reported_an_hour_later)
    blocker.rmdir()
    wait_for("the retry", lambda: not is_reported_an_hour_later())
    control.process.kill()
    shutil.copy(backup(control, 1), control.database)
    equal(rooms(control.start()), ["a"], "the backup")


def test_a_long_log_is_searched_and_printed_in_full(lab: Lab) -> None:
    control = start(Control(lab.host("office")))
    first_s = int(time.time()) - ROWS
    equal(logged(control), [], "a new log")
    rows = [
        {
            "request": 1 + i,
            "time": first_s + i,
            "account": "root",
            "what": "edit",
            "lines": [],
            "text": f"room {'Rare' if i == 3 else i}: place",
        }
        for i in range(ROWS)
    ]
    with contextlib.closing(sqlite3.connect(control.database, timeout=60)) as database, database:
        database.executemany(
            "INSERT INTO log (request, time, account, value) VALUES (?, ?, 'root', ?)",
            [(row["request"], row["time"], json.dumps(row)) for row in rows],
        )
    found, before = [], ROWS + 1
    while before:
        page = control.call("GET", f"/log?q=RARE+room&before={before}")
        found, before = found + page["rows"], page["before"]
    equal([row["request"] for row in found], [4], "the search")
    lines = exits(control.yoke("log", "--since", "2h"), 0, "--since").out.splitlines()
    # On a slow host, the server meanwhile logs that its known device is offline.
    lines = [line for line in lines if " root" in line]
    equal((len(lines), "Rare" in lines[3]), (ROWS, True), "all rows, oldest first")
    since = datetime.datetime.fromtimestamp(first_s + 10, datetime.timezone(datetime.timedelta(hours=5.5)))
    answer = json.loads(control.yoke("log", "--json", "--since", f" {since.isoformat()} ").out)
    requests = [row["request"] for row in answer["rows"] if row["what"] != "problem"]
    equal((requests, answer["before"]), (list(range(ROWS, 10, -1)), None), "--json")
    equal(logged(control, f"since={since.isoformat()}&before=13"), ["11", "10"], "since in the API")
    equal(len(json.loads(control.yoke("log", "--json").out)["rows"]), 20, "without --since")
    refused(control.yoke("log", "--since", "2026-02-30"), 64, "not a valid time")


def test_a_wrong_clock_costs_no_certificate_authority(lab: Lab) -> None:
    host, clock = lab.host("office"), Clock(lab, "office")
    control = Control(
        host,
        http={
            "listen": f"{host.address}:9755",
            "certificate": str(lab.dir / "page.crt"),
            "key": str(lab.dir / "page.key"),
        },
    )

    def make(ahead_s: int, status: int) -> str:
        clock.put(ahead_s)
        result = host.call(
            [agent.YOKE, "control", "--config", control.config_file, "--make-certificate"], env=clock.env
        )
        equal(result.returncode, status, f"the exit status at {ahead_s} s: {result.stderr}")
        return str(result.stdout + result.stderr)

    make(0, 0)
    authority = (lab.dir / "authority.crt").read_bytes()
    true("before this program was built" in make(-4 * YEARS_S, 75), "a clock that is behind")
    true("If that date is wrong" in make(4 * YEARS_S, 0), "a clock that is ahead")
    equal([path.read_bytes() for path in lab.dir.glob("authority.crt.*")], [authority], "the previous authority")
    control.start().process.wait_log("only becomes valid")
    true("clock reads" in control.process.log() and "--renew-certificate" in control.process.log(), "both remedies")
    control.process.end()
    make(0, 0)
    equal(
        host.call(["openssl", "verify", "-CAfile", lab.dir / "authority.crt", lab.dir / "page.crt"]).returncode,
        0,
        "valid now",
    )
