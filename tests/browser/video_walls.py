"""Video walls on the page: making, switching, splitting and editing one, a gap, presets, and the bezel."""

import sites
from case import equal
from device_panel import field, open_device
from venue import SIZES, Venue

WALL = [f"bar-tv-{number}" for number in range(1, 5)]
IN_ORDER = [[2, 2, 1, 1], [2, 2, 1, 2], [2, 2, 2, 1], [2, 2, 2, 2]]

MAIN = "[data-wall='Bar wall']"


def bar(lab, screens=9):
    """Its last screen is too old for walls."""
    venue = Venue(lab, {"Bar": sites.numbered("TV", screens)}, ["Satellite 1", "Satellite 2", "Music"], real=False)
    for number in range(1, screens):
        venue.crowd.nodes[f"bar-tv-{number}"]["can"] = ["bezel", "mute", "power", "rotate", "tile", "volume"]
    sites.show(venue, music="*")
    return venue


def tile_of(screen):
    return f"[data-screen={screen}]"


def wait_tiles(person, venue, wanted):
    def tiles():
        by_id = {screen["id"]: screen["tile"] for screen in venue.control.call("GET", "/state")["screens"]}
        return [by_id[screen] for screen in WALL]

    person.wait(f"the tiles {wanted}", lambda: tiles() == wanted)


def audit_everywhere(person, what):
    for size in SIZES:
        person.resize(size)
        for scheme in ("light", "dark"):
            person.media(prefers_color_scheme=scheme)
            person.audit(f"{what} at {size}, {scheme}", axe=(size, scheme) == (SIZES[2], "light"))


def test_an_operator_makes_a_wall_and_staff_switch_it_with_two_taps(lab):
    venue = bar(lab)
    swapped = [IN_ORDER[1], IN_ORDER[0], *IN_ORDER[2:]]
    with venue.page("Anna", "operator", size=SIZES[1]) as anna:
        for what in (*map(tile_of, WALL), "Make wall", "Bar TV 1, top left", "Bar TV 2, top right"):
            anna.press(what)
        equal(anna.texts(".wall-picture button"), ["TV 2", "TV 1", "TV 3", "TV 4"], "after the swap")
        audit_everywhere(anna, "the dialog")
        anna.resize(SIZES[1])
        anna.run("document.querySelector('dialog select').value = 'satellite-1'")
        anna.does(".wall-dialog .primary", answer="Wall joined Bar wall: Satellite 1")
        wait_tiles(anna, venue, swapped)
        anna.does(MAIN, "Split wall", answer="Wall split")
        wait_tiles(anna, venue, [None] * 4)
        anna.does("Undo", answer="Undone")
        wait_tiles(anna, venue, swapped)
        anna.tab("grid")
        anna.wait_text("#tab-grid tbody", "Bar wall 2 \u00d7 2 screens TV 5")
        anna.does("#tab-grid tbody tr:nth-child(2) td:nth-of-type(3)", answer="Bar wall: Music")
        wait_tiles(anna, venue, swapped)

    with venue.page("Sam", "staff", size=SIZES[2]) as sam:
        sam.tap(MAIN)
        sam.tap("[data-source=satellite-2]")
        sam.wait_answer("Bar wall: Satellite 2")
        wait_tiles(sam, venue, swapped)

        venue.control.switch([WALL[3]], "music")
        sam.wait_text(MAIN, "TV 4 shows Music")
        sam.press("#problems summary")
        sam.wait_text("#problems .card", "Bar wall incomplete TV 4 shows Music. Select the wall and a source")
        equal(sam.text("#problems summary").split(), ["1", "problem"], "the count")
        sam.press("#problems summary")
        audit_everywhere(sam, "a wall with a gap")
        sam.does(MAIN, "[data-source=satellite-1]", answer="Bar wall: Satellite 1")
        wait_tiles(sam, venue, swapped)

        venue.control.switch(WALL, "music")
        sam.does(*map(tile_of, WALL), "[data-source=satellite-2]", answer="Bar wall: Satellite 2 (wall split)")
        venue.control.switch(WALL, "music")
        sam.wait_text(tile_of(WALL[3]), "Music")
        sam.does(tile_of(WALL[0]), "More actions", "Join wall", answer="Wall joined Bar wall: Music")
        wait_tiles(sam, venue, swapped)
        venue.crowd.stop(WALL[2])
        sam.wait_text(MAIN, "TV 3: ")
        sam.does(MAIN, "[data-source=satellite-2]", answer="3 of 4 switched")


