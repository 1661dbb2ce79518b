"""Streams: groups joined by the kernel, packets that arrive, processes that are looked after."""

import contextlib
import json
import os
import pathlib
import signal
import sys
import time

import agent
import case
from case import equal, exits, true
from fake_player import Player
from lab import ROOT, wait_for

STREAM = [sys.executable, str(ROOT / "tests/lib/stream.py")]


def igmp(*command):
    driver = {"type": "igmp", "interface": "eth0"}
    if command:
        driver["command"] = list(command)
    return driver


def receiving(lab, node_id="dec", **options):
    """A decoder that runs our receiver; the agent and the report its stream process keeps."""
    report = lab.dir / f"{node_id}.report"
    dec = case.decoder(lab, node_id, driver=igmp(*STREAM, "receive", "{group}", "{port}",
                                                 "{address}", str(report)), **options)
    return dec, report


def sending(lab, node_id="enc", **options):
    return case.encoder(lab, node_id, driver=igmp(*STREAM, "send", "{group}", "{port}",
                                                  "{address}"), **options)


def read(report):
    return json.loads(report.read_text()) if report.exists() else None


def wait_packets(report, more=20, pid=None):
    """Waits until so many more packets have arrived; the report."""
    seen = read(report)

    def arrived():
        now = read(report)
        begin = seen["count"] if now and seen and seen["pid"] == now["pid"] else 0  # each process counts anew
        return now if now and (pid is None or now["pid"] == pid) \
            and now["count"] >= begin + more else None
    return wait_for(f"{more} packets", arrived)


def below(pid):
    found = []
    for task in pathlib.Path(f"/proc/{pid}/task").glob("*/children"):
        with contextlib.suppress(OSError):  # it has just ended
            found += map(int, task.read_text().split())
    return found


def children(pid):
    """Process ids of an agent's commands, zombies too; of a keeper that has none, its own."""
    return [found for keeper in below(pid) for found in below(keeper) or [keeper]]


def state_of(pid):
    try:
        return pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()[0]
    except OSError:
        return None


def opened(pid):
    """What the descriptors of a process are. One can be closed between its listing and its reading."""
    case.need_tracing()
    found = {}
    for number in os.listdir(f"/proc/{pid}/fd"):
        with contextlib.suppress(FileNotFoundError):
            found[int(number)] = os.readlink(f"/proc/{pid}/fd/{number}")
    return found


def command_of(pid):
    try:
        return pathlib.Path(f"/proc/{pid}/cmdline").read_bytes()
    except OSError:
        return b""


def streams_up(lab, enc=None):
    """An encoder that sends and a decoder that receives, paired, with packets arriving."""
    enc = enc or sending(lab)
    dec, report = receiving(lab)
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    wait_packets(report)
    return enc, dec, report


def test_active_means_joined_running_and_packets_arrive(lab):
    _, dec, report = streams_up(lab)
    true(case.MEDIA["group"] in dec.host.memberships(), "the kernel has joined the group")
    status = dec.status()["self"]
    true(case.MEDIA["group"] in status["driver_status"]["detail"], f"evidence: {status}")
    equal(children(dec.process.pid), [read(report)["pid"]], "children of the agent")
    exits(dec.yoke("unpair", "dec", "--wait", "idle"), 0, "unpair")
    equal(children(dec.process.pid), [], "children after the unpair")
    true(case.MEDIA["group"] not in dec.host.memberships(), "the group is left")


def test_membership_alone_is_enough_without_a_command(lab):
    enc = case.encoder(lab, driver=igmp())
    dec = case.decoder(lab, driver=igmp())
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    true(case.MEDIA["group"] in dec.host.memberships(), "the group is joined")
    equal(children(dec.process.pid), [], "no process")
    other = case.encoder(lab, "enc2", driver=igmp(), media=case.OTHER_MEDIA)
    case.wait_both(other, dec)
    case.pair(dec, "dec", "enc2")
    groups = dec.host.memberships()
    true(case.OTHER_MEDIA["group"] in groups and case.MEDIA["group"] not in groups,
         f"groups after the replacement: {groups}")


