"""The graphics card of a screen and the disk of a source are removed while they play."""

import amplifier
import capture
import case
import image
from amplifier import screen
from guest import DEVICES as USUAL_DEVICES

DEVICES = (*USUAL_DEVICES, "qemu-xhci")
DRIVER = "/sys/bus/pci/drivers/bochs-drm"


def set_up(guest):
    case.need_program("mkfs.ext4")
    capture.set_up(guest)


def plug_stick(guest):
    guest.tell_qemu("blockdev-add", **{"driver": "file", "node-name": "stick", "filename": str(guest.shared / "stick")})
    guest.tell_qemu("device_add", driver="usb-storage", id="stick", drive="stick")
    guest.run("mkdir -p /media/stick; until mount -o ro /dev/sd? /media/stick 2>/dev/null; do sleep 0.2; done")


def unplug_stick(guest):
    """The files leave the page cache, as those of a large film would."""
    guest.tell_qemu("device_del", id="stick")
    guest.run("while [ -e /dev/sd? ]; do sleep 0.1; done; echo 3 >/proc/sys/vm/drop_caches")
    guest.tell_qemu("blockdev-del", **{"node-name": "stick"})


def wait_sending(guest):
    capture.wait_status(guest, '"active"')
    stream = capture.record(guest)
    guest.wait_for("ten more frames", lambda: stream().count(b"\x47\x41\x00") > 10)


def a_film_plays_again_when_its_stick_returns(guest):
    (guest.shared / "files").mkdir()
    image.run("ffmpeg", "-f", "lavfi", "-i", "smptebars=s=160x90:r=5:d=4", guest.shared / "files/film.mp4")
    image.run("mkfs.ext4", "-d", guest.shared / "files", guest.shared / "stick", "4M")
    plug_stick(guest)
    capture.start(guest, source="file:/media/stick/film.mp4", cache_mb=0)  # a prepared copy would play on
    wait_sending(guest)
    unplug_stick(guest)
    capture.wait_status(guest, "file-unreadable")
    guest.run("umount -l /media/stick")
    plug_stick(guest)
    wait_sending(guest)


def has_bars(guest):
    path = guest.shared / "display.ppm"
    guest.tell_qemu("screendump", filename=str(path))
    pixels = path.read_bytes().split(b"\n", 3)[3]
    return len({tuple(level >> 7 for level in pixels[at : at + 3]) for at in range(0, len(pixels), 3)}) >= 6


def the_picture_returns_with_the_graphics_card(guest):
    guest.run("systemctl stop yoke-agent@card && chown -R root: /etc/yoke /var/lib/yoke /run/yoke")
    amplifier.commission(guest)
    amplifier.start(guest, "default")
    guest.wait_for("color bars", lambda: has_bars(guest))
    address = guest.run(f"cd {DRIVER} && echo 0000:* | tee unbind")
    guest.wait_for("a fault", lambda: {"no-tv", "player-failed"} & set(screen(guest)["faults"]), lambda: screen(guest))
    guest.run(f"echo {address} >{DRIVER}/bind && chgrp video /dev/dri/* && chmod 660 /dev/dri/*")
    guest.wait_for("health", lambda: (now := screen(guest))["state"] == "active" and "no-tv" not in now["faults"])
    guest.wait_for("color bars", lambda: has_bars(guest), lambda: screen(guest))


TESTS = (a_film_plays_again_when_its_stick_returns, the_picture_returns_with_the_graphics_card)
