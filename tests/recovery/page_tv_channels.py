"""Staff change a TV channel on a phone, and an admin adds tuners on a box."""

from appliance_rack import Rack
from bar_day import schedule_close
from box_host import FAKE_ENCODER, BoxHost
from case import equal, exits, true
from directv_sim import DirecTV
from engineer import press, write
from lab import wait_for
from networks import keep
from surroundings import shared_clock, step
from switch import ANNA, as_anna
from venue import SIZES, Venue

SAT = "[data-source=sat-1]"
SUBMIT = ".form-dialog[open] form > .toolbar > :last-child"
TITLE = "<b>Final</b> & more"


def change_on_a_phone(venue, anna, receiver):
    anna.wait_text(SAT, "202 CNN Newsroom")
    press(anna, SAT, "Channel", "Edit favourites")
    write(anna, ".favourites-field", *"206 Sport", "Enter", *"5-1")
    anna.does(SUBMIT, answer="Done Saved")

    anna.press(SAT)
    keep(anna, "channel-source")
    anna.press("Channel")
    anna.wait_text("dialog[open]", "Changes the picture on Bar TV 1-2.")
    anna.audit("the dialog", axe=False)
    keep(anna, "channel-dialog")
    anna.does("206", answer="Done Channel changed Sat 1: channel 206 Sport (Bar TV 1-2)")
    anna.wait_text(SAT, f"206 Sport {TITLE}")
    anna.audit("the card", axe=False)
    keep(anna, "channel-phone")
    anna.does("Undo", answer="Done Undone")

    anna.does(SAT, "Channel", "7", "Change", answer="Not changed Sat 1: the tuner")
    keep(anna, "channel-refused")
    equal(receiver.tunes, ["206", "202"], "what the receiver has tuned")
    venue.call_as("Marc", "PUT", "/locks", {"screens": ["bar-tv-2"]})

    anna.press(SAT)
    anna.press("Channel")
    anna.wait_text("dialog[open]", "TV 2 is locked by Marc")
    equal(
        anna.run(
            "return [...document.querySelectorAll('dialog[open] :is(input, "
            "button):not([aria-disabled])')].map((e) => e.textContent)"
        ),
        ["Edit favourites", "Done"],
        "what a locked channel offers",
    )
    keep(anna, "channel-locked")
    anna.press("Done")


def check_commands(venue, receiver):
    venue.put("accounts", str(ANNA), role="staff")
    locked = as_anna(venue.control, "set", "Sat 1", "tv_channel=212")
    exits(locked, 75, "a locked channel")
    true("TV 2 is locked by Marc" in locked.out and "yoke lock bar-tv-2 --end" in locked.err, repr(locked))
    venue.call_as("Marc", "DELETE", "/locks/bar-tv-2", {})
    true(
        "sat-1 tv_channel=212 (on bar-tv-1, bar-tv-2)" in as_anna(venue.control, "set", "Sat 1", "tv_channel=212").out,
        "the result",
    )
    for word in ("sat-1", "SAT 1"):
        true("tv_channel=212" in as_anna(venue.control, "set", word).out, f"the channel of {word}")
    true(
        "no such screen" in exits(as_anna(venue.control, "set", "News"), 1, "a source without a tuner").err, "the error"
    )
    true("sat-1 tv_channel=212" in venue.control.yoke("preset", "--record", "Match", "--channels").out, "the preset")
    for words in (["--screen", "bar-tv-1"], ["--search", "tv 1 tv_channel"]):
        true("sat-1 tv_channel=206" in venue.control.yoke("log", *words).out, f"the log with {words}")
    equal(receiver.channel, "212", "the channel")


def test_a_channel_is_changed_on_a_phone_by_command_and_by_a_preset(lab):
    venue = Venue(lab, {"Bar": ["TV 1", "TV 2", "TV 3"]}, ["News"], real=False)
    receiver = DirecTV(venue.host)
    receiver.channels["206"] = ("ESPN", TITLE)
    venue.add("sat-1", "producer", "Sat 1", more={"tuner": receiver.config()})
    venue.control.wait_heard("sat-1")
    venue.control.offer("sat-1")
    venue.control.switch(["bar-tv-1", "bar-tv-2"], "sat-1")
    with venue.page("Anna", "operator", ["Bar"], size=SIZES[2]) as anna:
        change_on_a_phone(venue, anna, receiver)
        check_commands(venue, receiver)
        anna.resize(SIZES[0])
        keep(anna, "channel-desktop")
        anna.tab("salvos")
        anna.press("Edit channels")
        write(anna, ".form-dialog[open] input", *"206")
        anna.press(SUBMIT)
        anna.wait_text(".preset-editor", "Sat 1 206 Sport")
        keep(anna, "channel-preset")
        anna.press("Run")
        anna.wait_text(".preset-report", "Sat 1 Channel 206 Sport (Bar TV 1-2) Set")
        anna.tab("log")
        anna.wait_text("#tab-log", "TV 2 is locked by Marc")
        keep(anna, "channel-log")


