"""A host with yoke's standard folders, and the example site that the fixtures and the surface are taken from."""

import json
import shlex

import agent
import case
from box import Box
from lab import wait_for
from webclient import WebClient

PASSWORD = "a password for tests only"
SCREENS, SOURCES = ("tv-1", "tv-2", "tv-3"), ("sat", "news")
NODES = (*SCREENS, *SOURCES, "seat", "kvm")
PATIENT = {"timeout_ms": 60000}
TELEMETRY_PORT = 9754
CONTROL = {
    "database": "/var/lib/yoke-control/control.db",
    "log": {"days": 30, "rows": 5000},
    "site": {"name": "Harbour Bar", "time_zone": "Europe/Lisbon"},
    "http": {"listen": "127.0.0.1:9755", "names": ["control.example"], "plain": True, "read_only": False},
    "videohub": {"listen": "127.0.0.1:9990", "account": "desk", "allow": ["127.0.0.1"], "model": "Smart Videohub"},
    "line": {"listen": "127.0.0.1:9756", "account": "desk", "allow": ["127.0.0.1"], "read_only": False},
}


class Installation(Box):
    def __init__(self, lab, name="site", host=None):
        super().__init__(lab, name, host)
        self.root = self.etc.parents[1]
        self.env = dict(agent.SANITIZER_ENV)
        self.agents = {}
        self.control = None
        (self.root / "var/lib/yoke-control").mkdir()
        # Keep the USB drivers away from this machine's devices.
        self.host.run(
            ["sh", "-ec", "for d in /sys/bus /sys/devices/platform; do [ ! -d $d ] || mount -t tmpfs tmpfs $d; done"]
        )

    def attempt(self, line):
        return self.yoke(*shlex.split(line), env=self.env)

    def run(self, line):
        return case.exits(self.attempt(line), 0, f"yoke {line}")

    def spawn(self, line, ready=""):
        """Starts a service and waits for the text `ready` in its output."""
        words = shlex.split(line)
        process = self.host.spawn(f"{words[0]}.{len(self.host.lab.processes)}", [agent.YOKE, *words], self.env)
        wait_for(f"yoke {line} starts", lambda: ready in process.log() or not process.running())
        case.true(process.running(), f"yoke {line}: {process.log()}")
        return process

    def start_agents(self, *nodes):
        for node in nodes:
            if node not in self.agents:
                self.agents[node] = agent.Agent(self.host, node, None, psk=False)
            one = self.agents[node]
            one.config_file, one.state_file = f"/etc/yoke/{node}.json", self.state / f"{node}.json"
            one.start(wait=False, env=self.env)
        for node in nodes:
            self.agents[node].wait_started()

    def start_control(self):
        self.control = self.spawn("control", "has started: key")

    def stop_control(self):
        case.equal(self.control.end(), 0, "exit status of control")

    def client(self, **secret):
        return WebClient(self.host, **secret)


def wait_online(api, nodes):
    """Waits until exactly these nodes are online and working."""

    def looks():
        state = api.call("GET", "/state")
        return {one["id"]: one["look"] for one in state["screens"] + state["sources"] if one["look"] != "unreached"}

    wait_for(f"control sees {nodes}", lambda: looks() == dict.fromkeys(nodes, "ok"), explain=looks)


def start_site(box):
    """Starts NODES and control on a host that has a key. Returns an admin's client."""
    for number, node in enumerate(NODES):
        role = "producer" if node in (*SOURCES, "kvm") else "consumer"
        config = {
            "node": {"role": role, "kind": "usb" if node in ("seat", "kvm") else "hdmi", "name": f"Café {node}"},
            "driver": {"type": "null"},
        }
        if role == "producer":
            config["media"] = {"group": f"239.10.0.{number}", "port": 5004}
        if node == "tv-1":
            config["telemetry"] = {"listen": f"127.0.0.1:{TELEMETRY_PORT}", "names": ["tv-1.example"]}
        box.write(f"{node}.json", config)
    box.write("control.json", json.dumps(CONTROL, indent=1).encode())
    box.start_control()
    box.start_agents(*NODES)
    admin = box.client(token=box.run("account boss --role admin --token --json").json()[0]["token"])
    wait_online(admin, NODES)
    return admin


def populate(box, admin):
    """Creates every type of control record, and leaves tv-3 offline. Returns the operator anna's client."""
    for table, nodes in (("screens", SCREENS), ("sources", SOURCES)):
        for number, node in enumerate(nodes, 1):
            admin.call("PUT", f"/{table}/{node}", {"number": number})
    for path, body in {
        "/screens/tv-1": {"name": "Über the bar", "place": 4, "note": "remote is in the drawer"},
        "/screens/seat": {"follows": "tv-1"},
        "/sources/sat": {"everywhere": True},
        "/sources/kvm": {"belongs": "sat", "place": 2, "note": "keyboard"},
        "/rooms/Bar": {"screens": list(SCREENS), "sources": ["news"], "place": 1},
        "/salvos/match": {
            "lines": [{"screen": "tv-1", "source": "sat"}, {"screen": "tv-2", "source": None}],
            "ask": True,
        },
        "/accounts/anna": {"role": "operator", "rooms": ["Bar"], "password": PASSWORD},
        "/accounts/desk": {"role": "operator"},
        "/accounts/guest": {"role": "viewer"},
    }.items():
        admin.call("PUT", path, body)
    anna = box.client()
    anna.sign_in(name="anna", password=PASSWORD)
    anna.call("PUT", "/locks", {"screens": ["tv-1", "tv-2"], "minutes": 600, "reason": "the final"})
    admin.call("DELETE", "/locks/tv-1?reason=overtime")
    box.run("pair tv-2 news --wait active")
    wait_for(
        "control logs the switch that bypassed it",
        lambda: any(row.get("sender") for row in admin.call("GET", "/log")["rows"]),
    )
    box.agents["tv-3"].stop()
    online = set(NODES) - {"tv-3"}
    wait_online(admin, online)
    anna.call("POST", "/switch", {"screens": ["tv-3"], "source": "sat"})
    for source in ("news", "sat"):
        admin.call("POST", "/switch", {"screens": ["tv-1"], "source": source, **PATIENT})
        wait_online(admin, online)
    return anna
