"""Opens a release's hotel and new boxes with the programs under test. Each reader returns the values that they
report."""

import hashlib
import json
import os
import shutil
import unittest.mock

import case
import updates
from box_host import BoxHost
from compare import differences, stable
from file_source import FileSource
from hotel import (
    AGENTS,
    CODE,
    NEXT_KEY,
    add_image,
    ask_box,
    equipped_box,
    fingerprint,
    restore_box,
    restore_hotel,
    status_of,
)
from hotel_fixtures import FILM, HANDWRITTEN, UNFINISHED, start_site
from image_host import NEW
from installation import Installation
from lab import wait_for
from mail_server import MailServer
from readers import DERIVED, context_of, node_values, pick, recorded_clock
from venue import WEBHOOK_PORT, restore_venue
from venue_readers import stored_by
from webhook import Webhook

SENTENCES = {"text", "remedy", "problem", "conflicts", "label", "detail"}


def digest(data):
    return hashlib.sha256(data).hexdigest()[:16]


def hotel_nodes(lab, release):
    hotel, _ = restore_hotel(lab, release)
    office, values = hotel.office, {}
    for path in sorted(office.state.glob("*.json")):
        office.run(f"agent --config /etc/yoke/{path.name} --check")
    nodes = (*AGENTS, *HANDWRITTEN)
    office.host.run(["sh", "-ec", "mount -t tmpfs tmpfs /sys; [ ! -d /dev/input ] || mount -t tmpfs tmpfs /dev/input"])
    office.start_agents(*nodes)
    for node in nodes:
        status = office.agents[node].status()
        values[node] = node_values(status) | stored_by(status["self"]) | {"alias": status["self"].get("alias")}
        del values[node]["media"]
    values["desk"] = office.agents["full-desk-input"].wait_status(
        "announces its port", lambda status: status["self"]["media"]
    )["self"]["media"]
    return values


def hotel_records(admin, recorded_at):
    state = admin.call("GET", "/state")
    values = pick(state, "site", "rooms", "screens", "sources", "walls", "salvos", "schedules", "upcoming")
    del values["site"]["time"]
    values |= pick(admin.call("GET", "/alerts"), "alerts", "destinations", "silences", "queued")
    values |= {
        "boxes": stable(state["boxes"], {"waiting", "recovery"}),
        "accounts": admin.call("GET", "/accounts")["accounts"],
        "exceptions": admin.call("GET", "/exceptions")["exceptions"],
        "log": admin.call("GET", "/log?problems=false&limit=200")["rows"],
    }
    # A problem that lasts may still grow, and on a slow machine new ones begin.
    problems = {
        str(row["request"]): row["problem"]
        for row in admin.call("GET", "/log?problems=true")["rows"]
        if row["time"] < recorded_at
    }
    values["outages"] = {
        key: one if one["ended"] else pick(one, "code", "began", "nodes") for key, one in problems.items()
    }
    # These times and texts are stored, although most members with their names are not.
    return stable(values, DERIVED | SENTENCES | {"desk"}) | {
        "silenced until": [one["until"] for one in values["silences"]],
        "messages": [
            line["set"]["message"] for preset in values["salvos"] for line in preset["lines"] if "set" in line
        ],
    }


def hotel_control(lab, release):
    hotel, admin = restore_hotel(lab, release)
    recorded_at = context_of(release / "hotel")["time"] + 1
    hotel.office.start_control()
    values = hotel_records(admin, recorded_at)
    hotel.office.stop_control()
    hotel.office.start_control()
    case.equal(differences(values, hotel_records(admin, recorded_at)), [], "changed by a second start")
    hotel.office.stop_control()
    return values


def hotel_alerts(lab, release):
    """No route shows the secrets of the destinations, so the queued alert must arrive. Then control.json sets both."""
    hotel, admin = restore_hotel(lab, release)
    office, address = hotel.office, hotel.rack.host.address
    webhook = Webhook(hotel.rack.host, port=WEBHOOK_PORT, address=address)
    with unittest.mock.patch.dict(os.environ, office.env):  # its new certificate must be valid at the office's time
        mail = MailServer(hotel.rack.host, address, "mail.example")
    (office.root / "etc/hosts").write_text(f"{address} mail.example\n")
    (office.root / "etc/ssl/certs").mkdir(parents=True)
    authorities = shutil.copy(mail.certificate, office.root / "etc/ssl/certs/ca-certificates.crt")

    def delivered(index):
        wait_for("a post and a mail", lambda: webhook.requests and mail.mails())
        path, _, body = webhook.requests[index]
        return {
            "path": path,
            "members": sorted(json.loads(body)),
            "mail": pick(mail.mails()[index][0], "from", "to", "tls"),
        }

    office.start_control()
    values = {"queued": delivered(0)}
    office.stop_control()
    shutil.move(authorities, office.etc / "mail.crt")
    shutil.move(office.etc / "control.json.alerts", office.etc / "control.json")
    office.start_control()
    values["test"] = admin.call("POST", "/alerts/test", {})["delivered"]
    values["configured"] = delivered(-1) | pick(admin.call("GET", "/alerts"), "destinations")
    office.stop_control()
    return values


