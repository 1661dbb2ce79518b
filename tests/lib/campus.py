"""Several routed networks, with Debian's mosquitto and a relay for each network.

    campus = Campus(lab)                      # networks "centre", "hall-1" and "hall-2", and a running broker
    campus.start_relays()                     # campus["hall-1"].relay
    screen = case.decoder(lab, "tv", campus["hall-1"].host("tv"))
    campus["hall-1"].cut()

Network N is 10.N.0.0/24 on a bridge of its own. `campus.router` has 10.N.0.1 on its interface netN, and routes
unicast only. The broker's configuration is the one in the manual.
"""

import json
import signal
import socket

import agent
import case
import manual
import peer
from lab import LabError, command, wait_for

PAGE = "docs/install/several-networks.md"
TOPIC = "yoke/campus"
BROKER_NAME = "mqtt.example.org"
BROKER_PORT = 8883
ROUTED_MEDIA = {**case.MEDIA, "ttl": 8}  # screens in other networks accept such a source
MOSQUITTO = "/usr/sbin/mosquitto"


def password_of(user):
    return f"password of {user}"


def memory_kib(process, field="VmHWM"):
    with open(f"/proc/{process.pid}/status", encoding="ascii") as status:
        return next(int(line.split()[1]) for line in status if line.startswith(f"{field}:"))


def make_certificate(folder, stem, name=BROKER_NAME):
    """A self-signed certificate, as the manual makes it; returns its path."""
    line = next(block for block in manual.blocks(PAGE) if "openssl req" in block).split("\nchown")[0]
    command(["sh", "-ec", line.replace("/etc/mosquitto/certs/yoke", str(folder / stem)).replace(BROKER_NAME, name)])
    return folder / f"{stem}.crt"


class Network:
    """One VLAN behind the router."""

    def __init__(self, campus, name, number):
        self.campus, self.name, self.number = campus, name, number
        self.bridge, self.interface, self.gateway = f"br{number}", f"net{number}", f"10.{number}.0.1"
        self.hosts = []
        self.relay = None
        router, leg = campus.router, f"uplink{number}"
        command(["ip", "link", "add", self.bridge, "up", "type", "bridge", "mcast_snooping", "0"])
        command(
            [
                "ip",
                "link",
                "add",
                leg,
                "up",
                "master",
                self.bridge,
                "type",
                "veth",
                "peer",
                "name",
                self.interface,
                "netns",
                str(router.keeper.pid),
            ]
        )
        router.run(
            ["sh", "-ec", f"ip addr add {self.gateway}/24 dev {self.interface}; ip link set {self.interface} up"]
        )
        campus.lab.on_close(lambda: command(["ip", "link", "del", leg]) + command(["ip", "link", "del", self.bridge]))

    def host(self, name):
        """A new host in this network, which resolves the broker's name."""
        host = self.campus.lab.host(name, plugged=False)
        self.hosts.append(host)
        host.address = f"10.{self.number}.0.{len(self.hosts) + 10}"
        command(
            [
                "ip",
                "link",
                "add",
                host.leg,
                "up",
                "master",
                self.bridge,
                "type",
                "veth",
                "peer",
                "name",
                "eth0",
                "netns",
                str(host.keeper.pid),
            ]
        )
        host.run(
            [
                "sh",
                "-ec",
                f"ip addr add {host.address}/24 dev eth0; ip link set eth0 up; ip route add 224.0.0.0/4 dev eth0; "
                f"ip route add default via {self.gateway}; mount --bind {self.campus.hosts_file} /etc/hosts; "
                f"mount --bind {self.campus.resolver_file} /etc/resolv.conf",
            ]
        )
        wait_for(f"{name}: carrier", host.has_carrier)
        return host

    def peer(self, node_id, role=None, key=agent.KEY):
        """A Python node, or a listener, on a new host."""
        host = self.host(node_id)
        made = peer.Peer(node_id, key, host.address, role=role, host=host).start()
        self.campus.lab.on_close(made.close)
        return made

    def cut(self):
        """The router silently discards everything from and to this network."""
        table = f"ip cut{self.number}"
        self.campus.router.run(
            [
                "nft",
                f"add table {table}; add chain {table} f {{ type filter hook forward priority 0; }}; "
                f"add rule {table} f iifname {self.interface} drop; "
                f"add rule {table} f oifname {self.interface} drop",
            ]
        )

    def mend(self):
        self.campus.router.run(["nft", f"delete table ip cut{self.number}"])


