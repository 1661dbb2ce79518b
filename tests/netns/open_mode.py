"""Open mode is a choice, written as "psk_file": null. A node that names no key does not become open by accident."""

import json
import signal

import agent
from box import Box
from case import equal, exits, refused, run_agent, true, wait_both
from installer import Installer
from lab import wait_for
from node_folder import Folder
from reload import reload

NETWORK = {"network": {"interface": "eth0"}}
KEY_FILE = "/etc/yoke/site.psk"
MISSING = "psk_file: missing"
LOST = "this node has had a site key"
UNCHANGED = "nothing was changed"
ADD = ("add", "source", "camera", "--stream", "239.10.0.5:5004", "--no-service")


def forget_key(folder, node_id):
    config = json.loads(folder.file(node_id).read_text())
    del config["psk_file"]
    folder.file(node_id).write_text(json.dumps(config))


def lose_key(box):
    for name in ("site.json", "site.psk"):
        (box.etc / name).unlink()


def expect_lost_key(node):
    for options in ((), ("--check",)):
        refusal = run_agent(node, *options)
        refused(refusal, 78, node.config_file, MISSING, LOST, "/etc/yoke/site.json", "site.psk", '"psk_file": null')
        true("OPEN" not in refusal.err, repr(refusal))


def test_a_node_without_a_key_is_commissioned_after_either_remedy(lab):
    one, two = Box(lab, "one"), Box(lab, "two")
    nodes = one.node("tv-1", "consumer"), two.node("tv-2", "consumer")
    for node in nodes:
        refusal = run_agent(node, "--commission", "--blind")
        refused(refusal, 78, node.config_file, MISSING, '"yoke keygen"', '"yoke join"', "null")
        true(not node.state_file.exists() and "OPEN" not in refusal.err, repr(refusal))
    fingerprint = exits(one.yoke("keygen", "--interface", "eth0"), 0, "keygen").out.strip()
    exits(two.yoke("join", exits(one.yoke("invite"), 0, "invite").out.strip()), 0, "join")
    equal([node.start().status()["key"] for node in nodes], [fingerprint] * 2, "their keys")


def test_a_host_with_a_key_refuses_a_node_that_names_none(lab):
    box = Box(lab, "one")
    node = box.former_open_node("tv")
    box.write("site.psk", agent.KEY, 0o600)
    for _ in ("without site.json", "with one that names no key"):
        for options in ((), ("--check",)):
            refused(run_agent(node, *options), 78, node.config_file, MISSING, KEY_FILE, "null")
        refused(run_agent(box.node("new", "consumer"), "--commission", "--blind"), 78, MISSING, KEY_FILE)
        box.write("site.json", NETWORK)
    refused(box.yoke("change", "tv", "--name", "Bar", "--no-service"), 78, MISSING)
    true("OPEN" in exits(box.yoke("snoop", "--for", "0.1"), 0, "a tool needs no key").err, "its warning")


def test_null_in_either_file_is_open_on_a_host_with_a_key(lab):
    box = Box(lab, "one")
    box.write("site.psk", agent.KEY, 0o600)
    own = box.node("own", "consumer", psk_file=None, **NETWORK).start()
    box.write("site.json", {**NETWORK, "psk_file": None})
    for node in (own, box.node("inherits", "consumer").start()):
        exits(run_agent(node, "--check"), 0, "check")
        reload(node)
        equal(node.status()["key"], None, "its key")


def test_a_commissioned_node_stays_open_until_its_host_has_a_key(lab):
    box = Box(lab, "one")
    box.write("site.json", NETWORK)
    node = box.former_open_node("tv").start()
    exits(run_agent(node, "--check"), 0, "check")
    exits(run_agent(node, "--commission", "--blind"), 73, "a script that commissions it again")
    true("key OPEN" in reload(node), "a reload")
    box.write("site.psk", agent.KEY, 0o600)
    true(MISSING in reload(node, UNCHANGED), "a reload beside a key")


