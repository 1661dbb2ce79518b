"""Networks that do not hear each other: the relays' own event, and what control and `why` make of it."""

import functools
import os

import agent
import case
from campus import ROUTED_MEDIA, Campus, Relay
from case import equal, exits, true
from clock import Clock
from control import Control
from lab import wait_for
from reach import expect_text, wait_verdicts


def is_network(body):
    return body["event"] == "network"


def wait_hears(control, screen, source, hears, name):
    def found():
        devices = control.devices()
        return devices[screen].get("receives_from"), devices[source].get("network_name")

    wait_for("what the relays state", lambda: found() == (hears, name), explain=found)


def refusal(control, screen, source):
    answer = control.call("POST", "/switch", {"screens": [screen], "source": source}, 409)
    equal(answer["error"], "other-network", "the error")
    return answer["results"][0]["text"]


def two_halls(campus):
    lobby = case.decoder(campus.lab, "lobby", campus["centre"].host("lobby"))
    case.encoder(campus.lab, "sat", campus["hall-1"].host("sat"), media=ROUTED_MEDIA)
    screen = case.decoder(campus.lab, "tv", campus["hall-2"].host("tv"))
    control = Control(lobby.host).start()
    control.wait_heard("lobby", "sat", "tv")
    return lobby, screen, control


def test_control_refuses_and_why_explains_a_source_in_an_unheard_hall(lab):
    campus = Campus(lab)
    campus.start_relays(star=True)
    lobby, screen, control = two_halls(campus)
    monitor = lobby.host.spawn_listener(
        "snoop", [agent.YOKE, "snoop", "--check", "--for", "6", "--config", lobby.config_file], agent.GROUP
    )
    wait_hears(control, "tv", "sat", ["centre"], "hall-1")
    true("it is in the network hall-1, which hall-2 does not hear" in refusal(control, "tv", "sat"), "the reason")
    equal(control.switch(["lobby"], "sat"), {"lobby": "saved"}, "a screen in the centre")
    equal(screen.saved()["pairing"]["producer"], None, "the refused screen's source")
    equal(monitor.wait(), 0, f"the conformance check: {monitor.log()}")

    exits(lobby.yoke("pair", "tv", "sat"), 0, "pair")
    wait_verdicts(lobby, control, {"lobby": None, "sat": None, "tv": "source-unreachable"})
    expect_text(
        exits(lobby.yoke("why", "tv"), 1, "why"), "do not reach the network of tv", 'add the other network to "hear"'
    )
    expect_text(exits(screen.yoke("why", "tv"), 1, "why"), 'missing from "hear"')
    true("must hear the other" in control.devices()["tv"]["verdict"]["remedy"], repr(control.devices()["tv"]))

    for name, other in (("hall-1", "hall-2"), ("hall-2", "hall-1")):
        campus[name].relay.config["hear"].append(other)
        campus[name].relay.reload()
    screen.wait_state("active")
    wait_hears(control, "tv", "sat", ["centre", "hall-1"], "hall-1")
    equal([control.switch(["tv"], source)["tv"] for source in (None, "sat")], ["saved", "saved"], "switches")


def test_a_filter_on_one_side_is_enough_and_its_removal_is_noticed(lab):
    campus = Campus(lab)
    relays = [
        Relay(campus[name], hear=hear).start()
        for name, hear in (("centre", None), ("hall-1", None), ("hall-2", ["centre"]))
    ]
    _, screen, control = two_halls(campus)
    wait_hears(control, "tv", "sat", ["centre"], "hall-1")
    refusal(control, "tv", "sat")

    relays[2].process.end()
    del relays[2].config["hear"]
    relays[2].write_config()
    relays[2].start()
    wait_hears(control, "tv", "sat", None, "hall-1")
    equal(control.switch(["tv"], "sat"), {"tv": "saved"}, "the switch")
    screen.wait_state("active")


def test_the_event_continues_after_a_clock_that_was_ahead_is_set(lab):
    campus = Campus(lab, ("centre", "hall-1"))
    Relay(campus["centre"]).start()
    listener = campus["centre"].peer("listener")
    clock = Clock(lab, "relay", 7200)
    relay = Relay(campus["hall-1"], hear=["centre"]).start(env=clock.env)
    relay.wait_status("hears 1 network; frames out")
    wait_for("an event from the future", lambda: "frames out 0," not in relay.status())
    lab.on_close(functools.partial(os.close, clock.set(0)))
    listener.wait("the event", "evt", where=is_network, count=2)


def test_control_names_a_hall_that_does_not_hear_it(lab):
    campus = Campus(lab, ("centre", "hall-1"))
    Relay(campus["centre"]).start()
    relay = Relay(campus["hall-1"], hear=["center"]).start()
    control = Control(campus["centre"].host("office")).start()

    def notes():
        return [note["text"] for note in control.call("GET", "/state")["notes"] if note["what"] == "one-way"]

    true("hall-1 cannot be switched, because it does not hear centre" in wait_for("the note", notes)[0], "its text")
    relay.config["hear"] = ["centre", *(f"a-long-name-of-building-{number}" for number in range(60))]
    relay.reload()
    relay.process.wait_log("hear: the list is too long")
    wait_for("the note has ended", lambda: not notes())


def test_a_second_relay_with_another_name_causes_no_lasting_refusal(lab):
    campus = Campus(lab, ("centre", "hall-1", "spare"))
    Relay(campus["centre"]).start()
    Relay(campus["hall-1"], hear=["centre"]).start()
    stage = case.encoder(lab, "stage", campus["centre"].host("stage"), media=ROUTED_MEDIA)
    case.decoder(lab, "tv", campus["hall-1"].host("tv"))
    control = Control(stage.host).start()
    second = Relay(campus["centre"], "spare").start()
    second.wait_problem("a second relay")
    second.process.wait_log("spare is not heard by hall-1")
    listener = campus["centre"].peer("listener")
    listener.wait("three events of the hall", "evt", where=lambda body: body["detail"].get("name") == "hall-1", count=3)
    equal(
        listener.select("evt", where=lambda body: body["detail"].get("name") == "spare"),
        [],
        "events of the second relay",
    )
    wait_hears(control, "tv", "stage", ["centre"], None)
    equal(control.switch(["tv"], "stage"), {"tv": "saved"}, "the switch")


def test_a_node_behind_a_relay_is_checked_only_if_the_request_reaches_it(lab):
    campus = Campus(lab, ("centre", "hall-1"))
    Relay(campus["centre"]).start()
    relay = Relay(campus["hall-1"]).start()
    lobby = case.decoder(lab, "lobby", campus["centre"].host("lobby"))
    source = case.encoder(lab, "sat", campus["hall-1"].host("sat"), media=ROUTED_MEDIA)
    lobby.wait_hears("sat")

    def step():
        return next(
            line for line in exits(lobby.yoke("why", "sat", "--json"), 0, "why").json() if line["link"] == "hears"
        )

    wait_for("the answer", lambda: step()["verdict"] == "ok", explain=step)
    source.host.ignore(relay.host.address)
    wait_for("no answer", lambda: "relays may not pass" in step()["text"], explain=step)
    equal(step()["verdict"], "unchecked", "the verdict")
