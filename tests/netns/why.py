"""yoke why beside real streams, queriers and twins; tests/unit/diagnosis/test_path.c has each link, how it breaks, and the
command to run next."""

import re
import sys
import time

import agent
import case
import igmp
from case import equal, exits, true
from crowd import Crowd
from lab import need_raw_sockets, wait_for

READS_NOTHING = """import socket, sys, time
s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
s.bind((sys.argv[1], int(sys.argv[2])))
time.sleep(600)"""


def why(at, consumer, status):
    """Links by name, and the sum."""
    lines = exits(at.yoke("why", consumer, "--json"), status, f"why {consumer}").json()
    *links, total = lines
    true(all(line["v"] == 1 and line["type"] == "link" for line in links), links)
    equal(total["type"], "why", "type of the last line")
    equal(total["whole"], status == 0, "whole")
    return {link["link"]: link for link in links}, total


def broken(at, consumer, link, *words):
    links, total = why(at, consumer, 1)
    equal(total["broken"], link, f"the broken link: {links}")
    equal(list(links)[-1], link, "nothing comes behind the broken link")
    for word in words:
        true(word in links[link]["text"] + (links[link]["next"] or ""), f"{word!r} is not in {links[link]}")
    true(total["next"], "no command to run next")
    said = exits(at.yoke("why", consumer), 1, "why as text").out
    true("BROKEN" in said and "next:" in said, said)
    labels = {line.split()[1] for line in said.splitlines() if line.startswith(("ok ", "BROKEN ", "? "))}
    true("screen" in labels and not labels & {"heard", "producer", "picture", "sound"}, f"the manual's terms: {said}")
    return links


def test_media_with_an_extra_member_keep_their_address(lab):
    case.encoder(lab, media={**case.MEDIA, "format": "ts"})
    dec = case.decoder(lab)
    exits(dec.yoke("pair", "dec", "enc"), 0, "pair")
    dec.wait_state("active")
    listed = exits(dec.yoke("list"), 0, "list").out
    true("239.10.0.5:5004" in listed and "format" not in listed, listed)
    case.encoder(lab, "enc-2")
    wait_for("the warning", lambda: "enc-2 announces the same media" in dec.yoke("list").out)
    broken(dec, "dec", "media", "two sources send to 239.10.0.5:5004")


def test_tools_explain_a_screen_that_cannot_decrypt(lab):
    """Like an old agent, it lists no formats, and calls itself active."""
    pairing = {"producer": "enc", "version": [1, "op"]}
    Crowd(lab.host("dec")).add("dec", "consumer", "Screen", state="active", pairing=pairing)
    enc = case.encoder(lab, media={**case.MEDIA, "seal": f"{0:08}-{0:032}"})
    enc.wait_state("active")
    enc.wait_hears("dec")
    true("239.10.0.5:5004 (encrypted)" in exits(enc.yoke("list"), 0, "list").out, "the source's media")
    broken(enc, "dec", "picture", "the source is encrypted", "yoke change enc --plain")
    case.refused(enc.yoke("pair", "dec", "enc"), 1, "the source is encrypted", "--plain", "can then watch")


def test_a_picture_that_comes_is_whole(lab):
    lab.stop_querying()  # the switch would ask some time
    _, dec, _ = igmp.streams_up(lab)
    links, _ = why(dec, "dec", 0)
    for name in ("heard", "key", "clock", "saved", "paired", "producer", "kind", "media", "driver", "stream"):
        equal(links[name]["verdict"], "ok", f"{name}: {links.get(name)}")
    equal(links["querier"]["verdict"], "unchecked", "querier")
    need_raw_sockets()  # the agent listens for queries with one
    true("no query on eth0 yet" in links["querier"]["text"], links["querier"])


def querier(at):
    return why(at, "dec", 0)[0]["querier"]


def test_an_igmp_query_is_heard_by_the_agent_and_told_by_why(lab):
    lab.stop_querying()
    enc, dec, _ = igmp.streams_up(lab)
    enc.host.query_groups()
    dec.wait_status("heard the query", lambda s: s["querier"]["heard"])
    link = querier(dec)
    equal(link["verdict"], "ok", link)
    true(f"{enc.host.address} sent a query" in link["text"] and "on eth0 (IGMPv3)" in link["text"], link)
    equal(querier(enc)["verdict"], "unchecked", "from another host")


def test_an_agent_that_may_not_listen_for_queries_says_so_and_works(lab):
    enc = igmp.sending(lab)
    dec = case.decoder(lab, driver=igmp.igmp(), start=False)
    dec.commission().start(through=["setpriv", "--bounding-set", "-net_raw", "--inh-caps", "-net_raw"])
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    link = querier(dec)
    equal(link["verdict"], "unchecked", link)
    true("not permitted" in link["text"] and "querier.conf" in link["text"], link)
    true("tcpdump -ni eth0 igmp" in link["next"], link)


def test_the_right_to_hear_queries_goes_to_no_child(lab):
    need_raw_sockets()
    dec = case.decoder(lab, start=False)
    dec.commission().start(through=["setpriv", "--inh-caps", "+net_raw", "--ambient-caps", "+net_raw"])
    equal(dec.status()["querier"]["unheard"], None, "it listens")
    with open(f"/proc/{dec.process.pid}/status", encoding="ascii") as status:
        ambient = next(line.split()[1] for line in status if line.startswith("CapAmb:"))
    equal(int(ambient, 16), 0, "capabilities that a child would inherit")


