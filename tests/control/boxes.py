"""The box service alone, with `openssl s_client` as its peer. adoption.py tests it with the control server."""

import fcntl
import hashlib
import http.client
import json
import os
import re
import socket
import ssl
import subprocess
import time

import agent
from api import Client
from box_host import FAKE_ENCODER, NOTICE_UNIT, PORT, BoxHost
from case import early, equal, exits, refused, true
from fake_systemd import CONTROL_UNIT
from installer import Installer
from lab import DEADLINE_S, wait_for

BOX_KEY = "5a" * 32
CODE = "7KQ2-M9XD-4TFB"


class Site:
    """What the control server does, by the reference's description."""

    def __init__(self, lab, name="server", key=agent.KEY):
        self.server = Installer(lab, name)
        self.server.box.write("site.psk", key, 0o600)
        self.token = self.server.succeed("invite").out.strip()

    def send(self, box, line, code=None, key=BOX_KEY):
        """The reply; None if the handshake fails."""
        salt = os.urandom(16)
        identity, psk = "key", key
        if code is not None:
            identity = f"code:{salt.hex()}"
            psk = hashlib.scrypt(
                code.replace("-", "").encode(), salt=salt, n=2**15, r=8, p=1, maxmem=2**26, dklen=32
            ).hex()
        argv = [
            "openssl",
            "s_client",
            "-quiet",
            "-connect",
            f"{box.host.address}:{PORT}",
            "-psk",
            psk,
            "-psk_identity",
            identity,
        ]
        text = line if isinstance(line, str) else json.dumps(line)
        done = subprocess.run(
            self.server.host.inside(argv),
            input=text + "\n",
            capture_output=True,
            text=True,
            check=False,
            timeout=2 * DEADLINE_S,
        )
        return json.loads(done.stdout) if done.stdout else None

    def offer(self, box, /, **changes):
        request = {
            "request": "adopt",
            "box": box.id,
            "token": self.token,
            "name": "Bar",
            "key": BOX_KEY,
            "time": int(time.time()),
        }
        return self.send(box, {**request, **changes}, box.code)

    def confirm(self, box):
        return self.send(box, {"request": "confirm", "box": box.id})

    def adopt(self, box, **changes):
        equal((self.offer(box, **changes), self.confirm(box)), ({}, {}), "the replies")


