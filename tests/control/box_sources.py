"""A real box's sources, screen settings and appliances, through the web API."""

import base64
import json
import re
import urllib.parse
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import agent
import api
import fake_encoder
from appliance_rack import Rack
from avahi import start_bus
from box_host import CARD, FAKE_ENCODER, BoxHost
from case import early, equal, exits, true
from control import Control
from fake_systemd import FOLDER_UNIT
from lab import DEADLINE_S, Lab, wait_for
from projector import Model, Projector

Json = dict[str, Any]
CAMERA = "rtsp://127.0.0.1:8554"
RECORDER = '#!/bin/sh\necho "${0##*/} $*" >>/run/commands.log\n'
# Prints the output of the units that its arguments name, or of all.
JOURNALCTL = """#!/bin/sh
unit=$(echo "$*" | grep -o 'yoke-agent@[a-z0-9-]*' | head -n 1)
cat {logs}/box-"$unit"*.log
echo "a command of the user printed rtsp://me:Planted0@camera/"
"""


def plug_in_hardware(box: BoxHost) -> None:
    """A capture card and two USB devices, in the box's own mount namespace."""
    box.isolate_devices()
    box.plug_in_card()
    for port in (1, 2):
        folder = box.host.root / f"sys/bus/usb/devices/1-{port}"
        folder.mkdir(parents=True)
        for name, text in (("devnum", port), ("idVendor", "046d"), ("idProduct", "c31c"), ("product", "Keys")):
            (folder / name).write_text(f"{text}\n")


class Admin:
    """An admin of a site with one adopted box. `answers` has every response."""

    def __init__(self, lab: Lab, prepare: Callable[[BoxHost], None] = lambda _: None) -> None:
        self.control = Control(lab.host("office"), http={})
        start_bus(self.control.host)
        self.control.start()
        self.box = BoxHost(lab, encoder=FAKE_ENCODER)
        for name, text in (
            ("journalctl", JOURNALCTL.format(logs=lab.dir)),
            ("systemd-run", RECORDER),
            ("modprobe", RECORDER),
        ):
            (self.box.host.root / "run/bin" / name).write_text(text)
            (self.box.host.root / "run/bin" / name).chmod(0o755)
        prepare(self.box)
        self.code = self.box.boot().code
        self.token = api.token(self.control)
        self.answers: list[Json] = []
        self.adopt("Bar TV")

    def adopt(self, name: str) -> None:
        self.control.call("POST", "/boxes", {"code": self.box.code, "name": name, "address": self.box.host.address})

    def call(self, method: str, path: str, body: Json | None = None, status: int | None = 200) -> Json:
        answer = api.Client(self.control.host, self.token).call(method, f"/boxes/{self.box.id}{path}", body, status)
        self.answers.append(answer)
        return answer

    def refuse(self, method: str, path: str, body: Json | None, reason: str, field: str | None = None) -> str:
        error = self.call(method, path, body, None)
        equal((error.get("reason"), error.get("field")), (reason, field), f"{method} {path} {body}: {error}")
        true(
            not re.search(r'run "| --\w|/(etc|var|dev)/', error["text"]),
            f"an error that needs a shell: {error['text']}",
        )
        return error["text"]

    def add(self, name: str, kind: str, **settings: object) -> str:
        return self.call("POST", "/nodes", {"name": name, "type": kind, **settings})["node"]

    def change(self, node: str, **settings: object) -> Json:
        return next(view for view in self.call("PUT", f"/nodes/{node}", settings)["nodes"] if view["id"] == node)

    def nodes(self) -> dict[str, Json]:
        return {node["id"]: node for node in self.call("GET", "")["nodes"]}

    def driver(self, node: str) -> Json:
        return json.loads((self.box.etc / f"{node}.json").read_text())["driver"]

    def files(self) -> list[str]:
        box = self.box
        return sorted(
            str(path)
            for path in (
                *box.etc.rglob("*"),
                *box.media.rglob("*"),
                *box.box.state.glob("*.json"),
                *box.etc.parent.glob("systemd/**/*"),
            )
        )

    def cut_power_at(self, command: str, method: str, path: str, body: Json | None = None) -> None:
        def cut(line: str) -> str | None:
            if not line.startswith(command):
                return None
            self.box.cut_power()
            return "power cut"

        self.box.systemd.before_command = cut
        self.refuse(method, path, body, "interrupted")
        self.box.systemd.before_command = lambda _: None
        self.box.boot()


