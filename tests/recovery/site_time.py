"""Wrong clocks in a site of boxes. chrony is a stand-in, so no box gets the time from NTP."""

import concurrent.futures
import json
import os
import pathlib
import shutil
import time

import agent
import box_keys
from box_host import FAKE_ENCODER, WITHOUT_CLOCK, BoxHost
from case import equal, true
from continuing import Owner, destroy
from lab import BUILD, Lab, wait_for

HOUR_S, YEAR_S = 3600, 365 * 86400
BUTTON = "Use this device's time"
RESTORE_CLOCK = pathlib.Path(__file__).resolve().parents[2] / "image/root/usr/libexec/yoke-image/restore-clock"


class ClockBox(BoxHost):
    """A box with a clock of its own."""

    def __init__(self, *args, **options):
        super().__init__(*args, **options)
        (self.host.root / "run/clock").write_bytes(bytes(16))
        os.mkfifo(self.host.root / "run/clock.set")
        (self.host.root / "run/clock.watchers").mkdir()
        (self.host.root / "run/clock.watchers").chmod(0o777)
        self.saved_time = self.box.state.parent / "yoke-image/clock"
        self.saved_time.parent.mkdir()
        (self.etc.parent / "os-release").write_text(
            f"IMAGE_VERSION=0.4.0-{time.strftime('%Y%m%d%H%M%S', time.gmtime(time.time() - 30 * 86400))}\n"
        )

    def ahead_s(self):
        return int.from_bytes((self.host.root / "run/clock").read_bytes()[:8], "little", signed=True) / 1e9

    def set_clock(self, ahead_s):
        self.host.run([*WITHOUT_CLOCK, "/run/bin/date", "-s", f"@{int(time.time() + ahead_s)}"])

    def restart(self, ahead_s, saved_s=0):
        """Starts like the image. Its hardware clock and its saved time are so far ahead."""
        self.cut_power()
        (self.host.root / "run/yoke-clock-restored").unlink(missing_ok=True)
        self.set_clock(ahead_s)
        self.saved_time.touch()
        os.utime(self.saved_time, (time.time() + saved_s,) * 2)
        equal(self.host.call([*WITHOUT_CLOCK, RESTORE_CLOCK], env=self.env).returncode, 0, "restore-clock")
        self.boot()

    def serves_time(self):
        return "local stratum" in self.chrony_file.read_text()

    def saved_state(self):
        return json.loads((self.box.state / f"{self.id}.json").read_text())


def use_own_clocks(lab):
    preload = shutil.copy(BUILD / "tests/preload/clock.so", lab.dir)
    pathlib.Path("/run/clock").write_bytes(bytes(16))  # for nsenter, until it is on the box
    before = dict(agent.SANITIZER_ENV)
    lab.on_close(lambda: (agent.SANITIZER_ENV.clear(), agent.SANITIZER_ENV.update(before)))
    agent.SANITIZER_ENV.update(
        LD_PRELOAD=preload,
        YOKE_TEST_CLOCK="/run/clock",
        ASAN_OPTIONS=before["ASAN_OPTIONS"] + ":verify_asan_link_order=0",
    )


class Venue(box_keys.Venue):
    def __init__(self, lab):
        use_own_clocks(lab)
        super().__init__(lab, ClockBox)
        self.boxes = [self.office, self.bar]

    def press(self, ahead_s=0, status=200, **more):
        return self.admin.call("POST", "/clock", {"time": int(time.time() + ahead_s), **more}, status)

    def wait_note(self, words):
        """An empty text waits until there is no such note."""

        def note():
            return "".join(
                one["text"] for one in self.admin.call("GET", "/state")["notes"] if one["what"] == "box-clock"
            )

        wait_for(f"the note has {words!r}", lambda: words in note() if words else not note())

    def logged(self):
        return [row["summary"] for row in self.admin.call("GET", "/log")["rows"] if row.get("action") == "time"]

    def restart_office(self, *args):
        self.office.restart(*args)
        self.sign_in()

    def check_all_is_well(self):
        for box in self.boxes:
            true(abs(box.ahead_s()) < 60, f"{box.host.name} is {box.ahead_s()} s ahead")
            self.wait_heard(box.id)
        self.wait_heard(self.source)
        self.switch()
        self.wait_note("")


def flagged(answer, member):
    return [box["name"] for box in answer["boxes"] if box[member]]


def test_a_site_that_ran_a_year_ahead_keeps_its_pairings(lab: Lab) -> None:
    venue = Venue(lab)
    office, bar = venue.boxes
    venue.switch()
    pairing = bar.saved_state()["pairing"]

    # A browser with a wrong date. The restarted server accepts the high numbers.
    equal(flagged(venue.press(YEAR_S), "recommission"), [], "a step forward")
    venue.restart_office(YEAR_S, YEAR_S)
    wait_for("the numbers are ahead", lambda: flagged(venue.press(dry=True), "recommission"))
    venue.wait_heard(bar.id)
    true(office.ahead_s() > YEAR_S - 60, "a dry run changes nothing")

    true("Office" in flagged(venue.press(), "recommission"), "the first box is recommissioned")
    equal(bar.saved_state()["pairing"], pairing, "the pairing")
    true("recommissioned the nodes of" in venue.logged()[0] and "back by" in venue.logged()[0], venue.logged())
    for box in venue.boxes:
        equal(box.clock_commands()[-1], "hwclock --systohc", "the last clock command")
    venue.check_all_is_well()
    true(abs(office.saved_time.stat().st_mtime - time.time()) < HOUR_S, "the saved time")


