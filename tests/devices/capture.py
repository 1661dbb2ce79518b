"""A capture source under yoke-agent@.service, with the kernel's vivid and snd-aloop drivers."""

import json
import re

import bars
import case
import image

WEBCAM, S_VIDEO, HDMI = 0, 2, 3  # vivid's input_types
PRESENT, NO_SIGNAL, NO_LOCK, OUT_OF_RANGE, SELECTED = range(5)  # its dv_timings_signal_mode
LOOPBACK = "hw:CARD=Loopback,DEV=1"
TONE_HZ = 1000
FRAME_RATE = 25


def start(guest, **driver):
    start_with(guest, {"size": f"{bars.WIDTH}x{bars.HEIGHT}", "frame_rate": 5, "kbits_per_s": 300, **driver})


def start_with(guest, driver):
    config = image.node("card", "producer", {"source": "capture:/dev/video0", "encrypt": False, **driver})
    (guest.shared / "card.json").write_text(json.dumps(config))
    guest.run("cp /shared/card.json /etc/yoke && systemctl restart yoke-agent@card")


def plug_card(guest, connector, *parameters):
    guest.run(
        "rmmod vivid && insmod /shared/vivid.ko node_types=1 num_inputs=1 "
        f"input_types={connector} {' '.join(parameters)} && "
        "v4l2-ctl -c osd_text_mode=2 && chgrp video /dev/video0 && chmod 660 /dev/video0"
    )


def set_up(guest):
    guest.run(
        "chown -R yoke: /etc/yoke/site.psk /var/lib/yoke /run/yoke && "
        "yoke agent --config /etc/yoke/card.json --commission --blind"
    )
    guest.run(f"touch /shared/stream.ts; guest-record {case.MEDIA['group']} {case.MEDIA['port']} >/shared/stream.ts &")


def record(guest):
    """Returns a function that gives the stream from now on."""
    path = guest.shared / "stream.ts"
    offset = path.stat().st_size // 188 * 188
    return lambda: path.read_bytes()[offset:]


def status(guest):
    return guest.run(
        "setpriv --reuid=yoke --regid=yoke --clear-groups yoke list --config /etc/yoke/card.json --json || true"
    )


def wait_status(guest, *words):
    def has_words():
        found = status(guest)
        return all(word in found for word in words)

    guest.wait_for(f"the status {words}", has_words, lambda: status(guest))


def wait_bars(guest, stream, aspect=16 / 9):
    def mismatch():
        return bars.mismatch(bars.last_frame(stream()), aspect)

    guest.wait_for("color bars", lambda: not mismatch(), mismatch)
    wait_status(guest, '"active"')


def expect_one_encoder(guest):
    case.equal(guest.run("cat /run/card.log").count("started yoke-encoder"), 1, "starts of the encoder")


def select(guest, control, name):
    menu = guest.run(f"v4l2-ctl -L | grep -A 200 ' {control} 0x' | grep -m 1 ': {name}'")
    guest.run(f"v4l2-ctl -c {control}={menu.split(':')[0]}")


def a_bridge_gets_an_edid_and_the_timings_of_its_signal(guest):
    plug_card(guest, HDMI)
    guest.run(f"v4l2-ctl --clear-edid && v4l2-ctl -c dv_timings_signal_mode={SELECTED}")
    select(guest, "dv_timings", "640x480p59")
    stream = record(guest)
    start(guest)
    wait_bars(guest, stream, 4 / 3)
    guest.run("v4l2-ctl --get-edid format=raw,file=/shared/edid")
    report = image.run("edid-decode", "--check", guest.shared / "edid")
    case.true(re.search(r"DTD 1: +1280x720 +60", report) and "Linear PCM" in report, report)


