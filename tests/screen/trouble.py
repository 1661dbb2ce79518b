"""What is seen, and said, when something is wrong."""

import errno
import os
import signal
import socket
import sys
import threading
import time

import case
from lab import DEADLINE_S, preload, wait_ended, wait_for
from screen import (BLUE, BLUE, COLOURS, FOLDER, HEIGHT, PORT, RED, USER, WIDTH, Keys, Screen, Source, join, make_picture, need_everything, paint_over, red_and_blue,
                    time_stamp)


def test_a_player_that_dies_or_hangs_is_restarted_once(lab):
    red_and_blue(lab)
    screen = Screen(lab)
    screen.play(RED)
    for number, name in enumerate((signal.SIGKILL, signal.SIGSTOP, signal.SIGTERM), 2):
        screen.eye.wait("red")
        screen.eye.wait_moving()
        time.sleep(1)  # one that dies at once is started once a second
        start = time.monotonic()
        os.kill(screen.player(), name)
        screen.wait_fact("the agent is told", lambda facts: "restarting" in facts["trouble"])
        wait_for("the window is gone", lambda: screen.eye.now() != "red")
        seen = screen.eye.wait("red")
        case.record("player-restart", seen - start)
        screen.wait_fact("it is the same order", lambda facts: facts["generation"] == 1 and facts["starts"] == number)


def test_a_second_sender_is_reported_and_spoils_nothing(lab):
    need_everything()
    Source(lab, RED, make_picture(lab.dir / "red.ts", "red"))
    screen = Screen(lab)
    screen.play(RED)
    start = screen.eye.wait("red")
    other = Source(lab, RED, make_picture(lab.dir / "blue.ts", "blue"))
    found = screen.wait_fact("it is reported", lambda facts: facts["second_sender"].startswith(other.host.address + ":"))
    screen.eye.wait_moving()
    case.equal(screen.eye.seen_since(start), ["red"], "what was seen")
    case.equal((found["lost"], found["decoder_errors"]), (0, 0), "what was lost, and decoder errors")


def test_an_encoder_may_come_back_as_another_one(lab):
    """Its codec is another, its packets are cut in two, and nobody gives an order."""
    need_everything()
    first = Source(lab, RED, make_picture(lab.dir / "red.ts", "red"))
    screen = Screen(lab)
    screen.play(RED)
    start = screen.eye.wait("red")
    first.process.kill()
    screen.wait_fact("its silence is reported", lambda facts: facts["silent_ms"] >= 1000 and facts["still_ms"] >= 500)
    film = make_picture(lab.dir / "blue.ts", "blue", "-b:v", "1M", encoder="mpeg2video")
    second = Source(lab, RED, film)
    second.process.kill()
    second.argv[-1] = second.argv[-1].replace("&pkt_size=1316", "")  # ffmpeg's own size cuts packets
    second.start()
    screen.eye.wait("blue")
    screen.eye.wait_moving()
    screen.wait_fact("its codec is told", lambda facts: facts["codec"] == "mpeg2video" and facts["lost"] == 0)
    case.equal(screen.eye.seen_since(start), ["red", "blue"], "what was seen")


def test_each_kind_of_stream_gives_a_moving_picture_without_black(lab):
    screen, start = Screen(lab), None
    for group, encoder, options, codec, height in (
            (RED, "libx265", "-preset ultrafast -x265-params log-level=none", "hevc", 180),
            (BLUE, "libx264", "-s 1920x1080", "h264", 1080),
            (RED, "libx264", "-x264-params bframes=3:b-adapt=0", "h264", 180),
            (BLUE, "libx264", "-intra-refresh 1", "h264", 180)):
        film = make_picture(lab.dir / "film.ts", COLOURS[group], *options.split(), encoder=encoder, seconds=60 if "refresh" in options else 4)
        keys, source = Keys(lab.host(f"tap{len(lab.hosts)}"), group), Source(lab, group, film)
        wait_for("its beginning has passed", lambda: keys.times)
        screen.play(group)
        seen = screen.eye.wait(COLOURS[group])
        start = start or seen
        screen.eye.wait_moving()
        screen.wait_fact(options, lambda facts: (facts["codec"], facts["height"]) == (codec, height))
        source.process.kill()
    case.true("black" not in screen.eye.seen_since(start), f"{screen.eye.changes}; starts of the player: {screen.fact()['starts']}")


def test_a_stream_without_pictures_leaves_the_last_one_for_some_seconds(lab):
    need_everything()
    film = make_picture(lab.dir / "red.ts", "red")
    Source(lab, RED, film)
    Source(lab, BLUE, film, what="0:a")
    screen = Screen(lab)
    screen.play(RED)
    start = screen.eye.wait("red")
    switched = screen.play(BLUE)
    screen.wait_fact("it is waited for", lambda facts: facts["waiting_ms"] > 4000 and facts["picture_ms"] == 0)
    case.true(screen.eye.wait("black") - switched > 5, "the last picture stays for some seconds")
    case.equal(screen.eye.seen_since(start), ["red", "black"], "what was seen")


