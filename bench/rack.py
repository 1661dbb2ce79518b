"""One agent for 200 receivers and 40 transmitters, beside 48 separate agents. The devices are fakes."""

import argparse
import pathlib
import re
import statistics
import time

import agent
import appliance
import case
from appliance_rack import Rack
from control import Control
from figures import Samples, say
from installer import Installer
from lab import Lab, Process, preload, wait_for
from node_folder import Folder
from rest import cpu_s

WINDOW_S = 5.0  # one poll of each device
RESTART_S = 2.0  # RestartSec= of the unit
SLOW_FSYNC_MS = 50
MODES = {
    "unified": False,
    "flexible": appliance.Flexible(),
    "flexible-lmparam": appliance.Flexible(reading="stale"),
    "flexible-unconfirmed": appliance.Flexible(reading="stale", lmparam="not found"),
}


class Venue:
    """Each receiver is on the channel of the source that it is paired with."""

    def __init__(self, folder: Folder, rack: Rack, receivers: int, transmitters: int) -> None:
        self.folder = folder
        self.sources = [f"sky-{number + 1}" for number in range(transmitters)]
        self.screens: dict[str, appliance.Appliance] = {}
        for number, source in enumerate(self.sources):
            folder.add_device(source, rack.encoder(channel=number + 1))
        for number in range(receivers):
            self.screens[f"tv-{number + 1}"] = device = rack.decoder(channel=number % transmitters + 1)
            folder.add_device(f"tv-{number + 1}", device, self.sources[number % transmitters])
        self.ids = [*self.sources, *self.screens]


def start_separately(venue: Venue) -> list[Process]:
    """In a control group of their own."""
    processes = []
    for one in venue.ids:
        venue.folder.change(one, network={"interface": "eth0", "group": "239.121.111.108"})
        processes.append(
            venue.folder.host.spawn(f"alone-{one}", [agent.YOKE, "agent", "--config", venue.folder.file(one)])
        )
    for process in processes:
        process.wait_log("media-up")
    return processes


def mib(process: Process, field: str, file: str) -> float:
    found = re.search(rf"^{field}:\s+(\d+) kB", pathlib.Path(f"/proc/{process.pid}/{file}").read_text(), re.MULTILINE)
    assert found
    return int(found.group(1)) / 1024


def at_rest(rounds: int, together: Process, separate: list[Process]) -> None:
    samples = Samples()
    groups = {"together": [together], "separate": separate}
    time.sleep(WINDOW_S)  # the first polls of all devices come at once
    for _ in range(rounds):
        before = {name: sum(cpu_s(one.pid) for one in group) for name, group in groups.items()}
        time.sleep(WINDOW_S)  # what is measured is what they do meanwhile
        samples.add(
            {
                name: 100 * (sum(cpu_s(one.pid) for one in group) - before[name]) / WINDOW_S
                for name, group in groups.items()
            }
        )
    say(
        "rack-rest",
        cpu_percent=samples.median("together"),
        separate_agents=len(separate),
        separate_cpu_percent=samples.median("separate"),
        of_separate=samples.ratio("together", "separate"),
        wanted=1.0,
        separate_pss_mib=sum(mib(one, "Pss", "smaps_rollup") for one in separate),
    )


def read_back(device: appliance.Appliance, since: float) -> tuple[float, int] | None:
    """When the device's channel was first read after its last command, and its requests until then."""
    requests = [one for one in list(device.requests) if one.at > since]
    commands = [
        at
        for at, one in enumerate(requests)
        if re.fullmatch(rb"channel -a \d+" if device.flexible else rb"\d+", one.body)
    ]
    return next(
        (
            (one.at, at + 1)
            for at, one in enumerate(requests)
            if commands and at > commands[-1] and one.path != "/details/device"
        ),
        None,
    )


def run_preset(control: Control, venue: Venue) -> tuple[float, float]:
    """Moves every screen to the next source. Returns the seconds until the last one was read back, and the
    usual requests for one."""
    channels = {screen: device.channel % len(venue.sources) + 1 for screen, device in venue.screens.items()}
    control.call(
        "PUT", "/salvos/next", {"lines": [{"screen": screen, "source": f"sky-{to}"} for screen, to in channels.items()]}
    )
    start, times = time.monotonic(), []
    control.call("POST", "/salvos/next/run", {"timeout_ms": 60000})
    for device in venue.screens.values():
        times.append(wait_for("the read-back", lambda one=device: read_back(one, start)))
    case.equal({screen: device.channel for screen, device in venue.screens.items()}, channels, "channels")
    venue.folder.wait_active(*venue.ids)
    return max(at for at, _ in times) - start, statistics.median(requests for _, requests in times)


