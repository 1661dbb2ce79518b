"""Advice can be followed by the account that reads it."""

import json
import time

from box_host import FAKE_ENCODER, BoxHost
from box_sources import PROBLEM, SUBMIT
from engineer import write
from lab import Lab
from networks import keep
from venue import Person, Venue


def ask_for_a_recovery_code(admin: Person) -> None:
    admin.tab("setup/backup")
    admin.press("Make a new code")
    admin.press(SUBMIT)
    admin.wait_text(PROBLEM, "Lee has none; ask another admin to set one, or create a user with the role admin")
    admin.keys("Escape")


def adopt_a_box_that_has_a_site(lab: Lab, admin: Person) -> None:
    box = BoxHost(lab, encoder=FAKE_ENCODER).boot()
    start = json.dumps({"code": box.code, "time": int(time.time())})
    box.host.run(["curl", "-skf", "--noproxy", "*", "-d", start, f"https://{box.host.address}/start"])
    admin.tab("devices")
    admin.press("#adopt-open")
    write(admin, "#adopt-code", box.code, "Tab", "Attic")
    write(admin, "#adopt-address", box.host.address)
    admin.press("#adopt-submit")
    admin.wait_text(PROBLEM, "to keep that site, open the address on the box's TV, and set a password there")
    admin.wait_text(PROBLEM, "to use the box in another site, write the image to its disk again")
    keep(admin, "adopt-own-site")
    admin.keys("Escape")


def test_an_admin_who_has_only_a_link(lab: Lab) -> None:
    venue = Venue(lab, {}, [])
    with venue.page("Lee", "admin") as admin:
        ask_for_a_recovery_code(admin)
        adopt_a_box_that_has_a_site(lab, admin)

        replaced = venue.control.link("Lee", "admin")
        venue.control.link("Lee", "admin")
        admin.wait_status("signed-out")
        admin.open(replaced)
        admin.wait_text("#sign-in", "This link is no longer valid.")
