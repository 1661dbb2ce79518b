"""The options of a source, from yoke add to the screen: passwords, causes, senders and programs."""

import contextlib
import json
import os
import pathlib
import secrets
import shutil
import subprocess

import agent
import case
from box import Box
from case import equal, exits, refused, true
from encoding import MEDIA, need_encoder, source
from lab import BUILD, command, wait_for
from screen import PORT, RED, Screen, Source, make_picture

PLAYER = {"type": "igmp", "interface": "eth0", "player": "screen"}
ADD = ("add", "source", "--no-service")
FOLDER = pathlib.Path("/mnt/ads" if BUILD.is_relative_to("/srv") else "/srv/ads")  # its mount must not hide the build


def make_box(lab):
    need_encoder()
    box = Box(lab, "one")
    shutil.copytree("/etc/alternatives", box.etc.parent / "alternatives", symlinks=True)  # FFmpeg finds libblas there
    box.host.run(["sh", "-c", f"mount -t tmpfs -o mode=755 tmpfs {FOLDER.parent} && mkdir {FOLDER}"])
    exits(box.yoke("keygen"), 0, "keygen")
    return box


def written(box, node_id):
    return json.loads((box.etc / f"{node_id}.json").read_text())


def process_list():
    text = b""
    for path in pathlib.Path("/proc").glob("[0-9]*/cmdline"):
        with contextlib.suppress(OSError):
            text += path.read_bytes()
    return text.decode(errors="replace")


@case.light
def test_options_become_settings(lab):
    box = make_box(lab)
    exits(
        box.yoke(*ADD, "tv", "--stream", "rtp://10.0.0.9@232.1.2.3:1234", "--program", "2", "--language", "DE"),
        0,
        "add",
    )
    equal(
        written(box, "tv")["media"],
        {"group": "232.1.2.3", "port": 1234, "sender": "10.0.0.9", "rtp": True, "program": 2, "language": "deu"},
        "media",
    )
    exits(
        box.yoke(*ADD, "pc", *"--from desktop --display :9 --audio hw:1,0 --size 640x360 --frame-rate 25".split()),
        0,
        "add",
    )
    equal(
        written(box, "pc")["driver"],
        {"type": "igmp", "source": "desktop", "audio": "hw:1,0", "size": "640x360", "frame_rate": 25},
        "driver",
    )
    exits(box.yoke(*ADD, "menu", *f"--from file:{FOLDER} --size 2160x3840 --frame-rate 29.97".split()), 0, "add")
    true(
        '"size": "2160x3840",\n    "frame_rate": 29.97\n' in (box.etc / "menu.json").read_text(),
        "the rate as it was typed",
    )
    for line, message in (
        ("--from test --size 720p", '--size: invalid size "720p"'),
        ("--from test --frame-rate 29.5", "1 to 60, or 23.976"),
        ("--from test --audio hw:1", "--audio: applies only"),
        (f"--from file:{FOLDER} --seconds 0", "--seconds"),
        ("--stream 239.1.1.1:1 --size 640x360", "requires --from"),
        ("--stream 239.1.1.1:1 --program 65536", "65535"),
        ("--stream 239.1.1.1:1 --language german", "ISO 639"),
        ("--from udp://@239.1.1.1:1", "with --stream"),
        ("--from rtp://0.0.0.0:5004", "only as multicast"),
    ):
        refused(box.yoke(*ADD, "bad", *line.split()), 64, message)
    true("--frame-rate" in box.yoke("complete", "--", "add", "source", "a", "--").out, "completion")


def add_in_terminal(box, name, answers):
    ours, theirs = os.openpty()
    with subprocess.Popen(
        box.host.inside([agent.YOKE, *ADD, name]), stdin=theirs, stdout=theirs, stderr=theirs
    ) as process:
        os.close(theirs)
        output = b""
        for prompt, answer in answers.items():
            while prompt.encode() not in output:
                output += os.read(ours, 4096)
            os.write(ours, answer.encode() + b"\n")
        equal(process.wait(), 0, "add")
    os.close(ours)


@case.light
def test_a_terminal_is_prompted_for_the_settings(lab):
    box = make_box(lab)
    add_in_terminal(
        box,
        "ads",
        {
            "Input (": f"file:{FOLDER}",
            "Seconds per image": "soon",
            "invalid value": "8",
            "Video size": "",
            "Frame rate": "25",
        },
    )
    equal(
        written(box, "ads")["driver"],
        {"type": "igmp", "source": f"file:{FOLDER}", "seconds": 8, "frame_rate": 25, "max_pixels": 1920 * 1080},
        "driver",
    )


@case.light
def test_a_prompted_rate_of_30_is_kept_beside_auto(lab):
    box = make_box(lab)
    add_in_terminal(
        box,
        "card",
        {"Input (": "capture:/dev/null", "Audio device": "", "Video size, or auto": "auto", "Frame rate": "30"},
    )
    equal(
        written(box, "card")["driver"],
        {"type": "igmp", "source": "capture:/dev/null", "size": "auto", "frame_rate": 30},
        "driver",
    )


