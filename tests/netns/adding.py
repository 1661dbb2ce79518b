"""yoke add and yoke remove on hosts without systemd; tests/screen/services.py has those with one."""

import json
import os
import subprocess

import agent
import appliance
import case
from box import Box
from case import equal, exits, refused, true
from clock import Clock
from disks import FULL
from lab import BUILD, wait_for

CAMERA = ("source", "camera-1", "--stream", "239.10.0.5:5004")
DEVICES = "sys/bus/usb/devices"


def add(box, *words, **options):
    return box.yoke("add", *words, "--no-service", **options)


def files(box):
    return sorted(f"{path.parent.parent.name}/{path.name}" for path in (*box.etc.iterdir(), *box.state.iterdir()))


def written(box, node_id):
    return json.loads((box.etc / f"{node_id}.json").read_text())


def start(box, node_id):
    process = box.host.spawn(node_id, [agent.YOKE, "agent", "--config", f"/etc/yoke/{node_id}.json"])
    process.wait_log("started")
    return process


def site(lab):
    """A host with a node that runs, and a second one that has its key."""
    one, two = Box(lab, "one"), Box(lab, "two")
    exits(add(one, *CAMERA, "--name", "Door"), 0, "add")
    start(one, "camera-1")
    exits(two.yoke("join", one.yoke("invite").out.strip()), 0, "join")
    return one, two


def refused_when_heard(box, words, status, *said, **options):
    """A busy machine may keep the others silent for the 3 s of one try."""
    refused(wait_for("a refusal", lambda: (done := add(box, *words, "--dry-run", **options)).exit != 0 and done), status, *said)


def test_the_first_node_begins_a_site_and_remove_leaves_only_that(lab):
    box = Box(lab, "one")
    done = exits(add(box, *CAMERA), 0, "add")
    true("new site" in done.out and "yoke agent --config /etc/yoke/camera-1.json" in done.out and not done.err, repr(done))
    equal(written(box, "site")["network"], {"interface": "eth0"}, "the site's network")
    process = start(box, "camera-1")
    true("OPEN" not in process.log(), process.log())
    equal(box.yoke("complete", "--", "remove", "").out, "camera-1\n", "what can be removed")
    refused(add(box, *CAMERA), 73, "camera-1", "yoke remove camera-1")
    refused(box.yoke("remove", "camera-1"), 75, "in use")
    process.end()
    planned = exits(box.yoke("remove", "camera-1", "--dry-run"), 0, "dry").out
    true("/etc/yoke/camera-1.json" in planned and ",.wake,.lock,.keyed,}" in planned, planned)
    exits(box.yoke("remove", "camera-1"), 0, "remove")
    refused(box.yoke("remove", "camera-1"), 64, "no such node")
    box.write("odd.json", {"state_file": "site.psk"})
    exits(box.yoke("remove", "odd"), 0, "one whose state is none")
    refused(box.yoke("remove", "site"), 64, "is reserved")
    equal(files(box), ["etc/site.json", "etc/site.psk"], "what is left")


def test_a_dry_run_changes_nothing_and_prints_commands_that_do_the_same(lab):
    box = Box(lab, "one")
    script = exits(add(box, *CAMERA, "--name", "Tür 'END' $x", "--dry-run"), 0, "dry").out
    equal(files(box), [], "what was made")
    box.host.run(["env", f"PATH={BUILD}:{os.environ['PATH']}", "sh", "-ec", f"umask 22\n{script}"])
    equal(written(box, "camera-1")["node"]["name"], "Tür 'END' $x", "the name")
    start(box, "camera-1")


def test_no_key_is_made_where_frames_arrive(lab):
    enc, box = case.encoder(lab), Box(lab, "two")
    refused_when_heard(box, CAMERA, 78, "an existing site", f'"yoke invite" on {enc.host.address}', '"yoke join" here')
    box.host.unplug()
    wait_for("no carrier", lambda: "NO-CARRIER" in box.host.run(["ip", "link", "show", "eth0"]))
    refused(add(box, *CAMERA), 78, "no carrier")
    equal(files(box), [], "what was made")


def test_a_key_that_is_there_is_used(lab):
    box = Box(lab, "one")
    box.write("site.psk", agent.KEY, 0o600)
    for node_id, stream in (("a", "239.10.0.5:5004"), ("b", "239.10.0.6:5004")):
        exits(add(box, "source", node_id, "--stream", stream), 0, "add")
        equal(written(box, node_id)["psk_file"], "/etc/yoke/site.psk", "its key")
    equal((box.etc / "site.psk").read_bytes(), agent.KEY, "the key")


def test_id_name_and_stream_of_another_host_are_refused(lab):
    one, two = site(lab)
    refused_when_heard(two, CAMERA, 73, "camera-1", one.host.address, "another ID")
    refused_when_heard(two, ("source", "b", "--stream", "239.10.0.6:5004", "--name", "Door"), 73, "camera-1", "another --name")
    refused_when_heard(two, ("source", "b", *CAMERA[2:]), 73, "camera-1", "same stream")


def test_a_clock_that_is_off_makes_nothing(lab):
    _, two = site(lab)
    for seconds in (-2 * 3600, 2 * 3600):
        refused_when_heard(two, ("source", "b", "--stream", "239.10.0.6:5004"), 78, "clock", env=Clock(lab, seconds, seconds).env)


