"""Settings that a device refuses or that a rack loses, with the real control server."""

import datetime
import math
import time

import case
from appliance_rack import Rack
from clock import Clock
from control import Control
from display_site import screen
from lab import wait_for
from node_folder import Folder
from projector import Model, Projector


def open_rack(lab, env=None):
    """The receivers full and basic; the second has neither CEC nor rotation."""
    host = lab.host("server")
    rack = Rack(lab.host("rack"))
    boxes = {"full": rack.decoder(), "basic": rack.decoder(lacks=["cec", "rotate"])}
    control, folder = Control(host, site={"time_zone": "UTC"}).start(env), Folder(host)
    for name, box in boxes.items():
        folder.add_device(name, box)
    folder.start()
    control.wait_heard(*boxes)
    return control, folder, boxes


def restart(control, folder, while_stopped=lambda: None):
    case.equal(folder.process.end(), 0, "the agent's exit status")
    control.wait_heard("full", "basic", heard=False)
    while_stopped()
    folder.start()
    control.wait_heard("full", "basic")


def switch_off(control, **more):
    answer = control.call("POST", "/switch", {"screens": ["*"], "set": {"power": "off", **more}, "timeout_ms": 60000})
    return {(line["screen"], *line["set"]): line["reason"] or line["outcome"] for line in answer["results"]}


def test_refused_power_is_in_the_result_and_outlasts_a_restart_and_a_boot(lab):
    control, folder, _ = open_rack(lab)

    def state_of_basic():
        basic = control.devices()["basic"]
        return basic["off"], [warning["code"] for warning in basic["warnings"]]

    def empty_run():
        for path in (folder.host.root / "run/yoke").glob("*.display"):
            path.unlink()

    case.equal(switch_off(control), {("full", "power"): "saved", ("basic", "power"): "unsupported"}, "the results")
    case.equal(state_of_basic(), (None, ["power-unsupported"]), "the refusal")
    for while_stopped in (lambda: None, empty_run):
        restart(control, folder, while_stopped)
        case.equal(state_of_basic(), (None, ["power-unsupported"]), "the refusal after a new start")
        case.equal(control.devices()["full"]["off"], "setting", "the TV that was switched off")
    case.equal(switch_off(control)["basic", "power"], "unsupported", "the result of another try")


def test_refused_rotation_is_in_the_result(lab):
    control, _, boxes = open_rack(lab)
    answer = control.call("POST", "/switch", {"screens": ["*"], "set": {"rotate": 90}, "timeout_ms": 60000})
    case.equal(
        {line["screen"]: line["outcome"] for line in answer["results"]},
        {"full": "saved", "basic": "refused"},
        "the results",
    )
    case.equal(boxes["full"].rotation, 90, "the rotation when the answer came")


def test_a_refused_setting_does_not_hide_the_result_of_another(lab):
    control, _, boxes = open_rack(lab)
    boxes["full"].lacks.add("cec")
    case.equal(switch_off(control)["full", "power"], "unsupported", "the power")
    boxes["full"].trouble("stuck", on="set")
    control.call("POST", "/switch", {"screens": ["full"], "set": {"rotate": 90}, "timeout_ms": 60000})

    def logged_fault():
        return (control.call("GET", "/log?problems=false")["rows"][0]["lines"][0].get("verdict") or {}).get("code")

    wait_for("the log has the fault", lambda: logged_fault() == "rotate-failed", explain=logged_fault)


def test_a_command_that_the_receiver_has_not_accepted_is_no_plain_success(lab):
    control, folder, boxes = open_rack(lab)
    boxes["full"].trouble("fault-500", on="set")

    # On a busy host, the limit may pass before the node has saved.
    wait_for(
        "the mark in JSON",
        lambda: folder.yoke("set", "full", "power=off", "--timeout", "1", "--json").json()[0].get("unconfirmed"),
    )
    wait_for(
        "the mark in text",
        lambda: "power=on (not confirmed)" in folder.yoke("set", "full", "power=on", "--timeout", "1").out,
    )
    control.call("PUT", "/salvos/Open", {"lines": [{"screen": "full", "set": {"power": "on"}}]})
    wait_for(
        "the preset's result",
        lambda: "the device has not accepted the command; see yoke why full" in control.yoke("preset", "Open").out,
    )


