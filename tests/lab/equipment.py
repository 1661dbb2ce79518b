"""The laboratory's own equipment works, so that a test cannot pass because an instrument is dead."""

import case
from guest import STORAGE_TEXT


def test_the_stick_keeps_a_file_until_it_is_restored(building):
    desk = building.desk
    disk = "/dev/" + desk.wait_for("the stick is a disk", "ls /sys/block | grep sd").strip()
    desk.format_stick()
    desk.wait_for("the stick is mounted", f"mount -t ext4 {disk} /mnt")
    case.equal(desk.read_stick("note"), b"", "the file before it is written")
    desk.write("/mnt/note", "kept")
    case.equal(desk.read_stick("note"), b"kept", "the file of a mounted stick")
    desk.run(f"umount /mnt && mkfs.ext4 -qF {disk} && mkswap {disk} && swapon {disk} && swapoff {disk}")
    desk.restore_stick()
    case.equal(desk.run(f"head -c 8192 {disk}").rstrip("\0"), STORAGE_TEXT.decode(), "the restored stick")


def test_a_held_key_repeats_until_it_is_released(building):
    desk = building.desk
    event = desk.wait_for(
        "the keyboard is an input device",
        "grep -A 5 'Name=.*USB Keyboard' /proc/bus/input/devices | grep -o 'event[0-9]*'",
    ).strip()
    reader = desk.spawn("keys.log", f"cat /dev/input/{event}")
    desk.wait_for("the keyboard is read", f"ls -l /proc/{reader}/fd | grep -q {event}")
    key_a = "xxd -p -c 24 /run/keys.log | grep -q 01001e00{:02x}000000$"  # EV_KEY, KEY_A, value
    desk.hold("a")
    desk.wait_for("the key repeats", key_a.format(2))
    case.equal(desk.call(key_a.format(0)).status, 1, "the search for a key-up")
    desk.release("a")
    desk.wait_for("the key is up", key_a.format(0))
    desk.run(f"kill {reader}")


def test_a_capture_shows_what_passes_the_firewall(building):
    desk, screen = building.desk, building.screen
    desk.run("echo a readable text >/run/text.log")
    server = desk.spawn("httpd.log", "httpd -f -p 8080 -h /run")
    fetch = f"curl -sS --connect-timeout 2 http://{desk.address}:8080/text.log"
    screen.wait_for("the server answers", fetch)
    with building.attic.capture() as capture:
        desk.drop_port(8080)
        case.equal(screen.call(fetch).status, 28, "curl's exit status for a timeout")
        case.true(b"a readable text" not in capture.read_bytes(), "no text while the port is dropped")
        desk.open_ports()
        screen.wait_for("the server answers again", fetch)
        building.attic.run(f"ping -c 1 {desk.address}")  # the earlier frames have arrived here too
    case.true(b"a readable text" in capture.read_bytes(), "the text is in the capture")
    desk.run(f"kill {server}")
