"""An image or page is encoded once, and its recording serves as well as a live picture."""

import itertools
import os
import pathlib
import re
import signal
import subprocess
import time

import case
from agent import SANITIZER_ENV
from captioned import ERASE, captioned, pop_on, sent_pairs
from documents import filled, pdf
from encoding import need_encoder
from file_source import VIDEO_START, X264, FileSource, ffmpeg, image, solid
from lab import DEADLINE_S, preload, wait_for
from media_documents import LIME, RED, make_folder
from repair import DRIVER, drop, released_screen, wait_stream
from screen import Screen
from timing import start_encoder
from wall import Wall

RATE, PERIOD_S = 30, 5
MENU = "1280x720"


class WatchedSource(FileSource):
    """Counts the frames that x264 encodes, and slows it down while the file `busy` exists."""

    def __init__(self, lab, path, *options, rate=RATE, **members):
        self.log = lab.dir / "frames.txt"
        env = {
            **os.environ,
            "LD_PRELOAD": preload("watched_x264"),
            "YOKE_TEST_BUSY": str(lab.dir / "busy"),
            "ASAN_OPTIONS": SANITIZER_ENV["ASAN_OPTIONS"] + ":verify_asan_link_order=0",
        }
        with open(self.log, "wb") as log:
            super().__init__(path, *options, rate=rate, log=log, env=env, **members)

    def encoded(self):
        return self.log.read_text().count("x264 encodes")

    def encoded_in(self, seconds):
        self.recording()
        before = self.encoded()
        self.recording(self.times[-1] - self.times[0] + seconds)
        return self.encoded() - before

    def wait_replay(self, seconds):
        wait_for(f"{seconds} s without encoding", lambda: self.encoded_in(seconds) == 0, 3 * DEADLINE_S)
        case.true(self.encoded() > 0, "the frames are counted")

    def keyframes(self):
        return [number for number, start in enumerate(self.starts) if self.packets[start][5] & 0x40]

    def expect_no_errors(self):
        errors = subprocess.run(
            ["ffmpeg", "-v", "error", "-err_detect", "+explode", "-i", "-", "-f", "null", "-"],
            input=self.recording(),
            capture_output=True,
            check=True,
        ).stderr
        case.equal(errors, b"", "the decoder's errors")

    def decibels(self, original):
        """The PSNR of each frame."""
        report = ffmpeg(
            f"-f mpegts -i - -i {original} -lavfi [0]format=gray[sent];[1]format=gray[true];"
            "[sent][true]psnr=stats_file=- -f null",
            data=self.recording(),
        )
        return [float(value) for value in re.findall(rb"psnr_avg:(\S+)", report)]


def noise(path):
    return ffmpeg("-f lavfi -i color=gray:s=192x108,noise=alls=60,format=gray -frames:v 1", path)


@case.light
def test_an_image_is_encoded_once_and_gets_sharp_after_each_keyframe(lab):
    """The keyframe fills the rate control's buffer, so the frame after it is small, but not yet sharp."""
    original = noise(lab.dir / "noise.png")
    with WatchedSource(lab, original, kbits="200") as source:
        source.wait_replay(PERIOD_S + 1)
        first = len(source.keyframes())
        source.link.send(b"k")
        source.wait("two more keyframes", lambda: len(source.keyframes()) > first + 2)
        keyframes, decibels = source.keyframes()[first - 1 :], source.decibels(original)
        source.expect_no_errors()
    gaps = [source.times[later] - source.times[earlier] for earlier, later in itertools.pairwise(keyframes)]
    case.true(min(gaps[1:]) > PERIOD_S - 0.1, f"a request does not use up the recording: {gaps}")
    reached = [decibels[number - 1] for number in keyframes[2:]]
    case.true(min(reached) > 42, f"PSNR before each keyframe: {reached}")


@case.light
def test_images_and_pages_are_not_encoded_in_later_turns(lab):
    folder = make_folder(lab, {"1.pdf": pdf(filled(RED), filled(LIME)), "2.png": image("blue")})
    with WatchedSource(lab, folder, "seconds=3") as source:
        source.wait_replay(10)
        colours = [colour for colour, _ in source.colours()]
        source.expect_no_errors()
    case.equal(colours, (["red", "lime", "blue"] * len(colours))[: len(colours)], "the order")


