"""An admin adds a capture card to a real box, whose stand-in encoder then reports a reduced picture."""

import usb_sound
from box_desks import adopt_box_with_card, driver
from box_sources import SUBMIT, add, field
from case import equal, exits, true
from engineer import choose, write
from lab import wait_for
from networks import keep
from venue import SIZES, Venue

DETAIL = (
    "sending {} at 60 frames per second instead of 1920x1080 at 60, because the source's host is too slow; "
    "run fewer sources or programs on it"
)
# What a form sends if nobody touches it.
UNTOUCHED = """
    const fields = NODE_TYPES.capture.fields(arguments[0]);
    fields.offer({capture_devices: [], sound_inputs: [], nodes: []});
    return fields.read();"""
# The sound that a form sends for a card with sound, for one without, and for the first again; then after a refresh.
SOUNDS = """
    const [type, stored, chosen] = arguments;
    const fields = NODE_TYPES[type].fields(stored);
    const box = {capture_devices: [{id: "a", name: "A", has_sound: true}, {id: "b", name: "B"}],
        sound_inputs: [{id: "mic", name: "Mic"}], nodes: []};
    const choose = (member, value) => {
      Object.assign(fields.root.querySelector(`[data-member="${member}"]`), {value}).dispatchEvent(new Event("change"));
      return fields.read().sound_input ?? null;
    };
    fields.offer(box);
    if (chosen !== null) choose("sound_input", chosen);
    const sent = ["a", "b", "a"].map((card) => choose("device", card));
    fields.offer(box);
    return [...sent, fields.read().sound_input ?? null];"""

# Whether a form ticks low delay once it has sound, and what it sends before and after a press on that.
LOW_DELAY = """
    const [type, stored] = arguments;
    const fields = NODE_TYPES[type].fields(stored), control = (member) => fields.root.querySelector(`[data-member="${member}"]`);
    fields.offer({capture_devices: [], sound_inputs: [{id: "mic", name: "Mic"}], nodes: [{id: "pc-input"}]});
    Object.assign(control("sound_input"), {value: "mic"}).dispatchEvent(new Event("change"));
    const sent = [control("low_delay").checked, fields.read().low_delay];
    control("low_delay").click();
    return [...sent, fields.read().low_delay];"""


def try_and_save(admin, action, answer):
    admin.press(SUBMIT)
    admin.wait_text(SUBMIT, action)
    admin.does(SUBMIT, answer=answer)


def check_defaults(admin):
    for stored, sent in (
        ({}, {"size": "auto"}),
        ({"type": "capture"}, {}),
        ({"type": "capture", "size": "640x360", "frame_rate": 59.94}, {}),
        ({"type": "capture", "size": "auto", "frame_rate": 50}, {}),
    ):
        equal(admin.run(UNTOUCHED, stored), sent, f"the request for {stored}")


def check_the_proposed_sound(admin):
    for kind, stored, chosen, sent in (
        ("capture", {}, None, ["auto", None, "auto", "auto"]),
        ("capture", {}, "", [None] * 4),
        ("capture", {}, "mic", ["mic"] * 4),
        ("computer", {}, None, [None] * 4),
        ("capture", {"type": "capture", "device": "a"}, None, [None] * 4),
    ):
        equal(admin.run(SOUNDS, kind, stored, chosen), sent, f"the sound of {kind} {stored} after choosing {chosen}")


def check_a_reduced_picture(venue, admin, box, card):
    for size in ("960x540", "1280x720"):
        detail = DETAIL.format(size)
        (box.programs / "warning.new").write_text(f"reduced-quality\n{detail}")
        (box.programs / "warning.new").replace(box.programs / "warning")
        admin.wait_text(".device-panel", f"Reduced quality {detail.capitalize()}.")
    keep(admin, "capture-reduced")
    equal(
        (venue.control.devices()[card]["look"], venue.control.devices()[card]["verdict"]),
        ("ok", None),
        "a warning is no problem",
    )
    exits(box.yoke("pair", "bar-left", card, "--wait", "active", "--timeout", "60"), 0, "pair")
    for host in (box, venue.agents["bar-left"]):
        for node in (card, "bar-left"):
            said = exits(host.yoke("why", node), 0, "why").out
            true(f"{detail} [reduced-quality]" in said and "connection" not in said, said)


def check_low_delay(admin, box, card):
    for kind, stored, is_default in (
        ("computer", {}, True),
        ("capture", {"id": "pc", "type": "capture"}, True),
        ("capture", {"id": "sky", "type": "capture"}, False),
    ):
        equal(admin.run(LOW_DELAY, kind, stored), [is_default, is_default, not is_default], f"{kind} {stored}")
    equal(driver(box, card).get("low_delay"), None, "the default")
    admin.activate("Change")
    admin.press(field("low_delay"))
    try_and_save(admin, "Save", "Done Saved")
    admin.wait_text(".box-panel", "Low delay On")
    equal(driver(box, card).get("low_delay"), True, "once chosen")
    admin.activate("Change")
    choose(admin, "None", field("sound_input"))
    try_and_save(admin, "Save", "Done Saved")
    wait_for("it goes with the sound", lambda: not {"audio", "low_delay"} & set(driver(box, card)))


def test_a_new_card_is_automatic_and_a_reduction_is_explained(lab):
    venue = Venue(lab, {"Bar": ["Left"]}, [])
    box = adopt_box_with_card(venue)
    usb_sound.plug_in(box.host, 2, 1)
    with venue.page("admin") as admin:
        admin.tab("devices")
        check_defaults(admin)
        check_the_proposed_sound(admin)
        add(admin, "Capture card")
        admin.wait_text(field("device"), "video0")
        write(admin, field("name"), "Sky")
        choose(admin, "50 per second", field("frame_rate"))
        keep(admin, "capture-form")
        choose(admin, "Anyone on the network", field("encrypt"))  # the venue's screen has no player that decrypts
        try_and_save(admin, "Add", "Done Added Sky")
        card = next(box.etc.glob(f"{box.id}-*.json")).stem
        equal(
            [driver(box, card).get(member) for member in ("size", "frame_rate", "max_pixels", "audio")],
            ["auto", 50, None, "auto"],
            "the new source",
        )
        admin.wait_text(".box-panel", "Picture size Automatic Frame rate 50 per second")
        check_a_reduced_picture(venue, admin, box, card)

        admin.resize(SIZES[2])
        admin.activate("Change")
        choose(admin, "Automatic", field("frame_rate"))
        admin.audit("a card's form on a phone")
        keep(admin, "capture-phone")
        try_and_save(admin, "Save", "Done Saved")
        equal(
            [driver(box, card).get(member) for member in ("size", "frame_rate", "audio")],
            ["auto", None, "auto"],
            "the changed source",
        )
        check_low_delay(admin, box, card)
