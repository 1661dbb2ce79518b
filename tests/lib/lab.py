"""A laboratory of network hosts on one Linux machine, made of private namespaces.

The process that calls enter() starts itself again in mount and network namespaces of its own (a user
namespace too when it is not root), so nothing it does is seen outside and nothing is left behind. Its
own network namespace is the switch: a bridge. A host is a pair of namespaces with one leg on that
bridge and a /run of its own, kept alive by a small process that ends when we end.

    enter()
    with Lab() as lab:
        host = lab.host("dec")
        host.run(["ip", "addr"])
        process = host.spawn("sleeper", ["sleep", "60"])
        host.unplug()

Standard library only. Everything waits for conditions with a deadline; nothing sleeps for luck.
"""

import contextlib
import ctypes
import functools
import itertools
import os
import pathlib
import re
import resource
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILD = (ROOT / os.environ.get("BUILD", "build")).resolve()
SANITIZED = bool(os.environ.get("SAN"))
FAILS_FAST = os.environ.get("FAIL_FAST") == "1"  # a run stops at its first failure
# For the number of tests that run together. They mostly wait, and more would exceed the kernel's default limits.
PROCESSORS = min(len(os.sched_getaffinity(0)), 4)

# A user's PATH, which a plain su keeps, lacks bridge and nft.
os.environ["PATH"] = ":".join(dict.fromkeys([*os.get_exec_path(), "/usr/sbin", "/sbin"]))
# yoke refuses files that others may write, and some of its programs read as another user.
os.umask(0o022)


def _read_margin():
    text = os.environ.get("YOKE_TEST_MARGIN") or ("4" if SANITIZED else "1")
    if not (text.isascii() and text.isdigit() and 1 <= int(text) <= 100):
        sys.exit(f"YOKE_TEST_MARGIN: expected a whole number from 1 to 100, found {text!r}")
    return int(text)


PATIENCE = _read_margin()  # multiplies every time limit of the tests
DEADLINE_S = 60 * PATIENCE  # a wait that long has failed
TOOL_LIMIT_S = 180 * PATIENCE
OUTSIDE = "YOKE_LAB_OUTSIDE"  # network namespace of the process that called enter() first
OUTSIDE_FILE = "YOKE_LAB_OUTSIDE_FILE"  # by which it can be entered again
PAUSES = "YOKE_TEST_PAUSES"  # the seed of tests/pauses/run
PAUSES_LIBRARY = BUILD / "tests/preload/pauses.so"

MEMBERSHIP_S = 260  # how long a bridge believes a report
# IGMPv3, to be answered within 0.1 s; robustness 2, 125 s between queries
GENERAL_QUERY = bytes.fromhex("1101ec8100000000027d0000")
NET_PREFIX = "10.77.0."

_libc = ctypes.CDLL(None, use_errno=True)
_launches = itertools.count()
_CLONE_NEWNS = 0x20000
_CLONE_NEWNET = 0x40000000
_PR_SET_PDEATHSIG = 1
_PR_SET_CHILD_SUBREAPER = 36


class Skip(Exception):
    """The test cannot be done here; says why, and after a semicolon the remedy. Equal texts are summed up."""


class LabError(Exception):
    """A condition was not met, or a command failed."""


def shared_dir():
    """Where the second opinion lies, or None."""
    path = pathlib.Path(os.environ.get("YOKE_SHARED", ROOT.parent / "shared"))
    return path.resolve() if path.is_dir() else None


def _network_namespace():
    return os.readlink("/proc/self/ns/net")


def unshare_command():
    """The command that gives what follows it private namespaces."""
    command = ["unshare", "--mount", "--net", "--propagation", "private"]
    if os.geteuid() != 0:
        command[1:1] = ["--user", "--map-root-user"]
    return command + ["--"]


def namespace_problem():
    """Why this process cannot create and use namespaces, with the remedy; None if it can."""
    probe = subprocess.run([ROOT / "tests/lib/check-namespaces"], capture_output=True, text=True, check=False)
    return probe.stderr.strip() if probe.returncode != 0 else None


