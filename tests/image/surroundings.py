"""One PC with a second disk, a card that cannot draw, a new router and no link. It boots three times."""

import json
import pathlib

from boxes import wait_words
from case import equal, true
from image_host import Builder
from lab import NET_PREFIX, Lab, Process, command
from one_box import ADDRESS, CODE, OneBox, adopt, show_a_menu
from pc import IMAGE, LIMIT_S
from router import serve_dhcp

FIRST_LEASE, NEW_ROUTER, SECOND_LEASE, THIRD_LEASE = f"{NET_PREFIX}101", "10.78.0.1", "10.78.0.102", "10.78.0.103"
NTP_OF_FILE, NTP_OF_DHCP = f"{NET_PREFIX}201", f"{NET_PREFIX}202"
PLAYERS = "yoke-box-notice.service yoke-screen@.service"
REPORT = "without a link:"
# Repeated, because a kernel message can split it. A screen that has lost its stream says so within 20 s.
REPORT_WITHOUT_LINK = f"""until grep -qx 0 /sys/class/net/e*/carrier; do sleep 1; done; sleep 20
while grep -qx 0 /sys/class/net/e*/carrier; do echo {REPORT} $(ip -4 -brief address) >/dev/console; sleep 5; done"""


class Site(OneBox):
    def __init__(self, lab: Lab) -> None:
        super().__init__(lab, "surroundings")
        self.router, self.old_router = self.control.host, self.control.host.address
        self.builder = Builder(lab)
        self.dhcp: Process = serve_dhcp(
            self.router, {self.pc.mac: FIRST_LEASE}, f"--dhcp-option=option:ntp-server,{NTP_OF_DHCP}"
        )

    def lease(self, address: str) -> None:
        self.dhcp.kill()
        self.dhcp = serve_dhcp(self.router, {self.pc.mac: address})

    def wait_addresses(self, *wanted: str) -> None:
        """Programs use the first."""

        def addresses() -> list[str]:
            links = json.loads(self.ssh("ip -4 -json address show scope global"))
            return [entry["local"] for link in links for entry in link["addr_info"] if entry]

        self.address = wanted[0]
        self.pc.wait(f"has {self.address}", lambda: self.pc.has_login(self.router, self.address), pause_s=3)
        self.pc.wait(f"has only {wanted}", lambda: addresses() == list(wanted), pause_s=3)

    def wait_clean_menu(self, name: str) -> None:
        self.pc.wait_tv(name, lambda tv: tv.is_magenta() and "signal" not in tv.text())


def count_partitions(disk: pathlib.Path) -> int:
    return len(json.loads(command(["sfdisk", "--json", disk]))["partitiontable"]["partitions"])


def start_with_two_disks(site: Site) -> None:
    """The PC boots from its stick. Neither disk has been started before, and the stick asks for a reset."""
    pc, other = site.pc, site.lab.dir / "other.img"
    command(["cp", "--sparse=always", pc.disk, other])
    site.lab.on_close(other.unlink)
    command(["mcopy", "-i", f"{pc.disk}@@1M", "-", "::reset"], input="")
    pc.devices = ["-drive", f"if=none,id=other,format=raw,file={other}", "-device", "ide-hd,drive=other"]
    wait_words(pc.start(), "two-disks", "two disks", "remove one")
    pc.cut_power()
    pc.devices = []
    equal([count_partitions(disk) for disk in (pc.disk, other)], [count_partitions(IMAGE)] * 2, "the partitions")
    command(["mdel", "-i", f"{pc.disk}@@1M", "::reset"])


def take_the_settings(site: Site) -> None:
    site.start(f"gateway = {site.router.address}\nntp = {NTP_OF_FILE}\nupdate_key = {site.builder.public_key()}\n")
    site.wait_addresses(ADDRESS, FIRST_LEASE)
    site.pc.wait(
        "has both time servers",
        lambda: {NTP_OF_FILE, NTP_OF_DHCP} <= set(site.ssh("chronyc -n sources; true").split()),
        pause_s=3,
    )
    site.pc.wait_tv("code", lambda tv: tv.code() == CODE)


