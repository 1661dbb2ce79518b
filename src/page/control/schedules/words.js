// words.js - dates, times and schedules as text. The server sends dates and times in the site's time zone, as
// "2026-12-28 10:30". They are formatted as UTC here, so that the browser's own zone changes nothing.

/**
 * @typedef {{id: string, name: string, title: string, salvo: string, enabled: boolean, days: string[] | null, date: string | null, times: string[],
 *   night_until: string | null, except: string[], added: boolean, conflicts: {text: string, time_local: string}[], deferred: UpcomingRun[],
 *   exception_dates: Record<string, {name: string, times: string[]}>, may_edit: boolean, next_local: string | null, next_change_local: string | null, conflicts_pending?: boolean,
 *   problem: string | null, last: {due_local: string, result: string, text: string, incomplete?: boolean} | null}} Schedule
 * @typedef {{schedule: string, title: string, salvo: string | null, due_local: string, time_local: string, minute: number, until: number | null,
 *   status: string, text: string | null, exception: string | null, partly_deferred: boolean, count?: {done: number, total: number}}} WeekRun
 * @typedef {{date: string, exception: string | null, clock_change: number, runs: WeekRun[], continued: WeekRun[], omitted: number}} WeekDay
 * @typedef {{today: string, minute: number, earliest: string, days: WeekDay[]}} Week
 * @typedef {{schedule: string, title: string, salvo: string, usual: string[], times: string[] | null, added: boolean, may_edit: boolean}} ExceptionPart
 * @typedef {{date: string, name: string | null, schedules: ExceptionPart[]}} ExceptionDate
 */

const WEEKDAYS = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
const MONTH_NAMES = [
  "January",
  "February",
  "March",
  "April",
  "May",
  "June",
  "July",
  "August",
  "September",
  "October",
  "November",
  "December",
];
const DAWN = "05:00"; // an earlier time belongs to the evening before
/** @type {Record<string, string>} */
const RUN_STATUS_WORDS = {
  running: "Running",
  ok: "Done",
  partial: "Partly done",
  failed: "Failed",
  skipped: "Skipped",
  missed: "Missed",
  waiting: "Waiting",
  delayed: "Delayed",
};

/** @returns {Schedule[]} */
const scheduleList = () => inOrder(model.schedules);

// ---- dates

/**
 * @param {string} local a date, with or without a time
 * @returns {{weekday: string, day: number, month: string, shortMonth: string, year: number}}
 */
function dateParts(local) {
  const date = new Date(local.slice(0, 10));
  const month = MONTH_NAMES[date.getUTCMonth()];
  return {
    weekday: capitalised(WEEKDAYS[(date.getUTCDay() + 6) % 7]),
    day: date.getUTCDate(),
    month,
    shortMonth: month.slice(0, 3),
    year: date.getUTCFullYear(),
  };
}

/** @type {(date: string, days: number) => string} */
const dateAfter = (date, days) => new Date(Date.parse(date) + days * 86400000).toISOString().slice(0, 10);

/**
 * "Mon 28 Dec 2026 10:30" for "2026-12-28 10:30". The time is optional.
 * @param {string} local
 */
function localTimeText(local) {
  const { weekday, day, shortMonth, year } = dateParts(local);
  return `${weekday} ${day} ${shortMonth} ${year}` + (local.length > 10 ? " " + localClockText(local) : "");
}

/**
 * "10:30" for "2026-12-28 10:30"
 * @param {string} local
 */
const localClockText = (local) => clockText(local.slice(11));

/**
 * "21 to 27 December", or "28 Dec to 3 Jan"
 * @param {Week} week
 * @param {boolean} isShort
 */
function weekRangeText({ days, today }, isShort) {
  const [first, last] = [days[0], days[6]].map(({ date }) => dateParts(date));
  const year = [first.year, last.year].includes(dateParts(today).year) ? "" : ` ${last.year}`;
  return first.month === last.month
    ? `${first.day} to ${last.day} ${isShort || year ? last.shortMonth : last.month}${year}`
    : `${first.day} ${first.shortMonth} to ${last.day} ${last.shortMonth}${year}`;
}

