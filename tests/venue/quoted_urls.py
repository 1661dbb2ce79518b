"""A URL in the output of a configured command takes no secret off its host."""

import json

import agent
import api
import case
from api import Client
from case import true
from control import Control
from lab import Lab, wait_for
from node_folder import Folder
from switchers import add_scripted
from webhook import DIRECT, Webhook

SECRET = "Hunter2"
URL = f"rtsp://admin:{SECRET}@10.77.0.50:554/{SECRET}?token={SECRET}"
SHORT = "rtsp://10.77.0.50:554/..."
PRINT = f"echo '{URL}: Connection refused'"
FAILS, PRINTS = ["sh", "-c", f"{PRINT}; exit 1"], ["sh", "-c", PRINT]
QUOTE = f"{SHORT}: Connection refused"


def add_nodes(lab: Lab) -> list[agent.Agent]:
    host = lab.host("bar")
    folder = Folder(host)
    add_scripted(folder, "matrix", FAILS[-1])
    folder.start()
    stream = {"type": "igmp", "command": FAILS}
    tuners = {"tuner": FAILS, "odd-tuner": PRINTS, "iptv": ["echo", f"5|{URL}|{URL}"]}
    displays = {"display": FAILS, "odd-display": PRINTS}
    return [
        case.encoder(lab, "gate", host, driver=stream, media={"group": "239.10.0.5", "port": 5004}),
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


def test_no_frame_answer_alert_or_metric_has_a_commands_secret(lab: Lab) -> None:
    observer, office = case.observe(lab), lab.host("office")
    webhook = Webhook(office)
    control = Control(office, alerts={"webhook": webhook.url, "after_s": 5}).start(DIRECT)
    agents = add_nodes(lab)
    control.wait_heard(*(one.id for one in agents))
    control.switch(["player"], "logo")
    control.call("POST", "/switch", {"screens": ["display", "odd-display"], "set": {"power": "on"}}, None)
    for one in agents:
        if one.id.endswith(("tuner", "display")):  # their frames have only a fault code
            one.process.wait_log(QUOTE)
    for node in ("gate", "player", "matrix", "iptv"):
        wanted = SHORT if node == "iptv" else QUOTE
        observer.wait(f"{node} quotes its command", None, node, lambda body, text=wanted: text in json.dumps(body))
    wait_for("the alerts", lambda: all(node in str(webhook.requests) for node in ("gate", "player", "matrix")))

    admin = Client(office, api.token(control))
    answers = {path: str(admin.call("GET", path)) for path in ("/state?all", "/log", "/alerts", "/metrics")}
    true(QUOTE in answers["/state?all"], answers["/state?all"])
    places = {
        **answers,
        "frames": str([heard.raw for heard in observer.heard]),
        "alerts": str(webhook.requests),
        "the server's log": control.process.log(),
    }
    true(not (leaks := [place for place, text in places.items() if SECRET in text]), f"the secret is in {leaks}")
    true(f"sh output: {URL}" in agents[0].process.log(), "the local log has lost the whole line")
