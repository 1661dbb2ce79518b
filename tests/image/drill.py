"""The drill of tests/browser/owner.py on three PCs, none of which has a login."""

import sys

from boxes import FIRST, SECOND, browse, read_code, wait_words
from lab import Lab, command
from owner import NewBox, run_drill
from pc import LIMIT_S, Pc
from router import serve_dhcp
from tv import Picture, make_magenta

CAMERA = "10.79.0.1"  # behind the router, so it keeps its address
NEW_ROUTER, NEW_SECOND, NEW_FIRST = "10.78.0.1", "10.78.0.102", "10.78.0.103"


class Pcs:
    def __init__(self, lab: Lab) -> None:
        self.lab, self.office, self.lounge = lab, Pc(lab, "drill-old", 1), Pc(lab, "drill-lounge", 2)
        self.router = lab.host("desk")
        self.dhcp = serve_dhcp(self.router, {self.office.mac: FIRST, self.lounge.mac: SECOND})
        self.office.start()
        self.lounge.start()
        self.camera_url = self.start_camera()
        self.first, self.second = (
            NewBox(FIRST, read_code(self.office, FIRST)),
            NewBox(SECOND, read_code(self.lounge, SECOND)),
        )

    def start_camera(self) -> str:
        folder = self.lab.dir / "camera"
        folder.mkdir()
        command(
            [
                "ffmpeg",
                "-nostdin",
                "-loglevel",
                "error",
                "-i",
                make_magenta(folder / "snapshot.png"),
                folder / "snapshot.jpg",
            ]
        )
        self.router.run(["ip", "address", "add", CAMERA, "dev", "lo"])
        self.router.spawn(
            "camera", [sys.executable, "-m", "http.server", "--bind", CAMERA, "--directory", folder, 8080]
        )
        return f"http://{CAMERA}:8080/snapshot.jpg"

    def lose_first_box_and_router(self) -> NewBox:
        """The other box keeps its link, as behind a switch."""
        self.office.cut_power()
        self.office.disk.write_bytes(b"")
        self.dhcp.kill()
        self.router.change_address(NEW_ROUTER)
        new = Pc(self.lab, "drill-new", 3)
        dhcp = serve_dhcp(self.router, {self.lounge.mac: NEW_SECOND, new.mac: NEW_FIRST})
        code = read_code(new.start(), NEW_FIRST)
        self.lounge.wait(
            "has a new lease",
            lambda: any("DHCPACK" in line and NEW_SECOND in line for line in dhcp.log().splitlines()),
            pause_s=1,
        )
        return NewBox(NEW_FIRST, code)

    def wait_tv(self, shows_camera: bool) -> None:
        if shows_camera:
            self.lounge.wait_tv("camera", Picture.is_magenta)
        else:
            wait_words(self.lounge, "idle", "Lounge", "No source")


def test_a_recovery_code_continues_a_site_on_a_new_box_in_a_new_subnet(lab: Lab) -> None:
    pcs = Pcs(lab)
    with browse(lab, pcs.router) as owner:
        run_drill(owner, pcs)


test_a_recovery_code_continues_a_site_on_a_new_box_in_a_new_subnet.limit_s = 4 * LIMIT_S
test_a_recovery_code_continues_a_site_on_a_new_box_in_a_new_subnet.alone = True