def test_what_is_wrong_gets_one_sentence_and_leaves_nothing(lab):
    box = Box(lab, "one")
    (box.state / "old.json").touch()
    refused(box.yoke("add", *CAMERA), 78, "systemd", "--no-service")
    for words, status, said in (
            ((), 64, "the kind"), (("tv", "a"), 64, '"tv"'), (("source",), 64, "the ID"), (("source", "a"), 64, "--from"),
            *((("screen", name), 64, "is reserved") for name in ("site", "snoop", "control")),
            (("screen", "../a"), 64, "not a node ID"), (("screen", "a", "--from", "test"), 64, "--from"),
            (("source", "a", "--stream", "239.1.1.1"), 64, "--stream"), (("source", "a", "--stream", "10.0.0.1:5004"), 78, "10.0.0.1"),
            ((*CAMERA, "--interface", "eth7"), 78, '"eth7"'), (("source", "old", *CAMERA[2:]), 73, "earlier node"),
            (("usb-device", "a", "--device", "ffff:0001"), 78, "not plugged in"), (("appliance", "a", "--host", "wall"), 78, '"wall"')):
        done = add(box, *words)
        refused(done, status, said)
        equal(len(done.err.splitlines()), 1, done.err)
    box.host.run(["sh", "-c", "ip link add eth1 up type bridge && ip address add 10.88.0.1/24 dev eth1"])
    refused(add(box, *CAMERA), 64, "--interface", "eth0, eth1")
    equal(files(box), ["lib/old.json"], "what is there")


def test_a_disk_that_is_full_half_way_leaves_nothing(lab):
    box = Box(lab, "one")
    box.host.run(["sh", "-c", "mount -t tmpfs -o size=4k,mode=755 tmpfs /var/lib/yoke && echo >/var/lib/yoke/filler"])
    done = add(box, *CAMERA)
    true(done.exit != 0 and FULL in done.err, repr(done))
    equal((files(box), box.host.run(["ls", "-A", "/var/lib/yoke"])), ([], "filler\n"), "what is left")


def test_an_appliance_is_asked_what_it_is(lab):
    box = Box(lab, "one")
    for role, wanted in (("decoder", ("consumer", None)), ("encoder", ("producer", {"channel": 1001, "group": "239.92.10.1"}))):
        device = appliance.Appliance(lab.host(role), role=role, channel=1001, port=80)
        exits(add(box, "appliance", role, "--host", device.address), 0, "add")
        equal((written(box, role)["node"]["role"], written(box, role).get("media")), wanted, "what was written")
    refused(add(box, "appliance", "off", "--host", box.host.address), 78, "--host", box.host.address)


def plug_in(box, *devices):
    """As sysfs shows them; tests/booted has a real kernel's. Gives an environment in which usbip is installed."""
    box.host.run(["mount", "-t", "tmpfs", "tmpfs", "/sys/bus"])
    for busid, product, serial in devices:
        folder = box.host.root / DEVICES / busid
        folder.mkdir(parents=True)
        for name, text in (("devnum", 2), ("idVendor", "046d"), ("idProduct", product), ("serial", serial), ("product", "Keys\x1b[2J")):
            (folder / name).write_text(f"{text}\n")
    (box.host.root / "run/usbip").touch(0o755)
    return {"PATH": f"/run:{os.environ['PATH']}"}


def test_usb_devices_are_named_by_vendor_product_and_serial(lab):
    box = Box(lab, "one")
    env = plug_in(box, ("1-1", "c31c", "A1"), ("1-2", "c31c", "B2"), ("1-3", "c077", ""))
    refused(add(box, "usb-device", "a", "--device", "046d:c31c", env=env), 64, "046d:c31c:A1 in 1-1, 046d:c31c:B2 in 1-2")
    refused(add(box, "usb-device", "a", "--device", "046d-c31c", env=env), 78, "VENDOR:PRODUCT")
    exits(add(box, "usb-device", "a", "--device", "0x046d:0xc31c:B2 , 046D:C077", env=env), 0, "add")
    exits(add(box, "usb-device", "b", "--device", "1-1", env=env), 0, "add")
    equal([(written(box, name)["driver"]["busids"], written(box, name)["driver"]["port"]) for name in "ab"],
          [([{"id": "046d:c31c", "serial": "B2"}, {"id": "046d:c077"}], 3240), ([{"id": "046d:c31c", "busid": "1-1"}], 3241)], "devices and ports")


def test_a_terminal_is_asked_for_what_is_missing(lab):
    box = Box(lab, "one")
    env = plug_in(box, ("1-1", "c31c", "A1"))
    ours, theirs = os.openpty()
    with subprocess.Popen(box.host.inside([agent.YOKE, "add", "--no-service"]), stdin=theirs, stdout=theirs, stderr=theirs,
                          env={**os.environ, **env}) as process:
        os.close(theirs)
        said = b""
        for question, answer in ((b"Kind (", b"keyboard"), (b"is unknown", b"usb-device"),
                                 (b"Node ID", b" kvm-1 "), (b"Display name", b""), (b"Devices (", b"046d:c31c")):
            while question not in said:
                said += os.read(ours, 4096)
            os.write(ours, answer + b"\n")
        equal(process.wait(), 0, "add")
    os.close(ours)
    true(b"046d:c31c:A1  Keys" in said and b"\x1b" not in said, f"the list of devices: {said}")
    equal(written(box, "kvm-1")["driver"]["busids"], [{"id": "046d:c31c", "serial": "A1"}], "the device")
