"""What leads a presenter to Present, and keeps a presentation in its room."""

from box_host import FAKE_ENCODER, BoxHost
from box_sources import SUBMIT, add, field
from case import equal, true
from content import take_shot
from engineer import choose, write
from lab import Lab
from presenting import Office, ask, look, present
from venue import Venue

LAPTOP = (1366, 768)


def test_a_first_time_presenter_is_led_and_warned(lab: Lab) -> None:
    office = Office(lab)
    office.add_laptop("laptop")
    office.put("screens", "lobby-tv", follows="board-left")
    office.crowd.update("board-left", can=["power"], display="off")
    with office.page("Anna", "staff", ["Board"], LAPTOP) as anna:
        anna.wait_text("[data-screen=board-left]", "Off")
        ask(anna, "board-left", says="Will show on: 1 screen in another room.")
        anna.wait_text("dialog", "select it and press On. Other rooms can switch to this source")
        look(anna, "first-dialog", LAPTOP)
        anna.press("Cancel")
        office.put("rooms", "Board", sources=["laptop"])
        ask(anna, "board-left", says="No screen can show it now.")
        true("Other rooms" not in anna.text("dialog"), "no warning for a source of one room")
        anna.press("Cancel")

        anna.switch("laptop", "board-right", answer="No presenter Press Present on a laptop")
        look(anna, "first-advice", LAPTOP)
        present(anna, "board-right")
        anna.wait_text("[data-screen=board-right] .picture", "Anna")
        look(anna, "first-tile", LAPTOP)


def test_a_presenter_is_told_of_a_closed_browser(lab: Lab) -> None:
    office = Office(lab)
    office.add_laptop("laptop")
    office.crowd.warn("board-left", "browser-closed")
    with office.page("Anna", "staff", ["Board"], LAPTOP) as anna:
        anna.wait_text("[data-screen=board-left]", "Browser closed")
        ask(anna, "board-left", "board-right", says="Not showing for now: Board Left (Browser closed).")
        anna.press("Cancel")
        present(anna, "board-left", "board-right")
        anna.wait_text("#presenting", "Not showing: Board Left (Browser closed).")
        look(anna, "closed-browser", LAPTOP)


def test_a_new_laptop_source_asks_for_its_room(lab: Lab) -> None:
    venue, box = Venue(lab, {}, []), BoxHost(lab, encoder=FAKE_ENCODER).boot()
    venue.control.call("POST", "/boxes", {"code": box.code, "name": "TV", "address": box.host.address})
    (box.etc.parent / "systemd/system/multi-user.target.wants/yoke-control.service").touch()
    with venue.page("admin", size=LAPTOP) as admin:

        def begin(name: str) -> None:
            admin.tab("devices")
            add(admin, "Laptop")
            write(admin, field("name"), name, "Enter")

        begin("Early")
        admin.wait_answer("Added Early")
        venue.put("rooms", "Board", screens=[box.id])
        admin.wait_text("#tab-devices", "Board")
        for name, room, answer in (
            ("Open", "All rooms", "Added Open to all rooms"),
            ("Own", "Board", "Added Own to Board"),
        ):
            begin(name)
            take_shot(admin, "presenting-form")
            admin.audit("the form")
            choose(admin, room, field("room"))
            admin.does(SUBMIT, answer=answer)
    state = venue.control.call("GET", "/state")
    equal(
        {each["name"]: (each["everywhere"], each["id"] in state["rooms"][0]["sources"]) for each in state["sources"]},
        {"Early": (False, False), "Open": (True, False), "Own": (False, True)},
        "which sources are available everywhere, and which belong to the room",
    )
