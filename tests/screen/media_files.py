"""File and folder sources: timing, audio, changes and bad input."""

import itertools
import os
import signal
import struct
import subprocess
import time
import zlib

import case
from encoding import MEDIA, colour_of, need_encoder
from encoding import source as driver
from file_source import VIDEO_START, X264, FileSource, expect_runs, ffmpeg, image, pts_of, solid
from lab import wait_for


def tone(seconds):
    return f"-f lavfi -i sine=r=44100:d={seconds}"


def red_then_blue(seconds, change):
    return solid("red", seconds, f",drawbox=c=blue:t=fill:enable='gte(t,{change})'")


def folder_of(lab, files):
    folder = lab.dir / "media"
    folder.mkdir()
    for name, data in files.items():
        (folder / name).write_bytes(data)
    return folder


def test_long_frames_last_their_time(lab):
    slides = f"-f lavfi -i color=red:s=64x36:r=1/6:d=12,drawbox=c=blue:t=fill:enable=n {X264}"
    files = [ffmpeg(slides, lab.dir / f"slides.{kind}") for kind in ("mp4", "mkv", "ts")]
    gif = ffmpeg(f"{red_then_blue(1.1, 1)} -final_delay 200", lab.dir / "slides.gif")
    with (
        FileSource(files[0]) as mp4,
        FileSource(files[1]) as mkv,
        FileSource(files[2]) as ts,
        FileSource(gif) as animation,
    ):
        for name, source in {"MP4": mp4, "Matroska": mkv, "MPEG-TS": ts}.items():
            expect_runs(source.colours(13), [("red", 6), ("blue", 6)], name)
        expect_runs(animation.colours(13), [("red", 1), ("blue", 2)] * 4, "GIF")


def test_timestamp_jumps_are_removed(lab):
    joined = lab.dir / "joined.ts"
    joined.write_bytes(
        b"".join(
            ffmpeg(f"{solid(colour)} {tone(0.5)} {X264} -output_ts_offset {offset} -f mpegts")
            for colour, offset in (("red", 100), ("blue", 5000), ("lime", 10))
        )
    )
    with FileSource(joined) as source:
        expect_runs(source.colours(5), [("red", 1), ("blue", 1), ("lime", 1), ("red", 1)], "video")
        expect_runs(source.sounds(5)[1:], [("tone", 0.5), ("silence", 0.5)] * 4, "audio")


def test_tracks_of_unequal_length_stay_in_sync(lab):
    for name, arguments, sounds in (
        (
            "short.mp4",
            f"{red_then_blue(2, 1)} {tone(1)} -ac 6",
            [("silence", 0), ("tone", 1), ("silence", 1), ("tone", 1)],
        ),
        ("long.mp4", f"{red_then_blue(1.2, 1)} {tone(2)} -af adelay=1000 -t 2", [("silence", 1), ("tone", 1)] * 2),
        ("late.mkv", f"{red_then_blue(2, 1)} -itsoffset 1 {tone(1)}", [("silence", 1), ("tone", 1)] * 2),
    ):
        with FileSource(ffmpeg(f"{arguments} {X264}", lab.dir / name)) as source:
            expect_runs(source.colours(4.5), [("red", 1), ("blue", 1)] * 2, name)
            expect_runs(source.sounds(4.5), sounds, name)


def test_the_main_tracks_are_chosen(lab):
    described = ffmpeg(
        f"{solid('red', 3)} -f lavfi -i anullsrc=d=3 {tone(3)} -map 0 -map 1 -map 2 {X264} "
        "-disposition:a:0 default+visual_impaired",
        lab.dir / "described.mkv",
    )
    broadcast = ffmpeg(
        f"{solid('red', 3)} -f lavfi -i anullsrc=d=3 {tone(3)} -map 0 -map 1 -map 2 {X264} "
        "-metadata:s:a:0 language=qad",
        lab.dir / "broadcast.ts",
    )
    song = ffmpeg(
        f"{tone(3)} -i - -map 0 -map 1 -c:v copy -disposition:v attached_pic", lab.dir / "song.mp3", image("red")
    )
    covered = ffmpeg(
        f"-i - {solid('red', 3)} {tone(3)} -map 0 -map 1 -map 2 -c:v:0 copy -disposition:v:0 attached_pic",
        lab.dir / "covered.mp4",
        image("blue"),
    )
    for path in (described, broadcast, song, covered):
        with FileSource(path) as source:
            case.equal([colour for colour, _ in source.colours(1.5)], ["red"], path.name)
            case.true(
                sum(length for sound, length in source.sounds(1.5) if sound == "tone") > 1, f"{path.name} is silent"
            )


