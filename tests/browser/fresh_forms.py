"""A form starts from the present, and Save does what the form shows."""

import datetime
import json
import shutil

from appliance_rack import Rack
from box_host import FAKE_ENCODER, BoxHost
from box_sources import PROBLEM, SUBMIT, add, field
from case import equal, true
from engineer import choose, dialog, write
from lab import Lab, wait_for
from networks import keep
from venue import Person, Venue

BACKSPACE = "\ue003"
TICKED = "return [...document.querySelectorAll('dialog[open] label:has(> :checked)')].map((e) => e.innerText.trim())"
PLACE = "return ['name', 'room'].map((field) => byId('adopt-' + field).value)"


def look(person: Person, name: str) -> None:
    for size in (390, 844), (1280, 800):
        person.resize(size)
        person.audit(f"{name} at {size}", axe=False)
        keep(person, f"{name}-{size[0]}")


def adopt(venue: Venue, box: BoxHost, name: str) -> None:
    venue.control.call("POST", "/boxes", {"code": box.boot().code, "name": name, "address": box.host.address})


def new_box(lab: Lab, name: str) -> BoxHost:
    box = BoxHost(lab, name, encoder=FAKE_ENCODER)
    box.isolate_devices()
    (box.host.root / "sys/bus/usb/drivers/usbip-host").mkdir(parents=True)
    return box


def plug_in(box: BoxHost, socket: str, name: str, product: str) -> None:
    folder = box.host.root / "sys/bus/usb/devices" / socket
    folder.mkdir(parents=True, exist_ok=True)
    for file, text in (("devnum", "2"), ("idVendor", "046d"), ("idProduct", product), ("product", name)):
        (folder / file).write_text(f"{text}\n")


def driver(box: BoxHost, node: str) -> dict:
    return json.loads((box.etc / f"{node}.json").read_text())["driver"]


def add_node(venue: Venue, box: BoxHost, **settings: object) -> str:
    node = venue.control.call("POST", f"/boxes/{box.id}/nodes", settings)["node"]
    venue.control.wait_heard(node)
    return node


def encrypt_a_source_that_has_just_become_plain(venue: Venue, admin: Person, box: BoxHost) -> None:
    source = add_node(venue, box, type="test", name="Pattern")
    admin.tab(f"devices/{source}")
    admin.wait_text(".box-panel", "Test pattern")
    venue.control.call("PUT", f"/boxes/{box.id}/nodes/{source}", {"encrypt": False})
    admin.activate("Change")
    admin.find(field("encrypt"))
    equal(admin.run("return document.querySelector(arguments[0]).value", field("encrypt")), "none", "who can watch")
    choose(admin, "This site's screens", field("encrypt"))
    admin.does(SUBMIT, answer="Done Changed Pattern")
    true("encrypt" not in driver(box, source), "the source has the default again")


def choose_another_box_for_a_usb_device(admin: Person, box: BoxHost, other: BoxHost) -> None:
    admin.tab("devices")
    add(admin, "USB device")
    choose(admin, f"Bar TV ({box.host.address})")
    admin.press("Keys (port 1-1)")
    equal(admin.run(TICKED), ["Keys (port 1-1)"], "what is ticked")
    choose(admin, f"Office TV ({other.host.address})")
    equal(admin.run(TICKED), [], "what is ticked before the other box has answered")
    admin.wait_text(field("devices"), "Payroll disk (port 1-1)")
    equal(admin.run(TICKED), [], "what is ticked on the other box")
    admin.keys("Escape")


def share_another_model_in_the_same_socket(venue: Venue, admin: Person, box: BoxHost) -> None:
    source = add_node(venue, box, type="usb", name="Shared", devices=["1-1"])
    admin.tab(f"devices/{source}")
    admin.wait_text(".box-panel", "Keys (port 1-1)")
    plug_in(box, "1-1", "Scanner", "0002")
    admin.activate("Change")
    admin.wait("the new device", lambda: admin.run(TICKED) == ["Scanner (port 1-1)"])
    admin.does(SUBMIT, answer="Done Changed Shared")
    equal(driver(box, source)["busids"], [{"id": "046d:0002", "busid": "1-1"}], "what is shared")

    shutil.rmtree(box.host.root / "sys/bus/usb/devices/1-1")
    plug_in(box, "1-2", "Scanner", "0002")
    admin.wait_text(".device-panel .notice", "1-1: not plugged in")
    admin.wait_text(".device-panel .notice", "if it was moved or replaced, choose it again with Change")
    look(admin, "moved-usb-device")


def save_a_desk_without_add_to_list(venue: Venue, admin: Person, box: BoxHost) -> None:
    venue.crowd.add("sky", "producer", "Sky", media={"group": "239.92.0.7", "channel": 7})
    venue.crowd.add("pc", "producer", "PC")
    venue.crowd.add("mac", "producer", "Mac")
    admin.wait("the sources", lambda: admin.run("return ['sky', 'pc', 'mac'].every((id) => model.sources.has(id))"))
    desk = add_node(venue, box, type="desk", computers=["pc"])
    admin.tab(f"devices/{desk}")
    admin.wait_text(".box-panel", "Computer 1 PC")
    admin.activate("Change")
    admin.find(".computer-choice select")
    equal(
        sorted(admin.run("return [...document.querySelector('.computer-choice select').options].map((e) => e.text)")),
        ["Mac", "Pattern", "Select a computer"],
        "what the desk can show",
    )
    look(admin, "desk-list")
    choose(admin, "Caps Lock", field("hotkey"))
    admin.does(SUBMIT, answer="Done Changed Bar TV keyboard")
    equal(driver(box, desk)["computers"], ["pc"], "the list without a choice")
    admin.activate("Change")
    choose(admin, "Mac", ".form-dialog[open] .computer-choice select")
    admin.press(SUBMIT)
    wait_for("the chosen computer", lambda: driver(box, desk)["computers"] == ["pc", "mac"])


