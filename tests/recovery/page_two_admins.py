"""An admin has each form open while another edits or deletes the same thing. YOKE_SHOTS names a folder for
screenshots."""

import datetime

from case import equal
from content import IMAGE, VIDEO, LOSSY_NETWORK, Menu, choose_files, take_shot
from device_panel import field as device_field, open_device
from engineer import choose, dialog, write
from lab import Lab, wait_for
from venue import SIZES, Person
from week_view import DAILY, field, fill

TVS = [f"bar-tv-{number}" for number in range(2, 6)]
EDIT_FIRST_ROW = ".listing [aria-label=Edit]"


class Site(Menu):
    """Its calls are those of the other admin."""

    def __init__(self, lab: Lab) -> None:
        super().__init__(lab, site={})
        self.put = self.venue.put
        self.venue.grow(
            {"Bar": [f"TV {number}" for number in range(2, 6)], "Terrace": ["Left", "Right"], "Den": []},
            ["Sport", "Music"],
            real=False,
        )
        for screen in TVS:
            self.venue.crowd.nodes[screen]["can"] = ["bezel", "tile"]
        wait_for(
            "screens for walls", lambda: all("tile" in self.venue.control.devices()[screen]["can"] for screen in TVS)
        )
        for name, source in (("Open", "sport"), ("Close", None), ("Quiz", "music")):
            self.put("salvos", name, lines=[{"screen": "room:Bar", "source": source}])

    def has(self, path: str, **members: object) -> None:
        saved = self.call("GET", path)
        equal({member: saved[member] for member in members}, members, path)

    def device(self, name: str, member: str) -> object:
        return self.venue.control.devices()[name][member]


def save_anyway(admin: Person, warning: str, action: str = "Save") -> None:
    """For the end of dialog(..., "Save anyway")."""
    admin.press(action)
    admin.wait_text(".form-problem", f"else has changed {warning}")


def refused(admin: Person, reason: str = "was deleted or renamed", action: str = "Save") -> None:
    """For the end of dialog(..., "Cancel")."""
    admin.press(action)
    admin.wait_text(".form-problem", reason)


def edit_schedule(site: Site, admin: Person) -> None:
    site.put("schedules", "Night", salvo="Close", days=DAILY, times=["23:00"])
    admin.tab("schedules")
    with dialog(admin, ".schedule-row button"):
        site.put("schedules", "Night", times=["23:45"], days=DAILY[1:])
        admin.press("Sun")
    site.has("/schedules/Night", times=["23:45"], days=DAILY[1:6])
    admin.wait_text("#schedules", "Tue to Sat")
    with dialog(admin, ".schedule-row button", "Save anyway"):
        site.put("schedules", "Night", times=["22:00"], salvo="Quiz")
        fill(admin, "Time", "23:30")
        admin.wait_text(".beside-save", "23:30")
        save_anyway(admin, "“times” to 22:00")
        site.has("/schedules/Night", times=["22:00"])
        for size in (SIZES[2], SIZES[0]):
            admin.resize(size)
            take_shot(admin, f"conflict-{size[0]}")
            admin.audit("a conflict")
    site.has("/schedules/Night", times=["23:30"], salvo="Quiz")
    with dialog(admin, ".schedule-row button", "Cancel"):
        site.call("DELETE", "/schedules/Night")
        admin.press("Wed")
        refused(admin)
    equal(site.call("GET", "/schedules")["schedules"], [], "the schedules")


