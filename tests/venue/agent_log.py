"""The agent's log tells each fault once, with its end, and leaves the retries to the level debug."""

import os

import appliance
import case
from appliance_rack import Rack
from case import equal, exits
from clock import Clock
from lab import PATIENCE, wait_for
from matrix import Matrix
from node_folder import Folder
from service_manager import Manager
from switchers import add_scripted

PLAYER = 'echo "opening the display"; status=$(cat "$0"); [ "$status" ] && exit "$status"; exec sleep infinity'


def lines(process, *words, levels=("error", "warning", "info")):
    found = (line for line in process.log().splitlines() if all(word in line for word in words))
    return [line for line in found if line.split()[1] in levels]


def warnings(process, *words):
    return lines(process, *words, levels=("error", "warning"))


def wait_lines(process, *words, count=1, **options):
    wait_for(
        f"{count} lines with {words}",
        lambda: len(lines(process, *words, **options)) >= count,
        90 * PATIENCE,
        explain=process.log,
    )


def wait_retries(process, count, *words):
    before = len(lines(process, "driver-retry", *words, levels=["debug"]))
    wait_lines(process, "driver-retry", *words, count=before + count, levels=["debug"])


def test_a_switch_a_silent_source_and_a_failing_player(lab):
    status = lab.agent_dir / "status"
    status.write_text("")
    case.encoder(lab, "cam", driver={"type": "igmp"}, media=case.OTHER_MEDIA)
    case.encoder(lab, "sat", driver={"type": "igmp"})
    screen = case.decoder(lab, "tv", driver={"type": "igmp", "command": ["sh", "-c", PLAYER, str(status)]})
    log = screen.process
    screen.wait_hears("cam")
    case.pair(screen, "tv", "sat")
    equal(warnings(log), [], "the warnings of a start and a switch")

    exits(screen.yoke("pair", "tv", "cam"), 0, "the switch to a silent source")
    wait_lines(log, "[no-stream]", levels=["warning"])
    case.pair(screen, "tv", "sat")
    wait_lines(log, "shows sat")
    equal(len(warnings(log)), 1, f"the warnings: {log.log()}")

    status.write_text("3")
    exits(screen.yoke("unpair", "tv", "--wait", "idle"), 0, "unpair")
    exits(screen.yoke("pair", "tv", "sat"), 0, "the switch with a failing player")
    wait_lines(log, "[process-failed]", levels=["warning"])
    wait_retries(log, 2)
    before = lines(log)
    wait_retries(log, 1)
    equal(lines(log), before, "the log after another retry")
    equal(len(warnings(log, "driver-error")), 1, f"errors: {log.log()}")
    wait_for(
        "the fault in the result of another pairing with the same source",
        lambda: (
            screen.yoke("pair", "tv", "sat", "--json").json()[0].get("screen_verdict", {}).get("code")
            == "process-failed"
        ),
    )
    status.write_text("4")
    wait_lines(log, "status 4", levels=["warning"])
    status.write_text("")
    wait_lines(log, "shows sat again")
    equal(len(warnings(log, "[process-failed]")), 1, f"the fault: {log.log()}")
    if "YOKE_TEST_FIGURES" in os.environ:
        print("\n".join(lines(log)))


