"""Presenting in the web UI. A small canvas stands in for the picker, and a thread for the source's encoder."""

import os
import socket
import threading

from case import equal, true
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
# The times at which a slide is encoded, on a simulated clock. The next slide comes at 1400 ms.
SLIDE_TIMES = """const times = [];
window.VideoEncoder = class { configure() {} close() {} encode({timestamp}) { times.push(timestamp / 1000); } };
const encoder = new PictureEncoder(VIDEO_CODECS[0]);
for (let now = 100; now <= 1500; now += 5) {
  if ([100, 1400].includes(now)) {
    encoder.replaceFrame(new VideoFrame(new Uint8Array(384),
        {format: "I420", codedWidth: 16, codedHeight: 16, timestamp: 0}), now);
  }
  encoder.encode(now, SENDING_LEVELS[0]);
}
encoder.close();
return times"""


def discard_presentations(link: socket.socket) -> None:
    with link:
        while pipes := socket.recv_fds(link, 8, 1)[1]:
            os.set_blocking(pipes[0], True)
            with os.fdopen(pipes[0], "rb") as pipe:
                pipe.read()


class Office(Venue):
    """All screens show News at first."""

    def __init__(self, lab: Lab) -> None:
        super().__init__(
            lab, {"Board": ["Left", "Right"], "Lobby": ["TV"]}, ["News", "Sport"], real=False, name="Head office"
        )
        self.control.switch(["*"], "news")

    def add_laptop(self, source: str) -> None:
        self.crowd.add(source, "producer", source.capitalize(), warnings=["no-presenter"])
        self.control.wait_heard(source)
        self.control.offer(source)
        link = connect_encoder(self.control, source.encode())
        link.settimeout(None)
        threading.Thread(target=discard_presentations, args=[link], daemon=True).start()
        wait_for("the encoder's connection", lambda: self.control.devices()[source]["laptop"]["ready"])

    def wait_board(self, presenter: str | None, left: str, right: str) -> None:
        def state() -> tuple[str | None, str, str]:
            devices = self.control.devices()
            return (
                devices["laptop"]["laptop"]["presenter"],
                devices["board-left"]["shows"],
                devices["board-right"]["shows"],
            )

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


def look(person: Person, name: str, wide: tuple[int, int] = DESKTOP) -> None:
    for size in (PHONE, wide):
        person.resize(size)
        take_shot(person, f"presenting-{name}-{size[0]}")
        person.audit(f"{name} at {size}", axe=False)


def check_an_upgrade_keeps_the_notice(person: Person) -> None:
    person.hold_timers(5000)
    person.run("""const [realFetch, realNow] = [fetch, Date.now];
        window.fetch = (url, options) => url === "page.checksum" ? new Response("newer") : realFetch(url, options);
        Date.now = () => realNow() + 61e3;
        connect()""")
    person.wait("a deferred reload", lambda: person.run("return held.length") > 0)
    person.wait_status("live")
    equal(
        person.run("held.splice(0).forEach((look) => look()); return held.length > 0"),
        True,
        "the reload is deferred again",
    )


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
        office.crowd.update("board-right", can=["fallback"], showing="news", warnings=["no-presenter"])
        anna.wait_text("[data-screen=board-right] .tile-marks", "No presenter")
        look(anna, "idle")
        office.crowd.update("board-right", showing=None, warnings=[])
        ask(anna, "room:Board", says="Present via Laptop Will show on: All of Board.")
        look(anna, "dialog")
        anna.run(PICKER, True)
        anna.press(CHOOSE)
        anna.find("Present")
        office.wait_board(None, "news", "laptop")

        present(anna, "room:Board")
        anna.wait_text("#presenting", "Presenting on All of Board No sound.")
        anna.run(
            "Object.defineProperty(document, 'hidden', {value: true}); "
            "document.dispatchEvent(new Event('visibilitychange'))"
        )
        office.crowd.update("board-right", display="off")
        office.control.switch(["lobby-tv"], "laptop")
        anna.wait_text("#presenting", "Not showing: Board Right (Off).")
        title = "Presenting on Board Left; also sent to 1 screen in another room"
        anna.wait("the title", lambda: anna.run("return document.title").startswith(title))
        look(anna, "running")
        anna.does("Stop", answer="Presentation stopped")
        office.wait_board(None, "news", "laptop")
        wait_for("the screen that was added", lambda: office.control.devices()["lobby-tv"]["shows"] == "news")
        equal(
            anna.run("return [document.title, shared.active]"), ["Screens - Board", False], "the title and the capture"
        )

        present(anna, "board-left")
        office.crowd.stop("board-left")
        anna.wait_text("#presenting", "Presenting, but no screen shows it")
        equal(
            anna.run(SLIDE_TIMES),
            [100, 175, *range(200, 1001, 100), 1200, 1400, 1475, 1500],
            "the times of two slides' frames",
        )


def test_every_ending_switches_back(lab: Lab) -> None:
    office = Office(lab)
    office.add_laptop("laptop")
    with office.page(size=DESKTOP) as anna:
        present(anna, "room:Board")
        office.control.switch(["board-right"], "sport")
        office.control.call("PUT", "/locks", {"screens": ["board-left"]})  # it waits, as for a laptop that is silent
        office.control.call("DELETE", "/sources/laptop/presentation")
        anna.wait_text("#presenting", "Presentation ended The presentation was stopped")
        anna.wait_text("[data-screen=board-left]", "Will switch back No presenter")
        look(anna, "waiting")
        anna.tab("log")
        anna.wait_text("#tab-log", "Presentation by Anna")
        office.control.call("DELETE", "/locks/board-left")
        office.wait_board(None, "news", "sport")
        anna.wait_text("#tab-log", "Presentation by Anna after its end Switch Board Left News Done")
        true("presentation by Anna: switch" in office.control.yoke("log").out, "the entry in yoke log")
        look(anna, "ended")
        anna.press("#presenting button")

        anna.tab("screens")
        present(anna, "board-left")
        anna.wait_answer("Done")
        anna.open("about:blank")
        office.wait_board(None, "news", "sport")
        ends = [
            row["presentation"].get("reason")
            for row in office.control.call("GET", "/log")["rows"]
            if "presentation" in row and row["what"] == "edit"
        ]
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
        equal(
            anna.run("return dispatchEvent(new Event('beforeunload', {cancelable: true}))"),
            False,
            "a reload without a question",
        )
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
        anna.wait_text("#presenting", "Presentation ended")
        check_an_upgrade_keeps_the_notice(anna)
