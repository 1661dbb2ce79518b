"""Packet loss between yoke's encoder and its screens, and other players on the same stream."""

import pathlib
import sys

import case
from encoding import MEDIA, child_of, need_encoder, source
from lab import DEADLINE_S, ROOT, wait_for
from screen import BLUE, PORT, RED, USER, Keys, Screen, make_picture

sys.path.append(str(ROOT / "tests/upgrade"))

import history

DRIVER = {"type": "igmp", "interface": "eth0", "player": "screen"}
LIVE = {"cache_mb": 0}  # a prepared video has frequent keyframes, and answers no requests
# The first packet of a repair datagram, after the UDP header and its own four bytes.
REPAIR_MATCH = "@th,96,40 0x796f6b6502"


def start_encoder(lab, **members):
    need_encoder()
    film = make_picture(lab.dir / "red.ts", "red", "-vf", "noise=alls=20:allf=t", seconds=2)
    encoder = case.encoder(lab, media=MEDIA, driver=source(f"file:{film}", kbits_per_s=4000, **members))
    encoder.wait_state("active")


def start_screen(lab, **members):
    start_encoder(lab, **members)
    screen = Screen(lab, has_agent=True)
    decoder = case.decoder(lab, "screen-1", screen.host, driver=DRIVER)
    case.pair(decoder, "screen-1", "enc")
    screen.eye.wait_moving()
    return screen, decoder


def drop(host, match):
    host.run(
        [
            "nft",
            "add table ip faults; add chain ip faults in { type filter hook input priority 0; }; "
            f"add rule ip faults in udp dport {PORT} {match} counter drop",
        ]
    )


def wait_stream(decoder, what, check):
    return decoder.wait_status(what, lambda status: check(status["self"]["stream"]))["self"]


def expect_repair(screen, decoder):
    drop(screen.host, "numgen inc mod 50 == 49")
    found = wait_stream(decoder, "many repairs", lambda stream: stream["repaired_packets"] > 200)
    case.equal(
        (found["stream"]["lost_packets"], found["stream"]["decoder_errors"]), (0, 0), "unrepaired loss, decoder errors"
    )
    case.true("packet-loss" not in found["faults"], f"repaired loss is no fault: {found}")


def test_lost_datagrams_are_repaired_and_counted(lab, **members):
    expect_repair(*start_screen(lab, **members))


class SecondScreen(Screen):
    name, node = "second", "screen-2"


def test_loss_at_both_screens_of_a_source_is_the_sources_problem(lab):
    first, decoder = start_screen(lab)
    second = SecondScreen(lab, has_agent=True)
    case.pair(case.decoder(lab, second.node, second.host, driver=DRIVER), second.node, "enc")

    def lose_at(screen, problem):
        drop(screen.host, "numgen random mod 3 0")
        wait_for(problem, lambda: problem in decoder.yoke("list").out, explain=lambda: decoder.yoke("list").out)

    lose_at(first, "screen-1: Packet loss; affects 1")
    lose_at(second, "enc: Packet loss; affects 2")
    case.true("the source's switch port" in case.exits(decoder.yoke("why", "enc"), 1, "why").out, "the remedy")


def test_a_picture_that_loss_freezes_does_not_blame_the_source(lab):
    screen, decoder = start_screen(lab)
    drop(screen.host, "udp length > 1000")
    found = decoder.wait_status("no picture", lambda status: status["self"]["state"] == "pending")["self"]
    case.equal(found["faults"], ["packet-loss"], "the faults")


def test_an_outage_that_is_over_is_no_packet_loss(lab):
    screen, decoder = start_screen(lab)
    wait_stream(decoder, "a measurement", lambda stream: stream["bits_per_s"] > 0)
    drop(screen.host, "")
    wait_stream(decoder, "the outage", lambda stream: stream["bits_per_s"] == 0)
    screen.host.run(["nft", "delete table ip faults"])
    found = wait_stream(decoder, "the next measurement", lambda stream: stream["bits_per_s"] > 0)
    case.equal(found["stream"]["lost_percent"], 0, "the loss")


def test_lost_datagrams_of_a_plain_source_are_repaired(lab):
    test_lost_datagrams_are_repaired_and_counted(lab, encrypt=False)


def test_a_firewall_that_blocks_repair_data_costs_only_the_repair(lab):
    screen, decoder = start_screen(lab, encrypt=False)
    drop(screen.host, REPAIR_MATCH)
    wait_for(
        "300 blocked datagrams",
        lambda: int(screen.host.run(["nft", "list ruleset"]).split("packets ")[1].split()[0]) > 300,
    )
    screen.eye.wait_moving()
    stream = decoder.status()["self"]["stream"]
    case.equal((stream["lost_packets"], stream["decoder_errors"]), (0, 0), "unrepaired loss, decoder errors")


