"""yoke pair and unpair of several consumers: found first, then switched at once."""

import agent
import case
from case import equal, exits, true
from lab import wait_for

COUNT = 400


class Crowd:
    """Many consumers on one host, that announce themselves once. Those that are `on` answer each intent."""

    def __init__(self, lab, ids, kind="hdmi"):
        self.kind = kind
        self.on = set(ids)
        self.pairings = dict.fromkeys(ids, {"producer": None, "version": [0, ""]})
        self.asked = []  # whom each intent for one of them was for
        self.peer = case.join(lab, lab.host(f"crowd-{kind}"), f"crowd-{kind}", None, report=self.answer)
        for one in ids:
            self.announce(one)

    def announce(self, one):
        self.peer.send("ann", {"role": "consumer", "kind": self.kind, "name": "", "state": "idle", "err": None,
                               "pairing": self.pairings[one], "media": None}, origin=one)

    def answer(self, heard):
        if heard.verdict != "accept" or heard.frame["type"] != "int":
            return
        intent = heard.frame["body"]
        one = intent["consumer"]
        self.asked += [one] if one in self.pairings else []
        if one in self.on:
            self.pairings[one] = {"producer": intent.get("producer"), "version": intent["version"]}
            self.peer.send("ack", {"version": intent["version"], "applied": True, "reason": "applied"}, origin=one)


def outcomes(result):
    return {line["consumer"]: line["outcome"] for line in result.json()}


def site(lab, *crowds):
    """A producer whose host knows all consumers."""
    enc = case.encoder(lab, "sat-3")
    made = [Crowd(lab, ids, kind) for ids, kind in crowds]
    enc.wait_status("all are known", lambda s: len(s["nodes"]) == sum(len(ids) for ids, _ in crowds) and s["up_ms"] > 2600)
    return enc, *made


@case.alone  # one thread answers for all of them
def test_four_hundred_are_switched_at_once_though_half_are_off(lab):
    ids = [f"bar-{n}" for n in range(COUNT)]
    enc, crowd = site(lab, (ids, "hdmi"))
    done = exits(enc.yoke("pair", "bar-*", "sat-3", "--json"), 0, "all are on")
    equal(outcomes(done), dict.fromkeys(ids, "applied"), "outcomes")
    equal({pairing["producer"] for pairing in crowd.pairings.values()}, {"sat-3"}, "what they show")
    crowd.peer.catch_up()  # with thousands of repeated intents, which would use up the next tool's time
    crowd.on = set(ids[::2])
    # While they time out, some count as online and some as offline, and each group gets its own message.
    enc.wait_status("all have timed out", lambda status: not any(node["live"] for node in status["nodes"]))
    done = exits(enc.yoke("unpair", *ids, "--json", "--timeout", "15"), 69, "half are off")
    equal(outcomes(done), {one: "applied" if one in crowd.on else "unanswered" for one in ids}, "outcomes")
    true(f"{COUNT // 2 - 1} more failed in the same way" in done.err, done.err)


def test_a_pattern_follows_the_producers_kind_and_takes_nobody_twice(lab):
    enc, _, ports = site(lab, (["bar-1", "bar-2", "bar-10", "lobby"], "hdmi"), (["bar-3"], "usb"))
    done = exits(enc.yoke("pair", "lobby", "bar-2", "bar-*", "lobby", "sat-3"), 0, "pair")
    equal(sorted(line.split()[1] for line in done.out.splitlines()), ["bar-1", "bar-10", "bar-2", "lobby"], done.out)
    equal(ports.asked, [], "intents for the USB port")
    desk = lab.host("desk")  # without an agent it has to listen first
    site_options = ("--psk-file", enc.key_file, "--interface", "eth0")
    case.decoder(lab, "room-1")
    wait_for("a desk that hears it in time", lambda: "room-1 is unpaired" in agent.yoke(desk, "unpair", "room-*", *site_options).out)


def test_one_wrong_word_switches_nobody(lab):
    enc, crowd = site(lab, (["bar-1", "bar-2"], "hdmi"))
    case.encoder(lab, "sat-4", name="Satellite two").wait_hears("sat-3")
    enc.wait_hears("sat-4")
    folder = lab.dir / "here"
    folder.mkdir()
    (folder / "bar-1.json").touch()
    for words, status, said in (
            (["bar-1", "bar-2", "sat-33", "--timeout", "5"], 69, "did you mean sat-3"),
            (["bar-1", "sat-4", "sat-3"], 64, "is a source; specify the screens first"),
            (["sat-3", "bar-1", "bar-2"], 64, "sat-3 is a source; specify the screens first"),
            (["bar-1", "foyer-*", "sat-3"], 64, "foyer-*: no known screen of kind hdmi"),
            (["bar-1", "sat-3", "sat-3"], 64, "cannot be paired with itself"),
            (["bar-1", "Satellite", "two"], 64, 'quote it: "Satellite two"'),
            (["bar-1", "bar-1.json", "sat-3"], 64, "quote the pattern")):
        done = enc.host.call(["sh", "-c", 'cd "$0" && exec "$@"', folder, agent.YOKE, "pair", *words, "--config", enc.config_file])
        equal((done.returncode, done.stdout), (status, ""), f"{words}: {done.stderr}")
        true(said in done.stderr and ";" in done.stderr, f"{words}: {done.stderr}")
    equal(crowd.asked, [], "intents")


def test_the_worst_status_counts(lab):
    enc, crowd = site(lab, (["bar-1", "bar-2"], "hdmi"))
    port = case.decoder(lab, "port", kind="usb")
    case.wait_both(enc, port)
    crowd.on = {"bar-1"}
    done = exits(enc.yoke("pair", "bar-1", "bar-2", "port", "sat-3", "--timeout", "15", "--json"), 1, "one refuses, one is off")
    equal(outcomes(done), {"bar-1": "applied", "bar-2": "unanswered", "port": "refused"}, "outcomes")
    true("bar-2: " in done.err and "port: sat-3 is a different kind" in done.err, done.err)