def test_a_presets_wall_gets_a_name_and_a_bezel(lab):
    venue = bar(lab, 6)
    row = [[1, 4, 1, column] for column in range(1, 5)]
    venue.control.call("POST", "/switch", {"screens": WALL, "source": "satellite-1", "wall": "1x4"})
    with venue.page("admin", size=SIZES[0]) as admin:
        wait_tiles(admin, venue, row)
        venue.put("salvos", "Match", record=["*"], settings=True)
        admin.does(
            "[data-wall]", "[data-source=satellite-2]", answer="Bar TV 1-4: Satellite 2 as a 1\u00d74 video wall"
        )
        wait_tiles(admin, venue, row)

        admin.tab("salvos")
        admin.wait_text(".listing", "1\u00d74 video wall TV 1 TV 2 TV 3 TV 4")
        admin.press(".listing tr:has(.wall-summary) button")
        admin.press(".wall-layouts [aria-label^='2']")
        audit_everywhere(admin, "the preset editor")
        admin.does("Save", answer="Saved")
        admin.resize(SIZES[0])
        lines = {line["screen"]: line for line in venue.control.call("GET", "/salvos/Match")["lines"]}
        equal(
            [(lines[screen]["tile"], lines[screen]["set"]["power"]) for screen in WALL],
            [(tile, "on") for tile in IN_ORDER],
            "the preset",
        )
        admin.press("Run")
        wait_tiles(admin, venue, IN_ORDER)
        admin.tab("log")
        admin.wait_text(".listing", "Bar TV 1-4: Satellite 1 as a 2\u00d72 video wall")
        admin.does("Revert", answer="Undone")
        wait_tiles(admin, venue, row)

        admin.tab("screens")
        admin.does(
            "[data-wall]",
            "More actions",
            "Name wall",
            ".wall-layouts [aria-label^='2']",
            "Save",
            answer="Bar wall: Satellite 2",
        )
        wait_tiles(admin, venue, IN_ORDER)
        admin.tab("salvos")
        admin.press("Back to preset")
        admin.wait_text(".listing", "Bar wall 2 \u00d7 2 screens Satellite 1")
        admin.press("Add screens")
        admin.press("Bar wall")
        admin.run("document.querySelector('dialog select').value = JSON.stringify({source: 'music'})")
        admin.does("Save", answer="Saved")
        lines = {line["screen"]: line for line in venue.control.call("GET", "/salvos/Match")["lines"] if "tile" in line}
        equal(
            [(lines[screen]["tile"], lines[screen]["source"]) for screen in WALL],
            [(tile, "music") for tile in IN_ORDER],
            "the picked wall",
        )

        open_device(admin, WALL[0], advanced=True)
        admin.press(field("Bezel"))
        admin.run(
            "document.querySelectorAll('dialog [type=number]').forEach((field, "
            "index) => { field.value = [1.2, 2][index]; })"
        )
        admin.audit("the bezel dialog")
        admin.does("Save", answer="Bar wall: bezel 1.2% \u00d7 2%")
        equal(
            [venue.crowd.nodes[screen]["settings"]["bezel"][1] for screen in WALL],
            ["12,20"] * 4,
            "what the screens have saved",
        )

        admin.tab("screens")
        for what in (MAIN, "More actions", "Edit wall", ".wall-dialog summary"):
            admin.press(what)
        admin.audit("editing a wall")
        admin.does("Delete", "[aria-label='Delete Bar wall?'] .danger", answer="Deleted Bar wall")
        admin.wait_text("[data-wall]", "Video wall")
