"""Has the programs under test write the files of the hotel."""

import concurrent.futures
import datetime
import json
import shlex
import shutil
import time
import zoneinfo

import agent
import case
import mail_server
import projector
import updates
from box_host import CARD, BoxHost
from fake_encoder import FINGERPRINT
from file_source import image
from fixtures import record_types
from hotel import (
    AGENTS,
    BOX_KEY,
    CODE,
    NEXT_KEY,
    Hotel,
    add_image,
    ask_box,
    fingerprint,
    save_box,
    signing_key,
    site_key,
)
from image_host import NEW
from installation import PASSWORD, PATIENT, Installation
from lab import ROOT, command, wait_for
from venue import wait_look
from webclient import TlsClient

RECORD_TYPES = {
    "alert_destinations",
    "alert_queue",
    "box_nodes",
    "box_secrets",
    "box_update",
    "boxes",
    "key_rotation",
    "mail_queue",
    "problem_clock",
    "problems",
    "schedule_deferrals",
    "silences",
    "walls",
}
SETUP_PORT = 443
ZONE = "Europe/Lisbon"
SOURCES = (
    {
        "type": "stream",
        "name": "Door",
        "url": "rtsps://127.0.0.1:8554/main",
        "user": "guard",
        "password": "p@ss word",
        "certificate": FINGERPRINT,
        "size": "640x360",
        "encrypt": True,
    },
    {"type": "files", "name": "Menu", "seconds": 8},
    {"type": "computer", "name": "Till", "device": CARD, "size": "1280x720"},
    {"type": "test", "name": "Pattern"},
    {"type": "usb", "name": "Keys", "devices": ["1-1"]},
    {"type": "usb_port", "name": "Port"},
    {"type": "desk", "computers": ["sat", "news"], "hotkey": "caps-lock"},
)
POWER = {"power": "pjlink", "power_host": "127.0.0.1", "power_password": projector.PASSWORD, "power_input": "32"}
POSTERS = {
    "blue": {"seconds": 2, "last_day": "2099-01-01"},
    "red": {"last_day": "2020-02-29"},
    "lime": {"seconds": 600},
}
FILM = b"\0\0\0\0ftyp" + bytes(range(256))
UNFINISHED = {"name": "Trailer.mp4", "bytes": len(FILM), "stamp": "first cut"}
ADDED = (
    "source film --from file:/var/lib/adverts --frame-rate 29.97 --size 720x1280 --stream 239.10.3.1:5004",
    "screen hall --display :0 --audio hw:0,3",
    "usb-device hub --socket 1-2 --encrypt",
    "computer pc --from desktop --display :0 --stream 239.10.3.2:5004",
)
HANDWRITTEN = {
    "full-desk-input": {
        "node": {"role": "producer", "kind": "usb"},
        "driver": {
            "type": "input",
            "computers": ["pc"],
            "hotkey": "menu",
            "devices": ["/dev/input/by-id/absent"],
            "host": "10.77.0.1",
            "port": 9759,
        },
    },
    "full-computer-input": {
        "node": {"role": "consumer", "kind": "usb"},
        "driver": {"type": "input", "output": "gadget", "controller": "absent.0"},
    },
    "full-receiver": {
        "node": {"role": "consumer", "kind": "hdmi"},
        "driver": {"type": "jap", "host": "10.78.0.9", "hdmi_input": 2, "select_before_off": True},
    },
}
MAIL = {
    "port": 465,
    "tls": "implicit",
    "user": mail_server.USER,
    "from": mail_server.USER,
    "to": ["owner@bar.example", "av@installer.example"],
}
SSH_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGEga2V5IGZvciB0ZXN0cyBvbmx5LCBub2JvZHkncyEh"


