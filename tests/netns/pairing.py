"""A decoder follows an encoder: pair, unpair, producers that come, go and say goodbye."""

import threading

import agent
import case
from case import equal, exits, true, within
from lab import wait_for


def heard_op(observer, consumer="dec"):
    """The body of the latest intent heard for a consumer."""
    return observer.select("int", where=lambda b: b["consumer"] == consumer)[-1].frame["body"]


def test_pair_is_saved_acknowledged_and_announced(lab):
    observer = case.observe(lab)
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    result = case.pair(dec, "dec", "enc")
    for member, wanted in {"v": 1, "type": "result", "op": "pair", "consumer": "dec",
                           "producer": "enc", "outcome": "active", "reason": "applied",
                           "state": "active", "err": None}.items():
        equal(result[member], wanted, f"result line, {member}")
    equal(result["version"][0], 1, "first version of a decoder")
    true(result["version"][1].startswith("op-"), "the version's author is the operation")
    equal(dec.saved()["pairing"], {"producer": "enc", "version": result["version"]}, "state file")

    intent = observer.wait("the intent", "int")
    true(intent.frame["origin"].startswith("cli-"), "who asked is seen in the origin")
    ack = observer.wait("the ack", "ack", "dec")
    equal(ack.frame["body"], {"version": result["version"], "applied": True, "reason": "applied"},
          "ack")
    applied = observer.wait("pairing-applied", "evt", "dec", lambda b: b["event"] == "pairing-applied")
    equal(applied.frame["body"]["detail"], dec.saved()["pairing"], "the event, which does not name the sender")
    dec.process.wait_log(f'pairing-applied {{"detail":"received from {intent.frame["origin"]} at {dec.host.address}",')
    observer.wait("media-up", "evt", "dec", lambda b: b["event"] == "media-up")
    announced = observer.wait("active announcement", "ann", "dec", lambda b: b["state"] == "active")
    equal(announced.frame["body"]["pairing"], {"producer": "enc", "version": result["version"]},
          "announced pairing")


def test_an_announcement_follows_a_change_and_not_the_interval(lab):
    observer, dec = case.observe(lab), case.decoder(lab)
    case.wait_both(case.encoder(lab), dec)

    def is_announced_early():
        """Periodic announcements are at least 1.5 s apart. Load can only lengthen a gap, so one short gap is proof."""
        exits(dec.yoke("unpair", "dec", "--wait", "idle"), 0, "unpair")
        version = case.pair(dec, "dec", "enc")["version"]
        active = observer.wait("active", "ann", "dec", lambda b: b["state"] == "active" and b["pairing"]["version"] == version)
        heard = observer.select("ann", "dec")
        return case.sent_after(heard[heard.index(active) - 1], active) < 1.4
    wait_for("an announcement before the interval has passed", is_announced_early)


def test_a_switch_makes_the_encoder_send_a_key_frame(lab):
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    true("keyframe" not in enc.process.log(), "nobody waits for a picture yet")
    case.pair(dec, "dec", "enc")
    wait_for("keyframe requested", lambda: "keyframe requested" in enc.process.log())


def test_unpair_releases_and_keeps_the_version(lab):
    observer = case.observe(lab)
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    mark = observer.mark()
    done = exits(dec.yoke("unpair", "dec", "--wait", "idle", "--json"), 0, "unpair").json()[-1]
    equal((done["op"], done["outcome"], done["producer"]), ("unpair", "idle", None), "result line")
    equal(dec.saved()["pairing"], {"producer": None, "version": done["version"]}, "state file")
    case.builds_on(done, 1, "counter of the second operation")
    observer.wait("media-down", "evt", "dec", lambda b: b["event"] == "media-down", mark)
    observer.wait("pairing-applied", "evt", "dec", lambda b: b["event"] == "pairing-applied", mark)
    observer.wait("idle", "ann", "dec", lambda b: b["state"] == "idle"
                  and b["pairing"] == {"producer": None, "version": done["version"]}, mark)


def test_a_producer_that_comes_later_is_shown_when_it_comes(lab):
    observer = case.observe(lab)
    dec = case.decoder(lab)
    result = case.pair(dec, "dec", "enc", "--blind", wait="applied")
    equal((result["outcome"], result["reason"]), ("applied", "applied"), "unknown is no rejection")
    equal(dec.wait_state("pending")["self"]["pairing"]["producer"], "enc", "pairing")
    observer.wait("media-pending", "evt", "dec", lambda b: b["event"] == "media-pending")
    case.encoder(lab)
    dec.wait_state("active")
    observer.wait("media-up", "evt", "dec", lambda b: b["event"] == "media-up")


