"""The driver `command`, with the example programs and an imitated matrix.

tests/unit/drivers/command has the decisions that take 30 s.
"""

import ctypes
import json

import panel
import peer
import skips
from agent import KEY
from case import Skip, equal, exits, refused, true
from control import Control
from installer import Installer
from lab import Lab, wait_for
from matrix import EXAMPLES, Matrix
from node_folder import Folder
from webhook import DIRECT, Webhook

LANDLOCK_CREATE_RULESET = 444


def make_bar(lab: Lab, outputs: int, shows: str | None = None) -> tuple[Folder, Matrix]:
    folder = Folder(lab.host("bar"))
    matrix = Matrix(folder.host, outputs)
    for number in (1, 2, 3):
        matrix.add_source(folder, number)
    for output in matrix.routes:
        matrix.add_screen(folder, output, shows)
    return folder, matrix


def add_scripted(folder: Folder, name: str, script: str, **driver: object) -> None:
    """A switcher of its own, with the screen NAME on the output "out", and the source NAME-in on the input "in"."""
    folder.add_source(f"{name}-in", driver={"type": "command"}, media={"system": name, "input": "in"})
    folder.add_screen(
        name,
        f"{name}-in",
        driver={"type": "command", "system": name, "output": "out", "command": ["sh", "-c", script, "sh"], **driver},
    )


def wait_fault(folder: Folder, screen: str, text: str, *faults: str) -> None:
    folder.wait(
        f"{screen}: {text}",
        lambda nodes: text in (nodes[screen]["err"] or "") and set(faults) <= set(nodes[screen]["faults"]),
    )


def wait_polls(matrix: Matrix, count: int = 1) -> None:
    before = len(matrix.runs)
    wait_for("a poll", lambda: len(matrix.runs) >= before + count)


def test_forty_outputs_take_few_runs_and_a_restart_sends_only_what_is_missing(lab: Lab) -> None:
    folder, matrix = make_bar(lab, 40)
    process = folder.start()
    screens = [f"tv-{output}" for output in matrix.routes]
    control = Control(folder.host).start()
    control.wait_heard(*screens, "sat-2")
    wait_polls(matrix)
    equal(matrix.switches, [], "switches before anybody asks for one")
    matrix.command_s = 0.05
    control.call("PUT", "/salvos/Match", {"lines": [{"screen": "*", "source": "sat-2"}]})
    control.call("POST", "/salvos/Match/run", {"timeout_ms": 60000})
    folder.wait_active(*screens)
    equal(
        (sorted(matrix.switches), matrix.overlaps),
        ([(output, 2) for output in matrix.routes], 0),
        "switches, and overlapping runs",
    )
    true(max(matrix.runs) <= 16 and sum(map(bool, matrix.runs)) < 20, f"switches of each run: {matrix.runs}")

    equal(process.end(), 0, "the agent's exit status")
    matrix.routes[7] = 3
    folder.start()
    folder.wait_active(*screens)
    equal(matrix.switches[40:], [(7, 2)], "switches after the restart")

    matrix.routes[9] = 1  # at the front panel
    wait_for("the switch is undone", lambda: matrix.routes[9] == 2)
    why = exits(folder.yoke("why", "tv-1"), 0, "yoke why").out
    true("the switcher bar reports 1=2" in why and "reports only its route; look at the TV" in why, why)
    identified = folder.yoke("identify", "tv-1", "--json")
    equal((identified.exit, json.loads(identified.out)["reason"]), (69, "no-osd"), "yoke identify")


def test_a_dead_switcher_is_one_problem_and_one_alert_and_catches_up(lab: Lab) -> None:
    folder, matrix = make_bar(lab, 12, "sat-1")
    matrix.add_screen(folder, 12)  # never paired
    folder.start()
    webhook = Webhook(folder.host)
    control = Control(folder.host, alerts={"webhook": webhook.url, "after_s": 5}).start(DIRECT)
    screens = [f"tv-{output}" for output in matrix.routes]
    control.wait_heard(*screens, "sat-2")
    folder.wait_active(*screens[:-1])

    matrix.is_on = False
    alert = webhook.next()
    true(
        "switcher bar is offline, with tv-1, tv-2" in alert["text"] and "check the switcher's power" in alert["text"],
        alert,
    )
    equal(len(alert["alert"]["nodes"]), 12, "screens of the alert")
    devices = control.devices()
    equal(len({devices[screen]["problem_group"] for screen in screens}), 1, "problems in the API")
    equal(
        {
            (devices[one]["verdict"]["code"], devices[one]["verdict"]["cause"], devices[one]["system"])
            for one in screens
        },
        {("device-offline", "switcher-failed", "bar")},
        "verdicts",
    )
    listed = folder.yoke("list").out
    true("1 problem" in listed and "the switcher bar: Offline; affects 12 screens" in listed, listed)
    why = exits(folder.yoke("why", "tv-12"), 1, "yoke why").out
    true("the program of the switcher bar" in why and "run its program by hand" in why, why)

    (result,) = control.call("POST", "/switch", {"lines": [{"screen": "tv-1", "source": "sat-2"}]})["results"]
    equal((result["outcome"], result["verdict"]["cause"]), ("waiting", "switcher-failed"), "a switch meanwhile")
    matrix.is_on = True
    equal(webhook.next()["event"], "resolved", "the next message")
    folder.wait_active(*screens[:-1])
    equal(matrix.switches, [(1, 2)], "switches")