def refuse_bad_arguments(admin: Admin) -> None:
    before, screen = admin.files(), f"/nodes/{admin.box.id}"
    for kind, field, values in (
        ("test", "name", (None, " ", "a\nb", "x" * 65, 7)),
        ("test", "type", ("desktop", "screen", "manual", None)),
        ("test", "size", ("huge", "641x360")),
        ("test", "url", (CAMERA,)),
        ("test", "encrypt", ("yes",)),
        ("usb", "encrypt", (False,)),
        (
            "stream",
            "url",
            (None, "file:/etc/yoke/site.psk", "/usr/share", "test", "--help", "rtsp://a:99999", CAMERA + "/x" * 1024),
        ),
        ("files", "seconds", (0, "8")),
        ("files", "kept", (admin.box.id,)),
        ("capture", "device", (None, "null", "../etc/passwd")),
        ("capture", "sound_input", ("file:x",)),
        ("desk", "computers", (None, [], [1], ["a,b"], ["a", "a"])),
        ("stream", "seconds", (5,)),
        ("computer", "picture", ("gone", "--help", admin.box.id)),
        ("computer", "device", (None,)),
        ("usb", "devices", ([], ["1-9"], [1], ["1-1,1-2"])),
    ):
        for value in values:
            admin.refuse("POST", "/nodes", {"name": "New", "type": kind, field: value}, "invalid", field)
    for body, field in (
        ({"power": "cec:/dev/null"}, "power"),
        ({"power": "cec"}, "power"),
        ({"power": "pjlink"}, "power_host"),
        ({"power": "pjlink", "power_host": "1.2"}, "power_host"),
        ({"sound_output": "file:x"}, "sound_output"),
        ({"power": "pjlink", "power_host": "127.0.0.1", "power_input": "TV"}, "power_input"),
        ({"type": "test"}, "type"),
    ):
        admin.refuse("PUT", screen, body, "invalid", field)
    for member in ("command", "system"):  # only a node's file may name a switcher's program
        admin.call("PUT", screen, {member: "/bin/true"}, 400)
    admin.refuse("POST", "/nodes", {"name": "bar tv", "type": "files"}, "conflict", "name")
    admin.refuse("POST", "/try", {"type": "files"}, "invalid", "type")
    admin.refuse("POST", "/try", {"type": "stream", "url": "file:/etc/passwd"}, "invalid", "url")
    admin.refuse("POST", "/try", {"type": "stream", "url": CAMERA, "password": "x"}, "invalid", "user")
    admin.refuse("POST", "/try", {"node": "../yoke/site"}, "unknown")
    admin.refuse("DELETE", screen, None, "invalid", "node")
    for method, path in (("DELETE", "site"), ("DELETE", "gone"), ("GET", "gone/log")):
        admin.refuse(method, f"/nodes/{path}", None, "unknown")
    for path in ("/report", "/restart"):
        admin.call("POST", path, {"force": True}, 400)
    equal(admin.files(), before, "the box after bad requests")


