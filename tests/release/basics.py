"""The release script in a small repository, with stand-ins for the scripts that build the other parts."""

import base64
import fcntl
import os
import shutil
import subprocess

import case
import download
from case import equal, true
from download import NAME, VERSION
from lab import ROOT, command

# Each logs its part, writes its files, and then runs $HOOK.
STAND_INS = {
    "tools/manual/build": 'part=manual; echo $part >"$1/yoke-$(cat VERSION)-manual.zip"',
    "tools/release/packages": 'part=$1-$2; mkdir "$3"; cat >"$3/yoke.deb"',
    "image/build": 'part=image$WEB; test -s "$IMAGE_PACKAGES/yoke.deb"; mkdir -p "$1/web"; cd "$1/${WEB:+web}"\n'
    "echo $part | tee yoke.img.gz yoke-1.update packages.txt >update-key.txt",
}
PARTS = ["12-amd64", "12-arm64", "13-amd64", "13-arm64", "image", "image1", "manual"]
FAIL_IN_LAST_PART = "[ $part != image1 ]"


class Checkout:
    def __init__(self, lab):
        for program in ("git", "openssl", "ssh-keygen"):
            case.need_program(program)
        self.path, self.key, self.out, self.log = (
            lab.dir / name for name in ("a checkout", "key.pem", "the output", "parts")
        )
        self.release = self.out / NAME
        self.env = {"PATH": os.environ["PATH"], "LOG": str(self.log), "GCC": "16.2.0-3"}
        self.make_key()
        shutil.copytree(ROOT / "tools/release", self.path / "tools/release")
        self.git("init")
        self.commit(
            {
                "VERSION": VERSION,
                "CHANGELOG.md": f"## {VERSION}\n",
                "debian/changelog": f"yoke ({VERSION}) unstable\n",
                "tools/compiler": '#!/bin/sh\necho "$2 $GCC"\n',
                **{
                    name: f'#!/bin/sh -e\n{text}\necho $part >>"$LOG"\neval "$HOOK"\n'
                    for name, text in STAND_INS.items()
                },
            }
        )

    def make_key(self, algorithm="ed25519"):
        command(["openssl", "genpkey", "-algorithm", algorithm, "-out", self.key])

    def git(self, *words):
        command(["git", "-c", "user.name=Test", "-c", "user.email=test@localhost", *words], cwd=self.path, env=self.env)

    def commit(self, files):
        for name, text in files.items():
            (self.path / name).parent.mkdir(exist_ok=True)
            (self.path / name).write_text(text)
            (self.path / name).chmod(0o755)
        self.git("add", ".")
        self.git("commit", "-m", "change")

    def run(self, hook="", level="1"):
        self.log.write_text("")
        return subprocess.run(
            ["tools/release/build", self.out, level, self.key],
            cwd=self.path,
            env={**self.env, "HOOK": hook},
            capture_output=True,
            text=True,
            check=False,
        )

    def built(self):
        return sorted(self.log.read_text().split())

    def succeeds(self):
        done = self.run()
        equal(done.returncode, 0, done.stderr)
        download.check_names(self.release)
        true(download.is_verified(self.release), "the release is refused")
        equal(list(self.out.iterdir()), [self.release], "what the run leaves")

    def fails(self, words, **options):
        done = self.run(**options)
        true(done.returncode != 0 and words in done.stderr, f"no failure with '{words}': {done}")
        true(not self.release.exists(), "a partial release exists")


def test_changed_and_truncated_files_fail_verification(lab):
    checkout = Checkout(lab)
    checkout.succeeds()
    equal(checkout.built(), PARTS, "the parts")
    download.check_verification(checkout.release, lab.dir / "download")


def test_the_compilers_are_recorded(lab):
    checkout = Checkout(lab)
    checkout.succeeds()
    equal(
        [line for line in (checkout.release / "build.txt").read_text().splitlines() if line.startswith("compiler")],
        ["compiler for amd64 = x86_64-linux-gnu 16.2.0-3", "compiler for arm64 = aarch64-linux-gnu 16.2.0-3"],
        "build.txt",
    )