def mode_changes_are_followed(guest):
    """These modes use BT.709, alternating fields, non-square pixels with BT.601, and sRGB."""
    for mode, aspect in (("1280x720p24", 16 / 9), ("720x576p50", 4 / 3), ("1920x1080i", 16 / 9), ("640x480p59", 4 / 3)):
        stream = record(guest)
        select(guest, "dv_timings", mode)
        wait_bars(guest, stream, aspect)
    expect_one_encoder(guest)


def a_change_of_matrix_and_range_is_followed(guest):
    guest.run("v4l2-ctl -c y_cbcr_encoding=2,quantization=1 && sleep 1")  # BT.709, full range
    wait_bars(guest, record(guest), 4 / 3)


def a_lost_signal_is_reported(guest):
    for mode, cause in ((NO_SIGNAL, "no input signal"), (NO_LOCK, "unstable"), (OUT_OF_RANGE, "out of range")):
        guest.run(f"v4l2-ctl -c dv_timings_signal_mode={mode}")
        wait_status(guest, "no-signal", cause)
    stream = record(guest)
    guest.run("sleep 1")
    case.equal(len(stream()), 0, "bytes sent without a signal")
    guest.run(f"v4l2-ctl -c dv_timings_signal_mode={PRESENT}")
    wait_bars(guest, stream, 4 / 3)
    expect_one_encoder(guest)


def a_stalled_or_failed_queue_recovers(guest):
    guest.run("v4l2-ctl -c percentage_of_dropped_buffers=100")
    wait_status(guest, "no-signal", "no frames are received")
    stream = record(guest)
    guest.run("v4l2-ctl -c inject_fatal_streaming_error=1 && v4l2-ctl -c percentage_of_dropped_buffers=0")
    wait_bars(guest, stream, 4 / 3)
    expect_one_encoder(guest)


def an_unplugged_card_may_be_replaced(guest):
    """The new card has an analog input and the multi-planar API."""
    guest.run("echo vivid.0 >/sys/bus/platform/drivers/vivid/unbind")
    wait_status(guest, "input-failed", "device not found")
    stream = record(guest)
    plug_card(guest, S_VIDEO, "multiplanar=2")
    wait_bars(guest, stream, 4 / 3)


def an_analog_signal_may_return_with_another_standard(guest):
    guest.run(f"v4l2-ctl -c standard_signal_mode={NO_SIGNAL}")
    wait_status(guest, "no-signal", "no input signal")
    stream = record(guest)
    guest.run(f"v4l2-ctl -c standard_signal_mode={SELECTED},standard=0")  # NTSC
    guest.wait_for("NTSC", lambda: "720/480" in guest.run("v4l2-ctl -V"))
    wait_bars(guest, stream, 4 / 3)


def a_busy_card_is_named_and_its_edid_is_kept(guest):
    guest.run("systemctl stop yoke-agent@card")
    plug_card(guest, HDMI)
    edid = guest.run("v4l2-ctl --set-dv-bt-timings index=0 >/dev/null && v4l2-ctl --get-edid")
    other = guest.run(
        "v4l2-ctl --stream-mmap >/run/other 2>&1 & echo $!; until grep -qs '<' /run/other; do sleep 0.1; done"
    )
    start(guest)
    wait_status(guest, "input-failed", "device is busy")
    stream = record(guest)
    guest.run(f"kill {other}")
    wait_bars(guest, stream, 4 / 3)
    case.equal(guest.run("v4l2-ctl --get-edid"), edid, "EDID")


def first_mode_with_auto(guest):
    """Sends color bars, and returns their size and rate, such as "1280x720@50". A slow host may reduce later frames."""

    def mismatch():
        return bars.mismatch(bars.first_frame(stream()))

    stream = record(guest)
    start_with(guest, {"size": "auto"})
    guest.wait_for("color bars", lambda: not mismatch(), mismatch)
    guest.run("systemctl stop yoke-agent@card && sleep 1")  # the recorder catches up
    path = guest.shared / "first.h264"
    path.write_bytes(bars.decode(stream(), "-c:v", "copy", "-frames:v", "1", "-f", "h264"))
    report = image.run("sh", "-c", 'ffmpeg -i "$0" -c copy -bsf trace_headers -f null - 2>&1', path)
    scale, tick = (int(re.search(rf" {name} .*= (\d+)", report)[1]) for name in ("time_scale", "num_units_in_tick"))
    size = re.search(r"Video: .*, (\d+x\d+)", report)[1]
    return f"{size}@{scale / tick / 2:.4g}"


