"""The sixth example site: one host with another maker's switcher and a Laptop source, which 0.6.0 added."""

import json
import shutil
import time

import case
from compare import stable
from fake_laptop import connect_encoder
from installation import PATIENT, Installation
from lab import wait_for
from readers import context_of, copy_files, recorded_clock
from studio import node_file
from venue import devices_of, wait_look

PROGRAM = """# An installer's program for a switcher. Each output is a file in the folder $1.
grep -q secret /etc/yoke/switcher-matrix.password && cd "$1" && shift || exit 1
for route; do echo "$route" >"${route%%=*}"; done
cat ./*
"""
ADDED = {
    "stage": "add screen stage --system matrix --output 1 --command '/bin/sh /var/lib/matrix /run/matrix'",
    "foyer": "add screen foyer --system matrix --output 2 --park-input 8",
    "kiosk": "add screen kiosk --system matrix --output 3 --streams",
    "sat": "add source sat --system matrix --input hdmi:2",
}
OUTPUTS = ("1", "2", "3")
PRESENTATION = "/sources/laptop/presentation"


class Hall(Installation):
    """Without files. Each output of its switcher shows input 1."""

    def __init__(self, lab):
        super().__init__(lab)
        self.matrix = self.host.root / "run/matrix"
        self.matrix.mkdir()
        for output in OUTPUTS:
            (self.matrix / output).write_text(f"{output}=1\n")
        self.appliances = None

    def start_nodes(self):
        self.start_agents("laptop")
        self.appliances = self.spawn("agent --config /etc/yoke/appliances/", "started")

    def wait_routes(self):
        """Returns them once every output has been switched."""

        def routes():
            return {output: (self.matrix / output).read_text().strip().partition("=")[2] for output in OUTPUTS}

        return wait_for(
            "the switches", lambda: {"", "1"}.isdisjoint((found := routes()).values()) and found, explain=routes
        )

    def connect_encoder(self, admin):
        encoder = connect_encoder(self, b"laptop")
        self.host.lab.on_close(encoder.close)
        wait_for(
            "the Laptop source is ready", lambda: devices_of(admin).get("laptop", {}).get("laptop", {}).get("ready")
        )
        return encoder

    def stop(self):
        self.stop_control()
        case.equal(self.appliances.end(), 0, "exit status of the appliances' agent")


def write_hall(lab, release):
    target = release / "hall"
    if target.exists():
        return
    hall = Hall(lab)
    hall.run("keygen")
    (hall.root / "var/lib/matrix").write_text(PROGRAM)
    hall.write("switcher-matrix.password", b"secret\n", 0o600)
    hall.write("laptop.json", node_file("producer", media=case.MEDIA))
    for line in ADDED.values():
        hall.run(f"{line} --no-service")
    hall.start_control()
    hall.start_nodes()
    token = hall.run("account boss --role admin --token --json").json()[0]["token"]
    admin = hall.client(token=token)
    wait_look(admin, "ok", *ADDED, "laptop")
    for screen, source in (("stage", "sat"), ("kiosk", "laptop"), ("foyer", "sat"), ("foyer", None)):
        admin.call("POST", "/switch", {"screens": [screen], "source": source, **PATIENT})
    hall.wait_routes()
    hall.connect_encoder(admin)
    admin.call("POST", PRESENTATION, {})
    admin.call("DELETE", PRESENTATION)
    hall.stop()
    case.leave_orderly(lab)
    shutil.copytree(hall.root, target / "files", ignore=shutil.ignore_patterns("*.lock", "control.db.*"))
    (target / "context.json").write_text(json.dumps({"time": int(time.time()), "token": token}, indent=1) + "\n")


def restore_hall(lab, release):
    """Starts only the control server. Returns the hall and its admin's client."""
    hall = Hall(lab)
    copy_files(release / "hall/files", hall.root)
    hall.env |= recorded_clock(lab, release / "hall").env
    hall.start_control()
    return hall, hall.client(token=context_of(release / "hall")["token"])


def hall_nodes(lab, release):
    """What the server remembers of offline nodes, and then what the switcher gets from the stored files."""
    hall, admin = restore_hall(lab, release)
    values = {
        node: {name: view[name] for name in ("system", "decodes", "laptop") if name in view}
        for node, view in devices_of(admin).items()
    }
    values["log"] = [
        stable(row, {"summary", "text"}) for row in admin.call("GET", "/log?limit=200")["rows"] if "presentation" in row
    ]
    hall.start_nodes()
    values["routes"] = hall.wait_routes()
    hall.stop()
    return values
