"""The check comes before the changes on a box that break presets."""

from box_desks import adopt_box_with_card
from box_sources import SUBMIT, add, field
from case import equal, true
from engineer import choose
from impact import WARNING
from impact_losses import CHECK
from lab import Lab
from networks import keep
from offers import add_tablet
from venue import SIZES, Person, Venue


def cancel_check(admin: Person, picture: str, warning: str) -> None:
    admin.wait_text(f"{CHECK} .form-warning", warning)
    for size, name in ((SIZES[2], "phone"), (SIZES[0], "desktop")):
        admin.resize(size)
        keep(admin, f"{picture}-{name}")
    admin.press(f"{CHECK} .button")
    admin.wait("the form again", lambda: admin.text(CHECK) is None)


def test_the_check_precedes_a_new_computer_and_a_box_without_a_tv(lab: Lab) -> None:
    venue = Venue(lab, {"Terrace": ["TV 1"]}, [], real=False)
    box, sources = adopt_box_with_card(venue), add_tablet(venue)
    stream = {"type": "stream", "name": "Door", "url": "rtsp://127.0.0.1/door", "encrypt": False}
    door = venue.control.call("POST", f"/boxes/{box.id}/nodes", stream)["node"]
    venue.control.wait_heard(door)
    venue.put("rooms", "Terrace", screens=["terrace-tv-1", box.id])
    venue.put("sources", door, everywhere=True)
    venue.put("salvos", "Watch", lines=[{"screen": "room:Terrace", "source": door}])
    venue.put("salvos", "Work", lines=[{"screen": box.id, "source": door}])
    equal(venue.control.switch(["terrace-tv-1"], door), {"terrace-tv-1": "saved"}, "a source that the screen can show")
    with venue.page("admin") as admin:
        admin.tab("devices")
        add(admin, "Computer")
        admin.wait_text(field("picture"), "Door")
        choose(admin, "Door", field("picture"))
        admin.press(SUBMIT)
        admin.wait_text(f"{CHECK} .form-warning", "These devices will lose settings: Door (All rooms).")
        cancel_check(admin, "check-computer", "These presets will stop working: Watch (for the account Tablet),")
        equal(list(box.etc.glob("*-input.json")), [], "the keyboards after Cancel")
        choose(admin, "Terrace", field("room"))
        admin.does(SUBMIT, answer="Added Door to Terrace.")
        equal(sources(), ["Door"], "the tablet's sources")

        admin.tab("devices/" + box.id)
        admin.activate("Change")
        admin.press("This box has no TV")
        true("presets are kept" not in admin.text("dialog[open]"), "a promise that does not hold")
        admin.press("Save")
        cancel_check(admin, "check-no-tv", "These presets will stop working: Work (completely).")
        true("no_tv" not in venue.control.devices()[box.id], "the screen after Cancel")
        admin.press("Save")
        admin.wait_text(WARNING, "Work")
        admin.does("Save anyway", answer="Saved")
        admin.wait_text(f"[data-device={box.id}]", "Box · no TV")
