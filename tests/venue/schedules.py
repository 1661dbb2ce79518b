"""Schedules with the real server, its database and the system's time zones."""

import datetime
import math
import shutil
import sqlite3
import time
import zoneinfo

import agent
import case
from case import equal, exits, true
from clock import Clock
from control import Control, many_screens
from lab import ROOT, Lab, wait_for

ZONE = "Asia/Kathmandu"  # 5:45 ahead of UTC
HOUR_S = 3600


def local(unix_s: float) -> str:
    return datetime.datetime.fromtimestamp(unix_s, zoneinfo.ZoneInfo(ZONE)).strftime("%Y-%m-%d %H:%M")


def open_venue(lab: Lab, clock: Clock) -> tuple[Control, list[agent.Agent]]:
    """The screens tv-1 to tv-3, and the presets Open and Close for them."""
    control = Control(lab.host("office"), site={"time_zone": ZONE}).start(clock.env)
    screens = many_screens(lab.host("wall"), 3)
    for name in ("sat", "news"):
        case.encoder(lab, name, control.host, media={"of": name}, start=False).start(wait=False)
    control.wait_heard("sat", "news", *(screen.id for screen in screens))
    for name, source, volume in (("Open", "sat", 40), ("Close", "news", 0)):
        control.call(
            "PUT", f"/salvos/{name}", {"lines": [{"screen": "*", "source": source, "set": {"volume": volume}}]}
        )
    return control, screens


def add(control: Control, name: str, preset: str, unix_s: float) -> None:
    date, time_of_day = local(unix_s).split()
    made = control.yoke("schedule", name, "--preset", preset, "--on", date, "--at", time_of_day)
    exits(made, 0, f"yoke schedule {name}")
    true(f"next: {date} {time_of_day} ({ZONE})" in made.out, made)


def wait_result(control: Control, name: str) -> str:
    def result() -> str | None:
        last = control.call("GET", f"/schedules/{name}")["last"]
        return f"{last['result']}: {last['text']}" if last and last["result"] != "running" else None

    return str(wait_for(f"the run of {name}", result, 60))


def restart(control: Control, clock: Clock, ahead_s: float) -> None:
    exits_cleanly(control)
    clock.put(ahead_s)
    control.start(clock.env)


def exits_cleanly(control: Control) -> None:
    equal(control.process.end(), 0, "the server's exit status")


def runs(control: Control) -> list[str]:
    return [row["schedule"] for row in reversed(control.call("GET", "/log")["rows"]) if "schedule" in row]


def test_a_schedule_runs_once_at_its_local_time_and_is_in_the_backup(lab: Lab) -> None:
    clock = Clock(lab, "office")
    control, screens = open_venue(lab, clock)
    due = math.ceil((time.time() + 10) / 60) * 60
    add(control, "opening", "Open", due)
    clock.set(min(due - time.time() - 4, 50))  # too little for the nodes to disagree
    equal(wait_result(control, "opening"), "ok: 3 of 3 screens", "the result")
    true(control.call("GET", "/schedules/opening")["last"]["time"] >= due, "it was not early")
    equal([screen.saved()["pairing"]["producer"] for screen in screens], ["sat"] * 3, "the screens")
    true(f"last: {local(due)}, ok: 3 of 3 screens" in control.yoke("schedule").out, "the list")
    true("preset Open (schedule opening)" in control.yoke("log").out, "the log")
    found = control.yoke("log", "--search", "schedule opening").out
    true("preset Open (schedule opening)" in found and "preset Close" not in found, found)

    copy = control.folder / "copy.db"
    exits(control.yoke("control", "--config", control.config_file, "--backup", copy), 0, "the backup")
    exits_cleanly(control)
    copy.replace(control.database)
    control.start(clock.env).wait_heard("tv-1")
    equal(wait_result(control, "opening"), "ok: 3 of 3 screens", "the result in the backup")
    equal(
        (control.call("GET", "/schedules/opening")["next"], runs(control)),
        (None, ["opening"]),
        "nothing is left to run",
    )

    later = due + 5 * HOUR_S
    add(control, "closing", "Close", later)
    add(control, "matinee", "Open", later)
    for words, text in (
        (["matinee"], "warning: schedules closing and matinee set"),
        (["closing", "--delay", "20", "--screen", "tv-2"], f"closing: {local(later + 1200)} on 1 screen, delayed from"),
        (["matinee", "--skip"], "skipped the run of schedule matinee"),
        (["closing"], f"this time: {local(later + 1200)} on 1 screen"),
        (["closing", "--restore"], f"closing: {local(later)} on 3 screens\n"),
        (["--next"], f"matinee: {local(later)} on 3 screens, skipped by root"),
    ):
        result = control.yoke("schedule", *words)
        true(text in result.out, result)
    true("root: delayed the run of schedule closing" in control.yoke("log", "--search", "closing").out, "the log")


