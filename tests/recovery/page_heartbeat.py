"""The admin of a first box sets the heartbeat, and it outlasts the box."""

import time

from alerts_and_backup import fill, look
from case import equal, true
from continuing import PASSWORD, Owner, destroy, new_box
from lab import DEADLINE_S, wait_for
from networks import keep
from venue import Person
from webhook import SECRET, Webhook

START_S = 120  # no beat is sent before


def test_the_url_is_set_and_tested_and_survives_a_restore_by_recovery_code(lab):
    office, bar, spare = (new_box(lab, name) for name in ("office", "bar", "spare"))
    owner = Owner(lab, office, bar)
    service = Webhook(owner.laptop, address=owner.laptop.address)
    with Person(lab, owner.laptop) as admin:
        admin.devtools("Security.setIgnoreCertificateErrors", ignore=True)
        admin.open(f"https://{office.host.address}:9755/#setup/alerts")
        admin.wait("the sign-in page", lambda: admin.text("#sign-in"))
        admin.keys("admin", "Tab", PASSWORD, "Enter")
        admin.wait_status("live")
        admin.tab("setup/alerts")
        admin.press("Add heartbeat")
        fill(admin, URL=service.url)
        look(admin, "heartbeat-dialog")
        admin.does("Save", answer="Saved the heartbeat.")
        keep(admin, "heartbeat-saved")
        wait_for("the first beat", lambda: service.beats, START_S + DEADLINE_S)
        admin.wait_text("#alerts-heartbeat", f"Every minute \u00b7 {owner.laptop.address}")
        admin.press("Test heartbeat")
        admin.wait_text(
            ".notice", "Heartbeat: test sent Heartbeat accepted (HTTP 200); check that the service shows it"
        )
        service.status = 404
        admin.press("Test heartbeat")
        admin.wait_text(".notice", "Heartbeat: test failed")
        admin.wait_text("#alerts-heartbeat", "The heartbeat service responded with HTTP 404")
        look(admin, "heartbeat")
        true(SECRET not in admin.run("return document.body.outerHTML"), "the page has no secret")
    service.status = 200
    true(SECRET.encode() in owner.download(), "the backup has the URL")
    said = str([owner.api.call("POST", f"/boxes/{office.id}/report"), owner.api.call("GET", "/log")])
    true("added the heartbeat" in said and SECRET not in said + lab.logs(10**6), "no report or log has the URL")

    code = owner.print_code()
    destroy(office)
    true("link" in owner.start(spare, restore=True, recovery_code=code), "the site continues")
    service.beats.clear()
    began = time.monotonic()
    wait_for("a beat from the new box", lambda: service.beats, START_S + 2 * DEADLINE_S)
    equal((service.beats[0], time.monotonic() - began > START_S / 2), (f"/hooks/{SECRET}", True), "the beat")
