"""A copy of the checkout in a path with a space, on a host without a route out, whose programs see another date."""

import datetime
import os
import pathlib
import shutil
import subprocess
import time

import case
from lab import BUILD, OUTSIDE, PATIENCE, ROOT, Lab, shared_dir

EARLY, LATE = "2025-06-01", "2039-01-01"  # before all releases, and beyond 31 bits of seconds
LIMIT_S = 3600 * PATIENCE
GVISOR = "runsc --root /run/gvisor --ignore-cgroups --network=none do"
# What the sample does not need of a build.
UNUSED = shutil.ignore_patterns("test_*", "unit", "sim", "corpus", "*.log")
BUILT = ["facts", "core.o", "*.a", "yoke*", "tests", "page"]


def copy_checkout(folder: pathlib.Path) -> None:
    if not (ROOT / ".git").exists():
        raise case.Skip("this is no git checkout; clone the repository")
    folder.mkdir(parents=True)
    subprocess.run(
        [
            "bash",
            "-o",
            "pipefail",
            "-c",
            "git ls-files -zco --exclude-standard | tar --null --ignore-failed-read "
            '-T - -c --format=posix .git | tar -C "$0" -x',
            folder,
        ],
        cwd=ROOT,
        check=True,
    )


class Checkout:
    def __init__(self, lab: Lab, date: str | None = None) -> None:
        case.need_root()
        case.need_plain_build("a preloaded library")
        self.host, self.root = lab.host("pc"), lab.agent_dir / "My Projects/yoke"
        copy_checkout(self.root)
        # A newcomer has none of the variables of our make, and the packages are installed already.
        self.env = {
            "PATH": os.environ["PATH"].replace("/usr/lib/ccache:", ""),
            "YOKE_INSTALL": "0",
            OUTSIDE: "",
            "YOKE_SHARED": str(shared_dir() or ""),
            "YOKE_TEST_MARGIN": str(PATIENCE),
        }
        if date:
            noon = datetime.datetime.fromisoformat(f"{date}T12:00Z").timestamp()
            folder = lab.agent_dir / str(round(noon - time.time()))
            folder.mkdir()
            self.env["LD_PRELOAD"] = shutil.copy(BUILD / "tests/preload/other_date.so", folder)
            case.equal(self.run("env -i date -u +%F"), f"{date}\n", "the date of a program with an empty environment")

    def take_build(self) -> None:
        """Saves compiling. The next make still links the programs, with this host's date."""
        folders = {path.name for top in ("src", "src/*") for path in ROOT.glob(f"{top}/*") if path.is_dir()}
        (self.root / "build").mkdir()
        for path in {path for pattern in (*BUILT, *folders) for path in BUILD.glob(pattern)}:
            if path.is_dir():
                shutil.copytree(path, self.root / "build" / path.name, ignore=UNUSED)
            else:
                shutil.copy2(path, self.root / "build")
        (self.root / "build/facts").unlink()

    def call(self, script: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            self.host.inside(["sh", "-ec", f'cd "$0"; {script}', self.root]),
            env=self.env,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            errors="replace",
            timeout=LIMIT_S,
            check=False,
        )

    def run(self, script: str) -> str:
        """Returns the output of a command that has to succeed."""
        done = self.call(script)
        case.true(done.returncode == 0, f"{script}: exit {done.returncode}\n{done.stdout}")
        return done.stdout

    def run_in_gvisor(self, command: str) -> str:
        case.need_program("runsc")
        if (probe := self.call(f"{GVISOR} true")).returncode != 0:
            raise case.Skip(f"runsc does not work here ({probe.stdout.strip()[-200:]}); run outside this container")
        return self.run(f'{GVISOR} env -C "$PWD" {command}')
