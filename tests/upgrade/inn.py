"""The tenth example site: a host with one box, and what 0.11.0 began to store for backups and replacements.

Its database is recorded at several moments, because the server shows only the most urgent reminder."""

import contextlib
import json
import pathlib
import shutil
import sqlite3
import time

import case
from box_host import FAKE_ENCODER, BoxHost
from file_source import image
from fixtures import DATABASE
from hotel import save_box
from hotel_fixtures import POWER, upload
from installation import PASSWORD, Installation
from lab import Lab, wait_for
from projector import Model, Projector
from pub import boxes_of, equip, replace_box, wait_replaceable
from pub_fixtures import POSTERS, SOURCES, download_archive, make_code
from webclient import WebClient

# A name that is not ASCII needs a pax header.
UPLOADS = {"Crème brûlée.png": "blue", "red.png": "red"}


class Inn(Installation):
    """The control server's host, without files."""

    def start(self) -> WebClient:
        """Returns a session of the owner."""
        self.start_control()
        owner = self.client()
        owner.sign_in(name="owner", password=PASSWORD)
        return owner

    def load(self, database: pathlib.Path) -> WebClient:
        shutil.copyfile(database, self.root / DATABASE)
        return self.start()

    def save(self, database: pathlib.Path) -> None:
        self.stop_control()
        shutil.copyfile(self.root / DATABASE, database)


def new_box(lab: Lab, name: str) -> BoxHost:
    box: BoxHost = equip(BoxHost(lab, name, encoder=FAKE_ENCODER))
    Projector(box.host, Model(password=POWER["power_password"]))
    return box


def set_up(inn: Inn, bar: BoxHost) -> tuple[WebClient, str]:
    """The bar's camera, page and projector have logins. Returns the owner, and the path of the bar's playlist."""
    inn.run("keygen")
    inn.start_control()
    root = inn.client(token=inn.run("account boss --role admin --token --json").json()[0]["token"])
    root.call("PUT", "/accounts/owner", {"role": "admin", "password": PASSWORD})
    owner, path = inn.client(), f"/boxes/{bar.id}/nodes"
    owner.sign_in(name="owner", password=PASSWORD)
    owner.call("POST", "/boxes", {"code": bar.code, "name": "Bar TV", "room": "Bar", "address": bar.host.address})
    owner.call("PUT", f"{path}/{bar.id}", POWER)
    nodes = {name: owner.call("POST", path, {"name": name, **SOURCES[name]}) for name in ("Door", "Board", "Menu")}
    menu = f"/sources/{nodes['Menu']['node']}"
    for name, colour in UPLOADS.items():
        owner.call("PUT", f"{menu}/files/{upload(owner, menu, name, image(colour))}", POSTERS[colour])
    wait_saved(inn, "sat")
    return owner, menu


def wait_saved(inn: Inn, text: str) -> None:
    wait_for(f"the database has {text}", lambda: f'"{text}"'.encode() in (inn.root / DATABASE).read_bytes())


def let_admin_leave(owner: WebClient) -> None:
    owner.call("PUT", "/accounts/manager", {"role": "admin", "password": PASSWORD})
    owner.call("DELETE", "/accounts/manager")


def record_reminders(inn: Inn, menu: str, folder: pathlib.Path) -> None:
    """After the download, a file is uploaded, and the notice about a new code is dismissed. Then an admin leaves."""
    owner = inn.load(folder / "saved.db")
    upload(owner, menu, "green.png", image("green"))
    wait_saved(inn, "green.png")
    make_code(owner)
    owner.call("DELETE", "/reminders/new-code")
    inn.save(folder / "unsaved.db")
    let_admin_leave(inn.start())
    inn.save(folder / "exposed.db")


def record_new_keys(inn: Inn, bar: BoxHost, folder: pathlib.Path) -> None:
    """Two codes follow admins who have left. The bar has saved its key after the first, but its reply was lost."""
    bar.cut_power()
    make_code(inn.load(folder / "exposed.db"))
    inn.save(folder / "renewed.db")
    former_key = bar.boot().state()["key"]
    inn.start()
    wait_for("the bar has its new key", lambda: bar.state()["key"] != former_key)
    inn.stop_control()
    bar.cut_power()
    save_box(bar, folder / "bar")
    owner = inn.load(folder / "renewed.db")
    let_admin_leave(owner)
    make_code(owner)
    inn.save(folder / "renewed.db")


def record_replacements(inn: Inn, bar: BoxHost, folder: pathlib.Path) -> dict[str, str]:
    """The database loses its logins, so the spare lacks them. A box of 0.9.0 follows it. Returns their IDs."""
    lab = inn.host.lab
    spare, old = new_box(lab, "spare").boot(), new_box(lab, "old")
    without_logins = pathlib.Path(shutil.copyfile(folder / "saved.db", lab.dir / "without-logins.db"))
    with contextlib.closing(sqlite3.connect(without_logins)) as database, database:
        database.execute("DELETE FROM records WHERE kind = 'logins'")
    replace_box(inn.load(without_logins), bar.id, spare)
    wait_saved(inn, "has_lost_files")
    inn.save(folder / "replaced.db")
    spare.cut_power()
    old.boot_as_old_release()
    owner = inn.start()
    wait_replaceable(owner, spare.id)
    owner.call("POST", "/boxes", {"code": old.code, "address": old.host.address, "replaces": spare.id})

    def waiting() -> int:
        return sum(heir["needs"] == "update" for heir in owner.call("GET", f"/boxes/{old.id}/replacement")["nodes"])

    wait_for("its three sources wait for the update", lambda: waiting() == 3)
    inn.save(folder / "waiting.db")
    old.cut_power()
    return {"spare": spare.id, "old": old.id}


def write_inn(lab: Lab, release: pathlib.Path) -> None:
    if (release / "inn").exists():
        return
    inn, bar, target = Inn(lab), new_box(lab, "bar").boot(), lab.dir / "inn"
    target.mkdir()
    owner, menu = set_up(inn, bar)
    make_code(owner)
    context = {"bar": bar.id, "recovery code": make_code(owner)}  # a second code outdates all backups
    wait_for("the bar has its copy", lambda: boxes_of(owner)["recovery"]["is_current"])
    (target / "backup.tar").write_bytes(download_archive(owner))
    inn.save(target / "saved.db")
    record_reminders(inn, menu, target)
    record_new_keys(inn, bar, target)
    context |= record_replacements(inn, bar, target) | {"time": int(time.time())}
    case.leave_orderly(lab)
    shutil.copytree(inn.etc, target / "files/etc/yoke", ignore=shutil.ignore_patterns("*.lock"))
    (target / "context.json").write_text(json.dumps(context, indent=1) + "\n")
    shutil.copytree(target, release / "inn")
