"""An admin downloads a backup in the web UI, and restores its files."""

import pathlib
from typing import Any

from backup_file import BackupFile
from browser import ELEMENT, Browser
from case import equal
from lab import wait_for

SUBMIT = ".form-dialog[open]:last-of-type form > .toolbar > :last-child"
KEPT = ("name", "bytes", "seconds", "first_day", "last_day", "days", "hours", "paused")


def start_download(admin: Any, folder: pathlib.Path, password: str) -> None:
    admin.devtools("Browser.setDownloadBehavior", behavior="allow", downloadPath=str(folder))
    admin.tab("setup/backup")
    admin.activate("Download backup")
    admin.press("Your password")
    admin.keys(password, "Enter")


def saved_backup(folder: pathlib.Path) -> pathlib.Path:
    """Firefox keeps an empty file of the final name beside its partial one."""

    def finished() -> list[pathlib.Path]:
        paths = list(folder.glob("*"))
        return paths if len(paths) == 1 and paths[0].suffix == ".tar" and paths[0].stat().st_size else []

    return wait_for("the backup is saved", finished, explain=lambda: list(folder.glob("*")))[0]


def uploads_in(backup: pathlib.Path) -> dict[tuple[str, str], bytes]:
    return BackupFile(backup.read_bytes()).uploads()


def choose_file(person: Browser, selector: str, path: pathlib.Path) -> None:
    script = "return document.querySelector(arguments[0] + ':enabled')"
    chooser = person.wait(selector, lambda: person.run(script, selector))
    person.command("POST", f"/element/{chooser[ELEMENT]}/value", {"text": str(path)})


def check_backup(person: Any, spare: Any, backup: pathlib.Path) -> None:
    """Submits the file on the setup page of a new box."""
    person.devtools("Security.setIgnoreCertificateErrors", ignore=True)
    person.open(f"https://{spare.host.address}/")
    person.click("#mode-continue")
    equal(person.run("return setupPart('source').value"), "recovery-code", "the default")
    person.click("#code")
    person.keys("Tab", "A")  # downloaded backup
    person.click("#code")
    person.keys(spare.code, "Enter")
    person.wait_text("#problem", "Choose the backup file")
    choose_file(person, "#backup", backup)
    person.click("#start")


def choose_backup(person: Any, backup: pathlib.Path) -> None:
    person.press("Restore from a backup")
    choose_file(person, "#backup-file", backup)


def playlist(client: Any, source: str) -> list[dict]:
    """What a restore must bring back: the order, and each file's times and contents."""
    path = f"/sources/{source}/files"
    return [
        {key: file[key] for key in KEPT} | {"data": client.call("GET", f"{path}/{file['id']}/download")}
        for file in client.call("GET", path)["files"]
    ]
