"""The content sets a source's shape and rate: what is sent, and what screens and walls show."""

import itertools
import statistics
import subprocess

import case
from defaults import DRIVER
from encoding import MEDIA, need_encoder
from file_source import X264, FileSource, ffmpeg
from lab import wait_for
from media_http import start
from relay import Relay
from wall import Panel

NEW = "max_pixels=2073600"  # as "yoke add" writes it
FIELDS = "interlace=lowpass=0"
MPEG2 = "-c:v mpeg2video -flags +ildct -q:v 4"


def pattern(size, rate, filters="null"):
    return f'-f lavfi -i "testsrc2=s={size}:r={rate},{filters}"'


def plain(path, colour, size, rate=10, seconds=3):
    ending = "-frames:v 1" if path.suffix == ".png" else f"-t {seconds} {X264}"
    return ffmpeg(f"-f lavfi -i color={colour}:s={size}:r={rate} {ending}", path)


def formats(stream):
    """Each stretch of one frame size, as "SIZE RATE". A busy host drops frames, hence the shortest intervals count."""
    lines = (
        subprocess.run(
            [
                "ffprobe",
                "-v",
                "fatal",
                "-select_streams",
                "v",
                "-show_entries",
                "frame=pts,width,height",
                "-of",
                "csv=p=0",
                "-",
            ],
            input=stream,
            stdout=subprocess.PIPE,
            check=True,
            timeout=300,
        )
        .stdout.decode()
        .split()
    )
    found = []
    for size, frames in itertools.groupby((line.split(",") for line in lines), lambda frame: "x".join(frame[1:3])):
        steps = [b - a for a, b in itertools.pairwise(int(frame[0]) for frame in frames)]
        shortest = [step for step in steps if step <= min(steps) + 2]
        found.append(f"{size} {90000 / statistics.mean(shortest):.3g}" if steps else size)
    return found


def sent(path, *options, seconds=1, size="auto", rate="auto"):
    with FileSource(path, *options, size=size, rate=rate, kbits="auto") as source:
        stream = source.recording(seconds)
    return formats(stream)


def test_a_file_keeps_its_shape_and_rate(lab):
    for name, arguments, wanted in (
        ("portrait.mp4", f"{pattern('108x192', 25)} {X264}", "108x192 25"),
        ("wide.mkv", f"{pattern('384x108', '60000/1001')} {X264}", "384x108 59.9"),
        ("fast.mp4", f"{pattern('192x108', 100)} {X264}", "192x108 50"),
        ("anamorphic.ts", f"{pattern('144x108', 50, f'setsar=4/3,{FIELDS}')} {MPEG2}", "192x108 50"),
        ("fields.mp4", f"{pattern('192x108', '60000/1001', FIELDS)} -flags +ildct {X264}", "192x108 59.9"),
        ("odd.png", f"{pattern('202x202', 1, 'format=rgb24,crop=201:201')} -frames:v 1", "200x200 30"),
    ):
        case.equal(sent(ffmpeg(f"{arguments} -t 2", lab.dir / name)), [wanted], name)
    phone = bytearray((lab.dir / "portrait.mp4").read_bytes())
    at = phone.rindex(b"tkhd") + 44
    phone[at : at + 20] = b"".join(number.to_bytes(4, "big", signed=True) for number in (0, 1 << 16, 0, -1 << 16, 0))
    (lab.dir / "phone.mp4").write_bytes(phone)
    case.equal(sent(lab.dir / "phone.mp4"), ["192x108 25"], "a rotated video")
    case.equal(sent(lab.dir / "portrait.mp4", rate="59.94"), ["108x192 59.9"], "with a rate")
    case.equal(sent(lab.dir / "portrait.mp4", size="160x90"), ["160x90 25"], "with a size")


def test_only_a_new_source_grows(lab):
    poster = plain(lab.dir / "poster.png", "red", "1440x2560")
    case.equal(sent(poster, seconds=0, rate=5), ["720x1280 5"], "an existing source")
    case.equal(sent(poster, NEW, seconds=0, rate=5), ["1080x1920 5"], "a new source")


