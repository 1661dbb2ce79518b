"""The tar file that POST /archive prepares."""

import ctypes
import hashlib
import hmac
import io
import json
import pathlib
import tarfile
from collections.abc import Mapping
from typing import Any

from api import Client
from case import equal, need_program, true
from lab import command, wait_for
from stream_key import CONTEXT, SET_TAG, TAG_SIZE, libcrypto

DATABASE = "control.db.sealed"


def unseal(sealed: bytes, secret: bytes) -> bytes:
    """Opens a sealed copy. Its header ends with the nonce."""
    key = hmac.digest(hmac.digest(bytes(32), secret, "sha256"), b"yoke sealed copy cipher\1", "sha256")  # HKDF
    header, body, tag = sealed[:28], sealed[28:-TAG_SIZE], sealed[-TAG_SIZE:]
    plain, size = ctypes.create_string_buffer(len(body)), ctypes.byref(ctypes.c_int())
    libcrypto.EVP_aes_256_gcm.restype = ctypes.c_void_p
    true(
        libcrypto.EVP_DecryptInit_ex(CONTEXT, ctypes.c_void_p(libcrypto.EVP_aes_256_gcm()), None, key, header[16:]) == 1
        and libcrypto.EVP_DecryptUpdate(CONTEXT, None, size, header, len(header)) == 1
        and libcrypto.EVP_DecryptUpdate(CONTEXT, plain, size, body, len(body)) == 1
        and libcrypto.EVP_CIPHER_CTX_ctrl(CONTEXT, SET_TAG, TAG_SIZE, tag) == 1
        and libcrypto.EVP_DecryptFinal_ex(CONTEXT, plain, size) == 1,
        "the sealed database is authentic",
    )
    return plain.raw


class BackupFile:
    def __init__(self, data: bytes) -> None:
        self.data = data
        with tarfile.open(fileobj=io.BytesIO(data), mode="r:") as tar:
            self.members = {member.name: file.read() for member in tar if (file := tar.extractfile(member))}
        self.contents = json.loads(self.members["contents.json"])

    def uploads(self) -> dict[tuple[str, str], bytes]:
        """By the names of source and file."""
        return {(file["source"], file["name"]): self.members[file["path"]] for file in self.contents["files"]}

    def database(self, password: str) -> bytes:
        """The plain SQLite file, for a test that reads or changes it."""
        sealed = self.members[DATABASE]
        salt, key, database = sealed[8:24], sealed[24:132], sealed[132:]
        stretched = hashlib.scrypt(password.encode(), salt=salt, n=1 << 15, r=8, p=3, maxmem=64 << 20, dklen=32)
        return unseal(database, unseal(key, stretched.hex().encode()))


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


def open_in_page(reader: str, backup: pathlib.Path, changes: list[dict[str, int]]) -> list[dict[str, Any]]:
    """Runs a text of the pages' backup_file.js on the file, after each of the changes.

    One cuts it at `cut`, fills it with zeros from `zero`, or inverts `bits` of the byte at `flip`."""
    need_program("node")
    script = """
    (async (whole, changes) => {
      const digest = async (blob) => require("crypto").hash("sha256", await blob.bytes());
      for (const { cut, zero = whole.length, flip = 0, bits = 0 } of changes) {
        const bytes = Buffer.from(whole).fill(0, zero);
        bytes[flip] ^= bits;
        const backup = await openBackup(new Blob([bytes.subarray(0, cut)]));
        for (const file of backup.files) {
          file.is_verified = "crc32" in file ? file.crc32 === (await crc32Of(file.blob)) : null;
          file.blob = await digest(file.blob);
        }
        console.log(JSON.stringify({ ...backup, database: await digest(backup.database) }));
      }
    })(require("fs").readFileSync(process.argv[1]), JSON.parse(process.argv[2]));"""
    lines = command(["node", "--eval", reader + script, backup, json.dumps(changes)]).splitlines()
    return [json.loads(line) for line in lines]