@early
def test_only_valid_settings_and_listed_devices_are_accepted(lab):
    admin = Admin(lab, plug_in_hardware)
    box = admin.box
    refuse_bad_arguments(admin)
    found = admin.call("GET", "")
    equal(
        ([card["id"] for card in found["capture_devices"]], found["usb_devices"][1]),
        ([CARD], {"id": "1-2", "name": "Keys (port 1-2)"}),
        "the hardware",
    )

    card = admin.add("--dry-run $(true)", "capture", device=CARD, size="640x360")
    equal(
        (admin.nodes()[card]["name"], admin.driver(card)["source"]),
        ("--dry-run $(true)", f"capture:/dev/{CARD}"),
        "the source",
    )
    true(
        "holds the card" in admin.call("POST", "/try", {"node": card, "device": CARD})["cause"], "a try of its own card"
    )
    equal(
        admin.call("POST", "/try", {"type": "capture", "device": CARD}, 409)["field"],
        "device",
        "a try of a card in use",
    )
    (box.host.root / "dev/video0").unlink()
    equal(admin.change(card, device=CARD, size=None)["size"], None, "a change while the card is unplugged")
    equal([admin.change(card, encrypt=value)["encrypt"] for value in (True, False)], [True, False], "encryption")
    keys = admin.add("Keys", "usb", devices=["1-1"])
    equal(
        (admin.change(keys, devices=["1-1", "1-2"])["devices"], admin.driver(keys)["encrypt"]),
        (["1-1", "1-2"], True),
        "USB",
    )
    (box.host.root / "sys/bus/usb/devices/1-1/driver").symlink_to("../usbip-host")
    admin.refuse("POST", "/nodes", {"name": "More keys", "type": "usb", "devices": ["1-1"]}, "invalid", "devices")

    (box.media / "mine").mkdir()
    exits(box.yoke("add", "source", "mine", "--from", "file:/var/lib/yoke-media/mine", "--no-service"), 0, "add")
    mine = admin.nodes()["mine"]
    true(mine["type"] == "manual" and "/" not in json.dumps(mine), mine)
    admin.refuse("PUT", "/nodes/mine", {"seconds": 5}, "invalid", "seconds")
    admin.refuse("POST", "/try", {"node": "mine"}, "invalid", "type")
    admin.call("DELETE", "/nodes/mine")
    true((box.media / "mine").exists() and "mine" not in admin.nodes(), "an administrator's folder stays")
    admin.call("POST", "/restart")
    equal((box.host.root / "run/commands.log").read_text().count("systemctl reboot"), 1, "restarts")


def test_the_server_follows_what_a_shell_adds_and_changes(lab):
    admin = Admin(lab)
    box, menu = admin.box, admin.add("Menu", "files")
    exits(box.yoke("add", "source", "lectern", "--from", "desktop", "--display", ":7", "--encrypt"), 0, "add")
    wait_for("the server knows its box", lambda: admin.control.devices().get("lectern", {}).get("box") == box.id)
    before = admin.driver("lectern"), admin.files()
    equal([admin.change("lectern", encrypt=value)["encrypt"] for value in (False, True)], [False, True], "encryption")
    equal((admin.driver("lectern"), admin.files()), before, "the desktop and its drop-ins")

    exits(box.yoke("change", menu, "--seconds", "3"), 0, "change")
    equal(
        (admin.control.call("GET", f"/sources/{menu}/files")["default_seconds"], admin.nodes()[menu]["seconds"]),
        (3, 3),
        "the duration",
    )
    box.systemd.before_command = lambda line: "out of order" if line.startswith("restart") else None
    exits(box.yoke("change", menu, "--reset", "seconds"), 78, "a change that fails")
    equal(admin.control.call("GET", f"/sources/{menu}/files")["default_seconds"], 3, "the duration after the rollback")
    (box.media / menu / ".source").unlink()
    true(menu in admin.nodes() and not (box.media / menu / ".source").exists(), "listing the nodes writes no label")