def start_site(laptop, box, code, time_s=None):
    """Posts the setup page's form. Returns the status, the reply and the certificate."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    with laptop.entered():
        connection = http.client.HTTPSConnection(box.host.address, timeout=2 * DEADLINE_S, context=context)
        connection.connect()
    certificate = connection.sock.getpeercert(binary_form=True)
    connection.request("POST", "/start", json.dumps({"code": code, "time": time_s or int(time.time())}))
    response = connection.getresponse()
    return response.status, json.loads(response.read()), certificate


def set_mac(box, mac):
    box.host.run(["ip", "link", "set", "eth0", "address", mac])
    for host in box.host.lab.hosts:
        host.run(["ip", "neighbour", "flush", "all"])


def test_adoption_sets_the_clock_and_replaces_the_code_with_a_key(lab):
    site = Site(lab)
    box = BoxHost(lab, settings=f"# mine\r\ncode = {CODE.lower()}\r\ndns = 10.0.9.1\r\n".encode("utf-16")).boot()
    equal((box.code, box.shows_notice()), (CODE, True), "the TV")
    true(f"    {CODE}\n" in exits(box.yoke("box"), 0, "yoke box").out, "yoke box prints the code")
    equal(site.send(box, {"request": "hello"}, CODE)["box"], box.id, "hello")

    later = int(time.time()) + 256 * 86400
    site.adopt(box, time=later, name='-Bar $(true) "1"')
    equal(box.clock_commands()[1:], [f"date -s @{later}", "hwclock --systohc"], "the clock")
    true(f"server {site.server.host.address} " in box.chrony_file.read_text(), "the time source")
    node = json.loads((box.etc / f"{box.id}.json").read_text())
    equal((node["node"]["name"], node["driver"]["audio_output"]), ('-Bar $(true) "1"', "hdmi"), "the screen")
    equal(json.loads((box.etc / "site.json").read_text())["network"]["interface"], "eth0", "the site's interface")
    equal(box.settings_file.read_bytes().decode("utf-16"), f"# mine\r\n{'#' * 21}\r\ndns = 10.0.9.1\r\n", "yoke.txt")
    wait_for("the setup page is closed", lambda: not box.listens(443) and not box.listens(80))
    equal((box.shows_notice(), site.send(box, {"request": "hello"}, CODE)), (False, None), "the code after its use")
    equal(
        site.send(box, {"request": "describe"}, key=agent.KEY.ljust(32)[:32].hex()), None, "the site key as the box key"
    )
    for verb in ("add", "change", "remove", "import"):
        equal(
            site.send(box, {"request": verb, "arguments": {"command": "true"}})["field"],
            "command",
            f"the error of {verb}",
        )
    lock = os.open(box.state_file.parent, os.O_RDONLY)
    fcntl.flock(lock, fcntl.LOCK_EX)
    for verb in ("describe", "try", "log", "scan", "report"):
        equal(
            site.send(box, {"request": verb, "arguments": {"path": "/"}})["field"],
            "path",
            f"{verb} while the state is locked",
        )
    os.close(lock)

    box.cut_power()
    box.host.link_down()
    box.host.run(["ip", "link", "set", "eth0", "name", "enp2s0"])
    box.host.link_up("enp2s0")
    box.boot()
    equal(
        (box.shows_notice(), box.listens(443), site.confirm(box)),
        (False, False, {}),
        "after a power cut and a new card",
    )
    true(box.id in site.server.nodes(), "the site hears the screen")
    logs = "".join(path.read_text() for path in lab.dir.glob("*.log"))
    for secret in (site.token, agent.KEY.decode(), BOX_KEY, CODE, CODE.replace("-", "")):
        true(secret not in logs, f"{secret} is in a log")


def test_each_request_needs_its_own_secret_and_valid_arguments(lab):
    site, box = Site(lab), BoxHost(lab).boot()
    hello = {"request": "hello"}
    equal(
        (site.send(box, hello, CODE), site.send(box, hello), site.send(box, hello, key="00" * 32)),
        (None,) * 3,
        "wrong secrets",
    )
    for request, words in (
        ("[]", "not known"),
        ({"request": "run"}, "not known"),
        ({"request": "refresh"}, "not accepted"),
        ({"request": "start-site", "time": 1}, "not accepted"),
        ({"request": "repair"}, "not accepted"),
        ({"request": "confirm", "box": box.id, "proof": BOX_KEY}, "needs the box's key"),
    ):
        true(words in site.send(box, request, box.code)["error"], f"{request}: {words}")
    for changes, words in (
        ({"box": "box-00000000"}, "not box-00000000"),
        ({"name": "a\nb"}, '"name"'),
        ({"key": "5a"}, '"key"'),
        ({"time": "now"}, '"time"'),
        ({"token": "--help"}, '"token"'),
        ({"token": site.token[:-3]}, "missing"),
    ):
        true(words in site.offer(box, **changes)["error"], f"{changes}: {words}")
    wait_for("the TV shows the error", lambda: "Problem: " in box.notice())
    equal((list(box.etc.iterdir()), box.state()["stage"]), ([], "waiting"), "the box after bad requests")

    equal(site.offer(box), {}, "a valid request")
    again = {"request": "adopt", "box": box.id, "token": site.token, "name": "X", "key": BOX_KEY, "time": 1}
    true("needs the box's code" in site.send(box, again)["error"], "the key cannot adopt")
    for verb in ("describe", "files"):
        for code in (box.code, None):
            true(
                "needs an adopted box" in site.send(box, {"request": verb}, code)["error"],
                f"{verb} before the confirmation",
            )

    idle = []
    with lab.host("stuck").entered():
        idle += [socket.create_connection((box.host.address, PORT)) for _ in range(20)]
    equal(site.send(box, hello)["box"], box.id, "hello beside a host with idle connections")


def test_an_unfinished_adoption_shows_the_code_again_and_binds_to_no_site(lab):
    site, other = Site(lab), Site(lab, "other", b"the key of another site")
    box = BoxHost(lab).boot()
    code = box.code
    equal(other.offer(box), {}, "the first attempt")

    def cut_before_the_agent(line):
        if line.startswith("enable --now yoke-agent@"):
            box.cut_power()
            return "power cut"
        return None

    box.systemd.before_command = cut_before_the_agent
    equal(other.confirm(box), None, "the reply of a box without power")
    box.systemd.before_command = lambda _: None
    box.boot()
    true("Adoption has not finished" in box.notice(), box.notice())
    equal(
        (box.code, box.shows_notice(), box.systemd.unit(f"yoke-screen@{box.id}.service").is_active()),
        (code, True, False),
        "the TV",
    )
    site.adopt(box)
    true(box.id in site.server.nodes(), "the second site hears the screen")


@early
def test_a_copied_disk_leaves_the_site_and_waits_with_a_new_code(lab):
    site, box = Site(lab), BoxHost(lab).boot()
    old_id, old_code = box.id, box.code
    site.adopt(box)
    box.cut_power()
    starts = box.systemd.unit(f"yoke-agent@{old_id}.service").starts
    set_mac(box, "52:54:00:00:00:99")
    box.boot()
    true(box.id != old_id and box.code != old_code and box.shows_notice(), box.notice())
    equal(
        (
            list(box.etc.glob("*.json")),
            list(box.etc.glob("*.psk")),
            box.systemd.unit(f"yoke-agent@{old_id}.service").starts,
        ),
        ([], [], starts),
        "what is left of the original",
    )
    equal(site.send(box, {"request": "hello"}), None, "the original's key")


@early
def test_the_first_box_starts_a_site_and_follows_its_address(lab):
    box, laptop = BoxHost(lab, encoder=FAKE_ENCODER).boot(), lab.host("laptop")
    status, reply, certificate = start_site(laptop, box, CODE)
    true(status == 400 and "not the box's code" in reply["error"], reply)
    true(hashlib.sha256(certificate).digest()[:12].hex(":").upper() in box.notice(), f"the fingerprint: {box.notice()}")
    true("clock is wrong" in start_site(laptop, box, box.code, 86400)[1]["error"], "a browser in 1970")
    equal(list(box.etc.iterdir()), [], "the box after refusals")

    box.systemd.before_command = lambda line: "power cut" if CONTROL_UNIT in line else None
    equal(start_site(laptop, box, box.code)[0], 409, "an interrupted start")
    key = (box.etc / "site.psk").read_bytes()
    (box.etc.parent / "yoke-control/page.crt").rename(
        box.etc.parent / "yoke-control/page.crt.unfinished"
    )  # an earlier power cut
    box.systemd.before_command = lambda _: None
    link = start_site(laptop, box, box.code.lower().replace("-", " "))[1]["link"]
    equal((box.etc / "site.psk").read_bytes(), key, "the key after the step was repeated")
    true("local stratum" in box.chrony_file.read_text(), "the box serves its time")
    true((box.etc / f"{box.id}-test.json").exists(), "a new site has a test pattern")

    tablet = ssl.create_default_context(cadata=(box.etc.parent / "yoke-control/authority.crt").read_text())

    def client(by_address=True):
        tablet.check_hostname = by_address  # the authority stays, and is for the first address
        return Client(laptop, address=box.host.address, tls=tablet)

    admin = client().sign_in(token=re.fullmatch(rf"https://{box.host.address}:9755/#token=(\w+)", link)[1])
    adopt = ("adopt", box.code, "--name", "Bar", "--address", box.host.address)
    true("no admin has a password" in exits(box.yoke(*adopt), 1, "adoption without a password").err, "the reason")
    admin.call("PUT", "/accounts/admin", {"password": "correct horse battery"})
    equal(
        start_site(laptop, box, box.code)[1],
        {"link": f"https://{box.host.address}:9755/"},
        "the code once there is a password",
    )
    true("site of its own" in Site(lab).offer(box)["error"], "another site cannot adopt it")

    box.host.change_address("10.77.0.99")
    client(by_address=False).sign_in(name="admin", password="correct horse battery")
    wait_for("the new address on the TV", lambda: "https://10.77.0.99\n" in box.notice(), explain=box.notice)

    box.cut_power()
    set_mac(box, "52:54:00:00:00:99")
    box.boot()
    equal((box.listens(9755), (box.etc / "site.psk").read_bytes()), (False, key), "the disk in another PC")
    equal(start_site(laptop, box, box.code)[1], {"link": "https://10.77.0.99:9755/"}, "its site continues")
    equal(list(box.etc.glob("*-test.json")), [], "test patterns of a site that continues")
    client(by_address=False).sign_in(name="admin", password="correct horse battery")

    exits(box.yoke("adopt", box.code, "--name", "Bar", "--address", box.host.address), 0, "adoption of the first box")
    for scheme in ("http", "https"):
        equal(
            laptop.run(
                ["curl", "-sk", "--noproxy", "*", "-o", "/dev/null", "-w", "%{redirect_url}", f"{scheme}://10.77.0.99/"]
            ),
            "https://10.77.0.99:9755/",
            "where its address leads",
        )


def test_a_host_that_is_in_a_site_keeps_it(lab):
    site, box = Site(lab), BoxHost(lab)
    refused(box.yoke("box"), 78, "systemctl enable --now yoke-box")
    exits(box.yoke("keygen"), 0, "keygen")
    key = (box.etc / "site.psk").read_bytes()
    box.boot()
    true("belongs to another site" in site.offer(box)["error"], "adoption by another site")
    true("already in a site" in start_site(site.server.host, box, box.code)[1]["error"], "the setup page")
    equal((box.etc / "site.psk").read_bytes(), key, "its key")
    site.server.host = box.host
    equal(
        site.offer(box, token=box.yoke("invite").out.strip(), time=int(time.time()) - 60),
        {},
        "adoption by its own control server",
    )
    equal(box.clock_commands(), [], "a slow request does not set back the clock that it came from")
    true("local stratum" in box.chrony_file.read_text(), "the control server's host serves its time")


def test_a_damaged_state_is_shown_on_the_tv_and_kept(lab):
    box = BoxHost(lab).boot()
    box.state_file.write_text("{")
    box.systemd.unit(NOTICE_UNIT).stop()
    box.host.change_address("10.77.0.99")
    wait_for(
        "the TV shows it", lambda: box.shows_notice() and "write the image again" in box.notice(), explain=box.notice
    )
    equal(box.state_file.read_text(), "{", "the file")


def test_the_tv_follows_the_network_and_names_a_mistake_in_yoke_txt(lab):
    box = BoxHost(
        lab, settings="address = 10.0.9.5/24\ngateway = 10.0.9\nssh_key = ssh-ed25519 AAAAC3Nz me@laptop\n"
    ).boot()
    wait_for(
        "the mistake", lambda: 'Problem: yoke.txt, line 2: gateway: "10.0.9" is not' in box.notice(), explain=box.notice
    )
    exits(box.yoke("box", "--settings"), 0, "--settings")
    equal(
        [(box.host.root / "run/yoke-box" / name).read_text() for name in ("network.conf", "authorized_keys")],
        ["[Network]\nDHCP=no\nAddress=10.0.9.5/24\n", "ssh-ed25519 AAAAC3Nz\n"],
        "the valid lines",
    )
    for change, words in (
        (["addr", "flush", "dev", "eth0"], "waits for an address"),
        (["addr", "add", "169.254.7.7/16", "dev", "eth0"], "No DHCP server"),
        (["link", "set", "eth0", "down"], "Connect the network cable"),
        (["link", "del", "eth0"], "no Ethernet interface"),
    ):
        box.host.run(["ip", *change])
        wait_for(words, lambda words=words: words in box.notice(), explain=box.notice)
