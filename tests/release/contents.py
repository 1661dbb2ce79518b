"""The files of a real release."""

import base64
import hashlib
import itertools
import json
import os
import re
import shutil
import zipfile

import download
import history
import machine
import manual
from case import equal, true
from download import NAME, PLATFORMS, VERSION
from lab import command

MANIFEST_BYTES, SIGNATURE_BYTES = 1024, 64


def key(*options):
    return command(["openssl", "pkey", "-in", os.environ["IMAGE_KEY"], *options])


def check_no_private_key(folder):
    text = key().splitlines()[1]
    for path in folder.rglob("*"):
        if not path.is_symlink() and path.is_file():
            data = path.read_bytes()
            true(text.encode() not in data and base64.b64decode(text)[-32:] not in data, f"{path} has the private key")


def test_changed_and_truncated_files_fail_verification(lab):
    download.check_names(download.folder())
    download.check_verification(download.folder(), lab.dir / "download")


def test_the_sets_are_complete_and_have_no_private_key(lab):
    command(["tar", "-xf", download.folder() / f"{NAME}-source.tar.gz", "-C", lab.dir])
    names = re.findall(r"^Package: (.*)", (lab.dir / NAME / "debian/control").read_text(), re.MULTILINE)
    for debian, arch in PLATFORMS:
        packages = list(download.unpack(lab.dir, debian, arch).iterdir())
        equal(
            {package.name for package in packages},
            {f"{name}_{VERSION}+deb{debian}_{arch}.deb" for name in names},
            "the packages",
        )
        for package in packages:
            command(["dpkg-deb", "--raw-extract", package, lab.dir / package.stem])
    check_no_private_key(lab.dir)
    check_no_private_key(download.folder())


def test_the_manual_is_of_this_version(lab):
    with zipfile.ZipFile(download.folder() / f"{NAME}-manual.zip") as archive:
        true(f"yoke {VERSION} manual" in archive.read(f"{NAME}-manual/docs/README.html").decode(), "another title")


def test_each_version_is_an_upgrade(lab):
    ours = [
        command(["dpkg-deb", "-f", *download.unpack(lab.dir, debian, "amd64").glob("yoke_*"), "Version"]).strip()
        for debian in (12, 13)
    ]
    for older, newer in itertools.pairwise([history.LAST, *ours, f"{VERSION}.1+deb12"]):
        command(["dpkg", "--compare-versions", older, "lt", newer])


def check_update(lab, update, disk, root_offset):
    """It is signed with the key, and has the same root as the disk."""
    with update.open("rb") as file, disk.open("rb") as image:
        manifest = file.read(MANIFEST_BYTES)
        (lab.dir / "manifest").write_bytes(manifest)
        (lab.dir / "signature").write_bytes(file.read(SIGNATURE_BYTES))
        command(
            [
                "openssl",
                "pkeyutl",
                "-verify",
                "-rawin",
                "-inkey",
                os.environ["IMAGE_KEY"],
                "-in",
                lab.dir / "manifest",
                "-sigfile",
                lab.dir / "signature",
            ]
        )
        size, digest = manifest.decode().splitlines()[2].split()
        image.seek(root_offset)
        for source in (file, image):
            equal(hashlib.sha256(source.read(int(size))).hexdigest(), digest, f"the root in {source.name}")


def test_the_images_trust_the_key_and_do_not_contain_it(lab):
    release, place = download.folder(), lab.dir / "image"
    true(
        f"update_key = {key('-pubout').splitlines()[1]}" in (release / "update-key.txt").read_text(),
        "update-key.txt has another key",
    )
    write = manual.blocks("docs/install/boxes.md", "Write the image")[0]
    true("of=/dev/sdX " in write, f"the manual writes to another disk: {write}")
    for name in (NAME, f"{NAME}-web"):
        disk, root = place / "disk", place / "root"
        place.mkdir()
        machine.run(["env", "-C", release, "sh", "-c", write.replace(NAME, name).replace("/dev/sdX", str(disk))], write)
        table = json.loads(command(["sfdisk", "--json", disk]))["partitiontable"]
        offset = table["partitions"][1]["start"] * table["sectorsize"]
        check_update(lab, release / f"{name}.update", disk, offset)
        machine.run(["unsquashfs", "-no-xattrs", "-offset", str(offset), "-dest", root, disk], "unsquashfs")
        equal((root / "etc/yoke-update.pem").read_text(), key("-pubout"), "the image's key")
        packages = (release / f"{name}.packages.txt").read_text()
        equal(packages, (root / "usr/share/yoke/image-packages.txt").read_text(), "the list of packages")
        equal("\nyoke-web\t" in packages, name != NAME, f"whether {name} has web pages")
        check_no_private_key(place)
        shutil.rmtree(place)


test_the_images_trust_the_key_and_do_not_contain_it.limit_s = machine.INSTALL_LIMIT_S
