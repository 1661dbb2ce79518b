"""A box dies, and a new one is adopted in its place."""

import contextlib
import http.client
import json
import os
import sqlite3
import threading
import urllib.parse

import api
from appliance import Flexible
from appliance_rack import Rack
from avahi import start_bus
from box_host import CARD, FAKE_ENCODER, BoxHost
from box_sources import boot_as_copy, plug_in_hardware
from case import equal, exits, true
from continuing import Owner, destroy, forget_logins, wait_heirs
from control import Control
from fake_encoder import JPEG
from lab import DEADLINE_S, wait_for
from projector import Model, Projector
from uploads import FileSource

CAMERA = "rtsp://127.0.0.1:8554"
IPTV = {"url": "rtp://10.0.7.9@232.1.1.5:1234", "program": 2, "language": "deu"}


class Site:
    def __init__(self, lab):
        self.lab = lab
        self.control = Control(lab.host("office"), http={})
        start_bus(self.control.host)
        self.control.start()
        self.client = api.Client(self.control.host, api.token(self.control))
        self.call = self.client.call

    def box(self, name, has_hardware=False):
        box = BoxHost(self.lab, name, encoder=FAKE_ENCODER)
        if has_hardware:
            plug_in_hardware(box)
        return box.boot()

    def adopt(self, box, **place):
        equal(
            self.control.call("POST", "/boxes", {"code": box.code, "address": box.host.address, **place})["problem"],
            None,
            "the adoption",
        )
        return box

    def add(self, box, name, kind, **settings):
        node = self.call(
            "POST", f"/boxes/{box.id}/nodes", {"type": kind, **({"name": name} if name else {}), **settings}
        )["node"]
        self.control.wait_heard(node)
        return node

    def stored(self, table):
        with contextlib.closing(
            sqlite3.connect(f"file:{self.control.database}?mode=ro", uri=True, timeout=DEADLINE_S)
        ) as database:
            return {
                key: json.loads(value)
                for key, value in database.execute("SELECT key, value FROM records WHERE kind = ?", (table,))
            }

    def wait_saved(self, node, is_saved=bool):
        wait_for(f"the export of {node}", lambda: is_saved(self.stored("box_nodes").get(node, {}).get("export", {})))

    def logins(self):
        return self.stored("logins").get("nodes", {})

    def switch_off(self, box):
        box.cut_power()
        self.control.wait_heard(*(node for node in self.control.devices() if node.startswith(box.id)), heard=False)

    def heirs(self, box):
        return {node["name"]: node for node in self.call("GET", f"/boxes/{box.id}/replacement")["nodes"]}

    def settled(self, box):
        """Name -> (state, what it needs), once nothing is left to do."""
        wait_heirs(self.call, box)
        return {name: (heir["state"], heir["needs"]) for name, heir in self.heirs(box).items()}

    def set_up(self, box, former, status=200, **settings):
        return self.call("POST", f"/boxes/{box.id}/replacement", {"node": former, "settings": settings}, status)


def driver(box, node):
    return json.loads((box.etc / f"{node}.json").read_text())["driver"]


def check_iptv(box, node):
    equal(
        json.loads((box.etc / f"{node}.json").read_text())["media"],
        {"group": "232.1.1.5", "port": 1234, "sender": "10.0.7.9", "rtp": True, "program": 2, "language": "deu"},
        "the channel's address",
    )


def changes(box):
    return box.service.log().count("info change from")


def heir(node, box):
    return box.id + node[len(box.id) :]


def listed(export):
    return [file["name"] for file in export.get("playlist", {}).get("files", [])]