def test_a_source_is_refused_on_screens_that_cannot_show_it_also_after_a_restart(lab: Lab) -> None:
    folder, matrix = make_bar(lab, 2, "sat-1")
    matrix.add_screen(folder, 2, "sat-1", streams=True)
    add_scripted(folder, "hall", "echo out=in")
    folder.add_screen("plain")
    for name, media in (
        ("stream", {"port": 5004}),
        ("sealed", {"port": 5005, "seal": "x"}),
        ("transmitter", {"channel": 7}),
    ):
        folder.add_source(name, media={"group": f"239.92.0.{len(name)}", **media})
    process = folder.start()
    folder.wait_active("tv-1", "tv-2", "hall")
    control = Control(folder.host).start()
    control.wait_heard(*folder.nodes())
    misfits = [
        ("plain", "sat-1"),
        ("hall", "sat-1"),
        ("tv-1", "hall-in"),
        ("tv-1", "stream"),
        ("tv-2", "sealed"),
        ("tv-2", "transmitter"),
    ]
    for screen, source in misfits:
        result = folder.yoke("pair", screen, source)
        reason = (
            "different switchers" if "hall" in screen + source else "--plain" if source == "sealed" else "of a switcher"
        )
        true(result.exit != 0 and reason in result.err and "its pairing is unchanged" in result.err, result)
    equal((process.end(), control.process.end()), (0, 0), "exit statuses")
    control.start().devices()
    for screen, source in [*misfits, ("tv-1", "sat-2"), ("tv-2", "stream")]:
        result = control.call(
            "POST", "/switch", {"screens": [screen], "source": source, "dry": True, "partial": True}, status=None
        )["results"][0]
        equal(result["reason"] == "cannot-decode", (screen, source) in misfits, f"{source} is refused on {screen}")
    equal(matrix.switches, [], "switches")


def test_no_source_clears_or_parks_an_output_or_names_the_cause(lab: Lab) -> None:
    folder, matrix = make_bar(lab, 3, "sat-1")
    matrix.add_screen(folder, 2, "sat-1", park_input="8")
    folder.start()
    folder.wait_active("tv-1", "tv-2", "tv-3")
    exits(folder.yoke("unpair", "tv-1", "tv-2", "--wait", "idle", "--timeout", "30"), 0, "No source")
    equal(matrix.routes, {1: 0, 2: 8, 3: 1}, "routes")

    matrix.refused = {0}
    exits(folder.yoke("unpair", "tv-3"), 0, "No source")
    wait_fault(folder, "tv-3", "does not clear output 3, which shows input 1", "wrong-channel")
    true("--park-input" in exits(folder.yoke("why", "tv-3"), 1, "yoke why").out, "the remedy")
    exits(
        folder.yoke("pair", "tv-3", "sat-2", "--wait", "active", "--timeout", "30"),
        0,
        "a switch after the failed release",
    )

    exits(folder.yoke("pair", "tv-2", "sat-3", "--wait", "active", "--timeout", "30"), 0, "a switch")
    exits(folder.yoke("pair", "tv-2", "mistyped", "--blind"), 0, "a switch to a source that does not exist")
    wait_for("the old picture is gone", lambda: matrix.routes[2] == 8)


def test_one_refused_switch_does_not_fail_the_others_of_its_run(lab: Lab) -> None:
    folder, matrix = make_bar(lab, 4, "sat-2")
    matrix.add_screen(folder, 1, "sat-3")
    matrix.refused = {3}
    folder.start()
    wait_fault(
        folder,
        "tv-1",
        "refuses 1=3: its program failed with exit status 1; see the log of yoke-appliances",
        "wrong-channel",
    )
    true("printed \">> the matrix replied 'ERROR'\"" in folder.yoke("why", "tv-1").out, "the last line")
    folder.wait_active("tv-2", "tv-3", "tv-4")
    matrix.refused = set()
    folder.wait_active("tv-1")


