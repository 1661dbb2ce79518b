"""yoke snoop --history and the other views of a node's condition. tests/venue/evening.py has a whole evening."""

import os
import re

import agent
import case
import snoop_top
from case import equal, exits, true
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
        true(text.count("\n") == 1 and not any(raw in text for raw in RAW), f"the output: {text!r}")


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
    true(len(lines) == 2 and "Roof camera" not in lines[1], f"the lines: {lines}")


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
