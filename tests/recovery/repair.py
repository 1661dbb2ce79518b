"""The first box's database is damaged. The box repairs it, or its setup page takes the recovery code."""

import contextlib
import shutil
import sqlite3
import threading
import time

from agent import BUILD
from case import equal, true
from continuing import PASSWORD, Owner, expect_refusal, new_box
from fake_systemd import CONTROL_UNIT
from lab import wait_for
from restore import database_of
from venue import Person
from webhook import Webhook

NO_CODE = "0000-0000-0000"
INTACT, LOG_ONLY = "the file is intact", "only log entries may be missing"


class Site(Owner):
    """Has a recovery code, an automatic backup, and the room Terrace, which only the sealed copies know."""

    def __init__(self, lab, *names):
        self.boxes = [new_box(lab, name) for name in names]
        self.first = self.boxes[0]
        super().__init__(lab, *self.boxes)
        self.database = database_of(self.first)
        self.copy = self.first.media.parent / "yoke-sealed/copy"
        self.mark = self.first.host.root / "run/yoke-control/damaged"
        self.server = self.first.systemd.unit(CONTROL_UNIT)
        self.api.call("PUT", "/site", {"time_zone": "Asia/Tokyo"})
        self.hook = Webhook(self.laptop, address=self.laptop.address)
        self.api.call("PUT", "/alerts/webhook", {"url": self.hook.url})
        self.api.call("PUT", "/accounts/former", {"role": "admin", "password": PASSWORD})
        self.renew_code()
        self.file("backup-1").write_bytes(self.download())
        self.api.call("PUT", "/rooms/Terrace", {"screens": []})
        self.api.call("DELETE", "/accounts/former")
        self.wait_copies()

    def file(self, suffix):
        return self.database.with_suffix(f".db.{suffix}")

    def wait_copies(self):
        wait_for("the copies", lambda: not self.state()["boxes"]["recovery"]["missing"])

    def renew_code(self):
        self.code = self.api.call("POST", "/recovery-code", {"password": PASSWORD})["code"]
        self.api.call("PUT", "/recovery-code", {"code": self.code})
        self.wait_copies()

    def execute(self, sql):
        with contextlib.closing(sqlite3.connect(self.database, timeout=60)) as database:
            database.executescript(sql)

    def boot_with(self, content):
        self.first.cut_power()
        self.database.write_bytes(content)
        self.first.boot()

    def enter(self, code, **more):
        return self.start(self.first, code=NO_CODE, restore=True, recovery_code=code, **more)

    def zero_pages(self, *tables):
        """Cuts the power, and destroys the first page of each table or index."""
        self.first.cut_power()
        with contextlib.closing(sqlite3.connect(self.database)) as database:
            pages = dict(database.execute("SELECT name, rootpage FROM sqlite_schema"))
        with open(self.database, "r+b") as file:
            for table in tables:
                file.seek((pages[table] - 1) * 4096)
                file.write(bytes(4096))

    def use_failing_disk(self):
        """Reboots. Returns the link that controls tests/preload/bad_read.c."""
        self.first.cut_power()
        self.server.env = {
            "LD_PRELOAD": shutil.copy(BUILD / "tests/preload/bad_read.so", self.first.host.lab.agent_dir),
            "ASAN_OPTIONS": self.first.env["ASAN_OPTIONS"] + ":verify_asan_link_order=0",
        }
        self.first.env |= self.server.env
        self.first.boot()
        return self.first.host.root / "run/bad-read"

    def cut_power_at(self, verb):
        """Boots, and cuts the power when the repair stops or starts the server."""
        is_cut = threading.Event()

        def cut(line):
            if line != f"{verb} {CONTROL_UNIT}":
                return None
            self.first.cut_power()
            is_cut.set()
            return "power cut"

        self.first.systemd.before_command = cut
        self.first.boot()
        wait_for(f"the power cut at {verb}", is_cut.is_set)
        self.first.systemd.before_command = lambda _: None

    def wait_alert(self, words):
        while words not in (alert := self.hook.next())["text"] or alert["event"] != "problem":
            pass
        return alert

    def expect_kept(self, words, rooms=("Terrace",)):
        """The owner is told, and stays signed in."""
        self.wait_alert(words)
        state = self.state()
        equal(sorted(room["name"] for room in state["rooms"]), sorted(rooms), "the rooms")
        true("continued" not in state["boxes"], "the site has not been restored")
        return str(self.api.call("GET", "/log"))

    def expect_repaired(self, rooms=("Terrace",)):
        """Returns the alert."""
        alert = self.wait_alert("has been restored to")
        old_session = self.api.headers["Cookie"]
        self.sign_in(self.first)
        self.api.call("GET", "/state", status=401, Cookie=old_session)
        equal(sorted(room["name"] for room in self.state()["rooms"]), sorted(rooms), "the rooms")
        true("former" not in str(self.api.call("GET", "/accounts")), "the removed account stays removed")
        return alert


