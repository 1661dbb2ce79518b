"""The examples in the man pages and in --help are valid command lines."""

import concurrent.futures
import re
import shlex
import subprocess

import agent
import lab as lab_module
from case import equal, exits, true

USAGE = 64
# Runs a command without privileges in a root of its own: read-only programs, empty scratch folders, no devices, and a
# network without an interface. Arguments: an empty folder, the build folder, the command.
SANDBOX = """
mount -t tmpfs tmpfs "$1"; cd "$1"
mkdir -p usr build proc dev etc/yoke run tmp var/lib work
for name in bin sbin lib lib64; do
    if [ -L /$name ]; then cp -P /$name .; elif [ -d /$name ]; then mkdir $name; mount --bind -o ro /$name $name; fi
done
mount --bind -o ro /usr usr; mount --bind -o ro "$2" build
mount -t proc -o ro proc proc 2>/dev/null || { mount --rbind /proc proc; mount -o remount,bind,ro proc; }
touch dev/null; mount --bind /dev/null dev/null
shift 2
exec unshare --root=. --wd=/work setpriv --bounding-set=-all --inh-caps=-all --no-new-privs "$@"
"""


def commands_in(text):
    """The yoke commands of all indented example lines, as tuples of arguments."""
    for line in re.findall(r"^ +((?:sudo |.* \| )?yoke .*)", text.replace("\\\n", " "), re.MULTILINE):
        for stage in line.split(" | "):
            words = shlex.split(re.sub(r" [<>]+ ?\S+", "", stage), comments=True)
            if "yoke" in words:  # it may follow ssh
                yield tuple(words[words.index("yoke") + 1 :])


def man_examples():
    for page in sorted((lab_module.ROOT / "docs/man").iterdir()):
        text = page.read_text(encoding="utf-8")
        for escape, plain in (("\\-", "-"), ("\\(aq", "'"), ("\\(dq", '"'), ("\\&", ""), ("\\e", "\\")):
            text = text.replace(escape, plain)
        yield from commands_in(text)


def help_examples():
    def help_of(*verb):
        return lab_module.command([agent.YOKE, *verb, "--help"], env=lab_module.environment(agent.SANITIZER_ENV))

    verbs = re.findall(r"^  ([a-z]+) ", help_of(), re.MULTILINE)
    true({"add", "snoop", "relay"} <= set(verbs), f"the commands: {verbs}")
    for verb in verbs:
        yield from commands_in(help_of(verb))


def script_for(words):
    """The shell command that runs an example on a host with a site key and without systemd."""
    line = shlex.join(["yoke", *words, *(["--no-service"] if words[0] == "add" else [])])
    return {"keygen": line, "join": f"yoke keygen; yoke invite | {line}"}.get(words[0], f"yoke keygen; {line}")


def is_refused(done):
    """A node or program that does not exist has the status of a usage error, but is looked up only for a valid
    command line."""
    is_absent = "no such node on this host" in done.err or re.search(r'--command: "/[^"]*" was not found', done.err)
    return (done.exit == USAGE and not is_absent) or not 0 <= done.exit <= 78


def run_isolated(lab, script):
    argv = [
        *lab_module.unshare_command()[:-1],
        "--pid",
        "--ipc",
        "--uts",
        "--kill-child",
        "sh",
        "-ec",
        SANDBOX,
        "sh",
        lab.dir,
        lab_module.BUILD,
        "sh",
        "-c",
        script,
    ]
    done = subprocess.run(
        argv,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
        start_new_session=True,
        env={"PATH": "/build:/usr/sbin:/usr/bin:/sbin:/bin", **agent.SANITIZER_ENV},
        timeout=lab_module.TOOL_LIMIT_S,
    )
    return agent.Result(done, 0)


def test_no_example_is_a_usage_error(lab):
    exits(run_isolated(lab, "yoke keygen"), 0, "a valid command")
    exits(run_isolated(lab, "yoke snoop --check -q"), USAGE, "an invalid command")
    from_man, from_help = set(man_examples()), set(help_examples())
    true({"pair", "snoop", "join"} <= {words[0] for words in from_man}, f"examples of the man pages: {from_man}")
    true({"add", "schedule"} <= {words[0] for words in from_help}, f"examples of --help: {from_help}")
    examples = sorted(from_man | from_help)
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        results = dict(
            zip(examples, pool.map(lambda words: run_isolated(lab, script_for(words)), examples), strict=True)
        )
    equal(
        {shlex.join(words): done.err for words, done in results.items() if is_refused(done)},
        {},
        "refused or crashed examples",
    )
