// upcoming.js - the next scheduled runs on the account's screens, with buttons to delay or skip one.

/**
 * @typedef {{schedule: string, title: string, due: number, due_local: string, time: number, time_local: string, today_from: number,
 *   status: "on-time" | "delayed" | "skipped", by: string | null, screens: string[], tuners: string[], watchers: string[], may_change: boolean,
 *   waits: boolean, locked: string[], room?: string}} UpcomingRun `room` is the one that the list has limited it to
 * @typedef {{title: string, channels: {source: string, channel: string, cause: string, screens: string[]}[]}} MissedRun
 * @typedef {HTMLElement & {run: UpcomingRun}} RunRow
 * @typedef {"delay" | "skip" | "restore"} RunAction
 */

const DELAY_STEP_MINUTES = 30;
const DELAY_MAX_MINUTES = 720;
/** @type {(run: UpcomingRun) => number} one more step, counted from when the run was due */
const delayMinutes = (run) => Math.ceil((Math.max(run.time, serverNow()) - run.due) / 60) + DELAY_STEP_MINUTES;
const RUN_NOTICE_S = 15 * 60; // before a run, the bar offers Delay and Skip
const RUN_RECALL_S = 3600; // after a run, the bar names it
const DATE_FROM_S = 18 * 3600; // a run that is nearer needs no date

/** @type {{bar: RunRow | null, list: HTMLElement | null, result: HTMLElement | null, room: HTMLSelectElement | null, isSending: boolean}} */
const nextRuns = { bar: null, list: null, result: null, room: null, isSending: false };

// ---- text

/** @param {UpcomingRun} run */
const needsDate = (run) => run.time - serverNow() >= DATE_FROM_S;

/** @param {UpcomingRun} run */
const isRunToday = (run) => !needsDate(run) && serverNow() >= run.today_from;

/** @param {UpcomingRun} run */
function runTimeText(run) {
  return needsDate(run)
    ? "on " + localTimeText(run.time_local).replace(/ \d{4} /, " at ")
    : `${isRunToday(run) ? "" : "tomorrow "}at ${localClockText(run.time_local)}`;
}

/**
 * A phone, or a bar with buttons, has no room for a weekday beside a date, nor for a verb, a day and a time together.
 * @param {UpcomingRun} run
 */
function shortRunTitle(run) {
  if (run.waits) {
    return "waits for a lock";
  }
  const when = runTimeText(run).replace(/^on \w+ /, "");
  return run.status === "skipped" ? "skipped " + when.split(" at ")[0] : isRunToday(run) ? "runs " + when : when;
}

/** @param {UpcomingRun} run */
function runStatusText(run) {
  if (run.waits) {
    return "Until " + localClockText(run.time_local);
  }
  return run.status === "on-time" ? "" : `${capitalised(run.status)} by ${nameText(run.by)}`;
}

/** @param {UpcomingRun} run */
function runDetail(run) {
  const locked = run.waits ? [] : run.screens.filter((id) => run.locked.includes(id));
  const text = [runStatusText(run), screensText(run.screens)].filter(Boolean).join(": ");
  return locked.length > 0 ? `Will wait for a lock on ${screensText(locked)}. ${text}` : text;
}

/** @param {UpcomingRun} run */
const runWords = (run) => ({
  name: nameText(run.title),
  title: run.waits ? "waits for a lock" : `${run.status === "skipped" ? "is skipped" : "runs"} ${runTimeText(run)}`,
});

/** @param {MissedRun} run */
const missedChannelTexts = ({ title, channels }) =>
  channels.map(
    ({ source, channel, cause, screens }) =>
      `${nameText(title)} left ${screensText(screens).replaceAll("All of ", "")} without channel ${channel}: ${cause}. ` +
      `To change it, press ${sourceName(source)}, then Channel.`,
  );

/** "Close ran at 01:00", "Wrong channel for Match", or "". */
function lastRunText() {
  const [missed] = model.upcoming.missed_channels;
  if (missed) {
    return PHONE.matches ? "Wrong channel" : `Wrong channel for ${nameText(missed.title)}`;
  }
  const { last } = /** @type {{last?: {title: string, time: number, time_local: string} | null}} */ (model.upcoming);
  return last && serverNow() - last.time < RUN_RECALL_S
    ? `${nameText(last.title)} ran at ${localClockText(last.time_local)}`
    : "";
}

// ---- calls

