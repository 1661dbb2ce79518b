"""yoke-preview with real streams: the picture, or the reason why there is none."""

import socket
import subprocess
import threading
import time

import case
import transport as ts
from lab import BUILD, preload, wait_for
from preview import HEIGHT, WIDTH, Client, Service, need_service
from screen import PORT

LEFT, RIGHT, BLACK = (200, 60, 30), (40, 180, 90), (0, 0, 0)  # a wrong matrix or range shifts these by over 15
X264 = "-c:v libx264 -preset ultrafast"
X265 = "-c:v libx265 -preset ultrafast -x265-params log-level=none"
NULL_PACKET = b"\x47\x1f\xff\x10".ljust(ts.SIZE, b"\xff")
CRASH, STALL, ESCAPE, GARBAGE, SHORT, ENDLESS = range(6001, 6007)  # ports; see exploit_preview.c


def halves(size="640x360", matrix="bt601", more="", colours=(LEFT, RIGHT)):
    left, right = (bytes(colour).hex() for colour in colours)
    return (
        f"-f lavfi -i color=0x{left}:size=32x18:rate=25,format=rgb24[a];"
        f"color=0x{right}:size=32x18:rate=25,format=rgb24[b];"
        f"[a][b]hstack,scale=size={size}:flags=neighbor:out_color_matrix={matrix},format=yuv420p,setsar=1{more}"
    )


def encode(arguments, seconds=2):
    return ts.schedule(
        subprocess.run(
            [
                "ffmpeg",
                "-nostdin",
                "-loglevel",
                "error",
                *arguments.split(),
                "-t",
                str(seconds),
                "-muxdelay",
                "0",
                "-f",
                "mpegts",
                "-",
            ],
            check=True,
            stdout=subprocess.PIPE,
        ).stdout
    )


def expect_halves(picture, what, width=WIDTH, colours=(LEFT, RIGHT)):
    bar = (WIDTH - width) // 2
    for y in 2, HEIGHT // 2, HEIGHT - 3:
        for x, colour in (bar + 10, colours[0]), (140, colours[0]), (180, colours[1]), (WIDTH - bar - 10, colours[1]):
            picture.expect(x, y, colour, what)
        for x in (bar - 10, WIDTH - bar + 10) if bar else ():
            picture.expect(x, y, BLACK, what)


class Rig:
    """Each stream starts when its group is joined, so a test decides what arrives first."""

    def __init__(self, lab, *options, env=None):
        self.lab = lab
        self.service = Service(lab.host("control"), *options, env=env)
        self.client = Client(self.service.path)
        self.source = lab.host("source")
        self.count = 0
        self.stopped = threading.Event()
        lab.on_close(self.stopped.set)

    def ask(self, stream, wrap=lambda data, _: data, **request):
        self.count += 1
        group = f"{232 if 'sender' in request else 239}.10.1.{self.count}"
        with self.source.entered():
            sock = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        number = self.client.ask(group, PORT, **request)
        wait_for(f"{group} is joined", lambda: group in self.service.groups())
        threading.Thread(target=self.send, args=(sock, stream, group, wrap), daemon=True).start()
        return number

    def send(self, sock, stream, group, wrap):
        with sock:
            # The first datagram after a join is sometimes lost, and most streams have only one keyframe.
            sock.sendto(wrap(NULL_PACKET, 0), (group, PORT))
            started = time.monotonic() + 0.05
            for index, offset in enumerate(range(0, len(stream), 7), 1):
                due = stream[offset : offset + 7]
                if self.stopped.wait(max(0.0005, started + due[0][0] - time.monotonic())):
                    return
                sock.sendto(wrap(b"".join(packet for _, packet in due), index), (group, PORT))


def rtp(data, index):
    return bytes([0x80, 33]) + index.to_bytes(2, "big") + bytes(4) + b"yoke" + data


def test_foreign_formats_keep_shape_and_colours(lab):
    rig = Rig(lab)
    formats = {
        "H.264, untagged HD": (f"{halves('1280x720', 'bt709')} {X264}", WIDTH),
        "H.264, HD tagged BT.601": (f"{halves('1280x720')} {X264} -colorspace bt470bg", WIDTH),
        "H.264, full range": (f"{halves(more=',scale=out_range=pc')} {X264} -color_range pc", WIDTH),
        "H.264, interlaced with B-frames": (
            f"{halves('1440x1080', 'bt709', ',setsar=4/3')} {X264} -bf 2 -flags +ildct -frames:v 20",
            WIDTH,
        ),
        "MPEG-2, interlaced 4:3": (
            f"{halves('720x576', more=',setsar=16/15')} -c:v mpeg2video -q:v 2 -bf 2 -flags +ildct+ilme",
            240,
        ),
        "MPEG-2, anamorphic": (f"{halves('720x576', more=',setsar=64/45')} -c:v mpeg2video -q:v 2", WIDTH),
        "H.264, portrait": (f"{halves('1080x1920', 'bt709')} {X264} -frames:v 3", 102),
        "HEVC, 10 bits": (f"{halves()} {X265} -pix_fmt yuv420p10le", WIDTH),
        "MPEG-4, portrait": (f"{halves('360x640', 'bt709')} -c:v mpeg4 -q:v 2", 102),
    }
    for what, (arguments, width) in formats.items():
        picture = rig.client.picture(rig.ask(encode(arguments)), what)
        expect_halves(picture, what, width)
        case.true(f"content={width}x180".encode() in picture.jpeg[:64], f"{what}: the comment in {picture.jpeg[:64]!r}")
    rig.service.wait_idle()


