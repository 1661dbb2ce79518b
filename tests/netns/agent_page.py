"""The agent's page and the README's first pairing, followed as written, from a prefix that has only the agent."""

import json
import os
import re
import shutil

import agent
import case
import manual
import peer
import readme_agents
from box import Box
from case import equal, true
from lab import ROOT, command, wait_for
from readme_agents import lines_without_figures
from screen import Eye, make_displays_private
from terminal import SHELL, Terminal

PAGE = "docs/install/agent.md"
NO_DESKTOP = "unset DISPLAY WAYLAND_DISPLAY XDG_RUNTIME_DIR SDL_VIDEODRIVER SDL_VIDEO_DRIVER"  # of the test's user


def install(lab):
    """Returns the directory of `yoke`. The programs are not linked again, because other tests use them."""
    prefix = lab.dir / "prefix"
    printed = command(
        [
            "make",
            "-s",
            "-C",
            str(ROOT),
            "-o",
            "agent-programs",
            "install-agent",
            f"PREFIX={prefix}",
            f"SAN={os.environ.get('SAN', '')}",
        ]
    )
    true("/etc/yoke" in printed and "/var/lib/yoke" in printed, f"the default directories are named: {printed}")
    equal(
        sorted(path.name for path in prefix.glob("libexec/yoke/*")),
        ["yoke-agent", "yoke-snoop", "yoke-usb-link"],
        "programs",
    )
    # This `yoke` was built for the default prefix, but also looks for its programs in its own directory.
    return (prefix / "bin/yoke").rename(prefix / "libexec/yoke/yoke").parent


def test_the_page_leads_to_a_pairing(lab):
    case.need_program("ffmpeg")
    case.need_program("ffplay")
    host, home = lab.host("desktop"), lab.dir / "home"
    home.mkdir()
    env = {
        **agent.SANITIZER_ENV,
        "HOME": str(home),
        "PATH": f"{install(lab)}:{os.environ['PATH']}",
    }
    done = host.call(["env", "-C", ROOT, "sh", "-ec", manual.blocks(PAGE, "Copy two node files")[0]], env)
    equal(done.returncode, 0, done.stderr)
    background, setup = [], [NO_DESKTOP, "cd ~/yoke-nodes"]
    for _, _, line, shown in manual.session(PAGE):
        if "export" in line:  # each command has a shell of its own
            setup.append(line)
            continue
        argv = ["sh", "-ec", "; ".join([*setup, f"exec {line.removesuffix(' &')}"])]
        if line.endswith(" &"):
            background.append(host.spawn(f"job-{len(background)}", argv, env))
            background[-1].wait_until(
                f"{line} listens", lambda: host.memberships("lo").get(agent.GROUP) == len(background)
            )
            continue

        def prints_what_is_shown(argv=argv, shown=shown):
            peer.wait_for_listeners(agent.REQUEST_S)
            done = host.call(argv, env)
            equal(done.returncode, 0, f"{argv[-1]}: {done.stdout}{done.stderr}")
            return set(lines_without_figures(shown)) <= set(lines_without_figures(done.stdout + done.stderr))

        if "snoop" in line:  # it may have heard the nodes later than `yoke pair` did
            wait_for(f"{line} prints {shown}", prints_what_is_shown)
        else:
            true(prints_what_is_shown(), f"{line} prints {shown}")
    log = (home / "yoke-nodes/tv.log").read_text()
    true("receiving the stream" in log and "exited" not in log, log)
    for process in background:
        equal(process.end(), 0, "exit status")


def open_terminal(lab, host):
    """In a clone that anybody may write to. The packages are installed, and the agent is built."""
    for program in ("ffmpeg", "ffplay", "script"):
        case.need_program(program)
    clone = lab.dir / "My Projects/yoke"
    shutil.copytree(ROOT / "examples", clone / "examples")
    (clone / "build").symlink_to(install(lab))
    terminal = Terminal(
        lab, host.inside(["env", "-C", clone, "sh", "-c", SHELL]), {**agent.SANITIZER_ENV, "TMPDIR": str(lab.dir)}
    )
    terminal.run('apt() { true; }; make() { [ "$*" = agent ]; }')
    terminal.run(f"{NO_DESKTOP}; umask 0 && chmod -R a+w examples")
    return terminal


