"""Switching and uploads over a link with delay, jitter and outages."""

import random
import time

import wifi
from case import equal, true
from content import VIDEO, Menu, choose_files
from lab import Lab
from venue import Venue

HTTP = {"listen": "10.77.0.1:9755", "plain": True}
PRESS = """const real = fetch, press = async (source) => (await switchLines([{screen: "bar-left", source}])).error;"""
LOSE_FIRST = f"""{PRESS}
window.fetch = () => {{ window.fetch = real; return Promise.reject(); }};
return Promise.all([press("news"), press("menu")]).then(async (errors) => [...errors, await press("sport")])"""
HOLD_FIRST_ANSWER = f"""{PRESS}
window.fetch = (...call) => {{ window.fetch = real; return new Promise(() => real(...call)); }};
press("news");
return press("menu");"""


def test_the_last_press_wins_through_an_outage(lab: Lab) -> None:
    venue = Venue(lab, {"Bar": ["Left", "Right"]}, ["News", "Sport", "Menu"], real=False, http=HTTP)
    tablet = lab.host("tablet")
    link = wifi.Link(tablet)

    def switches() -> list[str]:
        rows = venue.control.call("GET", "/log")["rows"]
        return [row["lines"][0]["source"] for row in reversed(rows) if row["what"] == "switch"]

    with venue.page(host=tablet) as anna:
        anna.switch("menu", "bar-left")
        with link.outage():
            anna.switch("news", "bar-left", answer="Switching")
            time.sleep(3.7)  # TCP's next attempt is then seconds away
        anna.switch("sport", "bar-left")
        anna.wait("both switches", lambda: len(switches()) == 3)
        equal(switches(), ["menu", "news", "sport"], "the order of the switches")

        with link.outage():
            anna.switch("menu", "bar-left", answer="Switching")
            venue.control.switch(["bar-right"], "news")
            anna.wait_status("lost")
        anna.wait_status("live")
        anna.wait_text("[data-screen=bar-right]", "News")
        anna.wait_text("[data-screen=bar-left]", "Menu")
        equal(anna.run(LOSE_FIRST), ["no-answer", "no-answer", None], "a lost press, one behind it, and a later one")
        equal(anna.run(HOLD_FIRST_ANSWER), None, "a press behind one that has arrived, but has no answer")
        equal(switches()[5:], ["sport", "news", "menu"], "the switches that were sent")


def test_an_upload_outlasts_outages(lab: Lab) -> None:
    menu, laptop = Menu(lab, http=HTTP), lab.host("laptop")
    link = wifi.Link(laptop)
    video = VIDEO + random.Random(2).randbytes(5_000_000)
    with menu.venue.page("Anna", "admin", host=laptop) as anna:

        def offset() -> int:
            return anna.run("return contentUploads.of(arguments[0])[0]?.offset ?? arguments[1]", menu.id, len(video))

        anna.devtools("Network.disable")  # its log would copy every piece
        anna.tab(f"content/{menu.id}")
        choose_files(anna, menu.file("tour.mp4", video))
        for seconds, sent in ((2, 0), (5, len(video) // 3)):
            anna.wait("progress", lambda sent=sent: offset() > sent)
            with link.outage():
                time.sleep(seconds)
        anna.wait_answer("Added tour.mp4 to Menu")
    equal(menu.stored("name"), ["tour.mp4"], "the files")
    true(any(path.read_bytes() == video for path in (menu.box.media / menu.id).iterdir()), "the video is intact")
