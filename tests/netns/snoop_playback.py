"""yoke snoop --read with captures that are merged, reordered, end in silence, or arrive through a pipe."""

import json
import os
import pathlib
import re
import signal
import subprocess

import agent
import case
import pcap
import wire
from case import equal, exits, true
from lab import DEADLINE_S, wait_for
from snoop import key_of

START = 1790000000
YEAR = 365 * 86400
FORMATS = (pcap.pcap, pcap.pcapng)
ADDRESSES = {"sat": "10.0.0.1", "tv": "10.0.0.2", "desk": "10.0.0.3"}


def frame(origin, at, kind, body, number=0, seq_at=None):
    """A packet that was sent and captured `at` seconds after the start."""
    seq = START * 10**9 + int((at if seq_at is None else seq_at) * 10**6) + number
    raw = wire.encode(
        agent.KEY, {"v": 1, "type": kind, "origin": origin, "seq": seq, "ts": round(START + float(at), 3), "body": body}
    )
    return START + at, pcap.udp(raw, source=ADDRESSES[origin])


def source(at, **more):
    return frame(
        "sat",
        at,
        "ann",
        {
            "role": "producer",
            "kind": "hdmi",
            "name": "sat",
            "state": "active",
            "err": None,
            "media": {"group": "239.10.0.1", "port": 5004},
            "pairing": None,
        },
        **more,
    )


def screen(at, version):
    return frame(
        "tv",
        at,
        "ann",
        {
            "role": "consumer",
            "kind": "hdmi",
            "name": "tv",
            "state": "active",
            "err": None,
            "media": None,
            "pairing": {"producer": "sat", "version": [version, f"op-{version}"]},
        },
        2,
    )


def intent(at, version, consumer="tv", number=0):
    return frame(
        "desk",
        at,
        "int",
        {"op": "pair", "consumer": consumer, "producer": "sat", "version": [version, f"op-{version}"]},
        number,
    )


def ack(at, version):
    return frame("tv", at, "ack", {"version": [version, f"op-{version}"], "applied": True, "reason": "applied"}, 1)


def site(first=0, last=30):
    """A healthy site whose screen is switched every 2 s. It sends two frames in one millisecond."""
    return [
        packet
        for at in range(first, last, 2)
        for packet in (source(at), intent(at + 0.5, at + 1), ack(at + 0.625, at + 1), screen(at + 0.625, at + 1))
    ]


def video(first, last):
    return [(START + at, pcap.udp(bytes(188), group="239.10.0.1", to=5004)) for at in range(first, last)]


def shifted(packets, seconds):
    return [(when + seconds, packet) for when, packet in packets]


def merged(*captures):
    return sorted((packet for capture in captures for packet in capture), key=lambda packet: packet[0])


def command(lab, path, *options):
    return [agent.YOKE, "snoop", "--psk-file", key_of(lab), "--read", path, *options]


def read(lab, packets, *options, form=pcap.pcap):
    (lab.dir / "capture").write_bytes(form(packets))
    return agent.yoke(lab.hosts[0] if lab.hosts else lab.host("mon"), *command(lab, lab.dir / "capture", *options)[1:])


def broken_rules(lab, packets):
    done = read(lab, packets, "--check", "--json")
    rules = done.json()[-1]["rules"]
    exits(done, 1 if rules else 0, "--check")
    return set(rules)


def changes(done):
    return [
        (line["what"], line["id"], round(line["time"] - START, 3))
        for line in done.json()
        if line["what"].startswith("peer-")
    ]


def follow(lab, name, data, *options):
    """A snooper that has been given these bytes through a pipe, and the open end of that pipe."""
    start, end = os.pipe()
    process = (lab.hosts[0] if lab.hosts else lab.host("mon")).spawn(
        name, command(lab, "-", *options), agent.SANITIZER_ENV, stdin=start
    )
    os.close(start)
    os.write(end, data)
    return process, end


def wait_catches_signals(process):
    def is_caught():
        status = pathlib.Path(f"/proc/{process.pid}/status").read_text()
        return "yoke-snoop" in status and int(re.search(r"SigCgt:\s*(\w+)", status)[1], 16) >> (signal.SIGTERM - 1) & 1

    wait_for("the signal handlers", is_caught)


