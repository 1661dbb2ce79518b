"""The player on hosts whose sound cards, decoders and displays come, go and hang. All are emulated."""

import ctypes
import errno
import os
import pathlib
import re
import shutil
import subprocess
import time

import case
from defaults import IdleScreen, add_device, check, expect, pair_with_red, send_red, show_red, wait_stream
from lab import BUILD, ROOT, command, wait_for
from screen import RED, Screen, Source, make_picture, need_everything

HDMI = {"audio_output": "hdmi"}
HUNG = "no hardware decoding (the decoder stopped responding)"
PTRACE_SEIZE = 0x4206
WAIT_ALL = 0x40000000  # __WALL
DUMMY_CONFIG = """
Section "ServerFlags"
    Option "AutoAddDevices" "false"
    Option "AutoAddGPU" "false"
EndSection
Section "Device"
    Identifier "card"
    Driver "dummy"
    VideoRam 32768
EndSection
"""


def library(name):
    case.need_plain_build("a preloaded library")
    path = BUILD / f"tests/preload/{name}.so"
    if not path.exists():
        raise case.Skip(f"{path.name} is not built; run make tests")
    return path


def preload(screen, *names, **env):
    screen.env = {"LD_PRELOAD": " ".join(shutil.copy(library(name), screen.folder) for name in names), **env}


def send_long_red(lab, what="0", *options):
    need_everything()
    Source(lab, RED, make_picture(lab.dir / "red.ts", "red", *options, seconds=60), what)


def starts(screen):
    return screen.fact()["starts"]


def test_an_idle_player_sleeps(lab):
    """Two threads that wake each other in a loop do so many thousand times a second."""
    need_everything()
    screen = Screen(lab, driver=HDMI)
    screen.wait_fact("a window", lambda facts: facts["output"])

    def count_sleeps():
        return sum(
            int(re.search(r"^voluntary_ctxt_switches:\s+(\d+)", path.read_text(), re.MULTILINE)[1])
            for path in pathlib.Path(f"/proc/{screen.player()}/task").glob("*/status")
        )

    def is_quiet():
        before = count_sleeps()
        time.sleep(1)
        return count_sleeps() - before < 1000

    wait_for("a quiet second", is_quiet, 20)


# ---- sound


class SoundScreen(IdleScreen):
    """See tests/preload/sound_cards.c."""

    def __init__(self, lab, **more):
        super().__init__(lab, **more)
        preload(self, "sound_cards")
        self.snd = self.host.root / "dev/snd"

    def set_card(self, text):
        add_device(self, "snd/log", 0o666)
        add_device(self, "snd/controlC0", 0o666).write_text(text)

    def attempts(self):
        return (self.snd / "log").read_text().split()

    def wait_device(self, name):
        wait_for(f"{name} is opened", lambda: self.attempts()[-1:] == [name], explain=self.attempts)
        self.wait_sound("on")

    def wait_sound(self, state):
        return self.wait_fact(f"sound is {state}", lambda facts: facts["sound"] == state)


def test_sound_goes_to_a_tv_that_is_connected_later_and_follows_it(lab):
    send_red(lab)
    screen = SoundScreen(lab, driver=HDMI)
    screen.set_card("0 PCH HDA-Intel 3 - 7 - 8 -")
    Screen.start(screen)
    screen.play(RED)
    screen.wait_device("default")
    screen.set_card("0 PCH HDA-Intel 3 - 7 SAM1 8 -")
    screen.wait_device("hdmi:CARD=PCH,DEV=1")
    screen.set_card("0 PCH HDA-Intel 3 - 7 - 8 -")  # standby
    for _ in range(5):  # longer than the player's period
        screen.wait_sound("on")
    screen.set_card("0 PCH HDA-Intel 3 - 7 - 8 SAM1")
    screen.wait_device("hdmi:CARD=PCH,DEV=2")
    case.true("default" not in screen.attempts()[screen.attempts().index("hdmi:CARD=PCH,DEV=1") :], screen.attempts())
    case.equal(starts(screen), 1, "starts")


