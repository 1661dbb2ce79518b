"""`yoke pair` with a producer that was never heard: it waits, and switches nothing without --blind."""

import os
import subprocess

import agent
import case
import several
from case import equal, exits, true
from lab import TOOL_LIMIT_S

WARNING = "offline; the pairing stays pending"


def pair_with_terminals(dec, terminals, producer, options):
    """Runs `yoke pair` with the named standard streams on a pseudo-terminal."""
    master, slave = os.openpty()
    streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, **dict.fromkeys(terminals, slave)}
    argv = [agent.YOKE, "pair", "dec", producer, "--config", dec.config_file, *options]
    try:
        return subprocess.run(
            dec.host.inside(argv), stderr=subprocess.PIPE, text=True, check=False, timeout=TOOL_LIMIT_S, **streams
        )
    finally:
        os.close(master)
        os.close(slave)


def test_only_blind_pairs_it_whatever_the_streams_are(lab):
    dec = case.decoder(lab)
    dec.wait_status("it knows the site", lambda status: status["up_ms"] > 2600)
    paired = None
    for number, (terminals, options, status) in enumerate(
        (
            ([], ["--blind"], 0),
            ([], [], 69),
            (["stdin"], [], 69),
            (["stdout"], [], 69),
            (["stdin", "stdout"], [], 69),
            (["stdin", "stdout"], ["--blind"], 0),
            ([], ["--json"], 69),
        )
    ):
        producer = f"new-{number}"
        done = pair_with_terminals(dec, terminals, producer, [*options, "--timeout", "20" if status == 0 else "1"])
        what = f"{terminals} {options}: {done.stderr}"
        equal(done.returncode, status, what)
        true(f"{producer}: {WARNING if status == 0 else 'offline or unknown source'}" in done.stderr, what)
        true(status == 0 or not done.stdout, f"a result was printed: {done.stdout}")
        paired = producer if status == 0 else paired
        equal(dec.saved()["pairing"]["producer"], paired, what)


def test_no_screen_of_a_list_pattern_or_wall_gets_an_intent(lab):
    enc, crowd = several.site(lab, (["bar-1", "bar-2"], "hdmi"))
    for words, status, said in (
        (["bar-1", "bar-2", "sat-33"], 69, "unknown source"),
        (["bar-*", "sat-33"], 69, "unknown source"),
        (["bar-*", "sat-33", "--wall", "1x2"], 69, "unknown source"),
        (["bar-*", "Sky Sports"], 64, "no node with this ID or name"),
    ):
        done = enc.yoke("pair", *words, "--timeout", "1", "--json")
        case.refused(done, status, said)
        equal(done.out, "", "results")
        true(done.elapsed_s >= 1, f"{words}: it did not wait: {done!r}")
    equal(crowd.asked, [], "intents")


def test_a_source_that_starts_meanwhile_is_paired(lab):
    """It starts after the time for which the commands would listen anyway. The pattern matches a USB port too."""
    enc, screens, ports = several.site(lab, (["by-id", "by-name", "spaced", "bar-1"], "hdmi"), (["bar-usb"], "usb"))
    commands = [
        enc.host.spawn_listener(
            f"pair-{number}", [agent.YOKE, "pair", *words, "--timeout", "90", "--config", enc.config_file], agent.GROUP
        )
        for number, words in enumerate(
            (("by-id", "sat-4"), ("by-name", "Satellite"), ("spaced", "Sky Sports"), ("bar-*", "Satellite"))
        )
    ]
    observer = case.observe(lab)
    observer.wait("some seconds", "ann", enc.id, since=observer.mark(), count=4)
    equal(screens.asked, [], "intents before the sources have started")
    case.encoder(lab, "sat-4", name="Satellite", media=case.OTHER_MEDIA)
    case.encoder(lab, "sky", name="Sky Sports", media={"group": "239.10.0.77", "port": 5004})
    for command in commands:
        equal(command.wait(), 0, command.log())
    equal(
        {screen: pairing["producer"] for screen, pairing in screens.pairings.items()},
        {"by-id": "sat-4", "by-name": "sat-4", "spaced": "sky", "bar-1": "sat-4"},
        "pairings",
    )
    equal(ports.asked, [], "intents for the USB port")


def test_a_source_that_is_remembered_or_paired_and_a_screen_that_is_off_need_no_option(lab):
    enc, first, second = case.encoder(lab, name="Satellite"), case.decoder(lab, "tv-1"), case.decoder(lab, "tv-2")
    case.wait_both(enc, first)
    case.wait_both(first, second)
    enc.stop()
    first.wait_status("the source has left", lambda status: any(node.get("gone") for node in status["nodes"]))
    exits(first.yoke("pair", "tv-1", "Satellite"), 0, "a source that the agent remembers")
    equal(first.saved()["pairing"]["producer"], "enc", "the pairing")

    exits(first.yoke("pair", "tv-1", "later", "--blind"), 0, "--blind")
    exits(first.yoke("pair", "tv-2", "later"), 0, "a source that a screen is paired with")
    equal(second.saved()["pairing"]["producer"], "later", "the pairing")

    second.stop()
    done = exits(first.yoke("pair", "tv-2", "enc", "--timeout", "1", "--json"), 69, "a screen that is off")
    equal(done.json()[-1]["outcome"], "unanswered", "the outcome")
    second.start().wait_status("it catches up", lambda status: status["self"]["pairing"]["producer"] == "enc")


def test_a_mistyped_fallback_is_refused_too(lab):
    dec = case.decoder(lab, driver={"type": "igmp", "player": "screen"})
    case.refused(dec.yoke("set", "dec", "fallback=signge"), 64, "no node with this ID or name")


def test_several_consumers_get_one_warning_and_clean_json(lab):
    enc, *_ = several.site(lab, (["bar-1", "bar-2"], "hdmi"), (["bar-usb", "seat-1"], "usb"))
    for pattern, producer, consumers in (("bar-*", "sat-33", ["bar-1", "bar-2"]), ("seat-*", "keys", ["seat-1"])):
        done = exits(enc.yoke("pair", pattern, producer, "--blind", "--json"), 0, pattern)
        equal(several.outcomes(done), dict.fromkeys(consumers, "applied"), "outcomes")
        equal(done.err.count(f"{producer}: {WARNING}"), 1, done.err)
