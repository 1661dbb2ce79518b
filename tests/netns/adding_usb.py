"""yoke add usb-device: sockets, hubs, devices that the host needs, and encryption."""

import os
import shutil
import signal
import subprocess

import agent
import case
from adding import DEVICES, add, files, plug_in, written
from box import Box
from case import equal, exits, refused, true
from installer import Installer

WARNING = "anyone on the network can attach and read"


def desk(lab):
    """Bus 1 has a keyboard in 1-1, a hub in 1-3 with a mouse in 1-3.1, and two empty sockets. 1-4 is 2-1 for USB 3."""
    box = Box(lab, "one")
    exits(box.yoke("keygen", "--interface", "eth0"), 0, "keygen")
    box.env = plug_in(
        box,
        ("usb1", "0002", ""),
        ("usb2", "0003", ""),
        ("1-1", "c31c", "A1"),
        ("1-3", "0608", ""),
        ("1-3.1", "c077", ""),
    )
    devices = box.host.root / DEVICES
    for hub, sockets in (("usb1", 4), ("usb2", 1), ("1-3", 2)):
        (devices / hub / "bDeviceClass").write_text("09\n")
        (devices / hub / "maxchild").write_text(f"{sockets}\n")
    ports = ("usb1/1-0:1.0/usb1-port4", "usb2/2-0:1.0/usb2-port1")
    for port, peer in (ports, reversed(ports)):
        (devices / port).mkdir(parents=True)
        (devices / port / "peer").symlink_to(f"../../../{peer}")
    return box


def source(box, node_id, *words):
    return add(box, "usb-device", node_id, *words, env=box.env)


def configure(box, node_id, **driver):
    box.write(f"{node_id}.json", {"node": {"role": "producer", "kind": "usb"}, "driver": {"type": "usbip", **driver}})


def answer(box, node_id, typed, *words):
    """Types all answers at once, as a script does. Returns what the terminal showed."""
    ours, theirs = os.openpty()
    with subprocess.Popen(
        box.host.inside([agent.YOKE, "add", "usb-device", node_id, "--no-service", *words]),
        stdin=theirs,
        stdout=theirs,
        stderr=theirs,
        env={**os.environ, **box.env},
    ) as process:
        os.close(theirs)
        os.write(ours, typed)
        shown = b""
        try:
            while chunk := os.read(ours, 4096):
                shown += chunk
        except OSError:  # the terminal was closed
            pass
        equal(process.wait(), 0, f"add: {shown}")
    os.close(ours)
    return shown.decode()


def test_sockets_are_written_without_their_devices(lab):
    box = desk(lab)
    done = exits(source(box, "a", "--socket", "1-3, 1-4,1-3", "--device", "046d:c31c"), 0, "add")
    equal(
        written(box, "a")["driver"],
        {
            "type": "usbip",
            "busids": [{"id": "046d:c31c", "serial": "A1"}],
            "sockets": ["1-3", "1-4"],
            "encrypt": True,
            "port": 3240,
        },
        "the driver",
    )
    true(done.err == "" and "warning" not in done.out, repr(done))


def test_hubs_and_missing_sockets_are_explained(lab):
    box = desk(lab)
    for hub in ("1-3", "046d:0608"):
        refused(source(box, "a", "--device", hub), 78, "is a hub", "--socket 1-3 ")
    refused(source(box, "a", "--socket", "1-5"), 78, "no socket 1-5", "bus 1 ends at socket 4")
    refused(source(box, "a", "--socket", "1-3.3"), 78, "no socket 1-3.3", "hub 1-3 ends at socket 2")
    for word in ("", "1-2,", "046d:c31c", "../1-2"):
        refused(source(box, "a", "--socket", word), 78, "is not a socket")
    refused(source(box, "a", "--socket", "1-2", "--socket", "1-4"), 64, "more than once")
    refused(add(box, "usb-port", "a", "--encrypt"), 64, "--encrypt")
    refused(add(box, "--csv", "site.csv", "--socket", "1-2"), 64, "--socket")
    done = exits(source(box, "a", "--socket", "7-1,1-2.1", "--plain", "--dry-run"), 0, "sockets that may appear")
    true(all(text in done.err for text in ("7-1 until bus 7", "1-2.1 until hub 1-2", WARNING)), done.err)
    equal(files(box), ["etc/site.json", "etc/site.psk"], "what was made")


def test_a_socket_belongs_to_one_source(lab):
    box = desk(lab)
    for theirs, ours in (
        ({"sockets": ["1-3"]}, ("--socket", "1-3.2")),
        ({"sockets": ["1-3.2"]}, ("--socket", "1-3")),
        ({"sockets": ["1-4"]}, ("--socket", "2-1")),
        ({"sockets": ["1-3"]}, ("--device", "046d:c077")),
        ({"busids": ["1-2"]}, ("--socket", "1-2")),
        ({"busids": [{"id": "046d:c077"}]}, ("--socket", "1-3")),
    ):
        configure(box, "old", **theirs)
        refused(source(box, "a", *ours), 73, "yoke remove old")
    configure(box, "old", busids=["1-1"], sockets=["1-10"], encrypt=True)
    true("old also selects" in exits(source(box, "a", "--device", "1-1"), 0, "a shared device").err, "the warning")