def need_nftables() -> None:
    if not shutil.which("nft") or subprocess.run(["nft", "list tables"], capture_output=True, check=False).returncode:
        raise Skip("cannot filter packets; install nftables, and use a kernel with nf_tables")


def need_raw_sockets() -> None:
    try:
        socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_IGMP).close()
    except PermissionError:
        raise Skip("cannot open raw sockets; give the container CAP_NET_RAW") from None


def enter():
    """Starts this program again in private namespaces, unless it is there already."""
    outside = os.environ.get(OUTSIDE)
    if not outside or outside == _network_namespace():
        os.environ[OUTSIDE] = _network_namespace()
        kept = os.open("/proc/self/ns/net", os.O_RDONLY)
        os.set_inheritable(kept, True)
        os.environ[OUTSIDE_FILE] = f"/proc/{os.getpid()}/fd/{kept}"
        command = unshare_command()
        if problem := namespace_problem():
            sys.exit(problem)
        os.execvp(command[0], command + [sys.executable, *sys.argv])
    _furnish()


def enter_forked():
    """After enter() and a fork: gives this process namespaces of its own, and ends it with its parent."""
    _libc.prctl(_PR_SET_PDEATHSIG, signal.SIGKILL, 0, 0, 0)
    if _libc.unshare(_CLONE_NEWNS | _CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "unshare")
    _furnish()


def _furnish():
    subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/run"], check=True)
    if pathlib.Path("/etc/yoke").is_dir():  # this machine's own site is not ours
        subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/etc/yoke"], check=True)
    # Orphans of killed agents come to us, so that none is overlooked.
    _libc.prctl(_PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)


def outside(argv):
    """The command line that runs argv in the machine's own network, to fetch something. Needs root."""
    return ["nsenter", f"--net={os.environ[OUTSIDE_FILE]}", "--", *map(str, argv)]


def wait_for(what, check, timeout=DEADLINE_S, explain=None):
    """Gives the first true value of check(), or raises saying what did not happen."""
    deadline = time.monotonic() + timeout
    pause = 0.005
    while True:
        value = check()
        if value:
            return value
        if time.monotonic() > deadline:
            more = f"; {explain()}" if explain else ""
            raise LabError(f"not within {timeout:.0f} s: {what}{more}")
        time.sleep(pause)
        pause = min(pause * 1.5, 0.05)


def wait_ended(thread):
    """Joins it with a deadline. Only then may the descriptors that it uses be closed."""
    thread.join(TOOL_LIMIT_S)
    if thread.is_alive():
        raise LabError(f"{thread.name}: still running after {TOOL_LIMIT_S} s")


def abort(pid):
    """Ends a late child, also a stopped one. Python's faulthandler first prints the stack of each thread."""
    resource.prlimit(pid, resource.RLIMIT_CORE, (0, 0))
    _libc.tgkill(pid, pid, signal.SIGABRT)  # in another thread, the handler would let the main one run on
    os.kill(pid, signal.SIGCONT)
    with contextlib.suppress(LabError):
        wait_for("the stacks", lambda: os.waitid(os.P_PID, pid, os.WEXITED | os.WNOHANG | os.WNOWAIT), 10 * PATIENCE)
    os.kill(pid, signal.SIGKILL)


def wait_for_count(what, count, target):
    """Waits until count() reaches the target. Only a count that stops growing fails, however slow the machine is."""
    reached = count()
    while reached < target:
        wait_for(f"{what}: more than {reached} of {target}", lambda before=reached: count() > before)
        time.sleep(0.05)
        reached = count()


@functools.cache
def _preload_links():
    """A temporary folder that all users can enter, and whose path needs no quoting."""
    parent = tempfile.gettempdir()
    folder = tempfile.TemporaryDirectory(prefix="yoke-preload-", dir=parent if re.fullmatch(r"[\w./-]+", parent) else "/tmp")
    os.chmod(folder.name, 0o755)
    os.symlink(BUILD / "tests/preload", f"{folder.name}/built")
    return folder


