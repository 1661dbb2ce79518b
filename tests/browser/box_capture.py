"""An admin adds a capture card to a real box, whose stand-in encoder then reports a reduced picture."""

from box_desks import adopt_box_with_card, driver
from box_sources import SUBMIT, add, field
from case import equal, exits, true
from engineer import choose, write
from networks import keep
from venue import SIZES, Venue

DETAIL = "sending {} at 60 frames per second instead of 1920x1080 at 60, because the source's host is too slow; run fewer sources or programs on it"
# What a form sends if nobody touches it, after each of these boxes was chosen.
UNTOUCHED = """
    const fields = NODE_TYPES.capture.fields(arguments[0]);
    return [true, undefined, true].map((can_auto_size) => {
      fields.offer({can_auto_size, capture_devices: [], sound_inputs: []});
      return fields.read();
    });"""


def try_and_save(admin, action, answer):
    admin.press(SUBMIT)
    admin.wait_text(SUBMIT, action)
    admin.does(SUBMIT, answer=answer)


def check_defaults(admin):
    for stored, sent in (({}, [{"size": "auto"}, {}, {"size": "auto"}]),
                         ({"type": "capture"}, [{}, {}, {}]),
                         ({"type": "capture", "size": "640x360", "frame_rate": 59.94}, [{}, {}, {}]),
                         ({"type": "capture", "size": "auto", "frame_rate": 50}, [{}, {"size": None}, {}])):
        equal(admin.run(UNTOUCHED, stored), sent, f"the request for {stored} to a current, an old and a current box")


def check_a_reduced_picture(venue, admin, box, card):
    for size in ("960x540", "1280x720"):
        detail = DETAIL.format(size)
        (box.programs / "warning.new").write_text(f"reduced-quality\n{detail}")
        (box.programs / "warning.new").replace(box.programs / "warning")
        admin.wait_text(".device-panel", f"Reduced quality {detail.capitalize()}.")
    keep(admin, "capture-reduced")
    equal((venue.control.devices()[card]["look"], venue.control.devices()[card]["verdict"]), ("ok", None), "a warning is no problem")
    exits(box.yoke("pair", "bar-left", card, "--wait", "active", "--timeout", "60"), 0, "pair")
    for host in (box, venue.agents["bar-left"]):
        for node in (card, "bar-left"):
            said = exits(host.yoke("why", node), 0, "why").out
            true(f"{detail} [reduced-quality]" in said and "connection" not in said, said)


def test_a_new_card_is_automatic_and_a_reduction_is_explained(lab):
    venue = Venue(lab, {"Bar": ["Left"]}, [])
    box = adopt_box_with_card(venue)
    with venue.page("admin") as admin:
        admin.tab("devices")
        check_defaults(admin)
        add(admin, "Capture card")
        admin.wait_text(field("device"), "video0")
        write(admin, field("name"), "Sky")
        choose(admin, "50 per second", field("frame_rate"))
        keep(admin, "capture-form")
        try_and_save(admin, "Add", "Done Added Sky")
        card = next(box.etc.glob(f"{box.id}-*.json")).stem
        equal([driver(box, card).get(member) for member in ("size", "frame_rate", "max_pixels")], ["auto", 50, None], "the new source")
        admin.wait_text(".box-panel", "Picture size Automatic Frame rate 50 per second")
        check_a_reduced_picture(venue, admin, box, card)

        admin.resize(SIZES[2])
        admin.activate("Change")
        choose(admin, "Automatic", field("frame_rate"))
        admin.audit("a card's form on a phone")
        keep(admin, "capture-phone")
        try_and_save(admin, "Save", "Done Saved")
        equal([driver(box, card).get(member) for member in ("size", "frame_rate")], ["auto", None], "the changed source")
