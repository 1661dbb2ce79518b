"""For procedures.py: backups, and the ways to recover."""

import json

import manual
from case import true
from lab import wait_for
from mail_server import PASSWORD
from procedure_control import ORIGIN, curl

PAGE = "docs/operate/backup-and-recovery.md"
ARCHIVE, DATABASE = "/root/yoke-backup.tar.gz", "/root/control-backup.db"
# These machines lose their disk in a reboot, so start what the boot would start.
REBOOT = """reboot() {
    systemctl daemon-reload
    systemctl try-restart 'mosquitto*' 'yoke-*.service'
    systemctl start multi-user.target
}"""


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
    call("DELETE", "/alerts/webhook")
    call("PUT", "/accounts/owner", role="admin", password=PASSWORD)
    token = call("PUT", "/accounts/owner", token=True)["token"]
    as_owner = f"{curl(server)} -H 'Authorization: Bearer {token}'"
    prepared = server.run(f"{as_owner} --json @- {ORIGIN}/api/v1/archive", pasted=json.dumps({"password": PASSWORD}))
    server.run(f"{as_owner} -o {DATABASE} {ORIGIN}/api/v1{json.loads(prepared)['path']}")
    call("DELETE", "/accounts/owner")
    server.follow_section(PAGE, "A damaged database")
    server.follow_section(PAGE, "Restore the control server", pasted=f"{PASSWORD}\n")
    true("owner" in server.run("yoke account"), "the account is restored")
    server.run(f"rm {DATABASE}")


def back_up(box, *, has_database=False):
    """Returns the contents of the backups, by path."""
    box.follow_section(PAGE, "Back up a host")
    if has_database:
        box.follow_section(PAGE, "Back up the control server")
    return {path: box.download(path) for path in ((ARCHIVE, DATABASE) if has_database else (ARCHIVE,))}


def update_site_files(new, peer, edit_site, copy_key):
    """Pretends that the backup is older than the site's key."""
    key = "/etc/yoke/site.psk"
    true(new.download(key) == peer.download(key), "the backup has the site key")
    new.run(f"cat {key}.stolen >{key}")
    new.follow(edit_site, pasted=new.run("cat /etc/yoke/site.json"))
    new.follow_with_scp(peer, copy_key)


def restore(new, files, peer=None):
    for path, content in files.items():
        new.upload(path, content)
    unpack, *updates, finish = manual.blocks(PAGE, "Restore a host")
    new.follow(REBOOT, unpack)
    if peer:
        update_site_files(new, peer, *updates)
    if DATABASE in files:
        true(not (new.root / "var/lib/yoke-control/control.db").exists(), "the server has started with an empty site")
        new.follow_section(PAGE, "Restore the control server")
    new.follow(REBOOT, finish)


def check_automatic_backup(server):
    newest = server.root / "var/lib/yoke-control/control.db.backup-1"
    wait_for("an automatic backup", newest.exists)
    true(b"anna" in newest.read_bytes(), "the automatic backup has the restored accounts")


def recommission(screen):
    wait_for("the restored screen", lambda: screen.type("yoke why screen-1").exit == 0)
    screen.follow(manual.blocks(PAGE, "Recover without a backup")[0])
    wait_for("the pairing returns", lambda: screen.type("yoke why screen-1").exit == 0)
