"""Boxes follow their certificate's dates, their cable and their address."""

import contextlib
import http.client
import json
import os
import shutil
import socket
import ssl
import subprocess
import time

import agent
from api import PORT, Client
from box_host import FAKE_ENCODER, BoxHost
from boxes import set_mac, start_site
from case import Failure, equal, exits, true
from clock import Clock
from fake_player import Player
from fake_systemd import CONTROL_UNIT
from lab import DEADLINE_S, command, wait_for

DAY = 86400
PASSWORD = "correct horse battery"
NAME = socket.gethostname().split(".")[0].lower() + ".local"


class Site:
    """A first box, and its owner's laptop."""

    def __init__(self, lab, time_s=None):
        self.lab, self.laptop = lab, lab.host("laptop")
        self.first = BoxHost(lab, "office", encoder=FAKE_ENCODER).boot()
        self.folder = self.first.etc.parent / "yoke-control"
        link = start_site(self.laptop, self.first, self.first.code, time_s)[1]["link"]
        self.owner(token=link.split("#token=")[1]).call("PUT", "/accounts/admin", {"password": PASSWORD})
        self.adopt(self.first)

    def adopt(self, box):
        exits(
            self.first.yoke("adopt", box.code, "--name", box.host.name, "--address", box.host.address),
            0,
            "the adoption",
        )
        return box

    def owner(self, **proof):
        """Continues past any warning."""

        def sign_in():
            with contextlib.suppress(OSError, http.client.HTTPException):
                client = Client(self.laptop, address=self.first.host.address, tls=ssl._create_unverified_context())
                try:
                    return client.sign_in(**(proof or {"name": "admin", "password": PASSWORD}))
                except Failure as refusal:
                    if "the control server is shutting down" not in str(refusal):
                        raise

        return wait_for("the owner signs in", sign_in)

    def authority(self):
        return (self.folder / "authority.crt").read_text()

    def served(self):
        """Returns the certificate, or None while the server does not listen."""
        try:
            with Client(
                self.laptop, address=self.first.host.address, tls=ssl._create_unverified_context()
            ).connect() as link:
                return ssl.DER_cert_to_PEM_cert(link.getpeercert(True))
        except OSError:
            return None

    def accepts(self, authority, host=None, ahead_s=0):
        """Would a tablet with this authority accept what is served, under this name or else the address?"""
        served = self.served()
        if served is None:
            return False
        (self.lab.dir / "tablet.crt").write_text(authority)
        return (
            subprocess.run(
                [
                    "openssl",
                    "verify",
                    "-purpose",
                    "sslserver",
                    "-CAfile",
                    self.lab.dir / "tablet.crt",
                    "-attime",
                    str(int(time.time() + ahead_s)),
                    *(("-verify_hostname", host) if host else ("-verify_ip", self.first.host.address)),
                ],
                input=served,
                text=True,
                capture_output=True,
                check=False,
            ).returncode
            == 0
        )

    def wait_accepted(self, what, *tablet, **options):
        wait_for(what, lambda: self.accepts(*tablet, **options), 2 * DEADLINE_S, self.first.service.log)

    def words(self):
        return (self.first.host.root / "run/yoke-box/web-ui").read_text()

    def move(self, address):
        """Returns once root has followed."""
        self.first.host.change_address(address)
        self.laptop.change_address(address.rsplit(".", 1)[0] + ".250")
        wait_for(f"the TV has {address}", lambda: f"//{address}:" in self.words())

    def redirect(self, host):
        return self.laptop.run(
            [
                "curl",
                "-s",
                "--noproxy",
                "*",
                "-o",
                "/dev/null",
                "-w",
                "%{redirect_url}",
                "--connect-to",
                f"::{self.first.host.address}:",
                f"http://{host}/",
            ]
        )

    def install(self, issuer, constraints, names, days=800):
        """Replaces authority and certificate with ones that openssl makes, while the box is off."""

        def make(stem, subject, days, extensions, *signer):
            command(
                [
                    "openssl",
                    "req",
                    "-config",
                    "/dev/null",
                    "-x509",
                    "-newkey",
                    "ec",
                    "-pkeyopt",
                    "ec_paramgen_curve:P-256",
                    "-noenc",
                    "-subj",
                    f"/CN={subject}",
                    "-days",
                    str(days),
                    "-keyout",
                    f"{stem}.key",
                    "-out",
                    f"{stem}.crt",
                    *signer,
                    *(word for one in extensions for word in ("-addext", one)),
                ],
                cwd=self.folder,
            )

        self.first.cut_power()
        make(
            "authority",
            issuer,
            3653,
            [
                "basicConstraints=critical,CA:TRUE,pathlen:0",
                "keyUsage=critical,keyCertSign",
                "extendedKeyUsage=serverAuth",
                f"nameConstraints=critical,{constraints}",
            ],
        )
        make(
            "page",
            "yoke control page 00000002",
            days,
            [
                "basicConstraints=critical,CA:FALSE",
                "keyUsage=critical,digitalSignature",
                "extendedKeyUsage=serverAuth",
                f"subjectAltName={names}",
            ],
            "-CA",
            "authority.crt",
            "-CAkey",
            "authority.key",
        )

    def update_from_0_3_0(self, days=800):
        """Returns the authority, which has the name and extensions that 0.3.0 gave it."""
        address = self.first.host.address
        self.install(
            "yoke control authority 00000001",
            f"permitted;DNS:invalid,permitted;IP:{address}/255.255.255.255",
            f"IP:{address}",
            days,
        )
        (self.folder / "first-box").unlink()
        authority = self.authority()
        self.first.boot()
        return authority

    def hosts(self):
        surface = next(one for one in self.owner().call("GET", "/state")["surfaces"] if one["name"] == "http")
        return {one["host"]: one["certified"] for one in surface["hosts"]}

    def wait_heard_at(self, box, address):
        owner = self.owner()

        def is_heard():
            with contextlib.suppress(OSError, http.client.HTTPException):  # the server may be restarting
                return any(
                    one["id"] == box.id and one["address"] == address
                    for one in owner.call("GET", "/state")["boxes"]["adopted"]
                )

        wait_for(f"{box.host.name} is heard at {address}", is_heard, 2 * DEADLINE_S, box.service.log)


