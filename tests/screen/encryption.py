"""Encrypted video, from yoke's encoder to screens and previews."""

import hmac
import itertools
import json
import math
import os
import pathlib
import signal
import socket
import subprocess
import threading

import agent
import case
import fallback
import file_source
import networks
import repair
import wall
from agent import Agent
from control import Control
from defaults import DRIVER
from encoding import MEDIA, child_of, need_encoder, source
from lab import TOOL_LIMIT_S, Host, Lab, wait_for
from preview import Picture, Service
from screen import BLUE, PORT, RED, Screen, Source, join, make_picture
from settings import ID, change
from stills import REST_RATE
from stream_key import is_notice

RUN = 1 << 40  # counters of one encoder process


def open_sender(host: Host) -> socket.socket:
    with host.entered():
        sender = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    sender.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, socket.inet_aton(host.address))
    return sender


class Tap:
    """A host without the site key, which records a group."""

    def __init__(self, lab: Lab, group: str = RED) -> None:
        self.host = lab.host(f"tap{len(lab.hosts)}")
        self.datagrams: list[bytes] = []
        threading.Thread(target=self.record, args=[join(self.host, group)], daemon=True).start()

    def record(self, stream: socket.socket) -> None:
        while True:
            self.datagrams.append(stream.recv(65536))

    def counters(self) -> list[int]:
        return [int.from_bytes(datagram[:8]) for datagram in self.datagrams if not is_notice(datagram)]

    def wait(self, count: int) -> list[bytes]:
        wait_for(f"{count} datagrams", lambda: len(self.datagrams) >= count)
        return self.datagrams[:count]

    def send(self, datagrams: list[bytes], until: threading.Event) -> None:
        sender = open_sender(self.host)
        for datagram in itertools.takewhile(lambda _: not until.wait(0.002), itertools.cycle(datagrams)):
            sender.sendto(datagram, (RED, PORT))


class Site:
    """A screen that shows the encrypted source "red"."""

    def __init__(self, lab: Lab) -> None:
        self.tap = Tap(lab)
        self.screen = Screen(lab, has_agent=True)
        self.eye = self.screen.eye
        self.decoder: Agent = case.decoder(lab, ID, self.screen.host, driver=DRIVER)
        self.encoder = fallback.encode(lab, RED, "red", encrypt=True)
        case.pair(self.decoder, ID, "red")
        self.start = self.eye.wait("red")

    def wait_playing(self) -> None:
        self.encoder.wait_state("active")
        self.decoder.wait_state("active")
        self.eye.wait_moving()


def seal_of(encoder: Agent) -> str:
    return str(encoder.status()["self"]["media"]["seal"])


def wait_fault(node: Agent, fault: str) -> None:
    node.wait_status(fault, lambda status: fault in status["self"]["faults"])


def reload(node: Agent) -> None:
    count = node.process.log().count("configuration reloaded")
    node.write_config()
    os.kill(node.process.pid, signal.SIGHUP)
    wait_for("the reload", lambda: node.process.log().count("configuration reloaded") > count, explain=node.process.log)


def replace_image(lab: Lab, colour: str) -> pathlib.Path:
    part: pathlib.Path = lab.dir / "menu.part"
    part.write_bytes(file_source.image(colour))
    return part.replace(lab.dir / "menu.png")


def encode_image(lab: Lab) -> Agent:
    need_encoder()
    driver = source(f"file:{replace_image(lab, 'red')}", frame_rate=30, encrypt=True)
    encoder: Agent = case.encoder(lab, "menu", media=MEDIA, driver=driver)
    encoder.wait_state("active")
    return encoder


def key_rounds(lab: Lab, node: Agent) -> list[dict[str, str]]:
    old, new = str(node.key_file), str(agent.key_file(lab.agent_dir, b"another key\n", "new.psk"))
    return [{"psk_file": old, "psk_file_next": new}, {"psk_file": new, "psk_file_next": old}, {"psk_file": new}]