def test_a_mistyped_producer_switches_nothing(lab):
    enc, dec = case.encoder(lab, "player-1"), case.decoder(lab)
    case.wait_both(enc, dec)
    before = case.pair(dec, "dec", "player-1")["version"]
    done = dec.yoke("pair", "dec", "playr-1", "--timeout", "5")
    case.refused(done, 69, "playr-1: offline or unknown source", "did you mean player-1", "--blind")
    equal((done.out, dec.saved()["pairing"]["version"]), ("", before), "what was printed and switched")
    enc.stop()
    dec.wait_state("pending")
    exits(dec.yoke("pair", "dec", "player-1"), 0, "pair with one that is off")


def test_a_lost_producer_leaves_pending_after_its_timeout_and_returns(lab):
    observer = case.observe(lab)
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    enc.host.unplug()
    lost = observer.wait("peer-lost", "evt", "dec", lambda b: b["event"] == "peer-lost")
    last = observer.select("ann", "enc")[-1]
    silent_s = case.sent_after(last, lost)  # test_node.c has the time exactly; here a busy machine may add to it
    true(silent_s > 6.3, f"lost after only {silent_s:.2f} s of silence")
    within(silent_s, 20, "peer-lost after the last announcement")
    pending = dec.wait_state("pending")
    equal(pending["self"]["pairing"]["producer"], "enc", "pairing is kept")
    mark = observer.mark()
    enc.host.plug()
    observer.wait("peer-returned", "evt", "dec", lambda b: b["event"] == "peer-returned", mark)
    observer.wait("media-up", "evt", "dec", lambda b: b["event"] == "media-up", mark)
    dec.wait_state("active")


def test_goodbye_is_pending_at_once_without_peer_lost(lab):
    observer = case.observe(lab)
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    mark = observer.mark()
    equal(enc.stop(), 0, "exit status of the encoder")
    bye = observer.wait("bye", "bye", "enc", since=mark)
    gone = observer.wait("pending", "ann", "dec", lambda b: b["state"] == "pending", mark)
    within(case.sent_after(bye, gone), 6, "pending after the producer's bye, not after its silence")
    # Three more announcements of the decoder span the peer timeout.
    while observer.select("ann", "dec", since=mark)[-1].at < bye.at + 7.5:
        count = len(observer.select("ann", "dec", since=mark))
        observer.wait("the next announcement", "ann", "dec", since=mark, count=count + 1)
    equal(observer.select("evt", "dec", lambda b: b["event"] == "peer-lost", mark), [],
          "no peer-lost after a bye")
    enc.start()
    observer.wait("peer-returned", "evt", "dec", lambda b: b["event"] == "peer-returned", mark)
    dec.wait_state("active")


def test_replacement_shows_the_new_producer(lab):
    enc, dec = case.encoder(lab), case.decoder(lab)
    other = case.encoder(lab, "enc2", media=case.OTHER_MEDIA)
    case.wait_both(enc, dec)
    case.wait_both(other, dec)
    case.pair(dec, "dec", "enc")
    result = case.pair(dec, "dec", "enc2")
    case.builds_on(result, 1, "counter")
    equal(dec.status()["self"]["pairing"]["producer"], "enc2", "pairing")


def test_one_encoder_is_shown_by_several_decoders(lab):
    enc = case.encoder(lab)
    decoders = [case.decoder(lab, f"dec{n}") for n in range(3)]
    for dec in decoders:
        case.wait_both(enc, dec)
        case.pair(enc, dec.id, "enc")
    for dec in decoders:
        dec.wait_state("active")


def test_changed_media_is_pending_before_it_is_active_again(lab):
    observer = case.observe(lab)
    dec = case.decoder(lab)
    source = case.join(lab, lab.host("py"), "enc", "producer", media=case.MEDIA)
    dec.wait_hears("enc")
    case.pair(dec, "dec", "enc")
    mark = observer.mark()
    source.media = case.OTHER_MEDIA
    source.announce()
    pending = observer.wait("pending", "ann", "dec", lambda b: b["state"] == "pending", mark)
    equal(pending.frame["body"].get("driver_status"), None, "old evidence is cleared")
    observer.wait("active", "ann", "dec", lambda b: b["state"] == "active", mark)
    source.media = None
    source.announce()
    dec.wait_state("pending")


def test_a_local_agent_makes_pairing_immediate(lab):
    enc, dec = case.encoder(lab, name="Player left"), case.decoder(lab, name="Room 3 left")
    case.wait_both(enc, dec)
    # By then it has heard every node, so that no other can have these names: the tool need not listen.
    dec.wait_status("has run for 3 s", lambda s: s["up_ms"] > 3000)

    def pair_without_listening():
        """On a busy machine the agent may answer too late now and then, and the tool listens for 2.6 s."""
        result = exits(dec.yoke("pair", "Room 3 left", "Player left", "--json"), 0, "pair").json()[-1]
        equal((result["consumer"], result["producer"]), ("dec", "enc"), "ids of the named")
        return result["elapsed_ms"] < 2000 and result
    result = wait_for("a pairing that is saved at once", pair_without_listening)
    print(f"keypress to saved: {result['elapsed_ms']} ms")


