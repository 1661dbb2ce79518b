"""Display control by command, appliance and blanking; projectors.py has PJLink, tests/lab/cec.py CEC."""

import json
import signal

import case
from agent import Agent
from appliance import Appliance
from appliance_rack import NETWORK, Rack
from clock import Clock
from display_site import boot, mark_file, mark_of, output, reload, screen, set_power, skip_boot_wait, wait_display
from lab import Lab, wait_for


def test_commands_switch_and_a_status_command_reads_back(lab: Lab) -> None:
    state = lab.dir / "state"
    state.write_text("off\n")
    tv = screen(
        lab, {"type": "command", "on": ["sh", "-c", f"echo ON >{state}"], "off": ["sh", "-c", f"echo off >{state}"]}
    )
    set_power(tv, "on")
    wait_for("the command ran", lambda: state.read_text() == "ON\n")
    wait_display(tv, "unknown")
    tv.config["display"]["status"] = ["cat", str(state)]
    reload(tv)
    wait_display(tv, "on")
    set_power(tv, "off")
    wait_display(tv, "off")

    state.write_text("on\n")  # with the remote control; the reload saves waiting for the next read
    reload(tv)
    wait_display(tv, "on")
    case.equal(output(tv), "volume 100, rotation 0", "the output of a TV that somebody switched on")
    state.write_text("standby\n")
    reload(tv)
    wait_display(tv, "unknown", "display-control-failed")
    tv.process.wait_log('printed ">> standby"; its last line must be')
    set_power(tv, "")
    wait_display(tv, None)


def test_a_status_command_may_fail_while_the_display_starts(lab: Lab) -> None:
    state, asked = lab.dir / "state", lab.dir / "asked"
    tv = screen(
        lab,
        {"type": "command", "on": ["true"], "off": ["true"], "status": ["sh", "-c", f"cat {state} || ! touch {asked}"]},
    )
    set_power(tv, "on")
    wait_for("the status has failed", asked.exists)
    state.write_text("on\n")
    wait_display(tv, "on")
    case.true("failed with exit status" not in tv.process.log(), tv.process.log())


def test_a_command_that_fails_is_reported_and_retried(lab: Lab) -> None:
    cable = lab.dir / "cable"
    tv = screen(lab, {"type": "command", "on": ["/absent/tv"], "off": ["ls", str(cable)]})
    case.true('"/absent/tv" cannot be started; install' in case.run_agent(tv, "--check").err, "--check names it")
    set_power(tv, "off")
    case.equal(wait_display(tv, "unknown", "display-control-failed")["state"], "idle", "the node's state")
    tv.process.wait_log('the "off" command failed with exit status 2: >> ls: cannot access')
    cable.touch()
    wait_display(tv, "unknown")
    set_power(tv, "on")
    tv.process.wait_log('the "on" command cannot be started: No such file')


def test_a_command_that_hangs_is_killed_and_delays_no_switch(lab: Lab) -> None:
    hang = ["sh", "-c", f"mkdir {lab.dir}/started && exec sleep 600; true"]
    tv, enc = screen(lab, {"type": "command", "on": hang, "off": hang}), case.encoder(lab)
    case.wait_both(enc, tv)
    set_power(tv, "off")
    wait_for("the command runs", (lab.dir / "started").exists)
    case.pair(tv, "tv", "enc")
    tv.process.wait_log('the "off" command timed out after 10 s and was killed')
    case.equal(wait_display(tv, "unknown")["state"], "active", "the node's state after the retry")


def test_a_missing_or_wrong_cec_device_is_a_fault(lab: Lab) -> None:
    for number, (device, cause) in enumerate(
        ((lab.dir / "cec0", "most PCs need a USB CEC adapter"), (lab.dir, "is not a CEC device"))
    ):
        tv = screen(lab, {"type": "cec", "device": str(device)}, f"tv-{number}")
        case.true(cause in case.exits(case.run_agent(tv, "--check"), 0, "--check").err, "--check names the cause")
        set_power(tv, "off")
        wait_display(tv, "unknown", "display-control-failed")
        tv.process.wait_log(cause)


def test_without_display_control_off_blanks_and_auto_ends_that_with_a_pairing(lab: Lab) -> None:
    tv, enc = screen(lab, None), case.encoder(lab)
    case.wait_both(enc, tv)
    set_power(tv, "off")
    wait_display(tv, "unknown")
    tv.stop()
    case.equal(output(boot(tv)), "volume 100, muted, rotation 0, blank", "the output after a boot")
    case.equal(tv.process.log().count("output: "), 1, "changes of the output after a boot")
    set_power(tv, "auto")
    case.equal(output(tv), "volume 100, muted, rotation 0, blank", "the output while unpaired")
    case.pair(tv, "tv", "enc")
    case.equal(output(tv), "volume 100, rotation 0", "the output while paired")


