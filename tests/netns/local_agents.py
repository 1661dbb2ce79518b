"""What a tool learns from the agents of its host, and what it says when it cannot reach any."""

import agent
import case
from case import equal, exits, true
from crowd import Crowd
from lab import Lab, wait_for

HINT = "offline nodes are not listed"
SCREENS = 40


def test_a_list_without_an_agent_says_that_it_lacks_offline_nodes(lab: Lab) -> None:
    dec = case.decoder(lab)
    words = ("list", "--config", dec.config_file)
    laptop = lab.host("laptop")
    wait_for("the hint", lambda: HINT in exits(agent.yoke(laptop, *words), 0, "list").out)
    equal([line["id"] for line in agent.yoke(laptop, *words, "--json").json()], ["dec"], "JSON")
    true(HINT not in exits(dec.yoke("list"), 0, "list").out, "no hint beside an agent")


def test_a_younger_agent_that_knows_more_is_read_too(lab: Lab) -> None:
    old = case.encoder(lab, "old", more={"limits": {"tracked": 16}})
    young = case.encoder(lab, "young", old.host, media={**case.OTHER_MEDIA, "nodes": [1]})
    youngest = case.decoder(lab, "youngest", old.host)
    crowd, screens = Crowd(lab.host("crowd")), {f"tv-{number}" for number in range(SCREENS)}
    for screen in screens:
        crowd.add(screen, "consumer", screen)
    for node in (young, youngest):
        node.wait_status("all screens", lambda status: len(status["nodes"]) == SCREENS + 2 and status["up_ms"] > 3000)
    crowd.silence()
    for stopped in (None, young):
        if stopped:
            stopped.stop()
        equal(
            {line["id"] for line in exits(old.yoke("list", "--json"), 0, "list").json()},
            screens | {"old", "young", "youngest"},
            "nodes",
        )


def test_the_version_of_a_cached_intent_is_learned_beside_several_agents(lab: Lab) -> None:
    old, away = case.encoder(lab, "old"), case.decoder(lab, "away")
    case.wait_both(old, away)
    away.stop()
    case.observe(lab).send("int", {"op": "unpair", "consumer": "away", "version": [70, "op-1"]})
    old.wait_status("the intent", lambda status: status["intents"])
    for _ in range(agent.ATTEMPTS):  # the tool waits only 1 s for each agent
        young = case.encoder(lab, "young", old.host, media=case.OTHER_MEDIA)
        done = exits(young.yoke("pair", "away", "old", "--json", "--timeout", "1"), 69, "pair")
        young.stop()
        if done.json()[-1]["version"][0] != 1:
            break
    equal(done.json()[-1]["version"][0], 71, "version")


def test_a_user_who_cannot_read_the_site_needs_sudo_unless_it_is_open(lab: Lab) -> None:
    case.need_root()
    enc = case.encoder(lab)
    host = enc.host
    host.run(["sh", "-ec", "mount -t tmpfs tmpfs /etc; mkdir -m 0750 /etc/yoke"])
    user = ("setpriv", "--reuid", "1234", "--regid", "1234", "--clear-groups", agent.public_yoke(host))

    def run(*words: str) -> agent.Result:
        return agent.Result(host.call([*user, *words, "--interface", "eth0"], env=agent.SANITIZER_ENV), 0)

    for words in (("list",), ("pair", "dec", "enc"), ("why", "dec"), ("set", "dec", "volume=1"), ("identify",)):
        done = run(*words)
        case.refused(done, 78, "sudo")
        equal((done.out, done.err.count("\n")), ("", 1), f"the output of {done!r}")
    case.wait_both(case.encoder(lab, "open-enc", psk=False), case.decoder(lab, "open-dec", psk=False))
    done = exits(run("pair", "open-dec", "open-enc", "--timeout", "40"), 0, "pair in an open site")
    equal(done.err.count("OPEN"), 1, "the warning")
