"""The manual's page about multiview and speakers, from the packages under a real systemd.

Xvfb stands in for Xorg. PICTURES=FOLDER keeps what was seen."""

import json
import os
import shutil
import sys

import machine
import manual
import sound_card
from case import equal, true
from file_source import ffmpeg
from lab import BUILD, Lab, wait_for
from machine import Machine
from procedure_host import ANSWERS
from screen import Eye, need_everything

PAGE = "docs/devices/multiview-and-speakers.md"
SOURCES = {"football": "red:320x180", "tennis": "lime:640x360", "news": "blue:320x180", "menu": "yellow:180x320"}
COLOURS = (
    "black",
    "blue",
    "lime",
    "cyan",
    "red",
    "magenta",
    "yellow",
    "white",
)  # by the top bits of red, green and blue
BEEPS = "-f lavfi -i 'aevalsrc=0.9*sin(6000*t)*lt(mod(t\\,1)\\,0.1):c=stereo'"
XVFB = "/usr/bin/Xvfb :{0} -screen 0 640x360x24 -nolisten tcp -nocursor -noreset -fbdir /srv/display-{0}"
SOUND_CARDS = """pcm_type.simulated.lib "/usr/lib/sound_card.so"
pcm.!default { type simulated log "/dev/snd/tv" }
pcm.!plughw { @args [ CARD ] @args.CARD.type string type plug slave.pcm { type simulated log "/dev/snd/patio" } }
"""


def follow(box: Machine, *blocks: str, pasted: str = "") -> None:
    for block in blocks:
        said = box.run("set -e\n" + block, pasted=pasted)
        true("xhost" not in said, f"advice that a dedicated X server does not need: {said}")


def install_equipment(box: Machine) -> None:
    shutil.copy(sound_card.PLUGIN, box.root / "usr/lib")
    box.run("cat >/etc/asound.conf", pasted=SOUND_CARDS)
    box.run("mkdir -p /dev/snd /srv/display-7 /srv/display-8 /srv/media/music /run/systemd/system/yoke-x.service.d")
    box.run("cd /dev/snd && touch tv patio && chown yoke-screen tv patio")
    box.run(
        "cat >/run/systemd/system/yoke-x.service.d/test.conf && systemctl daemon-reload",
        pasted=f"[Service]\nExecStart=\nExecStart={XVFB.format(7)}\n",
    )
    for name, picture in SOURCES.items():
        ffmpeg(f"-f lavfi -i color={picture}:r=10 {BEEPS} -t 4", box.root / f"srv/media/{name}.mp4")
        box.run(f"yoke add source {name} --from /srv/media/{name}.mp4")


def wait_tiles(box: Machine, display: int, *expected: str) -> None:
    """The tiles have these colours, row by row. Only the portrait menu, which is yellow, leaves its tile's
    sides black."""
    eye = Eye(box.root / f"srv/display-{display}")
    eye.ended = True

    def colour(x: float, y: float) -> str:
        at = eye.pixels + int(y * eye.height) * eye.line + 4 * int(x * eye.width)
        return COLOURS[sum(level >> 7 << bit for bit, level in enumerate(eye.memory[at : at + 3]))]

    def seen() -> list[tuple[str, str]]:
        return [(colour(x + 0.25, y + 0.02), colour(x + 0.48, y + 0.48)) for y in (0, 0.5) for x in (0, 0.5)]

    wanted = [(name, "black" if name == "yellow" else name) for name in expected]
    wait_for(f"the tiles {wanted}", lambda: seen() == wanted, explain=lambda: f"{seen()}\n{box.type('yoke list').out}")
    if os.environ.get("PICTURES"):
        eye.save(f"{os.environ['PICTURES']}/multiview-{display}-{'-'.join(expected)}.png")


def wait_sound(box: Machine, screen: str, source: str, card: str) -> None:
    def node() -> dict[str, object]:
        return next(node for node in box.type("yoke list --json").json() if node.get("id") == screen)

    wait_for(f"{screen} plays {source}", lambda: node()["playing"] == source, explain=lambda: str(node()))
    log = box.root / "dev/snd" / card
    log.write_text("")
    wait_for(f"the beeps of {source}", lambda: log.read_text().count("beep") >= 3, explain=lambda: str(node()))


