"""A player passes the wraps of MPEG-TS timestamps, which come every 26.5 hours, without loading the stream again."""

import re
import threading

import case
import sound_card
from defaults import add_device
from encryption import open_sender
from fallback import encode
from lab import Lab, wait_for
from screen import BLUE, PORT, RED, Screen, Source, join, make_picture, need_everything

HZ = 90000
WRAP = 1 << 33
LEAD_S = 6
AFTER_S = 4
# libavformat corrects one wrap. With this, the first is like all later ones.
UNCORRECTED = "demuxer-lavf-o=fflags=+nobuffer,correct_ts_overflow=0"
TILE = {"rows": 1, "columns": 2, "row": 1, "column": 1}


class Shifter(threading.Thread):
    """Forwards BLUE to RED without repair data. The timestamps start just before a wrap, and run at `speed`."""

    def __init__(self, lab: Lab, speed: int = 1) -> None:
        super().__init__(daemon=True)
        host = lab.host("shifter")
        self.input, self.output = join(host, BLUE), open_sender(host)
        self.speed = speed
        self.first: int | None = None
        self.latest = 0
        self.start()

    def shift(self, field: bytearray) -> bytes:
        bits = int.from_bytes(field)
        old = (bits >> 33 & 7) << 30 | (bits >> 17 & 0x7FFF) << 15 | bits >> 1 & 0x7FFF
        self.first = old if self.first is None else self.first
        self.latest = new = WRAP - LEAD_S * HZ + (old - self.first) * self.speed
        return (
            bits & 0xF100010001 | (new >> 30 & 7) << 33 | (new >> 15 & 0x7FFF) << 17 | (new & 0x7FFF) << 1
        ).to_bytes(5)

    def run(self) -> None:
        while data := bytearray(self.input.recv(2048)):
            if b"yoke\x02" in data[:16]:
                continue
            for at in range(0, len(data), 188):
                pes = at + 4 + (1 + data[at + 4] if data[at + 3] & 0x20 else 0)
                if data[at + 1] & 0x40 and data.startswith(b"\0\0\1", pes):
                    for field in (pes + 9, pes + 14)[: (data[pes + 7] >> 6).bit_count()]:
                        data[field : field + 5] = self.shift(data[field : field + 5])
            self.output.sendto(data, (RED, PORT))


class LoggingScreen(Screen):
    def start(self) -> None:
        self.env |= sound_card.install_card(self.host)
        self.log = add_device(self, "snd/mpv.log", 0o666)
        self.options += ["--mpv", "log-file=/dev/snd/mpv.log"]
        super().start()

    def logged(self, pattern: str) -> list[str]:
        return re.findall(pattern, self.log.read_text(errors="replace"))


def prepare(lab: Lab, **selection: int) -> tuple[LoggingScreen, Shifter]:
    screen = LoggingScreen(lab, options=[UNCORRECTED])
    screen.play(RED, **selection)
    return screen, Shifter(lab)


def pass_wrap(screen: LoggingScreen, shifter: Shifter) -> None:
    start = screen.wait_fact("picture and sound", lambda facts: facts["picture_ms"] and facts["sound"] == "on")["at"]
    shown = screen.eye.wait("red")
    case.true(shifter.latest < WRAP, "the wrap is ahead")
    wait_for("the wrap has passed", lambda: shifter.latest > WRAP + AFTER_S * HZ)
    screen.eye.wait_moving()
    case.equal(screen.logged(r"Reset playback|Invalid \w+ \w+: 954\S+ -> -?\d\.\d+"), [], "jumps that mpv saw")
    case.equal(len(screen.logged("Opening done: yoke")), 1, "streams")
    case.equal({(one["sound"], one["cause"]) for one in screen.facts if one["at"] >= start}, {("on", "")}, "facts")
    case.equal(screen.eye.seen_since(shown), ["red"], "colours")


def test_our_encoder_plays_through_a_wrap(lab: Lab) -> None:
    screen, shifter = prepare(lab)
    encode(lab, BLUE, "red", encrypt=False)
    pass_wrap(screen, shifter)


def test_an_external_encoder_with_b_frames_plays_through_a_wrap_on_a_wall(lab: Lab) -> None:
    screen, shifter = prepare(lab, **TILE)
    Source(lab, BLUE, make_picture(lab.dir / "red.ts", "red", "-bf", "2", seconds=30))
    pass_wrap(screen, shifter)


def test_the_position_rises_through_many_wraps(lab: Lab) -> None:
    """Each frame lasts two hours. mpv logs such a step, and does not wait for it."""

    def positions() -> list[float]:
        return [float(text) for text in screen.logged(r"Invalid video timestamp: \S+ -> (\S+)\n")]

    need_everything()
    screen = LoggingScreen(lab)
    screen.play(RED)
    Shifter(lab, speed=7200 * 25)
    Source(lab, BLUE, make_picture(lab.dir / "red.ts", "red", seconds=30), "0:v")
    wait_for("four wraps", lambda: max(positions(), default=0) > 4 * WRAP / HZ, explain=lambda: str(positions()[:60]))
