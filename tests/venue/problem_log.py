"""The history of outages and silences, with the real server, its database and the commands."""

import contextlib
import json
import sqlite3
import time

import api
from case import equal, exits, refused, true
from control import Control
from crowd import Crowd
from lab import Lab, wait_for

# With these, problems are logged after 5 s. Nothing listens on the port.
ALERTS = {"webhook": "http://127.0.0.1:9/", "after_s": 5}


def open_site(lab: Lab) -> tuple[Control, Crowd]:
    control = Control(lab.host("office"), alerts=ALERTS, log={"rows": 20}).start()
    crowd = Crowd(lab.host("rack"))
    for node, role in (
        ("tv", "consumer"),
        ("patio", "consumer"),
        ("sat", "producer"),
        ("news", "producer"),
        ("pc", "producer"),
    ):
        crowd.add(node, role, node.upper())
    control.wait_heard(*crowd.nodes)
    control.offer("sat", "news", "pc")
    return control, crowd


def fail(crowd: Crowd, source: str) -> None:
    crowd.fail(source, "error", "it has failed", ["driver-failed"])


def blamed(answer: dict) -> list[str]:
    return sorted(node["id"] for row in answer["rows"] if "problem" in row for node in row["problem"]["nodes"])


def test_the_outages_of_one_device_are_found(lab: Lab) -> None:
    control, crowd = open_site(lab)
    control.call("PUT", "/rooms/Bar", {"screens": ["tv"]})
    control.call("PUT", "/rooms/Terrace", {"screens": ["patio"], "sources": ["pc"]})
    control.switch(["tv"], "sat")
    exits(control.yoke("alert", "--silence", "NEWS", "--for", "2h", "--reason", "new box"), 0, "a silence")
    boss = api.Client(control.host, api.token(control))
    anna = api.Client(control.host, api.token(control, "anna", "staff", ["Bar"]))
    for source in ("sat", "news", "pc"):
        fail(crowd, source)
    wait_for("three entries", lambda: blamed(boss.call("GET", "/log")) == ["news", "pc", "sat"])
    tomorrow = int(time.time()) + 86400
    for client, query, wanted in (
        (boss, "screen=tv", ["sat"]),
        (boss, "screen=patio", []),
        (boss, "source=NEWS", ["news"]),
        (boss, "problems=false", []),
        (boss, "q=tv+problem", ["sat"]),
        (boss, "failed=true", []),
        (boss, f"since={tomorrow}", ["news", "pc", "sat"]),
        (anna, "limit=9", ["news", "sat"]),
        (anna, "screen=tv", ["sat"]),
        (anna, "q=pc", []),
    ):
        equal(blamed(client.call("GET", f"/log?{query}")), wanted, query)
    equal({row["what"] for row in boss.call("GET", "/log?problems=true")["rows"]}, {"problem"}, "only problems")
    anna.call("GET", "/log?source=pc", None, 404)
    for query in ("source=sat&screen=tv", "problems=1"):
        boss.call("GET", f"/log?{query}", None, 400)
    for words in (("--screen", "tv", "--problems"), ("--source", "sat")):
        head, times, screens = control.yoke("log", *words).out.splitlines()
        true(
            "  problem: source SAT: " in head and times.endswith(", not resolved") and screens == "    screens: tv",
            (head, times, screens),
        )
    true("problem:" not in control.yoke("log", "--no-problems").out, "without problems")

    wait_for("two alerts", lambda: len(boss.call("GET", "/alerts")["alerts"]) == 2)
    listed = control.yoke("alert").out
    true(
        "news (source NEWS) is silenced until" in listed
        and "by root: new box" in listed
        and "source NEWS:" not in listed,
        listed,
    )
    exits(control.yoke("alert", "--silence", "news", "--end"), 0, "its end")
    wait_for("the third alert", lambda: len(boss.call("GET", "/alerts")["alerts"]) == 3)
    refused(control.yoke("alert", "--silence", "news", "--end"), 1, "is not silenced")
    refused(control.yoke("alert", "--silence", "news", "--for", "31d"), 64, "expected 1m to 30d")
    refused(control.yoke("alert", "--for", "1h"), 64, "--silence ID")

    with contextlib.closing(sqlite3.connect(control.database, timeout=60)) as database, database:
        database.execute(
            "UPDATE log SET value = json_set(value, '$.problem.ended', ?, '$.problem.duration', 7200) "
            "WHERE value ->> '$.problem.nodes[0].id' = 'pc'",
            (tomorrow,),
        )
    for since, wanted in ((tomorrow - 1, ["pc"]), (tomorrow + 1, [])):
        equal(
            blamed(json.loads(control.yoke("log", "--json", "--source", "pc", "--since", str(since)).out)),
            wanted,
            "an ended one",
        )
    true("(2 h)" in control.yoke("log", "--source", "pc").out, "its duration")

    others = control.call("GET", "/log?problems=false")["rows"]
    with contextlib.closing(sqlite3.connect(control.database, timeout=60)) as database, database:
        for request in range(1, 31):
            database.execute(
                "INSERT INTO log SELECT place + 1, ?, time, account, value FROM log WHERE place < 0 "
                "ORDER BY place DESC LIMIT 1",
                (request,),
            )
    control.call("PUT", "/rooms/Den", {})
    equal(len(control.call("GET", "/log?problems=true")["rows"]), 20, "the problems that are kept")
    equal(control.call("GET", "/log?problems=false")["rows"][1:], others, "the other entries")
