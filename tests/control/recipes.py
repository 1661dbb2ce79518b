"""The scripts in examples/recipes, run with the commands of their page. The test ends each of their waits."""

import shlex
import subprocess

import api
import case
import manual
from case import equal, exits, true
from control import Control
from lab import ROOT, Lab, Process, wait_for

PAGE = "docs/control/recipes.md"
RING, IN_TURN = "Show a source for a while", "Show sources in turn"
WAIT_FOR_A_LINE = "import time\ntime.sleep = lambda seconds: print(f'waits {seconds} s', flush=True) or input()\n"


class Script:
    def __init__(self, process: Process) -> None:
        self.process, self.waits = process, 0

    def until_it_waits(self) -> "Script":
        self.waits += 1
        self.process.wait_until("its next wait", lambda: self.process.log().count("waits ") == self.waits)
        return self

    def go_on(self) -> "Script":
        self.process.popen.stdin.write(b"\n")
        self.process.popen.stdin.flush()
        return self

    def ends(self, status: int = 0, words: str = "") -> None:
        equal(self.process.wait(), status, f"the exit status after {self.process.log()}")
        true(words in self.process.log() and "Traceback" not in self.process.log(), self.process.log())


class Bar:
    """Both screens show sat. The scripts run on the server's host, with TLS."""

    def __init__(self, lab: Lab) -> None:
        self.lab, host, rack = lab, lab.host("office"), lab.host("rack")
        certificate, key = lab.agent_dir / "page.crt", lab.agent_dir / "page.key"
        request = "openssl req -x509 -newkey ed25519 -nodes -subj /CN=bar -addext subjectAltName=IP:127.0.0.1"
        host.run([*request.split(), "-out", certificate, "-keyout", key])
        self.control = Control(host, http={"certificate": str(certificate), "key": str(key)}).start()
        self.screens = [case.decoder(lab, name, rack) for name in ("left", "right")]
        for name in ("sat", "news", "door", "yard"):
            case.encoder(lab, name, rack, media={"of": name})
        self.control.wait_heard("left", "right", "sat", "news", "door", "yard")
        self.control.offer("sat", "news", "door", "yard")
        self.control.call("PUT", "/rooms/Bar", {"screens": ["left", "right"]})
        self.control.call("PUT", "/salvos/Door", {"lines": [{"screen": "room:Bar", "source": "door"}]})
        self.control.switch(["room:Bar"], "sat")
        self.exports = (
            manual.blocks(PAGE)[0]
            .replace("10.0.9.5", "127.0.0.1")
            .replace("...", api.token(self.control, "script", "staff", ["Bar"]))
            .replace("/etc/yoke-control/authority.crt", shlex.quote(str(certificate)))
        )
        (lab.dir / "sitecustomize.py").write_text(WAIT_FOR_A_LINE)

    def start(self, heading: str, old: str = "", new: str = "", *, sleeps: bool = False) -> Script:
        command = manual.blocks(PAGE, heading)[0].replace(old, new)
        command = command.replace("/usr/share/yoke", shlex.quote(str(ROOT / "examples")))
        env = {"HOME": str(self.lab.dir), "no_proxy": "*", "PYTHONPATH": "" if sleeps else str(self.lab.dir)}
        name = f"script-{len(self.lab.processes)}"
        return Script(
            self.control.host.spawn(name, ["sh", "-c", f"{self.exports}exec {command}"], env, subprocess.PIPE)
        )

    def ring(self) -> Script:
        return self.start(RING).until_it_waits()

    def expect(self, *sources: str) -> None:
        """Also checks that the server has no other source on its way to a screen."""
        for screen, source in zip(self.screens, sources, strict=True):
            screen.wait_shows(source)
            view = self.control.call("GET", f"/screens/{screen.id}")
            equal(view["asked"]["source"] if view["asked"] else view["shows"], source, f"the source of {screen.id}")


def test_a_ring_shows_the_camera_and_a_second_one_extends_the_time(lab: Lab) -> None:
    bar = Bar(lab)
    first = bar.ring()
    bar.expect("door", "door")
    second = bar.ring()
    first.go_on().ends(words="waits 30 s")
    bar.expect("door", "door")
    second.go_on().ends()
    bar.expect("sat", "sat")

    bar.control.switch(["left"], "news")
    bar.start(RING, "30", "1", sleeps=True).ends()
    bar.expect("news", "sat")
    equal(
        [row["what"] for row in bar.control.call("GET", "/log?account=script&limit=2")["rows"]],
        ["undo", "salvo"],
        "log",
    )


