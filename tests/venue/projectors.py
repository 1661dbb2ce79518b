"""PJLink: the agent against tests/lib/projector.py, and that fake against the npm client "pjlink"."""

import json
import pathlib

import case
from agent import Agent, key_file
from clock import Clock
from display_site import boot, output, reload, screen, set_power, skip_boot_wait, wait_display
from lab import BUILD, Lab, wait_for
from projector import PASSWORD, Inquiry, Model, Projector

CLIENT = BUILD / "pjlink/node_modules/pjlink"
# Arguments: module, host, port, password, method, its arguments as JSON. The client's default host
# is on a LAN, so the host is always given.
CALL = """
const [module, host, port, password, method, values] = process.argv.slice(1);
const client = new (require(module))({host, port: Number(port), password, timeout: 20000});
client[method](...JSON.parse(values), (error, value) => {
    console.log(JSON.stringify(error ? `${error.message ?? error}` : value ?? null));
    client.disconnect();
});
"""


def room(lab: Lab, model: Model, node_id: str = "tv", **more: object) -> tuple[Agent, Projector]:
    """A screen whose projector listens on its host's loopback interface."""
    host = lab.host(node_id)
    projector = Projector(host, model)
    return screen(lab, projector.config(**more), node_id, host), projector


def password_file(lab: Lab, password: str = PASSWORD) -> pathlib.Path:
    return key_file(lab.agent_dir, f"{password}\r\n".encode(), "projector.password")


def test_a_third_party_client_agrees_with_the_fake(lab: Lab) -> None:
    case.need_program("node")
    if not CLIENT.exists():
        raise case.Skip(f'the npm package "pjlink" is not in {CLIENT.parent}; "make venue-test" installs it')
    host = lab.host("client")

    def call(method: str, *values: int, password: str = PASSWORD) -> object:
        return json.loads(
            host.run(["node", "-e", CALL, CLIENT, fake.address, fake.port, password, method, json.dumps(values)])
        )

    fake = Projector(host, Model(password=PASSWORD, is_slow=True))
    case.equal(call("powerOn", password="wrong"), "Authorization failed", "with another password")
    case.equal(
        [call("getPowerState"), call("powerOn"), call("getPowerState"), call("setInput", 3, 2)],
        [0, None, 3, "Unavailable time"],
        "warming up",
    )
    fake.settle()
    case.equal(
        [call("getPowerState"), call("setInput", 3, 2), call("getInput"), call("setInput", 3, 9), call("getName")],
        [
            1,
            None,
            {"source": 3, "channel": 2, "code": "32", "name": "DIGITAL - 2"},
            "Out of parameter",
            "Undefined command",
        ],
        "while on",
    )
    fake.model.password = None
    case.equal([call("powerOff"), call("getPowerState")], [None, 2], "cooling down, without a password")
    fake.model.is_broken = True
    case.equal(call("powerOn"), "Projector/Display failure", "when broken")


def test_a_day_with_a_slow_projector(lab: Lab) -> None:
    tv, projector = room(lab, Model(is_slow=True), input="32")
    enc = case.encoder(lab)
    case.wait_both(enc, tv)
    case.pair(tv, "tv", "enc")
    case.equal((projector.connections, tv.status()["self"].get("display")), (0, None), "while power is unset")

    set_power(tv, "on")
    tv.process.wait_log("reports that it is warming up")
    wait_display(tv, "changing")
    projector.settle()
    wait_for("the input is selected", lambda: projector.input == "32")
    wait_display(tv, "on")

    set_power(tv, "off")
    tv.process.wait_log("reports that it is cooling down")
    case.equal(output(tv), "volume 100, muted, rotation 0", "the output while off")
    projector.settle()
    case.equal(wait_display(tv, "off")["state"], "active", "the node's state")
    case.true("the TV is off" in tv.yoke("why", "tv").out, "why says that it is off")
    case.equal(projector.commands, ["POWR 1", "INPT 32", "POWR 0"], "all commands")


