"""/etc/yoke/site.json: what all agents and tools of a host have in common, so that no command needs an option."""

import signal

import agent
import case
from box import Box
from case import equal, exits, true
from lab import wait_for
from snoop import snoop_until_heard

SITE = {"network": {"interface": "eth0"}, "psk_file": "site.psk"}


def two_hosts(lab):
    """A player's and a screen's host with the same site."""
    boxes = Box(lab, "one"), Box(lab, "two")
    for box in boxes:
        box.write("site.psk", agent.KEY, 0o600)
        box.write("site.json", SITE)
    return boxes


def test_agents_and_tools_need_no_option(lab):
    one, two = two_hosts(lab)
    player = one.node("player-1", "producer", media=case.MEDIA).start()
    screen = two.node("screen-1", "consumer").start()
    case.wait_both(player, screen)
    true((two.state / "screen-1.json").exists(), "the state is where it belongs")
    exits(two.yoke("pair", "screen-1", "player-1", "--wait", "active"), 0, "pair")
    listed = exits(one.yoke("list"), 0, "list")
    true("player-1" in listed.out and "screen-1" in listed.out, listed.out)
    equal(listed.err, "", "nothing to complain about")
    exits(two.yoke("why", "screen-1"), 0, "why")
    exits(one.yoke("identify"), 0, "identify")
    heard, _ = snoop_until_heard(one.host, ["screen-1"], "--topology", "text")
    true("screen-1" in heard, f"frames are verified: {heard}")
    equal(agent_names(one, "pair", ""), {"screen-1"}, "completion")


def agent_names(box, *words):
    return set(exits(box.yoke("complete", "--", *words), 0, "complete").out.split())


def test_a_host_without_a_site_uses_its_first_configuration(lab):
    box = Box(lab, "one")
    box.write("site.psk", agent.KEY, 0o600)
    box.node("player-1", "producer", psk_file="/etc/yoke/site.psk", network={"interface": "eth0"}).start()
    done = exits(box.yoke("list"), 0, "list")
    true("player-1" in done.out and "OPEN" not in done.err, repr(done))


def test_sudo_is_not_advised_on_a_host_without_a_site(lab):
    box = Box(lab, "one")
    words = ["unshare", "--user", agent.YOKE, "snoop", "--interface", "eth0", "--for", "0.1"]  # not as root
    said = box.host.call(words).stderr
    true("--config" in said and "sudo" not in said, said)
    box.etc.chmod(0)
    said = box.host.call(words).stderr
    box.etc.chmod(0o755)
    true("sudo" in said, said)


def test_a_check_says_what_comes_from_the_site(lab):
    box = two_hosts(lab)[0]
    made = box.node("screen-1", "consumer").commission()
    checked = exits(case.run_agent(made, "--check"), 0, "check")
    true(", from /etc/yoke/site.json" in checked.out, checked.out)
    box.write("site.json", {**SITE, "network": {"interface": "eth9"}})
    true('/etc/yoke/site.json: interface "eth9"' in case.run_agent(made, "--check").err, "the place is named")
    case.refused(box.yoke("list", "--for", "0.1"), 78, '/etc/yoke/site.json: interface "eth9"')
    case.refused(box.yoke("snoop", "--for", "0.1"), 78, '/etc/yoke/site.json: interface "eth9"')


def test_an_option_counts_more_than_the_site(lab):
    one, two = two_hosts(lab)
    one.node("player-1", "producer").start()
    other = agent.key_file(lab.dir, b"another key")
    wait_for("the player, with an interface", lambda: "player-1" in exits(two.yoke("list", "--interface", "eth0"), 0, "the site's key").out)

    def rejects_the_player():
        done = two.yoke("list", "--psk-file", other)
        true("player-1" not in done.out, f"with another key: {done!r}")
        return "another key" in done.err
    wait_for("a frame that the other key rejects", rejects_the_player)


def test_a_node_that_says_it_is_open_is_open(lab):
    one, _ = two_hosts(lab)
    made = one.node("lab-1", "consumer", psk_file=None).start()
    equal(made.status()["key"], None, "its key")


def test_a_reload_takes_the_sites_new_key(lab):
    one, _ = two_hosts(lab)
    made = one.node("screen-1", "consumer").start()
    before = made.status()["key"]
    one.write("new.psk", b"another key", 0o600)
    one.write("site.json", {**SITE, "psk_file": "new.psk"})
    made.process.signal(signal.SIGHUP)
    made.wait_status("has another key", lambda status: status["key"] not in (None, before))
