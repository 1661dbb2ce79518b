"""The Devices tab: its list, a device's panel, and who sees what."""

import datetime
import re

import case
import sites
from case import equal, true
from device_panel import PANEL, choose_setting, field, listed, open_device
from engineer import choose, dialog, press, wait_device, wait_shows, write
from venue import SIZES, Venue

STARTED = datetime.datetime.now(datetime.UTC).date()  # in the site's time zone; a run may cross midnight
LONG = "W" * 30 + " <b>&amp; " + "x" * 24
FOCUSED = "return document.activeElement.dataset.device"
FIELDS = "return [...document.querySelectorAll('[data-field]')].map((e) => e.dataset.field)"
CAN = ["bezel", "captions", "fallback", "mute", "name", "power", "rotate", "tile", "volume"]


def wait_listed(person, *keys):
    person.wait(f"the rows {keys}", lambda: listed(person) == list(keys))


def point_away(person):
    person.devtools("Input.dispatchMouseEvent", type="mouseMoved", x=1, y=1)


def check_order(venue, admin):
    """A row moves only while neither the pointer nor the focus is in the list."""
    by_name = ["news", "racing", "terrace-sun", "bar-tv-1", "bar-tv-2", "bar-tv-10"]
    wait_listed(admin, *by_name)
    admin.devtools("Input.dispatchMouseEvent", type="mouseMoved", **admin.find("[data-device=news]"))
    venue.crowd.fail("bar-tv-10", "active", "20 % of the stream is lost", ["packet-loss"])
    admin.wait_text("[data-device=bar-tv-10][data-tone=amber]", "Packet loss")
    equal(listed(admin), by_name, "the order under the pointer")
    admin.run("document.querySelector('[data-device=news]').focus()")
    point_away(admin)
    admin.keys("End", "Up")
    venue.crowd.stop("racing")
    venue.crowd.faults["bar-tv-1"] = {"state": "pending", "faults": ["no-stream"], "showing": "news"}
    venue.crowd.fail("bar-tv-2", "pending", "source racing is offline")
    admin.wait_text("[data-device=bar-tv-2][data-tone=red]", "No picture Source offline")
    admin.wait_text("[data-device=bar-tv-1][data-tone=amber]", "Fallback Racing offline")
    equal((listed(admin), admin.run(FOCUSED)), (by_name, "bar-tv-2"), "the order with the focus in the list")
    admin.keys("Enter")
    admin.wait_text(f"{PANEL} h2", "TV 2")
    wait_listed(admin, "racing", "bar-tv-2", "bar-tv-1", "bar-tv-10", "news", "terrace-sun")
    admin.keys("Escape")
    admin.wait("the focus on its row", lambda: admin.run(FOCUSED) == "bar-tv-2")


def check_search(venue, admin):
    admin.wait_text(".device-card .segments", "All 6 Screens 4 Sources 2 With problems 4")
    admin.press("Sources")
    wait_listed(admin, "racing", "news")
    admin.press("All")
    write(admin, "#tools-devices input", "BAR tv 2")
    wait_listed(admin, "bar-tv-2")
    write(admin, "#tools-devices input", "nothing")
    admin.wait_text(".device-none", "No device matches")
    write(admin, "#tools-devices input", venue.host.address)
    admin.wait("all devices of that host", lambda: len(listed(admin)) == 6)


def check_outage(admin, prefix, cause):
    def has_row():
        rows = [" ".join(row.split()) for row in admin.texts(".outages li")]
        days = "Today" if datetime.datetime.now(datetime.UTC).date() == STARTED else f"(Today|{STARTED:%a})"
        return any(re.match(rf"{prefix} {days} \d\d:\d\d {cause}", row) for row in rows)

    admin.wait(f"{prefix}, the day and {cause!r} in one row", has_row)


def check_cause(admin):
    open_device(admin, "bar-tv-1")
    admin.wait_text(
        ".notice[data-tone=amber]",
        "Racing offline: showing News Racing: Agent stopped; last seen HH:MM. Check its power and network cable",
    )
    check_outage(admin, "Degraded", "Racing offline")
    admin.wait_text(".outages li", "so far")
    equal(admin.texts(".outages .unseen"), ["Degraded"], "the outage of a screen on its fallback")
    admin.audit("a screen on its fallback")
    admin.press("Go to Racing")
    admin.wait_text(".notice[data-tone=red]", "Offline")
    check_outage(admin, "No picture", "Source offline")
    open_device(admin, "news")
    admin.wait_text(PANEL, "Recent outages None in the log")


def check_wall(venue, admin):
    venue.put("walls", "Main wall", layout="1x2", screens=["bar-tv-1", "bar-tv-2"])
    open_device(admin, "walls/Main wall")
    admin.wait_text(".wall-members", "TV 1 Fallback TV 2 No picture")
    admin.wait_text(".outages li", "Racing offline")
    venue.put("walls", "Main wall", name="Big #1")
    admin.wait_text(f"{PANEL} h2", "Big #1")
    press(admin, "Edit wall", "Delete")
    admin.wait_text("dialog", "Delete Big #1?")
    admin.press("Delete")
    admin.wait("no wall", lambda: "walls/Big #1" not in listed(admin))