def test_a_password_is_shown_nowhere(lab):
    box, secret = make_box(lab), "q" + secrets.token_hex(3)
    url = f"rtsp://admin:{secret}@/#{secret}@{box.host.address}:8554/live?token={secret}"
    outputs = [
        box.yoke(*ADD, *words)
        for words in (
            ("a", "--from", url, "--dry-run"),
            ("a", url),
            (url,),
            ("a", "--stream", url),
            ("a", "--from", url[1:]),
            ("a", "--from", "test", "--size", url),
        )
    ]
    adding = box.host.spawn("add", [agent.YOKE, *ADD, "cam", "--from", url])
    argv = pathlib.Path(f"/proc/{adding.pid}/cmdline")
    wait_for("the URL is erased", lambda: "--from\0\0" in argv.read_text())
    equal(adding.wait(), 0, "add")
    equal((box.etc / "cam.json").stat().st_mode & 0o007, 0, "permissions of others")
    running = box.host.spawn("cam", [agent.YOKE, "agent", "--config", "/etc/yoke/cam.json", "--log-level", "debug"])
    wait_for("the cause", lambda: "server-unreachable" in box.yoke("list", "--json").out, explain=running.log)
    outputs += [adding.log(), running.log(), box.yoke("list", "--json"), box.yoke("why", "cam", "--json")]
    true(secret not in process_list(), "the password is in ps")
    running.end()
    text = (box.etc / "cam.json").read_text()
    document = json.loads(text)
    command_driver = {"type": "igmp", "command": document["driver"]["source"]}
    for content, message in (
        (text, "world-readable"),
        (f'{{"a": "srt://:{secret}\\q"}}', "line 1"),
        (json.dumps({**document, "driver": command_driver}), "not a command"),
    ):
        box.write("cam.json", content.encode())
        outputs.append(box.yoke("agent", "--check", "--config", "/etc/yoke/cam.json"))
        true(message in outputs[-1].err, repr(outputs[-1]))
    equal([output for output in outputs if secret in repr(output)], [], "outputs with the password")


@case.light
def test_a_screen_gets_the_cause_from_a_waiting_encoder(lab):
    need_encoder()
    folder = lab.dir / "ads"
    folder.mkdir()
    encoder = case.encoder(lab, media=MEDIA, driver=source(f"file:{folder}", encrypt=False))
    decoder = case.decoder(lab, driver={"type": "igmp", "interface": "eth0"})
    case.pair(decoder, "dec", "enc", wait="applied")
    decoder.wait_status("the cause", lambda status: (status["self"]["verdict"] or {}).get("code") == "folder-empty")
    true(str(folder) in decoder.yoke("why", "dec").out, "yoke why names the folder")
    (folder / "broken.mp4").write_bytes(bytes(4000))
    make_picture(lab.dir / "red.ts", "red", seconds=1).rename(folder / "red.ts")
    decoder.wait_state("active")
    encoder.wait_status("the warning", lambda status: status["self"]["faults"] == ["file-skipped"])
    wait_for(
        "yoke list names the file",
        lambda: "broken.mp4" in decoder.yoke("list").out,
        explain=lambda: decoder.yoke("list").out,
    )
    said = decoder.yoke("why", "enc").out
    true("[file-skipped]" in said and "replace or remove the file" in said, f"the warning and its remedy: {said}")
    equal(encoder.process.log().count("started yoke-encoder"), 1, "starts of the encoder")


def expect_each_colour(lab, media_by_colour):
    """Sources that share an address show their own colour and no conflict. Returns the screen's host."""
    screen = Screen(lab, has_agent=True)
    decoder = case.decoder(lab, "screen-1", screen.host, driver=PLAYER)
    for colour, media in media_by_colour.items():
        case.encoder(lab, colour, media=media, driver={"type": "igmp"})
        decoder.wait_hears(colour)
    for colour in media_by_colour:
        case.pair(decoder, "screen-1", colour)
        screen.eye.wait(colour)
        screen.eye.wait_moving()
        decoder.wait_status("no fault", lambda status: status["self"]["verdict"] is None)
    return screen.host


def test_only_the_named_sender_is_joined(lab):
    need_encoder()
    group = "232.1.2.3"
    senders = {
        colour: Source(lab, group, make_picture(lab.dir / f"{colour}.ts", colour, seconds=2)).host.address
        for colour in ("red", "blue")
    }
    host = expect_each_colour(
        lab, {colour: {"group": group, "port": PORT, "sender": sender} for colour, sender in senders.items()}
    )
    filters = [line.split()[2:] for line in host.run(["cat", "/proc/net/mcfilter"]).splitlines()[1:]]
    equal(
        filters,
        [["0xe8010203", "0x" + bytes(map(int, senders["blue"].split("."))).hex(), "1", "0"]],
        "the kernel's source filters",
    )


def test_each_program_of_a_stream_can_be_a_source(lab):
    need_encoder()
    red, blue = (make_picture(lab.dir / f"{colour}.ts", colour, seconds=2) for colour in ("red", "blue"))
    both, host = lab.dir / "both.ts", lab.host("headend")
    command(["ffmpeg", "-nostdin", "-i", red, "-i", blue, "-map", "0:v", "-map", "1:v", "-c", "copy", both])
    host.spawn(
        "ffmpeg",
        [
            "ffmpeg",
            "-nostdin",
            "-loglevel",
            "error",
            "-re",
            "-stream_loop",
            "-1",
            "-i",
            both,
            "-map",
            "0",
            "-c",
            "copy",
            "-program",
            "program_num=7:st=0",
            "-program",
            "program_num=9:st=1",
            "-f",
            "mpegts",
            f"udp://{RED}:{PORT}?localaddr={host.address}&pkt_size=1316",
        ],
    )
    expect_each_colour(lab, {"blue": {**MEDIA, "program": 9, "language": "en"}, "red": {**MEDIA, "program": 7}})
