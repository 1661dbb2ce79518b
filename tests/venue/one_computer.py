"""yoke add on a computer that is a whole site: on Wi-Fi, on loopback, or without a display."""

import urllib.parse

from adding_browsers import ADD, RENEW, Host
from case import equal, exits, refused, true
from lab import Lab, wait_for


def add_interface(host: Host, name: str, address: str, has_carrier: bool = True) -> None:
    host.host.run(["sh", "-ec", f"""ip link add {name} type veth peer name {name}-far; ip address add {address}/24 dev {name}
        ip link set {name} up; ip link set {name}-far {'up' if has_carrier else 'down'}"""])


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
        equal("warning: eth0 is Wi-Fi" in said and "--interface lo" in said, interface != "lo", f"the warning for {interface}: {said}")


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
    hide = '[ ! -d /tmp/.X11-unix ] || mount -t tmpfs tmpfs /tmp/.X11-unix; mount -t tmpfs tmpfs /dev; touch /dev/null; exec "$@"'
    done = host.call("unshare", "--mount", "sh", "-ec", hide, "-", "env", "-u", "DISPLAY", host.bin / "yoke", "add", "screen", "tv", "--no-service")
    true("warning: this host has no X server and no graphics card" in exits(done, 0, "yoke add").err, repr(done))
    equal(host.config("tv")["driver"]["player"], "screen", "the player")
