"""The player with its default options, on every supported version of mpv."""

import json
import os
import re
import shutil

import case
from lab import BUILD, wait_for
from screen import PORT, RED, Screen, Source, make_picture, need_everything

DRIVER = {"type": "igmp", "interface": "eth0", "player": "screen"}
VERBOSE = ("terminal=yes", "msg-level=all=v")  # mpv's log goes to the output of --check


class IdleScreen(Screen):
    """An X server and a host on which no player runs yet."""

    def start(self):
        self.process = None


def send_red(lab):
    need_everything()
    return Source(lab, RED, make_picture(lab.dir / "red.ts", "red"))


def show_red(screen):
    screen.play(RED)
    screen.eye.wait("red")
    screen.eye.wait_moving()
    return screen.wait_fact("a picture", lambda facts: facts["picture_ms"] and facts["sound"] and facts["decoder"])


def check(screen, *options):
    done = screen.check(*options)
    case.equal(done.returncode, 0, f"exit status of --check: {done.stderr}")
    return done.stdout


def effective(screen, name):
    """The value of one of mpv's options while it plays."""
    return re.findall(
        r"^value=(.*)$", check(screen, "terminal=yes", f"term-playing-msg=value=${{{name}}}"), re.MULTILINE
    )[-1]


def expect(text, *phrases):
    for phrase in phrases:
        case.true(phrase in text, f"{phrase!r} is missing in:\n{text}")


def add_device(screen, name, mode):
    """A file in the place of a device: it can be opened, but does not work."""
    path = screen.host.root / "dev" / name
    path.parent.mkdir(exist_ok=True)
    path.touch()
    path.chmod(mode)
    return path


def test_the_picture_moves_without_a_gpu_or_a_sound_card(lab):
    """With mesa-vulkan-drivers, mpv 0.40 logs a fatal message before it finds an output."""
    send_red(lab)
    screen = Screen(lab)
    for _ in range(2):
        facts = show_red(screen)
        case.equal(
            (facts["starts"], facts["decoder_errors"], facts["sound"]), (1, 0, "no-device"), "starts, errors, sound"
        )
    case.equal({facts["trouble"] for facts in screen.facts if "Landlock" not in facts["trouble"]}, {""}, "trouble")
    log = screen.process.log()
    case.equal((log.count("no audio ("), log.count("no hardware decoding (")), (1, 1), f"warnings in:\n{log}")


@case.light
def test_xhost_is_not_advised_when_the_server_accepts_the_user(lab):
    done = IdleScreen(lab).check("vo=drm")
    case.equal((done.returncode, "xhost" in done.stderr), (69, False), done.stderr)
    expect(done.stderr, "no video output works")


