"""Adopting real boxes through the control server, and `yoke adopt`."""

import contextlib
import json
import os
import shutil
import socket
import sqlite3
import ssl
import threading
from collections.abc import Callable

import agent
import api
import case
from api import Client
from avahi import need_avahi, start_avahi, start_bus
from box_host import PORT, BoxHost
from case import equal, exits, refused, true
from control import Control
from lab import DEADLINE_S, Lab, command, wait_for

CODE = "7KQ2-M9XD-4TFB"
# What a box runs while it executes `adopt`, and at the start and the end of `confirm`.
STEPS = ("try-restart", "stop yoke-box-notice", "enable --now yoke-agent@")


def start_control(lab: Lab, env: dict[str, str] | None = None, **config: object) -> Control:
    control = Control(lab.host("office"), **config)
    start_bus(control.host)
    return control.start(env)


def waiting(control: Control) -> list[str]:
    return sorted(box["address"] for box in control.call("GET", "/state")["boxes"]["waiting"])


def boot_announced(control: Control, *boxes: BoxHost) -> None:
    for box in boxes:
        start_avahi(box.host)
    for box in boxes:
        box.boot()
    wait_for("the boxes are discovered", lambda: waiting(control) == sorted(box.host.address for box in boxes))


def adopt_at(control: Control, box: BoxHost, *words: str) -> agent.Result:
    return control.yoke("adopt", CODE, "--address", box.host.address, *(words or ("--name", "Lobby", "--room", "Hall")))


def stored(control: Control, table: str) -> dict[str, dict[str, object]]:
    with contextlib.closing(sqlite3.connect(control.database)) as database:
        return {
            key: json.loads(value)
            for key, value in database.execute("SELECT key, value FROM records WHERE kind = ?", (table,))
        }


def expect_screen(control: Control, box: BoxHost, name: str = "Lobby", room: str = "Hall") -> None:
    screen = control.devices()[box.id]
    equal((screen["name"], screen["room"], screen["look"]), (name, room, "ok"), "the screen")
    equal(
        stored(control, "boxes"), {box.id: {"name": name, "address": box.host.address, "adopted": True}}, "the records"
    )
    true(not box.shows_notice(), "the TV still shows the code")


def interrupt_at(box: BoxHost, step: str, interrupt: Callable[[], str | None]) -> None:
    def before_command(line: str) -> str | None:
        if not line.startswith(step):
            return None
        box.systemd.before_command = lambda _: None
        return interrupt()

    box.systemd.before_command = before_command


def test_a_discovered_box_is_adopted_by_its_code_and_no_secret_is_shown(lab: Lab) -> None:
    need_avahi()
    control = start_control(lab)
    box, other = BoxHost(lab), BoxHost(lab, "other")
    wait_for("the missing daemon is reported", lambda: control.call("GET", "/state")["boxes"]["problem"])
    refused(control.yoke("adopt", CODE, "--name", "Lobby"), 1, "avahi-daemon is not running")
    equal(
        (control.call("GET", "/state")["notes"], "avahi" in control.process.log()),
        ([], False),
        "warnings without Avahi",
    )
    boss = Client(control.host, api.token(control))
    stream = boss.call("GET", "/events")
    start_avahi(control.host)
    empty = {"id": "discovery", "waiting": [], "problem": None, "adopted": []}
    next(event for event in stream if empty.items() <= event.get("boxes", {}).items())
    refused(control.yoke("adopt", CODE, "--name", "Lobby"), 1, "no box is waiting")
    boot_announced(control, box, other)
    true(f"{box.id}  {box.host.address}\n" in control.yoke("adopt").out, "the list")
    code = box.code
    refused(
        control.yoke("adopt", code[:-1] + ("1" if code[-1] == "0" else "0"), "--name", "Lobby"),
        1,
        "no waiting box accepts the code",
    )
    equal(stored(control, "box_secrets"), {}, "what a site without boxes stores")
    for role, rooms in (("operator", None), ("admin", [])):
        client = Client(control.host, api.token(control, role, role, rooms))
        client.call("POST", "/boxes", {"code": code, "name": "Lobby"}, 403)
        true("boxes" not in client.call("GET", "/state"), f"{role} sees boxes")

    case.encoder(lab, "lobby", control.host)  # `yoke add` alone would refuse the name
    control.wait_heard("lobby")
    other.cut_power()  # its announcement may outlast it
    result = control.yoke(
        "adopt", *code.lower().replace("0", "o").replace("1", "l").split("-"), "--name", "Lobby", "--room", "Hall"
    )
    exits(result, 0, "a loosely typed code")
    equal(result.out, f"adopted {box.id} at {box.host.address} as screen Lobby in room Hall\n", "the message")
    expect_screen(control, box)
    wait_for("it is no longer listed", lambda: box.host.address not in waiting(control))

    events = []
    while not events or events[-1].get("room", {}).get("screens") != [box.id]:
        events.append(next(stream))
    log = boss.call("GET", "/log")
    equal(
        [row.get("failed", False) for row in log["rows"] if row["what"] == "adoption"],
        [False, True, True, True],
        "the log",
    )
    equal(len(boss.call("GET", "/log?failed=true")["rows"]), 3, "failures in the log")
    shown = json.dumps([events, log, boss.call("GET", "/state?all")]) + "".join(
        path.read_text() for path in lab.dir.glob("*.log")
    )
    token = box.yoke("invite").out.strip()
    for secret in (
        code,
        code.replace("-", ""),
        agent.KEY.decode(),
        token[-40:-10],
        box.state()["key"],
        stored(control, "box_secrets")["site"]["secret"],
    ):
        true(len(str(secret)) >= 12 and str(secret) not in shown, f"{secret} is shown")