def auto_sends_the_size_and_rate_of_the_signal(guest):
    guest.run("systemctl stop yoke-agent@card")
    plug_card(guest, HDMI)
    guest.run(f"v4l2-ctl --clear-edid && v4l2-ctl -c dv_timings_signal_mode={SELECTED}")
    for signal, sent in (
        ("1920x1080p60", "1920x1080@60"),
        ("1280x720p50", "1280x720@50"),
        ("640x480p59", "640x480@59.94"),
        ("3840x2160p25", "1920x1080@25"),
        ("1920x1080i25", "1920x1080@50"),
    ):
        select(guest, "dv_timings", signal)
        case.equal(first_mode_with_auto(guest), sent, f"the stream of {signal}")
    guest.run("v4l2-ctl --get-edid format=raw,file=/shared/edid")
    report = image.run("edid-decode", "--check", guest.shared / "edid")
    case.true(re.search(r"DTD 1: +1920x1080 +30", report), report)


def auto_sends_each_field_of_an_analog_signal(guest):
    plug_card(guest, S_VIDEO)
    case.equal(first_mode_with_auto(guest), "768x576@50", "the stream of PAL")


def auto_takes_the_largest_fluid_mode_of_a_webcam(guest):
    """vivid lists lower rates for larger sizes, and its list depends on the kernel."""
    plug_card(guest, WEBCAM)
    for width, height in ((1920, 1080), (1280, 720), (640, 480)):
        listed = guest.run(f"v4l2-ctl --list-frameintervals width={width},height={height},pixelformat=NV12")
        if (rate := max(map(float, re.findall(r"([\d.]+) fps", listed)))) >= 24:
            break
    case.equal(first_mode_with_auto(guest), f"{width}x{height}@{rate:g}", "the stream")
    case.true("NV12" in guest.run("v4l2-ctl -V"), "the pixel format is not NV12")


def plug_audio(guest, *parameters):
    guest.run(f"rmmod snd_aloop; insmod /shared/snd-aloop.ko pcm_substreams=1 {' '.join(parameters)}")


def allow_audio(guest):
    guest.run("chgrp audio /dev/snd/* && chmod 660 /dev/snd/*")


def wait_warning(guest, cause):
    wait_status(guest, '"active"', "audio-input-failed", cause)
    stream = record(guest)
    guest.wait_for("ten more frames", lambda: stream().count(b"\x47\x41\x00") > 10)


def expect_tone(guest, hertz=TONE_HZ, seconds=1, tolerance=5):
    def frequency():
        audio = bars.samples(stream())[-seconds * bars.RATE :]
        return bars.frequency(audio) if len(audio) == seconds * bars.RATE else 0

    guest.wait_for("the warning to end", lambda: "audio-input-failed" not in status(guest), lambda: status(guest))
    stream = record(guest)
    player = guest.run(
        "while cat /run/tone; do :; done 2>/dev/null | aplay -q -f dat -D plughw:Loopback,0 2>>/run/aplay.log & echo $!"
    )
    try:
        guest.wait_for(
            f"{seconds} s of {hertz} Hz without a gap", lambda: abs(frequency() - hertz) < tolerance, frequency
        )
    finally:
        guest.run(
            f"kill -KILL {player}; until grep -q closed /proc/asound/Loopback/pcm0p/sub0/status; do sleep 0.1; done"
        )


