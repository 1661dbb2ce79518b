"""A desk is one tile. The nodes are simulated; test_control_desks.c has the rules."""

from case import equal
from device_panel import choose_setting, open_device
from lab import Lab
from venue import SIZES, Venue

FIRST, SECOND, THIRD = (f"[data-screen=office-desk-{number}]" for number in (1, 2, 3))
IDS = "return [...document.querySelectorAll(arguments[0])].map((e) => e.dataset.screen ?? e.dataset.source)"
# A device's severity right after a change and 3 s later, by a clock that stands still.
SEVERITIES = """
    const [what, id, change] = arguments, table = model[what + "s"], real = table.get(id);
    const severityAt = (ms) => { performance.now = () => ms; return deviceSeverity(table.get(id)); };
    table.set(id, { ...real, look: "ok", asked: null, switchedAt: undefined });
    performance.now = () => 0;
    handleChange(what, { ...real, asked: null, ...change });
    const severities = [0, 3000].map(severityAt);
    delete performance.now;
    handleChange(what, real);
    return severities;
"""


def office(lab: Lab) -> Venue:
    """Two desks have the input driver. The third has a USB source that is not linked yet."""
    venue = Venue(lab, {"Office": ["Desk 1", "Desk 2", "Desk 3"]}, ["Booking PC", "Edit PC"], real=False)
    for number in (1, 2):
        venue.crowd.add(
            f"office-desk-{number}-input",
            "producer",
            f"Keyboard {number}",
            "usb",
            media={"host": f"10.0.0.{number}", "input_port": 9758},
        )
    venue.crowd.add("booking-pc-input", "consumer", "Booking input", "usb")
    venue.crowd.add("edit-usb", "consumer", "Edit port", "usb")
    venue.crowd.add("tablet", "producer", "Tablet", "usb")
    venue.crowd.add("payroll", "producer", "Payroll", media={"group": "239.10.0.5", "port": 5004, "seal": "x"})
    venue.control.wait_heard(*venue.crowd.nodes)
    venue.put("screens", "edit-usb", belongs="edit-pc")
    venue.control.switch(["office-desk-1", "office-desk-2"], "booking-pc")
    venue.control.switch(["booking-pc-input"], "office-desk-1-input")
    return venue


def test_a_desk_is_one_tile_that_names_its_computer(lab: Lab) -> None:
    venue = office(lab)
    with venue.page("admin", "admin", size=SIZES[2]) as admin:
        open_device(admin, "payroll", advanced=True)
        admin.wait_text("[data-field=Video]", "Encrypted")
        open_device(admin, "tablet")
        choose_setting(admin, "Linked to", "Screen: Office Desk 3")
        admin.wait_answer("Tablet is linked to screen Office Desk 3")
        admin.tab("screens")
        venue.control.switch(["office-desk-3"], "edit-pc")
        for tile, text in ((FIRST, "Booking PC"), (SECOND, "View only: Desk 1 has it"), (THIRD, "Edit PC")):
            admin.wait_text(f"{tile} .mark-desk", text)
        equal(
            admin.run(IDS, "#rooms .tile, #sources .source"),
            ["office-desk-1", "office-desk-2", "office-desk-3", "booking-pc", "edit-pc", "payroll", ""],
            "tiles and sources",
        )
        equal(admin.text("#problems summary"), None, "problems while a desk watches")
        equal(
            admin.run(SEVERITIES, "screen", "booking-pc-input", {"look": "nostream"}),
            [None, "amber"],
            "a port that its desk leaves",
        )
        for what, device in (("screen", "office-desk-1"), ("source", "booking-pc")):
            equal(
                admin.run(SEVERITIES, what, device, {"look": "unreached", "discovering": True}),
                [None, None],
                f"a {what} that is not heard yet",
            )
            equal(
                admin.run(
                    f"return {what}State({{ ...model.{what}s.get(arguments[0]), discovering: true }}).label", device
                ),
                "Checking",
                "its label",
            )
        lines = [
            {"screen": "office-desk-1", "outcome": "locked", "by": "Marc", "until": 0},
            {"screen": "office-desk-2", "outcome": "active"},
            {"screen": "edit-usb", "outcome": "active", "follower": True},
            {"screen": "booking-pc-input", "outcome": "saved", "released": True},
        ]
        equal(
            admin.run("return failureHeading(arguments[0])", lines),
            "1 of 2 switched",
            "the heading with ports that followed",
        )

        venue.crowd.stop("tablet")
        admin.wait_text(f"{THIRD}[data-tone=amber] .mark-warning", "USB: Offline")
        venue.crowd.stop("booking-pc")
        admin.wait_text(f"{FIRST}[data-tone=red] .mark-desk", "Booking PC")
        admin.switch("payroll", "office-desk-1", answer="cannot decrypt Payroll without yoke's own player")
        equal(
            admin.run(
                "const e = document.querySelector('.toast small'); return [e.scrollWidth "
                "- e.clientWidth, e.scrollHeight - e.clientHeight]"
            ),
            [0, 0],
            "the part of a long toast that is cut off",
        )
        admin.audit("desks", axe=False)
        open_device(admin, "office-desk-3")
        admin.wait_text(".device-panel", "Go to Tablet")
        admin.tab("grid")
        admin.wait_text("#tab-grid thead", "Booking PC Offline")
        admin.run(
            "const get = model.sources.get.bind(model.sources);"
            "model.sources.get = (id) => id === 'booking-pc' ? { ...get(id), discovering: true } : get(id)"
        )
        admin.tab("screens")
        admin.tab("grid")
        admin.wait_text("#tab-grid thead", "Booking PC Checking")

        venue.crowd.stop("office-desk-1-input")
        removal = {"method": "PUT", "path": "/sources/office-desk-1-input", "body": {"number": None}}
        admin.wait(
            "the use of a keyboard",
            lambda: (
                admin.run("return impactOf([arguments[0]])", removal)["warning"] == "It is in use on: Booking input."
            ),
        )
