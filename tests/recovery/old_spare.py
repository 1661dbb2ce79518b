"""A spare box runs a release that does not encrypt by default."""

from box_host import CARD, BoxHost
from box_sources import plug_in_hardware
from case import equal, true
from lab import wait_for
from replacement import Site, heir

WAITS, RESTORED = ("queued", "update"), ("restored", None)
CAUSE = "runs yoke 0.9.0, which by default lets anyone on the network watch its sources; update the box first"


def states(call, box):
    return {
        node["name"]: (node["state"], node["needs"]) for node in call("GET", f"/boxes/{box.id}/replacement")["nodes"]
    }


def wait_states(call, box, wanted):
    for name, state in wanted.items():
        wait_for(
            f"{name} is {state}",
            lambda name=name, state=state: states(call, box).get(name) == state,
            explain=lambda: states(call, box),
        )


def test_its_sources_wait_for_the_update_and_all_else_returns(lab):
    site = Site(lab)
    bar, spare = site.adopt(site.box("bar", has_hardware=True), name="Bar TV"), BoxHost(lab, "spare")
    plug_in_hardware(spare)
    test, menu = site.add(bar, "Test", "test"), site.add(bar, "Menu", "files")
    site.add(bar, "Port", "usb_port")
    computer = site.add(bar, "PC", "computer", device=CARD).removesuffix("-input")
    site.wait_saved(site.add(bar, None, "desk", computers=[computer]))
    equal(site.control.switch([bar.id], menu), {bar.id: "saved"}, "the switch")
    other = site.add(site.adopt(site.box("other"), name="Other"), "News", "test")
    site.switch_off(bar)

    site.adopt(spare.boot_as_old_release(), replaces=bar.id)
    waiting = dict.fromkeys(("Test", "Menu", "PC", "PC keyboard"), WAITS)
    wait_states(site.call, spare, {"Port": RESTORED, "Bar TV keyboard": RESTORED, **waiting})
    true(CAUSE in site.heirs(spare)["Menu"]["cause"], site.heirs(spare))
    for source in (other, menu):
        equal(site.control.switch([spare.id], source), {spare.id: "saved"}, "a switch of the spare's screen")
    for kind in ("test", "files", "stream", "page", "capture", "laptop", "computer"):
        refusal = site.call("POST", f"/boxes/{spare.id}/nodes", {"type": kind, "name": "New"}, 409)
        true(refusal["reason"] == "outdated" and CAUSE in refusal["text"], refusal)

    asked = spare.service.log().count("hello from")
    site.control.process.end()
    site.control.start()
    wait_for("the server asks again", lambda: spare.service.log().count("hello from") > asked)
    wait_states(site.call, spare, waiting)
    equal([node for node in (test, menu) if (spare.etc / f"{heir(node, spare)}.json").exists()], [], "the sources")

    spare.restart_service()  # as apt does; the screen stays online
    wait_states(site.call, spare, {"Test": RESTORED, "Menu": RESTORED, "PC": ("failed", None)})
    wait_for("the screen's source", lambda: site.control.devices()[spare.id]["shows"] == heir(menu, spare))
    true("sealed" in site.control.devices()[heir(test, spare)]["formats"], "the source is encrypted")


def test_a_source_that_it_has_is_not_made_plain(lab):
    site = Site(lab)
    bar = site.adopt(site.box("bar"), name="Bar TV")
    path = f"/boxes/{bar.id}/nodes/{site.add(bar, 'Test', 'test', encrypt=True)}"
    bar.cut_power()
    bar.boot_as_old_release()
    for choice in (None, False):
        equal(site.call("PUT", path, {"encrypt": choice}, 409)["reason"], "outdated", f"the choice {choice}")
    site.call("PUT", path, {"encrypt": True, "size": "1280x720"})