def test_a_device_that_the_host_needs_is_named(lab):
    box = desk(lab)
    box.host.run(
        [
            "sh",
            "-ec",
            f"mount -t tmpfs tmpfs /sys/class; mkdir /sys/class/net /{DEVICES}/1-3.1/eth0;"
            f"ln -s /{DEVICES}/1-3.1/eth0 /sys/class/net/eth0",
        ]
    )
    refused(source(box, "a", "--device", "046d:c077"), 78, "1-3.1", "control interface eth0")
    done = exits(source(box, "a", "--socket", "1-3"), 0, "its socket")
    true("1-3.1 is not exported while it carries the control interface" in done.err, done.err)


def test_encrypted_sources_need_no_usbipd_and_get_their_own_ports(lab):
    box = Box(lab, "one")  # the first source begins the site
    box.env = plug_in(box, ("1-1", "c31c", "A1"), ("1-2", "c077", "")) | {
        "PATH": os.path.dirname(shutil.which("nsenter"))
    }
    for node_id, busid, port in (("a", "1-1", 3240), ("b", "1-2", 3241)):
        done = exits(source(box, node_id, "--device", busid), 0, "add")
        true(WARNING not in done.err and "modprobe usbip_host" in done.out, repr(done))
        driver = written(box, node_id)["driver"]
        equal((driver["encrypt"], driver["port"], "usbipd" in driver), (True, port, False), "the transport")
        true(written(box, "site")["psk_file"], "the key")
    exits(box.yoke("remove", "a"), 0, "remove")
    equal([name for name in files(box) if "/a." in name], [], "what is left")


def test_encryption_needs_a_key_and_excludes_plain_sources(lab):
    box = desk(lab)
    configure(box, "old", busids=["1-1"], usbipd=True, encrypt=False)
    for words in ((), ("--encrypt",)):
        done = source(box, "a", "--socket", "1-2", *words)
        refused(done, 78, "old is not encrypted", "yoke change old --encrypt", "--plain")
    for member in ("encrypt", "usbipd"):
        configure(box, "old", busids=["1-1"], **{member: True})
        refused(source(box, "a", "--socket", "1-2", "--plain"), 78, "old is encrypted", '"encrypt": false')
        exits(source(box, "a", "--socket", "1-2", "--dry-run"), 0, f"beside a source with {member}")
    box.write("old.json", written(box, "old") | {"psk_file": None})
    refused(source(box, "a", "--socket", "1-2"), 78, "old is not encrypted")
    refused(source(box, "a", "--socket", "1-2", "--plain", "--encrypt"), 64, "cannot be combined")
    box.write("site.json", {"network": {"interface": "eth0"}, "psk_file": None})
    refused(source(box, "a", "--socket", "1-2", "--encrypt"), 78, "no key")


def test_a_source_is_plain_by_choice_or_in_an_open_site(lab):
    box = desk(lab)
    chosen = exits(source(box, "a", "--socket", "1-2", "--plain"), 0, "add")
    box.write("site.json", {"network": {"interface": "eth0"}, "psk_file": None})
    in_open_site = exits(source(box, "b", "--socket", "1-4"), 0, "add")
    for node_id, done, choice in (("a", chosen, False), ("b", in_open_site, None)):
        driver = written(box, node_id)["driver"]
        equal((driver["usbipd"], driver.get("encrypt"), WARNING in done.err), (True, choice, True), node_id)
    true(len(chosen.err.splitlines()) == 1 and "warning" not in chosen.out, repr(chosen))


def test_a_usbipd_is_reported_to_an_encrypted_source(lab):
    box = desk(lab)
    wants = box.etc.parent / "systemd/system/multi-user.target.wants"
    wants.mkdir(parents=True)
    (wants / "usbipd.service").touch()
    box.host.spawn(
        "usbipd", ["sh", "-c", "printf usbipd >/proc/$$/comm; echo ready; read line"], stdin=subprocess.PIPE
    ).wait_log("ready")
    done = exits(source(box, "a", "--socket", "1-2"), 0, "add")
    true("usbipd is running" in done.err and "systemctl disable --now usbipd.service" in done.err, done.err)


