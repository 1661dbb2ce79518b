"""Samsung, LG and Sony displays: the agent and setup against tests/lib/signage.py, and its Samsung against
samsung-mdc."""

import importlib.util
import json
import os
import subprocess
import sys

import agent
import case
from adding_displays import ADD, ScreenHost
from appliance import Appliance
from clock import Clock
from display_site import reload, screen, wait_display
from lab import Lab, wait_for
from signage import Display, Lg, Quirks, Samsung, Sony

CLIENT = """
import asyncio, samsung_mdc
async def main():
    async with samsung_mdc.MDC("127.0.0.1") as mdc:
        for call, values in ((mdc.power, []), (mdc.input_source, []),
                             (mdc.power, ["ON"]), (mdc.input_source, ["HDMI2"]),
                             (mdc.input_source, []), (mdc.input_source, ["HDMI4"]),
                             (mdc.power, ["OFF"]), (mdc.power, [])):
            try:
                print((await call(1, values))[0].name)
            except samsung_mdc.exceptions.NAKError:
                print("NAK")
asyncio.run(main())
"""


def test_a_third_party_client_agrees_with_the_samsung(lab: Lab) -> None:
    if importlib.util.find_spec("samsung_mdc") is None:
        raise case.Skip("python3-samsung-mdc is not installed; Debian 13 has it")
    host = lab.host("client")
    display = Samsung(host, Quirks(id=1, is_in_pc_mode=True))
    case.equal(
        host.run([sys.executable, "-c", CLIENT]).split(),
        ["OFF", "NAK", "ON", "HDMI2", "HDMI2_PC", "NAK", "OFF", "OFF"],
        "the answers",
    )
    case.equal(display.commands, ["on", "input 2", "off"], "the commands")


def test_each_make_is_switched_set_to_its_input_and_read_back(lab: Lab) -> None:
    host = lab.host("screens")
    samsung, lg, sony = displays = (
        Samsung(host, Quirks(id=1, is_in_pc_mode=True, splits=True)),
        Lg(host, Quirks(id=300, is_in_pc_mode=True, hangs_up=True), port=5000),
        Sony(host, Quirks(splits=True)),
    )
    receiver = Appliance(host, role="decoder")
    screens = (
        screen(lab, samsung.config(input="hdmi2", id=1), "samsung", host),
        screen(lab, lg.config(input="hdmi2", id=300), "lg", host),
        case.decoder(
            lab,
            "sony",
            host,
            driver={"type": "jap", "host": receiver.address, "port": receiver.port},
            more={"display": sony.config(input="hdmi2")},
        ),
    )

    def set_power(value: str) -> None:
        case.exits(screens[0].yoke("set", *(tv.id for tv in screens), f"power={value}", "--timeout", "40"), 0, "set")

    set_power("on")
    wait_for("all inputs are selected", lambda: all(display.input == 2 for display in displays))
    for tv, raw in zip(
        screens,
        ('"aa 14 01 01 23 39" -> "aa ff 01 03 41 14 23 7b"', '"xb 12c 91" -> "b 12c OK91x"', "*SCINPT0000000100000002"),
        strict=True,
    ):
        wait_display(tv, "on")
        tv.process.wait_log(raw)
        said = case.exits(case.run_agent(tv, "--check", "--device"), 0, "--device").out
        case.true("display: on, current input hdmi2\n" in said and "display: raw answers: " in said, said)
    for tv, display, number, said in zip(
        screens, displays, (1, 0, 0), ("hdmi2, but hdmi1", "hdmi2, but 0xe0", "hdmi2"), strict=True
    ):
        tv.stop()  # a start reads the display at once
        display.input = number
        wait_display(tv.start(), "on", "display-wrong-input")
        tv.process.wait_log(f"does not show {said}")
    lg.quirks.refuses = "power"
    set_power("off")
    wait_display(screens[1], "on", "display-not-switched")
    screens[1].process.wait_log("refuses to switch off")
    for tv, display in (screens[0], samsung), (screens[2], sony):
        wait_display(tv, "off")
        case.equal(display.commands, ["on", "input 2", "off"], f"the commands to {tv.id}")
    case.equal(receiver.cec, [], "the receiver's own CEC commands")
    samsung.is_on = True  # with the remote control
    reload(screens[0])
    wait_display(screens[0], "on")


