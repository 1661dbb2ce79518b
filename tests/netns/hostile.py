"""Datagrams nobody asked for: counted under the right name, and in nobody's way."""

import contextlib
import json
import signal
import statistics
import sys
import threading
import time

import agent
import case
import lab as lab_module
import peer
import snoop
import wire
from case import equal, exits, true
from lab import wait_ended, wait_for

COUNTERS = ("malformed", "version", "auth", "stale", "oversize")


def one_node(lab):
    """A decoder alone, an observer and a peer that may send what it likes."""
    observer = case.observe(lab)
    dec = case.decoder(lab)
    observer.wait("announcement", "ann", "dec")
    rogue = case.join(lab, lab.host("py"), "rogue", None)
    return observer, dec, rogue


def counted(dec, counter, wanted):
    dec.wait_status(f"{counter} {wanted}", lambda s: s["drops"][counter] == wanted)


def reported(observer, counter, wanted):
    """rx-drop with this count comes to the group."""
    observer.wait(f"rx-drop with {counter} {wanted}", "evt", "dec",
                  lambda b: b["event"] == "rx-drop" and b["detail"].get(counter) == wanted)


def test_empty_datagrams_are_counted_as_malformed(lab):
    observer, dec, rogue = one_node(lab)
    for _ in range(3):
        rogue.send_raw(b"")
    reported(observer, "malformed", 3)
    equal({k: dec.status()["drops"][k] for k in COUNTERS},
          {"malformed": 3, "version": 0, "auth": 0, "stale": 0, "oversize": 0}, "drops")
    detail = observer.select("evt", "dec", lambda b: b["event"] == "rx-drop")[-1]
    equal(set(detail.frame["body"]["detail"]), set(COUNTERS), "members of rx-drop")


def test_oversize_is_counted_and_1200_bytes_are_not(lab):
    observer, dec, rogue = one_node(lab)
    frame = wire.canonical(rogue.make("evt", {"event": "started", "detail": {}}))
    rogue.send_raw(frame + b" " * (1200 - len(frame)))
    rogue.send_raw(frame + b" " * (1201 - len(frame)))
    rogue.send_raw(b"x" * 8000)
    reported(observer, "oversize", 2)
    equal(dec.status()["drops"]["malformed"], 0, "malformed")


def test_a_wrong_key_or_none_is_counted_as_auth(lab):
    observer, dec, rogue = one_node(lab)
    frame = rogue.make("bye", {})
    rogue.key = b"another key"
    rogue.send("ann", {"role": "consumer"})
    rogue.send_raw(wire.canonical({**frame, "sig": ""}))
    rogue.send_raw(wire.canonical({**frame, "sig": "0" * 64}))
    rogue.send_raw(wire.canonical({**frame, "sig": "ä" * 64}))
    reported(observer, "auth", 4)
    equal(dec.status()["nodes"], [], "nobody was believed")


def test_version_stale_and_duplicates_are_counted_apart(lab):
    observer, dec, rogue = one_node(lab)
    first = rogue.send("bye", {})
    rogue.send_raw(first)  # the same once more is normal on multicast
    later = rogue.send("bye", {})
    rogue.send_raw(first)
    rogue.send("bye", {}, v=2)
    hour_ns = 3600 * 10**9
    rogue.send("bye", {}, seq=time.time_ns() + hour_ns + 60 * 10**9)
    rogue.send_raw(later)
    rogue.send_raw(b"{}")
    counted(dec, "dup", 2)
    counted(dec, "stale", 2)
    counted(dec, "version", 1)
    counted(dec, "malformed", 1)
    reported(observer, "stale", 2)


