// clock.js - describes wrong clocks. The page always shows times by the server's clock.

const CLOCK_TOLERANCE_S = 300;

let clockOffsetAtConnect = 0;
onChange((/** @type {string} */ what) => {
  clockOffsetAtConnect = what === "state" ? model.clockOffset : clockOffsetAtConnect;
});

/** Whether the server has found that its clock differs from the nodes' clocks. */
const isServerClockWrong = () => model.notes.some((note) => note.what === "clock");

/**
 * "10 hours behind" for -36000.
 * @param {number} secondsAhead
 * @returns {string}
 */
function clockErrorText(secondsAhead) {
  /** @type {[number, string][]} */
  const units = [[DAY_S, "day"], [3600, "hour"], [60, "minute"]];
  const size = Math.abs(secondsAhead);
  const [length, unit] = units.find(([seconds]) => size >= 2 * seconds) ?? [1, "second"];
  return `${count(Math.round(size / length), unit)} ${secondsAhead > 0 ? "ahead" : "behind"}`;
}

// If the server and its nodes share one wrong clock, only a browser can notice. Two measurements
// must agree, because a message that was delayed by a sleep looks like a wrong clock.
function clockBars() {
  const differs = Math.abs(model.clockOffset) > CLOCK_TOLERANCE_S && Math.abs(model.clockOffset - clockOffsetAtConnect) < CLOCK_TOLERANCE_S;
  if (model.status !== "live" || !differs || !isAdmin() || isServerClockWrong() || frame.read.has("clock")) {
    return [];
  }
  const text = `The server's clock is ${clockErrorText(clockOffsetAtConnect)}, compared with this device. ` +
    "The log and all times on this page use the server's clock. Correct the clock that is wrong.";
  return [{ text, actions: { Close: () => frame.read.add("clock") } }];
}
