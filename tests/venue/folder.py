"""An agent that runs a folder: every node works as it would in its own process."""

import os
import pathlib
import re
import signal
import socket
import time

import agent
import case
import peer
import web
from appliance_rack import Rack
from case import equal, exits, true
from clock import Clock
from control import Control
from lab import DEADLINE_S, Lab, preload, wait_for
from node_folder import Folder

THREADS_MAX = 32  # YK_WORK_THREADS_MAX


def bar(lab: Lab, screens: int = 3) -> tuple[Folder, list[str]]:
    """Two sources, and screens that show the first. Not started."""
    folder = Folder(lab.host("server"))
    ids = [f"tv-{number + 1}" for number in range(screens)]
    folder.add_source("sky-1")
    folder.add_source("sky-2")
    for one in ids:
        folder.add_screen(one, "sky-1")
    return folder, ids


def wait_announcements(observer: peer.Peer, ids: list[str], kind: str = "ann", since: int = 0) -> None:
    for one in ids:
        observer.wait(f"{kind} of {one}", kind, one, since=since)


def test_a_silent_device_delays_no_other(lab: Lab) -> None:
    folder = Folder(lab.host("server"))
    rack = Rack(lab.host("rack"))
    tvs = [rack.decoder(channel=1) for _ in range(4)]
    for number in (1, 2):
        folder.add_device(f"sky-{number}", rack.encoder(channel=number))
    for number, tv in enumerate(tvs):
        folder.add_device(f"bar-{number}", tv, "sky-1")
    tvs[0].trouble("silent")  # the first node, which receives for all
    process = folder.start()
    folder.wait_active("bar-1", "bar-2", "bar-3")
    equal([tv.commands() for tv in tvs], [[]] * 4, "commands at the start")
    exits(folder.yoke("pair", "bar-1", "bar-2", "bar-3", "sky-2", "--wait", "active"), 0, "pair")
    equal([tv.channel for tv in tvs], [1, 2, 2, 2], "channels")
    true(f"bar-2: driver jap: {tvs[2].address}: set to channel 2" in process.log(), process.log())
    process.wait_log("bar-0: driver-error")
    exits(folder.yoke("why", "bar-0"), 1, "why of the silent one")
    exits(folder.yoke("why", "bar-1"), 0, "why of another")


def test_the_site_is_logged_once_and_all_nodes_say_goodbye(lab: Lab) -> None:
    folder, ids = bar(lab)
    observer = case.observe(lab)
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
        manager.bind(str(lab.dir / "notify"))
        manager.settimeout(60)
        process = folder.start({"NOTIFY_SOCKET": str(lab.dir / "notify")})
        equal(manager.recv(999), b"READY=1", "the first notification")
        equal(len(folder.nodes()), 5, "nodes when ready")
        wait_for("the status line", lambda: manager.recv(999) == b"STATUS=nodes: 5 active")
    far = case.encoder(lab, "far")
    exits(folder.yoke("pair", "tv-3", "far", "--wait", "active"), 0, "pair with another host's source")
    far.stop()
    folder.wait("tv-3 misses its source", lambda nodes: nodes["tv-3"]["state"] == "pending")
    for event in ("peer-new", "peer-gone"):
        equal(len(re.findall(f'{event} .*"far"', process.log())), 1, event)
    true("tv-3: pairing-applied" in process.log(), process.log())
    peer.wait_for_listeners()
    equal(process.end(), 0, "exit status")
    wait_announcements(observer, ["sky-1", "sky-2", *ids], "bye")
    equal(list((folder.host.root / "run/yoke").iterdir()), [], "sockets left")


def test_an_agent_that_starts_on_a_full_disk_stays_up_and_other_hosts_see_why(lab: Lab) -> None:
    folder, ids = bar(lab)
    control, first = Control(lab.host("office")).start(), folder.start()
    control.wait_heard(*ids)
    equal(first.end(), 0, "exit status")
    folder.host.run(
        [
            "sh",
            "-ec",
            f"cd {folder.states.parent}; cp -a states kept; mount -t tmpfs -o size=64k,mode=0755 tmpfs states; "
            "cp -a kept/* states; ! cat /dev/zero >states/fill",
        ]
    )
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
        manager.bind(str(lab.dir / "notify"))
        manager.settimeout(60)
        folder.start({"NOTIFY_SOCKET": str(lab.dir / "notify"), "WATCHDOG_USEC": "1000000"})
        wait_for("the agent is ready", lambda: manager.recv(999) == b"READY=1")
        for _ in range(3):
            wait_for("the watchdog", lambda: manager.recv(999) == b"WATCHDOG=1")
    wait_for(
        "the cause",
        lambda: (
            [(control.devices().get(one, {}).get("verdict") or {}).get("code") for one in ids]
            == ["state-not-saved"] * len(ids)
        ),
    )