def test_two_boxes_with_one_file_are_both_refused(lab: Lab) -> None:
    need_avahi()
    control = start_control(lab)
    start_avahi(control.host)
    file = Client(control.host, api.token(control)).call("POST", "/box-file")
    true(file["code"] != control.call("POST", "/box-file")["code"], "each file has a new code")
    boxes = [BoxHost(lab, name, settings=file["text"]) for name in ("left", "right")]
    boot_announced(control, *boxes)
    refused(
        control.yoke("adopt", file["code"], "--name", "Lobby"), 1, "several boxes", *(box.host.address for box in boxes)
    )
    equal([list(box.etc.iterdir()) for box in boxes], [[], []], "what the boxes have received")


def test_a_peer_with_only_a_certificate_receives_nothing(lab: Lab) -> None:
    control, impostor = start_control(lab), lab.host("impostor")
    words = ("adopt", CODE, "--name", "Lobby", "--address", impostor.address)
    refused(control.yoke(*words), 1, "unreachable", PORT)
    pem = lab.dir / "impostor.pem"
    command(
        ["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=box", "-keyout", pem, "-out", pem]
    )
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(pem)
    with impostor.entered():
        listener = socket.create_server(("", PORT))
    listener.settimeout(DEADLINE_S)
    received: list[object] = []

    def serve() -> None:
        connection = listener.accept()[0]
        try:
            with context.wrap_socket(connection, server_side=True) as peer:
                received.append(peer.recv(4096))
        except OSError:
            received.append(b"")

    threading.Thread(target=serve, daemon=True).start()
    refused(control.yoke(*words), 1, "did not prove")
    equal(wait_for("the connection has ended", lambda: received), [b""], "application data")

    caller = control.send("POST", "/boxes", {"code": CODE, "name": "Lobby", "address": impostor.address})
    with contextlib.closing(caller), listener, listener.accept()[0]:
        refused(control.yoke(*words), 1, "another box is being adopted")
        equal(control.process.end(), 0, "the exit while a peer stalls")


def test_adoption_needs_one_current_site_key(lab: Lab) -> None:
    next_key = agent.key_file(lab.agent_dir, b"n" * 32, "next.psk")
    own_key = agent.key_file(lab.agent_dir, b"o" * 32, "own.psk")
    controls = {
        "key rotation": Control(lab.host("rotating"), psk_file_next=str(next_key)).start(),
        "has no key": Control(lab.host("open"), psk_file=None).start(),
        "has changed": Control(lab.host("changed"), psk_file=str(own_key)).start(),
    }
    shutil.copy(next_key, own_key)
    for text, control in controls.items():
        refused(control.yoke("adopt", CODE, "--name", "Lobby", "--address", "127.0.0.1"), 1, text)
    for words in ((CODE,), ("--name", "Lobby"), (CODE, "--replaces", "tv", "--room", "Bar")):
        refused(control.yoke("adopt", *words), 64, "--name")


