"""Messages on the page. YOKE_SHOTS names a folder for screenshots."""

import os
import pathlib
import time

from case import equal
from engineer import choose, dialog, write
from venue import SIZES, Venue
from venue_day import wait_settings

TEXT = "<b>Last orders</b>"


def shoot(person, name):
    if "YOKE_SHOTS" in os.environ:
        person.settle()
        person.picture(pathlib.Path(os.environ["YOKE_SHOTS"]) / f"page-{name}.png")


def test_a_message_is_shown_removed_and_put_into_a_preset(lab):
    venue = Venue(lab, {None: ["Lobby"]}, ["Sport"])
    venue.put("salvos", "Last", lines=[{"screen": "lobby", "set": {"message": {"text": "Bye", "until": "23:00"}}}])
    with venue.page("admin", "admin", size=SIZES[2]) as admin:
        admin.act("Message")
        write(admin, "Text", *"\\" * 41)
        admin.press("Show")
        admin.wait_text("dialog", "41 quotation marks and backslashes")
        write(admin, "Text", *TEXT)
        admin.audit("the dialog", axe=False)
        shoot(admin, "phone-dialog")
        admin.press("Show")
        admin.wait_text(".tile", TEXT)
        admin.wait_answer("until HH:MM")
        shoot(admin, "phone")
        admin.resize(SIZES[0])
        shoot(admin, "desktop")
        end = int(time.time()) + 7201
        venue.control.call("POST", "/switch", {"screens": ["lobby"], "set": {"message": {"text": "Tpyo", "end": end}}})
        admin.wait_text(".tile", "Tpyo")
        admin.act("Message")
        write(admin, "Text", *"Typo")
        shoot(admin, "reopened")
        admin.press("Show")
        wait_settings(venue, ["lobby"], message={"text": "Typo", "style": "banner", "end": end})
        admin.act("Message")
        admin.does("Remove message", answer="no message")
        admin.act("Show captions")
        wait_settings(venue, ["lobby"], captions=True)
        equal(venue.control.devices()["lobby"]["settings"], {"captions": True}, "the settings")

        admin.tab("salvos")
        admin.wait_text("#tab-salvos", "Bye\u201d until 23:00")
        with dialog(admin, "Edit"):
            choose(admin, "30 minutes", "dialog .field-rows .field-rows .field:nth-child(2) select")
            shoot(admin, "preset")
        admin.wait_text("#tab-salvos", "Bye\u201d for 30 minutes")


def test_a_joined_emoji_is_shown_whole(lab):
    cook = "\U0001f469\U0001f3fd\u200d\U0001f373"
    venue = Venue(lab, {None: ["Lobby"]}, ["Sport"])
    venue.control.call(
        "POST", "/switch", {"screens": ["lobby"], "set": {"message": {"text": f"Chef {cook}", "for": 600}}}
    )
    with venue.page() as anna:
        anna.wait_text(".tile", f"Chef {cook}")
        anna.tab("log")
        anna.wait_text("#tab-log", f"Chef {cook}")
        equal(anna.run("return plain('a\\u200db \\u{1f373}\\u200d')"), "a\\u200db \U0001f373\\u200d", "other joiners")
