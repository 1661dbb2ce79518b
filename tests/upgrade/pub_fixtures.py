"""Has the programs under test write the files of the pub."""

import contextlib
import json
import shutil
import sqlite3
import time

import case
import history
import usb_sound
from backup_file import BackupFile
from box_host import CARD
from fake_encoder import FINGERPRINT
from fake_systemd import CONTROL_UNIT
from file_source import image
from fixtures import DATABASE
from hotel import CODE, save_box
from hotel_fixtures import pack_update, start_site, upload
from installation import PASSWORD, PATIENT
from lab import wait_for
from pub import CERTIFICATES, HOSTS, RESCUE_CODE, ZONE, Pub, boxes_of, replace_box
from venue import WEBHOOK_PORT, devices_of
from webclient import CONTROL_PORT

RECORD_TYPES = {"continued", "heirs", "recovery", "recovery_copy", "recovery_drafts", "rescues"}
PAGE = {
    "url": "https://127.0.0.1/board",
    "token": "t0ken",
    "seconds": 60,
    "zoom": 150,
    "allow": "10.0.5.9:8086",
    "time_zone": "Europe/London",
}
ANTENNA = {"url": "http://127.0.0.1:5004/auto/v{channel}", "first_channel": "5.1"}
SOURCES = {
    "Menu": {"type": "files", "seconds": 8},
    "Board": {"type": "page", **PAGE},
    "Antenna": {"type": "stream", **ANTENNA},
    "Door": {
        "type": "stream",
        "url": "rtsp://127.0.0.1:8554/door",
        "user": "guard",
        "password": "secret",
        "encrypt": True,
    },
}
# From 0.5.0.
TRUSTED_PAGE = {"url": "https://127.0.0.1:8443/rota", "certificate": FINGERPRINT, "language": "nl-BE"}
IPTV = {"url": "rtp://10.0.7.9@232.1.1.5:1234", "program": 2, "language": "deu"}
CARD_FORM = {"device": CARD, "size": "auto", "frame_rate": 50}
# From 0.6.0.
PAGE_AS_IS = {"url": "https://127.0.0.1:8443/visitors", "certificate": FINGERPRINT, "show_as_is": True}
# From 0.8.0. The server calls no loopback address, so this is a lab's second host.
HEARTBEAT_URL = f"http://10.77.0.2:{WEBHOOK_PORT}/api/push/s3cr3t?status=up&msg=The%20Anchor"
APPLIANCES = {
    "Sky": {"audio_channel": 7, "tuner": "directv:127.0.0.1"},
    "Pool": {
        "mode": "unified",
        "video_wall": True,
        "analog_volume": True,
        "power": "samsung",
        "power_host": "127.0.0.1",
        "power_input": "hdmi2",
        "power_id": 0,
    },
}
# On a Monday at 08:00, only the last is due. In UTC, the white one would be.
POSTERS = {
    "red": {"days": ["sat", "sun"]},
    "yellow": {"first_day": "2099-01-01"},
    "white": {"hours": "11:00-15:00"},
    "blue": {
        "first_day": "2020-02-29",
        "last_day": "2099-01-01",
        "days": ["mon"],
        "hours": "07:00-11:00",
        "seconds": 600,
    },
}
FAVOURITES = [{"channel": "206", "name": "Fußball"}, {"channel": "5.1"}]


def stored_records(box):
    with contextlib.closing(
        sqlite3.connect(f"file:{box.etc.parents[1] / DATABASE}?mode=ro", uri=True, timeout=60)
    ) as database:
        return {(kind, key): value for kind, key, value in database.execute("SELECT kind, key, value FROM records")}


def start_pub(pub, office, bar):
    link = start_site(pub.laptop, office)["link"]
    pub.sign_in(office, token=link.partition("#token=")[2]).call("PUT", "/accounts/admin", {"password": PASSWORD})
    admin = pub.sign_in(office)
    for box in (office, bar):
        admin.call(
            "POST",
            "/boxes",
            {"code": box.code, "name": f"{box.host.name.title()} TV", "room": "Bar", "address": box.host.address},
        )
    admin.call("PUT", "/site", {"name": "The Anchor", "time_zone": ZONE, "wait_for_screen": True})
    return admin