@case.early
def test_a_stream_that_does_not_come_is_the_broken_link(lab):
    """With a player that runs and without one, no host calls the screen active."""
    enc = case.encoder(lab, driver=igmp.igmp())  # announces and sends nothing
    decoders = [case.decoder(lab, "dec", driver=igmp.igmp()), igmp.receiving(lab, "dec2")[0]]
    for dec in decoders:
        case.wait_both(enc, dec)
        case.pair(dec, dec.id, "enc", wait="applied")
        dec.wait_status("says why", lambda s: "no stream received;" in (s["self"]["err"] or ""))
        true(" media-up " not in dec.process.log(), "it was never active")
        equal(dec.status()["self"]["stream"], {"arrives": False}, "the stream of the status")
        enc.wait_status("hears why", lambda s, dec=dec: any(
            n["id"] == dec.id and "no stream received;" in (n["err"] or "") for n in s["nodes"]))
        broken(dec, dec.id, "stream", "no packets received", "yoke snoop --media enc")
        for at in (dec, enc):
            true(re.search(rf"^{dec.id} .*pending", exits(at.yoke("list"), 0, "list").out, re.MULTILINE), f"list on {at.id}")
        if dec is decoders[0]:
            broken(enc, dec.id, "driver", "no stream received;")
    wait_for("two screens blame the source", lambda: "[source-silent]" in enc.yoke("why", "enc").out)
    broken(enc, "dec", "source", "no screen receives the stream of enc", "yoke snoop --media enc")
    enc.stream = case.send_stream(enc)
    for dec in decoders:
        dec.wait_state("active")
        why(dec, dec.id, 0)


def test_a_player_that_hangs_is_the_broken_link(lab):
    enc = igmp.sending(lab)
    dec = case.decoder(lab, driver=igmp.igmp(sys.executable, "-c", READS_NOTHING, "{group}", "{port}"))
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    wait_for("its queue is full", lambda: "is not reading it" in dec.yoke("why", "dec").out)


def test_a_tool_that_is_held_up_does_not_blame_the_player(lab):
    """Its own queue overflows meanwhile."""
    case.need_strace()
    case.need_plain_build("strace")
    enc, dec = igmp.sending(lab), case.decoder(lab, driver=igmp.igmp())
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    done = dec.host.call(["strace", "-o", "/dev/null", "-P", "/proc/net/udp", "-e", "inject=openat:delay_enter=1200000",
                          agent.YOKE, "why", "dec", "--config", dec.config_file])
    equal(done.returncode, 0, done.stdout + done.stderr)


def test_another_users_program_is_not_taken_for_the_player(lab):
    """It holds the stream's port too, and reads nothing."""
    case.need_root()
    enc = igmp.sending(lab)
    dec = case.decoder(lab, driver=igmp.igmp())
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    dec.host.spawn("other", ["setpriv", "--reuid=4711", "--regid=4711", "--clear-groups", sys.executable, "-c", READS_NOTHING,
                             "0.0.0.0", case.MEDIA["port"]])

    def is_full():
        with open(f"/proc/{dec.process.pid}/net/udp", encoding="ascii") as sockets:
            return any(line.split()[7] == "4711" and int(line.split()[-1]) > 0 for line in list(sockets)[1:])
    wait_for("its queue is full", is_full)
    why(dec, "dec", 0)
    true("is not reading" not in dec.yoke("list").err, "list accuses the player")


def test_both_agents_of_one_id_name_each_other(lab):
    """A copied card: the later one counts above the earlier, which counts below it for good."""
    twins = case.twins(lab)
    for one, other in (twins, twins[::-1]):
        one.wait_status("names the other", lambda s, address=other.host.address: any(
            "ID conflict: " + address in w for w in s["warnings"]))
        one.process.wait_log("id-conflict")
        true("clock" not in one.process.log(), "a twin is no trouble of the clock")


def test_nobody_at_all_exits_69_and_sends_only_requests(lab):
    host = lab.host("alone")
    observer = case.observe(lab)
    key = case.offline(lab).key_file
    done = exits(agent.yoke(host, "why", "dec", "--psk-file", key, "--interface", "eth0"), 69, "why")
    true("no nodes found" in done.err, done.err)
    observer.catch_up()
    sent = [h.frame["body"] for h in observer.heard if h.source[0] == host.address]
    equal(sent, [{"event": "announce", "detail": {"node": "dec"}}] * 5, "frames it sent")


def test_an_unknown_name_gets_the_nearest(lab):
    dec = case.decoder(lab, name="Lobby screen")
    done = exits(dec.yoke("why", "Loby screen"), 64, "why with a slip")
    true("Lobby screen" in done.err, done.err)


@case.early
def test_list_names_both_addresses_of_one_id(lab):
    """Known from an agent of the host at once, and elsewhere to who listens for long enough. The two begin at
    the same number: their state, saved under a clock that was ahead, is the same."""
    at = case.encoder(lab, "watcher")
    twins = case.twins(lab, agent.state_text(time.time_ns() + 600 * 10**9, None, (0, "")))
    at.wait_status("sees two", lambda s: any("two senders" in w for w in s["warnings"]))
    known = exits(at.yoke("list", "--json"), 0, "list").json()
    desk = lab.host("desk")

    def hears_both():
        nodes = exits(agent.yoke(desk, "list", "--json", "--for", "15", "--psk-file", at.key_file, "--interface", "eth0"), 0, "list without an agent").json()
        return any(node.get("also_at") for node in nodes) and nodes
    heard = wait_for("list hears both", hears_both)
    for nodes in (known, heard):
        node = next(n for n in nodes if n["id"] == "twin")
        equal(sorted(filter(None, (node["address"], node["also_at"]))), sorted(t.host.address for t in twins),
              "addresses of the two")
