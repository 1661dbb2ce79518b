"""On seeded random sites, the check before an edit and the schedules' problems are those of 0.8.0, which planned all."""

import collections
import random
import re

from api import Client
from case import equal, true
from control import Control
from crowd import Crowd
from old_nodes import released_yoke, start_with

SCREENS, PORTS = [f"tv-{n}" for n in range(14)], ["port-0", "port-1"]
SOURCES, USB = [f"src-{n}" for n in range(5)], "keys"
ROOMS = ["a", "b", "c", "d"]
PATTERNS = ["*", "tv-1*", "Bar*", "* 1", "port-*"]
NAMES = ["Bar 1", "Bar 2", "Door 1", "tv-3", "src-2", "Bar*", None]
OWNERS = ["admin", "all", "some", "few"]
OFFLINE = [*SCREENS[::3], *SOURCES[:2]]
ABILITIES = ["fallback", "power", "rotate", "tile", "tv_channel", "volume"]
SEEDS, STEPS = 12, 400
LATER = ("kept-source", "kept-fallback")  # dependents that 0.8.0 did not list


class Dice(random.Random):
    """Its edits are a method, a path and a body. Both servers must refuse the same ones."""

    def some(self, items, most):
        return self.sample(items, self.randint(0, most))

    def line(self, word):
        settings = self.choice([{"power": "on"}, {"rotate": 90}, {"fallback": self.choice(SOURCES)}])
        source = {"source": USB if word.startswith("port") else self.choice(SOURCES)}
        return {"screen": word, **self.choice([source, source, {"set": settings}, {**source, "set": settings}])}

    def preset(self):
        words = [*self.some(SCREENS + PORTS, 6), *(f"room:{room}" for room in self.some(ROOMS, 2))]
        lines = [self.line(word) for word in (*words, *self.some(PATTERNS, self.choice([0, 0, 1, 2])))]
        if self.random() < 0.3:
            source = self.choice(SOURCES)
            pair = self.sample([screen for screen in SCREENS if screen not in words], 2)
            lines += [{"screen": one, "source": source, "tile": [1, 2, 1, n]} for n, one in enumerate(pair, 1)]
        channels = dict.fromkeys(self.some(SOURCES, self.choice([0, 1])), "5")
        body = {"lines": lines, "channels": channels, "by_room": self.random() < 0.3}
        return "PUT", f"/salvos/p{self.randrange(8)}", body

    def account(self):
        name = self.choice(OWNERS[1:])
        rooms = None if name == "all" else self.some(ROOMS, 3)
        return (
            "PUT",
            f"/accounts/{name}",
            {"role": self.choice(["operator", "operator", "admin", "staff"]), "rooms": rooms},
        )

    def edit(self):
        room, screen, source = f"/rooms/{self.choice(ROOMS)}", f"/screens/{self.choice(SCREENS)}", self.choice(SOURCES)
        common = [
            ("PUT", room, {"screens": self.some(SCREENS + PORTS, 6)}),
            ("PUT", room, {"sources": self.some([*SOURCES, USB], 4)}),
            ("PUT", screen, {"name": self.choice(NAMES)}),
            ("PUT", f"/sources/{source}", {"everywhere": self.random() < 0.7}),
        ]
        return self.choice(
            [
                *common * 2,
                ("PUT", room, {"name": self.choice([*ROOMS, "e"])}),
                ("DELETE", room, {}),
                ("PUT", screen, {"number": None}),
                ("PUT", screen, {"replaces": self.choice(SCREENS)}),
                ("PUT", f"/screens/{self.choice(PORTS)}", {"follows": self.choice(SCREENS)}),
                ("PUT", screen, {"follows": self.choice([*SCREENS, None])}),
                ("PUT", f"/sources/{source}", self.choice([{"number": None}, {"name": self.choice(NAMES)}])),
                ("PUT", f"/sources/{source}", {"replaces": self.choice(SOURCES)}),
                ("PUT", f"/walls/{self.choice(['w', 'tv-3'])}", {"layout": "1x2", "screens": self.sample(SCREENS, 2)}),
                ("DELETE", f"/salvos/p{self.randrange(8)}", {}),
                self.account(),
                self.preset(),
            ]
        )


