"""The tools' exits, and what they print where."""

import contextlib
import hashlib
import json
import os
import signal
import socket
import subprocess
import sys
import threading

import agent
import case
import lab as lab_module
from case import equal, exits, true


def test_keygen_makes_a_private_key_once(lab):
    host = lab.host("h")
    path = lab.dir / "new.psk"
    made = exits(agent.yoke(host, "keygen", path), 0, "keygen")
    content = path.read_bytes()
    equal(len(content), 65, "64 digits and a line feed")
    true(set(content[:-1]) <= set(b"0123456789abcdef") and content[-1:] == b"\n", content)
    equal(path.stat().st_mode & 0o777, 0o600, "mode")
    equal(made.out, f"{fingerprint(content[:-1])}\n", "standard output")
    true("fingerprint" in made.err, f"what the digits are: {made.err!r}")
    case.refused(agent.yoke(host, "keygen", path), 73, path)
    equal(path.read_bytes(), content, "the key afterwards")
    exits(agent.yoke(host, "keygen", "/nowhere/x.psk"), 73, "keygen into nowhere")


def fingerprint(key):
    return hashlib.sha256(b"yoke key" + key).hexdigest()[:8]


def test_usage_errors_exit_64(lab):
    host = lab.host("h")
    key = agent.key_file(lab.dir)
    usable = ("--psk-file", key, "--interface", "eth0")
    for args in (["pair"], ["pair", "dec"], ["why", "dec", "more"], ["nonsense"], [],
                 ["pair", "dec", "dec", *usable], ["pair", ".bad", "enc", *usable],
                 ["pair", "dec", "enc", "--wait", "never", *usable],
                 ["pair", "dec", "enc", "--timeout", "x", *usable],
                 ["list", "--for", "-1", *usable], ["list", "--frobnicate"], ["keygen", "a", "b"],
                 ["agent"], ["agent", "--konfig", "x"]):
        done = exits(agent.yoke(host, *args), 64, " ".join(map(str, args)))
        equal(done.out, "", f"{args}: standard output")


def test_a_misspelt_option_is_refused_with_the_nearest(lab):
    host = lab.host("h")
    for args, near in ((["agent", "--confg", "x"], "--config"), (["agent", "--comission"], "--commission"),
                       (["pair", "--timout", "5", "a", "b"], "--timeout"), (["snoop", "--recrod", "x"], "--record"),
                       (["list", "--jsno"], "--json"), (["lst"], "list"), (["ls"], "list"), (["status"], "list"),
                       (["rm", "tv"], "remove"), (["help", "piar"], "pair")):
        done = exits(agent.yoke(host, *args), 64, " ".join(args))
        true(f"did you mean {near}" in done.err.replace('"', "").replace("yoke ", ""), f"{args}: {done.err}")


def test_help_is_asked_for_on_every_command(lab):
    host = lab.host("h")
    for verb in ("agent", "pair", "unpair", "list", "why", "identify", "snoop", "keygen", "version", "complete"):
        done = exits(agent.yoke(host, verb, "--help"), 0, f"{verb} --help")
        true(verb in done.out and done.err == "", f"{verb} --help: {done!r}")
        equal(exits(agent.yoke(host, "help", verb), 0, f"help {verb}").out, done.out, f"help {verb}")
    overview = exits(agent.yoke(host, "--help"), 0, "--help").out
    equal([part.count("\n  ") >= 3 for part in overview.split("\n\n")[2:-1]], [True] * 5, "an example and four groups")
    for words in (["help"], ["help", "help"], ["help", "--help"]):
        equal(exits(agent.yoke(host, *words), 0, words).out, overview, " ".join(words))
    version = exits(agent.yoke(host, "version"), 0, "version")
    true((lab_module.ROOT / "VERSION").read_text().strip() in version.out, version.out)


def test_an_unheard_decoder_exits_69(lab):
    host = lab.host("h")
    key = agent.key_file(lab.dir)
    done = agent.yoke(host, "pair", "dec", "enc", "--psk-file", key, "--interface", "eth0",
                      "--timeout", "1", "--json", "--blind")
    line = exits(done, 69, "nobody is there").json()[-1]
    case.within(line["elapsed_ms"] / 1000, 20, "a timeout of 1 s")
    equal((line["outcome"], line["reason"]), ("unanswered", None), "result line")


def test_not_active_in_time_exits_75(lab):
    dec = case.decoder(lab)
    done = dec.yoke("pair", "dec", "enc", "--wait", "active", "--timeout", "10", "--json", "--blind")
    line = exits(done, 75, "no producer").json()[-1]
    equal((line["outcome"], line["state"]), ("not-active", "pending"), "result line")
    equal(dec.saved()["pairing"]["producer"], "enc", "it is saved")


def on_terminal(host, args):
    """What a tool says on standard error when that is a terminal; it has to exit 0."""
    ours, theirs = os.openpty()
    with subprocess.Popen(host.inside([agent.YOKE, *args]), stdout=subprocess.PIPE,
                          stderr=theirs, text=True) as tool:
        os.close(theirs)
        out, _ = tool.communicate(timeout=lab_module.TOOL_LIMIT_S)
    said = ""
    with open(ours, "rb", buffering=0) as screen, contextlib.suppress(OSError):
        while True:  # until nobody has the terminal open: the read fails then
            said += screen.read(4096).decode()
    equal(tool.returncode, 0, f"{args}: {out}{said}")
    equal(len(out.splitlines()), 1, f"lines of standard output: {out!r}")
    return said


