"""Nothing is lost unless a dialog has said so first."""

from case import equal, true
from content import IMAGE, Menu, choose_files, take_shot
from engineer import at, dialog, press, switches, wait_device
from lab import Lab
from venue import SIZES, Person, Venue
from week_view import fill

TVS = ["bar-tv-1", "bar-tv-2", "bar-tv-3"]
CAN = ["captions", "message", "mute", "power", "volume"]
MESSAGE = {"text": "Last orders", "style": "banner", "for": 600}
POWER_BOX = "Also save power, volume and mute"
FILE_COLUMN_PX = 160
COUNT_PUTS = """const real = fetch;
window.puts = 0;
window.fetch = (url, options) => {
  puts += options?.method === "PUT";
  return real(url, options);
}"""


def check_update_from_current(venue: Venue, anna: Person) -> None:
    def lines() -> dict[str, tuple[str | None, dict[str, object] | None]]:
        saved = venue.control.call("GET", "/salvos/Late")["lines"]
        return {line["screen"]: (line.get("source"), line.get("set")) for line in saved}

    venue.put(
        "salvos",
        "Late",
        lines=[
            {"screen": "room:Bar", "source": "sport", "set": {"message": MESSAGE}},
            {"screen": TVS[0], "set": {"captions": True}},
        ],
    )
    venue.put("schedules", "Night", salvo="Late", days=["mon"], times=["23:00"])
    venue.control.switch(TVS, "news")
    anna.tab("salvos")
    anna.run(COUNT_PUTS)
    with dialog(anna, "Update from current", "Update"):  # the schedule loses nothing, so there is no question
        anna.wait_text("dialog", "Whatever is not ticked is removed from the preset")
        take_shot(anna, "update-from-current")
    expected = {"room:Bar": ("news", {"message": MESSAGE}), TVS[0]: (None, {"captions": True})}
    equal(lines(), expected, "the lines, without power")
    equal(anna.run("return puts"), 1, "the requests that saved them")

    with dialog(anna, "Update from current", "Update"):
        anna.press(POWER_BOX)
    equal(sorted(lines()["room:Bar"][1] or {}), ["message", "mute", "power", "volume"], "the settings, with power")

    with dialog(anna, "Update from current", "Save anyway"):
        press(anna, POWER_BOX, "TV 3", "Update")
        anna.wait_text("dialog", "These schedules will stop working: Night")
        anna.wait_text("dialog", "The preset will lose these settings: mute, power, volume.")
    expected = {TVS[0]: ("news", {"message": MESSAGE, "captions": True}), TVS[1]: ("news", {"message": MESSAGE})}
    equal(lines(), expected, "the lines, without a box and a screen")


def check_lines_of_removed_devices(venue: Venue, anna: Person) -> None:
    venue.put("salvos", "Old", lines=[{"screen": TVS[0], "source": "sport"}, {"screen": TVS[1], "source": "films"}])
    venue.crowd.stop("films")
    venue.control.wait_heard("films", heard=False)
    venue.put("sources", "films", number=None)
    anna.tab("salvos")
    anna.press("Old")
    anna.wait_text(".listing", "(removed)")
    with dialog(anna, "Add screens", "Cancel"):
        anna.wait_text("dialog", "This also deletes 1 line with a removed screen or source.")


def check_queue_survives_a_visit(venue: Venue, anna: Person) -> None:
    anna.tab("grid")
    press(anna, "Queue changes", ("TV 1", "Sport"))
    anna.tab("log")
    anna.tab("grid")
    anna.wait_text("#hint", "1 screen queued")
    anna.keys("Escape")
    anna.wait("an empty queue", lambda: not anna.texts(".grid-asked"))
    press(anna, ("TV 1", "Sport"), "Queue changes")
    anna.wait_text("#hint", "Changes apply immediately")
    equal(anna.texts(".grid-asked"), [], "the queue once it is off")


def check_queue_hides_undo(venue: Venue, anna: Person) -> None:
    anna.tab("grid")
    anna.does(at(anna, "TV 3", "Sport"), answer="Done Bar TV 3: Sport")
    press(anna, "Queue changes", ("TV 1", "Sport"))
    anna.wait_text("#hint", "1 screen queued")
    equal(anna.run("return byId('tools-grid').innerText.includes('Undo')"), False, "whether Undo is shown")
    before = len(switches(venue))
    anna.chord("Control", "z")
    anna.does("Take", answer="Done Bar TV 1: Sport")
    equal((len(switches(venue)), venue.control.devices()[TVS[2]]["shows"]), (before + 1, "sport"), "after Ctrl+Z")
    anna.does("#tools-grid .raised", "Queue changes", answer="Undone Bar TV 1")


