"""The manual's page about switchers under a real systemd; services.py calls this on its machine."""

import json
import pathlib
import shutil

import case
import manual
import panel
from case import equal, refused, true
from file_source import ffmpeg, solid
from lab import Host, Lab, wait_for
from machine import Machine
from matrix import Matrix
from screen import USER

PAGE = "docs/devices/switchers.md"
DISPLAYS = "docs/devices/displays.md"
# No driver has these device numbers, so an open that is permitted fails with ENXIO or ENODEV.
ADAPTER = "mknod -m 660 /dev/ttyUSB{0} c 188 900{0} && chgrp dialout /dev/ttyUSB{0} && ln -sf /dev/ttyUSB{0} /dev/serial/by-id/bar"
SERIAL_PROGRAM = "cat /dev/serial/by-id/bar 2>&1 | grep 'No such device' && echo 1=1"
EDITOR = 'sudoedit() { test -f "$1"; }'  # the caller has written the file
# Another control group, so that the second site is not this one.
SITE = '{"network": {"interface": "eth0", "group": "239.121.111.109"}, "psk_file": "/etc/yoke/site.psk"}'


def run_section(box: Machine, heading: str, addresses: dict[str, str] | None = None, block: int = 0) -> None:
    lines = manual.blocks(PAGE, heading)[block]
    for shown, real in (addresses or {}).items():
        lines = lines.replace(shown, real)
    box.run(f"set -e\n{EDITOR}\n{lines}")


def check_matrix(lab: Lab, box: Machine) -> None:
    host = lab.host("matrix")
    matrix = Matrix(host, 2, host.address, 23)
    run_section(box, "Write the program")
    for _, _, line, shown in manual.session(PAGE, "Write the program"):
        equal(box.run(line.replace("10.0.5.50", host.address)), shown, line)
    run_section(box, "Add the screens and sources", {"10.0.5.50": host.address})
    equal(matrix.switches, [(1, 2), (1, 1)], "switches by hand and by yoke pair")
    box.run("yoke control --start")
    wait_for("the server knows the nodes", lambda: box.type("yoke switch tv-1 tv-2 --to signage --dry").exit == 0)
    run_section(box, "Save a preset")
    wait_for("the preset's routes", lambda: matrix.routes == {1: 2, 2: 2})
    matrix.routes |= dict.fromkeys(range(3, 17), 1)
    run_section(box, "Add the screens and sources", block=1)
    box.run("yoke pair tv-16 in-16 --wait active --timeout 30")
    check_handing_back(box, matrix)
    check_power(box, matrix, host.address)


def check_handing_back(box: Machine, matrix: Matrix) -> None:
    box.run("yoke remove tv-16 && yoke add screen tv-16 --system bar --output 16")
    matrix.routes[16], before = 5, len(matrix.runs)
    wait_for("three polls", lambda: len(matrix.runs) >= before + 3)
    equal(matrix.routes[16], 5, "the input that the front panel has selected")


def install(box: Machine, name: str, script: str) -> None:
    box.run(f"cat >/usr/local/bin/{name} && chmod 755 /usr/local/bin/{name}", pasted=f"#!/bin/sh\n{script}\n")


def check_power(box: Machine, matrix: Matrix, address: str) -> None:
    """A switch to the input 99 stands for a CEC command."""
    heading = "TV power through the matrix"
    matrix.ignored, matrix.command_s, matrix.overlaps = {99}, 0.05, 0
    install(box, "bar-tv", f"exec /usr/local/bin/bar-matrix {address} 23 $1=99")
    for output in matrix.routes:
        file = box.root / f"etc/yoke/appliances/tv-{output}.json"
        member = manual.blocks(PAGE, heading, "json")[0].replace('"1"', f'"{output}"')
        file.write_text(json.dumps(json.loads(file.read_text()) | json.loads(f"{{{member}}}")))
    run_section(box, heading, {"10.0.5.50": address})
    wait_for("each TV's command", lambda: all((output, 99) in matrix.switches for output in matrix.routes))
    equal(matrix.overlaps, 0, "refused connections")


def check_serial_port(box: Machine) -> None:
    install(box, "lobby-tv", SERIAL_PROGRAM)
    allow, by_hand = manual.blocks(DISPLAYS, "Commands")[:2]
    box.run("mkdir -p /dev/serial/by-id")
    box.run(allow.replace("yoke-agent@lobby-1", "yoke-appliances"))
    box.run(ADAPTER.format(0))
    box.run(by_hand)
    box.run("yoke add screen lobby --system serial --output 1 --command /usr/local/bin/lobby-tv && rm /dev/ttyUSB0")
    wait_for("the adapter is missed", lambda: "the switcher serial" in box.type("yoke list").out)
    box.run(ADAPTER.format(1))
    wait_for("it works under its new name", lambda: "the switcher serial" not in box.run("yoke list"))