def test_a_rooms_skip_holds_the_channel_and_the_other_room_is_told(lab):
    clock = shared_clock(lab)
    venue = Venue(lab, {"Bar": ["TV 1", "TV 2"], "Terrace": ["TV 1"]}, [])
    receiver = DirecTV(venue.host)
    venue.control.wait_heard(venue.add("sat-1", "producer", "Sat 1", more={"tuner": receiver.config()}))
    venue.control.switch(["terrace-tv-1"], "sat-1")
    venue.put("salvos", "Close", lines=[{"screen": "room:Bar", "source": "sat-1"}], channels={"sat-1": "206"})
    schedule_close(venue, 10)
    true("on 2 screens and 1 tuner" in (runs := venue.control.yoke("schedule", "--next").out), runs)
    with venue.page() as anna:
        anna.press(".run-words")
        anna.run("nextRuns.room.value = 'Terrace'; nextRuns.room.dispatchEvent(new Event('change'))")
        anna.wait_text(".next-runs", "Terrace TV 1")
        anna.does(".next-runs [name=skip]", answer="Close is skipped once")
        keep(anna, "channel-skipped")
        anna.wait("that Skip has lost the focus", lambda: anna.run("return document.activeElement.name") != "skip")
        anna.keys("Escape")
        step(clock, 600)
        anna.wait_text("#next-run", "Wrong channel for Close")
        keep(anna, "channel-missed")
        true(
            "2 screens got Sat 1 without channel 206" in venue.control.yoke("schedule", "Close").out,
            "the command's result",
        )
        anna.tab("schedules")
        anna.wait_text(".schedule-row", "Last run incomplete")
        keep(anna, "channel-schedule")
        anna.tab("screens")
        anna.resize(SIZES[2])
        anna.wait("the short warning", lambda: anna.text("#next-run").endswith("Wrong channel"))
        keep(anna, "channel-missed-phone")
        anna.press(".run-words")
        anna.wait_text("dialog[open]", "Close left Bar without channel 206: the channel was delayed or skipped")
        keep(anna, "channel-cause")
        equal(receiver.tunes, [], "what the receiver has tuned")
        venue.control.call("POST", "/switch", {"screens": ["sat-1"], "set": {"tv_channel": "206"}})
        anna.wait("the warning's end", lambda: not anna.texts("#next-run.missed-channel"))


def test_a_skip_of_one_row_does_not_hold_a_channel_that_its_screens_have_left(lab):
    venue = Venue(lab, {"Bar": ["TV 1"], "Terrace": ["TV 1"]}, ["News"], real=False)
    venue.control.wait_heard(venue.add("sat-1", "producer", "Sat 1", more={"tuner": DirecTV(venue.host).config()}))
    venue.control.switch(["terrace-tv-1"], "sat-1")
    venue.put("salvos", "Close", lines=[{"screen": "*", "source": "sat-1"}], channels={"sat-1": "206"})
    schedule_close(venue, 10)
    venue.control.call("POST", "/schedules/Close/delay", {"screens": ["room:Terrace"]})

    def tuner_status():
        return next(run["status"] for run in venue.control.call("GET", "/upcoming")["runs"] if run["tuners"])

    with venue.page() as anna:
        anna.press(".run-words")
        anna.wait_text(".next-runs", "Delayed by")
        anna.does(".next-runs > :last-child [name=skip]", answer="Close is skipped once")
    equal(tuner_status(), "skipped", "the channel while Terrace shows it")
    venue.control.switch(["terrace-tv-1"], "news")
    wait_for("the channel is on time again", lambda: tuner_status() == "on-time")


def test_tuners_are_added_to_a_stream_and_a_transmitter(lab):
    venue, box = Venue(lab, {}, []), BoxHost(lab, encoder=FAKE_ENCODER).boot()
    cabinet = lab.host("rack")
    transmitter, receiver = Rack(cabinet).encoder(channel=1, name="Sky 1"), DirecTV(cabinet, cabinet.address)
    venue.control.call("POST", "/boxes", {"code": box.code, "name": "Bar TV", "address": box.host.address})
    with venue.page("admin", size=SIZES[2]) as admin:
        admin.tab("devices")
        press(admin, "Add a device", "Camera or stream")
        admin.keys("Antenna", "Tab", "Tab", "http://127.0.0.1:5004/auto/v{channel}")
        write(admin, "[data-member=first_channel]", "5.1")
        keep(admin, "tuner-stream")
        admin.press(SUBMIT)
        admin.wait("the trial's result", lambda: admin.text(SUBMIT) in ("Add", "Try again"))
        admin.does(SUBMIT if admin.text(SUBMIT) == "Add" else "Add anyway", answer="Done Added Antenna")
        admin.wait_text(".box-panel", "TV tuner In the address")

        admin.tab("devices")
        press(admin, "Add a device", "Appliances")
        admin.keys(transmitter.address + "/32", "Enter")
        admin.wait_text("dialog tbody", transmitter.address)
        admin.does(SUBMIT, answer="Done Imported")
        sky = wait_for(
            "the transmitter", lambda: [key for key, one in venue.control.devices().items() if one["name"] == "Sky 1"]
        )[0]
        admin.tab("devices/" + sky)
        admin.press("Change")
        admin.press(".form-dialog[open] summary")
        write(admin, "[data-member=tuner]", receiver.address)
        keep(admin, "tuner-transmitter")
        admin.does(SUBMIT, answer="Done Changed")
        admin.wait_text(".device-panel", "TV channel 202 CNN")
        keep(admin, "tuner-panel")
