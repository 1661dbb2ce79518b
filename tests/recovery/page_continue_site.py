"""An owner continues a site from the setup page of a new box."""

from backup_file import DATABASE, download
from backup_page import check_backup
from case import equal, true
from content import VIDEO
from continuing import PASSWORD, Owner, destroy, new_box
from lab import DEADLINE_S, wait_for
from networks import keep
from restore import rotate_key
from restored_accounts import OLD, signs_in, site_with_later_changes
from uploads import FileSource
from venue import Person

# A new server is "Checking" for under 3 s. This shows the page that state until `isChecking` is cleared.
KEEP_CHECKING = """const [id, oldBox] = arguments;
window.isChecking = true;
onChange(() => {
  if (isChecking) {
    Object.assign(model.screens.get(id), {replaceable: false, discovering: true});
    model.boxes.continued.old_box = oldBox;
  }
});
reportChange("state");"""
REPLACED = "return byId('adopt-replaces')?.value"


def press_adopt_while_checking(person, office, known_as):
    person.run(KEEP_CHECKING, office.id, known_as)
    person.settle()
    person.press("Adopt this box")
    person.wait_text(".adopt-progress", "Checking which screens are offline")
    equal(person.run("return byId('adopt-name').disabled"), True, "no name is asked for")


def end_checking(person):
    person.run("isChecking = false; connect()")


def test_the_page_leads_from_an_old_backup_to_the_newer_copy(lab):
    office, bar, spare = (new_box(lab, name) for name in ("office", "bar", "spare"))
    owner = Owner(lab, office, bar)
    backup = lab.dir / "backup.db"
    backup.write_bytes(owner.download())
    owner.api.call("PUT", "/site", {"name": "Renamed"})
    code = owner.print_code()
    destroy(office)
    with Person(lab, owner.laptop) as person:
        check_backup(person, spare, backup)
        person.wait_text("#summary", "Bar has a newer copy")
        person.wait_text("#summary", "The newer copy is from")
        equal(person.text("#start"), "Erase newer copies and continue", "the button")
        person.click("#code")
        person.keys("Enter", code, "Enter")
        person.wait_text("#summary", "Backup of Renamed")
        equal(person.text("#start"), "Continue the site", "the button")


def test_the_check_names_the_accounts_that_differ_and_offers_the_backups(lab):
    owner, _, spare, contents = site_with_later_changes(lab)
    backup = lab.dir / "backup.db"
    backup.write_bytes(contents)
    with Person(lab, owner.laptop) as person:
        check_backup(person, spare, backup)
        person.wait_text("#summary", "Still deleted: installer, planner. With a newer password, link or rights: chef.")
        keep(person, "restore-accounts")
        person.click("#backup-accounts")
        person.wait_text("#summary", "The accounts, passwords and recovery code of that time return.")
        person.click("#start")
        wait_for("the web UI", lambda: ":9755" in person.run("return location.href"), 6 * DEADLINE_S)
    true(signs_in(owner, spare, name="installer", password=OLD), "the backup's account")


def test_a_backup_continues_the_site_and_the_new_box_replaces_the_old_one(lab):
    office, spare = new_box(lab, "office"), new_box(lab, "spare")
    owner = Owner(lab, office)
    backup = lab.dir / "backup.db"
    backup.write_bytes(owner.download())
    destroy(office)
    with Person(lab, owner.laptop) as person:
        check_backup(person, spare, backup)
        person.wait_text("#summary", "Not found: Office")
        person.click("#again")
        person.wait_text("#summary", "The backup lists only one box. If that is the old first box, you can continue.")
        equal(person.text("#start"), "Continue with a new site key", "the button")
        equal(person.run("return document.activeElement.id"), "again", "what Enter presses")
        person.click("#start")

        person.wait("the sign-in page", lambda: person.text("#sign-in"))
        person.keys("admin", "Tab", PASSWORD, "Enter")
        person.wait_text(".alert", "Adopt it in place of Office")
        press_adopt_while_checking(person, office, None)  # as from a backup that does not name its box
        end_checking(person)
        person.wait("Office under Replaces", lambda: person.run(REPLACED) == office.id)
        person.command("POST", "/refresh")
        person.wait_status("live")
        press_adopt_while_checking(person, office, office.id)
        equal(person.run(REPLACED), office.id, "the choice")
        person.click("#adopt-code")
        person.keys(spare.code, "Enter")
        person.wait_text(".adopt-progress", "Adopting the box")
        equal(
            [url for url in person.requested() if url.endswith("/boxes")], [], "adoptions that the server would refuse"
        )
        end_checking(person)
        person.wait("the advice on tablets", lambda: "Each tablet" in person.run("return byId('notices').textContent"))
        equal(person.run("return model.screens.get(arguments[0]).name", spare.id), "Office", "the new screen's name")

        person.run("replaceAllKeys()")
        person.press("Replace all keys")
        person.wait("the end", lambda: "All keys were replaced" in person.run("return byId('notices').textContent"))
        true("Make a new recovery code" in person.run("return byId('notices').textContent"), "the first next step")
        equal("lost or stolen" in person.run("return byId('notices').textContent"), False, "the offer afterwards")


def test_a_backup_from_before_a_replacement_leads_to_the_recovery_code(lab):
    office, bar, heir, spare = (new_box(lab, name) for name in ("office", "bar", "heir", "spare"))
    owner = Owner(lab, office, bar)
    code, plain, rotated = owner.print_code(), lab.dir / "plain.db", lab.dir / "rotated.db"
    plain.write_bytes(owner.download())
    rotate_key(owner)
    rotated.write_bytes(owner.download())
    destroy(bar)
    owner.replace(bar, heir)
    wait_for("the newest copies", lambda: owner.state()["boxes"]["recovery"]["is_current"])
    destroy(office)
    with Person(lab, owner.laptop) as person:
        for backup, button in ((plain, "Erase newer copies and continue"), (rotated, "Continue with a new site key")):
            check_backup(person, spare, backup)
            person.wait_text("#summary", f"Not in this backup: {heir.host.address}.")
            person.wait_text("#summary", "has edits that this backup lacks. The recovery code restores them.")
            equal(person.text("#start"), button, "the button")
            keep(person, f"before-replacement-{backup.stem}")
        person.wait_text("#summary", "The boxes that respond joined the site after this backup")
        person.keys("Enter", code, "Enter")
        person.wait_text("#summary", "Boxes found: Bar.")
        equal(person.text("#start"), "Continue the site", "the button for the recovery code")


def test_a_cut_backup_and_its_unpacked_database_pass_the_check(lab):
    office, spare = new_box(lab, "office"), new_box(lab, "spare")
    owner = Owner(lab, office)
    menu = FileSource(owner.api, office)
    menu.upload("tour.mp4", VIDEO)
    wait_for("the source", lambda: any(source["id"] == menu.id for source in owner.state()["sources"]))
    backup, _ = download(owner.api, PASSWORD)
    destroy(office)
    with Person(lab, owner.laptop) as person:
        for name, data in (("cut.tar", backup.data[:-9000]), (DATABASE, backup.members[DATABASE])):
            (lab.dir / name).write_bytes(data)
            check_backup(person, spare, lab.dir / name)
            person.wait("the password", lambda: person.run("return document.activeElement.id") == "password")
            person.keys(PASSWORD, "Enter")
            person.wait_text("#summary", "Not found: Office")
            equal("it lacks files of Menu" in person.text("#summary"), name == "cut.tar", f"the warning for {name}")
            keep(person, f"continue-{name}")
