"""What the page says about TVs that are off, offline or lack a setting. The screens are simulated."""

from case import equal
from device_panel import choose_setting, open_device
from engineer import press
from lab import Lab
from text_audit import FAULT_LABELS
from venue import SIZES, Person, Venue
from venue_day import wait_settings

TVS = [f"bar-tv-{number}" for number in range(1, 6)]
TILES = [f"[data-screen={screen}]" for screen in TVS]


def check_fallback(venue: Venue, admin: Person) -> None:
    open_device(admin, "bar-tv-1")
    choose_setting(admin, "Fallback", "Signage")
    admin.wait_answer("Done Bar TV 1: fallback Signage")
    equal(venue.crowd.nodes["bar-tv-1"]["settings"]["fallback"][1], "signage", "what the screen received")
    choose_setting(admin, "Fallback", "None")
    admin.wait_answer("Done Bar TV 1: no fallback")
    equal(venue.crowd.nodes["bar-tv-1"]["settings"]["fallback"][1], None, "what the screen received")
    admin.tab("screens")


def check_tv_off(venue: Venue, admin: Person) -> None:
    admin.does(TILES[0], "Off", answer="Done Bar TV 1: power off")
    admin.wait_text(f"{TILES[0]}[data-tone=off]", "Off")
    admin.does("[data-source=music]", answer="TV off Bar TV 1: Music Switched, but the TV is off.")
    admin.audit("a TV that is off")  # may outlast the toast
    admin.select(TVS[0])
    admin.does("[data-source=signage]", answer="TV off Bar TV 1: Signage Switched, but the TV is off.")
    admin.does("Turn on", answer="Done Bar TV 1: power on")
    wait_settings(venue, TVS[:1], power="on")


def check_notes(venue: Venue, admin: Person) -> None:
    admin.does("Quiet", answer="4 of 5 screens Bar TV 5: skipped (does not support volume) Bar TV 1-4: volume 20")
    admin.tab("log")
    admin.wait_text(".listing", "Done Bar TV 5: skipped (does not support volume)")
    admin.tab("screens")
    venue.crowd.fail("bar-tv-4", "pending", "another device has this address", ["wrong-device"])
    admin.wait_text("#problems summary", "1 problem")
    admin.does(
        TILES[3], "[data-source=music]", answer=f"Switched, but check 1 screen Bar TV 4: {FAULT_LABELS['wrong-device']}"
    )
    venue.crowd.faults.clear()
    admin.wait("no problem", lambda: admin.text("#problems summary") is None)


def check_dead_overnight(venue: Venue, admin: Person) -> None:
    admin.does("Close", answer="Close: done")
    venue.crowd.stop("bar-tv-2")
    admin.find(f"{TILES[1]}[data-tone=off][title*=Offline]")
    equal(admin.text("#problems summary"), None, "problems while the TV is meant to be off")
    admin.does("Open", answer="4 of 5 switched Bar TV 2: offline, will switch when it reconnects")
    admin.wait_text(f"{TILES[1]}.asked[data-tone=red]", "Will show Sport Screen offline")
    admin.wait_text("#problems summary", "1 problem")


def check_many_reasons(venue: Venue, admin: Person) -> None:
    venue.call_as("Marc", "PUT", "/locks", {"screens": ["bar-tv-3"]})
    venue.crowd.nodes["bar-tv-4"].pop("can")
    admin.wait(
        "the lock and the old screen",
        lambda: admin.run("return model.screens.get('bar-tv-3').lock && !model.screens.get('bar-tv-4').can.length"),
    )
    admin.does("Select all in Bar", "Mute", answer="1 of 5 changed")
    admin.audit("four reasons", axe=False)
    admin.press(".toast-words")
    for reason in (
        "TV 2: offline",
        "TV 3: locked by Marc",
        "TV 4: does not support settings",
        "TV 5: does not support mute",
    ):
        admin.wait_text("dialog", reason)
    admin.keys("Escape")


def check_schedule_banner(venue: Venue, admin: Person) -> None:
    venue.put("schedules", "Night", salvo="Close", days=["mon"], times=["01:00"])
    venue.control.call("DELETE", "/salvos/Close")
    admin.wait_notice("Schedule Night:")
    equal(len(admin.texts(".alert")), 1, "banners")
    press(admin, "#problems summary", "Show")
    admin.wait_text("#schedules", "Night")
    admin.keys("Escape")
    press(admin, "#problems summary", ".alert button:last-child")
    admin.wait("no banner", lambda: not admin.texts(".alert"))
    for may_edit, banners in ((True, 1), (False, 0)):
        equal(
            admin.run(
                "handleChange('schedule', {...model.schedules.get('Night'), problem: "
                "'another problem', may_edit: arguments[0]});"
                "return scheduleBars().length",
                may_edit,
            ),
            banners,
            f"banners with may_edit={may_edit}",
        )


def test_tvs_that_are_off_offline_or_lack_a_setting(lab: Lab) -> None:
    venue = Venue(lab, {"Bar": [f"TV {number}" for number in range(1, 6)]}, ["Sport", "Signage", "Music"], real=False)
    for screen in TVS:
        venue.crowd.nodes[screen]["can"] = (
            ["power"] if screen == "bar-tv-5" else ["fallback", "mute", "power", "volume"]
        )
    venue.put("salvos", "Quiet", lines=[{"screen": "*", "set": {"volume": 20}}])
    venue.put("salvos", "Close", lines=[{"screen": "*", "set": {"power": "off"}}])
    venue.put("salvos", "Open", lines=[{"screen": "*", "source": "sport", "set": {"power": "on"}}])
    with venue.page("admin", "admin", size=SIZES[2]) as admin:
        admin.wait(
            "what the screens support",
            lambda: admin.run("return screenList().every((screen) => canSet(screen, 'power'))"),
        )
        for check in (
            check_fallback,
            check_tv_off,
            check_notes,
            check_dead_overnight,
            check_many_reasons,
            check_schedule_banner,
        ):
            check(venue, admin)
