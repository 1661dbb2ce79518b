"""Clocks that are wrong, that leap and that stand still, under running agents and tools."""

import json
import os
import signal
import time

import agent
import case
from case import equal, exits, true
from clock import Clock
from lab import wait_for
from snoop import snoop_until_heard

HOUR_S = 3600
DAY_S = 24 * HOUR_S
PAIRED = {"producer": (), "consumer": ("enc", (1, "op-copied"))}  # in the state of a copy
BEYOND_2038_S = 2**31 + 365 * 86400  # more than 31 bits of seconds


def warned(of, text):
    return any(text in warning for warning in of.status()["warnings"])


def test_a_clock_far_from_the_others_is_said_by_its_own_host_until_it_is_set(lab):
    clock = Clock(lab, "odd", wall_s=630)
    enc, dec = case.encoder(lab), case.decoder(lab)
    odd = case.decoder(lab, "odd", start=False).start(env=clock.env)
    text = "this host's clock is 10 min ahead of the 2 most recently seen nodes"
    case.wait_both(enc, dec)
    enc.wait_hears("odd")
    odd.wait_status("its clock is wrong", lambda s: any(text in w for w in s["warnings"]))
    odd.process.wait_log("clock-apart")
    odd.process.wait_log(text)
    true(text in exits(odd.yoke("list"), 0, "list on the odd host").err, "list does not say it")
    said = exits(enc.yoke("list"), 0, "list elsewhere")
    true("    its clock is 10 min ahead of this host's" in said.out, said.out)
    node = next(n for n in exits(enc.yoke("list", "--json"), 0, "list").json() if n["id"] == "odd")
    true(600000 < node["clock_ahead_ms"] < 660000, node)
    true(not warned(enc, "clock") and not warned(dec, "clock"), "those whose clock is right were accused")
    equal(odd.status()["self"]["state"], "idle", "state")
    fifo = clock.set(0)
    odd.process.wait_log("clock-level")
    os.close(fifo)
    odd.wait_status("no warning any more", lambda s: not any("clock" in w for w in s["warnings"]))
    equal(odd.process.log().count("clock-apart"), 1, "how often it was said")


def test_every_node_of_this_host_has_its_clock(lab):
    def clocks():
        return {node["id"]: node["clock_ahead_ms"] for node in exits(dec.yoke("list", "--json"), 0, "list").json()}

    dec = case.decoder(lab)
    dec.wait_status("has run for so long that tools do not listen", lambda status: status["up_ms"] > 5000)
    equal(clocks(), {"dec": 0}, "with one agent")
    case.wait_both(case.encoder(lab, "enc", dec.host), dec)
    equal(clocks(), {"dec": 0, "enc": 0}, "with two agents")
    said = dec.yoke("why", "dec", "--json").out
    true("in sync with this host" in said, said)


def test_a_node_whose_numbers_are_ahead_of_the_clock_says_that_it_is_mute(lab):
    enc, dec = case.encoder(lab), case.decoder(lab, start=False)
    dec.state_file.write_bytes(agent.state_text(time.time_ns() + 2 * HOUR_S * 10**9, "enc", (3, "op-x")))
    dec.state_file.chmod(0o600)
    dec.start()
    text = "this node's sequence numbers are over an hour ahead of the clock, so others drop its frames"
    dec.process.wait_log("clock-ahead")
    dec.process.wait_log(text)
    true(warned(dec, text), dec.status()["warnings"])
    true(text in exits(dec.yoke("list"), 0, "list").err, "list does not say it")
    said = exits(dec.yoke("why", "dec"), 1, "why on its host").out
    true(text in said and "--commission" in said, said)
    said = exits(enc.yoke("why", "dec"), 1, "why elsewhere").out
    true("were saved while its clock was" in said, said)
    dec.wait_hears("enc")
    enc.wait_status("dropped its frames", lambda s: s["drops"]["stale"] > 1)
    equal(enc.status()["nodes"], [], "whom the others hear")
    equal(dec.status()["self"]["pairing"]["producer"], "enc", "pairing")


def test_of_two_nodes_nobody_knows_whose_clock_is_wrong(lab):
    clock = Clock(lab, "enc", wall_s=1800)
    case.encoder(lab, start=False).start(env=clock.env)
    dec = case.decoder(lab)
    dec.wait_hears("enc")
    dec.wait_status("clocks differ", lambda s: any("clocks differ: this host is" in w for w in s["warnings"]))


def test_a_board_that_boots_in_1970_works_once_its_clock_is_set(lab):
    clock = Clock(lab, "dec", wall_s=-time.time() + 100)
    enc = case.encoder(lab)
    dec = case.decoder(lab, start=False)
    dec.start(env=clock.env)
    dec.process.wait_log("this host's clock reads 1970-01-01")
    dec.wait_status("why nobody is heard", lambda s: any("clock is over an hour behind" in w for w in s["warnings"]))
    true(warned(dec, "clock reads 1970"), dec.status()["warnings"])
    true(dec.saved()["seq"] < 10**15, "the numbers of 1970 are small")
    fifo = clock.set(0)
    dec.process.wait_log("clock is now set")
    os.close(fifo)
    case.wait_both(enc, dec)
    dec.wait_status("no warning any more", lambda s: not any("clock" in w for w in s["warnings"]))
    case.pair(enc, "dec", "enc")
    dec.wait_state("active")