def set_keys(node: Agent, keys: dict[str, str]) -> None:
    node.config.pop("psk_file_next", None)
    node.config |= keys
    reload(node)


def wait_new_key(encoder: Agent, old_seal: str) -> None:
    wait_for("a seal of the new key", lambda: seal_of(encoder)[:8] != old_seal[:8])


def rotate(lab: Lab, *nodes: Agent) -> None:
    """All three rounds. The first node is the source, which is the first to use the new key."""
    seal = seal_of(nodes[0])
    for number, keys in enumerate(key_rounds(lab, nodes[0])):
        for node in nodes:
            set_keys(node, keys)
            if number > 0:
                wait_new_key(nodes[0], seal)


def test_ffprobe_finds_video_only_in_a_plain_capture(lab: Lab) -> None:
    for group, colour, encrypt in ((RED, "red", True), (BLUE, "blue", False)):
        tap = Tap(lab, group)
        fallback.encode(lab, group, colour, encrypt=encrypt)
        found = subprocess.run(
            ["ffprobe", "-v", "quiet", "-show_entries", "stream=codec_name", "-"],
            input=b"".join(tap.wait(200)),
            capture_output=True,
            check=False,
            timeout=TOOL_LIMIT_S,
        )
        case.equal(b"h264" in found.stdout, not encrypt, f"video in {found.stdout!r}")


def test_lost_datagrams_are_repaired(lab: Lab) -> None:
    repair.test_lost_datagrams_are_repaired_and_counted(lab, encrypt=True)


def test_a_still_image_rests_is_repaired_and_changes(lab: Lab) -> None:
    screen = Screen(lab, has_agent=True)
    decoder = case.decoder(lab, ID, screen.host, driver=DRIVER)
    case.true(seal_of(encode_image(lab)), "a seal")
    case.pair(decoder, ID, "menu")
    start = screen.eye.wait("red")
    repair.wait_stream(decoder, "the low rate", lambda stream: stream["frame_rate"] == REST_RATE)
    repair.drop(screen.host, "numgen inc mod 7 == 6")
    stream = repair.wait_stream(decoder, "repairs", lambda stream: stream["repaired_packets"] > 20)["stream"]
    case.equal((stream["lost_packets"], stream["decoder_errors"]), (0, 0), "loss, decoder errors")
    screen.host.run(["nft", "flush ruleset"])
    replace_image(lab, "blue")
    screen.eye.wait("blue")
    case.equal(screen.eye.seen_since(start), ["red", "blue"], "colours")


def test_a_wall_switches_between_encrypted_sources(lab: Lab) -> None:
    def start_source(lab: Lab, name: str) -> None:
        driver = source(f"file:{wall.make_film(lab, name)}", size="640x360", kbits_per_s=4000, encrypt=True)
        case.encoder(lab, name, media={"group": wall.GROUPS[name], "port": PORT}, driver=driver).wait_state("active")

    need_encoder()
    wall.test_four_screens_show_one_picture_and_never_black(lab, start_source)


def test_the_fallback_replaces_a_lost_stream(lab: Lab) -> None:
    fallback.test_a_lost_stream_is_replaced_and_returns(lab, encrypt=True)


def test_restarts_repeat_no_nonce_and_show_no_key(lab: Lab) -> None:
    desk, site = case.observe(lab), Site(lab)
    seal = seal_of(site.encoder)
    os.kill(child_of(site.encoder), signal.SIGKILL)
    wait_for("the next range of counters", lambda: RUN in site.tap.counters())
    site.wait_playing()
    counters = site.tap.counters()
    case.equal((len(set(counters)), seal_of(site.encoder)), (len(counters), seal), "distinct counters, and the seal")

    os.kill(site.screen.player(), signal.SIGKILL)
    site.eye.wait("black")
    site.wait_playing()

    key = hmac.digest(agent.KEY, f"yoke video 1 {seal}\x01".encode(), "sha256")
    files = [pathlib.Path(f"/proc/{pid}/cmdline") for pid in (child_of(site.encoder), site.screen.player())]
    files += [*lab.dir.glob("*.log"), site.encoder.state_file, site.decoder.state_file]
    shown = (
        b"".join(path.read_bytes() for path in files)
        + json.dumps([site.encoder.status(), site.decoder.status()]).encode()
    )
    case.true(
        key not in shown and key.hex().encode() not in shown, "the key is not in arguments, logs, state or status"
    )

    site.encoder.kill()  # a power cut: the screen is left with a stale seal
    site.encoder.start()
    site.wait_playing()
    announced = [heard.frame["body"]["media"] for heard in desk.select("ann", "red")]
    case.equal(len({media["seal"] for media in announced if media}), 2, "seals")


