"""Volume, mute, rotation and blanking, set with `yoke set` and measured on the player's output."""

import array
import os
import signal
import threading
import time

import case
from agent import Agent
from defaults import DRIVER, add_device
from lab import Lab, wait_for
from screen import BLUE, HEIGHT, PORT, RED, WIDTH, Eye, Screen, Source, make_picture, need_everything

ID = Screen.node
TONE = 1 / 8  # the amplitude of ffmpeg's sine
WINDOW = 4800  # samples: a tenth of a second
LETTERS = 40  # white pixels of a few letters
# A white square in the top left corner of the video.
CORNER = f"drawbox=x=0:y=0:w={HEIGHT // 4}:h={HEIGHT // 4}:color=white:t=fill"

Box = tuple[int, int, int, int]  # left, top, right, bottom


class Ear(threading.Thread):
    """Receives the samples that the player writes to its ALSA device."""

    def __init__(self, screen: Screen) -> None:
        super().__init__(daemon=True)
        add_device(screen, "snd/controlC0", 0o666)
        config = add_device(screen, "snd/alsa.conf", 0o644)
        config.write_text('pcm.default { type file; slave.pcm { type null }; file "/dev/snd/out" }')
        os.mkfifo(config.with_name("out"))
        config.with_name("out").chmod(0o666)
        self.pipe = os.fdopen(os.open(config.with_name("out"), os.O_RDWR), "rb")
        self.peaks: list[float] = []
        self.start()

    def run(self) -> None:
        while True:
            self.peaks.append(max(map(abs, array.array("f", self.pipe.read(4 * WINDOW)))))

    def wait_gain(self, gain: float) -> None:
        """Until half a second in a row has the tone at that gain."""
        start = len(self.peaks)

        def is_steady() -> bool:
            last = self.peaks[start:][-5:]
            return len(last) == 5 and all(abs(peak - gain * TONE) <= gain * TONE / 10 for peak in last)

        wait_for(f"a gain of {gain}", is_steady, explain=lambda: f"peaks {self.peaks[-10:]}")

    def loudest_of_next(self, seconds: int) -> float:
        start = len(self.peaks)
        wait_for("samples", lambda: len(self.peaks) >= start + 10 * seconds)
        return max(self.peaks[start:])


class Speaker(Screen):
    ear: Ear | None = None

    def start(self) -> None:
        self.ear = self.ear or Ear(self)
        self.env["ALSA_CONFIG_PATH"] = "/dev/snd/alsa.conf"
        super().start()


def send(lab: Lab, group: str, colour: str, *options: str) -> Source:
    need_everything()
    source = Source(lab, group, make_picture(lab.dir / f"{colour}.ts", colour, *options))
    case.encoder(lab, colour, source.host, media={"group": group, "port": PORT})
    return source


def show_red(lab: Lab, screen: Screen) -> Agent:
    decoder: Agent = case.decoder(lab, ID, screen.host, driver=DRIVER, name="Lobby, east")
    case.pair(decoder, ID, "red")
    return decoder


def change(decoder: Agent, *settings: str) -> None:
    case.exits(decoder.yoke("set", ID, *settings), 0, f"set {settings}")