def edit_exception(site: Site, admin: Person) -> None:
    def runs() -> dict[str, object]:
        return {part["schedule"]: part["times"] for part in site.call("GET", path)["schedules"]}

    def change(schedule: str, *times: str) -> None:
        site.call("PUT", path, {"name": "Final", "merge": True, "changes": [{"schedule": schedule, "times": times}]})

    path = f"/exceptions/{datetime.date.today() + datetime.timedelta(9)}"
    for name, time in (("Open", "10:00"), ("Close", "23:00")):
        site.put("schedules", name, salvo=name, days=DAILY, times=[time])
    change("Open", "12:00")
    with dialog(admin, ".exception-row"):
        choose(admin, "Skip", field(admin, "Close at 23:00"))
        take_shot(admin, "exception")
        change("Open", "13:00")
    equal(runs(), {"Open": ["13:00"], "Close": []}, "both changes")
    with dialog(admin, ".exception-row", "Save anyway"):
        choose(admin, "As usual", field(admin, "Open at 10:00"))
        change("Open", "14:00")
        save_anyway(admin, "“schedule Open” to 14:00")
    equal(runs(), {"Open": None, "Close": []}, "the confirmed change")
    with dialog(admin, ".exception-row", "Cancel"):
        choose(admin, "Skip", field(admin, "Open at 10:00"))
        site.call("DELETE", path)
        refused(admin, "has deleted this")
    equal(site.call("GET", "/exceptions")["exceptions"], [], "the exception dates")
    for name in ("Open", "Close"):
        site.call("DELETE", f"/schedules/{name}")


def edit_preset(site: Site, admin: Person) -> None:
    def lines(**sources: str) -> list[dict[str, str]]:
        return [{"screen": f"room:{room}", "source": source} for room, source in sources.items()]

    admin.tab("salvos")
    admin.press("Quiz")
    with dialog(admin, EDIT_FIRST_ROW):
        site.put("salvos", "Quiz", lines=lines(Bar="music", Terrace="music"))
        choose(admin, "Sport")
    site.has("/salvos/Quiz", lines=lines(Bar="sport", Terrace="music"))
    admin.wait_text(".listing", "All of Bar Sport")
    with dialog(admin, EDIT_FIRST_ROW, "Save anyway"):
        site.put("salvos", "Quiz", lines=lines(Terrace="music"))
        choose(admin, "Music")
        save_anyway(admin, "what this preset does with")
    site.has("/salvos/Quiz", lines=lines(Terrace="music", Bar="music"))
    admin.wait_text(".listing", "All of Bar Music")
    with dialog(admin, "Update from current", "Cancel"):
        site.put("salvos", "Quiz", lines=lines(Bar="sport"))
        save_anyway(admin, "this preset", "Update")
    with dialog(admin, "Reorder presets", "Cancel"):
        site.put("salvos", "Quiz", place=1)
        admin.wait("the new place", lambda: admin.run("return salvoList()[0].id") == "Quiz")
        admin.press("Move Open up")
        save_anyway(admin, "“order” to Quiz, Close, Open")
    admin.wait_text(".listing", "All of Bar Sport")
    with dialog(admin, EDIT_FIRST_ROW, "Cancel"):
        site.call("DELETE", "/salvos/Quiz")
        admin.wait("that it is gone", lambda: admin.run("return model.salvos.size") == 2)
        choose(admin, "Music")
        refused(admin, "unknown preset")
    equal(
        {preset["name"]: preset["lines"][0]["source"] for preset in site.call("GET", "/state")["salvos"]},
        {"Open": "sport", "Close": None},
        "the others",
    )


def edit_room_and_account(site: Site, admin: Person) -> None:
    admin.tab("setup/rooms")
    with dialog(admin, ("Den", "Edit")):
        site.put("rooms", "Den", screens=["terrace-left"])
        write(admin, "Name", "Snug")
        admin.press("Right")
    site.has("/rooms/Snug", screens=["terrace-left", "terrace-right"])
    with dialog(admin, ("Terrace", "Edit"), "Cancel"):
        site.call("DELETE", "/rooms/Terrace")
        refused(admin)
    site.put("accounts", "Sam", role="staff", rooms=["Bar"])
    admin.tab("setup/accounts")
    with dialog(admin, ("Sam", "Edit")):
        site.put("accounts", "Sam", role="viewer", content=[site.id])
        admin.press("Snug")
    site.has("/accounts/Sam", role="viewer", rooms=["Bar", "Snug"], content=[site.id])
    for opener, action in (("Edit", "Save"), ("New link", "Create link")):
        site.put("accounts", "Sam", role="staff")
        with dialog(admin, ("Sam", opener), "Cancel"):
            site.call("DELETE", "/accounts/Sam")
            refused(admin, action=action)


