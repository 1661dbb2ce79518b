"""Screen settings through the control server: panels, the shell and the web API."""

import json
import pathlib

import agent
import api
from case import equal, exits, true
from display_site import screen
from lab import Lab, wait_for
from line import converse
from panel import Site
from switch import ANNA, as_anna


def saved(node: agent.Agent) -> dict[str, object]:
    """The values on the node's own disk."""
    path = pathlib.Path(f"{node.state_file}.settings")
    entries = json.loads(path.read_text(encoding="utf-8")) if path.exists() else {}
    return {key: value for key, (_, value) in entries.items() if value is not None}


def test_a_panel_hears_that_a_display_has_failed(lab: Lab) -> None:
    site = Site(lab, screens=1, desks=1)
    tv = screen(lab, {"type": "command", "on": ["/bin/false"], "off": ["/bin/false"]}, "hall")
    site.control.wait_heard(tv.id)
    line = site.line()

    def answer() -> str:  # a panel's time limit is fixed, and may pass first on a busy host
        return line.ask("SET hall power off")

    wait_for("the error", lambda: answer().startswith('ERR not-applied "hall: '), 60, explain=answer)
    site.call("PUT", f"/accounts/{ANNA}", {"role": "staff"})
    [result] = exits(
        as_anna(site.control, "set", "hall", "power=on", "--json", "--timeout", "60"), 0, "set without the key"
    ).json()
    true("fault" in result or result.get("unconfirmed"), f"the failure in {result}")


def test_a_panel_sets_and_a_preset_restores(lab: Lab) -> None:
    site = Site(lab, screens=2, desks=1)
    line, first = site.line(), site.screens[0]
    converse(
        line,
        ("SET 1 power off", "OK SET 1 power off"),
        ("set tv-* VOLUME 40", "OK SET tv-* VOLUME 40"),
        ("SET 1 volume 101", 'ERR syntax "volume: invalid value '),
        ("SET 1 volume", "ERR syntax "),
        ("SET 1 colour 3", "ERR syntax "),
        ("SET 9 mute on", "ERR unknown "),
        ("SET 1 fallback 9", "ERR unknown "),
        ("SET 1 fallback 2", 'ERR forbidden "tv-1: only an admin can set fallback"'),
    )
    equal(saved(first), {"power": "off", "volume": 40}, "the screen's settings")
    recorded = exits(site.control.yoke("preset", "--record", "closed", "tv-1", "--settings"), 0, "record").out
    true("tv-1 to no source mute=(default) power=off volume=40" in recorded, recorded)
    site.call("PUT", "/accounts/panels", {"role": "admin"})
    converse(
        line,
        ("SET 1 fallback 2", 'ERR unsupported "tv-1: does not support fallback"'),
        ("SET 1 rotate 90", "OK SET 1 rotate 90"),
        ("SET 1 MUTE ON", "OK SET 1 MUTE ON"),
        ('SET 1 volume ""', 'OK SET 1 volume ""'),
        ("SALVO closed", "OK SALVO closed"),
    )
    equal(saved(first), {"power": "off", "rotate": 90, "volume": 40}, "after the preset")
    true("refused: tv-1 fallback=pc: " in exits(site.control.yoke("log"), 0, "log").out, "the log")
    first.stop()
    site.control.wait_heard("tv-1", heard=False)
    converse(line, ("SET 1 rotate 180", 'ERR waiting "tv-1"'))
    first.start(wait=False)
    wait_for("the setting after the screen's return", lambda: saved(first)["rotate"] == 180)