/**
 * The list covers the toast, so it repeats the result.
 * @param {string} bold
 * @param {string} text
 * @param {"good" | "waiting" | "bad"} severity
 */
function reportRunChange(bold, text, severity) {
  say(bold, text, severity);
  if (nextRuns.result) {
    setText(nextRuns.result, `${bold}. ${text}`);
  }
}

/**
 * Names the screens only if the run has others too, because a list has a limit. A tuner that is named
 * stays deferred when nobody shows it any more, so its screens stand in for it.
 * @param {UpcomingRun} run
 */
function runSelection({ schedule, due_local: due, screens, tuners, watchers, room }) {
  const all = model.upcoming.runs
    .filter((other) => other.schedule === schedule && other.due_local === due)
    .flatMap((other) => other.screens);
  const reached = room ? screens : [...screens, ...watchers];
  const shown = reached.map((id) => model.screens.get(id)?.shows);
  const named = reached.filter((id) => !(tuners.includes(id) && shown.includes(id)));
  const isPart = all.length > screens.length || (room && watchers.length > 0);
  return { due_local: due, ...(isPart && { screens: named }) };
}

/**
 * @param {UpcomingRun} run
 * @param {RunAction} action
 */
async function changeRun(run, action) {
  const minutes = delayMinutes(run);
  nextRuns.isSending = true;
  const answer = await api("POST", `${pathOf("schedules", run.schedule)}/${action}`, {
    ...runSelection(run),
    ...(action === "delay" && { minutes }),
  });
  nextRuns.isSending = false;
  if (answer.error) {
    reportRunChange(
      answer.error === "no-answer" ? "Change not confirmed" : "Not changed",
      sentence(answer.text),
      "bad",
    );
    return;
  }
  const changed = answer.results.map((/** @type {{screen: string}} */ { screen }) => screen);
  const now = answer.runs.find(
    (/** @type {UpcomingRun} */ other) =>
      other.schedule === run.schedule && other.due_local === run.due_local && other.screens.includes(changed[0]),
  );
  const outcome =
    now?.status === "skipped" ? "is skipped once" : `runs ${now && now.time > serverNow() ? runTimeText(now) : "now"}`;
  const others = run.screens.filter((id) => !changed.includes(id) && !run.watchers.includes(id));
  reportRunChange(
    `${nameText(run.title)} ${outcome}`,
    screensText(changed) + (others.length > 0 ? `\nNot changed: ${screensText(others)}` : ""),
    others.length > 0 ? "waiting" : "good",
  );
}

// ---- one run

/**
 * @param {HTMLElement} words the element that gets its title and its detail
 * @returns {RunRow}
 */
function createRunRow(words) {
  const title = nest(make("span", "run-title"), make("b", "cut"), " ", make("span"));
  const row = nest(
    make("div", "next-run"),
    nest(words, glyph("clock"), nest(make("span", "run-lines"), title, make("small", "cut")), glyph("down")),
  );
  for (const action of /** @type {RunAction[]} */ (["delay", "skip", "restore"])) {
    row.append(
      Object.assign(
        button("", () => changeRun(row.run, action), "link"),
        { name: action },
      ),
    );
  }
  return row;
}

/**
 * @param {RunRow} row
 * @param {{name: string, title: string, detail: string}} words
 */
function setRunWords(row, { name, title, detail }) {
  const lines = row.querySelector(".run-lines");
  setCutName(lines.querySelector("b"), name, ONE_LINE);
  setAttribute(lines.querySelector("b"), "title", name);
  setText(lines.firstChild.lastChild, title);
  setCutText(lines.lastChild, detail);
}

/**
 * @param {RunRow} row
 * @param {UpcomingRun | null} run without one, the row has no buttons
 */
function setRunButtons(row, run) {
  const [, delay, skip, restore] = row.children;
  const status = run?.status;
  const isOffered = Boolean(run) && hasRole("staff");
  const isOverdue = status === "delayed" && run.due < serverNow();
  row.run = run;
  row.classList.toggle("has-buttons", isOffered);
  setText(delay, `Delay ${DELAY_STEP_MINUTES} min`);
  setText(skip, run && isRunToday(run) ? "Skip today" : "Skip");
  setText(restore, status === "skipped" ? "Undo skip" : isOverdue ? "Run now" : "Undo delay");
  // The bar has room for two buttons, and they keep their places. One stray press there must not turn TVs off.
  setHidden(delay, !isOffered);
  setHidden(skip, !isOffered || status === "skipped" || (status === "delayed" && !isOverdue && row === nextRuns.bar));
  setHidden(restore, !isOffered || status === "on-time" || run.waits || (isOverdue && row === nextRuns.bar));
  const isUsable = maySwitch() && run?.may_change && !nextRuns.isSending;
  setUsable(delay, isUsable && status !== "skipped" && delayMinutes(run) <= DELAY_MAX_MINUTES);
  [skip, restore].forEach((action) => setUsable(action, isUsable));
}

