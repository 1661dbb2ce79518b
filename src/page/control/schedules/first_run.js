// first_run.js - says beside Save when the edited times first run, because the day of an early time is easy to mistake.

const FIRST_RUN_DAYS = 368; // from last evening on

/** Such as "2026-12-28 10:30", in the schedules' time zone; "" if the browser does not know that. */
function scheduleNow() {
  try {
    const timeZone = model.site.schedule_time_zone;
    return new Date(serverNow() * 1000).toLocaleString("sv-SE", { timeZone }).slice(0, 16); // Swedish follows ISO 8601
  } catch {
    return "";
  }
}

/**
 * Exception dates are not counted. Empty for a run that is delayed or skipped, which the editor lists at its top.
 * @param {Partial<Schedule>} schedule as far as the form is filled in
 */
function firstRunText({ days, date, times, night_until: nightUntil, except, deferred = [] }) {
  const now = scheduleNow();
  if (!now || times.length === 0 || !(date || days?.length)) {
    return "";
  }
  for (let offset = 0; offset < (date ? 1 : FIRST_RUN_DAYS); offset++) {
    const evening = date || dateAfter(now.slice(0, 10), offset - 1);
    const isDue = date || days.includes(dateParts(evening).weekday.toLowerCase());
    const isPaused = except.some((range) => range.slice(0, 10) <= evening && evening <= range.slice(-10));
    const runs = isDue && !isPaused ? times.map((time) => eveningLocal(evening, time, time <= (nightUntil ?? ""))) : [];
    const first = runs.sort().find((local) => local > now);
    if (first) {
      return deferred.some((run) => run.due_local === first) ? "" : "First run: " + localTimeText(first);
    }
  }
  return "No run in the next 12 months";
}

/** @type {(date: string, times: string[]) => string} of the moved and added runs of an exception date */
function firstNewRunText(date, times) {
  const [first] = times
    .filter(Boolean)
    .map((time) => eveningLocal(date, time, time < DAWN))
    .sort();
  return first ? "First new run: " + localTimeText(first) : "";
}
