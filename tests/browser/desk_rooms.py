"""A desk's keyboard and a shared USB device are available only in their rooms."""

from box_desks import adopt_box_with_card, driver
from box_host import BoxHost
from box_sources import SUBMIT, add, field
from case import equal, true
from engineer import choose, write
from networks import keep
from venue import SIZES, Person, Venue


def plug_in_keys(box: BoxHost) -> None:
    folder = box.host.root / "sys/bus/usb/devices/1-1"
    folder.mkdir(parents=True)
    for name, text in (("devnum", 1), ("idVendor", "046d"), ("idProduct", "c31c"), ("product", "Keys")):
        (folder / name).write_text(f"{text}\n")


def keep_both(admin: Person, name: str) -> None:
    for size, device in ((SIZES[2], "phone"), (SIZES[0], "desktop")):
        admin.resize(size)
        keep(admin, f"{name}-{device}")


def sources_of(person: Person) -> list[str]:
    return person.run("return sourceList().map(({name}) => name).sort()")


def share_a_usb_device(admin: Person) -> None:
    add(admin, "USB device")
    admin.wait_text(field("devices"), "Keys")
    write(admin, field("name"), "Card reader")
    admin.press(field("devices") + " input")
    admin.press(SUBMIT)
    equal(admin.run("return document.activeElement.dataset.member"), "room", "the field that needs an answer")
    choose(admin, "Bar", field("room"))
    keep_both(admin, "usb-device-room")
    admin.does(SUBMIT, answer="Added Card reader to Bar.")


def remove_the_only_computer(admin: Person, computer: str) -> None:
    admin.tab(f"devices/{computer}")
    admin.wait_text(".box-panel", "Capture card")
    admin.press("More actions for this device")
    admin.press("Remove")
    admin.wait_text("dialog[open]", "Till keyboard is removed with it.")
    admin.wait_text("dialog[open]", "These desks have no other computer, so they keep it until you choose another")
    keep_both(admin, "only-computer")
    admin.does(SUBMIT, answer="Done Removed Till")


def test_other_rooms_get_neither_a_keyboard_nor_a_usb_device(lab):
    venue = Venue(lab, {"Terrace": ["TV 1"]}, [], real=False)
    box = adopt_box_with_card(venue)
    plug_in_keys(box)
    nodes, keyboard = f"/boxes/{box.id}/nodes", f"{box.id}-input"
    card = venue.control.call("GET", f"/boxes/{box.id}")["capture_devices"][0]["id"]
    venue.control.call("POST", nodes, {"type": "computer", "name": "Edit PC", "device": card})
    computer = next(box.etc.glob("*-input.json")).stem.removesuffix("-input")
    venue.control.call("POST", nodes, {"type": "desk", "computers": [computer]})
    venue.control.wait_heard(keyboard, computer, f"{computer}-input")
    venue.put("sources", computer, name="Till")
    venue.put("screens", box.id, name="Counter")
    venue.put("accounts", "Tom", role="staff", rooms=["Terrace"])

    with venue.page("admin") as admin:
        admin.tab(f"devices/{keyboard}")
        admin.wait_text("#tab-devices", "Available in Bar It is always available in the room of its desk.")
        keep_both(admin, "keyboard-room")
        admin.tab("devices")
        share_a_usb_device(admin)
        remove_the_only_computer(admin, computer)
        equal(driver(box, keyboard)["computers"], [computer], "the desk's list")

    with venue.page("Anna", rooms=["Bar"]) as anna:
        anna.wait("her room's sources", lambda: sources_of(anna) == ["Card reader", "Counter keyboard"])
    with venue.page("Ben", rooms=["Terrace"]) as ben:
        ben.tab("devices")
        ben.wait_text("#tab-devices", "TV 1")
        equal(sources_of(ben), [], "the sources of another room")
        true("keyboard" not in ben.text("#tab-devices"), "a keyboard in another room's list")
