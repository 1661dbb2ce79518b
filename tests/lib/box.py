"""Hosts as an installer sets them up: with folders /etc/yoke and /var/lib/yoke of their own."""

import json

import agent

DRIVER = {"type": "null"}


class Box:
    """A host of the lab. Its folders are seen from outside as `etc` and `state`."""

    def __init__(self, lab, name, host=None):
        self.host = host or lab.host(name)
        self.etc, self.state = (self._own(lab.agent_dir / f"host-{name}", folder) for folder in ("etc", "var/lib"))

    def _own(self, root, folder):
        (root / folder / "yoke").mkdir(parents=True)
        self.host.run(["mount", "--bind", root / folder, f"/{folder}"])
        return root / folder / "yoke"

    def yoke(self, *args, **options):
        """A tool as it is typed there."""
        return agent.yoke(self.host, *args, **options)

    def write(self, name, content, mode=0o644):
        """A file in /etc/yoke."""
        path = self.etc / name
        path.write_bytes(content if isinstance(content, bytes) else json.dumps(content).encode())
        path.chmod(mode)
        return path

    def node(self, node_id, role, **more):
        """An agent, not started, whose file says what it has to, and `more`."""
        made = agent.Agent(self.host, node_id, role, psk=False)
        made.config_file = f"/etc/yoke/{node_id}.json"
        made.state_file = self.state / f"{node_id}.json"
        made.config = {"node": {"role": role, "kind": "hdmi"}, "driver": DRIVER, **more}
        self.write(f"{node_id}.json", made.config)
        return made

    def former_open_node(self, node_id):
        """A screen that 0.9.0 has commissioned without a psk_file."""
        self.node(node_id, "consumer", psk_file=None).commission()
        return self.node(node_id, "consumer")