def start_office(hotel):
    office = hotel.office
    office.run("keygen")
    (office.root / "var/lib/adverts").mkdir()
    (office.root / "var/lib/adverts/offer.png").touch()
    for line in ADDED:
        office.run(f"add {line} --no-service")
    for node, config in HANDWRITTEN.items():
        office.write(f"{node}.json", config)
        office.run(f"agent --config /etc/yoke/{node}.json --commission")
    for number, node in enumerate((*AGENTS, "news", "gone")):
        media = {"media": {"group": f"239.10.0.{number}", "port": 5004}} if node in ("sat", "news") else {}
        office.write(
            f"{node}.json",
            {
                "node": {
                    "role": "producer" if media else "consumer",
                    "kind": "usb" if node == "seat" else "hdmi",
                    "name": node.title(),
                },
                "driver": {"type": "null"},
                **media,
            },
        )
    office.write("control.json", {"alerts": {"after_s": 5}})
    office.write("mail.password", f"{mail_server.PASSWORD}\n".encode())
    office.write(
        "control.json.alerts",
        {
            "alerts": {
                "webhook": hotel.webhook_url,
                "format": "slack",
                "wait_for_screen": True,
                "mail": MAIL
                | {
                    "host": "mail.example",
                    "ca_file": "/etc/yoke/mail.crt",
                    "password_file": "/etc/yoke/mail.password",
                    "timeout_s": 120,
                },
            }
        },
    )
    office.start_control()
    office.start_agents(*AGENTS, "news", "gone")
    admin = office.client(token=office.run("account boss --role admin --token --json").json()[0]["token"])
    office.host.run(["sh", "-c", f"echo {PASSWORD} | {shlex.quote(str(agent.YOKE))} account boss --password"])
    wait_look(admin, "ok", *AGENTS, "news", "gone")
    admin.call("PUT", "/site", {"time_zone": ZONE})
    return admin


def upload(admin, owner, name, data):
    file = admin.call("POST", f"{owner}/uploads", {"name": name, "bytes": len(data), "stamp": "1"})["id"]
    admin.call("PUT", f"{owner}/uploads/{file}?offset=0", data)
    return file


def add_files(admin, source):
    order = [upload(admin, source, "Film.mp4", FILM)]
    admin.call("PUT", f"{source}/files/{order[0]}", POSTERS["red"])
    for colour, times in reversed(POSTERS.items()):
        order.insert(0, upload(admin, source, f"Café {colour}.png", image(colour)))
        listing = admin.call("PUT", f"{source}/files/{order[0]}", times)
    admin.call("PUT", f"{source}/files", {"revision": listing["revision"], "order": order})
    part = admin.call("POST", f"{source}/uploads", UNFINISHED)["id"]
    admin.call("PUT", f"{source}/uploads/{part}?offset=0", FILM[:100])


def set_up_bar(hotel, admin, box):
    """Returns the IDs of its sources by name."""
    path = f"/boxes/{box.id}"
    admin.call("POST", "/boxes", {"code": box.code, "name": "Bar TV", "room": "Bar", "address": box.host.address})
    nodes = {body.get("name"): admin.call("POST", f"{path}/nodes", body)["node"] for body in SOURCES}
    projector.Projector(box.host, projector.Model(password=projector.PASSWORD))
    admin.call("PUT", f"{path}/nodes/{box.id}", POWER)
    admin.call(
        "POST",
        f"{path}/import",
        {"appliances": admin.call("POST", f"{path}/scan", {"range": "10.78.0.0/30"})["appliances"]},
    )
    add_files(admin, f"/sources/{nodes['Menu']}")
    admin.call("POST", "/switch", {"screens": [box.id], "source": nodes["Menu"], "partial": True, **PATIENT})
    case.exits(box.yoke("add", "source", "lectern", "--from", "desktop", "--display", ":7"), 0, "yoke add")
    wait_for(
        "the server knows the box of a node that was added in a shell",
        lambda: any(one["id"] == "lectern" and one.get("box") for one in admin.call("GET", "/state")["sources"]),
    )
    kept = box.media / "box-00000000-00000000"  # as a moved disk leaves it
    kept.mkdir()
    shutil.copy(box.media / nodes["Menu"] / ".source", kept)
    hotel.office.run("remove gone")
    return nodes


def interrupt_adoption(hotel, admin, box):
    """The box finishes, but the server does not learn it."""

    def kill_server(line):
        if line.startswith("enable --now yoke-agent@"):
            hotel.office.control.kill()

    box.systemd.before_command = kill_server
    with concurrent.futures.ThreadPoolExecutor() as pool:
        pool.submit(admin.call, "POST", "/boxes", {"code": CODE, "name": "Patio TV", "address": box.host.address})
    wait_for("the box is adopted", lambda: box.state()["stage"] == "adopted")
    hotel.office.start_control()


