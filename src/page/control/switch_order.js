// switch_order.js - sends switches in the order of their presses.
// Each call has its own connection, so after an outage, a later press could overtake one that TCP has yet to repeat.

const switchOrder = {
  /** Resolves to whether the last call has reached the server. */
  arrival: Promise.resolve(true),
  /** @type {((hasArrived: boolean) => void) | undefined} of the call that was sent last */
  settle: undefined,
  newestRequest: 0,
};

/**
 * Resolves like api(). A call that waits behind a lost one, or through a sleep, is not sent.
 * @param {string} path
 * @param {object} body
 */
async function postInOrder(path, body) {
  const [earlier, pressedAt] = [switchOrder.arrival, Date.now()];
  /** @type {(hasArrived: boolean) => void} */
  let settle;
  const arrival = new Promise((resolve) => {
    settle = resolve;
  });
  switchOrder.arrival = arrival;
  const maySend = (await earlier) && Date.now() - pressedAt < CALL_LIMIT_MS;
  switchOrder.settle = settle;
  const answer = maySend ? await api("POST", path, body, CALL_LIMIT_MS) : noAnswer();
  switchOrder.newestRequest = Math.max(switchOrder.newestRequest, answer.request ?? 0);
  settle(answer.error !== "no-answer");
  if (switchOrder.arrival === arrival) {
    switchOrder.arrival = Promise.resolve(true);
  }
  return answer;
}

// An answer can wait seconds for a silent screen, but the call's row of the log comes at once.
onChange((/** @type {string} */ what, /** @type {{account: string, request: number}} */ row) => {
  if (what === "switch" && row.account === model.me.account && row.request > switchOrder.newestRequest) {
    switchOrder.newestRequest = row.request;
    switchOrder.settle?.(true);
  }
});
