"""Key rotation with real box services. tests/screen/box_keys.py runs it under the real systemd."""

import json
import re
import ssl
from collections.abc import Callable
from typing import Any

from api import Client
from box_host import FAKE_ENCODER, BoxHost, adopted_box
from boxes import Site, start_site
from case import equal, true
from fake_systemd import CONTROL_UNIT
from lab import DEADLINE_S, Lab, wait_for

PASSWORD = "correct horse battery"
ALIGN, ACCEPT, SIGN, DROP = range(1, 5)  # a box's reloads


def key_of(box: BoxHost, name: str = "site.psk") -> str:
    return (box.etc / name).read_text().strip()


def outcome(admin: Any, meanwhile: Callable[[], None] = lambda: None) -> str:
    """Returns "done", or the cause."""

    def ended() -> str | None:
        meanwhile()
        status = admin.call("GET", "/state")["boxes"]["key_rotation"]
        return None if status["state"] == "running" else status["text"] or status["state"]

    return wait_for("the rotation has ended", ended, 3 * DEADLINE_S)


def expect(admin: Any, text: str, meanwhile: Callable[[], None] = lambda: None) -> None:
    admin.call("POST", "/key-rotation")
    found = outcome(admin, meanwhile)
    true(text in found, f"{text!r} in {found!r}")


def fail_at(box: BoxHost, step: int, action: Callable[[], object]) -> None:
    """Runs `action` when the box has changed its files, but not reloaded its agents."""
    reloads = []

    def before(line: str) -> str | None:
        if line.startswith("try-reload"):
            reloads.append(line)
            if len(reloads) == step:
                action()
                return "interrupted"
        return None

    box.systemd.before_command = before


class Venue:
    """The box Office, which runs the control server and a source, and the box Bar."""

    def __init__(self, lab: Lab, host: type[BoxHost] = BoxHost) -> None:
        self.laptop = lab.host("laptop")
        self.office, self.bar = host(lab, "office", encoder=FAKE_ENCODER).boot(), host(lab, "bar").boot()
        link = start_site(self.laptop, self.office, self.office.code)[1]["link"]
        self.admin = self.client().sign_in(token=link.split("#token=")[1])
        self.admin.call("PUT", "/accounts/admin", {"password": PASSWORD})
        self.sign_in()
        self.adopt(self.office)
        self.adopt(self.bar)
        self.source = f"{self.office.id}-test"
        self.wait_heard(self.source)
        self.switches = 0

    def client(self) -> Client:
        authority = (self.office.etc.parent / "yoke-control/authority.crt").read_text()
        return Client(self.laptop, address=self.office.host.address, tls=ssl.create_default_context(cadata=authority))

    def sign_in(self) -> None:
        self.admin = self.client().sign_in(name="admin", password=PASSWORD)

    def adopt(self, box: BoxHost, status: int = 200) -> Any:
        return self.admin.call(
            "POST", "/boxes", {"code": box.code, "name": box.host.name.title(), "address": box.host.address}, status
        )

    def wait_heard(self, node: str, is_heard: bool = True) -> None:
        def is_so() -> bool:
            state = self.admin.call("GET", "/state")
            return any(
                one["id"] == node and (one["look"] != "unreached") == is_heard
                for one in state["screens"] + state["sources"]
            )

        wait_for(f"{node} is heard: {is_heard}", is_so)

    def switch(self) -> None:
        self.switches += 1
        source = self.source if self.switches % 2 else None
        answer = self.admin.call(
            "POST", "/switch", {"screens": [self.office.id, self.bar.id], "source": source, "timeout_ms": 20000}
        )
        equal([line["outcome"] for line in answer["results"]], ["saved"] * 2, f"switch {self.switches}")