def test_a_reload_changes_key_and_hooks_of_all_nodes(lab: Lab) -> None:
    folder, ids = bar(lab)
    process = folder.start()
    folder.wait_active(*ids)
    new_key, calls = b"the next key of this test site", lab.dir / "calls"
    observer = case.observe(lab, new_key)
    agent.key_file(lab.agent_dir, new_key + b"\n")
    for one in ids:
        folder.change(one, on_change=["sh", "-c", f'echo "$YOKE_ID $YOKE_PRODUCER" >>{calls}; echo hello'])
    folder.file("sky-1").write_text("{")  # the first node
    process.signal(signal.SIGHUP)
    wait_announcements(observer, ["sky-1", "sky-2", *ids])
    equal(process.log().count("configuration reloaded"), 1, "reloads in the log")
    true("sky-1: reload: " in process.log(), process.log())
    exits(folder.yoke("pair", "tv-*", "sky-2"), 0, "pair with the new key")
    wait_for(
        "all hooks ran",
        lambda: calls.exists() and {f"{one} sky-2" for one in ids} <= set(calls.read_text().splitlines()),
    )
    process.wait_log("tv-3: on_change output: >> hello")


def test_all_nodes_follow_the_clock_and_return_with_the_network(lab: Lab) -> None:
    folder, ids = bar(lab)
    observer, clock = case.observe(lab), Clock(lab, "server")
    process = folder.start(clock.env)
    wait_announcements(observer, ids)
    step_s, before = 600, observer.wait("an announcement", "ann", "tv-1").frame["ts"]
    fifo = clock.set(step_s)
    wait_for(
        "all have the new time",
        lambda: all(observer.select("ann", one)[-1].frame["ts"] > before + step_s for one in ids),
    )
    os.close(fifo)
    equal(process.log().count("the system clock was changed"), 1, "clock steps in the log")
    folder.host.remove_interface()
    wait_for(
        "the network is reported", lambda: [one["cause"] for one in folder.status()["findings"]].count("network") == 1
    )
    equal(len(folder.nodes()), 5, "nodes in the status without a network")
    mark = observer.mark()
    folder.host.add_interface()
    wait_announcements(observer, ids, since=mark)


def test_a_switch_and_a_setting_reach_a_folder_that_was_down(lab: Lab) -> None:
    folder, ids = bar(lab)
    other = case.encoder(lab, "far")
    folder.start()
    other.wait_hears("tv-3")
    other.wait_hears("sky-2")
    assert folder.process is not None
    folder.process.kill()
    exits(other.yoke("pair", "tv-3", "sky-2", "--timeout", "1"), 69, "pair while it is down")
    sender = case.join(lab, other.host, "tool", None)
    sender.send("evt", {"event": "set", "detail": {"screen": "tv-2", "settings": {"name": [5, "Patio"]}}})
    folder.start()
    folder.wait(
        "both have arrived",
        lambda nodes: nodes["tv-3"]["pairing"]["producer"] == "sky-2" and nodes["tv-2"]["name"] == "Patio",
    )
    folder.wait_active(*ids)


def test_every_screen_rejects_an_offline_source_of_another_kind(lab: Lab) -> None:
    folder = Folder(lab.host("server"))
    ids = ["tv-1", "tv-2", "tv-3"]  # the first node, one behind the filter, and one that a reload adds
    folder.add_source("z-sky")
    for one in ids[:2]:
        folder.add_screen(one, "z-sky")
    process = folder.start()
    folder.wait_active(*ids[:2])
    keyboard = case.encoder(lab, "kvm", kind="usb")
    wait_for("the keyboard is heard", lambda: any(node["id"] == "kvm" for node in folder.status()["nodes"]))
    keyboard.stop()
    wait_for("the keyboard has left", lambda: 'peer-gone {"node":"kvm"' in process.log(), explain=process.log)
    folder.add_screen("tv-3", "z-sky")
    process.signal(signal.SIGHUP)
    folder.wait_active(*ids)
    for one in ids:
        result = exits(
            folder.yoke("pair", one, "kvm", "--json", "--timeout", str(DEADLINE_S)), 1, f"pair {one}"
        ).json()[-1]
        equal(result["reason"], "kind-mismatch", f"the reason of {one}")
    equal([folder.nodes()[one]["pairing"]["producer"] for one in ids], ["z-sky"] * 3, "the sources")


