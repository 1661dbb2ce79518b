"""The image, from flashing to a picture. Only the copied disk has a login."""

import contextlib
import errno
import json
import re
import socket
import subprocess
from collections.abc import Iterator

from case import equal, true
from lab import NET_PREFIX, Host, Lab, command
from owner import Owner
from pc import IMAGE, LIMIT_S, RESULTS, SLOWDOWN, Pc, need_image
from router import serve_dhcp
from tv import Picture

COMPRESSED_MAX_BYTES = 600_000_000
IDLE_MEMORY_MAX_BYTES = 400_000_000
DEAD_BATTERY = "2019-01-01T00:00:00"
FIRST, SECOND, FIXED = (f"{NET_PREFIX}{number}" for number in (101, 102, 50))
BOX_QUERY = b"\0\0\0\0\0\1\0\0\0\0\0\0\x09_yoke-box\x04_tcp\x05local\0\0\x0c\0\1"  # multicast DNS, for PTR
# The page's time limits must match the boxes' clocks.
SLOW_TIMERS = (
    "{const real = setTimeout; setTimeout = (act, ms, ...more) => real(act, "
    f"ms < 1000 ? ms : ms * {SLOWDOWN}, ...more)}}"
)


class Admin(Owner):
    def __enter__(self) -> "Admin":
        self.devtools("Page.addScriptToEvaluateOnNewDocument", source=SLOW_TIMERS)
        return self

    def wait(self, what: str, check: object, *_: float) -> object:
        return super().wait(what, check, LIMIT_S)


@contextlib.contextmanager
def browse(lab: Lab, desk: Host) -> Iterator[Admin]:
    with Admin(lab, desk) as admin:
        try:
            yield admin
        finally:
            admin.picture(RESULTS / "browser.png")


def read_code(pc: Pc, address: str) -> str:
    return pc.wait_tv(
        "code", lambda tv: (code := tv.code()) and f"is connected, address {address}" in tv.text() and code
    )


def wait_words(pc: Pc, name: str, *words: str) -> None:
    pc.wait_tv(name, lambda tv: all(word in text for text in [tv.text()] for word in words))


def wait_video(pc: Pc, name: str) -> None:
    """Two different frames of the test pattern."""
    frames: list[Picture] = []
    pc.wait_tv(name, lambda tv: tv.is_test_pattern() and (frames.append(tv) or len(frames) > 1))


def connect(desk: Host, address: str, port: int) -> str:
    with desk.entered(), socket.socket() as sock:
        return errno.errorcode.get(sock.connect_ex((address, port)), "connected")


def check_copy(lab: Lab, desk: Host, admin: Admin, original: Pc, old_code: str) -> None:
    """A copy of an adopted disk, with a fixed address and an SSH key, in another PC."""
    copy = Pc(lab, "copy", 3, original.disk)
    copy.allow_login(f"address = {FIXED}/24\r\n")
    code = read_code(copy.start(), FIXED)
    true(code != old_code, "the copy has the original's code")
    admin.adopt(code, "Patio", "1 new box")
    wait_words(copy, "idle", "Patio", "No source")

    def ssh(script: str) -> str:
        return copy.ssh(desk, FIXED, script)

    memory = dict(re.findall(r"(\w+): +(\d+) kB", ssh("cat /proc/meminfo")))
    used = (int(memory["MemTotal"]) - int(memory["MemAvailable"])) * 1024
    print(f"an idle box uses {used / 1e6:.0f} MB of memory")
    true(used <= IDLE_MEMORY_MAX_BYTES, "an idle box uses too much memory")
    true("Read-only file system" in ssh("touch /usr/file 2>&1; true"), "the root is writable")
    equal(
        ssh("systemctl --failed --no-legend; systemctl --no-legend list-units '*getty*.service'"),
        "",
        "failed units and logins",
    )
    equal(ssh("id -u yoke; id -u yoke-control").split(), ["801", "803"], "the owners of the data")
    addresses = [entry["local"] for link in json.loads(ssh("ip -4 -json address")) for entry in link["addr_info"]]
    equal(addresses, ["127.0.0.1", FIXED], "the addresses")
    equal(
        ssh("lsblk --noheadings --raw --output PARTLABEL,SIZE /dev/sda[1-3]").split()[1::2],
        ["256M", "1G", "1G"],
        "EFI and root partitions",
    )


