"""The site's time zone."""

import os
import pathlib
import re
import shutil
import subprocess
import time

import agent
import case
import manual
from case import equal, true
from control import Control
from lab import TOOL_LIMIT_S, Lab, environment


def test_an_unknown_zone_is_reported_and_the_server_runs(lab: Lab) -> None:
    if not pathlib.Path("/usr/share/zoneinfo/tzdata.zi").exists():
        raise case.Skip("tzdata is not installed")
    control = Control(lab.host("office"), site={"time_zone": "Europe/Lisboa"}).start()
    notes = [note["text"] for note in control.call("GET", "/state")["notes"] if note["what"] == "time-zone"]
    equal(len(notes), 1, "notes about the time zone")
    true(notes[0].startswith("site.time_zone: ") and notes[0].endswith('did you mean "Europe/Lisbon"?'), notes[0])
    control.process.wait_log("site.time_zone: unknown time zone")


def test_a_stored_zone_counts_at_once_and_after_a_restart(lab: Lab) -> None:
    control = Control(lab.host("office")).start({"TZ": "Asia/Dubai"})
    control.call("PUT", "/salvos/Close", {"lines": [{"screen": "*", "source": None}]})
    control.call(
        "PUT",
        "/schedules/closing",
        {"salvo": "Close", "date": f"{time.gmtime().tm_year + 2}-01-15", "times": ["12:00"]},
    )

    def next_run() -> str:
        return time.strftime("%H:%M", time.gmtime(control.call("GET", "/schedules/closing")["next"]))

    equal(next_run(), "08:00", "the run in the host's zone, in UTC")
    # Chromium calls this zone by its old name. Pacific/Wallis is among the last in the database.
    for zone, utc in (("Asia/Calcutta", "06:30"), ("Pacific/Wallis", "00:00"), ("Asia/Tokyo", "03:00")):
        equal(control.call("PUT", "/site", {"time_zone": zone})["schedule_time_zone"], zone, "the answer")
        equal(next_run(), utc, f"the run in {zone}")
    control.process.end()
    control.start({"TZ": "Asia/Dubai"})
    equal(next_run(), "03:00", "the run after a restart")
    control.call("PUT", "/site", {"time_zone": None})
    equal(next_run(), "08:00", "the run in the host's zone again")


def test_the_last_hosts_zone_applies_while_a_host_has_utc(lab: Lab) -> None:
    control = Control(lab.host("office"))

    def zone_on(host_zone: str) -> str:
        if control.process is not None:
            control.process.end()
        site = control.start({"TZ": host_zone}).call("GET", "/state")["site"]
        equal(site["time_zone"], None, "the setting")
        return site["schedule_time_zone"]

    for host_zone, wanted in (
        ("America/Chicago", "America/Chicago"),
        ("UTC", "America/Chicago"),
        ("Etc/UTC", "America/Chicago"),
        ("Atlantic/Reykjavik", "Atlantic/Reykjavik"),  # with the rules of UTC
        ("UTC", "UTC"),
        ("CST6CDT,M3.2.0,M11.1.0", "CST6CDT,M3.2.0,M11.1.0"),
        ("UTC", "CST6CDT,M3.2.0,M11.1.0"),
        ("-06:00", "-06:00"),
        ("UTC", "-06:00"),
        ("Asia/Dubai", "Asia/Dubai"),
        ("Asia/Tokyo", "Asia/Tokyo"),
        ("UTC", "Asia/Tokyo"),
    ):
        equal(zone_on(host_zone), wanted, f"the zone on a host with {host_zone}")
    control.process.wait_log("schedules keep the time zone Asia/Tokyo")
    control.call("PUT", "/salvos/Close", {"lines": [{"screen": "*", "source": None}]})
    schedule = {"salvo": "Close", "date": f"{time.gmtime().tm_year + 2}-01-15", "times": ["12:00"]}
    equal(time.gmtime(control.call("PUT", "/schedules/closing", schedule)["next"]).tm_hour, 3, "the run, in UTC")
    equal(control.call("PUT", "/site", {"time_zone": "UTC"})["schedule_time_zone"], "UTC", "a choice")
    equal(control.call("PUT", "/site", {"time_zone": None})["schedule_time_zone"], "UTC", "the host's again")


def test_a_zone_file_that_the_new_host_lacks_is_not_taken_for_utc(lab: Lab) -> None:
    control, file = Control(lab.host("office")), lab.dir / "zone"
    shutil.copy("/usr/share/zoneinfo/Asia/Tokyo", file)
    control.start({"TZ": str(file)}).call("PUT", "/salvos/Close", {"lines": [{"screen": "*", "source": None}]})
    schedule = {"salvo": "Close", "days": ["sun"], "times": ["01:00"]}
    equal(time.gmtime(control.call("PUT", "/schedules/closing", schedule)["next"]).tm_hour, 16, "the run, in UTC")
    control.process.end()
    file.unlink()
    schedule = control.start({"TZ": "UTC"}).call("GET", "/schedules/closing")
    true(f"unknown time zone {file}" in schedule["problem"], schedule)
    control.process.wait_log("the former host's zone: unknown time zone")


