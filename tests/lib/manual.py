"""Reads the commands in the manual, so that tests can run them as written."""

import pathlib
import re

ROOT = pathlib.Path(__file__).resolve().parents[2]


def text(page, heading=None):
    """The whole page, or one second-level section."""
    whole = (ROOT / page).read_text(encoding="utf-8")
    return whole if heading is None else whole.split(f"\n## {heading}\n")[1].split("\n## ")[0]


def blocks(page, heading=None, language="sh"):
    found = re.findall(rf"^```{language}\n(.*?)^```", text(page, heading), re.MULTILINE | re.DOTALL)
    assert found, f"{page}, {heading}: no {language} block"
    return found


def session(page, heading=None):
    """(machine, prompt, command, output) for each command in the console blocks."""
    lines = "".join(blocks(page, heading, "console"))
    return re.findall(r"^(\w*)([#$]) (.*)\n((?:(?!\w*[#$] ).*\n)*)", lines, re.MULTILINE)
