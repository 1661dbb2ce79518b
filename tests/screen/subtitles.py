"""Captions and subtitles: what the encoder sends, and what screens show."""

import contextlib
import os
import signal

import case
import file_source
from captioned import ERASE, RATE, blu_ray, captioned, dvd, pop_on, sent_pages, sent_pairs, with_parity
from defaults import DRIVER
from encoding import need_encoder
from encoding import source as driver
from file_source import X264, FileSource, expect_runs, ffmpeg, image, runs
from hosts import screen_with_decoder
from lab import wait_for
from relay import Relay
from screen import BLUE, HEIGHT, PORT, RED, WIDTH, Screen, Source, need_everything
from servers import WebServer
from settings import ID, change, wait_box, white_box

LOW, HIGH = (40, 140, 200, 160), (120, 30, 280, 50)  # places of subtitles on a picture of the screen's size
SQUARE = (180, 180)
ON_SQUARE, PILLARED = (20, 140, 100, 160), (90, 140, 170, 160)  # the same place, before and after padding to 16:9
HELLO = pop_on({15: "HELLO WORLD, HELLO"})
LASTING_DVB = "-c:s dvbsub -bsf:s noise=amount=0:drop=n"  # without the packet that ends it
SENT_ONCE = [("none", 1), ("text", 1), ("none", 2), ("text", 1)]


def colour(name, seconds=3, size=(WIDTH, HEIGHT), rate=RATE):
    return f"-f lavfi -i color={name}:s={size[0]}x{size[1]}:r={rate}:d={seconds}"


def srt(lab, text="WELCOME TO THE MUSEUM"):
    path = lab.dir / f"words-{len(list(lab.dir.iterdir()))}.srt"
    path.write_text(f"1\n00:00:01,000 --> 00:00:02,000\n{text}\n\n")
    return path


def film(path, video, tracks, options):
    """`tracks` are files of subtitles."""
    inputs, maps = " ".join(f"-i {track}" for track in tracks), " ".join(f"-map {i}" for i in range(len(tracks) + 1))
    return ffmpeg(f"-copyts {video} {inputs} {maps} {X264} -g 15 {options}", path)


def grey_frames(source, seconds):
    size = file_source.WIDTH * file_source.HEIGHT
    data = ffmpeg(
        f"-f mpegts -i - -vf setpts=PTS-STARTPTS,fps={file_source.RATE} -pix_fmt gray -f rawvideo",
        data=source.recording(seconds),
    )
    return [data[at : at + size] for at in range(0, len(data), size)]


def text_runs(source, seconds):
    return runs(("text" if max(frame) > 150 else "none" for frame in grey_frames(source, seconds)), file_source.RATE)


def bright_box(frame):
    rows, columns = zip(*(divmod(at, file_source.WIDTH) for at, value in enumerate(frame) if value > 150), strict=True)
    return min(columns), min(rows), max(columns) + 1, max(rows) + 1


# ---- the encoder


def test_forced_text_is_drawn_in_time(lab):
    words, blue, forced = srt(lab, "It's 100%: [in]; drawtext=x,y\\"), colour("blue", rate=10), "-disposition:s forced"
    folder = lab.dir / "folder"
    folder.mkdir()
    film(folder / "1 'a',b:[c];.mkv", colour("blue", 2, rate=10), [words], f"-c:s srt {forced}")
    (folder / "2.png").write_bytes(image("blue"))
    paths = [
        film(lab.dir / name, video, [words], f"-c:s {codec} {forced}")
        for name, video, codec in (
            ("ass.mkv", blue, "ass"),
            ("text.mp4", blue, "mov_text"),
            ("vtt.mkv", blue, "webvtt"),
            ("slide.mkv", colour("blue", rate="2/3"), "srt"),
        )
    ]
    with contextlib.ExitStack() as stack:
        sources = {path: stack.enter_context(FileSource(path)) for path in (*paths, folder)}
        for path in paths:
            expect_runs(text_runs(sources[path], 5.5), SENT_ONCE, path.name)
            sources[path].wait_healthy()
        expect_runs(text_runs(sources[folder], 5), SENT_ONCE[:2], "folder")