def test_a_new_box_gets_the_sources_their_places_and_the_names_of_lost_files(lab):
    site = Site(lab)
    bar, spare = site.adopt(site.box("bar"), name="Bar TV", room="Bar"), site.box("spare")
    door = site.add(
        bar, "Door", "stream", url=f"{CAMERA}/door", user="Planted1", password="Planted2", size="640x360", encrypt=True
    )
    menu = FileSource(site.client, bar)
    files = {name: menu.upload(name, JPEG)["id"] for name in ("a.jpg", "<b>.jpg", "c.jpg")}
    menu.call("PUT", f"/files/{files['a.jpg']}", {"seconds": 7, "last_day": "2020-01-01"})
    menu.call("PUT", f"/files/{files['c.jpg']}", {"days": ["sun"], "hours": "07:00-11:00"})
    site.control.wait_heard(menu.id)
    site.call("PUT", f"/sources/{door}", {"name": "Bar TV"})  # a source may have the name of a screen
    site.call("PUT", "/rooms/Bar", {"sources": [door, menu.id]})
    site.call("PUT", "/accounts/chef", {"role": "viewer", "content": [menu.id]})
    site.call("PUT", "/salvos/Open", {"lines": [{"screen": bar.id, "source": door, "set": {"fallback": menu.id}}]})
    equal(site.control.switch([bar.id], menu.id), {bar.id: "saved"}, "the switch")
    site.wait_saved(
        menu.id,
        lambda export: (
            len(listed(export)) == 3
            and export["playlist"]["files"][0].get("seconds")
            and export["playlist"]["files"][2].get("hours")
        ),
    )
    site.wait_saved(door, lambda export: export.get("url"))
    site.switch_off(bar)

    site.adopt(spare, replaces=bar.id)
    equal(site.settled(spare), {"Bar TV": ("restored", None), "Menu": ("restored", None)}, "the report")
    door, menu.id = heir(door, spare), heir(menu.id, spare)
    equal(set(site.control.devices()), {spare.id, door, menu.id}, "the devices")
    equal(
        {key: driver(spare, door)[key] for key in ("source", "size", "encrypt")},
        {"source": "rtsp://Planted1:Planted2@127.0.0.1:8554/door", "size": "640x360", "encrypt": True},
        "the camera",
    )
    equal(
        site.call("GET", "/salvos/Open")["lines"],
        [{"screen": spare.id, "source": door, "set": {"fallback": menu.id}}],
        "the preset",
    )
    state = site.call("GET", "/state")
    equal(
        (set(state["rooms"][0]["sources"]), [box["id"] for box in state["boxes"]["adopted"]]),
        ({door, menu.id}, [spare.id]),
        "room and boxes",
    )
    equal(site.stored("accounts")["chef"]["content"], [menu.id], "the right to manage the files")
    wait_for("the TV's source", lambda: site.control.devices()[spare.id]["shows"] == menu.id)

    equal([file["name"] for file in menu.listing()["lost"]], list(files), "the lost files")
    for name in ("c.jpg", "new.jpg", "a.jpg"):
        menu.upload(name, JPEG)
    equal(
        [(file["name"], file["seconds"], file["expired"]) for file in menu.listing()["files"]],
        [("a.jpg", 7, True), ("c.jpg", None, False), ("new.jpg", None, False)],
        "order and times",
    )
    equal([menu.listing()["files"][1][key] for key in ("days", "hours")], [["sun"], "07:00-11:00"], "the hours")
    wait_for("the new box has the zone", lambda: menu.listing()["time_zone"])
    site.wait_saved(menu.id, lambda export: listed(export) == ["a.jpg", "<b>.jpg", "c.jpg", "new.jpg"])
    equal(menu.call("DELETE", f"/files/{files['<b>.jpg']}")["lost"], [], "a lost file that is given up")
    equal(
        site.call("GET", "/state")["boxes"]["replacements"],
        [{"box": spare.id, "restored": 2, "running": 0, "open": 0}],
        "the summary",
    )
    equal(site.call("DELETE", f"/boxes/{spare.id}/replacement")["nodes"], [], "the cleared list")


