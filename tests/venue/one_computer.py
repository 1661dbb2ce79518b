"""yoke add on a computer that is a whole site: on Wi-Fi, on loopback, or without a display."""

import fcntl
import os
import re
import struct
import urllib.parse

from adding_browsers import ADD, RENEW, Host
from case import Skip, equal, exits, refused, true
from control import Control
from lab import Lab, wait_for

TUNSETIFF, IFF_TUN, IFF_TAP = 0x400454CA, 1, 2


def add_interface(host: Host, name: str, address: str, has_carrier: bool = True) -> None:
    host.host.run(
        [
            "sh",
            "-ec",
            f"""ip link add {name} type veth peer name {name}-far; ip address add {address}/24 dev {name}
        ip link set {name} up; ip link set {name}-far {"up" if has_carrier else "down"}""",
        ]
    )
    wait_state(host, name, has_carrier)


def wait_state(host: Host, name: str, has_carrier: bool) -> None:
    wait_for(
        f"the state of {name}", lambda: ("NO-CARRIER" not in host.host.run(["ip", "link", "show", name])) == has_carrier
    )


def add_tunnel(host: Host, name: str, address: str, mode: int = IFF_TUN) -> None:
    if not os.access("/dev/net/tun", os.R_OK | os.W_OK):
        raise Skip("it needs /dev/net/tun")
    with host.host.entered():
        device = os.open("/dev/net/tun", os.O_RDWR)
    host.host.lab.on_close(lambda: os.close(device))
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", name.encode(), mode))
    ip(host, f"address add {address}/24 dev {name}", f"link set {name} up")
    wait_state(host, name, True)


def ip(host: Host, *lines: str) -> None:
    for line in lines:
        host.host.run(["ip", *line.split()])


def link_addresses(host: Host) -> list[str]:
    return re.findall(r"http://([\d.]+):", host.succeed(*RENEW, "--no-service").out)


def pretend_wifi(host: Host, name: str) -> None:
    host.host.run(["sh", "-ec", f"mount -t tmpfs tmpfs /sys/class/net; mkdir -p /sys/class/net/{name}/wireless"])


def set_interface(host: Host, name: str) -> None:
    host.box.write("site.json", {"network": {"interface": name}, "psk_file": "/etc/yoke/site.psk"})


def test_a_site_on_wifi_gets_a_warning(lab: Lab) -> None:
    host = Host(lab)
    true("Wi-Fi" not in host.succeed(*ADD, "--dry-run").err, "a warning on a cable")
    pretend_wifi(host, "eth0")
    for interface in ("eth0", host.host.address, "0.0.0.0", "lo"):
        set_interface(host, interface)
        said = host.succeed(*ADD, "--dry-run").err
        equal(
            "warning: eth0 is Wi-Fi" in said and "--interface lo" in said,
            interface != "lo",
            f"the warning for {interface}: {said}",
        )


def test_a_link_on_loopback_has_the_address_that_a_tablet_reaches(lab: Lab) -> None:
    host = Host(lab)
    set_interface(host, "lo")
    host.check_link(host.succeed(*ADD, "--no-service").out)

    def renew() -> str | None:
        return urllib.parse.urlsplit(host.succeed(*RENEW, "--no-service", "--json").json()[0]["link"]).hostname

    add_interface(host, "docker0", "172.17.0.1")
    add_interface(host, "eth1", "10.1.0.5")
    host.host.run(["ip", "route", "add", "default", "dev", "eth1"])
    add_interface(host, "wlan0", "10.2.0.5", has_carrier=False)
    pretend_wifi(host, "wlan0")
    equal(renew(), "10.1.0.5", "with a default route")
    host.host.run(["ip", "link", "set", "wlan0-far", "up"])
    wait_for("the address of the Wi-Fi", lambda: renew() == "10.2.0.5")
    set_interface(host, "127.0.0.1")
    equal(renew(), "10.2.0.5", "with loopback given by its address")
    set_interface(host, "eth0")
    equal(renew(), host.host.address, "in a site on a cable")


