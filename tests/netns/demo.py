"""`make demo` with only the agent's programs: without privileges, beside a real site, and when it is interrupted."""

import select
import shutil
import signal
import socket
import sys

import agent
import case
import peer
from demo_run import NO_NAMESPACES, Demo
from lab import BUILD


def bare_system(lab):
    """The environment of a system with neither ffmpeg nor sbin in PATH, after `make agent`."""
    folder = lab.dir / "bin"
    folder.mkdir()
    (folder / "python3").symlink_to(sys.executable)
    for name in "cat cut env grep head id ip mount nsenter rm sed setpriv setsid sh sleep unshare".split():
        (folder / name).symlink_to(shutil.which(name))
    for name in ("yoke", "yoke-agent", "yoke-snoop"):
        shutil.copy(BUILD / name, folder)
    return {"PATH": str(folder), "BUILD": str(folder)}


def expect_whole_story(demo):
    output = demo.expect_end(0)
    for text in (
        "commissioned",
        " int ",
        " ack ",
        "returned with its source",
        "caught up",
        "The screen plays player-2",
        "Next, ",
    ):
        case.true(text in output, f"{text!r} in {output}")
    return output


@case.early
def test_it_pulls_a_cable_where_namespaces_are_allowed(lab):
    output = expect_whole_story(Demo(lab.host("pc"), env=bare_system(lab)))
    case.true("Unplug the source" in output and "loopback" not in output, output)


@case.early
def test_two_run_on_loopback_without_meeting_the_hosts_site(lab):
    host, env = lab.host("pc"), bare_system(lab)
    real = case.decoder(lab, "screen-1", host, name="Real screen", interface="lo")
    # A program that reads this site's file fails, and one that asks the host's agents connects to `other_agent`.
    host.run(
        [
            "sh",
            "-ec",
            "mkdir -p /run/etc/yoke; cp /etc/ld.so.cache /run/etc; "
            "echo { >/run/etc/yoke/site.json; mount --bind /run/etc /etc",
        ]
    )
    with host.entered(), socket.socket(socket.AF_UNIX) as other_agent, socket.socket(type=socket.SOCK_DGRAM) as taken:
        other_agent.bind(str(host.root / "run/yoke/other.sock"))
        other_agent.listen()
        taken.bind(("", case.MEDIA["port"]))
        observer = peer.Peer("observer", agent.KEY, "127.0.0.1").start()
        lab.on_close(observer.close)
        for demo in [Demo(host, through=NO_NAMESPACES, env=env) for _ in range(2)]:
            output = expect_whole_story(demo)
            case.true(output.startswith("Namespaces are not allowed here, so the demo runs on loopback"), output)
            case.true("Real screen" not in output, output)
        case.equal(select.select([other_agent], [], [], 0)[0], [], "connections to the host's agents")
    case.equal(
        {heard.frame and heard.frame["origin"] for heard in observer.heard}, {"screen-1"}, "senders in the real site"
    )
    case.equal(real.saved()["pairing"]["version"], [0, ""], "the real screen's pairing")


def test_a_standalone_program_needs_its_own_network_and_key(lab):
    node, env = case.offline(lab).commission(), {"YOKE_STANDALONE": "1"}
    case.exits(node.yoke("agent", "--check", env=env), 0, "a complete file")
    node.host.run(
        [
            "sh",
            "-ec",
            "mkdir -p /run/etc/yoke; cp /etc/ld.so.cache /run/etc; "
            f"cp {node.config_file} /run/etc/yoke; mount --bind /run/etc /etc",
        ]
    )
    case.refused(agent.yoke(node.host, "list", env=env), 78, "YOKE_STANDALONE", "--config")
    complete = node.config
    for member in ("network", "psk_file"):
        node.config = {name: value for name, value in complete.items() if name != member}
        node.write_config()
        for command in (["agent", "--check"], ["list"]):
            case.refused(node.yoke(*command, env=env), 78, "YOKE_STANDALONE", member)


def interrupt(lab, through):
    host, env = lab.host("pc"), bare_system(lab)
    for stop, status in ((Demo.press_ctrl_c, 128 + signal.SIGINT), (lambda demo: demo.process.kill(), -signal.SIGKILL)):
        demo = Demo(host, through=through, env=env)
        demo.wait_output("The screen plays player-1")
        case.true({"yoke-agent", "yoke-keeper"} <= set(demo.processes()), demo.processes())
        stop(demo)
        demo.expect_end(status)


def test_an_interrupted_demo_leaves_nothing_in_namespaces(lab):
    interrupt(lab, ())


def test_an_interrupted_demo_leaves_nothing_on_loopback(lab):
    interrupt(lab, NO_NAMESPACES)


def test_a_loopback_interface_that_is_down_is_named(lab):
    host = lab.host("pc")
    host.link_down("lo")
    output = Demo(host, through=NO_NAMESPACES).expect_end(1)
    case.true("check that lo is up" in output.splitlines()[-1], output)
