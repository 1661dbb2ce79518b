"""An admin admits panels by their addresses, under Settings > Accounts."""

from case import equal, true
from content import take_shot
from engineer import ROOMS, SOURCES, dialog, press, write
from panel import Line, wait_surface
from venue import SIZES, Venue


def test_one_form_creates_the_account_and_opens_and_closes_the_ports(lab):
    venue, desk = Venue(lab, ROOMS, SOURCES, real=False), lab.host("desk")
    control = venue.control
    with venue.page("admin") as admin:
        admin.tab("setup/accounts")
        with dialog(admin, "Panel addresses"):
            admin.wait_text("dialog", "The panel protocols have no password")
            admin.wait_text("dialog", "Videohub protocol: closed. Line protocol: closed.")
            admin.audit("the form")
            take_shot(admin, "panels-new")
            write(admin, ".addresses-field", "0.0.0.0/0")
            admin.press("Save")
            admin.wait_text("dialog .form-problem", 'Addresses: "0.0.0.0/0" stands for too many hosts')
            write(admin, ".addresses-field", desk.address, "Enter", "10.0.9.32/28, 10.0.9.21")
            admin.press("Bar")
        admin.wait_text(".listing", f"panels Staff Bar From {desk.address}, 10.0.9.32/28, 10.0.9.21")
        take_shot(admin, "panels-list")
        wait_surface(control, "line")
        line = Line(desk, control.host.address)
        equal(line.ask("PING"), "PONG", "the panel")

        admin.resize(SIZES[2])
        admin.audit("the accounts on a phone")
        take_shot(admin, "panels-list-phone")
        with dialog(admin, "Panel addresses"):
            admin.wait_text("dialog", "Videohub protocol: open on port 9990. Line protocol: open on port 9756.")
            admin.audit("the form on a phone")
            take_shot(admin, "panels-phone")
            write(admin, ".addresses-field", "Space")
        equal(line.rest(), "", "the panel's connection")
        admin.wait_text(".listing", "Not set")
        equal(control.call("GET", "/accounts/panels")["rooms"], ["Bar"], "the account's rooms")
        admin.wait("closed ports", lambda: admin.run("return model.surfaces.filter(({open}) => open).length") == 1)
        admin.press("Panel addresses")
        admin.wait_text("dialog", "Videohub protocol: closed. Line protocol: closed.")


def test_the_page_says_what_control_json_sets_and_what_a_deletion_leaves(lab):
    venue = Venue(lab, {"Bar": ["TV 1", "TV 2"]}, SOURCES, real=False, videohub={})
    venue.put("accounts", "panels", role="operator", addresses=["10.0.9.21"])
    venue.put("accounts", "Lee", role="operator")
    venue.call_as("panels", "PUT", "/locks", {"screens": ["TV 2"]})
    for name in ("videohub", "line"):
        wait_surface(venue.control, name)
    with venue.page("admin") as admin:
        admin.tab("setup/accounts")
        admin.wait_text(".listing", "From 10.0.9.21")
        admin.press("Panel addresses")
        admin.wait_text("dialog", "Videohub protocol: open on 127.0.0.1:9990.")
        admin.wait_text("dialog", "Set by videohub in /etc/yoke/control.json, so these addresses do not apply to it.")
        true("Set by line" not in admin.text("dialog"), "the line protocol is called fixed")
        take_shot(admin, "panels-configured")
        admin.press("Cancel")
        press(admin, ("Lee", "Delete"))
        admin.wait_text("dialog", "Delete Lee?")
        true("locks" not in admin.text("dialog"), "another account's locks are named")
        admin.press("Cancel")
        press(admin, ("panels", "Delete"))
        admin.wait_text("dialog", "The panels at its addresses will be disconnected.")
        admin.wait_text("dialog", "Its locks stay until they expire or an admin ends them: Bar TV 2.")
        take_shot(admin, "panels-delete")
