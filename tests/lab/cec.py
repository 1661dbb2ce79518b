"""HDMI CEC with a real kernel. vivid emulates the cable, and cec-follower of v4l-utils is the TV.

/dev/cec0 is the TV's side, /dev/cec1 the screen's.
"""

import contextlib
from collections.abc import Iterator

import case
from building import Building
from guest import Guest
from node import Node

VIVID = "modprobe vivid num_inputs=1 input_types=3 num_outputs=1 output_types=1 node_types=0x101"
CABLE = "hdmi_000_0_is_connected_to"  # in newer kernels; 2 is the output, and 0 is unplugged
ASK_FOR_SOURCE = "cec-ctl -d0 --request-active-source | grep -q 'phys-addr: 1.0.0.0'"
ROUTE_TO = "cec-ctl -d0 --routing-change orig-phys-addr=1.0.0.0,new-phys-addr="
CLAIMS = 'grep -c " ACTIVE_SOURCE" /run/bus.log'


class Room:
    def __init__(self, building: Building) -> None:
        self.guest: Guest = building.screen
        self.node: Node = building.node(
            self.guest, "tv", "consumer", {"type": "null"}, kind="hdmi", display={"type": "cec", "device": "/dev/cec1"}
        )
        self.follower: int | None = None
        self.has_cable_control = CABLE in self.guest.run("v4l2-ctl -d0 --list-ctrls")
        if self.has_cable_control:
            self.guest.run(f"v4l2-ctl -d0 -c {CABLE}=2")

    def hot_plug(self, present: bool) -> None:
        """The cable carries CEC in either case. In newer kernels, the signal follows the TV's EDID."""
        if not self.has_cable_control:
            self.guest.run(f"v4l2-ctl -d1 -c display_present={int(present)}")
        if present or self.has_cable_control:
            self.guest.run("v4l2-ctl -d0 --clear-edid")
        if present:
            # Newer kernels add the number of the input to this address.
            self.guest.run(f"v4l2-ctl -d0 --set-edid type=hdmi,pa={0 if self.has_cable_control else 1}.0.0.0")
        address = "1.0.0.0" if present else "f.f.f.f"
        self.guest.wait_for(
            f"the screen has address {address}", f"cec-ctl -d1 | grep -q 'Physical Address *: {address}'"
        )

    def start_tv(self, *options: str) -> None:
        self.stop_tv()
        self.guest.run("cec-ctl -d0 --tv && : >/run/follower.log")
        self.follower = self.guest.spawn("follower.log", f"cec-follower -d0 -s {' '.join(options)}")
        self.guest.wait_for("the TV follows", "grep -q 'Initial Event' /run/follower.log")

    def stop_tv(self) -> None:
        if self.follower is not None:
            self.guest.run(f"kill {self.follower}")
            self.guest.wait_for("the follower has ended", f"! kill -0 {self.follower}")
            self.follower = None

    @contextlib.contextmanager
    def listening(self) -> Iterator[None]:
        """Writes the messages that the TV sends and receives to /run/bus.log."""
        self.guest.run(": >/run/bus.log")
        monitor = self.guest.spawn("bus.log", "cec-ctl -d0 --monitor --skip-info")
        self.guest.wait_for("the monitor listens", "grep -q 'Initial Event' /run/bus.log")
        yield
        self.guest.run(f"kill {monitor}")

    def claims_during_off(self) -> int:
        """Sets power=off on a TV that ignores it. Returns the number of Active Source messages since listening
        began."""
        self.set_power("off")
        self.guest.wait_for("four attempts", "[ $(grep -c STANDBY /run/bus.log) -ge 4 ]")
        self.wait("on", "display-not-switched")
        return int(self.guest.call(CLAIMS).out)

    def set_power(self, value: str) -> None:
        result = self.node.yoke(f"set tv power={value} --timeout 50")
        case.equal(result.status, 0, repr(result))

    def wait(self, state: str, *faults: str) -> None:
        self.node.wait_me(
            f"display {state}, faults {faults}",
            lambda me: (me.get("display"), me["faults"], me["state"]) == (state, list(faults), "idle"),
        )


@contextlib.contextmanager
def room_of(building: Building) -> Iterator[Room]:
    building.screen.run(VIVID)
    room = Room(building)
    yield room
    room.node.stop()
    room.stop_tv()
    room.guest.run("rmmod vivid && rm -rf /run/yoke /disk/*.display")


def test_a_tv_is_switched_read_back_and_left_to_its_remote_control(building: Building) -> None:
    with room_of(building) as room:
        guest, node = room.guest, room.node
        room.start_tv("--standby")
        node.start().wait_state("idle")
        case.true("Logical Addresses          : 0" in guest.run("cec-ctl -d1"), "unset power claims an address")
        said = guest.run(f"yoke agent --config {node.config_file} --check --device")
        case.true("display: off, this host has CEC address 1.0.0.0" in said, said)

        room.set_power("on")
        room.wait("on")
        guest.wait_for("the screen is the active source", ASK_FOR_SOURCE)
        guest.run("cec-ctl -d0 --routing-change orig-phys-addr=1.0.0.0,new-phys-addr=2.0.0.0")
        case.true(guest.call(ASK_FOR_SOURCE).status != 0, "it takes the input back from another source")

        room.start_tv("--standby")  # the remote control
        guest.run("cec-ctl -d0 --to 15 --standby")
        room.wait("off")
        node.stop()
        node.start()
        room.wait("off")

        room.start_tv()
        room.set_power("off")
        node.wait_log("reports that it is cooling down")
        room.wait("off")


