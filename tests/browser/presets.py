"""The Presets tab, a room's part of a preset, and the active preset."""

from case import equal
from engineer import at, choose, dialog, press, switches, wait_device, wait_shows, write
from preview_rig import Previews
from venue import SIZES, Venue

ROOMS = {"Bar": ["TV 1", "TV 2", "TV 10"], "Terrace": ["Left", "Right"]}
SOURCES = ["Satellite", "News"]

# The nearest pure colour at these fractions of the open preset's map; null where it is clear.
MAP_COLOURS = """const map = document.querySelector(".preset-details .preset-map");
return arguments[0].map(([x, y]) => {
  const copy = document.createElement("canvas").getContext("2d");
  copy.drawImage(map, -Math.round(x * map.width), -Math.round(y * map.height));
  const [red, green, blue, alpha] = copy.getImageData(0, 0, 1, 1).data;
  return alpha === 0 ? null : "#" + [red, green, blue].map((value) => value > 127 ? "f" : "0").join("");
})"""


def row_button(person, row, label):
    return f"[aria-label={label}]:is(tr:has({at(person, row, 'Screens')}) *)"


def test_a_preset_is_edited_previewed_run_and_updated(lab):
    venue = Venue(lab, ROOMS, SOURCES)
    venue.put("salvos", "Close", lines=[{"screen": "*", "source": None}])
    venue.control.switch(["bar-tv-2"], "satellite")
    venue.control.call("PUT", "/locks", {"screens": ["bar-tv-1"]})
    venue.agents["terrace-right"].stop()
    venue.control.wait_heard("terrace-right", heard=False)

    def lines():
        return {line["screen"]: line["source"] for line in venue.control.call("GET", "/salvos/Match")["lines"]}

    with venue.page(rooms=list(ROOMS)) as anna:
        anna.tab("salvos")
        anna.wait_text(".preset-title", "5 screens")
        anna.wait_text("#hint", "This account cannot edit this preset.")
        with dialog(anna, "New preset"):
            anna.keys("close")
            choose(anna, "Satellite")
            press(anna, "All screens", "Save")
            anna.wait_text("dialog", "The name Close is already in use")
            write(anna, "Name", "a/b?")
        anna.wait_text(".listing", "All of Terrace Satellite")
        write(anna, "Name", "Match")
        with dialog(anna, "Add screens"):
            anna.press("TV 10")
            choose(anna, "News")
        anna.wait_text(".listing", "The rest of Bar Satellite")
        with dialog(anna, row_button(anna, "All of Terrace", "Edit")):
            choose(anna, "News")
        equal(lines(), {"room:Bar": "satellite", "room:Terrace": "news", "bar-tv-10": "news"}, "the lines")

        press(anna, "Confirm before running", "Preview")
        anna.wait_text(".notice", "Preview: nothing was switched 1 locked, 1 offline, 2 would change, 1 unchanged.")
        anna.wait_text(
            ".listing",
            "Bar TV 1 Satellite Locked by root until HH:MM, will not switch Terrace Right News Offline, will switch "
            "when it reconnects Bar TV 10; Terrace Left News Will switch Bar TV 2 Satellite No change",
        )
        equal(len(switches(venue)), 1, "requests before Run")
        anna.wait("the confirmation", lambda: anna.run("return openPreset().ask"))
        # Both presses in one script: a stalled machine would let the question end between them.
        equal(
            anna.run(
                "const run = document.querySelector('.salvo-run'); run.click(); renderFrame();"
                "const question = run.innerText; run.click(); return question"
            ),
            "Confirm",
            "after one press",
        )
        anna.wait_text(".notice", "3 of 5 switched")
        anna.wait_text(".listing", "Bar TV 10; Terrace Left News Switched Bar TV 2 Satellite No change")
        wait_shows(venue, "news", "bar-tv-10", "terrace-left")
        equal(len(switches(venue)), 2, "requests after Run")

        anna.press("Back to preset")
        # A screen that was forgotten does not stand in the way of the next edit.
        venue.put(
            "salvos",
            "Match",
            lines=[{"screen": key, "source": value} for key, value in {**lines(), "terrace-right": None}.items()],
        )
        venue.put("screens", "terrace-right", number=None)
        anna.wait_text(".listing", "Screen not found")
        anna.press(row_button(anna, "All of Terrace", "Remove"))
        anna.press(".form-dialog .danger")
        anna.wait_text(".preset-list", "Match 3 screens")
        with dialog(anna, "Update from current", "Save anyway"):
            press(anna, "TV 1", "Update")
        equal(lines(), {"bar-tv-2": "satellite", "bar-tv-10": "news"}, "what was recorded")
        press(anna, "More actions", "Delete preset", "Delete")
        anna.wait("no Match", lambda: "Match" not in anna.text(".preset-list"))


