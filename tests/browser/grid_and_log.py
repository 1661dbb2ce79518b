"""Grid and Log do what they say, to real agents."""

import csv

import case
from case import equal, true
from engineer import ROOMS, SOURCES, at, press, switches, wait_shows, write
from lab import wait_for
from venue import Venue


def test_the_grid_switches_at_once_or_on_take(lab):
    venue = Venue(lab, ROOMS, SOURCES)
    venue.control.wait_heard(venue.add("keys", "producer", "Keyboard", "usb"))
    venue.control.call("PUT", "/locks", {"screens": ["bar-tv-1"]})
    with venue.page() as anna:
        anna.tab("grid")
        press(anna, ("Bar (3)", "Satellite"))
        anna.wait_answer("2 of 3 switched Bar TV 1: locked by root until HH:MM")
        anna.wait_text(at(anna, "Bar (3)", "Satellite"), "2")
        anna.click(at(anna, "TV 2", "Keyboard") + "[aria-disabled]")
        anna.wait_answer("Bar TV 2: requires a video source")

        press(anna, "Queue changes", ("TV 2", "No source"), ("Terrace (2)", "News"), ("Right", "News"))
        anna.wait_text(at(anna, "Terrace (2)", "News"), "+1")
        anna.wait_text("#hint", "2 screens queued: press Take. Bar TV 2: No source; Terrace Left: News")
        equal(len(switches(venue)), 1, "requests before Take")
        anna.tap("Take")
        anna.wait_answer("Done")
        wait_shows(venue, "news", "terrace-left")
        wait_shows(venue, None, "bar-tv-2", "terrace-right")
        anna.press("#tools-grid .raised")
        anna.wait_answer("Undone")
        wait_shows(venue, "satellite", "bar-tv-2")
        wait_shows(venue, None, "terrace-left")

        anna.press("Queue changes")
        anna.keys("Tab", "Tab", "Tab", "PageUp", "End", "l")
        anna.wait_text("#hint", "Terrace Left \u2190 No source")
        anna.keys("Down", "Home", "Right", "Enter")
        anna.wait_answer("Done Terrace Right: News")
        anna.keys("Space")
        anna.wait("a folded room", lambda: "Left" not in anna.text(".grid-frame"))
        anna.keys("Enter")
        wait_shows(venue, "news", "terrace-left")


def test_the_log_is_searched_to_its_end_and_puts_back(lab):
    venue = Venue(lab, ROOMS, SOURCES)
    venue.control.switch(["bar-tv-1"], "news")
    venue.agents["bar-tv-1"].wait_shows("news")  # or the log has this switch as one without a picture
    venue.control.switch(["bar-tv-1"], "satellite")
    venue.control.switch(["bar-tv-10"], "news")
    venue.put("screens", "terrace-left", name='=1+1,"<b>')
    for number in range(110):
        venue.put("sources", "news", note=str(number))
    with venue.page() as anna:
        anna.tab("log")
        anna.wait_text("#hint", "Latest 100 entries")
        anna.press("Load more")
        anna.wait_text(".listing", "Bar TV 10 News Done")
        write(anna, "[type=search]", "root tv 1")
        anna.wait("two rows", lambda: len(anna.texts("#tab-log tbody tr")) == 2)
        true(any("q=root%20tv%201" in url for url in anna.requested()), "the server searches")
        press(anna, ("Satellite", "Revert"))
        anna.wait_answer("Undone Bar TV 1: News")
        wait_shows(venue, "news", "bar-tv-1")

        venue.control.switch(["bar-tv-10"], "satellite")
        venue.control.switch(["bar-tv-1"], "satellite")
        anna.wait("the new row that matches", lambda: len(anna.texts("#tab-log tbody tr")) == 3 and
                  "Bar TV 1 Satellite" in " ".join(anna.texts("#tab-log tbody tr")[0].split()))
        true(any("q=root%20tv%201&after=" in url for url in anna.requested()), "the server searches the new rows")

        write(anna, "[type=search]", " ")
        anna.press("Failures only")
        anna.wait_text("#hint", "No matching entries")
        venue.control.call("PUT", "/locks", {"screens": ["terrace-left"]})
        case.pair(venue.agents["terrace-left"], "terrace-left", "news")
        anna.wait_text(".listing", 'Terrace =1+1,"<b> News Lock bypassed')
        anna.devtools("Browser.setDownloadBehavior", behavior="allow", downloadPath=str(lab.dir))
        press(anna, "#bars .button:last-child", "Export CSV")  # the bar about the lock lies over it
        file = lab.dir / "yoke-log.csv"
        text = wait_for("the file", lambda: file.exists() and file.read_text("utf-8-sig"))
        equal([(row["screen_name"], row["source"], row["past_lock"]) for row in csv.DictReader(text.splitlines())],
              [("'=1+1,\"<b>", "news", "true")], "the file")