def edit_site_and_alerts(site: Site, admin: Person) -> None:
    def destination(channel: str, *members: str) -> list[object]:
        return [site.call("GET", "/alerts")["destinations"][channel][member] for member in members]

    admin.tab("setup/site")
    write(admin, "[aria-label='Site name']", "The Crown")
    site.call("PUT", "/site", {"name": "The Anchor"})
    admin.wait("the other name", lambda: "The Anchor" in admin.run("return document.title"))
    admin.keys("Enter")
    admin.wait_text("dialog", "changed it to “The Anchor” while you were typing")
    admin.does("Save anyway", answer="Renamed the site to The Crown")
    with dialog(admin, "Change the time zone", "Cancel"):
        site.call("PUT", "/site", {"time_zone": "Europe/Paris"})
        save_anyway(admin, "“time zone” to Europe/Paris")
    site.call("PUT", "/alerts/mail", {"host": "a.invalid", "from": "yoke@bar.invalid", "to": ["a@bar.invalid"]})
    admin.tab("setup/alerts")
    with dialog(admin, "Edit mail"):
        site.call("PUT", "/alerts/mail", {"host": "b.invalid", "to": ["a@bar.invalid", "b@bar.invalid"]})
        write(admin, "Recipients", "c@bar.invalid")
    equal(destination("mail", "host", "to"), ["b.invalid", ["b@bar.invalid", "c@bar.invalid"]], "the mail settings")
    with dialog(admin, "Edit mail", "Cancel"):
        site.call("DELETE", "/alerts/mail")
        write(admin, "Sender", "tv@bar.invalid")
        refused(admin, "has deleted this")
    with dialog(admin, "Add webhook", "Cancel"):
        site.call("PUT", "/alerts/webhook", {"url": "https://a.invalid/hook", "format": "slack"})
        write(admin, "URL", "https://b.invalid/hook")
        save_anyway(admin, "“url” to a.invalid")
    equal(destination("webhook", "host"), ["a.invalid"], "the webhook")
    site.call("DELETE", "/alerts/webhook")


def edit_devices(site: Site, admin: Person) -> None:
    site.put("rooms", "Bar", sources=["sport"])
    site.put("rooms", "Patio")
    open_device(admin, "sport")
    admin.wait_text(device_field("Available in"), "Bar")
    with dialog(admin, device_field("Available in")):
        site.put("rooms", "Patio", sources=["sport"])
        admin.wait_text(device_field("Available in"), "Patio")
        admin.press("Snug")
    equal([room["sources"] for room in site.call("GET", "/state")["rooms"]], [["sport"]] * 3, "the rooms' sources")
    admin.press("#person")
    with dialog(admin, "Edit source notes", "Save anyway"):
        site.put("sources", "music", note="Jazz")
        site.put("sources", "sport", note="Darts")
        write(admin, "Sport", "Tennis")
        save_anyway(admin, "“note” to Darts")
    equal([site.device(source, "note") for source in ("music", "sport")], ["Jazz", "Tennis"], "the notes")
    open_device(admin, TVS[0], advanced=True)
    with dialog(admin, device_field("Bezel")):
        site.call("POST", "/switch", {"screens": TVS[:1], "set": {"bezel": "12,0"}})
        admin.wait_text(device_field("Bezel"), "1.2")
        write(admin, "Vertical gap (% of height)", "2")
    equal(site.device(TVS[0], "settings")["bezel"], "12,20", "the bezel")


def edit_wall(site: Site, admin: Person) -> None:
    site.put("walls", "Main", layout="1x2", screens=TVS[:2])
    site.venue.control.switch(["wall:Main"], "sport")
    admin.tab("screens")
    admin.select("wall:Main")
    admin.press("More actions")
    with dialog(admin, "Edit wall"):
        site.put("walls", "Main", layout="2x2", screens=TVS)
        write(admin, "Name", "Big")
    site.has("/walls/Big", rows=2, screens=TVS)
    site.venue.control.switch(["wall:Big"], "sport")
    admin.tab("grid")
    admin.wait_text("#tab-grid th", "Big 2 × 2 screens")
    take_shot(admin, "grid-wall")
    admin.tab("screens")
    admin.select("wall:Big")
    admin.press("More actions")
    with dialog(admin, "Edit wall", "Cancel"):
        site.put("walls", "Big", layout="1x4")
        admin.press(".wall-layouts [aria-label^='4']")
        save_anyway(admin, "“arrangement” to 1x4")
        site.call("DELETE", "/walls/Big")
        refused(admin, "unknown wall", "Save anyway")