def add_nodes(admin, box):
    """Returns their IDs by name."""
    path = f"/boxes/{box.id}"
    admin.call("DELETE", f"{path}/nodes/{box.id}-test")  # each video source takes seconds to restore
    nodes = {
        name: admin.call("POST", f"{path}/nodes", {"name": name, **body})["node"] for name, body in SOURCES.items()
    }
    found = admin.call("POST", f"{path}/scan", {"range": "10.78.0.0/30"})["appliances"]
    for name, node in zip(
        APPLIANCES, admin.call("POST", f"{path}/import", {"appliances": found})["imported"], strict=True
    ):
        nodes[name] = admin.call("PUT", f"{path}/nodes/{node['id']}", APPLIANCES[name])["node"]
    menu = f"/sources/{nodes['Menu']}"
    for colour, times in POSTERS.items():
        admin.call("PUT", f"{menu}/files/{upload(admin, menu, f'{colour}.png', image(colour))}", times)
    wait_for(
        "the last export", lambda: POSTERS["blue"]["hours"] in stored_records(box).get(("box_nodes", nodes["Menu"]), "")
    )
    return nodes


def add_later_nodes(admin, box):
    """What 0.5.0 added. Returns the browser screen's ID and link."""
    path = f"/boxes/{box.id}/nodes"
    admin.call("POST", path, {"type": "page", "name": "Rota", **TRUSTED_PAGE})
    admin.call("POST", path, {"type": "stream", "name": "IPTV", **IPTV})
    admin.call("POST", path, {"type": "capture", "name": "Card", **CARD_FORM})
    added = admin.call("POST", path, {"type": "browser_screen", "name": "Patio"})
    wait_for("its export", lambda: "link_sha256" in stored_records(box).get(("box_nodes", added["node"]), ""))
    return {"browser screen": added["node"], "link": added["link"]}


def use_later_settings(admin, box, nodes):
    """What 0.6.0 added. The green poster would play first."""
    path, menu = f"/boxes/{box.id}/nodes", f"/sources/{nodes['Menu']}"
    page = admin.call("POST", path, {"type": "page", "name": "Visitors", **PAGE_AS_IS, "url": "https://127.0.0.2/"})[
        "node"
    ]
    case.exits(
        box.yoke("change", page, "--from", f"page:{PAGE_AS_IS['url']}"),
        0,
        "the change that makes its certificate the former one",
    )
    admin.call("POST", path, {"type": "laptop", "name": "Laptop"})
    card = next(node["id"] for node in admin.call("GET", f"/boxes/{box.id}")["nodes"] if node["type"] == "capture")
    admin.call("PUT", f"{path}/{card}", {"sound_input": "auto"})
    admin.call("PUT", f"{path}/{box.id}", {"no_tv": True})
    admin.call("PUT", f"{menu}/files/{upload(admin, menu, 'green.png', image('green'))}", {"paused": True})
    listing = admin.call("GET", f"{menu}/files")
    admin.call(
        "PUT",
        f"{menu}/files",
        {
            "revision": listing["revision"],
            "order": [file["id"] for file in sorted(listing["files"], key=lambda file: not file["paused"])],
        },
    )
    wait_for(
        "the last export",
        lambda: "red.png" in stored_records(box)["box_nodes", nodes["Menu"]].partition("green.png")[2],
    )


def use_low_delay_and_rooms(admin, box):
    """What 0.7.0 added. The Laptop source gets its room as the web UI's form gives it."""
    nodes = {node["name"]: node["id"] for node in admin.call("GET", f"/boxes/{box.id}")["nodes"]}
    admin.call("PUT", f"/boxes/{box.id}/nodes/{nodes['Card']}", {"low_delay": True})
    admin.call("PUT", "/devices", {"devices": [{"id": nodes["Laptop"], "role": "source", "room": "Bar"}]})
    wait_for("the card's export", lambda: "low_delay" in stored_records(box)["box_nodes", nodes["Card"]])


def make_plain(admin, box, source):
    """What 0.10.0 added. Only `encryption` tells this export from an earlier one without a choice."""
    admin.call("PUT", f"/boxes/{box.id}/nodes/{source}", {"encrypt": False})
    wait_for("its export", lambda: '"encryption":"none"' in stored_records(box)["box_nodes", source])


def add_records(admin, screen, nodes):
    sky = nodes["Sky"]
    wait_for("the tuner", lambda: devices_of(admin)[sky].get("tuned"))
    admin.call("PUT", f"/sources/{sky}", {"favourites": FAVOURITES})
    admin.call(
        "PUT",
        "/salvos/Match",
        {
            "lines": [{"screen": nodes["Pool"], "source": sky}, {"screen": screen, "set": {"mode": "1920x1080@50"}}],
            "channels": {sky: "206"},
        },
    )
    admin.call("POST", "/salvos/Match/run", {"partial": True, **PATIENT})


def draft_code(admin):
    return admin.call("POST", "/recovery-code", {"password": PASSWORD})["code"]


def make_code(admin):
    code = draft_code(admin)
    admin.call("PUT", "/recovery-code", {"code": code})
    return code


def wait_copies(admin):
    wait_for("both boxes hold the newest copy", lambda: boxes_of(admin)["recovery"]["is_current"])