def check_password(box: Machine) -> None:
    box.run(
        manual.blocks(PAGE, "Passwords and serial ports")[0].splitlines()[0]
        + " && echo hdmi1 >/etc/yoke/switcher-bar.password"
    )
    box.run(
        r"printf '#!/bin/sh\n{ cat /etc/yoke/site.psk || cat /var/lib/yoke/tv-1.json; } >/dev/null 2>&1 && exit 1\n"
        r"for n in 1 2; do echo $n=$(cat /etc/yoke/switcher-bar.password); done\n' | "
        r"tee /tmp/spy >/usr/local/bin/spy && chmod +x /tmp/spy /usr/local/bin/spy"
    )
    refused(box.type("yoke change tv-1 --command /tmp/spy"), 64, "the service cannot access /tmp")
    box.run(
        "yoke change tv-1 --command /usr/local/bin/spy && yoke change sat-1 --input hdmi1 && "
        "yoke pair tv-2 sat-1 --wait active --timeout 30"
    )


def check_videohub(box: Machine, site: panel.Site) -> None:
    run_section(box, "A Videohub", {"10.0.5.60": site.control.host.address})
    equal(site.control.devices()["tv-1"]["shows"], "pc", "the second site's screen")
    box.run("yoke preset Show --record hall && yoke switch hall --off")
    wait_for("the second site has no source", lambda: site.control.devices()["tv-1"]["shows"] is None)
    box.run("yoke preset Show")
    wait_for("the preset has switched the second site", lambda: site.control.devices()["tv-1"]["shows"] == "pc")


def is_red(frames: pathlib.Path) -> bool | None:
    """By the V plane of VLC's last complete frame; None: there is none."""
    with frames.open("rb") as file:
        file.seek(max(0, frames.stat().st_size - 5_000_000))
        complete = file.read().split(b"FRAME\n")[1:-1]
    plane = complete[-1][-len(complete[-1]) // 6 :] if complete else None
    return plane and min(plane) > 200


def check_vlc(lab: Lab, box: Machine, host: Host) -> None:
    lab.dir.chmod(0o711)  # VLC refuses to run as root
    folder = lab.dir / "vlc"
    folder.mkdir()
    folder.chmod(0o777)
    frames = folder / "frames"
    vlc = host.spawn(
        "vlc",
        [
            "setpriv",
            f"--reuid={USER}",
            f"--regid={USER}",
            "--clear-groups",
            "vlc",
            "--intf=dummy",
            "--no-audio",
            "--extraintf",
            "rc",
            "--rc-host",
            f"{host.address}:4212",
            "--no-metadata-network-access",
            "--miface=eth0",
            "--vout=yuv",
            "--yuv-chroma=I420",
            f"--yuv-file={frames}",
        ],
        {"HOME": str(folder)},
    )
    wait_for(
        "VLC listens",
        lambda: box.type(f"/usr/share/yoke/switchers/vlc {host.address}:4212").out.endswith("=none\n"),
        explain=vlc.log,
    )
    run_section(box, "Decoders that play a URL", {"10.0.5.70": host.address}, block=1)
    wait_for("the test pattern in VLC", lambda: frames.exists() and is_red(frames) is False, explain=vlc.log)
    ffmpeg(f"{solid('red', 1)} -frames:v 1", lab.dir / "red.png")
    shutil.copyfile(lab.dir / "red.png", box.root / "srv/red.png")
    box.run("yoke add source red --from /srv/red.png --size 320x180 --plain")
    box.run("yoke pair kiosk red --wait active --timeout 30")
    wait_for("the red image in VLC", lambda: is_red(frames), explain=vlc.log)
    box.run("yoke unpair kiosk --wait idle --timeout 30")
    vlc.end()
    wait_for(
        "the dead player is named",
        lambda: f"reports that {host.address}:4212 is offline" in box.type("yoke why kiosk").out,
    )


def check_manual(lab: Lab, box: Machine) -> None:
    case.need_program("vlc")
    site = panel.Site(lab, desks=0, allow=[box.host.address])
    box.run(f"yoke keygen /etc/yoke/site.psk && echo '{SITE}' >/etc/yoke/site.json")
    check_matrix(lab, box)
    check_password(box)
    check_serial_port(box)
    check_videohub(box, site)
    check_vlc(lab, box, lab.host("vlc"))
    true("yoke-appliances" not in box.run("systemctl --failed"), "the service")