def check_queue_leaves_out_a_lock(venue: Venue, anna: Person) -> None:
    venue.call_as("Marc", "PUT", "/locks", {"screens": [TVS[1]]})
    anna.tab("grid")
    anna.wait_text(".grid-frame", "Marc")
    press(anna, "Queue changes", ("TV 2", "Sport"))
    anna.wait_answer("Not queued Bar TV 2: locked by Marc until HH:MM")
    press(anna, ("Bar (3)", "Sport"))
    anna.wait_answer("2 screens queued: press Take Bar TV 2: locked by Marc until HH:MM, not queued")
    take_shot(anna, "grid-queue")
    anna.resize(SIZES[2])
    take_shot(anna, "grid-queue-phone")
    anna.keys("Escape")


CHECKS = (
    check_update_from_current,
    check_lines_of_removed_devices,
    check_queue_survives_a_visit,
    check_queue_hides_undo,
    check_queue_leaves_out_a_lock,
)


def test_presets_and_the_queue_lose_nothing_silently(lab: Lab) -> None:
    venue = Venue(lab, {"Bar": ["TV 1", "TV 2", "TV 3"]}, ["Sport", "News", "Films"], real=False)
    for screen in TVS:
        venue.crowd.update(screen, can=CAN)
        wait_device(venue, screen, can=CAN)
    with venue.page() as anna:
        for check in CHECKS:
            check(venue, anna)


def check_last_unpaused_file(menu: Menu, admin: Person) -> None:
    admin.does("[aria-label='Play dinner.png']", answer="Paused dinner.png")
    with dialog(admin, "Remove dinner.png", "Cancel"):
        equal("nothing left" in admin.text("dialog"), False, "whether a paused file has the warning")
    with dialog(admin, "Remove lunch.png", "Cancel"):
        admin.wait_text("dialog", "Menu will have nothing left to play.")


def check_label_in_a_box_error(menu: Menu, admin: Person) -> None:
    with dialog(admin, "Any time: lunch.png", "Cancel"):
        fill(admin, "First day", "2099-02-01")
        fill(admin, "Last day", "2099-01-01")
        admin.press("Save")
        admin.wait_text(".form-problem", "First day: 2099-02-01 is after the last day")
        equal(admin.run("return document.activeElement.dataset.member"), "first_day", "the focus")
    admin.wait_answer("Not saved First day: 2099-02-01")
    admin.press("Dismiss")


def check_file_column(menu: Menu, admin: Person) -> None:
    take_shot(admin, "content-1280")
    width = admin.run("return document.querySelector('.file-words').offsetWidth")
    true(width >= FILE_COLUMN_PX, f"the column File is {width} pixels wide")


def check_lost_playlist(menu: Menu, admin: Person) -> None:
    playlist = menu.box.media / menu.id / ".playlist.json"
    playlist.write_text("{")
    admin.run("contentTab.reload(arguments[0])", menu.id)
    admin.wait_text(".notice", "If this persists, delete /var/lib/yoke-media/")
    for path in list(playlist.parent.glob("[0-9a-f]*")):  # so that the server's copy does not know them
        path.rename(path.with_name(path.name[::-1]))
    playlist.unlink()
    admin.run("contentTab.reload(arguments[0])", menu.id)
    admin.wait_text(".notice", "2 files were recovered Their names, order, days and hours are gone.")
    admin.wait_text(".file", "Recovered file")
    admin.resize(SIZES[2])
    take_shot(admin, "recovered-phone")
    admin.audit("recovered files", axe=False)


FILE_CHECKS = (check_file_column, check_last_unpaused_file, check_label_in_a_box_error, check_lost_playlist)


def test_the_content_tab_says_what_is_lost(lab: Lab) -> None:
    menu = Menu(lab)
    with menu.venue.page("admin", size=(1280, 800)) as admin:
        admin.tab(f"content/{menu.id}")
        choose_files(admin, menu.file("dinner.png", IMAGE), menu.file("lunch.png", IMAGE))
        menu.wait_order(admin, "dinner.png", "lunch.png")
        for check in FILE_CHECKS:
            check(menu, admin)