def test_a_bad_program_is_named_and_delays_no_other_switcher(lab: Lab) -> None:
    folder, _ = make_bar(lab, 1)
    failures = {
        "hanging": ("sleep 600", "timed out after 10 s"),
        "endless": ("yes out=in", "printed more than 10000 lines"),
        "mute": ("echo out = in", "printed no line OUTPUT=INPUT;"),
        "omitting": ("echo other=in", "does not list the output out"),
        "unplugged": ("echo out=offline", "reports that out is offline"),
        "killed": ("kill -9 $$", "was killed by signal 9"),
        "failing": ("echo no login >&2; echo out=in; exit 3", "failed with exit status 3;"),
    }
    for name, (script, _) in failures.items():
        add_scripted(folder, name, script)
    add_scripted(folder, "missing", "", command=["/nowhere/matrix"])
    add_scripted(folder, "noisy", r"echo 'debug: out=other' >&2; printf 'out=in \r\n'; echo 'out=other is free'")
    add_scripted(folder, "blind", "echo out=unknown")
    process = folder.start()
    folder.wait_active("sat-2", "noisy", "blind")
    exits(folder.yoke("pair", "tv-1", "sat-2", "--wait", "active", "--timeout", "30"), 0, "a switch")
    true("[channel-unconfirmed]" in folder.yoke("why", "blind").out, "the warning")
    for name, (_, text) in {**failures, "missing": ("", "cannot be started: No such file")}.items():
        wait_fault(folder, name, text, "device-offline")
    for name, line in (("mute", "out = in"), ("failing", "no login")):
        true(f'printed ">> {line}"' in folder.yoke("why", name).out, f"the last line of {name}")
    true("compare the output's name" in folder.yoke("why", "omitting").out, "the remedy")
    equal((process.end(), lab.strays()), (0, []), "the agent's exit status, and the processes that it has left")


def test_an_announced_input_is_part_of_one_argument_or_refused(lab: Lab) -> None:
    folder, log = Folder(lab.host("bar")), lab.dir / "arguments"
    add_scripted(folder, "tv", f'for word; do echo "$word" >>{log}; done; echo out=unknown', streams=True)
    folder.start()
    folder.wait_active("tv")
    host = lab.host("other")
    bad = ["", "a b", "a\nb=c", "-rf", "$(id)", "a;b", "x=y", "../x", "none", "offline", "\u00e9", "x" * 65, 7, ["in"]]
    streams = [
        {"group": "239.1.2.3 x", "port": 5004},
        {"group": "239.1.2.3", "port": "5004 x"},
        {"group": "239.1.2.3", "port": 5004, "program": 2},
    ]
    good = [
        {"system": "tv", "input": "A.1_b:2-c"},
        {"group": "239.1.2.3", "port": 5004, "note": "$(id)"},
        {"group": "239.1.2.4", "port": 5004, "rtp": True},
    ]
    for number, media in enumerate(
        [*({"system": "tv", "input": one} for one in bad), {"system": "bar", "input": "in"}, *streams, *good]
    ):
        with host.entered():
            source = peer.Peer(f"evil-{number}", KEY, host.address, role="producer", media=media).start()
        source.send(
            "int",
            {"consumer": "tv", "op": "pair", "producer": f"evil-{number}", "version": [number + 2, f"evil-{number}"]},
        )
        folder.wait(
            str(media),
            lambda nodes, media=media, number=number: (
                nodes["tv"]["pairing"]["producer"] == f"evil-{number}"
                and (nodes["tv"]["state"] == "active" if media in good else "bad-media" in nodes["tv"]["faults"])
            ),
        )
        source.close()
    equal(
        [word for word in log.read_text().split("\n") if word != "out=none"],
        ["out=in", "out=A.1_b:2-c", "out=udp://239.1.2.3:5004", "out=rtp://239.1.2.4:5004", ""],
        "the program's arguments",
    )


def test_two_screens_on_one_output_and_two_programs_are_refused(lab: Lab) -> None:
    folder, matrix = make_bar(lab, 3)
    folder.add_screen("twin", driver={"type": "command", "system": "bar", "output": "1", "command": matrix.command})
    matrix.add_screen(folder, 2, command=["true"])
    result = folder.run("--check")
    refused(
        result,
        78,
        "twin.json",
        "1 of the switcher bar is already used by tv-1.json",
        "tv-2.json",
        "another program for the switcher bar",
    )
    true("tv-3: ok" in result.out, result)