def test_a_room_runs_its_part_of_a_preset_that_was_saved_with_a_wall(lab):
    venue = Venue(lab, ROOMS, SOURCES, real=False)
    for screen in ("bar-tv-1", "bar-tv-2", "terrace-left", "terrace-right"):
        venue.crowd.update(screen, can=["tile", "volume"])
        wait_device(venue, screen, can=["tile", "volume"])
    venue.control.call("POST", "/switch", {"screens": ["bar-tv-1", "bar-tv-2"], "source": "satellite", "wall": "1x2"})
    venue.control.switch(["terrace-left", "terrace-right"], "news")
    with venue.page("admin", "admin") as admin:
        rig = Previews(venue, admin)
        rig.service.start()
        rig.send_all("#f00", "#00f")
        admin.tab("salvos")
        admin.wait_text(".preset-empty", "No presets yet")
        admin.run("saveAsPreset(['bar-tv-1', 'terrace-left', 'terrace-right'])")
        admin.keys("Open")
        admin.does("Save", answer="Created preset Open")
        admin.wait_text(".preset-title", "Open Active 4 screens; 1 other is not affected")
        equal(
            [line.get("tile") for line in venue.control.call("GET", "/salvos/Open")["lines"]],
            [[1, 2, 1, 1], [1, 2, 1, 2], None, None],
            "the tiles",
        )
        admin.wait(
            "the wall, an unaffected screen and the terrace in the map",
            lambda: admin.run(MAP_COLOURS, [[1 / 3, 1 / 3], [5 / 6, 1 / 3], [1 / 6, 2 / 3]]) == ["#f00", None, "#00f"],
        )
        admin.does("Rooms can run their part", answer="Each room can now run its part")
        venue.put("schedules", "Opening", salvo="Open", days=["sat"], times=["10:30"])
        admin.wait_text(".preset-schedule", "10:30")
        admin.audit("a preset")
        venue.control.switch(["*"], None)
        admin.wait("no active preset", lambda: "Active" not in admin.text("#tab-salvos"))

    venue.put(
        "salvos",
        "Open",
        lines=[
            {"screen": "room:Bar", "source": "satellite"},
            {"screen": "room:Terrace", "source": "news", "set": {"volume": 20}},
        ],
    )
    with venue.page("Olga", rooms=["Terrace"], size=SIZES[2]) as olga:
        olga.tab("salvos")
        olga.tap("Open")
        olga.wait_text("#hint", "This account cannot edit this preset.")
        olga.tap("Preview")
        olga.wait_text(".notice", "nothing was switched 2 would change.")
        olga.tap("Run")
        olga.wait_text(".notice", "Done 2 changed.")
        olga.wait_text(".preset-title", "Open Active 2 screens")
        olga.audit("a run on a phone")
        venue.crowd.stop("satellite")
        olga.wait("the offline source", lambda: olga.run("return Boolean(faultOf(model.sources.get('satellite')))"))
        olga.tap("All presets")
        equal(olga.text("#problems summary"), None, "problems, with an offline source that the room does not use")
        olga.wait(
            "the focus in the list", lambda: olga.run("return document.activeElement.matches('.preset-list > button')")
        )
    devices = venue.control.devices()
    equal([devices[screen]["shows"] for screen in ("bar-tv-1", "terrace-left")], [None, "news"], "what the rooms show")
