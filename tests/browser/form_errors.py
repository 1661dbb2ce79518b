"""An error names its field and leads to it, and the page claims no run or remedy that is not there."""

import datetime

from box_host import BoxHost
from box_sources import PROBLEM, SUBMIT, add, field
from case import equal, true
from continuing import wait_heirs
from engineer import write
from former_boxes import switch_off
from fresh_forms import add_node, adopt, look, new_box, plug_in
from lab import Lab
from venue import Person, Venue
from week_view import DAILY, fill

FOCUS_IS_IN = "return document.querySelector(arguments[0]).contains(document.activeElement)"


def expect_error(admin: Person, member: str, text: str) -> None:
    admin.press(SUBMIT)
    admin.wait_text(PROBLEM, text)
    true(admin.run(FOCUS_IS_IN, field(member)), f"the focus is in {member}")


def cancel(admin: Person) -> None:
    admin.keys("Escape")
    admin.wait("no dialog", lambda: admin.text("dialog") is None)


def open_close(admin: Person, deferred: str) -> str:
    """Opens the editor once the page knows of the deferral, and returns its facts."""
    admin.wait_text("#schedules", f"One run {deferred}")
    admin.press(".schedule-row > button")
    admin.wait_text(".schedule-facts", deferred.title())
    return admin.text(".schedule-facts")


def check_next_run(venue: Venue, admin: Person, time: datetime.datetime) -> None:
    admin.tab("schedules")
    venue.control.call("POST", "/schedules/Close/delay", {"minutes": 30})
    delayed = f"{time + datetime.timedelta(minutes=30):%H:%M}"
    facts = open_close(admin, "delayed")
    true("Next run" in facts and f"{time:%H:%M}" not in facts, facts)
    equal(admin.text(".beside-save"), "", "the first run")
    admin.does(SUBMIT, answer=f"{delayed}.")

    venue.control.call("POST", "/schedules/Close/skip", {})
    true("Next run" not in open_close(admin, "skipped"), "a run that is skipped on all screens is not the next")
    look(admin, "skipped-run")
    admin.does(SUBMIT, answer="Close: the next run is skipped.")

    venue.control.call("POST", "/schedules/Close/restore", {"screens": ["bar-tv-1"]})
    admin.wait("the restored run", lambda: admin.run("return model.upcoming.runs.length") == 2)
    true("Next run" in open_close(admin, "skipped"), "a run that is skipped on one screen is the next")
    admin.press("Add days without runs")
    fill(admin, "Not on", "2099-02-01")
    fill(admin, "Until (optional)", "2099-01-01")
    expect_error(admin, "except", "Not on: ")
    cancel(admin)


def check_names(venue: Venue, admin: Person) -> None:
    admin.tab("setup/rooms")
    admin.press("New room")
    fill(admin, "Name", "bar")
    expect_error(admin, "name", "The name Bar is already in use")
    cancel(admin)
    half = {"lines": [{"screen": "bar-tv-1", "source": "sky", "tile": [1, 2, 1, 1]}]}
    text = venue.control.call("PUT", "/salvos/Wall", half, 400)["text"]
    true("video wall with TV 1 has no screen" in text, text)


def test_a_deferred_run_and_the_errors_of_a_sites_forms(lab: Lab) -> None:
    venue = Venue(lab, {"Bar": ["TV 1", "TV 2"]}, ["Sky"], real=False)
    venue.put("salvos", "Close", lines=[{"screen": "room:Bar", "source": "sky"}])
    venue.put("schedules", "Close", salvo="Close", days=DAILY, times=["12:00"])
    noon = venue.control.call("GET", "/schedules/Close")
    in_two_hours = datetime.timedelta(seconds=datetime.datetime.now().timestamp() - noon["next"], hours=2)
    time = datetime.datetime.fromisoformat(noon["next_local"]) + in_two_hours
    venue.put("schedules", "Close", times=[f"{time:%H:%M}"])
    with venue.page("admin") as admin:
        check_next_run(venue, admin, time)
        check_names(venue, admin)


def check_box_forms(venue: Venue, admin: Person, box: BoxHost) -> None:
    admin.tab("devices")
    add(admin, "Desk")
    expect_error(admin, "computers", "Computers: choose at least one")
    cancel(admin)

    add_node(venue, box, type="desk", computers=["pc"])
    admin.tab(f"devices/{box.id}")
    admin.activate(".box-panel .toolbar > :nth-child(2)")
    admin.press(field("no_tv"))
    expect_error(admin, "no_tv", "This box has no TV: this box is a desk")
    cancel(admin)

    camera = {"type": "stream", "name": "Sky", "url": "rtsp://127.0.0.1:8554/sky", "tuner": "directv:no good"}
    refusal = venue.control.call("POST", f"/boxes/{box.id}/nodes", camera, 400)
    true(refusal["field"] == "tuner" and "is not an IPv4 address" in refusal["detail"], refusal)

    (box.host.root / "sys/bus/usb/devices/1-1/driver").symlink_to("../usbip-host")
    add(admin, "USB device")
    write(admin, field("name"), "Second")
    admin.press("Scanner (port 1-1)")
    expect_error(
        admin, "devices", "Devices to share: the device in 1-1 is already exported by Scan; choose another device"
    )
    cancel(admin)


def test_the_errors_of_a_boxs_forms_and_a_device_that_waits_after_a_replacement(lab: Lab) -> None:
    venue, old, spare = Venue(lab, {}, []), new_box(lab, "old"), new_box(lab, "spare")
    plug_in(old, "1-1", "Scanner", "0002")
    adopt(venue, old, "Office")
    scanner = add_node(venue, old, type="usb", name="Scan", devices=["1-1"])
    with venue.page("admin") as admin:
        check_box_forms(venue, admin, old)
        switch_off(venue, old)
        place = {"code": spare.boot().code, "address": spare.host.address, "replaces": old.id}
        venue.control.call("POST", "/boxes", place)
        wait_heirs(venue.control.call, spare)
        admin.tab(f"devices/{scanner}")
        admin.wait_text(".device-panel .notice", "Its box was replaced")
        true("power and network" not in admin.text(".device-panel"), "the panel does not point to the old box")
        look(admin, "waits-at-set-up")
        admin.press(".device-panel .notice button")
        admin.wait_text(".heirs", "Set up")
    text = venue.control.call("POST", f"/boxes/{old.id}/report", None, 503)["text"]
    true(text.startswith(f"the box at {old.host.address} is offline"), text)