def test_a_tv_that_routes_to_itself_while_it_starts_gets_the_input_again(building: Building) -> None:
    with room_of(building) as room:
        guest = room.guest
        room.start_tv("--standby")
        room.node.start()
        with room.listening():
            room.set_power("on")
            # The TV's move has to fall within 30 s of its start, so the guest makes it by itself.
            guest.spawn("route.log", f"sh -c 'until [ $({CLAIMS}) -ge 3 ]; do sleep 1; done; {ROUTE_TO}0.0.0.0'")
            guest.wait_for("the TV has left our input", "grep -q ROUTING_CHANGE /run/bus.log")
            guest.wait_for(
                "the input is selected again", "sed 1,/ROUTING_CHANGE/d /run/bus.log | grep -q ' ACTIVE_SOURCE'"
            )
        room.wait("on")
        guest.run(f"{ROUTE_TO}2.0.0.0")
        room.wait("on", "display-wrong-input")


def test_a_tv_that_ignores_standby_is_not_pulled_from_another_input(building: Building) -> None:
    with room_of(building) as room:
        guest = room.guest
        room.start_tv("--ignore", "all,0x36")
        room.node.start()
        room.set_power("on")
        room.wait("on")
        guest.wait_for("the screen is the active source", ASK_FOR_SOURCE)
        guest.run(f"{ROUTE_TO}2.0.0.0")
        room.wait("on", "display-wrong-input")
        with room.listening():
            case.equal(room.claims_during_off(), 0, "selections while somebody watches another input")
        room.node.wait_log("never switch off by CEC")
        with room.listening():  # before the TV returns, because a retry of the first "off" may select the input
            guest.run(f"{ROUTE_TO}1.0.0.0")
            case.equal(room.claims_during_off(), 1, "selections while the TV may show our input")


def test_a_tv_without_hot_plug_is_woken_and_an_unplugged_adapter_is_a_fault(building: Building) -> None:
    with room_of(building) as room:
        room.start_tv("--standby")
        room.hot_plug(False)
        room.node.start()
        room.set_power("on")
        room.guest.wait_for("the TV wakes", "grep -q 'Changing state to on' /run/follower.log")
        room.hot_plug(True)
        room.wait("on")

        room.stop_tv()
        room.guest.run("echo vivid.0 >/sys/bus/platform/drivers/vivid/unbind")
        room.wait("unknown", "display-control-failed")
        room.guest.wait_for(
            "the agent has closed the adapter", f"! ls -l /proc/{room.node.process}/fd | grep -q /dev/cec"
        )


def test_a_tv_without_cec_a_deaf_one_and_a_forbidden_device_are_faults(building: Building) -> None:
    with room_of(building) as room:
        guest, node = room.guest, room.node
        node.start()
        room.set_power("on")
        room.wait("unknown", "display-unreachable")
        node.wait_log("the TV does not acknowledge CEC messages; enable CEC")

        room.start_tv("--standby", "--ignore", "all,0x04")
        room.set_power("on")
        room.wait("off", "display-not-switched")
        node.wait_log("has not switched on (its state is off); enable CEC")

        node.stop()
        guest.run("chown -R nobody /disk /run/yoke")
        node.start(user="nobody")
        node.wait_log("cannot open /dev/cec1: Permission denied; install the drop-in cec.conf")
        room.wait("unknown", "display-control-failed")
        guest.run("chown root /disk")


def test_yoke_add_installs_the_drop_in_for_the_agent(building: Building) -> None:
    with room_of(building) as room:
        guest = room.guest
        room.node.start()
        pretend = (
            "/usr/local/bin/yoke-player.so /run/systemd/system/yoke-agent@.service "
            "/run/systemd/system/yoke-screen@.service"
        )
        guest.run(
            f"mkdir -p /run/systemd/system /etc/yoke /var/lib/yoke && touch {pretend} && cp /disk/site.psk /etc/yoke"
        )
        result = guest.call("yoke add screen bar --display :0 --power cec:/dev/cec1 --interface eth0 --dry-run")
        guest.run(f"rm -r {pretend} /run/systemd /etc/yoke /var/lib/yoke")
        case.true(result.status == 0 and "warning: /dev/cec1: the TV does not acknowledge" in result.err, repr(result))
        case.true(
            '"device": "/dev/cec1"' in result.out
            and "/cec.conf /etc/systemd/system/yoke-agent@bar.service.d/" in result.out,
            result.out,
        )
