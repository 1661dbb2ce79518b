"""What control tells of the site in the snooper's form: /state?all and /metrics."""

import case
import web
from case import equal, true
from control import Control
from lab import wait_for


def test_state_and_metrics_have_the_site_and_the_switches(lab):
    control = Control(lab.host("office")).start()
    case.encoder(lab)
    case.decoder(lab)
    case.decoder(lab, "seat", kind="usb")
    control.wait_heard("enc", "dec", "seat")
    control.switch(["dec"], "enc", dry=True)
    equal(control.switch(["dec", "seat"], "enc"), {"dec": "saved", "seat": "refused"}, "the switch")

    def settled():
        state = control.call("GET", "/state?all")
        return state["operations"][0]["outcome"] == "active" and state["nodes"][0]["frames_per_s"] > 0 and state

    state = wait_for("the operation is active", settled)
    true(set(control.call("GET", "/state")) < set(state), f"control's own members: {list(state)}")
    equal((state["source"], [node["id"] for node in state["nodes"]]), ("control", ["dec", "enc", "seat"]), "the nodes")
    equal(state["frames"]["heard"], state["frames"]["accepted"] + sum(state["frames"]["drops"].values()), "frames")
    outcomes = [event["detail"]["outcome"] for event in state["events"] if event["what"] == "operation"]
    equal((outcomes[0], outcomes[-1]), ("waiting", "active"), "events of control's own switch")

    token = control.link("prometheus", "viewer").split("#token=")[1]
    lines = web.ask(control.host, 9755, "/metrics", headers=[f"Authorization: Bearer {token}"]).body.decode().splitlines()
    equal(sorted(line for line in lines if line.startswith("yoke_switches_total")),
          [f'yoke_switches_total{{surface="socket",outcome="{outcome}"}} 1' for outcome in ("refused", "saved")], "switches")
    true('yoke_node_state{id="dec",state="active"} 1' in lines, lines)

    control.host.unplug()
    wait_for("one note of the network", lambda: [note["what"] for note in control.call("GET", "/state?all")["notes"]] == ["network"])