def test_a_removed_box_is_locked_out_and_no_switch_is_lost(lab: Lab) -> None:
    venue = Venue(lab)
    admin, office, bar = venue.admin, venue.office, venue.bar
    stolen, spare = BoxHost(lab, "patio").boot(), BoxHost(lab, "spare").boot()
    venue.adopt(stolen)
    old = key_of(office)
    for account in ({"role": "operator"}, {"role": "admin", "rooms": []}):
        link = admin.call("PUT", "/accounts/sam", {**account, "token": True})["link"]
        venue.client().sign_in(token=link.split("#token=")[1]).call("POST", "/key-rotation", None, 403)

    screen = stolen.systemd.unit(f"yoke-agent@{stolen.id}.service")
    screen.stop()  # its box service still answers
    venue.wait_heard(stolen.id, False)
    expect(admin, "are offline: Patio;")
    admin.call("PUT", f"/screens/{stolen.id}", {"number": None})
    screen.start()
    venue.wait_heard(stolen.id)
    expect(admin, "not on a box, and would be cut off: Patio;")
    screen.stop()
    venue.wait_heard(stolen.id, False)
    admin.call("PUT", f"/screens/{stolen.id}", {"number": None})
    equal([path for box in (office, bar) for path in box.etc.glob("next.psk")], [], "keys after refusals")

    with bar.systemd.held():
        admin.call("POST", "/key-rotation")
        admin.call("POST", "/key-rotation", None, 429)
        true("being replaced" in venue.adopt(spare, 429)["text"], "adoption meanwhile")
    equal(outcome(admin, venue.switch), "done", "the outcome")
    venue.adopt(spare)
    new = key_of(office)
    true(new != old, "the key has changed")
    equal([key_of(box) for box in (bar, spare, stolen)], [new, new, old], "the keys")
    equal([path for box in (office, bar, stolen) for path in box.etc.parent.rglob("next*")], [], "leftovers")
    true(bar.id not in stolen.yoke("list").out, "the old key is useless")
    units = [unit for box in (office, bar) for unit in box.systemd.units.values() if unit.process is not None]
    equal({unit.starts for unit in units}, {1}, "starts of the agents and the server")

    shown = json.dumps([admin.call("GET", "/log?limit=1000"), admin.call("GET", "/state")])
    true("replaced the site key" in shown, "the log entry")
    shown += "".join(
        process.log() for process in (office.service, bar.service, *(unit.process for unit in units)) if process
    )
    shown += "".join(path.read_text("latin-1") for path in office.media.parent.glob("yoke-control/control.db*"))
    true(old not in shown and new not in shown, "no key is in a log or the database")


def test_power_cuts_leave_a_working_site(lab: Lab) -> None:
    venue = Venue(lab)
    office, bar = venue.office, venue.bar
    seen = {key_of(bar)}
    fail_at(bar, SIGN, bar.cut_power)
    expect(venue.admin, f"the box Bar at {bar.host.address} does not respond")
    seen.add(key_of(bar))
    bar.boot()
    venue.wait_heard(bar.id)
    venue.switch()  # the boxes sign with the new key, and the server with the old one

    server = office.systemd.unit(CONTROL_UNIT)
    fail_at(office, ACCEPT, lambda: server.process and server.process.kill())
    venue.admin.call("POST", "/key-rotation")
    wait_for("the server has died", lambda: not server.is_active())
    office.cut_power()
    seen.add(key_of(office, "next.psk"))
    office.boot()
    wait_for("the web UI listens", lambda: office.listens(9755))
    venue.sign_in()
    equal(outcome(venue.admin), "the control server was restarted", "the message")
    for node in (office.id, bar.id, venue.source):
        venue.wait_heard(node)
    expect(venue.admin, "done", venue.switch)
    equal(key_of(bar), key_of(office), "the keys")
    equal(len(seen | {key_of(bar)}), 4, "each attempt has its own key")


def test_a_node_whose_reload_fails_its_check_does_not_hold_back_the_new_key(lab: Lab) -> None:
    venue = Venue(lab)
    old = key_of(venue.bar)
    venue.bar.systemd.before_command = lambda line: (
        "Job for yoke-agent@bar.service failed" if line.startswith("try-reload") and "--no-block" not in line else None
    )
    expect(venue.admin, "done")
    true(old != key_of(venue.bar) == key_of(venue.office), "both boxes have a new key")
    venue.switch()


def test_the_servers_host_must_be_a_box(lab: Lab) -> None:
    control, box = adopted_box(lab)
    expect(control, "the control server's host is not an adopted box")
    (box.etc / "snoop.json").write_text('{"psk_file": "/etc/yoke/site.psk"}')
    expect(control, "the box Bar TV failed: /etc/yoke/snoop.json names a key file of its own")


def test_a_round_can_be_repeated_but_not_skipped(lab: Lab) -> None:
    site, box = Site(lab), BoxHost(lab).boot()
    site.adopt(box)
    new_key = "c3" * 32

    def fingerprint(name: str) -> str:
        return re.findall(r"key\W+([0-9a-f]{8})", box.yoke("version", "--psk-file", f"/etc/yoke/{name}").out)[0]

    def send(name: str, signer: str, **more: str) -> str | None:
        return site.send(box, {"request": "key", "arguments": {"round": name, "fingerprint": signer, **more}}).get(
            "reason"
        )

    old = fingerprint("site.psk")
    equal(
        [send("swap", old), send("accept", old), send("accept", old, key="short"), send("sign", "00000000")],
        ["invalid", "invalid", "invalid", "conflict"],
        "bad requests",
    )
    equal([send("accept", old, key=new_key) for _ in range(2)], [None] * 2, "accept")
    new = fingerprint("next.psk")
    equal(send("drop", new), "conflict", "drop before sign")
    equal([send(name, new) for name in ("sign", "sign", "drop", "drop")], [None] * 4, "sign and drop")
    equal((key_of(box), send("sign", old)), (new_key, "conflict"), "the end")
