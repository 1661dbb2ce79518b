"""An owner of boxes, who has only a browser, and the drill that tests/image and tests/recovery both run."""

import time
from typing import NamedTuple, Protocol

from case import equal, true
from engineer import choose, dialog, write
from venue import SIZES, Person
from week_view import fill

PASSWORD = "a long secret"
SUBMIT = ".form-dialog[open] form > .toolbar > :last-child"
NO_SOURCE = "#sources [data-source='']"


class NewBox(NamedTuple):
    address: str
    code: str


class Premises(Protocol):
    """Two boxes that wait for adoption. The second has the TV."""

    first: NewBox
    second: NewBox
    camera_url: str

    def lose_first_box_and_router(self) -> NewBox:
        """Moves everything else to another subnet, and starts a new box."""

    def wait_tv(self, shows_camera: bool) -> None: ...


class Owner(Person):
    def open_setup(self, address: str, code: str) -> None:
        self.devtools("Security.setIgnoreCertificateErrors", ignore=True)
        self.open(f"https://{address}/")
        self.click("#code")
        self.keys(code)

    def submit_setup(self, result: str) -> None:
        self.click("#start")
        self.wait("the result", lambda: self.text(result) or self.text("#problem"))
        true(not self.text("#problem"), f"the setup page says: {self.text('#problem')}")

    def start_site(self, address: str, code: str) -> str:
        """Returns the recovery code."""
        self.open_setup(address, code)
        self.submit_setup("dialog")
        self.wait_text("dialog", "Welcome to yoke")
        write(self, "Site name", "The Crown")
        write(self, "New password", PASSWORD, "Tab", PASSWORD, "Enter")
        recovery_code = self.wait("the recovery code", lambda: self.text(".recovery-code"))
        self.press("I have saved it")
        self.wait("no dialog", lambda: self.text("dialog") is None)
        return recovery_code

    def continue_site(self, box: NewBox, recovery_code: str) -> None:
        self.open_setup(*box)
        self.click("#mode-continue")
        self.click("#recovery-code")
        self.keys(recovery_code)
        self.submit_setup("#summary")
        self.wait_text("#summary", "Boxes found: Lounge.")
        self.submit_setup("#sign-in:not([hidden])")

    def sign_in(self) -> None:
        write(self, "Username", "admin", "Tab", PASSWORD, "Enter")
        self.wait_status("live")

    def finish_adoption(self, name: str) -> None:
        self.press("#adopt-submit")
        self.wait("the result", lambda: self.text("#adopt-code") is None or self.text("dialog form > .form-problem"))
        equal(self.text("dialog form > .form-problem") or None, None, f"the problem with adopting {name}")

    def adopt(self, code: str, name: str, waiting: str) -> None:
        self.tab("devices")
        self.wait_text(".waiting-boxes", waiting)
        self.press("Enter code")
        write(self, "#adopt-code", code)
        write(self, "#adopt-name", name)
        self.finish_adoption(name)

    def adopt_new_first_box(self, code: str) -> None:
        self.press("Adopt this box")
        write(self, "#adopt-code", code)
        self.finish_adoption("the new first box")

    def add_camera(self, box: str, name: str, url: str) -> None:
        self.tab("devices")
        self.press("Add a device")
        self.press("Camera or stream")
        self.keys(name)
        choose(self, box)
        write(self, "[data-member=url]", url, "Enter")
        self.wait("the picture", lambda: self.run("return document.querySelector('.box-trial img')?.naturalWidth"))
        self.press(SUBMIT)
        self.wait_text(".detail h2", name)

    def show(self, source: str, screen: str) -> None:
        self.tab("screens")
        self.wait_status("live")
        self.press(screen)
        self.press(source)

    def site_time(self, later_s: float) -> str:
        """As HH:MM, in the zone that the site took from this browser."""
        return time.strftime("%H:%M", time.localtime(self.run("return serverNow()") + later_s))


def set_up(owner: Owner, premises: Premises) -> tuple[str, str]:
    """Returns the recovery code and the schedule's time, once the other box holds all that was set up."""
    recovery_code = owner.start_site(*premises.first)
    owner.adopt(premises.first.code, "Office", "2 new boxes")
    owner.adopt(premises.second.code, "Lounge", "1 new box")
    owner.add_camera(f"Office ({premises.first.address})", "Door", premises.camera_url)
    owner.tab("salvos")
    with dialog(owner, "New preset"):
        owner.keys("Night")
        choose(owner, "Door")
        owner.press("Lounge")
    scheduled = owner.site_time(12 * 3600)
    with dialog(owner, "Add schedule"):
        fill(owner, "Time", scheduled)
    owner.wait(
        "copies of the last change on both boxes",
        lambda: owner.run(
            "return fetch('api/v1/state').then((reply) => reply.json()).then(({boxes: "
            "{recovery}}) => recovery.is_current && recovery.holders === 2)"
        ),
    )
    return recovery_code, scheduled


def run_drill(owner: Owner, premises: Premises) -> None:
    owner.resize(SIZES[0])
    recovery_code, scheduled = set_up(owner, premises)
    new = premises.lose_first_box_and_router()
    owner.continue_site(new, recovery_code)
    owner.sign_in()
    owner.adopt_new_first_box(new.code)
    owner.wait_text("dialog.replacement li[data-state=restored]", "Door")
    owner.keys("Escape")

    owner.tab("screens")
    owner.press("Night")
    premises.wait_tv(shows_camera=True)
    owner.show(NO_SOURCE, "Lounge")
    premises.wait_tv(shows_camera=False)

    owner.tab("schedules")
    owner.wait_text("#schedules", scheduled)
    with dialog(owner, ".schedule-row button"):  # nobody waits 12 hours
        fill(owner, "Time", owner.site_time(75))
    premises.wait_tv(shows_camera=True)