def preload(name):
    """The value of LD_PRELOAD for a library of tests/preload. The loader would split the checkout's path at a space."""
    return f"{_preload_links().name}/built/{name}.so"


def environment(additions):
    """The environment for a program under test. With a seed for pauses, each program gets its own sequence."""
    env = {**os.environ, **(additions or {})}
    if PAUSES in os.environ:
        env[PAUSES] = str(int(os.environ[PAUSES]) * 10**6 + next(_launches))
        env["LD_PRELOAD"] = f"{preload('pauses')} {env.get('LD_PRELOAD', '')}".strip()
    return env


def command(argv, **options):
    """Runs a command that has to work."""
    done = subprocess.run(argv, capture_output=True, text=True, check=False,
                          timeout=TOOL_LIMIT_S, **options)
    if done.returncode != 0:
        raise LabError(f"{' '.join(map(str, argv))}: exit {done.returncode}: {done.stderr.strip()}")
    return done.stdout


class Process:
    """A running program of the lab; its output goes to a file."""

    def __init__(self, name, argv, log, env=None, stdin=None):
        self.name = name
        self.log_path = log
        with open(log, "ab") as out:
            self.popen = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *map(str, argv)],
                                          stdin=stdin or subprocess.DEVNULL, stdout=out, stderr=out,
                                          env=environment(env))
        self.pid = self.popen.pid

    def log(self):
        return self.log_path.read_text(errors="replace")

    def running(self):
        return self.popen.poll() is None

    def is_stopped(self):
        return self.running() and "State:\tT" in pathlib.Path(f"/proc/{self.pid}/status").read_text()

    def signal(self, number):
        if self.running():
            self.popen.send_signal(number)

    def wait(self, timeout=DEADLINE_S):
        """The exit status; negative when a signal ended it."""
        try:
            return self.popen.wait(timeout)
        except subprocess.TimeoutExpired:
            raise LabError(f"{self.name}: still running after {timeout:.0f} s") from None

    def kill(self):
        """Power cut: no chance to do anything."""
        self.signal(signal.SIGKILL)
        return self.wait()

    def end(self):
        self.signal(signal.SIGTERM)
        return self.wait()

    def wait_until(self, what, check, timeout=DEADLINE_S, explain=None):
        """Like wait_for, but fails at once if the program exits first."""
        def check_while_running():
            status = self.popen.poll()  # before the check, which then sees all that the program did
            value = check()
            if not value and status is not None:
                raise LabError(f"{self.name} exited with status {status} while waiting for: {what}\n{self.log()[-2000:]}")
            return value
        return wait_for(what, check_while_running, timeout, explain)

    def wait_log(self, text, timeout=DEADLINE_S):
        return self.wait_until(f'"{text}" in the log of {self.name}', lambda: text in self.log(), timeout)


def waiter(process):
    """Returns process.wait_until, or wait_for if there is no process or the test has already seen it exit. Something
    else, such as a service manager, may then run the program."""
    return process.wait_until if process and process.popen.returncode is None else wait_for