def test_a_key_rotation_keeps_the_picture_and_no_key_stops_it(lab: Lab) -> None:
    site = Site(lab)
    rotate(lab, site.encoder, site.decoder)
    site.wait_playing()
    case.equal(site.eye.seen_since(site.start), ["red"], "colours")

    site.encoder.config["psk_file"] = None
    reload(site.encoder)
    site.encoder.wait_status("the reason", lambda status: "needs a site key" in str(status["self"]))
    repair.wait_stream(site.decoder, "the end of the stream", lambda stream: not stream["arrives"])
    case.refused(case.run_agent(site.encoder, "--check"), 78, "driver.encrypt", "site key")


def test_a_screen_that_missed_a_round_of_a_key_rotation_is_told_from_a_broken_source(lab: Lab) -> None:
    site = Site(lab)
    first, second, _ = key_rounds(lab, site.encoder)
    set_keys(site.encoder, first)
    set_keys(site.encoder, second)

    def has_lost_the_source() -> bool:
        verdicts = {node["id"]: node["verdict"] or {} for node in site.encoder.yoke("list", "--json").json()}
        case.true(verdicts[ID].get("label") not in ("Invalid stream", "Network fault"), verdicts)
        return verdicts[ID].get("code") == "source-unreachable" and not verdicts["red"]

    wait_for("the screen has lost its healthy source", has_lost_the_source)
    case.true("Outdated key" in site.encoder.yoke("why", ID).out, "the cause in yoke why")
    set_keys(site.decoder, first)
    site.wait_playing()


def test_a_key_rotation_keeps_the_fallback(lab: Lab) -> None:
    site = Site(lab)
    change(site.decoder, "fallback=red")
    case.pair(site.decoder, ID, "absent", "--blind", wait="applied")
    site.decoder.process.wait_log("switching to the fallback")
    site.eye.wait_moving()
    rotate(lab, site.encoder, site.decoder)
    site.encoder.wait_state("active")
    site.eye.wait_moving()
    case.true("fallback ended" not in site.decoder.process.log(), site.decoder.process.log())


def test_plain_forged_truncated_and_replayed_datagrams_are_never_shown(lab: Lab) -> None:
    site, done = Site(lab), threading.Event()
    skipped = len(site.tap.datagrams)
    recorded = site.tap.wait(skipped + 100)[skipped:]
    bad = [
        variant
        for number, datagram in enumerate(recorded)
        for variant in (datagram, b"\x7f" + datagram[1:], datagram[:number], os.urandom(1400))
    ]
    lab.on_close(done.set)
    threading.Thread(target=site.tap.send, args=[bad, done], daemon=True).start()
    plain = Source(lab, RED, make_picture(lab.dir / "blue.ts", "blue"))
    wait_for(
        "plain datagrams",
        lambda: any(datagram[:1] == b"G" and len(datagram) % 188 == 0 for datagram in site.tap.datagrams),
    )
    wait_fault(site.decoder, "shared-group")
    site.wait_playing()
    stream = site.decoder.status()["self"]["stream"]
    case.equal((stream["lost_packets"], stream["decoder_errors"]), (0, 0), "loss, decoder errors")

    repair.drop(site.screen.host, f"ip saddr {site.encoder.host.address}")
    wait_fault(site.decoder, "decryption-failed")
    site.screen.host.run(["nft", "flush ruleset"])
    site.wait_playing()
    case.true("blue" not in site.eye.seen_since(site.start), f"colours: {site.eye.seen_since(site.start)}")
    done.set()
    plain.process.kill()