def test_a_reload_drops_a_key_only_for_null(lab):
    box = Installer(lab).box
    node = box.node("tv", "consumer").start()
    key = node.status()["key"]
    for name in ("site.json", "site.psk"):
        (box.etc / name).unlink()
        true(MISSING in reload(node, UNCHANGED), f"a reload without {name}")
        equal(node.status()["key"], key, "its key")
    box.write("site.json", {**NETWORK, "psk_file": None})
    reload(node)
    equal(node.status()["key"], None, "its key")


def test_a_node_that_has_had_a_key_starts_open_only_for_null(lab):
    box = Installer(lab).box
    unused, stored = (box.node(node_id, "consumer").commission() for node_id in ("unused", "stored"))
    (box.state / "stored.json.keyed").unlink()  # as 0.10.0 has left it
    stored.start().stop()
    lose_key(box)
    expect_lost_key(unused)
    expect_lost_key(stored)
    refused(box.yoke("change", "stored", "--name", "Bar", "--no-service"), 78, LOST)
    box.write("site.json", {**NETWORK, "psk_file": None})
    equal(stored.start().status()["key"], None, "its key with null")
    stored.stop()
    box.write("site.json", NETWORK)
    equal(stored.start().status()["key"], None, "its key after it has run open by choice")
    expect_lost_key(unused)


def test_a_host_that_has_lost_its_key_joins_again_but_begins_no_site_by_accident(lab):
    one, two = Box(lab, "one"), Box(lab, "two")
    one.write("site.psk", agent.KEY, 0o600)
    one.write("site.json", {"network": {"interface": "eth0", "port": 9753}, "psk_file": KEY_FILE})
    token = exits(one.yoke("invite"), 0, "invite").out.strip()
    check = ("agent", "--config", "/etc/yoke/camera.json", "--check")
    exits(two.yoke(*ADD), 0, "the node that begins a site")
    for remedy in (("join", token), ("keygen", "--interface", "eth0")):
        lose_key(two)
        refused(two.yoke(*check), 78, LOST)
        refused(
            two.yoke("add", "source", "door", "--stream", "239.10.0.6:5004", "--no-service"), 78, "camera.json", LOST
        )
        equal([path.name for path in two.etc.iterdir()], ["camera.json"], "the files")
        fingerprint = exits(two.yoke(*remedy), 0, remedy[0]).out
        key = exits(two.yoke(*check), 0, "check").out.split("key: ")[1][:8]
        true(key in fingerprint, f"{key} is not the key of {fingerprint}")
    lose_key(two)
    exits(two.yoke("remove", "camera"), 0, "remove")
    equal(list(two.state.iterdir()), [], "what is left of the node")
    (two.state / "camera.json.keyed").touch()  # the remove of 0.10.0 leaves it
    exits(two.yoke(*ADD), 0, "a new node with that ID")


def test_a_node_that_cannot_record_its_key_starts_and_records_it_at_a_reload(lab):
    box = Installer(lab).box
    node = box.node("tv", "consumer").commission()
    state = node.state_file.read_bytes()
    box.host.run(["mount", "-t", "tmpfs", "-o", "nr_inodes=3,mode=0700", "tmpfs", "/var/lib/yoke"])
    disk = box.host.root / "var/lib/yoke"
    (disk / "tv.json").write_bytes(state)
    node.start(wait=False).process.wait_log("state-not-saved")
    equal(sorted(path.name for path in disk.iterdir()), ["tv.json", "tv.json.lock"], "the files of a full disk")
    box.host.run(["mount", "--options-mode=ignore", "-o", "remount,nr_inodes=100", "/var/lib/yoke"])
    reload(node)
    wait_for("the record", (disk / "tv.json.keyed").exists)