class Host:
    """One computer: its own interfaces, its own /run, one leg on the switch."""

    def __init__(self, lab, name, number, plugged=True):
        self.lab = lab
        self.name = name
        self.address = f"{NET_PREFIX}{number}"
        self.leg = f"leg{number}"  # our end of the cable, on the switch
        self.keeper = subprocess.Popen(
            [*unshare_command(), "sh", "-c",
             "mount -t tmpfs tmpfs /run && echo ready && exec cat >/dev/null"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, env={**os.environ},
            start_new_session=True)  # a terminal's interrupt is for us: the host ends when we close
        if self.keeper.stdout.readline() != b"ready\n":
            raise LabError(f"{name}: no namespaces for the host")
        self.root = pathlib.Path(f"/proc/{self.keeper.pid}/root")
        # Duplicate address detection would add an IPv6 address 1 to 2 s late, and Chromium then aborts its requests.
        with self.entered(), contextlib.suppress(OSError):  # no IPv6, or a read-only /proc/sys
            pathlib.Path("/proc/sys/net/ipv6/conf/default/accept_dad").write_text("0", encoding="ascii")
        self.run(["ip", "link", "set", "lo", "up"])
        if plugged:
            self.add_interface()

    def inside(self, argv):
        """The command line that runs argv on this host, in place (the process id stays)."""
        return ["nsenter", "-t", str(self.keeper.pid), "-m", "-n", "-r", "--", *map(str, argv)]

    def run(self, argv):
        """Runs a command there that has to work; gives its output."""
        return command(self.inside(argv))

    def call(self, argv, env=None, timeout=TOOL_LIMIT_S, stdin=None):
        """Runs a command there whatever its end; gives subprocess.CompletedProcess."""
        return subprocess.run(self.inside(argv), capture_output=True, text=True, check=False,
                              timeout=timeout, env=environment(env), stdin=stdin)

    def spawn(self, name, argv, env=None, stdin=None):
        """Starts a command there that goes on; it ends with the lab at the latest."""
        return self.lab.adopt(Process(name, self.inside(argv), self.lab.dir / f"{name}.log", env, stdin))

    @contextlib.contextmanager
    def entered(self):
        """Sockets made by this thread inside the block belong to the host."""
        with open("/proc/self/ns/net", "rb") as home, \
                open(f"/proc/{self.keeper.pid}/ns/net", "rb") as there:
            _setns(there.fileno())
            try:
                yield
            finally:
                _setns(home.fileno())

    # ---- the cable and the interface

    def add_interface(self, name="eth0", up=True):
        """A network card comes, with the host's address, and its cable to the switch."""
        command(["ip", "link", "add", self.leg, "type", "veth", "peer", "name", name,
                 "netns", str(self.keeper.pid)])
        command(["ip", "link", "set", self.leg, "master", "br0", "up"])
        if up:
            self.run(["ip", "addr", "add", f"{self.address}/24", "dev", name])
            self.link_up(name)
            # The kernel lets packets through a moment after it was told to.
            wait_for(f"{self.name}: carrier on {name}", lambda: self.has_carrier(name))

    def has_carrier(self, name="eth0"):
        """The cable is in at both ends, and the switch forwards what comes from there."""
        return " state UP " in self.run(["ip", "-o", "link", "show", "dev", name]) \
            and " state forwarding " in command(["bridge", "link", "show", "dev", self.leg])

    def link_up(self, name="eth0"):
        self.run(["ip", "link", "set", name, "up"])
        self.run(["ip", "route", "replace", "224.0.0.0/4", "dev", name])

    def link_down(self, name="eth0"):
        self.run(["ip", "link", "set", name, "down"])

    def remove_interface(self, name="eth0"):
        self.run(["ip", "link", "del", name])

    def change_address(self, address, name="eth0"):
        self.run(["ip", "addr", "flush", "dev", name])
        self.address = address
        self.run(["ip", "addr", "add", f"{address}/24", "dev", name])
        self.link_up(name)

    def unplug(self):
        """The cable is pulled at the switch: no carrier."""
        command(["ip", "link", "set", self.leg, "down"])

    def plug(self):
        command(["ip", "link", "set", self.leg, "up"])

    def lose(self, percent, port, sender="0.0.0.0/0"):
        """Of the datagrams that come in for `port` from `sender`, this part is lost at random."""
        need_nftables()
        self.run(["nft", "add table ip lab; flush table ip lab; "
                  "add chain ip lab in { type filter hook input priority 0; }; "
                  f"add rule ip lab in ip saddr {sender} udp dport {port} numgen random mod 100 offset 1 <= {percent} drop"])

    def throttle(self, kbits: int, burst: str = "16k") -> None:
        """Limits the rate from the switch to this host."""
        command(["tc", "qdisc", "replace", "dev", self.leg, "root", "tbf", "rate", f"{kbits}kbit", "burst", burst, "latency", "100ms"])

    def ignore(self, address):
        """Datagrams that come in from that address are lost; None: from nobody."""
        need_nftables()
        self.run(["nft", "add table ip ignored; flush table ip ignored; "
                  "add chain ip ignored in { type filter hook input priority 0; }; "
                  + (f"add rule ip ignored in ip saddr {address} drop" if address else "")])

    def query_groups(self, general_query=GENERAL_QUERY):
        """Asks, as a multicast router of the network, once which groups are wanted: a snooping
        switch that is no querier itself knows from then on that there is one."""
        need_raw_sockets()
        with self.entered():
            sock = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_IGMP)
        sock.setsockopt(socket.IPPROTO_IP, socket.IP_OPTIONS, b"\x94\x04\x00\x00")  # router alert
        sock.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, socket.inet_aton(self.address))
        sock.sendto(general_query, ("224.0.0.1", 0))
        sock.close()

    # ---- what the kernel says

    def interface_index(self, name="eth0"):
        for line in self.run(["ip", "-o", "link"]).splitlines():
            number, device = line.split(":")[:2]
            if device.strip().split("@")[0] == name:
                return int(number)
        raise LabError(f"{self.name}: no interface {name}")

    def memberships(self, name="eth0"):
        """The IPv4 groups that the kernel has joined on an interface, and by how many sockets."""
        groups, device = {}, None
        for line in pathlib.Path(f"/proc/{self.keeper.pid}/net/igmp").read_text().splitlines()[1:]:
            words = line.split()
            if not line.startswith("\t"):
                device = words[1]
            elif device == name:
                number = int(words[0], 16).to_bytes(4, sys.byteorder)
                groups[".".join(map(str, number))] = int(words[1])
        return groups

    def spawn_listener(self, name, argv, group):
        """Like spawn, but returns only when the program has joined the multicast group."""
        before = self.memberships().get(group, 0)
        process = self.spawn(name, argv)
        process.wait_until(f"{name} listens", lambda: self.memberships().get(group, 0) > before, explain=process.log)
        return process

    def wait_read(self, port):
        """Until the programs here have read all datagrams that came for a port."""
        table = pathlib.Path(f"/proc/{self.keeper.pid}/net/udp")

        def is_read():
            rows = [row.split() for row in table.read_text().splitlines()[1:]]
            return all(int(row[4].split(":")[1], 16) == 0 for row in rows if row[1].endswith(f":{port:04X}"))
        wait_for(f"{self.name}: all is read", is_read)

    def close(self):
        # The kernel would take the cable away some time after the host, and the next lab needs its name.
        subprocess.run(["ip", "link", "del", self.leg], capture_output=True, check=False, timeout=TOOL_LIMIT_S)
        self.keeper.stdin.close()
        self.keeper.stdout.close()
        self.keeper.wait(DEADLINE_S)