@case.light
def test_transports_and_programs(lab):
    rig = Rig(lab)
    stream = encode(f"{halves()} {X264} -g 10")
    expect_halves(rig.client.picture(rig.ask(ts.joined_at(stream, 0.1), rtp), "RTP"), "RTP")
    expect_halves(
        rig.client.picture(rig.ask(stream, sender=rig.source.address, interface="eth0"), "one sender"), "one sender"
    )
    other_sender = rig.ask(stream, sender="10.77.0.200")
    two = encode(
        f"{halves()} {halves(colours=(RIGHT, LEFT))} -map 0 -map 1 {X264} -g 10 "
        "-program program_num=5:st=0 -program program_num=9:st=1",
        4,
    )
    missing = rig.ask(two, program=7)
    expect_halves(rig.client.picture(rig.ask(two), "first program"), "first program")
    expect_halves(rig.client.picture(rig.ask(two, program=9), "program 9"), "program 9", colours=(RIGHT, LEFT))
    rig.client.refusal(missing, "no-picture", "program 7; available: 5, 9")
    rig.client.refusal(other_sender, "no-signal", "nothing arrives from 232.10.1.3:5004")


def test_intra_refresh_is_complete(lab):
    rig = Rig(lab)
    streams = {
        "H.264": encode(f"{halves()} {X264} -tune zerolatency -g 25 -intra-refresh 1", 6),
        "HEVC": encode(f"{halves()} {X265}:intra-refresh=1:keyint=25:bframes=0:repeat-headers=1", 10),
    }
    asked = {what: rig.ask(ts.joined_at(stream, 0.5)) for what, stream in streams.items()}
    expect_halves(rig.client.picture(asked["H.264"], "H.264"), "H.264")
    # x265's refresh leaves grey patches in every decoder, but this corner is grey only in the first cycle.
    rig.client.picture(asked["HEVC"], "HEVC").expect(140, 2, LEFT, "HEVC", tolerance=60)


@case.light
def test_damaged_keyframe_is_not_shown(lab):
    rig = Rig(lab)
    stream = encode(f"{halves(more=',noise=alls=4')} {X264} -qp 16 -g 10")
    case.true(stream[40][0] == stream[10][0], "the first frame has more than 40 packets")
    expect_halves(rig.client.picture(rig.ask(stream[:10] + stream[40:]), "after loss"), "after loss")


def test_own_encoder_with_loss(lab):
    if not (BUILD / "yoke-encoder").exists():
        raise case.Skip("yoke-encoder is not built; run make encoder")
    case.need_program("nft")
    rig = Rig(lab)
    film = lab.dir / "film.mkv"
    subprocess.run(
        ["ffmpeg", "-nostdin", "-loglevel", "error", *f"{halves(more=',noise=alls=4')} {X264} -t 1".split(), film],
        check=True,
    )
    rig.service.host.lose(1, PORT)
    encoder = rig.source.spawn(
        "encoder",
        [BUILD / "yoke-encoder", f"file:{film}", "239.10.0.5", PORT, rig.source.address, "640x360", "10", "auto"],
    )
    wait_for("the encoder sends", lambda: rig.client.answer(rig.client.ask("239.10.0.5", PORT)).result != "no-signal")
    expect_halves(rig.client.picture(rig.client.ask("239.10.0.5", PORT), "between two keyframes"), "yoke's encoder")
    encoder.end()
    case.equal(rig.service.groups(), set(), "groups after the answer")


