"""The manual's first room, followed to the letter on bare Debian machines with recommended packages: the commands are taken
out of its page, and have to print what stands there.

YOKE_PACKAGES=FOLDER has the packages for the release under test (default: build/deb, for the host's release only).
PICTURES=FOLDER keeps what was seen at the end."""

import os
import pathlib
import re
import time

import case
import machine
import manual
from debian import HOST_RELEASE
from lab import ROOT, wait_for
from screen import Desktop, need_everything

PAGE = "docs/install/two-computers.md"
CHAPTER = "Set up a source and a screen"
DESKTOP_USER = 1000  # Debian's first one
COMMANDS_MAX = 8
COLOURS_MIN = 16  # a test picture has more, words on black have fewer that are far apart
PICTURES = 10


def packages_for(release):
    if os.environ.get("YOKE_PACKAGES"):
        folder = pathlib.Path(os.environ["YOKE_PACKAGES"]).resolve()
        case.true(any(folder.glob("*.deb")), f"YOKE_PACKAGES: no packages in {folder}")
        return folder
    if release != HOST_RELEASE:
        raise case.Skip(f"packages built on this host do not install on Debian {release}; run make debian-test")
    return ROOT / "build/deb"


def commands():
    """(machine, prompt, command, what it prints)"""
    return manual.session(PAGE, CHAPTER)


def without_figures(text):
    """Keys and times differ from run to run."""
    return re.sub(r"\S*\d\S*( m?s\b)?", "N", re.sub(r"(?<=key )[0-9a-f]{8}|^yoke\S+$", "0", text))


def follow_first_room(lab, release):
    packages = packages_for(release)
    need_everything()
    follow_on(lab, machine.prepare(lab.dir / "debian", packages, release=release, recommends=True), release)


def follow_on(lab, debian, release):
    case.equal((debian / "etc/debian_version").read_text().split(".")[0], str(release), "the release")
    screen = Desktop(lab)
    machines = {"screen": machine.Machine(screen.host, debian, has_display=True),
                "source": machine.Machine(lab.host("source"), debian)}
    # With these drivers and no GPU, mpv's Vulkan output fails and it must fall back to another one.
    case.equal(machines["screen"].run("dpkg-query -W -f '${db:Status-Status}' mesa-vulkan-drivers"), "installed", "mesa-vulkan-drivers")
    case.true(len(commands()) <= COMMANDS_MAX, f"{len(commands())} commands")
    start, invitation = time.monotonic(), ""
    for name, prompt, line, shown in commands():
        case.true(" /" not in line, f"no path: {line}")
        case.true("--mpv" not in line, f"default options: {line}")
        if prompt == "$":
            said = machines[name].run(f"DISPLAY={screen.display} {line}", user=DESKTOP_USER)
        else:
            said = machines[name].run(line, pasted=invitation if line == "yoke join" else "")
        invitation = said if line == "yoke invite" else invitation
        if line.startswith("yoke"):
            case.equal(without_figures(said), without_figures(shown), f"what {line} prints: {said}")
    case.true(said.startswith("active"), said)
    wait_for("a test picture", lambda: screen.eye.colours() >= COLOURS_MIN)
    seen = set()
    wait_for("it moves", lambda: seen.add(hash(screen.eye.picture())) or len(seen) >= PICTURES)
    case.record("first-room", time.monotonic() - start)
    case.true(screen.eye.colours() >= COLOURS_MIN, "it is still the test picture")
    log = machines["screen"].run("journalctl -u 'yoke-screen@*'")
    case.true("by signal" not in log, f"the player crashed: {log}")
    if os.environ.get("PICTURES"):  # for a person to look at
        screen.eye.save(f"{os.environ['PICTURES']}/first-room-debian-{release}.png")
    for name, _, line, _ in manual.session(PAGE, "Next steps"):
        machines[name].run(line)
    for one in machines.values():
        one.cut_power()


def test_debian_12_shows_a_moving_picture(lab):
    follow_first_room(lab, 12)


def test_debian_13_shows_a_moving_picture(lab):
    follow_first_room(lab, 13)


test_debian_12_shows_a_moving_picture.limit_s = machine.INSTALL_LIMIT_S
test_debian_13_shows_a_moving_picture.limit_s = machine.INSTALL_LIMIT_S
