"""Package upgrades and `make install` under a real systemd, on a host without udev."""

import json
import re
import shutil

import machine
import source_tree
from case import equal, refused, true
from lab import ROOT, wait_for
from screen import need_everything

AGENTS = 24  # more than the manager's queue holds
REINSTALL = "dpkg -i yoke_*.deb 2>&1"


def make_root(lab, *more):
    need_everything()
    return machine.prepare(lab.dir / "debian", ROOT / "build/deb", *more, pattern="yoke_*.deb")


def add_node(box, node):
    config = {"node": {"role": "consumer", "kind": "hdmi"}, "driver": {"type": "null"}}
    box.run(
        f"cat >/etc/yoke/{node}.json && yoke agent --config /etc/yoke/{node}.json --commission --blind",
        pasted=json.dumps(config),
    )


def add_drop_in(box, node, text):
    folder = f"/etc/systemd/system/yoke-agent@{node}.service.d"
    box.run(f"mkdir {folder} && cat >{folder}/local.conf && systemctl daemon-reload", pasted=text)


def unit_property(box, node, name):
    return box.run(f"systemctl show -P {name} yoke-agent@{node}").strip()


def test_an_upgrade_restarts_all_agents_and_survives_one_that_fails(lab):
    host = lab.host("box")
    host.run(["sysctl", "-w", "net.unix.max_dgram_qlen=10"])
    box = machine.Machine(host, make_root(lab))
    box.run(f"{REINSTALL} && yoke keygen")
    running = ["enabled", "stream", *(f"node-{number}" for number in range(AGENTS))]
    for node in (*running, "broken"):
        add_node(box, node)
    add_drop_in(box, "stream", box.run("cat /usr/share/yoke/drop-ins/stream.conf"))
    box.run("systemctl start " + " ".join(f"yoke-agent@{node}" for node in (*running, "broken")))
    box.run("systemctl enable yoke-agent@enabled && echo '{' >/etc/yoke/broken.json")
    before = {node: unit_property(box, node, "MainPID") for node in running}

    said = box.run(REINSTALL)
    for text in ("yoke-agent@broken", "warning: restart failed"):
        true(text in said, f"{text}: {said}")
    for node, pid in before.items():
        equal(unit_property(box, node, "ActiveState"), "active", f"{node}: {said}")
        true(unit_property(box, node, "MainPID") != pid, f"{node} was restarted")

    box.run("dpkg -r yoke")
    equal(unit_property(box, "enabled", "ActiveState"), "inactive", "after the removal")
    said = box.run(REINSTALL)
    equal(
        [unit_property(box, node, "ActiveState") for node in ("enabled", "stream")],
        ["active", "inactive"],
        f"only enabled units start after a new installation: {said}",
    )
    box.run(f"systemctl stop yoke-agent@enabled && {REINSTALL}")
    equal(unit_property(box, "enabled", "ActiveState"), "inactive", "an upgrade leaves a stopped unit alone")
    box.cut_power()


def test_another_prefix_works_after_the_commands_that_make_install_prints(lab):
    debian, build = make_root(lab, "libavahi-client3", "libsqlite3-0"), lab.dir / "build"
    # PREFIX is compiled into two objects. A copy of the others avoids a full build and leaves build/ unchanged.
    for source in source_tree.folders():
        if (ROOT / "build" / source.name).is_dir():
            shutil.copytree(ROOT / "build" / source.name, build / source.name)
    log = lab.dir / "install.out"
    machine.run(
        [
            "env",
            "-C",
            ROOT,
            "unshare",
            "--mount",
            "sh",
            "-c",
            # An overlay, because the compiler may be in /opt.
            'mkdir "$1/work" && mount -t overlay -o "lowerdir=/opt,upperdir=$0/opt,workdir=$1/work" opt /opt && '
            'make install PREFIX=/opt/yoke SAN= BUILD="$1" >"$2"',
            debian,
            build,
            log,
        ],
        "make install",
    )
    steps = re.findall(r"^    (.*)", log.read_text().split("Installed.")[1], re.MULTILINE)
    box = machine.Machine(lab.host("box"), debian)
    add = "yoke add source camera --stream 239.10.0.5:5004"
    box.run(
        "systemd-sysusers /opt/yoke/lib/sysusers.d/yoke*.conf && "
        "systemd-tmpfiles --create /opt/yoke/lib/tmpfiles.d/yoke.conf"
    )
    refused(box.type(f"/opt/yoke/bin/{add}"), 78, "yoke-agent@.service", "make install")
    equal(box.run("ls -A /etc/yoke"), "", "files left by the refused command")

    for line in (*steps, add, "yoke remove camera", add, "systemctl start yoke-control"):
        box.run(line)
    box.run(
        "systemctl stop yoke-agent@camera && rm -r /run/yoke && systemd-tmpfiles --create --boot && test -d /run/yoke"
    )
    box.run("rm -r /run/yoke /usr/local/lib/tmpfiles.d && systemctl start yoke-agent@camera")
    wait_for("the unit creates /run/yoke by itself too", (box.root / "run/yoke/camera.sock").exists)

    box.run("printf '#!/bin/sh\\nexit 1\\n' >/usr/local/bin/systemctl && chmod +x /usr/local/bin/systemctl")
    errors = box.type("yoke add source other --stream 239.10.0.6:5004").err
    equal(
        re.findall(r'"systemctl (\w+)', errors),
        ["enable", "disable"],
        f"the cause comes before the undo's failure: {errors}",
    )
    box.cut_power()