def test_every_type_of_node_returns_or_says_what_it_lacks(lab):
    site = Site(lab)
    bar, spare, desk = (site.box(name, has_hardware=True) for name in ("bar", "spare", "desk"))
    site.adopt(bar, name="Bar TV")
    site.adopt(desk, name="Desk")
    for box in (bar, spare):
        Projector(box.host, Model(password="Planted1"))
    site.call(
        "PUT",
        f"/boxes/{bar.id}/nodes/{bar.id}",
        {"power": "pjlink", "power_host": "127.0.0.1", "power_password": "Planted1", "power_input": "32"},
    )
    test, keys = site.add(bar, "Test", "test", size="1280x720"), site.add(bar, "Keys", "usb", devices=["1-1"])
    site.add(bar, "Port", "usb_port")
    plain = {"url": f"{CAMERA}/v{{channel}}?subtype=0", "first_channel": "5.1"}
    tuner = site.add(bar, "Tuner", "stream", **plain)
    site.add(bar, "Query", "stream", url=f"{CAMERA}/live?token=Planted2")
    token = site.add(bar, "Token", "stream", url=f"{CAMERA}/user=me&password=Planted3")
    computer = site.add(bar, "PC", "computer", device=CARD, frame_rate=59.94).removesuffix("-input")
    site.add(bar, None, "desk", computers=[test, computer], hotkey="menu")
    other_desk = site.add(desk, None, "desk", computers=[computer, "elsewhere"])
    exits(bar.yoke("add", "source", "lectern", "--from", "desktop", "--display", ":7"), 0, "add")
    exits(bar.yoke("add", "source", "yard", "--from", f"{CAMERA}/yard"), 0, "add")
    site.wait_saved("yard", lambda export: export.get("url"))
    site.switch_off(bar)
    site.control.wait_heard("yard", "lectern", heard=False)
    forget_logins(site.control)

    site.adopt(spare, replaces=bar.id)
    restored, failed = ("restored", None), ("failed", None)
    equal(
        site.settled(spare),
        {
            "Bar TV": failed,
            "Test": restored,
            "Keys": failed,
            "Port": restored,
            "Query": ("restored", "url"),
            "Token": failed,
            "PC": failed,
            "PC keyboard": failed,
            "Bar TV keyboard": restored,
            "lectern": failed,
            "yard": restored,
            "Tuner": restored,
        },
        "the report",
    )
    equal(driver(spare, heir(tuner, spare))["source"], plain["url"], "an address without a secret")
    true("capture card" in site.heirs(spare)["PC"]["cause"], site.heirs(spare))
    equal(site.set_up(spare, keys, 400, devices=["1-9"])["field"], "devices", "a device that is not connected")
    equal(site.set_up(spare, test, 404)["field"], "node", "a node that is back")
    site.set_up(spare, keys, devices=["1-2"])
    site.set_up(spare, token, url=f"{CAMERA}/user=me&password=Planted3")
    before = {box: changes(box) for box in (desk, spare)}
    site.set_up(spare, computer, device=CARD)
    site.set_up(spare, bar.id, power_password="Planted1")
    equal(
        {name for name, (state, _) in site.settled(spare).items() if state != "restored"},
        {"lectern"},
        "what only a shell can add",
    )
    wait_for(
        "both desks",
        lambda: (
            (driver(desk, other_desk)["computers"], driver(spare, f"{spare.id}-input")["computers"])
            == ([heir(computer, spare), "elsewhere"], [heir(test, spare), heir(computer, spare)])
        ),
    )
    wait_for("their restarts", lambda: all(changes(box) > count for box, count in before.items()))
    nodes = {node["id"]: node for node in site.call("GET", f"/boxes/{spare.id}")["nodes"]}
    equal(
        (
            nodes[spare.id]["power_input"],
            nodes[heir(test, spare)]["size"],
            nodes[heir(computer, spare)]["encrypt"],
            nodes[f"{spare.id}-input"]["hotkey"],
        ),
        ("32", "1280x720", True, "menu"),
        "the settings",
    )
    equal(
        [driver(spare, heir(computer, spare)).get(member) for member in ("size", "frame_rate", "max_pixels")],
        [None, 59.94, 3840 * 2160],
        "the computer's format",
    )


