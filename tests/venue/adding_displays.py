"""yoke add screen --power, on hosts without systemd."""

import json
import os
import shutil
import subprocess

import agent
import case
from box import Box
from lab import BUILD, Lab, wait_for
from projector import PASSWORD, Inquiry, Model, Projector

ADD = ("add", "screen", "hall", "--display", ":0", "--no-service")
PJLINK = ("--power", "pjlink:127.0.0.1")


class ScreenHost(Box):
    """Has its own copy of the programs, with an empty player module: yoke add only looks for it."""

    def __init__(self, lab: Lab) -> None:
        super().__init__(lab, "hall")
        self.program = lab.dir / "bin/yoke"
        self.program.parent.mkdir()
        for name in ("yoke", "yoke-add", "yoke-change"):
            shutil.copy(BUILD / name, self.program.parent)
        (self.program.parent / "yoke-player.so").touch()

    def add(self, *words: str, given: str = "") -> agent.Result:
        done = subprocess.run(
            self.host.inside([self.program, *ADD, *words]),
            input=given,
            capture_output=True,
            text=True,
            check=False,
            timeout=120,
        )
        case.true(PASSWORD not in done.stdout + done.stderr, f"the password is printed: {done}")
        return agent.Result(done, 0)

    def files(self) -> list[str]:
        return sorted(path.name for path in self.etc.iterdir())


def test_a_password_is_verified_stored_apart_and_removed_with_the_screen(lab: Lab) -> None:
    box = ScreenHost(lab)
    projector = Projector(box.host, Model(PASSWORD, Inquiry.SHA256))
    case.refused(box.add(*PJLINK), 78, "requires a password", "standard input")
    case.refused(box.add(*PJLINK, given="another\n"), 78, "rejects the password")
    case.equal(box.files(), [], "files after the refusals")
    case.exits(box.add(*PJLINK, "--input", "32", given=f"{PASSWORD}\r\n"), 0, "add")
    case.equal(
        json.loads((box.etc / "hall.json").read_text())["display"],
        {"type": "pjlink", "host": "127.0.0.1", "input": "32", "password_file": "/etc/yoke/hall.pjlink"},
        "the member",
    )
    case.equal(
        json.loads((box.etc / "hall.json").read_text())["driver"]["audio_output"],
        "default" if (box.etc.parent / "asound.conf").exists() else "hdmi",
        "the audio output of a new screen",
    )
    case.equal((box.etc / "hall.pjlink").stat().st_mode & 0o027, 0, "access of others to the password")
    case.equal(projector.commands, [], "commands of yoke add")

    running = box.host.spawn("hall", [agent.YOKE, "agent", "--config", "/etc/yoke/hall.json"])
    running.wait_log("started")
    case.exits(box.yoke("set", "hall", "power=on", "--timeout", "40"), 0, "set")
    wait_for("the input is selected", lambda: projector.input == "32")
    running.end()
    case.exits(box.yoke("remove", "hall"), 0, "remove")
    case.equal(box.files(), ["site.json", "site.psk"], "what is left")


def test_a_new_screen_may_name_its_audio_output(lab: Lab) -> None:
    box = ScreenHost(lab)
    case.refused(box.add("--audio", "the tv"), 64, "--audio", "aplay -L")
    case.exits(box.add("--audio", "plughw:CARD=Device"), 0, "add")
    case.equal(
        json.loads((box.etc / "hall.json").read_text())["driver"]["audio_output"], "plughw:CARD=Device", "the member"
    )


def test_a_terminal_is_asked_again_and_shows_no_password(lab: Lab) -> None:
    box = ScreenHost(lab)
    Projector(box.host, Model(PASSWORD), port=5000)
    ours, theirs = os.openpty()
    with subprocess.Popen(
        box.host.inside([box.program, *ADD, "--power", "pjlink:127.0.0.1:5000"]),
        stdin=theirs,
        stdout=theirs,
        stderr=theirs,
    ) as process:
        os.close(theirs)
        said = b""
        for count, answer in enumerate(("another", PASSWORD), 1):
            while said.count(b"PJLink password: ") < count:
                said += os.read(ours, 4096)
            os.write(ours, f"{answer}\n".encode())
        while b"added: hall" not in said:
            said += os.read(ours, 4096)
        case.equal(process.wait(), 0, "add")
    os.close(ours)
    case.true(PASSWORD.encode() not in said and b"inputs 11 31 32" in said, repr(said))


def test_mistakes_are_refused_and_a_dry_run_needs_no_password(lab: Lab) -> None:
    box = ScreenHost(lab)
    for words, status, said in (
        (("--power", "on"), 64, "use cec"),
        (("--power", "pjlink"), 64, "pjlink:ADDRESS"),
        (("--power", f"pjlink:{PASSWORD}@127.0.0.1"), 64, "asked for separately"),
        (("--power", f"pjlink:127.0.0.1:{PASSWORD}"), 64, "asked for separately"),
        (("--power", "pjlink:beamer"), 64, "IPv4"),
        (("--power", "pjlink:127.0.0.1:99999"), 64, "out of range"),
        ((*PJLINK, "--input", "hdmi"), 64, "not a PJLink input"),
        (("--input", "31"), 64, "requires --power pjlink"),
        (("--power", f"cec:{lab.dir}/cec0"), 78, "USB CEC adapter"),
        (("--power", f"cec:{lab.dir}"), 78, "not a CEC device"),
        (PJLINK, 78, "Connection refused"),
    ):
        case.refused(box.add(*words), status, said)
    case.refused(box.yoke("add", "source", "a", *PJLINK, "--no-service"), 64, "no such option")
    Projector(box.host, Model(PASSWORD))
    script = case.exits(box.add(*PJLINK, "--dry-run"), 0, "--dry-run").out
    case.true("(umask 077; cat >/etc/yoke/hall.pjlink) <<'END'\nPASSWORD\n" in script, script)
    case.equal(box.files(), [], "files")
