"""Hosts of the lab that are a bare Debian, each with a systemd of its own. Needs root."""

import os
import pathlib
import re
import shutil
import subprocess
import time

import agent
import case
from debian import HOST_RELEASE, mmdebstrap
from lab import TOOL_LIMIT_S, command, outside, wait_for

ENV = ["env", "-i", "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"]
INSTALL_LIMIT_S = 3600  # hundreds of packages, on a busy machine
PACKAGES = "srv/packages"  # where the person has put them, and types

# Process 1 of the machine. All machines are the Debian $1, and what each writes is its own. $2: it sees our X servers.
BOOT = """set -e
mkdir /run/written /run/work /run/debian
mount -t overlay overlay -o "lowerdir=$1,upperdir=/run/written,workdir=/run/work" /run/debian
cd /run/debian
mount -t proc proc proc && mount --bind -o ro proc/sys proc/sys
mount -t sysfs -o ro sysfs sys && mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs dev
for name in null zero full random urandom tty; do cp -a "$1/dev/$name" dev; done
mkdir dev/pts && mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts && ln -s pts/ptmx dev/ptmx
mount -t tmpfs tmpfs tmp # otherwise Debian 13 mounts its own over the X sockets
[ -z "$2" ] || { mkdir -p tmp/.X11-unix && mount --bind -o ro /tmp/.X11-unix tmp/.X11-unix; }
pivot_root . mnt && umount -l /mnt && mount --make-rshared /
exec env -i container=yoke-test /lib/systemd/systemd --unit=multi-user.target"""


def run(argv, what):
    """Runs something that has to work, however long it takes. It ends with the test."""
    done = subprocess.run(["setpriv", "--pdeathsig", "KILL", *argv], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, errors="replace", timeout=INSTALL_LIMIT_S, check=False)
    case.true(done.returncode == 0, f"{what}: exit {done.returncode}\n{done.stdout}")


def make_debian(root, *options, release=HOST_RELEASE):
    case.need_program("mmdebstrap")
    run(outside(mmdebstrap(root, "apt", *options, release=release)), "mmdebstrap (YOKE_MIRROR names another mirror)")


def related(package, field):
    """The package names in a field like Depends; of alternatives, the first that both Debian 12 and 13 have."""
    entries = re.sub(r"(\S+t64|libheif-plugin-\S+) \|", "", command(["dpkg-deb", "-f", package, field])).split(",")
    names = {re.split(r"[ :(]", entry.strip())[0] for entry in entries}
    return {name for name in names if name and not name.startswith("yoke")}


def prepare(root, folder, *more, release=HOST_RELEASE, recommends=False, pattern="*.deb", has_web=False, offers=()):
    """A Debian with what the packages in `folder` depend on, and with their files; they are not installed.
    `recommends`: also install recommended packages, as apt does by default. `has_web`: include yoke-web, which needs Chromium.
    `offers`: Debian packages that are only downloaded, so that "apt install" works without a network."""
    packages = sorted(package for package in folder.glob(pattern) if has_web or "yoke-web" not in package.name)
    if not packages:
        raise case.Skip(f"no packages are in {folder}; run make deb")
    fields = ("Depends", "Recommends") if recommends else ("Depends",)
    needs = {name for package in packages for field in fields for name in related(package, field)}
    options = ['--aptopt=APT::Install-Recommends "true"'] if recommends else []
    if offers:
        options += ["--skip=cleanup/apt", f'--aptopt=APT::Install-Recommends "{int(recommends)}"',
                    f"--customize-hook=APT_CONFIG=$MMDEBSTRAP_APT_CONFIG apt-get install -dy {' '.join(offers)}"]
    make_debian(root, f"--include={','.join(sorted({*needs, 'systemd', *more}))}", *options, release=release)
    (root / PACKAGES).mkdir()
    for package in packages:
        shutil.copy(package, root / PACKAGES)
    return root


def _make_group(name):
    """A control group below ours, so that the machine's systemd manages nothing else."""
    mounts = [line.split() for line in pathlib.Path("/proc/self/mounts").read_text().splitlines()]
    top = next((mount[1] for mount in mounts if mount[2] == "cgroup2"), None)
    if top is None or not os.access(top, os.W_OK):
        raise case.Skip("a systemd needs control groups of version 2 that root may change")
    ours = re.search(r"^0::(.*)", pathlib.Path("/proc/self/cgroup").read_text(), re.MULTILINE)[1]
    group = pathlib.Path(top + ours) / f"yoke-test-{os.getpid()}-{name}"
    group.mkdir()
    return group


class Machine:
    """Boots on a host, and runs until its power is cut or the lab closes."""

    def __init__(self, host, debian, has_display=False):
        self.host = host
        self.group = _make_group(host.name)
        self.process = host.spawn(f"{host.name}-console", [
            "sh", "-c", 'echo $$ >"$0/cgroup.procs" && exec "$@"', self.group,
            "setpriv", "--bounding-set=-sys_time",  # its clock is this machine's
            "unshare", "--cgroup", "--mount", "--pid", "--ipc", "--uts", "--fork", "--kill-child",
            "sh", "-c", BOOT, "-", debian, "yes" if has_display else ""])
        self.init = None
        host.lab.on_close(self.cut_power)
        children = pathlib.Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children")
        self.init = self.process.wait_until("process 1", lambda: children.read_text().strip())
        self.root = pathlib.Path(f"/proc/{self.init}/root")
        self.process.wait_until("systemd", (self.root / "run/systemd/private").exists)
        self.process.wait_until("the boot", lambda: self.type("systemctl is-active multi-user.target").exit == 0)

    def inside(self, line, user=0):
        return ["nsenter", "--all", "-t", self.init, "-S", str(user), "-G", str(user), *ENV,
                "sh", "-c", f"cd /{PACKAGES} && {line}"]

    def type(self, line, user=0, pasted=""):
        """A line for its shell."""
        start = time.monotonic()
        done = subprocess.run(self.inside(line, user), input=pasted, capture_output=True, text=True, timeout=TOOL_LIMIT_S, check=False)
        return agent.Result(done, time.monotonic() - start)

    def run(self, line, **options):
        """One that has to work; gives its output."""
        done = self.type(line, **options)
        case.true(done.exit == 0, f"{line}: {done!r}\n{done.exit and self.type('journalctl -n 40').out}")
        return done.out

    def discard(self):
        """Erases its disk, so that a new machine can boot on its host."""
        self.cut_power()
        self.host.run(["rm", "-r", "/run/written", "/run/work", "/run/debian"])

    def cut_power(self):
        self.process.kill()
        if not self.group.exists():
            return
        wait_for("all its processes have ended", lambda: "populated 0" in (self.group / "cgroup.events").read_text())
        for folder, _, _ in os.walk(self.group, topdown=False):
            os.rmdir(folder)
