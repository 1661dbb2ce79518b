"""yoke report, with a stand-in for journalctl that prints real logs and planted lines."""

import json
import os
import re

import agent
from appliance import Appliance
from box import Box
from case import equal, exits, true
from lab import Lab
from projector import PASSWORD, Model, Projector
from signage import Sony

# Every planted secret contains "zq9". None of these is stored, as after a change of password.
FORMER = """cannot open rtsp://admin:zq9@10.0.0.1/main
cannot open rtsp://admin:12 zq9@10.0.0.1
cannot open rtmp://10.0.0.1/live/zq9 or http://10.0.0.1/.zq9
cannot open http://10.0.0.1/... or srt://10.0.0.1:9?streamid=zq9
unknown input admin:zq9@camera
--passphrase=zq9
{"password": "zq9"}
Authorization: Basic zq9
code 7ZQ9-M9XD-4TFB.
a.json: invalid token near '"zq9'
"""
# An agent of 0.9.0 has logged these with the identifier "yoke", and without a mark.
UNMARKED = """ffmpeg output: zq9
ffmpeg exited with status 1 after 0.1 s: zq9
the "on" command failed with exit status 1: zq9; check it
the "status" command printed "zq9"
bar: the program printed no line OUTPUT=INPUT: zq9
bar: the program printed more than 10000 lines: zq9
unresolved: Failed: sh exited with status 1 after 0.1 s [process-failed]; its command printed "zq9"
"""
JOURNALCTL = """echo "$@"
case "$*" in *--unit=yoke-agent@*)
    case "$* " in *"--identifier=yoke "*) cat /run/unmarked ;; *--identifier=*) ;; *) cat /run/unmarked ;; esac
esac
cat /run/journal"""
HARMLESS = (
    "a: yoke-encoder output: rtsp://10.0.5.30:554/...: wrong or missing user name or password; correct it",
    "Started yoke-agent@box-7kq2m9xd-test.service - yoke agent for box-7kq2m9xd-test.",
    "media udp://@239.10.0.5:5004 is active",
    "listening on https://10.0.5.2:9755/",
)


def install(box: Box, **scripts: str) -> None:
    (box.host.root / "run/bin").mkdir()
    for name, script in scripts.items():
        path = box.host.root / "run/bin" / name
        path.write_text(f"#!/bin/sh\nPATH=/usr/bin:/bin\n{script}\n")
        path.chmod(0o755)


def plant_files(box: Box) -> list[str]:
    """Returns the secrets."""
    for name in ("next", "mail", "broker"):
        box.write(name, f"{name}-zq9-secret\n".encode(), 0o600)
    box.write("snoop.json", {"psk_file_next": "next"})
    box.write("relay.json", {"broker": {"password_file": "/etc/yoke/broker"}})
    box.write(
        "control.json", {"alerts": {"webhook": "https://zq9.invalid/zq9", "mail": {"password_file": "/etc/yoke/mail"}}}
    )
    (box.etc / "appliances").mkdir()
    box.write(
        "appliances/door.json", {"driver": {"source": "rtsp://admin:door-zq9@10.0.5.30/zq9?a=zq9", "command": ["zq9"]}}
    )
    box.write("appliances/typo.json", {"driver": {"source": "rtsp:/zq9"}, "media": {"pin": "zq9"}})
    box.write("appliances/patio.json", {"driver": {"player": "browser", "link_sha256": "zq9"}})
    box.write("damaged.json", b'{"driver": {"source": "zq9')
    state = {"code": "7ZQ9M9XD4TFB", "key": os.urandom(32).hex()}
    (box.state.parent / "yoke-box").mkdir()
    (box.state.parent / "yoke-box/box.json").write_text(json.dumps(state))
    return ["next-zq9-secret", "mail-zq9-secret", "broker-zq9-secret", "door-zq9", "zq9.invalid", *state.values()]