@case.light
def test_a_screen_without_the_setting_keeps_its_output(lab):
    send_red(lab)
    screen = SoundScreen(lab)
    screen.set_card("0 PCH HDA-Intel 3 SAM1")
    Screen.start(screen)
    screen.play(RED)
    screen.wait_device("default")
    case.equal(set(screen.attempts()), {"default"}, "devices")
    expect(check(screen), 'sound: alsa, device "auto"', 'tv: audio device "hdmi:CARD=PCH,DEV=0"')
    for setting, options, device in (
        ("hdmi", (), "alsa/hdmi:CARD=PCH,DEV=0"),
        ("hw:1", (), "alsa/hw:1"),
        ("alsa/hw:1", (), "alsa/hw:1"),
        ("hdmi", ("--mpv", "audio-device=alsa/mine"), "alsa/mine"),
    ):
        expect(screen.check(arguments=("--audio", setting, *options)).stdout, f'sound: alsa, device "{device}"')


def test_a_busy_or_failing_device_is_retried_while_the_picture_goes_on(lab):
    send_long_red(lab)
    screen = SoundScreen(lab, driver={"audio_output": "hw:0"})
    screen.set_card("0 PCH HDA-Intel")
    log = add_device(screen, "snd/mpv.log", 0o666)
    screen.options += ["--mpv", "log-file=/dev/snd/mpv.log"]
    (screen.snd / "error").write_text(str(errno.EBUSY))
    Screen.start(screen)
    screen.play(RED)
    screen.wait_sound("busy")
    loads = log.read_text().count("Opening done: yoke://")
    wait_for("two more attempts", lambda: len(screen.attempts()) >= 3)
    (screen.snd / "error").write_text("524")  # a Raspberry Pi without a TV
    screen.wait_sound("failed")
    screen.eye.wait_moving()
    (screen.snd / "error").unlink()
    screen.wait_sound("on")
    screen.eye.wait_moving()
    case.true(loads > 0, "mpv logs each stream that it opens")
    case.equal((log.read_text().count("Opening done: yoke://"), starts(screen)), (loads, 1), "streams and players")
    case.equal(screen.process.log().count("no audio (device busy)"), 1, "lines in the log")


@case.light
def test_the_warning_ends_when_the_first_sound_card_appears(lab):
    screen = SoundScreen(lab, has_agent=True)
    Screen.start(screen)
    _, decoder = pair_with_red(lab, screen)
    expect(wait_stream(decoder, "no-device")["sound_problem"], "no sound card")
    screen.set_card("0 USB USB-Audio")
    case.equal(wait_stream(decoder, "on")["sound_problem"], None, "the warning")


# ---- decoders


def screen_with_decoder(lab, **env):
    screen = IdleScreen(lab, options=["audio=no"])
    add_device(screen, "video10", 0o666)
    preload(screen, "v4l2_decoder", "hanging_decoder", **env)
    return screen


def expect_software(lab, players, **env):
    send_long_red(lab, "0:v")
    screen = screen_with_decoder(lab, **env)
    Screen.start(screen)
    screen.play(RED)
    screen.wait_fact(
        "software, with a warning", lambda facts: (facts["decoder"], facts["decoding"]) == ("software", "hung"), 90
    )
    screen.eye.wait_moving()
    case.equal((starts(screen), screen.process.log().count(HUNG)), (players, 1), "players and warnings")
    reports = players - 1 if env["DECODER_FRAMES"] != "0" else min(players - 1, 1)  # again only after a picture
    case.equal(screen.process.log().count("player: not responding"), reports, "reports of a hung player")
    case.equal(
        "v4l2m2m-copy" in {facts["decoder"] for facts in screen.facts},
        env["DECODER_FRAMES"] != "0",
        "the hardware has played",
    )
    case.equal(show_red(screen)["decoder"], "software", "the decoder after a switch")
    return screen


def test_a_decoder_that_blocks_before_its_first_frame_gives_way(lab):
    expect(check(expect_software(lab, 3, DECODER_FRAMES="0", DECODER_BLOCKS="1")), f"decoder: software; {HUNG}")


def test_a_decoder_that_blocks_later_gives_way(lab):
    expect_software(lab, 3, DECODER_FRAMES="40", DECODER_BLOCKS="1")


def test_a_decoder_that_returns_no_frame_gives_way(lab):
    expect(check(expect_software(lab, 1, DECODER_FRAMES="0")), f"decoder: software; {HUNG}")


def test_a_decoder_that_keeps_stopping_gives_way(lab):
    expect_software(lab, 1, DECODER_FRAMES="40")