def test_merged_captures_of_a_healthy_site_break_no_rule(lab):
    for offset in (0.002, 0.05, 0.3, 0.9):
        equal(broken_rules(lab, merged(site(), shifted(site(), offset))), set(), f"clocks {offset} s apart")
    equal(broken_rules(lab, merged(site(10), shifted(site(0, 24), 0.1), shifted(site(), 0.7))), set(), "three hosts")
    done = exits(read(lab, merged(site(), shifted(site(), 20)), "--check"), 1, "copies after 20 s look like a replay")
    true("clocks differ" in done.err and "editcap -t" in done.err, done.err)


def test_a_capture_from_both_sides_of_a_relay_breaks_no_rule(lab):
    def relayed(packet):
        copy = bytearray(pcap.udp(packet[28:], source="10.0.1.1", port=20480))
        copy[1] = 7 << 2  # the relay's DSCP
        return bytes(copy)

    equal(
        broken_rules(lab, merged(site(), [(when + 0.01, relayed(packet)) for when, packet in site()])), set(), "rules"
    )
    foreign = [(when + 0.01, pcap.udp(packet[28:], source="10.0.0.9")) for when, packet in site()]
    equal(broken_rules(lab, merged(site(), foreign)), {"seq-foreign"}, "a host that repeats all frames")


def test_an_overtaken_intent_counts_as_received(lab):
    answer = [ack(30.6, 99), *video(31, 40)]
    equal(
        broken_rules(lab, [*site(), intent(30.5, 7, "other", 1), intent(30.5, 99), *answer]), set(), "with the intent"
    )
    equal(broken_rules(lab, [*site(), *answer]), {"ack-unasked"}, "without it")


def test_real_violations_are_reported_in_any_capture(lab):
    for rule, packets in (
        ("seq-back", [source(15, seq_at=3)]),
        ("seq-repeated", shifted([intent(12.5, 13)], 1.5)),
        ("seq-repeated", shifted([source(at) for at in range(10, 28, 2)], 1.5)),
        ("version-back", [screen(15, 3)]),
        ("seq-future", [source(15, seq_at=10**10)]),
    ):
        faulty = merged(site(), packets)
        for name, capture in (
            ("plain", faulty),
            ("merged", merged(faulty, shifted(faulty, 0.05))),
            ("appended", site(100, 120) + faulty),
        ):
            true(rule in broken_rules(lab, capture), f"{rule} in the {name} capture")
    line = read(lab, merged(site(), shifted([source(10)], 1.5)), "--check", "--json").json()[0]
    equal((line["rule"], line["time"] - START), ("seq-repeated", 11.5), "the report has the time of the frame")


def test_time_that_steps_is_named_and_blames_no_node(lab):
    for text, packets in (
        ("steps back by 58 s at packet 61", site(30, 60) + site(0, 30)),
        ("steps back by 28 s at packet 61", site() + site()),
        ("steps back by 1094 days at packet 61", site() + shifted(site(30, 60), -3 * YEAR)),
        ("jumps ahead by 3650 days at packet 61", site() + shifted(site(30, 60), 10 * YEAR)),
        ("jumps ahead by 20717 days at packet 61", shifted(site(), -START) + site(30, 60)),
    ):
        for form in FORMATS:
            done = exits(read(lab, packets, "--check", form=form), 0, text)
            true(text in done.err and "120 accepted" in done.out, f"{text}: {done!r}")
    done = read(lab, site() + shifted(video(0, 1), 10 * YEAR), "-q", "--json")
    equal(changes(done), [("peer-lost", "sat", 34.5), ("peer-lost", "tv", 35.125)], "changes before a jump")
    true("2 nodes" in read(lab, site() + shifted(video(0, 1), 10 * YEAR), "--top").out, "the nodes are not forgotten")


def test_the_history_marks_a_gap_in_a_capture(lab):
    done = read(lab, [source(at) for at in (0, 2, 8, 608, 610)], "--history", "--json")
    equal(
        [(line["type"], line["what"], line["time"] - START) for line in done.json()],
        [
            ("mark", "start", 0),
            ("change", "appeared", 0),
            ("mark", "gap", 8),
            ("mark", "gap-ended", 608),
        ],
        "the lines",
    )
    gap = done.json()[2]["detail"]
    equal((gap["cause"], gap["duration_ms"]), ("capture", 600000), "the gap")
    done = read(lab, site() + site(630, 640), "--history")
    true("no frames for 10 min" in done.out and "querier" not in done.err, f"the cause: {done!r}")


def test_interfaces_with_different_clocks_do_not_speed_up_time(lab):
    packets = [one for packet in site() for one in (packet, (packet[0] - 20, video(0, 1)[0][1]))]
    equal(changes(read(lab, packets, "-q", "--json")), [], "changes")


