"""One PC with a fixed address and a login. Its control server runs on this host."""

import api
import updates
from avahi import start_bus
from control import Control
from lab import NET_PREFIX, Lab
from pc import Pc
from tv import Picture, make_magenta

ADDRESS, CODE = f"{NET_PREFIX}50", "7KQ2-M9XD-4TFB"
SLOWDOWN = 2  # with slower clocks, its announcements would be too rare for that server


class OneBox:
    def __init__(self, lab: Lab, name: str) -> None:
        self.lab, self.pc, self.address = lab, Pc(lab, name, 1, slowdown=SLOWDOWN), ADDRESS
        self.control = Control(lab.host("office"), http={})
        start_bus(self.control.host)
        self.client = api.Client(self.control.host, api.token(self.control.start()))
        self.box: updates.Updater

    def start(self, settings: str = "") -> None:
        self.pc.allow_login(f"address = {ADDRESS}/24\ncode = {CODE}\n{settings}")
        self.pc.start()

    def ssh(self, script: str) -> str:
        return self.pc.ssh(self.control.host, self.address, script)

    def wait_menu(self, name: str) -> None:
        self.pc.wait_tv(name, Picture.is_magenta)


def adopt(site: OneBox) -> None:
    site.client.call("POST", "/boxes", {"code": CODE, "name": "Bar TV", "address": ADDRESS})
    site.box = updates.Updater(site.client, site.client.call("GET", "/state")["boxes"]["adopted"][0]["id"])


def show_a_menu(site: OneBox) -> None:
    data = make_magenta(site.lab.dir / "menu.png").read_bytes()
    source = site.box.call("POST", "/nodes", {"type": "files", "name": "Menu", "size": "320x180"})["node"]
    site.ssh(f"yoke change {source} --frame-rate 2 || [ $? = 75 ]")  # leaves the emulated processor to the update
    file = site.client.call(
        "POST", f"/sources/{source}/uploads", {"name": "menu.png", "bytes": len(data), "stamp": "1"}
    )["id"]
    site.client.call("PUT", f"/sources/{source}/uploads/{file}?offset=0", data, Content_Type="application/octet-stream")
    site.control.switch([site.box.box], source)
    site.wait_menu("menu")
