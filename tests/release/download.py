"""What a user does with a release's folder, by the manual."""

import os
import pathlib
import shutil
import subprocess

import case
import manual
from debian import RELEASES
from lab import ROOT, command

PAGE = "docs/install/release-files.md"
VERSION = (ROOT / "VERSION").read_text().strip()
NAME = f"yoke-{VERSION}"
SIGNATURE_FILES = ("SHA256SUMS", "SHA256SUMS.sig", "signer.txt")
PLATFORMS = [(debian, arch) for debian in RELEASES for arch in ("amd64", "arm64")]


def folder():
    path = os.environ.get("YOKE_RELEASE", "")
    if not os.path.isdir(path):
        raise case.Skip(
            f"YOKE_RELEASE='{path}' is not a release's folder; run make release-test as root on an amd64 host"
        )
    return pathlib.Path(path).resolve()


def set_name(debian, arch):
    return f"{NAME}-debian{debian}-{arch}"


def fetch(release, target, *names):
    target.mkdir(parents=True, exist_ok=True)
    for name in (*SIGNATURE_FILES, *names):
        shutil.copy(release / name, target)
    return target


def unpack(target, debian, arch):
    """Returns the folder of the packages."""
    command(["tar", "-xf", folder() / f"{set_name(debian, arch)}.tar", "-C", target])
    return target / set_name(debian, arch)


def verification():
    """The manual's commands for Linux, on one line."""
    return " ".join(manual.blocks(PAGE, "Verify the files")[0].split())


def is_verified(place):
    return subprocess.run(verification(), shell=True, cwd=place, capture_output=True, check=False).returncode == 0


def check_verification(release, place):
    """Each file passes when it is downloaded alone, and fails when it is changed or truncated."""
    for file in sorted(release.iterdir()):
        fetch(release, place, file.name)
        case.true(is_verified(place), f"{file.name} is refused")
        middle = file.stat().st_size // 2
        with (place / file.name).open("r+b", buffering=0) as copy:
            os.pwrite(copy.fileno(), bytes([os.pread(copy.fileno(), 1, middle)[0] ^ 1]), middle)
            case.true(not is_verified(place), f"a changed {file.name} passes")
            copy.truncate(middle)
            case.true(not is_verified(place), f"a truncated {file.name} passes")
        shutil.rmtree(place)


def check_names(release):
    wanted = {
        *SIGNATURE_FILES,
        "build.txt",
        "update-key.txt",
        f"{NAME}-manual.zip",
        f"{NAME}-source.tar.gz",
        *(f"{set_name(*platform)}.tar" for platform in PLATFORMS),
        *(f"{NAME}{kind}.{ending}" for kind in ("", "-web") for ending in ("img.gz", "update", "packages.txt")),
    }
    case.equal({file.name for file in release.iterdir()}, wanted, "the files of the release")