@case.light
def test_reasons_for_no_picture(lab):
    rig = Rig(lab)
    video = encode(f"{halves()} {X264} -g 1000", 15)
    radio = [(index / 20, packet) for index, (_, packet) in enumerate(encode("-f lavfi -i sine -c:a mp2 -b:a 32k", 10))]
    cases = [
        (ts.joined_at(video, 0.5), "no-picture", "no keyframe within 12 s"),
        (radio, "no-picture", "audio but no video"),
        (ts.edited(video, ts.VIDEO, ts.scramble), "no-picture", "scrambled"),
        ([(index / 100, b"text" * 47) for index in range(600)], "no-picture", "not MPEG-TS"),
        (encode(f"{halves('8192x4320')} {X264} -frames:v 1") * 3, "too-large", "8192x4320"),
    ]
    asked = [(rig.ask(stream), result, words) for stream, result, words in cases]
    asked += [
        (rig.client.ask("239.10.9.9", PORT), "no-signal", "nothing arrives"),
        (rig.client.ask("239.10.9.9", PORT, interface="eth7"), "bad-request", "eth7"),
        (rig.client.ask("224.0.0.251", 5353), "bad-request", "224.0.0.251:5353"),
        (rig.client.ask("10.77.0.1", PORT), "bad-request", "not the address of a stream"),
    ]
    for number, result, words in asked:
        rig.client.refusal(number, result, words)
    rig.service.wait_idle()


def test_flood_is_left(lab):
    rig = Rig(lab, "--mbits", "2")
    rig.client.refusal(rig.ask([(0, b"\x47\x1f\xff\x10" + bytes(184))] * 100000), "too-large", "exceeds 2 Mbit/s")
    case.equal(rig.service.groups(), set(), "groups after the answer")


@case.light
def test_joins_are_limited_and_end_with_the_client(lab):
    rig = Rig(lab, "--joins", "3")
    case.equal((rig.service.groups(), rig.service.children()), (set(), []), "groups and children before a request")
    numbers = [rig.client.ask(f"239.10.{2 + index // 250}.{index % 250}", PORT) for index in range(513)]
    rig.client.refusal(numbers[-1], "busy", "too many previews")
    wait_for("three groups", lambda: len(rig.service.groups()) == 3)
    case.true(len(rig.service.children()) <= 3, "at most three children")
    rig.client.socket.close()
    rig.service.wait_idle()
    client = Client(rig.service.path)
    client.socket.send(b"GET / HTTP/1.0\r\n\r\n")
    case.equal(client.socket.recv(100), b"", "answer to an invalid request")
    client = Client(rig.service.path)
    client.ask("239.10.9.9", PORT)
    wait_for("a group", rig.service.groups)
    rig.service.process.kill()
    wait_for("no group after the service was killed", lambda: not rig.service.groups())


@case.light
def test_activated_service_exits_after_its_client(lab):
    need_service()
    with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as listener:
        listener.bind(str(lab.dir / "activated.sock"))
        listener.listen()
        client = Client(lab.dir / "activated.sock")
        service = lab.host("control").spawn(
            "preview",
            ["sh", "-c", 'LISTEN_FDS=1 LISTEN_PID=$$ exec "$0" 3<&0 </dev/null', BUILD / "yoke-preview"],
            stdin=listener,
        )
    client.refusal(client.ask("239.10.9.9", 0), "bad-request", "not the address of a stream")
    client.socket.close()
    case.equal(service.wait(), 0, "exit status")


@case.light
def test_bad_options_and_sockets_are_refused(lab):
    running = Service(lab.host("control"))
    for words, status, said in (
        (["--mbits", "0"], 64, '"0"; use an integer from 1 to 10000'),
        (["--joins=6x"], 64, '"6x"'),
        (["--joins"], 64, "--joins: unknown option or missing value"),
        (["eth0"], 64, "eth0: unknown"),
        ([], 73, "Address already in use"),
    ):
        done = running.host.call([BUILD / "yoke-preview", *words], {"YOKE_PREVIEW_SOCKET": str(running.path)})
        case.true(done.returncode == status and said in done.stderr, f"{words}: {done}")
    case.true(running.path.exists(), "the running service keeps its socket")


@case.light
def test_broken_decoders_are_contained(lab):
    case.need_plain_build("a preloaded library")
    rig = Rig(lab, env={"LD_PRELOAD": preload("exploit_preview")})
    asked = {port: rig.client.ask("239.10.9.9", port) for port in (ENDLESS, STALL, CRASH, ESCAPE, GARBAGE, SHORT)}
    expect_halves(rig.client.picture(rig.ask(encode(f"{halves()} {X264}")), "beside them"), "beside them")
    case.equal(
        rig.client.answer(asked[ESCAPE]).body, b"." * 11, "attempts to leave the sandbox (a dot for each that failed)"
    )
    case.equal(rig.client.answer(asked[GARBAGE]), ("failed", b"?" * 199), "an invalid report")
    rig.client.refusal(asked[CRASH], "failed", "crashed (Illegal instruction)")
    rig.client.refusal(asked[SHORT], "failed", "crashed (unexpected exit)")
    rig.client.refusal(asked[STALL], "failed", "stalled")
    rig.client.refusal(asked[ENDLESS], "failed", "stalled")
    rig.service.wait_idle()
    case.equal(rig.service.process.end(), 0, "exit status")