def test_a_truncated_database_returns_with_the_last_edit_and_the_log(lab):
    site = Site(lab, "office")
    shutil.copy(site.file("backup-1"), site.file("backup-2"))
    damaged = site.database.read_bytes()[:10000]
    site.file("backup-1").write_bytes(damaged)
    site.boot_with(damaged)
    alert = site.expect_repaired()
    went_back = time.strftime("%F %R", time.gmtime(site.state()["boxes"]["continued"]["backup_ms"] // 1000 + 9 * 3600))
    true(went_back in alert["text"], f"{went_back} in {alert}")
    true("made a new recovery code" in str(site.api.call("GET", "/log")), "the backup's log")
    equal(site.file("replaced-1").read_bytes(), damaged, "the damaged file")
    site.expect_managed(site.first)


def test_damage_is_repaired_while_the_server_runs(lab):
    site = Site(lab, "office")
    site.api.call("PUT", "/rooms/Patio", {"screens": []})
    site.execute("UPDATE log SET value = '{' WHERE place = 1")
    site.file("backup-1").write_bytes(site.download())  # newer than the copy, but with the same damage
    site.api.call("GET", "/log", status=503)
    true("Patio" in site.expect_kept(LOG_ONLY, ["Patio", "Terrace"]), "the log's other entries stay")

    site.api.call("PUT", "/accounts/guest", {"role": "staff"})
    site.wait_copies()
    site.execute("UPDATE records SET value = '{' WHERE kind = 'rooms'")
    site.api.call("DELETE", "/accounts/guest", status=503)  # a repair would undo it
    site.expect_repaired(["Patio", "Terrace"])


def test_a_failed_read_only_restarts_the_server(lab):
    site = Site(lab, "office")
    fault, file = site.use_failing_disk(), site.database.stat().st_ino
    site.api.call("PUT", "/rooms/Patio", {"screens": []})

    def read_fails():
        if not fault.is_symlink():  # the automatic backup may have taken it
            fault.symlink_to("once")
        return "error" in site.api.call("GET", "/log", status=None)

    wait_for("a read fails", read_fails)
    true("Patio" in site.expect_kept(INTACT, ["Patio", "Terrace"]), "the log stays")
    equal(site.database.stat().st_ino, file, "the database's inode")


def test_reads_that_fail_at_each_start_cause_three_restarts_and_no_loss(lab):
    site = Site(lab, "office")
    fault = site.use_failing_disk()
    site.first.cut_power()
    fault.symlink_to("first")  # including the first read of each verification
    starts = site.server.starts
    site.first.boot()
    site.first.service.wait_log("failed again after 3 repairs")
    equal(site.server.starts - starts, 4, "the server's starts")
    site.first.cut_power()
    fault.unlink()
    site.first.boot()
    site.expect_kept(INTACT)
    true(not site.file("replaced-1").exists(), "the file was never replaced")


def test_a_read_that_fails_at_every_second_start_loses_nothing(lab):
    site = Site(lab, "office")
    fault = site.use_failing_disk()
    for _ in range(3):
        site.first.cut_power()
        site.hook.messages.queue.clear()
        fault.symlink_to("once")
        starts = site.server.starts
        site.first.boot()
        wait_for("the restart", lambda before=starts: site.server.starts == before + 2)
        site.expect_kept(INTACT)
        equal(site.server.starts - starts, 2, "the server's starts")
    true(not site.file("replaced-1").exists(), "the file was never replaced")


def test_reads_that_always_fail_end_the_repairs_and_destroy_nothing(lab):
    site = Site(lab, "office")
    fault = site.use_failing_disk()
    site.first.cut_power()
    original, backup = site.database.read_bytes(), site.file("backup-1").read_bytes()
    copy = site.copy.read_bytes()
    fault.symlink_to("always")
    site.first.boot()
    for number in (1, 2, 3):
        wait_for(f"repair {number}", site.file(f"replaced-{number}").exists)
    site.first.service.wait_log("failed again after 3 repairs")
    true(not site.file("replaced-4").exists(), "there is no further repair")
    true(
        [file.read_bytes() for file in (site.file("replaced-1"), site.file("backup-1"), site.copy)]
        == [original, backup, copy],
        "the database, its backup and the copy are unchanged",
    )
    site.first.cut_power()
    fault.unlink()
    site.first.boot()
    site.expect_repaired()


def test_damage_outside_the_records_keeps_them_without_a_backup_or_copy(lab):
    site = Site(lab, "office")
    site.renew_code()  # no backup opens the copy now
    for table, entry in (
        ("sqlite_autoindex_log_1", "Terrace"),
        ("stamp", "Terrace"),
        ("log", "made a new recovery code"),
    ):
        site.zero_pages(table)
        site.hook.messages.queue.clear()
        site.first.boot()
        true(entry in site.expect_kept(LOG_ONLY), f"the log after damage to {table}")


def test_a_repair_of_the_log_keeps_the_last_edit_before_the_server_stops(lab):
    site = Site(lab, "office")
    site.execute("UPDATE log SET value = '{' WHERE place = 1")
    with site.first.systemd.held() as is_waiting:
        site.mark.touch()  # as after a failed backup, when the server still saves
        wait_for("the stop", is_waiting.is_set)
        site.api.call("PUT", "/rooms/Patio", {"screens": []})
    site.expect_kept(LOG_ONLY, ["Patio", "Terrace"])


def test_power_cuts_only_delay_the_repair_of_the_log(lab):
    site = Site(lab, "office")
    site.zero_pages("log")
    damaged = site.database.read_bytes()
    site.cut_power_at("stop")
    site.file("restored").write_bytes(damaged[:5000])  # what a cut during the next steps leaves
    site.file("restored-journal").write_bytes(b"partial")
    site.file("replaced-1").hardlink_to(site.database)
    site.cut_power_at("start")
    site.first.boot()
    site.expect_kept(LOG_ONLY)
    equal(site.file("replaced-2").read_bytes(), damaged, "the damaged file")
    equal(site.database.stat().st_mode & 0o777, 0o600, "the new file's mode")


def test_damaged_records_and_log_return_with_skips_and_delays(lab):
    site = Site(lab, "office")
    site.api.call("PUT", "/salvos/Close", {"lines": [{"screen": site.first.id, "source": None}]})
    due = time.gmtime(time.time() + (9 + 2) * 3600)
    for name, action in (("Close", "skip"), ("Late", "delay")):
        site.api.call(
            "PUT",
            f"/schedules/{name}",
            {"salvo": "Close", "date": time.strftime("%F", due), "times": [time.strftime("%R", due)]},
        )
        site.api.call("POST", f"/schedules/{name}/{action}", {})
    backup = site.download()  # also seals a copy
    wait_for("the copy", lambda: site.state()["boxes"]["recovery"]["is_current"])
    site.zero_pages("records", "log")
    site.first.boot()
    site.expect_repaired()
    equal([run["status"] for run in site.api.call("GET", "/upcoming")["runs"]], ["skipped", "delayed"], "the runs")

    site.first.cut_power()
    spare = new_box(lab, "spare")
    true("link" in (reply := site.restore(spare, backup, alone=True)), reply)
    site.sign_in(spare)
    site.replace(site.first, spare)
    wait_for(
        "the runs of the new box's screen",
        lambda: [run["status"] for run in site.api.call("GET", "/upcoming")["runs"]] == ["skipped", "delayed"],
        explain=lambda: site.api.call("GET", "/upcoming"),
    )


def test_damage_that_only_sealing_finds_is_repaired(lab):
    site = Site(lab, "office")
    site.execute("UPDATE records SET value = json_set(value, '$.key', 'x') WHERE kind = 'recovery'")  # it still loads
    site.api.call("PUT", "/accounts/guest", {"role": "staff"})  # which is sealed at once
    site.expect_repaired()
    site.wait_copies()


def test_an_unadopted_box_says_what_to_do_about_its_damaged_database(lab):
    owner, box = Owner(lab, new_box(lab, "office")), new_box(lab, "spare")
    true("link" in (reply := owner.start(box)), reply)
    box.cut_power()
    database_of(box).write_bytes(b"damaged")
    expect_refusal(owner.start(box.boot()), "damaged database. Choose Continue a site")
    equal(database_of(box).read_bytes(), b"damaged", "the database")


def test_a_newer_database_stays_and_a_missing_one_returns(lab):
    site = Site(lab, "office")
    site.first.cut_power()
    site.execute("PRAGMA user_version = 99")
    site.first.boot()
    site.server.process.wait_log("newer version")
    true(not site.mark.exists(), "no repair is requested")
    site.first.cut_power()
    site.database.unlink()
    site.server.start()
    site.server.process.wait_log("missing")
    site.first.cut_power()  # before the repair
    site.first.boot()
    site.expect_repaired()


def test_a_full_disk_and_power_cuts_only_delay_the_repair(lab):
    site = Site(lab, "office")
    box, backup, copy = site.first, site.file("backup-1").read_bytes(), site.copy.read_bytes()
    box.cut_power()
    box.host.run(["mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", "/var/lib/yoke-control"])
    site.database = box.host.root / "var/lib/yoke-control/control.db"
    site.file("backup-1").write_bytes(backup)
    with contextlib.suppress(OSError):
        site.file("filler").write_bytes(bytes(1 << 20))
    site.boot_with(b"")
    box.service.wait_log("the disk is full")
    expect_refusal(site.enter(site.code), "Use another box")
    box.cut_power()
    site.file("filler").unlink()

    for verb in ("stop", "start"):
        site.cut_power_at(verb)
        true(
            (site.file("backup-1").read_bytes(), site.copy.read_bytes()) == (backup, copy),
            "backup and copy are unchanged",
        )
    box.boot()
    site.expect_repaired()


def test_after_a_new_recovery_code_only_that_code_continues_the_site(lab):
    site = Site(lab, "office")
    old_code = site.code
    site.renew_code()
    site.boot_with(b"")
    site.first.service.wait_log("no automatic backup opens")
    expect_refusal(site.enter(old_code, automatic=True, unattended=True), "not the recovery code")
    expect_refusal(site.enter("", automatic=True), "Recovery code")
    for reply in (
        site.enter(None, automatic=True),
        site.put(site.first, b"x", code=NO_CODE),
        site.start(site.first, code=NO_CODE, recovery_code=site.code),
    ):
        expect_refusal(reply, "not the box's code")

    with Person(lab, site.laptop) as person:
        person.devtools("Security.setIgnoreCertificateErrors", ignore=True)
        person.open(f"https://{site.first.host.address}:9755/")
        person.wait_text("#bars", "the database is unavailable")
        person.press("Repair")
        person.wait_text("main", "The site's database is damaged")
        equal(person.text("#start"), "Check the recovery code", "the button")
        person.keys(site.code, "Enter")
        person.wait_text("#summary", "Boxes found: Office")
        person.click("#start")
        person.wait("the sign-in page", lambda: person.text("#sign-in"))
    site.expect_repaired()


def test_a_running_server_offers_the_repair_in_its_notice_and_at_sign_in(lab):
    site = Site(lab, "office")
    site.renew_code()
    with Person(lab, site.laptop) as person:

        def sign_in():
            person.open(f"https://{site.first.host.address}:9755/")
            person.wait("the sign-in page", lambda: person.text("#sign-in"))
            person.keys("admin", "Tab", PASSWORD, "Enter")

        person.devtools("Security.setIgnoreCertificateErrors", ignore=True)
        sign_in()
        person.wait_status("live")
        site.execute("UPDATE records SET value = '{' WHERE kind = 'rooms'")
        site.api.call("PUT", "/site", {"name": "Inn"}, status=503)
        person.wait(
            "Repair",
            lambda: person.run(
                "return [...byId('notices').querySelectorAll('button')].some((one) => one.textContent === 'Repair')"
            ),
        )
        site.first.service.wait_log("no automatic backup opens")
        person.devtools("Network.clearBrowserCookies")
        sign_in()
        person.press("Repair")
        person.wait_text("main", "The site's database is damaged")


def test_a_stale_or_lost_own_copy_needs_the_code_of_this_site(lab):
    site = Site(lab, "office", "bar")
    site.renew_code()  # the first code after an admin's deletion also replaces the boxes' keys
    site.file("backup-1").write_bytes(site.download())
    stale = site.copy.read_bytes()
    site.renew_code()
    site.first.cut_power()
    site.copy.write_bytes(stale)
    site.boot_with(b"")
    site.first.service.wait_log("another box has a copy for a newer recovery code")

    site.copy.unlink()
    expect_refusal(site.enter(f"{NO_CODE}-{NO_CODE}"), "has a copy for this recovery code")
    equal(site.enter(site.code), {"link": f"https://{site.first.host.address}:9755/"}, "the reply")
    site.expect_repaired()


def test_another_site_is_refused_although_its_box_has_the_same_id(lab):
    site = Site(lab, "office")
    twin = new_box(lab, "twin")
    twin.cut_power()
    twin.state_file.write_text(twin.state_file.read_text().replace(twin.id, site.first.id))
    site.first.cut_power()
    site.copy.unlink()

    site.sign_in(twin.boot(), token=site.start(twin)["link"].partition("#token=")[2])
    site.api.call("PUT", "/accounts/admin", {"password": PASSWORD})
    site.sign_in(twin)
    site.adopt(twin)
    site.renew_code()
    site.boot_with(b"")
    site.first.service.wait_log("no automatic backup opens")
    expect_refusal(site.enter(site.code, alone=True, adopted=False), "another site")
    equal(site.database.read_bytes(), b"", "the database")