def test_a_burst_of_loss_gets_a_keyframe_and_the_screen_stays_active(lab):
    screen, decoder = start_screen(lab, encrypt=False, **LIVE)
    keys = Keys(lab.host("tap"), RED)
    wait_for("the regular keyframes", lambda: len(keys.times) > 1 and keys.times[-1] - keys.times[-2] > 4.5)
    regular, logged = keys.times[-1], len(decoder.process.log())
    drop(screen.host, "numgen inc mod 1000000 < 40")
    requested = wait_for("the next keyframe", lambda: keys.next(regular + 0.001))
    case.within(requested - regular, 4, "from a regular keyframe to the requested one")
    wait_stream(decoder, "the loss is counted", lambda stream: stream["lost_packets"] > 0)
    case.true("media-pending" not in decoder.process.log()[logged:], decoder.process.log())


def test_a_screen_with_a_bad_cable_causes_few_keyframes(lab):
    screen, _ = start_screen(lab, encrypt=False, **LIVE)
    keys = Keys(lab.host("tap"), RED)
    screen.host.lose(15, PORT)
    wait_for("eight keyframes", lambda: len(keys.times) >= 8)
    case.true(keys.times[7] - keys.times[0] > 9, f"keyframes at {[round(at - keys.times[0], 1) for at in keys.times]}")


def released_programs(lab):
    """A folder with the programs of the last release."""
    folder = lab.dir / "release"
    if not folder.exists():
        history.unpack(history.COMMITS[history.LAST], folder)
    return folder


def released_screen(lab, kind=Screen, **options):
    class ReleasedScreen(kind):
        name = node = "old"
        programs = released_programs(lab)

    return ReleasedScreen(lab, **options)


class Room:
    """A source and a screen with the agents, encoder and player in one folder of programs."""

    def __init__(self, lab, screen, colour, group, encrypt):
        self.screen, self.colour, self.yoke = screen, colour, screen.programs / "yoke"
        film = make_picture(lab.dir / f"{colour}.ts", colour, "-vf", "noise=alls=20:allf=t", seconds=2)
        driver = source(f"file:{film}", kbits_per_s=4000, encrypt=encrypt)
        encoder = case.encoder(lab, colour, media={"group": group, "port": PORT}, driver=driver, start=False)
        encoder.start(program=self.yoke).wait_state("active")
        running = pathlib.Path(f"/proc/{child_of(encoder)}/exe")
        case.true(running.samefile(screen.programs / "yoke-encoder"), f"the encoder is {running.resolve()}")
        self.decoder = case.decoder(lab, screen.node, screen.host, driver=DRIVER, start=False).start(program=self.yoke)

    def send_to(self, other):
        """Switches the other room's screen to this room's source, with this room's `yoke`."""
        other.decoder.wait_hears(self.colour)
        self.decoder.wait_hears(other.screen.node)
        options = ["--timeout", str(DEADLINE_S), "--config", self.decoder.config_file]
        self.screen.host.run([self.yoke, "pair", other.screen.node, self.colour, "--wait", "active", *options])
        other.screen.eye.wait(self.colour)


def test_the_last_release_and_this_one_switch_and_repair_each_other(lab, encrypt=True):
    need_encoder()
    new = Room(lab, Screen(lab, has_agent=True), "red", RED, encrypt)
    old = Room(lab, released_screen(lab, has_agent=True), "blue", BLUE, encrypt)
    new.send_to(old)
    old.send_to(new)
    for room in (new, old):
        expect_repair(room.screen, room.decoder)


def test_the_last_release_and_this_one_repair_plain_streams(lab):
    test_the_last_release_and_this_one_switch_and_repair_each_other(lab, encrypt=False)


def test_ffplay_shows_the_stream(lab):
    start_encoder(lab, encrypt=False)
    screen = Screen(lab, has_agent=True)
    player = screen.host.spawn(
        "ffplay",
        [
            "ffplay",
            "-loglevel",
            "warning",
            "-nostats",
            "-an",
            "-noborder",
            f"udp://{RED}:{PORT}?localaddr={screen.host.address}",
        ],
        {"DISPLAY": screen.display},
    )
    screen.eye.wait("red")
    logged = len(player.log())  # it complains until the first keyframe
    for _ in range(10):
        screen.eye.wait_moving()
    case.equal(player.log()[logged:], "", "ffplay's warnings")


def test_vlc_decodes_the_stream(lab):
    case.need_program("vlc")
    start_encoder(lab, encrypt=False)
    host, folder = lab.host("vlc"), lab.dir / "vlc"
    lab.dir.chmod(0o711)
    folder.mkdir()
    folder.chmod(0o777)
    player = host.spawn(
        "vlc",
        [
            "setpriv",
            f"--reuid={USER}",
            f"--regid={USER}",
            "--clear-groups",
            "vlc",
            "--intf=dummy",
            "--no-audio",
            "--no-metadata-network-access",
            "--miface=eth0",
            "--vout=yuv",
            "--yuv-chroma=I420",
            f"--yuv-file={folder}/frames",
            f"udp://@{RED}:{PORT}",
        ],
        {"HOME": str(folder)},
    )
    frames = folder / "frames"
    wait_for(
        "100 frames", lambda: frames.exists() and frames.stat().st_size > 100 * 320 * 180 * 3 // 2, explain=player.log
    )
    player.kill()
    last = frames.read_bytes().split(b"FRAME\n")[-2]
    red = last[320 * 180 * 5 // 4 :][: 160 * 40]  # the upper part of the V plane
    case.true(sum(red) / len(red) > 200, "the picture is red")
