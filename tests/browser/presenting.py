"""Presenting in the web UI. A small canvas stands in for the picker, and a thread for the source's encoder."""

import os
import socket
import threading

from case import equal
from content import take_shot
from fake_laptop import connect_encoder
from lab import Lab, wait_for
from venue import Person, Venue

DESKTOP, PHONE = (1280, 800), (390, 800)
CHOOSE = "Choose what to share"
PICKER = """const [isCancelled] = arguments;
navigator.mediaDevices.getDisplayMedia = async () => {
  if (isCancelled) throw new DOMException("Permission denied", "NotAllowedError");
  const canvas = Object.assign(make("canvas"), {width: 160, height: 90});
  window.shared = canvas.captureStream();
  setInterval(() => canvas.getContext("2d").fillRect(0, 0, 160, 90), 200);
  return shared;
}"""


def discard_presentations(link: socket.socket) -> None:
    with link:
        while pipes := socket.recv_fds(link, 8, 1)[1]:
            os.set_blocking(pipes[0], True)
            with os.fdopen(pipes[0], "rb") as pipe:
                pipe.read()


class Office(Venue):
    """All screens show News at first."""

    def __init__(self, lab: Lab) -> None:
        super().__init__(lab, {"Board": ["Left", "Right"], "Lobby": ["TV"]}, ["News", "Sport"], real=False, name="Head office")
        self.control.switch(["*"], "news")

    def add_laptop(self, source: str) -> None:
        self.crowd.add(source, "producer", source.capitalize(), warnings=["no-presenter"])
        self.control.wait_heard(source)
        link = connect_encoder(self.control, source.encode())
        link.settimeout(None)
        threading.Thread(target=discard_presentations, args=[link], daemon=True).start()
        wait_for("the encoder's connection", lambda: self.control.devices()[source]["laptop"]["ready"])

    def wait_board(self, presenter: str | None, left: str, right: str) -> None:
        def state() -> tuple[str | None, str, str]:
            devices = self.control.devices()
            return devices["laptop"]["laptop"]["presenter"], devices["board-left"]["shows"], devices["board-right"]["shows"]
        wait_for(f"{presenter} presenting, with {left} and {right}", lambda: state() == (presenter, left, right))


def ask(person: Person, *screens: str, says: str) -> None:
    person.select(*screens)
    person.press("Present")
    person.wait_text("dialog", says)


def present(person: Person, *screens: str) -> None:
    person.run(PICKER, False)
    ask(person, *screens, says="Will show on")
    person.press(CHOOSE)
    person.wait_text("#presenting", "Presenting on")


def look(person: Person, name: str) -> None:
    for size in (PHONE, DESKTOP):
        person.resize(size)
        take_shot(person, f"presenting-{name}-{size[0]}")
        person.audit(f"{name} at {size}", axe=False)


def test_the_presenter_knows_the_screens_before_and_while_presenting(lab: Lab) -> None:
    office = Office(lab)
    with office.page("Anna", "staff", ["Board"], DESKTOP) as anna:
        anna.find("News")
        equal(anna.run("return byId('present').checkVisibility()"), False, "Present, without a Laptop source")
        office.add_laptop("laptop")
        anna.does("Present", answer="Select screens first")
        office.control.switch(["lobby-tv"], "laptop")
        ask(anna, "board-left", says="Cannot present Laptop is")
        anna.press("Done")
        office.add_laptop("spare")
        anna.find("Spare")
        ask(anna, "board-left", says="Present via Spare")
        anna.press("Cancel")

        office.control.switch(["lobby-tv"], "news")
        office.control.call("PUT", "/locks", {"screens": ["board-left"], "minutes": 5})
        ask(anna, "room:Board", says="Cannot present Board Left: locked by root")
        equal("Right" in anna.text("dialog"), False, "the screen without a lock is named")
        anna.press("Done")
        office.control.call("DELETE", "/locks/board-left")
        anna.switch("laptop", "board-right", answer="Switched, but nobody is presenting")
        anna.wait_text("[data-screen=board-right]", "No presenter")
        look(anna, "idle")
        ask(anna, "room:Board", says="Present via Laptop Will show on: All of Board.")
        look(anna, "dialog")
        anna.run(PICKER, True)
        anna.press(CHOOSE)
        anna.find("Present")
        office.wait_board(None, "news", "laptop")

        present(anna, "room:Board")
        anna.wait_text("#presenting", "Presenting on All of Board No sound.")
        anna.run("Object.defineProperty(document, 'hidden', {value: true}); document.dispatchEvent(new Event('visibilitychange'))")
        office.crowd.update("board-right", display="off")
        office.control.switch(["lobby-tv"], "laptop")
        anna.wait_text("#presenting", "Not showing: Board Right (Off).")
        title = "Presenting on Board Left; also sent to 1 screen in another room"
        anna.wait("the title", lambda: anna.run("return document.title").startswith(title))
        look(anna, "running")
        anna.does("Stop", answer="Switched back")
        office.wait_board(None, "news", "laptop")
        equal(anna.run("return [document.title, shared.active]"), ["Screens - Board", False], "the title and the capture")

        office.control.switch(["lobby-tv"], "news")
        present(anna, "board-left")
        office.crowd.stop("board-left")
        anna.wait_text("#presenting", "Presenting, but no screen shows it")


