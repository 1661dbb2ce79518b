"""What a configured command prints stays on its host. A tuner's channel names leave it without the secrets of URLs."""

import json
import os
import re
import sys

import agent
import api
import case
from api import Client
from box import Box
from case import equal, exits, true
from control import Control
from lab import Lab, wait_for
from node_folder import Folder
from report import install
from switchers import add_scripted
from webhook import DIRECT, Webhook

SECRET = "Hunter2"
URL = f"rtsp://admin:{SECRET}@10.77.0.50:554/{SECRET}?token={SECRET}"
SHORT = "rtsp://10.77.0.50:554/..."
LOGIN = "admin:Swordfish"  # outside a URL, so yoke cannot recognize it
PRINT = f"echo 'curl -u {LOGIN} {URL}: Connection refused'"
FAILS, PRINTS = ["sh", "-c", f"{PRINT}; exit 1"], ["sh", "-c", PRINT]
QUOTE = f">> curl -u {LOGIN} {SHORT}: Connection refused"
TELEMETRY_PORT = 9760
ANNOUNCED = {
    "gate": "sh exited with status 1 .*; see the log of yoke-agent@gate on its host",
    "player": "sh exited with status 1 .*; see the log of yoke-agent@player on its host",
    "matrix": "failed with exit status 1; .*see the log of yoke-appliances",
    "mute-matrix": "printed no line OUTPUT=INPUT; .*see the log of yoke-appliances",
    "picky-matrix": "refuses out=in: its program failed with exit status 1; see the log of yoke-appliances",
}


def add_nodes(lab: Lab) -> tuple[Folder, list[agent.Agent]]:
    host = lab.host("bar")
    folder = Folder(host)
    add_scripted(folder, "matrix", FAILS[-1])
    add_scripted(folder, "mute-matrix", PRINT)
    add_scripted(folder, "picky-matrix", f"[ $# = 0 ] || {{ {FAILS[-1]}; }}; echo out=other")
    folder.start()
    stream = {"type": "igmp", "command": FAILS}
    hooked = {"on_change": FAILS, "telemetry": {"listen": f"{host.address}:{TELEMETRY_PORT}"}}
    tuners = {"tuner": FAILS, "odd-tuner": PRINTS, "iptv": ["echo", f"5|{URL}|{URL}"]}
    displays = {"display": FAILS, "odd-display": PRINTS}
    return folder, [
        case.encoder(lab, "gate", host, driver=stream, media={"group": "239.10.0.5", "port": 5004}, more=hooked),
        case.encoder(lab, "logo", host, driver={"type": "igmp"}, media={"group": "239.10.0.6", "port": 5004}),
        case.decoder(lab, "player", host, driver=stream),
        *(
            case.encoder(
                lab,
                name,
                host,
                media={"of": name},
                more={"tuner": {"type": "command", "tune": [*FAILS, "{channel}"], "status": status}},
            )
            for name, status in tuners.items()
        ),
        *(
            case.decoder(
                lab, name, host, more={"display": {"type": "command", "on": FAILS, "off": FAILS, "status": status}}
            )
            for name, status in displays.items()
        ),
    ]


def has_secret(text: str) -> bool:
    return SECRET in text or LOGIN in text


def report_of(lab: Lab, logs: list[str]) -> str:
    """Returns the report of a host that has these logs in its journal."""
    box = Box(lab, "reader")
    (box.host.root / "run/journal").write_text("".join(logs))
    install(box, journalctl="cat /run/journal")
    return exits(box.yoke("report", env={"PATH": f"/run/bin:{os.environ['PATH']}"}), 0, "report").out


def test_no_frame_answer_alert_or_metric_has_a_commands_secret(lab: Lab) -> None:
    observer, office = case.observe(lab), lab.host("office")
    visitor = case.join(lab, lab.host("visitor"), "visitor", None, key=None)
    webhook = Webhook(office)
    control = Control(office, alerts={"webhook": webhook.url, "after_s": 5}).start(DIRECT)
    folder, agents = add_nodes(lab)
    gate = agents[0]
    control.wait_heard(*(one.id for one in agents))
    control.switch(["player"], "logo")
    control.call("POST", "/switch", {"screens": ["display", "odd-display"], "set": {"power": "on"}}, None)
    for one in agents:
        if one.id.endswith(("tuner", "display")):  # their frames have only a fault code
            one.process.wait_log(QUOTE)
    gate.process.wait_log("on_change: exit status 1: >> curl")
    observer.wait("the channel's name", None, "iptv", lambda body: SHORT in json.dumps(body))

    def overheard() -> str:
        return "\n".join(heard.raw.decode(errors="replace") for heard in list(visitor.heard))

    for node, text in ANNOUNCED.items():
        wait_for(f"the visitor reads why {node} fails", lambda text=text: re.search(text, overheard()))
    wait_for("the alerts", lambda: all(node in str(webhook.requests) for node in ("gate", "player", "matrix")))

    admin = Client(office, api.token(control))
    answers = {path: str(admin.call("GET", path)) for path in ("/state?all", "/log", "/alerts", "/metrics")}
    true("see the log of yoke-appliances" in answers["/state?all"], answers["/state?all"])
    fetch = "import sys, urllib.request as r; print(r.build_opener(r.ProxyHandler({})).open(sys.argv[1]).read())"
    telemetry = office.run([sys.executable, "-c", fetch, f"http://{gate.host.address}:{TELEMETRY_PORT}/api/v1/state"])
    true("matrix" in telemetry, telemetry)
    elsewhere = agent.yoke(office, "why", "matrix", "--psk-file", gate.key_file, "--interface", "eth0").out
    true("failed with exit status 1" in elsewhere, elsewhere)
    assert folder.process is not None
    report = report_of(lab, [folder.process.log(), *(one.process.log() for one in agents)])
    for fact in (
        "matrix: the program failed",
        "on_change output",
        'display: the "on" command',
        'tuner: the "status" command printed',
    ):
        true(fact in report, f"{fact!r} is missing: {report}")
    places = {
        **answers,
        "frames": overheard(),
        "alerts": str(webhook.requests),
        "the server's log": control.process.log(),
        "the agent's telemetry": telemetry,
        "yoke why on another host": elsewhere,
        "the report": report,
    }
    equal([place for place, text in places.items() if has_secret(text)], [], "places with a secret")
    true(f"sh output: >> curl -u {LOGIN} {URL}" in gate.process.log(), "the local log has lost the whole line")
    true(f" s: {QUOTE}" in gate.process.log(), "the local log has lost the reason")
    true(f"failed with exit status 1: {QUOTE}" in folder.process.log(), "the local log has lost the switcher's reason")


def test_why_shows_the_last_line_on_the_nodes_own_host(lab: Lab) -> None:
    folder, (gate, _, player, *_) = add_nodes(lab)
    exits(player.yoke("pair", "player", "logo"), 0, "pair")
    case.pair(case.decoder(lab, "viewer", gate.host), "viewer", "gate", wait="applied")
    for word, node in (*((node, node) for node in ANNOUNCED), ("viewer", "gate")):
        said = wait_for(
            f"the last line of {node}",
            lambda word=word, node=node: (
                f'{node}\'s command printed "{QUOTE}"' in (out := folder.yoke("why", word).out) and out
            ),
            explain=lambda word=word: folder.yoke("why", word).out,
        )
        true(SECRET not in said, said)
    true(QUOTE in exits(folder.yoke("why", "matrix", "--json"), 1, "why").json()[-2]["text"], "the line in JSON")
    true("printed" not in exits(folder.yoke("why", "matrix-in"), 0, "why").out, "a node that runs no program")