def test_a_stream_that_cannot_be_played_is_logged_once(lab):
    """It is tried again and again."""
    screen = Screen(lab, options=["audio=no", "vid=no"])
    Source(lab, RED, make_picture(lab.dir / "red.ts", "red"))
    words = "No video or audio streams selected"
    for generation in (1, 2, 3):
        screen.play(RED)
        wait_for("the trouble is reported", lambda number=generation: any(
            facts["generation"] == number and words in facts["trouble"] for facts in screen.facts))
    case.equal(screen.process.log().count(words), 1, "lines")


def test_sound_alone_is_no_picture(lab):
    screen = Screen(lab, options=["ao=null", "vid=no"])
    Source(lab, RED, make_picture(lab.dir / "red.ts", "red"))
    screen.play(RED)
    found = screen.wait_fact("it is played", lambda facts: facts["delay_ms"] > 0 or facts["still_ms"] > 3000)
    case.equal((found["width"], found["picture_ms"]), (0, 0), "width, and time of the first picture")


def follow_a_fast_clock(lab, *options):
    """Without help mpv is 20 ms later each second."""
    need_everything()
    source = Source(lab, RED, make_picture(lab.dir / "red.ts", "red", seconds=60), before=("-readrate", "1.02"))
    screen = Screen(lab, options=options)
    screen.play(RED)
    start = screen.eye.wait("red")
    wait_for("the encoder is a second ahead", lambda: time.monotonic() - start > 50, timeout=50 + DEADLINE_S)
    source.process.kill()
    end = time.monotonic()
    screen.wait_fact("the picture stands", lambda facts: facts["still_ms"] >= 1000)
    late = screen.eye.moves[-1] - end
    print(f"the last picture came {late * 1000:.0f} ms after the encoder's end")
    case.true(late > 0, "the picture stopped before the encoder")
    case.within(late, 0.6, "the last picture")


def test_an_encoder_whose_clock_is_fast_does_not_make_the_picture_late(lab):
    follow_a_fast_clock(lab)


def test_a_sound_card_does_not_make_the_picture_of_a_fast_encoder_late(lab):
    follow_a_fast_clock(lab, "ao=null")  # simulates a card, whose clock then paces the picture


def time_stamps(tap):
    """Of the pictures that come to a socket."""
    while True:
        datagram = tap.recv(65536)
        for at in range(0, len(datagram), 188):
            stamp = time_stamp(datagram[at:at + 188])
            if stamp is not None:
                yield stamp


