"""A host or switcher that is down is one problem in `yoke list`, in alerts and on both pages."""

import signal

import agent
import case
from case import equal
from crowd import Crowd
from lab import Lab, wait_for
from matrix import Matrix
from monitor import Monitor, card, page
from networks import keep
from node_folder import Folder
from venue import Person, Venue

BAR = [f"tv-{number}" for number in range(1, 9)]
PATIO = [f"tv-{number}" for number in range(9, 13)]
ALERTS = {"webhook": "http://127.0.0.1:9/", "after_s": 5}  # nothing listens there; the test reads the open alerts


def add_rack(lab: Lab, venue: Venue, source: str | None = None) -> tuple[Crowd, str]:
    """Adds a host with twelve receivers and, optionally, a source. Returns its nodes and its address."""
    host = lab.host("rack")
    rack = Crowd(host)
    for screen in BAR + PATIO:
        rack.add(screen, "consumer", screen.replace("tv-", "TV "))
    if source:
        rack.add(source, "producer", source.title())
    venue.control.wait_heard(*rack.nodes)
    venue.put("rooms", "Bar", screens=BAR)
    venue.put("rooms", "Patio", screens=PATIO)
    return rack, host.address


def wait_one_problem(person: Person, screens: int) -> None:
    """Leaves the list of problems open."""
    person.press("#problems summary")
    person.wait_text("#problems .card", f"{screens} screens)")
    person.wait_text("#problems summary", "1 problem")


def expect_one_row(person: Person, text: str) -> None:
    person.wait_text("#monitor-attention", text)
    equal(len(person.texts("#monitor-attention .monitor-row")), 1, "the rows under Problems")
    person.wait_text(".monitor-sums", "Status 1 problem")


def test_a_dead_host_with_twelve_receivers_is_one_problem(lab: Lab) -> None:
    venue = Venue(lab, {}, [], alerts=ALERTS)
    source = case.encoder(lab, "sat", media={"of": "sat"}, name="Satellite")
    monitor = Monitor(lab)
    rack, address = add_rack(lab, venue)
    source.wait_status(
        "hears the receivers", lambda status: {node["id"] for node in status["nodes"]} >= set(BAR + PATIO)
    )
    with page(monitor) as seen:
        seen.wait("the receivers", lambda: all(seen.text(card(screen)) for screen in BAR + PATIO))
        with venue.page() as anna:
            rack.silence()
            wait_one_problem(anna, 12)
            anna.wait_text(
                "#problems .card",
                "Host of Bar TV 1 (12 screens) Offline since HH:MM. "
                "Check the host's power and network cable. Affected: ",
            )
            keep(anna, "dead-host")
            anna.audit(axe=False)
            anna.keys("Escape")
            anna.tab("monitoring")
            anna.wait_text("#monitor-attention", "Affected: 12 screens")
            expect_one_row(anna, f"Host {address} Offline: ")
            keep(anna, "dead-host-tab")
        seen.wait_text("#monitor-attention", "Affected: 12 screens")
        expect_one_row(seen, f"Host {address} Offline: ")
        keep(seen, "dead-host-monitor")

    wait_for(
        "one problem in yoke list",
        lambda: f"the host {address}: Offline; affects 12 screens" in source.yoke("list").out,
        explain=lambda: source.yoke("list").out,
    )
    alerts = wait_for("an alert", lambda: venue.control.call("GET", "/alerts")["alerts"])
    equal(
        [(alert["code"], alert["host"], len(alert["nodes"])) for alert in alerts],
        [("host-down", address, 12)],
        "the alerts",
    )


def test_a_host_with_an_old_key_is_not_taken_for_a_dead_one(lab: Lab) -> None:
    venue, rack = Venue(lab, {}, ["Sport"], real=False), Folder(lab.host("rack"))
    rack.key_file = agent.key_file(lab.agent_dir, name="rack.psk")
    for screen in BAR:
        rack.add_screen(screen)
    process = rack.start()
    venue.control.wait_heard(*BAR)
    with venue.page() as anna:
        rack.key_file.write_text("a key that the site no longer accepts\n")
        process.signal(signal.SIGHUP)
        wait_one_problem(anna, len(BAR))
        anna.wait_text("#problems .card", "or a missed key rotation. If that host belongs to this site, copy")
        anna.keys("Escape")
        anna.does("[data-screen=tv-1]", "[data-source=sport]", answer="probably missed a key rotation")


