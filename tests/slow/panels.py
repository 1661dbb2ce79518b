"""Twenty panels for MINUTES, while screens and control restart and cables are cut."""

import os
import pathlib
import random
import re
import time

from case import equal, true
from lab import preload, wait_for
from panel import LOCKS, ROUTING, SOURCES, Hub, Line, Site

LASTING_S = 60 * max(11, int(os.environ.get("MINUTES", "60")))
SCREENS = 8
WARM_UP_S = 360  # until control's rings of events and of undo are full
HEAP_GROWTH_KIB = 128  # in an hour, a leak of 16 bytes a request is more
RESIDENT_GROWTH_KIB = 1024  # gaps in the heap, and its highest use


class Panel:
    """Connects again only when its connection has broken, so nothing else can bring it into step."""

    def __init__(self, site, number):
        self.kind, self.host, self.address = Line if number % 3 == 0 else Hub, site.desks[number % len(site.desks)], site.control.host.address
        self.client = None

    def do(self, action):
        try:
            self.client = self.client or self.kind(self.host, self.address, timeout=0.2).send("WATCH\n" if self.kind is Line else "")
            return action(self.client.catch_up())
        except OSError:
            self.client = None
            return None

    def press(self, dice):
        screen, source = dice.randint(1, SCREENS), dice.randint(0, len(SOURCES))
        everywhere = "".join(f"{ROUTING}\n{output} {source}\n\n" for output in range(SCREENS))
        texts = {Hub: (f"{ROUTING}\n{screen - 1} {source}\n\n", everywhere, f"{LOCKS}\n{screen - 1} O\n\n", f"{LOCKS}\n{screen - 1} F\n\n", "what\n\n"),
                 Line: (f"ROUTE {screen} {source}\n", f"{source}*{screen}!", f"LOCK {screen} 1\n", f"UNLOCK {screen}\n", "what\n")}
        self.do(lambda client: client.send(dice.choices(texts[self.kind], (20, 3, 1, 5, 1))[0]))

    def is_in_step(self, routes, owners):
        locks = {output: "U" if owner is None else "O" if owner == f"panels@{self.host.address}" else "L" for output, owner in enumerate(owners)}
        return self.do(lambda client: client.send("\n").routes == routes and (self.kind is Line or client.items[LOCKS] == locks))


def wait_in_step(site, panels):
    def out_of_step():
        routes, devices = dict(enumerate(site.saved(), 1)), site.control.devices()
        owners = [(devices[one.id]["lock"] or {}).get("by") for one in site.screens]
        return [number for number, panel in enumerate(panels) if not panel.is_in_step(routes, owners)]
    wait_for("all panels show what the screens have saved", lambda: not out_of_step(), explain=out_of_step)


def play(panels, dice, seconds):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        dice.choice(panels).press(dice)
        time.sleep(dice.uniform(0, 0.3))


def play_round(site, panels, dice, may_restart_control):
    host, screen = dice.choice([site.wall, site.control.host, *site.desks]), dice.choice(site.screens)
    host.unplug()
    play(panels, dice, dice.uniform(0, 10))
    host.plug()
    screen.kill()
    play(panels, dice, dice.uniform(0, 10))
    screen.start(wait=False)
    if may_restart_control:
        dice.choice((site.control.process.kill, site.control.process.end))()
        site.control.start({"LD_PRELOAD": preload("heap")})
    dice.choice(panels[:5]).client = None
    play(panels, dice, 10)
    wait_in_step(site, panels)


def memory_kib(site):
    """Allocated and resident, when nothing is under way."""
    time.sleep(10)
    process = site.control.process
    return (min(map(int, re.findall(r"heap-kib=(\d+)\n", process.log())[-5:])),
            int(re.search(r"Anonymous:\s+(\d+)", pathlib.Path(f"/proc/{process.pid}/smaps_rollup").read_text())[1]))


def test_twenty_panels_stay_in_step_and_memory_stays_level(lab):
    """Control restarts in the first quarter only: a leak needs one long life to show."""
    seed = int(os.environ.get("SEED", random.randrange(10**6)))
    print(f"SEED={seed}", flush=True)
    site, dice, start = Site(lab, SCREENS, desks=4), random.Random(seed), time.monotonic()
    site.call("PUT", "/accounts/panels", {"role": "admin"})
    panels, rounds, memory = [Panel(site, number) for number in range(20)], 0, []
    for until_s in (LASTING_S / 4, LASTING_S / 4 + WARM_UP_S, LASTING_S):
        while time.monotonic() < start + until_s:
            play_round(site, panels, dice, not memory)
            rounds += 1
        memory.append(memory_kib(site))
        print(f"{until_s / 60:.0f} min: in step after each of {rounds} rounds, {site.control.lives} lives, KiB allocated and resident {memory[-1]}", flush=True)
    equal({row["surface"] for row in site.call("GET", "/log?limit=1000")["rows"]} & {"videohub", "line"}, {"videohub", "line"}, "who switched last")
    true(memory[2][0] <= memory[1][0] + HEAP_GROWTH_KIB and memory[2][1] <= memory[1][1] + RESIDENT_GROWTH_KIB, "the memory has grown")


test_twenty_panels_stay_in_step_and_memory_stays_level.limit_s = LASTING_S + 600
