"""The player without a display server, drawing with OpenGL as on a box with a graphics chip."""

import json
import pathlib
from collections.abc import Callable

import case
from case import equal, true
from kms_pc import KmsPc, make_edid
from lab import Lab, command
from pc import LIMIT_S
from tv import Picture

SMALL = (384, 216, 60)  # the emulated processor draws every pixel
TVS = {"small": (b"Small\x1b[2J", SMALL), "uhd": (b"UHD", (3840, 2160, 30), (1280, 720, 50), (1920, 1080, 60))}
FRAMES, GREY_STEP = 8, 32
# Red, green and blue quarters. The grey of the fourth is the frame's number.
VIDEO = "color=size=160x90:rate=4,format=gbrp,geq=" + ":".join(
    f"{plane}='if(gte(X,80)*gte(Y,45),N*{GREY_STEP},255*{part})'"
    for plane, part in (("r", "lt(X,80)*lt(Y,45)"), ("g", "gte(X,80)"), ("b", "gte(Y,45)"))
)
RED, GREEN, BLUE = (1, 0, 0), (0, 1, 0), (0, 0, 1)
BACK_WITHIN_S = 10


def make_files(lab: Lab, *screens: str) -> pathlib.Path:
    case.need_program("ffmpeg")
    files = lab.dir / "files"
    for folder in ("nodes", "media"):
        (files / folder).mkdir(parents=True)
    command(
        [
            "ffmpeg",
            "-f",
            "lavfi",
            "-i",
            VIDEO,
            "-frames:v",
            str(FRAMES),
            "-pix_fmt",
            "yuv420p",
            files / "media/numbers.mp4",
        ]
    )
    for name, tv in TVS.items():
        (files / name).write_bytes(make_edid(*tv))
    for node in ("cam", *screens):
        config = {
            "node": {"role": "consumer", "kind": "hdmi"},
            "network": {"interface": "lo"},
            "psk_file": "site.psk",
            "state_file": f"{node}.state",
            "status_socket": f"{node}.sock",
            "driver": {"type": "igmp", "player": "screen"},
        }
        if node == "cam":
            config |= {
                "node": {"role": "producer", "kind": "hdmi"},
                "media": {"group": "239.10.0.1", "port": 5004},
                "driver": {"type": "igmp", "source": "file:/tmp/media/numbers.mp4", "size": "160x90", "frame_rate": 4},
            }
        (files / f"nodes/{node}.json").write_text(json.dumps(config))
        (files / f"{node}.json").write_text("{}")  # for the player
    return files


def load_driver(pc: KmsPc, driver: str) -> None:
    pc.run(f"modprobe {driver} && chgrp video /dev/dri/* && chmod 660 /dev/dri/*")


def start_agent(pc: KmsPc, node: str) -> None:
    pc.run(f"yoke agent --config nodes/{node}.json --commission --blind")
    pc.run(f"yoke agent --config nodes/{node}.json 2>{node}.log &")


def start_screen(pc: KmsPc, node: str, options: str = "") -> str:
    """Returns the process ID of the player's parent."""
    start_agent(pc, node)
    return pc.run(
        f"setpriv --reuid yoke-screen --regid yoke-screen --init-groups yoke screen --config {node}.json --mpv vo=gpu "
        f"--mpv gpu-sw=yes --mpv audio=no --mpv hwdec=no {options} 2>{node}-player.log & echo $!"
    )


def yoke(pc: KmsPc, words: str) -> str:
    return pc.run(f"yoke {words} --config nodes/cam.json")


def wait_why(pc: KmsPc, *words: str) -> None:
    pc.wait(
        f"yoke why says {words}",
        lambda: all(word in text for text in [pc.run("yoke why tv --config nodes/cam.json; true")] for word in words),
    )


def pixel(tv: Picture, x: float, y: float) -> bytes:
    at = 3 * (int(y * tv.height) * tv.width + int(x * tv.width))
    return tv.pixels[at : at + 3]


def has_colors(tv: Picture, *places: tuple[float, float, tuple[int, int, int]]) -> bool:
    return all(tuple(value > 127 for value in pixel(tv, x, y)) == color for x, y, color in places)


def is_video(tv: Picture) -> bool:
    return has_colors(tv, (0.25, 0.25, RED), (0.75, 0.25, GREEN), (0.25, 0.75, BLUE))


def number_of(tv: Picture) -> int:
    return round(pixel(tv, 0.75, 0.75)[1] / GREY_STEP)


