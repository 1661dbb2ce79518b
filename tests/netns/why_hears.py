"""The step "hears" of yoke why, and the check of a key rotation's first round. tests/unit/diagnosis/test_ping.c has
the rare orders of events."""

import json
import signal
from concurrent.futures import ThreadPoolExecutor

import agent
import case
import manual
from case import equal, exits, true
from crowd import Crowd
from lab import need_nftables, wait_for
from node_folder import Folder

PAGE = "docs/operate/key-rotation.md"
ATTEMPTS = 2  # one is enough, unless a busy machine holds up a node beyond the step's time limit


def from_host(host, *words):
    return agent.yoke(host, *words, "--psk-file", host.lab.agent_dir / "site.psk", "--interface", "eth0")


def steps_of(result):
    """The steps by name, and the name of the broken one."""
    *steps, total = result.json()
    return {step["link"]: step for step in steps}, total["broken"]


def hears(run, node):
    """The step, once it has a verdict."""
    for _ in range(ATTEMPTS):
        steps, broken = steps_of(run("why", node, "--json"))
        if steps["hears"]["verdict"] != "unchecked":
            break
    return steps["hears"], broken


def requests(observer):
    observer.catch_up()
    return observer.select("evt", None, lambda body: body["event"] == "announce")


def test_screens_and_sources_answer_from_any_host(lab):
    enc, dec, laptop = case.encoder(lab), case.decoder(lab), lab.host("laptop")
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    for run in (dec.yoke, lambda *words: from_host(laptop, *words)):
        for node in ("dec", "enc"):
            step, broken = hears(run, node)
            equal((step["verdict"], broken), ("ok", None), step)
            true(step["text"].startswith(f"{node} hears this host: it answered in "), step)


def test_an_agent_on_the_loopback_interface_answers(lab):
    host = lab.host("desktop")
    for node in (case.decoder(lab, host=host, interface="lo"), case.encoder(lab, host=host, interface="lo")):
        equal(hears(node.yoke, node.id)[0]["verdict"], "ok", node.id)


def test_a_filter_in_each_direction(lab):
    enc, dec, laptop = case.encoder(lab), case.decoder(lab), lab.host("laptop")
    case.wait_both(enc, dec)

    def run(*words):
        return from_host(laptop, *words)

    dec.host.ignore(laptop.address)
    enc.host.ignore(laptop.address)
    for node in ("dec", "enc"):
        step, broken = hears(run, node)
        equal((step["verdict"], broken), ("broken", "hears"), step)
        true(all(cause in step["next"] for cause in ("filter", "clock", "key")), step)
    equal(hears(enc.yoke, "dec")[0]["verdict"], "ok", "from another host")

    dec.host.ignore(None)
    laptop.ignore(dec.host.address)
    steps, broken = steps_of(exits(run("why", "dec", "--json"), 1, "why"))
    true(broken == "heard" and "hears" not in steps, steps)


def test_a_fault_of_the_node_stays_the_result(lab):
    dec, laptop = case.decoder(lab), lab.host("laptop")
    exits(dec.yoke("pair", "dec", "gone", "--blind"), 0, "pair")
    dec.host.ignore(laptop.address)
    step, broken = hears(lambda *words: from_host(laptop, *words), "dec")
    equal((step["verdict"], broken), ("broken", "producer"), step)


def test_what_proves_nothing_is_unchecked(lab):
    observer, laptop = case.observe(lab), lab.host("laptop")
    case.encoder(lab)
    Crowd(lab.host("other")).add("other", "producer", "Another make", state="active", media={"of": "other"})
    step = steps_of(exits(from_host(laptop, "why", "other", "--json"), 0, "why"))[0]["hears"]
    true(step["verdict"] == "unchecked" and "another implementation" in step["text"], step)

    need_nftables()
    laptop.run(
        [
            "nft",
            "add table ip fw; add chain ip fw out { type filter hook output priority 0; }; "
            f"add rule ip fw out udp dport {agent.PORT} drop",
        ]
    )
    step = steps_of(exits(from_host(laptop, "why", "enc", "--json"), 0, "why"))[0]["hears"]
    true(step["verdict"] == "unchecked" and "cannot send" in step["text"], step)
    true(not [one for one in requests(observer) if one.frame["body"]["detail"]["node"] == "enc"], "a request got out")


def test_listening_commands_send_nothing(lab):
    observer, enc = case.observe(lab), case.encoder(lab)
    steps, _ = steps_of(exits(enc.yoke("why", "enc", "--no-send", "--json"), 0, "why"))
    true("hears" not in steps, steps)
    exits(enc.yoke("why", "absent", "--no-send"), 1, "why")
    exits(enc.yoke("list"), 0, "list")
    equal(requests(observer), [], "the requests")
    exits(enc.yoke("why", "enc"), 0, "why")
    true(requests(observer), "the observer hears requests")