def test_broken_audio_does_not_stop_the_video(lab):
    noisy = ffmpeg(f"{red_then_blue(2, 1)} {tone(2)} {X264} -c:a ac3 -bsf:a noise=1", lab.dir / "noise.mkv")
    unknown = lab.dir / "unknown.mkv"
    unknown.write_bytes(noisy.read_bytes().replace(b"A_AC3", b"A_XYZ"))
    for path in (noisy, unknown):
        with FileSource(path) as source:
            source.wait_status("sending", "audio-input-failed", path.name)
            expect_runs(source.colours(3.5), [("red", 1), ("blue", 1), ("red", 1)], path.name)
    folder = lab.dir / "folder"
    folder.mkdir()
    unknown.rename(folder / unknown.name)
    (folder / "broken.mp4").write_text("not a video")
    with FileSource(folder) as source:  # the skipped file does not hide it
        source.wait_status("sending", "audio-input-failed", unknown.name)


def expect_valid_stream(source):
    counters = {}
    for packet in list(source.packets):
        pid = packet[1] & 31, packet[2]
        if pid == (31, 255):
            continue  # the counter of null packets is undefined
        counters[pid] = (counters[pid] + (packet[3] >> 4 & 1) if pid in counters else packet[3]) & 15
        case.equal(packet[3] & 15, counters[pid], "continuity counter")
    leads = {
        round(pts_of(packet) - (int.from_bytes(packet[6:11], "big") >> 7) / 90000, 3)
        for packet in list(source.packets)
        if packet[1:3] == VIDEO_START and packet[3] & 0x20 and packet[4] and packet[5] & 0x10
    }
    case.equal(leads, {0.2}, "seconds from PCR to PTS")
    case.true(all(a < b for a, b in itertools.pairwise(source.times)), "timestamps go backwards")


def test_a_replaced_file_is_picked_up(lab):
    path, new = lab.dir / "show", lab.dir / "new"
    folder = folder_of(lab, {"white": image("white"), "yellow": image("yellow")})
    blue, lime = (
        ffmpeg(f"{solid(colour, 60)} {tone(1)} {X264}", lab.dir / f"{colour}.mp4") for colour in ("blue", "lime")
    )
    path.write_bytes(image("red"))
    with FileSource(path) as source:
        source.wait_colour("red")
        blue.rename(path)
        case.within(source.wait_colour("blue"), 5, "mv")
        path.write_bytes(lime.read_bytes())
        case.within(source.wait_colour("lime"), 5, "cp")
        for colour in ("white", "yellow"):
            new.symlink_to(folder / colour)
            new.rename(path)
            case.within(source.wait_colour(colour), 5, "ln -sf")
        case.true(all(status[1] != "file-unreadable" for status in source.statuses), f"statuses: {source.statuses}")
        expect_valid_stream(source)


def test_a_folder_plays_in_natural_order(lab):
    white = image("white")
    folder = folder_of(
        lab,
        {
            "ad 1.png": image("red"),
            "ad 10.png": image("yellow"),
            "ad 3.mp4": b"not a video",
            "._ad 1.png": white,
            "Thumbs.db": white,
            "ad 4.png.part": white,
        },
    )
    ffmpeg(f"{solid('lime', 1.5)} {tone(1.5)} {X264}", folder / "Ad 2.mp4")
    ffmpeg(solid("blue", 0.5), folder / "ad 009.gif")
    (folder / "old").mkdir()
    os.mkfifo(folder / "pipe")
    with FileSource(folder, "seconds=2") as source:
        source.wait_status("sending", "file-skipped", "ad 3.mp4: ", "also skipped: pipe")
        expect_runs(source.colours(10), [("red", 2), ("lime", 1.5), ("blue", 2), ("yellow", 2), ("red", 2)], "video")
        expect_runs(source.sounds(10), [("silence", 2), ("tone", 1.5)], "audio")
        expect_valid_stream(source)
        (folder / "ad 3.mp4").unlink()
        (folder / "pipe").unlink()
        source.wait_healthy()


