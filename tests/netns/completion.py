"""What the shells offer behind a tab: verbs, options, and the nodes that an agent of this host hears."""

import json
import os
import select
import shlex
import subprocess

import agent
import case
from lab import BUILD, DEADLINE_S, ROOT, wait_for

FOLDER = shlex.quote(str(ROOT / "completions"))
ZSH = r"""
autoload -Uz compinit; compinit -u -C -d %(dump)s
source %(folder)s/_yoke 2>/dev/null
compadd() { [[ $1 == -- ]] && shift; print -l -- "$@" }
_describe() { local name=$argv[-1]; print -l -- ${${(P)name}%%%%:*} }
words=(%(words)s); CURRENT=$#words
_yoke
"""


def bash(host, words):
    quoted = shlex.join(words)
    return host.run(["bash", "-c", f"source {FOLDER}/yoke.bash; COMP_WORDS=({quoted}); "
                     f"COMP_CWORD={len(words) - 1}; _yoke; printf '%s\\n' \"${{COMPREPLY[@]}}\""])


def fish(host, words):
    line = " ".join(words)
    return host.run(["env", f"PATH={BUILD}:{os.environ['PATH']}", "HOME=/nonexistent", "fish", "--no-config",
                     "-c", f"source {FOLDER}/yoke.fish; complete -C '{line}'"])


def zsh(host, words):
    """Only the first call of a test reads all of zsh's completion functions, which is slow."""
    quoted = shlex.join(words)
    return host.run(["zsh", "-f", "-c", ZSH % {"folder": FOLDER, "words": quoted, "dump": host.lab.dir / "zcompdump"}])


def offered(shell, host, *words):
    """The words a shell offers for the last one of these, in order."""
    name = "yoke" if shell is fish else str(BUILD / "yoke")
    return [line.split("\t")[0] for line in shell(host, [name, *words]).splitlines() if line]


def wait_nodes(offer):
    """A key is answered within a second or so: the agent of a busy host may have said nothing by then."""
    return wait_for("nodes are offered", offer)


def completes(lab, shell):
    case.need_program(shell.__name__)
    case.need_plain_build("a shell that waits for many short programs")
    enc, dec = case.encoder(lab), case.decoder(lab, "dec-10")
    case.wait_both(enc, dec)
    case.join(lab, lab.host("dec-9"), "dec-9", "consumer")
    dec.wait_hears("dec-9")
    host, config = dec.host, str(dec.config_file)
    verbs = offered(shell, host, "")
    case.true({"agent", "pair", "list", "why", "snoop"} <= set(verbs), f"verbs: {verbs}")
    options = offered(shell, host, "list", "--")
    case.true({"--for", "--json", "--config"} <= set(options), f"options: {options}")
    consumers = wait_nodes(lambda: offered(shell, host, "pair", "--config", config, ""))
    case.equal(consumers, ["dec-9", "dec-10"], "consumers")
    nodes = wait_nodes(lambda: offered(shell, host, "pair", "dec-9", "--config", config, ""))
    case.equal(nodes, ["dec-10", "enc"], "another consumer, or the producer")
    screens = wait_nodes(lambda: offered(shell, host, "identify", "dec-10", "--config", config, ""))
    case.equal(screens, ["dec-9"], "screens, after one that is named already")
    states = offered(shell, host, "unpair", "dec-9", "--wait", "")
    case.equal(states, ["applied", "idle"], "states")


def test_bash_offers_verbs_options_and_nodes(lab):
    completes(lab, bash)


def test_fish_offers_verbs_options_and_nodes(lab):
    completes(lab, fish)


def test_zsh_offers_verbs_options_and_nodes(lab):
    completes(lab, zsh)


def offers_no_text_of_the_network(lab, shell):
    """A shell runs $(...) in what it expands, and Enter runs what was put on the line."""
    case.need_program(shell.__name__)
    case.need_plain_build("a shell that waits for many short programs")
    dec = case.decoder(lab)
    proof = lab.dir / "proof"
    command = f"$(touch {proof})"
    case.join(lab, lab.host("evil"), "evil", "producer", media={"id": command, "role": "producer"})
    dec.wait_hears("evil")
    dec.host.run(["ip", "link", "add", "$(true)", "type", "bridge"])
    config = str(dec.config_file)
    interfaces = offered(shell, dec.host, "list", "--interface", "")
    case.true("eth0" in interfaces and "$(true)" not in interfaces, f"interfaces: {interfaces}")
    case.equal(wait_nodes(lambda: offered(shell, dec.host, "pair", "--config", config, "dec", "")), ["evil"], "producers")
    case.true(not proof.exists(), "a command of the network was run")


