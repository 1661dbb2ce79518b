"""A screen's sound card is removed while it plays. tests/devices does the same on a real kernel."""

import time

import case
import sound_card
from defaults import DRIVER, IdleScreen, add_device, expect, pair_with_red, send_red
from hosts import SoundScreen
from lab import wait_for
from refresh import Room
from screen import PORT, RED, Screen, Source, make_picture, need_everything
from sound_card import IDEAL
from tv_rig import Tv

RATE = 30
RETURN_S = 5  # the player tries the card every 3 s
FROZEN_S = 1


def wait_beep(tv):
    wait_for("a beep", lambda: sound_card.heard(tv.host, 0, 0).beeps, explain=tv.fact)


def unplug_and_return(tv, is_loose_plug):
    sound_card.unplug(tv.host)
    if not is_loose_plug:
        tv.wait_fact("the warning", lambda facts: facts["sound"] == "failed")
    sound_card.plug_in(tv.host)
    start = time.monotonic()
    wait_for("the card is opened", lambda: sound_card.is_open(tv.host, tv.player()), explain=tv.fact)
    case.within(time.monotonic() - start, RETURN_S, "the card's return")
    wait_beep(tv)
    tv.wait_fact("the end of the warning", lambda facts: facts["sound"] == "on")


def come_and_go(lab, options=(), tile=None, **members):
    tv = Tv(lab, 60, IDEAL, options=options)
    add_device(tv, "snd/controlC0", 0o666)  # another card, as most hosts have
    room = Room(lab, tv, RATE).send(audio="default", **members)
    if tile:
        room.play(**tile)
    wait_beep(tv)
    start = time.monotonic()
    for is_loose_plug in (False, False, True, False, True):
        unplug_and_return(tv, is_loose_plug)
    seen = [facts for facts in tv.facts if facts["at"] > start]
    case.equal({facts["sound"] for facts in seen} - {"on", "off", ""}, {"failed"}, "warnings")
    case.equal({(facts["cause"], facts["starts"]) for facts in seen}, {("", 1)}, "causes and players")
    case.within(max(facts["still_ms"] for facts in seen) / 1000, FROZEN_S, "the longest still picture")
    return room


def test_aac_returns_in_step_with_the_picture(lab):
    come_and_go(lab).expect_lip_sync(40, RATE - 3)


def test_sound_with_low_delay_returns_in_step_with_the_picture(lab):
    come_and_go(lab, low_delay=True).expect_lip_sync(40, RATE - 3)


def test_the_sound_of_a_wall_returns(lab):
    come_and_go(lab, tile={"rows": 1, "columns": 2, "row": 1, "column": 1})


def test_the_sound_of_a_speaker_returns(lab):
    come_and_go(lab, ["vo=null"])


@case.light
def test_the_sound_does_not_move_to_another_card(lab):
    """The player would try "sysdefault" for a default device that has never opened."""
    send_red(lab)
    tv = Tv(lab, 60, IDEAL)
    add_device(tv, "snd/controlC0", 0o666)
    tv.play(RED)
    tv.wait_fact("sound", lambda facts: facts["sound"] == "on")
    sound_card.unplug(tv.host)
    tv.wait_fact("the warning", lambda facts: facts["sound"] == "failed")
    sound_card.plug_in(tv.host)
    case.equal(tv.wait_fact("sound", lambda facts: facts["sound"] == "on")["cause_detail"], "default", "the device")


def why_with(decoder, phrase):
    def look():
        done = decoder.yoke("why", Screen.node)
        return phrase in done.out and done

    return wait_for(phrase, look, explain=lambda: decoder.yoke("why", Screen.node))


@case.light
def test_why_names_the_missing_card(lab):
    screen = IdleScreen(lab, has_agent=True, driver={"audio_output": "plughw:CARD=Amplifier"})
    add_device(screen, "snd/controlC0", 0o666)
    Screen.start(screen)
    for node in pair_with_red(lab, screen):
        done = why_with(node, 'no audio (cannot open device) on "plughw:CARD=Amplifier"')
        expect(done.out, "connect and switch on the sound card")


@case.light
def test_why_says_that_a_silent_source_is_played_without_sound(lab):
    need_everything()
    screen = SoundScreen(lab, has_agent=True, options=["vo=null", "hwdec=no"])
    screen.set_card("0 USB USB-Audio")
    Screen.start(screen)
    silent = Source(lab, RED, make_picture(lab.dir / "red.ts", "red"), "0:v")
    encoder = case.encoder(lab, "red", media={"group": RED, "port": PORT})
    decoder = case.decoder(lab, screen.node, screen.host, driver=DRIVER)
    case.pair(decoder, screen.node, "red")
    for node in (decoder, encoder):
        expect(case.exits(why_with(node, "without sound"), 0, "why").out, "no problems found")
    case.equal(decoder.status()["self"]["faults"], [], "faults")
    silent.process.kill()
    send_red(lab)
    decoder.wait_status("sound", lambda status: (status["self"]["stream"] or {}).get("sound") == "on")
    wait_for("no word of silence", lambda: "without sound" not in why_with(decoder, "playing h264").out)