def test_drops_are_reported_once_an_interval_at_most(lab):
    observer, dec, rogue = one_node(lab)
    deadline = time.monotonic() + 9
    sent = 0
    while time.monotonic() < deadline:
        rogue.send_raw(b"junk")
        sent += 1
        time.sleep(0.02)
    reported(observer, "malformed", sent)
    # By the sender's clock: a busy machine may hand one over late and the next in time.
    times = [h.frame["ts"] for h in observer.select("evt", "dec",
                                                    lambda b: b["event"] == "rx-drop")]
    gaps = [b - a for a, b in zip(times, times[1:])]
    true(len(gaps) >= 3, f"{len(times)} reports in 9 s")
    true(min(gaps) > 1.9, f"shortest gap {min(gaps):.2f} s")
    mark = observer.mark()
    observer.wait("announcements", "ann", "dec", since=mark, count=2)
    equal(observer.select("evt", "dec", lambda b: b["event"] == "rx-drop", mark), [],
          "reports when nothing changed")


def test_own_frames_that_come_back_count_nowhere(lab):
    observer, dec, _ = one_node(lab)
    observer.wait("announcements", "ann", "dec", count=3)
    equal({k: v for k, v in dec.status()["drops"].items() if v}, {}, "drops")
    equal(dec.status()["nodes"], [], "it is no peer of its own")


def test_only_the_group_on_its_interface_is_heard(lab):
    observer, dec, rogue = one_node(lab)
    junk = b"not for the group"
    with dec.host.entered():
        elsewhere = peer.open_group(dec.host.address, group="239.99.99.99")
    wait_for("the switch knows who wants it", lambda: lab.forwards("239.99.99.99", dec.host))
    rogue.sock.sendto(junk, (dec.host.address, agent.PORT))
    rogue.sock.sendto(junk, ("239.99.99.99", agent.PORT))
    elsewhere.settimeout(lab_module.DEADLINE_S)
    equal(elsewhere.recv(2048), junk, "the other group's datagram came to the host")
    elsewhere.close()
    inner = peer.Peer("inner", agent.KEY, "127.0.0.1", role="producer", host=dec.host).start()
    lab.on_close(inner.close)
    inner.wait("it hears itself on the loopback interface", "ann", "inner")
    rogue.send("ann", {"role": "producer", "kind": "hdmi", "name": "r", "state": "idle",
                       "err": None, "pairing": None, "media": None})
    dec.wait_hears("rogue")
    status = dec.status()
    equal([n["id"] for n in status["nodes"]], ["rogue"], "who is heard")
    equal({k: v for k, v in status["drops"].items() if v}, {}, "drops")
    true(observer.select("ann", "dec"), "it speaks")


def test_a_forged_frame_moves_no_high_water(lab):
    observer, dec, rogue = one_node(lab)
    forged = rogue.make("bye", {}, seq=time.time_ns() + 10**12)
    rogue.send_raw(wire.canonical({**forged, "sig": "0" * 64}))
    rogue.send("ann", {"role": "nobody"}, seq=time.time_ns() + 10**12)  # signed, but no body
    counted(dec, "auth", 1)
    counted(dec, "malformed", 1)
    rogue.send("ann", {"role": "producer", "kind": "hdmi", "name": "r", "state": "idle",
                       "err": None, "pairing": None, "media": None})
    dec.wait_hears("rogue")
    reported(observer, "auth", 1)


def test_who_sends_the_frames_of_others_again_is_no_second_sender(lab):
    """Somebody without the key: where the original is lost, the copy is the first that comes, and verifies."""
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    echo = case.join(lab, lab.host("echo"), "echo", None, key=b"another key")
    echo.report = lambda heard: heard.source[0] == enc.host.address and echo.send_raw(heard.raw)

    def hears_enc_again():
        since = time.monotonic()
        return dec.wait_status("a new announcement", lambda s: any(
            n["id"] == "enc" and n["age_ms"] / 1000 + 0.2 < time.monotonic() - since for n in s["nodes"]))

    for _ in range(2):
        dec.host.ignore(enc.host.address)
        hears_enc_again()
        dec.host.ignore(None)
        status = hears_enc_again()
    equal(status["warnings"], [], "warnings")
    equal([(n["address"], n["also_at"]) for n in status["nodes"]], [(enc.host.address, None)], "where it is")
    true("two-senders" not in dec.process.log(), "nor was it said")


