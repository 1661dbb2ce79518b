"""yoke remove and yoke control --start end whole or undone."""

import os
import signal
from collections.abc import Callable

import agent
from adding_desks import Host
from case import equal, exits, need_plain_build, need_strace, refused, true
from fake_systemd import CONTROL_UNIT
from lab import Lab
from syscalls import first, traced_calls

AS_A_JOB = ("setsid", "env", "--default-signal", "sh", "-c", 'echo $$ >/run/job; exec "$@"', "sh")
OF_A_TERMINAL = (signal.SIGINT, signal.SIGHUP)
DESK_UNITS = {"yoke-agent@d-input.service", "yoke-agent@d.service", "yoke-screen@d.service"}


def run_with(host: Host, line: str, command: str, action: Callable[[], str | None]) -> agent.Result:
    """Calls `action` while systemd executes the command."""
    host.systemd.commands.clear()
    host.systemd.before_command = lambda executed: action() if executed == command else None
    result = host.yoke(*line.split(), through=AS_A_JOB)
    host.systemd.before_command = lambda _: None
    true(command in host.systemd.commands, f"no {command} in {host.systemd.commands}: {result}")
    return result


def interrupt(host: Host, line: str, command: str, number: int) -> agent.Result:
    """Signals the whole job, as a terminal does."""
    return run_with(host, line, command, lambda: os.killpg(int((host.host.root / "run/job").read_text()), number))


def running(host: Host) -> set[str]:
    return {name for name, unit in host.systemd.units.items() if unit.is_active()}


def is_enabled(host: Host, unit: str) -> bool:
    return bool((host.etc.parent / "systemd/system/multi-user.target.wants" / unit).exists())


def test_a_removal_that_has_deleted_nothing_is_undone(lab: Lab) -> None:
    host = Host(lab)
    exits(host.run("add screen bar --display :1"), 0, "add")
    before, units = host.files(), running(host)
    equal(units, {"yoke-agent@bar.service", "yoke-screen@bar.service"}, "the units")
    for unit in units:
        for number in (*OF_A_TERMINAL, signal.SIGTERM):
            refused(interrupt(host, "remove bar", f"disable --now {unit}", number), 75, "interrupted and rolled back")
            equal((host.files(), running(host)), (before, units), f"the host after {number!r} while {unit} stopped")
        refused(run_with(host, "remove bar", f"disable --now {unit}", lambda: "planted failure"), 78, "planted failure")
        equal((host.files(), running(host)), (before, units), f"the host after {unit} failed to stop")

    host.host.call(["systemctl", "disable", "--now", "yoke-agent@bar.service"], host.env)
    before = host.files()
    exits(interrupt(host, "remove bar", "disable --now yoke-screen@bar.service", signal.SIGINT), 75, "remove")
    equal((host.files(), running(host)), (before, {"yoke-screen@bar.service"}), "the host with a disabled agent")

    by_hand = host.host.spawn("by-hand", [agent.YOKE, "agent", "--config", "/etc/yoke/bar.json"], agent.SANITIZER_ENV)
    by_hand.wait_log("started")
    exits(host.run("remove bar"), 75, "remove beside an agent that was started manually")
    equal((host.files(), running(host)), (before, {"yoke-screen@bar.service"}), "the host after that")
    equal(by_hand.end(), 0, "the agent's exit status")


def test_a_removal_that_has_deleted_something_is_finished(lab: Lab) -> None:
    host = Host(lab)
    before = host.files()
    for number in OF_A_TERMINAL:
        exits(host.run("add desk d --computers a --display :1"), 0, "add")
        equal(running(host), DESK_UNITS, "the units")
        exits(interrupt(host, "remove d", "disable --now yoke-agent@d.service", number), 0, "remove")
        equal((host.files(), running(host)), (before, set()), f"the host after {number!r}")


def test_a_node_without_its_state_is_not_started_again(lab: Lab) -> None:
    host = Host(lab)
    before = host.files()
    exits(host.run("add screen bar"), 0, "add")
    host.host.run(["mount", "--bind", "/etc/yoke/bar.json", "/etc/yoke/bar.json"])
    refused(host.run("remove bar"), 73, "/etc/yoke/bar.json: cannot remove")
    equal(running(host), set(), "the units")
    host.host.run(["umount", "/etc/yoke/bar.json"])
    exits(host.run("remove bar"), 0, "the second run")
    equal(host.files(), before, "the files")


def test_a_removal_is_on_disk_when_it_is_reported(lab: Lab) -> None:
    need_strace()
    need_plain_build("strace")
    host, trace = Host(lab), lab.dir / "trace"
    exits(host.run("add screen bar"), 0, "add")
    exits(host.yoke("remove", "bar", through=["strace", "-fy", "-o", trace, "-e", "trace=fsync,/^unlink"]), 0, "remove")
    calls = traced_calls(trace)
    for folder in ("/var/lib/yoke>", "/etc/yoke>"):
        removed = first(calls, 0, f"unlink in {folder}", lambda _, args, at=folder: f'{at}, "bar.json"' in args)
        first(calls, removed, f"fsync of {folder}", lambda call, args, at=folder: call == "fsync" and at in args)


def test_a_server_that_has_started_is_enabled(lab: Lab) -> None:
    host, restart = Host(lab), f"restart --quiet {CONTROL_UNIT}"
    refused(run_with(host, "control --start", restart, lambda: "Job failed"), 78, "systemctl restart")
    true(not is_enabled(host, CONTROL_UNIT), "a server that failed to start is enabled")
    for number in OF_A_TERMINAL:
        result = exits(interrupt(host, "control --start", restart, number), 0, f"after {number!r}")
        true("#token=" in result.out and ("Ctrl+\\" in result.err) == (number == signal.SIGINT), result)
        true(is_enabled(host, CONTROL_UNIT), f"the server is not enabled after {number!r}")
        host.host.call(["systemctl", "disable", "--now", CONTROL_UNIT], host.env)
    for number in (signal.SIGQUIT, signal.SIGTERM):
        equal(interrupt(host, "control --start", restart, number).exit, -number, "the end of a command that hangs")
        host.host.call(["systemctl", "stop", CONTROL_UNIT], host.env)