def test_progress_is_said_on_a_terminal_and_only_there(lab):
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    said = on_terminal(dec.host, ["pair", "dec", "enc", "--wait", "active", "--timeout", "40",
                                  "--config", dec.config_file])
    for word in ("online", "sent", "saved", "active"):
        true(word in said, f"{word!r} is not said: {said!r}")
    equal(exits(dec.yoke("unpair", "dec"), 0, "unpair").err, "", "standard error, no terminal")


def test_no_standard_output_left_exits_70(lab):
    dec = case.decoder(lab)
    done = dec.host.call(["sh", "-c", f"{agent.QUOTED_YOKE} list --config {dec.config_file} >/dev/full"])
    equal(done.returncode, 70, f"list to a full device: {done.stderr}")


READ_ALL = """import socket, sys
reader = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
reader.connect(sys.argv[1])
while part := reader.recv(65536):
    sys.stdout.buffer.write(part)"""


def test_readers_that_stand_still_keep_no_other_from_the_status(lab):
    """The status of many nodes is more than the kernel buffers: who does not read it stays."""
    dec = case.decoder(lab)
    crowd = case.join(lab, lab.host("py"), "crowd", None)
    announcement = {"role": "producer", "kind": "hdmi", "name": "x", "state": "error", "err": "x" * 800,
                    "pairing": None, "media": None}
    for number in range(400):
        crowd.send("ann", announcement, origin=f"enc-{number}")
    dec.wait_status("many are heard", lambda s: len(s["nodes"]) > 300)
    path = str(dec.host.root / dec.status_socket.lstrip("/"))
    with contextlib.ExitStack() as readers:
        for _ in range(4):
            reader = readers.enter_context(socket.socket(socket.AF_UNIX, socket.SOCK_STREAM))
            reader.connect(path)
            true(reader.recv(1), "it is answered")
        other = subprocess.run([sys.executable, "-c", READ_ALL, path], stdout=subprocess.PIPE, check=True)
    true(len(json.loads(other.stdout or "{}").get("nodes", ())) > 300, "another process is told all")


def test_signals_that_whoever_starts_it_has_blocked_end_it(lab):
    block = (sys.executable, "-c", "import os, signal, sys; signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM]); "
             "os.execvp(sys.argv[1], sys.argv[1:])")
    dec = case.decoder(lab, start=False)
    dec.start(through=block)
    snooper = dec.host.spawn("snoop", [*block, agent.YOKE, "snoop", "--config", dec.config_file])
    lab_module.wait_for("it listens beside the agent", lambda: dec.host.memberships().get(agent.GROUP) == 2)
    snooper.signal(signal.SIGTERM)
    equal(snooper.wait(), 0, "exit status of the snooper")
    equal(dec.stop(), 0, "exit status of the agent")


def test_an_agent_that_answers_late_is_waited_for(lab):
    dec = case.decoder(lab)
    version, commit = (dec.status()[member] for member in ("version", "commit"))

    def list_waits():
        dec.process.signal(signal.SIGSTOP)
        later = threading.Timer(0.4, dec.process.signal, [signal.SIGCONT])
        later.start()
        said = exits(dec.yoke("list"), 0, "list").out
        later.join()
        return f"agent dec on this host: yoke {version}, commit {commit}" in said
    lab_module.wait_for("list knows what the agent said", list_waits)


def test_an_agent_that_hangs_is_named(lab):
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    dec.process.signal(signal.SIGSTOP)
    text = f"no response on {dec.status_socket}: the agent is hung"
    true(text in exits(dec.yoke("list"), 0, "list").err, "list does not name it")
    true(text in exits(dec.yoke("why", "dec"), 1, "why").out, "why does not name it")
    enc.stop()
    true(text in exits(dec.yoke("why", "A name"), 69, "why").err, "why does not name it when no node is found")
    dec.process.signal(signal.SIGCONT)
    lab_module.wait_for("list hears from it again", lambda: text not in dec.yoke("list").err)


def test_an_agent_that_others_ask_all_the_time_is_not_said_to_hang(lab):
    """Who restarts it loses its picture for nothing."""
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    dec.process.signal(signal.SIGSTOP)  # so that the places stay taken
    others = []
    try:
        while True:
            others.append(socket.socket(socket.AF_UNIX))
            others[-1].setblocking(False)
            others[-1].connect(str(dec.host.root / dec.status_socket.lstrip("/")))
    except BlockingIOError:
        pass
    text = f"cannot connect to {dec.status_socket}: all connection slots are in use"
    said = exits(dec.yoke("list", "--for", "3"), 0, "list").err
    true(text in said and "restart" not in said, said)
    dec.process.signal(signal.SIGCONT)
    lab_module.wait_for("list hears from it again", lambda: text not in dec.yoke("list").err)


def test_a_node_that_said_goodbye_is_not_called_lost_later(lab):
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    enc.stop()
    dec.wait_status("its time is over", lambda status: status["nodes"][0]["age_ms"] > 7000)
    lab_module.wait_for("the list says so", lambda: "agent stopped" in dec.yoke("list").out)