def test_an_appliance_switches_its_tv_once_per_stamp(lab: Lab) -> None:
    device = Appliance(lab.host("receiver"), role="decoder", port=80)
    tv = case.decoder(lab, "tv", driver={"type": "jap", "host": device.address})
    set_power(tv, "on")
    wait_for("the TV is on", lambda: device.tv == "on")
    wait_display(tv, "unknown")
    set_power(tv, "off")
    tv.process.wait_log('sent the power command "off"')
    case.equal(device.tv, "off", "the TV")
    tv.stop()
    device.tv = "on"  # with the remote control
    tv.start().wait_state("idle")
    wait_display(tv, "unknown")
    case.equal(device.tv, "on", "the TV after a restart")


def test_a_boot_repeats_an_order_only_if_the_receiver_restarted_too(lab: Lab) -> None:
    device = Appliance(lab.host("receiver"), role="decoder", port=80)
    tv = case.decoder(lab, "tv", driver={"type": "jap", "host": device.address, "hdmi_input": 0})
    set_power(tv, "on")
    tv.process.wait_log("sent the power command")
    tv.stop()
    device.tv = "off"  # with the remote control
    case.equal(commands_so_far(boot(tv), device), ["on"], "commands after a boot of the host alone")
    wait_for("nothing is left to restore", lambda: mark_of(tv)["booted_at"] == 0)
    tv.stop()
    device.uptime = "0:01:30"
    case.equal(commands_so_far(boot(tv), device), ["on"], "commands right after a power cut")
    skip_boot_wait(tv)
    wait_for("the TV is on", lambda: device.cec == ["on", "on"])


def test_off_is_repeated_and_can_select_the_input_first(lab: Lab) -> None:
    device = Appliance(lab.host("receiver"), role="decoder", port=80)
    driver = {"type": "jap", "host": device.address, "select_before_off": True}
    wrong = case.decoder(lab, "wrong", driver={**driver, "hdmi_input": 0}, start=False)
    case.refused(case.run_agent(wrong, "--check"), 78, "select_before_off: true needs an input")
    set_power(case.decoder(lab, "tv", driver=driver), "off")
    wait_for("the commands", lambda: device.cec == ["EF 82 10 00", "off", "off"], explain=lambda: str(device.cec))


def offline_receiver(lab: Lab, power: str) -> tuple[Agent, Rack]:
    """Sets the power of a receiver that refuses connections until rack.decoder() starts it."""
    host = lab.host("agent")
    rack = Rack(lab.host("rack"))
    tv = case.decoder(lab, "tv", host, driver={"type": "jap", "host": str(NETWORK[1]), "hdmi_input": 0})
    set_power(tv, power)
    wait_for("the driver has the command", lambda: mark_of(tv).get("expires_at"))
    return tv, rack


def commands_so_far(tv: Agent, device: Appliance) -> list[str]:
    """A waiting power command is sent before a rotation."""
    degrees = (device.rotation + 90) % 360
    case.exits(tv.yoke("set", "tv", f"rotate={degrees}", "--timeout", "40"), 0, "rotate")
    wait_for("the rotation", lambda: device.rotation == degrees)
    return device.cec


def test_a_command_for_an_offline_receiver_survives_a_restart_and_is_sent_once(lab: Lab) -> None:
    tv, rack = offline_receiver(lab, "on")
    tv.stop()
    tv.start()
    wait_display(tv, "unknown", "device-offline")
    device = rack.decoder()
    tv.process.wait_log("sent the power command")
    case.equal(device.cec, ["on"], "commands after the receiver has returned")
    tv.kill()
    case.equal(commands_so_far(tv.start(), device), ["on"], "commands after another restart")


def test_a_command_for_an_offline_receiver_survives_a_crash_and_a_power_cut(lab: Lab) -> None:
    tv, rack = offline_receiver(lab, "on")
    tv.kill()
    device = rack.decoder()
    tv.start().process.wait_log("sent the power command")
    case.equal(device.cec, ["on"], "commands after a crash")
    rack.unplug(device)
    set_power(tv, "off")
    tv.stop()
    rack.plug(device)
    skip_boot_wait(boot(tv))
    wait_for("the TV is off", lambda: device.cec[:2] == ["on", "off"])