def test_an_outage_is_caught_up_except_where_pair_or_set_was_used(lab: Lab) -> None:
    clock = Clock(lab, "office")
    control, screens = open_venue(lab, clock)
    restart(control, clock, -20 * HOUR_S)
    for name, preset, hours in (("early", "Open", 13), ("opening", "Open", 1), ("closing", "Close", 9)):
        add(control, name, preset, time.time() - hours * HOUR_S)
    exits_cleanly(control)
    exits(screens[0].yoke("pair", "tv-1", "news", "--timeout", "60"), 0, "yoke pair")
    exits(screens[0].yoke("set", "tv-2", "volume=7", "--timeout", "60"), 0, "yoke set")
    clock.put(0)
    control.start(clock.env)
    equal(wait_result(control, "opening"), "partial: 1 of 3 screens; 2 changed since", "the result")
    true(wait_result(control, "early").startswith("missed: 1 run was more than 12 h late"), "beyond the window")
    equal(runs(control), ["early", "closing", "opening"], "the log")
    devices = control.devices()
    equal(
        [(devices[screen.id]["shows"], devices[screen.id]["settings"]) for screen in screens],
        [("news", {}), (None, {"volume": 7}), ("sat", {"volume": 40})],
        "the screens",
    )


def test_the_command_edits_schedules_in_a_database_of_release_0_1_0(lab: Lab) -> None:
    control = Control(lab.host("office"))
    shutil.copy(ROOT / "tests/upgrade/releases/9424c83/files/var/lib/yoke-control/control.db", control.database)
    with sqlite3.connect(control.database) as database:
        presets = [key for (key,) in database.execute("SELECT key FROM records WHERE kind = 'salvos'")]
    control.start()
    equal(sorted(one["name"] for one in control.call("GET", "/state")["salvos"]), sorted(presets), "its presets")
    true(control.yoke("schedule").out.startswith("no schedules"), "at first")
    made = control.yoke(
        "schedule", "late/night", "--preset", presets[0], "--on", "Fri-Mon, wed", "--at", "23:00,1:30", "--json"
    ).json()[0]
    equal((made["days"], made["times"]), (["mon", "wed", "fri", "sat", "sun"], ["01:30", "23:00"]), "days and times")
    date = local(time.time() + 30 * 86400)[:10]
    for words, status, text in (
        (["late/night", "--on", "daily", "--rename", "night"], 0, "daily at 01:30, 23:00, as root"),
        (
            ["night", "--night-until", "6:00", "--except", "2030-05-01, 2030-12-24..2030-12-26"],
            0,
            "night: times until 06:00 belong to the evening before\n    except: 2030-05-01\n"
            "    except: 2030-12-24..2030-12-26\n",
        ),
        (["night", "--night-until", "none", "--except", "none"], 0, "as root\n    next:"),
        (["night", "--except", "24.12."], 1, "not a valid date or range"),
        (["night", "--exception", date, "--skip"], 1, "name: a new exception date needs one"),
        (
            ["night", "--exception", date, "--at", "17:00", "--name", "Party"],
            0,
            f"{date}: Party\n    night: at 17:00\n",
        ),
        (["night", "--exception", date, "--skip"], 0, f"{date}: Party\n    night: skipped\n"),
        (
            ["night", "--exception", date, "--restore"],
            0,
            f"{date}: no exception\n    night: at 23:00, 01:30, as usual\n",
        ),
        (["--exception", date, "--remove"], 1, "is not an exception date"),
        (["night", "--exception", date, "--remove"], 64, "invalid combination"),
        (["night", "--delay", "1h"], 64, "not a number of minutes"),
        (["night", "--skip", "--at", "10:00"], 64, "invalid combination"),
        (["night", "--disable"], 0, "next: none (disabled)"),
        (["night", "--at", "7pm"], 1, '"7pm" is not a 24-hour time'),
        (["night", "--on", "31/12/2030"], 1, "expected YYYY-MM-DD"),
        (["night", "--on", "mon-fry"], 64, '"mon-fry" is not a valid list of days'),
        (["night", "--enable", "--disable"], 64, "invalid combination"),
        (["--at", "10:00"], 64, "invalid combination"),
        (["nigth", "--remove"], 1, "did you mean night?"),
        (["night", "--remove"], 0, "night: removed"),
    ):
        result = control.yoke("schedule", *words)
        exits(result, status, " ".join(words))
        true(text in result.out + result.err, result)
