"""The recorded releases, and their packages as built from git history."""

import fcntl
import os
import pathlib
import shutil
import subprocess
import tempfile

import case
import machine
from lab import ROOT, command

RELEASES = pathlib.Path(__file__).resolve().parent / "releases"
CACHE = ROOT / "build/releases"
NACL_JS = "build/tools/nacl-fast.js"
COMMITS = {
    "0.1.0": "9424c83",
    "0.2.0": "0511038b",
    "0.3.0": "c2f19f27",
    "0.4.0": "852e31e6",
    "0.5.0": "c33a9129",
    "0.6.0": "3bfd7a6a",
    "0.7.0": "14727e08",
    "0.8.0": "042f474d",
    "0.9.0": "da43c739",
    "0.10.0": "45b48229",
    "0.11.0": "7504b8b9",
}  # oldest first
LAST = list(COMMITS)[-1]


def folder(version):
    return RELEASES / COMMITS[version]


def recorded(since="0.1.0"):
    """The folders of this version and all later ones, each named after its commit."""
    versions = list(COMMITS)
    return [folder(version) for version in versions[versions.index(since) :]]


def unpack(commit, target):
    """Lays out a release's programs and static libraries like a build folder, and returns its `yoke`."""
    target.mkdir(exist_ok=True)
    if checkout := _checkout_of(commit):
        files = [*checkout.glob("build/yoke*"), *checkout.glob("build/*.a")]
    else:
        for package in build(commit).glob("*.deb"):
            command(["dpkg-deb", "-x", package, target])
        files = [target / "usr/bin/yoke", *target.glob("usr/libexec/yoke/*"), *build(commit).glob("*.a")]
    for path in files:
        shutil.copy(path, target)
    return target / "yoke"


def _checkout_of(commit):
    """The built checkout that YOKE_RELEASE_CHECKOUT names, if it is of this commit."""
    name = os.environ.get("YOKE_RELEASE_CHECKOUT")
    if not name or not command(["git", "-C", name, "rev-parse", "HEAD"]).startswith(commit):
        return None
    case.equal(command(["git", "-C", name, "status", "--porcelain", "--untracked-files=no"]), "", f"changes in {name}")
    case.true(pathlib.Path(name, "build/yoke").exists(), f"{name} is not built; run make there")
    return pathlib.Path(name).resolve()


def build(commit):
    """Returns a cached folder with the release's packages and static libraries."""
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(CACHE / f"{commit}.lock", "w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # tests that run side by side wait for one build
        if not (CACHE / commit).exists():
            _build(commit)
    return CACHE / commit


def _build(commit):
    for program in ("git", "dpkg-buildpackage", "dh"):
        case.need_program(program)
    git = ["git", "-C", ROOT]
    found = subprocess.run(
        [*git, "rev-parse", "--short=12", f"{commit}^{{commit}}"], capture_output=True, text=True, check=False
    )
    if found.returncode != 0:
        raise case.Skip(f"commit {commit} is not in the git history here; use a full clone")
    # The tree stays outside build/, where make would include its dependency files.
    with tempfile.TemporaryDirectory(prefix="yoke-release-") as name, tempfile.TemporaryDirectory(dir=CACHE) as staging:
        work, result = pathlib.Path(name), pathlib.Path(staging) / commit
        command([*git, "archive", "--prefix=yoke/", "-o", work / "source.tar", commit])
        command(["tar", "-C", work, "-xf", work / "source.tar"])
        # As in make deb: Debian's compiler may be too old, and its TweetNaCl.js would install its Node.js.
        compiler = command(["dpkg-architecture", "-q", "DEB_HOST_GNU_TYPE"]).strip() + "-gcc"
        machine.run(["env", "-C", ROOT, "tools/deps-compiler", compiler], "fetching the compiler")
        machine.run(["make", "-C", ROOT, NACL_JS], "unpacking TweetNaCl.js")
        shutil.copy(ROOT / NACL_JS, work)
        # -w: an old release may use -Werror, and a newer compiler has new warnings.
        machine.run(
            [
                "env",
                "-C",
                work / "yoke",
                *machine.ENV,
                f"PATH={ROOT}/build/gcc/bin:/usr/sbin:/usr/bin:/sbin:/bin",
                f"COMMIT={found.stdout.strip()}",
                "DEB_BUILD_OPTIONS=noautodbgsym",
                "DEB_CFLAGS_APPEND=-w",
                "NACL_JS=../nacl-fast.js",
                "dpkg-buildpackage",
                "--build-profiles=pkg.yoke.own-tweetnacl",
                "-b",
                "-us",
                "-uc",
            ],
            f"building the packages of {commit}",
        )
        result.mkdir()
        for path in (*work.glob("*.deb"), *work.glob("yoke/build/*.a")):
            shutil.copy(path, result)
        result.rename(CACHE / commit)
