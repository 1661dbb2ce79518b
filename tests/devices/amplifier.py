"""A screen under yoke-screen@.service plays through a USB sound card, which is unplugged meanwhile."""

import json

import case
import image
from guest import DISPLAY

DEVICES = (DISPLAY, "intel-hda", "hda-output,audiodev=unheard", "qemu-xhci")
CONFIG = "--config /etc/yoke/screen.json"
BEEP_HZ = 440
RETURN_S = 5
PLAYBACK = "/proc/asound/Audio/pcm0p/sub0/status"
DIRECT, SHARED = "plughw:CARD=Audio", "sysdefault:CARD=Audio"  # the second uses dmix


def plug_in(guest):

    guest.tell_qemu("device_add", driver="usb-audio", id="amplifier", audiodev="sound")
    # What udev does.
    guest.run(f"until [ -e {PLAYBACK} ]; do sleep 0.1; done; sleep 0.3; chgrp audio /dev/snd/* && chmod 660 /dev/snd/*")


def unplug(guest):
    guest.tell_qemu("device_del", id="amplifier")
    guest.run(f"while [ -e {PLAYBACK} ]; do sleep 0.1; done")


def commission(guest):
    guest.run(
        "for node in source screen; do yoke agent --config /etc/yoke/$node.json --commission --blind || exit; done"
    )


def set_up(guest):
    commission(guest)
    plug_in(guest)


def screen(guest):
    nodes = map(json.loads, guest.run(f"yoke list {CONFIG} --json 2>/dev/null || true").splitlines())
    return next((node for node in nodes if node.get("id") == "screen"), {})


def wait_sound(guest, state):
    def look():
        node = screen(guest)
        return (node.get("stream") or {}).get("sound") == state and node

    return guest.wait_for(f"sound is {state}", look, lambda: screen(guest))


def listen(guest):
    start = len(guest.samples())
    guest.wait_for("two beeps", lambda: guest.seconds_of_tone(BEEP_HZ, start) >= 0.15, lambda: screen(guest))
    return wait_sound(guest, "on")


def start(guest, device, options=""):
    guest.run("systemctl stop yoke-screen@screen; kill $(cat /run/agents) 2>/dev/null; sleep 1; : >/run/agents")
    config = image.node("screen", "consumer", {"player": "screen", "audio_output": device})
    (guest.shared / "screen.json").write_text(json.dumps(config))
    guest.run(
        f"cp /shared/screen.json /etc/yoke; mkdir -p /etc/default; echo YOKE_SCREEN_OPTIONS={options} "
        ">/etc/default/yoke-screen; : >/run/screen.log; systemctl start yoke-screen@screen; "
        "for node in source screen; do "
        "yoke agent --config /etc/yoke/$node.json >/run/agent-$node.log 2>&1 & echo $! >>/run/agents; done"
    )
    guest.run(f"yoke pair screen source {CONFIG} --wait active --timeout 60")
    listen(guest)


def come_and_go(guest, device):
    for _ in range(3):
        unplug(guest)
        node = wait_sound(guest, "failed")
        case.equal(node["state"], "active", "the state without the card")
        why = f'no audio (cannot open device) on "{device}"'
        guest.wait_for("the card's name", lambda why=why: why in guest.run(f"yoke why screen {CONFIG} || true"))
        plug_in(guest)
        tenths = guest.run(
            f"from=$(date +%s%1N); until grep -q RUNNING {PLAYBACK}; do sleep 0.1; done; echo $(($(date +%s%1N) - from))"
        )
        case.within(int(tenths) / 10, RETURN_S, "the sound's return")
        listen(guest)
    logs = guest.run("cat /run/screen.log /run/agent-screen.log")
    for blame in ("restarting", "frozen", "too slow", "scrambled"):
        case.true(blame not in logs, logs)


def the_sound_returns_with_a_usb_card(guest):
    start(guest, DIRECT)
    come_and_go(guest, DIRECT)


def the_sound_returns_to_a_speaker_with_a_shared_card(guest):
    start(guest, SHARED, "'--mpv vo=null'")
    come_and_go(guest, SHARED)


TESTS = (the_sound_returns_with_a_usb_card, the_sound_returns_to_a_speaker_with_a_shared_card)