def content(admin, source):
    """Also finishes the unfinished upload."""
    listing = admin.call("GET", f"{source}/files")
    values = pick(listing, "files", "uploads", "revision", "default_seconds")
    values["thumbnails"] = [
        digest(admin.request("GET", f"/api/v1{source}/files/{file['id']}/picture").read()) for file in listing["files"]
    ]
    values["resumed"] = part = pick(admin.call("POST", f"{source}/uploads", UNFINISHED), "id", "offset")
    case.true(
        admin.call("PUT", f"{source}/uploads/{part['id']}?offset={part['offset']}", FILM[part["offset"] :])["done"],
        "the upload is done",
    )
    return values


def finish_update(admin, box, host):
    """The release has installed an update. Its first boot fails, and then the health check of another passes."""

    def image():
        found = admin.call("GET", f"/boxes/{box.id}/update")["image"]
        return pick(found, "version", "state") | {"has_problem": found["problem"] is not None}

    values = {"old version": image()}
    host.boot(NEW, is_good=False)
    values["new version"] = image()
    for name in ("sleep", "systemd-bless-boot"):
        (host.root / "run/bin" / name).symlink_to("/bin/true")
    box.systemd.before_command = lambda line: "no" if line.startswith("is-failed") else None
    box.systemd.commands.clear()
    case.equal(host.run("confirm").returncode, 0, "exit status of the health check")
    return values | {
        "checked units": {line.split()[-1]: True for line in box.systemd.commands if line.startswith("is-active")}
    }


def nodes_of(admin, box):
    nodes = admin.call("GET", f"/boxes/{box.id}")["nodes"]
    return {node["id"]: stable(node, {"revision"}) for node in nodes}


def hotel_box(lab, release):
    """The server reaches the box only if it derives the key that the box has stored."""
    hotel, admin = restore_hotel(lab, release)
    box, menu = hotel.box("bar"), context_of(release / "hotel")["menu"]
    host = add_image(box)
    hotel.boot(restore_box(box, release / "hotel/bar"))
    hotel.office.start_control()
    values = {"nodes": nodes_of(admin, box)}
    values["listed"] = sorted(values["nodes"])
    for node in (
        node
        for node in values["listed"]
        if node.startswith(box.id) and box.systemd.unit(f"yoke-agent@{node}.service").is_active()
    ):
        status = status_of(box, node)
        values[node] = pick(status, "key") | pick(status["self"], "name", "role", "kind", "pairing")
    request = {"request": "key", "arguments": {"round": "check", "fingerprint": fingerprint(NEXT_KEY)}}
    values["second key"] = {"refused": ask_box(hotel.office.host, box, request, key=box.state()["key"]).get("reason")}
    values |= content(admin, f"/sources/{menu}")
    values["finished upload"] = digest((box.media / menu / values["resumed"]["id"]).read_bytes())
    values |= finish_update(admin, box, host)
    hotel.office.stop_control()
    box.cut_power()
    return values


def hotel_adoption(lab, release):
    """The box has dropped its code, so only the stored record can finish its adoption. The other box is being
    updated."""
    hotel, admin = restore_hotel(lab, release)
    lab.host("bar")
    box = hotel.boot(restore_box(BoxHost(lab, "patio"), release / "hotel/patio"))
    hotel.office.start_control()
    answer = admin.call("POST", "/boxes", {"code": CODE, "name": "Patio TV", "address": box.host.address})
    refusal = json.load(admin.request("POST", f"/api/v1/boxes/{box.id}/update", {"file": "0" * 16}))
    hotel.office.stop_control()
    box.cut_power()
    return pick(answer, "id", "problem") | {
        "screen": pick(answer["screen"], "name", "number", "box"),
        "second update": refusal["reason"],
    }


def playlist(lab, release):
    """The encoder follows order, durations and last days."""
    with unittest.mock.patch.dict(os.environ, recorded_clock(lab, release / "hotel").env):
        source = FileSource(release / "hotel/bar/var/lib/yoke-media" / context_of(release / "hotel")["menu"])
    with source:
        return {"colours": [colour for colour, _ in source.colours(3)]}