def shared_clock(lab, wall_s=0):
    clock = Clock(lab, "site", wall_s)
    agent.SANITIZER_ENV.update(
        clock.env, LD_PRELOAD=shutil.copy(clock.env["LD_PRELOAD"], lab.agent_dir)
    )  # a box hides the build folder
    return clock


def step(clock, wall_s):
    """The FIFO wakes one reader at a time."""
    for _ in range(50):
        fifo = clock.set(wall_s)
        os.write(fifo, b"\1" * 8 * 64)
        time.sleep(0.02)
        os.close(fifo)


# ---- certificate, name and address


def test_a_tablet_that_trusted_0_3_0_keeps_working(lab):
    site = Site(lab)
    address = site.first.host.address
    old = site.update_from_0_3_0(days=20)
    site.wait_accepted("the renewal", old, ahead_s=700 * DAY)
    renewed = site.served()
    exits(site.first.yoke("control", "--make-certificate"), 0, "what 0.3.0's warning asked for")
    wait_for("the server has reloaded, which ends its connections", lambda: site.served() not in (None, renewed))
    equal((site.authority(), site.hosts()), (old, {NAME: False, address: True}), "authority and hosts after the update")
    equal(
        (site.redirect(NAME), site.words()),
        (f"https://{address}:{PORT}/", f"Web UI: https://{address}:{PORT}"),
        "a name without a certificate",
    )

    site.move("169.254.1.1")
    site.owner()
    equal(site.authority(), old, "the authority while the router is dead")

    site.move("192.168.8.20")
    new = site.authority()
    site.wait_accepted("a new authority for a new router", new)
    true(site.accepts(new, NAME), "it has the name")
    site.move(address)
    site.wait_accepted("the old router returns", old)
    site.move("192.168.8.21")
    site.wait_accepted("and leaves again", new, NAME)
    site.move(address)
    site.wait_accepted("and returns again", old)

    owner = site.owner()
    # Listeners keep an address for YK_SOURCE_HOLD, so that a host that repeats frames cannot take it over.
    wait_for(
        "the server has the box's last address",
        lambda: "error" not in owner.call("GET", f"/boxes/{site.first.id}", status=None),
    )
    owner.call("POST", f"/boxes/{site.first.id}/authority")
    site.wait_accepted("the admin's new authority", site.authority(), NAME)
    equal(
        (
            site.accepts(site.authority()),
            site.accepts(old),
            sorted(path.name for path in site.folder.glob("authority*") if ".former" not in path.name),
        ),
        (True, False, ["authority.crt", "authority.key"]),
        "what is left of the earlier ones",
    )
    equal(
        sorted(path.read_text() for path in site.folder.glob("authority.crt.former*")),
        sorted((old, new)),
        "one copy of each, however often the router changed",
    )


