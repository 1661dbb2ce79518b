"""The first box or its database is lost, and the setup page continues the site."""

import contextlib
import http.client
import json
import sqlite3
import time

from avahi import need_avahi, start_avahi
from case import equal, true
from continuing import PASSWORD, PIECE, Owner, destroy, expect_refusal, new_box, site_key
from fake_systemd import CONTROL_UNIT
from lab import ROOT, wait_for

RECORDED = ROOT / "tests/upgrade/releases/c2f19f27/hotel/office/var/lib/yoke-control/control.db"
RESCUE_CODE = "7KQ2-M9XD-4TFB"


def database_of(box):
    return box.box.state.parent / "yoke-control/control.db"


def edited(lab, backup, script):
    path = lab.dir / "edited.db"
    path.write_bytes(backup)
    with contextlib.closing(sqlite3.connect(path)) as database:
        database.executescript(script)
    return path.read_bytes()


def rotate_key(owner):
    owner.api.call("POST", "/key-rotation")
    wait_for("the rotation has ended", lambda: owner.state()["boxes"]["key_rotation"]["state"] != "running")
    equal(owner.state()["boxes"]["key_rotation"]["state"], "done", "the rotation")


def test_a_new_box_continues_the_site_in_another_subnet(lab):
    office, bar, patio, spare = (new_box(lab, name) for name in ("office", "bar", "patio", "spare"))
    owner = Owner(lab, office, bar)
    old_session = owner.api.headers["Cookie"]
    backup = owner.download()
    owner.adopt(patio)
    with (spare.etc.parent / "passwd").open("a") as users:
        users.write("yoke-control:x:54321:54321::/:/bin/false\n")
    spare.programs.parent.chmod(0o711)
    expect_refusal(owner.restore(spare, backup), "still runs on Office")

    destroy(office)
    for number, host in enumerate((bar.host, patio.host, spare.host, owner.laptop), 20):
        host.change_address(f"10.88.0.{number}")
    agents = [box.systemd.unit(f"yoke-agent@{box.id}.service").process for box in (bar, patio)]
    check = owner.restore(spare, backup, check=True)
    equal(
        (sorted(check["found"]), check["missing"], "token" in check),
        ([patio.host.address, "Bar"], ["Office"], False),
        "the check",
    )
    true(abs(check["backup_ms"] / 1000 - time.time()) < 3600, f"the backup's date: {check}")
    equal(list(spare.etc.iterdir()), [], "the box after a check")

    equal(owner.start(spare, restore=True), {"link": f"https://{spare.host.address}:9755/"}, "the reply")
    equal(
        (site_key(spare), database_of(spare).stat().st_uid),
        (site_key(bar), 54321),
        "the key, and who has read the backup",
    )
    true(all(process.running() for process in agents), "the other boxes' agents were left alone")
    equal(list(spare.etc.glob("*-test.json")), [], "new test patterns")
    owner.sign_in(spare)
    owner.api.call("GET", "/state", status=401, Cookie=old_session)
    for box in (bar, patio):
        owner.expect_managed(box)
    equal(
        [owner.state()["boxes"]["continued"][member] for member in ("box", "old_box")],
        [spare.id, office.id],
        "the record",
    )
    true(f"restored the site on {spare.id}" in str(owner.api.call("GET", "/log")), "the log")
    owner.replace(office, spare)

    office.host.plug()
    office.host.change_address("10.88.0.30")
    office.boot()
    wait_for("a warning", lambda: any("old first box" in note["text"] for note in owner.state()["notes"]))
    destroy(office)
    wait_for("the warning has ended", lambda: all(note["what"] != "old-box" for note in owner.state()["notes"]))