def test_a_board_that_boots_in_the_future_is_heard(lab):
    clock = Clock(lab, "dec", wall_s=200 * DAY_S)
    enc, dec = case.encoder(lab), case.decoder(lab, start=False)

    def starts_and_hears_enc_in_time():
        """On a busy machine nothing may come within the 3 s that it listens."""
        dec.start(env=clock.env)
        heard, _, _ = dec.process.log().partition(" started {}")
        if "peer-new" in heard:
            return True
        dec.stop()
        dec.state_file.unlink()
        return False
    wait_for("dec hears enc before it reserves numbers", starts_and_hears_enc_in_time)
    enc.wait_hears("dec")
    true(dec.saved()["seq"] < time.time_ns() + HOUR_S * 10**9, "the numbers are by the wrong date")
    dec.process.wait_log("clock-apart")
    case.pair(enc, "dec", "enc")


def test_a_copy_that_ran_for_a_moment_leaves_its_original_heard(lab):
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    case.pair(enc, "dec", "enc")
    copies = []
    for of, role, media in ((enc, "producer", case.MEDIA), (dec, "consumer", None)):
        copy = agent.Agent(lab.host(f"copy-{of.id}"), of.id, role, media=media, state_dir=lab.dir / f"copy-{of.id}")
        copy.state_file.write_bytes(agent.state_text(time.time_ns() + 60 * 10**9, *PAIRED[role]))
        copy.state_file.chmod(0o600)
        copies.append(copy.start())
    for original, other in ((enc, dec), (dec, enc)):
        original.process.wait_log("id-conflict")
        other.wait_status(f"drops the frames of {original.id}", lambda s: s["drops"]["stale"] > 0)
    for copy in copies:
        copy.stop()
    enc.process.wait_log("node-returned")
    dec.process.wait_log("peer-returned")
    case.wait_both(enc, dec)
    dec.wait_state("active")


def test_after_2038_everything_works(lab):
    clock = Clock(lab, "site", wall_s=BEYOND_2038_S - time.time())
    enc = case.encoder(lab, start=False).start(env=clock.env)
    dec = case.decoder(lab, start=False)
    dec.start(env=clock.env)
    case.wait_both(enc, dec)
    exits(dec.yoke("pair", "dec", "enc", "--wait", "active", "--timeout", "60", env=clock.env), 0, "pair")
    true(dec.saved()["seq"] > 2**31 * 10**9, dec.saved())
    seen, capture = snoop_until_heard(dec.host, ["enc", "dec"], "--config", dec.config_file, "--json", env=clock.env)
    frames = [line for line in map(json.loads, seen.splitlines()) if line["type"] == "frame"]
    true(frames and all(f["verdict"] == "accept" and f["time"] > 2**31 and f["frame"]["ts"] > 2**31
                        for f in frames), frames[:2])
    played = exits(dec.yoke("snoop", "--read", capture, "--json"), 0, "read").json()
    true(any(line["type"] == "frame" and line["time"] > 2**31 for line in played), played[:2])
    true("2039-" in dec.process.log(), dec.process.log()[:200])
    equal(dec.stop(), 0, "stop")
    dec.start(env=clock.env)
    dec.wait_state("active")


@case.alone
def test_who_was_stopped_for_an_hour_goes_on_at_once_and_without_a_storm(lab):
    clock = Clock(lab, "dec")
    enc = case.encoder(lab)
    dec = case.decoder(lab, start=False)
    dec.start(env=clock.env)
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    observer = case.observe(lab)
    version = dec.saved()["pairing"]
    dec.process.signal(signal.SIGSTOP)
    wait_for("enc misses dec", lambda: not any(n["live"] for n in enc.status()["nodes"]))
    mark = observer.mark()
    clock.leap(HOUR_S)
    dec.process.signal(signal.SIGCONT)
    continued = time.monotonic()
    enc.wait_hears("dec")
    case.within(time.monotonic() - continued, 20, "until the others hear it again")
    dec.wait_state("active")
    true(dec.status()["up_ms"] > HOUR_S * 1000, "the hour did not pass")
    time_of_a_storm = time.monotonic() + 5
    wait_for("what it says settles", lambda: time.monotonic() > time_of_a_storm)
    said = [h.frame for h in observer.heard[mark:] if h.frame is not None and h.frame["origin"] == "dec"]
    events = [f["body"]["event"] for f in said if f["type"] == "evt"]
    equal(events, [], "its events: enc was never silent")
    seconds = time.monotonic() - continued
    true(len(said) <= 8 + seconds / 1.5, f"{len(said)} frames in {seconds:.1f} s: {said}")
    equal(dec.saved()["pairing"], version, "the pairing")