def test_the_name_survives_a_new_router(lab):
    site = Site(lab)
    first, authority, address = site.first, site.authority(), site.first.host.address
    bar = site.adopt(BoxHost(lab, "bar").boot())
    facts = [site.owner().call("GET", f"/boxes/{box.id}") for box in (first, bar)]
    equal(
        [(one["host_name"], one["mac"], one["runs_control"]) for one in facts],
        [(NAME, first.state()["mac"], True), (NAME, bar.state()["mac"], False)],
        "the panels",
    )
    true(
        "has not started the site" in site.owner().call("POST", f"/boxes/{bar.id}/authority", status=409)["text"],
        "an ordinary box has no authority",
    )
    starts = first.systemd.unit(CONTROL_UNIT).starts

    for moved in ("169.254.1.1", "192.168.8.20", address, "192.168.8.20"):
        site.move(moved)
        equal(
            (site.accepts(authority, NAME), site.accepts(authority)),
            (True, moved == address),
            f"name and address at {moved}",
        )
    equal(
        (site.authority(), first.systemd.unit(CONTROL_UNIT).starts),
        (authority, starts),
        "the authority, and the server's starts",
    )
    wait_for("the page knows", lambda: site.hosts() == {NAME: True, "192.168.8.20": False})
    true(first.yoke("control", "--link").out.startswith(f"https://192.168.8.20:{PORT}/#"), "links have the new address")
    site.owner().call("GET", "/state", Host=f"{NAME}:{PORT}", Origin=None)
    site.owner().call("GET", "/state", status=421, Host=f"other.local:{PORT}", Origin=None)
    first.host.run(["ip", "address", "add", "192.168.8.99/24", "dev", "eth0"])
    equal(
        [site.redirect(host) for host in (NAME, "192.168.8.99", "other.local")],
        [f"https://{host}:{PORT}/" for host in (NAME, "192.168.8.99", "192.168.8.20")],
        "where port 80 leads",
    )

    first.systemd.unit(f"yoke-screen@{first.id}.service").stop()
    player = Player(type("Screen", (), {"host": first.host, "id": first.id}))
    with player.listener.accept()[0] as link:
        link.settimeout(DEADLINE_S)
        text = wait_for("a text for the TV", lambda: json.loads(link.recv(4096)).get("text"))
    equal(text, f"office\nNo source\n\nWeb UI: https://192.168.8.20:{PORT} or https://{NAME}:{PORT}", "the TV")

    site.wait_heard_at(first, "192.168.8.20")
    site.owner().call("POST", f"/boxes/{first.id}/authority")
    site.wait_accepted("the new authority", site.authority())


