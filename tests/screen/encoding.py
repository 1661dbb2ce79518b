"""yoke-encoder: what it sends, when it sends, and what its agent says of that."""

import pathlib
import socket
import statistics
import subprocess
import time

import case
from lab import BUILD, preload, wait_for
from screen import BLUE, COLOURS, HEIGHT, PORT, RED, WIDTH, Keys, Screen, Source, make_picture, need_everything, paint_over

MEDIA = {"group": RED, "port": PORT}
REQUESTS = 20
SWITCHES = 40


def need_encoder():
    need_everything()
    if not (BUILD / "yoke-encoder").exists():
        raise case.Skip("yoke-encoder is not built; run make encoder")


def source(name, **members):
    return {"type": "igmp", "interface": "eth0", "source": name, "size": "320x180", "kbits_per_s": 1000, **members}


def child_of(agent):
    """The process id of its encoder."""
    keeper = pathlib.Path(f"/proc/{agent.process.pid}/task/{agent.process.pid}/children").read_text().split()[0]
    return int(pathlib.Path(f"/proc/{keeper}/task/{keeper}/children").read_text().split()[0])


def colour_of(host, group):
    """Red, green and blue of the corner of a picture that comes to a host."""
    return tuple(subprocess.run(
        [*host.inside([]), "ffmpeg", "-nostdin", "-loglevel", "fatal", "-skip_frame", "nokey", "-i", f"udp://{group}:{PORT}?localaddr={host.address}",
         "-frames:v", "1", "-vf", "crop=16:16:0:0,scale=1:1", "-pix_fmt", "rgb24", "-f", "rawvideo", "-"],
        stdout=subprocess.PIPE, check=True, timeout=60).stdout)


def test_a_film_is_shown_by_the_screen_that_is_paired(lab):
    need_encoder()
    film = make_picture(lab.dir / "red.ts", "red", seconds=2)
    screen = Screen(lab, has_agent=True)
    encoder = case.encoder(lab, media=MEDIA, driver=source(f"file:{film}"))
    decoder = case.decoder(lab, "screen-1", screen.host, driver={"type": "igmp", "interface": "eth0", "player": "screen"})
    encoder.wait_state("active")
    case.pair(decoder, "screen-1", "enc")
    start = screen.eye.wait("red")
    screen.eye.wait_moving()
    time.sleep(5)  # the film begins again twice
    case.equal(screen.eye.seen_since(start), ["red"], "colours")
    decoder.wait_status("the film's frame rate", lambda now: (now["self"].get("stream") or {}).get("frame_rate") == 25)
    status = pathlib.Path(f"/proc/{child_of(encoder)}/status").read_text()
    case.true("Seccomp:\t2" in status, f"the encoder has a filter of calls: {status}")


def test_a_key_frame_comes_when_it_is_wanted_and_seldom_otherwise(lab):
    need_encoder()
    keys = Keys(lab.host("tap"), RED)
    host = lab.host("source")
    ours, its = socket.socketpair(type=socket.SOCK_SEQPACKET)
    with host.entered():
        encoder = subprocess.Popen([BUILD / "yoke-encoder", "test", RED, str(PORT), host.address, "640x360", "30", "1000"], stdin=its)
    wait_for("two key frames that nobody wanted", lambda: len(keys.times) > 1)
    case.true(keys.times[1] - keys.times[0] > 4.5, f"key frames: {keys.times}")
    after = []
    for number in range(REQUESTS):
        time.sleep(0.25 + number % 7 * 0.005)
        start = time.monotonic()
        ours.send(b"\0")
        after.append(wait_for("the key frame", lambda start=start: keys.next(start)) - start)
    encoder.kill()
    encoder.wait()
    case.record("keyframe-request", statistics.median(after))
    # Each request follows a key frame, so without requests it would wait 4.7 s for the regular one.
    case.true(statistics.median(after) < 2.5, f"requests wait for the regular key frame: {after}")


def test_a_desktop_is_sent(lab):
    need_encoder()
    screen = Screen(lab)
    Source(lab, BLUE, make_picture(lab.dir / "blue.ts", "blue"))
    screen.play(BLUE)
    screen.eye.wait("blue")
    encoder = case.encoder(lab, media=MEDIA, driver=source("desktop", encrypt=False), start=False).start(env={"DISPLAY": screen.display})
    encoder.wait_state("active")
    red, green, blue = colour_of(lab.host("viewer"), RED)
    case.true(blue > 200 > 50 > max(red, green), f"the colour that comes is {red, green, blue}")
    case.equal(paint_over(child_of(encoder)), 0, "pictures of the desktop that another user gets at")


