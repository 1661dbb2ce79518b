"""The timer that renews the control server's certificate, with the packages and a real systemd."""

import machine
from case import equal, refused, true
from lab import BUILD, wait_for
from screen import need_everything

TIMER, SERVICE = "yoke-control-renew.timer", "yoke-control-renew.service"
INSTALL = "dpkg -i yoke-control_*.deb"
FILES = "sha256sum /etc/yoke-control/*"


def has_timer(box):
    return box.type(f"systemctl is-active {TIMER}").exit == 0


def serves_lasting_certificate(box):
    fetch = f"openssl s_client -connect {box.host.address}:9755 -CAfile /root/authority.crt -verify_return_error"
    return box.type(f"{fetch} >/root/served && openssl x509 -in /root/served -checkend {790 * 86400}").exit == 0


def age_certificate(box):
    box.run(
        "cd /etc/yoke-control && openssl x509 -x509toreq -in page.crt -key page.key | "
        "openssl x509 -req -CA authority.crt -CAkey authority.key -days 20 -out aged && mv aged page.crt"
    )
    wait_for("the server warns", lambda: "certificate expires" in box.type("yoke log").err)


def changes_files(box):
    before = box.run(FILES)
    box.run(f"systemctl reset-failed && systemctl start {SERVICE}")
    return box.run(FILES) != before


def check_private_configuration(box):
    """The manual has told root to create the file with mode 600."""
    box.run("""cd /etc/yoke && echo '{"log": {"days": 9}}' >control.json && chmod 600 control.json""")
    box.run("yoke control --start && yoke control --make-certificate && yoke control --backup /root/backup.db")
    equal(box.run("stat -c '%U %a' /etc/yoke/control.json"), "root 600\n", "the file's owner and mode")
    box.run("mv /etc/yoke/control.json /root")
    for link in ("ln -s", "ln"):
        box.run(f"{link} /root/control.json /etc/yoke")
        refused(box.type("yoke control --renew-certificate"), 78, "Permission denied")
        box.run("rm /etc/yoke/control.json")
    box.run("mv /root/control.json /etc/yoke")


def check_upgrade(box):
    """From a release without the timer. The drop-in only shortens its intervals."""
    box.run(
        f"systemctl stop {TIMER} && cd /lib/systemd/system && rm {TIMER} {SERVICE} && "
        f"sed -i /{TIMER}/d yoke-control.service && systemctl daemon-reload"
    )
    age_certificate(box)
    folder = f"/run/systemd/system/{TIMER}.d"
    box.run(f"mkdir {folder} && cat >{folder}/fast.conf", pasted="[Timer]\nOnActiveSec=5\nAccuracySec=1\n")
    box.run(INSTALL)
    process = box.run("systemctl show -p MainPID yoke-control")
    wait_for(
        "the renewed certificate is served",
        lambda: serves_lasting_certificate(box),
        explain=lambda: box.run("journalctl -n 30"),
    )
    equal(box.run("systemctl show -p MainPID yoke-control"), process, "the server's process")
    wait_for("the next check is planned", lambda: "waiting" in box.run(f"systemctl show -p SubState {TIMER}"))
    box.run(f"rm -r {folder} && {INSTALL}")
    true(has_timer(box), "the timer runs after another upgrade")


def check_sandbox(box):
    """Without the server's socket, the command would silently skip the comparison of the clocks."""
    folder = f"/run/systemd/system/{SERVICE}.d"
    box.run(f"mkdir {folder} && cat >{folder}/call.conf", pasted="[Service]\nSuccessExitStatus=\nExecStart=yoke log\n")
    box.run(f"systemctl daemon-reload && systemctl start {SERVICE} && rm -r {folder} && systemctl daemon-reload")


def check_exceptions(box):
    age_certificate(box)
    box.run("mv /etc/yoke-control/authority.key /root")
    true(not changes_files(box), "the authority was replaced")
    wait_for("the warning", lambda: "every tablet" in box.run("journalctl -n 30"))
    box.run("mv /root/authority.key /etc/yoke-control && systemctl start yoke-box && touch /etc/yoke-control/first-box")
    true(not changes_files(box), "the timer has renewed a first box's certificate")
    box.run("systemctl stop yoke-box")
    true(changes_files(box), "nothing renews the certificate of a former box")


def check_quick_restarts(box):
    """By default, systemd refuses a unit's sixth start within 10 s."""
    for service, follower in (("yoke-control", TIMER), ("yoke-box", "yoke-box-admin.socket")):
        box.run(f"for _ in $(seq 12); do systemctl restart {service} || exit; done")
        equal(box.type(f"systemctl is-active {follower}").out, "active\n", f"{follower} after many restarts")


def test_the_package_renews_its_certificate(lab):
    need_everything()
    box = machine.Machine(lab.host("box"), machine.prepare(lab.dir / "debian", BUILD / "deb", "openssl"))
    box.run("apt install ./yoke*.deb")
    true(not has_timer(box), "the timer runs without a control server")
    box.run(f"systemctl start {SERVICE} && test ! -e /etc/yoke-control && yoke keygen")
    check_private_configuration(box)
    box.run("cp /etc/yoke-control/authority.crt /root")
    true(has_timer(box) and not changes_files(box), "the timer runs, and leaves a new certificate alone")
    check_upgrade(box)
    check_sandbox(box)
    check_exceptions(box)
    check_quick_restarts(box)
    box.run("systemctl stop yoke-control")
    wait_for("the timer stops with the server", lambda: not has_timer(box))
    box.run("systemctl start yoke-control && apt purge -y 'yoke*'")
    equal(box.run("systemctl list-units --no-legend 'yoke-control*'"), "", "units after the purge")
    box.cut_power()
