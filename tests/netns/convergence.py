"""Decoders that were away learn what they missed from whoever heard it, once."""

import re
import shlex
import signal
import time

import agent
import case
from case import equal, exits, true
from lab import wait_for


def reissues(observer, result, since=0):
    """Intents of this operation that were not sent by the tool that authored it."""
    return [h for h in observer.select("int", since=since)
            if h.frame["body"]["version"] == result["version"]
            and not h.frame["origin"].startswith("cli-")]


def absent_pair(at, consumer, producer, *options):
    """Pairs a consumer that cannot answer; the result line."""
    return exits(at.yoke("pair", consumer, producer, "--json", "--timeout", "1", *options),
                 69, "pair with an absent decoder").json()[-1]


def test_an_unplugged_decoder_converges_from_another_host(lab):
    observer = case.observe(lab)
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    dec.host.unplug()
    result = absent_pair(enc, "dec", "enc")
    equal((result["outcome"], result["version"][0]), ("unanswered", 1), "result line")
    equal(dec.saved()["pairing"]["version"], [0, ""], "nothing reached the decoder")
    mark = observer.mark()
    dec.host.plug()
    dec.wait_shows("enc")
    again = observer.wait("it is offered again", "int", where=lambda b: b["version"] == result["version"], since=mark)
    equal(again.frame["origin"], "enc", "whoever heard it offers it")
    equal(set(again.frame["body"]), {"op", "consumer", "producer", "version"}, "known members only")
    announced = observer.select("ann", "dec", since=mark)[0]
    true(case.sent_after(announced, again) > 0.19, "not before 0.2 s")
    dec.wait_state("active")


def test_a_host_whose_cable_is_back_speaks_without_waiting_for_its_turn(lab):
    observer = case.observe(lab)
    dec = case.decoder(lab)

    def speaks_early():
        """Load can only lengthen a gap, so one gap that is shorter than the interval is proof."""
        outages = dec.process.log().count("no carrier")
        dec.host.unplug()
        wait_for("the agent notices", lambda: dec.process.log().count("no carrier") > outages)
        mark = observer.mark()
        dec.host.plug()
        observer.wait("announcements", "ann", "dec", since=mark, count=4)
        heard = observer.select("ann", "dec", since=mark)
        return min(case.sent_after(one, other) for one, other in zip(heard, heard[1:])) < 1.4
    wait_for("an announcement sooner than at its interval", speaks_early)


def test_a_decoder_that_was_off_when_paired_comes_and_follows(lab):
    enc = case.encoder(lab)
    absent_pair(enc, "dec", "enc")
    dec = case.decoder(lab)
    dec.wait_shows("enc")
    dec.wait_state("active")
    equal(dec.saved()["pairing"]["producer"], "enc", "state file")


def test_an_absent_decoder_keeps_the_newest_of_several_intents(lab):
    observer = case.observe(lab)
    enc, other = case.encoder(lab), case.encoder(lab, "enc2")
    case.wait_both(enc, other)
    absent_pair(enc, "dec", "enc")
    other.wait_status("the first is heard", lambda s: len(s["intents"]) == 1)
    newest = wait_for("a tool that knows of the first", lambda: next(
        (line for line in [absent_pair(other, "dec", "enc2")] if line["version"][0] > 1), None))
    dec = case.decoder(lab)
    dec.wait_shows("enc2")
    observer.wait("the acknowledgment", "ack", "dec", lambda b: b["applied"])
    acks = observer.select("ack", "dec")
    # Two re-issues that fall due together are answered both.
    equal({tuple(a.frame["body"]["version"]) for a in acks if a.frame["body"]["applied"]}, {tuple(newest["version"])},
          "the older one was never applied")