def presets(name: str, rounds: int, control: Control, venue: Venue, **more: float) -> None:
    process = venue.folder.process
    assert process
    before = cpu_s(process.pid)
    times, requests = zip(*(run_preset(control, venue) for _ in range(rounds)), strict=True)
    say(
        name,
        screens=len(venue.screens),
        **more,
        s=statistics.median(times),
        most_s=max(times),
        wanted_s=3,
        requests=statistics.median(requests),
        cpu_s=(cpu_s(process.pid) - before) / rounds,
        kernel_drops=venue.folder.status()["kernel_drops"],
    )


def restart(lab: Lab, venue: Venue) -> None:
    """From kill -9 until another host has heard every node announce that it is active."""
    observer = case.observe(lab)
    commands = sum(len(device.commands()) for device in venue.screens.values())
    assert venue.folder.process
    start = time.monotonic()
    venue.folder.process.kill()
    time.sleep(RESTART_S)
    mark = observer.mark()
    process = venue.folder.start()
    wait_for(
        "all are active",
        lambda: (
            len(
                {
                    one.frame["origin"]
                    for one in observer.select("ann", where=lambda body: body["state"] == "active", since=mark)
                }
            )
            == len(venue.ids)
        ),
    )
    say(
        "rack-restart",
        s=time.monotonic() - start,
        wanted_s=10,
        of_which_pause_s=RESTART_S,
        cpu_s=cpu_s(process.pid),
        channel_changes=sum(len(device.commands()) for device in venue.screens.values()) - commands,
    )


def large_venue(rounds: int) -> None:
    with Lab() as lab:
        folder, other, control = Folder(lab.host("server")), Folder(lab.host("old-server")), Control(lab.host("office"))
        devices = Rack(lab.host("rack"))
        venue = Venue(folder, devices, 200, 40)
        separate = start_separately(Venue(other, devices, 40, 8))
        process = folder.start()
        folder.wait_active(*venue.ids)
        at_rest(rounds, process, separate)
        for one in separate:
            one.kill()
        control.start().wait_heard(*venue.ids)
        presets("rack-preset", rounds, control, venue)
        say(
            "rack-memory",
            nodes=len(venue.ids),
            peak_rss_mib=mib(process, "VmHWM", "status"),
            wanted_mib=60,
            pss_mib=mib(process, "Pss", "smaps_rollup"),
        )
        process.end()
        folder.start({"LD_PRELOAD": preload("disk"), "YOKE_TEST_FSYNC_MS": str(SLOW_FSYNC_MS)})
        folder.wait_active(*venue.ids)
        control.wait_heard(*venue.ids)
        presets("rack-preset-slow-disk", min(rounds, 3), control, venue, fsync_ms=SLOW_FSYNC_MS)
        assert folder.process
        folder.process.end()
        folder.start()
        folder.wait_active(*venue.ids)
        restart(lab, venue)


def set_up_bar() -> None:
    """From a host without a site until all 40 screens have confirmed their route."""
    with Lab() as lab:
        server = Installer(lab, has_key=False)
        devices = Rack(lab.host("rack"))
        for number in range(8):
            devices.encoder(channel=number + 1, name=f"Sky {number}")
        for number in range(40):
            devices.decoder(channel=number % 8 + 1, name=f"TV {number}")
        start = time.monotonic()
        sheet = server.succeed("scan", "10.78.0.0/24").out
        scanned = time.monotonic()
        server.add_sheet(sheet)
        added = time.monotonic()
        server.wait_showing({f"tv-{number}": f"sky-{number % 8}" for number in range(40)})
        say(
            "rack-setup",
            devices=len(devices.devices),
            s=time.monotonic() - start,
            wanted_s=15,
            scan_s=scanned - start,
            add_s=added - scanned,
            channel_changes=sum(len(device.commands()) for device in devices.devices),
        )


def modes(rounds: int) -> None:
    """One preset for 200 receivers in each mode, after one in which the agent has learned it."""
    for name, mode in MODES.items():
        with Lab() as lab:
            folder, control = Folder(lab.host("server")), Control(lab.host("office"))
            venue = Venue(folder, Rack(lab.host("rack")), 200, 40)
            for device in venue.screens.values():
                device.flexible = mode
            folder.start()
            folder.wait_active(*venue.ids)
            control.start().wait_heard(*venue.ids)
            run_preset(control, venue)
            presets(f"rack-{name}", rounds, control, venue)


def rack(args: argparse.Namespace) -> None:
    set_up_bar()
    large_venue(args.rounds)
    modes(args.rounds)