def test_a_stream_process_gets_three_descriptors_and_its_own_group(lab):
    _, dec, report = streams_up(lab)
    pid = read(report)["pid"]
    # Descriptors the program opened itself are above those it was given: its socket, and for a
    # moment the report that it writes.
    its = opened(pid)
    own = ("socket:", str(report))
    equal({n for n, what in its.items() if n > 2 and not what.startswith(own)}, set(),
          f"descriptors besides its own socket: {its}")
    equal(os.stat(f"/proc/{pid}/fd/0").st_rdev, os.stat("/dev/null").st_rdev, "standard input")
    inherited = {what for n, what in its.items() if n > 2}
    equal(inherited & {what for what in opened(dec.process.pid).values() if what.startswith("socket:")}, set(),
          "sockets shared with the agent")
    equal(os.getpgid(pid), pid, "process group")
    status = pathlib.Path(f"/proc/{pid}/status").read_text()
    equal([line.split()[1] for line in status.splitlines() if line.startswith("SigBlk")],
          ["0" * 16], "blocked signals")


def test_a_stream_killed_from_outside_is_restarted_after_a_backoff(lab):
    observer = case.observe(lab)
    _, dec, report = streams_up(lab)
    former = read(report)["pid"]
    mark, killed = observer.mark(), time.monotonic()
    os.kill(former, signal.SIGKILL)
    observer.wait("driver-error", "evt", "dec", lambda b: b["event"] in ("driver-error", "media-pending"), mark)
    wait_for("the process is reaped", lambda: state_of(former) is None)
    again = wait_for("another process", lambda: read(report)["pid"] != former and read(report)["pid"])
    true(time.monotonic() - killed > 0.8, "not before the backoff of a second")
    wait_packets(report, pid=again)
    dec.wait_state("active")
    observer.wait("media-up", "evt", "dec", lambda b: b["event"] == "media-up", mark)


def test_a_command_that_dies_at_once_backs_off(lab):
    observer = case.observe(lab)
    enc = case.encoder(lab)
    dec = case.decoder(lab, driver=igmp("sh", "-c", "exit 3"))
    case.wait_both(enc, dec)
    done = dec.yoke("pair", "dec", "enc", "--wait", "active", "--timeout", "10", "--json")
    exits(done, 75, "a stream that cannot run")
    observer.wait("retries", "evt", "dec", lambda b: b["event"] == "driver-retry", count=4)
    errors = observer.select("evt", "dec", lambda b: b["event"] == "driver-error")
    true(all("3" in e.frame["body"]["detail"]["detail"] for e in errors), "how it ended is said")
    retries = observer.select("evt", "dec", lambda b: b["event"] == "driver-retry")
    first, later = case.sent_after(*retries[:2]), case.sent_after(*retries[2:4])  # 2 s and 8 s
    true(later > first * 1.3, f"pauses grow: {first:.2f} s, {later:.2f} s")
    equal(observer.select("evt", "dec", lambda b: b["event"] == "media-up"), [], "never active")
    announced = observer.wait("the error", "ann", "dec", lambda b: b["state"] == "error")
    true(announced.frame["body"]["err"], "err says why")


def test_a_command_that_does_not_exist_is_an_error_that_names_it(lab):
    enc = case.encoder(lab)
    dec = case.decoder(lab, driver=igmp("/nowhere/player"))
    case.wait_both(enc, dec)
    exits(dec.yoke("pair", "dec", "enc"), 0, "the pairing is saved")
    status = dec.wait_state("error")
    err = status["self"]["err"]
    true('"player"' in err and "driver.command" in err, f"err: {err}")
    exits(dec.yoke("unpair", "dec", "--wait", "idle"), 0, "unpair")


def test_a_process_that_ignores_term_is_killed_in_time(lab):
    enc = case.encoder(lab)
    dec = case.decoder(lab, driver=igmp(*STREAM, "stubborn"))
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    pid = children(dec.process.pid)[0]
    equal(dec.stop(), 0, "exit status: an agent whose stop takes too long has another")
    equal(state_of(pid), None, "the process")


def test_a_stopped_player_is_not_active(lab):
    _, dec, report = streams_up(lab)
    os.kill(read(report)["pid"], signal.SIGSTOP)
    dec.wait_status("not active", lambda s: s["self"]["state"] == "pending")
    os.kill(read(report)["pid"], signal.SIGCONT)
    dec.wait_state("active")


