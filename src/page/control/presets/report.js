// report.js - the result of a preset's preview or run, screen by screen.

/**
 * @typedef {Line & {outcome: string, was?: Settings}} PresetResult
 * @typedef {{isPreview: boolean, time: number, request: number | null, earlierUndo?: number | null, lines: PresetResult[]}} PresetReport
 * @typedef {PresetResult & {rank: number, severity: string | null, glyph: string, text: string, short: string}} JudgedResult
 */

/**
 * "1 locked, 2 would change": each screen counts once, by its worst result.
 * @param {JudgedResult[]} judged the worst first
 */
function presetCountsText(judged) {
  const worst = [...groupBy(judged, (/** @type {JudgedResult} */ line) => line.screen).values()].map(([line]) => line);
  return [...groupBy(worst, (/** @type {JudgedResult} */ line) => line.short)]
    .map(([short, lines]) => `${lines.length} ${short}`)
    .join(", ");
}

/** @returns {{root: HTMLElement, render: (report: PresetReport) => void}} */
function presetReportView() {
  const notice = noticeBox();
  const table = listTable("Results", ["Screens", "Source and settings", "Result"]);
  notice.setAttribute("role", "status");

  /** @param {JudgedResult[]} group */
  function createRow(group) {
    const [first] = group;
    const verdict = nest(make("span", "verdict"), glyph(first.glyph), " " + first.text);
    setAttribute(verdict, "data-severity", first.severity);
    return table.row(
      make("b", "", screensText(group.map((line) => line.screen))),
      first.set ? capitalised(changeText(first)) : presetSourceLabel(first.source, wallSuffix(first)),
      verdict,
    );
  }

  /** @param {PresetReport} report */
  function render({ isPreview, lines, time }) {
    const judged = lines.map((line) => ({ ...line, ...verdictOf(line, isPreview) })).sort((a, b) => a.rank - b.rank);
    const groups = groupBy(judged, (/** @type {JudgedResult} */ line) =>
      JSON.stringify([line.text, isTuning(line) && line.screen, line.set ?? line.source, wallSuffix(line)]),
    );
    const { bold, severity } = isPreview
      ? { bold: "Preview: nothing was switched", severity: "good" }
      : outcomeOf({ lines, title: "Done" });
    setParts(table.body, JSON.stringify(judged), () => [...groups.values()].map(createRow));
    setNotice(
      notice,
      severity === "good" ? "info" : "amber",
      bold,
      `${presetCountsText(judged)}.` + (isPreview ? "" : ` Run at ${timeText(time, true)}.`),
    );
  }
  return { root: nest(make("div", "preset-report"), notice, table.root), render };
}

/**
 * A preset that an account sees has no source of another room, so an unknown one was removed.
 * @param {string} id
 */
const isRemovedSource = (id) => !model.sources.has(id) || Boolean(model.sources.get(id).removed);

/** @param {string} id */
const presetSourceName = (id) => deviceName({ id }) + (isRemovedSource(id) ? " (removed)" : "");

/**
 * @param {string | null} id
 * @param {string} [suffix]
 * @returns {HTMLElement}
 */
const presetSourceLabel = (id, suffix = "") =>
  id !== null && isRemovedSource(id)
    ? make("span", "preset-source amber", presetSourceName(id) + suffix)
    : nest(make("span", "preset-source"), id === null ? "" : sourceMark(id), sourceName(id) + suffix);
