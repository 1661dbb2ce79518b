"""Sphinx's configuration for tools/manual/build. The sidebar is derived from the tables in the manual's indexes."""

import re
from typing import Any

project = "yoke"
language = "en"
root_doc = "docs/README"
extensions = ["myst_parser"]
smartquotes = False  # they would turn --option into a dash
highlight_language = "none"
myst_heading_anchors = 4
myst_enable_extensions = ["tasklist", "html_image"]

html_theme = "furo"
html_static_path = ["static"]
html_css_files = ["manual.css"]
# Debian's build of the theme does not follow the system's dark mode by itself.
DARK_MODE = """addEventListener("DOMContentLoaded", () => {
  if (matchMedia("(prefers-color-scheme: dark)").matches) document.body.dataset.theme = "dark";
})"""
html_js_files = [("", {"body": DARK_MODE})]
html_use_index = False
html_copy_source = False
html_show_copyright = False

PAGE_LINK = re.compile(r"\[([^]]+)\]\(([^)#]+)\.md\)")  # a link to a section gets no entry
REFERENCE, DEVELOPMENT = "Reference", "Develop"


def sidebar(index: str) -> dict[str, dict[str, str]]:
    """The labels by page, for each group: the task pages, then the reference, then the pages for developers."""
    groups: dict[str, dict[str, str]] = {"": {"../README": "Overview"}}
    reference = {"reference/glossary": "Glossary"}
    group = ""
    for topic, _, steps, rules in re.findall(r"^\|(.*)\|(.*)\|(.*)\|(.*)\|$", index, re.MULTILINE):
        if heading := re.search(r"\*\*(.+)\*\*", topic):
            group = heading[1]
        pages = groups.setdefault(group, {})
        for cell, labels in ((steps, pages), (rules, pages if group == DEVELOPMENT else reference)):
            labels.update((page, label) for label, page in PAGE_LINK.findall(cell))
    development = groups.pop(DEVELOPMENT, {})
    return groups | {REFERENCE: reference, DEVELOPMENT: development}


def toctree(caption: str, labels: dict[str, str]) -> str:
    options = [":hidden:", ":titlesonly:", *([f":caption: {caption}"] if caption else [])]
    entries = [f"{label} <{page}>" for page, label in labels.items()]
    return "\n".join(["", "```{toctree}", *options, "", *entries, "```", ""]) if entries else ""


def adapt(_app: Any, name: str, source: list[str]) -> None:
    """Sphinx cannot link to a folder, and rejects code in a language that it cannot highlight."""
    source[0] = re.sub(r"(?m)^( *```)\w+$", r"\1", source[0].replace("](adr)", "](/docs/adr/README.md)"))
    if name == root_doc:
        source[0] += "".join(toctree(*group) for group in sidebar(source[0]).items())
    elif name in ("docs/api/README", "docs/spec/README"):
        rows = re.findall(rf"(?m)^\| {PAGE_LINK.pattern}", source[0])
        source[0] += toctree("", {page: label for label, page in rows})
    elif re.match(r"docs/adr/\d", name):  # their own index lists them, and they would crowd a user's search
        source[0] = f"---\norphan: true\nnosearch: true\n---\n{source[0]}"


def setup(app: Any) -> None:
    app.connect("source-read", adapt)
