"""Videos that are encoded once and then sent from the cache."""

import array
import contextlib
import fcntl
import itertools
import os
import pathlib
import signal
import subprocess
import time

import case
import playlists
import repair
import wall
from captioned import ERASE, captioned, dvd, pop_on, sent_pairs
from defaults import DRIVER
from encoding import MEDIA, need_encoder
from encoding import source as driver
from file_source import X264, expect_runs, ffmpeg, image, solid
from lab import command, wait_for
from prepared_source import PreparedSource, copies, descendants, is_stored
from previews import Rig
from screen import COLOURS, HEIGHT, PORT, RED, WIDTH, Keys, Screen, join, make_picture
from subtitles import LOW, SENT_ONCE, colour, expect_pages, film, srt, text_runs

LOOPS = 200
AAC_FRAME_S = 1024 / 48000


def video(path, name, seconds=1, more=""):
    return ffmpeg(f"{solid(name, seconds)} {more} {X264}", path)


def make_folder(lab):
    (lab.dir / "media").mkdir()
    return lab.dir / "media"


def prepare(path, cache, count=1, **settings):
    """Returns the copies."""
    with PreparedSource(path, cache, **settings) as source:
        source.wait("the copies", lambda: len(copies(cache)) == count)
    return copies(cache)


def probe(data, stream, entries):
    done = subprocess.run(
        ["ffprobe", "-v", "error", "-select_streams", stream, "-show_entries", entries, "-of", "csv=p=0", "-"],
        input=data,
        capture_output=True,
        check=True,
        timeout=300,
    )
    return [line.split(",") for line in done.stdout.decode().split() if line.strip(",")]


def expect_gapless_audio(data):
    """Returns the time of its start."""
    times = [float(row[0]) for row in probe(data, "a", "packet=pts_time")]
    case.equal(
        [(a, b) for a, b in itertools.pairwise(times) if abs(b - a - AAC_FRAME_S) > 0.0001], [], "gaps in the audio"
    )
    return times[0]


def onsets(times, levels):
    return [at for at, (before, now) in zip(times[1:], itertools.pairwise(levels), strict=False) if now and not before]