def check_delay_and_wall(pc: KmsPc) -> None:
    """With a second card, whose player has mpv's default swap chain."""
    load_driver(pc, "bochs")
    late = start_screen(pc, "late", "--mpv drm-device=/dev/dri/card1 --mpv swapchain-depth=3")
    yoke(pc, "pair late cam --wait active --timeout 60")
    pc.run("sleep 2")  # until it has caught up
    leads = []
    for _ in range(7):
        pc.run("sleep 0.3")
        pc.order("stop")
        pictures = pc.photograph("first", "card", 1), pc.photograph("second", "late")
        pc.order("cont")
        true(all(map(is_video, pictures)), "a screen shows no video")
        leads.append((number_of(pictures[0]) - number_of(pictures[1])) % FRAMES)
    print(f"frames ahead of mpv's default: {leads}")
    equal(sorted(leads)[len(leads) // 2], 1, "the usual lead over mpv's default, in frames")

    yoke(pc, "pair tv late cam --wall 1x2")
    pc.wait(
        "the wall",
        lambda: (
            has_colors(pc.photograph("wall-left", "card", 1), (0.9, 0.25, RED), (0.9, 0.75, BLUE))
            and has_colors(pc.photograph("wall-right", "late"), (0.1, 0.25, GREEN))
        ),
    )
    pc.run(f"kill {late}; wait {late}; cd /sys/bus/pci/drivers/bochs* && echo 0000:* >unbind; cd /tmp")
    yoke(pc, "pair tv cam")


def check_settings(pc: KmsPc) -> None:
    def expect(what: str, settings: str, check: Callable[[Picture], bool]) -> None:
        yoke(pc, f"set tv {settings}")
        pc.wait(what, lambda: check(pc.photograph(what, "card", 1)))

    expect(
        "rotated",
        "rotate=90",
        lambda tv: has_colors(tv, (0.6, 0.25, RED), (0.6, 0.75, GREEN), (0.4, 0.25, BLUE), (0.1, 0.5, (0, 0, 0))),
    )
    expect("off", "rotate= power=off", lambda tv: max(tv.pixels) < 20)
    expect("on", "power=on", is_video)
    # The red quarter has no green, but the banner's white letters do.
    expect(
        "message",
        "message='Last orders'",
        lambda tv: is_video(tv) and any(pixel(tv, x / 100, y / 100)[1] > 200 for x in range(48) for y in range(15)),
    )
    yoke(pc, "set tv message=")


def test_the_picture_follows_the_cable_in_a_mode_for_video(lab: Lab) -> None:
    pc = KmsPc(
        lab,
        "kms",
        make_files(lab, "tv", "late"),
        [
            "-device",
            "virtio-gpu-pci,id=card,max_outputs=2",
            "-device",
            "bochs-display,id=late",
            *(
                word
                for head in (0, 1)
                for word in ("-vnc", f"unix:{lab.dir}/vnc{head},id=vnc{head},display=card,head={head}")
            ),
        ],
    )

    def player() -> str:
        return pc.run(f"cat /proc/{parent}/task/*/children")

    def stays(what: str) -> None:
        """Also lets the time between two restarts pass."""
        before = player()
        pc.run(f"sleep {BACK_WITHIN_S}")
        true(before and player() == before, f"the player was started again {what}")

    def plug(head: int, tv: str) -> None:
        pc.run(f"cp {tv} edid")
        pc.set_head(head, *TVS[tv][1][:2])

    def expect(what: str, head: int, mode: str, has_video: bool = True) -> None:
        seconds = pc.wait(
            what,
            lambda: (
                pc.driven() == {f"Virtual-{head + 1}": mode}
                and (not has_video or is_video(pc.photograph(what, "card", head)))
            ),
        )
        print(f"{what}: {seconds:.1f} s")
        true(seconds <= BACK_WITHIN_S, f"{what}: the picture took {seconds:.1f} s")

    pc.run("cp small edid && chmod -R go= nodes && chmod -R a+rX *.json media && yoke keygen nodes/site.psk")
    pc.set_head(0, 0, 0)
    load_driver(pc, "virtio-gpu")
    start_agent(pc, "cam")
    parent = start_screen(pc, "tv")
    yoke(pc, "pair tv cam --wait active --timeout 60")
    wait_why(pc, "No TV connected")
    stays("without a TV")

    plug(1, "small")
    expect("late", 1, "384x216@60")
    first = player()
    wait_why(pc, "Small?[2J at Virtual-2, 384x216@60")
    pc.set_head(1, 0, 0)
    wait_why(pc, "No TV connected")
    plug(1, "small")
    wait_why(pc, "Virtual-2")
    check_delay_and_wall(pc)
    check_settings(pc)
    equal(player(), first, "the player, after the TV's standby")

    pc.set_head(1, 0, 0)
    plug(0, "small")
    expect("moved", 0, "384x216@60")

    yoke(pc, "unpair tv")  # emulation is too slow for large video
    yoke(pc, "set tv mode=1280x720@50")
    stays("for a mode that the TV lacks")
    wait_why(pc, "mode-unavailable")
    plug(0, "uhd")
    expect("chosen", 0, "1280x720@50", has_video=False)
    stays("in the chosen mode")
    yoke(pc, "set tv mode=")
    expect("automatic", 0, "1920x1080@60", has_video=False)


test_the_picture_follows_the_cable_in_a_mode_for_video.limit_s = 3 * LIMIT_S
