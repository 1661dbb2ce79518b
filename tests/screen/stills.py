"""Desktops and images that stand still, and what happens when they change."""

import contextlib
import ctypes
import itertools
import mmap
import os
import pathlib
import re
import signal
import subprocess
import time
from collections.abc import Callable

import bars
import case
import file_source
from encoding import child_of, need_encoder
from file_source import FileSource
from lab import Lab, wait_for
from media_capture import GREEN, HEIGHT, WIDTH, Desktop, Encoder
from previews import Rig
from repair import DRIVER, drop, released_screen, wait_stream
from screen import PORT, RED, USER, Screen, time_stamp
from timing import FrameEnds, start_encoder

REST_RATE = 5
WHITE = (255, 255, 255)


class Client:
    """Draws on a desktop, and moves its pointer."""

    def __init__(self, desktop: Desktop) -> None:
        self._xlib = ctypes.CDLL("libX11.so.6")
        self._xlib.XOpenDisplay.restype = ctypes.c_void_p
        self._connection = ctypes.c_void_p(self._xlib.XOpenDisplay(desktop.display.encode()))
        case.true(self._connection, f"a connection to {desktop.display}")
        self._root, self._context = self._call("XDefaultRootWindow"), self._call("XDefaultGC", 0)
        self._window = self._call("XCreateSimpleWindow", self._root, 0, 0, WIDTH, HEIGHT, 0, None, self._pixel(GREEN))
        self._call("XMapWindow", self._window)

    @staticmethod
    def _pixel(color: tuple[int, ...]) -> ctypes.c_ulong:
        return ctypes.c_ulong(int.from_bytes(bytes(color), "big"))

    def _call(self, name: str, *arguments: object) -> ctypes.c_void_p:
        function = getattr(self._xlib, name)
        function.restype = ctypes.c_void_p
        result = ctypes.c_void_p(function(self._connection, *arguments))
        self._xlib.XSync(self._connection, False)
        return result

    def fill(self, color: tuple[int, ...], top: int = 0, height: int = HEIGHT) -> None:
        self._call("XSetForeground", self._context, self._pixel(color))
        self._call("XFillRectangle", self._window, self._context, 0, top, WIDTH, height)

    def point(self, x: int, y: int) -> None:
        self._call("XWarpPointer", None, self._root, 0, 0, 0, 0, x, y)


def frame_times(encoder: Encoder) -> list[float]:
    stream = encoder.recording()
    return [stamp / 90000 for at in range(0, len(stream), 188) if (stamp := time_stamp(stream[at : at + 188]))]


def wait_rest(times: Callable[[], list[float]]) -> None:
    first = len(times())

    def gaps() -> list[float]:
        return [later - earlier for earlier, later in itertools.pairwise(times()[first:][-4:])]

    wait_for("the rate of a still picture", lambda: sum(0.17 < gap < 0.26 for gap in gaps()) == 3, explain=gaps)


