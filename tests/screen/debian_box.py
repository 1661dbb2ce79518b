"""A plain Debian host is adopted with the manual's commands, under the real systemd.

YOKE_SHOTS names a folder for screenshots."""

import os
import re

import machine
import manual
from case import equal, true
from lab import BUILD, wait_for
from readme import COLOURS_MIN, DESKTOP_USER
from screen import Desktop, need_everything

PORTS = "ss -Hltn | awk '{print $4}' | sort"


def test_the_package_is_inert_until_enabled_and_then_adopted(lab):
    need_everything()
    debian = machine.prepare(lab.dir / "debian", BUILD / "deb", "iproute2")
    tv = Desktop(lab)
    box = machine.Machine(tv.host, debian, has_display=True)
    server = machine.Machine(lab.host("server"), debian)
    server.run(
        "apt install ./yoke_*.deb ./yoke-control_*.deb ./yoke-encoder_*.deb && "
        "yoke add source pattern --from test && yoke control --start"
    )

    install, enable, show = manual.blocks("docs/install/boxes.md", "Adopt a Debian host")[0].splitlines()
    box.run(install)
    equal(box.run(PORTS), "", "ports after the installation")
    box.run(f"echo DISPLAY={tv.display} >/etc/default/yoke-screen")
    box.run(enable)
    code = re.search(r"\w{4}-\w{4}-\w{4}", box.run(show))[0]
    wait_for(
        "the TV shows the code",
        lambda: code in box.type("cat /run/yoke-box-notice/notice").out and tv.eye.colours() > 1,
    )
    wait_for("the server finds the box", lambda: box.host.address in server.run("yoke adopt"))
    if os.environ.get("YOKE_SHOTS"):
        tv.eye.save(f"{os.environ['YOKE_SHOTS']}/debian-box.png")
    for secret in ("/run/yoke-box-notice/notice", "/var/lib/yoke-box/box.json"):
        true("Permission denied" in box.type(f"cat {secret}", user=DESKTOP_USER).err, f"other users can read {secret}")

    server.run(f"yoke adopt {code} --name Bar && yoke switch Bar --to pattern")
    wait_for("the test picture", lambda: tv.eye.colours() >= COLOURS_MIN)
    equal(box.type("systemctl is-active yoke-box-notice").out, "inactive\n", "the notice")
    true(code not in box.run("journalctl") + server.run("journalctl"), "the code is in a log")

    box.run("dpkg -i yoke-box_*.deb")  # as in an upgrade
    wait_for("the service is back", lambda: box.run(PORTS) == "0.0.0.0:9757\n")
    true("is adopted" in box.run(show), "the state after an upgrade")
    box.run("dpkg -P yoke-box")
    equal(
        box.run(f"{PORTS}; find /etc /var/lib -name 'yoke-box*' ! -path '/var/lib/systemd/*'"),
        "",
        "what is left after a purge",
    )
    box.run("systemctl is-active 'yoke-agent@box-*'")
    for one in (box, server):
        one.cut_power()


test_the_package_is_inert_until_enabled_and_then_adopted.limit_s = machine.INSTALL_LIMIT_S