class Workspace:
    """Temporary folders, and the processes that end when it is closed."""

    def __init__(self):
        self.dir = pathlib.Path(tempfile.mkdtemp(prefix="yoke-lab-"))
        # What agents own is beside it: they close the folders of their files to their stream processes.
        self.agent_dir = pathlib.Path(tempfile.mkdtemp(prefix="yoke-agents-"))
        self.agent_dir.chmod(0o755)
        self.processes = []
        self.agents = []
        self._closers = []

    def __enter__(self):
        return self

    def __exit__(self, kind, error, trace):
        self.close()

    def adopt(self, process):
        self.processes.append(process)
        return process

    def on_close(self, close):
        """To be called when the lab ends, before the processes do."""
        self._closers.append(close)

    def logs(self, lines_max):
        """The end of everything that was printed by what ran here, for a person to read."""
        parts = []
        for path in sorted(self.dir.glob("*.log")):
            lines = path.read_text(errors="replace").splitlines()
            parts += [f"---- {path.name}, {len(lines)} lines", *lines[-lines_max:]]
        return "\n".join(parts)

    def end_processes(self):
        for close in reversed(self._closers):
            close()
        for process in self.processes:
            if process.running():
                process.kill()

    def close(self):
        self.end_processes()
        shutil.rmtree(self.dir, ignore_errors=True)
        shutil.rmtree(self.agent_dir, ignore_errors=True)


