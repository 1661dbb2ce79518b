"""The picture keeps its delay, and stays with the sound, on displays and sound cards that have clocks of their own."""

import contextlib
import os
import re
import signal
import time

import case
from encoding import MEDIA, child_of, need_encoder, source
from lab import PATIENCE, wait_for
from screen import PORT, RED, join
from sound_card import IDEAL, Traits
from stick import Stick
from tv_rig import ASLEEP_HZ, Tv

PERIOD_S = 2  # that is judged at once
LOG_DELAY_S = 0.2  # of the sound card
STALL_S = 0.3
VIDEO_PID, AUDIO_PID = 0x100, 0x101
SLOW_VERDICT_S = 6  # the player needs 5 s to blame its decoder


class Room:
    """A stick, and its stream on a TV."""

    def __init__(self, lab, tv, rate=60, sound=IDEAL):
        self.lab, self.tv = lab, tv
        self.stick = Stick(lab.host("enc"), tv.size, rate, sound)
        self.encoder = None
        tv.play(RED)  # before the first keyframe

    def send(self, **members):
        need_encoder()
        driver = source("capture:/dev/video0", frame_rate=round(self.stick.rate), encrypt=False, **members)
        self.encoder = case.encoder(self.lab, host=self.stick.host, media=MEDIA, driver=driver, start=False).start(
            env=self.stick.env
        )
        return self.wait_picture()

    def send_with_ffmpeg(self, options):
        command = (
            "ffmpeg -nostdin -v error -f v4l2 -i /dev/video0 -fps_mode passthrough "
            "-enc_time_base:v 1:90000 -pix_fmt yuv420p "
            f"-c:v libx264 -preset ultrafast -tune zerolatency -g 30 {options} -muxdelay 0 -flush_packets 1 "
            f"-f mpegts udp://{RED}:{PORT}?pkt_size=1316"
        )
        self.stick.host.spawn("ffmpeg", command.split(), self.stick.env)
        return self.wait_picture()

    def play(self, **selection):
        self.tv.play(RED, **selection)
        return self.wait_picture()

    def wait_picture(self):
        self.tv.wait_fact(
            "a picture", lambda facts: facts["generation"] == self.tv.generation and facts["picture_ms"] > 0
        )
        return self

    def expect(self, what, is_good):
        """A busy host disturbs single periods, so this waits for a good one that begins after the call."""
        start, seen = time.monotonic(), [None]

        def look():
            end = time.monotonic() - LOG_DELAY_S
            seen[0] = self.stick.viewing(self.tv.refresh, self.tv.host if self.tv.sound else None, end - PERIOD_S, end)
            return end - PERIOD_S >= start and is_good(seen[0])

        wait_for(what, look, explain=lambda: f"{seen[0]}; {self.tv.fact()}")

    def expect_lip_sync(self, distance_ms, frames_per_s):
        self.expect(
            "the picture is with the sound",
            lambda seen: (
                seen.distance_ms < distance_ms * PATIENCE
                and seen.dropouts == 0
                and seen.frames_per_s > frames_per_s / PATIENCE
            ),
        )

    def expect_delay(self, delay_ms, frames_per_s):
        self.expect(
            "the delay is short",
            lambda seen: seen.picture_ms < delay_ms * PATIENCE and seen.frames_per_s > frames_per_s / PATIENCE,
        )

    def expect_no_blame(self):
        self.tv.wait_fact("no fault", lambda facts: not facts["cause"])
        case.equal(self.tv.fact()["starts"], 1, "starts of the player")