def test_bad_files_are_refused_and_can_be_followed_by_a_good_one(lab):
    office, bar, spare = (new_box(lab, name) for name in ("office", "bar", "spare"))
    owner = Owner(lab, office, bar)
    backup = owner.download()
    destroy(office)

    expect_refusal(owner.start(spare, restore=True), "not received a backup")
    expect_refusal(owner.put(spare, backup, code=RESCUE_CODE), "not the box's code")
    expect_refusal(owner.start(spare, code=RESCUE_CODE, restore=True), "not the box's code")
    for piece, offset, words in (
        (bytes(PIECE + 1), 0, "1 MiB"),
        (b"", 0, "1 MiB"),
        (b"x", -1, "offset"),
        (b"x", "", "offset"),
        (b"x", 512 << 20, "larger than"),
        (b"x", 10**30, "larger than"),
    ):
        expect_refusal(owner.put(spare, piece, offset), words)
    for file, words in (
        (b"PK\3\4" * 999, "not a backup"),
        (backup[:-1], "incomplete"),
        (backup[:4096] + bytes(len(backup) - 4096), "damaged"),
        (edited(lab, backup, "PRAGMA user_version = 99"), "newer version"),
        (edited(lab, backup, "PRAGMA application_id = 7"), "not a backup"),
        (edited(lab, backup, "DELETE FROM records WHERE kind = 'accounts'"), "nobody could sign in"),
    ):
        expect_refusal(owner.restore(spare, file), words)
    other_site = RECORDED.read_bytes()
    expect_refusal(owner.restore(spare, other_site), "another site")
    expect_refusal(owner.restore(spare, backup, time=86400), "clock is wrong")
    equal((list(spare.etc.iterdir()), list(database_of(spare).parent.iterdir())), ([], []), "the box after refusals")

    true("#token=" in owner.start(spare)["link"], "a site that is started by mistake")
    large = edited(lab, backup, f"CREATE TABLE padding AS SELECT zeroblob({2 * PIECE})")
    equal(owner.restore(spare, large).get("error"), None, "the error for a backup of three pieces")
    equal(list(spare.etc.glob("*-test.json")), [], "the mistaken site's test pattern")
    owner.sign_in(spare)
    owner.expect_managed(bar)
    expect_refusal(owner.restore(spare, other_site, alone=True), "already has a site with an owner")


def test_an_old_backup_gets_a_warning_and_restores_all_but_power_off(lab):
    office, bar, spare = (new_box(lab, name) for name in ("office", "bar", "spare"))
    owner = Owner(lab, office, bar)

    def settings_of(box):
        return next((one["settings"] for one in owner.state()["screens"] if one["id"] == box.id), {})

    kept = {"rotate": 90, "volume": 20, "mute": True}
    owner.api.call("POST", "/switch", {"screens": [office.id, bar.id], "set": kept | {"power": "off"}})
    wait_for("the TVs are off", lambda: all(settings_of(box).get("power") == "off" for box in (office, bar)))
    backup = owner.download()
    owner.print_code()
    destroy(office)
    newer = owner.restore(spare, backup, check=True)["newer_copy"]
    true(newer["box"] == bar.id and abs(newer["time_ms"] / 1000 - time.time()) < 3600, newer)

    with (bar.box.state.parent / "yoke-sealed/copy").open("r+b") as copy:
        copy.seek(72)  # the counter
        copy.write(b"\x7f" + b"\xff" * 7)
    equal(owner.start(spare, restore=True).get("error"), None, "the error of a released client, beside an absurd claim")
    owner.sign_in(spare)
    owner.replace(office, spare)
    wait_for("the settings have returned", lambda: kept.items() <= settings_of(spare).items())
    equal([settings_of(box).get("power") == "off" for box in (spare, bar)], [False, True], "which TVs are off")


def test_a_checked_backup_is_deleted_at_boot_adoption_and_the_start_of_a_site(lab):
    office, spare, other = (new_box(lab, name) for name in ("office", "spare", "other"))
    owner = Owner(lab, office)
    backup = owner.download()

    def restart(box):
        box.cut_power()
        box.boot()

    for box, step in ((spare, restart), (spare, owner.adopt), (other, owner.start)):
        owner.put(box, backup)
        upload, staged = box.state_file.with_name("backup"), database_of(box).with_suffix(".db.restored")
        staged.parent.mkdir(exist_ok=True)
        staged.write_bytes(upload.read_bytes())  # as a check that was interrupted leaves it
        step(box)
        equal((upload.exists(), staged.exists()), (False, False), f"the files after {step.__name__}")


