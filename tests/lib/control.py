"""yoke control on a host of the lab, and its API."""

import http.client
import json
import pathlib
import socket
import tempfile
import urllib.parse

import agent
import case
import contract
from lab import DEADLINE_S, wait_for

SOCKET = "run/yoke-control/api.sock"


class Control:
    """Not started. Its database is alone in `folder`."""

    def __init__(self, host, **more):
        self.host = host
        self.id = f"control-{host.name}"
        self.folder = pathlib.Path(tempfile.mkdtemp(dir=host.lab.agent_dir))
        self.database = self.folder / "control.db"
        self.config_file = host.lab.agent_dir / f"{self.id}.json"
        self.config_file.write_text(json.dumps({"network": {"interface": "eth0"}, "database": str(self.database),
                                                "psk_file": str(agent.key_file(host.lab.agent_dir)), **more}))
        self.socket = SOCKET  # on its host
        self.process = None
        self.lives = 0
        host.lab.agents.append(self)  # so that it is seen to stop in an orderly way

    def start(self, env=None, listener=None, through=()):
        """`listener`: the descriptor of a socket for the page, which is handed in as systemd does."""
        through = ["sh", "-c", 'LISTEN_FDS=1 LISTEN_PID=$$ exec "$@" 3<&0 </dev/null', "sh"] if listener else through
        self.lives += 1
        self.process = self.host.spawn(f"{self.id}.{self.lives}", [*through, agent.YOKE, "control", "--config", self.config_file],
                                       {**agent.SANITIZER_ENV, **(env or {})}, listener)
        self.process.wait_log("has started: key")
        return self

    def send(self, method, path, body=None):
        """Gives the connection, on which the answer will come."""
        connection = http.client.HTTPConnection("localhost")
        connection.sock = socket.socket(socket.AF_UNIX)
        connection.sock.connect(str(self.host.root / self.socket))
        connection.sock.settimeout(2 * DEADLINE_S)
        connection.request(method, f"/api/v1{path}", body if body is None or isinstance(body, bytes) else json.dumps(body))
        return connection

    def call(self, method, path, body=None, status=200):
        """As root. `status` None: any."""
        response = self.send(method, path, body).getresponse()
        answer = json.loads(response.read())
        case.true(status in (None, response.status), f"{method} {path}: {response.status} {answer}")
        if contract.is_enforced:
            contract.check_response(method, path, response.status, answer)
        return answer

    def switch(self, screens, source, **more):
        """screen -> outcome. A busy machine gets more time than usual."""
        return outcomes(self.call("POST", "/switch", {"screens": screens, "source": source, "partial": True, "timeout_ms": 60000, **more}))

    def _devices_now(self):
        state = self.call("GET", "/state")
        return {device["id"]: device for device in state["screens"] + state["sources"]}

    def devices(self):
        """With their final verdicts: waits while a restarted server is still discovering one of them.

        start() does not wait for that, because it takes 2.6 s if a known device is offline. A server that knows no
        device delays every call until then."""
        def discovered():
            devices = self._devices_now()
            return not any(device.get("discovering") for device in devices.values()) and [devices]
        return wait_for(f"{self.id} has finished discovery", discovered)[0]

    def wait_heard(self, *ids, heard=True):
        def is_so():
            devices = self._devices_now()
            return all(one in devices and not devices[one].get("discovering") and (devices[one]["look"] != "unreached") == heard
                       for one in ids)
        wait_for(f"{self.id}: heard is {heard} of {ids[:5]}", is_so)

    def offer(self, *sources):
        """Lets accounts that are limited to rooms use these sources, in all rooms."""
        for source in sources:
            self.call("PUT", f"/sources/{source}", {"everywhere": True})

    def link(self, account, role, rooms=None):
        """Makes the account, and gives an address that signs it in."""
        return self.call("PUT", f"/accounts/{urllib.parse.quote(account)}", {"role": role, "rooms": rooms, "token": True})["link"]

    def yoke(self, *words):
        return agent.yoke(self.host, *words)


def outcomes(answer):
    """Of an answer, or of a row of the log."""
    return {line["screen"]: line["outcome"] for line in answer.get("results", answer.get("lines"))}


def many_screens(host, count, env=None):
    """Real agents tv-1 ... on one host, started."""
    made = [agent.Agent(host, f"tv-{number + 1}", "consumer", more={"log_level": "error"}) for number in range(count)]
    for one in made:
        one.state_file.write_bytes(agent.state_text())
        one.state_file.chmod(0o600)
    return [one.start(wait=False, env=env) for one in made]