def test_the_forms_of_a_boxs_devices(lab: Lab) -> None:
    venue, box, other = Venue(lab, {}, []), new_box(lab, "bar"), new_box(lab, "attic")
    plug_in(box, "1-1", "Keys", "0001")
    plug_in(other, "1-1", "Payroll disk", "0003")
    adopt(venue, box, "Bar TV")
    adopt(venue, other, "Office TV")
    with venue.page("admin") as admin:
        encrypt_a_source_that_has_just_become_plain(venue, admin, box)
        choose_another_box_for_a_usb_device(admin, box, other)
        share_another_model_in_the_same_socket(venue, admin, box)
        save_a_desk_without_add_to_list(venue, admin, box)


def scan(admin: Person) -> None:
    add(admin, "Appliances")
    write(admin, field("range"), "10.78.0.0/29", "Enter")
    admin.wait_text("dialog tbody", "Receiver")


def places(venue: Venue) -> dict[str, tuple[str, str | None]]:
    """The name and room of the receiver at each address."""
    screens = venue.control.call("GET", "/state")["screens"]
    return {screen["device"]: (screen["name"], screen["room"]) for screen in screens if screen.get("device")}


def wait_places(venue: Venue, wanted: dict[str, tuple[str, str | None]]) -> None:
    wait_for(f"the receivers {wanted}", lambda: places(venue) == wanted, explain=lambda: str(places(venue)))


def test_the_import_of_appliances(lab: Lab) -> None:
    venue, box = Venue(lab, {"Hall": ["TV 2"]}, [], real=False), BoxHost(lab)
    rack = Rack(lab.host("rack"))
    left, right, third = rack.decoder(), rack.decoder(), rack.decoder()
    adopt(venue, box, "Bar TV")
    with venue.page("admin") as admin:
        admin.tab("devices")
        scan(admin)
        for receiver, name in (left, "TV 1"), (right, "TV 1"), (third, "TV 2"):
            write(admin, field(receiver.address), name, "Tab", "Bar")
        admin.press(SUBMIT)
        admin.wait_text(PROBLEM, '"TV 1" is also the name')
        write(admin, f"[aria-label='Room of {right.address}']", "Patio")
        admin.does(SUBMIT, answer="Done Imported 3 appliances")
        wanted = {left.address: ("TV 1", "Bar"), right.address: ("TV 1", "Patio"), third.address: ("TV 2", "Bar")}
        wait_places(venue, wanted)

        rack.swap(left, right)
        scan(admin)
        for receiver, former in (left, right.address), (right, left.address):
            admin.wait_text(f"dialog tr:has({field(receiver.address)})", f"Moved from {former}")
        equal(admin.run(TICKED), sorted([left.address, right.address]), "what is selected")
        look(admin, "swapped-receivers")
        admin.press(third.address)
        write(admin, f"[aria-label='Room of {third.address}']", BACKSPACE)
        admin.does(SUBMIT, answer="Done Imported 3 appliances")
        wanted = {left.address: ("TV 1", "Bar"), right.address: ("TV 1", "Patio"), third.address: ("TV 2", None)}
        wait_places(venue, wanted)


def test_an_adoption_shows_the_place_of_the_replaced_screen(lab: Lab) -> None:
    venue, box = Venue(lab, {"Lounge": ["Sofa"]}, []), BoxHost(lab).boot()
    venue.agents["lounge-sofa"].stop()
    with venue.page("admin") as admin:
        admin.tab("devices")
        admin.press("Add a box")
        admin.keys(box.code, "Tab", "Grill", "Tab", "Patio", "Tab")
        write(admin, "#adopt-address", box.host.address)
        admin.does(SUBMIT, answer="Done Adopted Grill")
        admin.tab("devices")
        add(admin, "Box")
        choose(admin, "Lounge Sofa", "#adopt-replaces")
        equal(admin.run(PLACE), ["Sofa", "Lounge"], "the place of a replacement")
        look(admin, "replacing-box")
        choose(admin, "Nothing: it is a new screen", "#adopt-replaces")
        equal(admin.run(PLACE), ["", "Patio"], "the place of a new screen")


def test_saving_a_date_takes_over_its_blocked_extra_runs(lab: Lab) -> None:
    venue = Venue(lab, {"Bar": ["TV"]}, ["Sport"], real=False)
    path = f"/exceptions/{datetime.date.today() + datetime.timedelta(days=3)}"
    for account, preset, time in ("Olga", "Quiz", "20:00"), ("Otto", "Darts", "22:00"):
        venue.put("salvos", preset, lines=[{"screen": "room:Bar", "source": "sport"}])
        changes = [{"salvo": preset, "times": [time]}]
        venue.call_as(account, "PUT", path, {"name": "Games", "merge": True, "changes": changes})
    venue.control.call("DELETE", "/accounts/Olga")

    def owners() -> dict[str, tuple[str, bool]]:
        schedules = venue.control.call("GET", "/state")["schedules"]
        return {schedule["salvo"]: (schedule["owner"], bool(schedule["problem"])) for schedule in schedules}

    venue.control.call("PUT", path, {"merge": True, "changes": [{"salvo": "Darts", "times": ["22:30"]}]})
    equal(owners(), {"Quiz": ("Olga", True), "Darts": ("Otto", False)}, "after an edit of another run")
    with venue.page("admin") as admin:
        admin.tab("schedules")
        with dialog(admin, ".exception-row"):
            admin.wait_text("dialog", "Edit exception date")
    equal(owners(), {"Quiz": ("admin", False), "Darts": ("Otto", False)}, "after saving the date")
