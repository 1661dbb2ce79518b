"""Runs the manual's key rotation, mail alerts, backup and recovery as written, on two machines with systemd."""

import json

import machine
import manual
from case import equal, true
from lab import BUILD, wait_for
from mail_server import PASSWORD, USER, MailServer

ROTATION = "docs/operate/key-rotation.md"
BACKUP = "docs/operate/backup-and-recovery.md"
ALERTS = "docs/control/alerts.md"
SCREEN = '{"node": {"role": "consumer", "kind": "hdmi"}, "driver": {"type": "null"}}'
INSTALL = "apt install ./yoke_*.deb ./yoke-control_*.deb"


def run(script, *boxes):
    for box in boxes:
        box.run(f"set -e\n{script}")


def copy(path, origin, target):
    target.run(f"umask 077 && base64 -d >{path}", pasted=origin.run(f"base64 {path}"))


def check_switching(server, screen):
    """The commands, both agents, the control server and the monitor all accept each other's key."""
    screen.run("yoke unpair screen-1 --timeout 30")
    wait_for("a switch", lambda: server.type("yoke switch screen-1 --to sat").exit == 0)
    screen.run("yoke pair screen-1 sat --wait active --timeout 30")
    wait_for("the monitor", lambda: 'yoke_node_up{id="screen-1"} 1' in server.type("curl 127.0.0.1:9754/metrics").out)


def rotate_key(server, screen):
    create, prepare_control, accept = manual.blocks(ROTATION, "1. Accept the new key")
    rounds = [
        accept,
        *manual.blocks(ROTATION, "2. Sign with the new key"),
        *manual.blocks(ROTATION, "3. Remove the old key"),
    ]
    site = screen.run("cat /etc/yoke/site.json")
    fingerprint = server.run(create).strip()
    copy("/etc/yoke/next.psk", server, screen)
    run(prepare_control, server)
    for script in rounds:
        for box in (server, screen):
            run(script, box)
            check_switching(server, screen)
    nodes = [json.loads(line) for line in screen.run("yoke list --json --for 5").splitlines()]
    equal(
        {node["id"]: node["key"] for node in nodes if "id" in node},
        dict.fromkeys(("sat", "screen-1"), fingerprint),
        "keys",
    )
    equal(screen.run("cat /etc/yoke/site.json"), site, "site.json after the rotation")

    fingerprint = server.run(create).strip()
    copy("/etc/yoke/next.psk", server, screen)
    run(*manual.blocks(ROTATION, "If the key was stolen"), server, screen)
    true(fingerprint in screen.run("yoke list 2>&1"), "the replacement key is in use")
    check_switching(server, screen)


def send_mail(server):
    """The unit's sandbox lets the server read the password, resolve the name and verify the certificate."""
    smtp = MailServer(server.host)
    config = json.loads(manual.blocks(ALERTS, "Mail in control.json", "json")[0])
    mail = config["alerts"]["mail"]
    mail.update(host="localhost", user=USER, ca_file="/etc/yoke-control/ca.crt")
    run(*manual.blocks(ALERTS, "Mail in control.json"), server)
    server.run("echo 127.0.0.1 localhost >>/etc/hosts")
    server.run(f"cat >{mail['password_file']}", pasted=f"{PASSWORD}\n")
    server.run(f"cat >{mail['ca_file']}", pasted=smtp.certificate.read_text())
    server.run("cat >/etc/yoke/control.json", pasted=json.dumps(config))
    server.run("systemctl restart yoke-control && yoke alert --test")
    equal([(envelope["to"], envelope["tls"]) for envelope, _ in smtp.mails()], [(mail["to"], True)], "the test mail")


def download_and_restore(server):
    """The unit's sandbox lets the server make the copy, and list the addresses that an alert must not reach."""

    def call(method, path, **body):
        return json.loads(
            server.run(
                f"curl -sS --unix-socket /run/yoke-control/api.sock -X {method} -d @- localhost/api/v1{path}",
                pasted=json.dumps(body),
            )
        )

    call("PUT", "/alerts/webhook", url=f"http://{server.host.address}:9755/")
    true("own host" in call("POST", "/alerts/test", channel="webhook")["text"], "the host's address is refused")
    call("PUT", "/accounts/owner", role="admin", password=PASSWORD)
    token = call("PUT", "/accounts/owner", token=True)["token"]
    server.run(
        f"curl -fsS -H 'Authorization: Bearer {token}' -H 'Content-Type: application/json' -d @- "
        "-o /root/control-backup.db 127.0.0.1:9755/api/v1/backup",
        pasted=json.dumps({"password": PASSWORD}),
    )
    call("DELETE", "/accounts/owner")
    run(*manual.blocks(BACKUP, "Restore the control server"), server)
    true("owner" in server.run("yoke account"), "the account is restored")


def restore(old, new):
    run(*manual.blocks(BACKUP, "Back up a host"), old)
    copy("/root/yoke-backup.tar.gz", old, new)
    old.cut_power()
    new.run(f"useradd --system other && {INSTALL}")  # yoke gets a different user ID here
    (script,) = manual.blocks(BACKUP, "Restore a host")
    # These machines lose their disk in a reboot, so start what the boot would start.
    run(script.replace("reboot", "systemctl daemon-reload && systemctl start multi-user.target"), new)
    wait_for("the restored screen", lambda: new.type("yoke why screen-1").exit == 0)


def test_key_rotation_backup_and_recovery(lab):
    debian = machine.prepare(lab.dir / "debian", BUILD / "deb", "curl", pattern="yoke[_-][0-9c]*.deb")
    server, screen, spare = (machine.Machine(lab.host(name), debian) for name in ("server", "screen", "spare"))
    run(INSTALL, server, screen)
    server.run("yoke add source sat --stream 239.10.0.5:5004 && systemctl enable --now yoke-control")
    run(*manual.blocks("docs/operate/monitoring.md", "Run it as a service"), server)
    screen.run("yoke join", pasted=server.run("yoke invite"))
    screen.run(
        "cat >/etc/yoke/screen-1.json && yoke agent --config /etc/yoke/screen-1.json --commission && "
        "systemctl enable --now yoke-agent@screen-1",
        pasted=SCREEN,
    )
    rotate_key(server, screen)
    send_mail(server)
    download_and_restore(server)
    restore(screen, spare)
    run(manual.blocks(BACKUP, "Recover without a backup")[0], spare)
    wait_for("the pairing returns", lambda: spare.type("yoke why screen-1").exit == 0)
    check_switching(server, spare)
    for box in (server, spare):
        box.cut_power()


test_key_rotation_backup_and_recovery.limit_s = machine.INSTALL_LIMIT_S
