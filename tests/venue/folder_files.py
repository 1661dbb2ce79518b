"""An agent that runs a folder: bad files affect only themselves, and say why."""

import shutil
import signal

import agent
from appliance_rack import Rack
from case import equal, exits, refused, true
from lab import Lab
from node_folder import Folder

# The node that is refused, and a part of the reason.
REASONS = {
    "a-damaged": "a-damaged.json: line 1",
    "a-key": "but the other nodes in the folder use",
    "a-network": "239.121.111.107:9999 on eth0, but",
    "a-no-state": "a-no-state.json",
    "a-torn-state": "a-torn-state.json",
    "a-usb": "needs a process of its own",
    "a-copy": 'node.id: "tv" is already used by tv.json',
    "z-device": "10.78.0.2 is already used by tv.json",
    "z-state": "is already used by tv.json; give each node its own state file",
}


def spoilt_folder(lab: Lab) -> Folder:
    """Most bad files sort before the two good ones."""
    folder = Folder(lab.host("server"))
    rack = Rack(lab.host("rack"))
    folder.add_device("sky", rack.encoder(channel=1))
    tv = rack.decoder(channel=1)
    folder.add_device("tv", tv, "sky")
    folder.add_device("z-device", tv)
    folder.file("a-damaged").write_bytes(b'{"node": \xff')
    folder.add_screen("a-key", psk_file=None)
    folder.add_screen("a-network", network={"interface": "eth0", "port": 9999})
    folder.add_screen("a-no-state")
    (folder.states / "a-no-state.json").unlink()
    folder.add_screen("a-torn-state")
    (folder.states / "a-torn-state.json").write_text("{")
    folder.add_screen("a-usb", node={"role": "consumer", "kind": "usb"}, driver={"type": "usbip"})
    folder.add_screen("z-state", state_file=str(folder.states / "tv.json"))
    for name in ("a-copy.json", "tv.json~", "tv.json.bak", ".tv.json.swp"):
        shutil.copy(folder.file("tv"), folder.path / name)
    return folder


def test_bad_files_stop_only_themselves_and_are_reported_everywhere(lab: Lab) -> None:
    folder = spoilt_folder(lab)
    checked = exits(folder.run("--check"), 78, "check")
    true("sky: ok\ntv: ok\n" in checked.out and "2 of 11 node files are ok" in checked.out, checked.out)
    process = folder.start()
    folder.wait_active("sky", "tv")
    equal(set(folder.nodes()), {"sky", "tv"}, "running nodes")
    listed = exits(folder.yoke("list"), 0, "list")
    for name, reason in REASONS.items():
        true(reason in checked.err, f"--check about {name}: {checked.err}")
        for text in (process.log(), listed.err):
            lines = [line for line in text.splitlines() if f" {name}: not started: " in line]
            true(len(lines) == 1 and reason in lines[0], f"{name}: {text}")
    true("ignoring 2 files not named ID.json: tv.json.bak, tv.json~" in process.log(), process.log())
    true(REASONS["a-damaged"] in exits(folder.yoke("why", "a-damaged"), 1, "why").out, "why names the file")
    exits(folder.yoke("why", "tv"), 0, "why of a good node")


def test_reload_starts_new_and_corrected_files(lab: Lab) -> None:
    folder = Folder(lab.host("server"))
    folder.add_source("sky")
    folder.add_screen("gone", "sky")
    folder.add_screen("typo", "sky", drivr={})
    process = folder.start()
    folder.wait_active("sky", "gone")
    folder.add_screen("typo", "sky")
    folder.add_screen("new", "sky")
    folder.file("gone").unlink()
    process.signal(signal.SIGHUP)
    folder.wait_active("sky", "gone", "typo", "new")
    true("gone.json was removed; restart the agent" in process.log(), process.log())
    equal(folder.status()["findings"], [], "findings")


def test_a_node_starts_when_its_own_agent_has_stopped(lab: Lab) -> None:
    folder = Folder(lab.host("server"))
    folder.add_source("sky")
    folder.add_screen("tv", "sky")
    alone = folder.host.spawn("alone", [agent.YOKE, "agent", "--config", folder.file("tv")])
    alone.wait_log(" started")
    folder.start().wait_log("tv: not started: ")
    folder.wait_active("sky")
    alone.wait_log("media-up")
    listed = exits(folder.yoke("list"), 0, "list")
    true("in use by another agent" in listed.err, listed.err)
    equal(listed.out.count("on this host"), 1, "footers")
    true("\n2 nodes on this host: yoke " in listed.out, listed.out)
    exits(folder.yoke("why", "tv"), 0, "the screen works")
    equal(alone.end(), 0, "exit status")
    folder.wait_active("sky", "tv")


def test_a_folder_that_cannot_run_is_refused(lab: Lab) -> None:
    folder = Folder(lab.host("server"))
    refused(folder.run(), 78, "contains no node files")
    folder.add_source("sky")
    (folder.states / "sky.json").unlink()
    refused(folder.run(), 78, "sky.json", "no node can be started")
    folder.add_screen("tv", "sky")
    saved = (folder.states / "tv.json").read_bytes()
    exits(folder.run("--commission", "--blind"), 0, "commission")
    equal((folder.states / "tv.json").read_bytes(), saved, "the existing state")
    folder.start()
    folder.wait_active("sky", "tv")
    refused(folder.run(), 75, "another agent is already running this folder")
    exits(agent.yoke(folder.host, "why", "tv", "--config", folder.path), 0, "a tool with the folder's network and key")
    exits(folder.run("--check"), 0, "check beside the running agent")


def test_a_check_of_the_devices_names_each_node(lab: Lab) -> None:
    folder = Folder(lab.host("server"))
    rack = Rack(lab.host("rack"))
    folder.add_device("tv-1", rack.decoder(channel=1))
    folder.change("tv-1", on_change=["/no/such/program"])
    folder.add_screen("tv-2", driver={"type": "jap", "host": "10.78.0.99"})
    checked = folder.run("--check", "--device")
    refused(checked, 78, "tv-1: warning: on_change[0]", "tv-2.json", "refused the connection")
    true(
        all(line.startswith("tv-1: ") for line in checked.out.splitlines()[:-2]) and "3G RX" in checked.out, checked.out
    )
    true(checked.out.endswith("1 of 2 node files are ok\n"), checked.out)


def test_nodes_beyond_the_open_file_limit_are_refused(lab: Lab) -> None:
    folder = Folder(lab.host("server"))
    for number in (1, 2, 3):
        folder.add_source(f"sky-{number}")
    limits = "--nofile=32:272"  # the hard limit is enough for two nodes
    folder.process = folder.host.spawn("limited", ["prlimit", limits, agent.YOKE, "agent", "--config", folder.path])
    folder.wait_active("sky-1", "sky-2")
    true("sky-3.json: the open file limit is too low" in folder.process.log(), folder.process.log())
