"""yoke-encoder names the cause when it cannot send, cannot grab a desktop, or has no Landlock."""

import re
import time

import case
from encoding import MEDIA, need_encoder, source
from lab import BUILD, wait_for
from screen import PORT, RED, Keys, make_displays_private


def start_encoder(host, name, env=None):
    return host.spawn("encoder", [BUILD / "yoke-encoder", name, RED, PORT, host.address, "160x90", 10, 200], env)


@case.light
def test_a_firewall_that_drops_the_stream_is_reported(lab):
    need_encoder()
    case.need_program("nft")
    encoder = case.encoder(lab, media=MEDIA, driver=source("test"))
    encoder.wait_state("active")
    encoder.host.run(
        [
            "nft",
            "add table ip wall; add chain ip wall out { type filter hook output priority 0; }; "
            f"add rule ip wall out udp dport {PORT} drop",
        ]
    )
    wait_for(
        "the cause in the status",
        lambda: "Operation not permitted; allow the stream" in str(encoder.status()["self"]),
        explain=encoder.process.log,
    )
    encoder.host.run(["nft", "delete table ip wall"])
    encoder.wait_state("active")


@case.light
def test_a_link_that_is_down_is_logged_once_and_waited_for(lab):
    need_encoder()
    keys = Keys(lab.host("tap"), RED)
    host = lab.host("enc")
    encoder = start_encoder(host, "test")
    wait_for("a key frame", lambda: keys.times)
    host.link_down()
    encoder.wait_log("cannot send to the multicast group: Network is")
    time.sleep(4)  # any other error ends the encoder after 3 s
    keys.times.clear()
    host.link_up()
    wait_for("a key frame", lambda: keys.times, explain=encoder.log)
    case.equal(encoder.log().count("cannot send to"), 1, "warnings")


@case.light
def test_a_wayland_desktop_is_named(lab):
    need_encoder()
    case.need_program("weston")
    case.need_program("Xwayland")
    make_displays_private()
    host = lab.host("enc")
    runtime = lab.dir / "runtime"
    runtime.mkdir(mode=0o700)
    env = {"XDG_RUNTIME_DIR": str(runtime), "WAYLAND_DISPLAY": "wayland"}
    weston = host.spawn(
        "weston",
        ["weston", "--no-config", "--backend=headless-backend.so", "--shell=kiosk-shell.so", "--socket=wayland"],
        env,
    )
    wait_for("the compositor", (runtime / "wayland").exists, explain=weston.log)
    server = host.spawn("xwayland", ["Xwayland", "-rootless", "-shm", "-ac", "-noreset", "-displayfd", "1"], env)
    display = wait_for("Xwayland", lambda: re.search(r"^\d+$", server.log(), re.MULTILINE), explain=server.log)[0]
    encoder = start_encoder(host, "desktop", {"DISPLAY": f":{display}"})
    case.equal(encoder.wait(), 75, "exit status")
    case.true("Wayland desktops are not supported" in encoder.log() and "xhost" not in encoder.log(), encoder.log())
    case.true("a Laptop source, a capture card" in encoder.log(), f"remedies that need no X11: {encoder.log()}")


@case.light
def test_an_unreachable_x_server_is_not_taken_for_wayland(lab):
    need_encoder()
    make_displays_private()
    encoder = start_encoder(lab.host("enc"), "desktop", {"DISPLAY": ":0"})
    case.equal(encoder.wait(), 75, "exit status")
    case.true("xhost" in encoder.log() and "Wayland" not in encoder.log(), encoder.log())


@case.light
def test_the_advice_without_landlock_fits_the_cause(lab):
    need_encoder()
    case.need_program("strace")
    host = lab.host("enc")
    for error, advice in (("ENOSYS", "CONFIG_SECURITY_LANDLOCK"), ("EOPNOTSUPP", '"lsm="'), ("EPERM", "system calls")):
        encoder = host.spawn(
            error,
            [
                "strace",
                "-D",
                "-o",
                "/dev/null",
                "-e",
                f"inject=landlock_create_ruleset:error={error}",
                BUILD / "yoke-encoder",
                f"file:{lab.dir}/missing",
                RED,
                PORT,
                host.address,
                "160x90",
                10,
                200,
            ],
        )
        encoder.wait_log("No such file")
        encoder.kill()
        case.true(advice in encoder.log(), f"{error}: {encoder.log()}")
