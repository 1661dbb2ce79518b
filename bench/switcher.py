"""One agent for an imitated matrix: a preset for 40 outputs, idle polling, and the cost of many inputs."""

import argparse
import subprocess
import time

import machine
from control import Control
from figures import Samples, cpu_s, say
from lab import Lab, Process, wait_for
from matrix import Matrix
from node_folder import Folder

OUTPUTS = 40
COMMAND_S = 0.17
IDLE_S = 60.0
LARGE = 160
SETTLE_S = 10.0


def presets(rounds: int, folder: Folder, matrix: Matrix, control: Control) -> None:
    """The peer is one run of the program with all switches, on a second matrix."""
    samples, other = Samples(), Matrix(folder.host, OUTPUTS, command_s=COMMAND_S)
    for number in range(rounds):
        source = 2 - number % 2
        control.call("PUT", "/salvos/Next", {"lines": [{"screen": "*", "source": f"sat-{source}"}]})
        start = time.monotonic()
        control.call("POST", "/salvos/Next/run", {})
        wait_for("all are switched", lambda source=source: set(matrix.routes.values()) == {source})
        folder.wait_active(*(f"tv-{output}" for output in matrix.routes))
        switched = time.monotonic()
        subprocess.run(
            folder.host.inside([*other.command, *(f"{output}={source}" for output in other.routes)]),
            stdout=subprocess.DEVNULL,
            check=True,
        )
        samples.add({"preset": switched - start, "one_run": time.monotonic() - switched})
    say(
        "switcher-preset",
        s=samples.median("preset"),
        one_run_s=samples.median("one_run"),
        of_one_run=samples.ratio("preset", "one_run"),
        wanted=1.5,
    )


def idle_percent(process: Process) -> float:
    before: float = cpu_s([process.pid])
    time.sleep(IDLE_S)
    after: float = cpu_s([process.pid])
    return 100 * (after - before) / IDLE_S


def idle(process: Process) -> None:
    """A control group also counts the processes that have ended."""
    group = machine._make_group("switcher")  # noqa: SLF001
    (group / "cgroup.procs").write_text(str(process.pid))
    agent_percent = idle_percent(process)
    used_us = int((group / "cpu.stat").read_text().split()[1])
    process.end()
    group.rmdir()
    say("switcher-idle", cpu_percent=100 * used_us / 1e6 / IDLE_S, agent_percent=agent_percent)


def add_nodes(folder: Folder, matrix: Matrix, inputs: int) -> None:
    for number in range(1, inputs + 1):
        matrix.add_source(folder, number)
    for output in matrix.routes:
        matrix.add_screen(folder, output, "sat-1")


def large_percent(inputs: int) -> float:
    """The idle agent's own CPU time, without the program's."""
    with Lab() as lab:
        folder = Folder(lab.host("bar"))
        add_nodes(folder, Matrix(folder.host, LARGE), inputs)
        process = folder.start()
        folder.wait_active(*(file.stem for file in folder.path.iterdir()))
        time.sleep(SETTLE_S)
        return idle_percent(process)


def switcher(args: argparse.Namespace) -> None:
    with Lab() as lab:
        folder, control = Folder(lab.host("bar")), Control(lab.host("office"))
        matrix = Matrix(folder.host, OUTPUTS, command_s=COMMAND_S)
        add_nodes(folder, matrix, 2)
        process = folder.start()
        control.start().wait_heard(*(f"tv-{output}" for output in matrix.routes), "sat-1", "sat-2")
        presets(args.rounds, folder, matrix, control)
        idle(process)
    few, many = large_percent(16), large_percent(LARGE)
    say("switcher-inputs", percent_with_16=few, percent_with_160=many, ratio=many / few, wanted=3)