def test_a_ring_takes_back_only_its_own_switch(lab: Lab) -> None:
    bar = Bar(lab)
    ring = bar.ring()
    bar.control.switch(["left"], "news")
    ring.go_on().ends()
    bar.expect("news", "sat")

    first = bar.ring()
    bar.control.switch(["left"], "yard")
    second = bar.ring()
    bar.expect("door", "door")
    for ring in (first, second):
        ring.go_on().ends()
    bar.expect("yard", "sat")

    # The same token has switched to the camera, so a plain undo would leave it.
    tour = bar.start(IN_TURN).until_it_waits()
    tour.process.kill()
    bar.ring().go_on().ends()
    bar.expect("door", "door")


def test_a_talk_still_ends_after_the_doorbell_has_rung_twice(lab: Lab) -> None:
    bar = Bar(lab)
    for do_rings_overlap in (False, True):
        talk = bar.control.call("POST", "/switch", {"screens": ["left"], "source": "news"})["request"]
        first = bar.ring()
        bar.expect("door", "door")
        if not do_rings_overlap:
            first.go_on().ends()
            bar.expect("news", "sat")
        second = bar.ring()
        if do_rings_overlap:
            first.go_on().ends()
        bar.expect("door", "door")
        second.go_on().ends()
        bar.expect("news", "sat")
        bar.control.call("POST", "/undo", {"request": talk})
        bar.expect("sat", "sat")


def test_two_doorbells_share_the_screens(lab: Lab) -> None:
    bar = Bar(lab)
    bar.control.call("PUT", "/salvos/Back%20door", {"lines": [{"screen": "left", "source": "yard"}]})
    front, back = bar.ring(), bar.start(RING, "Door", "'Back door'").until_it_waits()
    front.go_on().ends()
    bar.expect("yard", "door")
    back.go_on().ends()
    bar.expect("sat", "sat")


def test_the_next_ring_makes_up_for_a_killed_script_or_a_stopped_server(lab: Lab) -> None:
    bar = Bar(lab)
    bar.ring().process.kill()
    ring = bar.ring()
    equal(bar.control.process.end(), 0, "the server's exit status")
    ring.go_on().ends(1, "Connection refused")
    bar.control.start().wait_heard("left", "right")
    bar.control.call("PUT", "/locks", {"screens": ["right"]})
    bar.ring().go_on().ends()
    bar.expect("sat", "door")


def test_sources_change_until_somebody_else_switches(lab: Lab) -> None:
    bar = Bar(lab)
    case.decoder(lab, "patio")
    bar.control.wait_heard("patio")
    tour = bar.start(IN_TURN)
    for source in ("door", "yard", "door"):
        tour.until_it_waits()
        bar.expect(source, source)
        bar.control.switch(["patio"], source)
        bar.control.call("POST", "/switch", {"screens": ["left"], "set": {"fallback": "news"}, "partial": True})
        tour.go_on()
    tour.until_it_waits()
    bar.control.switch(["left"], "yard")  # to hold the current source
    tour.go_on().ends(words="somebody else has switched")
    bar.expect("yard", "yard")

    tour = bar.start(IN_TURN).until_it_waits()
    exits(bar.screens[0].yoke("pair", "right", "news"), 0, "pair")
    wait_for("the server logs it", lambda: any(row["sender"] for row in bar.control.call("GET", "/log")["rows"]))
    bar.expect("door", "news")
    tour.go_on().ends()

    tour = bar.start(IN_TURN).until_it_waits()
    bar.control.call("PUT", "/locks", {"screens": ["left"]})
    tour.go_on().ends(1, "locked")
    bar.expect("door", "door")


def test_a_mistake_is_explained_and_switches_nothing(lab: Lab) -> None:
    bar = Bar(lab)
    for heading, old, new, words in (
        (RING, "Door", "'Dor/1'", "Dor/1"),
        (RING, "30", "30s", "PRESET SECONDS"),
        (IN_TURN, "yard", "yrad", "yrad"),
        (IN_TURN, "20", "0", "SCREEN SECONDS"),
    ):
        bar.start(heading, old, new).ends(1, words)
    exports = bar.exports
    for change, words in (("TOKEN=wrong", "token"), ("API=127.0.0.1", "check API"), ("SSL_CERT_FILE=gone", "SSL_CERT")):
        bar.exports = f"{exports}{change}\n"
        for heading in (RING, IN_TURN):
            bar.start(heading).ends(1, words)
    bar.expect("sat", "sat")
