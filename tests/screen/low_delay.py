"""Sources with `low_delay`, whose sound is SMPTE 302M with AAC as a second track."""

import array
import contextlib
import socket
import subprocess
import time

import bars
import case
import sound_card
import usb_sound
from card_sound import CARDS, FOLDER, TONES, camera_with_cards, tone
from encoding import MEDIA, source
from fallback import encode
from lab import TOOL_LIMIT_S, wait_for
from media_capture import GREEN, Camera, Desktop, jpeg
from media_streams import Television
from preview import Client, Service
from refresh import AUDIO_PID, Room
from repair import DRIVER, drop, wait_stream
from screen import BLUE, PORT, RED, Screen, join
from settings import ID, Speaker, change
from sound_card import IDEAL, Traits
from tv_rig import Tv

TS_SIZE = 188
FILM_HZ = 440


def start_card(lab, audio="tone2", **members):
    """The source "enc": a still, red picture with a tone."""
    camera = camera_with_cards(lab)
    driver = source("capture:/dev/video0", audio=audio, low_delay=True, **members)
    encoder = case.encoder(lab, host=camera.host, media=MEDIA, driver=driver, start=False)
    encoder.start(env=camera.plug_in("MJPG", [jpeg(colors=[(255, 0, 0)])])).wait_state("active")
    return encoder


def codecs_of(stream):
    command = ["ffprobe", "-v", "quiet", "-show_entries", "program_stream=codec_name", "-of", "default=nw=1:nk=1", "-"]
    done = subprocess.run(command, input=stream, stdout=subprocess.PIPE, check=True, timeout=TOOL_LIMIT_S)
    return done.stdout.decode().split()


