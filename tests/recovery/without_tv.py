"""A box that has no TV."""

import json
import shlex
import ssl

import manual
from api import Client
from box_host import FAKE_ENCODER, BoxHost
from case import equal, exits, true
from continuing import Owner, destroy, new_box
from fake_encoder import JPEG
from lab import Lab, wait_for
from replacement import Site, driver
from signage import Lg
from uploads import FileSource


def runs_player(box: BoxHost) -> bool:
    unit = f"yoke-screen@{box.id}.service"
    is_enabled = (box.etc.parent / "systemd/system/multi-user.target.wants" / unit).exists()
    equal(box.systemd.unit(unit).is_active(), is_enabled, "the player runs if it is enabled")
    return is_enabled


def test_it_is_no_screen_until_it_gets_a_tv_again(lab: Lab) -> None:
    site, server = Site(lab), BoxHost(lab, "server")
    del server.env["DISPLAY"]
    bar = site.adopt(site.box("bar"), name="Bar TV", room="Bar")
    site.adopt(server.boot(), name="Server", room="Bar")
    news, own = site.add(bar, "News", "test"), f"/boxes/{server.id}/nodes/{server.id}"
    site.call("PUT", own, {"power": "lg", "power_host": Lg(server.host).address})
    site.call("PUT", "/salvos/Open", {"lines": [{"screen": box.id, "source": news} for box in (bar, server)]})
    equal(set(site.control.switch(["*"], news)), {bar.id, server.id}, "all screens, after the adoption")
    equal(site.call("PUT", own, {"no_tv": True, "power": "sony"}, 400)["field"], "power", "the refused field")

    site.call("PUT", own, {"no_tv": True})
    for _ in ("now", "after a power cut"):
        site.control.wait_heard(server.id)
        wait_for("no source", lambda: site.control.devices()[server.id]["shows"] is None)
        equal([site.control.devices()[server.id][key] for key in ("no_tv", "verdict")], [True, None], "the box")
        true(
            not runs_player(server) and "display" not in json.loads((server.etc / f"{server.id}.json").read_text()),
            "no player",
        )
        for word in ("*", "room:Bar"):
            equal(set(site.control.switch([word], news)), {bar.id}, word)
        equal(
            [line["screen"] for line in site.call("POST", "/salvos/Open/run", {"timeout_ms": 60000})["results"]],
            [bar.id],
            "the preset",
        )
        equal(site.control.switch([server.id], news), {server.id: "refused"}, "a switch by its ID")
        site.switch_off(server)
        server.boot()
    true(
        "no TV" in site.call("POST", f"/boxes/{server.id}/nodes", {"type": "desk", "computers": [news]}, 409)["text"],
        "a desk",
    )

    site.call("PUT", own, {"no_tv": False})
    equal(driver(server, server.id), driver(bar, bar.id), "the driver")
    true(runs_player(server) and "no_tv" not in site.control.devices()[server.id], "a screen again")
    equal(site.control.switch(["*"], news), {bar.id: "saved", server.id: "saved"}, "all screens")


def test_a_first_box_is_restored_on_a_spare_without_a_tv(lab: Lab) -> None:
    office, spare = new_box(lab, "office"), new_box(lab, "spare")
    owner = Owner(lab, office)
    owner.api.call("PUT", f"/boxes/{office.id}/nodes/{office.id}", {"no_tv": True})
    backup = owner.download()
    destroy(office)
    equal(owner.restore(spare, backup, alone=True).get("error"), None, "the restore")
    owner.sign_in(spare)
    owner.replace(office, spare)
    equal(
        [(one["id"], one["name"], one.get("no_tv")) for one in owner.state()["screens"]],
        [(spare.id, "Office", True)],
        "the boxes",
    )
    true(not runs_player(spare), "no player")


def test_the_manuals_site_of_one_computer_takes_uploads(lab: Lab) -> None:
    computer = BoxHost(lab, "computer", encoder=FAKE_ENCODER)
    del computer.env["DISPLAY"]
    computer.pretend_gateway()
    computer.host.run(
        [
            "sh",
            "-ec",
            "mount -t tmpfs -o mode=755 tmpfs /srv; mkdir /srv/media; touch /srv/media/promo.mp4 /srv/media/menu.pdf",
        ]
    )

    def follow(heading: str, **values: str) -> str:
        commands = "".join(manual.blocks("docs/install/one-computer.md", heading))
        for example, value in {"192.168.1.20": computer.host.address, **values}.items():
            commands = commands.replace(example, value)
        return "".join(
            exits(computer.yoke(*shlex.split(line, comments=True)[2:]), 0, line).out
            for line in commands.splitlines()
            if line.startswith("sudo yoke ")
        )

    said = follow("Make it permanent")
    true(f"link: http://{computer.host.address}:9750/" in said, said)
    true("press Present" in said, said)
    follow("Upload files from the web UI", CODE=computer.boot().code)
    tls = ssl.create_default_context(cafile=next(computer.etc.parent.glob("**/authority.crt")))
    admin = Client(lab.host("tablet"), address=computer.host.address, tls=tls).sign_in(
        token=said.split("#token=")[1].split()[0]
    )
    admin.call("PUT", f"/boxes/{computer.id}/nodes/{computer.id}", {"no_tv": True})
    FileSource(admin, computer, name="Offers").upload("offer.jpg", JPEG)
    link = admin.call("POST", f"/boxes/{computer.id}/nodes", {"type": "browser_screen", "name": "Patio"})["link"]
    true(link.startswith(f"http://{computer.host.address}:"), link)
    equal(set(computer.host.memberships()), {"224.0.0.1"}, "the groups on the computer's network")