@early
def test_a_failed_desk_or_computer_leaves_its_screen_or_source(lab):
    admin = Admin(lab, plug_in_hardware)
    desk = {"type": "desk", "computers": ["pc"]}
    before = admin.files()
    admin.cut_power_at("enable", "POST", "/nodes", desk)
    equal(admin.files(), before, "the box after a power cut")
    port, card = admin.add("Port", "usb_port"), admin.add("PC", "capture", device=CARD)
    for body in (desk, {"type": "computer", "picture": card}):
        admin.call("POST", "/nodes", body)
        admin.refuse("POST", "/nodes", body, "conflict")
        summaries = [row.get("summary") for row in admin.control.call("GET", "/log")["rows"]]
        true(f"could not add a {body['type']} on Bar TV" in summaries, summaries)
    kept = {admin.box.id: "screen", f"{admin.box.id}-input": "desk", port: "usb_port"}
    equal(
        {key: node["type"] for key, node in admin.nodes().items()},
        {**kept, card: "capture", f"{card}-input": "computer"},
        "the nodes",
    )
    wait_for("the server lists them", lambda: len(admin.control.devices()) == len(admin.nodes()))
    admin.call("DELETE", f"/nodes/{card}")
    wait_for("both nodes of the computer are gone", lambda: set(admin.control.devices()) == set(kept))
    admin.box.controller.rmdir()
    true(
        "no USB device port"
        in admin.refuse("POST", "/nodes", {"type": "computer", "name": "PC", "device": CARD}, "failed"),
        "the cause",
    )


def trust_certificate(admin: Admin, node: str) -> None:
    url, before = "rtsps://127.0.0.1/", admin.driver(node)
    certificate = admin.call("POST", "/try", {"node": node, "url": url})["certificate"]
    for body in ({"url": url, "certificate": "/etc/ssl/certs/ca-certificates.crt"}, {"certificate": certificate}):
        admin.refuse("PUT", f"/nodes/{node}", body, "invalid", "certificate")
    admin.change(node, url=url, certificate=certificate)
    true(admin.call("POST", "/try", {"node": node, "user": "me"})["works"], "a try with the stored certificate")
    true(
        not admin.call("POST", "/try", {"node": node, "url": "rtsps://127.0.0.2/"})["works"], "a try of another address"
    )
    admin.change(node, url=before["source"])
    equal(admin.driver(node), before, "the source at its former address")
    for settings, members in (
        ({"user": "me"}, ["former_certificate"]),
        ({"certificate": certificate}, ["certificate"]),
        ({"certificate": None}, []),
        ({"url": "rtsps://127.0.0.3/"}, []),
    ):
        admin.change(node, url=url, certificate=certificate)
        exits(admin.box.yoke("change", node, "--from", "rtsps://127.0.0.2/"), 0, "a move in a shell")
        equal(
            admin.call("POST", "/try", {"node": node, **settings})["works"],
            bool(members),
            f"a try of the moved camera with {settings}",
        )
        admin.change(node, **settings)
        equal(
            [name for name in admin.driver(node) if "certificate" in name],
            members,
            f"the moved camera after {settings}",
        )
    admin.change(node, url=before["source"])


@early
def test_passwords_can_be_corrected_and_appear_nowhere(lab):
    admin = Admin(lab)
    box, password = admin.box, "Planted1 @:/%41"
    settings = {"url": f" {CAMERA}/Planted2?token=Planted3 ", "user": "Planted4", "password": "Planted5wrong"}
    equal(admin.call("POST", "/try", {"type": "stream", **settings})["fault"], "login-refused", "the first try")
    door = admin.add("Door", "stream", **settings)
    admin.change(door, size="640x360")
    admin.box.systemd.before_command = lambda line: "out of order" if line.startswith("restart") else None
    admin.refuse("PUT", f"/nodes/{door}", {"size": "320x180"}, "failed")
    admin.box.systemd.before_command = lambda _: None
    equal(admin.driver(door)["size"], "640x360", "a source that does not work is saved, unless its restart fails")
    tried = admin.call("POST", "/try", {"node": door, "password": password})
    equal(base64.b64decode(tried["picture"]), fake_encoder.JPEG, "the picture")
    view = admin.change(door, password=password)
    equal(
        (view["host"], view["has_login"], admin.driver(door)["source"]),
        (
            CAMERA,
            True,
            f"rtsp://Planted4:{urllib.parse.quote(password, safe='')}@127.0.0.1:8554/Planted2?token=Planted3",
        ),
        "the camera",
    )
    for url in ("rtps://me:Planted6@127.0.0.1/", "rtsp://me:Planted6", "rtmp://0.0.0.0/Planted6", "Planted6"):
        admin.refuse("PUT", f"/nodes/{door}", {"url": url}, "invalid", "url")
    trust_certificate(admin, door)

    Projector(box.host, Model(password="Planted7"))
    power = {"power": "pjlink", "power_host": "127.0.0.1"}
    true(
        "password"
        in admin.refuse("PUT", f"/nodes/{box.id}", {**power, "power_password": "Planted8"}, "invalid", "power"),
        "the cause",
    )
    admin.change(box.id, **power, power_password="Planted7")
    view = admin.change(box.id, power_input="31", sound_output="auto")
    equal((view["power_input"], view["has_power_password"]), ("31", True), "the screen")

    admin.control.call("PUT", "/accounts/boss", {"password": "Planted9 horse battery"})
    true(any("started" in line for line in admin.call("GET", f"/nodes/{door}/log")["lines"]), "the source's log")
    true(door in admin.call("POST", "/report")["text"], "the report has the source")
    texts = {path.name: path.read_text() for path in lab.dir.glob("*.log")}
    texts["responses"] = json.dumps(
        [admin.answers, *(admin.control.call("GET", path) for path in ("/state", "/log", "/accounts"))]
    )
    for secret in (
        "Planted",
        agent.KEY.decode(),
        box.state()["key"],
        admin.token,
        admin.code,
        admin.code.replace("-", ""),
    ):
        equal([name for name, text in texts.items() if secret in text], [], f"places with {secret}")
    equal(
        (admin.change(box.id, power="none")["power"], list(box.etc.glob("*.pjlink"))),
        ("none", []),
        "no display control",
    )


