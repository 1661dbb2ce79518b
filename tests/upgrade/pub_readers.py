"""Opens a release's pub with the programs under test. Each reader returns the values that they report.

Boxes refuse a clock that is before their build, so theirs may be long after the recording. No value may depend
on the date.
"""

import contextlib
import datetime
import json
import os
import shutil
import sqlite3
import time
import unittest.mock
import urllib.parse
import zoneinfo

import case
import gateway
import ticket
from certificates import is_trusted, served_certificate
from clock import Clock
from compare import stable
from file_source import FileSource
from fixtures import DATABASE
from hotel import CODE, equipped_box, fingerprint, restore_box, site_key
from hotel_fixtures import start_site
from hotel_readers import digest, install_update, nodes_of
from image_host import Builder, ImageHost
from installation import Installation
from lab import wait_for
from pub import CERTIFICATES, RESCUE_CODE, ZONE, Pub, boxes_of, replace_box
from readers import advance_to_recording, context_of, copy_files, pick, recorded_clock, without_problems

FILE_MEMBERS = ("name", "seconds", "first_day", "last_day", "days", "hours")
LOG_LIMIT_KIB = 24 << 10


def empty_pub(lab, release, *names):
    advance_to_recording(lab, release / "pub")
    return Pub(lab, *names)


def boot_recorded(pub, release, name):
    box = restore_box(pub.boxes[name], release / "pub" / name)
    if (box.host.root / DATABASE).exists():
        # If the box itself found the certificate expired, it would restart the server during the test.
        verb = "renew" if (box.host.root / CERTIFICATES / "page.crt").exists() else "make"
        case.exits(box.yoke("control", f"--{verb}-certificate"), 0, "a valid certificate")
    return box.boot()


def sources_by_room(state):
    """By their names, which stay when a box is replaced."""
    names = {source["id"]: source["name"] for source in state["sources"]}
    return {room["name"]: [names.get(source) for source in room["sources"]] for room in state["rooms"]}


def site_records(admin):
    state = admin.call("GET", "/state")
    return {
        "site": pick(state["site"], "name", "time_zone", "wait_for_screen"),
        "rooms": {room["name"]: room["screens"] for room in state["rooms"]},
        "sources by room": sources_by_room(state),
        "presets": [pick(preset, "name", "lines", "channels") for preset in state["salvos"]],
        "favourites": {source["name"]: source.get("favourites") for source in state["sources"]},
        "recovery": pick(state["boxes"]["recovery"], "state", "made_ms"),
        "heartbeat": admin.call("GET", "/alerts")["destinations"].get("heartbeat"),
    }


def files_of(admin, box, context):
    """The menu keeps the end of its ID on another box."""
    listing = admin.call("GET", f"/sources/{context['nodes']['Menu'].replace(context['office'], box.id)}/files")
    return {
        part: [
            {name: file.get(name) for name in FILE_MEMBERS} | {"paused": bool(file.get("paused"))}
            for file in listing[part]
        ]
        for part in ("files", "lost")
    }


def tried_pages(admin, box):
    """No route shows a stored certificate, but the encoder needs it for the page on port 8443."""

    def tried(node):
        response = admin.request("POST", f"/api/v1/boxes/{box.id}/try", {"node": node["id"]})
        return {"status": response.status, "fault": json.load(response).get("fault")}

    return {
        node["name"]: tried(node) for node in nodes_of(admin, box).values() if node.get("host", "").endswith(":8443")
    }


def heir_values(heirs):
    return {heir["name"]: pick(heir, "former", "type", "state", "needs", "export") for heir in heirs}


def pub_first_box(lab, release):
    """Its yoke.txt has the code of its adoption again, which must not sign in."""
    pub, context = empty_pub(lab, release, "office"), context_of(release / "pub")
    office = boot_recorded(pub, release, "office")
    admin, menu = pub.client(office, token=context["token"]), f"/sources/{context['nodes']['Menu']}/files"
    values = (
        site_records(admin)
        | files_of(admin, office, context)
        | {"nodes": nodes_of(admin, office), "pages": tried_pages(admin, office)}
    )
    values["downloads"] = [
        digest(admin.request("GET", f"/api/v1{menu}/{file['id']}/download").read())
        for file in admin.call("GET", menu)["files"]
    ]
    if (authority := release / "pub/office" / CERTIFICATES / "authority.crt").exists():
        values["same CA"] = is_trusted(served_certificate(admin), authority, office.host.address, "-no_check_time")
    values["box"] = pick(admin.call("GET", f"/boxes/{office.id}"), "runs_control")
    wait_for("the box has erased the code", lambda: CODE not in office.settings_file.read_text())
    values["signs in"] = {
        "used code": "link" in start_site(pub.laptop, office, CODE),
        "recovery code": pub.client(office)
        .request("POST", "/api/v1/session", {"recovery_code": context["recovery code"]})
        .status
        == 200,
    }
    pub.cut_power()
    return values


