"""make manual: the pages in a browser without a network, and links that must fail the build."""

import base64
import pathlib
import re
import subprocess
import zipfile

import case
from browser import Browser
from case import equal, true
from download import NAME
from lab import ROOT, Lab

TASK_GROUPS = ["Install", "Devices", "Control", "Operate"]
SIDEBAR = """return [...document.querySelectorAll('.sidebar-tree .caption')].map((caption) =>
    [caption.textContent, [...caption.nextElementSibling.querySelectorAll('a')].map((link) => link.textContent)])"""
INDEX = (
    "# Manual\n\n| Topic | For | Steps | Rules |\n|---|---|---|---|\n| **Install** | | | |\n| A | b | [A]({page}) | |\n"
)


def build(source: pathlib.Path, folder: pathlib.Path) -> subprocess.CompletedProcess[str]:
    if subprocess.call(["/usr/bin/python3", "-c", "import furo, myst_parser"], stderr=subprocess.DEVNULL) != 0:
        raise case.Skip("Sphinx is not installed; run tools/deps manual")
    command = [ROOT / "tools/manual/build", folder]
    return subprocess.run(command, cwd=source, capture_output=True, text=True, check=False)


def check_sidebar(browser: Browser) -> None:
    groups = dict(browser.run(SIDEBAR))
    equal(list(groups), [*TASK_GROUPS, "Reference", "Develop"], "the groups of the sidebar")
    for group, label in (("Control", "Staff guide"), ("Install", "Checklist"), ("Reference", "Box rules")):
        equal([name for name, labels in groups.items() if label in labels], [group], f"the groups with {label}")


def test_the_unpacked_archive_works_from_a_disk(lab: Lab) -> None:
    done = build(ROOT, lab.dir / "built")
    equal(done.returncode, 0, done.stderr)
    with zipfile.ZipFile(lab.dir / f"built/{NAME}-manual.zip") as archive:
        archive.extractall(lab.dir / "My Downloads")
    site = (lab.dir / f"My Downloads/{NAME}-manual").as_uri()
    with Browser(lab, lab.host("laptop")) as browser:
        browser.open(f"{site}/index.html")
        browser.wait("the index", lambda: browser.texts("h1") == ["Manual"])
        check_sidebar(browser)

        browser.open(f"{site}/search.html?q=no+sound")
        browser.wait("a result", lambda: any("Troubleshooting" in text for text in browser.texts("ul.search li")))

        browser.open(f"{site}/docs/control/staff-guide.html")
        equal(browser.run("return [...document.images].map((one) => one.naturalWidth > 0)"), [True] * 2, "pictures")
        printed = base64.b64decode(browser.command("POST", "/print", {}))
        equal(len(re.findall(rb"/Type /Page\b", printed)), 2, "the pages of the printed staff guide")

        browser.size(390, 800)
        browser.open(f"{site}/docs/reference/configuration.html")
        true(browser.run("return document.documentElement.scrollWidth <= innerWidth"), "a phone scrolls the page")


test_the_unpacked_archive_works_from_a_disk.limit_s = 900


def test_a_broken_link_fails_the_build(lab: Lab) -> None:
    source, folder = lab.dir / "source", lab.dir / "built"
    page, gone, glossary = (f"{name}.md" for name in ("a", "gone", "reference/glossary"))
    (source / "docs/reference").mkdir(parents=True)
    for name, text in (
        ("VERSION", "1.0"),
        ("LICENSE", ""),
        ("README.md", "# yoke"),
        ("docs/README.md", INDEX.format(page=page)),
        ("docs/reference/glossary.md", "# Glossary\n\n## Box"),
    ):
        (source / name).write_text(text)
    for link, named in (
        (f"[a]({gone})", gone),
        (f"[a]({glossary}#gone)", "gone"),
        ("![a](gone.png)", "gone.png"),
        ('<picture>\n<source srcset="gone.png">\n</picture>', "gone.png"),
        ("![a](https://example.invalid/gone.png)", "example.invalid"),
    ):
        (source / "docs" / page).write_text(f"# A\n\n{link}\n")
        done = build(source, folder)
        true(done.returncode == 1 and "docs/a." in done.stderr and named in done.stderr, f"{link}: {done}")
        equal(list(folder.iterdir()), [], f"what is written with {link}")
    (source / "docs" / page).write_text(f"# A\n\n[a]({glossary}#box), [b](https://example.invalid)\n")
    equal(build(source, folder).stderr, "", "the errors of a good page")
    true(zipfile.is_zipfile(folder / "yoke-1.0-manual.zip"), "no archive")