def expire(lab: Lab, power: str) -> tuple[Agent, Appliance]:
    """The agent is stopped, and the receiver has returned too late for the command."""
    tv, rack = offline_receiver(lab, power)
    tv.stop()
    mark_file(tv).write_text(json.dumps({**mark_of(tv), "expires_at": 1}))
    return tv, rack.decoder()


def test_an_expired_off_is_dropped_without_a_fault(lab: Lab) -> None:
    tv, device = expire(lab, "off")
    device.uptime = "0:01:30"
    tv.start().process.wait_log("the power command expired")
    case.equal(commands_so_far(tv, device), [], "commands")
    wait_display(tv, "unknown")


def test_a_restart_does_not_hide_a_tv_that_has_stayed_on(lab: Lab) -> None:
    tv, device = expire(lab, "off")
    device.uptime = "900 days, 1:02:03"
    wait_display(tv.start(), "unknown", "display-not-switched")
    case.equal(commands_so_far(tv, device), [], "commands")


def test_on_waits_for_hours_and_through_a_restart_for_a_receiver_and_for_a_command(lab: Lab) -> None:
    clock, host, rack = Clock(lab, "site"), lab.host("agent"), Rack(lab.host("rack"))
    socket, state = lab.dir / "socket", lab.dir / "state"
    display = {"type": "command", "on": ["cp", str(socket), str(state)], "off": ["true"]}
    tv = case.decoder(lab, "tv", host, start=False, driver={"type": "jap", "host": str(NETWORK[1]), "hdmi_input": 0})
    sign = case.decoder(lab, "sign", host, start=False, more={"display": display})
    for one in (tv, sign):
        one.start(env=clock.env).yoke("set", one.id, "power=on", "--timeout", "40", env=clock.env)
        wait_for("the command waits", lambda one=one: mark_of(one).get("expires_at"))
    clock.leap(11 * 3600)
    for one in (tv, sign):
        one.stop()
        one.start(env=clock.env)
    wait_display(tv, "unknown", "device-offline")
    wait_display(sign, "unknown", "display-control-failed")
    device = rack.decoder()
    socket.touch()
    wait_for("both are on", lambda: device.cec == ["on"] and state.exists(), 60)
    wait_display(tv, "unknown")
    wait_display(sign, "unknown")


def test_an_expired_off_is_a_fault_after_a_lost_network_but_not_after_a_power_cut(lab: Lab) -> None:
    clock = Clock(lab, "site")
    device = Appliance(lab.host("receiver"), role="decoder", port=80)
    tv = case.decoder(lab, "tv", start=False, driver={"type": "jap", "host": device.address, "hdmi_input": 0})
    tv.start(env=clock.env)

    def set_on_clock(power: str) -> None:
        case.exits(tv.yoke("set", "tv", f"power={power}", "--timeout", "40", env=clock.env), 0, power)

    for night, (uptime, faults) in enumerate((("0:01:30", []), ("9:00:00", ["display-not-switched"])), 1):
        set_on_clock("on")
        wait_for("the TV is on", lambda count=night: tv.process.log().count("sent the power command") == count)
        device.give_up_address()
        wait_display(tv, "unknown", "device-offline")
        set_on_clock("off")
        wait_for("the driver has the command", lambda: mark_of(tv).get("expires_at"))
        clock.leap(2 * 3600)
        device.uptime = uptime
        device.take_address(device.address)
        wait_for("the expiry", lambda count=night: tv.process.log().count("power command expired") == count, 60)
        wait_display(tv, "unknown", *faults)
    case.equal(device.cec, ["on", "on"], "commands")


def test_an_expired_on_is_a_fault_and_is_not_sent(lab: Lab) -> None:
    tv, device = expire(lab, "on")
    wait_display(tv.start(), "unknown", "display-not-switched")
    case.equal(commands_so_far(tv, device), [], "commands")
    tv.stop()
    wait_display(boot(tv), "unknown", "display-not-switched")
    set_power(tv, "")
    wait_display(tv, "unknown")


def test_only_a_screen_has_a_display_and_a_bad_reload_changes_nothing(lab: Lab) -> None:
    source = case.encoder(lab, start=False, more={"display": {"type": "cec"}})
    case.refused(case.run_agent(source, "--check"), 78, "display: only a screen")
    tv = screen(lab, {"type": "command", "on": ["true"], "off": ["touch", str(lab.dir / "off")]})
    tv.config["display"] = {"type": "pjlink"}
    tv.write_config()
    tv.process.signal(signal.SIGHUP)
    tv.process.wait_log("display.host: missing")
    set_power(tv, "off")
    wait_for("the old command ran", (lab.dir / "off").exists)