def test_a_corrected_clock_stays_and_a_box_that_was_off_needs_another_press(lab: Lab) -> None:
    venue = Venue(lab)
    office, bar = venue.boxes
    for box in venue.boxes:
        box.restart(YEAR_S)
    venue.restart_office(0, YEAR_S)
    true(abs(office.ahead_s()) < 60 and office.serves_time(), "the firmware's time counts")

    bar.cut_power()
    answer = venue.press()
    equal((flagged(answer, "recommission"), flagged(answer, "problem")), (["Office"], ["Bar"]), "the boxes")
    true("except on Bar" in venue.logged()[0], venue.logged())

    bar.restart(0)
    venue.wait_note("the clock of Bar is or was")
    (screen,) = (one for one in venue.admin.call("GET", "/state")["screens"] if one["id"] == bar.id)
    true(BUTTON in screen["diagnosis"]["remedy"], screen)
    true(bar.saved_state()["seq"] > (time.time() + YEAR_S / 2) * 1e9, "nothing is recommissioned without a press")
    screen_agent = office.systemd.unit(f"yoke-agent@{office.id}.service")
    starts = screen_agent.starts
    equal(flagged(venue.press(), "recommission"), ["Bar"], "the second press")
    equal(screen_agent.starts, starts + 1, "starts of an agent that may have accepted Bar's numbers")
    venue.check_all_is_well()


def test_a_box_returns_whose_accepted_numbers_were_under_an_hour_ahead(lab: Lab) -> None:
    venue = Venue(lab)
    venue.bar.restart(HOUR_S / 2)
    venue.wait_heard(venue.bar.id)
    venue.switch()
    venue.bar.restart(2 * HOUR_S)
    wait_for("the numbers are ahead", lambda: venue.bar.saved_state()["seq"] > (time.time() + HOUR_S) * 1e9)
    equal(flagged(venue.press(), "recommission"), ["Bar"], "the boxes")
    venue.check_all_is_well()


def test_a_restored_time_is_served_only_once_it_is_confirmed(lab: Lab) -> None:
    venue = Venue(lab)
    office, bar = venue.boxes
    dead_battery = (-5 * YEAR_S, -10 * HOUR_S)

    bar.restart(*dead_battery)
    venue.restart_office(*dead_battery)
    true(abs(office.ahead_s() + 10 * HOUR_S) < 60, "the saved time")
    venue.wait_note("lost the time")
    true(not office.serves_time(), "an unconfirmed time is not served")
    equal(flagged(venue.press(), "problem"), [], "boxes with a problem")
    true(office.serves_time(), "the admin has confirmed it")
    venue.check_all_is_well()

    venue.restart_office(*dead_battery)
    wait_for("Bar's clock has confirmed it", office.serves_time)
    venue.check_all_is_well()
    true("another box" in venue.logged()[0], venue.logged())


def test_a_time_server_outranks_a_browser(lab: Lab) -> None:
    venue = Venue(lab)
    for box in venue.boxes:
        (box.host.root / "run/bin/chronyc").write_text("#!/bin/sh\n")
    true("time server" in venue.press(HOUR_S, 409)["text"], "the refusal")
    true(venue.logged()[0].startswith("could not"), venue.logged())
    venue.bar.set_clock(-10 * HOUR_S)  # it is synchronized, but to a wrong server
    venue.press()
    venue.check_all_is_well()


def test_a_new_first_box_is_adopted_once_the_others_have_its_time(lab: Lab) -> None:
    use_own_clocks(lab)
    office, bar, spare = (ClockBox(lab, name, encoder=FAKE_ENCODER).boot() for name in ("office", "bar", "spare"))
    owner = Owner(lab, office, bar)
    code = owner.print_code()
    destroy(office)
    bar.set_clock(-420)
    equal(owner.start(spare, restore=True, recovery_code=code).get("error"), None, "the restore's error")
    owner.sign_in(spare)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        adoption = pool.submit(owner.replace, office, spare)
        spare._admin.wait_log("clocks differ")
        bar.set_clock(0)
        adoption.result()
    owner.expect_managed(spare)


def test_a_first_box_does_not_retry_a_failure_that_is_not_the_clocks(lab: Lab) -> None:
    class RefusedOwner(Owner):
        def adopt(self, box):
            self.refusal = self.api.call(
                "POST", "/boxes", {"code": box.code, "address": box.host.address, "name": "Office"}, 409
            )

    office = BoxHost(lab, "office")
    office.record_commands()
    (office.programs / "yoke-player.so").unlink()
    true("yoke-screen" in RefusedOwner(lab, office.boot()).refusal["text"], "the cause")
    equal((office.host.root / "run/command").read_text().count("add screen"), 1, "the attempts")
