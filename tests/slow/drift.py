"""An encoder whose clock is 2 % fast: it sends 51 pictures in the time of 50. A player at nominal speed is 72 s late
after an hour. The test takes $MINUTES, an hour at most. It needs no sound card: mpv plays the sound at the speed of
the host's clock, and nobody hears it. What the clock of a real sound card adds is not tested."""

import os
import statistics
import threading
import time

import case
from screen import HEIGHT, KEY_INTERVAL_S, PORT, RATE, RED, WIDTH, Screen, held_by, join, need_everything, time_stamp

MINUTES = min(60, int(os.environ.get("MINUTES", "60")))
SPEED = 1.02
BITS = 8  # of a picture's number: the same number comes again after 10 s
STEP_S = 0.005
DELAY_MAX_S = 1.0
GROWTH_MAX_S = 0.2


def send_numbered_pictures(host):
    """White boxes on red are the bits of the picture's number. The sound is a tone."""
    boxes = ",".join(f"drawbox=x={WIDTH * bit // BITS}:y={HEIGHT // 2}:w={WIDTH // BITS}:h={HEIGHT // 4}:color=white:t=fill"
                     f":enable='mod(trunc(n/{1 << bit}),2)'" for bit in range(BITS))
    host.spawn("ffmpeg", [
        "ffmpeg", "-nostdin", "-loglevel", "error", "-readrate", SPEED, "-f", "lavfi",
        "-i", f"color=c=red:size={WIDTH}x{HEIGHT}:rate={RATE},{boxes}[out0];sine=frequency=440:sample_rate=48000[out1]",
        "-c:v", "libx264", "-preset", "ultrafast", "-tune", "zerolatency", "-g", round(RATE * KEY_INTERVAL_S), "-pix_fmt", "yuv420p",
        "-c:a", "aac", "-muxdelay", "0", "-muxpreload", "0", "-f", "mpegts",
        f"udp://{RED}:{PORT}?localaddr={host.address}&ttl=1&pkt_size=1316"])


class Tap(threading.Thread):
    """On a host of its own: when each picture was sent. It has to listen before the first one."""

    def __init__(self, host):
        super().__init__(daemon=True)
        self.socket = join(host, RED)
        self.times = {}  # number -> when the last picture with it was sent
        self.first = None
        self.start()

    def run(self):
        while True:
            datagram = self.socket.recv(65536)
            for at in range(0, len(datagram), 188):
                stamp = time_stamp(datagram[at:at + 188])
                if stamp is not None:
                    self.see(stamp)

    def see(self, stamp):
        """The number comes from the time stamp, so a lost datagram does not change the next ones."""
        self.first = stamp if self.first is None else self.first
        self.times[round((stamp - self.first) * RATE / 90000) % (1 << BITS)] = time.monotonic()


def read_number(eye):
    """Of the picture on the screen."""
    row = eye.pixels + HEIGHT * 5 // 8 * eye.line
    return sum((eye.memory[row + 4 * (WIDTH * (2 * bit + 1) // (2 * BITS))] > 128) << bit for bit in range(BITS))


def watch(eye, tap, end):
    """Gives the delay of each picture that appears until then, in seconds."""
    delays, last = [], read_number(eye)
    while time.monotonic() < end:
        number = read_number(eye)
        if number != last and number in tap.times:
            delays.append(time.monotonic() - tap.times[number])
            last = number
        time.sleep(STEP_S)
    return delays


def check_growth(delays, held):
    """Of what was measured each minute."""
    early, late = statistics.median(delays[:(MINUTES + 1) // 2]), statistics.median(delays[MINUTES // 2:])
    case.true(late < early + GROWTH_MAX_S, f"the delay grows: {delays}")
    (memory, files), (memory_now, files_now) = held[MINUTES // 10], held[-1]
    case.true(memory_now < memory + 20, f"memory grows: {held}")
    case.true(files_now <= files + 2, f"descriptors grow: {held}")


def test_an_encoder_whose_clock_is_fast_does_not_make_the_picture_late_in_an_hour(lab):
    case.need_plain_build("counting memory")
    need_everything()
    tap = Tap(lab.host("tap"))
    screen = Screen(lab, options=["ao=null"])  # simulates a sound card, whose clock paces the picture
    send_numbered_pictures(lab.host("source"))
    screen.play(RED)
    start = screen.eye.wait("red")
    screen.eye.ended = True  # this test looks itself
    usual, held = [], []
    for minute in range(1, MINUTES + 1):
        delays = watch(screen.eye, tap, start + 60 * minute)
        case.true(len(delays) > 60 * RATE / 2, f"minute {minute}: only {len(delays)} pictures were seen")
        late = statistics.quantiles(delays, n=20)[-1]
        usual.append(statistics.median(delays))
        held.append(held_by(screen.player()))
        print(f"minute {minute}: {len(delays)} pictures, delay {usual[-1] * 1000:.0f} ms in the median, {late * 1000:.0f} ms "
              f"or less for 95 %; {held[-1][0]:.0f} MiB, {held[-1][1]} descriptors")
        # Not all of them: a busy machine may stop everything for some seconds.
        case.true(usual[-1] < DELAY_MAX_S, f"minute {minute}: the picture is {usual[-1]:.2f} s late")
    check_growth(usual, held)
    case.equal(screen.fact()["starts"], 1, "starts of the player")


test_an_encoder_whose_clock_is_fast_does_not_make_the_picture_late_in_an_hour.limit_s = 60 * MINUTES + 300
