"""The backup that an admin downloads."""

import time

import api
import manual
from api import Client
from backup_file import BackupFile, download
from case import equal, need_program, true
from control import Control
from crowd import Crowd
from servers import make_certificate

PASSWORD = {"password": "the owner's own"}
URL = "https://chat.example/s3cr3t"
MAIL = {"host": "smtp.example", "user": "yoke", "from": "yoke@bar.example", "to": ["owner@bar.example"], **PASSWORD}
YEAR = time.gmtime().tm_year + 1
PAGE = "docs/operate/backup-and-recovery.md"


def start(lab):
    office = lab.host("office")
    crowd = Crowd(office)
    crowd.add("tv", "consumer", "TV", can=["tile"])
    crowd.add("tv-2", "consumer", "TV 2", can=["tile"])
    crowd.add("sat", "producer", "Satellite")
    control = Control(office).start()
    control.wait_heard("tv", "tv-2", "sat")
    control.call("PUT", "/accounts/owner", {"role": "admin", **PASSWORD})
    return control, Client(office).sign_in(name="owner", **PASSWORD)


def read_setup(owner):
    return {
        path: {member: answer[member] for member in members}
        for path, members in {
            "/rooms/Bar": ["screens"],
            "/walls/Main": ["layout", "screens"],
            "/salvos/Close": ["lines", "by_room"],
            "/schedules/closing": ["next", "time_zone"],
            "/exceptions": ["exceptions"],
            "/alerts": ["destinations"],
        }.items()
        for answer in [owner.call("GET", path)]
    }


def test_a_download_restores_on_another_host(lab):
    control, owner = start(lab)
    for path, body in {
        "/site": {"time_zone": "Asia/Tokyo"},
        "/rooms/Bar": {"screens": ["tv", "tv-2"]},
        "/walls/Main": {"layout": "1x2", "screens": ["tv", "tv-2"]},
        "/salvos/Close": {"lines": [{"screen": "*", "source": None}], "by_room": True},
        "/schedules/closing": {"salvo": "Close", "date": f"{YEAR}-12-31", "times": ["20:00"]},
        f"/exceptions/{YEAR}-12-31": {"name": "Party", "changes": [{"schedule": "closing", "times": ["23:00"]}]},
        "/alerts/webhook": {"url": URL, "format": "slack"},
        "/alerts/mail": MAIL,
    }.items():
        owner.call("PUT", path, body)
    setup = read_setup(owner)
    control.switch(["tv"], "sat")
    content = download(owner, PASSWORD["password"])[0].database(PASSWORD["password"])
    owner.call("POST", "/backup", PASSWORD, 404)
    equal(control.process.end(), 0, "the server's exit status")
    spare = Control(lab.host("spare"))
    spare.database.write_bytes(content)
    spare.database.chmod(0o600)
    true(
        "http: listening" in spare.start().process.log().partition("has started")[0],
        "the port opens before the server reports its start",
    )
    owner = Client(spare.host).sign_in(name="owner", **PASSWORD)
    equal((read_setup(owner), owner.call("GET", "/state")["notes"]), (setup, []), "the setup, and notes")
    equal(
        time.gmtime(setup["/schedules/closing"]["next"])[:4],
        (YEAR, 12, 31, 14),
        "the exception's time in Tokyo, in UTC",
    )
    true(URL.encode() in content and setup["/alerts"]["destinations"]["mail"]["has_password"], "the secrets")
    equal(
        [(row["what"], row["account"]) for row in owner.call("GET", "/log?limit=2")["rows"]],
        [("backup", "owner"), ("switch", "root")],
        "the log",
    )


def test_the_manuals_script_keeps_only_a_complete_backup(lab):
    need_program("jq")
    certificate = make_certificate(lab.dir / "authority.crt", "control.example")
    tls = {"certificate": str(certificate), "key": str(certificate.with_suffix(".key"))}
    control = Control(lab.host("office"), http={"listen": "0.0.0.0:9755", "names": ["control.example"], **tls}).start()
    password, file = 'the "owner\'s" \\ own', lab.dir / "yoke-backup.tar"
    token = api.token(control, "backup", "admin")
    control.call("PUT", "/accounts/backup", {"password": password})
    (lab.dir / ".curlrc").write_text(f"noproxy *\nresolve control.example:9755:{control.host.address}\n")
    script = manual.blocks(PAGE, "Back up from another computer")[0].replace("10.0.9.5", "control.example")

    def run(secret):
        env = {"TOKEN": token, "PASSWORD": secret, "CURL_HOME": str(lab.dir)}
        return control.host.call(["env", "-C", lab.dir, "sh", "-c", script], env)

    result = run(password)
    equal(result.returncode, 0, f"the script: {result.stderr}")
    whole = file.read_bytes()
    true(b"$y$" in BackupFile(whole).database(password), "the file has the database")
    true(run("wrong").returncode != 0, "a wrong password fails")
    with control.database.open("r+b") as database:
        database.write(b"damaged" * 2000)
    true(run(password).returncode != 0, "an incomplete backup fails")
    true(file.read_bytes() == whole, "the earlier backup stays")
