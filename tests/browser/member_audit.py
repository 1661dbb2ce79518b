"""Complains in the browser's console if a message or a dialog's error begins with a member of the API."""

import functools
import json
import pathlib
from collections.abc import Iterator

from browser import Browser

OPENAPI = pathlib.Path(__file__).resolve().parents[2] / "src/servers/control/openapi.json"
WATCH = """(members) => {
  const reported = new Set();
  new MutationObserver(() => {
    for (const {textContent: text} of document.querySelectorAll(".toast small > span, .form-problem, .notice > p")) {
      if (members.includes(text.match(/^(\\w+)(\\[\\d+\\]|\\.\\w+)*: /)?.[1]) && !reported.has(text)) {
        reported.add(text);
        console.error("This text begins with a member of the API: " + text);
      }
    }
  }).observe(document, {subtree: true, childList: true, characterData: true});
}"""


def members_in(node: object) -> Iterator[str]:
    if isinstance(node, dict):
        yield from node.get("properties", {})
        node = list(node.values())
    if isinstance(node, list):
        for child in node:
            yield from members_in(child)


@functools.cache
def script() -> str:
    members = sorted(set(members_in(json.loads(OPENAPI.read_text()))))
    return f"({WATCH})({json.dumps(members)})"


def watch(browser: Browser) -> None:
    """For each page that is opened from now on."""
    browser.devtools("Page.addScriptToEvaluateOnNewDocument", source=script())
