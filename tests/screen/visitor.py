"""A site as the manual prints it, and what a visitor without its key gets there."""

import concurrent.futures
import contextlib
import json
import pathlib
import re
import shlex
import shutil
import socket
import struct
from collections.abc import Callable, Collection
from typing import Any

import agent
import bars
import case
import manual
import peer
import repair
import servers
import ticket
import viewer
from api import Client
from box import Box
from box_host import BoxSystemd
from control import Control
from encoding import need_encoder
from file_source import ffmpeg, image
from gateway import Gateway
from lab import DEADLINE_S, Host, Lab, need_nftables, wait_for
from media_capture import Camera
from page_servers import Site, WebService, painted
from presenter import Presenter, slide
from screen import HEIGHT, WIDTH, Desktop, Screen, hide_devices, join, make_picture
from wiretap import Wiretap

SCREEN, BROWSER, STICK, STICK_BUSID = "lobby-1", "patio", "zigbee", "1-1"
SMALL = ("--size", f"{WIDTH}x{HEIGHT}", "--frame-rate", "10")
# The page that adds each node.
PAGES = {
    SCREEN: "docs/devices/screens.md",
    BROWSER: "docs/devices/browser-screens.md",
    STICK: "docs/devices/usb.md",
    "player-1": "docs/devices/sources.md",
    "promo": "docs/devices/files-and-folders.md",
    "adverts": "docs/devices/files-and-folders.md",
    "camera-2": "docs/devices/cameras-and-streams.md",
    "menu": "docs/devices/web-pages.md",
    "hdmi-1": "docs/devices/sources.md",
    "lectern": "docs/devices/sources.md",
    "laptop": "docs/devices/sources.md",
    "pc-1": "docs/devices/desk.md",
}
SOURCES = [node for node in PAGES if node not in (SCREEN, BROWSER, STICK)]
MEDIA_FOLDER = "/run/media"
RED_YUYV = bytes([81, 90, 81, 240])
USBIP_VERSION, LIST, IMPORT = 0x0111, 0x8005, 0x8003
KEYFRAME = b"\0\0\0K"  # the type in a record's header
READY = {"ready": True, "presenter": None}


def printed_command(node: str) -> list[str]:
    lines = "".join(manual.blocks(PAGES[node])).splitlines()
    commands = [shlex.split(line)[1:] for line in lines if line.startswith("yoke add ")]
    words = next(words for words in commands if words[2] == node)
    case.equal({"--encrypt", "--plain"} & set(words), set(), f"options about encryption in {words}")
    return words


def for_each(step: Callable[[str], Any], nodes: Collection[str]) -> dict[str, Any]:
    """For all nodes at once, because the steps mostly wait."""
    with concurrent.futures.ThreadPoolExecutor(len(nodes)) as pool:
        return dict(zip(nodes, pool.map(step, nodes), strict=True))


class Computer:
    """The host of one node. It has a stand-in for systemd, and an empty /sys."""

    def __init__(self, host: Host, node: str) -> None:
        self.host, self.node = host, node
        host.run(["sh", "-ec", "mkdir /run/etc; mount --bind -o ro /etc /run/etc; mount -t tmpfs tmpfs /sys"])
        self.systemd = BoxSystemd(Box(host.lab, host.name, host))
        # Mounts instead of copies: outside the host, no link then leads from the lab's folders to this machine's files.
        for name in ("alternatives", "fonts"):
            host.run(["mount", "--mkdir", "--bind", "-o", "ro", f"/run/etc/{name}", f"/etc/{name}"])
        self.install("modprobe", "")
        for unit in ("yoke-screen@.service", "yoke-web.socket"):
            (host.root / "run/systemd/system" / unit).touch()

    def install(self, name: str, script: str) -> None:
        path = self.host.root / "run/bin" / name
        path.write_text(f"#!/bin/sh\n{script}\n")
        path.chmod(0o755)

    def yoke(self, *words: str, typed: str = "") -> agent.Result:
        argv = ["sh", "-c", 'printf "%s\n" "$0" | "$@"', typed, agent.YOKE, *words]
        result = agent.Result(self.host.call(argv, agent.SANITIZER_ENV | self.systemd.env), 0)
        return case.exits(result, 0, " ".join(words))

    def set_environment(self, env: dict[str, str]) -> None:
        self.systemd.unit(f"yoke-agent@{self.node}.service").env |= env

    def status(self) -> dict:
        with socket.socket(socket.AF_UNIX) as link:
            link.connect(str(self.host.root / f"run/yoke/{self.node}.sock"))
            return json.load(link.makefile("rb"))


