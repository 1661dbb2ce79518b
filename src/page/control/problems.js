// problems.js - the problem count in the header of every tab, and the list that it opens.

/** @typedef {{id: string, title: string, text: string, screens: string[]}} Problem */

const PROBLEMS_MAX = 100;

const problemPopup = nest(make("details", "popup"), nest(make("summary", "button danger"), glyph("failed"), nest(make("span"), make("span"), make("small"))), make("div", "card"));
const problemSlot = byId("head-tools").appendChild(nest(make("div", "troubles"), problemPopup));
problemPopup.addEventListener("toggle", wantRender);

/**
 * @param {{id: string, own?: FaultyDevice, affected: FaultyDevice[]}} group
 * @returns {Problem}
 */
function describeProblem({ id, own, affected }) {
  if (own && isCutOff(own)) {
    const cut = idsOf([own, ...affected]).filter((/** @type {string} */ one) => model.screens.has(one));
    return { id, title: cutOffTitle({ own, affected }), text: deviceFaultText(own) + (cut.length > 0 ? `\nAffected: ${screensText(cut)}` : ""), screens: cut };
  }
  if (own && model.screens.has(id)) {
    return { id, title: screenName(id), text: faultText(own), screens: [id] };
  }
  const screens = idsOf(affected);
  const text = own ? deviceFaultText(own) : faultText(affected[0]);
  return { id, title: sourceName(id) + (screens.length > 0 ? ` (${count(screens.length, "screen")})` : ""), text: text + (screens.length > 0 ? `\nAffected: ${screensText(screens)}` : ""), screens };
}

/**
 * Selects the screens on the Screens tab, so that the next press gives them another source.
 * @param {string[]} ids
 */
function goToScreens(ids) {
  const screens = ids.map((id) => model.screens.get(id)).filter(Boolean);
  location.hash = "screens";
  renderFrame();
  if (screens.length > 0 && !wall.element.hidden) {
    const [first] = screens;
    changeSelection({ screens: new Set(idsOf(screens)), source: undefined, anchor: first.id });
    openRoom(screens.every((screen) => screen.room === first.room) ? first.room : undefined);
    wallTiles().find((tile) => tile.rowKey === first.id)?.focus();
  }
}

function renderProblems() {
  const [summary, list] = problemPopup.children;
  const affected = screenList().filter(hasProblem);
  const groups = groupProblems([...sourceList().filter(faultOf), ...affected]);
  const walls = wallProblems();
  const create = () => {
    const row = nest(make("button"), make("b"), make("span"));
    return onPressOf(row, () => goToScreens(row.screens));
  };
  /** @type {(row: HTMLElement & {screens: string[]}, problem: Problem) => void} */
  const update = (row, { title, text, screens }) => {
    row.screens = screens;
    setText(row.firstChild, title);
    setText(row.lastChild, text);
  };
  // Without a network every device appears offline. A bar names the real cause.
  setHidden(problemPopup, groups.length + walls.length === 0 || model.notes.some((note) => note.what === "network"));
  problemPopup.open &&= !problemPopup.hidden;
  setText(summary.lastChild.firstChild, count(groups.length + walls.length, "problem"));
  setText(summary.lastChild.lastChild, affected.length > 0 ? "on " + count(affected.length, "screen") : "");
  setRows(list, problemPopup.open ? [...groups.slice(0, PROBLEMS_MAX).map(describeProblem), ...walls] : [],
    (/** @type {Problem} */ problem) => problem.id, create, update);
}
