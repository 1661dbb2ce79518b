"""yoke snoop --history and the other views of a node's condition. tests/venue/evening.py has a whole evening."""

import datetime
import os
import re
import struct

import agent
import case
import snoop_top
from case import equal, exits, true
from clock import Clock
from crowd import Crowd
from snoop import CONTROL, Snooper, key_of, snoop, snoop_until_heard

GREEN, RAW = "#2e7d32", "\x1b\x7f\x9b\u202e\u200b\u2028\x07"


def add_screen(crowd, node, source, **members):
    pairing = {"producer": source, "version": [1, "op"]}
    crowd.add(node, "consumer", node, **{"pairing": pairing, "state": "active", "faults": [], **members})


def test_names_and_errors_from_the_network_stay_text_on_one_line(lab):
    host = lab.host("mon")
    people, programs = (Snooper(lab, host, key_of(lab), "--history", *more) for more in ([], ["--json"]))
    name, error = f"{RAW}[2J\n<3>evil", "\x01" * 120 + f"\n2027-01-04 21:05:00  forged{RAW}"
    Crowd(lab.host("site")).add("cam", "producer", name, state="error", err=error, faults=["process-failed"])
    line = programs.wait("the node", lambda line: line["what"] == "appeared")
    true(line["detail"]["node"]["name"] == name and error in line["detail"]["text"], f"the object: {line}")
    people.wait_text(r"\[process-failed\]\n")
    for snooper in (people, programs):
        snooper.stop()
        text = snooper.out.read_text()
        true(text.count("\n") == 2 and not any(raw in text for raw in RAW), f"the output: {text!r}")


def test_a_sender_with_another_key_is_told_without_the_name_of_the_node_that_it_claims_to_be(lab):
    history = Snooper(lab, lab.host("mon"), key_of(lab), "--history")
    case.encoder(lab, "cam", name="Roof camera")
    history.wait_text("online")
    stranger = case.join(lab, lab.host("stranger"), "cam", None, key=b"another key")
    for _ in range(20):
        stranger.send("bye", {})
    history.wait_text("another key")
    history.stop()
    lines = history.out.read_text().splitlines()
    true(len(lines) == 3 and "Roof camera" not in lines[2], f"the lines: {lines}")


def test_a_suspend_and_a_clock_that_is_set_back_are_gaps(lab):
    clock = Clock(lab, "mon")
    through = ("env", *(f"{name}={value}" for name, value in clock.env.items()))
    history = Snooper(lab, lab.host("mon"), key_of(lab), "--history", "--json", through=through)
    cam, tv = case.encoder(lab, "cam"), case.decoder(lab, "tv")
    for node in ("cam", "tv"):
        history.wait(node, lambda line, node=node: line.get("id") == node)

    def step(wall_s):
        fifo = clock.set(wall_s)
        lab.on_close(lambda: os.close(fifo))

    step(3)  # as NTP does
    case.wait_both(cam, tv)
    step(-7200)
    history.wait("the step back", lambda line: line["detail"].get("cause") == "clock-back")
    case.join(lab, lab.host("witness"), "witness", None).wait("more than a timeout", "ann", "cam", count=7)
    tv.kill()
    step(8 * 3600)
    history.wait("the dead screen", lambda line: line["what"] == "left")
    lines = history.stop()
    equal(
        [(line["type"], line["what"], line.get("id"), line["detail"].get("cause")) for line in lines[3:]],
        [
            ("mark", "gap", None, "clock-back"),
            ("mark", "gap", None, "suspend"),
            ("mark", "gap-ended", None, "suspend"),
            ("change", "left", "tv", None),
        ],
        "the lines",
    )
    equal((lines[0]["type"], lines[0]["what"]), ("mark", "start"), "the first line")
    equal(round(lines[4]["detail"]["duration_ms"] / 60000), 600, "the minutes of the suspend")
    equal(lines[-1]["detail"]["meanwhile"], True, "that the time of the loss is not known")


