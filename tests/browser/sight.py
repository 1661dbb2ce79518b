"""What a person really sees: the letters that are neither clipped nor under an ellipsis, and the tiles in view."""

# letters(element) gives each letter with its box, and whether it is seen. Scrolling hides nothing.
LETTERS = """const all = (selector, root = document) => [...root.querySelectorAll(selector)]
    .filter((e) => e.checkVisibility({visibilityProperty: true}));
const range = new Range();
function windowOf(e) {
  const style = getComputedStyle(e), box = e.getBoundingClientRect();
  if (e === document.body || /auto|scroll/.test(style.overflow)) return () => true;
  if (style.clipPath !== "none") return () => false;
  const outer = windowOf(e.parentElement);
  if (style.overflow === "visible" && !e.matches("button, th")) return outer;
  range.selectNodeContents(e);
  const hasEllipsis = style.textOverflow === "ellipsis" && !e.firstElementChild &&
      range.getBoundingClientRect().width > box.width + 0.001;
  const right = box.right - (hasEllipsis ? parseFloat(style.fontSize) : 0);
  return (ink) => outer(ink) && ink.left >= box.left && ink.right <= right && ink.top >= box.top &&
      ink.bottom <= box.bottom;
}
function letters(element) {
  const found = [], walker = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
  for (let node; (node = walker.nextNode());) {
    if (!node.parentElement.checkVisibility({visibilityProperty: true})) continue;
    const shows = windowOf(node.parentElement);
    for (const {0: text, index} of node.data.matchAll(/\\S\\s*/g)) {
      range.setStart(node, index);
      range.setEnd(node, index + 1);
      const {x, y, width, height} = range.getBoundingClientRect();
      const ink = new DOMRect(x + 0.5, y + height * 0.15, width - 1, height * 0.7).toJSON();
      found.push({node, text, ink, isSeen: shows(ink)});
    }
  }
  return found;
}
const meet = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
"""
READ = """return all(arguments[0]).map(letters).map((found) => [found.map(({text}) => text).join(""),
  found.map(({text, isSeen}) => isSeen ? text : "~").join("").replace(/~+/g, "~")])"""
OVERLAPS = """return all(arguments[0]).flatMap((area) => {
  const seen = letters(area).filter(({isSeen}) => isSeen);
  const covers = [...seen, ...all(".tile-marks > *", area).map((node) => ({node, ink: node.getBoundingClientRect()}))];
  return [...new Set(seen.flatMap((a) => covers.filter((b) => meet(a.ink, b.ink) && !b.node.contains(a.node))
      .map((b) => `${a.node.data} / ${b.node.textContent}`)))];
})"""
TILES_IN_VIEW = """const {bottom} = byId("rooms").getBoundingClientRect();
return [...document.querySelectorAll(".tile")].filter((e) => e.getBoundingClientRect().bottom <= bottom).length"""


def read(page, selector):
    """The text of each such element, and what is seen of it, with "~" for each cut."""
    return page.run(LETTERS + READ, selector)


def overlaps(page, selector):
    """The texts within each such element that lie under another text or under a tile's mark."""
    return page.run(LETTERS + OVERLAPS, selector)


def tiles_in_view(page):
    return page.run(TILES_IN_VIEW)
