"""Has the programs under test write the files of the venue."""

import datetime
import json
import shlex
import shutil
import time
import zoneinfo

import agent
import case
import peer
import projector
from campus import TOPIC, password_of
from fixtures import record_types
from installation import CONTROL, PATIENT, TELEMETRY_PORT
from lab import wait_for
from venue import AGENTS, PROJECTOR_PORT, SCAN_RANGE, WEBHOOK_PORT, Venue, devices_of, wait_look
from webhook import SECRET

RECORD_TYPES = {"alert_queue", "alerts", "hosts", "replaced", "schedule_runs", "schedules", "sites"}
KIOSKS = ("kiosk-1", "kiosk-2")  # on another host; only the database remembers them
SPREADSHEET = """id;name;host;role;channel;room;number;video_wall
sky-1;Sky 1;10.78.0.1;source;1;;11;
sky-2;Sky 2;10.78.0.2:80;TX;2;Bar;12;
bar-1;Über the bar;10.78.0.3;screen;1;Bar;11;yes
bar-2;"Bar; right";10.78.0.4;receiver;1;Bar;12;yes
patio;Patio;10.78.0.5;RX;;Patio;13;no
cellar;Cellar;10.78.0.6;screen;;Patio;14;
spare;;10.78.0.7;;;;;
"""
# These nodes never run beside the control server.
ADDED = (
    "screen lobby --display :0",
    "source adverts --from file:/var/lib/adverts --seconds 8 --size 640x360 "
    "--frame-rate 25 --ttl 4 --stream 239.10.2.1:5004",
    "source camera --from rtsp://127.0.0.1:8554/main --program 2 --language de --stream 239.10.2.2:5004",
    "source broadcast --stream 10.77.0.9@239.10.2.3:5004 --program 3 --language eng",
)
HANDWRITTEN = {
    "capture": {
        "node": {"role": "producer", "kind": "hdmi"},
        "media": {"group": "239.10.2.4", "port": 5004, "hold_ms": 120},
        "driver": {"type": "igmp", "source": "capture:/dev/video-absent", "audio": "hw:Absent,0"},
    },
    "cec": {
        "node": {"role": "consumer", "kind": "hdmi"},
        "display": {"type": "cec", "device": "/dev/cec-absent", "address": "2.0.0.0"},
        "driver": {"type": "igmp", "command": ["echo", "{sender}", "{program}", "{language}", "{ttl}"]},
    },
}
COMMAND_DISPLAY = {
    "type": "command",
    "on": ["touch", "/run/foyer.on"],
    "off": ["rm", "-f", "/run/foyer.on"],
    "status": ["sh", "-c", "test -e /run/foyer.on && echo on || echo off"],
}
RELAY = {
    "name": "hall-1",
    "hear": ["centre", "hall-2"],
    "network": {"group": "239.121.0.9", "port": 9810, "interface": "eth0"},
    "psk_file": "relay.psk",
    "psk_file_next": "/etc/yoke/site.psk",
    "broker": {
        "host": "mqtt.example.org",
        "port": 8884,
        "ca_file": "/etc/yoke/broker.crt",
        "user": "bridge",
        "password_file": "relay.password",
        "topic": TOPIC,
    },
}


def add_nodes(box):
    (box.root / "var/lib/adverts").mkdir()
    (box.root / "var/lib/adverts/offer.png").touch()
    for line in ADDED:
        box.run(f"add {line} --no-service")
    for node, config in HANDWRITTEN.items():
        box.write(f"{node}.json", config)
        box.run(f"agent --config /etc/yoke/{node}.json --commission")
    box.host.run(
        [
            "sh",
            "-c",
            f"echo {projector.PASSWORD} | {shlex.quote(str(agent.YOKE))} add screen hall --display :0 --no-service "
            f"--power pjlink:127.0.0.1:{PROJECTOR_PORT} --input 32",
        ]
    )
    null = {"driver": {"type": "null"}}
    box.write("hall.json", json.loads((box.etc / "hall.json").read_text()) | null)
    for node, more in {
        "left": {},
        "right": {},
        "foyer": {"display": COMMAND_DISPLAY},
        "sat": {"media": {"group": "239.10.0.1", "port": 5004}},
        "news": {"media": {"group": "239.10.0.2", "port": 5004}},
    }.items():
        box.write(
            f"{node}.json",
            {"node": {"role": "producer" if "media" in more else "consumer", "kind": "hdmi"}, **null, **more},
        )


def add_fallback(box):
    """Only yoke's player supports this setting."""
    box.start_agents("news", "lobby")
    box.agents["lobby"].wait_hears("news")
    box.run("set lobby fallback=news --timeout 60")
    box.agents["lobby"].stop()


def add_appliances(box):
    (box.root / "var/lib/scan.csv").write_text(box.run(f"scan {SCAN_RANGE}").out)
    (box.root / "var/lib/site.csv").write_text(SPREADSHEET, encoding="utf-8")
    box.run("add --csv /var/lib/site.csv --preview --no-service")
    box.edit("appliances/bar-1.json", "driver", hdmi_input=3)
    name = "appliances/bar-2.json"
    box.write(name, json.loads((box.etc / name).read_text()) | {"telemetry": {"listen": f"127.0.0.1:{TELEMETRY_PORT}"}})