def test_forced_bitmaps_keep_their_place_between_bars(lab):
    blue = colour("blue", size=SQUARE, rate=10)
    plain, marked = (blu_ray(lab.dir / f"{flag}.sup", SQUARE, ON_SQUARE, 1, 2, flag) for flag in (False, True))
    simple = dvd(lab.dir / "track.mkv", SQUARE, ON_SQUARE, 1, 2)
    paths = [
        film(lab.dir / "pgs.mkv", blue, [plain], "-c:s copy -disposition:s forced"),
        film(lab.dir / "marked.mkv", blue, [marked], "-c:s copy"),
        film(lab.dir / "dvb.mkv", blue, [simple], "-c:s dvbsub -disposition:s forced"),
        film(lab.dir / "dvd.mkv", blue, [simple], "-c:s copy -disposition:s forced"),
    ]
    with contextlib.ExitStack() as stack:
        for path, source in [(path, stack.enter_context(FileSource(path))) for path in paths]:
            expect_runs(text_runs(source, 5.5), SENT_ONCE, path.name)
            box = bright_box(grey_frames(source, 2)[15])
            case.true(
                all(abs(a - b * 0.6) <= 2 for a, b in zip(box, PILLARED, strict=True)), f"{path.name}: white at {box}"
            )
            case.equal(sent_pages(source.recording()), [], f"{path.name}: subtitles that screens would show twice")


@case.light
def test_forced_subtitles_follow_the_audio_language(lab):
    tracks = [blu_ray(lab.dir / f"{box[0]}.sup", (WIDTH, HEIGHT), box, 0, 3) for box in (LOW, HIGH)]
    path = ffmpeg(
        f"{colour('blue')} -f lavfi -i sine=d=3 -i {tracks[0]} -i {tracks[1]} -map 0 -map 1 "
        f"-map 2 -map 3 {X264} -c:s copy -disposition:s forced "
        "-metadata:s:a language=deu -metadata:s:s:0 language=eng -metadata:s:s:1 language=ger",
        lab.dir / "two.mkv",
    )
    with FileSource(path) as source:
        case.true(bright_box(grey_frames(source, 1)[5])[3] < file_source.HEIGHT / 2, "the German track is drawn")


def test_subtitles_that_cannot_be_shown_are_reported(lab):
    need_encoder()
    blue, forced = colour("blue", rate=10), "-c:s srt -disposition:s forced"
    optional = film(lab.dir / "optional.mkv", blue, [srt(lab)], "-c:s srt")
    readable = film(lab.dir / "readable.mkv", blue, [srt(lab)], forced)
    unknown, latin = lab.dir / "unknown.mkv", lab.dir / "latin.mkv"
    unknown.write_bytes(readable.read_bytes().replace(b"S_TEXT/UTF8", b"S_TEXT/WXYZ"))
    latin.write_bytes(readable.read_bytes().replace(b"MUSEUM", b"MUS\xc9UM"))
    causes = {
        optional: "subrip subtitles as captions",
        unknown: "not supported",
        latin: "not UTF-8",
        film(lab.dir / "glyph.mkv", blue, [srt(lab, "\U0010fffd")], forced): "no font",
    }
    host = lab.host("enc")
    relay = Relay(host, f"{WebServer(host).url}/readable.mkv")
    with contextlib.ExitStack() as stack:
        sources = {path: stack.enter_context(FileSource(path)) for path in causes}
        for path, source in sources.items():
            source.wait_status("sending", "subtitles-unsupported", path.name, causes[path])
        case.equal([seen for seen, _ in text_runs(sources[optional], 3)], ["none"], "subtitles that are not forced")
    wait_for(
        "a warning", lambda: relay.reports and relay.reports[-1][3] == "subtitles-unsupported", explain=relay.explain
    )


def test_each_caption_command_is_encoded_once(lab):
    need_encoder()
    pairs, video = pop_on({14: "THE QUICK BROWN FOX", 15: "JUMPS OVER THE LAZY DOG"}), colour("blue", 1.5, (64, 48))
    h264 = captioned(lab.dir / "h264.mp4", video, pairs)
    woven = captioned(
        lab.dir / "woven.ts", video, pairs, options="-c:v mpeg2video -bf 2 -vf setfield=tff -flags +ilme+ildct"
    )
    (lab.dir / "words.scc").write_text(
        f"Scenarist_SCC V1.0\n\n00:00:00:00\t{' '.join(with_parity(pair).hex() for pair in pairs)}\n\n"
    )
    track = ffmpeg(f"{video} -i {lab.dir}/words.scc {X264} -map 0 -map 1 -c:s copy", lab.dir / "track.mov")
    twice = [*pairs, b"\x14\x2e", ERASE, *pairs]
    host = lab.host("enc")
    relay = Relay(host, f"{WebServer(host).url}/woven.ts", size="64x48")
    with contextlib.ExitStack() as stack:
        sources = {
            what: stack.enter_context(FileSource(path, size="64x48", rate=rate))
            for what, path, rate in (
                ("dropped frames", h264, 5),
                ("repeated frames", h264, 60),
                ("fields", woven, 60),
                ("a track of its own", track, RATE),
                ("HEVC", captioned(lab.dir / "hevc.mkv", video, pairs, "hevc"), RATE),
            )
        }
        for what, source in sources.items():
            case.equal(sent_pairs(source.recording(3.5))[: len(twice)], twice, what)
    wait_for(
        "two loops",
        lambda: len(sent_pairs(bytes(relay.data[: relay.video[-1].offset] if relay.video else b""))) >= len(twice),
        explain=relay.explain,
    )
    case.equal(sent_pairs(bytes(relay.data[: relay.video[-1].offset]))[: len(twice)], twice, "a network stream")


