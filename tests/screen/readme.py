"""README's first room, followed to the letter on machines with a bare Debian 12: the commands are taken out of
README.md, and have to print what stands there. PICTURES=FOLDER keeps what was seen at the end."""

import os
import re
import time

import case
import machine
from lab import ROOT, outside, wait_for
from screen import Desktop, need_everything

CHAPTER = "## Set up a screen and a player\n"
DESKTOP_USER = 1000  # Debian's first one
SOURCE = "root/yoke"  # where the person has unpacked it
COMMANDS_MAX = 8
SECONDS_MAX = 60
COLOURS_MIN = 16  # a test picture has more, words on black have fewer that are far apart
PICTURES = 10

COPY = 'git -C "$1" ls-files -z | tar -C "$1" --null -T - -c | tar -C "$2" -x'


def chapter():
    return (ROOT / "README.md").read_text(encoding="utf-8").split(CHAPTER)[1].split("\n## ")[0]


def build_packages(root):
    """By the chapter's first lines, on a machine with nothing else, and with this machine's network."""
    machine.make_debian(root)
    (root / SOURCE).mkdir()
    machine.run(["bash", "-o", "pipefail", "-c", COPY, "-", ROOT, root / SOURCE], "a copy of the source")
    for line in re.findall(r"^    (\S.*)", chapter().split("```")[0], re.MULTILINE):
        machine.run(outside(["unshare", "--mount", "--pid", "--fork", "--kill-child", f"--mount-proc={root}/proc",
                             "chroot", root, "env", "-C", f"/{SOURCE}", *machine.ENV, "sh", "-c", line]), line)
    return root / SOURCE / "build/deb"


def commands():
    """(machine, prompt, command, what it prints)"""
    return re.findall(r"^(\w+)([#$]) (.*)\n((?:(?!\w+[#$] |```).*\n)*)", chapter(), re.MULTILINE)


def without_figures(text):
    """Keys and times differ from run to run."""
    return re.sub(r"\S*\d\S*( m?s\b)?", "N", re.sub(r"(?<=key )[0-9a-f]{8}|^yoke\S+$", "0", text))


def test_the_first_room_has_a_moving_picture_after_eight_commands(lab):
    need_everything()
    case.need_program("git")
    if not (ROOT / ".git").exists():
        raise case.Skip("only git knows which files belong to the source, and here is no repository")
    debian = machine.prepare(lab.dir / "debian", build_packages(lab.dir / "builder"), "x11-xserver-utils")
    screen = Desktop(lab)
    machines = {"screen": machine.Machine(screen.host, debian, has_display=True),
                "player": machine.Machine(lab.host("player"), debian)}
    case.true(len(commands()) <= COMMANDS_MAX, f"{len(commands())} commands")
    start, invitation = time.monotonic(), ""
    for name, prompt, line, shown in commands():
        case.true(" /" not in line, f"no path: {line}")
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
    print(f"{len(commands())} commands, {time.monotonic() - start:.0f} s")
    case.within(time.monotonic() - start, SECONDS_MAX, "from the packages to the picture")
    case.true(screen.eye.colours() >= COLOURS_MIN, "it is still the test picture")
    if os.environ.get("PICTURES"):  # for a person to look at
        screen.eye.save(f"{os.environ['PICTURES']}/first-room.png")
    for one in machines.values():
        one.cut_power()


test_the_first_room_has_a_moving_picture_after_eight_commands.limit_s = machine.INSTALL_LIMIT_S