def test_a_rack_is_taken_over_and_the_old_box_can_be_managed_when_it_returns(lab):
    site = Site(lab)
    bar, spare = site.adopt(site.box("bar"), name="Bar TV"), site.box("spare")
    rack = Rack(lab.host("rack"))
    left, right = rack.decoder(channel=1, name="Left"), rack.decoder(channel=1, name="Right")
    rack.encoder(channel=1, name="Sky")
    rows = site.call("POST", f"/boxes/{bar.id}/scan", {"range": "10.78.0.0/29"})["appliances"]
    ids = [node["id"] for node in site.call("POST", f"/boxes/{bar.id}/import", {"appliances": rows})["imported"]]
    site.control.wait_heard(*ids)
    site.call("PUT", "/rooms/Terrace", {"screens": ids[:2]})
    forms = [{"mode": "unified", "video_wall": True, "analog_volume": True}, {"video_wall": True}, {"audio_channel": 0}]
    for node, form in zip(ids, forms, strict=True):
        site.call("PUT", f"/boxes/{bar.id}/nodes/{node}", form)
    site.call("PUT", "/walls/Main", {"layout": "1x2", "screens": ids[:2]})
    site.call("POST", "/switch", {"screens": ["wall:Main"], "source": ids[2]})
    site.switch_off(bar)
    right.give_up_address()

    site.adopt(spare, replaces=bar.id)
    equal(
        site.settled(spare),
        {"Sky": ("restored", None), "Left": ("restored", None), "Right": ("failed", None)},
        "a TV that is unplugged",
    )
    right.take_address(right.address)
    site.call("POST", f"/boxes/{spare.id}/replacement", {})
    equal(site.settled(spare)["Right"], ("restored", None), "the second attempt")
    new = [heir(node, spare) for node in ids]
    equal(site.stored("rooms")["Terrace"]["screens"], new[:2], "the room")
    wait_for("the routes", lambda: [site.control.devices()[node]["shows"] for node in new[:2]] == [new[2]] * 2)
    equal((left.channel, right.channel), (1, 1), "the TVs' channels")
    views = {view["id"]: view for view in site.call("GET", f"/boxes/{spare.id}")["nodes"]}
    equal(
        [{field: views[node][field] for field in form} for node, form in zip(new, forms, strict=True)],
        forms,
        "the forms' settings",
    )
    wait_for("the wall", lambda: site.call("GET", "/walls/Main")["state"] == "joined")

    site.call("POST", f"/boxes/{bar.id}/return", None, 404)
    bar.boot()
    wait_for("the notice", lambda: site.call("GET", "/state")["boxes"]["returned"] == [bar.id])
    site.call("GET", f"/boxes/{bar.id}", None, 404)
    site.call("POST", f"/boxes/{bar.id}/return")
    site.call("DELETE", f"/boxes/{bar.id}/nodes/{ids[0]}")
    equal(site.stored("rooms")["Terrace"]["screens"], new[:2], "the room after the return")


def test_a_spare_appliance_inherits_the_settings_of_its_place(lab):
    site = Site(lab)
    bar, rack = site.adopt(site.box("bar"), name="Bar TV"), Rack(lab.host("rack"))
    dead, _ = (rack.decoder(channel=9999, name=name) for name in ("Left", "Spare"))
    rows = site.call("POST", f"/boxes/{bar.id}/scan", {"range": "10.78.0.0/29"})["appliances"]
    old, new = (node["id"] for node in site.call("POST", f"/boxes/{bar.id}/import", {"appliances": rows})["imported"])
    site.control.wait_heard(old, new)
    form = {
        "video_wall": True,
        "analog_volume": True,
        "power": "pjlink",
        "power_host": "127.0.0.1",
        "power_input": "32",
    }
    Projector(bar.host, Model(password="Planted1"))
    site.call("PUT", f"/boxes/{bar.id}/nodes/{old}", {**form, "mode": "unified", "power_password": "Planted1"})
    dead.close()
    wait_for("the receiver is dead", lambda: site.control.devices()[old]["replaceable"], 90)

    site.call("PUT", f"/screens/{new}", {"replaces": old})
    (row,) = wait_for(
        "the log entry", lambda: [row for row in site.call("GET", "/log")["rows"] if row.get("node") == new]
    )
    equal(row["summary"], "changed Left on Bar TV", "the log entry")
    (view,) = (view for view in site.call("GET", f"/boxes/{bar.id}")["nodes"] if view["id"] == new)
    equal({field: view[field] for field in (*form, "mode")}, {**form, "mode": None}, "the spare's settings")


