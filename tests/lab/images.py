"""What the guests boot: a Debian release's kernel, and an initramfs with this build's programs."""

import os
import pathlib
import subprocess
import sys

import lab

from debian import HOST_RELEASE

PROGRAMS = ["yoke", "yoke-add", "yoke-agent", "yoke-control", "yoke-usb-link", "yoke-http.so"]
INSTRUMENTS = ["fake_input", "watch_input"]  # C files here


def folder(release):
    """Other suites share the kernel of the host's release."""
    return lab.BUILD / ("lab" if release == HOST_RELEASE else f"lab/debian{release}")


def compile_instrument(name):
    program = lab.BUILD / "lab" / name
    program.parent.mkdir(parents=True, exist_ok=True)
    lab.command(["cc", "-O2", "-D_GNU_SOURCE", "-o", str(program), str(pathlib.Path(__file__).with_name(f"{name}.c"))])
    return program


def build(release):
    programs = [*(lab.BUILD / name for name in PROGRAMS), *map(compile_instrument, INSTRUMENTS)]
    done = subprocess.run(
        [pathlib.Path(__file__).with_name("build"), "--kernel", str(release), folder(release), *programs],
        capture_output=True,
        text=True,
        check=False,
    )
    if done.returncode != 0:
        sys.exit(
            f"tests/lab/build: exit {done.returncode}: {done.stderr.strip()}; "
            f'"tools/deps lab" and "make programs" make what it needs'
        )


def build_and_enter(releases):
    """Builds with the host's network, because a kernel may have to be fetched. Then calls lab.enter()."""
    os.environ["PATH"] += ":/usr/sbin:/sbin"  # for depmod and mke2fs
    if lab.OUTSIDE not in os.environ:
        for release in releases:
            build(release)
    lab.enter()
