"""Video walls on the page: making one, its tiles, a wall with a gap, presets, and the bezel."""

import sites
from case import equal
from venue import SIZES, Venue

WALL = [f"bar-tv-{number}" for number in range(1, 5)]
IN_ORDER = [[2, 2, 1, 1], [2, 2, 1, 2], [2, 2, 2, 1], [2, 2, 2, 2]]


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


def test_staff_make_a_wall_on_a_phone(lab):
    venue = bar(lab)
    swapped = [IN_ORDER[1], IN_ORDER[0], *IN_ORDER[2:]]
    with venue.page("Sam", "staff", size=SIZES[2]) as sam:
        sam.does(tile_of(WALL[0]), "Video wall", answer="Select at least two screens")
        for what in (*map(tile_of, WALL[1:]), "Video wall", "Bar TV 1, top left", "Bar TV 2, top right"):
            sam.tap(what)
        equal(sam.texts(".wall-picture button"), ["TV 2", "TV 1", "TV 3", "TV 4"], "after the swap")
        sam.press(".wall-sources [data-source=music]", nth=2)
        audit_everywhere(sam, "the dialog")
        sam.tap(".wall-sources [data-source=satellite-1]")
        sam.wait_answer("Done Bar TV 1-4: Satellite 1 as a 2\u00d72 video wall")
        wait_tiles(sam, venue, swapped)
        sam.wait_text(tile_of(WALL[0]), "Satellite 1 Wall: top right")

        sam.does(tile_of(WALL[3]), "[data-source=satellite-1]", answer="Done Bar TV 4: Satellite 1")
        sam.wait_text(tile_of(WALL[0]) + "[data-paint=partial]", "Wall incomplete")
        sam.wait_text(".troubles", "1 problem")
        sam.does(tile_of(WALL[0]), answer="The wall is incomplete (no screen shows bottom right)")
        audit_everywhere(sam, "a wall with a gap")
        sam.does("Undo", answer="Undone")
        wait_tiles(sam, venue, swapped)

        sam.does(*map(tile_of, WALL), "Video wall", ".wall-sources [data-source=satellite-2]", answer="Done Bar TV 1-4: Satellite 2 as a 2\u00d72")
        wait_tiles(sam, venue, swapped)  # it has kept the arrangement
        venue.crowd.stop(WALL[2])
        sam.wait_text(tile_of(WALL[0]), "Wall incomplete")
        for what in (*map(tile_of, [*WALL, "bar-tv-5", "bar-tv-9"]), "Video wall"):
            sam.press(what)
        sam.wait_text("dialog", "Bar TV 3: offline Bar TV 9: does not support video walls")
        equal(sam.texts(".wall-sources button:not([aria-disabled])"), [], "sources for a wall that cannot be made")
        sam.audit("the dialog with obstacles")


def test_a_preset_keeps_its_wall_and_an_admin_sets_the_bezel(lab):
    venue = bar(lab, 5)
    row = [[1, 4, 1, column] for column in range(1, 5)]
    with venue.page("admin", size=SIZES[1]) as admin:
        admin.does(*(tile_of(screen) + " .row-name" for screen in WALL), "Video wall", ".wall-layouts [aria-label^='1']",
                   ".wall-sources [data-source=satellite-1]", answer="Done Bar TV 1-4: Satellite 1 as a 1\u00d74 video wall")
        admin.wait_text(tile_of(WALL[1]), "Wall: row 1, column 2")
        admin.audit("the button view")

        venue.put("salvos", "Match", record=["*"], settings=True)
        admin.tab("salvos")
        admin.wait_text(".listing", "Satellite 1 1\u00d74 video wall TV 1 TV 2 TV 3 TV 4")
        admin.press(".listing tr:has(.wall-summary) button")
        admin.press(".wall-layouts [aria-label^='2']")
        audit_everywhere(admin, "the preset editor")
        admin.does("Save", answer="Saved")
        lines = {line["screen"]: line for line in venue.control.call("GET", "/salvos/Match")["lines"]}
        equal([(lines[screen]["tile"], lines[screen]["set"]["power"]) for screen in WALL], [(tile, "on") for tile in IN_ORDER], "the preset")
        admin.audit("a preset with a wall")
        admin.does("Run", answer="Done")
        wait_tiles(admin, venue, IN_ORDER)
        admin.tab("log")
        admin.wait_text(".listing", "Bar TV 1-4: Satellite 1 as a 2\u00d72 video wall")
        admin.does("Revert", answer="Undone")
        wait_tiles(admin, venue, row)

        admin.tab("setup/displays")
        admin.press("Bezel of bar-tv-1: None")
        admin.run("document.querySelectorAll('dialog [type=number]').forEach((field, index) => { field.value = [1.2, 2][index]; })")
        admin.audit("the bezel dialog")
        admin.does("Save", answer="Done Bar TV 1-4: bezel 1.2% \u00d7 2%")
        equal([venue.crowd.nodes[screen]["settings"]["bezel"][1] for screen in WALL], ["12,20"] * 4, "what the screens have saved")
        admin.audit("the bezel in Setup", axe=False)