def test_a_folder_starts_no_node_that_has_lost_its_key(lab):
    folder = Folder(Box(lab, "one").host)
    folder.add_screen("a")
    folder.add_screen("b")
    process = folder.start()
    folder.wait("both run", lambda nodes: len(nodes) == 2)
    process.end()
    for node_id in "ab":
        forget_key(folder, node_id)
    for options in ((), ("--check",)):
        refused(folder.run(*options), 78, f"a.json: {MISSING}, but {LOST}", f"b.json: {MISSING}, but {LOST}")
    folder.change("b", psk_file=None)
    folder.start().wait_log("a: not started: ")
    folder.wait("only the node with null runs", lambda nodes: set(nodes) == {"b"})


def test_add_makes_an_open_node_only_for_null(lab):
    box = Box(lab, "one")
    box.write("site.json", NETWORK)
    refused(box.yoke(*ADD), 78, f"/etc/yoke/site.json: {MISSING}", "null")
    equal([path.name for path in (*box.etc.iterdir(), *box.state.iterdir())], ["site.json"], "the files")
    box.write("site.json", {**NETWORK, "psk_file": None})
    exits(box.yoke(*ADD), 0, "add")


def test_a_folder_has_the_same_rules(lab):
    box = Box(lab, "one")
    folder = Folder(box.host)
    for node_id in ("old", "new"):
        folder.add_screen(node_id)
        forget_key(folder, node_id)
    (folder.states / "new.json").unlink()
    refused(folder.run("--commission", "--blind"), 78, f"new.json: {MISSING}", '"yoke keygen"')
    folder.change("new", psk_file=None)
    exits(folder.run("--commission", "--blind"), 0, "commission")
    exits(folder.run("--check"), 0, "check on a host without a key")
    box.write("site.psk", agent.KEY, 0o600)
    refused(folder.run("--check"), 78, f"old.json: {MISSING}")
    folder.start().wait_log("old: not started: ")
    folder.wait("only the node with null runs", lambda nodes: set(nodes) == {"new"})


def test_a_folder_drops_its_key_only_if_all_nodes_have_null(lab):
    folder = Folder(Box(lab, "one").host)
    for node_id in "abc":
        folder.add_screen(node_id)
    folder.start()
    folder.wait("all run", lambda nodes: len(nodes) == 3)
    key = folder.status()["key"]

    def expect_refusal(text):
        folder.process.signal(signal.SIGHUP)
        folder.process.wait_log(text)
        equal(folder.status()["key"], key, "the key")

    for node_id in "abc":
        forget_key(folder, node_id)
    expect_refusal(MISSING)
    for node_id in "ab":
        folder.change(node_id, psk_file=None)
    expect_refusal("c.json: psk_file: not null")
    folder.change("c", psk_file=None)
    folder.file("b").write_text("{")
    expect_refusal("b.json: psk_file: not null")
    folder.add_screen("b", psk_file=None)
    true("key OPEN" in reload(folder), "all have null")


def test_an_open_site_gets_a_key_in_the_order_of_the_manual(lab):
    """docs/install/site-key.md, "Add a key to an open site". A node may restart between the steps."""
    boxes = Box(lab, "one"), Box(lab, "two")
    nodes = [box.former_open_node(f"tv-{number}") for number, box in enumerate(boxes)]
    for box in boxes:
        box.write("site.json", {**NETWORK, "psk_file": None})
    fingerprint = exits(boxes[0].yoke("keygen", KEY_FILE), 0, "keygen").out.strip()
    boxes[1].write("site.psk", (boxes[0].etc / "site.psk").read_bytes(), 0o600)
    for box, node in zip(boxes, nodes, strict=True):
        equal(node.start().status()["key"], None, "a start beside the copied key")
        box.write("site.json", {**NETWORK, "psk_file": KEY_FILE})
        reload(node)
        equal(node.status()["key"], fingerprint, "the key after the reload")
    wait_both(*nodes)
    nodes[0].stop()
    lose_key(boxes[0])
    expect_lost_key(nodes[0])