@case.light
def test_a_desktop_is_sent_again_when_its_x_server_returns(lab):
    need_encoder()
    screen = Screen(lab)
    Source(lab, BLUE, make_picture(lab.dir / "blue.ts", "blue"))
    screen.play(BLUE)
    encoder = case.encoder(lab, media=MEDIA, driver=source("desktop", encrypt=False), start=False).start(env={"DISPLAY": screen.display})
    encoder.wait_state("active")
    screen.server.kill()
    screen.server.wait()
    encoder.wait_status("the fault", lambda status: "input-failed" in status["self"]["faults"])
    screen.start_server(screen.display)
    encoder.wait_state("active")
    viewer = lab.host("viewer")
    wait_for("the blue desktop", lambda: colour_of(viewer, RED)[2] > 200)


def test_who_takes_the_encoder_over_sends_to_its_group_only(lab):
    """tests/preload/exploit_encoder.c tries more, in the encoder itself."""
    need_encoder()
    case.need_plain_build("a preloaded library")
    host = lab.host("enc")
    host.run(["sh", "-c", "mount -t tmpfs tmpfs /dev && mkdir /dev/snd && touch /dev/snd/microphone"])
    encoder = host.spawn("encoder", [BUILD / "yoke-encoder", "test", RED, PORT, host.address, "320x180", 25, 500],
                         {"LD_PRELOAD": preload("exploit_encoder"), "EXPLOIT_DEVICE": "/dev/snd/microphone"})
    encoder.wait_log("to listen to the room")
    tried = [line for line in encoder.log().splitlines() if "exploit: " in line]
    case.equal((len(tried), [line for line in tried if not line.endswith(": refused")]), (5, []), "attempts, and what is possible")


def test_a_film_whose_pictures_change_their_shape_is_sent_to_its_end(lab):
    need_encoder()
    parts = [make_picture(lab.dir / f"{size}.ts", colour, "-s", size, "-output_ts_offset", str(2 * number), seconds=2)
             for number, (colour, size) in enumerate((("red", "640x160"), ("red", "160x640"), ("blue", f"{WIDTH}x{HEIGHT}")))]
    film = lab.dir / "film.ts"
    film.write_bytes(b"".join(part.read_bytes() for part in parts))
    encoder = case.encoder(lab, media=MEDIA, driver=source(f"file:{film}", encrypt=False))
    encoder.wait_state("active")
    viewer = lab.host("viewer")
    wait_for("the last part", lambda: colour_of(viewer, RED)[2] > 200, explain=encoder.process.log)
    case.equal(encoder.process.log().count("started yoke-encoder"), 1, "starts of the encoder")


def test_a_missing_film_is_named_and_sent_when_it_is_there(lab):
    need_encoder()
    film = lab.dir / "late.ts"
    encoder = case.encoder(lab, media=MEDIA, driver=source(f"file:{film}"))
    found = str(encoder.wait_state("error")["self"])
    case.true(f"{film}: No such file" in found and "; copy a video" in found, found)
    checked = encoder.yoke("agent", "--check")
    case.true(f"driver.source: {film}: No such file" in checked.out, repr(checked))
    make_picture(film, "red")
    encoder.wait_state("active")


def test_another_producer_of_the_group_is_named_and_delays_nothing(lab):
    need_encoder()
    first = case.encoder(lab, "first", media=MEDIA)
    second = case.encoder(lab, "second", media=MEDIA, driver=source("test"))
    second.wait_state("active")
    second.process.wait_log("first announces the same media as this node")
    log = second.process.log()
    case.true(-1 < log.find("started yoke-encoder") < log.find("first announces the same media as this node"), log)
    case.true(first.process.running(), "the first one runs")


def test_a_switch_does_not_wait_for_the_rhythm_of_the_encoder(lab):
    need_encoder()
    screen = Screen(lab, has_agent=True)
    decoder = case.decoder(lab, "screen-1", screen.host, driver={"type": "igmp", "interface": "eth0", "player": "screen"})
    for group, colour in COLOURS.items():
        film = make_picture(lab.dir / f"{colour}.ts", colour)
        driver = source(f"file:{film}", cache_mb=0, encrypt=False)
        case.encoder(lab, colour, media={"group": group, "port": PORT}, driver=driver).wait_state("active")
    tap = lab.host("tap")
    keys = {colour: Keys(tap, group) for group, colour in COLOURS.items()}
    case.pair(decoder, "screen-1", "blue")
    screen.eye.wait("blue")
    times, waits = [], []
    for number in range(SWITCHES):
        screen.eye.wait_moving()
        time.sleep(number % 7 * 0.07)
        colour = ("red", "blue")[number % 2]
        start = time.monotonic()
        case.exits(decoder.yoke("pair", "screen-1", colour, "--wait", "applied"), 0, "pair")
        times.append(screen.eye.wait(colour) - start)
        waits.append(keys[colour].next(start) - start)
        case.equal(set(screen.eye.seen_since(start)), {"red", "blue"}, f"colours of switch {number}")
    print(f"from the command to the key frame {statistics.median(waits) * 1000:.0f} ms, "
          f"to the picture {statistics.median(times) * 1000:.0f}, the longest {max(times) * 1000:.0f}")
    # Without requests it would be 2.5 s. The picture's own time depends on how busy the machine is.
    case.within(statistics.median(waits), 1, "from the command to the key frame, in the median")
