"""Whose configuration it is: what others may write is refused, and root does for its owner what he may himself."""

import grp
import os
import pwd
import subprocess

import agent
import case
import reload
from case import equal, exits, refused, true
from lab import wait_for

# Writes who it is, and stays.
TELL = "{{ id -u; id -g; id -G; echo $HOME; }} >{0}.new; mv {0}.new {0}; exec sleep {1}"


def somebody():
    """An account that is not root's, in more groups than its own if there is one."""
    names = [name for group in grp.getgrall() for name in group.gr_mem if name != "root"]
    return pwd.getpwnam((names or ["nobody"])[0])


def owned(lab, make=case.decoder, **options):
    """An agent, not started, all of whose files belong to somebody; and whom."""
    case.need_root()
    user, made = somebody(), make(lab, start=False, **options)
    lab.dir.chmod(0o777)
    give(lab.agent_dir, user)
    return made, user


def give(top, user):
    for path in [top, *top.rglob("*")]:
        os.chown(path, user.pw_uid, user.pw_gid)


def identity(path):
    wait_for(f"{path.name} has told who it is", path.exists)
    uid, gid, groups, home = path.read_text().splitlines()
    return int(uid), int(gid), sorted(groups.split()), home


def test_a_configuration_that_others_may_write_is_refused_by_all(lab):
    dec = case.decoder(lab)
    dec.config_file.chmod(0o664)
    text = reload.reload(dec, "nothing was changed")
    true("0664 is unsafe" in text, text)
    for result in (case.run_agent(dec), case.run_agent(dec, "--check"), case.run_agent(dec, "--commission", "--blind"),
                   dec.yoke("list"), dec.yoke("pair", "dec", "enc"), dec.yoke("why", "dec"),
                   dec.yoke("snoop", "--for", "0.1")):
        refused(result, 77, dec.config_file, "0664", "chmod go-w")
    dec.config_file.chmod(0o644)
    reload.reload(dec)


def test_what_a_configuration_starts_runs_as_its_owner(lab):
    hook, player = lab.dir / "hook", lab.dir / "player"
    enc, user = owned(lab, case.encoder, more={"on_change": ["sh", "-c", TELL.format(hook, 0)]}, driver={
        "type": "igmp", "interface": "eth0", "command": ["sh", "-c", TELL.format(player, 600)]})
    enc.start()
    groups = subprocess.run(["id", "-G", user.pw_name], capture_output=True, text=True, check=True).stdout.split()
    for path in (hook, player):
        equal(identity(path), (user.pw_uid, user.pw_gid, sorted(groups), user.pw_dir), f"who ran {path.name}")


def test_what_root_writes_for_the_owner_is_his(lab):
    dec, user = owned(lab)
    enc = case.encoder(lab, start=False)
    give(lab.agent_dir, user)
    enc.start()
    dec.start()
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    equal(dec.saved()["pairing"]["producer"], "enc", "saved pairing")
    for path in (*dec.state_dir.iterdir(), dec.host.root / dec.status_socket.lstrip("/")):
        equal(path.lstat().st_uid, user.pw_uid, f"owner of {path.name}")
    equal(dec.stop(), 0, "exit status")
    true(not (dec.host.root / dec.status_socket.lstrip("/")).exists(), "the socket's file is left")


def test_root_opens_for_the_owner_only_what_he_may_open(lab):
    dec, _ = owned(lab)
    dec.commission()
    os.chown(dec.key_file, 0, 0)
    for result in (case.run_agent(dec), case.run_agent(dec, "--check"), dec.yoke("list")):
        refused(result, 78, dec.key_file, "Permission denied", "chown -h")  # it may be his link to any file
    dec.config["psk_file"] = None
    dec.write_config()
    os.chown(dec.state_file, 0, 0)
    refused(case.run_agent(dec), 78, dec.state_file, "Permission denied", "chown")
    closed = lab.dir / "closed"
    closed.mkdir(mode=0o700)
    dec.config["state_file"] = str(closed / "state")
    dec.write_config()
    refused(case.run_agent(dec, "--commission", "--blind"), 73, closed, "Permission denied")
    equal(list(closed.iterdir()), [], "files that root made for him")


def test_a_credential_is_read_whoever_owns_the_configuration(lab):
    dec, _ = owned(lab)
    credentials = lab.dir / "credentials"
    credentials.mkdir(mode=0o700)
    dec.config["psk_file"] = str(agent.key_file(credentials))
    dec.write_config()
    dec.commission().start(env={"CREDENTIALS_DIRECTORY": str(credentials)})


def test_an_agent_does_not_change_for_whom_it_acts(lab):
    dec, _ = owned(lab)
    dec.start()
    for path in (lab.agent_dir, dec.dir, dec.config_file):
        os.chown(path, 0, 0)
    true("restart the agent" in reload.reload(dec, "nothing was changed"), "no next step")


def test_root_without_the_right_to_act_for_others_says_what_it_lacks(lab):
    dec, _ = owned(lab)
    dec.commission()
    done = dec.host.call(["setpriv", "--bounding-set", "-setuid", agent.YOKE, "agent", "--config", dec.config_file])
    equal(done.returncode, 77, done.stderr)
    true("CAP_SETUID" in done.stderr, done.stderr)
    exits(case.run_agent(dec, "--check"), 0, "with it")