def download_archive(admin):
    path = admin.call("POST", "/archive", {"password": PASSWORD})["path"]
    archive = admin.request("GET", f"/api/v1{path}").read()
    wait_for("the download's end", lambda: admin.call("GET", f"{path}/progress")["state"] == "sent")
    return archive


def download_backup(admin):
    return BackupFile(download_archive(admin)).database(PASSWORD)


def repair_database(pub, admin, office):
    """From 0.5.0, the first box repairs it from its sealed copy and an automatic backup. Returns a new session."""
    make_code(admin)
    wait_copies(admin)
    (office.host.root / f"{DATABASE}.backup-1").write_bytes(download_backup(admin))
    office.cut_power()
    (office.host.root / DATABASE).write_bytes(b"damaged")
    office.boot()
    wait_for("the repair", lambda: office.systemd.unit(CONTROL_UNIT).starts > 2 and office.listens(CONTROL_PORT))
    return pub.sign_in(office)


def save_first_box(box, target):
    box.systemd.unit(CONTROL_UNIT).stop()
    box.cut_power()
    save_box(box, target)
    shutil.copy(box.host.root / DATABASE, target / DATABASE)


def boot_with_code(box, code):
    box.cut_power()
    box.settings_file.write_text(f"code = {code}\n")
    box.boot()
    wait_for("the box has erased the code", lambda: code not in box.settings_file.read_text())


def continue_on_spare(pub, backup):
    """The owner replaces all keys while the bar is off, and uses a new recovery code. Returns that session, and
    the draft of a further code."""
    office, bar, spare = pub.boxes.values()
    case.equal(pub.restore_backup(spare.boot(), backup).get("error"), None, "the restore's error")
    admin = pub.sign_in(spare)
    replace_box(admin, office.id, spare)
    bar.cut_power()
    admin.call("POST", "/key-rotation", {"lost": True})
    wait_for("the rotation stops at the bar", lambda: boxes_of(admin)["key_rotation"]["state"] == "failed")
    code, draft = make_code(admin), draft_code(admin)
    cookie = pub.sign_in(spare, recovery_code=code).cookie
    boot_with_code(spare, RESCUE_CODE)
    return {"rescued session": cookie, "draft": draft}


def move_disk(box):
    """Returns the folder with the streams and pages that it keeps."""
    box.state_file.write_text(json.dumps(box.state() | {"mac": "copy"}))
    box.boot().cut_power()
    return box.state_file.with_name("kept")


def write_pub(lab, release):
    if (release / "pub").exists():
        return
    pub, target = Pub(lab, *HOSTS), lab.dir / "pub"
    office, bar, spare = pub.boxes.values()
    office.settings_file.write_text(f"code = {CODE}\n")
    has_later_features = release in history.recorded("0.5.0")
    office.isolate_devices()
    office.plug_in_card()
    usb_sound.plug_in(office.host, 2, 1)
    admin = start_pub(pub, office.boot(), bar.boot())
    if has_later_features:
        admin = repair_database(pub, admin, office)
    nodes = add_nodes(admin, office)
    context = add_later_nodes(admin, office) if has_later_features else {}
    if release in history.recorded("0.6.0"):
        use_later_settings(admin, office, nodes)
    if release in history.recorded("0.7.0"):
        use_low_delay_and_rooms(admin, office)
    if release in history.recorded("0.8.0"):
        admin.call("PUT", "/alerts/heartbeat", {"url": HEARTBEAT_URL})
    if release in history.recorded("0.10.0"):
        make_plain(admin, office, nodes["Antenna"])
    add_records(admin, bar.id, nodes)
    context |= {
        "office": office.id,
        "nodes": nodes,
        "token": admin.call("PUT", "/accounts/boss", {"role": "admin", "token": True})["token"],
        "recovery code": make_code(admin),
    }
    wait_copies(admin)
    backup = download_backup(admin)
    office.settings_file.write_text(f"code = {CODE}\n")  # the box has erased it
    save_first_box(office, target / "office")
    if release in history.recorded("0.7.0"):
        shutil.copytree(office.host.root / CERTIFICATES, target / "office" / CERTIFICATES, dirs_exist_ok=True)
    save_box(bar, target / "bar")

    context |= continue_on_spare(pub, backup) | {"time": int(time.time())}
    save_first_box(spare, target / "spare")
    case.equal(RECORD_TYPES - {kind for kind, _ in stored_records(spare)}, set(), "missing record types")
    shutil.copytree(move_disk(office), target / "spare/var/lib/yoke-box/kept")
    (target / "backup.db").write_bytes(backup)
    (target / "yoke.update").write_bytes(pack_update(lab, "yoke-web"))
    (target / "context.json").write_text(json.dumps(context, indent=1) + "\n")
    shutil.copytree(target, release / "pub")
