"""A disk that hangs: it delays the pairing that waits for it, and nothing else."""

import signal

import agent
import case
from case import equal, exits, true
from lab import preload

SAYS = "saving {}"
ANNOUNCEMENTS = 6  # take longer than the time after which a silent node is lost


class Disk:
    """The disk of the agents that are started with its `env` (tests/preload/disk.c)."""

    def __init__(self, lab):
        self.path = lab.dir / "disk-hangs"
        self.env = {"LD_PRELOAD": preload("disk"), "YOKE_TEST_DISK": str(self.path),
                    "ASAN_OPTIONS": agent.SANITIZER_ENV["ASAN_OPTIONS"] + ":verify_asan_link_order=0"}

    def hang(self):
        self.path.touch()

    def work(self):
        self.path.unlink()


def wait_named(made):
    """Log and status say what is waited for."""
    text = SAYS.format(made.state_file)
    made.wait_status("names the save", lambda s: any(text in w for w in s["warnings"]))
    made.process.wait_log(text)
    return text


def hear(observer, count, mark):
    """The next announcements of the decoder."""
    said = []
    for _ in range(count):
        said.append(observer.wait("an announcement", "ann", "dec", since=mark))
        mark = observer.mark()
    return [heard.frame["body"] for heard in said]


def test_a_save_that_hangs_delays_its_pairing_and_nothing_else(lab):
    disk, observer = Disk(lab), case.observe(lab)
    enc, other = case.encoder(lab), case.encoder(lab, "other", media={"group": "239.10.0.6", "port": 5004})
    dec = case.decoder(lab, start=False).start(env=disk.env)
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    dec.wait_hears("other")
    enc.wait_hears("other")
    disk.hang()
    mark = observer.mark()
    asked = exits(enc.yoke("pair", "dec", "other", "--timeout", "1", "--json"), 69, "pair while the disk hangs").json()[-1]

    def is_its_ack(body):
        return body["version"] == asked["version"]
    for body in hear(observer, ANNOUNCEMENTS, mark):
        equal((body["state"], body["pairing"]["producer"]), ("active", "enc"), "what it announces")
    equal(observer.select("ack", "dec", is_its_ack), [], "acknowledgments before the save")
    text = wait_named(dec)
    true(text in exits(dec.yoke("list"), 0, "list").err, "list does not name the save")
    true(text in exits(dec.yoke("why", "dec"), 1, "why").out, "why does not name the save")
    disk.work()
    dec.wait_shows("other")
    dec.wait_state("active")
    observer.wait("the acknowledgment", "ack", "dec", lambda b: is_its_ack(b) and b["applied"])
    dec.process.wait_log("the disk is responding again")
    lost = [h for h in observer.select("evt", since=mark) if h.frame["body"]["event"] == "peer-lost"]
    equal(lost, [], "events of a loss that was none")
    true("node-lost" not in enc.process.log() + other.process.log(), "an encoder lost the decoder")


def test_a_disk_that_hangs_at_the_start_keeps_no_screen_dark(lab):
    disk, observer = Disk(lab), case.observe(lab)
    case.encoder(lab)
    dec = case.decoder(lab)
    dec.wait_hears("enc")
    case.pair(dec, "dec", "enc")
    equal(dec.stop(), 0, "exit status")
    observer.wait("the end of its first life", "bye", "dec")
    disk.hang()
    mark = observer.mark()
    dec.start(wait=False, env=disk.env)
    dec.wait_state("active")
    wait_named(dec)
    equal(observer.select(origin="dec", since=mark), [], "frames before numbers are saved")
    disk.work()
    equal(hear(observer, 1, mark)[0]["state"], "active", "state announced first")


def test_a_stop_says_goodbye_though_the_disk_hangs(lab):
    disk, observer = Disk(lab), case.observe(lab)
    enc, dec = case.encoder(lab), case.decoder(lab, start=False).start(env=disk.env)
    case.wait_both(enc, dec)
    disk.hang()
    mark = observer.mark()
    exits(enc.yoke("pair", "dec", "enc", "--timeout", "1"), 69, "pair while the disk hangs")
    dec.process.signal(signal.SIGTERM)
    observer.wait("bye", "bye", "dec", since=mark)
    dec.process.wait()  # the save is given up after a while
    equal(observer.select("ack", "dec", since=mark), [], "acknowledgments")
    disk.work()
    dec.start()
    case.wait_both(enc, dec)
    dec.wait_shows("enc")  # it comes from those who heard it