class Broker:
    """mosquitto, in a network of its own."""

    def __init__(self, campus, network):
        self.network = network
        self.host = network.host("broker")
        self.dir = campus.lab.agent_dir / "mosquitto"
        (self.dir / "certs").mkdir(parents=True)
        self.ca_file = make_certificate(self.dir / "certs", "yoke")
        settings, acl = (
            block.replace("/etc/mosquitto", str(self.dir)) for block in manual.blocks(PAGE, "Set up the broker", "ini")
        )
        self.config_file, self.acl_file = self.dir / "mosquitto.conf", self.dir / "yoke.acl"
        self.config_file.write_text(f"user root\n{settings}")  # the lab's files are root's
        self.acl_file.write_text(acl)
        (self.dir / "yoke.passwd").touch(0o600)
        self.lives = 0

    def add_account(self, user):
        """Takes effect at the next start."""
        command(["mosquitto_passwd", "-b", self.dir / "yoke.passwd", user, password_of(user)])

    def start(self):
        self.lives += 1
        self.process = self.host.spawn(f"mosquitto.{self.lives}", [MOSQUITTO, "-c", self.config_file])
        self.process.wait_log(" running")
        return self

    def restart(self):
        self.process.end()
        return self.start()

    def client(self, program, user):
        """The command line of mosquitto_pub or mosquitto_sub, for the broker's host."""
        return [
            program,
            "-V",
            "5",
            "-h",
            BROKER_NAME,
            "-p",
            BROKER_PORT,
            "--cafile",
            self.ca_file,
            "-u",
            user,
            "-P",
            password_of(user),
        ]

    def publish(self, network, payload, *options):
        """Publishes bytes or a file with that network's account."""
        if isinstance(payload, bytes):
            (self.dir / "message").write_bytes(payload)
            payload = self.dir / "message"
        self.host.run(
            [*self.client("mosquitto_pub", network), "-t", f"{TOPIC}/{network}", "-q", "1", "-f", payload, *options]
        )

    def subscribe(self, user):
        """A process that logs the topic and text of each message."""
        process = self.host.spawn(
            f"subscriber-{user}", ["stdbuf", "-oL", *self.client("mosquitto_sub", user), "-t", f"{TOPIC}/+", "-v", "-d"]
        )
        process.wait_log("received SUBACK")
        return process


class Relay:
    """`yoke relay` on a host of its own. `broker` and `more` replace members of its configuration."""

    def __init__(self, network, name=None, *, hear=None, key=agent.KEY, broker=None, **more):
        lab = network.campus.lab
        self.name = name or network.name
        self.id = f"relay-{self.name}-{len(lab.hosts)}"
        self.host = network.host(self.id)
        self.dir = lab.agent_dir / self.id
        self.dir.mkdir()
        self.config_file = self.dir / "relay.json"
        self.password_file = agent.key_file(self.dir, f"{password_of(self.name)}\n".encode(), "relay.password")
        self.config = {
            "name": self.name,
            "psk_file": str(agent.key_file(self.dir, key + b"\n")),
            **({"hear": hear} if hear else {}),
            "broker": {
                "host": BROKER_NAME,
                "ca_file": str(network.campus.broker.ca_file),
                "topic": TOPIC,
                "password_file": self.password_file.name,
                **(broker or {}),
            },
            **more,
        }
        self.lives = 0
        self._status = ""
        self._manager = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK)
        self._manager.bind(str(self.dir / "notify"))
        lab.on_close(self._manager.close)
        self.write_config()

    def write_config(self):
        self.config_file.write_text(json.dumps(self.config, indent=1))

    def start(self, wait=True, env=None):
        if self.lives == 0:
            self.host.lab.agents.append(self)  # it has to stop in an orderly way
        self.lives += 1
        self.process = self.host.spawn(
            f"{self.id}.{self.lives}",
            [agent.YOKE, "relay", "--config", self.config_file],
            {**agent.SANITIZER_ENV, **(env or {}), "NOTIFY_SOCKET": str(self.dir / "notify")},
        )
        return self.wait_connected() if wait else self

    def connections(self):
        if not self.process.running():
            raise LabError(f"{self.id} has ended: {self.process.log()}")
        return self.process.log().count("connected to broker")

    def wait_connected(self, count=1):
        wait_for(f"{self.id} is connected", lambda: self.connections() >= count, explain=self.process.log)
        return self

    def status(self):
        """The line that `systemctl status` would show."""
        try:
            while True:
                message = self._manager.recv(4096).decode()
                self._status = message.removeprefix("STATUS=") if message.startswith("STATUS=") else self._status
        except BlockingIOError:
            return self._status

    def wait_status(self, text):
        wait_for(f'"{text}" in the status of {self.id}', lambda: text in self.status(), explain=self.status)

    def wait_problem(self, text):
        """It is named both in the log and in the status."""
        self.wait_status(text)
        self.process.wait_log(text)

    def reload(self):
        before = self.process.log().count("reload")
        self.write_config()
        self.process.signal(signal.SIGHUP)
        wait_for(f"{self.id} has reloaded", lambda: self.process.log().count("reload") > before)

    def check(self):
        return agent.yoke(self.host, "relay", "--check", "--config", self.config_file)


class RoutedNetworks:
    """The router and its networks, without a broker."""

    def __init__(self, lab, names):
        case.need_sysctl()
        self.lab = lab
        self.router = lab.host("router", plugged=False)
        self.router.run(["sysctl", "-qw", "net.ipv4.ip_forward=1"])
        self.hosts_file, self.resolver_file = lab.agent_dir / "hosts", lab.agent_dir / "resolv.conf"
        self.hosts_file.write_text(f"127.0.0.1 localhost\n10.99.0.11 {BROKER_NAME}\n")
        self.resolver_file.write_text("nameserver 127.0.0.1\n")
        self.networks = {name: Network(self, name, number) for number, name in enumerate(names, 1)}

    def __getitem__(self, name):
        return self.networks[name]


class Campus(RoutedNetworks):
    def __init__(self, lab, names=("centre", "hall-1", "hall-2")):
        for program in (MOSQUITTO, "mosquitto_passwd", "mosquitto_pub", "openssl", "nft"):
            case.need_program(program)
        super().__init__(lab, names)
        self.broker = Broker(self, Network(self, "servers", 99))
        for name in names:
            self.broker.add_account(name)
        self.broker.start()

    def start_relays(self, star=False):
        """With `star`, all networks but the first hear only the first."""
        centre = next(iter(self.networks))
        for name, network in self.networks.items():
            network.relay = Relay(network, hear=[centre] if star and name != centre else None).start(wait=False)
        return [network.relay.wait_connected() for network in self.networks.values()]