def continued_site(pub, admin):
    """The spare has the bar's site key, and can derive its box key."""
    return site_records(admin) | {
        "continued": pick(boxes_of(admin)["continued"], "old_box", "backup_ms"),
        "key": fingerprint(site_key(pub.boxes["spare"])),
        "bar": nodes_of(admin, pub.boxes["bar"]),
    }


def sealed_copy(lab, release):
    """A new box continues the site with only the recovery code and the bar's copy."""
    pub = empty_pub(lab, release, "bar", "spare")
    boot_recorded(pub, release, "bar")
    spare = pub.boxes["spare"].boot()
    reply = start_site(pub.laptop, spare, restore=True, recovery_code=context_of(release / "pub")["recovery code"])
    values = {"error": reply.get("error")}
    if "link" in reply:
        values |= continued_site(pub, pub.sign_in(spare))
    pub.cut_power()
    return values


@case.early
def pub_backup(lab, release):
    """A new box restores the backup, and recreates the nodes of the first box from their exports."""
    pub, context = empty_pub(lab, release, "bar", "spare"), context_of(release / "pub")
    boot_recorded(pub, release, "bar")
    spare = pub.boxes["spare"].boot()
    case.equal(
        pub.restore_backup(spare, (release / "pub/backup.db").read_bytes()).get("error"), None, "the restore's error"
    )
    admin = pub.client(spare, token=context["token"])
    values = continued_site(pub, admin)
    values["heirs"] = heir_values(replace_box(admin, context["office"], spare))
    values["nodes"] = {node["name"]: stable(node, {"id"}) for node in nodes_of(admin, spare).values()}
    values["heirs by room"] = {
        room["name"]: [node["name"] for node in nodes_of(admin, spare).values() if node["id"] in room["sources"]]
        for room in admin.call("GET", "/state")["rooms"]
    }
    values |= files_of(admin, spare, context)
    pub.cut_power()
    return values


def pub_spare(lab, release):
    """The bar has missed "Replace all keys", so the server reaches it only with the old secret."""
    pub, context = empty_pub(lab, release, "bar", "spare"), context_of(release / "pub")
    bar, spare = (boot_recorded(pub, release, name) for name in pub.boxes)
    admin = pub.client(spare, token=context["token"])
    wait_for("the bar has its new key", lambda: not any("unlocked" in box for box in boxes_of(admin)["adopted"]))
    values = files_of(admin, spare, context) | {"nodes": nodes_of(admin, spare), "key of the bar": bar.state()["key"]}
    values["new code signs in"] = "link" in start_site(pub.laptop, spare, RESCUE_CODE)
    pub.cut_power()
    return values


def host_with_database(lab, release, box, clock=None):
    """Its clock is just after the recording."""
    office = Installation(lab)
    office.run("keygen")
    shutil.copyfile(release / "pub" / box / DATABASE, office.root / DATABASE)
    office.env |= (clock or recorded_clock(lab, release / "pub")).env
    return office


def serve_database(lab, release, box):
    office = host_with_database(lab, release, box)
    office.start_control()
    return office


def pub_control(lab, release):
    office, context, files = serve_database(lab, release, "spare"), context_of(release / "pub"), release / "pub/spare"
    admin, spare = (
        office.client(token=context["token"]),
        json.loads((files / "var/lib/yoke-box/box.json").read_text())["id"],
    )
    boxes = boxes_of(admin)
    values = site_records(admin) | {name: boxes.get(name) for name in ("continued", "lost", "replacements")}
    values["heirs"] = heir_values(admin.call("GET", f"/boxes/{spare}/replacement")["nodes"])
    values["log"] = {
        str(row["request"]): stable(row, {"summary", "text"})
        for row in without_problems(admin.call("GET", "/log?limit=200")["rows"])
    }
    rescued = office.client(cookie=context["rescued session"].removeprefix("__Host-"))  # the prefix is only for TLS
    values["rescued"] = rescued.call("GET", "/state")["me"].get("rescued")
    values["confirmed draft"] = admin.request("PUT", "/api/v1/recovery-code", {"code": context["draft"]}).status
    office.stop_control()
    return values


