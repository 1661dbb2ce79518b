"""A screen that is off, without display control, stops decoding. Its state does not tell."""

import os
import pathlib
import signal
import time

import case
from agent import Agent
from fallback import Venue, encode
from lab import DEADLINE_S, Lab, wait_for
from screen import BLUE, RED, Keys, Screen, Source, make_picture
from settings import ID, LETTERS, Speaker, change, is_black, send, show_red
from wraps import TILE

REST_DELAY_S = 10


def is_decoding(screen: Screen) -> bool:
    """mpv's output thread wakes up for each frame."""
    threads = pathlib.Path(f"/proc/{screen.player()}/task").iterdir()
    (output,) = (thread for thread in threads if (thread / "comm").read_text().strip() in ("vo", "mpv/vo"))

    def wakeups() -> int:
        return int((output / "status").read_text().split("\nvoluntary_ctxt_switches:")[1].split()[0])

    before = wakeups()
    time.sleep(2)
    return wakeups() - before > 10


def wait_resting(screen: Screen) -> None:
    wait_for("the player decodes", lambda: is_decoding(screen))
    wait_for(
        "the player rests for longer than a busy host stalls",
        lambda: not any(is_decoding(screen) for _ in range(3)),
        REST_DELAY_S + DEADLINE_S,
    )


def state_of(decoder: Agent) -> list[object]:
    status = decoder.status()["self"]
    return [
        *(status[name] for name in ("state", "driver_status", "faults")),
        *(status["stream"][name] for name in ("width", "decoder", "sound")),
        status["stream"]["delay_ms"] > 0,
    ]


@case.light
def test_a_resting_screen_keeps_its_state_and_returns_with_sound(lab: Lab) -> None:
    encode(lab, RED, "red", encrypt=True)
    screen = Speaker(lab, has_agent=True)
    assert screen.ear is not None
    decoder = show_red(lab, screen)
    wait_for("sound", lambda: max(screen.ear.peaks, default=0) > 0)
    decoder.wait_status("the size", lambda status: "320x180" in status["self"]["driver_status"]["detail"])
    playing = state_of(decoder)
    desk = case.observe(lab)
    change(decoder, "power=off")
    wait_resting(screen)

    desk.send("evt", {"event": "identify", "detail": {"screens": [ID], "seconds": 4}})
    screen.eye.wait_ink(lambda ink: ink > LETTERS)
    heard = len(screen.ear.peaks)
    wait_for("black again", lambda: is_black(screen.eye))
    case.true(len(screen.ear.peaks) < heard + 20, "the sound is not decoded")
    case.equal(state_of(decoder), playing, "the state")

    change(decoder, "power=on")
    screen.eye.wait("red")
    screen.eye.wait_moving()
    wait_for("sound again", lambda: screen.ear.peaks[-1] > 0)
    case.equal({one.frame["body"]["state"] for one in desk.select("ann", ID)}, {"active"}, "states")


@case.light
def test_a_resting_screen_reports_a_dead_source_and_rests_on_its_fallback(lab: Lab) -> None:
    red = send(lab, RED, "red")
    encode(lab, BLUE, "blue", encrypt=False)
    keys = Keys(lab.host("tap"), BLUE)
    venue = Venue(lab)
    change(venue.decoder, "power=off")
    start = venue.eye.wait("black")
    case.pair(venue.decoder, ID, "red")
    wait_resting(venue.screen)
    red.process.kill()
    venue.wait("on fallback", lambda body: body.get("showing") == "blue" and "no-stream" in body.get("faults", ()))
    wait_resting(venue.screen)

    count = len(keys.times)
    wait_for("a regular keyframe", lambda: len(keys.times) > count)
    change(venue.decoder, "power=on")
    venue.eye.wait("blue")
    wait_for("another keyframe", lambda: len(keys.times) > count + 1)
    case.true(keys.times[count + 1] - keys.times[count] < 4.5, "it was requested, not regular")
    case.equal(venue.eye.seen_since(start), ["black", "blue"], "colours")


@case.light
def test_a_tile_rests_after_a_restart_and_never_shows_its_old_frame(lab: Lab) -> None:
    red = send(lab, RED, "red")
    send(lab, BLUE, "blue")
    screen = Screen(lab)
    screen.play(RED, **TILE)
    screen.eye.wait("red")
    screen.send("output", blank=1)
    start = screen.eye.wait("black")
    os.kill(killed := screen.player(), signal.SIGKILL)
    wait_for("a new player", lambda: screen.player() != killed)
    screen.wait_fact("the new player's picture", lambda facts: facts["width"] and facts["picture_ms"])
    wait_resting(screen)
    red.process.kill()
    screen.wait_fact("silence", lambda facts: facts["silent_ms"] > 1000)
    screen.send("output", blank=0)
    screen.send("text", text="No signal")
    screen.eye.wait_ink(lambda ink: ink > LETTERS)
    screen.play(BLUE, **TILE)
    screen.eye.wait("blue")
    case.equal(screen.eye.seen_since(start), ["black", "blue"], "colours")


@case.light
def test_a_stream_with_rare_keyframes_is_still_decoded(lab: Lab) -> None:
    screen = Screen(lab)
    screen.send("output", blank=1)
    screen.play(RED)
    Source(lab, RED, make_picture(lab.dir / "red.ts", "red", "-g", "100", seconds=30))
    screen.wait_fact("a picture", lambda facts: facts["delay_ms"])
    end = time.monotonic() + REST_DELAY_S + 5
    while time.monotonic() < end:
        case.true(is_decoding(screen), "it decodes")
