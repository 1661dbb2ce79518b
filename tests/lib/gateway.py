"""yoke-gateway and the agents of its browser screens, on a host of the lab. viewer.py has the browsers.

patio = Gateway(lab.host("box")).screen("patio")
tablet.open(patio.link)
"""

import hashlib
import secrets
import signal

import agent
import case
from lab import BUILD
from page_servers import descendants

PORT = 9750


class Gateway:
    id = "yoke-gateway"

    def __init__(self, host):
        if not (BUILD / self.id).exists():
            raise case.Skip("yoke-gateway is not built; run make gateway")
        self.host = host
        host.lab.agents.append(self)  # it must stop cleanly at the end
        self.start()

    def start(self, program=id):
        self.process = self.host.spawn(
            f"gateway-{len(self.host.lab.processes)}", [BUILD / program], agent.SANITIZER_ENV
        )
        self.process.wait_log("ready")

    def children(self):
        """The IDs of the processes that read streams. Their parent is the spawner."""
        return list(descendants(self.process.pid))[1:]

    def is_listening(self):
        return bool(self.host.run(["ss", "-Hltn", f"sport = {PORT}"]))

    def screen(self, node_id, **options):
        """Returns a running BrowserScreen."""
        screen = BrowserScreen(self.host, node_id, **options).start()
        self.process.wait_until("the gateway's port", self.is_listening)
        return screen


class BrowserScreen(agent.Agent):
    def __init__(self, host, node_id, driver=None, **options):
        super().__init__(
            host, node_id, "consumer", driver={"type": "igmp", "player": "browser", **(driver or {})}, **options
        )
        self.set_code(secrets.token_hex(8))

    def renew_link(self):
        self.set_code(secrets.token_hex(8))
        self.process.signal(signal.SIGHUP)

    def set_code(self, code):
        """Takes effect at the next start or reload."""
        self.code = code
        self.link = f"http://{self.host.address}:{PORT}/#{code}"
        self.stored_link = self.link.replace("#", "")  # as 0.10.0 has shown it
        self.config["driver"]["link_sha256"] = hashlib.sha256(code.encode()).hexdigest()
        self.write_config()
