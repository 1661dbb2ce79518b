"""What the service manager is told, and how its watchdog is fed."""

import os
import signal
import socket

import case
from lab import LabError, wait_for
from service_manager import WATCHDOG_US, Manager


def test_it_says_ready_how_it_is_and_that_it_stops(lab):
    manager = Manager(lab)
    case.encoder(lab)
    made = manager.start(case.decoder(lab, start=False), watchdog=False)
    manager.wait("READY=1")
    manager.wait("STATUS=", "idle, not paired")
    made.wait_hears("enc")
    case.pair(made, "dec", "enc")
    manager.wait("STATUS=", "active, showing enc, 1 nodes online")
    made.stop()
    manager.wait("STOPPING=1")
    case.true("WATCHDOG=1" not in manager.told, "a watchdog was fed that nobody asked for")
    case.equal(manager.told.count("READY=1"), 1, "times it said READY")


def test_messages_are_retried_while_the_queue_is_full(lab):
    manager = Manager(lab)
    manager.fill_queue()
    made = case.decoder(lab, start=False)
    # With a limit of a day, only the first watchdog message falls within the test.
    made.start(env={"NOTIFY_SOCKET": str(manager.path), "WATCHDOG_USEC": str(86_400 * 10**6)})
    case.equal(made.status()["self"]["state"], "idle", "the agent is not blocked")
    for message in ("READY=1", "WATCHDOG=1", "STATUS=idle"):
        manager.wait(message)
    manager.fill_queue()
    made.process.signal(signal.SIGHUP)
    made.process.wait_log("configuration reloaded")
    wait_for("ready after the reload", lambda: manager.lines().count("READY=1") == 2)
    case.equal([line for line in manager.told if line.startswith("RE")], ["READY=1", "RELOADING=1", "READY=1"], "the order")
    manager.fill_queue()
    made.stop()


def test_a_trouble_comes_first_in_the_status(lab):
    manager = Manager(lab)
    made = manager.start(case.decoder(lab, start=False), watchdog=False)
    manager.wait("STATUS=", "idle")
    made.host.unplug()
    manager.wait("STATUS=", "eth0", "idle")


def test_a_first_save_under_way_is_no_alarm(lab):
    case.need_strace()
    manager, lines = Manager(lab), lab.dir / "changes"
    made = case.decoder(lab, start=False, more={
        "on_change": ["sh", "-c", f"echo \"[$YOKE_FORMER_STATE] [$YOKE_STATE]\" >>{lines}"]}).commission()
    made.start(wait=False, env={"NOTIFY_SOCKET": str(manager.path)}, through=[
        "strace", "-f", "-o", "/dev/null", "-e", "trace=fsync", "-e", "inject=fsync:delay_enter=2000000:when=1"])
    manager.wait("STATUS=idle, not paired")
    case.equal(made.status()["self"]["state"], "idle", "what the status socket says meanwhile")
    made.process.wait_log(" started")
    wait_for("the room is told", lambda: lines.exists() and lines.read_text())
    case.equal(lines.read_text().splitlines()[0], "[] [idle]", "the first that the room is told")
    case.true("cannot announce itself" not in made.process.log(), "no alarm for a save under way")
    os.kill(made.status()["pid"], signal.SIGTERM)
    made.process.wait()


def test_the_watchdog_is_fed_by_a_loop_that_runs_and_by_no_other(lab):
    manager = Manager(lab)
    made = manager.start(case.decoder(lab, start=False))

    def fed():
        return manager.lines().count("WATCHDOG=1")
    wait_for("fed three times", lambda: fed() >= 3)
    made.process.signal(signal.SIGSTOP)
    wait_for("the process stands still",
             lambda: open(f"/proc/{made.process.pid}/stat", encoding="ascii").read().split()[2] == "T")
    before = fed()
    try:
        wait_for("fed while it stands still", lambda: fed() > before, timeout=1.5)
        raise case.Failure("a process that stands still feeds the watchdog")
    except LabError:
        pass
    made.process.signal(signal.SIGCONT)
    wait_for("fed again", lambda: fed() > before)


def test_a_watchdog_of_another_process_is_not_fed(lab):
    manager = Manager(lab)
    made = case.decoder(lab, start=False)
    made.start(env={"NOTIFY_SOCKET": str(manager.path), "WATCHDOG_USEC": "300000",
                    "WATCHDOG_PID": "1"})
    manager.wait("STATUS=")
    manager.wait("READY=1")
    made.stop()
    manager.wait("STOPPING=1")
    case.true("WATCHDOG=1" not in manager.told, manager.told)
