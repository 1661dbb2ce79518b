"""What `make install` puts where, and that it works from there."""

import os

import case
from lab import ROOT, command


def test_what_make_install_writes_works_and_is_written_by_root_alone(lab):
    made = lab.dir / "root"
    # The programs as they are: to link them again would take them away from the other tests.
    command(["make", "-C", str(ROOT), "-o", "programs", "-o", "agent-programs", "install", f"DESTDIR={made}",
             f"SAN={os.environ.get('SAN', '')}"])
    modes_are_right(made)
    strays = [str(p.relative_to(made)) for p in made.rglob("*")
              if p.is_file() and p.relative_to(made).parts[:2] != ("usr", "local")]
    case.equal(strays, [], "outside of the prefix")
    host = lab.host("box")
    host.run(["mount", "--bind", str(made / "usr/local"), "/usr/local"])
    for verb in ("agent", "snoop", "list"):
        done = host.call(["/usr/local/bin/yoke", verb, "--help"])
        case.equal(done.returncode, 0, f"yoke {verb} --help: {done.stderr}")
        case.true(f"usage: yoke {verb}" in done.stdout, done.stdout)
    module_is_found(host)


def modes_are_right(made):
    for path in made.rglob("*"):
        mode = path.stat().st_mode & 0o7777
        program = path.parent.name in ("bin", "yoke") and path.name.startswith("yoke") and not path.suffix
        wanted = 0o755 if path.is_dir() or program or path.parent.name in ("switchers", "recipes") else 0o644
        case.equal(oct(mode), oct(wanted), str(path))


def module_is_found(host):
    done = host.call(["/usr/local/bin/yoke", "snoop", "--interface", "eth0", "--http", "0", "--for", "0.1"])
    case.equal(done.returncode, 0, done.stderr)
    case.true("/ shows this" in done.stderr, done.stderr)
