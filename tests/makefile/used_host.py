"""The build on a host with a past: other packages, an earlier installation, and a build by root."""

import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest
import unittest.mock

ROOT = pathlib.Path(__file__).resolve().parents[2]
NOBODY = 65534
# As in Debian 12 or 13. The other packages of a test have no relations.
RELATIONS = {
    "libmpv-dev": "Depends: libjack-dev, libreadline-dev",
    "libjack-dev": "Depends: libjack0",
    "libjack0": "Conflicts: libjack-jackd2-0",
    "libjack-jackd2-dev": "Depends: libjack-jackd2-0\nProvides: libjack-dev\nConflicts: libjack-dev",
    "libjack-jackd2-0": "Conflicts: libjack0",
    "jackd1": "Depends: libjack0",
    "jackd2": "Depends: libjack-jackd2-0",
    "libreadline-dev": "Conflicts: libeditreadline-dev",
    "libcurl4-openssl-dev": "Conflicts: libcurl4-gnutls-dev, libcurl4-nss-dev",
    "libsrt-gnutls-dev": "Conflicts: libsrt-openssl-dev",
    "make-guile": "Provides: make\nConflicts: make",
    "elogind": "Conflicts: systemd",
    "busybox-static": "Provides: busybox\nConflicts: busybox",
}


def stanza(name, *more):
    lines = [
        f"Package: {name}",
        "Version: 1",
        "Architecture: all",
        "Maintainer: none",
        "Description: none",
        RELATIONS.get(name),
        *more,
    ]
    return "\n".join(filter(None, lines)) + "\n\n"


class Host(unittest.TestCase):
    """Has a package database of its own."""

    def setUp(self):
        if not (shutil.which("apt-get") and shutil.which("dpkg-query")):
            self.skipTest("this system has no apt; run on Debian")
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.env = {"PATH": f"{self.folder}/bin:{os.environ['PATH']}", "DPKG_ADMINDIR": f"{self.folder}/dpkg"}

    def write(self, name, text=""):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o755)
        return path

    def register(self, *packages):
        self.write("dpkg/status", "".join(stanza(name, "Status: install ok installed") for name in packages))

    def call(self, *argv, cwd=ROOT, **options):
        return subprocess.run(
            argv, cwd=cwd, env=self.env, text=True, capture_output=True, timeout=300, check=False, **options
        )


class Packages(Host):
    def deps(self, group, *installed):
        """Runs tools/deps with the real apt, which only plans. Returns the result, and the packages that it
        would install."""
        self.register(*installed)
        names = {*RELATIONS, *re.findall(r"\b[a-z][a-z0-9.-]+", (ROOT / "tools/deps").read_text())}
        index = self.write("Packages", "".join(stanza(name, f"Filename: {name}.deb", "Size: 1") for name in names))
        self.env["APT_CONFIG"] = str(
            self.write("apt.conf", f'Dir "{self.folder}"; Dir::State::status "{self.folder}/dpkg/status";\n')
        )
        for name in ("apt.conf.d/empty", "preferences.d/empty", "sources.list"):
            self.write(f"etc/apt/{name}")
        plan = self.write("plan")
        self.write("bin/id", "#!/bin/sh\necho 0\n")
        self.write(
            "bin/apt-get",
            f"""#!/bin/bash
            set -o pipefail
            case $* in update*) exit ;; *--simulate* | *--print-uris*) plan=/dev/null ;; *) plan={plan} ;; esac
            {shutil.which("apt-get")} --simulate --with-source {index} "$@" | tee $plan""",
        )
        done = self.call("tools/deps", group)
        self.assertNotIn("Remv", plan.read_text())
        return done, set(re.findall(r"^Inst (\S+)", plan.read_text(), re.MULTILINE))

    def test_either_jack_gets_its_own_headers(self):
        for installed, headers in (
            (["jackd2", "libjack-jackd2-0"], "libjack-jackd2-dev"),
            (["jackd1", "libjack0"], "libjack-dev"),
        ):
            done, new = self.deps("demo-site", *installed)
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertEqual({name for name in new if "jack" in name or "mpv" in name}, {"libmpv-dev", headers})

    def test_an_installed_equivalent_serves(self):
        usual = self.deps("deb")[1]
        for theirs, ours in (
            ("libcurl4-gnutls-dev", "libcurl4-openssl-dev"),
            ("libcurl4-nss-dev", "libcurl4-openssl-dev"),
            ("libsrt-openssl-dev", "libsrt-gnutls-dev"),
            ("make-guile", "make"),
        ):
            done, new = self.deps("deb", theirs)
            self.assertEqual((done.returncode, usual ^ new), (0, {ours}), done.stderr)
            self.assertEqual(self.deps("deb", theirs, *new)[0].stderr, "", "the next run has nothing to do")

    def test_a_conflicting_package_for_tests_is_left_out(self):
        for group, theirs, ours in (("check", "elogind", "systemd"), ("lab", "busybox", "busybox-static")):
            done, new = self.deps(group, theirs)
            self.assertEqual((done.returncode, self.deps(group)[1] ^ new), (0, {ours}), done.stderr)
            self.assertIn(f"{ours} conflicts with the installed {theirs}, so it is left out", done.stderr)
            done, new = self.deps(group, theirs, *new)
            self.assertEqual((done.returncode, new), (0, set()), done.stderr)

    def test_another_conflict_is_named_and_changes_nothing(self):
        for group in ("screen", "screen-basics"):
            done, new = self.deps(group, "libeditreadline-dev", "jackd2", "libjack-jackd2-0")
            self.assertEqual((done.returncode, new), (69, set()))
            self.assertEqual(
                done.stderr,
                "tools/deps: libmpv-dev conflicts with the installed libeditreadline-dev; "
                "if you can do without that, run: apt remove libeditreadline-dev\n",
            )

    def test_a_package_that_the_archive_lacks_is_named(self):
        with unittest.mock.patch.dict(RELATIONS, {"libuv1-dev": "Depends: libnowhere"}):
            done, new = self.deps("agent")
        self.assertEqual((done.returncode, new), (100, set()))
        self.assertIn("libnowhere", done.stderr)

    def test_a_build_by_another_user_gets_its_remedy(self):
        for name in ("deps", "deps-check", "deps-compiler", "versions"):
            shutil.copy(ROOT / "tools" / name, self.folder)
        self.env["YOKE_INSTALL"] = "0"
        made = self.write("build/base/clock.d")
        for read_only in (None, made, self.folder / "build"):
            for path in (made, *made.parents[:3]):
                path.chmod(0o555 if path == read_only else 0o777)
            done = self.call("./deps", "agent", cwd=self.folder, user=NOBODY if os.geteuid() == 0 else None)
            self.assertEqual("sudo make clean" in done.stderr, read_only is not None, done.stderr)