def white_box(eye: Eye) -> Box | None:
    pixels = eye.picture()
    white = [divmod(at, eye.line) for at in range(0, len(pixels), 4) if min(pixels[at : at + 3]) > 200]
    rows, columns = [row for row, _ in white], [offset // 4 for _, offset in white]
    return (min(columns), min(rows), max(columns) + 1, max(rows) + 1) if white else None


def wait_box(eye: Eye, wanted: Box) -> None:
    def is_there() -> bool:
        found = white_box(eye)
        return found is not None and all(abs(a - b) <= 3 for a, b in zip(found, wanted, strict=True))

    wait_for(f"white at {wanted}", is_there, explain=lambda: f"it is at {white_box(eye)}")


def is_black(eye: Eye) -> bool:
    pixels = eye.picture()
    return not any(any(pixels[channel::4]) for channel in range(3))


def test_volume_and_mute_hold_across_switches_and_restarts(lab: Lab) -> None:
    send(lab, RED, "red")
    send(lab, BLUE, "blue")
    screen = Speaker(lab, has_agent=True)
    ear = screen.ear
    assert ear is not None
    decoder = show_red(lab, screen)
    ear.wait_gain(1)
    start = screen.eye.wait("red")
    change(decoder, "volume=50")
    ear.wait_gain(0.5**3)
    change(decoder, "mute=on")
    ear.wait_gain(0)
    case.equal(screen.eye.seen_since(start), ["red"], "colours")

    muted = len(ear.peaks)
    case.pair(decoder, ID, "blue")  # the servo mutes and unmutes while it catches up
    case.equal(ear.loudest_of_next(1), 0, "after a switch")
    os.kill(screen.player(), signal.SIGKILL)
    case.equal(ear.loudest_of_next(2), 0, "after a restart of the player")
    decoder.kill()
    screen.process.kill()
    screen.start()
    decoder.start()
    decoder.wait_state("active")
    case.equal((ear.loudest_of_next(1), max(ear.peaks[muted:])), (0, 0), "after a power cut, and at any time")

    change(decoder, "mute=off")
    ear.wait_gain(0.5**3)
    change(decoder, "volume=")
    ear.wait_gain(1)


def test_volume_scales_the_players_own_option(lab: Lab) -> None:
    send(lab, RED, "red")
    screen = Speaker(lab, has_agent=True, options=["volume=80"])
    assert screen.ear is not None
    decoder = show_red(lab, screen)
    screen.ear.wait_gain(0.8**3)
    change(decoder, "volume=50")
    screen.ear.wait_gain(0.4**3)


def turn_around(lab: Lab, *options: str) -> None:
    send(lab, RED, "red", "-vf", f"drawbox=color=red:t=fill,{CORNER}")
    screen = Screen(lab, has_agent=True, options=options)
    decoder = show_red(lab, screen)
    side = HEIGHT // 4
    small, narrow = side * HEIGHT // WIDTH, HEIGHT * HEIGHT // WIDTH  # turned sideways, the video shrinks
    left, right = (WIDTH - narrow) // 2, (WIDTH + narrow) // 2
    boxes = {
        90: (right - small, 0, right, small),
        180: (WIDTH - side, HEIGHT - side, WIDTH, HEIGHT),
        0: (0, 0, side, side),
        270: (left, HEIGHT - small, left + small, HEIGHT),
    }
    desk = case.observe(lab)
    for degrees, box in boxes.items():
        change(decoder, f"rotate={degrees}")
        wait_box(screen.eye, box)
    case.equal({heard.frame["body"]["state"] for heard in desk.select("ann", ID)}, {"active"}, "states")
    decoder.kill()
    killed = time.monotonic()
    os.kill(screen.player(), signal.SIGKILL)
    wait_for("the window has gone", lambda: "black" in screen.eye.seen_since(killed))
    wait_box(screen.eye, boxes[270])


def test_rotation_without_a_gpu(lab: Lab) -> None:
    turn_around(lab, "vo=x11")


def test_rotation_with_opengl(lab: Lab) -> None:
    turn_around(lab, "vo=gpu", "gpu-sw=yes")


def test_text_turns_too(lab: Lab) -> None:
    screen = Screen(lab, has_agent=True)
    decoder = case.decoder(lab, ID, screen.host, driver=DRIVER, name="I")  # above the longer "No source"

    def is_wide() -> bool | None:
        box = white_box(screen.eye)
        return None if box is None else box[2] - box[0] > box[3] - box[1]

    def ink_is_on_the_left() -> bool:
        pixels, line = screen.eye.picture(), screen.eye.line
        white = [at % line < line // 2 for at in range(0, len(pixels), 4) if min(pixels[at : at + 3]) > 200]
        return 2 * sum(white) > len(white)

    wait_for("upright text", is_wide)
    change(decoder, "rotate=90")
    wait_for("text turned clockwise", lambda: is_wide() is False and ink_is_on_the_left())
    change(decoder, "rotate=270")
    wait_for("text turned anticlockwise", lambda: is_wide() is False and not ink_is_on_the_left())


def test_the_plain_background_fills_a_turned_screen(lab: Lab) -> None:
    def fills() -> bool:
        return max(screen.eye.picture()[:3]) > 40

    send(lab, RED, "red")
    screen = Screen(lab, has_agent=True)
    decoder = show_red(lab, screen)
    change(decoder, "rotate=270")
    wait_for("bars beside the video", lambda: not fills())
    case.exits(decoder.yoke("unpair", ID, "--wait", "idle"), 0, "unpair")
    screen.eye.wait("plain")
    wait_for("the background in the corner", fills)
    case.pair(decoder, ID, "red")
    screen.eye.wait("red")
    wait_for("bars beside the video again", lambda: not fills())


def test_turning_a_paused_stream_is_no_trouble(lab: Lab) -> None:
    send(lab, RED, "red")
    screen = Screen(lab)
    screen.play(RED, hold_ms=2000)
    screen.eye.wait("red")
    screen.send("output", rotate=180, volume=100)
    screen.eye.wait("white")  # the moving bar is at the top
    case.equal({facts["trouble"] for facts in screen.facts if "Landlock" not in facts["trouble"]}, {""}, "trouble")


def test_a_screen_that_is_off_is_black_silent_and_healthy(lab: Lab) -> None:
    send(lab, RED, "red")
    screen = Speaker(lab, has_agent=True)
    assert screen.ear is not None
    decoder = show_red(lab, screen)
    screen.ear.wait_gain(1)
    faults = decoder.status()["self"]["faults"]
    change(decoder, "power=off")
    wait_for("black", lambda: is_black(screen.eye))
    screen.ear.wait_gain(0)

    desk = case.observe(lab)
    desk.send("evt", {"event": "identify", "detail": {"screens": [ID], "seconds": 3}})
    start = time.monotonic()
    screen.eye.wait_ink(lambda ink: ink > LETTERS)
    wait_for("black again", lambda: is_black(screen.eye))
    case.equal(screen.ear.loudest_of_next(3), 0, "sound")
    found = decoder.status()["self"]
    case.equal((found["state"], found["faults"]), ("active", faults), "state and faults")
    os.kill(screen.player(), signal.SIGKILL)
    decoder.wait_state("pending")
    decoder.wait_state("active")
    case.equal(screen.eye.seen_since(start), ["black"], "colours, also during a restart of the player")

    change(decoder, "power=on")
    screen.eye.wait("red")
    screen.eye.wait_moving()
    screen.ear.wait_gain(1)