def test_each_item_of_a_folder_has_its_own_format(lab):
    folder = lab.dir / "media"
    folder.mkdir()
    plain(folder / "1.mp4", "red", "192x108", 25, 2)
    plain(folder / "2.png", "blue", "108x192")
    plain(folder / "3.mp4", "lime", "384x108", 50, 2)
    case.equal(
        sent(folder, "seconds=2", seconds=7.5)[:4], ["192x108 25", "108x192 30", "384x108 50", "192x108 25"], "formats"
    )


def test_a_transcoded_stream_keeps_every_field_and_follows_its_shape(lab):
    host, web = start(lab)
    path = ffmpeg(f"{pattern('144x108', 50, f'setsar=4/3,{FIELDS}')} -t 2 {MPEG2}", lab.dir / "channel.ts")
    other = ffmpeg(f"{pattern('108x192', '24000/1001')} -t 2 -c:v mpeg2video", lab.dir / "other.ts")
    relay = Relay(host, f"{web.url}/channel.ts")
    relay.wait_frames(60)
    case.equal(formats(bytes(relay.data))[0], "192x108 50", "interlaced")
    other.rename(path)
    relay.wait_frames(len(relay.video) + 100)
    wait_for(
        "the new shape",
        lambda: formats(bytes(relay.data))[-1] == "108x192 24",
        explain=lambda: str(formats(bytes(relay.data))),
    )


def extent(panel, channel):
    """From where to where, in twentieths of its width and height, the screen has this colour."""
    points = [
        (x, y)
        for x in range(20)
        for y in range(20)
        if [level > 128 for level in panel.seen((x + 0.5) / 20, (y + 0.5) / 20)] == [at == channel for at in range(3)]
    ]
    return [edge for axis in zip(*points, strict=True) for edge in (min(axis), max(axis) + 1)]


def test_screens_and_walls_show_each_item_undistorted(lab):
    def expect(what, *extents):
        for channel, wanted in enumerate(extents):
            wait_for(
                f"{what}: item {channel + 1} covers {wanted}",
                lambda channel=channel, wanted=wanted: extent(panel, channel) == wanted,
                explain=lambda: f"{[extent(panel, at) for at in range(3)]}\n{panel.process.log()}",
            )

    def pair(*words):
        case.exits(agent.yoke("pair", panel.name, *words, "--timeout", "60"), 0, f"pair {words}")

    need_encoder()
    folder, whole = lab.dir / "media", [0, 20, 0, 20]
    folder.mkdir()
    plain(folder / "1.mp4", "red", "192x136", 25, 2)
    plain(folder / "2.png", "lime", "108x192")
    plain(folder / "3.mp4", "blue", "384x108", 10, 2)
    case.encoder(
        lab, media=MEDIA, driver={"type": "igmp", "interface": "eth0", "source": f"file:{folder}", "seconds": 2}
    )
    panel = Panel(lab, "tv-1", has_agent=True)
    agent = case.decoder(lab, panel.name, panel.host, driver=DRIVER)
    others = [f"tv-{number}" for number in (2, 3, 4)]
    for name in others:
        case.decoder(lab, name)
    for name in (*others, "enc"):
        agent.wait_hears(name)

    pair(*others, "enc", "--wall", "2x2")
    expect("2x2", [4, 20, 0, 20], [14, 20, 0, 20], [0, 20, 10, 20])
    pair(others[0], "enc", "--wall", "1x2")
    expect("1x2", [12, 20, 0, 20], [17, 20, 0, 20], whole)
    case.exits(agent.yoke("set", panel.name, "rotate=90"), 0, "set")
    panel.rotate = 90
    pair(*others, "enc", "--wall", "2x2")
    expect("2x2 in portrait", [0, 20, 12, 20], whole, [0, 20, 17, 20])
    pair("enc")
    expect("one screen in portrait", [0, 20, 6, 14], whole, [0, 20, 8, 12])
