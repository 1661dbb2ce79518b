"""The README's section on the agent, typed into a terminal."""

import re

import manual
from case import equal, true
from lab import wait_for

HEADING = "Run the agent alone"


def lines_without_figures(text):
    return [" ".join(re.sub(r"cli-\S+|\S*\d\S*( m?s\b| [kM]b/s)?", "N", line).split()) for line in text.splitlines()]


def follow(terminal, look=lambda: None):
    """`look` is called while the stream flows."""
    start, end = manual.blocks("README.md", HEADING)
    unseen = set(lines_without_figures(manual.blocks("README.md", HEADING, "text")[0]))
    folder = terminal.run("pwd")

    def prints_the_excerpt(commands):
        # A busy host makes gaps in the stream.
        unseen.difference_update(lines_without_figures(re.sub(r"(?<=b/s, ).*", "no gaps", terminal.run(commands))))
        return not unseen

    if not prints_the_excerpt(start):  # the snoopers listen for a fixed time
        wait_for(
            "the README's excerpt",
            lambda: prints_the_excerpt(start[start.index("yoke snoop") :]),
            explain=lambda: unseen,
        )
    look()
    equal(terminal.run("stat -c %a . cam.json tv.json").split(), ["700", "600", "600"], "the modes")
    logs = terminal.run("cat cam.log tv.log")
    true("receiving the stream" in logs and "exited" not in logs, logs)
    terminal.run(f"{end}wait $cam && wait $tv")
    equal(terminal.run("jobs -r; pwd").splitlines()[0], folder.strip(), "the directory, and no job")
