"""The shell's answers to common mistakes: a short timeout, a forgotten source, another key and a typo."""

import case
from case import equal, exits, true
from crowd import Crowd
from lab import wait_for
from snoop import CONTROL, key_of

import agent

LISTEN_MS = 2600


def test_a_pattern_or_a_name_waits_for_all_announcements(lab):
    crowd, laptop = Crowd(lab.host("bar")), lab.host("laptop")
    screens = [f"bar-{number}" for number in range(1, 11)]
    crowd.add("sat", "producer", "Sky Sports")
    for screen in screens:
        crowd.add(screen, "consumer", screen.replace("bar-", "Bar "))

    def run(*words):
        return agent.yoke(laptop, *words, "--timeout", "0.5", "--json", "--psk-file", key_of(lab), *CONTROL)

    def all_answer(words, count):
        done = run(*words)
        true(all(line["elapsed_ms"] >= LISTEN_MS for line in done.json()), f"it listened too briefly: {done!r}")
        return done.exit == 0 and len(done.json()) == count  # a busy machine may delay an announcement

    for *words, count in (
        ("pair", "bar-*", "sat", 10),
        ("unpair", "bar-*", 10),
        ("pair", "Bar 3", "sat", 1),
        ("pair", "bar-4", "Sky Sports", 1),
    ):
        wait_for(f"yoke {words}", lambda words=words, count=count: all_answer(words, count))
    wait_for("an ID keeps its timeout", lambda: run("unpair", "nobody").json()[0]["elapsed_ms"] < LISTEN_MS)


def test_a_remembered_screen_is_a_source_only_with_blind(lab):
    here, lobby = case.decoder(lab, "bar"), case.decoder(lab, "lobby")
    here.wait_hears("lobby")
    lobby.stop()
    here.wait_status("lobby has left", lambda status: not any(node["live"] for node in status["nodes"]))
    case.refused(here.yoke("pair", "bar", "lobby"), 64, "lobby is a screen", "--blind")
    equal(here.saved()["pairing"]["producer"], None, "the source")
    exits(here.yoke("pair", "bar", "lobby", "--blind"), 0, "with --blind")
    equal(here.saved()["pairing"]["producer"], "lobby", "the source")


def test_a_stranger_with_another_key_is_named(lab):
    here, stranger = case.decoder(lab, "bar"), case.encoder(lab, "cam", start=False)
    stranger.config["psk_file"] = str(agent.key_file(stranger.dir, b"the key of another site\n"))
    stranger.write_config()
    stranger.start()
    case.wait_both(here, case.encoder(lab, "sat"))
    here.wait_status("the stranger", lambda status: status["other_keys"])
    for words, status in (
        (["list"], 0),
        (["pair", "bar", "cam", "--timeout", "3"], 69),
        (["set", "cam", "volume=3", "--timeout", "1"], 69),
    ):
        said = exits(here.yoke(*words), status, words).err
        true(f"from cam at {stranger.host.address} are dropped: they are signed with another key" in said, said)

    case.decoder(lab, "tv", more={"psk_file": stranger.config["psk_file"]})
    here.wait_status("both strangers", lambda status: len(status["other_keys"]) == 2)
    said = here.yoke("list").err
    true("from cam" in said and "from tv" in said, said)


def test_only_the_check_warns_of_a_misspelled_member_of_the_media(lab):
    media = {**case.MEDIA, "progam": 2, "note": {"prt": 1}}
    source = case.encoder(lab, driver={"type": "igmp"}, media=media)
    said = exits(case.run_agent(source, "--check"), 0, "--check").err
    equal(said.count("did you mean"), 1, said)
    true('"progam"; did you mean "program"?' in said, said)
    true("did you mean" not in source.process.log(), source.process.log())


def test_the_help_leads_to_the_agent_and_the_snooper(lab):
    host = lab.host("h")
    top = "\n".join(exits(agent.yoke(host, "--help"), 0, "--help").out.splitlines()[:24])
    for words in ("agent --config", "agent --commission", "pair ", "snoop "):
        true(f"yoke {words}" in top, f"{words} in {top}")
    examples = exits(agent.yoke(host, "snoop", "--help"), 0, "--help").out.splitlines()[2:5]
    equal([line.split()[:2] for line in examples], [["yoke", "snoop"]] * 3, "the first lines")