def add_settings(box, admin):
    """Every setting, one that was reset, and walls on both types of screen."""
    for line in (
        "pair foyer sat",
        "pair hall news",
        "pair bar-1 bar-2 sky-2 --wall 1x2",
        "set left volume=40 mute=on rotate=90 bezel=12,20 'name=Café left'",
        "set right volume=10",
        "set right volume=",
        "set sat name=Satellite",
        "set hall power=on",
        "set foyer power=auto",
        "set bar-1 power=off bezel=30,40",
        "set patio rotate=180",
    ):
        box.run(f"{line} --timeout 60")
    for node in ("hall", "foyer"):
        box.agents[node].wait_status("its display is on", lambda status: status["self"]["display"] == "on")
    wait_for("the receiver switches its TV", lambda: box.devices["bar-1"].tv == "off")
    wait_look(admin, "ok", *AGENTS, "bar-1", "bar-2")


def add_records(admin):
    for path, body in {
        "/site": {"name": "The Harbour"},
        "/sources/sat": {"preview": True},
        "/sources/news": {"preview": False},
        "/accounts/desk": {"role": "operator"},
        "/accounts/till": {"role": "staff", "rooms": ["Bar"]},
        "/salvos/wall": {"screens": ["left", "right"], "source": "sat", "wall": "1x2", "place": 2},
        "/salvos/quiet": {
            "lines": [
                {"screen": "right", "set": {"volume": 20, "mute": True}},
                {"screen": "foyer", "source": "sat", "set": {"fallback": "news", "rotate": None}},
            ],
            "place": 1,
        },
    }.items():
        admin.call("PUT", path, body)
    admin.call("PUT", "/accounts/till", {"name": "tablet"})


def add_schedules(admin):
    """One runs now, except for the fallback, which foyer does not support. No other is due within hours of the
    recording."""

    def later(**delay):
        return datetime.datetime.now(zoneinfo.ZoneInfo(CONTROL["site"]["time_zone"])) + datetime.timedelta(**delay)

    soon, tomorrow = later(seconds=70), later(days=1)
    for name, body in {
        "once": {"date": f"{soon:%F}", "times": [f"{soon:%H:%M}"]},
        "weekly": {"days": ["mon", "tue", "sat"], "times": sorted(f"{later(hours=hours):%H:%M}" for hours in (6, 7))},
        "paused": {"salvo": "wall", "date": f"{tomorrow:%F}", "times": ["12:00"], "enabled": False},
    }.items():
        admin.call("PUT", f"/schedules/{name}", {"salvo": "quiet", **body})
    wait_for(
        "the schedule has run",
        lambda: (admin.call("GET", "/schedules/once")["last"] or {}).get("result") == "partial",
        180,
        lambda: admin.call("GET", "/schedules/once"),
    )


def raise_alert(box, admin):
    """Nothing listens on the webhook's port, so the message stays queued. No further alert opens within an hour."""
    box.agents["news"].stop()
    wait_for("the alert", lambda: admin.call("GET", "/alerts")["queued"])
    box.stop_control()
    box.edit("control.json", "alerts", after_s=3600)
    box.start_control()


def lose_receivers(box, admin):
    """One is replaced, and a power command waits for the other."""
    wait_look(admin, "ok", "left", "right", "sat", "sky-1", "spare", "cellar", "patio")
    for node in ("cellar", "patio"):
        box.devices[node].close()
    wait_for("both are offline", lambda: all(devices_of(admin)[node]["replaceable"] for node in ("cellar", "patio")))
    wait_for(
        "the replacement", lambda: admin.request("PUT", "/api/v1/screens/spare", {"replaces": "cellar"}).status == 200
    )
    box.run("set patio power=on --timeout 60")
    mark = box.host.root / "run/yoke/patio.display"
    wait_for("the command is queued", lambda: mark.exists() and json.loads(mark.read_text())["expires_at"])


def write(lab, release):
    if (release / "venue").exists():
        return
    box = Venue(lab)
    for line in ("keygen", "keygen /etc/yoke/relay.psk"):
        box.run(line)
    box.write("relay.json", RELAY)
    box.write("relay.password", f"{password_of('bridge')}\n".encode())
    box.write(
        "control.json",
        CONTROL
        | {
            "previews": {"seconds": 20, "interface": "eth0"},
            "alerts": {"webhook": f"http://127.0.0.1:{WEBHOOK_PORT}/hooks/{SECRET}", "after_s": 5, "text_only": False},
        },
        0o600,
    )
    add_nodes(box)
    add_fallback(box)
    box.start_control()
    box.run("account desk --role operator")  # the panels' ports would raise alerts without it
    add_appliances(box)
    box.start_nodes()
    for node in KIOSKS:
        lab.on_close(
            peer.Peer(node, box.key(), box.rack.host.address, role="consumer", host=box.rack.host).start().close
        )
    admin = box.client(token=box.run("account boss --role admin --token --json").json()[0]["token"])
    wait_look(admin, "ok", *AGENTS, *KIOSKS, *box.devices, "news")
    add_settings(box, admin)
    add_records(admin)
    add_schedules(admin)
    raise_alert(box, admin)
    lose_receivers(box, admin)
    admin.call("POST", "/salvos/wall/run", PATIENT)
    admin.call(
        "POST",
        "/switch",
        {"screens": ["left", "right"], "source": "sat", "wall": "2x1", "set": {"volume": 70}, **PATIENT},
    )
    box.stop_control()
    case.leave_orderly(lab)
    case.equal(RECORD_TYPES - record_types(box), set(), "missing record types")
    save(box, release / "venue", admin.token)


def save(box, target, token):
    shutil.copytree(box.root, target / "files", ignore=shutil.ignore_patterns("*.lock", "*.backup-[2-5]"))
    (target / "files/run/yoke").mkdir(parents=True)
    for mark in box.host.root.glob("run/yoke/*.display"):
        shutil.copy(mark, target / "files/run/yoke")
    context = {"time": int(time.time()), "monotonic": int(time.monotonic()), "token": token}
    (target / "context.json").write_text(json.dumps(context, indent=1) + "\n")