def test_a_dead_switcher_is_one_problem(lab: Lab) -> None:
    venue = Venue(lab, {}, [])
    folder = Folder(lab.host("rack"))
    matrix = Matrix(folder.host, 6)
    matrix.add_source(folder, 1)
    for output in matrix.routes:
        matrix.add_screen(folder, output, "sat-1")
    folder.start()
    folder.wait_active("tv-1", "tv-6")
    venue.control.wait_heard(*folder.nodes())
    with venue.page() as anna:
        anna.select("tv-1")
        anna.act("Identify")
        anna.wait_answer("cannot show text")
        anna.keys("Escape")
        matrix.is_on = False
        wait_one_problem(anna, 6)
        anna.wait_text(
            "#problems .card",
            "Switcher bar (6 screens) Switcher offline since HH:MM. Check the switcher's power and cables",
        )
        anna.wait_text("[data-screen=tv-1]", "No picture Switcher offline")
        keep(anna, "dead-switcher")
        anna.keys("Escape")
        anna.tab("monitoring")
        expect_one_row(anna, "Switcher bar Switcher offline: ")
        keep(anna, "dead-switcher-tab")


def test_a_host_whose_agents_were_stopped_is_one_problem(lab: Lab) -> None:
    venue = Venue(lab, {}, [], real=False)
    rack, address = add_rack(lab, venue)
    with venue.page() as anna:
        for screen in BAR + PATIO:
            rack.stop(screen)
        wait_one_problem(anna, 12)
        anna.wait_text("#problems .card", "Check that the host is on and connected, and that its agents are running.")
        keep(anna, "stopped-host")
        anna.keys("Escape")
        anna.tab("monitoring")
        anna.wait_text("#monitor-attention", "Affected: 12 screens")
        expect_one_row(anna, f"Host {address} Offline: agent stopped")


def test_the_problems_follow_the_blame_for_loss_and_for_an_unheard_source(lab: Lab) -> None:
    venue = Venue(lab, {"Lobby": ["Door"]}, [], real=False)
    rack, _ = add_rack(lab, venue)
    source = Crowd(lab.host("encoder"))
    source.add("sat", "producer", "Satellite")
    venue.control.wait_heard("sat")
    venue.control.offer("sat")
    venue.control.switch(["lobby-door", "tv-1"], "sat")
    with venue.page() as anna:
        for crowd, screen in ((venue.crowd, "lobby-door"), (rack, "tv-1")):
            crowd.fail(screen, "active", "packets are lost", ["packet-loss"])
        wait_one_problem(anna, 2)
        anna.wait_text("#problems .card", "the source's switch port")
        keep(anna, "lossy-source")
        for crowd, screen in ((venue.crowd, "lobby-door"), (rack, "tv-1")):
            crowd.fail(screen, "active", "playing", [])
        source.silence()
        anna.keys("Escape")
        anna.tab("devices")
        anna.wait_text("body", "No contact")
        anna.wait("nothing is called offline", lambda: "offline" not in anna.text("main").lower())
        keep(anna, "unheard-source")


def test_a_dead_host_includes_the_screens_of_its_source_and_outlasts_a_restart(lab: Lab) -> None:
    venue = Venue(lab, {"Lobby": ["Door"]}, [], real=False)
    rack, _ = add_rack(lab, venue, "sat")
    venue.control.offer("sat")
    venue.control.switch(["lobby-door"], "sat")
    with venue.page(rooms=["Patio", "Lobby"]) as anna:
        rack.silence()
        venue.crowd.fail("lobby-door", "pending", "no source", [])
        wait_one_problem(anna, 5)
    equal(venue.control.process.end(), 0, "the server's exit status")
    venue.control.start()
    venue.control.wait_heard("lobby-door")
    with venue.page("Marc") as marc:
        wait_one_problem(marc, 13)
        marc.keys("Escape")
        marc.tab("monitoring")
        marc.wait_text("#monitor-attention", "Affected: 1 source and 13 screens")
        expect_one_row(marc, "Host of ")
        keep(marc, "dead-host-restart")