def test_of_five_hosts_one_speaks_for_a_decoder_that_stays_behind(lab):
    observer = case.observe(lab)
    encoders = [case.encoder(lab, f"enc{n}") for n in range(5)]
    result = absent_pair(encoders[0], "deaf", "enc0")
    for enc in encoders:
        enc.wait_status("the intent is cached", lambda s: len(s["intents"]) == 1)
    # It announces and takes nothing in, so that only hearing each other can keep the others quiet.
    deaf = case.join(lab, lab.host("py"), "deaf", None)
    rounds = []
    for _ in range(3):
        mark = observer.mark()
        deaf.send("ann", {"role": "consumer", "kind": "hdmi", "name": "deaf", "state": "idle",
                          "err": None, "media": None,
                          "pairing": {"producer": None, "version": [0, ""]}})
        first = observer.wait("a re-issue", "int", since=mark).at
        observer.wait("over a second more", "ann", "enc0", since=mark, count=2)
        rounds.append([round(h.at - first, 3) for h in reissues(observer, result, mark)])
    # Two that fall due at the same moment cannot hear each other in time, and on a busy machine more than two; if
    # nobody listened, there would be five each time.
    true(min(map(len, rounds)) <= 2, f"re-issues of three announcements: {rounds}")


def test_unknown_members_and_floats_are_not_relayed(lab):
    observer = case.observe(lab)
    enc = case.encoder(lab)
    desk = case.join(lab, lab.host("py"), "desk", None)
    body = {"op": "pair", "consumer": "dec", "producer": "enc", "version": [1, "op-x"],
            "weight": 1.5, "filling": "x" * 700}
    desk.send("int", body)
    enc.wait_status("the intent is cached", lambda s: len(s["intents"]) == 1)
    mark = observer.mark()
    dec = case.decoder(lab)
    dec.wait_shows("enc")
    again = observer.wait("re-issue", "int", "enc", since=mark)
    equal(again.frame["body"], {"op": "pair", "consumer": "dec", "producer": "enc",
                                "version": [1, "op-x"]}, "relayed members")


def test_a_rejected_intent_is_not_offered_again(lab):
    observer = case.observe(lab)
    enc = case.encoder(lab)
    dec = case.decoder(lab, kind="usb")
    case.wait_both(enc, dec)
    refused = exits(dec.yoke("pair", "dec", "enc", "--json"), 1, "pair of other kinds")
    equal(refused.json()[-1]["reason"], "kind-mismatch", "reason")
    enc.wait_status("evicted", lambda s: s["intents"] == [])
    evicted, mark = time.time(), observer.mark()
    observer.wait("announcements after it", "ann", "dec", since=mark, count=4)
    equal([h for h in observer.select("int", "enc") if h.frame["ts"] > evicted + 0.1], [], "offers after the rejection")
    equal(dec.status()["self"]["pairing"]["version"], [0, ""], "nothing changed")


def test_a_healed_partition_agrees_on_the_highest_version(lab):
    enc, dec = case.encoder(lab), case.decoder(lab)
    other = case.encoder(lab, "enc2", media=case.OTHER_MEDIA)
    case.wait_both(enc, dec)
    case.wait_both(other, dec)
    other.host.unplug()
    case.pair(dec, "dec", "enc")
    wait_for("an unpair that builds on it", lambda: case.exits(dec.yoke("unpair", "dec"), 0, "unpair")
             and dec.saved()["pairing"]["version"][0] > 1)
    absent_pair(other, "dec", "enc2")  # counter 1 on the far side: loses to what came later here
    other.host.plug()
    other.wait_status("the far side has learnt the newer version", lambda s: any(
        n["id"] == "dec" and n["pairing"]["version"][0] > 1 for n in s["nodes"]))
    # Nothing the far side cached may win: an announcement of the decoder later all is as it was.
    mark = dec.status()["self"]["pairing"]
    observer = case.observe(lab)
    observer.wait("announcements", "ann", "dec", count=2)
    equal(dec.status()["self"]["pairing"], mark, "pairing after the partition")


def waiting_of(at, consumer):
    """What yoke list and yoke why tell of a switch that waits: their JSON member, and their text."""
    node = next(node for node in at.yoke("list", "--json").json() if node["id"] == consumer)
    equal(at.yoke("why", consumer, "--json").json()[-1]["waiting"], node["waiting"], "the member of yoke why")
    texts = [[line for line in at.yoke(*words).out.splitlines() if "when it returns" in line]
             for words in (["list"], ["why", consumer])]
    equal([len(lines) for lines in texts], [node["waiting"] is not None] * 2, f"the lines {texts}")
    return node, sum(texts, [])


