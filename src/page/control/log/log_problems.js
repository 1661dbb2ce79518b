// log_problems.js - the log's entries for outages and other problems, as text.

/**
 * @typedef {{id: string, name: string, role: string}} LoggedDevice
 * @typedef {object} LoggedProblem
 * @property {string} code
 * @property {string} detail
 * @property {LoggedDevice[]} nodes
 * @property {LoggedDevice[]} screens
 * @property {number} began
 * @property {number | null} ended
 * @property {number} duration
 * @property {number} down
 * @property {number} failures
 * @property {string[]} remaining
 * @property {boolean} [end_unseen]
 */

/** @param {number} seconds */
function lastedText(seconds) {
  if (seconds < 120) {
    return `${Math.round(seconds)} s`;
  }
  const minutes = Math.round(seconds / 60);
  return minutes < 120
    ? `${minutes} min`
    : minutes < 72 * 60
      ? `${Math.round(minutes / 60)} h`
      : `${Math.round(seconds / DAY_S)} days`;
}

/**
 * The heading, the details and the severity of its result.
 * @param {LoggedProblem} problem
 * @returns {string[]}
 */
function problemResult({ began, ended, duration, down, failures, remaining, end_unseen: isEndUnseen }) {
  const repeats =
    failures > 1 ? `\nFailed ${failures} times` + (ended === null ? "" : `, for ${lastedText(down)} in total`) : "";
  if (ended === null) {
    return ["Not resolved", `Since ${timeText(began, true)}${repeats}`, "bad"];
  }
  return [
    `${remaining.length > 0 ? "Partly resolved" : "Resolved"} ${isEndUnseen ? "within" : "after"} ${lastedText(duration)}`,
    `${timeText(began, true)} to ${timeText(ended, true)}${repeats}`,
  ];
}

/**
 * Whether one of its devices has no picture now.
 * @param {LoggedProblem} problem
 */
function isStillDark({ ended, nodes, screens }) {
  const devices = [...nodes, ...screens].map(({ id }) => findDevice(id));
  return ended === null && devices.some((device) => device && deviceSeverity(device) === "red");
}

/**
 * A line of the export for each screen.
 * @param {{summary: string, problem: LoggedProblem}} row
 */
function problemCsvLines({ summary, problem }) {
  const isoTime = (/** @type {number} */ time) => new Date(time * 1000).toISOString();
  const sources = problem.nodes.filter(({ role }) => role === "source");
  const line = {
    source: sources.length === 1 ? sources[0].id : null,
    outcome: problem.ended === null ? "open" : "resolved",
    text:
      `${summary}; from ${isoTime(problem.began)}` + (problem.ended === null ? "" : ` to ${isoTime(problem.ended)}`),
  };
  return problem.screens.length > 0 ? problem.screens.map(({ id }) => ({ ...line, screen: id })) : [line];
}
