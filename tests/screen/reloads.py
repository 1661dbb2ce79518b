"""The manual's steps for an edit, under Debian 13's systemd, which hides credentials from a reload's commands."""

import json
import os
import re
import shutil

import case
import machine
import manual
import procedure_keys
from case import equal, exits, refused, true
from lab import ROOT, command, wait_for
from procedure_host import SiteHost

UNIT = "yoke-agent@screen-1"
FILE = "/etc/yoke/screen-1.json"
CREDENTIALS = f"/run/credentials/{UNIT}.service"
DROP_INS = f"/etc/systemd/system/{UNIT}.service.d"
SCREEN = {"node": {"role": "consumer", "kind": "hdmi"}, "driver": {"type": "null"}}
ENCRYPTED = {
    "node": {"role": "producer", "kind": "hdmi"},
    "media": {"group": "239.10.0.5", "port": 5004},
    "driver": {"type": "igmp", "source": "test", "encrypt": True},
}
PROJECTOR = {"display": {"type": "pjlink", "host": "127.0.0.1", "password_file": f"{CREDENTIALS}/pjlink"}}


def install_this_build(root):
    """Packages fit only the release that built them. So this copies the programs, and the libraries that they lack."""
    settings = (f"DESTDIR={root}", f"SAN={os.environ.get('SAN', '')}")
    command(["make", "-C", ROOT, "-o", "agent-programs", "install-agent", *settings])
    programs = [root / "usr/local/bin/yoke", *(root / "usr/local/libexec/yoke").iterdir()]
    for name, path in set(re.findall(r"(\S+) => (/\S+)", command(["ldd", *programs]))):
        if not any(root.glob(f"usr/lib/*/{name}")):
            shutil.copy(path, root / "usr/local/lib" / name)
    command(["chroot", root, *machine.ENV, "ldconfig"])
    (root / "usr/share/yoke").symlink_to("/usr/local/share/yoke")


def boot(lab):
    case.need_root()
    root = lab.dir / "debian"
    machine.make_debian(root, "--include=systemd,procps", release=13)
    (root / machine.PACKAGES).mkdir()
    install_this_build(root)
    box = SiteHost(lab.host("box"), root)
    box.follow("systemd-sysusers", "systemd-tmpfiles --create yoke.conf", "yoke keygen")
    box.write("/etc/yoke/site.json", '{"network": {"interface": "eth0"}, "psk_file": "/etc/yoke/site.psk"}')
    box.write(FILE, json.dumps(SCREEN))
    box.follow(f"yoke agent --config {FILE} --commission --blind", f"systemctl start {UNIT}")
    return box


def wait_logged(box, unit, text, since=""):
    def log():
        return box.run(f"journalctl -u {unit} -o cat {since}")

    wait_for(f'"{text}" in the journal', lambda: text in log(), explain=log)
    return log()


def reload(box, config, status, logged):
    """Returns what this reload logs."""
    cursor = box.run("journalctl --sync && journalctl -n 0 -q --show-cursor").split()[-1]
    box.write(FILE, json.dumps(config))
    exits(box.type(f"systemctl reload {UNIT}"), status, f"the reload of {config}")
    return wait_logged(box, UNIT, logged, f"--after-cursor '{cursor}'")


def check_settings_that_need_a_restart(box):
    """The warnings come first, so they must be shown however many lines follow."""
    *steps, show = manual.blocks("docs/install/nodes.md", "Change the configuration")[0].splitlines()
    box.follow(*steps, pasted=json.dumps(SCREEN | {"limits": {"tracked": 100}, "status_socket": "/run/yoke/a.sock"}))
    for last in ("configuration reloaded", "Reloaded"):
        wait_logged(box, UNIT, last)
    shown = box.run(show)
    for setting in ("limits", "status_socket"):
        true(f"{setting}: changing this setting requires a restart" in shown, f"{setting} is not named in:\n{shown}")


def check_credential(box):
    procedure_keys.use_credential(box, "screen-1")
    box.write("/etc/credstore/pjlink", "secret")
    box.write(f"{DROP_INS}/password.conf", "[Service]\nLoadCredential=pjlink:/etc/credstore/pjlink\n")
    config = SCREEN | {"psk_file": f"{CREDENTIALS}/site.psk"}
    for drop_in in ("credential", "usbip"):  # as the user yoke, and as root
        box.follow(f"ln -sf /usr/share/yoke/drop-ins/{drop_in}.conf {DROP_INS}", "systemctl daemon-reload")
        box.run(f"systemctl restart {UNIT}")
        main = box.run(f"systemctl show -P MainPID {UNIT}")
        reload(box, config, 0, "configuration reloaded")
        reload(box, config | {"log_level": "loud"}, 1, f"yoke agent: {FILE}: log_level")
        reload(box, config | {"psk_file_next": "/etc/yoke/absent.psk"}, 1, "yoke agent: key /etc/yoke/absent.psk")
        box.run("mv /var/lib/yoke/screen-1.json /root/state")
        reload(box, config, 1, "configuration reloaded")
        box.run("mv /root/state /var/lib/yoke/screen-1.json")
        for more in (ENCRYPTED, PROJECTOR, {"psk_file": "/etc/yoke/site.psk", "psk_file_next": config["psk_file"]}):
            logged = reload(box, config | more, 0, "screen-1: ok")
            true("yoke agent:" not in logged and "OPEN" not in logged, f"the check warns of {more}:\n{logged}")
        equal(box.run(f"systemctl show -P MainPID {UNIT}"), main, "the agent's process")

    (by_hand,) = re.findall(r"(?m)^#  +(CREDENTIALS_DIRECTORY=.*\\\n)#(.*)", manual.text(procedure_keys.CREDENTIAL))
    by_hand = "".join(by_hand).replace("NAME", "screen-1")
    true("screen-1: ok" in box.run(by_hand), "the drop-in's check by hand")
    box.write(FILE, json.dumps(config | {"psk_file": f"{CREDENTIALS}/absent.psk"}))
    for line in (by_hand, f"yoke agent --config {FILE} --check"):
        refused(box.type(line), 78, "absent.psk")


def test_an_edit_works_as_the_manual_shows_on_debian_13(lab):
    box = boot(lab)
    check_settings_that_need_a_restart(box)
    check_credential(box)
    box.cut_power()


test_an_edit_works_as_the_manual_shows_on_debian_13.limit_s = machine.INSTALL_LIMIT_S
