"""The checks do notice a loss: each test damages a copy of a release."""

import contextlib
import shutil
import sqlite3

import history
import probes
import readers
from case import equal, true
from compare import Surface, differences
from fixtures import DATABASE
from promises import lost_items, lost_values


def copy_release(lab):
    return shutil.copytree(history.recorded()[0], lab.dir / "release")


def test_lost_control_records_are_reported(lab):
    release = copy_release(lab)
    with contextlib.closing(sqlite3.connect(release / "files" / DATABASE)) as database, database:
        database.execute("DELETE FROM records WHERE kind IN ('salvos', 'notices', 'locks')")
    places = {line.split(":")[0] for line in lost_values(lab, release, readers.control)}
    true({"/salvos", "/browser notices", "/locks"} <= places, f"reported: {places}")


def test_a_journal_that_loads_as_empty_is_reported(lab):
    release = copy_release(lab)
    journal = release / "files/var/lib/yoke/usb-port.json.usbip"
    journal.write_text(journal.read_text().replace('"boot":"0', '"boot":"1'))
    equal([line.split(":")[0] for line in lost_values(lab, release, readers.journals)], ["/consumer"], "reported")


def test_a_lost_verb_flag_or_exit_code_is_reported(lab):
    release = copy_release(lab)
    with (release / "surface/commands.txt").open("a") as out:
        out.write("yoke: verbs\n    dance\nyoke list: flags\n    --json VALUE\nyoke keygen\n    exit 0\n")
    equal(lost_items(lab, release, probes.commands), ["yoke: verbs: dance", "yoke list: flags: --json VALUE", "yoke keygen: exit 0"], "reported")


def test_members_may_be_added_but_not_renamed_or_retyped(_lab):
    old, new = Surface(), Surface()
    old.add_json("x", {"v": 1, "type": "t", "rows": [{"renamed": None, "retyped": 1, "filled": None}]})
    new.add_json("x", {"v": 1, "type": "t", "rows": [{"added": None, "retyped": "1", "filled": 2}]})
    equal(Surface(old.text()).missing_from(new), ["x -> t v1: rows[].renamed", "x -> t v1: rows[].retyped:number"], "surface")
    equal(differences({"a": [1], "b": None}, {"a": [True], "c": 2}), ["/a/0: was 1, is True", "/b: missing"], "values")