def test_a_boot_restores_the_state_that_was_last_seen(lab: Lab) -> None:
    tv, projector = room(lab, Model())
    set_power(tv, "on")
    wait_display(tv, "on")
    tv.stop()
    projector.is_on = False  # with the remote control
    wait_display(tv.start(), "off")
    case.equal(projector.commands, ["POWR 1"], "commands after a restart")
    tv.stop()
    projector.is_on = True  # it starts by itself after a power cut
    wait_display(boot(tv), "on")
    case.equal(projector.commands, ["POWR 1"], "commands right after the boot")
    skip_boot_wait(tv)
    wait_display(tv, "off")
    tv.process.wait_log("switching it off, to restore its state from before the boot")
    set_power(tv, "on")
    wait_for("it is on again", lambda: projector.is_on)


def test_another_input_is_reported_and_not_switched_back(lab: Lab) -> None:
    tv, projector = room(lab, Model(), input="32")
    set_power(tv, "on")
    wait_for("the input is selected", lambda: projector.input == "32")
    tv.stop()  # a start reads the projector at once
    projector.input = "11"
    wait_display(tv.start(), "on", "display-wrong-input")
    tv.process.wait_log("shows input 11, not 32")
    case.equal(projector.commands, ["POWR 1", "INPT 32"], "commands")
    set_power(tv, "on")
    wait_for("the input is selected again", lambda: projector.input == "32")
    wait_display(tv, "on")


def test_an_offline_screen_is_counted_once_it_should_be_on(lab: Lab) -> None:
    tv, _ = room(lab, Model())
    enc = case.encoder(lab)
    case.wait_both(enc, tv)
    set_power(tv, "off")
    wait_display(tv, "off")
    tv.stop()
    wait_for("it is listed as offline", lambda: "offline" in enc.yoke("list").out)
    case.true("1 problem" not in enc.yoke("list").out, "a TV that is off is counted")
    enc.yoke("set", "tv", "power=on", "--timeout", "2")
    wait_for("it is counted", lambda: "1 problem, 1 screen affected" in enc.yoke("list").out)


def test_each_kind_of_login_and_each_quirk_works(lab: Lab) -> None:
    models = [
        *(Model(PASSWORD, inquiry) for inquiry in Inquiry),
        Model(),
        Model(PASSWORD, Inquiry.SHA256, hangs_up=True),
        Model(PASSWORD, ending="\r\n\0", volunteers=True),
    ]
    host, path = lab.host("screens"), str(password_file(lab))
    projectors = [Projector(host, model, port=5000 + i) for i, model in enumerate(models)]
    screens = [screen(lab, one.config(password_file=path, input=31), f"tv-{one.port}", host) for one in projectors]
    case.exits(screens[0].yoke("set", *(tv.id for tv in screens), "power=on", "--timeout", "40"), 0, "set")
    wait_for("all inputs are selected", lambda: all(one.input == "31" for one in projectors), 60)
    for tv, projector in zip(screens, projectors, strict=True):
        wait_display(tv, "on")
        case.equal(projector.commands, ["POWR 1", "INPT 31"], f"commands for {projector.model}")
        case.true(PASSWORD not in tv.process.log() + json.dumps(tv.status()), "the password is shown")


def test_a_password_is_added_and_corrected_without_a_restart(lab: Lab) -> None:
    tv, projector = room(lab, Model(PASSWORD, Inquiry.SHA256))
    set_power(tv, "on")
    case.equal(wait_display(tv, "unknown", "display-password")["state"], "idle", "the node's state")
    tv.process.wait_log("requires a password; store it in a file with mode 0600 and set display.password_file")
    password_file(lab, "another")
    tv.config["display"]["password_file"] = "../projector.password"
    reload(tv)
    case.refused(case.run_agent(tv, "--check", "--device"), 78, "rejects the password")
    tv.process.wait_log("rejects the password")
    password_file(lab)
    wait_display(tv, "on")
    case.equal(projector.commands, ["POWR 1"], "commands")