def test_a_reset_clears_the_warning_of_a_model(lab):
    control, folder, boxes = open_rack(lab)

    def wait_warnings(*codes):
        wait_for(
            f"the warnings {codes}",
            lambda: [warning["code"] for warning in control.devices()["basic"]["warnings"]] == list(codes),
        )

    for _ in range(2):
        answer = control.call(
            "POST", "/switch", {"screens": ["basic"], "set": {"power": "off", "rotate": 90}, "timeout_ms": 60000}
        )
        case.equal({line["reason"] for line in answer["results"]}, {"unsupported"}, "the results")
        wait_warnings("power-unsupported", "rotate-unsupported")
        case.exits(folder.yoke("set", "basic", "rotate=", "--timeout", "60"), 0, "the reset of the rotation")
        wait_warnings("power-unsupported")
        answer = control.call("POST", "/switch", {"screens": ["basic"], "set": {"power": None}, "timeout_ms": 60000})
        case.equal(
            [(line["outcome"], line["text"]) for line in answer["results"]], [("saved", None)], "the reset of the power"
        )
        wait_warnings()
    restart(control, folder)
    case.equal(
        (control.devices()["basic"]["warnings"], boxes["basic"].cec), ([], []), "warnings and commands after a restart"
    )


def test_a_projector_that_fails_is_in_both_results(lab):
    host = lab.host("server")
    projector = Projector(host, Model(is_broken=True))
    control, tv = Control(host).start(), screen(lab, projector.config(), "tv", host)
    control.wait_heard("tv")
    done = case.exits(tv.yoke("set", "tv", "power=off", "--json", "--timeout", "40"), 0, "set")
    case.equal(
        [(line["outcome"], line["fault"]) for line in done.json()], [("saved", "display-not-switched")], "yoke set"
    )
    case.true("power=off (not applied)" in tv.yoke("set", "tv", "power=off", "--timeout", "40").out, "the text says so")
    answer = control.call("POST", "/switch", {"screens": ["tv"], "set": {"power": "off"}, "timeout_ms": 60000})
    case.equal(answer["results"][0]["verdict"]["code"], "display-not-switched", "the control server's verdict")


def test_a_schedule_that_a_receiver_refuses_is_partial(lab):
    clock = Clock(lab, "site")
    control, _, boxes = open_rack(lab, clock.env)
    due = math.ceil((time.time() + 20) / 60) * 60
    control.call("PUT", "/salvos/Close", {"lines": [{"screen": "*", "set": {"power": "off"}}]})
    control.call(
        "PUT",
        "/schedules/close",
        {
            "salvo": "Close",
            "days": ["mon", "tue", "wed", "thu", "fri", "sat", "sun"],
            "times": [f"{datetime.datetime.fromtimestamp(due, datetime.UTC):%H:%M}"],
        },
    )
    clock.set(min(due - time.time(), 50))  # too little for the nodes to disagree
    wait_for(
        "a partial run", lambda: (control.call("GET", "/schedules/close")["last"] or {}).get("result") == "partial", 120
    )
    case.equal(boxes["full"].tv, "off", "the TV with CEC")

    def logged():
        row = next(row for row in control.call("GET", "/log")["rows"] if row["what"] == "salvo")
        return {line["screen"]: line["outcome"] for line in row["lines"]}

    wait_for("the log has the refusal", lambda: logged() == {"full": "saved", "basic": "refused"}, explain=logged)


def test_control_restores_a_damaged_settings_file_without_switching_the_tv(lab):
    control, folder, boxes = open_rack(lab)
    switch_off(control, rotate=90)
    wait_for("both commands", lambda: boxes["full"].cec == ["off", "off"])
    restart(control, folder, lambda: (folder.states / "full.json.settings").write_bytes(b""))
    folder.wait(
        "the settings return",
        lambda nodes: (
            {key: value for key, (_, value) in (nodes["full"]["settings"] or {}).items()}
            == {"power": "off", "rotate": 90}
        ),
    )
    control.process.wait_log("full no longer announces its settings; restoring")
    control.call("POST", "/switch", {"screens": ["full"], "set": {"rotate": 180}, "timeout_ms": 60000})
    wait_for("the rotation, which follows any power command", lambda: boxes["full"].rotation == 180)
    case.equal(boxes["full"].cec, ["off", "off"], "commands")
