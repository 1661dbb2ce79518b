"""Opens a release's inn with the programs under test. Each reader returns the values that they report."""

import json
import pathlib
import tarfile
import tempfile
import time

import agent
import case
from box_host import BoxHost
from clock import Clock
from hotel import restore_box
from hotel_fixtures import SETUP_PORT, start_site
from inn import Inn, new_box
from installation import PASSWORD
from lab import ROOT, Lab, command, wait_for
from pub import boxes_of, replace_box
from readers import advance_to_recording, context_of, copy_files, pick
from venue import WEBHOOK_PORT
from webclient import TlsClient, WebClient

MOMENTS = ("saved", "unsaved", "exposed", "renewed", "replaced")
DAY_S = 24 * 3600
PAGE_READER = ROOT / "src/page/common/backup_file.js"
PRINT_BACKUP = """
openBackup(new Blob([require("fs").readFileSync(process.argv[1])])).then(async (backup) => {
  for (const file of backup.files) {
    file.blob = require("crypto").hash("sha256", await file.blob.bytes());
  }
  console.log(JSON.stringify({ ...backup, database: backup.database.size }));
});"""


def restore_inn(lab: Lab, release: pathlib.Path) -> Inn:
    """Without a database."""
    advance_to_recording(lab, release / "inn")
    inn = Inn(lab)
    copy_files(release / "inn/files", inn.root)
    return inn


def restore_archive(inn: Inn, release: pathlib.Path, secret: str) -> WebClient:
    with tempfile.TemporaryFile() as typed:
        typed.write(f"{secret}\n".encode())
        typed.seek(0)
        words = [agent.YOKE, "control", "--restore-from", release / "inn/backup.tar"]
        case.exits(agent.Result(inn.host.call(words, inn.env, stdin=typed), 0), 0, "the restore")
    return inn.start()


def needs_of(heirs: list[dict[str, str]]) -> dict[str, object]:
    return {heir["name"]: pick(heir, "state", "needs") for heir in heirs}


def secrets_on(box: BoxHost) -> dict[str, object]:
    """No route shows them."""
    files = [json.loads(path.read_text()) for path in box.etc.glob(f"{box.id}-*.json")]
    password = box.etc / f"{box.id}.pjlink"
    return {file["node"]["name"]: file["driver"] for file in files if file["node"]["name"] != "Menu"} | {
        "projector": password.read_text().strip() if password.exists() else None
    }


@case.early
def archive_on_a_host(lab: Lab, release: pathlib.Path) -> dict[str, object]:
    """Both secrets open it. A new box then replaces the bar, and gets its logins."""
    inn, context, values = restore_inn(lab, release), context_of(release / "inn"), {}
    for name, secret in {"password": PASSWORD, "recovery code": context["recovery code"]}.items():
        owner = restore_archive(inn, release, secret)
        values[f"rooms with the {name}"] = [room["name"] for room in owner.call("GET", "/state")["rooms"]]
        inn.stop_control()
    return values | replace_on_new_box(inn, inn.start(), context["bar"])


def replace_on_new_box(inn: Inn, owner: WebClient, former: str) -> dict[str, object]:
    box = new_box(inn.host.lab, "new").boot()
    heirs = replace_box(owner, former, box)
    inn.stop_control()
    box.cut_power()
    return {"heirs": needs_of(heirs), "secrets": secrets_on(box)}


def archive_on_a_box(lab: Lab, release: pathlib.Path) -> dict[str, object]:
    """The setup page sends only the sealed database."""
    advance_to_recording(lab, release / "inn")
    laptop, box = lab.host("laptop"), new_box(lab, "new").boot()
    with tarfile.open(release / "inn/backup.tar") as archive:
        sealed = archive.extractfile("control.db.sealed")
        assert sealed is not None
        TlsClient(laptop, box.host.address, SETUP_PORT, token=box.code).request(
            "PUT", "/backup?offset=0", sealed.read()
        ).read()
    reply = start_site(laptop, box, restore=True, check=True, password=PASSWORD)
    box.cut_power()
    return {name: reply.get(name) for name in ("error", "backup_ms", "missing")}


def archive_in_the_page(_lab: Lab, release: pathlib.Path) -> dict[str, object]:
    """Only the web UI reads the uploads."""
    case.need_program("node")
    values: dict[str, object] = json.loads(
        command(["node", "--eval", PAGE_READER.read_text() + PRINT_BACKUP, release / "inn/backup.tar"])
    )
    return values


@case.early
def lacking_logins(lab: Lab, release: pathlib.Path) -> dict[str, object]:
    """The spare was restored without its logins, so the box that replaces it needs them too."""
    inn = restore_inn(lab, release)
    values = replace_on_new_box(inn, inn.load(release / "inn/replaced.db"), context_of(release / "inn")["spare"])
    return {"heirs": values["heirs"]}


def waiting_heirs(lab: Lab, release: pathlib.Path) -> dict[str, object]:
    inn = restore_inn(lab, release)
    owner = inn.load(release / "inn/waiting.db")
    heirs = owner.call("GET", f"/boxes/{context_of(release / 'inn')['old']}/replacement")["nodes"]
    inn.stop_control()
    return needs_of(heirs)


def reminders(lab: Lab, release: pathlib.Path) -> dict[str, object]:
    """Fifteen days after the recording, when uploads that are in no backup raise an alert."""
    inn = Inn(lab)
    copy_files(release / "inn/files", inn.root)
    inn.env |= Clock(lab, "later", context_of(release / "inn")["time"] + 15 * DAY_S - time.time()).env
    inn.write("control.json", {"alerts": {"webhook": f"http://127.0.0.1:{WEBHOOK_PORT}/", "after_s": 5}})
    values: dict[str, object] = {}
    for moment in MOMENTS:
        owner = inn.load(release / f"inn/{moment}.db")
        recovery = boxes_of(owner)["recovery"]
        values[moment] = {"code": recovery["state"], "due": (recovery["due"] or {}).get("reason")}
        if moment == "unsaved":
            wait_alert(owner, "server-unsaved-uploads")
        inn.stop_control()
    return values


def wait_alert(owner: WebClient, code: str) -> None:
    wait_for(f"the alert {code}", lambda: code in {alert["code"] for alert in owner.call("GET", "/alerts")["alerts"]})


def next_box_key(lab: Lab, release: pathlib.Path) -> dict[str, object]:
    """The bar has neither the key that the server last saw it use, nor the newest."""
    inn = restore_inn(lab, release)
    bar = restore_box(new_box(lab, "bar"), release / "inn/bar").boot()
    owner, former_key = inn.load(release / "inn/renewed.db"), bar.state()["key"]
    wait_for("the bar has its newest key", lambda: bar.state()["key"] != former_key)
    owner.call("GET", f"/boxes/{bar.id}")
    inn.stop_control()
    bar.cut_power()
    return {"key of the bar": bar.state()["key"]}


READERS = (
    archive_on_a_host,
    archive_on_a_box,
    archive_in_the_page,
    lacking_logins,
    waiting_heirs,
    reminders,
    next_box_key,
)
