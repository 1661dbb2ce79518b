"""An admin brings back a box whose clock was ahead."""

import json
import time

from box_host import BoxHost
from lab import Lab, wait_for
from venue import Venue


def test_the_button_names_the_boxes_and_recommissions(lab: Lab) -> None:
    venue, box = Venue(lab, {}, []), BoxHost(lab, "bar").boot()
    venue.control.call("POST", "/boxes", {"code": box.code, "name": "Bar", "address": box.host.address})
    box.cut_power()
    state = box.box.state / f"{box.id}.json"
    state.write_text(json.dumps({**json.loads(state.read_text()), "seq": time.time_ns() + 36000 * 10**9}))
    box.boot()
    wait_for(
        "the server has noticed",
        lambda: any(note["what"] == "box-clock" for note in venue.control.call("GET", "/state")["notes"]),
    )
    with venue.page("admin") as admin:
        admin.wait_text("#bars", "The clock of Bar is or was over an hour ahead")
        admin.press("Use this device's time")
        admin.wait_text("dialog", "Bar Its clock was ahead")
        admin.audit("the dialog")
        admin.press("Set the time")
        wait_for("Bar is back", lambda: venue.control.call("GET", "/state")["screens"][0]["look"] != "unreached")