def test_a_host_without_agent_hears_first_and_pairs(lab):
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    desk = lab.host("desk")

    def hears_first():
        before = dec.saved()["pairing"]["version"][0]
        done = agent.yoke(desk, "unpair", "dec", "--psk-file", dec.key_file, "--interface", "eth0",
                          "--json", "--wait", "idle")
        return case.builds_on(exits(done, 0, "unpair from a desk").json()[-1], before, "counter it has heard")
    wait_for("the tool hears the decoder first", hears_first)


def test_racing_tools_end_in_one_version_everywhere(lab):
    observer = case.observe(lab)
    enc, dec = case.encoder(lab), case.decoder(lab)
    other = case.encoder(lab, "enc2")
    case.wait_both(enc, dec)
    case.wait_both(other, dec)
    for _ in range(4):
        results = {}

        def race(producer, at):
            results[producer] = at.yoke("pair", "dec", producer, "--json")
        threads = [threading.Thread(target=race, args=a) for a in (("enc", enc), ("enc2", other))]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        for producer, result in results.items():
            true(result.exit in (0, 1), f"pair with {producer}: {result!r}")
        true(any(r.exit == 0 for r in results.values()), f"one of them wins: {results}")
        lines = {p: r.json()[-1] for p, r in results.items()}
        winner = max(lines.values(), key=lambda line: line["version"])
        final = dec.wait_status("the higher version governs", lambda s:
                                s["self"]["pairing"]["version"] == winner["version"])
        equal(final["self"]["pairing"]["producer"], winner["producer"], "producer of the winner")
        equal(dec.saved()["pairing"], final["self"]["pairing"], "state file")
        equal(results[winner["producer"]].exit, 0, "exit of the winner")
    authors = {tuple(h.frame["body"]["version"]) for h in observer.select("int")}
    true(len(authors) >= 8, f"every operation has a version of its own: {authors}")  # or two, if it asked again


def test_list_shows_every_node_with_the_agreed_members(lab):
    enc, dec = case.encoder(lab, name="Player"), case.decoder(lab)
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    enc.wait_status("the decoder's new pairing is heard", lambda s: any(
        n["id"] == "dec" and n["state"] == "active" for n in s["nodes"]))
    lines = exits(enc.yoke("list", "--json"), 0, "list").json()
    equal([line["id"] for line in lines], ["dec", "enc"], "all nodes, by id")
    members = {"v", "type", "id", "role", "kind", "name", "state", "err", "pairing", "media",
               "driver_status", "live", "age_ms", "address", "key"}
    for line in lines:
        true(members <= line.keys(), f"members missing: {members - line.keys()}")
        equal((line["type"], line["live"]), ("node", True), line["id"])
    equal(lines[0]["pairing"]["producer"], "enc", "pairing")
    equal((lines[1]["name"], lines[1]["media"]), ("Player", case.MEDIA), "name and media")
    text = exits(enc.yoke("list"), 0, "list").out
    true("dec" in text and "Player" in text, f"text form: {text}")


def test_list_has_numbers_in_their_order(lab):
    dec = case.decoder(lab, "screen-10")
    for node_id in ("screen-9", "screen-100"):
        case.join(lab, lab.host(node_id), node_id, "consumer")
        dec.wait_hears(node_id)
    lines = exits(dec.yoke("list", "--json"), 0, "list").json()
    equal([line["id"] for line in lines], ["screen-9", "screen-10", "screen-100"], "order")


def test_control_characters_of_peers_do_not_reach_the_terminal(lab):
    dec = case.decoder(lab)
    evil = case.join(lab, lab.host("py"), "evil", None)
    # ESC, DEL, C1 CSI, right-to-left override, zero width space, line separator, a hidden letter
    raw = "\x1b\x7f\x9b\u202e\u200b\u2028\U000e0041"
    name = f"a{raw}[2Jf"
    evil.send("ann", {"role": "producer", "kind": "hdmi", "name": name, "state": "error",
                      "err": "x\x1b]0;y\x07", "pairing": None, "media": {}})
    dec.wait_hears("evil")
    lines = dec.yoke("list", "--json")
    for text in (exits(dec.yoke("list"), 0, "list").out, lines.out):
        true("evil" in text, text)
        for character in raw + "\x07":
            true(character not in text, f"{character!r} was printed: {text!r}")
    line = [n for n in lines.json() if n["id"] == "evil"][0]
    equal(line["name"], name, "machine-readable output keeps the data")
    true("\x1b" not in dec.process.log(), "nor the log")


def test_announcements_come_every_interval_with_a_quarter_of_jitter(lab):
    observer = case.observe(lab)
    enc = case.encoder(lab)
    observer.wait("six announcements", "ann", "enc", count=6)
    heard = observer.select("ann", "enc")
    # test_node.c has the longest exactly; here a busy machine may add to it.
    for gap in (case.sent_after(one, other) for one, other in zip(heard[1:], heard[2:])):
        true(gap > 1.4 or case.was_clock_set(enc), f"{gap:.2f} s between announcements")
        within(gap, 20, "between announcements")