def test_it_continues_after_power_cuts_and_on_a_second_replacement(lab):
    site = Site(lab)
    bar, spare, third = site.adopt(site.box("bar"), name="Bar TV"), site.box("spare"), site.box("third")
    door = site.add(bar, "Door", "stream", url=f"{CAMERA}/door", user="me", password="secret")
    menu = FileSource(site.client, bar)
    menu.upload("a.jpg", JPEG)
    token = site.add(bar, "Token", "stream", url=f"{CAMERA}/0123456789abcdef")
    site.wait_saved(menu.id, listed)
    site.call("PUT", "/salvos/Open", {"lines": [{"screen": bar.id, "source": token}]})
    site.switch_off(bar)
    forget_logins(site.control)
    is_cut = threading.Event()

    def cut(line):
        if not line.startswith("enable") or heir(menu.id, spare) not in line:
            return None
        site.control.process.kill()
        spare.cut_power()
        is_cut.set()
        return "power cut"

    spare.systemd.before_command = cut
    site.adopt(spare, replaces=bar.id)
    true(is_cut.wait(2 * DEADLINE_S), "the power cut")
    spare.systemd.before_command = lambda _: None
    site.control.start()
    spare.boot()
    expected = {"Door": ("restored", "password"), "Menu": ("restored", None), "Token": ("failed", None)}
    equal(site.settled(spare), expected, "after the power cut")
    equal(len(site.call("GET", f"/boxes/{spare.id}")["nodes"]), 3, "nothing is there twice")
    site.wait_saved(heir(menu.id, spare), listed)
    site.wait_saved(heir(door, spare), lambda export: export.get("url"))
    site.switch_off(spare)

    site.adopt(third, name="Spare")  # Replace also works between adopted boxes
    site.call("PUT", f"/screens/{third.id}", {"replaces": spare.id})
    equal(site.settled(third), expected, "the second replacement")
    site.set_up(third, token, url=f"{CAMERA}/0123456789abcdef")
    site.settled(third)
    equal(site.call("GET", "/salvos/Open")["lines"], [{"screen": third.id, "source": heir(token, third)}], "the preset")
    equal(
        [file["name"] for file in site.call("GET", f"/sources/{heir(menu.id, third)}/files")["lost"]],
        ["a.jpg"],
        "the lost files",
    )
    equal([box["id"] for box in site.call("GET", "/state")["boxes"]["adopted"]], [third.id], "the adopted boxes")


def test_a_database_of_0_3_0_has_only_names_and_types(lab):
    site = Site(lab)
    bar, spare = site.adopt(site.box("bar"), name="Bar TV"), site.box("spare")
    site.add(bar, "Door", "stream", url=f"{CAMERA}/door")
    site.add(bar, "Test pattern", "test")
    menu = site.add(bar, "Menu", "files", encrypt=True)
    site.wait_saved(menu)
    site.switch_off(bar)
    site.control.process.kill()
    with contextlib.closing(sqlite3.connect(site.control.database)) as database, database:
        database.execute("UPDATE records SET value = json_remove(value, '$.export') WHERE kind = 'box_nodes'")
    site.control.start().devices()

    site.adopt(spare, replaces=bar.id)
    equal(
        site.settled(spare),
        {
            "Bar TV": ("restored", "power"),
            "Door": ("failed", None),
            "Test pattern": ("restored", None),
            "Menu": ("restored", None),
        },
        "the report",
    )
    true("address was not saved" in site.heirs(spare)["Door"]["cause"], site.heirs(spare))
    equal(driver(spare, heir(menu, spare)).get("encrypt"), True, "an encrypted source stays so")


def test_who_can_watch_a_source_survives_and_only_a_choice_is_plain(lab):
    site = Site(lab)
    bar, spare = site.adopt(site.box("bar"), name="Bar TV"), site.box("spare")
    # Name: "encrypt" when it is added, and on the new box. The export of the last four is edited below.
    sources = {
        "Site": (None, None),
        "Players": (True, True),
        "Anyone": (False, False),
        "Default of 0.9.0": (False, None),
        "Encrypted on 0.9.0": (True, True),
        "Site since its export": (None, None),
        "Players since its export": (True, True),
    }
    exports = {
        "Default of 0.9.0": {"encrypt": False, "encryption": None},
        "Encrypted on 0.9.0": {"encryption": None},
        "Site since its export": {"encrypt": False, "encryption": "none"},
        "Players since its export": {"encrypt": None, "encryption": "site"},
    }
    nodes = {name: site.add(bar, name, "test", encrypt=encrypt) for name, (encrypt, _) in sources.items()}
    for node in nodes.values():
        site.wait_saved(node)
        wait_for(f"the formats of {node}", lambda node=node: site.control.devices()[node]["formats"])
    equal(
        [site.stored("box_nodes")[nodes[name]]["export"]["encryption"] for name in ("Site", "Players", "Anyone")],
        ["site", "players", "none"],
        "the exports",
    )
    site.switch_off(bar)
    site.control.process.end()
    with contextlib.closing(sqlite3.connect(site.control.database)) as database, database:
        for name, patch in exports.items():
            database.execute(
                "UPDATE records SET value = json_patch(value, ?) WHERE kind = 'box_nodes' AND key = ?",
                (json.dumps({"export": patch}), nodes[name]),
            )
    site.control.start().devices()

    site.adopt(spare, replaces=bar.id)
    equal(site.settled(spare), dict.fromkeys(sources, ("restored", None)), "the report")
    equal(
        {name: driver(spare, heir(node, spare)).get("encrypt") for name, node in nodes.items()},
        {name: encrypt for name, (_, encrypt) in sources.items()},
        "the sources on the new box",
    )


