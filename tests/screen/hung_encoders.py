"""The agent replaces an encoder that hangs, and no other."""

import json
import os
import signal
import time

import case
from agent import SANITIZER_ENV
from encoding import MEDIA, child_of, need_encoder, source
from lab import preload
from page_servers import family
from servers import H264, VIDEO, WebServer, ffmpeg


def start(lab, host, name, driver, env=None):
    media = {**MEDIA, "group": f"239.10.3.{len(lab.agents) + 1}"}
    return case.encoder(lab, name, host, media=media, driver=driver, start=False).start(env=env)


@case.light
def test_a_hung_encoder_is_replaced_and_the_log_says_why(lab):
    need_encoder()
    host, flag = lab.host("enc"), lab.dir / "hang"
    clip = ffmpeg(f"{VIDEO} -t 5 {H264}", lab.dir / "clip.ts")
    env = {
        "LD_PRELOAD": preload("hanging_encoder"),
        "YOKE_TEST_HANG": str(flag),
        "ASAN_OPTIONS": SANITIZER_ENV["ASAN_OPTIONS"] + ":verify_asan_link_order=0",
    }
    drivers = {
        "pattern": source("test", frame_rate=5, encrypt=True),
        "film": source(f"file:{clip}", frame_rate=5, cache_mb=0),
        "stream": source(f"{WebServer(host).url}/clip.ts", frame_rate=5),
        "laptop": {"type": "igmp", "interface": "eth0", "source": "share"},
    }
    nodes = [start(lab, host, name, driver, env) for name, driver in drivers.items()]
    for node in nodes:
        node.wait_state("active")
    flag.touch()
    for node in nodes:
        node.wait_status("silence", lambda status: "encoder-silent" in status["self"]["faults"])
    flag.unlink()
    for node in nodes:
        node.process.wait_log("is hung: it has reported nothing for 30 s; restarting it", 90)
        node.wait_state("active")
        case.equal(node.process.log().count("started yoke-encoder"), 2, f"{node.id}: encoders")


@case.light
def test_an_encoder_that_waits_or_is_stopped_is_left_alone(lab):
    need_encoder()
    host, folder = lab.host("enc"), lab.dir / "later"
    web, plain = WebServer(host), {"type": "igmp", "interface": "eth0"}
    ffmpeg(f"-f lavfi -i testsrc2=160x90:r=1/55 -frames:v 4 {H264} -movflags faststart", lab.dir / "slides.mp4")
    folder.mkdir()
    ffmpeg(f"{VIDEO} -frames:v 1", folder / "a.png")
    (folder / ".playlist.json").write_text(json.dumps({"files": [{"file": "a.png", "first_day": "2090-01-01"}]}))
    drivers = {
        "stopped": source("test", frame_rate=5),
        "suspended": source("test", frame_rate=5),
        "laptop": {**plain, "source": "share"},
        "hours": source(f"file:{folder}"),
        "command": {**plain, "command": ["sleep", "1000"]},
        "slides": {**plain, "source": f"{web.url}/slides.mp4"},
        "caller": {**plain, "source": "srt://127.0.0.1:9000?mode=listener"},
    }
    nodes = {name: start(lab, host, name, driver) for name, driver in drivers.items()}
    for name in ("stopped", "suspended"):
        nodes[name].wait_state("active")
    nodes["hours"].process.wait_log("no file is due")
    paused = [*family(nodes["suspended"].process.pid), child_of(nodes["stopped"])]
    for pid in paused:
        os.kill(pid, signal.SIGSTOP)
    time.sleep(45)
    for pid in reversed(paused):
        os.kill(pid, signal.SIGCONT)
    for name in ("stopped", "suspended"):
        nodes[name].wait_state("active")
    case.equal([name for name, node in nodes.items() if "is hung" in node.process.log()], [], "replaced")