def test_a_stored_source_follows_its_key_at_each_start(lab):
    box = desk(lab)
    bus = box.host.root / "sys/bus/usb"
    (bus / "drivers/usbip-host").mkdir(parents=True)
    (bus / "drivers/usbip-host/match_busid").write_text("1-1\n")
    (bus / "devices/1-1/usbip_status").write_text("1\n")
    (bus / "devices/1-1/driver").symlink_to("../../drivers/usbip-host")
    for name, script in (("usbip", "echo '        1-1: Keys'"), ("usbipd", "exec sleep 1000")):
        (box.host.root / "run" / name).write_text(f"#!/bin/sh\n{script}\n")
        (box.host.root / "run" / name).chmod(0o755)
    driver = {"type": "usbip", "busids": ["1-1"], "usbipd": True}
    media = {"host": "10.0.5.3", "port": 3250, "busids": ["1-1"]}  # which "encrypt": true refuses
    stored = agent.Agent(box.host, "stored", "producer", "usb", driver=driver, media=media, psk=False)

    def expect(transport):
        me = stored.wait_status("active", lambda status: status["self"]["state"] == "active")["self"]
        equal(me["media"], {"host": "10.0.5.3", transport: 3250, "busids": ["1-1"]}, "the media")

    stored.start(env=box.env)
    expect("port")
    stored.config["psk_file"] = str(agent.key_file(lab.agent_dir))
    stored.write_config()
    before = stored.config_file.read_bytes()
    stored.process.signal(signal.SIGHUP)
    stored.process.wait_log("configuration reloaded: key")
    expect("port")
    stored.stop()
    stored.start(env=box.env)
    expect("tls_port")
    equal(stored.config_file.read_bytes(), before, "the file")
    (box.host.root / "run/usbip").rename(box.host.root / "run/elsewhere")
    for name in ("nsenter", "setpriv"):
        (lab.dir / name).symlink_to(shutil.which(name))
    check = stored.yoke("agent", "--check", env={"PATH": str(lab.dir)})
    true("usbip: " in check.out and "program usbip" not in check.out, repr(check))
    (box.host.root / "run/elsewhere").rename(box.host.root / "run/usbip")
    daemon = box.host.spawn("usbipd", ["sh", "-c", "printf usbipd >/proc/$$/comm; read line"], stdin=subprocess.PIPE)
    remedy = '"encrypt": false in every USB source of this host and restart them'
    stored.wait_status("names the remedy", lambda status: remedy in (status["self"]["err"] or ""))
    daemon.kill()
    stored.stop()
    driver["encrypt"] = False
    stored.write_config()
    stored.start(env=box.env)
    expect("port")


def test_a_terminal_lists_sockets_and_asks_only_for_the_devices(lab):
    box = desk(lab)
    shown = answer(box, "a", b"046d:c31c, socket:1-3\n", "--plain")
    true("socket:1-3  Keys" in shown and "empty sockets: 1-3.2, 1-2, 1-4\r" in shown and WARNING in shown, shown)
    equal(
        (written(box, "a")["driver"]["sockets"], written(box, "a")["driver"]["usbipd"]), (["1-3"], True), "the source"
    )
    exits(box.yoke("remove", "a"), 0, "remove")
    true(WARNING not in answer(box, "b", b"socket:1-3\n"), "no warning")
    true(written(box, "b")["driver"]["encrypt"], "the transport")


def test_the_suggested_pairing_takes_nothing_from_another_port(lab):
    server = Installer(lab)
    plug_in(server.box, ("1-1", "c31c", "A1"))
    for program in ("usbip", "usbipd", "modprobe", "systemd-tmpfiles"):
        (server.host.root / "run/bin" / program).symlink_to(shutil.which("true"))
    archive, first = case.encoder(lab, "archive", kind="usb"), case.decoder(lab, "first", kind="usb")
    case.wait_both(archive, first)
    case.pair(first, "first", "archive")

    def suggestion(kind, node_id, *words):
        def use_null_driver(command):
            if f"@{node_id}" in command:
                server.box.write(f"{node_id}.json", {**server.config(node_id), "driver": {"type": "null"}})

        server.systemd.before_command = use_null_driver
        return server.succeed("add", kind, node_id, *words).out.splitlines()[-1]

    equal(
        suggestion("usb-device", "keys", "--device", "1-1"),
        "next, on the computer that will use it: yoke add usb-port ID",
        "without a free port",
    )
    equal(suggestion("usb-port", "second"), "next: yoke pair second keys", "with a free source")
    case.pair(first, "second", "keys", wait="applied")
    equal(suggestion("usb-port", "third"), "next: yoke pair third SOURCE", "without a free source")
    suggestion("usb-port", "fourth")
    equal(suggestion("usb-device", "hub", "--socket", "1-4"), "next: yoke pair PORT hub", "with two free ports")


def test_a_port_needs_no_usbip_but_a_writable_sys(lab):
    box = desk(lab)
    box.host.run(["mount", "-t", "tmpfs", "tmpfs", "/sys/devices"])
    (box.host.root / "sys/devices/platform/vhci_hcd.0").mkdir(parents=True)
    for name in ("nsenter", "setpriv"):
        (lab.dir / name).symlink_to(shutil.which(name))
    env = {"PATH": str(lab.dir)}

    def check():
        done = box.yoke("agent", "--config", "/etc/yoke/port.json", "--check", env=env)
        return [line for line in (done.out + done.err).splitlines() if "usbip: " in line]

    exits(add(box, "usb-port", "port", env=env), 0, "without usbip")
    (line,) = check()
    true("are available" in line, line)
    box.host.run(["mount", "-o", "remount,bind,ro", "/sys/devices"])
    (line,) = check()
    true("missing: a writable /sys" in line, line)