def test_a_backup_of_0_3_0_needs_consent_without_boxes_and_resumes_nothing(lab):
    office, spare = new_box(lab, "office"), new_box(lab, "spare")
    owner = Owner(lab, office)
    destroy(office)
    backup = edited(
        lab,
        RECORDED.read_bytes(),
        """UPDATE records SET value = json_set(value, '$.from_ms', 1) WHERE kind = 'schedules';
        INSERT INTO records (kind, key, value) VALUES ('boxes', 'box-00000002', '{"adopted":true}');
        UPDATE records SET value = json_set(value, '$.asked',
            json('{"counter":9,"author":"x","position":["sat"],"until_ms":9000000000000}'))
        WHERE kind = 'devices' AND key = 'left'""",
    )
    refusal = owner.restore(spare, backup)
    expect_refusal(refusal, "No box of this site responds")
    equal(
        (refusal["field"], owner.start(spare, restore=True, check=True)["question"]), ("alone", "alone"), "the question"
    )
    began = time.time()
    true("#" not in owner.start(spare, restore=True, alone=True)["link"], "the link leads to the sign-in page")

    with contextlib.closing(sqlite3.connect(database_of(spare))) as database:

        def ask(query):
            return database.execute(query).fetchall()

        equal(ask("SELECT key FROM records WHERE kind = 'salvos' ORDER BY key"), [("last",), ("match",)], "the presets")
        equal(
            ask(
                "SELECT kind FROM records WHERE kind IN ('sessions', 'undo', 'box_update') "
                "OR value ->> 'asked' IS NOT NULL"
            ),
            [],
            "what was unfinished",
        )
        true(
            ask("SELECT min(value ->> 'from_ms') FROM records WHERE kind = 'schedules'")[0][0] >= began * 1000,
            "no schedule catches up",
        )


def imitate_0_3_0(box):
    """Replaces the box's service with one that refuses a single request, without naming its version."""
    key = json.loads(box.state_file.read_text())["key"]
    refusal = json.dumps({"error": "request: not known to yoke 0.3.0; update the box", "reason": "failed"})
    serve = 'echo "$0" | openssl s_server -accept 9757 -naccept 1 -ign_eof -nocert -psk_identity key -psk "$1"'
    box.host.spawn("old-box", ["sh", "-c", serve, refusal, key])
    wait_for("it listens", lambda: ":9757" in box.host.run(["ss", "-Hltn"]))


def test_boxes_of_0_3_0_are_named_and_no_new_key_is_offered(lab):
    office, bar, spare = (new_box(lab, name) for name in ("office", "bar", "spare"))
    owner = Owner(lab, office, bar)
    backup = owner.download()
    destroy(office)
    bar.cut_power()
    imitate_0_3_0(bar)
    refusal = owner.restore(spare, backup, alone=True)
    expect_refusal(refusal, "boxes run yoke 0.3.0")
    expect_refusal(refusal, "image of yoke 0.9.0")
    equal((refusal.get("field"), list(spare.etc.iterdir())), (None, []), "the question, and the new box's files")


def test_a_locked_out_box_does_not_come_back(lab):
    office, bar, stolen, spare = (new_box(lab, name) for name in ("office", "bar", "stolen", "spare"))
    owner = Owner(lab, office, bar, stolen)
    before = owner.download()
    destroy(stolen)
    wait_for(
        "it is offline",
        lambda: any(one["id"] == stolen.id and one["look"] == "unreached" for one in owner.state()["screens"]),
    )
    owner.api.call("PUT", f"/screens/{stolen.id}", {"number": None})  # removes it
    rotate_key(owner)
    after = owner.download()
    destroy(office)
    stolen.host.plug()
    stolen.boot()
    expect_refusal(owner.restore(spare, before), "disagree about the site key")

    bar.host.unplug()
    expect_refusal(owner.restore(spare, after), "new site key")
    bar.host.plug()
    equal(owner.restore(spare, after).get("error"), None, "the error")
    owner.sign_in(spare)
    owner.expect_managed(bar)
    true(
        site_key(spare) != site_key(stolen)
        and all(one["id"] != stolen.id for one in owner.state()["boxes"]["adopted"]),
        "it stays out",
    )


