// switch_result.js - shows the result of the last switch in the toast, and keeps it current.

/**
 * @typedef {Line & {outcome: string, verdict?: {node: string, code: string} | null, offline?: string, off?: boolean, caution?: Caution,
 *   holder?: string, blocked_by?: string}} ResultLine
 * @typedef {{request: number, lines: ResultLine[], title?: string, isUndo?: boolean, mayUndo?: boolean}} SwitchResult
 */

const FAULT_END_MS = 2000;

/**
 * Of the blamed devices, `faulty` has those that the page has seen with a fault, and `ending` those that wait for a timer.
 * @type {SwitchResult & {said?: Answer, faulty?: Set<string>, ending?: Set<string>, sawLock?: boolean}}
 */
let lastSwitch = { request: 0, lines: [] };

/** @param {SwitchResult} result */
function reportOutcome(result) {
  const { bold, text, severity, offer } = outcomeOf(result);
  const undoOffer = result.mayUndo &&
    hasUndoStep(result.lines) && { label: "Undo", isUndo: true, act: () => undo(result.request) };
  if (severity !== "good" || !result.lines.some(isUnderWay)) {
    return say(bold, text, severity, offer, undoOffer);
  }
  const screens = screenCountText(directLines(result).map((/** @type {Line} */ line) => line.screen));
  const said = say(result.isUndo ? "Undoing" : "Switching " + screens, text, "busy", undoOffer);
  setTimeout(() => frame.said === said && unsay(), TOAST_MS); // a line that a later switch overtakes stays as it is
  return said;
}

/** @param {SwitchResult} result */
function followSwitch(result) {
  lastSwitch = { ...result, said: reportOutcome(result), faulty: new Set(), ending: new Set() };
  followFaults();
  followLocks();
}

/**
 * What the screens announce after their acknowledgment corrects the answer. A row lacks the screens of other rooms.
 * @type {(lines: ResultLine[], row?: SwitchResult) => ResultLine[]}
 */
function correctedLines(lines, row) {
  const newer = groupBy(row?.lines ?? [], (/** @type {Line} */ line) => line.screen);
  /** @type {(part: Line, line: Line) => boolean} a setting that its device refuses later moves to a line of its own */
  const isPartOf = (part, line) =>
    line.set ? Boolean(part.set) && Object.keys(part.set).every((key) => key in line.set) : !part.set;
  return lines.flatMap((line) => {
    const { screen, verdict, offline, off, caution } = line;
    /** @type {ResultLine[]} */
    const parts = newer.get(screen)?.filter((/** @type {Line} */ part) => isPartOf(part, line)) ?? [];
    /** @type {(part: ResultLine) => ResultLine["verdict"]} */
    const verdictOf = ({ outcome }) => (outcome === "active" && verdict?.code === "device-offline" ? null : verdict);
    return (parts.length > 0 ? parts : [line]).map((part) => ({
      verdict: verdictOf(part),
      offline,
      off,
      caution,
      ...part,
    }));
  });
}

// A message ends with its faults, unless it has a refusal too. The stream can be behind the answer,
// so a fault has ended only if the page has seen it. A switch itself can hide one for a moment.
function followFaults() {
  const result = lastSwitch;
  const blamed = result.lines.filter((line) => line.verdict && isApplied(line)).map(({ verdict }) => verdict.node);
  const hasEnded = (/** @type {string} */ node) => result.faulty.has(node) && !findDevice(node)?.verdict;
  blamed.filter((node) => findDevice(node)?.verdict).forEach((node) => result.faulty.add(node));
  const nodes = blamed.filter((node) => hasEnded(node) && !result.ending.has(node));
  if (nodes.length > 0) {
    nodes.forEach((node) => result.ending.add(node));
    setTimeout(() => {
      nodes.forEach((node) => result.ending.delete(node));
      endFaults(result, nodes.filter(hasEnded));
    }, FAULT_END_MS);
  }
}

/** @type {(result: typeof lastSwitch, nodes: string[]) => void} */
function endFaults(result, nodes) {
  const isEnded = (/** @type {ResultLine} */ line) => nodes.includes(line.verdict?.node) && isApplied(line);
  if (frame.said === result.said && result.lines.some(isEnded)) {
    result.lines = result.lines.map((line) => (isEnded(line) ? { ...line, verdict: null } : line));
    unsay();
    if (outcomeOf(result).severity === "bad") {
      result.said = reportOutcome(result);
    }
  }
}

// A message that is only about locks ends with them. As with faults, the page must have seen one.
function followLocks() {
  const locked = lastSwitch.lines.filter((line) => line.outcome === "locked");
  const hasOther = lastSwitch.lines.some(
    (line) => !locked.includes(line) && !line.blocked_by && (line.verdict || refusalText(line)),
  );
  if (locked.some((line) => model.screens.get(line.holder ?? line.screen)?.lock)) {
    lastSwitch.sawLock = true;
  } else if (lastSwitch.sawLock && !hasOther) {
    unsay();
  }
}

onChange((/** @type {string} */ what, /** @type {SwitchResult} */ row) => {
  if (what === "switch" && row.request === lastSwitch.request && frame.said === lastSwitch.said) {
    lastSwitch.lines = correctedLines(lastSwitch.lines, row);
    lastSwitch.said = reportOutcome(lastSwitch);
  } else if (what === "screen" && frame.said === lastSwitch.said && lastSwitch.lines.some(awaitsDisk)) {
    lastSwitch.said = reportOutcome(lastSwitch); // the port's verdict can arrive after the answer
  }
});

onChange(() => {
  if (frame.said?.severity === "bad" && frame.said === lastSwitch.said) {
    followFaults();
    followLocks();
  }
});
