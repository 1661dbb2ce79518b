"""One agent process that runs a folder of node files."""

import json
import pathlib
import socket
from collections.abc import Callable
from typing import Any

import agent
import appliance
from lab import DEADLINE_S, Host, Process, waiter

Json = dict[str, Any]


class Folder:
    """Not started. Each node has a state file from the start."""

    def __init__(self, host: Host) -> None:
        self.host = host
        self.id = f"folder-{host.name}"
        self.path = host.lab.agent_dir / self.id / "appliances"
        self.states = self.path.with_name("states")
        self.path.mkdir(parents=True)
        self.states.mkdir()
        self.key_file = agent.key_file(host.lab.agent_dir)
        self.process: Process | None = None
        self.lives = 0
        host.lab.agents.append(self)  # so that it is seen to stop in an orderly way

    def file(self, node_id: str) -> pathlib.Path:
        return self.path / f"{node_id}.json"

    def add(self, node_id: str, role: str, shows: str | None = None, /, **members: Any) -> None:
        state = self.states / f"{node_id}.json"
        state.write_bytes(agent.state_text(1, shows, (1, "op-1") if shows else (0, "")))
        state.chmod(0o600)
        self.file(node_id).write_text(
            json.dumps(
                {
                    "node": {"id": node_id, "role": role, "kind": "hdmi"},
                    "network": {"interface": "eth0"},
                    "psk_file": str(self.key_file),
                    "state_file": str(state),
                    "driver": {"type": "null"},
                    **members,
                }
            )
        )

    def add_source(self, node_id: str, **members: Any) -> None:
        self.add(node_id, "producer", **{"media": {"of": node_id}, **members})

    def add_screen(self, node_id: str, shows: str | None = None, **members: Any) -> None:
        self.add(node_id, "consumer", shows, **members)

    def add_device(self, node_id: str, device: appliance.Appliance, shows: str | None = None) -> None:
        driver = {"type": "jap", "host": device.address, "port": device.port}
        if device.role == "encoder":
            self.add_source(
                node_id, driver=driver, media={"channel": device.channel, "group": f"239.92.0.{device.channel}"}
            )
        else:
            self.add_screen(node_id, shows, driver=driver)

    def change(self, node_id: str, **members: Any) -> None:
        self.file(node_id).write_text(json.dumps({**json.loads(self.file(node_id).read_text()), **members}))

    def start(self, env: dict[str, str] | None = None) -> Process:
        self.lives += 1
        process: Process = self.host.spawn(
            f"{self.id}.{self.lives}",
            [agent.YOKE, "agent", "--config", self.path],
            {**agent.SANITIZER_ENV, **(env or {})},
        )
        self.process = process
        return process

    def run(self, *options: str) -> agent.Result:
        """For an agent that is expected to exit by itself."""
        result: agent.Result = agent.yoke(self.host, "agent", "--config", self.path, *options)
        return result

    def yoke(self, *words: str) -> agent.Result:
        result: agent.Result = agent.yoke(self.host, *words, "--psk-file", self.key_file, "--interface", "eth0")
        return result

    def status(self, name: str = "@appliances") -> Json:
        """Empty while the socket does not answer."""
        try:
            with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as client:
                client.settimeout(DEADLINE_S)
                client.connect(str(self.host.root / f"run/yoke/{name}.sock"))
                status: Json = json.load(client.makefile("rb"))
                return status
        except (OSError, ValueError):
            return {}

    def nodes(self) -> dict[str, Json]:
        """The running nodes of this process, by id."""
        status = self.status()
        running = {member["id"] for member in status.get("members", [])}
        return (
            {node["id"]: node for node in [status["self"], *status["nodes"]] if node["id"] in running} if status else {}
        )

    def wait(self, what: str, is_so: Callable[[dict[str, Json]], object]) -> None:
        waiter(self.process)(
            f"{self.id}: {what}",
            lambda: (nodes := self.nodes()) and is_so(nodes),
            explain=lambda: str({name: (node["state"], node["err"]) for name, node in self.nodes().items()})[:2000],
        )

    def wait_active(self, *ids: str) -> None:
        self.wait(f"active: {ids[:5]}", lambda nodes: all(nodes.get(one, {}).get("state") == "active" for one in ids))
