// problems.js - the problem count in the header of every tab, and the list that it opens.

/** @typedef {{id: string, title: string, text: string, screens: string[]}} Problem */

const PROBLEMS_MAX = 100;

const problemPopup = nest(make("details", "popup"), nest(make("summary", "button danger"), glyph("failed"), nest(make("span"), make("span"), make("small"))), make("div", "card"));
const problemSlot = byId("head-tools").appendChild(nest(make("div", "troubles"), problemPopup));
problemPopup.addEventListener("toggle", wantRender);

/** @typedef {{key: string, id: string, own?: FaultyDevice, affected: FaultyDevice[], isOutage: boolean}} ProblemGroup */

/**
 * Describes a host or a network that is down.
 * @param {ProblemGroup} group
 * @returns {Problem}
 */
function describeOutage({ key, id, own, affected }) {
  const devices = own ? [own, ...affected] : affected;
  const screens = idsOf(devices).filter((/** @type {string} */ one) => model.screens.has(one));
  const impact = screens.length > 0 ? `\nAffected: ${screensText(screens)}` : "";
  if (own && isCutOff(own)) {
    return { id: key, title: cutOffTitle({ own, affected }), text: deviceFaultText(own) + impact, screens };
  }
  if (!own) { // the sources belong to other rooms
    return { id: key, title: `Several sources (${count(screens.length, "screen")})`, text: faultText(affected[0]) + impact, screens };
  }
  const check = own.verdict.code === "host-down" ? "Check the host's power and network cable." : "Check that the host is on and connected, and that its agents are running.";
  const advice = isServerClockWrong() ? offlineAdvice() : check;
  const title = `Host of ${model.screens.has(id) ? screenName(id) : sourceName(id)} (${deviceCountText(devices.length - screens.length, screens.length)})`;
  return { id: key, title, text: `${own.verdict.label}${sinceText(own)}. ${advice}${impact}`, screens };
}

/**
 * @param {ProblemGroup} group
 * @returns {Problem}
 */
function describeProblem(group) {
  const { key, id, own, affected } = group;
  if (group.isOutage || isCutOff(own)) {
    return describeOutage(group);
  }
  if (own && model.screens.has(id)) {
    return { id: key, title: screenName(id), text: faultText(own), screens: [id] };
  }
  const screens = idsOf(affected);
  const text = own ? deviceFaultText(own) : faultText(affected[0]);
  return { id: key, title: sourceName(id) + (screens.length > 0 ? ` (${count(screens.length, "screen")})` : ""), text: text + (screens.length > 0 ? `\nAffected: ${screensText(screens)}` : ""), screens };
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
