"""A capture card's own sound, which the encoder finds through the card's USB device."""

import bars
import case
import usb_sound
from lab import wait_for
from media_capture import Camera, jpeg

FOLDER = "/run/.config/alsa"
TONES = {1: 500, 2: 1000, "auto": 2000}  # of each ALSA card, in Hz
# Replaces the kernel's devices. Card 3 cannot be opened.
CARDS = """pcm.!hw {
    @args [ CARD DEV ]  @args.CARD.type string  @args.DEV.type integer
    type empty  slave.pcm { @func concat  strings [ "tone" $CARD ] }
}
"""


def tone(name, card):
    return (
        f"pcm.{name} {{ type plug; slave {{ rate 48000; channels 1; format S16_LE; "
        f'pcm {{ type file; slave.pcm null; file "/dev/null"; infile "{FOLDER}/{card}" }} }} }}\n'
    )


def camera_with_cards(lab, more=""):
    camera = Camera(lab)
    camera.host.run(["sh", "-ec", f"mkdir -p {FOLDER}; ln -s zero /dev/full"])  # ALSA's null plugin polls it
    for card, hertz in TONES.items():
        camera.host.run(
            ["ffmpeg", "-f", "lavfi", "-i", f"sine={hertz}:r=48000:d=120", "-f", "s16le", f"{FOLDER}/{card}"]
        )
    (camera.host.root / "run/.asoundrc").write_text(CARDS + tone("tone1", 1) + tone("tone2", 2) + more)
    return camera


def wait_tone(encoder, card):
    wait_for(
        f"the sound of card {card}",
        lambda: abs(bars.frequency(bars.samples(encoder.recording())[-bars.RATE // 2 :]) - TONES[card]) < 10,
        explain=encoder.status,
    )
    wait_for(
        "the end of the warning", lambda: encoder.status().split() == ["sending", "ok", "ok"], explain=encoder.status
    )


def test_identical_cards_keep_their_sound_when_their_numbers_swap(lab):
    camera = camera_with_cards(lab)
    for own, other in ((2, 1), (1, 2)):
        usb_sound.plug_in(camera.host, own, other)
        with camera.start("MJPG", [jpeg()], "audio=auto") as encoder:
            wait_tone(encoder, own)


def test_a_card_without_sound_never_takes_another_and_is_looked_up_again(lab):
    camera = camera_with_cards(lab)
    usb_sound.plug_in(camera.host, None, 1)
    with camera.start("MJPG", [jpeg()], "audio=auto") as encoder:
        encoder.wait_status("sending", "audio-input-failed", "no sound of its own")
        encoder.wait_bars("the video")
        case.equal(set(wait_for("an audio track", lambda: bars.samples(encoder.recording()))), {0}, "samples")
        usb_sound.plug_in(camera.host, 3, 1)
        encoder.wait_status("sending", "audio-input-failed", '"hw:3,0"')
        usb_sound.plug_in(camera.host, 2, 1)
        wait_tone(encoder, 2)


def test_an_alsa_device_that_is_called_auto_stays_in_use(lab):
    camera = camera_with_cards(lab, tone("auto", "auto"))
    usb_sound.plug_in(camera.host, 2, 1)
    with camera.start("MJPG", [jpeg()], "audio=auto") as encoder:
        wait_tone(encoder, "auto")
