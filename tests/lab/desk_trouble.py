"""Whatever fails around a desk, no key sticks, no old key arrives, and the fault has a name."""

import re
import time

import case
import usb
from building import Building
from guest import KEYBOARD
from lab import wait_for
from node import WAIT_S
from office import CONFIGFS, Computer, Desk, load_modules, office, wait_fault
from usb_encrypted import ask, request
from usb_port import says

GADGET = "/sys/devices/platform/dummy_hcd.0/usb*/*-1"  # as the computer sees it
SOCKET = "/sys/devices/platform/dummy_hcd.0/usb*/*-0:1.0/*-port1"
PS2_DRIVER = "/sys/bus/serio/drivers/atkbd"
AGE_MAX_S = 1  # of a report that a port still accepts


def hold_shift(desk: Desk, computer: Computer) -> None:
    desk.guest.hold("shift")
    computer.input.wait_down("<shift>")


def set_attribute(computer: Computer, pattern: str, value: str) -> None:
    computer.guest.run(f"for file in {pattern}; do echo {value} >$file || exit; done")


def set_polling(board: Computer, device: str, is_on: bool) -> None:
    """The computer stops or starts to fetch reports from the interface 0 (keyboard), 1 (mouse) or *."""
    set_attribute(board, f"{GADGET}/*:1.{device}/*:*/input/*/inhibited", f"{not is_on:d}")


def test_keys_typed_while_the_cable_is_cut_are_discarded(building: Building) -> None:
    with office(building) as (desk, linux, board):
        # TCP survives the short cuts, and retransmits the keys.
        for computer, cut, is_long in (
            (linux, desk, False),
            (board, board, False),
            (linux, linux, True),
            (board, desk, True),
        ):
            desk.select(computer)
            hold_shift(desk, computer)
            cut.guest.cable(False)
            desk.guest.release("shift")
            desk.type("lost")
            computer.input.expect("<shift>")
            if is_long:
                wait_fault(computer.port, "source-unreachable")
                desk.type("lost")
            cut.guest.cable(True)
            desk.wait_ready()
            desk.check_types_at(computer)


def test_an_unplugged_keyboard_releases_its_keys(building: Building) -> None:
    guest = building.desk
    guest.run(f"echo -n serio0 >{PS2_DRIVER}/unbind")
    with office(building) as (desk, linux, board):
        for computer in (linux, board):
            desk.select(computer)
            hold_shift(desk, computer)
            guest.unplug("1")
            computer.input.expect("<shift>")
            wait_fault(desk.input, "no-keyboard")
            guest.plug("1", KEYBOARD)
            desk.input.wait_me("has a keyboard", lambda me: "no-keyboard" not in me["faults"])
            guest.release("shift")
            desk.check_types_at(computer)
    guest.run(f"echo -n serio0 >{PS2_DRIVER}/bind")


def test_agents_that_end_leave_no_key_down(building: Building) -> None:
    with office(building) as (desk, linux, board):
        for computer, node in ((linux, linux.port), (board, board.port), (board, desk.input)):
            desk.select(computer)
            for end in (node.stop, node.kill):
                hold_shift(desk, computer)
                end()
                if end != board.port.kill:  # without the service's ExecStopPost, that gadget stays until the next start
                    computer.input.wait_down()
                desk.guest.release("shift")
                desk.type("lost")
                node.start()
                computer.input.expect("<shift>")
                desk.wait_ready()
                desk.check_types_at(computer)


def test_a_frozen_or_crashed_computer_gets_no_old_keys(building: Building) -> None:
    with office(building) as (desk, linux, board):
        desk.select(linux)
        hold_shift(desk, linux)
        linux.guest.run(f"kill -STOP {linux.port.process}")
        desk.guest.release("shift")
        desk.type("lost")
        time.sleep(AGE_MAX_S)
        linux.guest.run(f"kill -CONT {linux.port.process}")
        linux.input.expect("<shift>")
        desk.check_types_at(linux)

        linux.guest.cut_power()
        desk.type("lost")
        desk.select(board)
        desk.check_types_at(board)
        linux.guest.boot()
        linux.start()  # still paired with the desk
        desk.check_types_at(board)
        linux.wait_free()
        desk.select(linux)
        desk.check_types_at(linux)