def test_time_stamps_that_begin_again_are_not_seen(lab):
    """They have 33 bits: it happens once in 26 hours."""
    need_everything()
    source = Source(lab, RED, make_picture(lab.dir / "red.ts", "red"))
    source.process.kill()
    source.argv[-3:-3] = ["-output_ts_offset", 2**33 // 90000 - 10]
    screen = Screen(lab)
    stamps = time_stamps(join(lab.host("tap"), RED))
    screen.play(RED)
    source.start()
    start = screen.eye.wait("red")
    case.true(next(stamps) > 2**32, "they are near their end")
    wait_for("they begin again", lambda: next(stamps) < 2**32)
    screen.eye.wait_moving()
    found = screen.wait_fact("the player sees it move", lambda facts: 0 < facts["picture_ms"] and facts["still_ms"] < 500)
    case.equal((found["starts"], found["lost"], screen.eye.seen_since(start)), (1, 0, ["red"]), "starts, losses, and what was seen")


@case.light
def test_a_kernel_without_landlock_shows_the_picture_and_says_so(lab):
    case.need_plain_build("a preloaded library")
    red_and_blue(lab)
    screen = Screen(lab, {"LD_PRELOAD": preload("no_landlock")})
    screen.play(RED)
    screen.eye.wait("red")
    screen.eye.wait_moving()
    case.equal(screen.process.log().count("Landlock: Function not implemented: file access is not restricted"), 1, "lines")


def test_a_stream_in_rtp_is_one_too(lab):
    need_everything()
    source = Source(lab, BLUE, make_picture(lab.dir / "blue.ts", "blue"))
    source.process.kill()
    source.argv[-2:] = ["rtp_mpegts", source.argv[-1].replace("udp://", "rtp://")]
    source.start()
    screen = Screen(lab)
    screen.play(BLUE)
    screen.eye.wait("blue")
    screen.eye.wait_moving()
    case.equal(screen.fact()["lost"], 0, "what was lost")


@case.light
def test_a_screen_that_comes_back_is_used_again(lab):
    red_and_blue(lab)
    screen = Screen(lab)
    screen.play(RED)
    screen.eye.wait("red")
    screen.server.kill()
    screen.server.wait()
    screen.wait_fact("it is reported", lambda facts: "not running, or access denied" in facts["trouble"])
    screen.start_server(screen.display)
    screen.wait_fact("there is a picture again", lambda facts: facts["picture_ms"] > 0 and facts["still_ms"] < 1000)


@case.light
def test_a_player_without_a_display_says_what_to_set(lab):
    screen = Screen(lab, {"DISPLAY": ""}, has_agent=True)
    screen.process.wait_log("set DISPLAY=:0 in /etc/default/yoke-screen")


@case.light
def test_a_check_says_what_is_used(lab):
    screen = Screen(lab)
    sound, decoder, output = screen.check().stdout.splitlines()
    case.true(sound.startswith('sound: none: "auto" cannot be opened'), sound)
    case.true(decoder.startswith("decoder: software"), decoder)
    case.equal(output, f"output: {screen.fact()['output']}, {WIDTH}x{HEIGHT}, X server {screen.display}", "output")
    done = screen.check(display=":4711")
    case.equal((done.returncode, "not running, or access denied" in done.stderr), (69, True), done.stderr)


@case.light
def test_a_second_player_and_a_missing_folder_are_told_apart(lab):
    screen = Screen(lab)
    folder = screen.host.root / FOLDER
    aside = folder.with_name("aside")

    def expect_refusal(words):
        done = screen.host.call(["setpriv", f"--reuid={USER}", f"--regid={USER}", "--clear-groups", screen.program, "--config", screen.config])
        case.equal((done.returncode, words in done.stderr), (73, True), f"{words}: {done.stderr}")

    expect_refusal("stop this screen's other player")
    folder.rename(aside)
    expect_refusal("create the directory for this user")
    aside.rename(folder)


STRANGER = f"""
import socket
with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as client:
    print(client.connect_ex("/{FOLDER}/screen-1.sock"))
"""


@case.light
def test_nobody_else_can_connect(lab):
    """Strangers in the queue would keep the agent out."""
    screen = Screen(lab)
    answer = screen.host.run(["setpriv", "--reuid=4711", "--clear-groups", sys.executable, "-c", STRANGER])
    case.equal(int(answer), errno.EACCES, "what a stranger is told")


def test_no_other_user_of_the_host_paints_the_picture(lab):
    """It may lie in memory that the X server shares."""
    need_everything()
    Source(lab, RED, make_picture(lab.dir / "red.ts", "red"))
    screen = Screen(lab)
    screen.play(RED)
    start = screen.eye.wait("red")
    screen.eye.wait_moving()
    case.equal((paint_over(screen.player()), screen.eye.seen_since(start)), (0, ["red"]), "pictures that another user gets at, and what was seen")


@case.light
def test_a_sender_without_pictures_does_not_keep_the_encoder_out(lab):
    need_everything()
    screen, rogue = Screen(lab), lab.host("rogue")
    with rogue.entered():
        sender = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    sender.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, socket.inet_aton(rogue.address))
    ended = threading.Event()
    thread = threading.Thread(target=lambda: [sender.sendto(b"x", (RED, PORT)) for _ in iter(lambda: ended.wait(0.1), True)])
    thread.start()
    try:
        screen.play(RED)
        screen.wait_fact("it is the first", lambda facts: facts["sender"].startswith(rogue.address + ":"))
        Source(lab, RED, make_picture(lab.dir / "red.ts", "red"))
        screen.eye.wait("red")
        screen.eye.wait_moving()
    finally:
        ended.set()
        wait_ended(thread)
        sender.close()


def test_who_takes_the_player_over_has_nothing_of_it(lab):
    """tests/preload/exploit.c tries it, in the player itself, when the first datagram comes."""
    case.need_plain_build("a preloaded library")
    red_and_blue(lab)
    key = lab.dir / "site.psk"
    key.write_text("everybody may read it\n")
    key.chmod(0o644)
    screen = Screen(lab, {"LD_PRELOAD": preload("exploit"), "EXPLOIT_KEY": str(key)})
    screen.play(RED)
    screen.eye.wait("red")  # the attempts did not hinder it
    tried = [line for line in screen.process.log().splitlines() if "exploit: " in line]
    # The last attempt was to fill the log, with 1000 lines.
    wall = [line for line in tried if "to fill the log" not in line]
    case.equal(len(wall), 13, f"attempts: {tried}")
    case.equal([line for line in wall if not line.endswith(": refused")], [], "what is possible")
    case.true(len(wall) < len(tried) <= 20, f"it fills the log: {len(tried)} lines")