def test_the_history_follows_the_time_zone(lab):
    def set_zone(hours):
        """The file is replaced, as timedatectl does it."""
        header = b"TZif" + bytes(16) + struct.pack(">6i", 0, 0, 0, 0, 1, 4)
        (etc / "new").write_bytes(header + struct.pack(">ibb", hours * 3600, 0, 0) + b"ABC\0")
        (etc / "new").rename(etc / "localtime")

    def offset_of(words):
        history.wait_text(words + ".*\n")
        line = next(line for line in history.out.read_text().splitlines() if words in line)
        told = datetime.datetime.fromisoformat(line[:19] + "+00:00")
        return round((told - datetime.datetime.now(datetime.UTC)).total_seconds() / 3600)

    etc = lab.dir / "etc"
    etc.mkdir()
    set_zone(1)
    own_etc = ("unshare", "-m", "sh", "-c", 'mount --bind "$0" /etc && exec env -u TZ "$@"', etc)
    history = Snooper(lab, lab.host("mon"), key_of(lab), "--history", through=own_etc)
    equal(offset_of("begins"), 1, "the first zone")
    set_zone(9)
    cam = case.encoder(lab, "cam")
    case.join(lab, lab.host("witness"), "witness", None).wait("another second", "ann", "cam", count=3)
    cam.stop()
    equal(offset_of("Offline"), 9, "the new zone")


def test_the_map_is_green_only_where_nothing_is_wrong(lab):
    crowd = Crowd(lab.host("site"))
    crowd.add("sat", "producer", "sat", faults=[])
    crowd.add("card", "producer", "card", state="error", faults=["no-signal"])
    add_screen(crowd, "well", "sat")
    add_screen(crowd, "dark", "card")
    add_screen(crowd, "beamer", "sat", faults=["display-not-switched"])
    add_screen(crowd, "asleep", "sat", display="off")
    add_screen(crowd, "spare", "card", state="pending", faults=["no-stream"], showing="sat")
    dot, _ = snoop_until_heard(lab.host("mon"), crowd.nodes, *CONTROL, "--psk-file", key_of(lab), "--topology", "dot")
    nodes = dict(re.findall(r'^  "(\w+)" \[(.*)', dot, re.MULTILINE))
    equal({node for node in nodes if GREEN in nodes[node]}, {"sat", "well"}, f"the green nodes of {dot}")
    equal(re.findall(rf'-> "(\w+)" .*{GREEN}', dot), ["well"], "the green edges")
    for node, text in (
        ("dark", "No signal [no-signal]"),
        ("beamer", "[display-not-switched]"),
        ("asleep", "TV off"),
        ("spare", "fallback sat"),
    ):
        true(text in nodes[node], f"{text} in {nodes[node]}")


def test_top_leaves_its_terminal_blocking(lab):
    screen = snoop_top.Screen(lab, lab.host("mon"))
    screen.wait("the table", lambda text: "RECENT EVENTS" in text)
    shell = screen.tmux("display-message", "-p", "#{pane_pid}").strip()
    with open(f"/proc/{shell}/fdinfo/0", encoding="ascii") as facts:
        equal(int(re.search(r"flags:\s+(\d+)", facts.read())[1], 8) & os.O_NONBLOCK, 0, "O_NONBLOCK")
    screen.keys("q")
    screen.left()


def test_a_closed_pipe_ends_it_without_a_message(lab):
    host = lab.host("mon")
    case.encoder(lab)
    command = f"{agent.QUOTED_YOKE} snoop --interface eth0 --psk-file {key_of(lab)} | head -n 1"
    done = host.call(["bash", "-o", "pipefail", "-c", command])
    equal((done.returncode, "standard output" in done.stderr), (70, False), f"the status, and {done.stderr}")


def test_mistakes_get_the_right_advice(lab):
    host = lab.host("mon")
    for other in (["--top"], ["--check"], ["--media"], ["--topology", "dot"]):
        case.refused(snoop(host, key_of(lab), "--history", *other), 64, "--history", other[0])
    case.refused(snoop(host, key_of(lab), "--record", "-"), 64, "--record", "file name")
    for words, advice in (
        ("snoop -i eth0", "did you mean --interface?"),
        ("snoop -r site.pcap", "did you mean --read?"),
        ("snoop -w site.pcap", "did you mean --record?"),
        ("snoop -v", "see yoke snoop --help"),
        ("list -i eth0", "did you mean --interface?"),
        ("list -w", "see yoke list --help"),
        ("top", "did you mean snoop --top?"),
    ):
        true(advice in exits(agent.yoke(host, *words.split()), 64, words).err, f"{advice} for {words}")
