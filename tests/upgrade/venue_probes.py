"""Lists the public surface that 0.2.0 added, mostly on the venue of that release. Each probe returns a Surface."""

import re

import case
import history
import panel
import pcap
import venue_network
import web
import wire
from compare import Surface, members, stable
from fake_player import Player
from fake_previews import FakePreviews
from installation import PASSWORD, PATIENT, TELEMETRY_PORT, Installation
from lab import ROOT, wait_for
from probes import add_command, add_events, add_lines, add_route
from venue import AGENTS, RECEIVERS, SCAN_RANGE, TRANSMITTERS, WEBHOOK_PORT, Venue, devices_of, restore_venue, wait_look
from webclient import CONTROL_PORT, WebClient
from webhook import Webhook

COMMANDS = (
    "list --json",
    "why news --json",
    "why hall --json",
    "why sat --json",
    "why left --json",
    "log --since 2h --json",
    "set left --json",
    "set left volume=30 --timeout 60 --json",
    "set bar-1 volume=30 --timeout 60 --json",
    "set left volume=101",
    "set news name=News --timeout 0.1 --json",
    "pair left right sat --wall 1x2 --json",
    "pair bar-1 sat --json",
    "pair left nothing --timeout 0.1",
    "switch left right sat --wall 2x1 --json",
    "switch left hall --to sat --wall 2x2 --json",
    "switch bar-1 --to sat --json",
    "preset --list --json",
    "preset quiet --dry --json",
    "preset --record now left right --settings --json",
    "preset now --json",
    "preset tall left right sat --wall 2x1 --json",
    "preset tall --dry --json",
    "schedule --json",
    "schedule open --preset tall --on mon-thu,sun --at 10:30,18:00 --disable --json",
    "schedule open --on 2027-07-21 --enable --rename final --json",
    "schedule final --preset nothing --json",
    "preset tall --remove --json",
    "schedule final --remove --json",
    "alert --json",
    "alert --test --json",
    "previews sat auto --json",
    "account tablet --role staff --rename till --json",
    "agent --config /etc/yoke/appliances --check",
    "agent --conf /etc/yoke/cec.json --check",
    "relay --config /etc/yoke/none.json",
)
SETUP_COMMANDS = (
    "add appliance other --host 10.78.0.3 --room Bar --video-wall --no-service",
    "replace bar-1 --host 10.78.0.4 --dry-run",
    "replace bar-1 --host 10.78.0.8 --dry-run",
    "replace nothing --host 10.78.0.4",
    "remove spare --dry-run",
    "add --csv /var/lib/site.csv --dry-run --no-service",
    f"scan {SCAN_RANGE} --json",
    "scan 10.78.0.200",
    "scan 10.78.0.0/16",
)
CALLS = (
    ("GET", "/state", None),
    ("GET", "/state?all", None),
    ("GET", "/log?limit=200", None),
    ("GET", "/log?q=quiet&failed=false&since=2026-01-01T00:00:00Z", None),
    ("GET", "/schedules", None),
    ("GET", "/schedules/once", None),
    ("DELETE", "/schedules/paused", None),
    ("PUT", "/schedules/new", {"salvo": "wall", "days": ["sun"], "times": ["10:30"], "enabled": False, "create": True}),
    ("PUT", "/rooms/Bar", {"create": True}),
    ("GET", "/alerts", None),
    ("POST", "/alerts/test", {}),
    ("PUT", "/site", {"name": "The Pier"}),
    ("PUT", "/devices", {"devices": [{"id": "left", "role": "screen", "room": "Hall", "number": 1}]}),
    ("PUT", "/devices", {"devices": [{"id": "left", "role": "screen", "number": 11}], "dry": True}),
    ("PUT", "/sources/sky-1", {"preview": False}),
    ("GET", "/sources/sky-1/preview", None),
    ("GET", "/sources/sat/preview", None),
    (
        "POST",
        "/switch",
        {"screens": ["left"], "set": {"volume": 5, "mute": False, "rotate": 0, "bezel": "1,2"}, **PATIENT},
    ),
    (
        "POST",
        "/switch",
        {
            "lines": [
                {"screen": "left", "source": "sat", "tile": [1, 2, 1, 1]},
                {"screen": "right", "source": "sat", "tile": [1, 2, 1, 2]},
            ],
            **PATIENT,
        },
    ),
    ("POST", "/switch", {"screens": ["left", "kiosk-1"], "source": "sat", "wall": "1x2"}),
    ("POST", "/switch", {"screens": ["bar-1"], "source": "sat"}),
    ("POST", "/switch", {"screens": ["foyer"], "source": "news", "dry": True}),
    ("PUT", "/salvos/now", {"record": ["left", "right"], "settings": True, "place": 3}),
    ("DELETE", "/salvos/wall", None),
    ("PUT", "/accounts/boss", {"password": PASSWORD}),
    ("PUT", "/accounts/desk", {"role": "admin"}),
)
LINES = (
    "SET left volume 40",
    "SET hall power off",
    'SET left rotate ""',
    "SET room:Bar volume 40",
    "SET left fallback 0",
    "SET left volume loud",
    "ROUTE bar-1 sat",
    "ROUTE kiosk-1 sat",
)