def test_a_wrong_clock_costs_no_tablet_its_authority(lab):
    clock = shared_clock(lab, 400 * DAY)
    site = Site(lab, int(time.time()) + 400 * DAY)
    early = site.authority()
    true(not site.accepts(early), "a certificate from next year")
    step(clock, 0)
    wait_for("a certificate for today", lambda: site.accepts(site.authority()), 4 * DEADLINE_S, site.first.service.log)
    true(site.accepts(early, ahead_s=500 * DAY), "the authority has kept its key")

    today = site.authority()
    step(clock, 20 * 365 * DAY)
    wait_for(
        "a renewal in twenty years",
        lambda: site.accepts(site.authority(), ahead_s=20 * 365 * DAY),
        4 * DEADLINE_S,
        site.first.service.log,
    )
    step(clock, 0)
    wait_for("today's tablets work again", lambda: site.accepts(today), 4 * DEADLINE_S, site.first.service.log)


def test_a_box_that_never_restarts_renews_its_certificate(lab):
    clock = shared_clock(lab)
    site = Site(lab)
    authority = site.authority()
    site.owner()  # by now, the refresh of the adoption has ended
    clock.leap(745 * DAY)
    wait_for(
        "the daily renewal", lambda: site.accepts(authority, NAME, 900 * DAY), 4 * DEADLINE_S, site.first.service.log
    )


def test_a_damaged_certificate_is_renewed_and_an_admins_own_is_kept(lab):
    site = Site(lab)
    authority = site.authority()
    for damage in (lambda: (site.folder / "page.crt").write_text("-----BEGIN"), (site.folder / "page.key").unlink):
        site.first.cut_power()
        damage()
        site.first.boot()
        site.wait_accepted("the repair", authority)
    equal((site.folder / "page.crt.damaged").read_text(), "-----BEGIN", "the damaged file")

    site.install("Venue", "permitted;DNS:venue.example", "DNS:venue.example", days=10)
    files = {path: path.read_bytes() for path in site.folder.iterdir()}
    site.first.boot()
    site.move("10.77.0.99")
    site.wait_heard_at(site.first, "10.77.0.99")
    true(
        "nothing was changed" in site.owner().call("POST", f"/boxes/{site.first.id}/authority", status=409)["text"],
        "the button",
    )
    equal({path: path.read_bytes() for path in site.folder.iterdir()}, files, "the admin's files")


def test_the_warning_of_a_box_names_no_command(lab):
    site = Site(lab)
    site.install("yoke control authority 00000001", f"permitted;DNS:{NAME}", f"DNS:{NAME}", days=20)
    site.first.systemd.unit(CONTROL_UNIT).start()  # without the box service, which would renew it
    text = wait_for(
        "the warning",
        lambda: next(
            (note["text"] for note in site.owner().call("GET", "/state")["notes"] if note["what"] == "certificate"),
            None,
        ),
    )
    true(
        "expires on" in text
        and text.endswith("correct the site's time, or else restart that box")
        and "yoke control" not in text,
        text,
    )


# ---- the cable


class Ports:
    """Gives a box three Ethernet ports."""

    def __init__(self, box):
        self.box, self.legs = box, {"eth0": box.host.leg}
        for name in ("eth1", "eth2"):
            self.legs[name] = box.host.leg + name
            command(
                [
                    "ip",
                    "link",
                    "add",
                    self.legs[name],
                    "type",
                    "veth",
                    "peer",
                    "name",
                    name,
                    "netns",
                    str(box.host.keeper.pid),
                ]
            )
            box.host.run(["ip", "link", "set", name, "up"])

    def pull(self, name):
        command(["ip", "link", "set", self.legs[name], "down"])
        self.box.host.run(["ip", "address", "flush", "dev", name])

    def plug(self, name, address=None):
        """Without an address, the cable leads to another network."""
        command(["ip", "link", "set", self.legs[name], *(("master", "br0") if address else ("nomaster",)), "up"])
        if address:
            self.box.host.change_address(address, name)

    def used(self):
        return json.loads((self.box.etc / "site.json").read_text())["network"]["interface"]

    def refresh(self):
        """As the box service asks for it."""
        wait_for(
            "the kernel has the links",
            lambda: all(
                ("LOWER_UP" in line) == ("state UP" in line)
                for line in self.box.host.run(["ip", "-o", "link"]).splitlines()[1:]
            ),
        )
        reply = self.box.host.call(
            ["sh", "-c", """echo '{"request": "refresh"}' | yoke box --admin"""], self.box.env
        ).stdout
        equal(json.loads(reply.splitlines()[0]).get("error"), None, "the refresh")
        return self.used()