def test_no_healthy_node_fails_at_ten_percent_loss_and_no_rule_is_broken(lab):
    """Each screen is asked five times in a row, which takes it past its limit."""
    rack, laptop, monitor = Folder(lab.host("rack")), lab.host("laptop"), lab.host("monitor")
    screens = [f"tv-{number}" for number in range(10)]
    for screen in screens:
        rack.add_source(f"for-{screen}")
        rack.add_screen(screen, f"for-{screen}")
    rack.start()
    rack.wait_active(*screens)
    snooper = monitor.spawn_listener(
        "snoop",
        [agent.YOKE, "snoop", "--check", "--json", "--psk-file", rack.key_file, "--interface", "eth0"],
        agent.GROUP,
    )
    rack.host.lose(10, agent.PORT, laptop.address)  # a screen that missed its own source would not be healthy
    laptop.lose(10, agent.PORT)

    def five_runs(screen):
        return [steps_of(exits(from_host(laptop, "why", screen, "--json"), 0, "why"))[0]["hears"] for _ in range(5)]

    with ThreadPoolExecutor(len(screens)) as pool:
        verdicts = [step["verdict"] for steps in pool.map(five_runs, screens) for step in steps]
    true(verdicts.count("ok") > len(verdicts) / 2, f"most runs are proved: {verdicts}")
    snooper.signal(signal.SIGINT)
    snooper.wait()
    *lines, summary = (json.loads(line) for line in snooper.log().splitlines() if line.startswith("{"))
    true(summary["heard"] > 2 * len(verdicts), summary)
    equal({line["rule"] for line in lines} - {"cadence-slow"}, set(), "broken rules")  # as on a busy machine


def test_the_next_key_names_the_hosts_that_missed_the_first_round(lab):
    both = {"psk_file_next": str(agent.key_file(lab.agent_dir, b"the next key\n", "next.psk"))}
    enc, late, deaf = case.encoder(lab, more=both), case.decoder(lab, "late"), case.decoder(lab, "deaf", more=both)
    stopped, rack = case.decoder(lab, "stopped", more=both), Folder(lab.host("rack"))
    screens = [f"tv-{number}" for number in range(70)]  # more than are asked at once
    for screen in screens:
        rack.add_screen(screen, log_level="error", **both)
    rack.start()
    Crowd(lab.host("other")).add("other", "consumer", "Another make")
    for node in (*screens, "late", "deaf", "stopped", "other"):
        enc.wait_hears(node)
    stopped.stop()
    deaf.host.ignore(enc.host.address)
    verb, *options = manual.blocks(PAGE, "Check round 1")[0].split()[1:]

    found = {}
    wanted = dict.fromkeys([*screens, "enc"], "ok") | {"late": "broken"}
    wanted |= dict.fromkeys(["deaf", "stopped", "other"], "unchecked")
    for _ in range(ATTEMPTS):
        for step in enc.yoke(verb, *options, "--json").json():
            if found.get(step["consumer"], "unchecked") == "unchecked":
                found[step["consumer"]] = step["verdict"]
        if found == wanted:
            break
    equal(found, wanted, "the verdicts")
    said = wait_for("a verdict", lambda: (done := enc.yoke(verb, *options)).exit == 1 and done.out)
    true(f"late at {late.host.address} has missed round 1" in said and "1 missed" in said, said)

    case.refused(late.yoke(verb, *options), 78, "psk_file_next")
    late.config.update(both)
    late.write_config()
    late.process.signal(signal.SIGHUP)
    late.process.wait_log("configuration reloaded")
    deaf.host.ignore(None)
    true("0 missed" in exits(late.yoke(verb, *options), 69, "with unchecked nodes").out, "the summary")
    case.refused(enc.yoke(verb, "late", *options), 64, "--next-key")


def test_the_next_key_passes_only_between_the_first_two_rounds(lab):
    old, new = str(agent.key_file(lab.agent_dir)), str(agent.key_file(lab.agent_dir, b"the next key\n", "next.psk"))
    enc, dec = case.encoder(lab, more={"psk_file_next": new}), case.decoder(lab, more={"psk_file_next": new})
    case.wait_both(enc, dec)
    said = wait_for("all accept", lambda: (done := enc.yoke("why", "--next-key")).exit == 0 and done.out)
    true(said.endswith(": 2 accepted, 0 missed, 0 unchecked\n") and said.count("\n") == 1, said)

    enc.config.update(psk_file=new, psk_file_next=old)
    enc.write_config()
    enc.process.signal(signal.SIGHUP)
    enc.process.wait_log("configuration reloaded")
    case.refused(enc.yoke("why", "--next-key"), 78, "dec signs with", "round 2 has begun")
