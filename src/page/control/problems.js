// problems.js - the problem count in the header of every tab, and the list that it opens.

/** @typedef {{id: string, title: string, text: string, screens: string[], device?: string}} Problem `device` is the one to check */

const PROBLEMS_MAX = 100;

const problemPopup = byId("problem-area").appendChild(
  nest(
    Object.assign(make("details", "popup"), { id: "problems", hidden: true }),
    nest(make("summary", "button"), glyph("alert"), nest(make("span"), make("span"), make("small"))),
    nest(make("div", "card"), Object.assign(make("div"), { id: "notices" }), make("div")),
  ),
);
problemPopup.addEventListener("toggle", wantRender);

/** @typedef {{key: string, id: string, own?: FaultyDevice, affected: FaultyDevice[], isOutage: boolean}} ProblemGroup */

/**
 * Describes a host, a switcher or a network that is down.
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
  if (own && failedSwitcherTitle(own)) {
    const title = `${failedSwitcherTitle(own)} (${screenCountText(screens)})`;
    return { id: key, title, text: deviceFaultText(own) + impact, screens };
  }
  if (!own) {
    // the sources belong to other rooms
    return {
      id: key,
      title: `Several sources (${screenCountText(screens)})`,
      text: faultText(affected[0]) + impact,
      screens,
    };
  }
  const check =
    droppedText(own) ||
    (own.box || own.verdict.code === "host-down" || !hasRole("operator")
      ? sentence(own.verdict.remedy)
      : "Check that the host is on and connected, and that its agents are running.");
  const advice = isServerClockWrong() ? offlineAdvice() : check;
  const appliances = devices.some(isUncontrolled)
    ? "Its appliances stay on their channels, but cannot be controlled. "
    : "";
  const host = model.screens.has(own.box)
    ? screenName(own.box)
    : `Host of ${model.screens.has(id) ? screenName(id) : sourceName(id)}`;
  const title = `${host} (${deviceCountText(
    screens.map((/** @type {string} */ one) => model.screens.get(one)),
    devices.length - screens.length,
  )})`;
  return { id: key, title, text: `Offline${sinceText(own)}. ${appliances}${advice}${impact}`, screens };
}

/**
 * @param {ProblemGroup} group
 * @returns {Problem}
 */
function describeProblem(group) {
  const { key, id, own, affected } = group;
  const device = own && id;
  if (group.isOutage || isCutOff(own)) {
    return describeOutage(group);
  }
  if (own && model.screens.has(id)) {
    return { id: key, title: screenName(id), text: faultText(own), screens: [id], device };
  }
  const screens = idsOf(affected);
  const text = own ? deviceFaultText(own) : faultText(affected[0]);
  return {
    id: key,
    title: sourceName(id) + (screens.length > 0 ? ` (${screenCountText(screens)})` : ""),
    text: text + (screens.length > 0 ? `\nAffected: ${screensText(screens)}` : ""),
    screens,
    device,
  };
}

/** @typedef {HTMLElement & {screens: string[]}} ProblemRow */

function makeProblemRow() {
  const row = make("div", "problem");
  const link = nest(make("a", "button icon"), glyph("right"));
  return nest(
    row,
    onPressOf(nest(make("button"), glyph("warning"), make("b"), make("span", "quiet")), () =>
      frame.tabs.find((tab) => tab.goToScreens).goToScreens(row.screens),
    ),
    link,
  );
}

/** @param {string[]} ids */
const areAnyDark = (ids) => ids.some((id) => model.screens.has(id) && lacksPicture(model.screens.get(id)));

/** @type {(row: ProblemRow, problem: Problem) => void} */
function updateProblemRow(row, { title, text, screens, device }) {
  const [words, link] = row.children;
  const isRed =
    areAnyDark(screens) || (model.sources.has(device) && deviceSeverity(model.sources.get(device)) === "red");
  row.screens = screens;
  setAttribute(row, "data-tone", isRed ? "red" : "amber");
  setAttribute(words.firstChild.firstChild, "d", GLYPHS[isRed ? "nopicture" : "warning"]);
  setText(words.children[1], title);
  setText(words.children[2], text);
  setHidden(link, !deviceAddress(device));
  setAttribute(link, "href", deviceAddress(device));
  setAttribute(link, "aria-label", `Open ${title} in Devices`);
}

/** @param {object[]} notices bars that are not urgent */
function renderProblems(notices) {
  const [
    summary,
    {
      children: [noticeList, list],
    },
  ] = problemPopup.children;
  // Without a network every device appears offline. A bar names the real cause.
  const isBlind = model.notes.some((note) => note.what === "network");
  const affected = isBlind ? [] : screensAndBoxes().filter(hasProblem);
  // A source that none of this account's screens needs is marked on its button only, except for those who run the site.
  const sources = isBlind
    ? []
    : sourceList().filter(
        (/** @type {FaultyDevice} */ source) =>
          faultOf(source) &&
          ((hasAllRooms() && hasRole("operator")) || affected.some((screen) => screen.verdict.node === source.id)),
      );
  const groups = groupProblems([...sources, ...affected]);
  const walls = isBlind ? [] : wallProblems();
  const total = groups.length + walls.length;
  const noticesText = count(notices.length, "notice");
  setHidden(problemPopup, total + notices.length === 0);
  problemPopup.open &&= !problemPopup.hidden;
  setAttribute(problemPopup, "data-tone", affected.some(lacksPicture) ? "red" : "amber");
  setText(summary.lastChild.firstChild, total > 0 ? count(total, "problem") : noticesText);
  setText(summary.lastChild.lastChild, total > 0 && notices.length > 0 ? noticesText : "");
  renderBars(noticeList, notices);
  setRows(
    list,
    problemPopup.open ? [...groups.slice(0, PROBLEMS_MAX).map(describeProblem), ...walls] : [],
    (/** @type {Problem} */ problem) => problem.id,
    makeProblemRow,
    updateProblemRow,
  );
}
