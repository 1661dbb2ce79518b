"""What the page says about channels, sources with nothing to show, and the runs that a lock delays."""

import time

from case import equal, true
from venue import SIZES, Venue

TILE = "[data-screen=bar-tv-1]"


def check_idle_sources(venue, anna):
    anna.wait_text(TILE, "206 Sport 1")
    venue.crowd.warn("menu", "off-hours")
    anna.wait_text("[data-source=menu]", "Outside hours")
    anna.switch("menu", "bar-tv-3", answer="Outside hours Bar TV 3: Menu")
    anna.audit("a channel, and a source outside its hours", axe=False)
    venue.crowd.update("sky", tuned={"standby": True})
    anna.wait_text(f"{TILE}[data-tone=amber]", "Tuner in standby")
    anna.switch("sky", "bar-tv-3", answer="Tuner in standby Bar TV 3: Sky")
    anna.select()
    anna.wait_text(".totals", "3 on a tuner in standby")
    anna.audit("standby")
    anna.tab("monitoring")
    anna.wait_text(".monitor-sums", "Tuner in standby")
    anna.wait_text(".monitor-node[data-id=bar-tv-1]", "Tuner in standby Set to Sky")
    anna.audit("standby in Monitoring", axe=False)
    anna.tab("screens")


def check_browser(venue, anna):
    venue.crowd.update("bar-tv-2", decodes=["stream", "browser"])
    venue.crowd.warn("bar-tv-2", "browser-closed")
    anna.wait_text("[data-screen=bar-tv-2][data-tone=amber]", "Browser closed")
    anna.switch("menu", "bar-tv-2", answer="Browser closed Bar TV 2: Menu Open its link")
    anna.select()
    anna.wait_text(".totals", "1 with the browser closed")
    anna.audit("a closed browser", axe=False)
    venue.crowd.update("bar-tv-2", can=["fallback"], showing="sky", faults=["no-stream"])
    anna.select("bar-tv-2")
    anna.wait_hint("Switched to the fallback, Sky")
    anna.tab("devices/bar-tv-2")
    anna.wait_text("#tab-devices", "Screen · browser")
    equal(
        anna.run("return faultCause(model.screens.get('bar-tv-2')).title"),
        "No signal",
        "it does not claim to show the fallback",
    )
    anna.tab("screens")
    venue.control.switch(["bar-tv-2"], "sky")


def check_lock(venue, anna):
    due = time.gmtime(time.time() + 3 * 3600)
    venue.put(
        "schedules",
        "Match",
        salvo="Match",
        days="mon tue wed thu fri sat sun".split(),
        times=[time.strftime("%R", due)],
    )
    anna.select("bar-tv-1")
    anna.act("Lock")
    anna.wait_text("dialog", "2 hours until HH:MM 4 hours until HH:MM Delays Match (HH:MM) Stops the channel of Match")
    anna.wait_text(".lock-times > :last-child", "Stops Match (HH:MM)")
    anna.audit("the runs that a lock delays")
    anna.keys("Escape")
    run = f"schedule Match at {time.strftime('%F %R', due)}"
    for minutes, runs in (
        ("1440", [f"{run} will not change these screens or their TV channel"]),
        ("240", [f"{run} will wait until the lock ends, but not change the TV channel"]),
        ("120", []),
    ):
        equal(
            venue.control.yoke("lock", "bar-tv-1", "--minutes", minutes).out.splitlines()[1:],
            runs,
            "what the command names",
        )


