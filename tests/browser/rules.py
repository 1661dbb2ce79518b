"""The page repeats some rules of the server for speed. Both must give the same answers for the cases in rules.json.

tests/unit/base/test_name.c checks the same keys against yk_name_fold, and test_box_id.c the same IDs."""

import datetime
import json
import pathlib

from case import equal
from crowd import Crowd
from lab import Lab, wait_for
from venue import Person, Venue

CASES = json.loads(pathlib.Path(__file__).with_suffix(".json").read_text(encoding="utf-8"))

# The reason that misfitText words, or null. canShow must agree.
OBJECTIONS = """return arguments[0].map(([screenId, source]) => {
  const screen = model.screens.get(screenId), text = misfitText(screen, source);
  const reason = ["forbidden", "kind-mismatch", "other-network", "cannot-decode"]
      .find((outcome) => text === refusalText({ screen: screenId, source, outcome }));
  return [screenId, source, canShow(screen, model.sources.get(source)) === !text ? reason ?? text : "canShow differs"];
})"""
GIVES = """return Object.fromEntries([...presetTargets(model.salvos.get(arguments[0]))]
  .filter(([, { route }]) => route).map(([id, { route }]) => [id, route.source]))"""


def make_site(lab: Lab) -> Venue:
    site = CASES["site"]
    venue = Venue(lab, {}, [], real=False)
    crowds = {name: Crowd(venue.host, relay_port=port) for port, name in enumerate(site["networks"], 20500)}
    for table, role in (("screens", "consumer"), ("sources", "producer")):
        for node, members in site[table].items():
            announced = {key: value for key, value in members.items() if key not in ("network", "belongs")}
            crowds.get(members.get("network"), venue.crowd).add(node, role, node.title(), **announced)
    for name, hear in site["networks"].items():
        crowds[name].state_network(name, hear)
    venue.control.wait_heard(*site["screens"], *site["sources"])
    wait_for(
        "the networks",
        lambda: {device.get("network_name") for device in venue.control.devices().values()} >= set(crowds),
    )
    for name, room in site["rooms"].items():
        venue.put("rooms", name, **room)
    for table in "screens", "sources":
        for node, members in site[table].items():
            if "belongs" in members:
                venue.put(table, node, belongs=members["belongs"])
    for number, preset in enumerate(CASES["presets"]):
        venue.put("salvos", f"case-{number}", lines=preset["lines"])
    return venue


def server_objection(venue: Venue, screen: str, source: str) -> str | None:
    answer = venue.control.call(
        "POST", "/switch", {"screens": [screen], "source": source, "dry": True, "partial": True}, status=None
    )
    result = next(line for line in answer["results"] if line["screen"] == screen)
    return {"refused": result["reason"], "forbidden": "forbidden"}.get(result["outcome"])


def server_gives(venue: Venue, preset: str) -> dict[str, str | None]:
    results = venue.control.call("POST", f"/salvos/{preset}/run", {"dry": True, "partial": True})["results"]
    return {line["screen"]: line["source"] for line in results if not line.get("set") and not line.get("follower")}


def check_first_runs(venue: Venue, admin: Person) -> None:
    """Each schedule is paused for the next days, so that no run falls between the two answers."""
    today = datetime.date.today()
    pause = f"{today - datetime.timedelta(days=3)}..{today + datetime.timedelta(days=3)}"
    for number, times in enumerate(CASES["schedules"]):
        schedule = times | {"except": [pause]}
        first = venue.put("schedules", f"case-{number}", salvo="case-0", **schedule)["next_local"]
        equal(
            admin.run("return firstRunText(arguments[0])", schedule),
            "First run: " + admin.run("return localTimeText(arguments[0])", first),
            f"the first run of {schedule}",
        )


def test_the_page_and_the_server_give_the_same_answers(lab: Lab) -> None:
    venue = make_site(lab)
    objections = CASES["objections"]
    with venue.page("admin", "admin") as admin:
        equal(
            admin.run("return arguments[0].map(foldName)", list(CASES["keys"])),
            list(CASES["keys"].values()),
            "the page's keys",
        )
        ids = CASES["generated_ids"]
        equal(
            admin.run("return arguments[0].map((id) => GENERATED_ID.test(id))", list(ids)),
            list(ids.values()),
            "the IDs that the page takes for generated",
        )
        equal(
            [[screen, source, server_objection(venue, screen, source)] for screen, source, _ in objections],
            objections,
            "the server's objections",
        )
        equal(admin.run(OBJECTIONS, objections), objections, "the page's objections")
        for number, preset in enumerate(CASES["presets"]):
            equal(server_gives(venue, f"case-{number}"), preset["gives"], f"the server's screens for {preset['lines']}")
            equal(admin.run(GIVES, f"case-{number}"), preset["gives"], f"the page's screens for {preset['lines']}")
        check_first_runs(venue, admin)
        equal(
            sorted(admin.run("return SETTING_KEYS")),
            admin.run("return Object.keys(SETTING_DEFAULTS)"),
            "the settings that have a text",
        )
