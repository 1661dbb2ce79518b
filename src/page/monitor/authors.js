// authors.js - who made a switch. Control messages name only the control server; its log has the account.

/** @typedef {{request: number, time: number, account: string | null, lines: {screen: string, source?: string | null, outcome: string}[]}} LogRow */

const AUTHOR_ROWS_MAX = 100;
const AUTHOR_DELAY_S = { least: -0.05, most: 6 }; // from a request to its control message; a follower waits for its leader

/** @type {Map<number, LogRow>} */
const authorRows = new Map();

/** @param {LogRow} row */
function rememberAuthor(row) {
  authorRows.set(row.request, row);
  if (authorRows.size > AUTHOR_ROWS_MAX) {
    authorRows.delete(Math.min(...authorRows.keys()));
  }
}

async function loadAuthors() {
  (await api("GET", `/log?limit=${AUTHOR_ROWS_MAX}`)).rows?.forEach(rememberAuthor);
}

/**
 * @param {{consumer: string, producer: string | null, sender: string, age_ms: number}} operation
 * @returns {string | null | undefined} the account, if a recent log entry matches
 */
function authorOf({ consumer, producer, sender, age_ms: age }) {
  const sentAt = monitor.state.time - age / 1000;
  const matches = [...authorRows.values()].filter(
    ({ time, lines }) =>
      sentAt - time >= AUTHOR_DELAY_S.least &&
      sentAt - time <= AUTHOR_DELAY_S.most &&
      lines.some(
        (line) =>
          line.screen === consumer && line.source === producer && !["locked", "forbidden"].includes(line.outcome),
      ),
  );
  return sender.startsWith("control-")
    ? matches.sort((a, b) => Math.abs(sentAt - a.time) - Math.abs(sentAt - b.time))[0]?.account
    : null;
}

onChange(
  (/** @type {string} */ what, /** @type {LogRow} */ row) =>
    what === "switch" && frame.shown?.id === "monitoring" && rememberAuthor(row),
);