def test_the_first_box_is_replaced_after_a_restore(lab):
    office, spare = (BoxHost(lab, name, encoder=FAKE_ENCODER).boot() for name in ("office", "spare"))
    owner = Owner(lab, office)
    iptv = owner.api.call("POST", f"/boxes/{office.id}/nodes", {"type": "stream", "name": "IPTV", **IPTV})["node"]
    door = owner.api.call(
        "POST", f"/boxes/{office.id}/nodes", {"type": "stream", "name": "Door", "url": f"{CAMERA}/door"}
    )["node"]
    wait_for("the camera", lambda: any(source["id"] == door for source in owner.state()["sources"]))
    owner.api.call("PUT", "/salvos/Open", {"lines": [{"screen": office.id, "source": door}]})
    backup = wait_for("the export", lambda: f"{CAMERA}/door".encode() in (file := owner.download()) and file)
    destroy(office)

    equal(owner.restore(spare, backup, alone=True).get("error"), None, "the restore")
    owner.sign_in(spare)
    wait_for("Office can be replaced", lambda: any(screen.get("replaceable") for screen in owner.state()["screens"]))
    owner.adopt(spare, replaces=office.id)
    for count in (1, 2, 3):
        wait_for(f"{count} sources", lambda count=count: owner.state()["boxes"]["replacements"][0]["restored"] >= count)
    equal(
        {source["name"]: source["id"] for source in owner.state()["sources"]},
        {"Door": heir(door, spare), "IPTV": heir(iptv, spare), "Test pattern": f"{spare.id}-test"},
        "the sources",
    )
    check_iptv(spare, heir(iptv, spare))
    equal(
        owner.api.call("GET", "/salvos/Open")["lines"],
        [{"screen": spare.id, "source": heir(door, spare)}],
        "the preset",
    )


def test_the_first_boxs_receivers_keep_what_they_show_after_a_restore(lab):
    office, spare = (BoxHost(lab, name, encoder=FAKE_ENCODER).boot() for name in ("office", "spare"))
    owner, rack = Owner(lab, office), Rack(lab.host("rack"))
    tvs = [rack.decoder(channel=1, name=name) for name in ("Bar", "Patio")]
    for channel in (1, 2, 3):
        rack.encoder(channel=channel, name=f"Sky {channel}", flexible=Flexible(reading="stale")).stale = 0
    rows = owner.api.call("POST", f"/boxes/{office.id}/scan", {"range": "10.78.0.0/29"})["appliances"]
    for channel, row in enumerate(rows[len(tvs) :], 1):
        row.update(channel=channel, switching="flexible")
    bar, patio, *sky = [
        node["id"] for node in owner.api.call("POST", f"/boxes/{office.id}/import", {"appliances": rows})["imported"]
    ]

    def shown(*screens):
        return [screen["shows"] for wanted in screens for screen in owner.state()["screens"] if screen["id"] == wanted]

    wait_for("the routes", lambda: shown(bar, patio) == [sky[0]] * 2 and len(owner.state()["sources"]) == 4)
    owner.api.call("POST", "/switch", {"screens": [bar, patio], "source": sky[2]})
    backup = owner.download()
    owner.api.call("POST", "/switch", {"screens": [bar, patio], "source": sky[1]})
    wait_for("the later switch", lambda: [tv.channel for tv in tvs] == [2, 2])
    destroy(office)

    equal(owner.restore(spare, backup, alone=True).get("error"), None, "the restore")
    owner.sign_in(spare)
    equal(shown(bar, patio), [None, None], "what the backup knows")
    wait_for("Office can be replaced", lambda: any(screen.get("replaceable") for screen in owner.state()["screens"]))
    owner.adopt(spare, replaces=office.id)
    wait_for("all nodes", lambda: owner.state()["boxes"]["replacements"][0]["restored"] == 6)
    owner.api.call("POST", "/switch", {"screens": [heir(patio, spare)], "source": heir(sky[0], spare)})
    wait_for(
        "the new routes",
        lambda: shown(heir(bar, spare), heir(patio, spare)) == [heir(sky[1], spare), heir(sky[0], spare)],
        explain=lambda: owner.state()["screens"],
    )
    wait_for("the TVs' channels", lambda: [tv.channel for tv in tvs] == [2, 1])