def expect_pages(data, times, what):
    pages = sent_pages(data)[: len(times)]
    case.true(
        len(pages) == len(times) and all(abs(at - wanted) < 0.25 for (at, _), wanted in zip(pages, times, strict=True)),
        f"{what}: subtitles come and go at {pages}, not at {times}",
    )


def test_dvb_subtitles_keep_their_time_across_loops(lab):
    need_encoder()
    track = dvd(lab.dir / "track.mkv", (WIDTH, HEIGHT), LOW, 1, 2)
    ending = film(lab.dir / "ending.mkv", colour("blue"), [track], "-c:s dvbsub")
    lasting = film(lab.dir / "lasting.mkv", colour("blue"), [track], LASTING_DVB)
    stream = ffmpeg(f"-i {ending} -map 0 -c copy -output_ts_offset 5000", lab.dir / "stream.ts")
    joined = lab.dir / "joined.ts"
    joined.write_bytes(stream.read_bytes() + ffmpeg(f"-i {ending} -map 0 -c copy -f mpegts"))
    (lab.dir / "list.m3u8").write_text(
        "#EXTM3U\n#EXT-X-TARGETDURATION:3\n#EXTINF:3,\nstream.ts\n#EXT-X-DISCONTINUITY\n"
        "#EXTINF:3,\nstream.ts\n#EXT-X-ENDLIST\n"
    )
    host = lab.host("enc")
    url = WebServer(host).url
    relays = [
        Relay(host, f"{url}/stream.ts"),
        Relay(host, f"{url}/stream.ts", size="160x90"),
        Relay(host, f"{url}/list.m3u8"),
    ]
    with contextlib.ExitStack() as stack:
        for path, source in [(path, stack.enter_context(FileSource(path))) for path in (stream, joined, lasting)]:
            expect_pages(source.recording(6.5), [1, 3, 4, 6] if path == lasting else [1, 2, 4, 5], path.name)
            source.wait_healthy()
    for relay in relays:
        relay.wait_frames(6 * RATE)
        expect_pages(bytes(relay.data[: relay.video[-1].offset]), [1, 2, 4, 5], relay.url)


# ---- screens


def set_captions(screen, is_on=True, rotate=0):
    screen.send("output", captions=int(is_on), rotate=rotate, volume=100)


def wait_text(screen, what, check):
    """`check` gets the box around the white pixels, in fractions of the screen."""

    def is_there():
        box = white_box(screen.eye)
        return box and check(
            *(edge / length for edge, length in zip(box, (screen.eye.width, screen.eye.height) * 2, strict=True))
        )

    wait_for(what, is_there, explain=lambda: f"white at {white_box(screen.eye)}; {screen.fact()}")


def wait_hello(screen):
    wait_text(screen, "a line at the bottom", lambda left, top, right, _: top > 0.8 and right - left > 0.25)


def wait_nothing(screen):
    wait_for("no captions", lambda: white_box(screen.eye) is None)


def hello(lab, name, **how):
    need_everything()
    return captioned(lab.dir / f"{name}-{len(lab.processes)}.ts", colour(name, 2), HELLO * 4, **how)


def two_languages(lab, name="blue"):
    """Both subtitles are shown all the time, and sent again in each loop."""
    need_everything()
    tracks = [dvd(lab.dir / f"{box[0]}.mkv", (WIDTH, HEIGHT), box, 0.2) for box in (LOW, HIGH)]
    return film(
        lab.dir / "two.ts",
        colour(name, 2),
        tracks,
        f"{LASTING_DVB} -metadata:s:s:0 language=eng -metadata:s:s:1 language=ger",
    )


def encode(lab, path, group, **members):
    need_encoder()
    settings = driver(f"file:{path}", frame_rate=25, **members)
    case.encoder(lab, "film", driver=settings, media={"group": group, "port": PORT})


def test_the_setting_holds_across_switches_and_restarts(lab):
    for group, name, path in ((RED, "red", hello(lab, "red")), (BLUE, "blue", two_languages(lab))):
        case.encoder(lab, name, Source(lab, group, path).host, media={"group": group, "port": PORT})
    screen = Screen(lab, has_agent=True)
    decoder = case.decoder(lab, ID, screen.host, driver=DRIVER)
    case.pair(decoder, ID, "red")
    start = screen.eye.wait("red")
    wait_nothing(screen)
    change(decoder, "captions=on")
    wait_hello(screen)
    change(decoder, "captions=off")
    wait_nothing(screen)
    case.equal(screen.eye.seen_since(start), ["red"], "colours")
    change(decoder, "captions=on")
    case.pair(decoder, ID, "blue")
    wait_box(screen.eye, LOW)
    os.kill(screen.player(), signal.SIGKILL)
    wait_for("the window has gone", lambda: "black" in screen.eye.seen_since(start))
    wait_box(screen.eye, LOW)
    change(decoder, "captions=off")
    wait_nothing(screen)