def edit_box_source(site: Site, admin: Person) -> None:
    open_device(admin, site.other)
    with dialog(admin, "Change", "Cancel"):
        admin.find("[data-member=seconds]")
        node = next(node for node in site.call("GET", f"/boxes/{site.box.id}")["nodes"] if node["id"] == site.other)
        site.call("PUT", f"/boxes/{site.box.id}/nodes/{site.other}", {"revision": node["revision"], "seconds": 30})
        write(admin, "[data-member=seconds]", "20")
        refused(admin, "changed")


def upload(site: Site, admin: Person) -> None:
    def photo(folder: str) -> object:
        (site.venue.lab.dir / folder).mkdir()
        return site.file(f"{folder}/image.png", IMAGE + folder.encode())

    def upload_as_other(name: str) -> None:
        """The box lists it, so that a page has to ask."""
        site.call("POST", f"/sources/{site.id}/uploads", {"name": name, "bytes": 5, "stamp": "1"})

    admin.tab(f"content/{site.id}")
    choose_files(admin, photo("soup"), photo("steak"), photo("cheese"))
    admin.press("Do the same for the waiting uploads")
    for size in (SIZES[2], SIZES[0]):
        admin.resize(size)
        take_shot(admin, f"replace-{size[0]}")
        admin.audit("the question")
    admin.press("Keep both")
    site.wait_order(admin, "image.png", "image 2.png", "image 3.png")
    before = site.stored("id")
    choose_files(admin, photo("mistake"))
    admin.press("Cancel")
    admin.wait("no upload", lambda: not admin.texts(".upload") and not site.stored("id", "uploads"))
    equal(site.stored("id"), before, "the files after Cancel")
    choose_files(admin, photo("sandwich"))
    admin.press("Replace")
    wait_for("the first is replaced", lambda: site.stored("id")[0] != before[0])
    site.wait_order(admin, "image.png", "image 2.png", "image 3.png")

    upload_as_other("lunch.png")
    choose_files(admin, site.file("lunch.png", IMAGE))
    admin.does("Keep both", answer="Added lunch 2.png")

    # Another page finishes a file of this name during a long upload.
    admin.run(LOSSY_NETWORK, "request")
    choose_files(admin, site.file("tour.mp4", VIDEO))
    admin.wait_text(".upload", "Paused")
    admin.run(
        """const path = contentPath(arguments[0], "uploads"), bytes = new Uint8Array(arguments[1]);
      return api("POST", path, {name: "tour.mp4", bytes: bytes.length, stamp: "1"})
          .then(({id}) => api("PUT", `${path}/${id}?offset=0`, bytes.buffer))""",
        site.id,
        list(VIDEO[:100]),
    )
    admin.run("loses = null")
    admin.does("Keep both", answer="Added tour 2.mp4")
    equal(site.stored("bytes")[-2:], [100, len(VIDEO)], "both videos")

    with dialog(admin, "Any time: image.png", "Save anyway"):
        site.call("PUT", f"{site.path}/{site.stored('id')[0]}", {"last_day": "2090-01-01"})
        fill(admin, "Last day", "2091-01-01")
        save_anyway(admin, "“last day” to 2090-01-01")
    equal(site.stored("last_day")[0], "2091-01-01", "the last day")


def test_no_form_undoes_the_change_of_another_admin(lab: Lab) -> None:
    site = Site(lab)
    with site.venue.page("admin") as admin:
        for step in (
            edit_schedule,
            edit_exception,
            edit_preset,
            edit_room_and_account,
            edit_site_and_alerts,
            edit_devices,
            edit_wall,
            edit_box_source,
            upload,
        ):
            step(site, admin)