class Lab(Workspace):
    """A switch and its hosts; closing it ends everything that was started in it."""

    def __init__(self, snooping=False):
        super().__init__()
        self.snooping = snooping
        self.hosts = []
        command(["ip", "link", "set", "lo", "up"])
        flag = "1" if snooping else "0"
        # In its first seconds the bridge floods reports, and under IGMPv2 a host that hears another
        # one's report keeps its own back: the switch would never know of it.
        command(["ip", "link", "add", "br0", "type", "bridge", "mcast_igmp_version", "3",
                 "mcast_snooping", flag, "mcast_querier", flag])
        command(["ip", "link", "set", "br0", "up"])

    def host(self, name, plugged=True):
        host = Host(self, name, len(self.hosts) + 1, plugged)
        self.hosts.append(host)
        return host

    def stop_querying(self):
        """The switch goes on snooping, but asks nobody any more."""
        command(["ip", "link", "set", "br0", "type", "bridge", "mcast_querier", "0"])

    def snoop_without_querier(self, membership_s=MEMBERSHIP_S):
        """The switch sends a group only to who reported it within this time, and asks nobody. (A bridge that
        knows of no querier sends everything to everybody. So it is one, but asks next in many days.)"""
        never = str(10**8)
        command(["ip", "link", "set", "br0", "type", "bridge", "mcast_querier", "0",
                 "mcast_query_interval", never, "mcast_startup_query_interval", never, "mcast_query_response_interval", "100",
                 "mcast_membership_interval", str(100 * membership_s)])
        command(["ip", "link", "set", "br0", "type", "bridge", "mcast_querier", "1"])

    def reported_ago(self, group, host):
        """Seconds since the snooping switch last heard that the host wants the group, or None."""
        for line in command(["bridge", "-s", "mdb", "show", "dev", "br0"]).splitlines():
            if f"port {host.leg} grp {group} " in line:
                return MEMBERSHIP_S - float(line.split()[-1])
        return None

    def forwards(self, group, host):
        """Does the switch send the group to the host? Without snooping it sends everything to all."""
        return not self.snooping or self.reported_ago(group, host) is not None

    def wait_reports_settled(self, host, groups):
        """Until the switch knows them and no report is on its way any more: under IGMPv3 one is
        repeated within a second."""
        wait_for(f"the reports of {host.name} have settled", lambda: all(
            (self.reported_ago(group, host) or 0) > 1.5 for group in groups))

    def strays(self):
        """Live processes in the hosts' namespaces that nobody here knows."""
        spaces = {os.readlink(f"/proc/{host.keeper.pid}/ns/net") for host in self.hosts}
        known = {host.keeper.pid for host in self.hosts}
        known |= {process.pid for process in self.processes if process.running()}
        found = []
        for entry in os.listdir("/proc"):
            if entry.isdigit() and int(entry) not in known:
                with contextlib.suppress(OSError):
                    if os.readlink(f"/proc/{entry}/ns/net") in spaces:
                        found.append(int(entry))
        return found

    def end_processes(self):
        super().end_processes()
        for pid in self.strays():  # in namespaces that we made, so started by us
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        for host in self.hosts:
            host.close()
        with contextlib.suppress(ChildProcessError):
            while os.waitpid(-1, os.WNOHANG)[0]:
                pass
        command(["ip", "link", "del", "br0"])


def _setns(descriptor):
    if _libc.setns(descriptor, _CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "setns")
