"""The package yoke-web under its units, with a real systemd."""

import re

import machine
from case import equal, exits, refused, true
from encoding import colour_of
from lab import BUILD, Lab, wait_for
from screen import PORT, RED, need_everything
from page_servers import Site, painted

UNITS = "systemctl list-units --no-legend --plain --state=running 'yoke-web@*'"
# Typed arrays are outside the script heap, so only the unit's limit stops this.
HOG = painted("white", "<script>for (const all = [];;) all.push(new Uint8Array(1 << 26).fill(1))</script>")


def check_service(lab: Lab, box: machine.Machine) -> None:
    site = Site(lab.host("server"), {"/s3cret": painted("red"), "/hog": HOG})
    box.run("yoke keygen")
    equal(box.run("stat -c '%G %a' /run/yoke-web.sock"), "yoke 660\n", "the socket")
    equal(box.run(UNITS), "", "browsers before there is a source")
    added = box.type(
        f"yoke add source board --from - --token --size 320x180 --stream {RED}:{PORT} --plain",
        pasted=f"page:{site.url}/s3cret\nt0ken-s3cret\n",
    )
    true(added.exit in (0, 75), f"added, though perhaps not yet loaded: {added!r}")
    wait_for(
        "the source works", lambda: box.type("yoke why board").exit == 0, explain=lambda: box.run("journalctl -n 40")
    )
    equal(site.requests[0], ("/s3cret", "Bearer t0ken-s3cret"), "the first request")
    equal(box.run("stat -c '%a %U' /etc/yoke/board.json"), "600 yoke\n", "the source's file")
    red = colour_of(lab.host("tap"), RED)
    true(red[0] > 200 and max(red[1:]) < 40, f"the stream is red: {red}")

    (unit,) = re.findall(r"yoke-web@\S+", box.run(UNITS))
    pid = box.run(f"systemctl show -P MainPID '{unit}'").strip()
    equal(box.run(f"stat -c %U /proc/{pid}"), "yoke-web\n", "the service's user")
    true(
        "Permission denied" in box.type("runuser -u yoke-web -- cat /etc/yoke/site.psk").err, "the key is closed to it"
    )
    equal(box.run("ps -eo args | grep -c -e '--no-[s]andbox' || true"), "0\n", "processes without Chromium's sandbox")

    if box.type(f"test -e /sys/fs/cgroup/system.slice/'{unit}'/memory.max").exit == 0:
        box.type("yoke add source hog --from - --size 320x180", pasted=f"page:{site.url}/hog\n")
        wait_for("the limit stops the page", lambda: "out of memory" in box.type("yoke why hog").out)
        equal(box.run(f"systemctl show -P MainPID '{unit}'").strip(), pid, "the other page's service")
        exits(box.type("yoke why board"), 0, "the other page")
        box.run("yoke remove hog")
    else:
        print("the memory limit is not tested: this machine's control group has no memory controller")
    true(
        "s3cret" not in box.run("journalctl; ps -eo args; yoke list --json; yoke report || true"), "the secret is shown"
    )

    box.run("systemctl stop yoke-web.socket")
    wait_for("the source says what it lacks", lambda: "install the package yoke-web" in box.type("yoke why board").out)
    box.run("systemctl start yoke-web.socket")
    wait_for("the source returns", lambda: box.type("yoke why board").exit == 0)
    box.run("yoke remove board")
    wait_for("the browser ends", lambda: box.run(UNITS) == "")


def test_a_page_runs_from_the_installed_packages(lab: Lab) -> None:
    need_everything()
    box = machine.Machine(
        lab.host("box"),
        machine.prepare(lab.dir / "debian", BUILD / "deb", pattern="yoke[_-][0-9ew]*.deb", has_web=True),
    )
    box.run("apt install ./yoke_*.deb ./yoke-encoder_*.deb")
    refused(box.type("yoke add source board --from page:http://10.0.5.9/"), 78, "the package yoke-web")
    box.run("apt install ./yoke-web_*.deb")
    check_service(lab, box)
    box.run("dpkg -P yoke-web")
    equal(box.run("find /etc /run -name 'yoke-web.socket' -o -name yoke-web.sock"), "", "what is left after a purge")
    box.cut_power()