def add_records(admin, menu):
    now = datetime.datetime.now(zoneinfo.ZoneInfo(ZONE))
    later, day = now + datetime.timedelta(hours=6), [f"{now + datetime.timedelta(days=days):%F}" for days in range(9)]
    for path, body in {
        "/walls/Main": {"layout": "1x2", "screens": ["left", "right"]},
        "/rooms/Hall": {"screens": ["left", "right"]},
        "/screens/seat": {"belongs": "sat"},
        "/sources/sat": {"name": "Satellite"},
        "/accounts/chef": {"role": "staff", "rooms": ["Hall"], "content": [menu]},
        "/salvos/match": {"lines": [{"screen": "Main", "source": "sat"}], "by_room": True},
        "/salvos/last": {
            "lines": [
                {
                    "screen": "left",
                    "set": {"captions": True, "message": {"text": "Last orders", "style": "full", "for": 600}},
                },
                {"screen": "right", "set": {"message": {"text": "Kitchen closed", "until": "23:00"}}},
            ]
        },
        "/schedules/daily": {
            "salvo": "match",
            "days": ["mon", "tue", "wed", "thu", "fri", "sat", "sun"],
            "times": [f"{later:%H:%M}"],
            "except": [day[5], f"{day[7]}..{day[8]}"],
        },
        "/schedules/night": {
            "salvo": "last",
            "days": ["fri"],
            "times": ["01:00"],
            "night_until": "06:00",
            "enabled": False,
        },
        f"/exceptions/{day[3]}": {
            "name": "Party",
            "changes": [{"schedule": "daily", "times": ["17:00"]}, {"salvo": "last", "times": ["26:00"]}],
        },
    }.items():
        admin.call("PUT", path, body)
    admin.call("POST", "/schedules/daily/delay", {"minutes": 45})
    admin.call("POST", "/switch", {"screens": ["Main"], "source": "sat", **PATIENT})
    admin.call(
        "POST",
        "/switch",
        {"screens": ["left"], "set": {"captions": True, "message": {"text": "Quiz at nine", "for": 7200}}, **PATIENT},
    )
    admin.call("POST", "/key-rotation", {})
    wait_for(
        "the rotation is refused", lambda: admin.call("GET", "/state")["boxes"]["key_rotation"]["state"] == "failed"
    )


def add_outage(hotel, admin):
    """Nothing listens for the alert, so its messages stay queued. No further alert opens within an hour."""

    def outages():
        return admin.call("GET", "/log?source=news&problems=true")["rows"]

    office = hotel.office
    admin.call("PUT", "/alerts/webhook", {"url": hotel.webhook_url, "format": "json", "text_only": True})
    admin.call("PUT", "/alerts/mail", MAIL | {"host": "mail.example", "password": mail_server.PASSWORD})
    office.agents["news"].stop()
    wait_for("the outage is logged", outages)
    wait_for(
        "its alert",
        lambda: any(node["id"] == "news" for one in admin.call("GET", "/alerts")["alerts"] for node in one["nodes"]),
    )
    admin.call("PUT", "/silences/news", {"minutes": 240, "reason": "new decoder ordered"})
    office.stop_control()
    office.write("control.json", {"alerts": {"after_s": 3600}})
    office.start_control()


def pack_update(lab, features=""):
    for part in updates.PARTS:
        (lab.dir / part).write_text(f"This is the part {part}.\n")
    return updates.pack(lab.dir, signing_key(lab), NEW, features)


def leave_bar_busy(hotel, admin, box, host):
    """It accepts a second site key, has installed an update, and loses power while it adds a source."""
    arguments = {"round": "accept", "fingerprint": fingerprint(site_key(box)), "key": NEXT_KEY.decode()}
    case.true(
        "result" in ask_box(hotel.office.host, box, {"request": "key", "arguments": arguments}, key=box.state()["key"]),
        "the second key",
    )
    admin.call(
        "POST",
        f"/boxes/{box.id}/update",
        {"file": upload(admin, f"/boxes/{box.id}", "yoke.update", pack_update(hotel.lab))},
    )
    host.install()

    def cut_power(line):
        if not line.startswith("enable"):
            return None
        box.cut_power()
        return "power cut"

    box.systemd.before_command = cut_power
    admin.request("POST", f"/api/v1/boxes/{box.id}/nodes", {"type": "test", "name": "Unfinished"})


