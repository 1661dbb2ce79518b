"""An old compiler is refused by name, or on Debian replaced by a downloaded one."""

import os
import pathlib
import re
import shutil
import socket
import subprocess
import tempfile
import unittest

from source_tree import VERSIONS

ROOT = pathlib.Path(__file__).resolve().parents[2]
GCC, CLANG = int(VERSIONS["GCC_VERSION"]), int(VERSIONS["CLANG_VERSION"])
SYSTEM_GCC = pathlib.Path("/usr/bin/gcc")
# strtol has a new symbol from glibc 2.38, which the downloaded compiler's own C library has, and Debian 12's lacks.
SAMPLE = """#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>
int main(int, char **words) {
    constexpr long factor = 3;
    long product = {};
    return ckd_mul(&product, strtol(words[1], nullptr, 10), factor) || printf("%d %ld", __GNUC__, product) < 0;
}
"""
SAMPLE_RULE = "--eval=sample: ; $(CC) $(ALL_CFLAGS) $(ALL_LDFLAGS) $(MORE) -o $@ sample.c"


class Compiler(unittest.TestCase):
    """Each test has a checkout of its own, on a host whose cc is one version too old."""

    def setUp(self):
        if not (SYSTEM_GCC.exists() and shutil.which("apt-get")):
            self.skipTest("this system has no apt, or no gcc of its own; run on Debian")
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.root = self.folder / "My Projects/yoke"
        self.root.mkdir(parents=True)
        for name in set(os.listdir(ROOT)) - {"build", ".git"}:
            (self.root / name).symlink_to(ROOT / name)
        (self.folder / "bin").mkdir()
        self.env = {name: os.environ[name] for name in ("YOKE_MIRROR", "http_proxy") if name in os.environ}
        self.env["PATH"] = f"{self.folder}/bin:/usr/bin"
        self.imitate("cc", f"-D__GNUC__={GCC - 1}")

    def imitate(self, name, macros):
        path = self.folder / "bin" / name
        path.write_text(f'#!/bin/sh\nexec {SYSTEM_GCC} -U__GNUC__ {macros} "$@"\n')
        path.chmod(0o755)
        return path

    def call(self, *argv):
        return subprocess.run(
            argv, cwd=self.root, env=self.env, text=True, capture_output=True, timeout=900, check=False
        )

    def output(self, *argv):
        done = self.call(*argv)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def make_agent(self, *arguments):
        """Stops before it compiles."""
        return self.call("make", "MAKE=echo", "agent", *arguments)

    def expect_refusal(self, done, text):
        self.assertEqual((done.returncode, done.stdout), (2, ""))
        self.assertRegex(done.stderr, rf"{re.escape(text)}.*GCC {GCC} .*name it in CC.*\nmake.*Error 69\n$")
        self.assertEqual(list(self.root.glob("build/gcc/bin/*")), [])

    def test_an_old_compiler_is_refused_if_it_was_chosen_or_nothing_may_be_installed(self):
        own = self.imitate("own-gcc", "-D__GNUC__=12")
        self.imitate("own-clang", f"-D__GNUC__={GCC} -D__clang__ -D__clang_major__={CLANG - 1}")
        for argument, found in (
            ("YOKE_INSTALL=0", f"cc is GCC {GCC - 1}"),
            ("CC=own-gcc -O1", "own-gcc is GCC 12"),
            (f"CC={own}", f"{own} is GCC 12"),
            ("CC=own-clang", f"own-clang is clang {CLANG - 1}"),
            ("CC=no-such-cc", "no-such-cc is missing"),
        ):
            self.expect_refusal(self.make_agent(argument), f"yoke needs GCC {GCC} or later, but {found};")

    def test_an_old_compiler_is_refused_on_a_system_without_apt(self):
        for name in ("make", "pkg-config", "cat", "find", "nproc", "echo"):
            (self.folder / "bin" / name).symlink_to(f"/usr/bin/{name}")
        self.env["PATH"] = f"{self.folder}/bin"
        self.expect_refusal(self.make_agent(), f"but cc is GCC {GCC - 1};")

    def test_a_target_that_installs_no_packages_also_names_an_old_compiler(self):
        done = self.call("make", "install-agent", f"DESTDIR={self.folder}")
        self.expect_refusal(done, f"but cc is GCC {GCC - 1};")
        self.assertIn("first run make", done.stderr)

    def test_a_colon_in_the_path_is_named_before_any_download(self):
        self.root = self.root.rename(self.folder / "a:b")
        done = self.make_agent()
        self.expect_refusal(done, f"but cc is GCC {GCC - 1};")
        self.assertIn("a path without a colon", done.stderr)

    def test_a_recent_compiler_is_used_as_it_is(self):
        for macros in (
            f"-D__GNUC__={GCC}",
            f"-D__GNUC__={GCC + 1}",
            f"-D__GNUC__=4 -D__clang__ -D__clang_major__={CLANG}",
        ):
            self.imitate("cc", macros)
            done = self.make_agent()
            self.assertEqual((done.returncode, done.stderr, (self.root / "build").exists()), (0, "", False))

    def test_an_unsigned_archive_is_refused(self):
        release = self.folder / f"mirror/dists/{VERSIONS['GCC_SUITE']}/Release"
        release.parent.mkdir(parents=True)
        release.write_text(f"Codename: {VERSIONS['GCC_SUITE']}\nDate: Thu, 01 Jan 2026 00:00:00 UTC\n")
        self.folder.chmod(0o755)
        self.env["YOKE_MIRROR"] = f"file://{self.folder}/mirror"
        done = self.make_agent()
        self.expect_refusal(done, f"from {self.env['YOKE_MIRROR']} ")
        self.assertIn("is not signed", done.stderr)

    def test_the_password_of_a_mirror_is_not_printed(self):
        """The mirror's port is bound, so that it refuses the connection."""
        port = self.enterContext(socket.socket())
        port.bind(("127.0.0.1", 0))
        place = "{}:{}/debian".format(*port.getsockname())
        (self.folder / "apt.conf").write_text('Acquire::Retries "0"; Acquire::http::Proxy::127.0.0.1 "DIRECT";')
        self.env |= {"YOKE_MIRROR": f"http://ci:s3cret@{place}", "APT_CONFIG": f"{self.folder}/apt.conf"}
        done = self.make_agent()
        self.expect_refusal(done, f"from http://{place} ")
        self.assertNotIn("s3cret", done.stderr)

        (self.folder / "bin/mmdebstrap").write_text(f'#!/bin/sh\necho "$@" >{self.folder}/arguments; exit 1\n')
        (self.folder / "bin/mmdebstrap").chmod(0o755)
        done = self.call("tests/lab/fetch-kernel", "12", self.folder / "kernel")
        self.assertIn(f" deb {self.env['YOKE_MIRROR']} bookworm main\n", (self.folder / "arguments").read_text())
        self.assertIn("cannot fetch the kernel", done.stderr)
        self.assertNotIn("s3cret", done.stderr)

    def test_debian_gets_a_compiler_that_builds_for_its_own_libraries(self):
        """The host's apt prefers its own release, as one does that also lists a later one."""
        (self.folder / "pins").write_text(f"Package: *\nPin: release n={VERSIONS['GCC_SUITE']}\nPin-Priority: -1\n")
        (self.folder / "apt.conf").write_text(
            f'APT::Default-Release "own"; Dir::Etc::preferences "{self.folder}/pins";'
        )
        self.env["APT_CONFIG"] = f"{self.folder}/apt.conf"
        done = self.make_agent()
        if "Failed to fetch" in done.stderr or "apt knows no Debian archive" in done.stderr:
            self.skipTest("cannot reach Debian's archive; run apt update, or set YOKE_MIRROR")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertRegex(done.stderr, r"^tools/compiler: downloading .*\n$")
        self.assertEqual(self.make_agent("YOKE_INSTALL=0").stderr, "", "the next run has nothing to do")

        (self.root / "sample.c").write_text(SAMPLE)
        for variant in ("MORE=-flto", "MORE=$(TEST_LINKER)", "SAN=address,undefined"):
            self.output("make", "--always-make", SAMPLE_RULE, "sample", variant)
            self.assertEqual(self.output("./sample", "14"), f"{GCC} 42", variant)
            self.assertNotIn("build/gcc", self.output("readelf", "--program-headers", "--dynamic", "sample"), variant)

        self.output("make", "build/base/clock.o")
        self.root = self.root.rename(self.folder / "moved to a longer name than it had before")
        self.assertIn("first run make", self.call("make", "build/base/file.o").stderr)
        self.assertEqual(self.make_agent().stderr, "", "a move needs no download")
        self.output("make", "--always-make", SAMPLE_RULE, "sample", "MORE=-flto")
        self.assertEqual(self.output("./sample", "2"), f"{GCC} 6")