@case.light
def test_a_request_is_answered_from_the_recording(lab):
    with WatchedSource(lab, make_folder(lab, {"1.png": image("red"), "2.png": image("blue")}), "seconds=4") as source:
        source.wait_replay(9)
        encoded = source.encoded()

        def is_answered_at_once():
            first = len(source.times)
            source.wait("a regular keyframe", lambda: source.keyframes()[-1] >= first)
            source.recording(source.times[-1] - source.times[0] + 1.3)
            first = len(source.times)
            source.link.send(b"k")
            source.wait("two frames", lambda: len(source.times) > first + 1)
            return source.keyframes()[-1] >= first and source.times[first + 1] - source.times[first - 1] < 0.3

        source.wait("an early keyframe", is_answered_at_once)
        source.encoded_in(9)
        case.equal(source.encoded(), encoded, "frames that were encoded, a turn later")
        source.expect_no_errors()


def expect_requests_within_the_bit_rate(lab, path, rate):
    """Screens ask every 250 ms until they have a picture."""
    kbits, seconds = 4000, 8
    with WatchedSource(lab, path, "seconds=3", size=MENU, rate=rate, kbits=str(kbits)) as source:
        source.recording(7)
        first = len(source.times)
        while source.times[-1] - source.times[first - 1] < seconds:
            source.link.send(b"k")
            time.sleep(0.25)
        last = len(source.times) - 1
        keyframes = [number for number in source.keyframes() if first <= number < last]
        source.expect_no_errors()
    packets = source.packets[source.starts[first] : source.starts[last]]
    video = sum(packet[1:3] in (VIDEO_START, b"\x01\x00") for packet in packets)
    sent = video * 184 * 8 / 1000 / (source.times[last] - source.times[first])
    case.true(sent < 1.15 * kbits, f"{sent:.0f} kbit/s at {rate} frames/s")
    case.true(len(keyframes) >= seconds, f"{len(keyframes)} keyframes in {seconds} s at {rate} frames/s")


@case.light
def test_a_screen_that_keeps_asking_gets_an_image_within_its_bit_rate(lab):
    folder = make_folder(lab, {})
    for number in (1, 2):
        detail = f"color=gray:s={MENU},noise=alls=40:all_seed={number}"
        ffmpeg(f"-f lavfi -i {detail} -frames:v 1", folder / f"{number}.bmp")
    expect_requests_within_the_bit_rate(lab, folder / "1.bmp", RATE)
    expect_requests_within_the_bit_rate(lab, folder, RATE)
    expect_requests_within_the_bit_rate(lab, folder / "1.bmp", 10)


@case.light
def test_images_and_videos_have_the_same_parameter_sets(lab):
    folder = make_folder(lab, {"2.png": image("blue")})
    ffmpeg(f"{solid('red', 2)} {X264}", folder / "1.mp4")
    with WatchedSource(lab, folder, "seconds=2") as source:
        source.wait_colour("blue")
        units = ffmpeg("-f mpegts -i - -map 0:v -c copy -f h264", data=source.recording()).split(b"\0\0\1")
    for name, kind in (("SPS", 7), ("PPS", 8)):
        found = [unit.rstrip(b"\0") for unit in units[1:] if unit[0] & 31 == kind]
        case.true(len(found) > 1 and len(set(found)) == 1, f"each {name}: {found}")


@case.light
def test_images_alternate_with_a_video_and_erase_its_captions_once(lab):
    folder = make_folder(lab, {"2.png": image("blue")})
    pairs = pop_on({15: "HELLO"})
    captioned(lab.dir / "film.ts", f"-f lavfi -i color=red:s=64x48:r={RATE}:d=2", pairs).rename(folder / "1.ts")
    with WatchedSource(lab, folder, "seconds=7") as source:
        colours = [colour for colour, _ in source.colours(20.5)]
        sent = sent_pairs(source.recording())
        source.expect_no_errors()
    case.equal(colours[:5], ["red", "blue", "red", "blue", "red"], "the order")
    twice = [*pairs, b"\x14\x2e", ERASE] * 2
    case.equal(sent[: len(twice) + 1], [*twice, pairs[0]], "the captions")


