"""Who can connect to the X server of yoke-x.service, under a real systemd. Xorg has its dummy driver."""

import shutil

import case
import machine
import manual
from case import equal, true
from lab import ROOT, wait_for

PACKAGES = "systemd,x11-xserver-utils,xauth,xserver-xorg-video-dummy,xvfb"
ADMITTED = ["root", "yoke", "yoke-screen"]
DROP_IN = "/etc/systemd/system/yoke-x.service.d/virtual.conf"
DUMMY = 'Section "Device"\nIdentifier "card"\nDriver "dummy"\nEndSection\n'
# What the manual of 0.10.0 has left on hosts.
STORED = "/usr/bin/Xvfb :7 -screen 0 1920x1080x24 -nolisten tcp -nocursor -noreset -s 0"


def admitted(box):
    return [
        user
        for user in (*ADMITTED, "nobody")
        if box.type(f"DISPLAY=:7 setpriv --reuid {user} --regid nogroup --clear-groups xset q").exit == 0
    ]


def expect_private(box, server):
    """Each client is the server's last one. A server that is killed leaves its lock and its socket."""
    for start in ("restart", "kill --signal KILL"):
        before = box.run("systemctl show -P MainPID yoke-x")
        box.run(f"systemctl {start} yoke-x")

        def has_restarted(before=before):
            facts = box.run("systemctl show -p MainPID -p SubState yoke-x")
            return "SubState=running" in facts and f"MainPID={before}" not in facts

        wait_for(f"{server} runs", has_restarted, explain=lambda: box.run("journalctl -u yoke-x"))
        equal([admitted(box), admitted(box)], [ADMITTED] * 2, f"the users of {server} after {start}")


def expect_closed_from_the_start(box, server):
    """Without the unit's xhost, the server stays as it is in its first moments."""
    box.run(f"printf '[Service]\\nExecStartPost=\\n' >{DROP_IN}.conf && systemctl daemon-reload")
    box.run("systemctl restart yoke-x")
    wait_for(f"{server} listens", lambda: box.type("DISPLAY=:7 XAUTHORITY=/run/yoke-x/cookie xset q").exit == 0)
    equal(admitted(box), [], f"the users of {server} before xhost")
    box.run(f"rm {DROP_IN}.conf && systemctl daemon-reload")


def replace_server(box, command):
    box.run(f"cat >{DROP_IN} && systemctl daemon-reload", pasted=f"[Service]\nExecStart=\nExecStart={command}\n")


def test_only_root_and_the_users_of_yoke_can_connect(lab):
    case.need_root()
    root = lab.dir / "debian"
    machine.make_debian(root, f"--include={PACKAGES}")
    for folder in (machine.PACKAGES, "etc/systemd/system/yoke-x.service.d"):
        (root / folder).mkdir()
    for name in ("sysusers.conf", "sysusers-screen.conf"):
        shutil.copy(ROOT / "systemd" / name, root / "usr/lib/sysusers.d")
    shutil.copy(ROOT / "systemd/yoke-x.service", root / "etc/systemd/system")
    (root / "etc/X11/xorg.conf").write_text(DUMMY)
    box = machine.Machine(lab.host("box"), root)
    box.run("systemd-sysusers")
    expect_private(box, "Xorg")
    expect_closed_from_the_start(box, "Xorg")

    block = manual.blocks("docs/devices/multiview-and-speakers.md", "Send a multiview to other screens")[0]
    box.run("set -e; systemctl stop yoke-x; apt() { :; }\n" + block)
    equal(admitted(box), ADMITTED, "the users right after the manual's commands")
    expect_private(box, "the manual's Xvfb")
    expect_closed_from_the_start(box, "the manual's Xvfb")

    replace_server(box, STORED)
    expect_private(box, "the Xvfb of 0.10.0's manual")

    replace_server(box, "/bin/false")
    box.type("systemctl restart yoke-x")
    wait_for("more attempts", lambda: int(box.run("systemctl show -P NRestarts yoke-x")) >= 2)
    true("timed out" not in box.run("journalctl -u yoke-x"), "the unit has waited for a server that had failed")
    box.cut_power()


test_only_root_and_the_users_of_yoke_can_connect.limit_s = machine.INSTALL_LIMIT_S
