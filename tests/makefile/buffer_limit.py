"""The limit for receive buffers. The scripts run with stand-ins for the kernel's files."""

import pathlib
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
WANTED = 8388608


class BufferLimit(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.limit, self.booted = self.folder / "limit", self.folder / "booted"
        self.booted.mkdir()
        (self.folder / "00-yoke.conf").write_text((ROOT / "systemd/sysctl.conf").read_text())

    def run_script(self, name, *arguments):
        text = (ROOT / name).read_text().replace("/proc/sys/net/core/rmem_max", str(self.limit))
        text = text.replace("/usr/lib/sysctl.d", str(self.folder)).replace("/run/systemd/system", str(self.booted))
        self.assertNotIn("/proc", text)
        done = subprocess.run(
            ["sh", "-c", text, name, *arguments], capture_output=True, text=True, timeout=60, check=False
        )
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        return done.stdout

    def test_the_package_only_raises_it(self):
        for before, after in ((212992, WANTED), (WANTED, WANTED), (2 * WANTED, 2 * WANTED)):
            self.limit.write_text(f"{before}\n")
            self.run_script("debian/yoke.postinst", "configure")
            self.assertEqual(int(self.limit.read_text()), after)

    def test_the_package_leaves_the_host_of_a_chroot_alone(self):
        self.booted.rmdir()
        self.limit.write_text("212992\n")
        self.run_script("debian/yoke.postinst", "configure")
        self.assertEqual(int(self.limit.read_text()), 212992)

    def test_a_hidden_or_read_only_limit_is_no_error(self):
        self.run_script("debian/yoke.postinst", "configure")
        self.assertFalse(self.limit.exists())
        self.limit.symlink_to("/proc/self/oom_score")  # a low number that not even root can write
        self.run_script("debian/yoke.postinst", "configure")

    def test_make_install_prints_a_command_only_to_raise_it(self):
        for before in (212992, 2 * WANTED):
            self.limit.write_text(f"{before}\n")
            steps = self.run_script("tools/install-steps", "/opt/yoke/bin", *[str(self.folder)] * 4)
            self.assertEqual("systemd-sysctl" in steps, before < WANTED)
            self.assertIn("00-yoke.conf /usr/local/lib/sysctl.d/", steps)
