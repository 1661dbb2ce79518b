"""An admin says that a box has no TV, and later replaces it."""

from box_host import BoxHost
from case import equal
from lab import Lab
from networks import keep
from venue import Venue


def test_the_box_stays_under_devices_and_can_be_replaced(lab: Lab) -> None:
    venue, old, new = Venue(lab, {}, []), BoxHost(lab, "old").boot(), BoxHost(lab, "new").boot()
    venue.control.call("POST", "/boxes", {"code": old.code, "name": "Server", "address": old.host.address})
    with venue.page("admin") as admin:
        admin.tab("devices/" + old.id)
        admin.activate("Change")
        admin.press("This box has no TV")
        admin.audit("the dialog")
        keep(admin, "no-tv-dialog")
        admin.press("Save")
        admin.wait_text(f"[data-device={old.id}]", "Box · no TV")
        admin.wait_text(f"[data-device={old.id}]", "Online")
        admin.wait_text(".box-panel", "TV None")
        equal(
            admin.run(
                "return [...document.querySelectorAll('.device-settings > div > [data-field]')]"
                ".map((e) => e.dataset.field)"
            ),
            ["Name"],
            "the settings",
        )
        keep(admin, "no-tv-device")
        admin.tab("screens")
        admin.wait_text(".no-screens", "No screens yet")
        keep(admin, "no-tv-screens")
        admin.tab("devices/" + old.id)

        old.cut_power()
        venue.control.wait_heard(old.id, heard=False)
        admin.wait_text(f"[data-device={old.id}]", "Offline")
        admin.wait_text("#problems summary", "1 problem")
        keep(admin, "no-tv-offline")
        admin.activate("Replace")
        admin.press("Use a new box")
        admin.run(
            f"document.querySelector('#adopt-code').value = '{new.code}'; "
            f"document.querySelector('#adopt-address').value = '{new.host.address}'"
        )
        admin.press("#adopt-submit")
        admin.wait_text(".heirs", "Restored.")
        admin.wait_text(f"[data-device={new.id}]", "Box · no TV")