@case.light
def test_a_file_that_keeps_its_size_and_time_is_shown_anew(lab):
    def bitmap(colour):
        return ffmpeg(f"{solid(colour)} -frames:v 1 -c:v bmp -f image2pipe")

    folder = make_folder(lab, {"1.bmp": bitmap("red"), "2.bmp": bitmap("blue")})
    with WatchedSource(lab, folder, "seconds=3") as source:
        source.wait_replay(7)
        before, lime = (folder / "1.bmp").stat(), bitmap("lime")
        with open(folder / "1.bmp", "r+b") as file:
            file.write(lime)
        os.utime(folder / "1.bmp", ns=(before.st_atime_ns, before.st_mtime_ns))
        source.wait_colour("lime")
        source.wait_replay(7)
        case.equal({colour for colour, _ in source.colours()[-3:]}, {"lime", "blue"}, "the last turns")
        source.expect_no_errors()


@case.light
def test_an_image_that_is_rewritten_often_gets_no_extra_keyframes(lab):
    colours, path = ("red", "blue"), lab.dir / "clock.png"
    versions = itertools.cycle([image(colour) for colour in colours])

    def rewrite():
        (lab.dir / "new").write_bytes(next(versions))
        (lab.dir / "new").rename(path)

    rewrite()
    with WatchedSource(lab, path) as source:
        source.recording(1)
        rewrite()
        source.wait_colour("blue")
        first = len(source.keyframes())
        for pause in (1, 1, 1, 7, 7):
            source.encoded_in(pause)
            rewrite()
        source.encoded_in(PERIOD_S)
        keyframes = [source.times[number] for number in source.keyframes()[first - 1 :]]
        source.wait_replay(PERIOD_S + 1)
        source.expect_no_errors()
    gaps = [later - earlier for earlier, later in itertools.pairwise(keyframes)]
    case.true(min(gaps) > PERIOD_S - 0.1, f"seconds between keyframes: {gaps}")


@case.light
def test_a_turn_on_a_busy_host_does_not_leave_an_image_blurred(lab):
    folder = make_folder(lab, {"2.png": image("blue")})
    original = noise(folder / "1.png")
    (lab.dir / "busy").touch()
    with WatchedSource(lab, folder, "seconds=6", kbits="100") as source:
        source.recording(7)
        blurred = max(source.decibels(original))
        (lab.dir / "busy").unlink()
        source.wait_replay(13)
        first = len(source.times)
        source.encoded_in(13)
        reached = max(source.decibels(original)[first:])
    case.true(blurred < 36 and reached > 42, f"PSNR in the busy turn: {blurred}, and in a replayed one: {reached}")


@case.light
def test_a_stall_in_the_first_turn_adds_no_keyframes_to_later_ones(lab):
    with WatchedSource(lab, make_folder(lab, {"1.png": image("red"), "2.png": image("blue")}), "seconds=4") as source:
        source.recording()
        source.process.send_signal(signal.SIGSTOP)
        time.sleep(0.7)
        source.process.send_signal(signal.SIGCONT)
        source.wait_replay(9)
        first = len(source.keyframes())
        source.wait("four keyframes", lambda: len(source.keyframes()) >= first + 4)
        keyframes = [source.times[number] for number in source.keyframes()[first:]]
    case.true(min(later - earlier for earlier, later in itertools.pairwise(keyframes)) > 2, f"keyframes at {keyframes}")


def test_images_beyond_the_memory_limit_are_encoded_in_each_turn(lab):
    """Each recording takes about 8 MiB."""
    folder = make_folder(lab, {})
    for number in range(6):
        colours = f"color=gray:s=3200x1800,noise=alls=100:all_seed={number}"
        ffmpeg(f"-f lavfi -i {colours} -frames:v 1", folder / f"{number}.bmp")
    with WatchedSource(lab, folder, "seconds=6", size="3200x1800", rate=1, kbits="50000") as source:
        source.recording(37)
        case.true(source.encoded_in(12) >= 5, "the first two images are encoded again")
        for number in range(2, 6):
            (folder / f"{number}.bmp").unlink()
        source.wait_replay(13)
        case.equal(source.statuses[-1][0], "sending", "the state")


