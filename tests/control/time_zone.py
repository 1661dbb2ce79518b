"""The site's time zone."""

import pathlib

import case
from case import equal, true
from control import Control
from lab import Lab


def test_an_unknown_zone_is_reported_and_the_server_runs(lab: Lab) -> None:
    if not pathlib.Path("/usr/share/zoneinfo/tzdata.zi").exists():
        raise case.Skip("tzdata is not installed")
    control = Control(lab.host("office"), site={"time_zone": "Europe/Lisboa"}).start()
    notes = [note["text"] for note in control.call("GET", "/state")["notes"] if note["what"] == "time-zone"]
    equal(len(notes), 1, "notes about the time zone")
    true(notes[0].startswith("site.time_zone: ") and notes[0].endswith('did you mean "Europe/Lisbon"?'), notes[0])
    control.process.wait_log("site.time_zone: unknown time zone")
