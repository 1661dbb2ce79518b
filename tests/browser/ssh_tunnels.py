"""An SSH server on a host of the lab, with its own keys and configuration, and `ssh -L` through it."""

import contextlib
import pathlib
import shutil
from collections.abc import Iterator

import case
from lab import ROOT, Host, command

TOOLS = ROOT / "build/tools"
# sshd runs as the user who logs in. As root it would switch users, which a user namespace does not allow.
AS_INSTALLER = ["unshare", "--user", "--map-user=64999", "--map-group=64999"]
USERS = "root:x:0:0::/:/bin/sh\ninstaller:x:64999:64999::/:/bin/sh\n"
PORT = 2222


def make_key(path: pathlib.Path) -> str:
    """Returns the public key."""
    command(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", path])
    return path.with_suffix(".pub").read_text()


def need_sshd() -> str:
    """Returns its path. tools/deps unpacks it, because installing its package would start it."""
    case.need_program("ssh")
    sshd = shutil.which("sshd", path=f"{TOOLS}:/usr/sbin")
    if sshd is None:
        raise case.Skip("sshd is missing; run tools/deps browser")
    programs = [sshd, *TOOLS.glob("openssh/sshd-*")]
    if missing := [line.split()[0] for line in command(["ldd", *programs]).splitlines() if "not found" in line]:
        raise case.Skip(f"sshd needs {missing[0]}; install its package")
    return sshd


@contextlib.contextmanager
def tunnel(client: Host, server: Host, *forwards: str) -> Iterator[None]:
    """Each of `forwards` is an argument of -L."""
    sshd, folder = need_sshd(), server.lab.dir / f"ssh-{server.name}"
    folder.mkdir()
    (folder / "known_hosts").write_text(f"[{server.address}]:{PORT} {make_key(folder / 'host')}")
    make_key(folder / "user")
    (folder / "passwd").write_text(USERS)
    server.run(["mount", "--bind", folder / "passwd", "/etc/passwd"])
    # Since OpenSSH 9.8, sshd is several programs.
    parts = "".join(f'{path.name.replace("-", "")}Path "{path}"\n' for path in TOOLS.glob("openssh/sshd-*"))
    (folder / "sshd_config").write_text(f"""ListenAddress {server.address}:{PORT}
        HostKey "{folder}/host"
        AuthorizedKeysFile "{folder}/user.pub"
        AuthenticationMethods publickey
        StrictModes no
        PidFile none
        {parts}""")
    daemon = server.spawn(f"sshd-{server.name}", [*AS_INSTALLER, sshd, "-De", "-f", folder / "sshd_config"])
    daemon.wait_log("Server listening")
    (folder / "ssh_config").write_text(f"""User installer
        Port {PORT}
        IdentityFile "{folder}/user"
        IdentityAgent none
        UserKnownHostsFile "{folder}/known_hosts"
        BatchMode yes
        ExitOnForwardFailure yes""")
    options = [f"-L{forward}" for forward in forwards]
    ssh = client.spawn(f"ssh-{server.name}", ["ssh", "-vN", "-F", folder / "ssh_config", *options, server.address])
    ssh.wait_log("Entering interactive session")
    yield
    ssh.end()