@contextlib.contextmanager
def stopped(pid):
    os.kill(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(pid, signal.SIGCONT)


def stall(tv):
    with stopped(tv.player()):
        time.sleep(STALL_S)


def test_a_slower_tv_keeps_the_picture_with_the_sound(lab):
    """A player that drops nothing falls half a second behind each second."""
    room = Room(lab, Tv(lab, 30, IDEAL)).send(audio="default")
    room.expect(
        "the picture is with the sound",
        lambda seen: seen.distance_ms < 150 * PATIENCE and seen.frames_per_s > 15 / PATIENCE,
    )
    room.tv.wait_fact("dropped frames are counted", lambda facts: facts["dropped_frames"] > 0)


def test_the_picture_returns_to_the_sound_after_a_stall(lab):
    room = Room(lab, Tv(lab, 60, IDEAL)).send(audio="default")
    room.expect_lip_sync(40, 55)
    stall(room.tv)
    room.expect_lip_sync(40, 55)


def test_silent_video_catches_up_with_or_without_a_hold_and_as_a_tile(lab):
    room = Room(lab, Tv(lab)).send()
    tile = {"rows": 2, "columns": 1, "row": 2, "column": 1}
    for selection, delay_ms in (({}, 90), ({"hold_ms": 200}, 280), (tile, 165)):
        room.play(**selection).expect_delay(delay_ms, 55)
        stall(room.tv)
        room.expect_delay(delay_ms, 55)


def test_a_slow_tv_is_not_blamed_on_the_decoder(lab):
    room = Room(lab, Tv(lab, 24)).send()
    for hz, selection in ((24, {}), (30, {"hold_ms": 85}), (50, {})):
        room.tv.refresh.set_rate(hz)
        room.play(**selection)
        time.sleep(SLOW_VERDICT_S)
        room.expect_delay(250, 0.8 * hz)
        room.expect_no_blame()


def test_a_stream_with_a_wrong_rate_keeps_its_delay(lab):
    room = Room(lab, Tv(lab, 30)).send_with_ffmpeg("-bsf:v h264_metadata=tick_rate=10")
    room.expect_delay(350, 25)


def test_a_stream_whose_rate_changes_keeps_its_delay(lab):
    """It has 10 and 60 frames per second in turn, for 4 s each."""
    room = Room(lab, Tv(lab, 30)).send_with_ffmpeg("-vf select='gte(mod(t,8),4)+not(mod(n,6))'").play(hold_ms=300)
    room.expect(
        "all frames of the slow part", lambda seen: 9 <= seen.frames_per_s <= 11 and seen.picture_ms < 450 * PATIENCE
    )
    room.expect_delay(450, 25)


def test_a_decoder_that_holds_frames_back_loses_none(lab):
    room = Room(lab, Tv(lab, options=("vd-lavc-threads=4",)), rate=25).send()
    for selection in ({}, {"hold_ms": 85}):
        room.play(**selection).expect_delay(300, 23)


def test_the_last_frame_is_shown_however_late_it_is(lab):
    room, other = Room(lab, Tv(lab)).send(), Tv(lab, name="other")

    def last_numbers():
        return [tv.refresh.shown()[-1].number for tv in (room.tv, other)]

    for selection in ({}, {"hold_ms": 85}):
        other.play(RED, **selection)
        room.play(**selection).expect_delay(300, 30)
        other.wait_fact("a picture", lambda facts: facts["generation"] == other.generation and facts["picture_ms"] > 0)
        with contextlib.ExitStack() as source_stall:
            with stopped(room.tv.player()):
                time.sleep(STALL_S)
                source_stall.enter_context(stopped(child_of(room.encoder)))
            wait_for("both show the last frame", lambda: len(set(last_numbers())) == 1, explain=last_numbers)


def test_the_user_can_make_mpv_wait_for_the_next_frame(lab):
    room, waiting = Room(lab, Tv(lab), rate=10).send(), Tv(lab, name="other", options=("video-latency-hacks=no",))
    waiting.play(RED)

    def lags_s():
        times = {frame.number: frame.at for frame in room.tv.refresh.shown()}
        return [frame.at - times[frame.number] for frame in waiting.refresh.shown() if frame.number in times][-30:]

    wait_for(
        "30 frames in a row appear a frame later", lambda: sum(lag > 0.05 for lag in lags_s()) == 30, explain=lags_s
    )


def test_clocks_that_drift_apart_do_not_separate_picture_and_sound(lab):
    """The errors are 20 times those of real clocks, so 15 s stand for 5 minutes."""
    room = Room(lab, Tv(lab, 59.94, Traits(fast_ppm=-1000)), rate=60.06, sound=Traits(fast_ppm=1000)).send(
        audio="default"
    )
    time.sleep(15)
    room.expect_lip_sync(40, 55)
    room.expect_no_blame()


def test_5994_frames_on_60_hz_are_all_shown(lab):
    room = Room(lab, Tv(lab, 60, IDEAL), rate=59.94).send(audio="default")
    room.expect("every frame", lambda seen: seen.shown_pct == 100 and seen.distance_ms < 40 * PATIENCE)


def test_a_display_that_sleeps_is_not_blamed_and_catches_up(lab):
    room = Room(lab, Tv(lab, 60, IDEAL)).send(audio="default")
    room.expect_lip_sync(40, 55)
    room.expect_no_blame()
    room.tv.refresh.set_rate(ASLEEP_HZ)
    time.sleep(SLOW_VERDICT_S)
    room.expect("the sound goes on", lambda seen: seen.frames_per_s < 2 and seen.sound_ms < 400 and seen.dropouts == 0)
    case.equal(room.tv.fact()["cause"], "", "the fault")
    room.tv.refresh.set_rate(60)
    room.expect_lip_sync(40, 55)


def test_a_sound_card_with_a_coarse_position_costs_no_frames(lab):
    Room(lab, Tv(lab, 60, Traits(is_batch=True))).send(audio="default").expect_lip_sync(40, 55)


def test_a_sound_card_with_a_long_buffer_adds_no_delay(lab):
    room = Room(lab, Tv(lab, 60, Traits(buffer_ms=500))).send(audio="default")
    for _ in range(2):
        room.expect(
            "a short delay",
            lambda seen: seen.sound_ms < 250 * PATIENCE and seen.distance_ms < 40 * PATIENCE and seen.dropouts == 0,
        )
        stall(room.tv)


def test_a_sound_card_with_a_long_latency_raises_the_hold(lab):
    room = Room(lab, Tv(lab, 60, Traits(latency_ms=150))).send(audio="default")
    room.tv.wait_fact("a longer hold", lambda facts: facts["hold_ms"] > 150)
    room.expect_lip_sync(40, 55)


def test_sound_is_sent_in_the_pauses_of_a_large_frame(lab):
    need_encoder()
    stick, tap, kinds = Stick(lab.host("enc"), "640x360", 10), join(lab.host("tap"), RED), []
    driver = source(
        "capture:/dev/video0", size="640x360", frame_rate=10, kbits_per_s=20000, audio="default", encrypt=False
    )
    case.encoder(lab, host=stick.host, media=MEDIA, driver=driver, start=False).start(env=stick.env)
    tap.setblocking(False)

    def has_sound_within_a_frame():
        """An upper-case letter is the first packet of a frame."""
        with contextlib.suppress(BlockingIOError):
            while datagram := tap.recv(2048):
                for header in (int.from_bytes(datagram[at + 1 : at + 3], "big") for at in range(0, len(datagram), 188)):
                    kind = {VIDEO_PID: "v", AUDIO_PID: "a"}.get(header & 0x1FFF, "")
                    kinds.append(kind.upper() if header & 0x4000 else kind)
        return re.search("vAa*v", "".join(kinds))

    wait_for("sound between the packets of a frame", has_sound_within_a_frame)