def test_a_power_cut_at_each_step_lets_nobody_in_and_can_be_repeated(lab):
    office, bar, spare = (new_box(lab, name) for name in ("office", "bar", "spare"))
    owner = Owner(lab, office, bar)
    backup = owner.download()
    destroy(office)
    seen = set()

    def cut_at_each_new_command(line):
        if line in seen:
            return None
        seen.add(line)
        spare.cut_power()
        return "power cut"

    while True:
        spare.systemd.before_command = cut_at_each_new_command
        with contextlib.suppress(OSError, http.client.HTTPException):
            reply = owner.restore(spare, backup)
            break
        spare.systemd.before_command = lambda _: None
        spare.boot()
        if (spare.etc / "site.psk").exists():
            true("#" not in owner.start(spare)["link"], f"the code alone does not sign in, after {seen}")
    true(len(seen) >= 3 and "link" in reply, f"{reply} after {seen}")
    spare.systemd.before_command = lambda _: None
    owner.sign_in(spare)
    owner.expect_managed(bar)


def test_an_unfinished_join_blocks_a_plain_start_and_an_old_box_key_still_votes(lab):
    office, bar, spare = (new_box(lab, name) for name in ("office", "bar", "spare"))
    owner = Owner(lab, office, bar)
    backup = edited(
        lab,
        owner.download(),
        f"""
        UPDATE records SET value = json_set(value, '$.old_secret',
            (SELECT value ->> 'secret' FROM records WHERE kind = 'box_secrets'))
        WHERE kind = 'boxes';
        UPDATE records SET value = json_set(value, '$.secret', '{"ab" * 32}') WHERE kind = 'box_secrets'""",
    )
    destroy(office)
    obstacle = spare.etc / "site.psk"
    spare.systemd.before_command = lambda line: obstacle.mkdir() if line.startswith("disable") else None
    expect_refusal(owner.restore(spare, backup), "yoke join")
    spare.systemd.before_command = lambda _: None
    obstacle.rmdir()
    expect_refusal(owner.start(spare), "Continue a site again")
    equal(
        (owner.start(spare, restore=True).get("error"), site_key(spare)), (None, site_key(bar)), "the error and the key"
    )


def test_a_first_box_restores_its_damaged_database(lab):
    office, bar = new_box(lab, "office"), new_box(lab, "bar")
    owner = Owner(lab, office, bar)
    backup, key = owner.download(), site_key(office)
    for made in database_of(office).parent.glob("*.backup-*"):
        made.unlink()
    office.systemd.unit(CONTROL_UNIT).stop()  # which makes an automatic backup
    office.cut_power()
    database_of(office).write_bytes(b"damaged")
    (office.media / "menu").write_text("an upload")
    office.settings_file.write_text(f"code = {RESCUE_CODE}\n")
    office.boot()
    refusal = owner.api.call("POST", "/session", {"name": "admin", "password": PASSWORD}, status=503)
    true("Continue a site" in refusal["text"], refusal)

    other_site = edited(
        lab, backup, f"""UPDATE records SET value = '{{"secret":"{"ab" * 32}"}}' WHERE kind = 'box_secrets'"""
    )
    expect_refusal(owner.restore(office, other_site, RESCUE_CODE, alone=True), "another site")
    true("link" in (reply := owner.start(office, code=RESCUE_CODE, restore=True, automatic=True)), reply)
    owner.sign_in(office)
    for box in (office, bar):
        owner.expect_managed(box)
    equal(
        (
            site_key(office),
            (office.media / "menu").exists(),
            database_of(office).with_suffix(".db.replaced-1").read_bytes(),
        ),
        (key, True, b"damaged"),
        "key, uploads and the damaged file",
    )


def test_mdns_finds_a_box_whose_nodes_are_silent(lab):
    need_avahi()
    office, bar, spare = (new_box(lab, name) for name in ("office", "bar", "spare"))
    owner = Owner(lab, office)
    backup = owner.download()
    owner.adopt(bar)
    destroy(office)
    bar.systemd.unit(f"yoke-agent@{bar.id}.service").stop()
    for box in (bar, spare):
        start_avahi(box.host).wait_log("Server startup complete")
    wait_for(
        "the announcement", lambda: bar.id in spare.host.run(["avahi-browse", "--terminate", "_yoke-adopted._tcp"])
    )
    equal(owner.restore(spare, backup, check=True)["found"], [bar.host.address], "the boxes")
