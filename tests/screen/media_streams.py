"""Irregular transport streams on a real player: what is seen and heard, and which cause is reported."""

import itertools
import re
import statistics
import time

import case
import transport as ts
from defaults import DRIVER, add_device
from lab import wait_for
from screen import PORT, RATE, Screen
from transport import AUDIO, VIDEO

H264, MP2, ADTS, AC3 = 0x1B, 0x03, 0x0F, 0x81  # stream types
METER = (
    "af=lavfi=[aresample=8000,astats=metadata=1:reset=1,ametadata=print:"
    "key=lavfi.astats.1.Zero_crossings_rate:file=/dev/dri/meter:direct=1]"
)


def coloured(cases):
    """Alternating colours tell each stream from the one before."""
    return zip(itertools.cycle(("red", "blue")), cases, strict=False)


class Television(Screen):
    """A screen with a simulated sound card, and a sender. The sandbox lets mpv write to devices only."""

    def __init__(self, lab, *options, has_agent=False):
        super().__init__(lab, options=["ao=null", "log-file=/dev/dri/log", METER, *options], has_agent=has_agent)
        self.sender = ts.Sender(lab)
        self.numbers = itertools.count(1)
        self.agent = case.decoder(lab, self.node, self.host, driver=DRIVER) if has_agent else None

    def start(self):
        self.log, self.meter = (add_device(self, f"dri/{name}", 0o666) for name in ("log", "meter"))
        super().start()

    def tune(self, stream, **selection):
        number = next(self.numbers)
        group = f"239.10.1.{number}"
        if self.agent:
            case.encoder(self.lab, f"channel-{number}", media={"group": group, "port": PORT, **selection})
            case.pair(self.agent, self.node, f"channel-{number}", wait="applied")
        else:
            self.play(group, **selection)
            wait_for("the player is listening", lambda: self.fact()["generation"] == self.generation)
        self.sender.send(stream, group)

    def expect_video(self, colour):
        self.eye.wait(colour)
        self.eye.wait_moving()

    def expect_tone(self, hertz, what="audio"):
        def readings():
            return re.findall(r"^(frame.*)\n.*=([\d.]+)\n", self.meter.read_text(), re.MULTILINE)

        def pitch():
            new = [float(rate) * 4000 for frame, rate in readings()[-10:] if frame not in old]
            return statistics.median(new) if len(new) == 10 else 0

        old = dict(readings())
        wait_for(
            f"{what} at {hertz} Hz",
            lambda: abs(pitch() / hertz - 1) < 0.15,
            explain=lambda: f"{pitch()} Hz, {self.fact()}",
        )

    def expect_no_freeze(self, start, end):
        """Between these positions in the stream."""
        self.sender.wait_until(end)
        moves = [at - self.sender.started for at in self.eye.moves]
        length, at = max(
            (b - a, a) for a, b in itertools.pairwise([start, *(at for at in moves if start < at < end), end])
        )
        print(f"longest frame: {length:.2f} s at {at:.1f} s")
        case.within(length, 1.5, "the longest frame")

    def expect_cause(self, code):
        return self.agent.wait_status(code, lambda status: (status["self"]["verdict"] or {}).get("code") == code)[
            "self"
        ]

    def loads(self):
        return self.log.read_text().count("Opening done: yoke://")


def test_video_plays_when_announced_audio_is_missing_or_unusable(lab):
    tv = Television(lab)
    for colour, (damage, state) in coloured(
        (
            (lambda stream: ts.without(stream, AUDIO), "off"),
            (lambda stream: ts.edited(stream, AUDIO, ts.scramble), "bad-track"),
            (lambda stream: ts.edited(stream, AUDIO, ts.garble), "bad-track"),
            (lambda stream: ts.joined_at(ts.delayed(stream, AUDIO, 6), 6), "bad-track"),
        )
    ):
        tv.tune(damage(ts.channel(lab, colour)))
        tv.expect_video(colour)
        tv.expect_no_freeze(1, 4)
        tv.wait_fact(
            f"audio is {state}", lambda facts, state=state: (facts["sound"], facts["frame_rate"]) == (state, RATE)
        )
    tv.tune(ts.channel(lab, "red"))
    tv.expect_tone(440, "the next channel")


def test_audio_may_start_stop_and_return(lab):
    tv = Television(lab)
    for colour, is_announced in coloured((True, False)):
        stream = ts.channel(lab, colour)
        for gap in ((0, 2), (6, 9)):
            stream = ts.without(stream if is_announced else ts.relabelled(stream, {VIDEO: H264}, *gap), AUDIO, *gap)
        tv.tune(stream)
        tv.expect_video(colour)
        tv.expect_tone(440)
        tv.expect_no_freeze(1, 11)
        tv.expect_tone(440, "audio after the gap")


def test_late_audio_causes_no_restart(lab):
    tv = Television(lab)
    tv.tune(ts.joined_at(ts.delayed(ts.channel(lab, "red"), AUDIO, 2), 2.2))
    tv.expect_no_freeze(4, 10)
    tv.expect_tone(440)
    case.equal(tv.loads(), 1, "streams opened")


