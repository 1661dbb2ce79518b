"""An outage in the Log tab, and its silence in Settings."""

from case import equal
from lab import Lab
from networks import keep
from outages import ALERTS
from venue import SIZES, Venue

ENDED = {"began": 1800000000, "ended": 1800000300, "duration": 300, "down": 56, "failures": 8, "remaining": []}


def test_an_outage_is_found_in_the_log_and_silenced(lab: Lab) -> None:
    venue = Venue(lab, {"Bar": ["TV 1", "TV 2"]}, ["Satellite", "News"], real=False, alerts=ALERTS)
    venue.control.switch(["bar-tv-1"], "satellite")
    venue.crowd.stop("satellite")
    with venue.page("admin", "admin") as admin:
        admin.tab("log")
        admin.wait_text(".listing", "Source Satellite: offline Bar TV 1 Satellite Not resolved")
        admin.wait_notice("Alerts are not delivered")
        for size in SIZES[1:]:
            admin.resize(size)
            admin.audit(f"an outage at {size}", axe=False)
            keep(admin, f"outage-log-{size[0]}")
        admin.press("Outages only")
        admin.wait("one row", lambda: len(admin.texts("#tab-log tbody tr")) == 1)
        heading, details = admin.run("return problemResult(arguments[0])", ENDED)
        equal(
            (heading, details.split("\n")[1]),
            ("Resolved after 5 min", "Failed 8 times, for 56 s in total"),
            "an ended one",
        )

        admin.resize(SIZES[1])
        admin.tab("setup/alerts")
        admin.wait_text(".listing", "Source Satellite: offline")
        admin.press("Silence")
        admin.wait_text("dialog", "Silence this problem")
        keep(admin, "silence-dialog")
        admin.press("[aria-label='Silence this problem'] .primary")
        admin.wait_text(".listing", "by admin")
        for size in SIZES[1:]:
            admin.resize(size)
            admin.audit(f"a silence at {size}", axe=False)
            keep(admin, f"silence-{size[0]}")
        admin.does("End silence", answer="Saved Ended the silence.")
        equal(venue.control.call("GET", "/alerts")["silences"], [], "the silences")

        venue.put("sources", "satellite", number=None)
        admin.command("POST", "/refresh")  # the page forgets the source's name
        admin.wait_status("live")
        admin.tab("log")
        admin.press("Outages only")
        admin.wait_text(".log-source", "Satellite")
