"""50,000 datagrams a second from 10,000 origins: the snooper keeps its memory and answers its user."""

import pathlib
import re
import signal
import time

import agent
import case
from case import equal, true
from lab import BUILD, SANITIZED, wait_for, wait_for_count
from snoop import CONTROL, key_of
from snoop_top import Screen, crowd

MEMORY_MAX = 2  # MiB more, once all tables are full
FLOOD_MIN = 150000  # datagrams heard: 3 s of it
WINDOW = 100000  # datagrams over which growth is measured
# The output queue has two buffers of 4 MiB, which grow whenever its thread is not scheduled. That can spoil so many
# windows; a leak spoils all.
WINDOWS_SPOILED_MAX = 2 * 4 // MEMORY_MAX
FACES = {"lines": [], "changes": ["-q"], "json": ["--json"], "check": ["--check"], "media": ["--media"],
         "topology": ["--topology", "json"], "http": ["--http", "127.0.0.1:0"]}


def start_flood(host, key, *kinds):
    return host.spawn("flood", [BUILD / "tests/flood", "--address", host.address, "--rate", "50000",
                                "--origins", "10000", "--psk-file", key, *kinds])


def resident(pid):
    """MiB of memory that a process ever had at once."""
    status = pathlib.Path(f"/proc/{pid}/status").read_text()
    return int(re.search(r"VmHWM:\s+(\d+) kB", status)[1]) / 1024


def datagrams_read(pid):
    """By all processes of its host."""
    return int(re.search(r"^Udp: (\d+)", pathlib.Path(f"/proc/{pid}/net/snmp").read_text(), re.MULTILINE)[1])


def growth_in_a_window(processes):
    """name -> MiB. Each process has a host of its own."""
    before = {name: (resident(process.pid), datagrams_read(process.pid)) for name, process in processes.items()}
    for name, process in processes.items():
        wait_for_count(f"datagrams read by {name}", lambda pid=process.pid: datagrams_read(pid), before[name][1] + WINDOW)
    return {name: resident(process.pid) - before[name][0] for name, process in processes.items()}


@case.alone
def test_no_key_is_lost_under_junk_and_10000_origins_that_change_all_the_time(lab):
    """As many datagrams as this machine makes: every key still counts, it quits during the flood, and what could not be
    kept or read is on the screen. Memory is counted from when all tables are full until the end."""
    screen, host = Screen(lab, lab.host("mon")), lab.host("py")
    crowd(lab, lab.host("crowd"), 60).close()
    screen.wait("the first", lambda text: "lines 1-" in text and "of 60" in text)
    flood = start_flood(host, key_of(lab), "junk", "nodes", "changes")
    screen.wait("what is full and what is dropped", lambda text: re.search(r"[1-9]\d* dropped", text)
                and re.search(r"of 4096\b", text) and re.search(r"[1-9]\d* evicted", text))
    before = resident(screen.snooper())
    for _ in range(10):
        screen.keys("Down", "Down", "Down", "Up")
    screen.wait("line 21 first", lambda text: "lines 21-" in text)
    wait_for_count("datagrams read", lambda: datagrams_read(screen.snooper()), FLOOD_MIN)
    more = resident(screen.snooper()) - before
    true(SANITIZED or more <= MEMORY_MAX,  # a sanitizer keeps what was freed
         f"{more:.1f} MiB more once all tables were full")
    start = time.monotonic()
    screen.keys("q")
    text = screen.left()
    case.record("flood-quit", time.monotonic() - start)
    true(flood.running(), "it quits during the flood")
    flood.end()
    heard, missed, not_kept = map(int, re.search(  # without the blanks that the terminal's edge eats
        r"(\d+)frames:.*;(\d+)losttobufferoverflow;(\d+)nodesandoperationsevicted",
        "".join(text.split())).groups())
    sent = int(flood.log().split()[0])
    print(f"{flood.log().strip()}, {more:.1f} MiB more, {heard} heard, {missed} lost, {not_kept} not kept")
    true(0 < heard and heard + missed <= sent + 60 + 1, f"all are accounted for: {text}")
    true(not_kept > 0, "what were evicted is counted")


@case.alone
def test_no_face_grows_and_each_says_what_it_could_not_keep(lab):
    key = key_of(lab)
    faces = {name: lab.host(name).spawn(name, ["sh", "-c", 'exec "$@" >/dev/null', "sh", agent.YOKE, "snoop", *CONTROL,
                                               "--psk-file", key, *arguments], agent.SANITIZER_ENV)
             for name, arguments in FACES.items()}
    flood = start_flood(lab.host("py"), key, "changes", "junk", "nodes")
    for process in faces.values():
        process.wait_log("were evicted: the limit is 4096 of each; raise --tracked")
    growing = faces
    for _ in range(WINDOWS_SPOILED_MAX + 1):
        growth = growth_in_a_window(growing)
        growing = {name: faces[name] for name, more in growth.items() if more > MEMORY_MAX and not SANITIZED}
    true(not growing, f"MiB more in the last window, once all tables were full: {growth}")
    for name, process in faces.items():
        start = time.monotonic()
        process.signal(signal.SIGINT)
        equal(process.wait(), 1 if name == "check" else 0, f"{name}: {process.log()}")
        case.record("flood-interrupt", time.monotonic() - start)
    true(flood.running(), "they end during the flood")


def test_refused_datagrams_fill_no_journal(lab):
    """A snooper runs as a service, and anybody can send."""
    host, key = lab.host("mon"), key_of(lab)
    monitors = [host.spawn(name, [agent.YOKE, "snoop", *CONTROL, "--psk-file", key, *FACES[name]]) for name in ("lines", "check")]
    node = case.join(lab, lab.host("py"), "enc-1", "producer", media=case.MEDIA)
    for monitor in monitors:
        wait_for("it listens", lambda: host.memberships().get(agent.GROUP, 0) == len(monitors))
    for number in range(2000):
        node.send_raw(f"junk {number}".encode())
    node.send("evt", {"event": "the-last", "detail": {}})
    monitors[0].wait_log("the-last")
    for monitor in monitors:
        monitor.wait_log("too many dropped frames to display")
        host.wait_read(agent.PORT)
        monitor.signal(signal.SIGINT)
        monitor.wait()
        lines = monitor.log().count("\n")
        true(100 < lines < 400, f"{monitor.name} wrote {lines} lines")
        true("2000 malformed" in monitor.log(), f"all are counted: {monitor.log()[-300:]}")