def write_hotel(lab, release):
    target = release / "hotel"
    if target.exists():
        return
    hotel = Hotel(lab)
    bar, patio = hotel.box("bar"), hotel.box("patio")
    host = add_image(bar)
    patio.settings_file.write_text(f"code = {CODE}\n")
    admin = start_office(hotel)
    add_outage(hotel, admin)
    interrupt_adoption(hotel, admin, patio.boot())
    hotel.office.agents["gone"].stop()
    nodes = set_up_bar(hotel, admin, bar.boot())
    add_records(admin, nodes["Menu"])
    hotel.office.start_agents("full-receiver")
    known = hotel.office.state / "remote-devices"
    wait_for(
        "the office lists the box's appliances", lambda: known.exists() and hotel.appliances[1].mac in known.read_text()
    )
    leave_bar_busy(hotel, admin, bar, host)
    hotel.office.stop_control()
    patio.cut_power()
    case.leave_orderly(lab)
    case.equal(RECORD_TYPES - record_types(hotel.office), set(), "missing record types")
    shutil.copytree(hotel.office.root, target / "office", ignore=shutil.ignore_patterns("*.lock", "*.backup-*"))
    for box in (bar, patio):
        save_box(box, target / box.host.name)
    (target / "yoke.update").write_bytes(pack_update(lab))
    context = {"time": int(time.time()), "token": admin.token, "menu": nodes["Menu"]}
    (target / "context.json").write_text(json.dumps(context, indent=1) + "\n")


def start_site(host, box, code=None, **members):
    """Posts the form of the box's setup page. Returns the reply, which is empty if the page is closed."""
    form = {"code": code or box.code, "time": int(time.time()), **members}
    response = TlsClient(host, box.host.address, SETUP_PORT).request("POST", "/start", form)
    return {} if response.status == 307 else json.load(response)


def write_settings_files(admin, target):
    """The image's sample with every line in use, and the web UI's file, as editors save them."""
    sample = (
        (ROOT / "image/yoke.txt").read_text().replace("XXXX-XXXX-XXXX", CODE).replace("ssh-ed25519 AAAA...", SSH_KEY)
    )
    update_key = command(["openssl", "pkey", "-in", signing_key(admin.host.lab), "-pubout"]).splitlines()[1]
    sample = sample.replace("MCowBQYDK2VwAyEA...", update_key)
    sample = "".join(f"{line.removeprefix('# ') if ' = ' in line else line}\r\n" for line in sample.splitlines())
    offered = admin.call("POST", "/box-file", {})["text"]
    for name, content in {
        "efi/yoke.txt": sample.encode(),
        "efi/yoke.txt.txt": f'{offered}DNS = "10.0.9.1 10.0.9.2"\r\n'.encode("utf-16"),
        "firmware/yoke.txt": "; Café\ncode = 9zq2m9xd4tfo\nAddress=10.0.9.6/16\n".encode("cp1252"),
        "yoke.txt": offered.encode("utf-8-sig"),
    }.items():
        (target / name).parent.mkdir(parents=True, exist_ok=True)
        (target / name).write_bytes(content)


def write_new_boxes(lab, release):
    """Three boxes before their adoption: one waits, one lacks the confirmation, and one has started a site."""
    target = release / "new-boxes"
    if target.exists():
        return
    office = Installation(lab)
    boxes = {name: BoxHost(lab, name).boot() for name in ("waiting", "adopting", "first")}
    office.run("keygen")
    office.start_control()
    write_settings_files(
        office.client(token=office.run("account boss --role admin --token --json").json()[0]["token"]), target / "boot"
    )
    office.stop_control()
    box = boxes["adopting"]
    case.equal(
        ask_box(
            office.host,
            box,
            {
                "request": "adopt",
                "box": box.id,
                "token": office.run("invite").out.strip(),
                "name": "Café TV",
                "key": BOX_KEY,
                "time": int(time.time()),
            },
            code=box.code,
        ),
        {},
        "the reply",
    )
    case.true("link" in start_site(office.host, boxes["first"]), "the site has started")
    for name, box in boxes.items():
        box.cut_power()
        save_box(box, target / name)
