// layout.js - where the blocks of a week lie. It uses no elements.

/**
 * @typedef {{run: WeekRun, source: string | null | undefined, isContinued: boolean, top: number, height: number,
 *   lane: number, lanes: number}} WeekBlock in pixels
 * @typedef {{from: number, to: number, scale: number, days: WeekBlock[][]}} WeekLayout minutes, and pixels for each
 */

const BLOCK_PITCH = 47; // a touch target, and the gap under it
const BLOCK_LINE = { height: 17, characters: 12 };
const WEEK_SCALE = { least: 0.55, closestMinutes: 30 }; // runs that are closer lie side by side
const WEEK_HOURS = { first: 8, least: 12, margin: 20 }; // of an empty week; the margin is in minutes
const INEFFECTIVE_RUNS = ["skipped", "missed", "failed"];

/**
 * The height that a long name adds to its block.
 * @param {string} name
 */
const wrapHeight = (name) => (name.length > BLOCK_LINE.characters ? BLOCK_LINE.height : 0);

/** @param {WeekRun} run */
const leastHeight = (run) => BLOCK_PITCH + wrapHeight(run.title);

/**
 * Gives blocks that overlap a lane each. Those of one group share its width.
 * @param {WeekBlock[]} blocks by their tops
 */
function assignLanes(blocks) {
  /** @type {number[]} */
  let ends = [];
  let start = 0;
  const closeGroup = (/** @type {number} */ end) =>
    blocks.slice(start, end).forEach((block) => {
      block.lanes = ends.length;
    });
  blocks.forEach((block, index) => {
    const isFree = (/** @type {number} */ end) => end <= block.top + 0.5;
    if (ends.every(isFree)) {
      closeGroup(index);
      [ends, start] = [[], index];
    }
    block.lane = ends.some(isFree) ? ends.findIndex(isFree) : ends.length;
    ends[block.lane] = block.top + block.height;
  });
  closeGroup(blocks.length);
  return blocks;
}

/**
 * @param {WeekDay[]} days
 * @param {number} height that the hours should fill
 * @param {(run: WeekRun) => string | null | undefined} sourceOf a run without a source is a short block
 * @returns {WeekLayout}
 */
function layOutWeek(days, height, sourceOf) {
  const minutes = days.flatMap(({ runs }) => runs.map(({ minute }) => minute));
  const gaps = days.flatMap(({ runs }) => runs.slice(1).map(({ minute }, index) => minute - runs[index].minute));
  const ends = days.flatMap(({ runs }) =>
    runs.map((run) => run.minute + (sourceOf(run) && run.until === null ? 180 : 90)),
  );
  // A week of late runs only still shows the hours before them, not those of the next morning.
  const latestStart = Math.max(60 * WEEK_HOURS.first, Math.max(...ends) - 60 * WEEK_HOURS.least);
  const from = 60 * Math.floor(Math.min(latestStart, ...minutes) / 60) - WEEK_HOURS.margin;
  const to = Math.max(from + 60 * WEEK_HOURS.least, ...ends);
  const closest = Math.min(...gaps.filter((gap) => gap >= WEEK_SCALE.closestMinutes));
  const pitch = Math.max(BLOCK_PITCH, ...days.flatMap(({ runs }) => runs.map(leastHeight)));
  const scale = Math.max(height / (to - from), WEEK_SCALE.least, pitch / closest);
  const isVisible = (/** @type {WeekRun} */ run) =>
    sourceOf(run) && ((run.until ?? to) - from) * scale >= leastHeight(run);
  const blocks = days.map(({ continued, runs }) =>
    assignLanes(
      [...continued.filter(isVisible), ...runs].map((run) => {
        const source = sourceOf(run);
        const isContinued = continued.includes(run);
        const start = isContinued ? from : run.minute;
        const end = source && !INEFFECTIVE_RUNS.includes(run.status) ? (run.until ?? to) : start;
        return {
          run,
          source,
          isContinued,
          top: (start - from) * scale,
          height: Math.max((end - start) * scale, leastHeight(run)),
          lane: 0,
          lanes: 1,
        };
      }),
    ),
  );
  return { from, to, scale, days: blocks };
}