// ---- the list

function openNextRuns() {
  /** @type {{name: string | null, title: string}[]} */
  const rooms = roomList();
  nextRuns.room = selectOf([
    ["", "All"],
    ...rooms.filter(({ name }) => name !== null).map(({ name, title }) => [name, title]),
  ]);
  nextRuns.room.addEventListener("change", wantRender);
  nextRuns.list = make("div", "next-runs");
  nextRuns.result = make(
    "p",
    "quiet run-result",
    "A delay or skip applies to one run. Other screens run on time, but a TV channel waits for all that show it.",
  );
  nextRuns.result.setAttribute("role", "status");
  openDialog("Next runs", [
    lastRunText() ? make("p", "", lastRunText()) : "",
    ...model.upcoming.missed_channels
      .flatMap(missedChannelTexts)
      .map((/** @type {string} */ text) => make("p", "missed-channel", text)),
    rooms.length > 1 ? labelled("Room", nextRuns.room) : "",
    nextRuns.list,
    nextRuns.result,
  ]);
}

function renderRunList() {
  const room = nextRuns.room.value;
  const runs = model.upcoming.runs.map((run) => ({
    ...run,
    room,
    screens: room
      ? [...run.screens, ...run.watchers].filter((id) => model.screens.get(id)?.room === room)
      : run.screens,
  }));
  setRows(
    nextRuns.list,
    runs.filter(({ screens }) => screens.length > 0),
    (/** @type {UpcomingRun} */ run) => [run.schedule, run.due_local, run.screens[0]].join("\n"),
    () => createRunRow(make("div", "run-words")),
    (/** @type {RunRow} */ row, /** @type {UpcomingRun} */ run) => {
      setRunWords(row, { ...runWords(run), detail: runDetail(run) });
      setRunButtons(row, run);
    },
  );
}

// ---- the bar

function buildNextRun() {
  const words = button("", openNextRuns, "plain run-words");
  words.setAttribute("aria-haspopup", "dialog");
  nextRuns.bar = Object.assign(createRunRow(words), { id: "next-run" });
  return nextRuns.bar;
}

/**
 * A delay or skip of some rooms must not read as one of the whole site.
 * @param {UpcomingRun} run
 */
function barDetail(run) {
  const { runs, last } =
    /** @type {{runs: UpcomingRun[], last?: Pick<UpcomingRun, "schedule" | "due_local"> | null}} */ (model.upcoming);
  const isPart = [...runs, last].some(
    (other) => other !== run && other?.schedule === run.schedule && other.due_local === run.due_local,
  );
  return run.status === "on-time" || model.upcoming.missed_channels.length > 0
    ? lastRunText()
    : isPart
      ? "Only " + screensText(run.screens).replaceAll("All of ", "")
      : runStatusText(run);
}

function renderNextRun() {
  const { bar } = nextRuns;
  /** @type {UpcomingRun[]} */
  const [run] = model.upcoming.runs;
  const ran = lastRunText();
  const detail = run ? barDetail(run) : "";
  const isSoon = Boolean(run) && (run.status !== "on-time" || run.time - serverNow() <= RUN_NOTICE_S);
  bar.classList.toggle("vacant", !run && !ran);
  bar.classList.toggle("missed-channel", model.upcoming.missed_channels.length > 0);
  bar.classList.toggle("soon", isSoon);
  bar.firstElementChild.classList.toggle("subtitle-button", PHONE.matches);
  if (run) {
    const isShort = PHONE.matches || (isSoon && !isRunToday(run));
    setRunWords(bar, { ...runWords(run), ...(isShort && { title: shortRunTitle(run) }), detail });
  } else {
    setRunWords(bar, { name: "", title: ran, detail: "" });
  }
  bar.classList.toggle("has-detail", Boolean(detail));
  setRunButtons(bar, isSoon && !PHONE.matches ? run : null);
  if (nextRuns.list?.isConnected) {
    renderRunList();
  }
}