class Uninstall(Host):
    def setUp(self):
        super().setUp()
        self.prefix = self.folder / "My Programs"

    def make(self, *arguments):
        done = self.call("make", f"BUILD={self.folder}/build", f"PREFIX={self.prefix}", *arguments, cwd=ROOT)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def install(self, *arguments):
        """Runs every install target, with empty files as the programs."""
        rules = "".join(
            path.read_text() for path in (ROOT / "Makefile", ROOT / "tools/install.mk", *ROOT.glob("src/video/*/*.mk"))
        )
        programs = {self.write(f"build/{name}") for name in re.findall(r"\$\(BUILD\)/(yoke[\w.-]*)", rules)}
        self.make(
            *(f"--old-file={path}" for path in programs),
            *re.findall(r"(?m)^(install[\w-]*):", rules),
            *arguments,
        )
        shutil.rmtree(self.folder / "build")
        self.assertTrue(any(self.folder.rglob("libexec/yoke/yoke-web")))

    def remains(self, top):
        return {path for path in top.rglob("*") if not path.is_dir() or "yoke" in path.name}

    def test_all_is_removed_without_a_build(self):
        variables = f"DESTDIR={self.folder}/stage", "UNITDIR=/units"
        self.install(*variables)
        self.make("uninstall", *variables)
        self.assertEqual(self.remains(self.folder), set())
        self.assertIn("Found nothing", self.make("uninstall", *variables))

    def test_files_of_the_user_and_of_packages_stay(self):
        self.install()
        added = {
            self.write(self.prefix / name)
            for name in (
                "bin/yoke-backup",
                "etc/yoke/site.psk",
                "var/lib/yoke/tv.json",
                "share/yoke/switchers/bar",
                "share/yoke/examples/bar.json",
                "share/doc/yoke/notes.txt",
                "lib/systemd/system/yoke-agent@.service.d/mine.conf",
                "libexec/yoke/yoke-mine",
            )
        }
        packaged = {
            self.prefix / name
            for name in ("bin/yoke", "lib/systemd/system/yoke-agent@.service", "share/man/man1/yoke-undo.1")
        }
        self.register("yoke")
        self.write("dpkg/info/yoke.list", "".join(f"{path}\n" for path in packaged))
        self.assertIn("Kept 3 files", self.make("uninstall", f"PREFIX={self.prefix}/bin/../"))
        self.assertEqual({path for path in self.remains(self.prefix) if not path.is_dir()}, added | packaged)
