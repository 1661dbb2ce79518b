"""The last release opens a database in which a takeover is running."""

import case
from case import equal
from control import Control, many_screens
from old_nodes import released_yoke, start_with


def test_a_rollback_has_the_former_locks_and_the_next_upgrade_can_end_it(lab):
    office = lab.host("office")
    control = Control(office).start()
    (screen,) = many_screens(lab.host("wall"), 1)
    for name in ("lessons", "alarm"):
        case.encoder(lab, name, office, media={"of": name})
    control.wait_heard(screen.id, "lessons", "alarm")
    control.switch([screen.id], "lessons")
    control.call("PUT", "/locks", {"screens": [screen.id], "reason": "exam"})
    control.call("PUT", "/salvos/Drill", {"takeover": True, "lines": [{"screen": "*", "source": "alarm"}]})
    control.call("POST", "/salvos/Drill/run", {})
    equal(control.process.end(), 0, "the stop")

    start_with(released_yoke(lab), control)
    equal([lock["reason"] for lock in control.call("GET", "/state")["locks"]], ["exam"], "the old server's locks")
    control.call("PUT", "/salvos/Drill", {"ask": True})
    equal(control.process.end(), 0, "the old server's stop")

    control.start().wait_heard(screen.id)
    equal(screen.saved()["pairing"]["producer"], "alarm", "the screen")
    control.call("POST", "/salvos/Drill/run", {"end": True})
    equal(screen.saved()["pairing"]["producer"], "lessons", "the screen after the end")
