"""What a release build and a running agent do against those who look for the key."""

import os
import pathlib
import re
import shutil
import signal

import agent
import case
from lab import BUILD, ROOT, command, wait_for

PROGRAMS = ("yoke", "yoke-add", "yoke-agent", "yoke-change", "yoke-control", "yoke-relay",
            "yoke-replace", "yoke-scan", "yoke-snoop", "yoke-screen")
OTHER_USER = 1234
TAR, TAR_FUNCTIONS = "yoke-tar.so", 2  # it only wraps a library, so it shows fewer signs of hardening


def built():
    """The names of all programs and modules; some of them are not in every build."""
    return [*PROGRAMS, *(path.name for path in BUILD.glob("yoke-*") if path.name in ("yoke-encoder", "yoke-gateway", "yoke-preview") or path.suffix == ".so")]


def everything_writable(pid):
    """The bytes of all memory the process may write."""
    parts = []
    with open(f"/proc/{pid}/maps", encoding="ascii", errors="replace") as maps, \
            open(f"/proc/{pid}/mem", "rb", buffering=0) as memory:
        for line in maps:
            span, mode = line.split()[:2]
            first, last = (int(end, 16) for end in span.split("-"))
            if mode.startswith("rw"):
                memory.seek(first)
                while first < last and (part := memory.read(min(last - first, 1 << 20))):
                    parts.append(part)
                    first += len(part)
    return b"".join(parts)


def unchecked_calls(name):
    """Returns the functions that it imports although the C library has a fortified variant."""
    libc = re.search(r"libc\.so\.6 => (\S+)", command(["ldd", str(BUILD / name)])).group(1)
    fortified = set(re.findall(r" __(\w+)_chk@", command(["readelf", "-W", "--dyn-syms", libc])))
    case.true("memcpy" in fortified, f"the fortified functions of {libc}")
    return fortified & set(re.findall(r"UND (\w+)@", command(["readelf", "-W", "--dyn-syms", str(BUILD / name)])))


def test_programs_are_hardened(lab):
    case.need_plain_build("hardening")
    case.need_program("objdump")
    for name in built():
        facts = command(["readelf", "-hldW", "--dyn-syms", str(BUILD / name)])
        for what, pattern in {"position independence": r"Type: +DYN ",
                              "RELRO": r"GNU_RELRO",
                              "bound at start": r"BIND_NOW",
                              "stack protector": r"__stack_chk_fail",
                              "no executable stack": r"GNU_STACK .* RW +0x"}.items():
            case.true(re.search(pattern, facts), f"{name}: {what} is missing")
        case.true(re.search(r"__\w+_chk@GLIBC", facts) or (name == TAR and not unchecked_calls(name)),
                  f"{name}: fortify is missing")
        if os.uname().machine == "x86_64":
            code = command(["objdump", "-d", "--no-show-raw-insn", "-j", ".text", str(BUILD / name)])
            own = TAR_FUNCTIONS if name == TAR else 9
            case.true(code.count("endbr64") >= 2 + own,  # what every program begins with has two
                      f"{name}: its functions are no marked targets of branches (CET)")


def test_every_library_that_is_linked_is_in_the_list_of_third_parties(lab):
    case.need_plain_build("a list of libraries")
    known = (ROOT / "docs/reference/third-party.md").read_text(encoding="utf-8")
    names = {"libc": "GNU C library", "libm": "GNU C library", "libncursesw": "ncurses", "libtinfo": "ncurses",
             "libjansson": "jansson", "libsqlite3": "SQLite", "libcrypt": "libxcrypt", "libavahi-client": "Avahi", "libavahi-common": "Avahi",
             "ld-linux-x86-64": "GNU C library", "libdl": "GNU C library", "libxcb": "XCB", "libxcb-dpms": "XCB",
             "libxcb-damage": "XCB", "libxcb-xfixes": "XCB", "libxcb-shm": "XCB", "libz": "zlib", "libturbojpeg": "libjpeg-turbo", "libasound": "ALSA", "liblcms2": "Little CMS",
             "libgnutls": "GnuTLS", "libxcb-randr": "XCB", "libcurl-gnutls": "libcurl", "libcurl-nss": "libcurl",
             **dict.fromkeys(("librsvg-2", "libcairo", "libgio-2.0", "libglib-2.0"), "librsvg, Cairo, GLib"),
             **dict.fromkeys(("libavcodec", "libavdevice", "libavfilter", "libavformat", "libavutil", "libswresample"), "FFmpeg")}
    for name in built():
        for needed in re.findall(r"NEEDED.*\[([^]]+)\]", command(["readelf", "-d", str(BUILD / name)])):
            library = needed.split(".so")[0]
            case.true(f"| {names.get(library, library)} " in known or f" {library} " in known,
                      f"{name} needs {needed}, which docs/reference/third-party.md does not have")


def test_the_key_is_locked_into_memory(lab):
    case.need_plain_build("locking memory")
    made = case.decoder(lab)
    status = (f"/proc/{made.process.pid}/status")
    locked = re.search(r"VmLck:\s+(\d+) kB", open(status, encoding="ascii").read())
    case.true(int(locked.group(1)) > 0, "no memory of the agent is locked")


def test_the_key_file_is_nowhere_in_memory_once_read(lab):
    case.need_plain_build("looking for bytes in memory")
    case.need_tracing()
    made = case.decoder(lab)
    made.process.signal(signal.SIGSTOP)  # so that no memory is given back while it is read
    tasks = pathlib.Path(f"/proc/{made.process.pid}/task")
    wait_for("all of it stands still", lambda: all(
        (task / "stat").read_text().rsplit(")", 1)[1].split()[0] == "T" for task in tasks.iterdir()))
    memory = everything_writable(made.process.pid)
    made.process.signal(signal.SIGCONT)
    case.true(made.id.encode() in memory, "the search finds not even the id")
    case.true(agent.KEY not in memory, "the key's bytes are still in memory")


def test_an_agent_without_privilege_is_closed_to_its_own_user(lab):
    """The kernel gives what belongs to such a process to root, and dumps no core of it."""
    case.need_plain_build("an undumpable process")
    case.need_root()
    made = case.decoder(lab, start=False)
    socket = made.dir / "s"
    socket.mkdir()
    made.config["status_socket"] = made.status_socket = str(socket / "status.sock")
    made.write_config()
    made.commission()
    for path in [lab.agent_dir, *lab.agent_dir.rglob("*")]:
        os.chown(path, OTHER_USER, OTHER_USER)
    above = lab.agent_dir.parent
    if above.stat().st_mode & 0o001 == 0:
        above.chmod(above.stat().st_mode | 0o011)
    made.start(through=("setpriv", "--reuid", str(OTHER_USER), "--clear-groups"), program=agent.public_yoke(made.host))
    owner = os.stat(f"/proc/{made.process.pid}/environ").st_uid
    case.equal(owner, 0, "owner of what belongs to the process")
    sleeper = made.host.spawn("other", ["setpriv", "--reuid", str(OTHER_USER), "--clear-groups",
                                        shutil.which("sleep"), "60"])
    wait_for("an ordinary process belongs to its user",
             lambda: os.stat(f"/proc/{sleeper.pid}/environ").st_uid == OTHER_USER)
    sleeper.kill()
