"""The page with a rack of fake appliances: faults, sources that cannot be decoded, names and replacement."""

from typing import Any

import appliance
import case
from appliance_rack import Rack
from case import equal
from device_panel import field, open_device
from engineer import choose, dialog, wait_device
from lab import Lab, wait_for
from venue import SIZES, Person, Venue

TVS = [f"tv-{number}" for number in range(1, 7)]


class Bar:
    """Sky 1 to 3 on two receivers each; a camera and a software screen that use ordinary streams."""

    def __init__(self, lab: Lab) -> None:
        self.venue = Venue(lab, {}, [])
        self.rack = Rack(lab.host("rack"))
        self.boxes: dict[str, appliance.Appliance] = {}
        for number in (1, 2, 3):
            self.add(
                f"sky-{number}",
                f"Sky {number}",
                "producer",
                self.rack.encoder(channel=number),
                media={"channel": number, "group": f"239.92.0.{number}"},
            )
        for number, screen in enumerate(TVS, 1):
            self.add(screen, f"TV {number}", "consumer", self.rack.decoder())
        self.venue.add("lobby", "consumer", "Lobby", real=False)
        self.venue.crowd.nodes["lobby"]["decodes"] = ["stream"]
        self.venue.add("camera", "producer", "Camera", media=case.MEDIA)
        self.venue.control.wait_heard(*self.boxes, "lobby", "camera")
        self.venue.put("rooms", "Bar", screens=[*TVS, "lobby"])
        self.venue.control.call(
            "POST",
            "/switch",
            {"lines": [{"screen": screen, "source": f"sky-{index // 2 + 1}"} for index, screen in enumerate(TVS)]},
        )

    def add(self, node_id: str, name: str, role: str, box: appliance.Appliance, **options: Any) -> None:
        self.boxes[node_id] = box
        self.venue.add(node_id, role, name, driver={"type": "jap", "host": box.address}, **options)


def check_undecodable_sources(bar: Bar, admin: Person) -> None:
    admin.wait_text("[data-screen=tv-1]", "Sky 1")
    admin.select("tv-1")
    admin.wait_text("[data-source=camera].unavailable", "Not available")
    admin.press("[data-screen=lobby]")
    admin.wait_text("[data-source=camera]", "Skips 1 screen")
    admin.does("[data-source=camera]", answer="1 of 2 switched Bar TV 1: cannot decode Camera")
    equal(bar.boxes["tv-1"].channel, 1, "the receiver's channel")
    admin.select()
    admin.press("[data-source=sky-3]")
    admin.wait("the screen that cannot show it", lambda: admin.texts(".tile.unavailable .caption b") == ["Lobby"])
    admin.audit("source first", axe=False)
    admin.tab("grid")
    admin.wait("hatched cells", lambda: len(admin.texts(".grid-frame td[aria-disabled]")) == len(TVS) + 3)
    admin.tab("salvos")
    with dialog(admin, "New preset"):
        admin.keys("Match")
        admin.press("TV 1")
        equal(admin.texts("dialog option:disabled"), ["Camera"], "sources that are not offered")
        admin.press("All of Bar")
        choose(admin, "Sky 3")
        admin.wait_text("dialog", "Bar Lobby: cannot decode Sky 3, keeps its source")
    equal(
        [line["screen"] for line in bar.venue.control.call("GET", "/salvos/Match")["lines"]],
        TVS,
        "the preset's screens",
    )
    open_device(admin, "lobby")
    admin.wait_text("[data-field=Fallback]", "Not supported")
    bar.venue.crowd.update("lobby", can=["fallback"])
    admin.find(field("Fallback"))
    equal(
        admin.run("return [...document.querySelector(arguments[0]).options].map((e) => e.text)", field("Fallback")),
        ["None", "Camera"],
        "the fallbacks",
    )


def check_problems(bar: Bar, admin: Person) -> None:
    address = {node_id: box.address for node_id, box in bar.boxes.items()}
    admin.tab("screens")
    admin.wait_text("[data-source=sky-1]", "No signal")
    admin.wait_text("[data-screen=tv-1]", "No signal")
    admin.wait_text("[data-screen=tv-3]", "Source offline")
    admin.wait_text("[data-screen=tv-5]", "Screen offline")
    admin.wait_text("#problems summary", "3 problems")
    admin.press("#problems summary")
    for text in (
        f"Sky 1 (2 screens) No signal since HH:MM. Check the input of the transmitter at {address['sky-1']}. "
        "Affected: Bar TV 1-2",
        f"Sky 2 (2 screens) Offline since HH:MM. Check power and network of the transmitter at {address['sky-2']}. "
        "Affected: Bar TV 3-4",
        f"Bar TV 5 Offline since HH:MM. Check power and network of the receiver at {address['tv-5']}.",
    ):
        admin.wait_text("#problems .card", text)
    admin.keys("Escape")
    admin.select("tv-3")
    admin.wait_hint(
        f"Sky 2 has been offline since HH:MM. Check power and network of the transmitter at {address['sky-2']}."
    )
    admin.audit("a failed transmitter", axe=False)
    admin.select("tv-3", "tv-5")
    admin.act("Identify")
    admin.wait_answer("Names shown on 1 of 2 screens Bar TV 5: not confirmed")
    equal(
        admin.run("return identifyWords(['tv-5'], ['tv-5'])[0]"), "No screen shows its name", "without any confirmation"
    )
    bar.venue.control.call(
        "POST", "/switch", {"lines": [{"screen": "tv-1", "source": "sky-2"}, {"screen": "tv-3", "source": "sky-1"}]}
    )
    admin.tab("log")
    admin.wait_text(".listing", "Source offline: Sky 2 No signal: Sky 1")