class Twins:
    """Both releases with the same site."""

    def __init__(self, lab, hosts, seed):
        self.servers = [Control(host, site={"time_zone": "UTC"}) for host in hosts]
        for server in self.servers:
            server.lives = seed  # for a new log
        start_with(released_yoke(lab, "0.8.0"), self.servers[0])
        self.servers[1].start()

    def call(self, method, path, body=None):
        return [server.call(method, path, body, None) for server in self.servers]

    def make(self, edit):
        old, new = self.call(*edit)
        equal(new.get("error"), old.get("error"), f"the result of {edit}")

    def schedule(self, dice):
        """With its owner's token."""
        owner, number = dice.choice(OWNERS), dice.randrange(10)
        body = {"salvo": f"p{dice.randrange(8)}", "date": "2035-01-01", "times": [f"1{number}:00"]}
        for server in self.servers:
            if token := server.call("PUT", f"/accounts/{owner}", {"token": True}, None).get("token"):
                Client(server.host, token).call("PUT", f"/schedules/s{number}", body, None)

    def compare_problems(self, where):
        old, new = (
            {
                one["id"]: re.sub(r"did you mean .*?\?", "check the ID or name", one["problem"] or "")
                for one in answer["schedules"]
            }
            for answer in self.call("GET", "/schedules")
        )
        equal(new, old, f"the problems {where}")

    def compare_impact(self, edits, where):
        body = {"edits": [dict(zip(("method", "path", "body"), edit, strict=True)) for edit in edits]}
        old, new = self.call("POST", "/impact", body)
        new["dependents"] = [one for one in new["dependents"] if one["type"] not in LATER]
        equal(new, old, f"the answer to {edits} {where}")
        return [one["type"] for one in new["dependents"]]


def test_the_answers_stay(lab):
    hosts, crowd = [lab.host("old"), lab.host("new")], Crowd(lab.host("crowd"))
    seen = collections.Counter()
    for seed in range(SEEDS):
        dice, twins = Dice(seed), Twins(lab, hosts, seed)
        for node in (*SCREENS, *PORTS, *SOURCES, USB):
            role = "consumer" if node in SCREENS + PORTS else "producer"
            crowd.add(node, role, node.upper(), "usb" if node in (*PORTS, USB) else "hdmi", can=ABILITIES)
        for server in twins.servers:
            server.wait_heard(*crowd.nodes)
        for node in OFFLINE:  # only those can be removed
            crowd.stop(node)
        for server in twins.servers:
            server.wait_heard(*OFFLINE, heard=False)
        for number, room in enumerate(ROOMS):
            twins.make(("PUT", f"/rooms/{room}", {"screens": SCREENS[number :: len(ROOMS)]}))
        for owner, rooms in zip(OWNERS, (None, None, ROOMS[:3], ROOMS[:1]), strict=True):
            twins.make(
                ("PUT", f"/accounts/{owner}", {"role": "admin" if owner == "admin" else "operator", "rooms": rooms})
            )
        for step in range(STEPS):
            where = f"with seed {seed} at step {step}"
            if step < 30 or step % 10 == 0:
                twins.make(dice.preset())
                twins.schedule(dice)
            seen.update(twins.compare_impact([dice.edit() for _ in range(dice.choice([1, 1, 2]))], where))
            if step >= 30 and step % 6 == 0:
                twins.make(dice.edit())
                twins.compare_problems(where)
        for server in twins.servers:
            equal(server.process.end(), 0, "the server's exit status")
    true(min(seen["schedule"], seen["salvo"]) > 500, f"enough edits have dependents: {seen}")