def check_a_tuner_waits_only_while_it_is_shown(venue, anna):
    def delayed():
        return sorted(
            node
            for run in venue.control.call("GET", "/upcoming")["runs"]
            if run["status"] == "delayed"
            for node in run["screens"]
        )

    venue.control.call("POST", "/schedules/Match/delay", {"screens": ["bar-tv-3"], "minutes": 30})
    anna.press("#next-run .run-words")
    anna.wait_text("dialog", "Delayed by root")
    anna.run("changeRun(model.upcoming.runs.find(({status}) => status === 'delayed'), 'delay')")
    anna.wait_text("dialog", "Delayed by Anna")
    anna.keys("Escape")
    equal(delayed(), ["bar-tv-3", "sky"], "what the row has delayed")
    venue.control.switch(["bar-tv-3"], "menu")
    anna.wait("that the tuner is on time", lambda: delayed() == ["bar-tv-3"])
    venue.control.switch(["bar-tv-3"], "sky")


def check_recording(venue, anna):
    anna.resize(SIZES[0])
    anna.tab("salvos")
    anna.press("Update from current")
    venue.put("salvos", "Match", channels={"sky": "209"})
    anna.press("Update")
    anna.wait_text("dialog", "has changed this preset")
    equal(venue.control.call("GET", "/salvos/Match")["channels"], {"sky": "209"}, "the other manager's channel")
    anna.press("Save anyway")
    anna.wait_text("dialog", "The preset will lose the TV channel of these sources: Sky.")
    anna.wait_text("dialog", "Match (for 1 of 4 screens)")
    anna.does("[aria-label='Save this change?'] .danger", answer="No channel was saved for Sky, which is in standby")
    anna.wait_text(".listing", "Captions on")


def test_the_page_says_what_nobody_will_see(lab):
    venue = Venue(lab, {"Bar": ["TV 1", "TV 2", "TV 3"]}, ["Sky", "Menu"], real=False)
    venue.crowd.update("sky", can=["tv_channel"], tuned={"channel": "206", "name": "Sport 1"})
    venue.crowd.update("bar-tv-1", can=["captions"])
    venue.control.switch(["*"], "sky")
    venue.put(
        "salvos",
        "Match",
        lines=[{"screen": "*", "source": "sky"}, {"screen": "bar-tv-1", "set": {"captions": True}}],
        channels={"sky": "206"},
    )
    with venue.page(size=SIZES[2]) as anna:
        for check in (
            check_idle_sources,
            check_browser,
            check_lock,
            check_a_tuner_waits_only_while_it_is_shown,
            check_recording,
        ):
            check(venue, anna)


def test_next_runs_say_which_run_waits_for_a_lock(lab):
    venue = Venue(lab, {"Bar": ["TV 1", "TV 2"]}, ["Sky", "Menu"], real=False)
    venue.control.switch(["*"], "sky")
    venue.call_as("Marc", "PUT", "/locks", {"screens": ["bar-tv-1"], "minutes": 240})
    for name, source, seconds in (("Close", "menu", 70), ("Open", "sky", 3600)):
        date, clock = time.strftime("%F %R", time.gmtime(time.time() + seconds)).split()
        venue.put("salvos", name, lines=[{"screen": "*", "source": source}])
        venue.put("schedules", name, salvo=name, date=date, times=[clock])
    with venue.page(size=SIZES[2]) as anna:
        anna.wait("the run", lambda: venue.control.call("GET", "/schedules/Close")["deferred"], 120)
        anna.press("#next-run .run-words")
        anna.wait_text("dialog", "Close waits for a lock Until HH:MM: Bar TV 1")
        anna.wait_text("dialog", "Will wait for a lock on Bar TV 1")
        anna.audit("a run that waits for a lock")
        opening, closing = venue.control.yoke("schedule", "--next").out.splitlines()
        true(opening.endswith("on 2 screens, will wait for a lock on 1"), opening)
        true(closing.endswith("waits for a lock until then"), closing)
        anna.keys("Escape")
        with venue.page("admin") as admin:
            admin.tab("schedules")
            admin.wait_text("body", "One run waits for a lock")
            venue.control.call("POST", "/schedules/Open/skip", {})
            admin.wait_text("body", "Next: Close waits for a lock")
        venue.call_as("Marc", "DELETE", "/locks/bar-tv-1", {})
        anna.wait_text(TILE, "Menu")
