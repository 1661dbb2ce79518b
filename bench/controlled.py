"""What control costs: one click beside `yoke pair`, sixty screens, a panel's switch, and its rest among a thousand nodes."""

import argparse
import concurrent.futures
import statistics
import tempfile
import time

import agent
import case
import web
from control import Control, many_screens
from crowd import Crowd
from figures import BUILD, Samples, say
from lab import Lab, wait_for
from panel import ROUTING, SOURCES, Site
from rest import WINDOW_S, announce, cpu_s, private_kib
from switch import pair_command, ready_pair
from timing import spawn

SCREENS = 60
NODES = 1000
STREAMS = 256
WARM_UP_S = 16  # control is busier for 15 s after it has numbered new nodes


def click(args):
    with Lab() as lab:
        _, dec = ready_pair(lab)
        Control(dec.host).start().wait_heard("enc", "dec")
        switch, pair = spawn(dec.host, 10 * args.rounds, ("exit", [BUILD / "yoke", "switch", "dec", "--to", "enc"]), ("exit", pair_command(dec)))
    say("control-click", ms=switch.median_ms, pair_ms=pair.median_ms, of_pair=switch.of(pair), wanted=1.0)


def wall(args):
    """Real agents. Each has a disk of its own on a site; here they save into memory, not one after the other."""
    tempfile.tempdir, usual = "/dev/shm", tempfile.tempdir
    with Lab() as lab:
        tempfile.tempdir = usual
        running = Control(lab.host("office")).start()
        sources = [case.encoder(lab, name, running.host, media={"of": name}).id for name in ("sat", "pc")]
        running.wait_heard(*sources, *(one.id for one in many_screens(lab.host("wall"), SCREENS)))
        times = []
        for number in range(args.rounds):
            time.sleep(0.5)  # nobody clicks faster
            start = time.monotonic()
            case.equal(set(running.switch(["*"], sources[number % 2]).values()), {"saved"}, "outcomes")
            times.append(1000 * (time.monotonic() - start))
    say("control-wall", screens=SCREENS, ms=statistics.median(times), most_ms=max(times), wanted_ms=200)


def settings(args: argparse.Namespace) -> None:
    """A setting and a switch in turns, for the same sixty real agents, until the last one has confirmed."""
    tempfile.tempdir, usual = "/dev/shm", tempfile.tempdir
    with Lab() as lab:
        tempfile.tempdir = usual
        running, samples = Control(lab.host("office")).start(), Samples()
        sources = [case.encoder(lab, name, running.host, media={"of": name}).id for name in ("sat", "pc")]
        running.wait_heard(*sources, *(one.id for one in many_screens(lab.host("wall"), SCREENS)))

        def time_ms(change: dict[str, object]) -> float:
            time.sleep(0.5)  # nobody clicks faster
            start = time.monotonic()
            answer = running.call("POST", "/switch", {"screens": ["*"], "timeout_ms": 60000, **change})
            elapsed_ms = 1000 * (time.monotonic() - start)
            case.equal([line["outcome"] for line in answer["results"]], ["saved"] * SCREENS, "outcomes")
            return elapsed_ms

        for number in range(4 * args.rounds):
            samples.add({"switch": time_ms({"source": sources[number % 2]}), "setting": time_ms({"set": {"volume": number % 100}})})
    say("control-settings", screens=SCREENS, ms=samples.median("setting"), switch_ms=samples.median("switch"),
        of_switch=samples.ratio("setting", "switch"), wanted=1.5)


def panels(args):
    """From a Videohub client's request until it, nineteen other panels and a stream of the API have the route."""
    with Lab() as lab:
        site = Site(lab, screens=1)
        clients = [site.hub() for _ in range(15)] + [site.line().send("WATCH\n") for _ in range(5)]
        events, times = site.control.send("GET", "/events").getresponse(), []
        for number in range(10 * args.rounds):
            time.sleep(0.2)
            start, source = time.monotonic(), 1 + number % 2
            clients[0].request(ROUTING, f"0 {source}")
            for client in clients:
                client.wait_routes([source])
            next(line for line in events if f'"shows":"{SOURCES[source - 1]}"' in line.decode())
            times.append(1000 * (time.monotonic() - start))
    say("control-panels", panels=len(clients), ms=statistics.median(times), most_ms=max(times), wanted_ms=100)


def under_load(args):
    """A click beside `yoke pair`, while the web has 256 streams and another screen is switched 60 times a second."""
    with Lab() as lab:
        enc, dec = ready_pair(lab)
        running, crowd, switches = Control(dec.host).start(), Crowd(lab.host("crowd")), []
        crowd.add("tv", "consumer", "TV")
        running.wait_heard("enc", "dec", "tv")
        who = f"Authorization: Bearer {running.link('wall', 'viewer').split('=')[1]}"
        dec.host.spawn("readers", ["sh", "-c", f"exec nice curl -s --noproxy '*' -Z --parallel-immediate --parallel-max {STREAMS} -H '{who}' "
                                               f"'http://127.0.0.1:9755/api/v1/events?after=[1-{STREAMS}]' >/dev/null"])
        wait_for("the streams", lambda: f"streams {STREAMS}\n".encode() in web.ask(dec.host, 9755, "/metrics", headers=[who]).body)
        start, before = time.monotonic(), cpu_s(running.process.pid)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            clicks = pool.submit(spawn, dec.host, 100 * args.rounds, ("exit", [BUILD / "yoke", "switch", "dec", "--to", "enc"]), ("exit", pair_command(dec)))
            while not clicks.done():
                switches.append(running.switch(["tv"], enc.id if len(switches) % 2 else None))
                time.sleep(max(0, start + len(switches) / 60 - time.monotonic()))
        seconds, (switch, pair) = time.monotonic() - start, clicks.result()
        say("control-load", streams=STREAMS, switches_per_s=len(switches) / seconds, cpu_percent=100 * (cpu_s(running.process.pid) - before) / seconds,
            ms=switch.median_ms, pair_ms=pair.median_ms, of_pair=switch.of(pair), wanted=1.0)


def at_rest(args):
    samples = Samples()
    with Lab() as lab:
        running, key = Control(lab.host("office")).start(), agent.key_file(lab.agent_dir)
        processes = {"control": running.process,
                     "snooper": lab.host("snoop").spawn("snooper", [BUILD / "yoke-snoop", "-q", "--interface", "eth0", "--psk-file", key])}
        announce(lab.host("crowd"), key, NODES)
        wait_for("all have numbers", lambda: sum(bool(device["number"]) for device in running.devices().values()) == NODES)
        streams = [running.send("GET", "/events").getresponse() for _ in range(STREAMS)]
        time.sleep(WARM_UP_S)
        for _ in range(args.rounds):
            before = {name: cpu_s(process.pid) for name, process in processes.items()}
            time.sleep(WINDOW_S)  # what is measured is what they do meanwhile
            samples.add({name: cpu_s(process.pid) - before[name] for name, process in processes.items()})
        memory = private_kib(running.process.pid)
    say("control-rest", nodes=NODES, streams=len(streams), cpu_percent=100 * samples.median("control") / WINDOW_S,
        of_snooper=samples.ratio("control", "snooper"), wanted=2.0, private_kib=memory, wanted_kib=16384)


def control(args):
    for figure in (click, wall, settings, panels, under_load, at_rest):
        figure(args)
