// first_run.js - says beside Save when the edited times first run, because the day of an early time is easy to mistake.

const FIRST_RUN_DAYS = 368; // from last evening on

/**
 * Calls `update` now, and after each edit. A button may add or remove a field.
 * @type {(dialog: HTMLElement, update: () => void) => void}
 */
function followForm(dialog, update) {
  ["input", "change", "click"].forEach((type) => dialog.addEventListener(type, update));
  update();
}

/** @type {(dialog: HTMLElement, textOf: () => string) => () => void} returns a function that refreshes it */
function showBesideSave(dialog, textOf) {
  const note = make("output", "beside-save");
  const update = () => setText(note, textOf());
  dialog.querySelector("form > .toolbar").prepend(note);
  followForm(dialog, update);
  return update;
}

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
 * Exception dates are not counted.
 * @param {Partial<Schedule>} schedule as far as the form is filled in
 */
function firstRunText({ days, date, times, night_until: nightUntil, except }) {
  const now = scheduleNow();
  if (!now || times.length === 0 || !(date || days?.length)) {
    return "";
  }
  const evenings = date
    ? [date]
    : Array.from({ length: FIRST_RUN_DAYS }, (_, index) => dateAfter(now.slice(0, 10), index - 1)).filter((day) =>
        days.includes(dateParts(day).weekday.toLowerCase()),
      );
  const first = evenings
    .filter((day) => !except.some((range) => range.slice(0, 10) <= day && day <= range.slice(-10)))
    .flatMap((day) => times.map((time) => eveningLocal(day, time, time <= (nightUntil ?? ""))))
    .sort()
    .find((local) => local > now);
  return first ? "First run: " + localTimeText(first) : "No run in the next 12 months";
}

/** @type {(date: string, times: string[]) => string} of the moved and added runs of an exception date */
function firstNewRunText(date, times) {
  const [first] = times
    .filter(Boolean)
    .map((time) => eveningLocal(date, time, time < DAWN))
    .sort();
  return first ? "First new run: " + localTimeText(first) : "";
}