def update_file(lab, release):
    """The image's script verifies and unpacks the release's file."""
    box = equipped_box(lab, "box")
    return install_update(box, add_image(box), release / "hotel/yoke.update")


def install_update(box, host, file):
    shutil.copy(file, box.media / "@update/.0-0.part")
    begun = box.host.call(["env", f"PATH={box.env['PATH']}", "/usr/libexec/yoke-image/update", "begin", "0"])
    if begun.returncode != 0:
        return dict.fromkeys(updates.PARTS, f"refused: {begun.stdout}{begun.stderr}")
    case.equal(host.run("install").returncode, 0, "exit status of the installation")
    parts = host.root / "var/lib/yoke-image/update"
    return {part: (parts / f"yoke_{NEW}.{part}").read_text() for part in updates.PARTS}


def new_boxes(lab, release):
    office, values = Installation(lab), {}
    boxes = {
        name: restore_box(BoxHost(lab, name), release / "new-boxes" / name) for name in ("waiting", "adopting", "first")
    }
    case.exits(boxes["first"].yoke("control", "--make-certificate"), 0, "a new certificate")  # none is recorded
    for name, box in boxes.items():
        values[name] = {"code": box.boot().code} | pick(
            ask_box(office.host, box, {"request": "hello"}, code=box.code), "box", "mac"
        )
    box = boxes["adopting"]
    values["confirmed"] = {"reply": ask_box(office.host, box, {"request": "confirm", "box": box.id})}
    values["screen"] = pick(status := status_of(box, box.id), "key", "interface") | pick(status["self"], "name")
    values["web UI"] = {
        "listens": wait_for("the web UI listens", lambda: boxes["first"].listens(9755)),
        "link": start_site(office.host, boxes["first"])["link"].partition("#")[0],
    }
    for box in boxes.values():
        box.cut_power()
    return values


def settings_files(lab, release):
    """A box reads only the first yoke.txt that exists, so each is removed after its turn."""
    box, values = BoxHost(lab), {}
    shutil.copytree(release / "new-boxes/boot", box.host.root / "boot", dirs_exist_ok=True)
    for name in ("efi/yoke.txt.txt", "efi/yoke.txt", "firmware/yoke.txt", "yoke.txt"):
        case.equal(case.exits(box.yoke("box", "--settings"), 0, name).err, "", f"warnings for {name}")
        values[name] = {"code": box.boot().code}
        box.cut_power()
        for path in (box.host.root / "run/yoke-box").iterdir():
            values[name][path.name] = path.read_text()
            path.unlink()
        (box.host.root / "boot" / name).unlink()
    return values


def appliance_identities(lab, release):
    """Two receivers have exchanged their addresses while the agent was stopped."""
    box, _ = restore_venue(lab, release)
    box.rack.swap(box.devices["bar-1"], box.devices["bar-2"])
    box.start_folder()
    box.folder.wait(
        "both have met a device",
        lambda nodes: all(
            nodes[node].get("mac_found") or nodes[node]["state"] == "active" for node in ("bar-1", "bar-2")
        ),
    )
    nodes = box.folder.nodes()
    return {node: {"mac": nodes[node].get("mac"), "found": nodes[node].get("mac_found")} for node in sorted(nodes)}


def display_marks(lab, release):
    """After a boot, only the mark beside the state file is left. The receiver is silent, so the agent learns
    nothing new."""
    box, _ = restore_venue(lab, release)
    box.devices["bar-1"].close()
    mark = box.host.root / "run/yoke/bar-1.display"
    mark.unlink()
    box.start_folder()
    return pick(
        json.loads(wait_for("the mark of this boot", lambda: mark.exists() and mark.read_text())),
        "power",
        "stamp",
        "uptime_s",
    )


def remote_devices(lab, release):
    """The box that controls a receiver is down, and a node of the office still leaves that device alone."""
    office = restore_hotel(lab, release)[0].office
    office.write("full-receiver.json", HANDWRITTEN["full-receiver"] | {"driver": {"type": "jap", "host": "10.78.0.2"}})
    office.start_agents("full-receiver")
    own = office.agents["full-receiver"].wait_status(
        "has met the device", lambda status: status["self"].keys() & {"mac", "mac_found"}
    )["self"]
    return {"mac": own.get("mac"), "found": own.get("mac_found")}


READERS = (hotel_nodes, hotel_control, hotel_alerts, hotel_box, hotel_adoption, playlist, update_file, remote_devices)
VENUE_READERS = (appliance_identities, display_marks)