def race_two_admins(admin: Admin, node: str) -> None:
    """Reading goes on during a change, and a second change waits and then finds its revision stale."""
    revision = admin.nodes()[node]["revision"]
    with ThreadPoolExecutor() as pool, admin.box.systemd.held() as has_begun:
        first = pool.submit(admin.change, node, revision=revision, seconds=5)
        true(has_begun.wait(DEADLINE_S), "the first change begins")
        true(node in admin.nodes(), "the nodes during a change")
        second = pool.submit(admin.refuse, "PUT", f"/nodes/{node}", {"revision": revision, "seconds": 6}, "conflict")
    true("somebody else" in second.result(), "the second admin's error")
    equal((first.result()["seconds"], admin.driver(node)["seconds"]), (5, 5), "the first admin's change")


def import_rack(admin: Admin, rack: Rack) -> Json:
    """Returns the scan's row of the appliance that stays."""
    rack.encoder(channel=1, name="Sky")
    rack.decoder(channel=1, name="Patio")
    for text in ("-h", "10.78.0.0/8", 5):
        admin.refuse("POST", "/scan", {"range": text}, "invalid", "range")
    equal(admin.call("POST", "/scan", {"range": "10.78.1.0/30"})["appliances"], [], "an empty range")
    sky, patio = admin.call("POST", "/scan", {"range": "10.78.0.0/29"})["appliances"]
    before = admin.files()
    admin.refuse("POST", "/import", {"appliances": []}, "invalid", "appliances")
    for row in (7, {**patio, "name": "a\nb"}, {"host": "10.78.0.5"}, {**patio, "name": "Sky"}):
        text = admin.refuse("POST", "/import", {"appliances": [sky, row]}, "invalid", "appliances.1")
    true(text.endswith("; choose another name"), text)
    swapped = [{**sky, "mac": patio["mac"]}, {**patio, "mac": sky["mac"]}]
    true(
        "scan again" in admin.refuse("POST", "/import", {"appliances": swapped}, "invalid", "appliances.0"),
        "an outdated scan",
    )
    rows = {"appliances": [sky, {**patio, "name": '=Patio, 55"; left'}]}
    admin.cut_power_at("enable", "POST", "/import", rows)
    equal(admin.files(), before, "the box after failed imports")
    source, screen = admin.call("POST", "/import", rows)["imported"]
    equal((source["role"], screen["role"], screen["name"]), ("source", "screen", '=Patio, 55"; left'), "the appliances")
    true(admin.driver(f"appliances/{source['id']}")["preview"], "the transmitter's preview")
    wait_for("the route is adopted", lambda: admin.control.devices().get(screen["id"], {}).get("shows") == source["id"])
    source, screen = (
        admin.change(source["id"], audio_channel=5),
        admin.change(screen["id"], mode="unified", video_wall=True, analog_volume=True),
    )
    again = admin.call("POST", "/scan", {"range": "10.78.0.0/29"})["appliances"]
    equal(
        admin.call("POST", "/import", {"appliances": again})["imported"],
        [source, screen],
        "a repeated import, which keeps the form's settings",
    )
    true(screen not in admin.call("DELETE", f"/nodes/{screen['id']}")["nodes"], "a removed appliance")
    admin.control.wait_heard(source["id"])
    return sky


