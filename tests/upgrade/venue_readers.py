"""Opens a release's venue with the programs under test. Each reader returns the values that they report."""

import json
import shutil

import case
import venue_network
from compare import differences, members, stable
from fixtures import DATABASE
from installation import CONTROL, PATIENT
from lab import wait_for
from readers import DERIVED, lasting_media, node_values, pick, without_problems
from venue import WEBHOOK_PORT, Venue, devices_of, restore_venue, wait_look
from webhook import Webhook

WALL = ("left", "right")


def stored_by(node):
    return pick(node, "name", "pairing", "settings", "device") | lasting_media(node) | {"tile": node.get("tile")}


def displays(box):
    """Somebody has switched both displays off. With its mark, an agent does not switch them on again."""
    values = {}
    for node in ("hall", "foyer"):
        status = box.agents[node].wait_status(
            "has read its display", lambda status: status["self"]["display"] in ("on", "off")
        )
        values[node] = status["self"]["display"]
    box.run("set hall foyer power=on --timeout 60")
    box.agents["foyer"].wait_status("has run its command", lambda status: status["self"]["display"] == "on")
    wait_for("the projector's input is selected", lambda: len(box.projector.commands) >= 2)
    return values | {"projector": box.projector.commands[:2]}


def appliances(box):
    """What the folder's agent makes of devices in their factory state."""
    left, right, patio = (box.devices[node] for node in ("bar-1", "bar-2", "patio"))
    box.folder.wait_active("bar-1", "bar-2", "patio", "spare", "sky-1", "sky-2")
    values = {node: stored_by(status) for node, status in sorted(box.folder.nodes().items())}
    wait_for(
        "wall, rotation and previews are set up",
        lambda: left.bezel and right.layout != [1, 1, 1, 1] and patio.rotation and box.devices["sky-1"].image_pull,
    )
    box.folder.wait("the waiting command is sent or dropped", lambda nodes: patio.cec or nodes["patio"]["faults"])
    values["expired command"] = {"sent": list(patio.cec), "faults": box.folder.nodes()["patio"]["faults"]}
    box.run("set bar-1 power=on --timeout 60")
    wait_for("the TV's input is selected", lambda: set(left.cec) - {"on", "off"})
    return values | {
        "channels": {node: device.channel for node, device in box.devices.items()},
        "wall": [left.layout, right.layout, left.bezel],
        "rotation": patio.rotation,
        "commands to the TV": left.cec[:2],
    }


def venue_nodes(lab, release):
    """Without the control server, a node's files are the only source of its settings."""
    box, _ = restore_venue(lab, release)
    nodes, values = sorted(path.stem for path in box.state.glob("*.json") if (box.etc / path.name).exists()), {}
    box.start_agents(*nodes)
    box.start_folder()
    for node in nodes:
        status = box.agents[node].status()
        values[node] = node_values(status) | stored_by(status["self"])
    return values | {"displays": displays(box)} | appliances(box)


def venue_spreadsheets(lab, release):
    """Imports the release's scan on a new host, and then the edited spreadsheet."""
    box, values = Venue(lab), {}
    box.run("keygen")
    box.write("control.json", CONTROL)
    box.start_control()
    admin = box.client(token=box.run("account boss --role admin --token --json").json()[0]["token"])
    for name, options in (("scan.csv", ""), ("site.csv", "--preview")):
        shutil.copy(release / "venue/files/var/lib" / name, box.root / "var/lib")
        box.run(f"add --csv /var/lib/{name} {options} --no-service")
        for path in sorted(box.etc.glob("appliances/*.json")):
            values[f"{name}: {path.name}"] = json.loads(path.read_text(encoding="utf-8"))
    values["rooms"] = admin.call("GET", "/state")["rooms"]
    values["numbers"] = {node: one["number"] for node, one in devices_of(admin).items()}
    box.stop_control()
    return values


def venue_records(admin):
    values = pick(admin.call("GET", "/state"), "site", "rooms", "screens", "sources", "salvos", "schedules")
    del values["site"]["time"]
    values |= {
        "accounts": admin.call("GET", "/accounts")["accounts"],
        "log": without_problems(admin.call("GET", "/log?limit=200")["rows"]),
    }
    values["previews"] = pick(values["sources"][0]["preview_status"], "seconds")
    return stable(values, {*DERIVED, "problem"}) | pick(admin.call("GET", "/alerts"), "alerts", "queued")


def venue_control(lab, release):
    box, admin = restore_venue(lab, release)
    box.start_control()
    values = venue_records(admin)
    box.stop_control()
    box.start_control()
    case.equal(differences(values, venue_records(admin)), [], "changed by a second start")

    box.start_nodes()
    wait_look(admin, "ok", *WALL, "foyer", "sat")
    wait_for(
        "the server hears the replaced receiver",
        lambda: "cellar" in {node["id"] for node in admin.call("GET", "/state?all")["nodes"]},
    )
    values["devices"] = {"listed": sorted(devices_of(admin))}
    admin.call("POST", "/undo", PATIENT)
    screens = {node: box.agents[node].status()["self"] for node in WALL}
    values["after undo"] = {
        node: {"tile": own.get("tile"), "volume": own["settings"]["volume"][1]} for node, own in screens.items()
    }
    box.stop_control()

    shutil.copy(release / f"venue/files/{DATABASE}.backup-1", box.root / DATABASE)
    box.start_control()
    values["backup"] = {"schedules": [one["name"] for one in admin.call("GET", "/schedules")["schedules"]]}
    box.stop_control()
    return values


def venue_alerts(lab, release):
    """The queued message is delivered, the open alert ends, and the nodes of a remembered host share one alert."""
    box, _ = restore_venue(lab, release)
    webhook = Webhook(box.host, port=WEBHOOK_PORT)
    box.edit("control.json", "alerts", after_s=5)
    box.start_agents("news")
    box.start_nodes()
    box.start_control()
    values = {"queued": webhook.next()}
    while len(values) < 3:
        message = webhook.next()
        if (message["event"], message["alert"]["id"]) == ("resolved", values["queued"]["alert"]["id"]):
            values["end"] = pick(message, "event", "alert")
        elif "kiosk-1" in [node["id"] for node in message["alert"]["nodes"]]:
            values["host"] = pick(message["alert"], "host") | {"members": dict.fromkeys(sorted(members(message)), True)}
    box.stop_control()
    return values


READERS = (venue_nodes, venue_spreadsheets, venue_control, venue_alerts, venue_network.venue_relay)
