"""After a new router, an admin gives the first box an authority for its new address."""

import json
import time

from box_host import FAKE_ENCODER, BoxHost
from case import equal, exits, true
from engineer import choose
from lab import wait_for
from networks import keep
from venue import SIZES, Person

MOVED = "10.77.0.99"


def test_the_page_offers_a_new_authority_after_a_move(lab):
    box = BoxHost(lab, "office", encoder=FAKE_ENCODER).boot()
    box.host.run(
        [
            "curl",
            "-skf",
            "--noproxy",
            "*",
            "-d",
            json.dumps({"code": box.code, "time": int(time.time())}),
            f"https://{box.host.address}/start",
        ]
    )
    exits(box.yoke("account", "admin", "--role", "admin", "--token"), 0, "an owner")
    exits(box.yoke("adopt", box.code, "--name", "Office", "--address", box.host.address), 0, "the adoption")
    authority = box.etc.parent / "yoke-control/authority.crt"
    before = authority.read_text()
    box.host.change_address(MOVED)
    link = wait_for(
        "a link to the new address", lambda: MOVED in (out := box.yoke("control", "--link").out) and out.split()[0]
    )

    with Person(lab, lab.host("laptop"), *SIZES[0]) as admin:
        admin.devtools("Security.setIgnoreCertificateErrors", ignore=True)
        admin.open(link)
        admin.wait_status("live")
        admin.wait(
            "that the box is heard at its new address",
            lambda: admin.run("return model.screens.get(arguments[0]).host", box.id) == MOVED,
        )
        admin.tab(f"devices/{box.id}")
        admin.wait_text(".box-panel", "Control server Runs on this box Host name")
        admin.wait_text(".box-panel", box.state()["mac"])
        admin.run("document.querySelector('.box-panel').scrollIntoView()")
        keep(admin, "first-box-panel")

        admin.press("Settings")
        admin.press("Accounts")
        admin.press("New tablet or panel")
        admin.keys("Bar tablet", "Enter")
        admin.wait_text(".link-step + .link-step", ".local:9755/#token=")
        keep(admin, "link-by-name")
        choose(admin, f"{MOVED} (not in the certificate)")
        equal([MOVED in text for text in admin.texts(".link-text")], [True, True], "both codes follow the choice")
        admin.resize(SIZES[2])
        keep(admin, "link-by-address-phone")
        admin.keys("Escape")

        admin.tab("devices")
        admin.wait_notice(f"Tablets show a warning at {MOVED}")
        admin.press("#problems summary")
        keep(admin, "authority-notice-phone")
        admin.press("New authority")
        admin.wait_text("dialog", f".local and {MOVED}")
        keep(admin, "authority-dialog-phone")
        admin.does("Replace", answer="Replaced the certificate authority")
        true(authority.read_text() != before, "the box has a new authority")
        admin.wait(
            "the notice has gone", lambda: "Tablets show a warning" not in admin.run("return document.body.textContent")
        )
