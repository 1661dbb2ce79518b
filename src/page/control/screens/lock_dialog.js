// lock_dialog.js - the dialog that locks the selected screens for a time, or unlocks them.

/** @typedef {{title: string, time: number, waits_until: number | null, stops_channel: boolean}} LockedRun */

const LOCK_MINUTES = [30, 60, 120, 240, 480, 1440];

const lockableScreens = () => targetScreens().filter((screen) => !lockedOut(screen));
const releasableScreens = () =>
  targetScreens().filter((screen) => screen.lock && !screen.lock.takeover && (isAdmin() || !lockedOut(screen)));
const isOnlyHeld = () => releasableScreens().length > 0 && lockableScreens().every((screen) => screen.lock);

/**
 * @param {string[]} screens
 * @param {number} minutes
 */
async function lockScreens(screens, minutes) {
  clearSelection();
  say("Locking", "", "busy");
  const answer = await api("PUT", "/locks", { screens, minutes });
  if (answer.error) {
    reportCallError("Lock failed", answer);
  } else {
    say("Locked", `${screensText(screens)}: until ${timeText(answer.locks[0].until)}`, "good");
  }
}

/**
 * @param {string[]} screens
 * @param {string} reason
 */
async function unlockScreens(screens, reason) {
  const answers = [];
  // One at a time: requests that wait would take all of the browser's connections from the switches.
  for (const id of screens) {
    answers.push(await api("DELETE", `${pathOf("locks", id)}?reason=${encodeURIComponent(reason)}`));
  }
  const failure = answers.find((answer) => answer.error);
  if (!failure) {
    clearSelection();
    say("Unlocked", screensText(screens), "good");
  }
  return failure ?? {};
}

/**
 * The scheduled runs that the longest lock would delay or stop, earliest first; null if the server does not say.
 * @param {string[]} screens
 * @returns {Promise<LockedRun[] | null>}
 */
async function runsStoppedByLock(screens) {
  /** @type {{runs?: LockedRun[]}} */
  const { runs } = await apiCheck("PUT", "/locks", { screens, minutes: Math.max(...LOCK_MINUTES), dry: true });
  return runs?.sort((a, b) => a.time - b.time) ?? null;
}

/** @type {(verb: string, runs: LockedRun[]) => HTMLElement | ""} */
function lockedRunsLabel(verb, runs) {
  const names = [...groupBy(runs, (/** @type {LockedRun} */ run) => run.title)].map(
    ([title, own]) =>
      `${nameText(title)} (${own.length > 1 ? own.length + " runs from " : ""}${timeText(own[0].time)})`,
  );
  return names.length > 0 ? make("small", "lock-stops", `${verb} ${fewText(names)}`) : "";
}

/** @type {(runs: LockedRun[], until: number) => (HTMLElement | "")[]} */
function lockedRunsLabels(runs, until) {
  const met = runs.filter(({ time }) => time < until);
  const delayed = met.filter((run) => run.waits_until > until);
  return [
    lockedRunsLabel("Delays", delayed),
    lockedRunsLabel(
      "Stops the channel of",
      delayed.filter((run) => run.stops_channel),
    ),
    lockedRunsLabel(
      "Stops",
      met.filter((run) => !delayed.includes(run)),
    ),
  ];
}

async function openLockDialog() {
  const [free, held] = [idsOf(lockableScreens()), releasableScreens()];
  const runs = free.length > 0 ? await runsStoppedByLock(free) : [];
  if (document.querySelector("dialog[open]")) {
    return;
  }
  const reason = inputOf({ maxLength: 200, required: true, pattern: ".*\\S.*" });
  const times = nest(
    make("div", "lock-times"),
    ...LOCK_MINUTES.map((minutes) =>
      nest(
        button("", () => {
          times.closest("dialog").close();
          lockScreens(free, minutes);
        }),
        make("span", "", minutes < 60 ? count(minutes, "minute") : count(minutes / 60, "hour")),
        make("small", "", "until " + timeText(serverNow() + 60 * minutes)),
        ...lockedRunsLabels(runs ?? [], serverNow() + 60 * minutes),
      ),
    ),
  );
  const parts = [
    ...[...groupBy(held, (/** @type {ScreenView} */ screen) => lockText(screen.lock))].map(([text, own]) =>
      make("p", "", `${screensText(idsOf(own))}: locked by ${text}.`),
    ),
    ...(free.length > 0
      ? [
          make(
            "p",
            "quiet",
            `${isOnlyHeld() ? "Unlock, or select a new" : "Select a"} duration. Only you will be able to switch ${free.length === 1 ? "it" : "them"}.`,
          ),
          times,
          runs ? "" : make("p", "form-warning", "The server could not say which scheduled runs this delays."),
          runs?.length === 0
            ? ""
            : make(
                "p",
                "quiet",
                "A scheduled run waits until the lock ends, for up to 12 hours. To cancel it, skip it under Next runs.",
              ),
        ]
      : []),
    held.some(lockedOut) ? labelled("Reason for unlocking (shown to the lock's owner)", reason) : "",
  ];
  openDialog(
    free.length > 0 && !isOnlyHeld() ? "Lock " + screenCountText(free) : "Unlock " + screenCountText(idsOf(held)),
    parts,
    held.length > 0 ? "Unlock" : undefined,
    () => unlockScreens(idsOf(held), reason.value.trim()),
  );
}
