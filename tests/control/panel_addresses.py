"""Panels that the addresses of their account admit, without a member in control.json."""

import socket

import case
from api import Client
from case import equal, true
from control import Control
from lab import wait_for
from panel import Hub, Line, wait_surface


def listening(control):
    lines = control.host.run(["ss", "-Hltn", "sport 9990 or sport 9756"]).splitlines()
    return sorted(line.split()[3] for line in lines)


def surfaces(control):
    return {one["name"]: one for one in control.call("GET", "/state")["surfaces"] if one["name"] != "http"}


def admit(control, *hosts):
    control.call("PUT", "/accounts/panels", {"role": "staff", "addresses": [host.address for host in hosts]})


def wait_open(control):
    for name in ("videohub", "line"):
        wait_surface(control, name)
    equal(listening(control), ["0.0.0.0:9756", "0.0.0.0:9990"], "what listens")


def wait_closed(control):
    wait_for("the state has no open port", lambda: not any(one["open"] for one in surfaces(control).values()))
    equal(listening(control), [], "what listens")
    equal([note for note in control.call("GET", "/state")["notes"] if note["what"] in surfaces(control)], [], "notes")


def test_the_ports_and_connections_follow_the_addresses(lab):
    office, desk, alarm, guest = (lab.host(name) for name in ("office", "desk", "alarm", "guest"))
    control = Control(office).start()
    control.call("PUT", "/accounts/panels", {"role": "operator"})
    equal((surfaces(control), listening(control)), ({}, []), "with an account, but no address")

    admit(control, desk, alarm)
    wait_open(control)
    for kind in (Hub, Line):
        equal([kind(host, office.address).rest() for host in (guest, office)], ["", ""], "hosts that are not listed")
    control.process.wait_log(f"from {guest.address}; if it is a panel, add it to Settings > Accounts")
    kept, removed, hub = Line(desk, office.address), Line(alarm, office.address), Hub(alarm, office.address)
    hub.until("END PRELUDE:")
    equal((kept.ask("PING"), removed.ask("PING")), ("PONG", "PONG"), "the panels")

    admit(control, desk)
    equal((removed.rest(), hub.rest(), Line(alarm, office.address).rest()), ("", "", ""), "a removed address")
    control.call("PUT", "/accounts/panels", {"role": "viewer"})
    equal(kept.ask("PING"), "PONG", "the other connection")

    admit(control)
    equal(kept.rest(), "", "the last address")
    wait_closed(control)
    true("addresses" not in control.call("GET", "/accounts/panels"), "an empty list is shown")

    control.call("PUT", "/accounts/panels", {"name": "Panels", "addresses": ["10.77.0.0/16"]})
    equal(control.process.end(), 0, "the stop")
    wait_open(control.start())
    control.wait_heard(case.decoder(lab, "tv").id)
    line = Line(guest, office.address)
    equal(line.ask("ROUTE tv 0"), "OK ROUTE tv 0", "a host in a range")
    equal(len(control.call("GET", "/log?account=Panels")["rows"]), 1, "the account's switches")
    control.call("DELETE", "/accounts/Panels")
    equal(line.rest(), "", "a deleted account")
    wait_closed(control)
    control.call("PUT", "/accounts/panels", {"role": "staff"})
    wait_closed(control)


def test_control_json_takes_precedence_for_each_protocol(lab):
    office, desk, alarm = (lab.host(name) for name in ("office", "desk", "alarm"))
    control = Control(office, line={"listen": "0.0.0.0:9756", "allow": [desk.address]}).start()
    admit(control, alarm)
    wait_open(control)
    equal(
        {name: one.get("configured") for name, one in surfaces(control).items()},
        {"line": True, "videohub": None},
        "who sets them",
    )
    line = Line(desk, office.address)
    equal((line.ask("PING"), Line(alarm, office.address).rest()), ("PONG", ""), "the line protocol")
    Hub(alarm, office.address).until("END PRELUDE:")
    equal(Hub(desk, office.address).rest(), "", "Videohub")
    admit(control)
    wait_for("Videohub closes", lambda: not surfaces(control)["videohub"]["open"])
    equal((line.ask("PING"), listening(control)), ("PONG", ["0.0.0.0:9756"]), "without addresses")


def test_a_port_in_use_is_a_problem_only_while_it_is_wanted(lab):
    office, desk = lab.host("office"), lab.host("desk")
    with office.entered():
        companion = socket.create_server(("", Hub.PORT))
    control = Control(office).start()
    admit(control, desk)
    why = wait_surface(control, "videohub", "Companion also listens")["why"]
    true({"what": "videohub", "text": why} in control.call("GET", "/state")["notes"], "no note")
    wait_surface(control, "line")
    admit(control)
    wait_for("the problem ends", lambda: surfaces(control)["videohub"]["why"] is None)
    companion.close()
    wait_closed(control)


def test_bad_lists_other_accounts_and_other_editors_are_refused(lab):
    control = Control(lab.host("office")).start()
    many = [f"10.0.{number // 200}.{number % 200 + 1}" for number in range(257)]

    def expect_refusal(name, body, field, words):
        answer = control.call("PUT", f"/accounts/{name}", {"role": "staff", **body}, 400)
        true(answer["field"] == field and words in answer["text"], answer)

    for addresses, words in (
        (["10.0.9.21", "panel.local"], '"panel.local" is not an IPv4 address'),
        ([""], "not an IPv4 address"),
        (["10.0.9.21/24"], "ambiguous"),
        (["0.0.0.0/0"], "too many hosts"),
        (["0.0.0.0"], "too many hosts"),
        (["10.0.0.0/15"], "too many hosts"),
        (many, "limit of 256"),
    ):
        expect_refusal("panels", {"addresses": addresses}, "addresses", words)
    expect_refusal("anna", {"addresses": ["10.0.9.21"]}, "addresses", "the account named panels")
    equal(control.call("GET", "/accounts")["accounts"], [], "the accounts after the refusals")

    control.call("PUT", "/accounts/panels", {"role": "operator", "addresses": many[:256]})
    wait_open(control)
    saved = control.call("PUT", "/accounts/panels", {"addresses": ["10.0.9.21"] * 2})
    equal(saved["addresses"], ["10.0.9.21"], "a repeated address")
    expect_refusal("panels", {"name": "crestron"}, "name", "remove their addresses")

    control.call("PUT", "/rooms/Bar", {})
    for name, rights in (("panels", {}), ("manager", {"role": "admin", "rooms": ["Bar"]})):
        token = control.call("PUT", f"/accounts/{name}", {**rights, "token": True})["token"]
        client = Client(control.host).sign_in(token=token)
        for more in ({}, {"password": "a long secret"}):
            client.call("PUT", "/accounts/panels", {"addresses": ["10.0.9.22"], **more}, 403)
    equal(control.call("GET", "/accounts/panels")["addresses"], ["10.0.9.21"], "the addresses")
    control.call("PUT", "/accounts/panels", {"name": "crestron", "addresses": None})
    wait_closed(control)