def test_an_unknown_tz_plans_no_run_and_keeps_the_saved_zone(lab: Lab) -> None:
    control = Control(lab.host("office")).start({"TZ": "Asia/Tokyo"})
    control.call("PUT", "/salvos/Close", {"lines": [{"screen": "*", "source": None}]})
    date = f"{time.gmtime().tm_year + 2}-01-15"
    control.call("PUT", "/schedules/closing", {"salvo": "Close", "date": date, "times": ["12:00"]})

    def restart(tz: str) -> None:
        control.process.end()
        control.start({"TZ": tz})

    def notes() -> list[str]:
        return [note["text"] for note in control.call("GET", "/state")["notes"] if note["what"] == "time-zone"]

    for tz, advice in (
        ("America/Chicgo", 'did you mean "America/Chicago"?'),
        ("America/Chicago\r", 'did you mean "America/Chicago"?'),
        ("CST", 'such as "Europe/London"'),
        ("UTC-6", 'such as "Europe/London"'),
    ):
        restart(tz)
        control.process.wait_log("TZ: unknown time zone")
        (note,) = notes()
        true(note.endswith(advice), note)
        schedule = control.call("GET", "/schedules/closing")
        equal(schedule["next"], None, f"the run with {tz!r}")
        equal(control.call("GET", "/state")["upcoming"]["runs"], [], "the next runs")
        true("or the server's TZ" in schedule["problem"], schedule["problem"])
    restart("Z\udcfcrich")  # in Latin-1
    true("unknown time zone" in control.call("GET", "/schedules/closing")["problem"], "a name that is not UTF-8")
    restart("UTC")
    equal(time.gmtime(control.call("GET", "/schedules/closing")["next"]).tm_hour, 3, "the run in the saved zone")

    restart("America/Chicgo")
    control.call("PUT", "/site", {"time_zone": "Asia/Dubai"})
    equal(time.gmtime(control.call("GET", "/schedules/closing")["next"]).tm_hour, 8, "the run in a chosen zone")
    equal(notes(), [], "the notes while a zone is chosen")
    control.call("PUT", "/site", {"time_zone": None})
    equal((control.call("GET", "/schedules/closing")["next"], len(notes())), (None, 1), "without that choice")
    restart("UTC")
    equal(control.call("GET", "/state")["site"]["schedule_time_zone"], "UTC", "the zone when none is saved")


def container_environment(heading: str) -> dict[str, str]:
    """What the first command of that section of the manual gives to the containers."""
    (block,) = manual.blocks("docs/install/containers.md", heading)
    ((name, value, path),) = re.findall(r"\Aecho (\w+)=(\S+) >(\S+)\n", block)
    equal(re.findall(r"env_file: (\S+)", manual.text("examples/container/compose.yaml")), [path], "the file")
    return {name: value}


def test_a_container_gets_its_zone_from_the_recipe(lab: Lab) -> None:
    control = Control(lab.host("office")).start({"TZ": "UTC"})
    control.call("PUT", "/salvos/Close", {"lines": [{"screen": "*", "source": None}]})
    date = f"{time.gmtime().tm_year + 2}-01-15"
    control.call("PUT", "/schedules/closing", {"salvo": "Close", "date": date, "times": ["01:00"]})
    for heading in ("Start the server", "Restore"):
        control.process.end()
        control.start(container_environment(heading))
        equal(
            control.call("GET", "/state")["site"]["schedule_time_zone"], "America/Chicago", f"the zone after {heading}"
        )
        due = time.gmtime(control.call("GET", "/schedules/closing")["next"])
        equal(time.strftime("%F %H:%M", due), f"{date} 07:00", "the run, in UTC")


def test_a_terminal_is_told_when_its_times_are_not_the_sites(lab: Lab) -> None:
    control = Control(lab.host("office")).start({"TZ": "UTC"})
    control.call("PUT", "/site", {"time_zone": "Asia/Calcutta"})

    def on_terminal(zone: str) -> tuple[str, str]:
        ours, theirs = os.openpty()
        with open(ours, "rb", buffering=0) as screen, open(theirs, "wb", buffering=0) as terminal:
            done = subprocess.run(
                control.host.inside([agent.YOKE, "log"]),
                stdout=subprocess.PIPE,
                stderr=terminal,
                text=True,
                check=True,
                env=environment({**agent.SANITIZER_ENV, "TZ": zone}),
                timeout=TOOL_LIMIT_S,
            )
            terminal.write(b"end\n")
            return done.stdout, b"".join(iter(screen.readline, b"end\r\n")).decode()

    out, hint = on_terminal("UTC")
    true(hint.endswith("run: export TZ=Asia/Kolkata\r\n"), hint)
    true(out.endswith("root: updated site settings: time zone (from UTC to Asia/Calcutta)\n"), out)
    equal(on_terminal("Asia/Colombo")[1], "", "in a zone with the same time")
    piped = agent.yoke(control.host, "log", env={"TZ": "UTC"})
    equal((piped.out, piped.err), (out, ""), "for a script")