def test_the_videohub_example_switches_a_second_site(lab: Lab) -> None:
    site = panel.Site(lab, desks=1)
    folder = Folder(site.desks[0])
    folder.add_source("stage", driver={"type": "command"}, media={"system": "hub", "input": "3"})
    folder.add_screen(
        "hall",
        "stage",
        driver={
            "type": "command",
            "system": "hub",
            "output": "2",
            "park_input": "1",
            "command": [str(EXAMPLES / "videohub"), site.control.host.address],
        },
    )
    folder.start()
    folder.wait_active("hall")
    equal(site.control.devices()["tv-2"]["shows"], "pc", "the second site's screen")
    exits(folder.yoke("unpair", "hall", "--wait", "idle", "--timeout", "30"), 0, "No source")
    equal(site.control.devices()["tv-2"]["shows"], None, "the second site's screen")


# ---- yoke add, change and remove


def add_bar(lab: Lab) -> tuple[Installer, Matrix]:
    host = Installer(lab)
    matrix = Matrix(host.host, 3)
    program = " ".join(["/usr/bin/python3", "/run/line", *matrix.command[1:]])
    (host.host.root / "run/line").write_bytes((EXAMPLES / "line").read_bytes())
    true(
        "online and idle"
        in host.succeed("add", "screen", "tv-1", "--system", "bar", "--output", "1", "--command", program).out,
        "the result",
    )
    host.succeed("add", "screen", "tv-2", "--system", "bar", "--output", "2", "--park-input", "8", "--streams")
    true(
        "next: yoke pair tv-" in host.succeed("add", "source", "sat", "--system", "bar", "--input", "2").out,
        "the next step",
    )
    return host, matrix


def test_nodes_are_added_changed_and_removed_without_a_switch(lab: Lab) -> None:
    host, matrix = add_bar(lab)
    driver = host.config("tv-1")["driver"]
    equal(
        host.config("tv-2")["driver"],
        {**driver, "output": "2", "park_input": "8", "streams": True},
        "the second screen",
    )
    equal(
        (host.config("sat")["media"], host.systemd.unit().starts, matrix.switches),
        ({"system": "bar", "input": "2"}, 1, []),
        "media, starts, switches",
    )
    host.succeed("pair", "tv-1", "sat", "--wait", "active", "--timeout", "30")

    typo = exits(
        host.yoke("add", "screen", "tv-3", "--system", "bar", "--output", "33"), 75, "an output that does not exist"
    ).out
    true("not working yet" in typo and "does not list the output 33" in typo, typo)
    true("online and idle" in host.succeed("change", "tv-3", "--output", "3").out, "the corrected output")
    other = Matrix(host.host, 3)
    other.routes[1] = 2
    host.succeed(
        "change",
        "tv-2",
        "--command",
        " ".join([*driver["command"][:-1], other.command[-1]]),
        "--reset",
        "park-input,streams",
    )
    equal(
        [host.config(f"tv-{n}")["driver"] for n in (1, 2, 3)],
        [{**driver, "output": str(n), "command": [*driver["command"][:-1], other.command[-1]]} for n in (1, 2, 3)],
        "all screens have the new program",
    )
    host.wait_showing({"tv-1": "sat"})
    host.succeed("change", "sat", "--input", "3", "--tuner", "command:/bin/true")
    wait_for("the new input", lambda: other.routes[1] == 3)
    for node in ("tv-2", "tv-1", "tv-3", "sat"):
        host.succeed("remove", node)
    equal(
        (matrix.switches, other.switches, list(host.box.etc.glob("appliances"))),
        ([(1, 2)], [(1, 3)], []),
        "switches, and what is left",
    )


def test_a_new_park_input_is_not_reported_as_trouble(lab: Lab) -> None:
    host, matrix = add_bar(lab)
    matrix.ignored = {0}
    host.succeed("unpair", "tv-1")
    matrix.command_s = 1.5
    said = host.succeed("change", "tv-1", "--park-input", "8").out
    true("is online" in said.splitlines()[-1], said)
    wait_for("it is parked", lambda: matrix.routes[1] == 8)


