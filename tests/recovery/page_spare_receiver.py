"""An admin gives a receiver a Samsung display, checks it, and later replaces the receiver. YOKE_SHOTS names a
folder for screenshots."""

from appliance_rack import Rack
from box_host import FAKE_ENCODER, BoxHost
from case import equal
from content import take_shot
from engineer import choose
from lab import Lab, wait_for
from signage import Quirks, Samsung
from venue import SIZES, Venue

SUBMIT = ".form-dialog[open] form > .toolbar > :last-child"


def field(member: str) -> str:
    return f"[data-member='{member}']"


def test_a_display_is_checked_and_follows_its_place_to_a_spare(lab: Lab) -> None:
    venue, box = Venue(lab, {}, []), BoxHost(lab, encoder=FAKE_ENCODER)
    rack = Rack(lab.host("rack"))
    box.boot()
    display, failing, spare = (
        Samsung(box.host, Quirks(id=1, hangs_up=True)),
        rack.decoder(channel=9999),
        rack.decoder(channel=9999),
    )
    display.is_on = True
    venue.control.call("POST", "/boxes", {"code": box.code, "name": "Bar TV", "address": box.host.address})
    rows = [{"host": failing.address, "name": "Menu"}, {"host": spare.address, "name": "Spare"}]
    venue.control.call("POST", f"/boxes/{box.id}/import", {"appliances": rows})
    ids = {node["name"]: node["id"] for node in venue.control.call("GET", f"/boxes/{box.id}")["nodes"]}
    venue.control.wait_heard(ids["Menu"], ids["Spare"])
    with venue.page("admin") as admin:
        admin.tab("devices/" + ids["Menu"])
        admin.wait_text(".box-panel", "Display control The receiver's HDMI-CEC")
        admin.press("Change")
        admin.press(field("video_wall"))
        choose(admin, "Samsung signage (MDC)", field("power"))
        admin.keys("Tab", "127.0.0.1:9")
        choose(admin, "HDMI 2", "select" + field("power_input"))
        admin.press(field("power_test"))
        admin.press(SUBMIT)
        admin.wait_text("dialog form > .form-problem", "does not respond: Connection refused")
        take_shot(admin, "display-form")
        admin.resize(SIZES[2])
        admin.press(field("power_host"))
        admin.chord("Control", "a")
        admin.keys(display.address, "Enter")
        admin.wait_text(".box-progress", "Switching the display off and on")
        take_shot(admin, "display-check")
        wait_for("the check", lambda: display.commands == ["off", "on", "input 2"], 90)
        admin.wait_answer("The display switched off and on")

        rack.unplug(failing)
        wait_for("a spare", lambda: venue.control.devices()[ids["Menu"]]["spares"] == [ids["Spare"]], 90)
        admin.resize(SIZES[0])
        admin.press("Replace")
        choose(
            admin,
            admin.wait(
                "the spare", lambda: admin.run("return document.querySelector('dialog[open] select')?.options[1].text")
            ),
            "dialog[open] select",
        )
        admin.press(SUBMIT)
        admin.wait_text(".box-panel", f"{spare.address} Video walls Allowed Display control Samsung signage (MDC)")
        take_shot(admin, "display-spare")
    wait_for("the spare is online", lambda: not venue.control.devices()[ids["Spare"]]["replaceable"])
    venue.control.call("POST", "/switch", {"screens": [ids["Spare"]], "set": {"power": "off"}})
    wait_for("the display is off", lambda: not display.is_on)
    equal(display.commands, ["off", "on", "input 2", "off"], "all commands")