def test_a_screen_with_an_external_player_says_that_it_cannot_decrypt(lab: Lab) -> None:
    """It is paired before the source exists, because the tools would refuse."""
    external = case.decoder(lab, "vlc", driver={"type": "igmp", "interface": "eth0", "command": ["sleep", "600"]})
    case.pair(external, external.id, "red", "--blind", wait="applied")
    fallback.encode(lab, RED, "red", encrypt=True)
    wait_fault(external, "cannot-decrypt")


def test_the_control_server_renews_previews_during_a_key_rotation(lab: Lab) -> None:
    """The server restarts to load keys, which empties its cache. Without a restart, a new colour proves a new
    preview."""
    encoder, office = encode_image(lab), lab.host("office")
    env = {"YOKE_PREVIEW_SOCKET": str(Service(office).path)}
    control = Control(office, previews={"seconds": 2})
    config, seal = json.loads(control.config_file.read_text()), seal_of(encoder)

    def start_control(keys: dict[str, str]) -> None:
        control.config_file.write_text(json.dumps(config | keys))
        control.start(env)

    def shows(colour: tuple[int, int, int]) -> bool:
        response = control.send("GET", "/sources/menu/preview").getresponse()
        body = response.read()
        return response.status == 200 and math.dist(Picture(body).pixels[:3], colour) < 40

    accept, sign, finish = key_rounds(lab, encoder)
    set_keys(encoder, accept)
    start_control(accept)
    wait_for("a preview with the old key", lambda: shows((255, 0, 0)), explain=control.process.log)

    set_keys(encoder, sign)
    wait_new_key(encoder, seal)
    replace_image(lab, "blue")
    wait_for("a preview with the server's second key", lambda: shows((0, 0, 255)), explain=control.process.log)

    control.process.end()
    set_keys(encoder, finish)
    start_control(finish)
    wait_for("a preview with the new key alone", lambda: shows((0, 0, 255)), explain=control.process.log)


def test_a_screen_in_another_network_gets_each_seal_through_the_relays(lab: Lab) -> None:
    """A thread stands in for the multicast router."""

    def route(stream: socket.socket, sender: socket.socket) -> None:
        while True:
            sender.sendto(stream.recv(65536), (RED, PORT))

    campus = networks.open_campus(lab, ("centre", "hall-1"))
    campus.start_relays()
    centre, hall = campus["centre"], campus["hall-1"]
    threading.Thread(
        target=route, args=[join(centre.host("inlet"), RED), open_sender(hall.host("outlet"))], daemon=True
    ).start()
    encoder = case.encoder(
        lab, "bars", centre.host("bars"), media=MEDIA | {"ttl": 4}, driver=source("test", encrypt=True)
    )
    screen, decoder = networks.start_screen(lab, hall)
    decoder.wait_hears("bars")
    case.pair(decoder, decoder.id, "bars")
    encoder.kill()
    decoder.wait_state("pending")
    encoder.start()
    decoder.wait_state("active")
    networks.wait_test_picture(screen)


def test_bad_configurations_are_refused(lab: Lab) -> None:
    encoder = case.offline(lab, "producer").commission()
    for driver, media, place in (
        (source("test", encrypt="yes"), MEDIA, "driver.encrypt"),
        ({"type": "igmp", "encrypt": True}, MEDIA, "driver.encrypt"),
        (source("test"), MEDIA | {"seal": "x"}, "media.seal"),
        (source("test", encrypt=True), MEDIA | {"note": "x" * 1140}, "media"),
    ):
        encoder.config |= {"driver": driver, "media": media}
        encoder.write_config()
        case.refused(case.run_agent(encoder, "--check"), 78, place)