def check_replacement(bar: Bar, admin: Person) -> None:
    open_device(admin, "tv-1")
    admin.wait_text(
        ".notice", f"Sky 2 offline Sky 2: The transmitter at {bar.boxes['sky-2'].address} cannot be reached"
    )
    admin.wait_text(".notice", "(since HH:MM). Check its power, cable and address. Go to Sky 2")
    open_device(admin, "tv-3")
    admin.wait_text(
        ".notice", f"Sky 1: no signal Sky 1: The transmitter at {bar.boxes['sky-1'].address} has no input signal"
    )
    open_device(admin, "tv-5")
    admin.wait_text(
        "[data-device=tv-5]", f"TV 5 Screen \u00b7 receiver Bar No picture Screen offline {bar.boxes['tv-5'].address}"
    )
    admin.audit("Devices", axe=False)
    with dialog(admin, "Replace", ".form-dialog .toolbar .button"):
        admin.wait_text("dialog", "yoke replace tv-5 --host ADDRESS")
    bar.add("spare", "spare", "consumer", bar.rack.decoder())
    admin.wait("the spare", lambda: admin.run("return model.screens.get('tv-5').spares") == ["spare"])
    with dialog(admin, "Replace", ".form-dialog .danger"):
        choose(admin, f"spare at {bar.boxes['spare'].address}")
        warning = admin.run(
            "handleChange('screen', {...model.screens.get('spare'), shows: 'sky-1'});"
            "document.querySelector('dialog select').dispatchEvent(new Event('change'));"
            "return document.querySelector('dialog [role=status]').innerText"
        )
        equal(warning, "spare is set to Sky 1. Make sure that it is a spare.", "the warning about a device in use")
    admin.wait_answer('Replaced Bar TV 5 with spare. To finish, run "yoke remove tv-5"')
    wait_device(bar.venue, "spare", name="TV 5", room="Bar")
    wait_for("the spare is on Sky 3", lambda: bar.boxes["spare"].channel == 3)
    admin.wait_text("#problems summary", "2 problems")


def test_a_refused_setting_is_never_done(lab: Lab) -> None:
    bar = Bar(lab)
    bar.boxes["tv-1"].lacks.add("cec")
    bar.boxes["tv-2"].lacks.add("rotate")
    with bar.venue.page("admin", "admin", size=SIZES[1]) as admin:
        admin.wait_text("[data-screen=tv-1]", "Sky 1")
        admin.run("sendSettings(['tv-1', 'tv-2'], {power: 'off', rotate: 90})")
        for part in ("Partly changed", "Bar TV 1: does not support power", "Bar TV 2: does not support rotate"):
            admin.wait_answer(part)  # the screens are listed in the order of their refusals
        admin.wait_text("[data-screen=tv-1]", "No TV control")
        admin.audit("refused settings", axe=False)
        open_device(admin, "tv-2")
        admin.wait_text(".notice", "Cannot rotate This receiver model cannot rotate the picture.")
        admin.tab("log")
        admin.wait_text(".listing", "Partly changed")
        admin.tab("screens")
        # A real receiver's command is unconfirmed for only a few seconds.
        admin.run(
            "reportOutcome({title: 'Done', lines: [{screen: 'tv-3', outcome: 'saved', "
            "set: {power: 'off'}, unconfirmed: true}]})"
        )
        admin.wait_answer("Saved, but check 1 screen Bar TV 3: Not confirmed by the device")


def test_a_switch_is_done_only_when_the_receiver_has_it(lab: Lab) -> None:
    bar = Bar(lab)
    with bar.venue.page("admin", "admin", size=SIZES[1]) as admin:
        admin.wait("the receiver plays", lambda: admin.run("return model.screens.get('tv-3').playing") == "sky-2")
        admin.select("tv-3")
        admin.run(
            "const shown = say; window.severities = []; say = (...all) => (severities.push(all[2]), shown(...all))"
        )
        bar.rack.unplug(bar.boxes["tv-3"])
        admin.press("[data-source=sky-1]")
        admin.wait_text("[data-screen=tv-3]", "Screen offline")
        admin.wait_answer("Bar TV 3: offline, will switch when it reconnects")
        equal(admin.run("return severities.includes('good')"), False, "success while it is unplugged")
        bar.rack.plug(bar.boxes["tv-3"])
        admin.wait_answer("Done Sky 1 on 1 screen")
        equal(bar.boxes["tv-3"].channel, 1, "the receiver's channel")


def test_a_rack_with_three_faults_names_each_box(lab: Lab) -> None:
    bar = Bar(lab)
    with bar.venue.page("admin", "admin", size=SIZES[1]) as admin:
        wait_for("the receivers are tuned", lambda: [bar.boxes[screen].channel for screen in TVS] == [1, 1, 2, 2, 3, 3])
        bar.boxes["sky-1"].status = appliance.NO_SIGNAL
        bar.rack.unplug(bar.boxes["sky-2"])
        bar.rack.unplug(bar.boxes["tv-5"])
        check_undecodable_sources(bar, admin)
        check_problems(bar, admin)
        check_replacement(bar, admin)
