"""The second example site, which uses what 0.2.0 added: appliances, displays, settings, walls, schedules and alerts."""

import json
import time

from appliance_rack import Rack
from clock import Clock
from installation import Installation
from lab import wait_for
from node_folder import Folder
from projector import PASSWORD, Model, Projector
from readers import context_of, copy_files
from webhook import DIRECT

AGENTS = ("left", "right", "hall", "foyer", "sat")
# They get the addresses from 10.78.0.1 on, in this order.
TRANSMITTERS = {"sky-1": 1, "sky-2": 2}
RECEIVERS = ("bar-1", "bar-2", "patio", "cellar", "spare")
SCAN_RANGE = "10.78.0.0/29"
PROJECTOR_PORT = 4353
WEBHOOK_PORT = 9770


class Venue(Installation):
    """A host without files, and the devices around it in their factory state."""

    def __init__(self, lab):
        super().__init__(lab)
        self.env |= DIRECT
        self.rack = Rack(lab.host("rack"))
        self.devices = {name: self.rack.encoder(channel=channel, name=name) for name, channel in TRANSMITTERS.items()}
        self.devices |= {
            name: self.rack.decoder(channel=9999 if name == "spare" else 1, name=name) for name in RECEIVERS
        }
        self.projector = Projector(self.host, Model(password=PASSWORD), port=PROJECTOR_PORT)
        self.folder = Folder(self.host)
        self.folder.path = self.etc / "appliances"

    def restore(self, release):
        for part, target in (("etc", self.root), ("var", self.root), ("run/yoke", self.host.root)):
            copy_files(release / "venue/files" / part, target / part)

    def edit(self, name, member, **changes):
        """Changes one object in a file below /etc/yoke."""
        config = json.loads((self.etc / name).read_text())
        self.write(name, config | {member: config[member] | changes}, 0o600)

    def start_folder(self):
        self.folder.start(self.env)
        self.folder.wait("all nodes run", lambda nodes: len(nodes) == len(self.devices))

    def start_nodes(self):
        self.start_agents(*AGENTS)
        self.start_folder()

    def key(self):
        return (self.etc / "site.psk").read_bytes().removesuffix(b"\n")


def restore_venue(lab, release):
    """Returns the venue and its admin's client. Its clocks are just after the recording, and after a waiting
    power command has expired. The replaced receiver is still dead."""
    box, context = Venue(lab), context_of(release / "venue")
    box.restore(release)
    box.devices["cellar"].close()
    clock = Clock(lab, "site")
    clock.monotonic_s = context["monotonic"] + 2 * 3600 - time.monotonic()
    clock.put(context["time"] + 10 - time.time())
    box.env |= clock.env
    return box, box.client(token=context["token"])


def devices_of(api):
    state = api.call("GET", "/state")
    return {one["id"]: one for one in state["screens"] + state["sources"]}


def wait_look(api, look, *nodes):
    def looks():
        return {node: one["look"] for node, one in devices_of(api).items()}

    wait_for(
        f"control sees {nodes} as {look}", lambda: looks().items() >= dict.fromkeys(nodes, look).items(), explain=looks
    )