def test_bash_offers_no_text_of_the_network(lab):
    offers_no_text_of_the_network(lab, bash)


def test_fish_offers_no_text_of_the_network(lab):
    offers_no_text_of_the_network(lab, fish)


def test_zsh_offers_no_text_of_the_network(lab):
    offers_no_text_of_the_network(lab, zsh)


def read_until(terminal, wanted):
    said = b""
    while wanted not in said:
        case.true(select.select([terminal], [], [], DEADLINE_S)[0], f"{wanted} does not come after {said}")
        said += os.read(terminal, 4096)


def test_bash_completes_file_names_with_quotes(lab):
    """Typed into one, for it alone knows how."""
    (lab.dir / "unlike $(true).json").touch()
    ours, theirs = os.openpty()
    host, env = lab.host("desk"), {"PATH": f"{BUILD}:{os.environ['PATH']}", "PS1": "ready> ", "TERM": "dumb"}
    with subprocess.Popen(host.inside(["bash", "--norc", "--noprofile", "-i"]), env=env, stdin=theirs,
                          stdout=theirs, stderr=theirs, start_new_session=True) as shell:
        os.close(theirs)
        read_until(ours, b"ready> ")
        os.write(ours, f"source {FOLDER}/yoke.bash; cd {lab.dir}\n".encode())
        read_until(ours, b"ready> ")
        os.write(ours, b"yoke agent --config unl\t")
        read_until(ours, b"unlike\\ \\$\\(true\\).json ")
        shell.kill()
    os.close(ours)


def wait_completed(host, words, wanted):
    """Where nodes are wanted, the agent of a busy host may have said nothing in time."""
    wait_for(f"{wanted} after {words}", lambda: completed(host, *words) == wanted,
             explain=lambda: f"offered: {completed(host, *words)}")


def completed(host, *words):
    """What `yoke complete` prints, without what each of it is."""
    done = case.exits(agent.yoke(host, "complete", "--", *words), 0, f"complete {words}")
    return [line.split("\t")[0] for line in done.out.splitlines()]


def test_the_place_on_the_line_decides_what_is_offered(lab):
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    host, config = dec.host, str(dec.config_file)
    for words, wanted in (
            (["pair", "--config", config, ""], ["dec"]),
            (["pair", f"--config={config}", ""], ["dec"]),
            (["pair", "--config", "=", config, ""], ["dec"]),  # as bash splits it
            (["pair", "--json", "dec", "--timeout", "5", "--config", config, "e"], ["enc"]),
            (["unpair", "--psk-file", str(dec.key_file), ""], ["dec"]),
            (["pair", ""], []),  # the site has a key
            (["snoop", "--config", config, "--media", ""], ["enc"]),
            (["snoop", "--media", "--topology", ""], ["text", "dot", "svg", "json"]),
            (["add", "source", "x", "--size", ""], ["auto", "1280x720", "1920x1080"]),
            (["pair", "--wait", "=", ""], ["applied", "active"]),
            (["list", "--for", ""], []),
            (["agent", "--conf", ""], [":files"]), (["add", "source", "a", "--from", ""], [":files"]),
            (["keygen", ""], [":files"]), (["agent", "--config", ""], [":files"]),
            (["nonsense", ""], [])):
        wait_completed(host, words, wanted)
    case.true({"--wait", "--blind"} <= set(completed(host, "pair", "--")), "options of pair")
    for words in (["pair", "dec", "enc", ""], ["pair", "--"], ["snoop", "--media", "-"]):
        case.true({"--config", "--json", "--help"} <= set(completed(host, *words)), f"options after {words}")


def test_nodes_come_from_the_first_configuration_unless_one_is_named(lab):
    dec = case.decoder(lab)
    etc = lab.dir / "etc"
    (etc / "yoke").mkdir(parents=True)
    (etc / "yoke/dec.json").write_text(json.dumps(dec.config))
    case.equal(completed(dec.host, "why", ""), [], "without a configuration")
    dec.host.run(["mount", "--bind", etc, "/etc"])
    wait_completed(dec.host, ["why", ""], ["dec"])
