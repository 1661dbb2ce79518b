"""An agent's telemetry: true, only to be read, and of no consequence for what an agent is for."""

import re
import select
import statistics
import time

import case
import lab as lab_module
import web
from case import equal, true
from lab import wait_for
from snoop_http import Siege, check_metrics, find_promtool, high_water_kb

PORT = 9754
TELEMETRY = {"telemetry": {"listen": f"127.0.0.1:{PORT}"}}
ASKS = 30


def test_state_is_that_of_the_status_socket(lab):
    enc, dec = case.encoder(lab), case.decoder(lab, more=TELEMETRY)
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    answer = web.ask(dec.host, PORT, "/api/v1/state")
    equal((answer.status, answer.headers["content-type"]), (200, "application/json"), "answer")
    state = answer.json()
    equal((state["v"], state["type"], state["source"], state["self"]), (1, "state", "agent", "dec"),
          "what it is")
    nodes = {node["id"]: node for node in state["nodes"]}
    equal(sorted(nodes), ["dec", "enc"], "nodes")
    equal((nodes["dec"]["state"], nodes["dec"]["pairing"]["producer"], nodes["enc"]["live"]),
          ("active", "enc", True), "what they do")
    equal(state["frames"]["drops"].keys(), dec.status()["drops"].keys(), "drops")
    for member in ("operations", "events", "notable_events"):
        equal(state[member], [], member)


def test_metrics_are_as_collectors_want_them(lab):
    promtool = find_promtool()
    dec = case.decoder(lab, name="\x1b[2J<\"\\\u202e>", more=TELEMETRY)
    text = web.ask(dec.host, PORT, "/metrics").body.decode()
    check_metrics(promtool, text)
    true('yoke_node_state{id="dec",state="idle"} 1\n' in text, text)
    true(re.search(r'^yoke_build_info\{program="yoke-agent",', text, re.MULTILINE), text)
    true(not any(c in text for c in "\x1b\u202e"), "raw characters")


def test_a_terminal_may_print_the_state(lab):
    name = "\x1b\x7f\x9b2J\u202e\u2028"
    dec = case.decoder(lab, name=name, more=TELEMETRY)
    answer = web.ask(dec.host, PORT, "/api/v1/state")
    equal(answer.json()["nodes"][0]["name"], name, "the name")
    true(not any(c in answer.body.decode() for c in name if c not in "2J"), f"raw characters: {answer.body}")


def test_there_is_no_page_and_no_stream(lab):
    dec = case.decoder(lab, more=TELEMETRY)
    for path in ("/", "/api/v1/events", "/page.js"):
        equal(web.ask(dec.host, PORT, path).status, 404, path)
    equal(web.ask(dec.host, PORT, "/metrics", "POST").status, 405, "POST")
    true("yoke-http.so" in maps_of(dec.process.pid), "the server is loaded")


def test_only_names_of_this_host_are_answered(lab):
    dec = case.decoder(lab, more={"telemetry": {"listen": f"0.0.0.0:{PORT}", "names": ["yoke.example.com"]}})
    for address in ("127.0.0.1", dec.host.address):
        for name in (f"{dec.host.address}:{PORT}", dec.host.run(["hostname"]).strip(), "yoke.example.com"):
            equal(web.ask_by(dec.host, PORT, [name], address=address).status, 200, f"{name} at {address}")
        answer = web.ask_by(dec.host, PORT, ["evil.example"], address=address)
        equal(answer.status, 421, f"another site's name at {address}")
        true(b"telemetry.names" in answer.body, f"the refusal names the option: {answer}")


def maps_of(pid):
    with open(f"/proc/{pid}/maps", encoding="ascii") as maps:
        return maps.read()


def test_it_is_off_and_not_loaded_unless_asked_for(lab):
    dec = case.decoder(lab)
    true("microhttpd" not in maps_of(dec.process.pid), "no server is loaded")
    equal(dec.host.run(["ss", "-Hltn"]).strip(), "", "nothing listens")


def test_what_is_no_address_is_refused(lab):
    """One that cannot be had now is waited for: passing.py."""
    dec = case.offline(lab).commission()
    dec.config["telemetry"] = {"listen": "monitor:80"}
    dec.write_config()
    case.refused(case.run_agent(dec, "--check"), 78, "telemetry.listen", "names are not resolved")


# ---- a hundred of them

def ack_times(observer, asker, start_n):
    """How long each of several requests takes to be answered: unpairs, so that no driver is asked."""
    times = []
    for n in range(start_n, start_n + ASKS):
        mark = observer.mark()
        asked = time.monotonic()
        asker.send("int", {"op": "unpair", "consumer": "dec", "version": [n, "op-1"]})
        heard = observer.wait(f"ack {n}", "ack", "dec", lambda b, n=n: b["version"][0] == n, mark)
        times.append(heard.at - asked)
    return times


def http_count(at, name):
    text = web.ask(at.host, PORT, "/metrics").body.decode()
    return int(re.search(rf"^yoke_http_{name} (\d+)$", text, re.MULTILINE)[1])


@case.alone
def test_one_address_leaves_places_for_others_with_few_descriptors(lab):
    dec = case.decoder(lab, start=False, more={"telemetry": {"listen": f"0.0.0.0:{PORT}"}}).commission()
    dec.start(through=["prlimit", "--nofile=256:256"])
    greedy, collector, idle = lab.host("greedy"), lab.host("collector"), []
    lab.on_close(lambda: [sock.close() for sock in idle])
    for _ in range(100):
        idle.append(web.connect(greedy, PORT, dec.host.address))
    answer = web.ask(collector, PORT, "/metrics", address=dec.host.address)
    equal(answer.status, 200, "another's answer")
    equal(select.select(idle[:32], [], [], 0)[0], [], "of the greedy one's safe half, those that were cut")


@case.alone
def test_a_hundred_hostile_clients_stop_neither_announcements_nor_acks(lab):
    observer = case.observe(lab)
    dec = case.decoder(lab, more=TELEMETRY)
    asker = case.join(lab, lab.host("py"), "cli-1", None)
    observer.wait("dec", "ann", "dec")
    case.record("calm-ack", statistics.median(ack_times(observer, asker, 1)))
    siege = Siege(dec.host, PORT)
    mark = observer.mark()
    observer.wait("announcements under siege", "ann", "dec", since=mark, count=6)
    heard = observer.select("ann", "dec", since=mark)
    case.record("siege-ack", statistics.median(ack_times(observer, asker, 1000)))
    wait_for("slow ones are cut", lambda: http_count(dec, "connections_cut_total") > 10)
    wait_for("bad ones are refused", lambda: http_count(dec, "requests_refused_total") > 100)
    connections = http_count(dec, "connections")
    siege.end()
    memory = high_water_kb(dec.process.pid)
    gaps = [case.sent_after(one, other) for one, other in zip(heard, heard[1:])]
    true(min(gaps) > 1.45 or case.was_clock_set(dec), f"too early: {gaps}")
    case.never_lost(heard, "under siege")
    case.record("siege-interval", statistics.median(gaps))
    true(connections <= 128, f"connections: {connections}")
    true(lab_module.SANITIZED or memory < 64 * 1024, f"memory: {memory} kB")
