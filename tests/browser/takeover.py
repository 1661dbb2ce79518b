"""A school's drill. YOKE_SHOTS names a folder for screenshots."""

import time

from case import equal
from engineer import wait_shows
from lab import wait_for
from messages import shoot
from venue import SIZES, Venue

ROOMS = {"Hall": ["Stage"], "Year 4": ["Board", "Corner"]}
SCREENS = ("hall-stage", "year-4-board", "year-4-corner")
MESSAGE = {"text": "Stay in your classroom", "style": "full"}


def ring_bell(venue):
    """Returns when its run has met the takeover."""
    due = time.gmtime(time.time() + 65)
    venue.put("salvos", "Bell", lines=[{"screen": "*", "source": "timetable"}])
    venue.put("schedules", "Bell", salvo="Bell", date=time.strftime("%F", due), times=[time.strftime("%R", due)])

    def has_run():
        return (venue.control.call("GET", "/schedules/Bell")["last"] or {}).get("text", "").endswith("3 locked")

    return lambda: wait_for("the bell", has_run, 90)


def test_a_drill_passes_an_exam_holds_off_bell_and_tablet_and_is_ended_on_a_phone(lab):
    venue = Venue(lab, ROOMS, ["Lessons", "Timetable", "Alarm"], name="Hill School")
    venue.control.switch(["*"], "lessons")
    venue.call_as("Exams", "PUT", "/locks", {"screens": ["hall-stage"], "minutes": 120, "reason": "Maths"})
    venue.put("salvos", "Lockdown", lines=[{"screen": "*", "source": "alarm", "set": {"message": MESSAGE}}])
    with venue.page("admin", "admin") as head:
        head.tab("salvos")
        head.does("Takeover", answer="This preset is now a takeover")
        head.wait_text(".preset-details", "until the takeover ends")
        shoot(head, "takeover-preset")
        head.tab("screens")
        head.press("Lockdown")
        head.wait_text("dialog", "Start Lockdown?")
        head.audit("the question")
        shoot(head, "takeover-start")
        head.does("Start", answer="Lockdown has started")
        equal(head.run("return document.querySelector('.toast-offer')?.checkVisibility() ?? false"), False, "Undo")
        wait_shows(venue, "alarm", *SCREENS)
        wait_for_bell = ring_bell(venue)
        head.wait_text("[data-screen=hall-stage]", "Takeover")
        head.audit("the held screens")
        shoot(head, "takeover-held")

        with venue.page("Year 4", "staff", ["Year 4"], size=SIZES[1]) as tablet:
            tablet.wait_text("[data-screen=year-4-board]", "Takeover")
            tablet.switch("lessons", "year-4-board", answer="locked by the takeover Lockdown")
            tablet.select("year-4-board")
            tablet.wait_hint("Locked by the takeover Lockdown. Showing Alarm.")
            equal(tablet.run("return model.salvos.has('Lockdown')"), False, "the tablet's presets")
            shoot(tablet, "takeover-tablet")
        wait_for_bell()
        wait_shows(venue, "alarm", *SCREENS)

        head.press("End Lockdown")  # but the deputy is quicker
        with venue.page("Deputy", "admin", size=SIZES[2]) as phone:
            phone.audit("the held screens on a phone")
            shoot(phone, "takeover-phone")
            phone.press("End Lockdown")
            phone.wait_text("dialog", "End Lockdown?")
            shoot(phone, "takeover-end")
            phone.does("End", answer="Lockdown has ended")
        head.does("End", answer="Lockdown has ended")
        wait_shows(venue, "timetable", *SCREENS[1:])
        wait_shows(venue, "lessons", "hall-stage")
        head.wait_text("[data-screen=hall-stage]", "Exams")
        equal(
            [screen["settings"].get("message") for screen in venue.control.call("GET", "/state")["screens"]],
            [None] * 3,
            "messages",
        )
        head.tab("log")
        head.wait_text("#tab-log", "Ended takeover Lockdown")
        shoot(head, "takeover-log")
