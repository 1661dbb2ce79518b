"""A failed source looks the same everywhere: pages, tools, API and metrics."""

import appliance
from case import equal, exits, true
from monitor import Monitor, card, fill_of, page
from sites import numbered
from venue import Venue


def check_the_warning_fits_after_a_preset(venue, anna):
    """Sky 2 has failed. The answer names only the screens that have no picture."""
    venue.grow({}, ["Sky 3", "Sky 4"], real=False)
    venue.put(
        "salvos", "Mixed", lines=[{"screen": f"patio-tv-{number}", "source": f"sky-{number}"} for number in range(1, 5)]
    )
    anna.does("Mixed", answer="Source offline Patio TV 2: Sky 2 Switched, but Sky 2 is offline.")
    anna.audit(axe=False)
    venue.crowd.stop("sky-4")
    anna.wait_text("[data-source=sky-4]", "Offline")
    anna.does("Mixed", answer="2 sources not working Patio TV 2: Sky 2 Patio TV 4: Sky 4")
    anna.audit(axe=False)


def check_a_screen_outside_hours(venue, anna):
    venue.control.switch(["patio-tv-9"], "sky-1")
    venue.crowd.warn("sky-1", "off-hours")
    anna.wait_text("[data-screen=patio-tv-9]", "Outside hours")
    anna.wait_text("body", "2 playing 1 outside hours")
    venue.crowd.update("patio-tv-9", can=["fallback"], showing="sky-2", warnings=["off-hours"])
    anna.wait_text("[data-screen=patio-tv-9] .tile-marks", "Outside hours")
    venue.crowd.update("patio-tv-9", showing=None, warnings=[])
    venue.crowd.warn("sky-1")
    anna.wait_text("body", "3 playing")


def test_screens_of_a_dead_transmitter_name_it(lab):
    venue = Venue(lab, {"Patio": numbered("TV", 9)}, ["Sky 1"], real=False)
    transmitter = appliance.Appliance(lab.host("transmitter"), channel=7, role="encoder")
    venue.control.wait_heard(
        venue.add(
            "sky-2",
            "producer",
            "Sky 2",
            media={"channel": 7, "group": "239.92.0.7"},
            driver={"type": "jap", "host": transmitter.address, "port": transmitter.port},
        ),
        venue.add("door", "consumer", "Door"),
    )
    door = venue.agents["door"]
    venue.agents["sky-2"].wait_state("active")
    venue.control.switch(["door", "patio-tv-1"], "sky-2")
    with venue.page() as anna:
        anna.wait_text("[data-screen=door]", "Sky 2")
        check_a_screen_outside_hours(venue, anna)
        transmitter.close()
        anna.wait_text("[data-source=sky-2]", "Offline")
        anna.wait_text("[data-screen=door]", "No picture Source offline")
        anna.press("1 problem")
        anna.press("Affected: Patio TV 1; Door")
        anna.wait("both screens selected", lambda: len(anna.texts(".tile[aria-pressed=true]")) == 2)
        anna.switch("sky-2", "patio-tv-2", answer="Source offline Patio TV 2: Sky 2 Switched, but Sky 2 is offline.")
        anna.audit(axe=False)
        check_the_warning_fits_after_a_preset(venue, anna)
        venue.control.switch(["door"], "sky-2")
        anna.press("Log")
        anna.wait_text("body", "Source offline: Sky 2")
    with page(Monitor(lab)) as seen:
        seen.wait_text(card("door"), "Source offline Set to Sky 2")
        equal([fill_of(seen, card(node)) for node in ("sky-2", "door", "sky-1")], ["red", "red", None], "colours")
        seen.wait_text("body", "Nodes online 12 of 14")  # neither the transmitter nor sky-4
        metrics = seen.run("return fetch('/metrics').then((answer) => answer.text())")
    true('yoke_node_verdict{id="door",code="source-failed",owner="source",node="sky-2"} 1' in metrics, metrics)
    true('yoke_node_fault{id="sky-2",code="device-offline"} 1' in metrics, metrics)

    verdict = next(
        screen["verdict"] for screen in venue.control.call("GET", "/state")["screens"] if screen["id"] == "door"
    )
    equal((verdict["code"], verdict["node"]), ("source-failed", "sky-2"), "control's verdict")
    listed = next(node for node in door.yoke("list", "--json").json() if node["id"] == "door")
    equal((listed["state"], listed["verdict"]), ("active", verdict), "list")
    equal(door.status()["self"]["verdict"], verdict, "the agent's own verdict")
    why = exits(door.yoke("why", "door", "--json"), 1, "why").json()[-1]
    equal((why["broken"], why["verdict"]), ("source", verdict), "why")
    for done in door.yoke("list"), door.yoke("why", "door"), exits(door.yoke("pair", "door", "sky-2"), 0, "pair"):
        true('source sky-2 "Sky 2" has failed' in done.out + done.err, done.out + done.err)


def test_a_dead_source_is_marked_in_a_room_with_one_screen(lab):
    venue = Venue(lab, {None: ["Lobby"]}, ["Player", "Camera", "Menu"], real=False)
    venue.control.switch(["lobby"], "player")
    with venue.page() as anna:
        venue.crowd.stop("camera")
        venue.crowd.fail("menu", "error", "any text", ["process-failed"])
        anna.wait_text("#sources [data-source=camera]", "Offline")
        anna.wait_text("#sources [data-source=menu]", "Failed")