def plug_in_stick(computer: Computer) -> None:
    """Imitates as much of sysfs as yoke and the stock usbipd read."""
    root = computer.host.root / "sys"
    device, driver = root / "devices/usb1" / STICK_BUSID, root / "bus/usb/drivers/usbip-host"
    for folder in (device, driver, root / "bus/usb/devices"):
        folder.mkdir(parents=True)
    facts = {"idVendor": "0403", "idProduct": "6001", "devnum": "2", "speed": "12", "usbip_status": "1"}
    for name, text in (facts | {"usbip_sockfd": "", "uevent": "DRIVER=usbip-host"}).items():
        (device / name).write_text(f"{text}\n")
    (device / "subsystem").symlink_to("../../../bus/usb")
    (root / "bus/usb/devices" / STICK_BUSID).symlink_to(f"../../../devices/usb1/{STICK_BUSID}")
    (driver / "match_busid").write_text(f"{STICK_BUSID}\n")
    # Under another name, because a process "usbipd" would stop the encrypted USB sources of all other tests.
    (computer.host.root / "run/stock-server").symlink_to(shutil.which("usbipd"))
    computer.install("usbipd", 'SYSTEMD_DEVICE_VERIFY_SYSFS=0 exec /run/stock-server "$@"')
    computer.set_environment(computer.systemd.env)


def bind_stick(computer: Computer) -> None:
    """As the kernel does for the agent."""
    (computer.host.root / "sys/devices/usb1" / STICK_BUSID / "driver").symlink_to("../../../bus/usb/drivers/usbip-host")


