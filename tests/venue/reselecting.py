"""Selecting a screen's current source again, on devices that somebody has switched by hand."""

import peer
from agent import KEY
from appliance_rack import Rack
from case import equal, exits, true
from control import Control
from lab import Lab, wait_for
from matrix import Matrix
from node_folder import Folder
from switchers import add_scripted, make_bar, wait_polls


def pair(folder: Folder, screen: str, source: str) -> None:
    exits(folder.yoke("pair", screen, source, "--wait", "active", "--timeout", "60"), 0, "yoke pair")


def make_unreadable(lab: Lab) -> tuple[Folder, Matrix]:
    folder, matrix = make_bar(lab, 1)
    matrix.add_screen(
        folder, 1, "sat-2", command=["sh", "-c", '"$@" >/dev/null && echo 1=unknown', "sh", *matrix.command]
    )
    return folder, matrix


def test_each_kind_of_request_repeats_the_switch_and_no_power_or_channel_command(lab: Lab) -> None:
    folder, matrix = make_unreadable(lab)
    log = lab.dir / "commands"
    log.touch()
    record = ["sh", "-c", f'echo "$1" >>{log}', "sh"]
    folder.change("tv-1", display={"type": "command", "on": [*record, "on"], "off": [*record, "off"]})
    folder.change("sat-2", tuner={"type": "command", "tune": [*record, "{channel}"]})
    folder.start()
    control = Control(folder.host).start()
    control.wait_heard("tv-1", "sat-2")
    folder.wait_active("tv-1")
    exits(folder.yoke("set", "tv-1", "power=off", "--timeout", "60"), 0, "the power")
    exits(folder.yoke("set", "sat-2", "tv_channel=206", "--timeout", "60"), 0, "the channel")
    wait_for("the first commands", lambda: sorted(log.read_text().split()) == ["206", "off"], explain=log.read_text)

    lines = {"lines": [{"screen": "tv-1", "source": "sat-2"}]}
    control.call("PUT", "/salvos/Match", lines)
    pair(folder, "tv-1", "sat-2")
    equal(len(matrix.switches), 2, "switches when yoke pair has ended")
    for path, body in (("/switch", lines), ("/salvos/Match/run", {})):
        matrix.routes[1] = 3
        control.call("POST", path, body)
        wait_for(path, lambda: matrix.routes[1] == 2)
    for _ in range(2):
        matrix.routes[1] = 3
        exits(folder.yoke("unpair", "tv-1"), 0, "No source")
        wait_for("the output is cleared", lambda: matrix.routes[1] == 0)
    wait_polls(matrix, 2)
    equal(matrix.switches, [(1, 2)] * 4 + [(1, 0)] * 2, "switches")
    equal(sorted(log.read_text().split()), ["206", "off"], "power and channel commands")


def test_twenty_presses_during_a_run_add_one_switch_and_a_repeated_delivery_none(lab: Lab) -> None:
    folder, log, hold = Folder(lab.host("bar")), lab.dir / "runs", lab.dir / "hold"
    add_scripted(folder, "tv", f"echo ${{1:-poll}} >>{log}; while [ -e {hold} ]; do sleep 0.1; done; echo out=unknown")
    folder.start()
    folder.wait_active("tv")
    with folder.host.entered():
        panel = peer.Peer("panel", KEY, folder.host.address, role="producer").start()
    lab.on_close(panel.close)

    def press(version: int) -> None:
        panel.send("int", {"consumer": "tv", "op": "pair", "producer": "tv-in", "version": [version, "panel"]})
        folder.wait("it is saved", lambda nodes: nodes["tv"]["pairing"]["version"][0] == version)

    hold.touch()
    for version in range(2, 22):
        press(version)
    hold.unlink()
    folder.wait_active("tv")
    true(log.read_text().count("out=in") in (2, 3), f"few switches: {log.read_text()}")
    log.write_text("")
    press(21)
    equal(wait_for("the next run", log.read_text), "poll\n", "the run after a repeated delivery")


def test_a_press_wakes_a_matrix_in_standby(lab: Lab) -> None:
    """The program follows the manual's advice."""
    folder, routes = Folder(lab.host("bar")), lab.dir / "routes"
    add_scripted(folder, "tv", f"[ $# = 0 ] || echo $1 >{routes}; cat {routes} || echo out=unknown")
    folder.start()
    folder.wait_active("tv")
    routes.unlink()
    folder.wait("standby", lambda nodes: nodes["tv"]["faults"] == ["channel-unconfirmed"])
    equal(routes.exists(), False, "awake without a request")
    pair(folder, "tv", "tv-in")
    equal(routes.read_text(), "out=in\n", "the routes")


def test_only_a_receiver_that_cannot_be_read_is_switched_again(lab: Lab) -> None:
    folder, rack = Folder(lab.host("bar")), Rack(lab.host("rack"))
    readable, blind = rack.decoder(channel=1), rack.decoder(channel=1, flexible=True)
    folder.add_device("sky", rack.encoder(channel=2))
    folder.add_device("tv-1", readable, "sky")
    folder.add_device("tv-2", blind, "sky")
    folder.start()
    folder.wait_active("tv-1", "tv-2")
    blind.channel = 3
    pair(folder, "tv-*", "sky")
    equal((blind.channel, [one.body for one in readable.requests].count(b"2")), (2, 1), "channel, and commands")
    for _ in range(2):
        blind.channel = 3
        exits(folder.yoke("unpair", "tv-2", "--wait", "idle", "--timeout", "60"), 0, "No source")
        wait_for("it is parked", lambda: blind.channel != 3)
    folder.wait("idle", lambda nodes: nodes["tv-2"]["state"] == "idle")
