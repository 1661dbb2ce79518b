"""A screen shows its fallback source while its own source has no picture, and returns by itself."""

import os
import signal
import time
from collections.abc import Callable
from typing import Any

import case
from agent import Agent
from defaults import DRIVER
from encoding import need_encoder, source
from file_source import image
from lab import Lab, wait_for
from media_capture import Camera, jpeg
from playlists import save
from repair import drop
from screen import BLUE, PORT, RED, Screen, Source, make_picture
from settings import ID, LETTERS, change, send

Announcement = dict[str, Any]


def encode(lab: Lab, group: str, colour: str, **members: object) -> Agent:
    """yoke's own encoder, which sends a keyframe only every 5 s unless it is asked."""
    need_encoder()
    film = make_picture(lab.dir / f"{colour}.ts", colour, seconds=2)
    encoder: Agent = case.encoder(
        lab, colour, media={"group": group, "port": PORT}, driver=source(f"file:{film}", cache_mb=0, **members)
    )
    encoder.wait_state("active")
    return encoder


class Venue:
    """A screen whose fallback is the source "blue", and a listener to its announcements."""

    def __init__(self, lab: Lab) -> None:
        self.desk = case.observe(lab)
        self.screen = Screen(lab, has_agent=True)
        self.eye = self.screen.eye
        self.decoder: Agent = case.decoder(lab, ID, self.screen.host, driver=DRIVER)
        change(self.decoder, "fallback=blue")

    def announced(self, since: int = 0) -> list[Announcement]:
        return [heard.frame["body"] for heard in self.desk.select("ann", ID, since=since)]

    def wait(self, what: str, check: Callable[[Announcement], object]) -> Announcement:
        wait_for(what, lambda: check(self.announced()[-1]), explain=lambda: str(self.announced()[-1]))
        return self.announced()[-1]

    def wait_fallback(self, fault: str) -> float:
        """Returns when its first picture came."""
        start: float = self.eye.wait("blue")
        self.wait(
            f"on fallback, with {fault}", lambda body: body.get("showing") == "blue" and fault in body.get("faults", ())
        )
        self.eye.wait_moving()
        self.eye.wait_ink(lambda ink: ink == 0)
        return start

    def wait_left(self) -> None:
        self.wait("no fallback", lambda body: "showing" not in body)
        wait_for("the fallback's group is left", lambda: BLUE not in self.screen.host.memberships())

    def longest_freeze(self, since: float) -> float:
        moves = [since, *(at for at in self.eye.moves if at > since), time.monotonic()]
        return max(later - earlier for earlier, later in zip(moves, moves[1:], strict=False))


@case.light
def test_outside_its_hours_a_source_gives_way_without_a_fault(lab: Lab) -> None:
    encode(lab, BLUE, "blue")
    folder = lab.dir / "menu"
    folder.mkdir()
    (folder / "red").write_bytes(image("red"))
    save(folder, "red")
    case.encoder(lab, "menu", media={"group": RED, "port": PORT}, driver=source(f"file:{folder}")).wait_state("active")
    venue = Venue(lab)
    case.pair(venue.decoder, ID, "menu")
    venue.eye.wait("red")
    venue.wait("active", lambda body: body["state"] == "active")
    mark = venue.desk.mark()

    save(folder, {"file": "red", "first_day": "2099-01-01"})
    venue.eye.wait("blue")
    venue.wait("on fallback", lambda body: body.get("showing") == "blue" and "off-hours" in body["warnings"])
    case.equal(venue.decoder.yoke("why", ID).exit, 0, "why finds no problem")
    save(folder, "red")
    venue.eye.wait("red")
    venue.wait_left()
    case.equal({body["state"] for body in venue.announced(mark)}, {"active"}, "the screen's states")

    change(venue.decoder, "fallback=")
    save(folder, {"file": "red", "first_day": "2099-01-01"})
    venue.eye.wait("black")
    case.equal(venue.decoder.yoke("why", ID).exit, 0, "nor without a fallback")


def test_a_lost_stream_is_replaced_and_returns(lab: Lab, **members: object) -> None:
    case.need_program("nft")
    encode(lab, RED, "red", **members)
    encode(lab, BLUE, "blue", **members)
    venue = Venue(lab)
    case.pair(venue.decoder, ID, "red")
    start = venue.eye.wait("red")
    pairing = venue.wait("active", lambda body: body["state"] == "active")["pairing"]
    case.true(BLUE not in venue.screen.host.memberships(), "the fallback costs no bandwidth while it is not needed")

    stopped = time.monotonic()
    drop(venue.screen.host, f"ip daddr {RED}")
    delay = venue.wait_fallback("no-stream") - stopped
    case.true(delay > 4.5, f"the fallback came after {delay:.1f} s")
    case.within(delay, 7, "the fallback's first picture")
    mark, shown = venue.desk.mark(), time.monotonic()
    why = venue.decoder.yoke("why", ID)
    case.true(why.exit != 0 and "blue" in why.out, f"why names the fault and the fallback: {why}")

    resumed = time.monotonic()
    venue.screen.host.run(["nft", "flush ruleset"])
    delay = venue.eye.wait("red") - resumed
    case.true(delay > 4.5, f"the source returned after {delay:.1f} s")
    case.within(venue.longest_freeze(shown), 2, "the longest freeze, including the return")
    venue.wait_left()
    venue.wait("active again", lambda body: body["state"] == "active")
    case.equal(venue.eye.seen_since(start), ["red", "blue", "red"], "colours")
    case.true(all(body["pairing"] == pairing for body in venue.announced(mark)), "the pairing is untouched")
    case.equal({body["state"] for body in venue.announced() if "showing" in body}, {"pending"}, "states on fallback")