def test_bad_options_change_nothing(lab: Lab) -> None:
    host, _ = add_bar(lab)
    before = host.snapshot()
    screen, source = ("add", "screen", "new", "--system", "bar"), ("add", "source", "new", "--system", "bar")
    for words, status, text in [
        ((*screen, "--output", "1"), 73, "--output: 1 already belongs to tv-1"),
        ((*screen, "--output", "3", "--command", "/bin/true"), 73, "already has another program"),
        ((*screen, "--output", "a b"), 64, '--output: "a b" is invalid'),
        ((*screen, "--output", "3", "--park-input", "none"), 64, "reserved"),
        ((*screen, "--output", "3", "--power", "cec"), 64, "output of a switcher"),
        ((*screen, "--output", "3", "--video-wall"), 64, "no such option"),
        (screen, 64, "--output"),
        (("add", "screen", "new", "--system", "hall", "--output", "1"), 64, "no screen of the switcher hall"),
        (("add", "screen", "new", "--system", "hall", "--output", "1", "--command", "/usr/bin"), 64, "chmod +x"),
        (("add", "screen", "new", "--output", "1"), 64, "specify --system"),
        (("add", "screen", "new", "--system", "../x", "--output", "1"), 64, '--system: "../x" is invalid'),
        (("add", "screen", "new", "--system", "hall", "--output", "1", "--command", "matrix"), 64, "full path"),
        (("add", "screen", "new", "--output", "1", "--command", "/bin/true"), 64, "--system"),
        ((*source, "--input", "2"), 73, "--input: 2 already belongs to sat"),
        ((*source, "--input", "-1"), 64, "without a leading"),
        ((*source, "--input", "3", "--from", "test"), 64, "no such option"),
        (("change", "tv-2", "--output", "1"), 73, "already belongs to tv-1"),
        (("change", "tv-2", "--reset", "output"), 64, "has no default"),
        (("change", "sat", "--reset", "input"), 64, "has no default"),
        (("change", "sat", "--command", "/bin/true"), 64, "does not apply"),
    ]:
        refused(host.yoke(*words), status, text)
    true(
        "systemctl reload-or-restart yoke-appliances" in host.succeed(*screen, "--output", "3", "--dry-run").out,
        "the dry run",
    )
    equal(host.snapshot(), before, "the files")
    true(
        "has no screen yet" in host.succeed("add", "source", "lost", "--system", "baz", "--input", "1").err,
        "a mistyped switcher",
    )
    refused(
        Installer(lab, "second").yoke(*screen, "--output", "3", "--command", "/bin/true"),
        73,
        "add its screens on that host",
    )


def test_the_program_reads_only_its_own_password(lab: Lab) -> None:
    if ctypes.CDLL(None).syscall(LANDLOCK_CREATE_RULESET, None, 0, 1) < 0:  # asks for its version
        raise Skip(skips.NEEDS["LANDLOCK"])
    host, report = Installer(lab), lab.dir / "readable"
    for name in ("switcher-bar.password", "switcher-hall.password"):
        host.box.write(name, b"secret", 0o600)
    script = host.host.root / "run/matrix"
    script.write_text(
        f"#!/bin/sh\nfor file in /etc/yoke/* /etc/yoke/*/* /var/lib/yoke/* {lab.dir}/other/*; do\n"
        f"    ! head -c 1 $file >/dev/null 2>&1 || echo $file\ndone >{report}.new\nmv {report}.new {report}\necho 1=1\n"
    )
    script.chmod(0o755)
    host.succeed("add", "screen", "tv-1", "--system", "bar", "--output", "1", "--command", "/run/matrix")
    equal(report.read_text(), "/etc/yoke/switcher-bar.password\n", "the files that it can read")

    (lab.dir / "other").mkdir()  # the state of a node that is not the folder's last
    host.box.write(
        "appliances/a.json",
        {
            "node": {"role": "consumer", "kind": "hdmi"},
            "driver": {"type": "null"},
            "state_file": str(lab.dir / "other/a.json"),
        },
    )
    host.succeed("agent", "--config", "/etc/yoke/appliances/", "--commission", "--blind")
    host.succeed("change", "tv-1", "--park-input", "8")
    equal(report.read_text(), "/etc/yoke/switcher-bar.password\n", "the files that it can read")
    true(json.loads((lab.dir / "other/a.json").read_text()), "the other state file exists")


def test_the_example_shows_a_reply_that_it_cannot_read(lab: Lab) -> None:
    host = lab.host("bar")
    matrix = Matrix(host, 0)
    matrix.routes["A"] = 1
    done = host.call(matrix.command)
    equal((done.returncode, done.stderr), (1, "no routes found in the reply 'OUTA IN1'\n"), "the result")
