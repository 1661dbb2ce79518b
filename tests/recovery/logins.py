"""Logins, tokens and addresses return with a replaced box, and appear nowhere else."""

import json

from backup_file import download
from box_host import BoxHost
from case import equal, exits, true
from continuing import PASSWORD, Owner, destroy, new_box
from host_restore import back_up, restore
from lab import wait_for
from projector import Model, Projector
from replacement import CAMERA, Site, driver, heir

LOGIN = {"user": "Planted1", "password": "Planted2 @:/%41"}
PROJECTOR = {"power": "pjlink", "power_host": "127.0.0.1", "power_password": "Planted3"}
FINGERPRINT = "ab" * 32


def with_browser(box: BoxHost) -> BoxHost:
    (box.programs / "yoke-web").touch()  # all boxes share this folder, and only look for the file
    return box


def wait_logins(site, *nodes):
    def are_current():
        logins, records = site.logins(), site.stored("box_nodes")
        return all(node in logins and logins[node]["revision"] == records[node]["export"]["revision"] for node in nodes)

    wait_for("the logins are saved", are_current, explain=site.logins)


def test_every_kind_returns_and_only_the_servers_disk_has_them(lab):
    site = Site(lab)
    bar, spare = site.adopt(with_browser(site.box("bar")), name="Bar TV"), site.box("spare")
    for box in (bar, spare):
        Projector(box.host, Model(password="Planted3"))
        box.pretend_gateway()
    site.call("PUT", f"/boxes/{bar.id}/nodes/{bar.id}", PROJECTOR)
    patio = site.add(bar, "Patio", "browser_screen")
    site.call("PUT", f"/boxes/{bar.id}/nodes/{patio}", PROJECTOR)
    sources = [
        site.add(bar, "Door", "stream", url=f"{CAMERA}/door", **LOGIN),
        site.add(bar, "Tuner", "stream", url=f"{CAMERA}/live?key=Planted4&c={{channel}}", first_channel="5.1"),
        site.add(bar, "Path", "stream", url="rtsps://127.0.0.1/key=Planted5", certificate=FINGERPRINT),
        site.add(
            bar,
            "Board",
            "page",
            url="https://127.0.0.1/Planted6",
            token="Planted7",
            certificate=FINGERPRINT,
            seconds=60,
        ),
    ]
    wait_logins(site, bar.id, patio, *sources)
    before = [driver(bar, node) for node in sources]
    site.switch_off(bar)

    site.control.call("PUT", "/accounts/boss", {"role": "admin", "password": PASSWORD})
    copy = back_up(site.control)
    site.control.process.end()
    site.control.database.unlink()
    exits(restore(site.control, copy), 0, "the restore of a script's backup")
    site.control.start().devices()
    site.control.wait_heard(bar.id, heard=False)
    site.client.sign_in(name="boss", password=PASSWORD)

    site.adopt(spare, replaces=bar.id)
    shown = [site.heirs(spare)]
    equal(
        {name: state for name, state in site.settled(spare).items() if state != ("restored", None)},
        {"Patio": ("restored", "renew_link")},
        "what is left to do",
    )
    equal([driver(spare, heir(node, spare)) for node in sources], before, "the sources")
    equal([path.read_text().strip() for path in spare.etc.glob("*.pjlink*")], ["Planted3"] * 2, "the passwords")
    shown += [site.call("GET", path) for path in ("/state", "/log", f"/boxes/{spare.id}")]
    shown += [site.heirs(spare), site.call("POST", f"/boxes/{spare.id}/report"), site.control.process.log()]
    true("Planted" not in json.dumps(shown), shown)

    successors = {heir(node, spare) for node in (bar.id, patio, *sources)}
    wait_for("the former nodes' are deleted", lambda: set(site.logins()) == successors, explain=site.logins)
    site.call("DELETE", f"/boxes/{spare.id}/nodes/{heir(sources[3], spare)}")
    site.call("PUT", f"/boxes/{spare.id}/nodes/{heir(sources[0], spare)}", {"user": ""})
    wait_for(
        "what was removed is erased",
        lambda: not any(word in site.control.database.read_bytes() for word in (b"Planted1", b"Planted7")),
    )


def test_none_is_sent_to_another_host(lab):
    site = Site(lab)
    bar, spare = site.adopt(with_browser(site.box("bar")), name="Bar TV"), site.box("spare")
    Projector(bar.host, Model(password="Planted3"))
    site.call("PUT", f"/boxes/{bar.id}/nodes/{bar.id}", PROJECTOR)
    board = site.add(bar, "Board", "page", url="https://127.0.0.1/Planted6", token="Planted7")
    wait_logins(site, bar.id, board)
    site.switch_off(bar)
    (spare.programs / "yoke-web").unlink()

    site.adopt(spare, replaces=bar.id)  # which has no browser, and does not reach the projector
    equal(site.settled(spare), {"Bar TV": ("failed", None), "Board": ("failed", None)}, "the report")
    true("Planted" not in json.dumps([site.heirs(spare), site.call("GET", "/log")]), site.heirs(spare))
    Projector(with_browser(spare).host, Model(password="Planted3"), address="127.0.0.2")
    true("password" in site.set_up(spare, bar.id, 400, power_host="127.0.0.2")["text"], "another projector gets none")
    site.set_up(spare, board, url="https://127.0.0.2/")
    true("Planted" not in json.dumps(driver(spare, heir(board, spare))), "another page gets no token")

    Projector(spare.host, Model(password="Planted3"))
    site.call("POST", f"/boxes/{spare.id}/replacement", {})
    equal(site.settled(spare)["Bar TV"], ("restored", None), "another attempt at the same projector")


def test_the_first_boxs_return_from_the_recovery_code_and_from_an_archive(lab):
    office, bar, spare = (new_box(lab, name) for name in ("office", "bar", "spare"))
    owner = Owner(lab, office, bar)
    door = owner.api.call(
        "POST", f"/boxes/{office.id}/nodes", {"type": "stream", "name": "Door", "url": f"{CAMERA}/door", **LOGIN}
    )["node"]
    source, database = driver(office, door)["source"], office.host.root / "var/lib/yoke-control/control.db"
    wait_for("the login is saved", lambda: b"Planted1" in database.read_bytes())
    code, (archive, _) = owner.print_code(), download(owner.api, PASSWORD)
    true(b"Planted" not in archive.data, "the archive's bytes")
    destroy(office)

    equal(owner.start(spare, restore=True, recovery_code=code).get("error"), None, "the restore")
    owner.sign_in(spare)
    owner.replace(office, spare)
    equal(driver(spare, heir(door, spare))["source"], source, "the camera")

    destroy(spare)
    third = new_box(lab, "third")
    equal(owner.restore(third, archive.members["control.db.sealed"], password=PASSWORD).get("error"), None, "the file")
    owner.sign_in(third)
    owner.replace(office, third)
    equal(driver(third, heir(door, third))["source"], source, "the camera from the archive")
