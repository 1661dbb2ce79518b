"""What the page says about a box that was replaced, and about the box that has replaced it."""

import contextlib
import json
import sqlite3

from box_host import BoxHost
from case import equal, true
from continuing import forget_logins, new_box, wait_heirs
from image_host import Builder, ImageHost
from lab import Lab, wait_for
from networks import keep
from venue import SIZES, Person, Venue

CAMERA = "rtsp://127.0.0.1:8554"


def adopt(venue: Venue, box: BoxHost, **place: str) -> None:
    venue.control.call("POST", "/boxes", {"code": box.code, "address": box.host.address, **place})


def switch_off(venue: Venue, box: BoxHost) -> None:
    box.cut_power()
    venue.control.wait_heard(*(node for node in venue.control.devices() if node.startswith(box.id)), heard=False)


def wait_address_saved(venue: Venue, camera: str, path: str) -> None:
    def is_saved() -> bool:
        query = "SELECT value ->> '$.export.url' FROM records WHERE kind = 'box_nodes' AND key = ?"
        with contextlib.closing(sqlite3.connect(f"file:{venue.control.database}?mode=ro", uri=True)) as database:
            return any(url == f"{CAMERA}/{path}" for (url,) in database.execute(query, (camera,)))

    wait_for(f"the export of {camera}", is_saved)


def keep_both_sizes(person: Person, name: str) -> None:
    for size, suffix in ((SIZES[2], "phone"), (SIZES[0], "desktop")):
        person.resize(size)
        person.audit(f"{name} on a {suffix}", axe=False)
        keep(person, f"{name}-{suffix}")


def test_a_missing_login_outlasts_two_replacements_and_a_returning_box_is_announced(lab: Lab) -> None:
    venue, (old, second, third) = Venue(lab, {}, []), (new_box(lab, name) for name in ("old", "second", "third"))
    call = venue.control.call

    def add(name: str, **settings: str) -> str:
        return call("POST", f"/boxes/{old.id}/nodes", {"type": "stream", "name": name, **settings})["node"]

    adopt(venue, old, name="Bar TV")
    door, yard = (add(name, url=f"{CAMERA}/{name}", user="me", password="secret") for name in ("Door", "Yard"))
    venue.control.wait_heard(door, yard, add("Gate", url=f"{CAMERA}/key=1"))
    wait_address_saved(venue, yard, "Yard")
    switch_off(venue, old)
    forget_logins(venue.control)
    adopt(venue, second, replaces=old.id)
    wait_heirs(call, second)
    call("DELETE", f"/boxes/{second.id}/replacement")  # Done
    door, yard = (node.replace(old.id, second.id) for node in (door, yard))
    call("PUT", f"/boxes/{second.id}/nodes/{yard}", {"url": f"{CAMERA}/public"})
    wait_address_saved(venue, door, "Door")
    wait_address_saved(venue, yard, "public")
    switch_off(venue, second)
    adopt(venue, third, replaces=second.id)
    wait_heirs(call, third)

    with venue.page("admin") as admin:
        admin.tab("devices")
        admin.activate("Review")
        admin.wait_text(".heirs", "DoorCamera or stream Its login was not saved.")
        admin.wait_text(".heirs", "YardCamera or stream Restored.")
        admin.press("Close")
        equal(admin.text(".returned-banner"), None, "the banner while the old box is off")

        old.boot()
        admin.wait_text(".returned-banner", "A former box is online")
        admin.wait_text(".replacement-banner", "2 devices need attention")
        keep_both_sizes(admin, "former-box-banners")
        admin.press(".returned-banner button")
        admin.wait_text("dialog[open]", f"at {old.host.address} is online, but another box has replaced it")
        keep(admin, "former-box-dialog")


def test_the_reset_of_a_former_first_box_does_not_threaten_the_site(lab: Lab) -> None:
    venue, builder = Venue(lab, {}, []), Builder(lab)
    old, spare = (ImageHost(new_box(lab, name), builder) for name in ("old", "spare"))
    for host in (old, spare):
        adopt(venue, host.box, name=host.box.host.name.title())
        (host.root / "etc/systemd/system/multi-user.target.wants/yoke-control.service").touch()
    venue.control.process.end()
    continued = {"time_ms": 0, "backup_ms": 0, "box": spare.box.id, "old_box": old.box.id}
    with contextlib.closing(sqlite3.connect(venue.control.database)) as database, database:
        database.execute(
            "INSERT INTO records (kind, key, value) VALUES ('continued', 'site', ?)", (json.dumps(continued),)
        )
    venue.control.start().devices()

    with venue.page("admin") as admin:
        admin.wait_text(".alert", "two control servers may run the schedules")
        keep_both_sizes(admin, "two-servers")
        admin.press("Close")
        admin.tab("devices/" + spare.box.id)
        admin.activate("Factory reset")
        admin.wait_text("dialog[open]", f"Reset Spare at {spare.box.host.address}?")
        admin.wait_text("dialog[open]", "Erase the whole site")
        admin.press("Cancel")

        admin.tab("devices/" + old.box.id)
        admin.wait_text(".detail", old.box.host.address)
        admin.activate("Factory reset")
        admin.wait_text("dialog[open]", f"Reset Old at {old.box.host.address}? This is a former first box.")
        true("erases all rooms" not in admin.text("dialog[open]"), "the site stays")
        keep_both_sizes(admin, "reset-former-box")
        admin.does("Erase and reset", answer="Resetting Old")