def test_a_computer_that_does_not_poll_gets_no_old_keys(building: Building) -> None:
    with office(building) as (desk, _, board):
        guest = board.guest
        desk.select(board)
        # usbhid ignores the first reports after a pause, so only the bus shows whether they have old keys.
        guest.run("modprobe usbmon && mount -t debugfs none /sys/kernel/debug")
        monitor = guest.spawn("usbmon", "cat /sys/kernel/debug/usb/usbmon/0u")

        set_polling(board, "1", False)  # like firmware
        board.warnings.add("input-discarded")
        desk.guest.button("left", True)
        desk.guest.button("left", False)
        desk.guest.move(1000, 0)
        desk.check_types_at(board, "a")
        wait_fault(board.port, "input-discarded")

        set_polling(board, "0", False)
        set_attribute(board, f"{GADGET}/power/control", "auto")
        wait_fault(board.port, "computer-asleep")
        desk.type("lost")
        time.sleep(AGE_MAX_S)
        set_attribute(board, f"{GADGET}/power/control", "on")
        set_polling(board, "*", True)
        desk.check_types_at(board, "b")
        case.equal(board.input.opened, 2, "the devices that the computer has seen")

        set_polling(board, "0", False)  # it hangs, and the bus stays up
        desk.type("lost")
        wait_for("the gadget reconnects", lambda: board.input.opened == 4, WAIT_S)
        desk.check_types_at(board, "c")

        hold_shift(desk, board)
        set_attribute(board, f"{SOCKET}/disable", "1")
        wait_fault(board.port, "computer-asleep")
        board.input.expect("<shift>")
        desk.guest.release("shift")
        desk.type("lost")
        time.sleep(AGE_MAX_S)
        set_attribute(board, f"{SOCKET}/disable", "0")
        desk.check_types_at(board, "d")

        usages = re.findall(r" C Ii:.* 8 = ....(?!00)(..)", guest.read("/run/usbmon"))
        case.equal(usages, ["04", "05", "06", "07"], "the keys on the bus")
        guest.run(f"kill {monitor}; rm /run/usbmon")
        guest.wait_for("the monitor has ended", "umount /sys/kernel/debug")


def test_missing_outputs_and_wrong_peers_have_named_faults(building: Building) -> None:
    guest = building.screen
    keys = building.node(building.desk, "keys", "producer", {"type": "input"}).start()
    ports = {}
    for output, fault, remedy in (
        ("uinput", "no-uinput", "modprobe uinput"),
        ("gadget", "no-usb-gadget", "peripheral mode"),
    ):
        port = ports[output] = building.node(guest, output, "consumer", {"type": "input", "output": output}).start()
        wait_fault(port, fault)
        port.pair("keys", wait="applied")
        says(port, remedy)
        load_modules(guest, output)
        port.wait_me("has recovered", lambda me: (me["state"], me["faults"]) == ("active", []))
        port.unpair()

    second = building.node(guest, "second", "consumer", {"type": "input", "output": "gadget"}).start()
    says(second, "dummy_udc.0 is in use by yoke-gadget")
    second.stop()
    guest.run("rmmod dummy_hcd")
    wait_fault(ports["gadget"], "no-usb-gadget")
    case.equal(guest.run(f"ls {CONFIGFS}/usb_gadget"), "", "the gadgets without a controller")

    usb.export(building, "1-2").start()
    for port, source in ((usb.importer(building).start(), "keys"), (ports["uinput"], "devices")):
        port.wait_hears(source)
        port.pair(source, wait="applied")
        wait_fault(port, "wrong-usb-driver")
        port.stop()
    guest.run("rmmod uinput usb_f_hid")

    ask(building, request("keys", "input") + b"\xff" * 200, port=keys.me()["media"]["input_port"])
    keys.wait_log("the link to tester has ended: the peer sent an invalid message")
    keys.wait_state("active")