def test_the_list_keeps_still_and_a_panel_explains_a_fault(lab):
    venue = Venue(lab, {"Bar": ["TV 1", "TV 2", "TV 10"], "Terrace": ["Sun"]}, ["Racing", "News"], real=False)
    for screen in ("bar-tv-1", "bar-tv-2"):
        venue.crowd.update(screen, can=CAN)
    sites.show(venue, racing="bar-tv-[12]", news="bar-tv-10")
    with venue.page("admin", "admin") as admin:
        admin.tab("devices")
        check_order(venue, admin)
        check_search(venue, admin)
        check_cause(admin)
        check_wall(venue, admin)
        venue.put("screens", "bar-tv-2", name=LONG)
        admin.resize(SIZES[2])
        admin.wait_text("[data-device=bar-tv-2]", LONG)
        admin.audit("the list on a phone", axe=False, long_names=[LONG, "Racing offline"])
        admin.tap("[data-device=bar-tv-2]")
        admin.wait_text(f"{PANEL} h2", LONG)
        admin.press(f"{PANEL} .setting-group > summary")
        admin.audit("the panel on a phone", long_names=[LONG, "Racing offline"])

        admin.open("about:blank")
        admin.open(venue.control.link("Ola", "operator", ["Bar"]))
        admin.wait_status("live")
        open_device(admin, "bar-tv-1")
        equal(
            admin.run(FIELDS), ["Automatic power", "Volume", "Mute", "Captions", "Note", "ID"], "an operator's settings"
        )
        equal(admin.texts(f"{PANEL} footer > .button:not([hidden])"), ["Identify"], "an operator's actions")
        true("terrace-sun" not in listed(admin), "another room's screen is not listed")
        venue.put("accounts", "Ola", role="staff")
        admin.wait("no Devices tab", lambda: admin.text("#tab-devices") is None)


def test_a_usb_port_s_outage_is_not_called_a_missing_picture(lab):
    venue = Venue(lab, {"Bar": ["TV 1"]}, ["News"], real=False)
    venue.control.wait_heard(venue.add("port", "consumer", "Port", "usb", real=False))
    venue.crowd.stop("port")
    with venue.page("admin", "admin") as admin:
        open_device(admin, "port")
        check_outage(admin, "Not working", "USB port offline")


def check_fields(venue, admin):
    open_device(admin, "keys")
    choose_setting(admin, "Linked to", "News")
    open_device(admin, "port", advanced=True)
    choose_setting(admin, "Follows", "Bar TV 2")
    open_device(admin, "bar-tv-2", advanced=True)
    write(admin, field("Number"), "x", "Enter")
    admin.wait_answer("Not saved Bar TV 2: enter a number from 1 to 9999.")
    write(admin, field("Name"), "dropped", "Escape")
    write(admin, field("Number"), "7")
    venue.agents["bar-tv-2"].stop()
    admin.wait_text(".notice", "Offline")  # which has not disturbed the typing
    admin.keys("7", "Tab")
    wait_device(venue, "bar-tv-2", number=77, name="TV 2")


def test_a_panel_numbers_links_replaces_and_removes(lab):
    venue = Venue(lab, {"Bar": ["TV 1", "TV 2"], "Terrace": ["Left"]}, ["Satellite", "News"])
    heard = case.observe(lab)
    venue.control.wait_heard(
        venue.add("keys", "producer", "Keyboard", "usb"),
        venue.add("port", "consumer", "Port", "usb"),
        venue.add("spare", "consumer", "spare"),
    )
    venue.control.switch(["bar-tv-1"], "satellite")
    with venue.page("admin", "admin") as admin:
        open_device(admin, "bar-tv-2")
        with dialog(admin, "Replace", ".form-dialog .toolbar .button"):
            admin.wait_text("dialog", "Bar TV 2 is still online")
        check_fields(venue, admin)
        with dialog(admin, "Replace", ".form-dialog .danger"):
            choose(admin, "spare")
        wait_device(venue, "spare", number=77, name="TV 2", room="Bar")
        admin.wait_text("[data-field=ID]", "spare")
        venue.control.switch(["spare"], "news")
        wait_shows(venue, "keys", "port")
        for device, name in (("satellite", "Satellite"), ("terrace-left", "Terrace Left")):
            venue.agents[device].stop()
            open_device(admin, device)
            admin.wait_text(".notice", "Offline")
            admin.press(f"{PANEL} .more-menu summary")
            with dialog(admin, "Remove", ".form-dialog .danger"):
                admin.wait_text("dialog", f"{name} will no longer be listed")
            true(device not in venue.control.devices(), f"{device} is removed")
        venue.control.switch(["bar-tv-1"], "news")
        admin.wait_text(".device-card .segments", "With problems 0")
        admin.wait(
            "that names are asked for",
            lambda: (
                press(admin, "More actions", "Identify all screens")
                or heard.select("evt", where=lambda body: body["event"] == "identify")
            ),
        )