def check_tiles(box: Machine) -> None:
    follow(box, *manual.blocks(PAGE, "Four sources on one TV"))
    wait_tiles(box, 7, "red", "lime", "blue", "yellow")
    wait_sound(box, "quad-1", "football", "tv")
    equal(
        len(box.type("find /proc/[0-9]*/fd -lname /dev/snd/tv").out.split()),
        1,
        "players that have the TV's sound card open",
    )
    box.run("yoke pair quad-4 tennis && yoke set quad-4 fallback=news")
    wait_tiles(box, 7, "red", "lime", "blue", "lime")
    box.run("systemctl stop yoke-agent@tennis")
    wait_tiles(box, 7, "red", "black", "blue", "blue")
    box.run("systemctl start yoke-agent@tennis && yoke pair quad-4 menu")


def check_upgrade(box: Machine) -> None:
    """Only an upgrade from a release whose X server admitted everybody restarts that server."""
    for former, restarts in (("0.11.0", False), ("0.10.0+deb12", True)):
        server = box.run("systemctl show -P MainPID yoke-x")
        box.run(f"DPKG_MAINTSCRIPT_PACKAGE=yoke-screen /var/lib/dpkg/info/yoke-screen.postinst configure {former}")
        equal(box.run("systemctl show -P MainPID yoke-x") != server, restarts, f"a restart after {former}")
    wait_tiles(box, 7, "red", "lime", "blue", "yellow")
    true(box.type("DISPLAY=:7 xset q", user=65534).exit != 0, "another user can connect to the X server")


def check_other_screens(box: Machine) -> None:
    box.run(f"systemctl stop yoke-x && rm -r /run/systemd/system/yoke-x.service.d && systemd-run {XVFB.format(8)}")
    start_display, add_source = manual.blocks(PAGE, "Send a multiview to other screens")
    follow(box, start_display)
    true("xhost" in box.run("yoke add screen bar-1 --display :8"), "the advice for any other X server")
    follow(box, add_source)
    wait_tiles(box, 8, "red", "lime", "blue", "yellow")
    follow(
        box,
        "for id in bar-1 quad quad-1 quad-2 quad-3 quad-4; do yoke remove $id; done",
        "systemctl stop yoke-x 'run-*.service'",
    )


def check_speaker(box: Machine) -> None:
    follow(box, *manual.blocks(PAGE, "Add a speaker"))
    wait_sound(box, "patio", "football", "patio")
    ffmpeg(
        f"{BEEPS} -f lavfi -i color=red:320x180:r=1:d=1 -map 0 -map 1 -c:v png -t 10",
        box.root / "srv/media/music/song.mp3",
    )
    follow(box, *manual.blocks(PAGE, "Play music"))
    wait_sound(box, "patio", "music", "patio")


def check_radio(lab: Lab, box: Machine) -> None:
    host = lab.host("station")
    ffmpeg(f"{BEEPS} -t 15", lab.dir / "live.mp3")
    station = host.spawn("station", [sys.executable, "-m", "http.server", "-d", lab.dir, "80"])
    add, restart = manual.blocks(PAGE, "Play internet radio")
    driver = manual.blocks(PAGE, "Play internet radio", "json")[0].replace("radio.example.com", host.address)
    follow(box, add)
    node = json.loads(box.run("cat /etc/yoke/radio.json")) | {"driver": json.loads(driver)}
    follow(box, f"{ANSWERS}\n{restart}", pasted=json.dumps(node))
    wait_sound(box, "patio", "radio", "patio")
    wait_for(
        "a new connection after the stream's end",
        lambda: station.log().count("GET /live.mp3") >= 2,
        explain=station.log,
    )
    wait_sound(box, "patio", "radio", "patio")


def test_tiles_and_speakers_work_as_the_manual_shows(lab: Lab) -> None:
    need_everything()
    true(sound_card.PLUGIN.exists(), "the simulated sound card is built; run make screen-test")
    debian = machine.prepare(
        lab.dir / "debian", BUILD / "deb", "xserver-xorg-core", "xvfb", "ffmpeg", pattern="yoke[_-][0-9es]*.deb"
    )
    box = Machine(lab.host("box"), debian)
    box.run("apt install ./yoke*.deb")
    install_equipment(box)
    check_tiles(box)
    check_upgrade(box)
    check_other_screens(box)
    check_speaker(box)
    check_radio(lab, box)
    follow(box, *manual.blocks(PAGE, "Remove a tile or speaker"))
    equal(box.run("find /etc -name '*patio*'"), "", "what is left of the speaker")
    box.cut_power()


test_tiles_and_speakers_work_as_the_manual_shows.limit_s = machine.INSTALL_LIMIT_S
