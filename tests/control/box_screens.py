"""A real box's browser screens, through the web API. tests/recovery/browser_screens.py has the real gateway."""

import hashlib
import json
import re

import api
from box_host import BoxHost
from box_sources import Admin
from case import equal, true
from lab import wait_for

PATIO = {"type": "browser_screen", "name": "Patio"}


def check_link(admin, answer):
    """Returns its code."""
    base = f"http://{admin.box.host.address}:9750/"
    code = answer.pop("link").removeprefix(f"{base}#")
    true(re.fullmatch("[0-9a-z]{16}", code), f"the code {code}")
    digest, view = hashlib.sha256(code.encode()).hexdigest(), admin.nodes()[answer["node"]]
    equal(admin.driver(answer["node"]), {"type": "igmp", "player": "browser", "link_sha256": digest}, "the driver")
    equal((view["type"], view["link_base"], view["link_sha256"]), ("browser_screen", base, digest), "the listed node")
    return code


def test_a_link_is_in_one_response_and_nowhere_else(lab):
    admin = Admin(lab, BoxHost.record_commands)
    box, control = admin.box, admin.control
    box.pretend_gateway()
    own_screen = admin.nodes()[box.id]
    events = api.Client(control.host, api.token(control, "other")).call("GET", "/events")
    added = admin.call("POST", "/nodes", PATIO)
    patio, codes = added["node"], [check_link(admin, added)]
    control.wait_heard(patio)
    codes.append(check_link(admin, admin.call("PUT", f"/nodes/{patio}", {"renew_link": True})))
    true(codes[0] != codes[1], "the renewed link is new")
    renewed = admin.driver(patio)
    for body in ({}, {"renew_link": False}, {"renew_link": None}):
        equal(
            (admin.call("PUT", f"/nodes/{patio}", body).get("link"), admin.driver(patio)),
            (None, renewed),
            f"after {body}",
        )

    admin.call("GET", f"/nodes/{patio}/log")
    for event in events:
        admin.answers.append(event)
        if "renewed the link of Patio on Bar TV" in json.dumps(event):
            break
    wait_for(
        "the export",
        lambda: any(renewed["link_sha256"].encode() in file.read_bytes() for file in control.folder.glob("*.db*")),
    )
    files = [
        *lab.dir.glob("*.log"),
        *control.folder.iterdir(),
        *box.etc.iterdir(),
        *box.state_file.parent.iterdir(),
        box.host.root / "run/command",
    ]
    texts = {str(file): file.read_text(errors="replace") for file in files if file.is_file()}
    texts["the API"] = json.dumps([admin.answers, control.call("GET", "/state"), control.call("GET", "/log")])
    equal([place for place, text in texts.items() for code in codes if code in text], [], "the places that have a code")

    admin.call("DELETE", f"/nodes/{patio}")
    wait_for("only the box's own screen", lambda: set(control.devices()) == {box.id})
    equal(admin.nodes(), {box.id: own_screen}, "the box's nodes")


def test_a_refused_request_changes_nothing(lab):
    admin = Admin(lab)
    box = admin.box
    equal(admin.call("GET", "")["has_gateway"], False, "has_gateway")
    true("lacks the package yoke-gateway" in admin.refuse("POST", "/nodes", PATIO, "failed"), "the cause")
    box.pretend_gateway()
    patio = admin.call("POST", "/nodes", PATIO)["node"]
    path, before = f"/nodes/{patio}", admin.nodes()

    admin.control.wait_heard(patio)
    admin.control.call("PUT", "/rooms/Garden", {"screens": [box.id, patio]})
    for role, rooms in (("operator", None), ("admin", ["Garden"])):
        client = api.Client(admin.control.host, api.token(admin.control, f"other-{role}", role, rooms))
        for method, route, body in (
            ("POST", "/nodes", PATIO),
            ("PUT", path, {"renew_link": True}),
            ("DELETE", path, None),
        ):
            client.call(method, f"/boxes/{box.id}{route}", body, 403)
    for field, value in (("name", ""), ("encrypt", True), ("size", "640x360")):
        admin.refuse("POST", "/nodes", {**PATIO, field: value}, "invalid", field)
    for field, value in (("renew_link", "yes"), ("sound_output", "auto"), ("power", "cec"), ("type", "screen")):
        admin.refuse("PUT", path, {"renew_link": True, field: value}, "invalid", field)
    admin.refuse("POST", "/nodes", PATIO, "conflict", "name")
    admin.refuse("POST", "/try", PATIO, "invalid", "type")
    admin.refuse("PUT", path, {"renew_link": True, "revision": "old"}, "conflict")
    admin.refuse("PUT", f"/nodes/{box.id}", {"renew_link": True}, "invalid", "renew_link")
    admin.call("PUT", path, {"link_sha256": "0" * 64}, 400)
    equal(admin.nodes(), before, "the nodes")

    for number in range(15):
        driver = {**admin.driver(patio), "link_sha256": f"{number:064}"}
        (box.etc / f"tablet-{number}.json").write_text(
            json.dumps({"node": {"role": "consumer", "kind": "hdmi"}, "driver": driver})
        )
    true(
        "maximum of 16 browser screens" in admin.refuse("POST", "/nodes", {**PATIO, "name": "Roof"}, "invalid", "type"),
        "the cause",
    )
