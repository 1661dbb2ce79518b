"""What a test in namespaces is written with.

A test is a function test_RULE(lab) of a file in tests/netns. It gets an open Lab, fails by any
exception and is skipped by Skip with a reason. After a test that did not fail, every agent still
running has to stop in an orderly way and no program may have anything from a sanitizer in its log.
"""

import itertools
import os
import shutil
import subprocess
import sys

import agent
import peer
import skips
from lab import DEADLINE_S, PATIENCE, ROOT, SANITIZED, Skip, wait_for

MEDIA = {"group": "239.10.0.5", "port": 5004}
OTHER_MEDIA = {"group": "239.10.0.6", "port": 5004}
CAP_SYS_PTRACE = 19
NEEDS_SHARED = skips.NEEDS["SHARED"]


class Failure(Exception):
    """Something is not as it has to be."""


def alone(test):
    """Marks a test whose times would be spoilt by others at the same time."""
    test.alone = True
    return test


def light(test):
    """Marks a screen test that may run beside others: it uses little CPU, and asserts nothing about frames in real time."""
    test.light = True
    return test


def early(test):
    """Marks a test that waits for long: it starts first, so that the run does not end waiting for it."""
    test.early = True
    return test


def need_program(name):
    if shutil.which(name) is None:
        raise Skip(f"{name} is not installed; install it")


def need_static_busybox():
    need_program("busybox")
    if subprocess.run(["ldd", shutil.which("busybox")], capture_output=True, check=False).returncode == 0:
        raise Skip("this busybox needs shared libraries; install busybox-static")


def need_root():
    """The user ID does not tell: in a user namespace, it is 0 and the only one."""
    with open("/proc/self/uid_map", encoding="ascii") as ranges:
        if os.geteuid() != 0 or sum(int(line.split()[2]) for line in ranges) == 1:
            raise Skip(skips.NEEDS["ROOT"])


def need_tracing():
    """A program that holds a key is undumpable, so looking into it takes this capability."""
    with open("/proc/self/status", encoding="utf-8") as status:
        capabilities = next(int(line.split()[1], 16) for line in status if line.startswith("CapEff:"))
    if not capabilities >> CAP_SYS_PTRACE & 1:
        raise Skip("cannot look into yoke's processes; give the container CAP_SYS_PTRACE")


def need_sysctl():
    if not os.access("/proc/sys/net/ipv4/ip_forward", os.W_OK):
        raise Skip(skips.NEEDS["SYSCTL"])


def need_strace():
    need_program("strace")
    need_tracing()


def need_plain_build(reason):
    if SANITIZED:
        raise Skip(f"{reason} does not work with instrumented code; run without SAN")


def true(condition, what):
    if not condition:
        raise Failure(what)


def equal(found, wanted, what):
    if found != wanted:
        raise Failure(f"{what}: found {found!r}, wanted {wanted!r}")


def within(seconds, limit, what):
    """A limit that follows from a timer, multiplied by the margin. For a figure of speed, use record()."""
    if seconds > limit * PATIENCE:
        raise Failure(f"{what}: took {seconds:.2f} s, the limit is {limit:.2f} s")


def sent_after(earlier, later):
    """Seconds from when one frame was written until another was: the test may hear them much later."""
    return later.frame["ts"] - earlier.frame["ts"]


def record(name, seconds):
    """A time that depends on the machine. It is not asserted: bench/scenarios runs the test and reports it."""
    if "YOKE_TEST_FIGURES" in os.environ:
        print(f"figure {name} {seconds:.6f}")


def never_lost(announcements, what):
    """No gap between these announcements of a node was long enough for its peers to lose it."""
    gaps = [sent_after(one, other) for one, other in itertools.pairwise(announcements)]
    within(max(gaps), peer.PEER_TIMEOUT_S, f"{what}: the longest gap between announcements")


def was_clock_set(made):
    """Somebody sets this machine's clock, as some virtual machines have it: an agent announces each time."""
    return "the system clock was changed" in made.process.log()


def exits(result, wanted, what):
    if result.exit != wanted:
        raise Failure(f"{what}: wanted exit {wanted}, found {result!r}")
    return result


def observe(lab, key=agent.KEY):
    """A silent peer on a host of its own that hears everything from now on."""
    return join(lab, lab.host("observer"), "observer", None, key=key)


