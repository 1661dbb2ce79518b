"""For procedures.py: ffmpeg as a source and ffplay as a screen, under their units."""

import json
import os

import manual
from lab import wait_for
from screen import Eye

PAGE = "docs/devices/external-encoders-and-players.md"
DESKTOP_PACKAGES = ("xvfb", "xauth")  # in place of the desktop that such a host has
TEST_PICTURE_COLOURS = 12


def start_desktop(box):
    box.follow(
        "xauth -f /run/cookie add :0 . $(mcookie)",
        "systemd-run Xvfb :0 -auth /run/cookie -noreset -screen 0 640x360x24 -fbdir /run",
    )
    wait_for("the X server", (box.root / "tmp/.X11-unix/X0").exists)


def admit_player(box):
    box.follow(
        "export HOME=/root DISPLAY=:0 XAUTHORITY=/run/cookie", manual.blocks("docs/devices/sources.md", "Desktops")[-1]
    )


def wait_picture(box):
    eye = Eye(box.root / "run")
    try:
        wait_for(
            "the test pattern", lambda: eye.colours() >= TEST_PICTURE_COLOURS, explain=lambda: box.type("yoke why tv")
        )
        first = eye.picture()
        wait_for("it moves", lambda: eye.picture() != first and eye.colours() >= TEST_PICTURE_COLOURS)
        if "YOKE_PICTURES" in os.environ:
            eye.save(f"{os.environ['YOKE_PICTURES']}/external-player.png")
    finally:
        eye.ended = True


def set_up(source, screen):
    """First converts a screen that has yoke's player, and then sets up a new one in its place."""
    create, convert, start = manual.blocks(PAGE, "External players")

    def play():
        screen.follow(start)
        admit_player(screen)
        screen.run("yoke pair tv cam --wait active --timeout 60")
        wait_picture(screen)

    source.follow_section(PAGE, "External encoder programs")
    start_desktop(screen)
    screen.run("yoke add screen tv")
    config = json.loads(screen.run("cat /etc/yoke/tv.json"))
    config["driver"] = json.loads(manual.text("examples/tv.json"))["driver"]
    screen.follow(convert, pasted=json.dumps(config))
    play()
    screen.run("yoke remove tv")
    screen.follow(create)
    play()
