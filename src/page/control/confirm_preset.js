// confirm_preset.js - the second press that a preset needs if it asks first.

const CONFIRM_MS = 4000;
/** @type {{salvo: string | null, timer: number}} the preset whose button says "Confirm" */
const question = { salvo: null, timer: 0 };

/** @type {(id: string | null) => boolean} whether this press runs the salvo; one that asks first needs a second press */
function confirmSalvo(id) {
  const asks = model.salvos.get(id)?.ask && question.salvo !== id;
  clearTimeout(question.timer);
  Object.assign(question, { salvo: asks ? id : null, timer: asks && setTimeout(confirmSalvo, CONFIRM_MS, null) });
  wantRender();
  return !asks;
}

// Timers stop during a sleep, so the first press could otherwise count the next morning.
onChange((/** @type {string} */ what) => what === "state" && confirmSalvo(null));
