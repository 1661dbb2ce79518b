"""Who may call over the network: links, passwords, tokens and sessions."""

import json
import re

import agent
import api
from api import Client, until
from case import equal, exits, refused, true
from clock import Clock
from control import Control
from lab import wait_for

HOUR_S = 3600
ANNA = {"name": "anna", "password": "correct h\u00f6rse"}


def office(lab, **more):
    clock = Clock(lab, "office")
    control = Control(lab.host("office"), **more).start(clock.env)
    made = control.host.call(["sh", "-c", f"echo {ANNA['password']} | {agent.QUOTED_YOKE} account anna --role operator --password"])
    equal(made.stdout, "anna: operator in all rooms; has a password\n", made.stderr)
    return control, clock


def token_in(text):
    return re.search(r"http://127.0.0.1:9755/#token=([0-9a-f]{32})\b", text)[1]


def test_a_link_signs_in_the_admin_once_within_an_hour(lab):
    control, clock = office(lab)
    control.process.wait_log("ssh -L 9755:127.0.0.1:9755")
    first, lesser = token_in(control.process.log()), Client(control.host, api.token(control, "admin", "viewer"))
    Client(control.host, first).call("GET", "/state", None, 401)
    admin = Client(control.host).sign_in(token=first)
    equal(admin.call("GET", "/state")["me"]["role"], "admin", "the role")
    lesser.call("GET", "/state", None, 401)
    admin.call("POST", "/link", {}, 403)
    Client(control.host).call("POST", "/session", {"token": first}, 401)
    second, third = (token_in(control.yoke("control", "--link").out) for _ in range(2))
    Client(control.host).sign_in(token=second)
    clock.leap(HOUR_S)
    Client(control.host).call("POST", "/session", {"token": third}, 401)
    control.process.kill()
    refused(control.yoke("control", "--link"), 69, "is not running")
    exits(control.start().yoke("control", "--link"), 0, "whoever there is")
    true("#token" not in control.process.log(), "there is an admin")


def test_guessing_is_slowed_for_that_account_and_address_alone(lab):
    control, clock = office(lab)
    guesser = Client(control.host, source="127.0.0.2")
    for name in ("nobody", "anna"):
        at_once = [guesser.send("POST", "/api/v1/session", {"name": name, "password": str(number)}, X_Forwarded_For=f"10.0.0.{number}")
                   for number in range(20)]
        equal(sorted(one.getresponse().status for one in at_once), [401] * 5 + [429] * 15, name)
    Client(control.host).sign_in(**ANNA)
    for pause_s in (30, 60, 120, 240, 300, 300):
        guesser.call("POST", "/session", ANNA, 429)
        true(pause_s - 30 < int(guesser.response.headers["Retry-After"]) <= pause_s, guesser.response.headers)
        clock.leap(pause_s)
        guesser.call("POST", "/session", {**ANNA, "password": "wrong"}, 401)
    errors = [guesser.call("POST", "/session", {"name": str(number), "password": "x"}, None)["error"] for number in range(40)]
    equal(errors[-1], "wait", "one password for many names")
    guesser.call("POST", "/session", ANNA, 429)
    clock.leap(int(guesser.response.headers["Retry-After"]))
    guesser.sign_in(**ANNA)


def test_a_session_ends_after_twelve_idle_hours_and_a_panels_lasts(lab):
    control, clock = office(lab)
    idle, busy = (Client(control.host).sign_in(**ANNA) for _ in range(2))
    true(re.fullmatch(r"yoke-9755=[0-9a-f]{32}; Path=/; HttpOnly; SameSite=Strict", idle.response.headers["Set-Cookie"]), idle.response.headers)
    panels = [Client(control.host).sign_in(**ANNA, panel="Till"), Client(control.host).sign_in(token=api.token(control))]
    before = control.call("GET", "/state")["site"]["time"]
    clock.set(100 * HOUR_S)
    wait_for("the step", lambda: control.call("GET", "/state")["site"]["time"] > before + HOUR_S)
    clock.leap(11 * HOUR_S)
    busy.call("GET", "/state")
    idle.call("GET", "/state?all")
    stream = idle.call("GET", "/events")
    next(stream)
    control.call("GET", "/log")
    clock.leap(2 * HOUR_S)
    idle.call("GET", "/state", None, 401)
    list(stream)
    control.process.kill()
    control.start(clock.env).process.wait_log("http: listening")
    busy.call("GET", "/state")
    clock.leap(1000 * HOUR_S)
    busy.call("GET", "/state", None, 401)
    equal([one.call("GET", "/state")["me"]["panel"] for one in panels], ["Till", None], "panels")
    true("Max-Age" in panels[0].response.headers["Set-Cookie"], "the browser keeps it")


def test_new_secrets_and_removal_end_sessions_and_streams_and_a_role_ends_nothing(lab):
    control, _ = office(lab)
    for method, change, status in (("PUT", {"password": "new"}, 200), ("PUT", {"token": True}, 401), ("PUT", {"token": False}, 401), ("DELETE", None, 401)):
        token = api.token(control, "anna", "operator")
        program, page = Client(control.host, token), Client(control.host).sign_in(token=token)
        secrets = [token, page.headers["Cookie"][-32:], ANNA["password"]]
        true(not any(secret.encode() in control.database.read_bytes() or secret in control.process.log() for secret in secrets), "kept as it is")
        streams = [one.call("GET", "/events") for one in (program, page)]
        control.call("PUT", "/accounts/anna", {"role": "viewer"})
        page.call("POST", "/undo", {}, 403)
        equal([until(stream, what="account")["account"]["role"] for stream in streams], ["viewer"] * 2, "the role")
        control.call(method, "/accounts/anna", change)
        equal([event for stream in streams for event in stream if event.get("what") == "account"], [], "after the end")
        page.call("GET", "/state", None, 401)
        program.call("GET", "/state", None, status)
    api.token(control, "anna")
    page.call("GET", "/state", None, 401)


