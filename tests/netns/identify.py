"""yoke identify: each screen shows its own name, and whoever asked sees which do."""

import time

import agent
import case
from case import equal, exits, true
from lab import wait_for
from snoop_check import keeps_all, started


def texts(screen):
    """What the agent wrote on its screen, in order."""
    return [line.split('on the screen: "', 1)[1].rsplit('"', 1)[0]
            for line in screen.process.log().splitlines() if 'on the screen: "' in line]


def shown(result):
    """Screens and whether they show their names, as --json prints it."""
    return {line["id"]: line["shown"] for line in result.json()}


def test_all_screens_show_their_names_and_are_listed(lab):
    checker = started(lab)
    observer = case.observe(lab)
    enc = case.encoder(lab)
    screens = [case.decoder(lab, f"dec-{i}", name=f"Wall {i}") for i in range(3)]
    usb = case.decoder(lab, "usb", kind="usb")
    for screen in (*screens, usb):
        case.wait_both(enc, screen)
    done = exits(enc.yoke("identify", "--json"), 0, "identify")
    equal(done.json()[0], {"v": 1, "type": "screen", "id": "dec-0", "name": "Wall 0", "shown": True}, "a line")
    equal(shown(done), {"dec-0": True, "dec-1": True, "dec-2": True}, "screens")
    asked = observer.wait("the third copy", "evt", where=lambda b: b["event"] == "identify", count=3)
    equal(asked.frame["body"]["detail"], {"screens": None, "seconds": 60}, "detail")
    true(asked.frame["origin"].startswith("cli-"), "who asked is seen in the origin")
    for number, screen in enumerate(screens):
        equal(texts(screen), [rf"Wall {number}\n{screen.id}"], f"{screen.id}: shown once, however many copies came")
    equal(texts(usb), [], "a USB port is not a screen")
    keeps_all(checker, 15)


def test_only_the_named_ones_show_theirs_until_the_time_is_over(lab):
    first, second = case.decoder(lab, "dec-1", name="Saal links"), case.decoder(lab, "dec-2", name="Saal rechts")
    case.wait_both(first, second)
    done = exits(first.yoke("identify", "Saal rechts", "--for", "1"), 0, "identify by name")
    true("shows it" in done.out and "Saal rechts" in done.out and "dec-1" not in done.out, done.out)
    wait_for("the name is removed", lambda: texts(second) == [r"Saal rechts\ndec-2", ""], explain=lambda: texts(second))
    equal(texts(first), [], "the other one")


def test_a_screen_that_cannot_show_a_text_is_named(lab):
    able = case.decoder(lab, "dec-1")
    unable = case.decoder(lab, "dec-2", driver={"type": "igmp"})
    case.wait_both(able, unable)
    done = exits(able.yoke("identify", "--json"), 69, "one is silent")
    equal(shown(done), {"dec-1": True, "dec-2": False}, "screens")
    true("1 of 2 screens did not respond" in done.err, done.err)


def test_whoever_is_no_screen_is_refused(lab):
    enc, dec = case.encoder(lab), case.decoder(lab, "screen-1")
    case.wait_both(enc, dec)
    case.refused(enc.yoke("identify", "screen-2"), 64, "screen-2", "did you mean screen-1?")
    case.refused(enc.yoke("identify", "screen-1", "enc"), 64, "enc", "is not a screen")
    case.refused(enc.yoke("identify", "--for", "601"), 64, "--for", "601")
    equal(texts(dec), [], "nothing was asked")


def test_a_site_without_a_screen_is_said(lab):
    enc = case.encoder(lab)
    done = exits(enc.yoke("identify"), 69, "nobody to ask")
    equal(done.out, "", "standard output")
    true("no screens found" in done.err, done.err)


def recorded(node, event, detail=None):
    """Sends it as somebody would who recorded it two hours ago."""
    then = time.time() - 2 * 3600
    node.send("evt", {"event": event, "detail": detail or {}}, seq=int(then * 1e9), ts=then)


def test_a_recorded_request_covers_no_picture(lab):
    """An agent that has restarted remembers no sender, so anybody could send it again."""
    enc, dec = case.encoder(lab), case.decoder(lab, name="Wall")
    recorder = case.join(lab, lab.host("py"), "cli-desk", None)
    case.wait_both(enc, dec)
    recorded(recorder, "identify", {"screens": None, "seconds": 600})
    case.pair(dec, "dec", "enc", wait="applied")  # what comes later is answered
    equal(texts(dec), [], "texts")


def test_a_recorded_answer_does_not_count(lab):
    """A tool begins without knowing any sender."""
    dec = case.decoder(lab, "dec-1", driver={"type": "igmp"})
    off = case.join(lab, lab.host("py"), "dec-2", None)
    tool = dec.host.spawn("identify", [agent.YOKE, "identify", "--json", "--config", dec.config_file])
    off.wait("the tool asks", "evt", where=lambda body: body["event"] == "identify")
    recorded(off, "identified")
    equal(tool.wait(), 69, "exit status")
    true('"dec-1"' in tool.log() and "dec-2" not in tool.log(), tool.log())