def test_a_box_takes_over_a_screen_with_the_key_from_a_credential(lab: Lab) -> None:
    credentials = lab.agent_dir / "credentials"
    credentials.mkdir()
    agent.key_file(credentials)
    control = start_control(lab, {"CREDENTIALS_DIRECTORY": str(credentials)}, psk_file="/nonexistent/site.psk")
    old = case.decoder(lab, "tv")
    case.encoder(lab, "sat", media={"group": "239.10.0.1", "port": 5004})
    box = BoxHost(lab, settings=f"code = {CODE}\n").boot()
    control.wait_heard("tv", "sat")
    control.call("PUT", "/screens/tv", {"name": "Bar TV"})
    control.call("PUT", "/rooms/Bar", {"screens": ["tv"]})
    control.call("PUT", "/salvos/match", {"lines": [{"screen": "tv", "source": "sat"}]})
    control.switch(["tv"], "sat")
    refused(adopt_at(control, box, "--replaces", "tv"), 1, "may still be online")
    old.process.end()
    control.wait_heard("tv", heard=False)
    answer = Client(control.host, api.token(control)).call(
        "POST", "/boxes", {"code": CODE, "address": box.host.address, "replaces": "Bar TV"}
    )
    equal(
        (answer["id"], answer["problem"], answer["screen"]["name"], answer["screen"]["room"]),
        (box.id, None, "Bar TV", "Bar"),
        "the response",
    )
    wait_for("the route", lambda: control.devices()[box.id]["shows"] == "sat")
    equal(control.call("GET", "/salvos/match")["lines"], [{"screen": box.id, "source": "sat"}], "the preset")


def test_adoption_can_be_repeated_after_control_is_killed_or_restored(lab: Lab) -> None:
    control = start_control(lab)
    box = BoxHost(lab, settings=f"code = {CODE}\n").boot()
    control.call(
        "PUT", "/devices", {"devices": [{"id": "tv", "role": "screen"}]}
    )  # so that it starts without listening
    backup = lab.dir / "backup.db"

    def kill() -> None:
        control.process.kill()

    for step in (STEPS[0], STEPS[2]):
        interrupt_at(box, step, kill)
        refused(adopt_at(control, box), 69, "repeat this command")
        control.start()
    wait_for("the box has dropped its code", lambda: not box.state().get("code"))
    exits(control.yoke("control", "--config", control.config_file, "--backup", backup), 0, "the backup")
    exits(adopt_at(control, box), 0, "the repeated adoption")
    expect_screen(control, box)
    refused(adopt_at(control, box, "--name", "Other"), 1, "does not accept the code")

    control.process.end()
    os.replace(shutil.copy(backup, control.folder), control.database)
    exits(adopt_at(control.start(), box), 0, "the box key from the backup")
    expect_screen(control, box)


def test_adoption_can_be_repeated_after_a_power_cut_and_outlasts_its_caller(lab: Lab) -> None:
    control = start_control(lab)
    box = BoxHost(lab, settings=f"code = {CODE}\n").boot()

    def cut_power() -> str:
        box.cut_power()
        return "the power is off"

    for step in STEPS:
        interrupt_at(box, step, cut_power)
        refused(adopt_at(control, box), 1, "repeat the adoption")
        wait_for("the box is off", lambda: not box.notice())
        equal(box.boot().code, CODE, f"the code after a power cut at {step}")
    caller = control.send(
        "POST", "/boxes", {"code": CODE, "address": box.host.address, "name": "Lobby", "room": "Hall"}
    )
    interrupt_at(box, STEPS[1], caller.close)
    wait_for("the screen is in its room", lambda: control.devices().get(box.id, {}).get("room"))
    expect_screen(control, box)
