"""An admin adds a browser screen to a real box, on a phone, and finds the link of one that is closed."""

import hashlib

from box_host import BoxHost
from box_sources import SUBMIT, add, field, node_files
from case import encoder, equal, need_program, true
from engineer import choose, scan_codes, write
from fake_gateway import FakeGateway
from gateway import BrowserScreen
from networks import keep
from venue import SIZES, Venue

NAME = "<b>Patio</b>"
LOSE_NEXT_ANSWER = """const send = fetch;
window.fetch = async (url, options) => {
  const response = await send(url, options);
  if (options?.method !== "PUT") return response;
  window.fetch = send;
  throw new TypeError("the connection was lost");
}"""


def take_link(lab, admin, box):
    link = admin.wait("the link", lambda: admin.text(".screen-link"))
    admin.audit("the link")
    keep(admin, "screen-link")
    equal(scan_codes(lab, admin), [link], "what a camera reads")
    admin.press("Copy link")
    equal(admin.run("return getSelection().toString()"), link, "what is copied")
    code = link.removeprefix(f"http://{box.host.address}:9750/#")
    true(hashlib.sha256(code.encode()).hexdigest() in node_files(box), "the box has this link")
    admin.press(SUBMIT)
    admin.wait("the page has forgotten the code", lambda: code not in admin.run("return document.body.textContent"))
    return link


def test_an_admin_adds_renews_and_removes_a_browser_screen(lab):
    need_program("zbarimg")
    venue, box = Venue(lab, {}, []), BoxHost(lab).boot()
    venue.control.call(
        "POST", "/boxes", {"code": box.code, "name": "Bar TV", "room": "Bar", "address": box.host.address}
    )
    with venue.page("admin", size=SIZES[2]) as admin:
        admin.tab("devices")
        add(admin, "Browser screen")
        admin.wait_text(".box-check", "Install the package yoke-gateway")
        keep(admin, "screen-form")
        box.pretend_gateway()
        choose(admin, "Bar", field("room"))
        write(admin, field("name"), NAME, "Enter")
        first = take_link(lab, admin, box)
        admin.wait(
            "its room",
            lambda: {screen["name"]: screen["room"] for screen in venue.control.devices().values()}[NAME] == "Bar",
        )

        admin.wait_text(".box-panel", f"Link starts with http://{box.host.address}:9750/")
        admin.find("Renew link")
        admin.audit("its panel")
        keep(admin, "screen-panel")
        admin.activate("Change")
        admin.wait_text(field("power"), "None PJLink")  # no HDMI-CEC
        admin.keys("Escape")
        admin.activate("Renew link")
        admin.run(LOSE_NEXT_ANSWER)
        admin.press(SUBMIT)
        admin.wait_text("dialog[open]", "The server is not responding. The old link may no longer work, so try again")
        keep(admin, "screen-link-lost")
        admin.press(SUBMIT)
        true(take_link(lab, admin, box) != first, "the renewed link is new")
        admin.does("More actions for this device", "Remove", SUBMIT, answer=f"Done Removed Bar {NAME}")
        true("link_sha256" not in node_files(box), "the link is deleted")


def test_only_an_admin_is_led_to_the_link_of_a_closed_browser(lab):
    need_program("zbarimg")
    venue, box = Venue(lab, {}, []), BoxHost(lab).boot()
    call = venue.control.call
    call("POST", "/boxes", {"code": box.code, "name": "Bar TV", "address": box.host.address})
    box.pretend_gateway()
    for host in (box.host, venue.host):
        FakeGateway(host)
    on_box = call("POST", f"/boxes/{box.id}/nodes", {"type": "browser_screen", "name": "Patio"})["node"]
    on_host, source = BrowserScreen(venue.host, "tablet").start().id, encoder(lab).id
    venue.control.wait_heard(on_box, on_host, source)
    venue.control.switch([on_box, on_host], source)
    with venue.page("admin") as person:
        for screen, hint, remedy in (
            (on_host, "Open the link printed at setup, or see Devices.", "the command that added the screen printed"),
            (on_box, "Open its link, or renew it under Devices.", "press Renew link"),
        ):
            person.tab("screens")
            person.select(screen)
            person.wait_hint(f"{hint} Source:")  # the end of a long hint is cut
            person.tab(f"devices/{screen}")
            person.wait_text(".device-panel .notice", remedy)
        person.activate(".notice button")
        person.press(SUBMIT)
        take_link(lab, person, box)
    with venue.page() as operator:
        operator.select(on_box)
        operator.wait_hint("Browser closed. Open its link.")
        operator.tab(f"devices/{on_box}")
        operator.wait_text(".device-panel .notice", "Browser closed")
        equal(operator.texts(".notice button"), [], "an operator's way to a link")
