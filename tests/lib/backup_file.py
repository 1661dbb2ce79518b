"""The tar file that POST /archive prepares."""

import io
import json
import tarfile
from collections.abc import Mapping
from typing import Any

from api import Client
from case import equal
from lab import wait_for

DATABASE = "control.db.sealed"


class BackupFile:
    def __init__(self, data: bytes) -> None:
        self.data = data
        with tarfile.open(fileobj=io.BytesIO(data), mode="r:") as tar:
            self.members = {member.name: file.read() for member in tar if (file := tar.extractfile(member))}
        self.contents = json.loads(self.members["contents.json"])

    def uploads(self) -> dict[tuple[str, str], bytes]:
        """By the names of source and file."""
        return {(file["source"], file["name"]): self.members[file["path"]] for file in self.contents["files"]}


def tar_of(members: Mapping[str, bytes]) -> bytes:
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w") as tar:
        for name, data in members.items():
            member = tarfile.TarInfo(name)
            member.size = len(data)
            tar.addfile(member, io.BytesIO(data))
    return out.getvalue()


def wait_ended(client: Client, path: str) -> dict[str, Any]:
    """Returns the last progress."""
    wait_for("the download has ended", lambda: client.call("GET", f"{path}/progress")["state"] in ("sent", "failed"))
    progress: dict[str, Any] = client.call("GET", f"{path}/progress")
    return progress


def download(client: Client, password: str) -> tuple[BackupFile, dict[str, Any]]:
    """Returns it with the response to the POST."""
    prepared = client.call("POST", "/archive", {"password": password})
    data = client.call("GET", prepared["path"])
    equal(wait_ended(client, prepared["path"]), prepared | {"state": "sent", "sent": len(data)}, "the progress")
    equal(len(data), prepared["bytes"], "the announced size")
    return BackupFile(data), prepared