def boot_as_copy(box: BoxHost) -> None:
    """Stores the verdict, whose 15 s boxes.py waits for."""
    box.cut_power()
    box.state_file.write_text(json.dumps({**box.state(), "mac": "copy"}))
    box.boot()


@early
def test_a_rack_is_imported_completely_or_not_at_all(lab):
    admin = Admin(lab)
    sky = import_rack(admin, Rack(lab.host("rack")))
    starts = admin.box.systemd.unit(FOLDER_UNIT).starts
    boot_as_copy(admin.box)
    equal(
        (list(admin.box.etc.iterdir()), admin.box.systemd.unit(FOLDER_UNIT).starts), ([], starts), "a copy of the disk"
    )

    admin.adopt("New TV")
    true(
        "Sky on Bar TV" in admin.refuse("POST", "/import", {"appliances": [sky]}, "conflict", "appliances.0"),
        "the first host",
    )
    equal(
        len(admin.call("POST", "/import", {"appliances": [{**sky, "force": True}]})["imported"]), 1, "moved appliances"
    )


@early
def test_uploads_survive_power_cuts_two_admins_and_a_moved_disk(lab):
    admin = Admin(lab)
    box, menu = admin.box, admin.add("Menu", "files")
    (box.media / menu / "lunch").write_text("soup")
    race_two_admins(admin, menu)
    before = admin.files()
    admin.cut_power_at("enable", "POST", "/nodes", {"name": "Adverts", "type": "files"})
    admin.cut_power_at("restart", "PUT", f"/nodes/{menu}", {"seconds": 7})
    equal(
        (admin.files(), box.systemd.unit(f"yoke-agent@{menu}.service").is_active()),
        (before, True),
        "after two power cuts",
    )
    box.host.run(["sh", "-ec", "cd /var/lib/yoke-box; mount -t tmpfs -o size=1 tmpfs $PWD; cp box.json $PWD"])
    admin.refuse("POST", "/nodes", {"name": "Adverts", "type": "files"}, "full")
    box.host.run(["umount", "--lazy", "/var/lib/yoke-box"])

    (box.programs / "yoke-web").touch()  # the box and `yoke add` only look for it
    board = admin.add("Board", "page", url="https://127.0.0.1/a", token="t0ken")
    boot_as_copy(box)
    equal(list(box.etc.iterdir()), [], "the original's nodes and key")
    admin.adopt("New TV")
    board = admin.add("Board 2", admin.nodes()[board]["kept_type"], kept=board)
    equal(
        json.loads((box.etc / f"{board}.json").read_text())["driver"]["token"], "t0ken", "the token of a restored page"
    )
    admin.call("DELETE", f"/nodes/{board}")
    admin.refuse("POST", "/nodes", {"name": "New TV", "type": "files", "kept": menu}, "conflict", "name")
    equal(admin.nodes()[menu], {"id": menu, "name": "Menu", "type": "kept", "kept_type": "files"}, "the kept uploads")
    restored = admin.add("Lunch", "files", kept=menu)
    equal(
        ((box.media / restored / "lunch").read_text(), set(admin.nodes())),
        ("soup", {box.id, restored}),
        "the restored source",
    )
    admin.cut_power_at("disable", "DELETE", f"/nodes/{restored}")
    equal((list(admin.nodes()), list(box.media.iterdir())), ([box.id], []), "an interrupted removal")