def test_a_moved_disk_keeps_its_cameras_and_files(lab):
    site = Site(lab)
    box = site.adopt(site.box("bar"), name="Bar TV")
    old, url = box.id, "rtsp://me:secret@127.0.0.1/door?token=1"
    door, menu = site.add(box, "Door", "stream", url=url, encrypt=True), FileSource(site.client, box)
    yard, shed = (site.add(box, name, "stream", url=url, encrypt=True) for name in ("Yard", "Shed"))
    others = {
        site.add(box, f"Gate {encrypt}", "stream", url=url, encrypt=encrypt): encrypt for encrypt in (None, False)
    }
    iptv = site.add(box, "IPTV", "stream", **IPTV)
    menu.upload("a.jpg", JPEG)
    site.wait_saved(menu.id, listed)
    site.switch_off(box)
    boot_as_copy(box)
    for node in (yard, shed, iptv, *others):
        site.call("PUT", f"/sources/{node}", {"number": None})

    site.adopt(box, replaces=old)
    equal(site.settled(box), {"Door": ("restored", None), "Menu": ("restored", None)}, "the report")
    equal(driver(box, heir(door, box))["source"], url, "the camera's address")
    menu.id = heir(menu.id, box)
    equal(([file["name"] for file in menu.listing()["files"]], menu.listing()["lost"]), (["a.jpg"], []), "the files")
    nodes = site.call("GET", f"/boxes/{box.id}")["nodes"]
    true(
        {node["id"] for node in nodes if node["type"] == "kept"} == {yard, shed, iptv, *others}
        and "secret" not in json.dumps(nodes),
        nodes,
    )
    equal(
        site.call("POST", f"/boxes/{box.id}/nodes", {"type": "files", "name": "Yard", "kept": yard}, 400)["field"],
        "kept",
        "the wrong type",
    )
    restored = driver(box, site.add(box, "Yard", "stream", kept=yard))
    equal((restored["source"], restored["encrypt"]), (url, True), "a camera that is restored by hand")
    for kept, encrypt in others.items():
        equal(driver(box, site.add(box, f"Gate {encrypt}", "stream", kept=kept)).get("encrypt"), encrypt, "its choice")
    check_iptv(box, site.add(box, "IPTV", "stream", kept=iptv))
    site.call("DELETE", f"/boxes/{box.id}/nodes/{shed}")
    equal(list((box.state_file.parent / "kept").iterdir()), [], "the cameras that are set aside")


def test_a_file_is_downloaded_in_pieces_for_as_long_as_that_is_allowed(lab):
    site = Site(lab)
    box = site.adopt(site.box("bar"), name="Bar TV")
    menu, name, data = FileSource(site.client, box), 'Menü "1"; a=b\\%41.jpg', JPEG + os.urandom(40 << 20)
    path = f"/sources/{menu.id}/files/{menu.upload(name, data)['id']}/download"
    chef = api.Client(site.control.host, api.token(site.control, "chef", "viewer"))
    chef.call("GET", path, None, 403)
    site.call("PUT", "/accounts/chef", {"content": [menu.id]})
    true(chef.call("GET", path) == data, "the file")
    value = chef.response.headers["Content-Disposition"].removeprefix("attachment; filename*=UTF-8''")
    true(urllib.parse.unquote(value) == name and not set(value) & set('"; \\'), value)
    true(chef.call("GET", f"{path}?offset={len(data) - 5}") == data[-5:], "the end of the file")
    for query in ("-1", "x", len(data)):
        chef.call("GET", f"{path}?offset={query}", None, 400)
    chef.call("GET", f"/sources/{menu.id}/files/0123456789abcdef/download", None, 404)
    chef.send("GET", f"/api/v1{path}").getresponse().close()  # a client that leaves

    for client, interrupt in (
        (chef, lambda: site.call("PUT", "/accounts/chef", {"content": []})),
        (site.client, box.cut_power),
    ):
        response = client.send("GET", f"/api/v1{path}").getresponse()
        equal(response.read(len(JPEG)), JPEG, "the start")
        interrupt()
        with contextlib.suppress(http.client.IncompleteRead, ConnectionError):
            true(False, f"a complete download of {len(response.read())} bytes")
    site.call("GET", path, None, 503)