def test_cea_608_is_shown_from_each_codec_and_after_encoding(lab):
    Source(lab, RED, hello(lab, "red", codec="hevc"))
    Source(lab, BLUE, hello(lab, "blue", options="-c:v mpeg2video -bf 2 -q:v 2"))
    encode(lab, hello(lab, "red"), "239.10.0.7", encrypt=False)
    host = lab.host("enc")
    relay = Relay(host, f"{WebServer(host).url}/{hello(lab, 'blue').name}")
    screen = Screen(lab)
    set_captions(screen)
    for group, name in ((RED, "red"), (BLUE, "blue"), ("239.10.0.7", "red"), (relay.group, "blue")):
        screen.play(group)
        screen.eye.wait(name)
        wait_hello(screen)
    case.equal({facts["trouble"] for facts in screen.facts if "Landlock" not in facts["trouble"]}, {""}, "trouble")


def test_a_v4l2_decoder_gives_way_to_cea_608_without_a_warning(lab):
    Source(lab, RED, hello(lab, "red"))
    screen = screen_with_decoder(lab)
    Screen.start(screen)
    screen.play(RED)
    screen.wait_fact("hardware decoding", lambda facts: facts["decoder"] == "v4l2m2m-copy")
    set_captions(screen)
    screen.wait_fact("software decoding", lambda facts: facts["decoder"] == "software")
    wait_hello(screen)
    case.equal(screen.fact()["decoding"], "off", "the state of hardware decoding")


def test_copied_dvb_subtitles_follow_the_language(lab):
    need_encoder()
    host = lab.host("enc")
    relay = Relay(host, f"{WebServer(host).url}/{two_languages(lab).name}")
    screen = Screen(lab)
    set_captions(screen)
    screen.play(relay.group, language="deu")
    wait_box(screen.eye, HIGH)
    screen.play(relay.group)
    wait_box(screen.eye, LOW)


def test_scaled_dvb_subtitles_keep_their_place_in_a_folder(lab):
    folder = lab.dir / "folder"
    folder.mkdir()
    film(folder / "1.mkv", colour("red", 3, SQUARE), [dvd(lab.dir / "square.mkv", SQUARE, ON_SQUARE, 0)], LASTING_DVB)
    film(
        folder / "2.mkv",
        colour("blue", 3, (640, 360)),
        [dvd(lab.dir / "wide.mkv", (640, 360), [2 * edge for edge in HIGH], 0)],
        LASTING_DVB,
    )
    encode(lab, folder, RED)
    screen = Screen(lab, has_agent=True)
    decoder = case.decoder(lab, ID, screen.host, driver=DRIVER)
    case.pair(decoder, ID, "film")
    change(decoder, "captions=on")
    for box in (PILLARED, HIGH, PILLARED):
        wait_box(screen.eye, box)


def turn(lab, *options, kind=Screen):
    Source(lab, RED, hello(lab, "red"))
    Source(lab, BLUE, two_languages(lab))
    screen = kind(lab, options=(*options, "alang=de"))
    set_captions(screen)
    screen.play(RED)
    wait_hello(screen)
    set_captions(screen, rotate=180)
    wait_text(screen, "a line at the top", lambda left, _, right, bottom: bottom < 0.2 and right - left > 0.25)
    set_captions(screen, rotate=90)
    screen.play(BLUE)
    wait_box(screen.eye, (182, 67, 194, 157))
    set_captions(screen)
    wait_box(screen.eye, HIGH)
    return screen


def test_captions_turn_without_a_gpu(lab):
    turn(lab, "vo=x11")


def test_captions_turn_with_opengl(lab):
    turn(lab, "vo=gpu", "gpu-sw=yes")


@case.light
def test_a_wall_shows_captions_once_across_its_tiles(lab):
    Source(lab, BLUE, two_languages(lab))
    screen = Screen(lab)
    set_captions(screen)
    screen.play(BLUE, columns=2, rows=2, column=1, row=2)
    wait_box(screen.eye, (80, 100, WIDTH, 140))
    screen.play(BLUE, columns=2, rows=2, column=2, row=2)
    wait_box(screen.eye, (0, 100, 80, 140))
    screen.play(BLUE, columns=2, rows=2, column=1, row=1)
    wait_nothing(screen)