@contextlib.contextmanager
def sent_again(rogue, raw):
    """Somebody without the key sends this recorded frame all the time."""
    ended = threading.Event()
    sender = threading.Thread(target=lambda: [rogue.send_raw(raw) for _ in iter(lambda: ended.wait(0.002), True)])
    sender.start()
    try:
        yield
    finally:
        ended.set()
        wait_ended(sender)


def test_old_announcements_sent_again_do_not_hide_what_holds_now(lab):
    """Somebody without the key, against tools on a host without an agent, which know no numbers yet."""
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    rogue, desk = case.join(lab, lab.host("rogue"), "rogue", None), lab.host("desk")
    old = rogue.wait("an announcement", "ann", "dec")
    for _ in range(3):
        case.pair(dec, "dec", "enc")
        exits(dec.yoke("unpair", "dec"), 0, "unpair")
    wait_for("that announcement is old", lambda: time.monotonic() - old.at > 2)
    site = ("--psk-file", dec.key_file, "--interface", "eth0")
    with sent_again(rogue, old.raw):
        for _ in range(3):
            exits(agent.yoke(desk, "pair", "dec", "enc", *site), 0, "pair")
            wait_for("why hears it", lambda: "paired    with enc" in agent.yoke(desk, "why", "dec", *site).out)
            exits(agent.yoke(desk, "unpair", "dec", *site), 0, "unpair")


def test_a_device_that_was_replaced_does_not_get_its_name_back(lab):
    enc, dec, hour_s = case.encoder(lab), case.decoder(lab, name="Lobby"), 3600
    rogue, desk = case.join(lab, lab.host("rogue"), "dec-old", None), lab.host("desk")
    case.wait_both(enc, dec)
    recorded = rogue.make("ann", {"role": "consumer", "kind": "hdmi", "name": "Lobby", "state": "idle", "err": None, "media": None,
                                  "pairing": {"producer": None, "version": [0, ""]}},
                          ts=time.time() - hour_s, seq=time.time_ns() - hour_s * 10**9)
    with sent_again(rogue, wire.canonical(recorded)):
        for _ in range(agent.ATTEMPTS):  # on a busy machine, `dec` may be silent for as long as the tool listens
            done = agent.yoke(desk, "pair", "Lobby", "enc", "--psk-file", dec.key_file, "--interface", "eth0")
            if done.exit == 0:
                break
    exits(done, 0, "pair")
    dec.wait_shows("enc")


def test_a_refused_intent_sent_again_at_a_restart_switches_nothing(lab):
    enc, keys, dec = case.encoder(lab), case.encoder(lab, "keys", kind="usb"), case.decoder(lab)
    rogue = case.join(lab, lab.host("rogue"), "rogue", None)
    case.wait_both(enc, dec)
    case.wait_both(keys, dec)
    case.pair(dec, "dec", "enc")
    exits(dec.yoke("pair", "dec", "keys"), 1, "another kind")
    refused = rogue.wait("what was refused", "int", where=lambda body: body["producer"] == "keys").raw
    equal(dec.stop(), 0, "exit status")
    with sent_again(rogue, refused):
        dec.start()
        dec.wait_hears("keys")
        dec.wait_state("active")
        equal(dec.status()["self"]["pairing"]["producer"], "enc", "what it shows")


def flood_from(host):
    """20,000 datagrams a second that no receiver may accept, until it is ended."""
    return host.spawn("flood", [sys.executable, lab_module.ROOT / "tests/lib/peer.py", "junk",
                                "--address", host.address, "--rate", "20000",
                                "--seconds", "600"])


def switch_repeatedly(dec):
    """Each operation must be saved. Returns their median duration."""
    verbs = (("pair", "dec", "enc"), ("unpair", "dec")) * 5
    return statistics.median(exits(dec.yoke(*verb, "--json"), 0, verb[0]).elapsed_s for verb in verbs)


