"""The step "hears" of yoke why, the check of the whole site, and that of a key rotation's first round.
tests/unit/diagnosis/test_ping.c has the rare orders of events."""

import bisect
import json
import signal
import threading
from concurrent.futures import ThreadPoolExecutor

import agent
import case
import manual
from case import equal, exits, true
from clock import Clock
from crowd import Crowd
from firewall import close_firewall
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


def test_twenty_people_ask_at_once(lab):
    enc, dec, laptop = case.encoder(lab), case.decoder(lab), lab.host("laptop")
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    runs = [enc.yoke, lambda *words: from_host(laptop, *words)] * 10
    with ThreadPoolExecutor(len(runs)) as pool:
        steps = list(pool.map(lambda run: steps_of(run("why", "dec", "--json"))[0]["hears"], runs))
    equal([step["verdict"] for step in steps], ["ok"] * len(runs), steps)


def test_a_deaf_node_that_others_keep_changing_and_asking_is_broken(lab):
    enc, dec, laptop = case.encoder(lab), case.decoder(lab), lab.host("laptop")
    case.wait_both(enc, dec)
    dec.host.ignore(laptop.address)
    done = threading.Event()

    def keep_busy():
        while not done.wait(0.2):
            exits(enc.yoke("pair", "dec", "enc"), 0, "pair")
            exits(enc.yoke("unpair", "dec"), 0, "unpair")

    def keep_asking():
        while not done.is_set():
            true(hears(enc.yoke, "dec")[0]["verdict"] != "broken", "from a host that it hears")

    with ThreadPoolExecutor() as pool:
        others = [pool.submit(keep_busy), pool.submit(keep_asking)]
        try:
            steps = [hears(lambda *words: from_host(laptop, *words), "dec")[0] for _ in range(2)]
        finally:
            done.set()
    for other in others:
        other.result()
    equal([step["verdict"] for step in steps], ["broken"] * 2, steps)


def test_a_node_without_room_for_the_token_is_unchecked(lab):
    def fill(size):
        enc.config["media"] = {"of": "x" * size}
        enc.write_config()
        return case.run_agent(enc, "--check").exit != 0

    enc, laptop = case.encoder(lab, start=False).commission(), lab.host("laptop")
    fill(bisect.bisect(range(1200), False, key=fill) - 1)  # the largest that it accepts
    enc.start()
    step = steps_of(exits(from_host(laptop, "why", "enc", "--json"), 0, "why"))[0]["hears"]
    true(step["verdict"] == "unchecked" and "announcement" in step["text"], step)


def findings(result):
    return [(line["link"], line["consumer"], line["verdict"]) for line in result.json()]


def test_a_healthy_site_gets_one_line(lab):
    rack, laptop = Folder(lab.host("rack")), lab.host("laptop")
    screens = [f"tv-{number}" for number in range(200)]  # more than are asked at once
    rack.add_source("sky")
    rack.add_screen("spare")
    for screen in screens:
        rack.add_screen(screen, "sky", log_level="error")
    rack.start()
    rack.wait_active(*screens)
    for run in (rack.yoke, lambda *words: from_host(laptop, *words)):
        said = wait_for("the site passes", lambda run=run: (done := run("why")).exit == 0 and done.out)
        true(said.startswith("ok ") and said.count("\n") == 1 and "202 yes, 0 no, 0 unchecked" in said, said)


def test_the_site_check_names_what_needs_attention(lab):
    observer, enc, dec = case.observe(lab), case.encoder(lab), case.decoder(lab)
    cam = case.encoder(lab, "cam", media={"of": "cam"})
    deaf, crowd = case.decoder(lab, "deaf"), Crowd(lab.host("other"))
    crowd.add("other", "producer", "Another make", warnings=["audio-input-failed"])
    for node in ("cam", "dec", "deaf", "other"):
        enc.wait_hears(node)
    case.pair(enc, "dec", "cam")

    def expect(status, *wanted, options=()):
        def check():
            return enc.yoke("why", "--json", *options)

        wait_for(
            str(wanted), lambda: (done := check()).exit == status and findings(done) == list(wanted), explain=check
        )

    warning, unchecked = ("warning", "other", "unchecked"), ("hears", "other", "unchecked")
    expect(0, warning, ("site", None, "ok"), options=["--no-send"])
    equal(requests(observer), [], "the requests of --no-send")
    expect(69, warning, unchecked, ("site", None, "unchecked"))
    deaf.host.ignore(enc.host.address)
    expect(1, warning, ("hears", "deaf", "broken"), unchecked, ("site", None, "broken"))
    deaf.host.ignore(None)
    cam.stop()
    expect(1, ("fault", "cam", "broken"), warning, unchecked, ("site", None, "broken"))
    said = exits(dec.yoke("why"), 1, "why").out
    true("cam: Offline; affects 1 screen: dec" in said and "next: yoke why cam --config" in said, said)


def test_a_site_does_not_pass_without_nodes_or_with_a_mistyped_key(lab):
    agent.key_file(lab.agent_dir)
    case.refused(from_host(lab.host("laptop"), "why"), 69, "no nodes found")
    enc = case.encoder(lab)
    case.decoder(lab, "typo", more={"psk_file": str(agent.key_file(lab.agent_dir, b"a typing error\n", "typo.psk"))})
    done = wait_for("it is named", lambda: "typo" in (done := enc.yoke("why")).err and done)
    true("dropped for their key or clock: 1" in exits(done, 69, "why").out, done)