def test_the_last_packet_of_any_kind_ends_the_capture(lab):
    outage = site(0, 10) + video(10, 70)
    for form in FORMATS:
        equal(
            changes(read(lab, outage, "-q", "--json", form=form)),
            [("peer-lost", "sat", 14.5), ("peer-lost", "tv", 15.125)],
            "changes",
        )
        true(re.search(r"^sat +offline", read(lab, outage, "--top", form=form).out, re.MULTILINE), "--top")
        true("offline" in read(lab, outage, "--topology", "text", form=form).out, "--topology")
    equal(
        changes(read(lab, outage, "-q", "--json", "--for", "15")), [("peer-lost", "sat", 14.5)], "changes within --for"
    )


def test_a_pipe_is_shown_while_it_is_open_and_a_signal_ends_it(lab):
    packets = merged(site(0, 4), shifted([source(2)], 1.5)) + video(4, 12)  # one read takes all of it
    views = (
        ("peer-lost", "--json"),
        ("offline",),
        ("offline", "-q"),
        ("seq-repeated", "--check"),
        ("offline", "--top"),
    )
    runs = [
        (text, options, *follow(lab, f"{form.__name__}{number}", form(packets) + form(packets)[-40:][:3], *options))
        for number, (text, *options) in enumerate(views)
        for form in FORMATS
    ]
    for number, (text, options, process, _) in enumerate(runs):
        process.wait_log(text)
        process.signal(signal.SIGINT if number % 2 else signal.SIGTERM)
        equal(process.wait(), 1 if "--check" in options else 0, f"{options}: {process.log()}")
        true("interrupted after 17 packets" in process.log() and "corrupt" not in process.log(), process.log())


def test_a_signal_ends_the_wait_for_a_header_or_a_writer(lab):
    os.mkfifo(lab.dir / "fifo")
    waiting = [
        follow(lab, f"header{size}", form([])[:size])[0]
        for size, form in ((0, pcap.pcap), (10, pcap.pcap), (11, pcap.pcapng))
    ]
    for process in (*waiting, lab.hosts[0].spawn("fifo", command(lab, lab.dir / "fifo"))):
        wait_catches_signals(process)
        equal(process.end(), 0, process.log())
        true("interrupted after 0 packets" in process.log(), process.log())
    process = lab.hosts[0].spawn("late", command(lab, lab.dir / "fifo"))
    wait_catches_signals(process)
    (lab.dir / "fifo").write_bytes(pcap.pcap(site()))
    equal(process.wait(), 0, process.log())
    true("60 accepted" in process.log(), process.log())


def test_a_slow_reader_loses_nothing_and_does_not_block_a_signal(lab):
    (lab.dir / "long").write_bytes(pcap.pcap(site(0, 600)))
    argv = lab.host("mon").inside(command(lab, lab.dir / "long", "--json"))
    with (
        subprocess.Popen(argv, stdout=subprocess.PIPE) as patient,
        subprocess.Popen(argv, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as stopped,
    ):
        stopped.stdout.readline()
        stopped.terminate()
        equal(stopped.wait(DEADLINE_S), 0, "exit status")
        true("interrupted after" in stopped.stderr.read(), "the message")
        equal(sum(json.loads(line)["type"] == "frame" for line in patient.stdout), 1200, "frames")


def test_a_pipe_that_closes_too_early_is_named(lab):
    for form in FORMATS:
        for size, text in (
            (-5, "truncated after packet 3: the pipe was closed"),
            (9, "the pipe was closed before the first packet"),
        ):
            process, end = follow(lab, f"{form.__name__}{size}", form(site(0, 2))[:size])
            os.close(end)
            equal(process.wait(), 78, process.log())
            true(text in process.log() and (size > 0 or "3 accepted" in process.log()), process.log())


def test_nothing_to_check_and_a_second_file_cause_warnings(lab):
    for options in ((), ("--json",)):
        true(
            "nothing was checked" in exits(read(lab, video(0, 3), "--check", *options), 0, "no frames").err,
            "the warning",
        )
    equal(exits(read(lab, site(), "--check"), 0, "a healthy site").err, "", "warnings")
    done = agent.yoke(lab.hosts[0], *command(lab, "first.pcap", "--read", lab.dir / "capture")[1:])
    case.refused(done, 0, "first.pcap is ignored", "60 accepted")