def test_yoke_set_without_the_key_goes_through_control(lab: Lab) -> None:
    site = Site(lab, screens=2, desks=1)
    control, account = site.control, f"/accounts/{ANNA}"
    site.call("PUT", account, {"role": "staff"})
    done = exits(as_anna(control, "set", "tv-*", "volume=30", "mute=on", "--json"), 0, "set")
    equal(
        done.json(),
        [
            {
                "v": 1,
                "type": "set",
                "id": node.id,
                "name": node.id,
                "outcome": "saved",
                "text": None,
                "settings": {"mute": True, "volume": 30},
                "unsupported": [],
            }
            for node in site.screens
        ],
        "results",
    )
    true("tv-2: mute=on volume=30 (supports " in exits(as_anna(control, "set", "tv-2"), 0, "show").out, "what is shown")
    true("no such screen" in exits(as_anna(control, "set", "cellar"), 1, "an unknown screen").err, "the reason")
    true("only an admin" in exits(as_anna(control, "set", "tv-1", "rotate=90"), 1, "rotate").out, "the reason")
    site.call("PUT", "/locks", {"screens": ["tv-1"]})
    exits(as_anna(control, "set", "tv-1", "mute="), 75, "a locked screen")
    site.call("PUT", account, {"role": "admin"})
    exits(as_anna(control, "set", "tv-2", "name=Front door", "rotate=90", "mute="), 0, "a screen's name")
    equal(saved(site.screens[1]), {"name": "Front door", "rotate": 90, "volume": 30}, "the screen's settings")
    exits(as_anna(control, "set", "sat", "name=Sky"), 0, "a source's name")
    listed = exits(site.screens[0].yoke("list"), 0, "list").out
    true("Front door" in listed and "Sky" in listed, listed)
    exits(site.screens[0].yoke("set", "tv-2", "name=Entrance"), 0, "with the key")
    wait_for("the newer name in control", lambda: control.devices()["tv-2"]["name"] == "Entrance")


def test_answers_with_settings_follow_the_openapi_document(lab: Lab) -> None:
    control = api.bar(lab)
    boss = api.Client(control.host, api.token(control))
    stream = boss.call("GET", "/events")
    lines = [
        {"screen": "*", "source": "sat", "set": {"power": "auto", "mute": False, "rotate": 90, "fallback": "news"}},
        {"screen": "seat", "set": {"volume": None, "captions": True, "message": {"text": "Open", "until": "23:00"}}},
    ]
    boss.call("PUT", "/salvos/open", {"lines": lines})
    results = boss.call("POST", "/salvos/open/run", {"timeout_ms": 60000})["results"]
    equal([line["outcome"] for line in results if line["screen"] == "tv"], ["saved", "saved", "skipped"], "outcomes")
    api.until(stream, what="switch")
    boss.call("POST", "/identify", {})
    boss.call("GET", "/state")
    boss.call("GET", "/log")
    problems = boss.call("PUT", "/devices", {"devices": [{"id": "tv", "role": "source"}]}, 400)["problems"]
    equal([problem["member"] for problem in problems], ["role"], "problems")


def test_a_message_stays_text_on_every_surface(lab: Lab) -> None:
    site = Site(lab, screens=1, desks=1)
    control, tv, line = site.control, site.screens[0], site.line()
    converse(
        line,
        ('SET 1 message "Last orders"', 'OK SET 1 message "Last orders"'),
        ("SET 1 captions on", "OK SET 1 captions on"),
    )
    site.call("PUT", f"/accounts/{ANNA}", {"role": "staff"})
    text, escaped = "%s \u202e<b>", 'message="%s \\u202e<b>" (full screen until '
    shown = [
        exits(run(*words), 0, str(words)).out
        for run, words in (
            (lambda *words: as_anna(control, *words), ("set", "tv-1", f"message={text}", "style=full", "for=1h")),
            (lambda *words: as_anna(control, *words), ("set", "tv-1")),
            (tv.yoke, ("set", "tv-1")),
            (control.yoke, ("log",)),
        )
    ]
    true(all(escaped in out for out in shown), shown)
    equal(
        exits(tv.yoke("set", "tv-1", "--json"), 0, "show").json()[0]["settings"],
        control.devices()["tv-1"]["settings"],
        "both forms",
    )
    converse(line, ('SET 1 message ""', 'OK SET 1 message ""'))
    equal(saved(tv), {"captions": True}, "the screen's settings")
    true("message=(none)" in exits(control.yoke("log"), 0, "log").out, "the removal in the log")
    true(
        'use "yoke set ' in exits(control.yoke("switch", "tv-1", "message=hi"), 64, "switch with a setting").err,
        "the remedy",
    )