def test_conflicts_are_reported_for_the_node_that_has_them(lab: Lab) -> None:
    folder, ids = bar(lab)
    process = folder.start()
    folder.wait_active(*ids)
    copy = case.decoder(lab, "tv-2", start=False)
    copy.state_file.write_bytes(agent.state_text(time.time_ns() + 10**10))  # equal numbers would take longer to notice
    copy.state_file.chmod(0o600)
    copy.start()
    case.encoder(lab, "far", media={"of": "sky-2"})
    wait_for(
        "both conflicts are found",
        lambda: (
            {("tv-2", "id-conflict"), ("sky-2", "same-media")}
            == {(one["member"], one["cause"]) for one in folder.status()["findings"] if "member" in one}
        ),
    )
    process.wait_log("sky-2: far announces the same media")
    true("ID conflict" in exits(folder.yoke("why", "tv-2"), 1, "why").out, "why names the conflict")
    exits(folder.yoke("why", "tv-1"), 0, "why of another")


def test_telemetry_and_named_sockets_describe_all_nodes(lab: Lab) -> None:
    folder, ids = bar(lab)
    for one in ("tv-2", "tv-3"):
        folder.change(one, telemetry={"listen": "127.0.0.1:9754"}, status_socket="/run/yoke/own.sock")
    folder.file("bad").write_text("")
    folder.start()
    folder.wait_active(*ids)
    everybody = ["sky-1", "sky-2", *ids]
    metrics = web.ask(folder.host, 9754, "/metrics").body.decode()
    equal(
        sorted(re.findall(r'^yoke_node_state{id="(.*)",state="active"} 1$', metrics, re.MULTILINE)),
        everybody,
        "metrics",
    )
    true("\nyoke_nodes_not_started 1\n" in metrics, metrics)
    equal(
        sorted(node["id"] for node in web.ask(folder.host, 9754, "/api/v1/state").json()["nodes"]), everybody, "state"
    )
    own = folder.status("own")
    equal((own["id"], [one["member"] for one in own["findings"]]), ("tv-2", ["bad"]), "the named socket")
    listed = exits(folder.yoke("list"), 0, "list")
    true("\n5 nodes on this host" in listed.out and listed.err.count("not started") == 1, repr(listed))


def test_a_hanging_disk_takes_a_bounded_number_of_threads(lab: Lab) -> None:
    case.need_plain_build("counting threads")
    folder, ids = bar(lab, 2 * THREADS_MAX)
    hangs = lab.dir / "hangs"
    process = folder.start({"LD_PRELOAD": preload("disk"), "YOKE_TEST_DISK": str(hangs)})
    folder.wait_active(*ids)
    hangs.touch()

    def are_all_saves_slow() -> bool:
        """On a busy machine, the tool's time can end before it has asked every screen."""
        exits(folder.yoke("pair", "tv-*", "sky-2", "--timeout", "4"), 69, "pair while the disk hangs")
        return [one["cause"] for one in folder.status()["findings"]].count("disk-slow") == len(ids)

    wait_for("all saves are slow", are_all_saves_slow, explain=lambda: folder.status()["findings"])
    equal(len(list(pathlib.Path(f"/proc/{process.pid}/task").iterdir())), 1 + THREADS_MAX, "threads")
    listed = folder.yoke("list").err
    equal(listed.count("the disk is not responding"), 3, "findings in the list")
    true(f"similar problems on this host: {len(ids) - 3} more" in listed, listed)
    folder.wait(
        "all keep running", lambda nodes: all(node["live"] and node["state"] == "active" for node in nodes.values())
    )
    hangs.unlink()
    folder.wait("all are switched", lambda nodes: all(nodes[one]["pairing"]["producer"] == "sky-2" for one in ids))


def test_hanging_saves_of_settings_delay_no_pairing(lab: Lab) -> None:
    case.need_plain_build("a preloaded disk")
    folder, ids = bar(lab, THREADS_MAX + 2)
    hangs = lab.dir / "hangs"
    env = {"LD_PRELOAD": preload("disk"), "YOKE_TEST_DISK": str(hangs), "YOKE_TEST_DISK_ONLY": ".settings"}
    single = case.decoder(lab, "single", start=False).commission()
    single.start(env=env)
    folder.start(env)
    folder.wait_active(*ids)
    single.wait_hears("sky-2")
    hangs.touch()
    sender = case.join(lab, single.host, "tool", None)
    for one in ("single", *ids):
        sender.send("evt", {"event": "set", "detail": {"screen": one, "settings": {"name": [5, f"New {one}"]}}})
    wait_for(
        "settings are being written",
        lambda: all(any(path.glob(".*.settings.*.tmp")) for path in (folder.states, single.state_dir)),
    )
    exits(folder.yoke("pair", "single", *ids, "sky-2", "--timeout", str(DEADLINE_S)), 0, "pair while settings hang")
    equal(
        [path for states in (folder.states, single.state_dir) for path in states.glob("*.settings")],
        [],
        "saved settings",
    )
    hangs.unlink()
    folder.wait("all are renamed", lambda nodes: all(nodes[one]["name"] == f"New {one}" for one in ids))
