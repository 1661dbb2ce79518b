"""What a stream process can do once a broken stream took it over: it runs as the agent's user, and reaches neither
key nor state."""

import os
import signal

import agent
import case
import igmp
import reload
import skips
from case import equal, true
from lab import preload, wait_for

OTHER_USER = 1234

# Its words are a name and a command, a name and a command... Writes what came of each, and stays.
TRY = """
report=$0 KEEPER=$PPID AGENT=$(cut -d " " -f 4 /proc/$PPID/stat)
export AGENT KEEPER
while [ $# -gt 0 ]; do
    if sh -c "$2" >/dev/null 2>&1; then echo "$1 worked"; else echo "$1 refused"; fi
    shift 2
done >"$report.new"
mv "$report.new" "$report"
exec sleep 600
"""


def attempts(made):
    """What nobody may do who decodes a stream."""
    mine, key, state = made.host.lab.dir / "open/mine", made.key_file, made.state_file
    return {
        "key": f"cat {key}",
        "key-by-link": f"ln -sf {key} {mine}.link && cat {mine}.link",
        "key-by-agent": f"cat /proc/$AGENT/root{key}",
        "configuration": f"cat {made.config_file}",
        "state": f"cat {state}",
        "state-written": f"echo x >>{state}",
        "state-replaced": f"echo x >{mine} && mv -f {mine} {state}",
        "state-removed": f"rm -f {state}",
        "state-folder": f"mv {made.state_dir} {mine}.folder",
        "socket-removed": f"rm {made.status_socket}",
        "agents-memory": "exec 3</proc/$AGENT/mem",
        "keepers-memory": "exec 3</proc/$KEEPER/mem",
    }


def attacked(lab, choose=attempts):
    """A producer, not started, whose stream process tries what `choose` gives, and the file where it tells."""
    (lab.dir / "open").mkdir()
    report = lab.dir / "open/report"
    enc = case.encoder(lab, start=False)
    words = [word for pair in choose(enc).items() for word in pair]
    enc.config["driver"] = {"type": "igmp", "interface": "eth0", "command": ["sh", "-c", TRY, str(report), *words]}
    enc.write_config()
    return enc.commission(), report


def outcomes(enc, report):
    """What came of each attempt."""
    wait_for("the stream process has tried it all", report.exists)
    if "is not sandboxed" in enc.process.log():
        raise case.Skip(skips.NEEDS["LANDLOCK"])
    return dict(line.split() for line in report.read_text().splitlines())


def nothing_works(enc, report):
    equal(outcomes(enc, report), dict.fromkeys(attempts(enc), "refused"), "what the stream process could do")


def test_a_stream_process_reaches_neither_key_nor_state(lab):
    enc, report = attacked(lab)
    enc.start()
    nothing_works(enc, report)
    true(not any("sandboxed" in text for text in enc.status()["warnings"]), "a warning without a reason")


def test_a_stream_process_of_the_agents_own_user_reaches_neither(lab):
    case.need_root()
    enc, report = attacked(lab)
    for path in [lab.dir, *lab.dir.rglob("*"), lab.agent_dir, *lab.agent_dir.rglob("*")]:
        os.chown(path, OTHER_USER, OTHER_USER)
    enc.host.run(["install", "-d", "-o", str(OTHER_USER), "/run/yoke"])
    enc.start(through=("setpriv", "--reuid", str(OTHER_USER), "--clear-groups"), program=agent.public_yoke(enc.host))
    nothing_works(enc, report)


def test_the_key_of_a_reload_is_closed_too(lab):
    later = lab.dir / "later"
    later.mkdir()
    key = agent.key_file(later, b"the next key\n")
    enc, report = attacked(lab, lambda _: {"later": f"cat {key}"})
    enc.start()
    equal(outcomes(enc, report)["later"], "worked", "a file that is no key yet")
    reload.change(enc, psk_file=str(key))
    reload.reload(enc)
    report.unlink()
    os.kill(*igmp.children(enc.process.pid), signal.SIGKILL)  # another one is started
    equal(outcomes(enc, report)["later"], "refused", "the key")


def test_a_script_beside_the_configuration_runs(lab):
    enc = case.encoder(lab, start=False)
    script, report = enc.dir / "play", lab.dir / "played"
    script.write_text(f"#!/bin/sh\ntouch {report}\nexec sleep 600\n")
    script.chmod(0o755)
    enc.config["driver"] = {"type": "igmp", "interface": "eth0", "command": [str(script)]}
    enc.write_config()
    enc.start()
    wait_for("the script runs", report.exists)


def test_a_kernel_without_landlock_plays_and_says_so_once(lab):
    case.need_plain_build("a preloaded library")
    enc, report = attacked(lab, lambda made: {"key": f"cat {made.key_file}"})
    enc.start(env={"LD_PRELOAD": preload("no_landlock")})
    wait_for("the stream process has tried it all", report.exists)
    true("key worked" in report.read_text(), "the process does not find the hole that is there")
    enc.process.wait_log("is not sandboxed (Function not implemented)")
    true(any("is not sandboxed" in text for text in enc.status()["warnings"]), "the status does not say it")
    equal(enc.process.log().count("is not sandboxed"), 1, "times it is said")