def test_audio_codecs_play_from_the_middle_even_when_mislabelled(lab):
    tv = Television(lab)
    for colour, (codec, label) in coloured(
        (
            ("aac -mpegts_flags latm", None),
            ("aac -mpegts_flags latm", ADTS),
            ("aac", MP2),
            ("mp2", AC3),
            ("ac3 -mpegts_flags system_b", None),
            ("eac3", None),
            ("libopus", None),
            ("s302m -ac 2 -strict -2", None),
        )
    ):
        stream = ts.joined_at(ts.channel(lab, colour, f"-c:a {codec}", seconds=10), 0.6)
        tv.tune(ts.relabelled(stream, {VIDEO: H264, AUDIO: label}) if label else stream)
        tv.expect_video(colour)
        tv.expect_tone(440, f"{codec} labelled {label}")


def test_the_source_selects_program_and_language(lab):
    tv = Television(lab, has_agent=True)
    for colour in ("red", "blue"):
        ts.channel(lab, colour)
    tones = " ".join(f"-f lavfi -i sine={hertz}:r=48000" for hertz in (700, 1100, 1700))
    stream = ts.mux(
        f"-i {lab.dir}/red.ts -i {lab.dir}/blue.ts {tones} -map 0:v -map 2 -map 3 -map 4 -map 1 -c:v copy "
        "-metadata:s:1 language=eng -disposition:1 visual_impaired "
        "-metadata:s:2 language=eng -metadata:s:3 language=ger "
        "-program program_num=5:st=5 -program program_num=7:st=0:st=1:st=2:st=3 -program program_num=9:st=4:st=5"
    )
    for selection, colour, hertz in (
        ({}, "red", 1100),
        ({"program": 9, "language": "fr"}, "blue", 440),
        ({"language": "de"}, "red", 1700),
    ):
        tv.tune(stream, **selection)
        tv.expect_video(colour)
        tv.expect_tone(hertz)
    tv.tune(stream, program=8)
    tv.expect_cause("program-missing")
    why = tv.agent.yoke("why", tv.node).out
    case.true("available: 7, 9" in why, why)


def test_only_interlaced_video_is_deinterlaced(lab):
    """A white box moves across black. Woven fields give its edges a comb; the progressive stream must keep that."""
    tv = Television(lab)
    box = (
        "color=black:s=320x180:r=50[a];color=white:s=40x100:r=50[b];"
        "[a][b]overlay=x='mod(n*10,280)':y=60,interlace=lowpass=0"
    )

    def is_combed():
        picture = tv.eye.picture()
        rows = (picture[y * tv.eye.line + 1 : (y + 1) * tv.eye.line : 4] for y in (100, 101, 102))
        return sum(abs(a - b) > 120 and abs(c - b) > 120 for a, b, c in zip(*rows, strict=True)) > 5

    for colour, (coding, combed) in coloured(
        (
            ("tff -c:v libx264 -preset ultrafast -flags +ildct", False),
            ("prog -c:v libx264 -preset ultrafast", True),
            ("tff -q:v 2 -flags +ildct", False),
        )
    ):
        tv.tune(ts.mux(f"-f lavfi -i {box} -g 12 -vf drawbox=h=30:c={colour}:t=fill,setfield={coding}"))
        tv.expect_video(colour)
        samples = []
        for _ in range(15):
            samples.append(is_combed())
            time.sleep(1 / RATE)
        case.equal(statistics.mode(samples), combed, f"combing with {coding}")


def test_a_stream_with_one_keyframe_may_start_late_and_pause(lab):
    tv = Television(lab)
    tv.tune([(at + (5 if at < 2 else 10), packet) for at, packet in ts.channel(lab, "red", "-g 9999")])
    tv.expect_no_freeze(5, 7)
    tv.expect_no_freeze(12, 16)
    tv.expect_tone(440)
    case.equal((tv.loads(), {facts.get("cause", "") for facts in tv.facts}), (1, {""}), "streams opened, and causes")


def test_each_cause_is_reported_and_clears(lab):
    tv = Television(lab, has_agent=True)
    good = ts.channel(lab, "red")
    camera = [(n / RATE, b"\x80\x60" + n.to_bytes(2, "big") + bytes(7) + b"\1\x41" + bytes(500)) for n in range(750)]
    for code, stream in (
        ("no-video", ts.without(good, VIDEO)),
        ("unsupported-payload", camera),
        ("empty-stream", ts.without(ts.without(good, VIDEO), AUDIO)),
        ("unsupported-payload", ts.edited(good, VIDEO, ts.garble)),
    ):
        tv.tune(stream)
        case.equal(tv.expect_cause(code)["state"], "pending", f"state with {code}")
    tv.tune([(at, ts.scramble(packet) if 2 < at < 6 and ts.pid(packet) == VIDEO else packet) for at, packet in good])
    tv.expect_video("red")
    tv.expect_cause("scrambled")
    why = tv.agent.yoke("why", tv.node).out
    case.true(re.search("^BROKEN.*scrambled", why, re.MULTILINE), why)
    tv.agent.wait_state("active")
    tv.expect_video("red")


def test_oversized_frames_are_reported(lab):
    tv = Television(lab)
    frame = ts.channel(lab, "red", "-s 8192x4608 -an -frames:v 1")
    tv.tune([(n / 2, packet) for n in range(40) for _, packet in frame])
    tv.wait_fact("the limit is named", lambda facts: "larger than 8192x4352" in facts.get("cause_detail", ""))


def test_a_slow_decoder_is_reported(lab):
    """A filter limits the frame rate as a slow CPU would."""
    tv = Television(lab, "vf=lavfi=[realtime=speed=0.6]", has_agent=True)
    tv.tune(ts.channel(lab, "red"))
    tv.expect_cause("decoder-too-slow")
    tv.expect_video("red")