class Venue:
    """Each node has its own host. The Laptop source shares one with the control server."""

    def __init__(self, lab: Lab) -> None:
        need_encoder()
        for program in ("usbip", "usbipd"):
            case.need_program(program)
        need_nftables()
        self.lab, self.desktop, self.card = lab, Desktop(lab), Camera(lab)
        self.desktop.eye.ended = True
        self.hosts = {node: Computer(self.card.host if node == "hdmi-1" else lab.host(node), node) for node in PAGES}
        self.presenter: Presenter | None = None
        self.add_stick()  # the first command creates the site key
        token = self.hosts[STICK].yoke("invite").out.splitlines()[-1]
        for_each(lambda node: self.hosts[node].yoke("join", typed=token), [SCREEN, BROWSER, *SOURCES])
        self.control = Control(self.hosts["laptop"].host, psk_file="/etc/yoke/site.psk", http={}).start()
        self.add_screen_and_sources()
        Gateway(self.hosts[BROWSER].host)
        self.link = re.search(r"^link: (\S+)", self.hosts[BROWSER].yoke(*printed_command(BROWSER)).out, re.MULTILINE)[1]

    def add_stick(self) -> None:
        computer = self.hosts[STICK]
        plug_in_stick(computer)
        computer.systemd.before_command = lambda line: bind_stick(computer) if "--now" in line else None
        computer.yoke(*printed_command(STICK))
        computer.systemd.before_command = lambda _: None

    def provide_files(self) -> pathlib.Path:
        """Returns the red film."""
        videos, images = (self.hosts[node].host.root / MEDIA_FOLDER[1:] for node in ("promo", "adverts"))
        for folder in (videos, images / "adverts"):
            folder.mkdir(parents=True)
        (images / "adverts/offer.png").write_bytes(image("red"))
        film = make_picture(self.lab.dir / "red.ts", "red", seconds=2)
        return ffmpeg(f"-i {film} -c copy", videos / "promo.mp4")

    def add_screen_and_sources(self) -> None:
        """Replaces the manual's addresses and paths, and adds options only for the display and for small pictures."""
        hosts, server, film = self.hosts, self.lab.host("server"), self.provide_files()
        screen = type("Lobby", (Screen,), {"node": SCREEN})(self.lab, has_agent=True, host=hosts[SCREEN].host)
        self.eye = screen.eye
        recording = ffmpeg(f"-stream_loop 300 -i {film} -an -c copy", self.lab.dir / "camera.ts")
        servers.start_rtsp(server, {"/stream1": servers.rtp_video(recording)}, "--login", "admin:secret")
        camera = f"rtsp://admin:secret@{server.address}:8554/stream1"
        WebService(hosts["menu"].host)
        site = Site(server, {"/menu": painted("red")})
        hosts["hdmi-1"].set_environment(self.card.plug_in("YUYV", [RED_YUYV * (WIDTH * HEIGHT // 2)]))
        for node in ("lectern", "pc-1"):
            hide_devices(hosts[node].host)
            hosts[node].set_environment({"DISPLAY": self.desktop.display})
        options = {SCREEN: ("--display", screen.display), **dict.fromkeys(("player-1", "adverts", "menu"), SMALL)}

        def add(node: str) -> None:
            words = [
                word.replace("/srv/media", MEDIA_FOLDER).replace("https://example.com", site.url)
                for word in printed_command(node)
            ]
            hosts[node].yoke(*words, *options.get(node, ()), typed=camera if "-" in words else "")

        for_each(add, [SCREEN, *SOURCES])

    def present(self) -> None:
        if self.presenter is not None:
            self.presenter.halt()
        token = self.control.link("anna", "staff").split("#token=")[1]
        wait_for("the Laptop source is ready", lambda: self.control.devices()["laptop"]["laptop"] == READY)
        self.presenter = Presenter(Client(self.control.host).sign_in(token=token), "laptop").play(slide("red"))
        self.lab.on_close(self.presenter.is_halted.set)

    def show(self, source: str) -> None:
        """Returns when the screen has its picture."""
        peer.wait_for_listeners(agent.REQUEST_S)
        self.hosts[SCREEN].yoke("pair", SCREEN, source, "--wait", "active", "--timeout", str(DEADLINE_S))

    def make_plain(self) -> None:
        for_each(lambda node: self.hosts[node].yoke("change", node, "--plain"), [*SOURCES, STICK])


class Visitor:
    """A host on the same network, without the site key."""

    def __init__(self, venue: Venue) -> None:
        self.venue, self.host = venue, venue.lab.host("visitor")
        self.ear = case.join(venue.lab, self.host, "visitor", None, key=None)

    def read_media(self, node: str) -> dict:
        """From the next announcement in which the node is active."""
        mark = self.ear.mark()

        def find() -> dict | None:
            frames = [json.loads(heard.raw) for heard in self.ear.heard[mark:]]
            bodies = [frame["body"] for frame in frames if (frame["type"], frame["origin"]) == ("ann", node)]
            return next((body["media"] for body in bodies if body["state"] == "active"), None)

        return wait_for(f"an announcement of {node}", find)

    def can_watch(self, source: str, media: dict) -> bool:
        """Records all datagrams from which the screen makes its first picture."""
        with join(self.host, media["group"], media["port"]) as stream:
            wait_for("the visitor has joined", lambda: self.venue.lab.forwards(media["group"], self.host))
            self.venue.show(source)
            datagrams = []
            with contextlib.suppress(BlockingIOError):
                while True:
                    datagrams.append(stream.recv(2048, socket.MSG_DONTWAIT))
        case.true(datagrams, f"the stream of {source} reaches the visitor")
        return bool(bars.first_frame(b"".join(datagrams)))

    def can_show_a_picture(self, source: str, media: dict) -> bool:
        """Sends blue to the group, first beside the red source, and then while only its own datagrams arrive."""
        lobby, eye = self.venue.hosts[SCREEN], self.venue.eye
        self.venue.show(source)
        start = eye.wait("red")
        film = make_picture(self.venue.lab.dir / "blue.ts", "blue", seconds=2)
        target = f"udp://{media['group']}:{media['port']}?localaddr={self.host.address}&pkt_size=1316"
        sender = self.host.spawn(
            "blue", f"ffmpeg -v error -re -stream_loop -1 -i {film} -c copy -f mpegts {target}".split()
        )

        def is_shown() -> bool:
            return "blue" in eye.seen_since(start)

        def wait_shown_or(fault: str) -> None:
            wait_for(f"blue, or {fault}", lambda: is_shown() or fault in lobby.status()["self"]["faults"])

        wait_shown_or("shared-group")
        repair.drop(lobby.host, f"ip saddr {self.venue.hosts[source].host.address}")
        wait_shown_or("decryption-failed")
        sender.kill()
        lobby.host.run(["nft", "flush ruleset"])
        return is_shown()

    def is_granted(self, media: dict, operation: int, payload: bytes = b"") -> bool:
        """Whether a request of the stock usbip gets a positive reply that names the stick."""
        with self.host.entered():
            link = socket.create_connection((media["host"], media.get("port") or media["tls_port"]), DEADLINE_S)
        with link, link.makefile("rb") as reader, contextlib.suppress(ConnectionResetError):
            link.sendall(struct.pack(">HHI", USBIP_VERSION, operation, 0) + payload)
            reply = reader.read()
            return (
                reply.startswith(struct.pack(">HHI", USBIP_VERSION, operation & 0xFF, 0))
                and STICK_BUSID.encode() in reply
            )
        return False

    def can_switch(self) -> bool:
        """Repeats the command until the screen has received it."""
        lobby = self.venue.hosts[SCREEN]
        before = lobby.status()

        def is_switched() -> bool:
            return lobby.status()["self"]["pairing"] != before["self"]["pairing"]

        def send() -> bool:
            agent.yoke(self.host, "pair", SCREEN, "own-source", "--blind", "--interface", "eth0", "--timeout", "1")
            return lobby.status()["drops"]["auth"] > before["drops"]["auth"] or is_switched()

        wait_for("the screen receives the request", send)
        return is_switched()

    def listen_to_a_tablet(self) -> set[str]:
        """Records all its traffic while it shows the camera, and repeats its requests. Returns what that gave."""
        link, lab = self.venue.link, self.venue.lab
        peer.wait_for_listeners(agent.REQUEST_S)
        self.venue.hosts[BROWSER].yoke("pair", BROWSER, "camera-2", "--timeout", str(DEADLINE_S))
        with viewer.Chromium(lab, lab.host("tablet")) as tablet:
            wiretap = Wiretap(tablet.host)
            tablet.open(link)
            tablet.wait("the first records", lambda: KEYFRAME in wiretap.read())
            tablet.wait_colour("red")
            tablet.wait("a report", lambda: b'"position_ms"' in wiretap.read())
            paths = [path.decode() for path in re.findall(rb"GET (/\S+/stream\S*)", wiretap.read())]
            case.true(paths, "the recording has the request for the stream")
            repeated = {path for path in paths if ticket.request(self.host, link, path).status == 200}
            return wiretap.leaks(link) | repeated

    def try_everything(self) -> set[str]:
        """Returns what succeeded."""
        self.venue.present()
        media = for_each(self.read_media, [*SOURCES, STICK])
        results = {f"watch {source}": self.can_watch(source, media[source]) for source in SOURCES}
        results["show a picture"] = self.can_show_a_picture("promo", media["promo"])
        results["list the stick"] = self.is_granted(media[STICK], LIST)
        results["import the stick"] = self.is_granted(media[STICK], IMPORT, struct.pack("32s", STICK_BUSID.encode()))
        results["switch"] = self.can_switch()
        return {name for name, has_succeeded in results.items() if has_succeeded}


def test_a_site_is_private_until_its_sources_are_made_plain(lab: Lab) -> None:
    venue = Venue(lab)
    visitor = Visitor(venue)
    case.equal(visitor.try_everything(), set(), "what the visitor can do by default")
    case.equal(visitor.listen_to_a_tablet(), set(), "what the visitor gets from a browser screen")
    venue.make_plain()
    case.equal(
        visitor.try_everything(),
        {*(f"watch {source}" for source in SOURCES), "show a picture", "list the stick", "import the stick"},
        "what the visitor can do with plain sources",
    )