def test_every_ending_switches_back(lab: Lab) -> None:
    office = Office(lab)
    office.add_laptop("laptop")
    with office.page(size=DESKTOP) as anna:
        present(anna, "room:Board")
        office.control.switch(["board-right"], "sport")
        anna.tab("log")
        anna.wait_text("#tab-log", "Presentation by Anna")
        office.control.call("DELETE", "/sources/laptop/presentation")
        anna.wait_text("#presenting", "Presentation ended The presentation was stopped")
        office.wait_board(None, "news", "sport")
        look(anna, "ended")
        anna.press("#presenting button")

        anna.tab("screens")
        present(anna, "board-left")
        anna.wait_answer("Done")
        anna.open("about:blank")
        office.wait_board(None, "news", "sport")
        ends = [row["presentation"].get("reason") for row in office.control.call("GET", "/log")["rows"] if "presentation" in row]
        equal(ends[0], "stopped", "how a closed page ends its presentation")

        anna.open(anna.home)
        anna.wait_status("live")
        present(anna, "board-left")
        anna.wait_answer("Done")
        office.control.process.end()
        anna.wait_text("#presenting", "Presentation ended")
        office.control.start()
        office.add_laptop("laptop")
        office.wait_board(None, "news", "sport")

        anna.wait_status("live")
        anna.wait_text("[data-screen=board-left]", "News")
        present(anna, "board-left")
        anna.run("signOut()")
        anna.wait_status("signed-out")
        office.wait_board(None, "news", "sport")


def test_a_phone_only_stops_a_presentation_and_a_laptop_takes_over(lab: Lab) -> None:
    office = Office(lab)
    office.add_laptop("laptop")
    with office.page(size=DESKTOP) as anna, office.page("Ben", "staff", size=PHONE) as ben:
        ben.run("navigator.mediaDevices.getDisplayMedia = undefined")
        ben.press("Menu")
        ask(ben, says="This browser cannot share its screen")
        ben.press("Done")
        present(anna, "board-left")
        ben.wait_text("#sources", "Anna is presenting")
        ben.press("#sources [data-source=laptop]")
        take_shot(ben, "presenting-other")
        ben.press("Stop presentation")
        ben.press(".form-dialog .danger")
        anna.wait_text("#presenting", "Presentation ended")
        office.wait_board(None, "news", "news")

        anna.press("#presenting button")
        present(anna, "board-left")
        equal(anna.run("return dispatchEvent(new Event('beforeunload', {cancelable: true}))"), False, "a reload without a question")
        ben.resize(DESKTOP)
        ben.run(PICKER, False)
        ben.keys("Escape")
        ben.wait_text("[data-screen=board-left]", "Laptop")
        ask(ben, says="Anna is presenting")
        ben.press(".form-dialog .danger")
        office.wait_board(None, "news", "news")
        ben.wait_text("[data-screen=board-left]", "News")
        ben.press(CHOOSE)
        office.wait_board("Ben", "laptop", "news")