def test_changes_to_a_folder_are_picked_up(lab):
    folder = folder_of(lab, {})
    with FileSource(folder, "seconds=600") as source:
        source.wait_status("waiting", "folder-empty", f"{folder}: the folder is empty")
        (folder / "notes.txt").write_text("Put the adverts here.\n" * 50)
        source.wait_status("waiting", "folder-empty", "notes.txt")
        (folder / "1.png").write_bytes(image("red"))
        source.wait_colour("red")
        (folder / "2.png").write_bytes(image("blue"))
        (folder / "1.png").unlink()
        case.within(source.wait_colour("blue"), 5, "a removed file")
        files = {"3.png": image("lime")}
        folder.rename(lab.dir / "old")
        folder_of(lab, files)
        case.within(source.wait_colour("lime"), 5, "a replaced folder")
        (folder / "3.png").unlink()
        source.wait_status("waiting", "folder-empty")


@case.light
def test_half_copied_files_are_named(lab):
    pattern = "-f lavfi -i testsrc2=s=160x90:d=2"
    for name, arguments in {
        "a.mp4": X264,
        "faststart.mp4": f"{X264} -movflags faststart",
        "a.mkv": X264,
        "a.avi": "",
        "a.jpg": "-frames:v 1",
        "a.png": "-frames:v 1",
    }.items():
        path = ffmpeg(f"{pattern} {arguments}", lab.dir / name)
        data = path.read_bytes()
        path.write_bytes(data[: len(data) // 2])
        with FileSource(path) as source:
            source.wait_status("waiting", "file-unreadable", f"{name}: the file is incomplete")
            case.equal(source.times, [], f"frames of {name}")
            path.write_bytes(data)
            source.wait_healthy()
    path = lab.dir / "faststart.mp4"
    size = path.stat().st_size
    os.truncate(path, size // 2)
    os.truncate(path, size)  # as an SMB client allocates it
    with FileSource(path) as source:
        source.wait_status("waiting", "file-unreadable", "incomplete")


@case.light
def test_bad_input_is_named_until_it_is_replaced(lab):
    path, png = lab.dir / "input", image("red")
    header = b"IHDR" + struct.pack(">II", 12000, 9000) + png[24:29]
    jpeg = bytearray(ffmpeg(f"{solid('red')} -frames:v 1 -f mjpeg"))
    struct.pack_into(">HH", jpeg, jpeg.index(b"\xff\xc0") + 5, 30000, 40000)
    (lab.dir / "other.png").write_bytes(png)
    with FileSource(path) as source:
        source.wait_status("file-unreadable", "No such file")
        os.mkfifo(path)
        source.wait_status("file-unreadable", "not a regular file")
        for data, *words in (
            (
                png[:12] + header + struct.pack(">I", zlib.crc32(header)) + png[33:],
                "picture-too-large",
                "12000x9000",
                "70 megapixels",
            ),
            (jpeg, "picture-too-large", "40000x30000"),
            (b"YUV4MPEG2 W8000 H6000 F25:1\nFRAME\n", "picture-too-large", "8000x6000"),
            (ffmpeg(f"{tone(1)} -f mp3"), "no-video"),
            (b"ffconcat version 1.0\nfile other.png\n", "file-unreadable", "unsupported format"),
        ):
            path.unlink()
            path.write_bytes(data)
            source.wait_status("waiting", *words)
        case.true(source.proc("status", "VmHWM") < 300_000, "memory was allocated for an oversized image")
        path.write_bytes(png)
        source.wait_healthy()


@case.light
def test_unsupported_formats_are_named(lab):
    path = lab.dir / "input"
    with FileSource(path) as source:
        for name, data in {
            "HEIC": b"\0\0\0\x18ftypheic\0\0\0\0mif1heic",
            "AVIF": b"\0\0\0\x18ftypavif\0\0\0\0mif1avif",
            "PDF": b"%PDF-1.7\n",
            "office document": b"PK\3\4" + bytes(26),
            "text": b"Opening hours\n",
        }.items():
            path.write_bytes(data)
            source.wait_status("waiting", "file-unreadable", name)
        path.write_bytes(ffmpeg(red_then_blue(2, 1), lab.dir / "a.webp").read_bytes())
        if b"webp_anim" in subprocess.check_output(["ffmpeg", "-v", "error", "-decoders"]):  # from FFmpeg 9
            source.wait_colour("blue")
        else:
            source.wait_status("waiting", "file-unreadable", "animated WebP")


def packets_of(arguments):
    """Each packet of a transport stream, with its PID."""
    data = ffmpeg(f"{arguments} {X264} -f mpegts")
    return [((data[at + 1] & 0x1F) << 8 | data[at + 2], data[at : at + 188]) for at in range(0, len(data), 188)]


@case.light
def test_scrambled_and_missing_tracks_of_a_recording_are_named(lab):
    path, packets = lab.dir / "a.ts", packets_of(f"{solid('red', 2)} {tone(2)}")
    scrambled = b"".join(
        packet[:3] + b"\x90" + bytes(range(184)) if pid == 0x100 else packet for pid, packet in packets
    )
    with FileSource(path) as source:
        path.write_bytes(scrambled[50:])
        source.wait_status("waiting scrambled", "the recording is scrambled")
        for missing, *words in ((0x100, "waiting no-video"), (0x101, "sending", "the audio track is empty")):
            path.write_bytes(b"".join(packet for pid, packet in packets if pid != missing))
            source.wait_status(*words)


@case.light
def test_a_recording_plays_its_first_program(lab):
    packets = packets_of(f"{solid('red')} {solid('blue')} -map 0 -map 1 -program st=0 -program st=1")
    case.equal([pid for pid, _ in packets[2:4]], [0x1000, 0x1001], "PIDs of the PMTs")
    packets[2], packets[3] = packets[3], packets[2]
    (lab.dir / "a.ts").write_bytes(b"".join(packet for _, packet in packets))
    with FileSource(lab.dir / "a.ts") as source:
        case.equal(source.colours()[0][0], "red", "the picture")


def test_a_video_that_is_too_slow_to_decode_is_reported(lab):
    """No host decodes 720p at 90000 frames per second."""
    part = ffmpeg(f"-f lavfi -i color=red:s=1280x720:r=90000 -frames:v 50 {X264}", lab.dir / "part.mp4")
    path = ffmpeg(f"-stream_loop 4000 -i {part} -c copy", lab.dir / "fast.mp4")
    with FileSource(path) as source:
        source.wait_status("sending", "source-too-slow", "fast.mp4")
        path.write_bytes(image("blue"))
        source.wait_healthy()


def test_an_overload_in_a_folder_names_only_its_cause(lab):
    def starve():
        source.process.send_signal(signal.SIGSTOP)
        time.sleep(0.7)
        source.process.send_signal(signal.SIGCONT)
        time.sleep(0.05)
        return source.statuses[-1][1] == "source-too-slow"

    folder = lab.dir / "folder"
    folder.mkdir()
    part = ffmpeg(f"-f lavfi -i color=red:s=1280x720:r=90000 -frames:v 50 {X264}", lab.dir / "part.mp4")
    fast = ffmpeg(f"-stream_loop 4000 -i {part} -c copy", folder / "fast.mp4")
    (folder / "tiny.png").write_bytes(image("blue"))
    with FileSource(folder) as source:
        source.wait_status("sending", "source-too-slow", "fast.mp4")
        fast.unlink()
        source.wait_healthy()
        source.wait("an overload of the host", starve)
        case.equal(
            [status for status in source.statuses if "tiny.png" in status[2]], [], "reports that blame the image"
        )


def test_the_folder_of_key_and_state_stays_unreadable(lab):
    """The source's folder is the one above it, where the agent's fence also blocks each new file."""
    need_encoder()
    folder = lab.agent_dir.parent
    (lab.agent_dir / "private.png").write_bytes(image("blue"))
    (folder / "link.png").symlink_to(lab.agent_dir / "private.png")
    (folder / "show.png").write_bytes(image("red"))
    encoder = case.encoder(lab, media=MEDIA, driver=driver(f"file:{folder}", frame_rate=5, encrypt=False))
    encoder.wait_state("active")
    encoder.process.wait_log("link.png: blocked by the sandbox")
    (folder / ".new").write_bytes(image("lime"))
    (folder / ".new").rename(folder / "show.png")
    viewer = lab.host("viewer")
    wait_for("the new image", lambda: colour_of(viewer, MEDIA["group"])[1] > 200, explain=encoder.process.log)
