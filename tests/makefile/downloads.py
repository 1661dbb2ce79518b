"""A dropped connection to a package registry fails neither the formatters, nor the linters, nor a suite."""

import base64
import hashlib
import http.server
import io
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tarfile
import tempfile
import threading
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
RETRY = ROOT / "tools/retry"
MANIFEST = {"name": "sample", "version": "1.0.0"}


def tarball() -> bytes:
    packed, text = io.BytesIO(), json.dumps(MANIFEST).encode()
    with tarfile.open(fileobj=packed, mode="w:gz") as archive:
        member = tarfile.TarInfo("package/package.json")
        member.size = len(text)
        archive.addfile(member, io.BytesIO(text))
    return packed.getvalue()


class Registry(http.server.HTTPServer):
    """It has one package, and drops the first connection in the middle of it."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Request)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.package = tarball()
        self.downloads = 0


class Request(http.server.BaseHTTPRequestHandler):
    server: Registry

    def do_GET(self) -> None:
        if self.path != "/sample.tgz":
            self.send_error(404)
            return
        package = self.server.package
        self.server.downloads += 1
        self.send_response(200)
        self.send_header("Content-Length", str(len(package)))
        self.end_headers()
        self.wfile.write(package[: len(package) // 2] if self.server.downloads == 1 else package)

    def log_message(self, *_: object) -> None:
        pass


class Downloads(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="yoke downloads ")))
        self.env = {"PATH": f"{self.folder}/bin:{os.environ['PATH']}", "HOME": str(self.folder)}
        self.program("bin/sleep", 'echo "$1" >>"$HOME/pauses"')

    def program(self, name: str, script: str) -> None:
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(f"#!/bin/sh\n{script}\n")
        path.chmod(0o755)

    def flaky(self, name: str, failures: int, then: str = "") -> None:
        """npm exits with 152 after a reset, although no signal has ended it."""
        (self.folder / "calls").write_text("")
        self.program(
            f"bin/{name}",
            f"""echo "$*" >>"$HOME/calls"
            number=$(wc -l <"$HOME/calls")
            [ "$number" -gt {failures} ] || {{ mkdir -p node_modules; echo "reset $number" >&2; exit 152; }}
            {then}""",
        )

    def lines(self, name: str) -> list[str]:
        return (self.folder / name).read_text().splitlines() if (self.folder / name).exists() else []

    def call(self, *argv: str | pathlib.Path) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            argv, cwd=self.folder, env=self.env, text=True, capture_output=True, timeout=300, check=False
        )

    def copy_tools(self) -> None:
        """They install below the tree that they are in."""
        shutil.copytree(ROOT / "tools", self.folder / "tools")

    def test_a_command_is_repeated_until_it_succeeds(self) -> None:
        for failures in range(3):
            self.flaky("fetch", failures, 'printf "%s|" "$@"')
            done = self.call(RETRY, "fetch", "two words", "*")
            self.assertEqual((done.returncode, done.stdout), (0, "two words|*|"), done.stderr)
            self.assertEqual(len(self.lines("calls")), failures + 1)

    def test_the_third_failure_is_final_and_shown(self) -> None:
        self.flaky("fetch", 3)
        done = self.call(RETRY, "fetch")
        self.assertEqual((done.returncode, done.stderr.splitlines()[-1]), (152, "reset 3"))
        self.assertEqual(self.lines("pauses"), ["1", "4"])

    def test_a_lasting_error_is_not_repeated(self) -> None:
        for line in ("npm ERR! code EUSAGE", "npm error code ENOSPC"):  # npm 9, and later ones
            done = self.call(RETRY, "sh", "-c", f"echo '{line}' >&2; exit 1")
            self.assertEqual((done.returncode, done.stderr), (1, f"{line}\n"))
        done = self.call(RETRY, "no-such-program")
        self.assertEqual((done.returncode, self.lines("pauses")), (127, []))
        self.assertIn("no-such-program", done.stderr)

    def npm_ci(self, file: str) -> tuple[subprocess.CompletedProcess[str], int]:
        if not shutil.which("npm"):
            self.skipTest("npm is not installed; install Node.js 26")
        registry = self.enterContext(Registry())
        threading.Thread(target=registry.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(registry.shutdown)
        project, digest = {"dependencies": {"sample": "1.0.0"}}, hashlib.sha512(registry.package).digest()
        locked = {"resolved": f"{registry.url}/{file}", "integrity": f"sha512-{base64.b64encode(digest).decode()}"}
        lock = {"lockfileVersion": 3, "packages": {"": project, "node_modules/sample": MANIFEST | locked}}
        (self.folder / "package.json").write_text(json.dumps(project))
        (self.folder / "package-lock.json").write_text(json.dumps(lock))
        options = f"--registry={registry.url}", "--noproxy=127.0.0.1", "--no-audit", "--no-update-notifier"
        return self.call(RETRY, "npm", "ci", *options), registry.downloads

    def test_the_real_npm_gets_a_package_after_a_dropped_connection(self) -> None:
        done, downloads = self.npm_ci("sample.tgz")
        self.assertEqual((done.returncode, downloads), (0, 2), done.stderr)
        self.assertEqual(json.loads((self.folder / "node_modules/sample/package.json").read_text()), MANIFEST)

    def test_the_real_npm_reports_a_missing_package_at_once(self) -> None:
        done, _ = self.npm_ci("missing.tgz")
        self.assertEqual((done.returncode, self.lines("pauses")), (1, []), done.stderr)
        self.assertIn("missing.tgz", done.stderr)

    def test_the_formatter_retries(self) -> None:
        self.copy_tools()
        self.program("tools/format/python", "")
        self.program("src/page/sample.js", "")
        self.flaky("npm", 1, "mkdir node_modules/.bin; ln -s /bin/echo node_modules/.bin/prettier")
        done = self.call("tools/format/run", "--check", "src/page/sample.js")
        self.assertEqual((done.returncode, len(self.lines("calls"))), (0, 2), done.stderr)
        self.assertIn("--check src/page/sample.js", done.stdout)

    def test_the_linters_retry_and_show_the_last_error(self) -> None:
        self.copy_tools()
        self.program("bin/node", "")
        for name in ("grep", "mkdir", "wc"):
            (self.folder / "bin" / name).symlink_to(shutil.which(name))
        self.env |= {"PATH": f"{self.folder}/bin", "PYTHONPATH": "tools/lint"}  # without this host's ruff
        for installer, call in (("npm", "npm('eslint')"), ("micromamba", "ruff()")):
            for failures, status in ((3, 1), (2, 0)):
                self.flaky(installer, failures)
                done = self.call(sys.executable, "-Bc", f"import toolchain; toolchain.{call}")
                self.assertEqual((done.returncode, len(self.lines("calls"))), (status, 3), done.stderr)
                self.assertEqual("reset 3" in done.stderr, status != 0, done.stderr)

    def test_a_suite_retries_and_keeps_no_half_of_its_packages(self) -> None:
        build = self.enterContext(tempfile.TemporaryDirectory())  # make takes no spaces
        for failures, status in ((3, 2), (2, 0)):
            self.flaky("npm", failures)
            done = self.call("make", "-C", ROOT, f"BUILD={build}", f"{build}/browser/node_modules")
            self.assertEqual((done.returncode, len(self.lines("calls"))), (status, 3), done.stderr)