def test_a_source_that_is_absent_at_boot_and_a_switch_and_an_unpair(lab: Lab) -> None:
    send(lab, RED, "red")
    send(lab, BLUE, "blue")
    venue = Venue(lab)
    case.pair(venue.decoder, ID, "absent", "--blind", wait="applied")
    venue.decoder.kill()
    venue.decoder.start()
    venue.wait_fallback("source-unreachable")

    os.kill(venue.screen.player(), signal.SIGKILL)
    venue.eye.wait("black")
    venue.wait_fallback("source-unreachable")

    venue.screen.host.remove_interface()
    venue.eye.wait_ink(lambda ink: ink > LETTERS)
    venue.screen.host.add_interface()
    venue.wait_fallback("source-unreachable")

    switched = time.monotonic()
    case.pair(venue.decoder, ID, "red")
    case.within(venue.eye.wait("red") - switched, 3, "a switch during the fallback")
    venue.wait_left()

    case.pair(venue.decoder, ID, "absent", "--blind", wait="applied")
    venue.wait_fallback("source-unreachable")
    case.exits(venue.decoder.yoke("unpair", ID, "--wait", "idle"), 0, "unpair")
    venue.eye.wait("plain")
    venue.wait_left()


def test_a_capture_device_without_a_signal_starts_the_fallback(lab: Lab) -> None:
    send(lab, BLUE, "blue")
    camera, frame = Camera(lab), jpeg(colors=[(255, 0, 0)])
    case.encoder(lab, "red", camera.host, media={"group": RED, "port": PORT})
    with camera.start("MJPG", [frame]):
        venue = Venue(lab)
        case.pair(venue.decoder, ID, "red")
        os.truncate(camera.path, 0)
        venue.wait_fallback("no-stream")
        camera.fill([frame])
        venue.eye.wait("red")
        venue.wait_left()


def test_packets_without_video_keep_the_fallback_and_the_fault(lab: Lab) -> None:
    encode(lab, BLUE, "blue")
    film = make_picture(lab.dir / "red.ts", "red")
    radio = Source(lab, RED, film, what="0:a")
    case.encoder(lab, "red", radio.host, media={"group": RED, "port": PORT})
    venue = Venue(lab)
    case.pair(venue.decoder, ID, "red", wait="applied")
    start = venue.wait_fallback("no-video")
    mark = venue.desk.mark()
    wait_for("a trial of the source", lambda: venue.longest_freeze(start) > 1)
    venue.eye.wait_moving()
    case.within(venue.longest_freeze(start), 4, "the trial")
    case.equal(
        {(body["state"], body.get("showing"), "no-video" in body.get("faults", ())) for body in venue.announced(mark)},
        {("pending", "blue", True)},
        "announcements during the trial",
    )
    case.equal((venue.eye.seen_since(start), venue.eye.ink()), (["blue"], 0), "colours and text")

    radio.process.kill()
    Source(lab, RED, film)
    venue.eye.wait("red")
    venue.wait_left()


def test_a_fallback_that_is_dead_removed_or_unsuitable_leaves_the_notice(lab: Lab) -> None:
    red, blue = send(lab, RED, "red"), send(lab, BLUE, "blue")
    case.encoder(lab, "channel", media={"channel": 7})
    venue = Venue(lab)
    case.pair(venue.decoder, ID, "red")
    blue.process.kill()
    red.process.kill()
    venue.wait("both are reported", lambda body: {"no-stream", "fallback-failed"} <= set(body.get("faults", ())))
    case.true(not any("showing" in body for body in venue.announced()), "a dead fallback is not announced")
    venue.eye.wait_ink(lambda ink: ink > LETTERS)

    blue.start()
    venue.wait_fallback("no-stream")
    venue.wait("the warning has gone", lambda body: "fallback-failed" not in body.get("faults", ()))
    shown = time.monotonic()
    case.pair(venue.decoder, ID, "red", wait="applied")  # the same source again: the attach is retried at once
    venue.eye.wait_moving()
    case.within(venue.longest_freeze(shown), 1, "the longest freeze during a retried attach")
    case.equal(venue.announced()[-1].get("showing"), "blue", "after a retried attach")
    change(venue.decoder, "fallback=")
    venue.wait_left()
    venue.eye.wait_ink(lambda ink: ink > LETTERS)

    red.start()
    venue.decoder.wait_state("active")
    venue.desk.send("evt", {"event": "set", "detail": {"screen": ID, "settings": {"fallback": [2**52, "channel"]}}})
    venue.wait(
        "a warning before the fallback is needed",
        lambda body: body["state"] == "active" and "fallback-failed" in body.get("faults", ()),
    )
