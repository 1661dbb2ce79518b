"""Finds what no page may show: cut-off text, raw JSON, protocol codes and retired terms."""

import re

from lab import ROOT

# Text that leaves a box which clips it or is drawn around it. Lists may scroll, a toast opens its details,
# and layout_audit checks that a tile or a source has its whole text in a title.
CUT_OFF = """const found = new Set(), walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT),
    range = new Range();
for (let node; (node = walker.nextNode());) {
  const parent = node.parentElement;
  if (!node.data.trim() || !parent.checkVisibility() ||
      parent.closest(".unseen, .toast small, .tile .cut, .source .cut, .action-count, #selection-hint")) continue;
  range.selectNodeContents(node);
  const text = range.getBoundingClientRect(), leading = parseFloat(getComputedStyle(parent).fontSize) / 5;
  for (let e = parent; e; e = e.parentElement) {
    const style = getComputedStyle(e), box = e.getBoundingClientRect();
    if (/auto|scroll/.test(style.overflow)) break;
    if ((style.overflow !== "visible" || /strict|paint/.test(style.contain) ||
        e.matches("button, summary, th, td, body")) &&
        (Math.max(box.left - text.left, text.right - box.right) > 0.1 ||
            Math.max(box.top - text.top, text.bottom - box.bottom) > leading)) {
      found.add(parent.closest(".keeps-end")?.textContent ?? node.data);
    }
  }
}
const canvas = document.createElement("canvas").getContext("2d");
for (const e of document.querySelectorAll("select, input:placeholder-shown")) {
  const text = e.placeholder ?? e.selectedOptions[0]?.text ?? "";
  canvas.font = getComputedStyle(e).font;
  if (e.checkVisibility() && canvas.measureText(text).width > e.clientWidth - (e.placeholder ? 20 : 36))
      found.add(text);
}
return [...found]"""
ALL_TEXT = """return [document.body.innerText, ...[...document.querySelectorAll("[title], [aria-label]")]
  .flatMap((e) => [e.title, e.getAttribute("aria-label")])].join("\\n")"""


def codes(macro, table="protocol.def"):
    return re.findall(rf'^{macro}\(\w+, "([^"]+)"', (ROOT / "src/core/wire" / table).read_text(), re.MULTILINE)


EVENTS, REASONS = codes("YK_EVENT"), codes("YK_REASON")
# code: label, without the warnings, which are never a verdict
FAULT_LABELS = dict(
    re.findall(
        r'^YK_FAULT\(\w+,\s+"([^"]+)",\s+\w+,\s+(?!NONE)\w+,\s+"([^"]+)"',
        (ROOT / "src/core/wire/faults.def").read_text(),
        re.MULTILINE,
    )
)
SLUGS = [
    code
    for code in (*EVENTS, *REASONS, *codes("YK_FAULT", "faults.def"), "node-new", "node-gone", "no-previous")
    if "-" in code
]
RETIRED = ["salvos?", "consumers?", "producers?", "not heard", "not reached", "said goodbye", "in trouble"]
FORBIDDEN = re.compile(
    r'[{\[]"|\{\}|\[object |-[0-9a-f]{16}\b|(?<![\w-])(?:undefined|NaN|' + "|".join(SLUGS + RETIRED) + r")(?![\w-])",
    re.IGNORECASE,
)


def findings(page, long_names):
    """Text that contains one of `long_names` may be cut."""
    return {
        "cut off": [text for text in page.run(CUT_OFF) if not any(name in text for name in long_names)],
        "jargon": sorted({line for line in page.run(ALL_TEXT).splitlines() if FORBIDDEN.search(line)}),
    }
