"""Presenting with the packages under a real systemd, on a plain host and on a first box."""

import json
import re
import ssl
import types

import laptop
import machine
import manual
from api import Client
from case import equal, exits, true
from continuing import Owner
from lab import BUILD, Lab, wait_for
from presenter import Presenter, slide
from screen import HEIGHT, Desktop, need_everything
from servers import ffmpeg
from webhook import Webhook


class Office:
    """One host with a TV."""

    def __init__(self, lab: Lab) -> None:
        need_everything()
        debian = machine.prepare(lab.dir / "debian", BUILD / "deb")
        self.tv = Desktop(lab)
        self.host = self.tv.host
        self.box = machine.Machine(self.host, debian, has_display=True)
        self.host.spawn("journal", self.box.inside("exec journalctl -f"))  # shown after a failure
        self.box.run(f"apt install ./yoke*.deb && echo DISPLAY={self.tv.display} >/etc/default/yoke-screen")

    def link(self, account: str, room: str) -> str:
        return re.findall(r"https\S+", self.box.run(f"yoke account {account} --role staff --rooms {room} --token"))[0]

    def client(self, link: str) -> Client:
        trust = ssl.create_default_context(cafile=self.box.root / "etc/yoke-control/authority.crt")
        return Client(self.host, address=self.host.address, tls=trust).sign_in(token=link.partition("#token=")[2])

    def furnish(self, screen: str) -> None:
        """The TV in the room Meeting shows a blue menu, which is also its fallback. The room Lobby gets a
        screen too."""
        ffmpeg("-f lavfi -i color=blue:320x180 -frames:v 1", self.box.root / "srv/menu.png")
        self.box.run(
            "yoke add source menu --from /srv/menu.png && yoke add screen lobby --browser --room Lobby && "
            f"yoke change {screen} --room Meeting && yoke set {screen} fallback=menu && yoke pair {screen} menu"
        )
        self.tv.eye.wait("blue")


def wait_ready(client: Client) -> None:
    wait_for(
        "an idle Laptop source",
        lambda: any(
            source.get("laptop") == {"ready": True, "presenter": None}
            for source in client.call("GET", "/state")["sources"]
        ),
    )


def offer_sources(admin: Client, laptop_source: str) -> None:
    wait_ready(admin)
    wait_for("the menu", lambda: any(source["id"] == "menu" for source in admin.call("GET", "/state")["sources"]))
    for source in (laptop_source, "menu"):
        admin.call("PUT", f"/sources/{source}", {"everywhere": True})


def check_rooms(office: Office, screen: str, source: str) -> Client:
    """Leaves the TV on the source, and returns the staff of its room."""
    anna, ben = (office.client(office.link(*account)) for account in (("anna", "Meeting"), ("ben", "Lobby")))
    path = f"/sources/{source}/presentation"
    wait_ready(anna)
    ben.call("POST", path, {"screens": ["lobby"], "dry": True})
    anna.call("POST", path, {"screens": ["lobby"]}, 404)  # another room's screens are hidden
    anna.call("POST", "/switch", {"screens": [screen], "source": source, "timeout_ms": 60000})
    true("also shown in another room" in ben.call("POST", path, {"screens": ["lobby"]}, 403)["text"], "the refusal")
    return anna


def check_restart(office: Office, anna: Client, admin: Client, source: str) -> None:
    webhook = Webhook(office.host)
    office.box.run(
        "umask 077 && cat >/etc/yoke/control.json",
        pasted=json.dumps({"alerts": {"webhook": webhook.url, "after_s": 10}}),
    )
    presenter = Presenter(anna, source, sound=True).play(slide("red"))
    office.tv.eye.wait("red")
    office.box.run("systemctl stop yoke-control")
    office.tv.eye.wait("blue")
    presenter.halt()
    office.box.run(f"yoke why {source} && systemctl start yoke-control")
    wait_ready(anna)
    presenter = Presenter(anna, source).play(slide("red"))
    office.tv.eye.wait("red")
    presenter.stop()
    office.tv.eye.wait("blue")

    office.box.run("systemctl stop yoke-agent@lobby")  # a real problem, which would be reported after any other
    reports = [webhook.next(), *(row for row in admin.call("GET", "/log")["rows"] if row["what"] == "problem")]
    equal(
        [("lobby" in json.dumps(report), source in json.dumps(report)) for report in reports],
        [(True, False)] * 2,
        f"the subjects of {reports}",
    )


def test_staff_present_on_a_source_that_was_added_in_a_shell(lab: Lab) -> None:
    office = Office(lab)
    added = exits(office.box.type(manual.blocks("docs/devices/sources.md", "Laptops")[0]), 0, "add")
    true("press Present" in added.out and "yoke control --start" in added.err, added)
    office.box.run(f"yoke add screen tv --display {office.tv.display}")
    admin = office.client(re.findall(r"https\S+#token=\S+", office.box.run("yoke control --start"))[0])
    equal(
        exits(office.box.type("yoke add source spare --from share && yoke remove spare"), 0, "add").err,
        "",
        "warnings beside a server",
    )
    office.furnish("tv")
    offer_sources(admin, "laptop")
    anna = check_rooms(office, "tv", "laptop")
    office.box.run("yoke change laptop --encrypt")
    wait_ready(anna)
    check_restart(office, anna, admin, "laptop")
    office.box.cut_power()


def test_staff_present_from_chromium_on_a_first_box(lab: Lab) -> None:
    office = Office(lab)
    code = re.findall(r"\w{4}-\w{4}-\w{4}", office.box.run("systemctl enable --now yoke-box && yoke box"))[0]
    wait_for("the setup page", lambda: office.host.run(["ss", "-Hltn", "sport = 443"]))
    owner = Owner(lab, types.SimpleNamespace(code=code, host=office.host))
    box = owner.state()["boxes"]["adopted"][0]["id"]
    source = owner.api.call("POST", f"/boxes/{box}/nodes", {"type": "laptop", "name": "Laptop"})["node"]
    office.furnish(box)
    offer_sources(owner.api, source)
    with laptop.Chromium(lab, owner.laptop) as anna:
        anna.sign_in(office.link("anna", "Meeting"))
        anna.present()
        anna.show("red")
        wait_for("the slide, between its black bars", lambda: office.tv.eye.colour(HEIGHT // 2) == "red")
        anna.stop()
        office.tv.eye.wait("blue")
    check_restart(office, check_rooms(office, box, source), owner.api, source)
    office.box.cut_power()


for installing in (
    test_staff_present_on_a_source_that_was_added_in_a_shell,
    test_staff_present_from_chromium_on_a_first_box,
):
    vars(installing)["limit_s"] = machine.INSTALL_LIMIT_S
