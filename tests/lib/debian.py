"""Small Debian systems, made for tests."""

import platform
import subprocess

RELEASES = {12: "bookworm", 13: "trixie"}
# Packages that are built here install only on the same release.
HOST_RELEASE = 12 if platform.freedesktop_os_release().get("VERSION_CODENAME") == RELEASES[12] else 13


def host_apt_options() -> list[str]:
    """How this host's apt reaches an archive, and whether it accepts an old copy of one, as options of mmdebstrap."""
    names = [f"Acquire::{name}" for name in ("http", "https", "Check-Date", "Check-Valid-Until")]
    settings = subprocess.check_output(["apt-config", "dump", "--no-empty", *names], text=True)
    return [f"--aptopt={setting}" for setting in settings.splitlines()]


def mmdebstrap(root, variant, *options, release=HOST_RELEASE):
    """The command that makes one in the folder `root`, with packages from where this machine gets its own or from
    YOKE_MIRROR."""
    suite = RELEASES.get(release, release)
    # A shell adds the mirror, because its URL may have a password, and callers print a command that has failed.
    with_mirror = ["sh", "-c", f'exec "$@" ${{YOKE_MIRROR:+"deb $YOKE_MIRROR {suite} main"}}', "sh"]
    # The root is thrown away, so dpkg need not wait for the disk.
    return [*with_mirror, "mmdebstrap", "--quiet", f"--variant={variant}", "--dpkgopt=force-unsafe-io", *options,
            suite, str(root)]