@case.light
def test_text_stands_in_a_dark_box(lab):
    send_red(lab)
    screen = Screen(lab)
    show_red(screen)
    screen.send("text", text="H   H")
    eye = screen.eye

    def has_box():
        picture = eye.picture()
        row = [picture[eye.height // 2 * eye.line + 4 * x :][:3] for x in range(eye.width)]
        letters = [x for x, (_, green, _) in enumerate(row) if green > 150]
        return letters and all(red - green < 100 for _, green, red in row[letters[0] - 2 : letters[-1] + 3])

    wait_for("no red beside or between the letters", has_box)


@case.light
def test_scaling_is_cheap(lab):
    screen = IdleScreen(lab)
    for name, value in (("scale", "bilinear"), ("sigmoid-upscaling", "no"), ("correct-downscaling", "no")):
        case.equal(effective(screen, name), value, name)


@case.light
def test_no_script_is_loaded(lab):
    screen = IdleScreen(lab)
    debug = ("terminal=yes", "msg-level=all=debug")
    loading = re.compile(r"Loading lua script.*")
    case.true(loading.search(check(screen, *debug, "load-stats-overlay=yes")), "mpv logs the scripts that it loads")
    case.equal(loading.findall(check(screen, *debug)), [], "scripts")


def test_decoding_starts_with_one_thread_and_gets_more_when_the_picture_falls_behind(lab):
    """A filter makes the picture as late as a slow CPU would."""
    cores = min(len(os.sched_getaffinity(0)), 4)
    if cores < 2:
        raise case.Skip("decoder threads need more than one core")
    screen = IdleScreen(lab)
    log = add_device(screen, "dri/mpv.log", 0o666)  # the sandbox allows writing to devices only
    screen.options += ["--mpv", "log-file=/dev/dri/mpv.log", "--mpv", "vf=lavfi=[realtime=speed=0.4]"]
    Screen.start(screen)
    Source(lab, RED, make_picture(lab.dir / "red.ts", "red", seconds=30))
    show_red(screen)

    def threads():
        return [
            int(count)
            for count in re.findall(r"\[vd\] Requesting (\d+) threads", log.read_text().partition("yoke://")[2])
        ]

    wait_for("more decoder threads", lambda: cores in threads(), explain=threads)
    case.equal(threads()[:2], [1, 1], "threads of the first two attempts")
    screen.eye.wait_moving()


def test_sound_falls_back_to_the_card_when_the_default_device_fails(lab):
    """As with a sound server, "default" does not open. ALSA's null device stands in for the card."""
    if os.path.exists("/etc/asound.conf"):
        raise case.Skip("this host's /etc/asound.conf disables the fallback")
    send_red(lab)
    screen = IdleScreen(lab, {"ALSA_CONFIG_PATH": "/dev/snd/alsa.conf"})
    add_device(screen, "snd/controlC0", 0o666)
    add_device(screen, "snd/alsa.conf", 0o644).write_text("pcm.sysdefault { type null }")
    expect(check(screen), 'sound: alsa, device "alsa/sysdefault"')
    expect(check(screen, "audio-device=alsa/hdmi"), 'sound: none: "alsa/hdmi"')
    Screen.start(screen)
    screen.play(RED)
    screen.wait_fact("picture and sound", lambda facts: facts["picture_ms"] and facts["sound"] == "on")
    case.true("no audio" not in screen.process.log(), screen.process.log())
    case.equal({facts["trouble"] for facts in screen.facts if "Landlock" not in facts["trouble"]}, {""}, "trouble")


def test_a_v4l2_decoder_is_tried_and_its_failure_leaves_the_picture(lab):
    case.need_plain_build("a preloaded library")
    library = BUILD / "tests/preload/v4l2_decoder.so"
    if not library.exists():
        raise case.Skip(f"{library.name} is not built; run make tests")
    send_red(lab)
    screen = IdleScreen(lab)
    add_device(screen, "video10", 0o666)
    case.true("v4l2" not in effective(screen, "hwdec"), "V4L2 is not tried for a video device that is no decoder")
    screen.env = {"LD_PRELOAD": shutil.copy(library, screen.folder)}
    expect(check(screen, *VERBOSE), "Trying hardware decoding via h264_v4l2m2m", "decoder: software")
    Screen.start(screen)
    facts = show_red(screen)
    case.equal((facts["decoder"], facts["decoding"]), ("software", "failed"), "decoding")


@case.light
def test_check_names_cause_and_remedy(lab):
    screen = IdleScreen(lab)
    expect(check(screen), "sound: none", "no audio (no sound card); connect", "no hardware decoding (no device); load")
    for mode, phrases in (
        (0o600, ("no audio (permission denied)", "group audio", "groups video and render")),
        (0o666, ("no audio (cannot open device)", "aplay -L", "Playback open error", "va-driver-all")),
    ):
        add_device(screen, "snd/controlC0", mode)
        add_device(screen, "dri/renderD128", mode)
        expect(check(screen), *phrases)
    expect(check(screen, "audio=no", "hwdec=no"), "disabled with --mpv audio=no", "disabled with --mpv hwdec=no")


def pair_with_red(lab, screen):
    send_red(lab)
    encoder = case.encoder(lab, "red", media={"group": RED, "port": PORT})
    decoder = case.decoder(lab, screen.node, screen.host, driver=DRIVER)
    case.pair(decoder, screen.node, "red")
    return encoder, decoder


def wait_stream(decoder, sound):
    def is_reported(status):
        stream = status["self"]["stream"] or {}
        return stream.get("sound") == sound and stream.get("decoder")

    return decoder.wait_status(f"sound is {sound}", is_reported)["self"]["stream"]


def test_status_list_and_why_warn_while_the_screen_stays_active(lab):
    screen = Screen(lab, has_agent=True)
    encoder, decoder = pair_with_red(lab, screen)
    stream = wait_stream(decoder, "no-device")
    warnings = stream["sound_problem"], stream["decoder_problem"]
    expect(" ".join(warnings), "connect a sound card", "load the driver")
    wait_for(
        "its own host lists both",
        lambda: all(json.dumps(one) in decoder.yoke("list", "--json").out for one in warnings),
    )
    wait_for("another host lists both", lambda: all(warning in encoder.yoke("list").out for warning in warnings))

    def why_warns(node):
        done = node.yoke("why", screen.node)
        return done.exit == 0 and all(text in done.out for text in ("active", *warnings))

    # A busy machine can stall the picture for a moment, and only an active screen warns.
    wait_for("why warns on both hosts and exits 0", lambda: why_warns(decoder) and why_warns(encoder))


@case.light
def test_working_sound_and_chosen_software_decoding_are_no_problems(lab):
    """ALSA's null device stands in for a card."""
    screen = Screen(lab, has_agent=True, options=["audio-device=alsa/null", "hwdec=no"])
    _, decoder = pair_with_red(lab, screen)
    stream = wait_stream(decoder, "on")
    case.equal(
        (stream["sound_problem"], stream["decoder_problem"], stream["decoder"]), (None, None, "software"), "status"
    )
    expect(check(screen, "audio-device=alsa/null"), 'sound: alsa, device "alsa/null"')
