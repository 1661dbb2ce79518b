"""Walks through the page with the Tab key, and finds what a keyboard cannot reach or whose focus cannot be seen."""

# Arrow keys move within a group, so Tab needs to reach only one of its controls.
START = """const GROUPS = "[role=toolbar], [role=grid], .device-rows, .week, .monitor-nodes";
const STOPS = "button, a[href], summary, input, select, textarea, [tabindex='0']";
const scope = document.querySelector("dialog[open]") ?? document.body, reached = new Set(), unseen = new Set();
const nameOf = (e) => (e.getAttribute("aria-label") || e.textContent.trim() || e.id || e.type || e.tagName)
    .slice(0, 30);
const all = (selector) => [...scope.querySelectorAll(selector)]
    .filter((e) => e.checkVisibility({visibilityProperty: true}) && !e.closest("[inert], :disabled"));
const note = ({target}) => {
  reached.add(target);
  if (target.matches(STOPS) && getComputedStyle(target).outlineStyle === "none") unseen.add(nameOf(target));
};
const isReached = (e) => reached.has(e) || [...reached].some((other) => e.closest(GROUPS)?.contains(other));
addEventListener("keyup", note, true);
window.walk = {
  length: () => all(STOPS).filter((e) => e.tabIndex >= 0).length,
  missed: () => all(STOPS).filter((e) => !isReached(e)).map(nameOf),
  end() {
    removeEventListener("keyup", note, true);
    return {"not reached": this.missed(), "focus not visible": [...unseen],
      "for the pointer only": all("*").filter((e) => !e.closest(STOPS + ", label, [tabindex]") &&
          getComputedStyle(e).cursor === "pointer").map(nameOf)};
  }}"""
OTHER_STOPS = 6  # the browser's own, areas that scroll, and the parts of a time or date


def findings(page):
    page.settle()
    page.run(START)
    for _ in range(2):  # a control that appears during the first round may already have been passed
        if page.run("return walk.missed()"):
            page.keys(*["Tab"] * (page.run("return walk.length()") + OTHER_STOPS))
    return page.run("return walk.end()")