def make_menu(path, paper, ink):
    words = itertools.cycle("Soup of the day 6.50 Caesar salad 11.90 Fish and chips 14.00 Espresso 2.40".split())
    text = path.parent.parent / "menu.txt"
    text.write_text("\n".join(" ".join(itertools.islice(words, 37)) for _ in range(36)))
    font = "font=Liberation Serif:fontsize=15:line_spacing=5"
    return ffmpeg(
        f'-f lavfi -i "color={paper}:s={MENU},drawtext={font}:fontcolor={ink}:textfile={text}:x=9:y=9" -frames:v 1',
        path,
    )


def wait_sharp(screens, original, scene):
    """Waits until each screen shows the image with a PSNR of 36 dB."""
    for screen in screens:
        shot = pathlib.Path(os.environ.get("YOKE_PICTURES", screen.folder), f"menu-{scene}-{screen.name}.png")

        def decibels(screen=screen, shot=shot):
            screen.eye.save(shot)
            filters = "[0]format=gray[shown];[1]format=gray[true];[shown][true]psnr=stats_file=-"
            return float(re.search(rb"psnr_avg:(\S+)", ffmpeg(f"-i {shot} -i {original} -lavfi {filters} -f null"))[1])

        wait_for(f"{scene}: sharp text on {screen.name}", lambda: decibels() > 36, explain=decibels)


def test_players_of_two_releases_show_small_text_sharply(lab):
    need_encoder()
    folder = make_folder(lab, {})
    light, dark = make_menu(folder / "1.png", "white", "black"), make_menu(folder / "2.png", "black", "white")
    ffmpeg(f'-f lavfi -i "color=red:s={MENU}:r={RATE}:d=3" {X264}', folder / "3.mp4")

    class NewScreen(Screen):
        size = MENU

    options = {"has_agent": True, "options": ["ao=null"]}
    screens = [NewScreen(lab, **options), released_screen(lab, NewScreen, **options)]
    decoders = [case.decoder(lab, screen.node, screen.host, driver=DRIVER) for screen in screens]
    start_encoder(lab, f"file:{folder}", size=MENU, kbits_per_s=4000, seconds=15, encrypt=True)
    for screen, decoder in zip(screens, decoders, strict=True):
        case.pair(decoder, screen.node, "enc")
    wait_sharp(screens, light, "switch")
    screens[0].eye.wait("red")
    wait_sharp(screens, light, "second-turn")
    for screen in screens:  # only a keyframe and its detail fill so many datagrams
        drop(screen.host, "udp length > 1000 numgen inc mod 1000000 < 60")
    for decoder in decoders:  # a continuity counter has 4 bits, so one burst counts as at most 15 packets
        wait_stream(decoder, "the loss", lambda stream: stream["lost_packets"] > 0)
    wait_sharp(screens, light, "loss")
    wait_sharp(screens, dark, "next")
    errors = [decoder.status()["self"]["stream"]["decoder_errors"] for decoder in decoders]
    screens[0].eye.wait("red")
    wait_sharp(screens, light, "third-turn")
    case.equal([decoder.status()["self"]["stream"]["decoder_errors"] for decoder in decoders], errors, "decoder errors")


def test_the_screens_of_a_wall_ask_one_after_the_other_and_all_get_the_menu(lab):
    need_encoder()
    menu = ffmpeg(f"-f lavfi -i color=gray:s={MENU},noise=alls=40 -frames:v 1", lab.dir / "menu.bmp")
    start_encoder(lab, f"file:{menu}", size=MENU, kbits_per_s=4000)
    wall = Wall(lab)
    for name in wall.names:
        wall.yoke("pair", name, "enc")
    wall.pair("enc")
    wall.pair("enc", "--wall", "2x2")
    for agent in wall.agents:
        stream = agent.status()["self"]["stream"]
        case.equal((stream["lost_packets"], stream["decoder_errors"]), (0, 0), "lost packets and decoder errors")