def wait_tone_in_both_tracks(encoder, hertz):
    def pitches():
        recent = encoder.recording()[-4000 * TS_SIZE :]
        tracks = (bars.decode(recent, "-map", f"a:{track}", "-ac", "1", "-f", "s16le") for track in (0, 1))
        return [bars.frequency(array.array("h", track)[-bars.RATE // 4 :]) for track in tracks]

    wait_for("the tone", lambda: all(abs(pitch - hertz) < 10 for pitch in pitches()), explain=pitches)


@case.light
def test_only_the_option_adds_uncompressed_sound_and_lowers_the_hold(lab):
    camera = Camera(lab)
    for options, codecs, hold_ms in (((), ["h264", "aac"], 85), (("low_delay=1",), ["h264", "s302m", "aac"], 40)):
        with camera.start("MJPG", [jpeg()], "audio=missing", *options) as encoder:
            encoder.wait_bars("the video")
            stream = encoder.recording()
        case.equal(codecs_of(stream), codecs, f"the tracks with {options}")
        case.equal(int.from_bytes(stream.partition(b"yoke\1")[2][1:3], "big"), hold_ms, "the marker's hold")


@case.light
def test_mono_cards_of_other_rates_reach_both_tracks(lab):
    camera = camera_with_cards(lab)
    for rate in (44100, 96000):
        camera.host.run(["ffmpeg", "-f", "lavfi", "-i", f"sine=700:r={rate}:d=120", "-f", "s16le", f"{FOLDER}/{rate}"])
        (camera.host.root / "run/.asoundrc").write_text(CARDS + tone("card", rate).replace("48000", str(rate)))
        with camera.start("MJPG", [jpeg()], "audio=card", "low_delay=1") as encoder:
            wait_tone_in_both_tracks(encoder, 700)


@case.light
def test_a_missing_input_is_silent_until_it_returns(lab):
    camera = camera_with_cards(lab)
    usb_sound.plug_in(camera.host, 3, 1)
    with camera.start("MJPG", [jpeg()], "audio=auto", "low_delay=1") as encoder:
        encoder.wait_status("sending", "audio-input-failed")
        encoder.wait_bars("the video")
        case.equal(set(wait_for("an audio track", lambda: bars.samples(encoder.recording()))), {0}, "samples")
        usb_sound.plug_in(camera.host, 2, 1)
        wait_tone_in_both_tracks(encoder, TONES[2])


@case.light
def test_a_desktop_has_both_tracks(lab):
    with Desktop(lab).start("audio=null", "low_delay=1") as encoder:
        encoder.wait_bars("the desktop", colors=[GREEN] * 4)
        case.equal(codecs_of(encoder.recording()), ["h264", "s302m", "aac"], "the tracks")


def sound_in(datagram):
    packets = (datagram[at : at + TS_SIZE] for at in range(0, len(datagram), TS_SIZE))
    return b"".join(
        packet[5 + packet[4] if packet[3] & 0x20 else 4 :]
        for packet in packets
        if int.from_bytes(packet[1:3], "big") & 0x1FFF == AUDIO_PID
    )


def test_no_block_of_sound_spans_two_datagrams(lab):
    """Otherwise a loss could join parts of two blocks, which decodes to noise. Large frames are interrupted."""
    Room(lab, Tv(lab), rate=10).send(audio="default", low_delay=True, kbits_per_s=20000)
    tap, blocks = join(lab.host("tap"), RED), []

    def has_enough():
        with contextlib.suppress(BlockingIOError):
            while len(blocks) < 1000:
                blocks.extend(filter(None, [sound_in(tap.recv(2048, socket.MSG_DONTWAIT))]))
        return len(blocks) == 1000

    wait_for("1000 datagrams with sound", has_enough)
    for block in blocks:
        case.equal(block[:6], b"\0\0\1\xbd" + (len(block) - 6).to_bytes(2, "big"), "the start and length of its PES")


def test_lost_silence_is_repaired(lab):
    """Repair identifies datagrams by their checksums, so even these must differ."""
    start_card(lab, "missing")
    screen = Screen(lab, has_agent=True)
    decoder = case.decoder(lab, ID, screen.host, driver=DRIVER)
    case.pair(decoder, ID, "enc")
    drop(screen.host, "numgen inc mod 53 == 52")
    found = wait_stream(decoder, "many repairs", lambda stream: stream["repaired_packets"] > 200)
    case.equal((found["stream"]["lost_packets"], found["stream"]["decoder_errors"]), (0, 0), "loss, decoder errors")


def test_heavy_loss_makes_no_noise_and_the_sound_recovers(lab):
    """The sound card logs a beep for any sample of twice the tone's level."""
    start_card(lab, encrypt=False)
    tv = Tv(lab, 60, IDEAL)
    tv.play(RED)
    tv.wait_fact("sound", lambda facts: facts["sound"] == "on")
    tv.host.lose(25, PORT)
    tv.wait_fact("unrepaired loss", lambda facts: facts["lost"] > 2000)
    tv.host.lose(0, PORT)
    mended_at = time.monotonic()

    def heard_lately():
        return sound_card.heard(tv.host, time.monotonic() - 2, time.monotonic())

    wait_for("unbroken sound", lambda: time.monotonic() > mended_at + 2 and heard_lately().dropouts == 0)
    case.equal((heard_lately().beeps, tv.fact()["sound"]), ([], "on"), "loud samples, and the sound")


def test_an_encrypted_source_alternates_with_aac_and_a_fallback(lab):
    card, film = start_card(lab, encrypt=True), encode(lab, BLUE, "blue", encrypt=False)
    tv = Television(lab, has_agent=True)
    for node, colour, hertz in (("enc", "red", TONES[2]), ("blue", "blue", FILM_HZ)) * 2:
        case.pair(tv.agent, ID, node)
        tv.eye.wait(colour)
        tv.expect_tone(hertz)
    case.true("s302m" in tv.log.read_text(), "the player takes the uncompressed track")
    change(tv.agent, "fallback=enc")
    film.kill()
    tv.expect_tone(TONES[2], "the card as a fallback")
    film.start()
    change(tv.agent, "fallback=blue")
    case.pair(tv.agent, ID, "enc")
    tv.expect_tone(TONES[2])
    card.kill()
    tv.expect_tone(FILM_HZ, "the card's fallback")


def test_volume_and_preview(lab):
    start_card(lab, encrypt=False)
    screen = Speaker(lab, has_agent=True, options=["audio-format=float"])
    decoder = case.decoder(lab, ID, screen.host, driver=DRIVER)
    case.pair(decoder, ID, "enc")
    screen.ear.wait_gain(1)
    change(decoder, "volume=50")
    screen.ear.wait_gain(0.5**3)
    client = Client(Service(lab.host("control")).path)
    client.picture(client.ask(RED, PORT), "the preview").expect(160, 90, (255, 0, 0), "its middle")


def test_drifting_clocks_keep_the_sound_with_the_picture(lab):
    """The errors are 20 times those of real clocks, so 15 s stand for 5 minutes."""
    room = Room(lab, Tv(lab, 59.94, Traits(fast_ppm=-1000)), rate=60.06, sound=Traits(fast_ppm=1000))
    room.send(audio="default", low_delay=True)
    time.sleep(15)
    room.expect_lip_sync(40, 55)
    room.expect_no_blame()