def test_the_readme_opens_a_window_on_a_desktop(lab):
    case.need_program("Xvfb")
    make_displays_private()
    host = lab.host("desktop")
    terminal = open_terminal(lab, host)
    server = host.spawn("Xvfb", ["Xvfb", "-displayfd", "1", "-screen", "0", "640x360x24", "-fbdir", lab.dir])
    display = server.wait_until("Xvfb listens", lambda: re.search(r"^\d+$", server.log(), re.MULTILINE))[0]
    eye = Eye(lab.dir)
    eye.ended = True  # only its still pictures are needed
    terminal.run(f"export DISPLAY=:{display}")
    readme_agents.follow(terminal, lambda: wait_for("the test pattern", lambda: eye.colours() >= 6))
    terminal.leave()


def test_the_readme_leads_to_a_stream_beside_a_real_site(lab):
    """Without a display. The site has the same IDs, and another key."""
    host = lab.host("desktop")
    terminal = open_terminal(lab, host)
    site = agent.Agent(host, "tv", "consumer", interface="lo").commission().start()
    readme_agents.follow(terminal)
    terminal.leave()
    equal(site.saved()["pairing"]["producer"], None, "the source of the site's screen")
    equal(
        {cause: count for cause, count in site.status()["drops"].items() if count},
        {},
        "the frames that the site dropped",
    )


def test_each_role_of_each_driver_has_a_valid_example(lab):
    box, found = Box(lab, "host"), []
    equal(box.yoke("keygen").exit, 0, "yoke keygen")
    for path in sorted(ROOT.glob("examples/*.json")):
        node = json.loads(path.read_bytes())
        found.append((node["driver"]["type"], node["node"]["role"]))
        true(f"`{path.name}`" in manual.text(PAGE, "The examples"), f"{PAGE} lists {path.name}")
        box.write(path.name, path.read_bytes())
        for options in (("--commission", "--blind"), ("--check",)):
            done = box.yoke("agent", "--config", f"/etc/yoke/{path.name}", *options)
            equal(done.exit, 0, f"{path.name}: {done!r}")
    equal(
        sorted(found),
        [(driver, role) for driver in ("igmp", "jap", "usbip") for role in ("consumer", "producer")],
        "the examples",
    )


def test_both_helps_name_examples_that_are_installed(lab):
    yoke = install(lab) / "yoke"
    for words in ([], ["agent"]):
        names = re.findall(r"examples/\w+\.json", command([yoke, *words, "--help"]))
        equal(names, ["examples/cam.json", "examples/tv.json"], f"the examples in the help of {words}")
        true(all((lab.dir / "prefix/share/yoke" / name).exists() for name in names), "they are installed")


def test_what_is_absent_names_its_target(lab):
    host, yoke = lab.host("desktop"), install(lab) / "yoke"
    host.run(["mount", "-t", "tmpfs", "tmpfs", "/usr/local"])  # hides an installed yoke

    def node(node_id, role, driver, **options):
        return [
            "agent",
            "--check",
            "--config",
            agent.Agent(host, node_id, role, driver=driver, **options).commission().config_file,
        ]

    for arguments, target in (
        (["add"], "make"),
        (["control"], "make"),
        (["screen"], "make screen"),
        (["snoop", "--interface", "eth0", "--http", "0", "--for", "0.1"], "make"),
        (node("rx", "consumer", {"type": "jap", "host": "10.0.0.9"}), "make"),
        (
            node("cam", "producer", {"type": "igmp", "source": "test"}, media={"group": "239.10.0.1", "port": 5004}),
            "make encoder",
        ),
    ):
        done = host.call([yoke, *arguments], agent.SANITIZER_ENV)
        printed = done.stdout + done.stderr
        true(f'"{target}"' in printed, f"yoke {arguments[0]} names {target}: {printed}")
