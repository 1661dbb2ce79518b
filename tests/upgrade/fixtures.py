"""Has the programs under test write one of everything that yoke stores."""

import contextlib
import json
import os
import shutil
import sqlite3
import time

import appliance
import case
from installation import PASSWORD, Installation, populate, start_site
from lab import BUILD, command, wait_for

RECORD_TYPES = {"accounts", "devices", "locks", "notices", "rooms", "salvos", "sessions", "settings", "undo"}
JOURNALS = {"consumer": "usb-port", "producer": "usb-device"}
DATABASE = "var/lib/yoke-control/control.db"
# The configuration members that `yoke add` does not write.
HANDWRITTEN = {
    "full-screen": {
        "node": {"id": "full-screen", "name": "Every member", "role": "consumer", "kind": "hdmi"},
        "network": {"group": "239.121.0.8", "port": 9808, "interface": "eth0"},
        "psk_file": "other.psk",
        "psk_file_next": "/etc/yoke/site.psk",
        "state_file": "/var/lib/yoke/full-screen.json",
        "status_socket": "/run/yoke/full-screen.sock",
        "log_level": "debug",
        "limits": {"tracked": 64},
        "on_change": ["true"],
        "driver": {
            "type": "igmp",
            "interface": "eth0",
            "player": "screen",
            "logo": "/usr/share/logo.png",
            "words": False,
            "blank_after": 5,
        },
    },
    "full-command": {
        "node": {"role": "consumer", "kind": "hdmi"},
        "psk_file": None,
        "network": {"port": 9809},
        "driver": {"type": "igmp", "command": ["echo", "{group}", "{port}", "{address}", "{id}"]},
    },
    "full-source": {
        "node": {"role": "producer", "kind": "hdmi"},
        "media": {"group": "239.10.1.3", "port": 5006},
        "driver": {"type": "igmp", "source": "test", "size": "320x180", "frame_rate": 10, "kbits_per_s": 300},
    },
    "full-appliance": {
        "node": {"role": "consumer", "kind": "hdmi"},
        "driver": {"type": "jap", "host": "10.77.0.3", "port": 8080, "park_channel": 9000},
    },
    "full-usb": {
        "node": {"role": "producer", "kind": "usb"},
        "driver": {
            "type": "usbip",
            "busids": ["1-4", {"busid": "1-5", "id": "046d:c077", "serial": "B2"}],
            "usbipd": False,
            "reclaim": True,
            "host": "10.77.0.1",
            "port": 3250,
            "journal_file": "/var/lib/yoke/full-usb.journal",
        },
    },
}


def plug_in_keyboard(host):
    device = host.root / "sys/bus/usb/devices/1-1"
    device.mkdir(parents=True)
    for name, text in {"devnum": "2", "idVendor": "046d", "idProduct": "c31c", "serial": "A1"}.items():
        (device / name).write_text(f"{text}\n")


def add_nodes(lab, box):
    """One node of each kind that `yoke add` knows, and the handwritten ones."""
    plug_in_keyboard(box.host)
    (box.host.root / "run/usbip").touch(0o755)
    box.env["PATH"] = f"/run:{os.environ['PATH']}"
    encoder = appliance.Appliance(lab.host("appliance"), role="encoder", channel=1001, port=80)
    for line in (
        "screen lobby --name 'Lobby screen' --display :0",
        "source player --from test --stream 239.10.1.1:5004",
        "source camera --stream 239.10.1.2:5004",
        "usb-port usb-port",
        "usb-device usb-device --device 046d:c31c:A1",
        f"appliance wall --host {encoder.address}",
    ):
        box.run(f"add {line} --no-service")
    box.run("keygen /etc/yoke/other.psk")
    for node, config in HANDWRITTEN.items():
        box.write(f"{node}.json", config)
        box.run(f"agent --config /etc/yoke/{node}.json --commission")
    for role, node in JOURNALS.items():
        (box.state / f"{node}.json.usbip").write_text(command([BUILD / "tests/journals", role, node]))


def record_types(box):
    with contextlib.closing(sqlite3.connect(box.root / DATABASE)) as database:
        return {kind for (kind,) in database.execute("SELECT kind FROM records")}


def write(lab, release):
    if (release / "files").exists():
        return
    box, first = Installation(lab), Installation(lab, "first")
    first.run("keygen")
    invitation = first.run("invite --group 239.121.0.7 --port 9807").out
    box.run(f"join {invitation}")
    add_nodes(lab, box)

    snooper = box.spawn("snoop --record /var/lib/recording.pcap")
    wait_for("the recording starts", (box.root / "var/lib/recording.pcap").exists)
    admin = start_site(box)
    box.run("pair tv-2 sat --wait active")
    box.run("unpair tv-2 --wait idle")
    box.run("pair tv-1 sat --wait active")
    box.agents["kvm"].stop()
    snooper.wait_log("bye")
    snooper.end()
    box.start_agents("kvm")
    anna, panel = populate(box, admin), box.client()
    panel.sign_in(name="anna", password=PASSWORD, panel="Till")
    box.stop_control()
    case.leave_orderly(lab)

    case.equal(RECORD_TYPES - record_types(box), set(), "missing record types")
    shutil.copytree(box.root, release / "files", ignore=shutil.ignore_patterns("*.lock", "*.backup-*"))
    context = {
        "time": int(time.time()),
        "invitation": invitation.strip(),
        "token": admin.token,
        "password": PASSWORD,
        "cookies": {"browser": anna.cookie, "panel": panel.cookie},
    }
    (release / "context.json").write_text(json.dumps(context, indent=1) + "\n")