def test_a_link_prefers_the_cable_to_every_kind_of_vpn(lab: Lab) -> None:
    host = Host(lab)
    set_interface(host, "lo")
    host.succeed(*ADD, "--no-service")
    add_interface(host, "docker0", "172.17.0.1")
    add_tunnel(host, "tun0", "10.8.0.6")
    add_tunnel(host, "tap0", "10.9.0.6", IFF_TAP)
    add_interface(host, "killswitch", "100.85.0.1")
    add_interface(host, "eth1", "10.1.0.5")
    ip(
        host,
        "link set killswitch arp off",
        "address add 169.254.1.1/16 dev eth1 scope link label eth1:avahi",
        "route add default dev eth0 metric 600",
        "route add default dev eth1 metric 100",
    )
    wanted = ["10.1.0.5", host.host.address, "169.254.1.1", "10.8.0.6", "10.9.0.6", "100.85.0.1", "172.17.0.1"]
    for lines in (
        ["route add default dev killswitch metric 98"],
        ["route add default dev tap0 metric 60"],
        ["route add default dev tun0 metric 50"],
        ["route add 0.0.0.0/1 dev tun0", "route add 128.0.0.0/1 dev tun0"],
        [
            "link set tun0 multicast off",
            "route add default dev tun0 table 51820",
            "rule add not fwmark 51820 table 51820",
        ],
    ):  # as wg-quick
        ip(host, *lines)
        equal(link_addresses(host), wanted, f"after {lines}")
    ip(host, *(f"link del {name}" for name in ("eth0", "eth1", "tap0", "killswitch")))
    equal(link_addresses(host), ["10.8.0.6", "172.17.0.1"], "with only a point-to-point link")


def test_a_sign_in_link_stays_on_a_vpn_that_is_the_first_interface(lab: Lab) -> None:
    host = Host(lab)
    host.host.remove_interface()
    add_tunnel(host, "tun0", "10.8.0.6")
    add_interface(host, "eth1", "10.1.0.5")
    control = Control(host.host, network={"interface": "lo"}, http={"listen": "0.0.0.0:9755", "plain": True}).start()
    equal(urllib.parse.urlsplit(control.link("admin", "admin")).hostname, "10.8.0.6", "the link's host")


def test_a_sign_in_link_has_the_first_address_of_a_real_network(lab: Lab) -> None:
    host = Host(lab)
    host.host.remove_interface()
    for name, address in (("docker0", "172.17.0.1"), ("eth1", "10.1.0.5")):
        add_interface(host, name, address)
    control = Control(host.host, network={"interface": "lo"}, http={"listen": "0.0.0.0:9755", "plain": True}).start()
    equal(urllib.parse.urlsplit(control.link("admin", "admin")).hostname, "10.1.0.5", "after a bridge of containers")
    equal(control.process.end(), 0, "the server's exit status")
    add_interface(host, "eth2", "10.2.0.5")
    ip(host, "link del docker0", "route add default dev eth2")
    equal(urllib.parse.urlsplit(control.start().link("admin", "admin")).hostname, "10.1.0.5", "with two real networks")


def test_a_host_without_an_address_is_told_about_loopback(lab: Lab) -> None:
    host = Host(lab)
    host.host.remove_interface()
    for name in ("site.json", "site.psk"):
        (host.box.etc / name).unlink()
    refused(host.yoke(*ADD, "--no-service"), 78, "no network interface", "--interface lo")
    done = host.succeed(*ADD, "--no-service", "--interface", "lo")
    true("link: http://127.0.0.1:9750/" in done.out and "only its own browser" in done.err, repr(done))


def test_a_screen_without_a_display_is_added_with_a_warning(lab: Lab) -> None:
    host = Host(lab)
    (host.bin / "yoke-player.so").touch()
    hide = (
        "[ ! -d /tmp/.X11-unix ] || mount -t tmpfs tmpfs /tmp/.X11-unix; "
        'mount -t tmpfs tmpfs /dev; touch /dev/null; exec "$@"'
    )
    done = host.call(
        "unshare",
        "--mount",
        "sh",
        "-ec",
        hide,
        "-",
        "env",
        "-u",
        "DISPLAY",
        host.bin / "yoke",
        "add",
        "screen",
        "tv",
        "--no-service",
    )
    true("warning: this host has no X server and no graphics card" in exits(done, 0, "yoke add").err, repr(done))
    equal(host.config("tv")["driver"]["player"], "screen", "the player")