def test_the_cable_moves_while_the_boxes_run(lab):
    site = Site(lab)
    authority = site.authority()
    for box, number in ((site.adopt(BoxHost(lab, "bar").boot()), 50), (site.first, 60)):
        ports, identity = Ports(box), (box.id, box.state()["mac"])
        for offset, (old, new) in enumerate((("eth0", "eth1"), ("eth1", "eth2"), ("eth2", "eth0"), ("eth0", "eth1"))):
            ports.pull(old)
            ports.plug(new, f"10.77.0.{number + offset}")
            site.wait_heard_at(box, box.host.address)
            equal(ports.used(), new, "the site's interface")
        box.cut_power()
        box.boot()
        equal((ports.refresh(), box.id, box.state()["mac"]), ("eth1", *identity), "port and identity after a restart")
        site.wait_heard_at(box, box.host.address)
        true(
            site.owner().call("GET", f"/boxes/{box.id}")["mac"] in box.host.run(["ip", "link", "show", "eth1"]),
            "the panel has the MAC address in use",
        )
    true(site.accepts(authority, NAME) and "//10.77.0.63:" in site.words(), site.words())


def test_a_second_network_and_an_admins_choice_do_not_keep_a_box_from_its_site(lab):
    site = Site(lab)
    box = site.adopt(BoxHost(lab, "bar").boot())
    ports = Ports(box)
    ports.plug("eth1")
    ports.plug("eth2")
    equal(ports.refresh(), "eth0", "with three links")
    ports.pull("eth0")
    equal(ports.refresh(), "eth0", "with two other links")
    ports.pull("eth2")
    equal(ports.refresh(), "eth1", "with one other link")
    ports.plug("eth0", "10.77.0.50")
    site.wait_heard_at(box, "10.77.0.50")

    box.box.write("site.json", (box.etc / "site.json").read_bytes().replace(b'"eth0"', b'"eth2"'))
    equal(ports.refresh(), "eth2", "an administrator's interface")
    ports.pull("eth0")
    equal(ports.refresh(), "eth2", "an administrator's interface without a link")


def test_a_first_box_continues_in_a_pc_whose_cable_is_in_another_port(lab):
    site = Site(lab)
    first, authority = site.first, site.authority()
    first.cut_power()
    set_mac(first, "52:54:00:00:00:99")
    ports = Ports(first)
    ports.pull("eth0")
    ports.plug("eth1", "10.77.0.50")
    first.boot()
    equal(
        (start_site(site.laptop, first, first.code)[1], ports.used()),
        ({"link": f"https://10.77.0.50:{PORT}/"}, "eth1"),
        "link and interface",
    )
    true(site.accepts(authority, NAME), "tablets that use the name")


def test_a_box_that_vanishes_during_a_request_holds_up_no_other(lab):
    site = Site(lab)
    box, owner = site.adopt(BoxHost(lab, "bar", encoder=FAKE_ENCODER).boot()), site.owner()
    box.systemd.before_command = lambda _: box.host.unplug() or "no power"
    error = owner.call(
        "POST", f"/boxes/{box.id}/nodes", {"type": "test", "name": "Bars"}, None
    )  # the client gives up before a reply's limit
    equal(error["reason"], "interrupted", "the reason")
    box.systemd.before_command = lambda _: None
    box.host.plug()
    wait_for(
        "the next request",
        lambda: owner.call("POST", f"/boxes/{box.id}/nodes", {"type": "test", "name": "Bars"}, None).get("node"),
    )
