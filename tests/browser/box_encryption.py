"""An admin chooses who can watch a box's source, and learns why a screen or VLC cannot show one."""

import json

from box_host import FAKE_ENCODER, BoxHost
from box_sources import SUBMIT, add, field
from case import equal, true
from engineer import choose
from networks import keep
from venue import SIZES, Venue

SITE, PLAYERS, ANYONE = "This site's screens", "This site's screens, except browsers", "Anyone on the network"
TITLES = "return [...document.querySelector(arguments[0]).options].map((e) => (e.selected ? '*' : '') + e.text)"
ADDRESS = "[data-field='Stream address']"
WARNING = "dialog[open] .field-rows > .form-warning"
# The next descriptions of a box are those of 0.9.0.
PRETEND_OLD_BOX = """const fetchNow = fetch;
window.fetch = async (...request) => {
  const response = await fetchNow(...request), body = await response.clone().json().catch(() => ({}));
  const nodes = body.nodes?.map(({ encryption, ...node }) => (encryption ? { ...node, encrypt: node.encrypt ?? false } : node));
  return body.free_bytes ? Response.json({ ...body, version: "0.9.0", nodes }) : response;
}"""


def make_site(lab):
    venue, box = Venue(lab, {}, [], real=False), BoxHost(lab, encoder=FAKE_ENCODER).boot()
    venue.control.call("POST", "/boxes", {"code": box.code, "name": "Bar TV", "address": box.host.address})
    for node, name in (("patio", "Patio"), ("kitchen", "Kitchen"), ("idle", "Idle tablet")):
        venue.crowd.add(node, "consumer", name, decodes=["browser", "stream"])
    venue.crowd.add("mpv", "consumer", "Foyer", decodes=["stream"])
    venue.control.wait_heard("patio", "kitchen", "idle", "mpv")
    return venue, box


def stored(box, node):
    return json.loads((box.etc / f"{node}.json").read_text())["driver"].get("encrypt")


def look(admin, name):
    for size, suffix in ((SIZES[2], "phone"), (SIZES[0], "desktop")):
        admin.resize(size)
        admin.audit(f"{name} on a {suffix}", axe=suffix == "desktop")
        keep(admin, f"encryption-{name}-{suffix}")


def open_form(admin, node):
    admin.tab(f"devices/{node}")
    admin.wait_text(".box-panel", "Test pattern")
    admin.activate("Change")
    admin.wait_text("dialog[open]", "Who can watch")


def save(admin, node, formats):
    admin.does(SUBMIT, answer="Changed Menu")
    admin.wait("the box's response", lambda: admin.text("dialog[open]") is None)
    admin.wait(
        f"the formats {formats}", lambda: admin.run("return model.sources.get(arguments[0]).formats", node) == formats
    )


def refusal(admin, node, screen):
    return admin.run("return misfitText(model.screens.get(arguments[0]), arguments[1])", screen, node)


def test_the_form_has_three_choices_and_names_the_screens_that_one_would_blank(lab):
    venue, box = make_site(lab)
    with venue.page("admin") as admin:
        admin.tab("devices")
        add(admin, "Test pattern")
        admin.keys("Menu")
        admin.wait_text("dialog[open]", "The video is encrypted. Somebody")
        equal(admin.run(TITLES, field("encrypt")), ["*" + SITE, PLAYERS, ANYONE], "the choices")
        look(admin, "site")
        admin.does(SUBMIT, answer="Done Added Menu")
        node = admin.run("return sourceList()[0].id")
        equal(stored(box, node), None, "the default")
        admin.wait_text(ADDRESS, "None The video is encrypted. For VLC or a hotel's TVs, an admin can change")
        admin.wait_text(ADDRESS, f'"Who can watch" to "{ANYONE}"')
        look(admin, "no-address")

        equal(venue.control.switch(["patio", "kitchen"], node), {"patio": "saved", "kitchen": "saved"}, "the switch")
        open_form(admin, node)
        equal(admin.text(WARNING), None, "the warning of the stored choice")
        choose(admin, PLAYERS, field("encrypt"))
        admin.wait_text(WARNING, "would go blank: Kitchen, Patio.")
        look(admin, "players")
        save(admin, node, ["sealed"])
        equal(stored(box, node), True, "the second choice")

        admin.tab("screens")
        admin.switch(node, "idle", answer="cannot decrypt Menu in a browser; an admin can change")
        look(admin, "refused")
        admin.press(".toast-words")
        admin.wait_text("dialog[open]", f'"Who can watch" to "{SITE}"')
        admin.keys("Escape")
        admin.tab("devices/patio")
        admin.wait_text(".device-panel .notice", "the source is encrypted")
        look(admin, "blanked")
        true(refusal(admin, node, "mpv").endswith(f'"Who can watch" to "{ANYONE}"'), "the way out for another player")

        open_form(admin, node)
        choose(admin, ANYONE, field("encrypt"))
        admin.wait_text("dialog[open]", "The video is not encrypted.")
        equal(admin.text(WARNING), None, "the warning of the third choice")
        look(admin, "none")
        save(admin, node, ["stream"])
        admin.wait_text(ADDRESS, "udp://@239.")
        look(admin, "address")

        equal(venue.control.switch(["mpv"], node), {"mpv": "saved"}, "the switch of another player")
        open_form(admin, node)
        equal(admin.run(TITLES, field("encrypt")), [SITE, PLAYERS, "*" + ANYONE], "the stored choice")
        choose(admin, SITE, field("encrypt"))
        admin.wait_text(WARNING, "would go blank: Foyer.")
        save(admin, node, ["sealed", "browser"])
        equal(stored(box, node), None, "the first choice")


def test_a_source_that_no_box_runs_is_changed_in_a_shell(lab):
    venue, _ = make_site(lab)
    for node, media in (("lectern", {"port": 5004}), ("payroll", {"port": 5006, "seal": "x"})):
        venue.crowd.add(node, "producer", node.title(), media={"group": "239.10.0.5", **media})
    venue.control.wait_heard("lectern", "payroll")
    venue.control.switch(["patio"], "lectern")
    with venue.page("admin") as admin:
        admin.switch("payroll", "patio", answer='can run "yoke change payroll --reset encrypt" on the source\'s host')
        equal(venue.control.devices()["patio"]["shows"], "lectern", "the source of the screen that was refused")
        plain = '"yoke change payroll --plain" on the source\'s host; anyone on the network can then watch'
        true(refusal(admin, "payroll", "mpv").endswith(plain), "the way out for another player")
        admin.tab("devices/payroll")
        admin.wait_text(ADDRESS, plain)
        look(admin, "no-address-shell")


def test_the_default_of_an_old_box_is_not_called_encrypted(lab):
    venue, box = make_site(lab)
    node = venue.control.call("POST", f"/boxes/{box.id}/nodes", {"type": "test", "name": "Menu"})["node"]
    venue.control.wait_heard(node)
    with venue.page("admin") as admin:
        admin.run(PRETEND_OLD_BOX)
        open_form(admin, node)
        admin.wait_text("dialog[open]", "The video is not encrypted.")
        equal(admin.run(TITLES, field("encrypt")), [SITE, PLAYERS, f"*{ANYONE}"], "the choices")
        choose(admin, "1280 \u00d7 720", field("size"))
        admin.does(SUBMIT, answer="Changed Menu")
        equal(stored(box, node), None, "the choice after another edit")
