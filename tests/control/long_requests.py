"""The child process that computes the long answers of a large site."""

import os
import pathlib
import signal

import large_site
from case import equal, true
from control import Control
from lab import wait_for
from large_site import CHECK, answer, children, freeze_check, status


def open_site(lab):
    control = Control(lab.host("office")).start()
    large_site.build(lab, control.call)
    return control


def test_switching_goes_on_during_a_check_and_a_killed_child_fails_only_that(lab):
    control = open_site(lab)
    server, whole = control.process.pid, control.call("POST", "/impact", CHECK)
    equal(whole["refusal"], None, "the check")

    connection, child = freeze_check(server, control.send)
    held = sorted(os.readlink(fd).partition(":")[0] for fd in pathlib.Path(f"/proc/{child}/fd").iterdir())
    equal(held, ["/dev/null"] * 3 + ["pipe"], "the child's descriptors")
    true(control.switch(["tv-1"], "sat")["tv-1"] in ("saved", "active"), "a switch meanwhile")
    os.kill(child, signal.SIGCONT)
    equal(answer(connection), (200, whole), "the check that was held")

    for number in (signal.SIGKILL, signal.SIGTERM):
        connection, child = freeze_check(server, control.send)
        os.kill(child, number)
        if number == signal.SIGTERM:
            os.kill(child, signal.SIGCONT)
        code, body = answer(connection)
        equal((code, body["error"]), (503, "unfinished"), f"after {number!r}")
        equal(children(server), [], "what is left")
    control.process.wait_log("a long request has given no answer: Killed")
    equal(len(control.call("GET", "/week")["days"]), 7, "the next long request")


def test_the_child_ends_with_the_server(lab):
    control = open_site(lab)
    _, child = freeze_check(control.process.pid, control.send)
    control.process.signal(signal.SIGTERM)
    equal(control.process.wait(), 0, "the exit status")
    equal(status(child), {}, "the child after a stop")
    true("has given no answer" not in control.process.log(), "a stop is no failure")

    _, child = freeze_check(control.start().process.pid, control.send)
    control.process.kill()
    wait_for("the child ends", lambda: status(child).get("State", "Z").startswith("Z"))
    control.start()