def test_bad_input_is_refused_before_any_work(lab):
    checkout = Checkout(lab)
    checkout.fails("IMAGE_LEVEL is '23'", level="23")
    for name, text, words in (
        ("CHANGELOG.md", f"## {VERSION}1", f"no entry for version {VERSION}"),
        ("debian/changelog", "yoke (0.1.0) unstable", "debian/changelog does not start"),
        ("copy.pem", checkout.key.read_text(), "key is committed in copy.pem"),
    ):
        (checkout.path / name).write_text(text)
        checkout.fails("uncommitted changes")
        checkout.commit({})
        checkout.fails(words)
        checkout.git("reset", "--hard", "HEAD^")
    shutil.rmtree(checkout.path / ".git")
    checkout.fails("not a git checkout")
    checkout.make_key("ed448")
    checkout.fails("not an Ed25519 private key")
    checkout.key.unlink()
    checkout.fails("does not exist")
    true(not checkout.key.exists() and not checkout.out.exists(), "a refused run has written files")


def test_an_unknown_platform_is_refused(lab):
    for words, error in (
        ("deb DEBIAN=13 ARCH=sparc", "ARCH is 'sparc'"),
        ("deb DEBIAN=11", "DEBIAN is '11'"),
        ("release ARCH=arm64", "a release has all platforms"),
    ):
        done = subprocess.run(
            ["make", f"BUILD={lab.dir}", *words.split()],
            cwd=ROOT,
            capture_output=True,
            text=True,
            check=False,
            env={"PATH": os.environ["PATH"], "YOKE_INSTALL": "0"},
        )
        true(done.returncode != 0 and error in done.stderr, f"make {words}: {done}")


def test_a_killed_run_resumes(lab):
    checkout = Checkout(lab)
    checkout.fails("", hook="[ $part != image ] || kill -KILL $PPID")
    checkout.succeeds()
    equal(checkout.built(), ["image", "image1"], "the parts of the second run")


def test_a_run_resumes_after_a_full_disk(lab):
    checkout = Checkout(lab)
    checkout.out.mkdir()
    command(["mount", "-t", "tmpfs", "-o", "size=2m", "tmpfs", checkout.out])
    lab.on_close(lambda: command(["umount", checkout.out]))
    checkout.fails("stopped with 0 free", hook=f"[ $part != image1 ] || ! cat /dev/zero >'{checkout.out}/filler'")
    (checkout.out / "filler").unlink()
    checkout.succeeds()
    equal(checkout.built(), [], "the parts of the second run")


def test_work_of_another_commit_key_compiler_or_option_is_not_resumed(lab):
    checkout = Checkout(lab)
    checkout.fails("resume", hook=FAIL_IN_LAST_PART)
    for what, change in (
        ("commit", lambda: checkout.commit({"new": ""})),
        ("key", checkout.make_key),
        ("compiler", lambda: checkout.env.update(GCC="16.2.0-4")),
        ("option", lambda: checkout.env.update(DEB_BUILD_OPTIONS="noopt")),
    ):
        change()
        checkout.fails("resume", hook=FAIL_IN_LAST_PART)
        equal(checkout.built(), PARTS, f"the parts with another {what}")


def test_a_second_run_changes_nothing(lab):
    checkout = Checkout(lab)
    with checkout.out.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        checkout.fails("another build is using")
    checkout.succeeds()
    sums = (checkout.release / "SHA256SUMS").read_text()
    checkout.succeeds()
    equal(checkout.built(), [], "the parts of the second run")
    checkout.commit({"new": ""})
    done = checkout.run()
    true(done.returncode != 0 and "raise VERSION" in done.stderr, f"another commit: {done}")
    equal((checkout.release / "SHA256SUMS").read_text(), sums, "the release")


def test_the_signature_is_not_one_that_a_box_accepts(lab):
    """A box verifies a plain Ed25519 signature of the manifest. So the checksums must not have one, whatever
    their text."""
    checkout = Checkout(lab)
    checkout.succeeds()
    signature = lab.dir / "signature"
    plain = ["openssl", "pkeyutl", "-rawin", "-inkey", checkout.key, "-in", checkout.release / "SHA256SUMS"]
    verify = [*plain, "-verify", "-sigfile", signature]
    command([*plain, "-sign", "-out", signature])
    command(verify)
    signature.write_bytes(base64.b64decode((checkout.release / "SHA256SUMS.sig").read_text().split("-----")[2])[-64:])
    equal(subprocess.run(verify, capture_output=True, check=False).returncode, 1, "the status of a box's check")
