"""What a viewer sees when sources change."""

import statistics
import time

import case
from screen import BLUE, COLOURS, KEY_INTERVAL_S, RED, Screen, held_by, red_and_blue
from tv_rig import Tv

SWITCHES = 40
QUICK_SWITCHES = 500


def test_no_switch_is_black_and_the_picture_follows_its_key_frame(lab):
    keys = red_and_blue(lab)
    screen = Tv(lab)
    screen.play(RED)
    screen.eye.wait("red")
    after_key, whole = [], []
    for number in range(SWITCHES):
        screen.eye.wait_moving()
        time.sleep(number % 7 * 0.07)  # so that orders fall anywhere between two key frames
        group = (BLUE, RED)[number % 2]
        start = screen.play(group)
        seen = screen.eye.wait(COLOURS[group])
        case.equal(set(screen.eye.seen_since(start)), {"red", "blue"}, f"colours of switch {number}")
        after_key.append(seen - keys[group].next(start))
        whole.append(seen - start)
    case.record("keyframe-to-picture", statistics.median(after_key))
    case.record("longest-switch", max(whole))
    case.within(statistics.median(after_key), KEY_INTERVAL_S, "the picture must not wait for a second key frame, in the median")


def test_many_switches_take_no_more_than_few(lab):
    case.need_plain_build("counting memory")
    red_and_blue(lab)
    screen = Screen(lab)
    held = []
    for number in range(QUICK_SWITCHES + 1):
        group = (BLUE, RED)[number % 2]
        screen.play(group)
        if number % 10 == 0:
            screen.eye.wait(COLOURS[group])
            screen.eye.wait_moving()
            held.append(held_by(screen.player()))
        else:
            time.sleep(number % 13 * 0.012)  # the next one comes in the middle of whatever mpv is doing
    (early, early_open), (late, late_open) = held[1], held[-1]
    print(f"{early:.0f} MiB and {early_open} descriptors after 10 switches, {late:.0f} and {late_open} after {QUICK_SWITCHES}")
    case.true(late < early + 20, f"memory grows: {held}")
    case.true(late_open <= early_open + 2, f"descriptors grow: {held}")
    seen = screen.eye.seen_since(0)
    case.equal(set(seen[seen.index("blue"):]), {"red", "blue"}, "colours since the first video")
    case.equal(screen.fact()["starts"], 1, "starts of the player")


def test_an_agent_that_restarts_is_not_seen(lab):
    red_and_blue(lab)
    screen = Screen(lab)
    screen.play(RED)
    start = screen.eye.wait("red")
    screen.eye.wait_moving()
    screen.leave()  # its orderly stop
    screen.disconnect()
    screen.connect()
    screen.wait_fact("the picture stands", lambda facts: facts["still_ms"] > 1000)
    screen.play(RED)
    screen.eye.wait_moving()
    screen.disconnect()  # killed: it left nothing
    screen.stream.close()
    screen.eye.wait_moving()
    case.equal(screen.eye.seen_since(start), ["red"], "what was seen")


def test_a_screen_that_is_not_paired_shows_a_plain_picture_and_words_are_written_over_all(lab):
    red_and_blue(lab)
    screen = Screen(lab)
    start = screen.play(RED)
    screen.eye.wait("red")
    screen.leave()
    screen.send("stop")
    screen.eye.wait("plain")
    screen.play(BLUE)
    screen.eye.wait("blue")
    case.equal(screen.eye.seen_since(start), ["plain", "red", "plain", "blue"], "what was seen")
    before = screen.eye.ink()
    screen.send("text", text="Lobby: ${path}", ms=500)
    screen.eye.wait_ink(lambda ink: ink > before)
    screen.eye.wait_ink(lambda ink: ink == before)