def join(lab, host, node_id, role, *, key=agent.KEY, **options):
    """A peer of ours on a host, as a node of the network."""
    node = peer.Peer(node_id, key, host.address, role=role, host=host, **options).start()
    lab.on_close(node.close)
    # What is answered before the switch has its report does not come to it.
    wait_for(f"the switch knows {node_id}", lambda: lab.forwards(agent.GROUP, host))
    return node


def encoder(lab, node_id="enc", host=None, *, media=None, start=True, **options):
    """A producer's agent on a host of its own (or the one given), running."""
    made = agent.Agent(host or lab.host(node_id), node_id, "producer",
                       media=media or MEDIA, **options)
    return made.start() if start else made


def decoder(lab, node_id="dec", host=None, *, start=True, **options):
    """A consumer's agent on a host of its own (or the one given), running."""
    made = agent.Agent(host or lab.host(node_id), node_id, "consumer", **options)
    return made.start() if start else made


def twins(lab, saved=None):
    """Two agents that run under the id "twin" on hosts of their own: a copied card, with its `saved` state."""
    made = [agent.Agent(lab.host(name), "twin", "consumer", state_dir=lab.dir / name,
                        status_socket=f"/run/yoke/{name}.sock") for name in ("one", "two")]
    for one in made:
        if saved:
            one.state_file.write_bytes(saved)
        one.write_config()  # the two share a file's name, and each reads its own at its start
        one.start()
    return made


def offline(lab, role="consumer"):
    """An agent that is not started: its files, and the host to try them on."""
    return decoder(lab, start=False) if role == "consumer" else encoder(lab, start=False)


def run_agent(made, *options):
    """Runs an agent that is expected to end by itself."""
    return agent.yoke(made.host, "agent", "--config", made.config_file, *options)


def refused(result, status, *words):
    """It ended so, and its message names all of these and a next step."""
    exits(result, status, f"refusal with {words}")
    for word in words:
        true(str(word) in result.err, f"{word!r} is not in the message: {result.err}")
    true(";" in result.err, f"no next step in the message: {result.err}")


def send_stream(encoder):
    """Numbered packets from the encoder's host to its group, until the test is over."""
    media = encoder.config["media"]
    return encoder.host.spawn(f"stream-{encoder.id}", [sys.executable, ROOT / "tests/lib/stream.py", "send", media["group"],
                                                       media["port"], encoder.host.address])


def need_stream(lab, consumer, producer):
    """A decoder with the driver igmp is active only while a stream comes in: sends one if nobody does. With
    yoke-screen it has to be a real one, of the test's own."""
    nodes = {node.id: node for node in lab.agents if isinstance(node, agent.Agent)}
    if not {consumer, producer} <= set(nodes):
        return
    to, source = nodes[consumer].config["driver"], nodes[producer]
    if to["type"] == "igmp" and "player" not in to and "command" not in source.config["driver"] and not hasattr(source, "stream"):
        source.stream = send_stream(source)


def pair(at, consumer, producer, *options, wait="active"):
    """Pairs with the tool on the host of agent `at`; the result line."""
    if wait == "active":
        need_stream(at.host.lab, consumer, producer)
    result = exits(at.yoke("pair", consumer, producer, "--wait", wait, "--timeout", DEADLINE_S, "--json", *options),
                   0, f"pair {consumer} {producer}")
    return result.json()[-1]


def builds_on(result, number, what):
    """The operation has the version after that number, if its tool knew it: on a busy machine it may have heard
    nothing in time, and guesses. Gives whether it knew."""
    if result["authored"] == "known":
        equal(result["version"][0], number + 1, what)
    return result["authored"] == "known"


def wait_both(first, second):
    """Two agents hear each other."""
    first.wait_hears(second.id)
    second.wait_hears(first.id)


def drops(running):
    return running.status()["drops"]


def leave_orderly(lab):
    """What every test ends with."""
    running = [(a.id, a.process) for a in lab.agents if a.process is not None and a.process.running()]  # a box may restart one meanwhile
    for _, process in running:
        process.popen.terminate()
    for name, process in running:
        equal(process.wait(), 0, f"{name}: exit status of an orderly stop")
    for path in lab.dir.glob("*.log"):
        text = path.read_text(errors="replace")
        for word in agent.SANITIZER_WORDS:
            true(word not in text, f"{path.name}: {word}")
    wait_for("no process is left on a host", lambda: not lab.strays(),
             explain=lambda: f"left: {lab.strays()}")