def video_is_sent_until_the_audio_device_appears(guest):
    image.run(
        "ffmpeg",
        "-f",
        "lavfi",
        "-i",
        f"sine={TONE_HZ}:r={bars.RATE}:d=2",
        "-ac",
        "2",
        "-f",
        "s16le",
        guest.shared / "tone",
    )
    guest.run("cp /shared/tone /run")
    plug_card(guest, WEBCAM)
    stream = record(guest)
    start(guest, audio=LOOPBACK, frame_rate=FRAME_RATE)
    wait_warning(guest, "device not found")
    wait_bars(guest, stream)
    plug_audio(guest)
    allow_audio(guest)
    expect_tone(guest)


def clock_drift_is_resampled_away(guest):
    """The card runs 0.15 % fast, so the tone has to be higher in the stream, which has the system's clock."""
    guest.run("amixer -q -c Loopback cset \"iface=PCM,name='PCM Rate Shift 100000',device=1\" 99850")
    expect_tone(guest, TONE_HZ * 1.0015, seconds=6, tolerance=0.6)


def audio_and_video_are_in_sync(guest):
    def clap_times():
        found = bars.decode(
            (guest.shared / "stream.ts").read_bytes(),
            "-copyts",
            "-f",
            "null",
            "-vf",
            "blackdetect,metadata=print:file=-",
            "-af",
            "silencedetect=-20dB:d=0.5,ametadata=print:file=-",
        ).decode()
        return "black_end" in found and [
            float(re.findall(rf"{key}=(\S+)", found)[-1]) for key in ("black_start", "silence_end")
        ]

    guest.run("sleep 1 && guest-clap")
    video, audio = guest.wait_for("the clap", clap_times)
    # The next frame shows the clap up to one frame period later.
    case.true(-0.025 < video - audio < 0.025 + 1 / FRAME_RATE, f"the clap is seen at {video} s and heard at {audio} s")


def video_survives_an_unplugged_stalled_or_busy_audio_device(guest):
    unplug = "echo snd_aloop.0 >/sys/bus/platform/drivers/snd_aloop/unbind"
    guest.run(unplug)
    wait_warning(guest, "device not found")
    plug_audio(guest, "timer_source=0.0.0")  # the idle HDA card never ticks
    allow_audio(guest)
    wait_warning(guest, "no audio is received")
    guest.run(unplug)
    plug_audio(guest)
    other = guest.run("exec 3</dev/snd/pcmC1D1c; sleep 1000 & echo $!")
    allow_audio(guest)
    wait_warning(guest, "device is busy")
    guest.run(f"kill {other}")
    expect_tone(guest)
    expect_one_encoder(guest)


def a_shared_audio_device_works_in_the_sandbox(guest):
    start(guest, audio="dsnoop:Loopback,1")
    wait_status(guest, '"active"')
    expect_tone(guest)
    guest.run("arecord -q -r 48000 -c 2 -f S32_LE -D dsnoop:Loopback,1 --samples 800 /dev/null")


VIDEO_TESTS = (
    a_bridge_gets_an_edid_and_the_timings_of_its_signal,
    mode_changes_are_followed,
    a_change_of_matrix_and_range_is_followed,
    a_lost_signal_is_reported,
    a_stalled_or_failed_queue_recovers,
    an_unplugged_card_may_be_replaced,
    an_analog_signal_may_return_with_another_standard,
    a_busy_card_is_named_and_its_edid_is_kept,
    auto_sends_the_size_and_rate_of_the_signal,
    auto_sends_each_field_of_an_analog_signal,
    auto_takes_the_largest_fluid_mode_of_a_webcam,
)
AUDIO_TESTS = (
    video_is_sent_until_the_audio_device_appears,
    clock_drift_is_resampled_away,
    audio_and_video_are_in_sync,
    video_survives_an_unplugged_stalled_or_busy_audio_device,
    a_shared_audio_device_works_in_the_sandbox,
)