def test_a_report_has_the_facts_and_no_secret(lab: Lab) -> None:
    box = Box(lab, "one")
    exits(box.yoke("keygen", "--interface", "eth0"), 0, "keygen")
    projector = Projector(box.host, Model(PASSWORD))
    box.write("hall.pjlink", PASSWORD.encode(), 0o600)
    box.node(
        "hall",
        "consumer",
        display=projector.config(password_file="hall.pjlink"),
        on_change=["sh", "-c", "echo zq9; exit 1"],
    ).commission()
    box.node(
        "gate",
        "producer",
        driver={"type": "igmp", "command": ["sh", "-c", "echo zq9; exit 1"]},
        media={"group": "239.10.0.5", "port": 5004},
    ).commission()
    box.node(
        "sat",
        "producer",
        media={"of": "sat"},
        tuner={"type": "command", "tune": ["echo", "{channel}"], "status": ["echo", "zq9"]},
    ).commission()
    gate = box.host.spawn("gate", [agent.YOKE, "agent", "--config", "/etc/yoke/gate.json"])
    gate.wait_log("exited with status 1")
    hall = box.host.spawn("hall", [agent.YOKE, "agent", "--config", "/etc/yoke/hall.json"])
    (box.state.parent / "yoke-control").mkdir()
    server = box.host.spawn("control", [agent.YOKE, "control"])
    hall.wait_log("exit status 1: >> zq9")
    server.wait_log("#token=")
    server.end()
    secrets = [
        re.findall(r"#token=(\w+)", server.log())[0],
        max(exits(box.yoke("invite"), 0, "invite").out.split(), key=len),
        (box.etc / "site.psk").read_text().strip(),
        PASSWORD,
        *plant_files(box),
    ]
    receiver = Appliance(box.host, flexible=True)
    box.node(
        "bar",
        "consumer",
        driver={"type": "jap", "host": receiver.address, "port": receiver.port},
        display=Sony(box.host).config(),
    ).commission()
    journal = [
        hall.log(),
        gate.log(),
        server.log(),
        FORMER,
        *HARMLESS,
        *(f"saw {secret} here" for secret in secrets),
        f"rtsp://a:zq9{' ' * 5000}@camera",
        "",
    ]
    (box.host.root / "run/journal").write_bytes("\n".join(journal).encode() + b"\x1b[2J\xff\n")
    (box.host.root / "run/unmarked").write_text(UNMARKED)
    install(box, journalctl=JOURNALCTL, ip="exit 127")

    text = exits(box.yoke("report", env={"PATH": f"/run/bin:{os.environ['PATH']}"}), 0, "report").out
    hall.end()
    gate.end()
    equal(
        [line for line in text.splitlines() if "zq9" in line.lower() or any(secret in line for secret in secrets)],
        [],
        "leaks",
    )
    for fact in (
        *HARMLESS,
        os.uname().release,
        "MemTotal",
        f"Addresses\n    {box.host.address}",
        'display.type: "pjlink"',
        "driver.source: rtsp://10.0.5.30/...",
        "not valid JSON",
        "yoke why hall",
        "yoke why gate",
        "gate's command printed \">> [removed]",
        "sh output: >> [removed]",
        "tuner: raw answer to status: >> [removed]",
        "display: off",
        "not tested: switching",
        "admin sign-in link",
        "--unit=yoke-gateway",
        'raw answer to details/channel: 404 {"error":[{"details":"Invalid URI"',
        '200 {"data":"sh: lmparam: not found"}',
        '"*SEPOWR################" -> "*SNVOLU0000000000000020*SAPOWR0000000000000000"',
        r"\x1b[2J\xff",
    ):
        true(fact in text, f"{fact!r} is missing: {text}")
    equal(projector.commands, [], "commands to the projector")
    true("hears this host" not in text, "the report has sent a request to a node")


def test_tools_that_hang_flood_crash_or_are_missing_are_named(lab: Lab) -> None:
    box = Box(lab, "one")
    install(box, date="trap '' TERM ALRM; sleep 600", journalctl="yes a long log", systemctl="kill -USR1 $$")
    text = exits(agent.Result(box.host.call(["env", "PATH=/run/bin", agent.YOKE, "report"]), 0), 0, "report").out
    for fact in (
        "time limit reached",
        "size limit reached",
        "crashed",
        "not available: uname",
        "not tested: no screen",
        "Kernel warnings",
    ):
        true(fact in text, f"{fact!r} is missing: {text[:9000]}")
    true(len(text.encode()) < 512 * 1024, f"{len(text)} bytes")