def repaired_database(lab, release):
    office = serve_database(lab, release, "office")
    admin = office.client(token=context_of(release / "pub")["token"])
    values = {
        "continued": boxes_of(admin).get("continued"),
        "log": [
            stable(row, {"summary", "text"})
            for row in admin.call("GET", "/log?limit=200")["rows"]
            if row["what"] == "backup"
        ],
    }
    office.stop_control()
    return values


def offline_devices(lab, release):
    """The server remembers which box has no TV."""
    office = serve_database(lab, release, "office")
    screens = office.client(token=context_of(release / "pub")["token"]).call("GET", "/state")["screens"]
    office.stop_control()
    return {screen["name"]: {"no_tv": screen.get("no_tv", False)} for screen in screens}


def logged_requests(host):
    with contextlib.closing(sqlite3.connect(host.root / DATABASE)) as database:
        return [request for (request,) in database.execute("SELECT request FROM log ORDER BY request")]


def fill_log(host, seconds):
    """Adds entries of 1 KiB before the recorded ones. A database of this size is too large to record."""
    with contextlib.closing(sqlite3.connect(host.root / DATABASE)) as database, database:
        database.execute("UPDATE log SET place = place + ? WHERE place > 0", (LOG_LIMIT_KIB,))
        database.executemany(
            "INSERT INTO log VALUES (?, ?, ?, 'admin', ?)",
            ((n, n, seconds, json.dumps({"text": "x" * 950})) for n in range(1, LOG_LIMIT_KIB + 1)),
        )


def full_log(lab, release):
    """On a first box whose log is at its limit, only new entries displace old ones, and `log.rows` ends that."""
    office, context = host_with_database(lab, release, "office"), context_of(release / "pub")
    (office.root / CERTIFICATES).mkdir()
    for mark in (release / "pub/office" / CERTIFICATES).glob("first-box"):
        shutil.copy(mark, office.root / CERTIFICATES)
    fill_log(office, context["time"])

    def run(edits):
        before = logged_requests(office)
        office.start_control()
        admin = office.client(token=context["token"])
        for place in range(edits):
            admin.call("PUT", f"/rooms/{'Bar' * 20}", {"place": place})
        office.stop_control()
        lost = sorted(set(before).difference(logged_requests(office)))
        return {"displaces": bool(lost), "only the oldest": lost == before[: len(lost)] and len(lost) <= edits}

    values = {"a start": run(0), "new entries": run(100)}
    office.write("control.json", {"log": {"rows": 100000}})
    return values | {"with log.rows": run(100)}


def browser_link(lab, release):
    """The gateway serves the link that the release has shown, and no other."""
    host, context = Installation(lab), context_of(release / "pub")
    gateway.Gateway(host.host)
    for folder in ("etc/yoke", "var/lib/yoke"):
        copy_files(release / "pub/office" / folder, host.root / folder)
    host.env |= recorded_clock(lab, release / "pub").env
    host.start_agents(context["browser screen"])
    stored = urllib.parse.urlsplit(context["link"])
    link = stored._replace(netloc=f"127.0.0.1:{stored.port}").geturl()
    if not stored.fragment:
        link = urllib.parse.urljoin(link, ticket.request(host.host, link, stored.path).getheader("Location"))
    return {
        "page": ticket.request(host.host, link, urllib.parse.urlsplit(link).path).status,
        "stream": ticket.stream_status(host.host, link),
        "another link": ticket.stream_status(host.host, f"{link}0"),
    }


def playlist_hours(lab, release):
    """The encoder follows pauses, and first days, weekdays and hours in the stored zone. It is 08:00 on the
    Monday after the recording."""
    context = context_of(release / "pub")
    day = datetime.datetime.fromtimestamp(context["time"], zoneinfo.ZoneInfo(ZONE))
    monday = day.replace(hour=8, minute=0) + datetime.timedelta(days=7 - day.weekday())
    with unittest.mock.patch.dict(os.environ, Clock(lab, "site", monday.timestamp() - time.time()).env):
        source = FileSource(release / "pub/office/var/lib/yoke-media" / context["nodes"]["Menu"])
    with source:
        return {"colours": [colour for colour, _ in source.colours(1)]}


def update_key(lab, release):
    """An image with another key accepts an update that has web pages, and is signed with the key in yoke.txt."""
    box = equipped_box(lab, "box")
    host = ImageHost(box, Builder(lab))
    shutil.copy(release / "new-boxes/boot/efi/yoke.txt", box.settings_file)
    case.exits(box.yoke("box", "--settings"), 0, "--settings")
    return install_update(box, host, release / "pub/yoke.update")


READERS = (pub_first_box, sealed_copy, pub_backup, pub_spare, pub_control, playlist_hours)