def be_adopted_without_a_picture(site: Site) -> None:
    site.ssh(f"""cd /run/systemd/system; for unit in {PLAYERS}; do mkdir $unit.d
        printf '[Service]\\nEnvironment="YOKE_SCREEN_OPTIONS=--mpv drm-device=/dev/null"\\n' >$unit.d/test.conf; done
        systemctl daemon-reload; systemctl restart yoke-box-notice""")
    wait_words(site.pc, "console", "cannot show pictures", "Reason:", "waiting for adoption")
    console = site.ssh("cat /dev/vcs1")  # tesseract confuses the console's digits
    true(CODE in console and f"address {ADDRESS}" in console, console)
    adopt(site)
    wait_words(site.pc, "console-adopted", "cannot show pictures", "Reason:", "is adopted")
    true(CODE not in site.ssh("cat /dev/vcs1"), "the console still has the code")
    site.ssh("rm /run/systemd/system/yoke-*.d/test.conf; systemctl daemon-reload; systemctl restart 'yoke-screen@*'")
    site.pc.wait("has cleared the console", lambda: not site.ssh("cat /dev/vcs1"), pause_s=3)
    equal(site.box.image()["key_fingerprint"], site.builder.fingerprint(), "the key for updates")


def get_a_new_router(site: Site) -> None:
    """The link stays up, as behind a switch."""
    site.router.change_address(NEW_ROUTER)
    site.lease(SECOND_LEASE)
    site.wait_addresses(SECOND_LEASE, ADDRESS)


def lose_the_link(site: Site) -> None:
    site.wait_clean_menu("menu-after-new-router")
    site.ssh(f"echo '{REPORT_WITHOUT_LINK}' >/run/report; systemd-run sh /run/report")
    site.pc.set_link(False)
    site.pc.wait(
        "has kept its lease",
        lambda: any(REPORT in line and SECOND_LEASE in line for line in site.pc.log().splitlines()),
        pause_s=1,
    )
    site.wait_clean_menu("menu-without-link")
    site.lease(THIRD_LEASE)
    site.pc.set_link(True)
    site.wait_addresses(THIRD_LEASE, ADDRESS)


def get_the_old_router_back(site: Site) -> None:
    site.router.run(["ip", "address", "add", f"{site.old_router}/24", "dev", "eth0"])
    site.wait_addresses(ADDRESS, THIRD_LEASE)
    equal(site.ssh("ip -4 route show default").split()[:3], ["default", "via", site.old_router], "the preferred route")
    equal(site.ssh("systemctl --failed --no-legend"), "", "failed units")


def start_without_a_link(site: Site) -> None:
    site.ssh("sed -i '/^address/d; /^gateway/d' /boot/efi/yoke.txt; sync")
    site.pc.cut_power()
    site.pc.start().set_link(False)
    site.wait_clean_menu("menu-after-start-without-link")
    site.pc.set_link(True)
    site.wait_addresses(THIRD_LEASE)
    site.pc.wait("has dropped its stand-in address", lambda: "/32" not in site.ssh("ip -4 address"), pause_s=3)
    site.wait_clean_menu("menu-with-link")


def test_a_box_copes_with_two_disks_no_picture_a_new_router_and_no_link(lab: Lab) -> None:
    site = Site(lab)
    for step in (
        start_with_two_disks,
        take_the_settings,
        be_adopted_without_a_picture,
        show_a_menu,
        get_a_new_router,
        lose_the_link,
        get_the_old_router_back,
        start_without_a_link,
    ):
        print(step.__name__, flush=True)
        step(site)


test_a_box_copes_with_two_disks_no_picture_a_new_router_and_no_link.limit_s = 4 * LIMIT_S
test_a_box_copes_with_two_disks_no_picture_a_new_router_and_no_link.alone = True  # needs a whole processor