def test_a_script_and_a_session_end_with_the_pairing_and_with_the_agent(lab):
    enc = case.encoder(lab)
    seconds = str(10**7 + os.getpid())  # no other test has that one
    dec = case.decoder(lab, driver=igmp("sh", "-c", f"setsid -w sleep {seconds}; true"))
    case.wait_both(enc, dec)

    def players():
        return [pid for pid in filter(str.isdigit, os.listdir("/proc")) if command_of(pid) == f"sleep\0{seconds}\0".encode()]
    case.pair(dec, "dec", "enc")
    wait_for("there is a player", lambda: len(players()) == 1, explain=players)
    exits(dec.yoke("unpair", "dec", "--wait", "idle"), 0, "unpair")
    equal(players(), [], "players after the unpair")
    case.pair(dec, "dec", "enc")
    dec.kill()
    wait_for("the player ended", lambda: not players())


def test_the_last_words_of_a_player_are_the_reason_on_its_host(lab):
    enc = case.encoder(lab)
    dec = case.decoder(lab, driver=igmp("sh", "-c", "echo 'No display: set DISPLAY' >&2; exit 1"))
    case.wait_both(enc, dec)
    exits(dec.yoke("pair", "dec", "enc"), 0, "the pairing is saved")
    enc.wait_status("the error", lambda s: any(n["id"] == "dec" and n["state"] == "error" for n in s["nodes"]))

    def is_said():  # not in the moment when it is started again
        why = dec.yoke("why", "dec").out
        return "sh exited with status 1" in why and 'printed ">> No display: set DISPLAY"' in why
    wait_for("why says it", is_said, explain=lambda: dec.yoke("why", "dec").out)


def test_a_player_that_talks_all_day_does_not_fill_the_log(lab):
    enc = case.encoder(lab)
    done = lab.dir / "done"
    dec = case.decoder(lab, driver=igmp("sh", "-c", f"yes 'error while decoding' | head -c 5000000; touch {done}; "
                                                    "exec sleep 600"))
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    wait_for("it has said it all", done.exists)
    true("sh output: >> error while decoding" in dec.process.log(), "the log has the first ones")
    true(len(dec.process.log()) < 20000, f"the log has {len(dec.process.log())} bytes")


def test_kill_of_the_agent_takes_its_stream_along(lab):
    enc, dec, report = streams_up(lab)
    pids = [read(report)["pid"], *children(enc.process.pid)]
    equal(len(pids), 2, "stream processes")
    dec.kill()
    enc.kill()
    wait_for("both streams ended", lambda: all(state_of(p) in (None, "Z") for p in pids))
    dec.start()
    enc.start()
    dec.wait_state("active")
    wait_packets(report)


def test_an_encoder_agent_restarts_while_its_stream_plays_on(lab):
    observer = case.observe(lab)
    enc = case.encoder(lab, driver=igmp())
    sender = enc.stream = case.send_stream(enc)
    _, dec, report = streams_up(lab, enc)
    before = read(report)
    for end in (enc.kill, enc.stop):
        mark = observer.mark()
        end()
        dec.wait_state("pending")
        wait_packets(report, 50)
        enc.start()
        observer.wait("peer-returned", "evt", "dec", lambda b: b["event"] == "peer-returned", mark)
        dec.wait_state("active")
    after = wait_packets(report)
    equal((after["pid"], after["lost"]), (before["pid"], before["lost"]),
          "process and lost packets")
    equal(after["lost"], 0, "lost packets")
    equal(children(dec.process.pid), [before["pid"]], "children of the decoder")
    true(sender.running(), "the stream played on")


def test_a_restarted_decoder_joins_and_receives_again(lab):
    _, dec, report = streams_up(lab)
    equal(dec.stop(), 0, "exit status")
    wait_for("left", lambda: case.MEDIA["group"] not in dec.host.memberships())
    dec.start()
    dec.wait_state("active")
    wait_packets(report)