def test_the_compressed_image_is_small_and_complete(lab: Lab) -> None:
    need_image()
    compressed = IMAGE.with_name("yoke.img.gz")
    print(f"{compressed.stat().st_size / 1e6:.0f} MB")
    true(compressed.stat().st_size <= COMPRESSED_MAX_BYTES, "the compressed image is too large")
    equal(
        subprocess.run(["sh", "-c", 'gzip -dc "$0" | cmp - "$1"', compressed, IMAGE], check=False).returncode,
        0,
        "cmp with the image",
    )


def test_a_browser_builds_a_site_that_survives_a_power_cut(lab: Lab) -> None:
    first, second = Pc(lab, "first", 1), Pc(lab, "second", 2, clock=DEAD_BATTERY)
    desk = lab.host("desk")
    serve_dhcp(desk, {first.mac: FIRST, second.mac: SECOND})
    first.start()
    second.start()
    first_code, second_code = read_code(first, FIRST), read_code(second, SECOND)
    for pc, address in ((first, FIRST), (second, SECOND)):
        true("Kernel is locked down from EFI Secure Boot" in pc.log(), f"{pc.name} did not boot with Secure Boot")
        equal(connect(desk, address, 22), "ECONNREFUSED", f"SSH on {pc.name}, without a key")

    with browse(lab, desk) as admin:
        admin.start_site(FIRST, first_code)
        admin.adopt(first_code, "Office", "2 new boxes")
        admin.adopt(second_code, "Lounge", "1 new box")
        wait_words(first, "idle", "Office", "No source")
        admin.show("Test pattern", "Lounge")
        wait_video(second, "picture")
        second.wait("plays sound", second.has_played_sound)

        for pc in (first, second):
            pc.cut_power()
            pc.start()
        wait_video(second, "picture-after-power-cut")
        # With its clock's own date, the box would drop this command.
        admin.show("#sources [data-source='']", "Lounge")
        wait_words(second, "idle", "Lounge", "No source")

        second.cut_power()
        check_copy(lab, desk, admin, second, second_code)


def test_a_box_is_found_without_dhcp_and_never_erases_damaged_data(lab: Lab) -> None:
    pc = Pc(lab, "alone", 1).start()
    desk = lab.host("desk")
    desk.change_address("169.254.0.1")
    desk.run(["ip", "route", "add", "169.254.0.0/16", "dev", "eth0"])  # for reverse path filtering
    read_code(pc, "169.254.")
    with desk.entered(), socket.socket(type=socket.SOCK_DGRAM) as sock:

        def ask() -> str | None:
            sock.sendto(BOX_QUERY, ("224.0.0.251", 5353))
            with contextlib.suppress(TimeoutError):
                return sock.recvfrom(9000)[1][0]
            return None

        sock.settimeout(2)
        address = pc.wait("responds to multicast DNS", ask)
    wait_words(pc, "code", address, "No DHCP server")

    pc.cut_power()
    table = json.loads(command(["sfdisk", "--json", pc.disk]))["partitiontable"]
    data = next(partition for partition in table["partitions"] if partition["name"] == "yoke-data")
    start, size = data["start"] * table["sectorsize"], data["size"] * table["sectorsize"]
    command(["fallocate", "--punch-hole", "--offset", str(start), "--length", str(size), pc.disk])
    wait_words(pc.start(), "damaged", "cannot use its disk")
    pc.cut_power()
    with pc.disk.open("rb") as disk:
        disk.seek(start)
        true(not any(disk.read(1 << 20)), "the data partition was formatted")


test_a_browser_builds_a_site_that_survives_a_power_cut.limit_s = 4 * LIMIT_S
test_a_box_is_found_without_dhcp_and_never_erases_damaged_data.limit_s = 2 * LIMIT_S
