"""An edit names what it will break before it is made."""

from case import equal, true
from device_panel import PANEL, choose_setting, field, open_device
from engineer import ROOMS, SOURCES, press, wait_device, write
from venue import Venue

WARNING = "dialog .form-warning"


def test_an_edit_names_what_it_will_break(lab):
    venue = Venue(lab, ROOMS, SOURCES, real=False)
    venue.put(
        "salvos",
        "Open",
        lines=[{"screen": "room:Bar", "source": "news"}, {"screen": "room:Terrace", "source": "satellite"}],
    )
    venue.put("schedules", "Morning", salvo="Open", days=["mon"], times=["10:00"])
    venue.crowd.stop("news")
    wait_device(venue, "news", replaceable=True)
    with venue.page("admin", "admin") as admin:
        open_device(admin, "bar-tv-1")
        choose_setting(admin, "Room", "No room")
        admin.wait_text(WARNING, "These schedules will stop working: Morning (for 1 of 5 screens).")
        admin.does("Cancel", answer="Nothing was changed")
        equal(venue.control.devices()["bar-tv-1"]["room"], "Bar", "the room after Cancel")
        choose_setting(admin, "Room", "No room")
        admin.does("Save anyway", answer="out of its room")

        open_device(admin, "satellite")
        press(admin, field("Available in"), "Bar", "Save")
        admin.wait_text(WARNING, "Morning (for 2 of 4 screens)")
        admin.does("[aria-label='Save this change?'] .button", answer="Nothing was changed")
        admin.does("Terrace", "Save", answer="is available in: Bar, Terrace")

        open_device(admin, "news")
        press(admin, f"{PANEL} .more-menu summary", "Remove")
        admin.wait_text(
            WARNING, "Morning (for 2 of 4 screens). These presets will stop working: Open (for 2 of 4 screens)."
        )
        venue.put("salvos", "<b>Late", lines=[{"screen": "terrace-left", "source": "news"}])
        admin.press(".form-dialog .danger")
        admin.wait_text(WARNING, "<b>Late (completely)")
        true("news" in venue.control.devices(), "the source stays until the new list is confirmed")
        admin.does(".form-dialog .danger", answer="Removed News")
        admin.wait_notice("Schedule Morning: preset Open cannot run completely (source news was removed)")
        admin.tab("salvos")
        admin.wait_text(".listing", "news (removed)")

        venue.put("salvos", "Left", lines=[{"screen": "Lef*", "source": "satellite"}])
        open_device(admin, "terrace-left")
        write(admin, field("Name"), "Garden", "Enter")
        admin.wait_text(WARNING, "These presets will stop working: Left (completely).")
        admin.does("Save anyway", answer="Renamed terrace-left to Garden")


def test_dialogs_say_which_access_stays(lab):
    venue = Venue(lab, ROOMS, SOURCES, real=False)
    venue.control.switch(["terrace-left"], "news")
    with venue.page("admin", "admin") as admin:
        open_device(admin, "news")
        press(admin, field("Available in"), "Bar", "Save")
        admin.wait_text(WARNING, "These screens keep showing a source that their room will not offer")
        admin.wait_text(WARNING, "until you switch them: Left.")
        admin.does("Save anyway", answer="is available in: Bar")
        equal(venue.control.devices()["terrace-left"]["shows"], "news", "what the terrace shows")

        venue.put("accounts", "Till", role="staff", token=True)
        admin.tab("setup/accounts")
        press(admin, ("Till", "Password"))
        admin.wait_text("dialog", "signed out on all devices. The sign-in link stays valid")
