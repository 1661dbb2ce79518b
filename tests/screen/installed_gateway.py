"""The package yoke-gateway under its units, with a real systemd and a real browser."""

import re
import shlex

import machine
import manual
import viewer
from case import equal, refused, true
from lab import BUILD, wait_for
from screen import need_everything
from servers import ffmpeg

PAGE = "docs/devices/browser-screens.md"
PORT = "ss -Hltn 'sport = 9750'"


def link_in(output):
    return re.search(r"^link: (\S+)", output, re.MULTILINE)[1]


def service(box, name):
    return int(box.run(f"systemctl show --value -p {name} yoke-gateway.service"))


def add_presets(box):
    box.run("yoke control --start")
    for colour in ("red", "blue"):
        ffmpeg(f"-f lavfi -i color={colour}:320x180 -frames:v 1", box.root / f"srv/{colour}.png")
        box.run(f"yoke add source {colour} --from file:/srv/{colour}.png")
        box.run(
            f"curl -f --unix-socket /run/yoke-control/api.sock -X PUT -d @- localhost/api/v1/salvos/{colour}",
            pasted=f'{{"lines": [{{"screen": "patio", "source": "{colour}"}}]}}',
        )


def run_preset(box, tablet, colour):
    tablet.wait_state("connected")
    box.type(f"yoke preset {colour}")  # on a busy machine, the picture can come after its time limit
    tablet.wait_colour(colour)


def check_recovery(box, tablet):
    """The picture returns without a touch. Installing the same version again runs the scripts as an upgrade does."""
    last = service(box, "WatchdogTimestampMonotonic")
    wait_for("the watchdog is fed", lambda: service(box, "WatchdogTimestampMonotonic") > last)
    equal(service(box, "NRestarts"), 0, "restarts of a healthy gateway")
    box.run(
        "echo YOKE_GATEWAY_OPTIONS=--typo >/etc/default/yoke-gateway && systemctl kill -s STOP yoke-gateway.service"
    )
    wait_for("more failures than systemd allows by default", lambda: service(box, "NRestarts") > 5)
    box.run("rm /etc/default/yoke-gateway")
    run_preset(box, tablet, "blue")
    old = service(box, "MainPID")
    box.run("dpkg -i yoke-gateway_*.deb")
    run_preset(box, tablet, "red")
    true(service(box, "MainPID") != old, "the old program runs after an upgrade")
    equal(box.run(f"dpkg -r yoke-gateway >/dev/null && {PORT}"), "", "the port without the package")
    wait_for("the screen says what it lacks", lambda: "yoke-gateway" in box.type("yoke why patio").out)
    box.run("dpkg -i yoke-gateway_*.deb")
    run_preset(box, tablet, "blue")


def test_a_browser_screen_runs_from_the_installed_packages(lab):
    need_everything()
    box = machine.Machine(
        lab.host("box"),
        machine.prepare(lab.dir / "debian", BUILD / "deb", "curl", "iproute2", pattern="yoke[_-][0-9ceg]*.deb"),
    )
    install, add = manual.blocks(PAGE, "Add a browser screen")[0].splitlines()
    box.run("apt install ./yoke_*.deb ./yoke-control_*.deb ./yoke-encoder_*.deb")
    refused(box.type(add), 78, "the package yoke-gateway")
    box.run(install)
    equal(box.run(f"stat -c '%G %a' /run/yoke-gateway.sock; {PORT}"), "yoke 660\n", "the socket, and no port")
    link = link_in(box.run(add))
    add_presets(box)

    with viewer.Chromium(lab, lab.host("tablet")) as tablet:
        tablet.open(link)
        run_preset(box, tablet, "red")
        equal(box.run(f"stat -c %U /proc/{service(box, 'MainPID')}"), "yoke-gateway\n", "the service's user")
        true(
            "Permission denied" in box.type("runuser -u yoke-gateway -- cat /etc/yoke/site.psk").err,
            "it can read the key",
        )
        check_recovery(box, tablet)
        renewed = link_in(box.run(manual.blocks(PAGE, "Renew a link")[0]))
        tablet.wait_state("unknown-link")
        tablet.open(renewed)
        tablet.wait_colour("blue")
        box.run("yoke remove patio")
        wait_for("the service exits", lambda: service(box, "MainPID") == 0)
    equal(box.run(PORT), "", "the port after the removal")
    journal = box.run("journalctl")
    equal([one for one in (link, renewed) if one.rpartition("#")[2] in journal], [], "links in the log")
    box.run("dpkg -P yoke-gateway")
    equal(box.run("find /etc /run -name 'yoke-gateway.sock*'"), "", "what is left after a purge")
    box.cut_power()


def test_the_tutorials_permanent_site_plays_on_a_tablet(lab):
    need_everything()
    box = machine.Machine(
        lab.host("box"), machine.prepare(lab.dir / "debian", BUILD / "deb", "sudo", pattern="yoke[_-][0-9cegp]*.deb")
    )
    ffmpeg("-f lavfi -i color=red:320x180 -t 2", box.root / machine.PACKAGES / "promo.mp4")
    ffmpeg("-f lavfi -i color=blue:320x180 -frames:v 1", box.root / machine.PACKAGES / "menu.png")

    def follow(heading):
        commands = "".join(manual.blocks("docs/install/one-computer.md", heading))
        for shown, real in {
            "make deb\n": "",
            "build/deb/": "",
            "menu.pdf": "menu.png",
            "192.168.1.20": box.host.address,
        }.items():
            commands = commands.replace(shown, real)
        return box.run(f"bash -ec {shlex.quote(commands)}", pasted="y\n")

    said = follow("Make it permanent")
    true(f"https://{box.host.address}:9755/#token=" in said, said)
    with viewer.Chromium(lab, lab.host("tablet")) as tablet:
        tablet.open(link_in(said))
        tablet.wait_colour("red")
        wait_for("the server switches the tablet", lambda: box.type("yoke switch tablet --to menu").exit == 0)
        tablet.wait_colour("blue")
    follow("Remove everything")
    equal(
        box.run("find /etc /var/lib /var/cache -maxdepth 1 -name 'yoke*'; ls /srv/media"),
        "menu.png\npromo.mp4\n",
        "what is left",
    )
    box.cut_power()


test_the_tutorials_permanent_site_plays_on_a_tablet.limit_s = machine.INSTALL_LIMIT_S
test_a_browser_screen_runs_from_the_installed_packages.limit_s = machine.INSTALL_LIMIT_S
