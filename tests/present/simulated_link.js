// simulated_link.js - runs the page's Uplink and LevelChooser on a simulated clock. It is loaded before their files.
/* global BACKLOG_MAX_MS, LevelChooser, RECORD_TYPE, Uplink */
/* eslint no-unused-vars: ["error", {"varsIgnorePattern": "^(api|performance|simulate)$"}] -- used by what follows */

/** @typedef {{seconds: number, trip_ms: number, jitter_ms: number, kbits: number}} Phase 0 kbit/s is an outage */
/** @typedef {{isFilm: boolean, hasSound: boolean}} Talk */

const STEP_MS = 5;
const KEYFRAME_GAP_MS = 5000;
let clockMs = 0;
const performance = { now: () => clockMs };
/** @type {((phase: Phase) => void) | undefined} advances the request that is under way */
let carry;

/** @type {(method: string, path: string, body: ArrayBuffer, limitMs: number) => Promise<object>} */
function api(method, path, body, limitMs) {
  const startedAt = clockMs;
  let bits = 8 * body.byteLength;
  let travelledMs = 0;
  return new Promise((resolve) => {
    carry = (phase) => {
      travelledMs += bits <= 0 && phase.kbits > 0 ? STEP_MS : 0;
      bits -= phase.kbits * STEP_MS;
      if (travelledMs > phase.trip_ms + phase.jitter_ms * Math.sin(startedAt)) {
        resolve({ offset: Number(path.split("=")[1]) + body.byteLength });
      } else if (clockMs - startedAt > limitMs) {
        resolve({ error: "no-answer" });
      }
    };
  });
}

/**
 * A film uses its level's whole rate. A slide has the large keyframes of small text.
 * @param {Talk} talk
 * @param {Phase[]} phases
 * @returns {Promise<number[][]>} for each phase, the level's kbit/s at the end of each second
 */
async function simulate({ isFilm, hasSound }, phases) {
  const levels = new LevelChooser(hasSound);
  const uplink = new Uplink("", (_, transfer) => levels.noteTransfer(transfer));
  const add = (type, size) => uplink.add({ type, timeMs: clockMs, bytes: new Uint8Array(size) });
  const history = [];
  let [frameAt, keyframeAt] = [0, 0];
  for (const phase of phases) {
    history.push([]);
    for (let ms = STEP_MS; ms <= 1000 * phase.seconds; ms += STEP_MS) {
      clockMs += STEP_MS;
      await carry?.(phase);
      const { kbits, lines, frameRate, sound } = levels.level;
      if (hasSound && sound) {
        add(RECORD_TYPE.sound, (2 * sound.channels * sound.rate * STEP_MS) / 1000);
      }
      if (clockMs >= frameAt && uplink.backlogMs(clockMs) <= BACKLOG_MAX_MS) {
        const isKeyframe = clockMs >= keyframeAt;
        const slideBytes = isKeyframe ? 0.4 * lines ** 2 : 100;
        add(RECORD_TYPE.h264, isFilm ? (125 * kbits) / frameRate : slideBytes);
        frameAt = clockMs + (isFilm ? 1000 / frameRate : 200);
        keyframeAt = isKeyframe ? clockMs + KEYFRAME_GAP_MS : keyframeAt;
      }
      uplink.flush(clockMs);
      levels.advance(STEP_MS, uplink.backlogMs(clockMs), false);
      if (ms % 1000 === 0) {
        history.at(-1).push(levels.level.kbits);
      }
    }
  }
  return history;
}