def test_a_lasting_fault_is_repeated_hourly_and_once_for_a_switcher(lab):
    folder, clock, manager = Folder(lab.host("bar")), Clock(lab, "bar"), Manager(lab)
    matrix, transmitter = Matrix(folder.host, 12), Rack(lab.host("rack")).encoder(channel=1)
    matrix.add_source(folder, 1)
    for output in matrix.routes:
        matrix.add_screen(folder, output, "sat-1")
    folder.add_device("sky", transmitter)
    for node in ("sky", "tv-1"):
        folder.change(node, log_level="debug")
    log = folder.start({**clock.env, "NOTIFY_SOCKET": str(manager.path)})
    folder.wait_active("sky", *(f"tv-{output}" for output in matrix.routes))

    matrix.is_on, transmitter.status = False, appliance.NO_SIGNAL
    wait_lines(log, "[device-offline]", count=12, levels=["warning"])
    wait_lines(log, "[no-signal]", levels=["warning"])
    manager.wait("STATUS=13 with a problem; nodes: ")
    before = lines(log)
    wait_retries(log, 2, "sky:")
    wait_retries(log, 1, "tv-1:")
    later = [line for line in lines(log)[len(before) :] if "raw answer" not in line]
    causes = [line.partition(": bar")[2] for line in lines(log, "driver command: bar")]  # a reset, or an empty reply
    equal([line for line in later if "driver command: bar" not in line], [], "the lines of retries")
    equal(sorted(causes), sorted(set(causes)), "the switcher's causes")

    clock.leap(3600)
    wait_lines(log, "unresolved (and for 11 more): Switcher offline", levels=["warning"])
    wait_lines(log, "sky: unresolved: No signal", levels=["warning"])
    matrix.is_on, transmitter.status = True, "Streaming Video"
    wait_lines(log, "shows sat-1 again", count=12)
    wait_lines(log, "sky: cleared: No signal")
    equal(len(lines(log, "unresolved")), 2, f"repetitions: {log.log()}")
    wait_for("a healthy status line", lambda: manager.status() == "nodes: 14 active", explain=manager.status)


class Changing:
    """A program that fails, each time as fails() or does() has last said."""

    def __init__(self, lab):
        self.script, self.clock = lab.dir / "script", Clock(lab, "changing")
        self.driver = {"type": "igmp", "command": ["sh", str(self.script)]}
        self.fails("HTTP error 401")

    def does(self, text):
        new = self.script.with_suffix(".new")
        new.write_text(text)
        new.replace(self.script)

    def fails(self, cause):
        """Prints a banner beyond the log's rate limit, the cause, and always the same last line."""
        self.does(f"""for part in g h i j k l m n o p q r; do echo "has part $part"; done
                      echo "$(date +%T.%N) [tcp @ 0x55$$c0] pid $$: {cause}"
                      echo "Input/output error"; exit 1""")

    def check(self, log, works):
        wait_lines(log, " output: ", "error 401")
        self.fails("HTTP error 404")
        wait_lines(log, " output: ", "error 404")
        ends = len(lines(log, "again: ", "Input/output error", levels=["debug"]))
        wait_lines(log, "again: ", "Input/output error", count=ends + 2, levels=["debug"])
        equal([len(lines(log, cause)) for cause in ("error 401", "error 404")], [1, 1], log.log())
        equal(len(warnings(log, "Input/output error")), 1, f"the warnings: {log.log()}")

        self.does("echo 'rtsp://admin:Hunter2@camera: unknown name'; exit 1")
        wait_lines(log, "unknown name", levels=["warning"])
        self.clock.leap(3600)
        wait_lines(log, "unresolved", 'its command printed ">> rtsp://camera: unknown name"', levels=["warning"])
        wait_lines(log, " output: ", "unknown name", count=2)
        equal(warnings(log, "Hunter2"), [], "warnings with a password")

        self.does(f"echo 'continuing without sound'; {works}")
        wait_lines(log, " output: >> continuing without sound")


def test_each_new_cause_of_an_encoder_is_logged_once(lab):
    program = Changing(lab)
    source = case.encoder(lab, driver=program.driver, more={"log_level": "debug"}, start=False)
    source.start(env=program.clock.env)
    program.check(source.process, "exec sleep infinity")


def test_each_new_cause_of_a_player_is_logged_once(lab):
    program = Changing(lab)
    source = case.encoder(lab, driver={"type": "igmp"}, start=False)
    screen = case.decoder(lab, driver=program.driver, more={"log_level": "debug"}, start=False)
    for node in (source, screen):
        node.start(env=program.clock.env)
    screen.wait_hears("enc")
    exits(screen.yoke("pair", "dec", "enc"), 0, "pair")
    program.check(screen.process, "exec sleep infinity")


def test_each_new_cause_of_a_switcher_is_logged_once(lab):
    program, folder = Changing(lab), Folder(lab.host("bar"))
    add_scripted(folder, "matrix", f". {program.script}")
    folder.change("matrix", log_level="debug")
    program.check(folder.start(program.clock.env), "echo out=in")
