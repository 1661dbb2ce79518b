"""The API, the alerts, yoke list and yoke why name the same nodes and faults."""

import case
from case import equal, true
from control import Control
from crowd import Crowd
from lab import wait_for
from webhook import DIRECT, Webhook

# ID: its source, what it announces, and the node and the code of its verdict.
NODES = {
    "radio": (None, {}, ("radio", "no-video")),
    "radio-1": ("radio", {"state": "pending", "faults": ["no-video"]}, ("radio", "no-video")),
    "radio-2": ("radio", {"state": "pending", "faults": ["no-video"]}, ("radio", "no-video")),
    "dead": (None, {}, ("dead", "source-silent")),
    "dead-1": ("dead", {"state": "pending", "faults": ["no-stream"]}, ("dead", "no-stream")),
    "dead-2": ("dead", {"state": "pending", "faults": ["no-stream"]}, ("dead", "no-stream")),
    "card": (None, {"state": "error", "faults": ["no-signal"], "warnings": ["tuner-failed"]}, ("card", "no-signal")),
    "card-1": ("card", {"state": "pending", "faults": ["no-stream"], "showing": "sat"}, ("card", "no-signal")),
    "sat": (
        None,
        {"faults": ["reduced-quality"], "warnings": ["tuner-unreachable"], "driver_status": {"detail": "sending 720p"}},
        None,
    ),
    "sat-1": ("sat", {}, None),
    "sat-2": ("sat", {"state": "pending", "faults": ["no-stream"]}, ("sat-2", "no-stream")),
    "sat-3": ("sat", {"warnings": ["browser-closed"]}, None),
}
WARNINGS = {"card": ["tuner-failed"], "sat": ["reduced-quality", "tuner-unreachable"], "sat-3": ["browser-closed"]}
PLAYING = {"card-1": "sat", "sat-1": "sat"}
PROBLEMS = {"radio": "no-video", "dead": "source-silent", "card": "no-signal", "sat-2": "no-stream"}


def named(verdict):
    return verdict and (verdict["node"], verdict["code"])


def test_every_view_names_the_same_nodes_and_faults(lab):
    office = lab.host("office")
    here = case.decoder(lab, "spare", office)
    control = Control(office, alerts={"webhook": Webhook(office).url, "after_s": 5})
    control.start(DIRECT)
    crowds = Crowd(lab.host("left")), Crowd(lab.host("right"))
    for node, (source, members, _) in NODES.items():
        pairing = {"pairing": {"producer": source, "version": [1, "op"]}} if source else {}
        crowds[node.endswith("2")].add(
            node, "consumer" if source else "producer", node, **{"state": "active", "faults": [], **pairing, **members}
        )
    control.wait_heard(*NODES)

    def alerted():
        return {
            node["id"]: node["code"] for alert in control.call("GET", "/alerts")["alerts"] for node in alert["nodes"]
        }

    wait_for("an alert for each problem", lambda: alerted().keys() >= PROBLEMS.keys(), 90)
    equal(alerted(), PROBLEMS, "the alerts")
    devices = control.devices()
    listed = {line["id"]: line for line in here.yoke("list", "--json").json()}
    equal(
        {line["problem"]["id"]: line["problem"]["code"] for line in listed.values() if line["problem"]},
        PROBLEMS,
        "yoke list",
    )
    for node, (_, _, verdict) in NODES.items():
        wanted = verdict, WARNINGS.get(node, []), PLAYING.get(node)
        *checks, why = here.yoke("why", node, "--json").json()
        views = {
            "the API": devices[node] | {"warnings": [warning["code"] for warning in devices[node]["warnings"]]},
            "yoke list": listed[node],
            "yoke why": why,
        }
        for name, view in views.items():
            equal((named(view["verdict"]), view["warnings"], view.get("playing")), wanted, f"{node} in {name}")
        equal(why["whole"], verdict is None, f"the result of yoke why {node}")
        for code in WARNINGS.get(node, []):
            equal(sum(f"[{code}]" in check["text"] for check in checks), 1, f"checks of {node} with {code}")

    text = here.yoke("list").out
    true("sending 720p [reduced-quality]" in text and text.count("[tuner-unreachable]") == 1, text)
    for node in ("sat", "sat-1"):
        text = here.yoke("why", node).out
        equal((text.count("sending 720p"), text.count("TV tuner does not respond")), (1, 1), text)