def is_settled(view):
    """Which members are present depends on the nodes' states."""
    nodes = {node["id"]: node for node in (*view["nodes"], *([view["self"]] if "self" in view else []))}
    return (
        nodes.keys() >= {*AGENTS, *TRANSMITTERS, *RECEIVERS}
        and all(nodes[node]["off"] for node in ("hall", "foyer", "bar-1"))
        and all(nodes[node]["faults"] for node in ("hall", "patio", "cellar"))
        and all("preview" in nodes[node] for node in TRANSMITTERS)
    )


def running_venue(lab):
    box, admin = restore_venue(lab, history.folder("0.2.0"))
    Webhook(box.host, port=WEBHOOK_PORT)
    FakePreviews(box.host).start()
    box.start_control()
    box.start_nodes()
    wait_look(admin, "ok", *(set(AGENTS) - {"hall"}), *(set(box.devices) - {"patio", "cellar"}))
    views = {"control": lambda: admin.call("GET", "/state?all"), "folder": box.folder.status} | {
        node: box.agents[node].status for node in AGENTS
    }
    for name, view in views.items():
        wait_for(f"{name} sees the settled venue", lambda view=view: is_settled(view()), explain=view)
    wait_for(
        "control has finished discovery and calls news offline",
        lambda: devices_of(admin)["news"]["verdict"]["code"] == "offline",
        explain=lambda: devices_of(admin)["news"],
    )
    return box, admin


def venue_tools(lab):
    surface = Surface()
    box, _ = running_venue(lab)
    for source in box.run("previews --json").json():  # these lines have no type
        surface.add("yoke previews --json", *members(source))
    for line in COMMANDS:
        add_command(surface, box, line)
    box.stop_control()
    return surface


def venue_setup(lab):
    """With the real clock, because these commands refuse one that is before their build."""
    surface, box = Surface(), Venue(lab)
    box.restore(history.folder("0.2.0"))
    box.rack.decoder()  # the replacement, at 10.78.0.8
    for line in SETUP_COMMANDS:
        add_command(surface, box, line)
    header = box.run(f"scan {SCAN_RANGE}").out.lstrip("\ufeff").splitlines()[0]
    surface.add("yoke scan: columns", *(f"{number}={name}" for number, name in enumerate(header.split(","), 1)))
    return surface


