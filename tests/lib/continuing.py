"""An owner who has only HTTPS, and continues a site of boxes."""

import contextlib
import http.client
import json
import sqlite3
import ssl
import time
from collections.abc import Callable

import backup_file
from api import Client
from box_host import FAKE_ENCODER, BoxHost
from case import equal, true
from control import Control
from lab import DEADLINE_S, Lab, wait_for

PASSWORD = "correct horse battery"
PIECE = 1 << 20


def new_box(lab: Lab, name: str) -> BoxHost:
    return BoxHost(lab, name, encoder=FAKE_ENCODER).boot()


def destroy(box: BoxHost) -> None:
    box.cut_power()
    box.host.unplug()


def site_key(box: BoxHost) -> bytes:
    return (box.etc / "site.psk").read_bytes().strip()


def forget_logins(control: Control) -> None:
    """Restarts the server with a database that lacks them, as a backup of 0.10.0 does."""
    control.process.end()
    with contextlib.closing(sqlite3.connect(control.database)) as database, database:
        database.execute("DELETE FROM records WHERE kind = 'logins'")
    control.start().devices()


def wait_heirs(call: Callable[..., dict], box: BoxHost) -> None:
    """Waits until a replacement box has tried to restore each node."""

    def states() -> list[str]:
        return [node["state"] for node in call("GET", f"/boxes/{box.id}/replacement")["nodes"]]

    for count in range(len(states())):  # each gets its own time limit
        wait_for(
            f"{count + 1} nodes", lambda count=count: sum(state in ("restored", "failed") for state in states()) > count
        )


class Owner:
    """Starts a site on `first`, and adopts it and the others."""

    def __init__(self, lab: Lab, first: BoxHost, *others: BoxHost) -> None:
        self.laptop = lab.host("laptop")
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self.tls.check_hostname, self.tls.verify_mode = False, ssl.CERT_NONE
        self.start_site(first, *others)

    def start_site(self, first: BoxHost, *others: BoxHost) -> None:
        self.sign_in(first, token=self.start(first)["link"].partition("#token=")[2])
        self.api.call("PUT", "/accounts/admin", {"password": PASSWORD})
        self.sign_in(first)
        for box in (first, *others):
            self.adopt(box)

    def sign_in(self, box: BoxHost, **body: str) -> None:
        self.api = Client(self.laptop, address=box.host.address, tls=self.tls).sign_in(
            **body or {"name": "admin", "password": PASSWORD}
        )

    def adopt(self, box: BoxHost, **more: str) -> None:
        answer = self.api.call(
            "POST",
            "/boxes",
            {"code": box.code, "address": box.host.address, **(more or {"name": box.host.name.title()})},
        )
        true(answer["screen"], answer)

    def replace(self, old: BoxHost, box: BoxHost) -> None:
        wait_for(
            f"{old.host.name} can be replaced",
            lambda: any(one["id"] == old.id and one["replaceable"] for one in self.state()["screens"]),
        )
        self.api.call("POST", "/boxes", {"code": box.code, "address": box.host.address, "replaces": old.id})
        wait_heirs(self.api.call, box)

    def download(self) -> bytes:
        """Returns the decrypted database of a new backup."""
        return backup_file.download(self.api, PASSWORD)[0].database(PASSWORD)

    def print_code(self) -> str:
        """Makes a recovery code, and waits until every box has a copy for it."""
        code = self.api.call("POST", "/recovery-code", {"password": PASSWORD})["code"]
        self.api.call("PUT", "/recovery-code", {"code": code})
        wait_for("every box has a copy", lambda: self.state()["boxes"]["recovery"]["is_current"])
        return code

    def state(self) -> dict:
        return self.api.call("GET", "/state")

    def expect_managed(self, box: BoxHost) -> None:
        wait_for(
            f"{box.host.name} is online",
            lambda: any(one["id"] == box.id and one["look"] != "unreached" for one in self.state()["screens"]),
        )
        equal(
            self.api.call("POST", "/switch", {"screens": [box.id], "source": None})["results"][0]["outcome"]
            in ("saved", "active"),
            True,
            "a switch",
        )
        true(self.api.call("GET", f"/boxes/{box.id}")["nodes"], "the box takes requests")

    # ---- the setup page

    def ask(self, box: BoxHost, method: str, path: str, body: bytes | str, **headers: str) -> dict:
        with self.laptop.entered():
            connection = http.client.HTTPSConnection(box.host.address, timeout=6 * DEADLINE_S, context=self.tls)
            connection.connect()
        connection.request(method, path, body, headers)
        response = connection.getresponse()
        reply = json.loads(response.read())
        equal(response.status == 200, "error" not in reply, f"status {response.status} of {reply}")
        return reply

    def start(self, box: BoxHost, **members: object) -> dict:
        return self.ask(
            box,
            "POST",
            "/start",
            json.dumps({"code": members.pop("code", None) or box.code, "time": int(time.time()), **members}),
        )

    def put(self, box: BoxHost, piece: bytes, offset: object = 0, code: str | None = None) -> dict:
        return self.ask(box, "PUT", f"/backup?offset={offset}", piece, Authorization=f"Bearer {code or box.code}")

    def restore(self, box: BoxHost, backup: bytes, code: str | None = None, **members: object) -> dict:
        for offset in range(0, len(backup), PIECE):
            equal(self.put(box, backup[offset : offset + PIECE], offset, code).get("error"), None, "the upload's error")
        return self.start(box, code=code, restore=True, **members)


def expect_refusal(reply: dict, words: str) -> None:
    true(words in reply.get("error", ""), f"a refusal with {words!r}: {reply}")
