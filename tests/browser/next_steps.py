"""Staff read a next step after the cause of every fault in faults.def."""

import pathlib
import re

from case import equal, true
from lab import Lab
from venue import Person, Venue

TABLE = (pathlib.Path(__file__).resolve().parents[2] / "src/core/wire/faults.def").read_text()
ROWS = re.findall(r'^YK_FAULT\(\w+, "([\w-]+)", \w+, (\w+),', TABLE, re.M)
CODES = [code for code, _ in ROWS]
ANNOUNCED = ROWS[CODES.index("wrong-source") :]
FAULTS = [code for code, impact in ANNOUNCED if impact != "NONE"]
WARNINGS = [code for code, impact in ANNOUNCED if impact == "NONE"]
IN_WARNINGS = CODES[CODES.index("unknown-warning") :]

NEXT_STEP = re.compile(r"(^|\. )(If this persists, )?(Ask|ask|Check|Close|Plug|Select|Switch|To find|Unplug|Use|Wake) ")
SHELL = re.compile(r"run yoke|yoke-|systemctl|--|\blog\b|driver\.\w|@")

# What the list of problems and the selected screen's hint say about a device with a cause of its own or of its source.
TEXTS = """return Object.fromEntries([
  ...sourceList().filter(faultOf).map((own) => [own.id, describeProblem({id: own.id, own, affected: []}).text]),
  ...screenList().filter((screen) => faultOf(screen) || settingWarnings(screen).length > 0)
    .map((screen) => [screen.id, sentencesOf(screen)]),
])"""


def make_site(lab: Lab) -> Venue:
    """For each fault, a screen that has it, a source that has it, and a screen that shows that source."""
    venue = Venue(lab, {}, [], real=False)
    for code in [*FAULTS, "offline"]:
        venue.crowd.add(f"source-{code}", "producer", f"Source {code}")
        for screen, source in ((f"own-{code}", "good"), (f"shows-{code}", f"source-{code}")):
            pairing = {"producer": source, "version": [1, "test"]}
            venue.crowd.add(screen, "consumer", screen, pairing=pairing, state="active")
    for code in WARNINGS:
        venue.crowd.add(f"warns-{code}", "consumer", code, **{"warnings" if code in IN_WARNINGS else "faults": [code]})
    venue.crowd.add("good", "producer", "Good")
    venue.crowd.add("asked", "consumer", "Asked")
    venue.control.wait_heard(*venue.crowd.nodes)
    for code in FAULTS:
        venue.crowd.fail(f"source-{code}", "error", "a report; run yoke why", [code])
        venue.crowd.fail(f"own-{code}", "error", "a report; run yoke why", [code])
    venue.crowd.stop("source-offline")
    venue.crowd.stop("own-offline")
    venue.crowd.stop("asked")
    venue.control.call("POST", "/switch", {"screens": ["asked"], "source": "good"})
    return venue


def check_ended_session(venue: Venue, staff: Person) -> None:
    venue.control.call("DELETE", "/accounts/Sam")
    text = staff.run("return api('POST', '/switch', {screens: ['own-offline'], source: 'good'}).then(({text}) => text)")
    equal(text, "your session has ended; sign in, and try again", "the error of a dialog that is still open")


def test_staff_get_a_next_step_for_every_fault(lab: Lab) -> None:
    true(len(FAULTS) > 60 and len(WARNINGS) > 40, "faults.def was read")
    venue = make_site(lab)
    expected = {f"{kind}-{code}" for kind in ("source", "own") for code in [*FAULTS, "offline"]}
    expected |= {"asked", "shows-offline", "shows-no-signal", "shows-process-failed"}
    with venue.page("Sam", "staff") as staff:
        staff.wait("every fault", lambda: expected <= set(staff.run(TEXTS)))
        texts = staff.run(TEXTS)
        true("It will switch" in texts["asked"], "an offline screen that was switched is among the texts")
        true("warns-no-tv" in texts, "a warning that staff see is among the texts")
        equal({node: text for node, text in texts.items() if not NEXT_STEP.search(text)}, {}, "without a next step")
        equal({node: text for node, text in texts.items() if SHELL.search(text)}, {}, "with advice for a shell")
        check_ended_session(venue, staff)


def test_another_rooms_source_has_a_next_step_but_no_id_while_it_is_offline(lab: Lab) -> None:
    venue = Venue(lab, {"Bar": ["TV"], "Office": ["TV"]}, ["Payroll"], real=False)
    venue.control.switch(["bar-tv"], "payroll")
    venue.put("rooms", "Office", sources=["payroll"])
    venue.crowd.stop("payroll")
    with venue.page("Sam", "staff", ["Bar"]) as staff:
        staff.select("bar-tv")
        staff.wait_hint("Unknown source is offline. Check its power and network cable, or switch to another source.")
        true("payroll" not in staff.text("body").lower(), "the page does not name the source")