def test_the_picture_outlasts_a_decoder_that_is_removed(lab):
    send_long_red(lab, "0:v")
    screen = screen_with_decoder(lab)
    Screen.start(screen)
    case.equal(show_red(screen)["decoder"], "v4l2m2m-copy", "the first decoder")
    (screen.host.root / "dev/video10").unlink()
    later = time.monotonic() + 1
    screen.wait_fact("a second later", lambda facts: facts["at"] > later)
    screen.eye.wait_moving()
    screen.play(RED)  # mpv 0.35 names the new decoder only for the next stream
    screen.wait_fact("a warning", lambda facts: (facts["decoder"], facts["decoding"]) == ("software", "failed"))
    add_device(screen, "video10", 0o666)
    screen.play(RED)
    screen.wait_fact("the hardware, after a switch", lambda facts: facts["decoder"] == "v4l2m2m-copy")
    screen.eye.wait_moving()
    case.equal(starts(screen), 1, "players")


def test_a_player_that_cannot_be_collected_is_replaced(lab):
    """A tracer keeps the dead player from its parent, as a thread that hangs in a driver does."""
    send_red(lab)
    screen = Screen(lab)
    show_red(screen)
    player = screen.player()
    case.equal(ctypes.CDLL(None).ptrace(PTRACE_SEIZE, player, None, None), 0, "ptrace")
    os.kill(player, 9)
    try:
        screen.wait_fact("another player's picture", lambda facts: facts["starts"] == 2 and facts["picture_ms"])
    finally:
        os.waitpid(player, WAIT_ALL)


def test_the_hold_covers_the_frames_of_a_copying_decoder(lab):
    """At 10 frames per second, the parser and the decoder each hold back 200 ms."""
    send_long_red(lab, "0:v", "-r", "10")
    screen = screen_with_decoder(lab)
    Screen.start(screen)
    screen.play(RED)
    screen.wait_fact("a longer hold", lambda facts: facts["decoder"] == "v4l2m2m-copy" and facts["hold_ms"] >= 400)
    screen.eye.wait_moving()


@case.light
def test_a_raspberry_pi_5_has_no_warning_about_decoding(lab):
    send_red(lab)
    screen = IdleScreen(lab)
    add_device(screen, "dri/renderD128", 0o666)
    screen.host.run(
        [
            "sh",
            "-ec",
            """mount -t tmpfs -o mode=755 tmpfs /sys/class; umask 022; mkdir -p /sys/class/drm/renderD128/device
        printf 'DRIVER=v3d\\nOF_COMPATIBLE_0=brcm,2712-v3d\\n' >/sys/class/drm/renderD128/device/uevent""",
        ]
    )
    expect(check(screen), "decoder: software; this host has no hardware decoder for H.264")
    Screen.start(screen)
    case.equal(show_red(screen)["decoding"], "off", "decoding")
    case.true("no hardware decoding" not in screen.process.log(), screen.process.log())


@case.light
def test_nvidias_driver_gets_what_it_needs_to_start(lab):
    screen = IdleScreen(lab, {"LD_LIBRARY_PATH": "/dev/dri"})
    shutil.copy(library("libcuda"), add_device(screen, "dri/libcuda.so.1", 0o755))  # the sandbox may read this folder
    report = add_device(screen, "nvidiactl", 0o666)
    add_device(screen, "nvidia-uvm-tools", 0o666)
    Screen.start(screen)
    is_confined = not any("Landlock" in facts["trouble"] for facts in screen.facts)
    case.equal(
        dict(line.split(": ") for line in report.read_text().splitlines()),
        {
            "thread name": "allowed",
            "tools": "allowed",
            "lowest address": "allowed",
            "socket": "allowed",
            "other files": "denied" if is_confined else "allowed",
        },
        "cuInit",
    )


# ---- displays