def test_a_switch_that_waits_for_an_offline_screen_is_shown_until_it_returns(lab):
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.encoder(lab, "cam", enc.host, media={"of": "cam"})
    case.wait_both(enc, dec)
    case.pair(enc, "dec", "enc")
    dec.stop()
    enc.wait_status("dec has left", lambda status: any(n["id"] == "dec" and not n["live"] for n in status["nodes"]))
    equal(waiting_of(enc, "dec")[0]["waiting"], None, "a switch that the screen has applied")

    exits(enc.yoke("unpair", "dec", "--timeout", "1"), 69, "unpair")
    node, lines = waiting_of(enc, "dec")
    true(node["waiting"]["producer"] is None and all("will be unpaired" in line for line in lines), lines)

    version = absent_pair(enc, "dec", "cam", "--blind")["version"]
    node, lines = waiting_of(enc, "dec")
    equal((node["pairing"]["producer"], node["waiting"]), ("enc", {"producer": "cam", "version": version}), "dec")
    true(all("gets cam" in line for line in lines), lines)

    dec.start()
    enc.wait_status("dec has cam", lambda status: any(n["id"] == "dec" and n["pairing"]["producer"] == "cam" for n in status["nodes"]))
    equal(waiting_of(enc, "dec")[0]["waiting"], None, "after its return")


def take_back(node, done):
    """Runs the command that the message quotes."""
    case.exits(done, 69, "the request")
    (advice,) = re.findall(r'the request stays queued for 24 h; to take it back.*, run "yoke (.*)"', done.err)
    case.exits(agent.yoke(node.host, *shlex.split(advice), "--timeout", "4"), 69, advice)


def test_a_request_for_a_mistyped_screen_is_taken_back_as_advised(lab):
    enc, tv = case.encoder(lab), case.decoder(lab, "tv")
    case.wait_both(enc, tv)
    take_back(enc, enc.yoke("pair", "vt", "enc", "--timeout", "4"))
    late = case.decoder(lab, "vt")
    pairing = late.wait_status("has caught up", lambda s: s["self"]["pairing"]["version"][0] == 2)["self"]["pairing"]
    equal(pairing["producer"], None, "its source")


@case.early
def test_taking_a_request_back_leaves_a_screen_its_former_source(lab):
    enc, other, tv = case.encoder(lab), case.encoder(lab, "other", media=case.OTHER_MEDIA), case.decoder(lab, "tv")
    case.wait_both(enc, tv)
    enc.wait_hears("other")
    case.pair(enc, "tv", "enc")
    counter = tv.saved()["pairing"]["version"][0]
    tv.process.signal(signal.SIGSTOP)  # it still counts as online, but does not answer
    take_back(enc, enc.yoke("unpair", "tv", "--timeout", "1"))
    tv.kill()
    take_back(enc, enc.yoke("pair", "tv", other.id, "--timeout", "4"))
    status = tv.start().wait_status("has caught up", lambda s: s["self"]["pairing"]["version"][0] == counter + 4)
    equal(status["self"]["pairing"]["producer"], "enc", "its source")


def test_a_request_that_nobody_stores_is_not_called_queued(lab):
    dec = case.offline(lab)
    done = case.exits(dec.yoke("pair", "--blind", "dec", "enc", "--timeout", "4"), 69, "pair")
    true("no other node is online" in done.err and "queued" not in done.err, done.err)


def test_a_host_without_an_agent_does_not_take_an_offline_screen_for_a_typing_error(lab):
    enc, laptop = case.encoder(lab), lab.host("laptop")
    online, offline = case.decoder(lab, "tv-1", name="Bar left"), case.decoder(lab, "tv-2", name="Bar loft")
    case.wait_both(enc, online)
    case.wait_both(enc, offline)
    for _ in range(2):
        case.pair(enc, "tv-2", "enc")
    offline.stop()
    for word, status, text in (("tv-2", 69, "run the command again"), ("Bar loft", 64, "is online")):
        done = agent.yoke(laptop, "pair", word, "enc", "--timeout", "6", "--config", enc.config_file)
        case.refused(done, status, text, "the closest match is tv-1")
        true("did you mean" not in done.err, done.err)
    equal(waiting_of(enc, "tv-2")[0]["waiting"], None, "a switch with a guessed version, which the screen will ignore")