@case.alone
def test_a_flood_of_junk_prevents_no_announcement_ack_or_stop(lab):
    lab_module.need_nftables()
    rogue = lab.host("rogue")
    observer = case.observe(lab)
    # The observer is Python and would drown: what the rogue sends is dropped before its socket.
    observer.host.run(["nft", "add table ip quiet; add chain ip quiet in "
                       "{ type filter hook input priority 0; }; "
                       f"add rule ip quiet in ip saddr {rogue.address} drop"])
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    case.record("calm-switch", switch_repeatedly(dec))
    flood = flood_from(rogue)
    wait_for("the flood has begun", lambda: sum(case.drops(dec).values()) > 5000)
    start = observer.mark()
    case.record("junk-switch", switch_repeatedly(dec))
    observer.wait("announcements in the flood", "ann", "enc", since=start, count=6)
    equal(dec.stop(), 0, "exit status: it stops in time")
    heard = observer.select("ann", "enc", since=start)
    case.never_lost(heard, "in the flood")
    case.record("junk-interval", statistics.median(case.sent_after(one, other) for one, other in zip(heard, heard[1:])))
    equal(flood.end(), 0, "the flood lasted as long as the measurement")
    sent = int(flood.log())
    enc.wait_status(f"of {sent} all are accounted for",
                    lambda s: sum(s["drops"].values()) + s["kernel_drops"] >= 0.95 * sent)


def test_junk_of_every_sort_crashes_nobody(lab):
    observer, dec, rogue = one_node(lab)
    datagrams = peer.junk_datagrams(2000, seed=7)
    for number, raw in enumerate(datagrams):
        rogue.send_raw(raw)
        if number % 100 == 99:
            time.sleep(0.01)
    dec.wait_status("all of it is counted", lambda s: sum(s["drops"].values())
                    + s["kernel_drops"] >= len(datagrams))
    mark = observer.mark()
    observer.wait("it goes on", "ann", "dec", since=mark)
    exits(dec.yoke("unpair", "dec"), 0, "and answers")
    true(json.dumps(dec.status()), "status")


def test_numbers_at_their_ends_overflow_nowhere(lab):
    """An overflow ends the program that has it when the build has UBSan (SAN=undefined)."""
    monitors = [snoop.Snooper(lab, lab.host(f"mon-{i}"), snoop.key_of(lab), *face)
                for i, face in enumerate((("--check",), ("--json", "--http", "0"), ("--topology", "json")))]
    dec = case.decoder(lab)
    most = wire.COUNT_MAX
    newest = [most, "far"]
    ann = {"kind": "hdmi", "name": "", "state": "active", "err": None}
    said = [("ann", {**ann, "role": "consumer", "pairing": {"producer": "far-2", "version": newest}, "media": None}),
            ("ack", {"version": newest, "applied": True, "reason": "applied"}),
            ("int", {"op": "unpair", "consumer": "far-3", "version": newest}),
            ("evt", {"event": "rx-drop", "detail": dict.fromkeys(COUNTERS, most)})]
    rogues = [case.join(lab, lab.host(f"py-{origin}"), origin, None) for origin in ("far-1", "dec", "far-2")]
    for rogue in rogues:  # soon after each other, so that all are present
        if rogue.id == "far-2":
            said[0] = ("ann", {**ann, "role": "producer", "pairing": None,
                               "media": {"group": "239.1.2.3", "port": most}})
        for ts in (-1e300, 5, 1e300, -1, most, -most):
            for kind, body in said:
                rogue.send(kind, body, ts=ts)
    dec.wait_hears("far-2")
    exits(dec.yoke("list"), 0, "list")
    exits(dec.yoke("pair", "far-1", "far-2"), 65, "there is no newer version")
    exits(dec.yoke("why", "far-1"), 1, "why")
    equal(dec.stop(), 0, "the agent stops in an orderly way")
    for monitor in monitors:
        monitor.process.signal(signal.SIGINT)
        true(monitor.process.wait() in (0, 1), f"it ends in an orderly way: {monitor.process.log()}")
