"""Finds the linters, and installs pinned versions below build/lint of those that do not come from Debian."""

import fcntl
import pathlib
import shutil
import subprocess

HERE = pathlib.Path(__file__).resolve().parent
BUILD = HERE.parents[1] / "build/lint"
RETRY = HERE.parent / "retry"
NODE_MODULES = BUILD / "node_modules"
RUFF_VERSION = "0.16.9"


class ToolError(Exception):
    """A linter is missing or could not run."""


def system(name: str) -> str:
    if path := shutil.which(name):
        return path
    raise ToolError(f"{name} is not on PATH; run tools/deps lint")


def install(argv: list[str], remedy: str) -> None:
    BUILD.mkdir(parents=True, exist_ok=True)
    done = subprocess.run([RETRY, *argv], cwd=BUILD, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise ToolError(f"{' '.join(argv)}: exit {done.returncode}; {remedy}\n{done.stdout}{done.stderr}")


def ruff() -> str:
    """The linters and the formatter may ask at the same time."""
    with open(__file__, "rb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        return find_or_install_ruff()


def find_or_install_ruff() -> str:
    prefix = BUILD / f"ruff-{RUFF_VERSION}"
    if path := shutil.which("ruff") or shutil.which(f"{prefix}/bin/ruff"):
        return path
    remedy = f"install ruff with `pipx install ruff=={RUFF_VERSION}`"
    if not shutil.which("micromamba"):
        raise ToolError(f"ruff is not on PATH; {remedy}, or install micromamba to have it downloaded")
    # The executable does not need the Python that its package depends on. With --quiet, no error would be printed.
    install(
        [
            "micromamba",
            "create",
            "--yes",
            "--prefix",
            str(prefix),
            "--override-channels",
            "--channel",
            "conda-forge",
            "--no-deps",
            f"ruff={RUFF_VERSION}",
        ],
        f"retry, or {remedy}",
    )
    return str(prefix / "bin/ruff")


def npm(name: str) -> str:
    system("node")
    lock = (HERE / "package-lock.json").read_bytes()
    stamp = NODE_MODULES / ".installed"
    if not stamp.exists() or stamp.read_bytes() != lock:
        BUILD.mkdir(parents=True, exist_ok=True)
        for file in "package.json", "package-lock.json":
            shutil.copy(HERE / file, BUILD)
        install(
            [system("npm"), "ci", "--include=dev", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"],
            "check the connection to the npm registry and retry",
        )
        stamp.write_bytes(lock)
    return str(NODE_MODULES / ".bin" / name)
