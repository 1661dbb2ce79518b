"""What passes by itself never ends an agent: it runs without the part, says so, and has it when it can."""

import os
import re
import shutil
import socket
import time

import agent
import case
import web
from case import equal, true
from lab import BUILD, wait_for

PORT = 9754


def causes(status):
    return {finding["cause"]: finding["text"] for finding in status["findings"]}


def served(dec, address):
    def ask():
        try:
            return web.ask(dec.host, PORT, "/metrics", address=address).status == 200
        except OSError:
            return False
    wait_for(f"telemetry at {address}", ask)


def test_telemetry_waits_for_its_address(lab):
    host = lab.host("dec")
    late = "10.77.9.9"
    dec = case.decoder(lab, host=host, more={"telemetry": {"listen": f"{late}:{PORT}"}})
    true("is not a local address" in causes(dec.status())["telemetry"], dec.status()["findings"])
    true("continuing without telemetry" in dec.process.log(), "the log says so")
    host.run(["ip", "addr", "add", f"{late}/24", "dev", "eth0"])
    served(dec, late)
    dec.wait_status("no finding", lambda status: "telemetry" not in causes(status))


def test_telemetry_waits_for_its_port(lab):
    host = lab.host("dec")
    with host.entered():
        other = socket.socket()
    other.bind(("127.0.0.1", PORT))
    other.listen()
    dec = case.decoder(lab, host=host, more={"telemetry": {"listen": f"127.0.0.1:{PORT}"}})
    enc = case.encoder(lab)
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    true("another program is using the port" in causes(dec.status())["telemetry"], dec.status()["findings"])
    other.close()
    served(dec, "127.0.0.1")


def test_telemetry_waits_for_its_module(lab):
    """Missing, cut short by a copy that is under way, and then there."""
    bare = lab.dir / "bare"
    bare.mkdir()
    shutil.copy(BUILD / "yoke-agent", bare)
    dec = case.decoder(lab, start=False, more={"telemetry": {"listen": f"127.0.0.1:{PORT}"}}).commission()
    dec.process = dec.host.spawn("dec", [bare / "yoke-agent", "--config", dec.config_file], agent.SANITIZER_ENV)
    dec.wait_status("it is missing", lambda status: "No such file" in causes(status).get("telemetry", ""))
    module = (BUILD / "yoke-http.so").read_bytes()
    (bare / "new").write_bytes(module[:8000])
    (bare / "new").rename(bare / "yoke-http.so")
    dec.wait_status("it is cut short", lambda status: "truncated" in causes(status).get("telemetry", ""))
    (bare / "new").write_bytes(module)
    (bare / "new").rename(bare / "yoke-http.so")
    served(dec, "127.0.0.1")


def test_a_status_socket_waits_for_its_folder(lab):
    path = lab.dir / "sockets"
    dec = case.decoder(lab, start=False, status_socket=str(path / "dec.sock")).commission()
    dec.start(wait=False)
    dec.process.wait_log("No such file or directory; free the path")
    dec.process.wait_log(" started")
    path.mkdir()
    dec.wait_started()


def test_without_threads_a_pairing_is_taken(lab):
    """As TasksMax= or LimitNPROC= may have it."""
    case.need_plain_build("a limit of threads")
    case.need_root()
    user = "4321"
    dec, enc = case.decoder(lab, start=False).commission(), case.encoder(lab)
    for folder in (lab.dir, lab.agent_dir.parent):
        folder.chmod(folder.stat().st_mode | 0o011)
    for path in (dec.host.root / "run/yoke", lab.agent_dir, *lab.agent_dir.rglob("*")):
        if path.exists():
            os.chown(path, int(user), int(user))
    dec.start(through=("prlimit", "--nproc=1", "setpriv", "--reuid", user, "--regid", user, "--clear-groups"),
              program=agent.public_yoke(dec.host))
    case.wait_both(enc, dec)
    true("cannot start a thread" in causes(dec.status()).get("threads", ""), dec.status()["findings"])
    case.pair(enc, "dec", "enc")
    equal(dec.saved()["pairing"]["producer"], "enc", "what is saved")


def test_a_disk_that_is_read_only_at_the_start_is_waited_for(lab):
    """What is paired is shown meanwhile, and the others hear the node soon after the disk is well."""
    enc, dec = case.encoder(lab), case.decoder(lab, start=False).commission()
    dec.host.run(["mount", "-t", "tmpfs", "-o", "mode=0700", "tmpfs", dec.state_dir])
    dec.commission().start()
    case.wait_both(enc, dec)
    true("warning" not in dec.process.log(), "a start on a good disk warns of nothing")
    case.pair(enc, "dec", "enc")
    equal(dec.stop(), 0, "exit status")
    dec.host.run(["mount", "--options-mode=ignore", "-o", "remount,ro", dec.state_dir])
    dec.start(wait=False)
    dec.wait_state("active")
    dec.wait_status("it says so", lambda status: "Read-only file system" in causes(status).get("numbers", ""))
    enc.wait_status("dec is not heard", lambda status: not status["nodes"][0]["live"])
    dec.host.run(["mount", "--options-mode=ignore", "-o", "remount,rw", dec.state_dir])
    since = time.monotonic()
    enc.wait_hears("dec")
    case.within(time.monotonic() - since, 20, "until it is heard")


def test_a_file_that_cannot_be_opened_now_is_tried_again(lab):
    """No file of the three is blamed for a system without descriptors: nobody commissions the node again for that."""
    case.need_strace()
    case.need_plain_build("strace")
    dec = case.decoder(lab, start=False).commission()
    for path in (dec.config_file, dec.key_file, dec.state_file):
        done = dec.host.call(["strace", "-f", "-qq", "-o", "/dev/null", "-P", path, "-e", "trace=openat", "-e",
                              "inject=openat:error=ENFILE", agent.YOKE, "agent", "--config", dec.config_file])
        case.refused(agent.Result(done, 0), 75, path, "Too many open files in system", "this may be temporary")


def test_a_recording_that_is_there_is_left_and_the_next_number_taken(lab):
    """As a service starts again after a reboot."""
    dec, path = case.decoder(lab), lab.dir / "site.pcap"
    first = case.exits(dec.yoke("snoop", "-q", "--for", "0.1", "--record", path), 0, "the first")
    kept = path.read_bytes()
    second = case.exits(dec.yoke("snoop", "-q", "--for", "0.1", "--record", path), 0, "the second")
    true(re.search(rf"{path}: \d+ datagrams", first.err), first)
    true(f"recording to {lab.dir}/site-2.pcap" in second.err, second)
    true(path.read_bytes() == kept and (lab.dir / "site-2.pcap").exists(), "both are there")


def test_a_log_that_may_not_grow_ends_no_agent(lab):
    """ulimit -f, LimitFSIZE=: lines are lost, and nothing else."""
    dec, log = case.decoder(lab, start=False).commission(), lab.dir / "agent.out"
    limit = 512
    dec.process = dec.host.spawn("dec", ["sh", "-c", f'ulimit -f {limit // 512}; exec "$0" "$@" >>{log} 2>&1',
                                         agent.YOKE, "agent", "--config", dec.config_file], agent.SANITIZER_ENV)
    dec.wait_status("it runs", lambda status: True)

    def is_full():
        dec.yoke("unpair", "dec")
        return log.stat().st_size == limit
    wait_for("the log is full", is_full)
    case.exits(dec.yoke("unpair", "dec"), 0, "a node whose log is full")
