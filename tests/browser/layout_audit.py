"""Finds layout faults that axe-core does not: small targets, overflow and slow transitions."""

CHECK = """const found = {"small targets": new Set(), "outside the window": new Set(),
    "cut without a title": new Set(), "slow transitions": new Set()};
const nameOf = (e) => (e.getAttribute("aria-label") || e.textContent.trim() || e.id || e.type || e.tagName)
    .slice(0, 30);
const isShown = (e) => e.checkVisibility({visibilityProperty: true}) && !e.closest(".unseen");
const scrolls = (e) => Boolean(e) && (/auto|scroll/.test(getComputedStyle(e).overflow) || scrolls(e.parentElement));
for (const control of document.querySelectorAll("button, a[href], summary, input, select, textarea")) {
  if (!isShown(control)) continue;
  // A label extends its checkbox, and a button under the title extends over the title.
  const target = control.matches("[type=checkbox], [type=radio]") && control.closest("label") ||
      control.matches(".subtitle-button") && control.offsetParent || control;
  const box = target.getBoundingClientRect();
  if (Math.min(box.width, box.height) < 43.5) found["small targets"]
      .add(`${nameOf(target)}: ${Math.round(box.width)}x${Math.round(box.height)}`);
  if ((Math.min(box.left, box.top, innerWidth - box.right, innerHeight - box.bottom) < -1) &&
      !scrolls(target.parentElement)) found["outside the window"].add(nameOf(target));
}
for (const e of document.querySelectorAll("body *:not(svg *)")) {
  if (!isShown(e)) continue;
  const style = getComputedStyle(e);
  if (style.transitionDuration.split(",").some((time) => parseFloat(time) > 0.15))
      found["slow transitions"].add(nameOf(e));
  if (style.textOverflow === "ellipsis" && !e.matches("input, select") && e.scrollWidth > e.clientWidth + 1 &&
      !["aria-label", "title"].some((name) => e.closest(`[${name}]`)?.getAttribute(name).includes(e.textContent)))
          found["cut without a title"].add(nameOf(e));
}
const page = document.documentElement;
return {...Object.fromEntries(Object.entries(found).map(([kind, names]) => [kind, [...names]])),
  "the document scrolls": page.scrollHeight > page.clientHeight + 1 || page.scrollWidth > page.clientWidth + 1}"""


def findings(page):
    return page.run(CHECK)
