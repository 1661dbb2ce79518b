"""One PC with a fixed address and a login, which runs its own control server. So its clocks can be slowed."""

import contextlib
import http.client
import json
import pathlib
import socket
import types
from typing import Any

import api
from case import true
from continuing import PASSWORD, Owner
from lab import Lab
from one_box import ADDRESS, CODE
from pc import LIMIT_S, Pc
from updates import Updater
from uploads import PIECE_BYTES, Json


class Client(api.Client):
    """Does not apply today's OpenAPI document, because the server may be a released one. Without `status`, it
    may be down."""

    def connect(self) -> socket.socket:
        sock = super().connect()
        sock.settimeout(LIMIT_S)
        return sock

    def call(self, method: str, path: str, body: object = None, status: int | None = 200, **headers: str) -> Any:
        with contextlib.suppress(*([] if status else [OSError, http.client.HTTPException])):
            self.response = self.send(method, f"/api/v1{path}", body, **headers).getresponse()
            answer = json.loads(self.response.read())
            true(status in (None, self.response.status), f"{method} {path}: {self.response.status} {answer}")
            return answer
        return {}


class FirstBox(Owner):
    """It has started a site, and is adopted."""

    def __init__(self, lab: Lab, name: str, disk: pathlib.Path) -> None:
        self.lab = lab
        super().__init__(lab, self.boot(Pc(lab, name, 1, disk), CODE))
        self.id = self.state()["boxes"]["adopted"][0]["id"]
        self.box = Updater(self.api, self.id)

    def boot(self, pc: Pc, code: str) -> types.SimpleNamespace:
        """Starts a new PC at the site's address. Returns it as the box that an owner sees."""
        self.pc = pc
        pc.allow_login(f"address = {ADDRESS}/24\ncode = {code}\n")
        pc.start().wait_tv("code", lambda tv: tv.code() == code)
        return types.SimpleNamespace(code=code, host=types.SimpleNamespace(address=ADDRESS, name="bar"))

    def sign_in(self, box: object, **body: str) -> None:
        self.api = Client(self.laptop, address=ADDRESS, tls=self.tls).sign_in(
            **body or {"name": "admin", "password": PASSWORD}
        )

    def stop_test_pattern(self) -> None:
        """It would take the whole emulated processor."""
        self.ssh("cd /etc/systemd/system/multi-user.target.wants && systemctl disable --now yoke-agent@*-test.service")

    def adopt(self, box: Any, **more: str) -> None:
        self.stop_test_pattern()
        super().adopt(box, **more)

    def ssh(self, script: str) -> str:
        return self.pc.ssh(self.laptop, ADDRESS, script)

    def add_source(self, **form: str) -> str:
        node = self.box.call("POST", "/nodes", {"size": "320x180", **form})["node"]
        self.pc.wait(
            "announces the source", lambda: any(source["id"] == node for source in self.state()["sources"]), pause_s=3
        )
        return node

    def upload(self, source: str, name: str, data: bytes) -> str:
        path = f"/sources/{source}/uploads"
        file = self.api.call("POST", path, {"name": name, "bytes": len(data), "stamp": "1"})["id"]
        self.api.call("PUT", f"{path}/{file}?offset=0", data, Content_Type="application/octet-stream")
        return file

    def place_most(self, data: bytes) -> None:
        """Through three emulated ends of TLS, the whole file would take 20 minutes. The upload resumes for its
        last piece."""
        file, most = self.box.begin(data)["id"], self.lab.dir / "most"
        self.box.put(file, 0, data[:PIECE_BYTES])
        most.write_bytes(data[PIECE_BYTES:-PIECE_BYTES])
        self.pc.send(self.laptop, ADDRESS, most, f"tee -a /var/lib/yoke-media/@update/.{file}-*.part >/dev/null")

    def restart(self, state: str) -> Json:
        self.pc.follow_restart()
        return self.pc.wait(f"is {state}", lambda: self.box.image(state), pause_s=10)
