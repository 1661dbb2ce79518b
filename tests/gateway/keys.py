"""A browser screen follows the key of a source that is encrypted by default."""

import signal

import agent
import case
import viewer
from clock import Clock
from file_source import ffmpeg
from lab import wait_for
from patio import in_browsers, seal_of


def set_keys(node, keys):
    def reloads():
        return node.process.log().count("configuration reloaded")

    before = reloads()
    node.config.pop("psk_file_next", None)
    node.config |= keys
    node.write_config()
    node.process.signal(signal.SIGHUP)
    node.process.wait_until("the reload", lambda: reloads() > before)


def rotate(patio, source):
    """All three rounds. The observer has only the old key, so it hears nothing afterwards."""
    old, new = str(source.key_file), str(agent.key_file(patio.lab.agent_dir, b"another key\n", "new.psk"))
    fingerprint = seal_of(source)[:8]
    for keys in ({"psk_file": old, "psk_file_next": new}, {"psk_file": new, "psk_file_next": old}, {"psk_file": new}):
        for node in (source, patio.screen):
            set_keys(node, keys)
        if keys["psk_file"] == new:
            wait_for("a seal of the new key", lambda: seal_of(source)[:8] != fingerprint)


def repaint(patio, colour):
    """Replaces the picture of the image source "red". Only the current key can bring it to the browser."""
    ffmpeg(f"-f lavfi -i color={colour}:s=320x180 -frames:v 1", patio.lab.dir / "next.png").replace(
        patio.lab.dir / "red.png"
    )


def expect_restart_and_rotation(patio, tablet, source):
    patio.open(tablet)
    tablet.wait_colour("red")
    seal = seal_of(source)
    source.kill()
    repaint(patio, "blue")
    source.start()
    tablet.wait_colour("blue")
    case.true(seal and seal_of(source) not in (seal, None), "the restart brings another seal")
    rotate(patio, source)
    repaint(patio, "yellow")
    case.equal(tablet.wait_colour("yellow") - {"blue"}, {"yellow"}, "colours after the rotation")


@in_browsers(viewer.Chromium)
def a_source_plays_after_a_restart_and_a_key_rotation(patio, tablet):
    source = patio.image("red")
    patio.switch("red")
    expect_restart_and_rotation(patio, tablet, source)


@in_browsers(viewer.Chromium)
def a_fallback_plays_after_a_restart_and_a_key_rotation(patio, tablet):
    source = patio.image("red")
    patio.announce("silent")
    patio.set("fallback=red")
    patio.switch("silent")
    expect_restart_and_rotation(patio, tablet, source)
    case.equal(patio.screen.status()["self"].get("showing"), "red", "the fallback")


@in_browsers(viewer.Chromium)
def a_source_plays_after_a_restart_that_the_screen_does_not_hear(patio, tablet):
    source = patio.image("red")
    patio.switch("red")
    patio.open(tablet)
    tablet.wait_colour("red")
    source.kill()
    repaint(patio, "blue")
    source.start(env=Clock(patio.lab, "local-time", 7200).env)
    tablet.wait_colour("blue")
    patio.wait_fault("source-unreachable")


@in_browsers(viewer.Chromium)
def plain_and_encrypted_sources_alternate(patio, tablet):
    case.equal(seal_of(patio.film("red", encrypt=False)), None, "the seal of a plain source")
    patio.film("blue")
    patio.watch(tablet, "red")
    for colour in ("blue", "red"):
        patio.switch(colour)
        case.true("black" not in patio.wait_playing(tablet, colour), f"no black before {colour}")
