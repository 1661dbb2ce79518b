"""A backup that is cut or changed after its database restores what is intact, and says what is not."""

import hashlib
import io
import os
import random
import re
import tarfile
import zlib

from backup_archive import IMAGE, VIDEO, begin, expect_cut, start
from backup_file import DATABASE, download, open_in_page, wait_ended
from case import equal, exits, true
from continuing import PASSWORD
from control import Control
from host_restore import files_of, keys_of, restore
from lab import ROOT
from uploads import FileSource

READER = ROOT / "src/page/common/backup_file.js"
SEED = int(os.environ.get("SEED", "1"))
CHANGES, CHANGES_ON_A_HOST = 300, 15


def sha256(data):
    return hashlib.sha256(data).hexdigest()


def changed(data, change):
    result = bytearray(data[: change.get("zero")].ljust(len(data), b"\0"))
    result[change.get("flip", 0)] ^= change.get("bits", 0)
    return bytes(result[: change.get("cut")])


def members_of(data):
    with tarfile.open(fileobj=io.BytesIO(data)) as tar:
        return tar.getmembers()


def end_of(member):
    return member.offset_data + member.size


def draw_changes(chance, data):
    """Headers, padding and checksums are small, so each kind of place is equally likely."""
    _, database, *uploads = members_of(data)
    edges = [edge for member in uploads for edge in (member.offset, member.offset_data, end_of(member))]
    edges = sorted({end_of(database), *edges, len(data) - 4 * len(uploads) - 4, len(data)})
    for _ in range(CHANGES):
        part = chance.randrange(len(edges) - 1)
        place = chance.choice((edges[part], edges[part + 1] - 1, *chance.choices(range(*edges[part : part + 2]), k=4)))
        yield place, chance.choice(({"cut": place}, {"zero": place}, {"flip": place, "bits": chance.randrange(1, 256)}))


def check_page(backup, place, change, opened):
    what, uploads = f"seed {SEED}, {change}", members_of(backup.data)[2:]
    offered = {file["path"]: file for file in opened["files"]}
    equal(opened["database"], sha256(backup.members[DATABASE]), f"the database, {what}")
    equal(
        set(opened["missing"]),
        {file["source"] for file in backup.contents["files"] if file["path"] not in offered},
        f"the sources that lack files, {what}",
    )
    true(all(member.name in offered for member in uploads if end_of(member) <= place), f"earlier uploads, {what}")
    for path, file in offered.items():
        is_intact = file["blob"] == sha256(backup.members[path])
        equal(file["is_verified"], None if opened["isDoubtful"] else is_intact, f"the check of {path}, {what}")
    if "flip" in change and place < end_of(uploads[-1]):
        true(not opened["isDoubtful"], f"the checksums are used, {what}")


def test_one_cut_or_change_costs_neither_the_database_nor_earlier_uploads(lab):
    control, box, menu, owner = start(lab)
    chance, adverts = random.Random(SEED), FileSource(owner, box, "Adverts")
    menu.upload("film.mp4", VIDEO + chance.randbytes(70_000))
    menu.upload("Crème brûlée.png", IMAGE + chance.randbytes(1024 - len(IMAGE)))  # a pax header, and no padding
    adverts.upload("tour.mp4", VIDEO + chance.randbytes(3000))
    adverts.upload("logo.png", IMAGE + chance.randbytes(300))
    control.wait_heard(adverts.id)
    backup, _ = download(owner, PASSWORD)
    (lab.dir / "whole.tar").write_bytes(backup.data)
    changes = [(len(backup.data), {}), *draw_changes(chance, backup.data)]
    results = open_in_page(READER.read_text(), lab.dir / "whole.tar", [change for _, change in changes])
    for (place, change), opened in zip(changes, results, strict=True):
        check_page(backup, place, change, opened)
    equal({file["is_verified"] for file in results[0]["files"]}, {True}, "the checks of the whole backup")

    spare, (_, database, *uploads) = Control(lab.host("spare")), members_of(backup.data)
    sources = {file["path"]: file["source"] for file in backup.contents["files"]}
    for place, change in changes[:CHANGES_ON_A_HOST]:
        result = restore(spare, changed(backup.data, change), PASSWORD, "--old-accounts")
        exits(result, 0, f"the restore with seed {SEED}, {change}")
        equal(keys_of(spare.database, "accounts"), [("owner",)], "the accounts")
        named = set(re.findall(r"lacks uploaded files of (.*)\.", result.out))
        later = {sources[member.name] for member in uploads if end_of(member) > place}
        true(named == later if "cut" in change else named <= later, f"the sources that lack files, {change}: {result}")

    before, place = files_of(spare), chance.randrange(database.offset_data + 132, end_of(database) - 16)
    for change in ({"cut": place}, {"zero": place}, {"flip": place, "bits": 1}):
        exits(restore(spare, changed(backup.data, change), PASSWORD), 78, f"damage to the database, {change}")
    true(files_of(spare) == before, "a refusal changes nothing")


def test_a_checksum_covers_all_pieces_of_a_large_upload(lab):
    *_, owner = start(lab)
    backup, _ = download(owner, PASSWORD)
    checksum = zlib.crc32(backup.uploads()["Menu", "film.mp4"]).to_bytes(4, "big")
    equal(backup.data[-8:], checksum + zlib.crc32(checksum).to_bytes(4, "big"), "the end of the file")
    (lab.dir / "whole.tar").write_bytes(backup.data)
    results = open_in_page(READER.read_text(), lab.dir / "whole.tar", [{}, {"flip": 20 << 20, "bits": 1}])
    equal([opened["files"][0]["is_verified"] for opened in results], [True, False], "the page's checks")


def test_a_backup_of_0_11_0_is_doubted_only_if_it_is_not_whole(lab):
    file = ROOT / "tests/upgrade/releases/7504b8b9/inn/backup.tar"
    first = members_of(file.read_bytes())[2]
    results = open_in_page(READER.read_text(), file, [{}, {"zero": first.offset_data + 9}, {"cut": -1}])
    equal([(len(one["files"]), one["isDoubtful"]) for one in results], [(2, False), (1, True), (2, True)], "results")


def test_the_advice_for_an_upload_that_is_damaged_on_its_box_leads_to_a_backup(lab):
    _, _, source, owner = start(lab)
    for damage in (os.unlink, lambda path: os.truncate(path, 9), lambda path: os.truncate(path, 999)):
        damage(source.folder / source.upload("film.mp4", VIDEO)["id"])
        path, _connection, response = begin(owner)
        expect_cut(response)
        problem = wait_ended(owner, path)["problem"]
        true("film.mp4 of Menu" in problem and "upload it again, or remove it" in problem, problem)
        source.upload("film.mp4", VIDEO)
        equal(download(owner, PASSWORD)[0].uploads(), {("Menu", "film.mp4"): VIDEO}, "the next backup")