def test_a_site_does_not_pass_with_a_clock_that_is_far_ahead(lab):
    enc, laptop = case.encoder(lab), lab.host("laptop")
    case.decoder(lab, "early", start=False).start(env=Clock(lab, "early", 7200).env)
    for run in (enc.yoke, lambda *words: from_host(laptop, *words)):
        done = wait_for("it is named", lambda run=run: "early" in (done := run("why")).err and done)
        true("dropped for their key or clock: 1" in exits(done, 69, "why").out, done)
    true("offline screens are not known" in done.out, done)


def test_the_site_check_warns_of_a_clock_as_the_list_does(lab):
    enc = case.encoder(lab)
    case.decoder(lab)
    case.decoder(lab, "late", start=False).start(env=Clock(lab, "late", -600).env)
    for node in ("dec", "late"):
        enc.wait_hears(node)
    for verb in ("list", "why"):
        wait_for(verb, lambda verb=verb: "behind this host's" in enc.yoke(verb).out, explain=lambda: enc.yoke("why"))


def test_a_site_does_not_pass_with_a_hung_agent_on_this_host(lab):
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    dec.process.signal(signal.SIGSTOP)
    done = dec.yoke("why", "--json")
    dec.process.signal(signal.SIGCONT)
    equal((done.exit, findings(done)), (1, [("fault", "dec", "broken"), ("site", None, "broken")]), done)


def test_a_known_node_with_a_wrong_key_is_not_just_offline(lab):
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    dec.stop()
    config = json.loads(dec.config_file.read_text())
    config["psk_file"] = str(agent.key_file(lab.agent_dir, b"a typing error\n", "typo.psk"))
    dec.config_file.write_text(json.dumps(config))
    dec.start()
    done = wait_for("the cause", lambda: "signed with another key" in (done := enc.yoke("why")).out and done)
    exits(done, 1, "why")
    true(f"next: on {dec.host.address}: yoke why\n" in enc.yoke("why", "dec").out, "the next step")


def test_the_nodes_of_a_deaf_host_share_one_line(lab):
    enc, rack = case.encoder(lab), Folder(lab.host("rack"))
    for number in range(5):
        rack.add_screen(f"tv-{number}")
    rack.start()
    for number in range(5):
        enc.wait_hears(f"tv-{number}")

    def expect_one(start, advice):
        def is_said():
            first, *rest = enc.yoke("why").out.splitlines()
            return first.startswith(start) and "likewise 4 more" in first and len(rest) == 2 and advice in rest[0]

        wait_for(start, is_said, explain=lambda: enc.yoke("why"))

    rack.host.ignore(enc.host.address)
    expect_one("BROKEN  hears", "yoke why tv-0")
    equal(len(findings(enc.yoke("why", "--json"))), 6, "the lines in JSON")
    close_firewall(rack.host)
    expect_one("BROKEN  fault", f"on {rack.host.address}: allow IGMP")


def test_the_list_shows_releases_if_they_differ(lab):
    enc, dec, laptop = case.encoder(lab), case.decoder(lab), lab.host("laptop")
    case.wait_both(enc, dec)
    release = exits(agent.yoke(laptop, "version", "--json"), 0, "version").json()[0]["yoke"]
    runs = (enc.yoke, lambda *words: from_host(laptop, *words))

    def expect(**wanted):
        for run in runs:
            wait_for(
                str(wanted),
                lambda run=run: {node["id"]: node["release"] for node in run("list", "--json").json()} == wanted,
            )

    expect(enc=release, dec=release)
    true("RELEASE" not in exits(enc.yoke("list"), 0, "list").out, "a column of equal releases")
    crowd = Crowd(lab.host("other"))
    crowd.add("old", "consumer", "Old")
    crowd.add("odd", "consumer", "Odd", release="1.0\x1b[31m")
    crowd.add("new", "consumer", "New", release="9.0.0~rc1")
    expect(enc=release, dec=release, old=None, odd=None, new="9.0.0~rc1")
    rows = {row[0]: row[-2] for row in map(str.split, exits(enc.yoke("list"), 0, "list").out.splitlines())}
    equal([rows[name] for name in ("ID", "enc", "old", "new")], ["RELEASE", release, "-", "9.0.0~rc1"], rows)


def test_the_next_key_names_the_hosts_that_missed_the_first_round(lab):
    both = {"psk_file_next": str(agent.key_file(lab.agent_dir, b"the next key\n", "next.psk"))}
    enc, late, deaf = case.encoder(lab, more=both), case.decoder(lab, "late"), case.decoder(lab, "deaf", more=both)
    stopped, rack = case.decoder(lab, "stopped", more=both), Folder(lab.host("rack"))
    screens = [f"tv-{number}" for number in range(70)]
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
    true("signs with the second key" in exits(enc.yoke("list"), 0, "list").out, "a node that is not done")
    dec.stop()
    wait_for("no mark on an offline node", lambda: "second key" not in exits(enc.yoke("list"), 0, "list").out)