def test_signing_out_ends_one_session_even_where_nothing_can_be_changed(lab):
    control, _ = office(lab, http={"read_only": True})
    true(b"$y$" in control.database.read_bytes(), "yescrypt")
    leaving, staying = (Client(control.host).sign_in(**ANNA) for _ in range(2))
    ending, lasting = (one.call("GET", "/events") for one in (leaving, staying))
    leaving.call("POST", "/undo", {}, 403)
    leaving.call("DELETE", "/session")
    list(ending)
    leaving.call("GET", "/state", None, 401)
    control.call("PUT", "/rooms/Den", {})
    until(lasting, what="room")
    Client(control.host, staying.headers["Cookie"][-32:]).call("GET", "/state", None, 401)


def test_cookies_of_other_programs_do_not_hide_the_session(lab):
    control, _ = office(lab)
    page = Client(control.host).sign_in(**ANNA)
    ours = page.headers["Cookie"]
    name, value = ours.split("=")
    others = ['p={"a":1}', "n=a b", "l=a,b", 'q="open', "w=a\\b", "bare", "=", "", "u=\u00e9", f"x{name}=1", f"{name}0=1",
              f"big={'x' * 4000}", "; ".join(f"c{number}={'x' * 40}" for number in range(50))]
    for header in (*(f"{other}; {ours}" for other in others), *(f"{ours}; {other}" for other in others),
                   f"a=1;{ours} ;b=2", f'{name}="{value}"'):
        page.headers["Cookie"] = header
        page.call("GET", "/state")
    for header in (f"x{ours}", f"a={ours}", f"{ours}0", ours[:-1], name, f"{name}=", ours + "0" * 500):
        page.headers["Cookie"] = header
        page.call("GET", "/state", None, 401)


def test_a_viewer_of_one_room_changes_its_password_and_learns_nothing_of_others(lab):
    control = api.bar(lab)
    control.call("PUT", "/rooms/Terrace", {"sources": ["news"]})
    guest = Client(control.host, api.token(control, "guest", "viewer", ["Bar"]))
    stream = guest.call("GET", "/events")
    api.token(control)
    control.switch(["patio", "tv"], "news")  # refused for tv, which has a line in the log
    control.call("PUT", "/salvos/Hidden", {"record": ["*"]})
    control.call("PUT", "/locks", {"screens": ["*"]})
    learnt = [guest.call("GET", path, None, None) for path in ("/state", "/log", "/log?screen=pati", "/rooms/Terace", "/salvos/Hiden", "/accounts/bos")]
    learnt += [guest.call("GET", path, None, 404) for path in ("/rooms/TERRACE", "/salvos/HIDDEN")]
    for method, path in api.OPERATIONS:
        if (method != "GET" and path != "/session") or path in ("/accounts", "/metrics"):
            learnt.append(guest.call(method, re.sub(r"{\w+}", "tv", path), None, 403))
    guest.call("GET", "/state?all", None, 403)
    for name, body in (("guest", {"password": "x", "role": "admin"}), ("guest", {"token": True}), ("boss", {"password": "x"})):
        guest.call("PUT", f"/accounts/{name}", body, 403)
    while learnt[-1].get("switch", {}).get("what") != "lock":
        learnt.append(next(stream))
    equal(re.findall("patio|Terrace|news|Hidden|boss|seat", json.dumps(learnt)), [], "of others")
    guest.call("PUT", "/accounts/guest", {"password": "mine"}, 403)
    control.call("PUT", "/accounts/guest", {"password": "0"})
    equal(guest.call("PUT", "/accounts/guest", {"password": "mine", "old_password": "wrong"}, 403)["field"], "old_password", "the field")
    for old, status in enumerate([200] * 5 + [429]):
        guest.call("PUT", "/accounts/guest", {"password": str(old + 1), "old_password": str(old)}, status)
    Client(control.host).sign_in(name=" GUEST", password="5")


def test_only_a_browser_with_a_proxys_password_gets_403_for_a_missing_sign_in(lab):
    control, _ = office(lab)
    basic, browser = {"Authorization": "Basic aXQ6b2ZmaWNl"}, {"Sec_Fetch_Site": "same-origin"}
    node = {"Sec_Fetch_Mode": "cors"}  # as Node.js sends it
    for headers, status in (({}, 401), (basic, 401), (basic | node, 401), (browser, 401), (browser | basic, 403),
                            (browser | {"Authorization": "Negotiate YII="}, 403), (browser | {"Authorization": "Bearer wrong"}, 401)):
        client = Client(control.host)
        for call in (("GET", "/state", None), ("GET", "/events", None), ("POST", "/session", {"token": "0" * 32})):
            equal(client.call(*call, status, **headers)["error"], "sign-in", f"{call} with {headers}")
            equal(client.response.headers["WWW-Authenticate"], "Bearer" if status == 401 else None, "the challenge")