def test_a_request_outlasts_the_neighbours_on_a_serial_line(lab: Lab) -> None:
    host = lab.host("screens")
    for make, neighbours in (
        (Samsung, bytes.fromhex("aaff07034111015c") * 90),
        (Lg, b"a 07 OK01x" * 90),
        (Lg, b"K01x"),
    ):
        display = make(host, Quirks(busy=2, neighbours=neighbours))
        tv = screen(lab, display.config(), f"tv-{len(neighbours)}", host)
        said = case.exits(case.run_agent(tv, "--check", "--device"), 0, "--device").out
        case.true("display: off\n" in said and said.count("->") == 1 and display.quirks.busy == 0, said)
        display.close()


def test_setup_finds_the_id_and_refuses_mistakes(lab: Lab) -> None:
    box = ScreenHost(lab)
    samsung, lg = Samsung(box.host, Quirks(id=1, hangs_up=True)), Lg(box.host)
    for words, status, said in (
        ("samsung", 64, "samsung, lg or sony"),
        ("lg:127.0.0.1 --input 31", 64, '"hdmi1" to "hdmi4"'),
        ("lg:127.0.0.1 --display-id 0", 64, "out of range"),
        ("lg:127.0.0.1 --display-id one", 64, "not a number"),
        ("sony:127.0.0.1 --display-id 1", 64, "only Samsung and LG"),
        ("none --test-power", 64, "requires --power"),
        ("sony:127.0.0.1", 78, "Connection refused"),
        ("samsung:127.0.0.1 --display-id 0", 78, "its address and ID"),
    ):
        case.refused(box.add("--power", *words.split()), status, said)
    for reply, said in (
        (b"MDCSTART<<TLS>>", "requires TLS and a PIN, which yoke does not support"),
        (b"SSH-2.0-x\r\n", '"SSH-2.0-x", which is not a valid answer in Samsung MDC'),
        (b"\x1b[2J", '"1b 5b 32 4a"'),
        (bytes.fromhex("aaff000341110156"), "not a valid answer"),
        (bytes.fromhex("aaff07034111015c"), "the ID 7 instead of 0"),
    ):
        samsung.quirks.reply = reply
        case.refused(box.add("--power", "samsung:127.0.0.1"), 78, said)
    samsung.quirks.reply = None
    case.equal(box.files(), [], "files after the refusals")

    done = case.exits(box.add("--power", "samsung:127.0.0.1", "--input", "hdmi1"), 0, "add")
    case.true("yoke change hall --test-power" in done.err, done.err)
    case.equal(
        json.loads((box.etc / "hall.json").read_text())["display"], samsung.config(input="hdmi1", id=1), "the member"
    )
    twin = subprocess.run(
        box.host.inside([box.program, *ADD[:2], "twin", *ADD[3:], "--power", "samsung:127.0.0.1"]),
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
        timeout=120,
    )
    case.refused(agent.Result(twin, 0), 78, "hall already controls this display")
    case.equal(samsung.commands + lg.commands, [], "commands")


def check_off_and_on(box: ScreenHost, clock: Clock, display: Display, *words: str, answer: str = "") -> tuple[int, str]:
    """Runs yoke on a terminal. Its clock leaps while it is not talking to the display."""
    ours, theirs = os.openpty()
    os.write(ours, answer.encode())
    display.is_on, display.commands = True, []
    with subprocess.Popen(
        box.host.inside([box.program, *words]),
        stdin=theirs,
        stdout=theirs,
        stderr=theirs,
        env={**os.environ, **clock.env},
    ) as process:

        def has_ended() -> bool:
            if display.commands and display.is_idle() and not display.is_booting:
                clock.leap(2)
            if display.dropped > 3:  # more than the request for "on" retries
                display.settle()
            return process.poll() is not None

        wait_for("the check", has_ended, 60)
    said = os.read(ours, 65536).decode()
    os.close(ours)
    os.close(theirs)
    return process.returncode, said


def test_the_off_and_on_check_finds_a_display_without_network_standby(lab: Lab) -> None:
    box, clock = ScreenHost(lab), Clock(lab, "setup")
    display = Samsung(box.host, Quirks(has_network_standby=False))
    status, said = check_off_and_on(
        box, clock, display, *ADD, "--power", "samsung:127.0.0.1", "--input", "hdmi3", answer="y\n"
    )
    case.true(status == 78 and "switched off, but not on again" in said and "enable network standby" in said, said)
    case.equal((display.commands, box.files()), (["off"], []), "commands and files")

    display.quirks, display.dropped = Quirks(boots=True), 0
    case.exits(box.add("--power", "samsung:127.0.0.1", "--input", "hdmi3"), 0, "add")
    status, said = check_off_and_on(box, clock, display, "change", "hall", "--test-power", "--no-service")
    case.true(status == 0 and "checked: the display switched off and on" in said, said)
    case.equal(display.commands, ["off", "on", "input 3"], "the commands")
