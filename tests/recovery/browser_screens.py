"""The links of browser screens outlive their box. The boxes run the real gateway."""

import ticket
from box_host import BoxHost
from case import equal
from continuing import Owner, destroy
from gateway import Gateway
from lab import wait_for
from replacement import Site, heir
from restore import rotate_key
from signage import Lg

PATIO = {"type": "browser_screen", "name": "Patio"}


def new_box(lab, name):
    box = BoxHost(lab, name).boot()
    Gateway(box.host)
    box.pretend_gateway()
    return box


def stream_status(tablet, link):
    """None: nothing answers."""
    try:
        return ticket.stream_status(tablet, link)
    except OSError:
        return None


def expect_stream(tablet, link, status=200):
    equal(wait_for("the gateway", lambda: stream_status(tablet, link)), status, f"the stream of {link}")


def test_a_link_works_after_the_first_box_is_replaced_at_its_address(lab):
    office, spare = (new_box(lab, name) for name in ("office", "spare"))
    owner = Owner(lab, office)
    added = owner.api.call("POST", f"/boxes/{office.id}/nodes", PATIO)
    expect_stream(owner.laptop, added["link"])
    link = owner.api.call("PUT", f"/boxes/{office.id}/nodes/{added['node']}", {"renew_link": True})["link"]
    rotate_key(owner)
    expect_stream(owner.laptop, link)
    owner.api.call("PUT", "/salvos/Closed", {"lines": [{"screen": added["node"], "source": None}]})
    backup = owner.download()
    destroy(office)
    spare.host.change_address(office.host.address)
    owner.laptop.run(["ip", "neighbour", "flush", "all"])

    equal(owner.restore(spare, backup, alone=True).get("error"), None, "the restore")
    owner.sign_in(spare)
    owner.replace(office, spare)
    equal(
        owner.state()["boxes"]["replacements"],
        [{"box": spare.id, "restored": 1, "running": 0, "open": 0}],
        "the summary",
    )
    equal(
        owner.api.call("GET", "/salvos/Closed")["lines"][0]["screen"], heir(added["node"], spare), "the preset's screen"
    )
    expect_stream(owner.laptop, link)
    expect_stream(owner.laptop, added["link"], 404)


def test_a_replacement_at_another_address_says_so_and_keeps_code_and_display(lab):
    site = Site(lab)
    bar, spare = site.adopt(new_box(lab, "bar"), name="Bar TV"), new_box(lab, "spare")
    added = site.call("POST", f"/boxes/{bar.id}/nodes", PATIO)
    Lg(spare.host)
    site.call("PUT", f"/boxes/{bar.id}/nodes/{added['node']}", {"power": "lg", "power_host": Lg(bar.host).address})
    site.control.wait_heard(added["node"])
    site.switch_off(bar)

    site.adopt(spare, replaces=bar.id)
    equal(site.settled(spare), {"Patio": ("restored", "renew_link")}, "the report")
    expect_stream(site.control.host, added["link"].replace(bar.host.address, spare.host.address))
    renewed = site.call("PUT", f"/boxes/{spare.id}/nodes/{heir(added['node'], spare)}", {"renew_link": True})
    equal(
        {node["type"]: node["power"] for node in renewed["nodes"]},
        {"screen": "none", "browser_screen": "lg"},
        "the display controls",
    )
    equal(site.settled(spare), {"Patio": ("restored", None)}, "the report after the renewal")