class XorgScreen(IdleScreen):
    """Xorg with its dummy driver. An output counts as connected once it has been switched on."""

    xorg_config = DUMMY_CONFIG

    def __init__(self, lab):
        for program in ("Xorg", "xrandr"):
            case.need_program(program)
        if not os.path.exists("/usr/lib/xorg/modules/drivers/dummy_drv.so"):
            raise case.Skip("xserver-xorg-video-dummy is not installed")
        super().__init__(lab)
        (self.folder / "xorg.conf").write_text(self.xorg_config)
        (self.folder / "xorg.conf.d").mkdir()
        shutil.copy(ROOT / "systemd/xorg-vc4.conf", self.folder / "xorg.conf.d")  # Xorg must accept it
        read, write = os.pipe()
        server = subprocess.Popen(
            [
                "setpriv",
                "--pdeathsig",
                "KILL",
                "Xorg",
                "-displayfd",
                str(write),
                "-ac",
                "-noreset",
                "-nolisten",
                "tcp",
                "-config",
                self.folder / "xorg.conf",
                "-configdir",
                self.folder / "xorg.conf.d",
                "-logfile",
                lab.dir / "xorg.log",
            ],
            pass_fds=[write],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
        )
        lab.on_close(lambda: (server.kill(), server.wait()))
        os.close(write)
        with os.fdopen(read) as answer:
            self.display = f":{answer.readline().strip()}"
        case.true(self.display != ":", (lab.dir / "xorg.log").read_text())

    def xrandr(self, *words):
        return command(["xrandr", "--display", self.display, *words])

    def open_display(self):
        x11 = ctypes.CDLL("libX11.so.6")
        x11.XOpenDisplay.restype = ctypes.c_void_p
        server = ctypes.c_void_p(x11.XOpenDisplay(self.display.encode()))
        return x11, server, x11.XDefaultRootWindow(server)

    def areas(self):
        return dict(re.findall(r"^(DUMMY\d+) \w+ (?:primary )?(\d+x\d+\+\d+\+\d+)", self.xrandr(), re.MULTILINE))


def test_a_tv_that_xorg_has_not_switched_on_gets_a_picture(lab):
    screen = XorgScreen(lab)
    screen.options += ["--mpv", "vo=x11"]
    screen.xrandr("--output", "DUMMY0", "--auto")
    preferred = screen.areas()
    screen.xrandr("--output", "DUMMY0", "--off")
    case.equal(screen.areas(), {}, "outputs before the player starts")
    Screen.start(screen)
    case.equal(screen.areas(), preferred, "outputs after the start")

    screen.xrandr("--output", "DUMMY0", "--mode", "640x480")
    screen.wait_fact("a new window", lambda facts: facts["starts"] == 2 and facts["output"])
    screen.xrandr("--output", "DUMMY0", "--off")
    screen.wait_fact("a new window", lambda facts: facts["starts"] == 3 and facts["output"])
    case.equal(screen.areas(), {}, "outputs after somebody has switched one off")

    # The dummy driver has no hot-plug, so the player has to forget that the output was on.
    x11, server, root = screen.open_display()
    x11.XDeleteProperty(server, root, x11.XInternAtom(server, b"_YOKE_SETTLED_OUTPUTS", 0))
    x11.XCloseDisplay(server)
    screen.xrandr("--newmode", "late", "25.2", "640", "656", "752", "800", "480", "490", "492", "525")
    screen.xrandr("--addmode", "DUMMY0", "late")
    screen.wait_fact("a new window", lambda facts: facts["starts"] > 3 and facts["output"])
    case.equal(screen.areas(), preferred, "outputs after a TV has appeared")
    expect(screen.process.log(), "the displays have changed")


@case.light
def test_a_desktop_keeps_its_outputs_and_check_names_its_settings(lab):
    screen = XorgScreen(lab)
    screen.options += ["--mpv", "vo=x11"]
    case.true("desktop:" not in check(screen, "vo=x11"), "advice without a desktop")
    x11, server, root = screen.open_display()
    x11.XSelectInput(server, root, ctypes.c_long(1 << 20))  # SubstructureRedirectMask: a window manager
    x11.XSync(server, 0)
    expect(check(screen, "vo=null"), "desktop: it may blank")
    for name, kind, bits, value, count in (
        (b"_NET_SUPPORTING_WM_CHECK", b"WINDOW", 32, ctypes.byref(ctypes.c_long(root)), 1),
        (b"_NET_WM_NAME", b"UTF8_STRING", 8, b"GNOME Shell", 11),
    ):
        x11.XChangeProperty(
            server, root, x11.XInternAtom(server, name, 0), x11.XInternAtom(server, kind, 0), bits, 0, value, count
        )
    x11.XSync(server, 0)
    expect(check(screen, "vo=null"), "org.gnome.desktop.session idle-delay 0", "sleep-inactive-ac-type nothing")
    screen.xrandr("--output", "DUMMY0", "--off")
    screen.options += ["--mpv", "vo=null"]
    Screen.start(screen)
    case.equal(screen.areas(), {}, "outputs")
    x11.XCloseDisplay(server)


@case.light
def test_the_dedicated_server_is_not_mistaken_for_a_desktop(lab):
    done = IdleScreen(lab).check(display=":7")
    case.equal(
        (done.returncode, "journalctl -u yoke-x" in done.stderr, "xhost" in done.stderr), (69, True, False), done.stderr
    )