def venue_api(lab):
    surface = Surface()
    box, admin = running_venue(lab)

    def preview():
        response = admin.request("GET", "/api/v1/sources/sat/preview")
        return response.status == 200 and response

    surface.add("control: headers of a preview", *{"Age"} & set(wait_for("a preview", preview).headers))
    stream = web.Stream(box.host, CONTROL_PORT, headers=["Host: localhost", f"Authorization: Bearer {admin.token}"])
    add_route(surface, "venue", admin, "GET", "/metrics")
    add_route(surface, "folder", WebClient(box.host, TELEMETRY_PORT), "GET", "/metrics")
    # Findings come and go with time.
    surface.add_json(
        "folder: status socket", stable(box.folder.status(), {"heard", "retry_ms"}) | {"findings": [], "warnings": []}
    )
    for method, path, body in CALLS:
        add_route(surface, "venue", admin, method, f"/api/v1{path}", body)
    add_events(surface, "venue", stream, ("schedule", "site"))
    wait_for("the panel ports open", lambda: all(one["open"] for one in admin.call("GET", "/state")["surfaces"]))
    add_lines(surface, panel.Line(box.host, "127.0.0.1"), LINES)
    box.stop_control()
    return surface


def player(lab):
    """What an agent publishes of its player's measurements."""
    surface, source = Surface(), case.encoder(lab)
    screen = case.decoder(
        lab,
        host=source.host,
        driver={"type": "igmp", "player": "screen"},
        start=False,
        more={"telemetry": {"listen": f"127.0.0.1:{TELEMETRY_PORT}"}},
    )
    stand_in = Player(screen)
    case.wait_both(source, screen.start())
    case.pair(screen, screen.id, source.id, wait="applied")
    stand_in.wait_play()
    stand_in.say(picture_ms=1, decoder="software", sound="on")
    screen.wait_state("active")
    for target in ("/api/v1/state", "/metrics"):
        add_route(surface, "screen", WebClient(screen.host, TELEMETRY_PORT), "GET", target)
    return surface


def faults(lab):
    """The fault codes that are understood in an announcement, and the note for an unknown event."""
    surface, box = Surface(), Installation(lab)
    box.write("site.psk", b"key", 0o600)
    box.write("site.json", {"psk_file": "site.psk"})
    codes = re.findall(r'^YK_FAULT\(\w+,\s+"([a-z-]+)"', (ROOT / "src/core/wire/faults.def").read_text(), re.MULTILINE)
    node = {
        "role": "consumer",
        "kind": "hdmi",
        "name": "TV",
        "state": "idle",
        "err": None,
        "media": None,
        "pairing": {"producer": None, "version": [0, ""]},
    }
    frames = [{"type": "ann", "origin": code, "body": node | {"faults": [code]}} for code in codes]
    frames.append({"type": "evt", "origin": "newer", "body": {"event": "unknown", "detail": {}}})
    frames = [frame | {"v": 1, "seq": 1, "ts": 1} for frame in frames]
    box.write(
        "faults.pcap",
        pcap.pcap([(1, pcap.udp(wire.canonical(frame | {"sig": wire.sign(b"key", frame)}))) for frame in frames]),
    )
    lines = box.run("snoop --read /etc/yoke/faults.pcap --json").json()
    surface.add(
        "fault codes", *(code for line in lines if line.get("what") == "node-new" for code in line["detail"]["faults"])
    )
    add_command(surface, box, "snoop --read /etc/yoke/faults.pcap --check --json")
    return surface


def unencrypted(lab):
    """What the TLS port answers to plain HTTP."""
    surface, box = Surface(), Installation(lab)
    box.run("keygen")
    box.write("control.json", {"http": {"listen": f"0.0.0.0:{CONTROL_PORT}"}})
    box.run("control --make-certificate")
    box.start_control()
    box.control.wait_log("http: listening")
    for target in ("/", "/authority.crt"):
        answer = web.ask(box.host, CONTROL_PORT, target)
        surface.add(
            f"TLS port: GET {target}",
            f"status {answer.status}",
            *re.findall(r"-+BEGIN CERTIFICATE-+", answer.body.decode()),
            *(f"{name}: {answer.headers[name]}" for name in answer.headers.keys() & {"location"}),
        )
    box.stop_control()
    return surface


PROBES = (venue_tools, venue_setup, venue_api, player, faults, unencrypted, venue_network.networks)