def test_sound_and_picture_stay_in_step_over_200_loops(lab):
    """The length of 0.21 s is a multiple of neither a video nor an AAC frame."""
    path = ffmpeg(
        "-f lavfi -i \"color=black:s=64x36:r=30:d=0.2,drawbox=c=white:t=fill:enable='eq(n,3)'\" "
        "-f lavfi -i \"aevalsrc='sin(2*PI*2000*t)*between(t,0.1,0.13)':s=48000:d=0.21\" "
        f"{X264} -c:a pcm_s16le",
        lab.dir / "flash.mov",
    )
    prepare(path, lab.dir / "cache", rate=30)
    with PreparedSource(path, lab.dir / "cache", rate=30) as source:
        for loops in range(10, LOOPS + 11, 10):
            data = source.recording(loops * 0.21)
        kinds, times = source.kinds(), source.times
    case.true(kinds.count("live") < len(kinds) / 10, f"{kinds.count('live')} of {len(kinds)} frames were encoded live")
    flashes = onsets(
        times,
        [
            level > 128
            for level in ffmpeg("-f mpegts -i - -s 1x1 -fps_mode passthrough -pix_fmt gray -f rawvideo", data=data)
        ],
    )
    samples = array.array("h", ffmpeg("-f mpegts -i - -ar 8000 -ac 1 -f s16le", data=data))
    start = expect_gapless_audio(data)
    beeps = onsets(
        [start + at / 8000 for at in range(0, len(samples), 8)],
        [max(samples[max(at - 80, 0) : at + 8]) > 8000 for at in range(0, len(samples), 8)],
    )
    offsets = [round(min((beep - flash for beep in beeps), key=abs), 3) for flash in flashes[:LOOPS]]
    case.equal(len(offsets), LOOPS, "flashes")
    print(f"sound minus picture: {min(offsets)} to {max(offsets)} s")
    # Half a video frame and half an AAC frame are 28 ms. A stall may come between a beep and its flash.
    for part in (offsets[: LOOPS // 4], offsets[-LOOPS // 4 :], offsets):
        case.true(sum(abs(offset) > 0.031 for offset in part) <= len(part) // 20, f"sound minus picture: {offsets}")


@case.light
def test_a_folder_mixes_prepared_videos_live_ones_and_stills(lab):
    folder, cache, settings = make_folder(lab), lab.dir / "cache", {"size": "auto", "rate": "auto"}
    video(folder / "1.mp4", "red", 2, "-f lavfi -i sine=d=2 -s 192x108")
    ffmpeg(f"{solid('lime', 1)}", folder / "2.gif")
    video(folder / "3.mp4", "blue", 1, "-f lavfi -i sine=d=1 -r 25 -s 108x192")
    (folder / "4.png").write_bytes(image("yellow"))
    video(folder / "5.mp4", "white")
    with PreparedSource(folder, cache, "seconds=1", **settings) as source:
        source.wait("three copies", lambda: len(copies(cache)) == 3)
    with PreparedSource(folder, cache, "seconds=1", **settings) as source:
        expect_runs(
            source.colours(8.5),
            [("red", 2), ("lime", 1), ("blue", 1), ("yellow", 1), ("white", 1), ("red", 2)],
            "colours",
        )
        expect_runs(
            [run for run in source.sounds(8.5) if run[1] > 0.05],
            [("tone", 2), ("silence", 1), ("tone", 1), ("silence", 2), ("tone", 2)],
            "sounds",
        )
        case.equal(
            [kind for kind, _ in itertools.groupby(source.kinds())][:5],
            ["stored", "live", "stored", "live", "stored"],
            "frames",
        )
        source.decode_strictly()
        expect_gapless_audio(source.recording())
        source.wait_healthy()


@case.light
def test_keyframes_are_at_most_0_8_s_apart(lab):
    for rate in (1, 24, 29.97, 60):
        path, cache = video(lab.dir / f"{rate}.mp4", "red", 2), lab.dir / f"cache-{rate}"
        prepare(path, cache, rate=rate)
        with PreparedSource(path, cache, rate=rate) as source:
            flags = "".join(row[0][0] for row in probe(source.recording(2), "v", "packet=flags"))
            case.true(
                max(map(len, flags.split("K"))) + 1 <= max(1, 0.8 * rate),
                f"keyframes at {rate} frames per second: {flags}",
            )


@case.light
def test_a_video_that_changes_its_shape_is_prepared_whole(lab):
    path, settings = lab.dir / "film.ts", {"size": "auto", "rate": "auto"}
    path.write_bytes(
        b"".join(
            ffmpeg(f"{solid(name)} -s {size} -aspect {size.replace('x', ':')} {X264} -f mpegts")
            for name, size in (("red", "320x90"), ("blue", "90x320"))
        )
    )
    prepare(path, lab.dir / "cache", **settings)
    with PreparedSource(path, lab.dir / "cache", **settings) as source:
        expect_runs(source.colours(3.5), [("red", 1), ("blue", 1), ("red", 1)], "colours")
        case.equal(
            {tuple(row[:2]) for row in probe(source.recording(), "v", "frame=width,height")},
            {("320", "90"), ("90", "320")},
            "sizes",
        )
        case.equal(source.kinds()[:20], ["stored"] * 20, "frames")


@case.light
def test_captions_and_subtitles_come_with_stored_frames(lab):
    need_encoder()
    folder, pairs, blue = make_folder(lab), pop_on({15: "THE QUICK BROWN FOX"}), colour("blue", rate=10)
    captioned(folder / "1.mp4", colour("blue", 1.5, (64, 48)), pairs)
    video(folder / "2.mp4", "red")
    dvb = film(lab.dir / "dvb.mkv", blue, [dvd(lab.dir / "track.mkv", (WIDTH, HEIGHT), LOW, 1, 2)], "-c:s dvbsub")
    forced = film(lab.dir / "forced.mkv", blue, [srt(lab)], "-c:s srt -disposition:s forced")
    optional = film(lab.dir / "optional.mkv", blue, [srt(lab)], "-c:s srt")
    with contextlib.ExitStack() as stack:
        sources = {}
        for path in (folder, dvb, forced, optional):
            prepare(path, lab.dir / f"{path.stem}.cache", 2 if path == folder else 1)
            sources[path] = stack.enter_context(PreparedSource(path, lab.dir / f"{path.stem}.cache"))
        twice = [*pairs, b"\x14\x2e", ERASE, *pairs]
        case.equal(sent_pairs(sources[folder].recording(4.5))[: len(twice)], twice, "caption commands")
        decoded = ffmpeg(
            f"-f lavfi -i movie={write(lab.dir / 'sent.ts', sources[folder].recording())}[out0+subcc] -map s -f srt"
        )
        case.true(b"THE QUICK BROWN FOX" in decoded, f"FFmpeg reads {decoded}")
        expect_pages(sources[dvb].recording(5.5), [1, 2, 4, 5], "DVB")
        expect_runs(text_runs(sources[forced], 5.5), SENT_ONCE, "forced subtitles")
        sources[optional].wait_status("sending", "subtitles-unsupported")
        for path, source in sources.items():
            case.equal(source.kinds()[:10], ["stored"] * 10, path.name)


def write(path, data):
    path.write_bytes(data)
    return path


# ---- bad input


@case.light
def test_a_damaged_copy_is_replaced_while_the_original_plays(lab):
    path, cache = video(lab.dir / "red.mp4", "red"), lab.dir / "cache"
    other = prepare(video(lab.dir / "blue.mp4", "blue"), lab.dir / "other")[0]
    copy = prepare(path, cache)[0]
    good = copy.read_bytes()
    frame = [at for at in range(len(good)) if good.startswith(b"\0\0\0\1\x41", at)][4] + 5
    damages = {
        "a changed bit in the sixth frame": lambda: copy.write_bytes(
            good[:frame] + bytes([good[frame] ^ 1]) + good[frame + 1 :]
        ),
        "a truncated copy": lambda: copy.write_bytes(good[:-1]),
        "zeros": lambda: copy.write_bytes(bytes(len(good))),
        "the copy of another video": lambda: copy.write_bytes(other.read_bytes()),
        "a link": lambda: copy.symlink_to(other),
        "a pipe": lambda: os.mkfifo(copy),
    }
    for what, damage in damages.items():
        copy.unlink()
        damage()
        with PreparedSource(path, cache) as source:
            source.wait(
                f"a new copy after {what}",
                lambda: copy.is_file() and not copy.is_symlink() and copy.read_bytes() == good,
            )
            source.wait_kind("stored")
            case.true("live" in source.kinds(), f"{what} was played")
            case.equal([name for name, _ in source.colours()], ["red"], what)
            source.decode_strictly()
            case.equal({status[1] for status in source.statuses}, {"ok"}, f"faults after {what}")
    case.true(other.stat().st_size > 0, "the link's target was deleted")


@case.light
def test_a_replaced_file_plays_and_its_old_copy_is_deleted(lab):
    """Uncompressed, so that both versions have the same size."""
    path, cache = lab.dir / "film.avi", lab.dir / "cache"
    red, blue = (
        ffmpeg(f"{solid(name)} -c:v rawvideo", lab.dir / f"{name}.avi").read_bytes() for name in ("red", "blue")
    )
    old, before = prepare(write(path, red), cache), path.stat()
    with PreparedSource(path, cache) as source:
        source.wait_kind("stored")
        with path.open("r+b") as file:
            file.write(blue)
        os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))
        source.wait_colour("blue")
        source.wait("only the new copy", lambda: len(copies(cache)) == 1 and copies(cache) != old)
        source.wait_kind("stored")
        case.equal(source.colours()[-1][0], "blue", "the new copy")
        write(lab.dir / "new", red).rename(path)
        source.wait_colour("red")


def long_video(lab):
    part = video(lab.dir / "part.mp4", "red", 10)
    return ffmpeg(f"-stream_loop 2000 -i {part} -c copy", lab.dir / "long.mp4")


@case.light
def test_preparing_has_low_priority_and_a_power_cut_leaves_no_copy(lab):
    path, cache = long_video(lab), lab.dir / "cache"
    with PreparedSource(path, cache, kbits="200") as source:
        source.wait("a part of the copy", lambda: (cache / "part").exists() and (cache / "part").stat().st_size > 0)
        children = descendants(source.process.pid)
        pid = children["yoke-prepare"]
        case.equal(
            (os.sched_getscheduler(pid), os.getpriority(os.PRIO_PROCESS, pid)),
            (os.SCHED_BATCH, min(os.getpriority(os.PRIO_PROCESS, 0) + 10, 19)),
            "its priority",
        )
        case.true("Seccomp:\t2" in pathlib.Path(f"/proc/{pid}/status").read_text(), "it has a filter of calls")
        case.equal(
            {os.readlink(fd) for fd in pathlib.Path(f"/proc/{pid}/fd").iterdir()},
            {str(path), str(cache / "part"), "/dev/null"},
            "its files",
        )
        os.kill(children["yoke-cache"], signal.SIGKILL)
    case.equal([file.name for file in cache.iterdir()], ["part"], "what is left")
    video(path, "blue")
    with PreparedSource(path, cache) as source:
        source.wait_kind("stored")
        case.equal([name for name, _ in source.colours()], ["blue"], "colours")
        case.equal(list(cache.iterdir()), copies(cache), "the cache")


@case.light
def test_a_killed_preparation_is_logged_and_repeated(lab):
    folder, path = make_folder(lab), lab.dir / "log"
    long_video(lab).rename(folder / "long.mp4")
    (folder / "blue").write_bytes(image("blue"))
    playlists.save(folder, "blue")
    with path.open("w") as log, PreparedSource(folder, lab.dir / "cache", kbits="200", log=log) as source:
        for count in (1, 2, 3):
            source.wait_colour("blue")
            playlists.save(folder, "long.mp4")
            os.kill(
                source.wait("a preparation", lambda: descendants(source.process.pid).get("yoke-prepare")),
                signal.SIGKILL,
            )
            source.wait(
                "its log line",
                lambda count=count: (
                    path.read_text().count("long.mp4 is encoded live: preparing it ended with signal 9") == count
                ),
            )
            source.wait_colour("red")
            playlists.save(folder, "blue")
    case.equal(path.read_text().count("tried again"), 2, "repetitions")


def test_copies_of_ended_and_unlisted_files_give_way(lab):
    """Three of these videos fit."""

    def play(*rows):
        before = set(copies(source.cache))
        playlists.save(folder, *rows)
        return source.wait(f"a copy of {rows[0]}", lambda: set(copies(source.cache)) - before).pop()

    folder, names = make_folder(lab), ("waiting", "ended", "unlisted", "new", "newer", "extra")
    data = video(lab.dir / "noise.mp4", "red", 5, "-vf noise=alls=90:allf=t -crf 10").read_bytes()
    for name in names:
        write(folder / name, data)
    playlists.save(folder)
    others = [{"file": "waiting", "first_day": "2099-01-01"}, {"file": "ended", "until": 1}]
    with PreparedSource(folder, lab.dir / "cache", "cache_mb=1", kbits="330") as source:
        kept = [play(name) for name in names[:3]][:1]
        case.equal(len(copies(source.cache)), 3, "copies while there is room")
        for name in ("new", "newer"):
            kept.append(play(name, *others))
            case.equal(len(copies(source.cache)), 3, f"copies with {name}")
            others.append({"file": name, "first_day": "2099-01-01"})
        playlists.save(folder, "extra", *others)
        source.recording(source.times[-1] - source.times[0] + 7)
        case.equal(set(copies(source.cache)), set(kept), "the copies of files that wait for their days")


@contextlib.contextmanager
def small_disk(lab):
    disk = lab.dir / "disk"
    disk.mkdir()
    command(["mount", "-t", "tmpfs", "-o", "size=8m", "tmpfs", disk])
    try:
        yield disk
    finally:
        command(["umount", "--lazy", disk])


def expect_live(source, what):
    first = source.wait_kind("live")
    source.recording(source.times[first] - source.times[0] + 2.5)
    case.equal((set(source.kinds(first)), copies(source.cache)), ({"live"}, []), what)
    case.equal([name for name, _ in source.colours()], ["red"], what)
    case.equal({status[1] for status in source.statuses}, {"ok"}, f"faults with {what}")


@case.light
def test_the_cache_gives_way_when_the_disk_fills_up(lab):
    with small_disk(lab) as disk, PreparedSource(video(lab.dir / "red.mp4", "red"), disk / "cache") as source:
        source.wait_kind("stored")
        with contextlib.suppress(OSError), (disk / "upload").open("wb", buffering=0) as upload:
            while True:
                upload.write(bytes(65536))
        source.wait("free space", lambda: os.statvfs(disk).f_bavail > 0)
        expect_live(source, "a full disk")
        (disk / "upload").unlink()
        source.wait_kind("stored")
        source.decode_strictly()


@case.light
def test_an_idle_source_claims_its_cache_and_does_not_list_it(lab):
    def is_claimed():
        folder = os.open(source.cache, os.O_RDONLY)
        try:
            fcntl.flock(folder, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except BlockingIOError:
            return True
        finally:
            os.close(folder)
        return False

    def is_left_alone():
        os.utime(source.cache, (0, 0))
        source.recording(source.times[-1] - source.times[0] + 2)
        return source.cache.stat().st_atime == 0

    with small_disk(lab) as disk:
        with PreparedSource(video(lab.dir / "red.mp4", "red"), disk / "cache") as source:
            source.wait_kind("stored")
            case.true(is_claimed(), "a box counts the copies of a running source as free space")
            source.wait("2 s without a listing", is_left_alone)
            case.true(copies(source.cache) and source.cache.stat().st_atime > 0, "this disk records a listing")
        wait_for("the end of the claim", lambda: not is_claimed())


@case.light
def test_a_read_only_disk_and_the_limit_keep_a_video_live(lab):
    with small_disk(lab) as disk:
        (disk / "cache").mkdir()
        command(["mount", "--options-mode=ignore", "-o", "remount,ro", disk])
        with PreparedSource(video(lab.dir / "red.mp4", "red"), disk / "cache") as source:
            expect_live(source, "a read-only disk")
    with PreparedSource(video(lab.dir / "long.mp4", "red", 20), lab.dir / "cache", "cache_mb=1") as source:
        expect_live(source, "a video over the limit")


@case.light
def test_a_video_with_a_fault_keeps_its_warning(lab):
    data = ffmpeg(f"{solid('red')} -f lavfi -i sine=d=1 {X264} -c:a flac", lab.dir / "good.mkv").read_bytes()
    with PreparedSource(write(lab.dir / "bad.mkv", data.replace(b"A_FLAC", b"A_WXYZ")), lab.dir / "cache") as source:
        expect_live(source, "unsupported audio")
        source.wait_status("sending", "audio-input-failed")


def test_a_slow_host_sends_a_video_smaller_until_it_is_prepared(lab):
    """The lock is that of another source, which prepares a video of its own."""

    def size():
        return int(probe(source.recording(), "v", "frame=width")[-1][0])

    def starve():
        source.process.send_signal(signal.SIGSTOP)
        time.sleep(1.3)
        source.process.send_signal(signal.SIGCONT)
        time.sleep(0.1)
        return len(source.times) > 5 and size() < 960

    path = ffmpeg(f"-f lavfi -i color=red:s=960x540:r=5:d=2 {X264}", lab.dir / "large.mp4")
    (lab.dir / "caches").mkdir()
    turn = os.open(lab.dir / "caches", os.O_RDONLY)
    fcntl.flock(turn, fcntl.LOCK_EX)
    with PreparedSource(path, lab.dir / "caches/own", size="auto", rate="auto") as source:
        source.recording(1)
        source.wait("a smaller picture", starve)
        source.recording(source.times[-1] - source.times[0] + 3)
        case.true(size() < 960, "the next loop is as small")
        source.wait_status("sending", "reduced-quality", "instead of 960x540")
        source.wait("its own size", lambda: size() == 960)
        source.wait("a smaller picture again", starve)
        os.close(turn)
        source.wait_kind("stored")
        case.equal(size(), 960, "the width once it is prepared")
        source.wait_healthy()
        case.equal({status[1] for status in source.statuses}, {"ok"}, "faults")


# ---- with agents and screens


def start_prepared(lab, name, path, group=RED, count=1, **members):
    need_encoder()
    encoder = case.encoder(lab, name, media={"group": group, "port": PORT}, driver=driver(f"file:{path}", **members))
    cache = pathlib.Path(f"{encoder.state_file}.cache")
    encoder.process.wait_until("the copies", lambda: cache.exists() and len(copies(cache)) == count)
    encoder.stop()
    encoder.start().wait_state("active")
    return encoder


@case.light
def test_the_agent_places_the_cache_and_removes_it_when_it_is_off(lab):
    path = video(lab.dir / "red.mp4", "red")
    encoder = start_prepared(lab, "enc", path, encrypt=False)
    with join(lab.host("tap"), RED) as tap:
        wait_for("a stored frame", lambda: is_stored(tap.recv(2000)[-188:]))
    encoder.stop()
    (lab.dir / "unit").mkdir()
    encoder.start(env={"CACHE_DIRECTORY": str(lab.dir / "unit")}).process.wait_log("red.mp4 is prepared")
    wait_for(
        "a copy in the unit's folder",
        lambda: (lab.dir / "unit/enc.cache").exists() and copies(lab.dir / "unit/enc.cache"),
    )
    encoder.stop()
    encoder.config["driver"]["cache_mb"] = 0
    encoder.write_config()
    encoder.start().wait_state("active")
    case.equal(
        (list(encoder.state_dir.glob("*.cache")), "yoke-cache" in descendants(encoder.process.pid)),
        ([], False),
        "the cache",
    )


def test_switches_between_prepared_and_encrypted_sources_are_never_black(lab):
    for (group, name), is_encrypted in zip(COLOURS.items(), (False, True), strict=True):
        path = make_picture(lab.dir / f"{name}.ts", name, "-vf", "noise=alls=20:allf=t", seconds=2)
        start_prepared(lab, name, path, group, kbits_per_s=4000, encrypt=is_encrypted)
    screen = Screen(lab, has_agent=True)
    decoder = case.decoder(lab, "screen-1", screen.host, driver=DRIVER)
    case.pair(decoder, "screen-1", "red")
    start, order = screen.eye.wait("red"), ["blue", "red"] * 3 + ["blue"]
    for name in order:
        case.pair(decoder, "screen-1", name)
        screen.eye.wait(name)
        screen.eye.wait_moving()
    case.equal(screen.eye.seen_since(start), ["red", *order], "colours")
    repair.drop(screen.host, "numgen inc mod 50 == 49")
    found = repair.wait_stream(decoder, "many repairs", lambda stream: stream["repaired_packets"] > 200)["stream"]
    case.equal((found["lost_packets"], found["decoder_errors"]), (0, 0), "unrepaired loss, decoder errors")


def test_a_screen_recovers_from_a_burst_of_loss_and_a_bad_cable(lab):
    """A prepared video answers no request, so its own keyframes must do."""
    film = make_picture(lab.dir / "red.ts", "red", "-vf", "noise=alls=20:allf=t", seconds=2)
    start_prepared(lab, "enc", film, kbits_per_s=4000, encrypt=False)
    screen = Screen(lab, has_agent=True)
    decoder = case.decoder(lab, "screen-1", screen.host, driver=DRIVER)
    case.pair(decoder, "screen-1", "enc")
    start = screen.eye.wait("red")
    screen.eye.wait_moving()
    keys, logged = Keys(lab.host("tap"), RED), len(decoder.process.log())

    def play_on():
        count = len(keys.times)
        wait_for("four keyframes", lambda: len(keys.times) >= count + 4)
        screen.eye.wait_moving()
        return decoder.status()["self"]["stream"]

    repair.drop(screen.host, "numgen inc mod 1000000 < 40")
    repair.wait_stream(decoder, "the loss is counted", lambda stream: stream["lost_packets"] > 0)
    case.equal(play_on()["decoder_errors"], play_on()["decoder_errors"], "decoder errors after the next keyframe")
    screen.host.lose(15, PORT)
    decoder.wait_status("the fault", lambda status: "packet-loss" in status["self"]["faults"])
    play_on()
    seen = screen.eye.seen_since(start)  # a damaged picture can have other colours
    case.true("black" not in seen, f"colours: {seen}")
    case.true("media-pending" not in decoder.process.log()[logged:], decoder.process.log())
    with join(lab.host("tap-2"), RED) as tap:
        wait_for("a stored frame after the requests", lambda: is_stored(tap.recv(2000)[-188:]))


def test_a_wall_shows_prepared_sources(lab):
    def start_source(lab, name):
        start_prepared(lab, name, wall.make_film(lab, name), wall.GROUPS[name], size="640x360", kbits_per_s=4000)

    wall.test_four_screens_show_one_picture_and_never_black(lab, start_source)


@case.light
def test_a_prepared_source_has_a_preview(lab):
    rig = Rig(lab)
    start_prepared(lab, "enc", video(lab.dir / "red.mp4", "red"), encrypt=False)
    rig.client.picture(rig.client.ask(MEDIA["group"], PORT), "a prepared video").expect(
        160, 90, (255, 0, 0), "a prepared video"
    )
