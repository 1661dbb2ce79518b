"""Gives a BoxHost the image's real update script, with stand-ins for systemd-sysupdate and the boot loader."""

import base64
import contextlib
import hashlib
import pathlib
import subprocess

import updates
from box_host import BoxHost
from lab import ROOT, Lab, command, wait_for

OLD, NEW = "0.9.0-20260301120000", "0.10.0-20260201120000"
SCRIPT = "/usr/libexec/yoke-image/update"
UNIT = "yoke-image-update.service"
TOOLS = {
    "systemd-sysupdate": '[ ! -e /run/faulty ] || exit 1\n[ "$1" = update ] || exit 0\ncd /var/lib/yoke-image/update\n'
    'cp "yoke_$2.root" /boot/root && cp "yoke_$2.conf" "/boot/efi/loader/entries/yoke_$2+1-0.conf"',
    "systemd-run": 'echo "$*" >>/run/commands.log',
}


def _status_readers() -> set[pathlib.Path]:
    found = set()
    for process in pathlib.Path("/proc").iterdir():
        with contextlib.suppress(OSError):
            if process.name.isdigit() and f"{SCRIPT}\0status".encode() in (process / "cmdline").read_bytes():
                found.add(process)
    return found


class Builder:
    def __init__(self, lab: Lab, name: str = "builder") -> None:
        self.folder = lab.dir / name
        self.folder.mkdir()
        self.key = self.folder / "key"
        command(["openssl", "genpkey", "-algorithm", "ed25519", "-out", self.key])
        for part in updates.PARTS:
            (self.folder / part).write_text(part * 50_000)

    def public_key(self) -> str:
        """As yoke.txt takes it."""
        return command(["openssl", "pkey", "-in", self.key, "-pubout"]).splitlines()[1]

    def fingerprint(self) -> str:
        return hashlib.sha256(base64.b64decode(self.public_key())).hexdigest()[:16]

    def build(self, version: str = NEW, features: str = "") -> bytes:
        return updates.pack(self.folder, self.key, version, features)


class ImageHost:
    def __init__(self, box: BoxHost, builder: Builder) -> None:
        self.box, self.root = box, box.host.root
        self.entries: pathlib.Path = self.root / "boot/efi/loader/entries"
        for folder in (self.entries, box.media / "@update", box.media.with_name("yoke-image")):
            folder.mkdir(parents=True)
        for name, text in TOOLS.items():
            (self.root / "run/bin" / name).write_text(f"#!/bin/sh\n{text}\n")
            (self.root / "run/bin" / name).chmod(0o755)
        command(["openssl", "pkey", "-in", builder.key, "-pubout", "-out", box.etc.with_name("yoke-update.pem")])
        self.boot(OLD)
        box.host.run(["mount", "--bind", "-o", "ro", ROOT / "image/root/usr/libexec", "/usr/libexec"])

    def run(self, verb: str) -> subprocess.CompletedProcess[str]:
        return self.box.host.call([SCRIPT, verb], env=self.box.env)

    def install(self) -> None:
        """Runs the unit, once it has been started."""
        wait_for("the installation starts", self.box.systemd.unit(UNIT).is_active)
        self.box.systemd.unit(UNIT).stop()
        self.run("install")
        self.run("clean")

    def boot(self, version: str, is_good: bool = True) -> None:
        """Changes the files as a boot of this version would."""
        release = self.box.etc.with_name("os-release.new")
        release.write_text(f"IMAGE_VERSION={version}\n")
        release.rename(release.with_suffix(""))
        readers = _status_readers()  # they would combine the old version with the new state
        wait_for("the old system's scripts have ended", lambda: not readers or not readers & _status_readers())
        if is_good:
            (self.entries / f"yoke_{version}+1-0.conf").unlink(missing_ok=True)
            (self.entries / f"yoke_{version}.conf").touch()
        (self.root / "run/yoke-image-activity").unlink(missing_ok=True)