/**
 * "01:00" for the minute 1500 of an evening.
 * @param {number} minute
 */
const minuteText = (minute) =>
  [Math.floor(minute / 60) % 24, minute % 60].map((part) => String(part).padStart(2, "0")).join(":");

/**
 * The API writes 06:00 on the morning after an exception date as "30:00".
 * @param {string} time
 * @returns {{clock: string, isNextMorning: boolean}}
 */
const splitEveningTime = (time) => ({
  clock: minuteText(60 * Number(time.slice(0, 2)) + Number(time.slice(3))),
  isNextMorning: time >= "24:00",
});

/** @param {string} time */
const eveningTimeText = (time) => clockText(splitEveningTime(time).clock);

/** @type {(evening: string, time: string, isAtNight: boolean) => string} */
const eveningLocal = (evening, time, isAtNight) =>
  `${dateAfter(evening, Number(isAtNight || time >= "24:00"))} ${splitEveningTime(time).clock}`;

// ---- schedules

/**
 * "Daily", "Sat and Sun", "Sun to Thu", "Mon, Wed to Fri"
 * @param {string[]} days
 */
function daysText(days) {
  if (days.length === WEEKDAYS.length) {
    return "Daily";
  }
  const spansFrom = (/** @type {number} */ start) =>
    [...WEEKDAYS.slice(start), ...WEEKDAYS.slice(0, start)]
      .map((day) => (days.includes(day) ? capitalised(day) : "|"))
      .join(" ")
      .split("|")
      .map((span) => span.trim())
      .filter(Boolean)
      .map((span) => span.split(" "));
  const spans = WEEKDAYS.map((_, start) => spansFrom(start)).find((found) => found.length === 1) ?? spansFrom(0);
  const parts = spans.flatMap((span) => (span.length > 2 ? `${span[0]} to ${span[span.length - 1]}` : span));
  return parts.join(parts.length === 2 && days.length === 2 ? " and " : ", ");
}

/**
 * "Fri and Sat, 01:00"
 * @param {Schedule} schedule
 */
function scheduleWhenText({ days, date, times, night_until: nightUntil }) {
  const late = times.filter((time) => time <= (nightUntil ?? ""));
  const early = times
    .slice(late.length)
    .map((time) => clockText(time) + (time < DAWN && days?.length !== WEEKDAYS.length ? " that morning" : ""));
  return `${days ? daysText(days) : localTimeText(date)}, ${fewText([...early, ...late.map((time) => clockText(time) + (time < DAWN && days ? "" : " that night"))])}`;
}

/** @param {Schedule} schedule */
const conflictsText = ({ conflicts }) => conflicts.map(({ text }) => sentence(text)).join("\n");

/**
 * "Done", "Skipped by Sam", or nothing for a run that is planned.
 * @param {WeekRun} run
 */
function weekRunText({ status, text, partly_deferred: isPartlyDeferred }) {
  const word = RUN_STATUS_WORDS[status];
  const detail = text ? sentence(text) : "";
  return [
    word && !detail.startsWith(word) ? word + "." : "",
    detail,
    isPartlyDeferred ? "Delayed or skipped on some screens." : "",
  ]
    .filter(Boolean)
    .join(" ");
}

/**
 * "Close runs at 17:00, Sunset skipped"
 * @param {ExceptionPart[]} parts
 */
function exceptionText(parts) {
  const textOf = (/** @type {ExceptionPart} */ { title, times }) =>
    nameText(title) + (times.length > 0 ? ` runs at ${fewText(times.map(eveningTimeText))}` : " skipped");
  return fewText([...parts].sort((a, b) => Number(b.times.length > 0) - Number(a.times.length > 0)).map(textOf));
}

const timeZoneText = () => `Times are in ${plain(model.site.schedule_time_zone)}.`;
