"""An edit names what it will break before it is made."""

from case import equal, true
from device_panel import PANEL, choose_setting, field, open_device
from engineer import ROOMS, SOURCES, choose, press, wait_device, write
from networks import keep
from venue import Venue
from week_view import fill

WARNING = "dialog .form-warning"
LOSE_NEXT_RESPONSE = """const real = fetch;
window.fetch = async (url, options) => {
  const response = await real(url, options);
  if (options?.method !== "PUT") return response;
  window.fetch = real;
  throw new TypeError("the response was lost");
}"""

# The first check fails. The second waits for releaseCheck(), which ends once the page has reacted to its answer.
FAIL_AND_HOLD_CHECKS = """const real = fetch;
let checks = 0;
window.methods = [];
window.fetch = async (url, options) => {
  if (!url.endsWith("/impact")) {
    if (options?.method === "DELETE") methods.push(url);
    return real(url, options);
  }
  if (++checks === 1) return Response.json({type: "error", error: "unfinished", text: "try again"}, {status: 503});
  const response = await real(url, options);
  return new Promise((answer) => {
    window.releaseCheck = async () => {
      answer(response);
      await real("/api/v1/state");
    };
  });
}"""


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
        admin.wait_notice("Schedule Morning: preset Open cannot run completely (one of its sources was removed)")
        admin.tab("salvos")
        admin.wait_text(".listing", "News (removed)")

        venue.put("salvos", "Left", lines=[{"screen": "Lef*", "source": "satellite"}])
        open_device(admin, "terrace-left")
        write(admin, field("Name"), "Garden", "Enter")
        admin.wait_text(WARNING, "These presets will stop working: Left (completely).")
        admin.does("Save anyway", answer="Renamed Terrace Left to Garden")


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


def test_the_dialog_names_the_schedules_that_a_deleted_admin_passes_on(lab):
    venue = Venue(lab, ROOMS, SOURCES, real=False)
    venue.put("salvos", "Open", lines=[{"screen": "room:Bar", "source": "news"}])
    for name in ("Morning", "Evening"):
        venue.call_as("Fitter", "PUT", f"/schedules/{name}", {"salvo": "Open", "days": ["mon"], "times": ["10:00"]})
    venue.put("accounts", "Fitter", role="admin")
    with venue.page("admin", "admin") as admin:
        admin.tab("setup/accounts")
        press(admin, ("Fitter", "Delete"))
        admin.wait_text("dialog", "These schedules will keep running, and belong to admin: Morning, Evening.")
        true("stop working: " not in admin.text("dialog"), "no schedule is said to stop")
        keep(admin, "delete-admin")
        admin.press(".form-dialog .danger")
        admin.wait("the new owner", lambda: venue.control.call("GET", "/schedules/Morning")["owner"] == "admin")


def test_the_dialog_says_for_whom_a_wall_stops_and_what_a_replacement_cannot_do(lab):
    venue = Venue(lab, {}, SOURCES, real=False)
    for screen in ("bar-1", "bar-2", "bar-3", "lounge-1", "tablet"):
        can = ["power"] if screen == "tablet" else ["power", "tile", "volume"]
        venue.crowd.add(screen, "consumer", "Tablet" if screen == "tablet" else f"TV {screen[-1]}", can=can)
    venue.crowd.add("tablet-2", "consumer", "Tablet")
    venue.control.wait_heard("tablet-2", "bar-1", "bar-2", "bar-3", "lounge-1", "tablet")
    venue.put("rooms", "Bar", screens=["bar-*"])
    venue.put("rooms", "Lounge", screens=["lounge-1"])
    venue.put("walls", "Big", layout="1x2", screens=["bar-1", "bar-2"])
    venue.put("salvos", "Match", lines=[{"screen": "Big", "source": "satellite"}])
    venue.put("salvos", "Evening", lines=[{"screen": "bar-*", "source": "news"}])
    venue.put("schedules", "Daily", salvo="Evening", days=["mon"], times=["18:00"])
    venue.put("accounts", "Till", role="staff", rooms=["Bar"])
    venue.control.switch(["Big"], "news")
    with venue.page("admin", "admin") as admin:
        open_device(admin, "bar-1")
        choose_setting(admin, "Room", "Lounge")
        admin.wait_text(
            WARNING,
            "These presets will stop working: Match (for the account Till). "
            "These video walls will stop working: Big (for the account Till).",
        )
        admin.does("Cancel", answer="Nothing was changed")
        equal(
            admin.run("return staffText({accounts: [], rooms: ['Bar'], other_rooms: true}).replace(/[^\\w ,]/g, '')"),
            "staff of Bar, another room",
            "what a caller reads who may not list accounts",
        )

        venue.crowd.stop("bar-2")
        wait_device(venue, "bar-2", replaceable=True)
        open_device(admin, "bar-2")
        press(admin, "Replace")
        choose(admin, "Tablet (tablet)")
        admin.press(".form-dialog .danger")
        admin.wait_text(WARNING, "Daily (for 1 of 3 screens)")
        admin.wait_text(WARNING, "These video walls will stop working: Big (completely).")
        admin.wait_text(WARNING, "The replacement will not match bar-*. Give it a name that matches")
        admin.does("Save anyway", answer="Replaced")
        admin.tab("screens")
        admin.wait(
            "the wall's advice",
            lambda: "does not support video walls" in admin.run("return wallProblems()[0]?.text ?? ''"),
        )


def test_a_failed_check_says_so_and_cancel_holds_during_a_slow_one(lab):
    venue = Venue(lab, ROOMS, SOURCES, real=False)
    venue.put("salvos", "Match", lines=[{"screen": "room:Bar", "source": "news"}])
    with venue.page("admin", "admin") as admin:
        admin.run(FAIL_AND_HOLD_CHECKS)
        admin.run("confirmDelete('salvos', 'Match', 'It is gone for good.')")
        admin.wait_text(WARNING, "could not check what this affects")
        admin.press(".form-dialog .danger")
        admin.wait("the second check", lambda: admin.run("return 'releaseCheck' in window"))
        admin.press("Cancel")
        equal(admin.run("return releaseCheck().then(() => methods)"), [], "the edits that were sent")


def test_a_limited_operator_sees_the_week_with_a_preset_of_several_rooms(lab):
    venue = Venue(lab, ROOMS, SOURCES, real=False)
    venue.put("salvos", "Open", lines=[{"screen": f"room:{room}", "source": "news"} for room in ("Bar", "Terrace")])
    venue.put("schedules", "Morning", salvo="Open", days="mon tue wed thu fri sat sun".split(), times=["10:00"])
    with venue.page(rooms=["Bar"]) as anna:  # which fails if a script has
        anna.tab("schedules")
        anna.press("Next week")
        anna.wait_text(".week-day", "Morning")


def test_a_schedule_is_not_saved_twice_after_a_lost_response(lab):
    venue = Venue(lab, ROOMS, SOURCES, real=False)
    venue.put("salvos", "Match", lines=[{"screen": "room:Bar", "source": "news"}])
    with venue.page("admin", "admin") as admin:
        admin.tab("schedules")
        admin.press("Add schedule")
        choose(admin, "Match")
        fill(admin, "Time", "20:00")
        admin.run(LOSE_NEXT_RESPONSE)
        admin.press("Save")
        admin.wait("the saved schedule", lambda: admin.run("return model.schedules.has('Match')"))
        admin.wait_text("dialog .form-problem", "The server is not responding")
        admin.press("Save")
        admin.wait_text("dialog .form-problem", "already")
        equal([one["name"] for one in venue.control.call("GET", "/state")["schedules"]], ["Match"], "the schedules")
