"""Update files, and a box's update routes in the web API."""

import io
import os
import pathlib
import subprocess
from typing import Any

from api import Client
from lab import ROOT
from uploads import PIECE_BYTES, Json

PARTS = ("root", "linux", "initrd", "conf")
MANIFEST_BYTES, HEADER_BYTES = 1024, 1088


def pack(folder: pathlib.Path, key: pathlib.Path, version: str, features: str = "") -> bytes:
    """The folder has a file for each of PARTS."""
    return subprocess.run(
        [ROOT / "image/pack-update", key, version, *PARTS],
        cwd=folder,
        env={**os.environ, "FEATURES": features},
        stdout=subprocess.PIPE,
        check=True,
    ).stdout


def unpack(update: bytes, folder: pathlib.Path) -> str:
    """Returns the version."""
    file = io.BytesIO(update)
    _, version, *rows = file.read(HEADER_BYTES)[:MANIFEST_BYTES].rstrip(b"\0").decode().splitlines()
    for part, row in zip(PARTS, rows[: len(PARTS)], strict=True):
        (folder / part).write_bytes(file.read(int(row.split()[0])))
    return version


class Updater:
    def __init__(self, client: Client, box: str) -> None:
        self.client, self.box = client, box

    def call(self, method: str, path: str, body: object = None, status: int | None = 200, **headers: str) -> Any:
        return self.client.call(method, f"/boxes/{self.box}{path}", body, status, **headers)

    def image(self, state: str = "idle") -> Json | None:
        """None unless the box responds and is in this state."""
        image = self.call("GET", "/update", status=None).get("image")
        return image if image and image["state"] == state else None

    def begin(self, data: bytes, status: int = 200) -> Json:
        return self.call(
            "POST", "/uploads", {"name": "yoke.update", "bytes": len(data), "stamp": str(hash(data))}, status
        )

    def put(self, file: str, offset: int, piece: bytes, status: int = 200) -> Json:
        return self.call(
            "PUT", f"/uploads/{file}?offset={offset}", piece, status, Content_Type="application/octet-stream"
        )

    def upload(self, data: bytes) -> str:
        begun = self.begin(data)
        for offset in range(begun["offset"], len(data), PIECE_BYTES):
            self.put(begun["id"], offset, data[offset : offset + PIECE_BYTES])
        return begun["id"]

    def update(self, data: bytes, status: int = 200) -> Json:
        return self.call("POST", "/update", {"file": self.upload(data)}, status)
