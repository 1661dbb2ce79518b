"""`yoke pair` with a producer that was never heard: scripts get a warning, terminals a typo guard."""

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
    argv = [agent.YOKE, "pair", "dec", producer, "--config", dec.config_file, "--timeout", "20", *options]
    try:
        return subprocess.run(
            dec.host.inside(argv), stderr=subprocess.PIPE, text=True, check=False, timeout=TOOL_LIMIT_S, **streams
        )
    finally:
        os.close(master)
        os.close(slave)


def test_the_typo_guard_needs_two_terminals_or_known(lab):
    dec = case.decoder(lab)
    paired = None
    for number, (terminals, options, status) in enumerate(
        (
            ([], [], 0),
            (["stdin"], [], 0),
            (["stdout"], [], 0),
            (["stdin", "stdout"], ["--blind"], 0),
            (["stdin", "stdout"], [], 69),
            ([], ["--known", "--json"], 69),
        )
    ):
        producer = f"new-{number}"
        done = pair_with_terminals(dec, terminals, producer, options)
        what = f"{terminals} {options}: {done.stderr}"
        equal(done.returncode, status, what)
        true(f"{producer}: {WARNING if status == 0 else 'unknown source'}" in done.stderr, what)
        paired = producer if status == 0 else paired
        equal(dec.saved()["pairing"]["producer"], paired, what)


def test_several_consumers_get_one_warning_and_clean_json(lab):
    enc, *_ = several.site(lab, (["bar-1", "bar-2"], "hdmi"), (["bar-usb", "seat-1"], "usb"))
    for pattern, producer, consumers in (("bar-*", "sat-33", ["bar-1", "bar-2"]), ("seat-*", "keys", ["seat-1"])):
        done = exits(enc.yoke("pair", pattern, producer, "--json"), 0, pattern)
        equal(several.outcomes(done), dict.fromkeys(consumers, "applied"), "outcomes")
        equal(done.err.count(f"{producer}: {WARNING}"), 1, done.err)