def test_an_interface_made_anew_is_joined_by_the_stream_too(lab):
    enc = case.encoder(lab, driver=igmp())
    dec = case.decoder(lab, driver=igmp())
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    dec.host.remove_interface()
    dec.wait_status("not active without the interface",
                    lambda s: s["self"]["state"] in ("pending", "error"))
    dec.host.add_interface()
    dec.wait_state("active")
    true(case.MEDIA["group"] in dec.host.memberships(), "the group is joined again")


def test_media_the_driver_refuses_is_an_error_that_says_why(lab):
    dec = case.decoder(lab, driver=igmp())
    source = case.join(lab, lab.host("py"), "enc", "producer",
                       media={"group": "10.0.0.1", "port": 5004})
    dec.wait_hears("enc")
    exits(dec.yoke("pair", "dec", "enc"), 0, "the pairing is saved")
    status = dec.wait_state("error")
    true("10.0.0.1" in status["self"]["err"], f"err: {status['self']['err']}")
    dec.host.spawn("stream", [*STREAM, "send", case.MEDIA["group"], case.MEDIA["port"], dec.host.address])
    source.media = case.MEDIA
    source.announce()
    dec.wait_state("active")


def test_descriptors_of_the_agent_stay_as_many(lab):
    enc = case.encoder(lab, driver=igmp())
    dec, _ = receiving(lab)
    case.wait_both(enc, dec)

    def cycle():
        exits(dec.yoke("pair", "dec", "enc", "--wait", "applied"), 0, "pair")
        exits(dec.yoke("unpair", "dec", "--wait", "idle"), 0, "unpair")
        return len(opened(dec.process.pid))
    cycle()
    counts = [cycle() for _ in range(8)]
    # For a moment there are more: who asked for the status has not gone yet.
    wait_for("as many descriptors as at first", lambda: len(opened(dec.process.pid)) <= counts[0], explain=lambda: counts)
    equal(children(dec.process.pid), [], "children")


def test_a_stream_is_joined_where_the_control_group_is(lab):
    """Unless told otherwise: on a host with two networks the default route may lead to the other."""
    host = lab.host("dec")
    host.run(["sh", "-c", "ip link add other type veth peer name far && ip link set far up && ip address add 10.99.0.1/24 dev other && "
                          "ip link set other up && ip route del 224.0.0.0/4 && ip route add default dev other"])
    enc = case.encoder(lab, driver={"type": "igmp"})
    dec = case.decoder(lab, host=host, driver={"type": "igmp"})
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    true(case.MEDIA["group"] in host.memberships("eth0"), "joined on eth0")
    true(case.MEDIA["group"] not in host.memberships("other"), "not on the other")


def test_a_player_that_says_anything_does_not_flood_the_site(lab):
    observer = case.observe(lab)
    enc = case.encoder(lab)
    dec = case.decoder(lab, driver={**igmp(), "player": "screen"}, start=False)
    player = Player(dec)
    dec.start()
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc", wait="applied")
    player.wait_play()
    player.say(picture_ms=1)
    dec.wait_state("active")
    mark, start = observer.mark(), time.monotonic()
    for _ in range(100):
        for picture in (0, 1):
            player.say(picture_ms=picture, codec="\x1b[2J\n", width=2**53 - 1, lost=2**53 - 1, trouble="\x07" * 30)
            time.sleep(0.01)
    player.say(picture_ms=0)
    dec.wait_state("pending")
    player.say(picture_ms=1)
    dec.wait_state("active")
    frames = observer.select(origin="dec", since=mark)
    seconds = time.monotonic() - start
    true(len(frames) < 20 + 6 * seconds, f"{len(frames)} frames in {seconds:.1f} s")
    true(all("\\u00" not in json.dumps(frame.frame) for frame in frames), "no control character is in a frame")


def test_a_player_cannot_send_by_the_socket_of_its_stream(lab):
    enc = case.encoder(lab)
    dec = case.decoder(lab, driver={**igmp(), "player": "screen"}, start=False)
    player = Player(dec)
    dec.start()
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc", wait="applied")
    player.wait_play()
    try:
        player.stream.sendto(b"x", (agent.GROUP, agent.PORT))
    except BrokenPipeError:
        return
    true(False, "it sent to the control group")