def white_rows(encoder: Encoder) -> list[list[int]]:
    """For each new picture, the white rows in its middle column, which have twice the desktop's height."""
    column = bars.frames(encoder.recording())[3 * (bars.WIDTH // 2) :: 3 * bars.WIDTH]
    frames = ([y for y in range(bars.HEIGHT) if column[at + y] > 128] for at in range(0, len(column), bars.HEIGHT))
    return [rows for rows, _ in itertools.groupby(frames)]


def expect_pictures(encoder: Encoder, *wanted: range) -> None:
    """The whole history counts, because the encoder's scan would soon hide a wrong update."""
    pictures = [list(rows) for rows in wanted]
    wait_for(f"white in {wanted}", lambda: white_rows(encoder) == pictures, explain=lambda: white_rows(encoder))


def test_a_desktop_rests_between_changes_on_any_server(lab: Lab) -> None:
    for depth, options in ((24, ()), (24, ("-extension", "DAMAGE")), (24, ("-extension", "MIT-SHM")), (16, ())):
        desktop = Desktop(lab, depth, options)
        client = Client(desktop)
        client.point(0, 0)
        client.fill((0, 0, 0))
        with desktop.start() as encoder:
            wait_rest(lambda encoder=encoder: frame_times(encoder))
            client.fill(WHITE, 100, 80)
            expect_pictures(encoder, range(0), range(50, 90))
            client.fill(WHITE, 60, 41)
            client.fill(WHITE, 71, 1)
            expect_pictures(encoder, range(0), range(50, 90), range(30, 90))


def test_the_pointer_moves_without_a_trail(lab: Lab) -> None:
    desktop, square = Desktop(lab), lab.dir / "square.xbm"
    square.write_text(
        "#define s_width 32\n#define s_height 32\n#define s_x_hot 16\n#define s_y_hot 16\n"
        "static char s_bits[] = {\n" + ",".join(["0xff"] * 128) + "};\n"
    )
    desktop.run("xsetroot", "-cursor", square, square, "-fg", "white")
    client, history_of_rows = Client(desktop), []
    client.fill((0, 0, 0))
    with desktop.start() as encoder:
        for y, rows in ((90, range(37, 53)), (4, range(10)), (176, range(80, 90))):
            client.point(WIDTH // 2, y)
            history_of_rows.append(rows)
            expect_pictures(encoder, *history_of_rows)


def test_a_change_that_the_server_does_not_report_is_found(lab: Lab) -> None:
    with Desktop(lab, options=("-fbdir", lab.dir)).start() as encoder, open(lab.dir / "Xvfb_screen0", "r+b") as file:
        wait_rest(lambda: frame_times(encoder))
        mmap.mmap(file.fileno(), 0)[-4 * WIDTH * HEIGHT :] = b"\xff" * 4 * WIDTH * HEIGHT
        encoder.wait_bars("the change", colors=[WHITE] * 4)


def test_unreported_changes_keep_their_rate_while_the_pointer_moves(lab: Lab) -> None:
    desktop = Desktop(lab, options=("-fbdir", lab.dir))
    client, levels, size = Client(desktop), itertools.cycle(range(0, 250, 5)), 4 * WIDTH * 40
    with desktop.start() as encoder, open(lab.dir / "Xvfb_screen0", "r+b") as file:
        pixels = mmap.mmap(file.fileno(), 0)

        def changes_in_every_frame() -> bool:
            for step, level in enumerate(itertools.islice(levels, 200)):
                client.point(level, 10)
                if 10 < step < 140:  # no scan may find a change while the pointer rests
                    pixels[-size:] = bytes([level]) * size
                time.sleep(0.02)
            seen = bars.frames(encoder.recording())[:: -3 * bars.WIDTH * bars.HEIGHT]  # each one's last pixel
            return "cccc" in "".join("c" if abs(a - b) > 10 else "-" for a, b in itertools.pairwise(seen))

        wait_for("four changed frames in a row", changes_in_every_frame)


def test_a_thousand_changes_a_second_keep_the_frame_rate(lab: Lab) -> None:
    desktop = Desktop(lab)
    client = Client(desktop)
    with desktop.start() as encoder:
        encoder.wait_status("sending")
        first = len(frame_times(encoder))
        for number in range(2000):
            client.fill((number % 256, 0, 0))
            time.sleep(0.001 - time.monotonic() % 0.001)
        client.fill(WHITE)
        times = frame_times(encoder)[first:]
        case.true(len(times) <= 10 * (times[-1] - times[0]) + 2, f"over 10 frames per second: {times}")
        encoder.wait_bars("the last change", colors=[WHITE] * 4)


def test_an_image_sharpens_and_stays_sharp(lab: Lab) -> None:
    image = file_source.ffmpeg(
        "-f lavfi -i color=gray:s=192x108,noise=alls=60,format=gray -frames:v 1", lab.dir / "noise.png"
    )
    with FileSource(image, rate=30, kbits="200") as source:
        wait_rest(lambda: source.times)
        report = file_source.ffmpeg(
            f"-f mpegts -i - -i {image} -lavfi [0]format=gray[sent];[sent][1]psnr=stats_file=- -f null",
            data=source.recording(),
        )
    decibels = [float(value) for value in re.findall(rb"psnr_avg:(\S+)", report)]
    case.true(decibels[-1] > max(decibels[0] + 6, max(decibels) - 0.5), f"PSNR of each frame: {decibels}")


def test_ffmpeg_probes_a_still_picture_no_longer_than_a_video(lab: Lab) -> None:
    (lab.dir / "red.png").write_bytes(file_source.image("red"))
    with FileSource(lab.dir / "red.png", rate=30) as source:
        log = subprocess.run(
            ["ffprobe", "-v", "verbose", "-"], input=source.recording(7), capture_output=True, check=True
        ).stderr.decode()
    case.true("max_analyze_duration 5000000 reached" in log, f"ffplay would still be waiting:\n{log}")


def test_a_request_for_a_keyframe_ends_the_rest(lab: Lab) -> None:
    (lab.dir / "red.png").write_bytes(file_source.image("red"))
    with FileSource(lab.dir / "red.png", rate=30) as source:

        def is_answered_before_the_next_repeat() -> bool:
            wait_rest(lambda: source.times)
            first = len(source.times)
            source.link.send(b"k")
            source.wait("two frames", lambda: len(source.times) > first + 1)
            is_keyframe = source.packets[source.starts[first]][5] & 0x40
            return bool(is_keyframe) and source.times[first + 1] - source.times[first - 1] < 1 / REST_RATE

        source.wait("an early keyframe", is_answered_before_the_next_repeat)


def make_slides(lab: Lab) -> pathlib.Path:
    need_encoder()
    (folder := lab.dir / "slides").mkdir()
    for color in ("red", "blue"):
        (folder / f"{color}.png").write_bytes(file_source.image(color))
    return folder


def test_a_folder_rests_with_steady_audio_and_wakes_before_the_next_image(lab: Lab) -> None:
    with FileSource(make_slides(lab), "seconds=4", rate=30) as source:
        file_source.expect_runs(source.colours(5), [("blue", 4)], "the first image")
        times = [at - source.times[0] for at in source.times]
        case.true(
            sum(1.9 < at < 2.9 for at in times) <= REST_RATE + 1 < sum(3 < at < 4 for at in times), f"frames at {times}"
        )
        case.true(len(bars.samples(source.recording())) > 4.8 * bars.RATE, "the audio has no gaps")


def test_a_resting_screen_repairs_loss_and_notices_a_frozen_encoder(lab: Lab) -> None:
    encoder = start_encoder(lab, "desktop", {"DISPLAY": Desktop(lab).display})
    screen = Screen(lab, has_agent=True)
    decoder = case.decoder(lab, "screen-1", screen.host, driver=DRIVER)
    case.pair(decoder, "screen-1", "enc")
    wait_stream(decoder, "the low rate", lambda stream: stream["frame_rate"] == REST_RATE)
    logged = len(decoder.process.log())
    drop(screen.host, "numgen inc mod 7 == 6")
    found = wait_stream(decoder, "repairs", lambda stream: stream["repaired_packets"] > 20)
    case.equal(
        (found["state"], found["stream"]["lost_packets"], found["stream"]["decoder_errors"]),
        ("active", 0, 0),
        "state, loss, errors",
    )
    case.true("media-pending" not in decoder.process.log()[logged:], decoder.process.log())
    process, stopped_at = child_of(encoder), time.monotonic()
    os.kill(process, signal.SIGSTOP)
    decoder.wait_status("the silence is reported", lambda status: status["self"]["state"] != "active")
    case.within(time.monotonic() - stopped_at, 4.5, "from the freeze to the report")
    with contextlib.suppress(ProcessLookupError):
        os.kill(process, signal.SIGCONT)


def test_a_resting_image_has_a_preview(lab: Lab) -> None:
    rig, ends = Rig(lab), FrameEnds(lab.host("tap"))
    start_encoder(lab, f"file:{make_slides(lab)}/red.png", encrypt=False)
    wait_rest(lambda: [at for at, _ in ends.frames])
    rig.client.picture(rig.client.ask(RED, PORT), "a preview").expect(100, 100, (255, 0, 0), "the image")


def watch_two_releases(lab: Lab, change_to: Callable[[str], None]) -> None:
    """Three threads make the old player hold two frames back, as a copying hardware decoder does."""
    screens = Screen(lab, options=["ao=null"]), released_screen(lab, options=["ao=null", "vd-lavc-threads=3"])
    for screen in screens:
        screen.play(RED)
    for color in ("red", "blue", "red"):
        change_to(color)
        for screen in screens:
            screen.eye.wait(color)
        screens[0].wait_fact("a low rate", lambda facts: 0 < facts["frame_rate"] < 2 * REST_RATE)
    for screen in screens:
        playing = [facts for facts in screen.facts if facts.get("picture_ms")]
        problems = {
            (facts["cause"], facts["key_frame_requests"], facts["decoder_errors"], facts["still_ms"] >= 3000)
            for facts in playing
        }
        case.equal(problems, {("", 0, 0, False)}, f"{screen.name}: fault, keyframe requests, errors, frozen")
        case.equal(playing[-1]["sound"], screens[0].fact()["sound"], f"{screen.name}: sound")


def test_players_of_two_releases_show_a_resting_desktop(lab: Lab) -> None:
    desktop = Desktop(lab)
    start_encoder(lab, "desktop", {"DISPLAY": desktop.display}, frame_rate=30, encrypt=False)
    watch_two_releases(lab, lambda color: desktop.run("xsetroot", "-solid", color))


def test_players_of_two_releases_show_slides(lab: Lab) -> None:
    start_encoder(lab, f"file:{make_slides(lab)}", frame_rate=30, seconds=6, encrypt=False)
    watch_two_releases(lab, lambda _: None)


def test_ffplay_and_vlc_follow_a_resting_desktop(lab: Lab) -> None:
    case.need_program("vlc")
    desktop, folder = Desktop(lab), lab.dir / "vlc"
    start_encoder(lab, "desktop", {"DISPLAY": desktop.display}, frame_rate=30, encrypt=False)
    screen = Screen(lab)  # after the encoder has connected, because its X server takes the same display number
    ends, frames = FrameEnds(lab.host("tap")), folder / "frames"
    folder.mkdir()
    folder.chmod(0o777)
    screen.host.spawn(
        "ffplay",
        ["ffplay", "-nostats", "-noborder", f"udp://{RED}:{PORT}?localaddr={screen.host.address}"],
        {"DISPLAY": screen.display},
    )
    vlc = lab.host("vlc").spawn(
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
            f"--yuv-file={frames}",
            f"udp://@{RED}:{PORT}",
        ],
        {"HOME": str(folder)},
    )

    def color_in_vlc() -> str | None:
        complete = frames.read_bytes().split(b"FRAME\n")[1:-1] if frames.exists() else []
        return (
            ("red" if complete[-1][WIDTH * HEIGHT * 21 // 16] > 200 else "blue") if complete else None
        )  # by the V plane

    for color in ("red", "blue"):
        wait_rest(lambda: [at for at, _ in ends.frames])
        desktop.run("xsetroot", "-solid", color)
        screen.eye.wait(color)
        wait_for(
            f"{color} in VLC",
            lambda color=color: color_in_vlc() == color,
            explain=lambda: f"{color_in_vlc()}\n{vlc.log()[-500:]}",
        )
