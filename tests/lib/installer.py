"""A host on which a test types the setup commands, as an installer would."""

import json
import pathlib
from typing import Any

import agent
from appliance_rack import Rack
from box import Box
from case import equal, exits
from control import Control
from fake_systemd import FakeSystemd
from lab import Host, Lab, wait_for

SHEET = "/run/site.csv"


class Installer:
    """With `has_key`, the host has joined the site of the lab's other programs."""

    def __init__(self, lab: Lab, name: str = "server", *, has_key: bool = True, host: Host | None = None) -> None:
        self.box = Box(lab, name, host)
        self.host = self.box.host
        self.systemd = FakeSystemd(self.box)
        if has_key:
            self.box.write("site.psk", agent.KEY, 0o600)
            self.box.write("site.json", {"network": {"interface": "eth0"}, "psk_file": "/etc/yoke/site.psk"})

    def yoke(self, *words: str, env: dict[str, str] | None = None) -> agent.Result:
        result: agent.Result = self.box.yoke(*words, env={**self.systemd.env, **(env or {})})
        return result

    def succeed(self, *words: str) -> agent.Result:
        result = self.yoke(*words)
        exits(result, 0, " ".join(words))
        return result

    def write_sheet(self, content: str | bytes) -> str:
        (self.host.root / SHEET[1:]).write_bytes(content.encode() if isinstance(content, str) else content)
        return SHEET

    def add_sheet(self, content: str | bytes, *options: str) -> agent.Result:
        return self.succeed("add", "--csv", self.write_sheet(content), *options)

    def start_control(self) -> Control:
        control: Control = Control(self.host).start()
        return control

    def file(self, node_id: str) -> pathlib.Path:
        in_folder: pathlib.Path = self.box.etc / "appliances" / f"{node_id}.json"
        return in_folder if in_folder.exists() else self.box.etc / in_folder.name

    def config(self, node_id: str) -> Any:
        return json.loads(self.file(node_id).read_bytes())

    def snapshot(self) -> dict[str, bytes | None]:
        """All configuration with its content, and the names of the state files."""
        return {
            **{str(path): path.read_bytes() if path.is_file() else None for path in self.box.etc.parent.rglob("*")},
            **{str(path): None for path in self.box.state.glob("*.json")},
        }

    def nodes(self) -> dict[str, Any]:
        return {line["id"]: line for line in self.yoke("list", "--json").json() if line.get("type") == "node"}

    def wait_showing(self, routes: dict[str, str]) -> None:
        """Until each screen has read its source's channel back."""

        def find_wrong() -> list[str]:
            nodes = self.nodes()
            return [
                screen
                for screen, source in routes.items()
                if screen not in nodes
                or (nodes[screen]["state"], nodes[screen]["pairing"]["producer"]) != ("active", source)
            ]

        wait_for("the screens show their sources", lambda: not find_wrong(), explain=lambda: f"not {find_wrong()}")


def assert_only_read(rack: Rack) -> None:
    equal(
        [
            (device.address, request.path)
            for device in rack.devices
            for request in device.requests
            if request.method != "GET"
        ],
        [],
        "requests that change a device",
    )