def test_an_offline_projector_delays_no_switch_and_is_switched_when_it_returns(lab: Lab) -> None:
    tv, projector = room(lab, Model())
    projector.close()
    enc = case.encoder(lab)
    set_power(tv, "on")
    wait_display(tv, "unknown", "display-unreachable")
    tv.process.wait_log("projector 127.0.0.1:4352: cannot connect: Connection refused; check its network cable")
    case.wait_both(enc, tv)
    case.pair(tv, "tv", "enc")
    case.true("does not respond" in tv.yoke("why", "tv").out, "why names the fault")
    Projector(tv.host)
    case.equal(wait_display(tv, "on")["state"], "active", "the node's state")


def test_a_projector_that_gets_its_power_hours_late_is_switched_on(lab: Lab) -> None:
    clock, host = Clock(lab, "site"), lab.host("tv")
    projector = Projector(host)
    projector.close()
    tv = case.decoder(lab, "tv", host, start=False, more={"display": projector.config(input="32")})
    tv.start(env=clock.env).yoke("set", "tv", "power=on", "--timeout", "40", env=clock.env)
    wait_display(tv, "unknown", "display-unreachable")
    clock.leap(11 * 3600)
    wait_display(tv, "unknown", "display-unreachable")
    projector = Projector(host)
    wait_display(tv, "on")
    wait_for("the commands", lambda: projector.commands == ["POWR 1", "INPT 32"])


def test_a_silent_projector_delays_neither_switch_nor_stop(lab: Lab) -> None:
    tv, projector = room(lab, Model(greeting=""))
    enc = case.encoder(lab)
    case.wait_both(enc, tv)
    set_power(tv, "off")
    wait_for("a connection", lambda: projector.connections > 0)
    case.pair(tv, "tv", "enc")
    waiting = projector.connections
    wait_for("the next connection", lambda: projector.connections > waiting)
    case.equal(tv.stop(), 0, "exit status of a stop during a request")


def test_a_refusal_is_a_fault_with_its_remedy(lab: Lab) -> None:
    tv, projector = room(lab, Model(), input="39")
    clock = Clock(lab, "tv")
    tv.stop()
    set_power(tv.start(env=clock.env), "on")
    wait_for("the refusal", lambda: "INPT 39" in projector.commands)
    clock.leap(30)  # until then, the projector may still be starting
    wait_display(tv, "on", "display-not-switched")
    tv.process.wait_log('answers "%1INPT 39" with ERR2 (not supported); correct display.input')
    tv.config["display"]["input"] = "31"
    reload(tv)
    wait_display(tv, "on")
    case.equal(projector.input, "31", "the input")
    projector.model.is_broken = True
    set_power(tv, "off")
    wait_display(tv, "unknown", "display-not-switched")
    tv.process.wait_log("ERR4 (projector failure); check the projector's status lights")


def test_the_check_reads_the_projector_and_switches_nothing(lab: Lab) -> None:
    tv, projector = room(lab, Model(PASSWORD), password_file=str(password_file(lab)))
    projector.is_on = True
    case.exits(case.run_agent(tv, "--check"), 0, "--check")
    case.equal(projector.connections, 0, "connections without --device")
    said = case.exits(case.run_agent(tv, "--check", "--device"), 0, "--device").out
    case.true("display: on, inputs 11 31 32, current input 11\n" in said, said)
    projector.model.greeting = "SSH-2.0-\x1b[2J"
    done = case.run_agent(tv, "--check", "--device")
    case.refused(done, 78, "does not speak PJLink", "SSH-2.0")
    case.true("\x1b" not in done.err, "an escape reaches the terminal")
    password_file(lab).chmod(0o644)
    case.true("chmod 600" in case.run_agent(tv, "--check").err, "a readable password file is reported")
    case.equal(projector.commands, [], "commands")
