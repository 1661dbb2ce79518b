// schedules.js - the list and the editor of schedules, on the Presets tab.

/**
 * @typedef {{id: string, name: string, salvo: string, enabled: boolean, days: string[] | null, date: string | null, times: string[],
 *   night_until: string | null, except: string[], conflicts: {text: string}[], deferred: UpcomingRun[], may_edit: boolean, next_local: string | null, problem: string | null,
 *   last: {due_local: string, result: string, text: string} | null}} Schedule
 */

const WEEKDAYS = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
const SCHEDULE_TIMES_MAX = 24;
const SCHEDULE_EXCEPTIONS_MAX = 64;
const NIGHT_UNTIL = "06:00";
const EARLIEST_OPENING = "05:00"; // a new weekly schedule with an earlier time is taken for a closing
/** @type {Record<string, [string, string | null]>} label and severity */
const RUN_RESULTS = { running: ["Running", null], ok: ["Done", "good"], partial: ["Partly done", "waiting"], failed: ["Failed", "bad"],
  skipped: ["Skipped", "waiting"], missed: ["Missed", "bad"] };
const CALENDAR_DATE = new Intl.DateTimeFormat("en-GB", { weekday: "short", day: "numeric", month: "short", year: "numeric", timeZone: "UTC" });

/** @returns {Schedule[]} */
const scheduleList = () => inOrder(model.schedules);

/** @param {string} salvo */
const schedulesOf = (salvo) => scheduleList().filter((schedule) => schedule.salvo === salvo);

// ---- text

/**
 * "Mon 28 Dec 2026 10:30" for "2026-12-28 10:30". Both are in the site's time zone; the time is optional.
 * @param {string} local
 */
const localTimeText = (local) => CALENDAR_DATE.format(new Date(local.slice(0, 10))).replace(",", "") + local.slice(10);

/**
 * "Mon to Fri, Sun"
 * @param {string[]} days
 */
function daysText(days) {
  const runs = WEEKDAYS.map((day) => days.includes(day) ? capitalised(day) : "|").join(" ").split("|").map((run) => run.trim()).filter(Boolean).map((run) => run.split(" "));
  return days.length === WEEKDAYS.length ? "Every day" : runs.map((run) => run.length > 2 ? `${run[0]} to ${run[run.length - 1]}` : run.join(", ")).join(", ");
}

/** @param {Schedule} schedule */
function whenText({ days, date, times, night_until: nightUntil, except }) {
  const late = times.filter((time) => time <= (nightUntil ?? ""));
  const ordered = [...times.slice(late.length), ...late].join(", ") + (late.length > 0 ? " that night" : "");
  const exceptions = except.map((range) => range.split("..").map(localTimeText).join(" to "));
  return `${days ? daysText(days) : localTimeText(date)} at ${ordered}` + (except.length > 0 ? `\nExcept ${fewText(exceptions)}` : "");
}

/** @param {Schedule} schedule */
const conflictsText = ({ conflicts }) => conflicts.map(({ text }) => sentence(text)).join("\n");

const timeZoneText = () => `Times are in the site's time zone, ${plain(model.site.schedule_time_zone)}.`;

// ---- the editor

/**
 * @param {string[]} times
 * @returns {{root: HTMLElement, value: () => string[]}}
 */
function timeFields(times) {
  const root = make("div", "field-row times");
  const more = button("Add a time", () => add("").focus());
  const inputs = () => [...root.querySelectorAll("input")];
  /** @param {string} value */
  const add = (value) => {
    const input = inputOf({ type: "time", value });
    more.before(labelled(inputs().length === 0 ? "Time" : `Time ${inputs().length + 1}`, input));
    setUsable(more, inputs().length < SCHEDULE_TIMES_MAX);
    return input;
  };
  root.append(more);
  times.forEach(add);
  return { root, value: () => [...new Set(inputs().map((input) => input.value).filter(Boolean))] };
}

/**
 * @param {Partial<Schedule>} old
 * @returns {{parts: HTMLElement[], value: () => {days?: string[], date?: string}}}
 */
function dayFields(old) {
  const repeat = selectOf([["weekly", "Every week"], ["once", "Once"]], old.date ? "once" : "weekly");
  const boxes = WEEKDAYS.map((day) => checkbox((old.days ?? WEEKDAYS).includes(day)));
  const days = checkGroup("Days", ...WEEKDAYS.map((day, index) => labelled(capitalised(day), boxes[index])));
  const date = inputOf({ type: "date", value: old.date ?? "", max: "9999-12-31", required: true });
  const dateField = labelled("Date", date);
  const update = () => {
    date.disabled = dateField.hidden = repeat.value === "weekly";
    days.hidden = !date.disabled;
  };
  days.classList.add("weekdays");
  repeat.addEventListener("change", update);
  update();
  return { parts: [labelled("Repeat", repeat), days, dateField],
    value: () => date.disabled ? { days: WEEKDAYS.filter((_, index) => boxes[index].checked) } : { date: date.value } };
}

/**
 * Asks which day an early time belongs to, once there is one.
 * @param {Partial<Schedule>} old
 * @returns {{root: HTMLElement, update: (times: string[], isWeekly: boolean) => void, value: () => string | null}}
 */
function nightField(old) {
  const until = old.night_until ?? NIGHT_UNTIL;
  const select = selectOf([["", "Early on the selected day"], [until, "In the night after the selected day"]], old.night_until ?? "");
  const root = labelled(`Times until ${until} are`, select);
  let isChosen = Boolean(old.times?.some((time) => time <= until));
  select.addEventListener("input", () => { isChosen = true; });
  const update = (/** @type {string[]} */ times, /** @type {boolean} */ isWeekly) => {
    root.hidden = !times.some((time) => time <= until);
    if (!isChosen) {
      select.value = old.night_until ?? (isWeekly && times.some((time) => time < EARLIEST_OPENING) ? until : "");
    }
  };
  return { root, update, value: () => select.value || null };
}

/**
 * @param {string[]} ranges
 * @returns {{root: HTMLElement, value: () => string[]}}
 */
function exceptionFields(ranges) {
  const root = make("div", "exceptions");
  const more = button("Add an exception", () => add("").focus());
  const rows = () => [...root.querySelectorAll(".field-row")];
  const limit = () => setUsable(more, rows().length < SCHEDULE_EXCEPTIONS_MAX);
  /** @param {string} range */
  const add = (range) => {
    const [first, last] = [0, 1].map((index) => inputOf({ type: "date", value: range.split("..")[index] ?? "", max: "9999-12-31", required: index === 0 }));
    const row = nest(make("div", "field-row"), labelled("Not on", first), labelled("Until (optional)", last), button("Remove", () => {
      row.remove();
      limit();
      more.focus();
    }));
    more.before(row);
    limit();
    return first;
  };
  root.append(more);
  ranges.forEach(add);
  return { root, value: () => rows().map((row) => [...new Set([...row.querySelectorAll("input")].map((input) => input.value).filter(Boolean))].join("..")) };
}

/**
 * "Open", or "Open 2" if that is taken.
 * @param {string} stem
 */
function freeScheduleName(stem) {
  const taken = new Set(scheduleList().map(({ name }) => foldName(name)));
  let name = stem;
  for (let number = 2; taken.has(foldName(name)); number++) {
    name = `${[...stem].slice(0, NAME_LENGTH_MAX - 4).join("")} ${number}`;
  }
  return name;
}

/**
 * @param {Partial<Schedule>} old has no `name` for a new schedule
 * @param {() => void} [onSaved]
 */
function editSchedule(old, onSaved) {
  const salvo = selectOf([["", "Select a preset"], ...idsOf(salvoList()).map((/** @type {string} */ id) => [id, nameText(id)])], model.salvos.has(old.salvo) ? old.salvo : "");
  const nameField = nameInput({ value: old.name ?? "", placeholder: "Same as the preset" });
  const days = dayFields(old);
  const times = timeFields(old.times ?? [""]);
  const night = nightField(old);
  const exceptions = exceptionFields(old.except ?? []);
  const hint = make("p", "quiet", `${timeZoneText()} Clear a time to remove it.`);
  const updateNight = () => night.update(times.value(), Boolean(days.value().days));
  [times.root, ...days.parts].forEach((part) => ["input", "change"].forEach((type) => part.addEventListener(type, updateNight)));
  updateNight();
  salvo.required = true;
  openDialog(old.name ? "Edit schedule " + nameText(old.name) : "New schedule",
    [nest(make("div", "field-row"), labelled("Preset", salvo), labelled("Name", nameField)), ...days.parts, times.root, night.root, exceptions.root, hint], "Save", async () => {
      const name = nameField.value.trim() || (old.name === salvo.value ? old.name : freeScheduleName(salvo.value));
      const body = { salvo: salvo.value, ...days.value(), times: times.value(), night_until: night.value(), except: exceptions.value(),
        ...(old.name ? old.name !== name && { name } : { create: true }) };
      if (body.times.length === 0 || body.days?.length === 0) {
        return pageError(body.times.length === 0 ? "enter a time" : "select at least one day");
      }
      const answer = await api("PUT", pathOf("schedules", old.name ?? name), body);
      if (!answer.error) {
        onSaved?.();
        const next = `${nameText(name)}: ${answer.next_local ? "next run on " + localTimeText(answer.next_local) : "no run is planned"}.`;
        if (answer.conflicts.length > 0) {
          say("Saved with a warning", conflictsText(answer), "waiting");
        } else {
          say("Saved", next, "good");
        }
      }
      return answer;
    });
}

// ---- the list

/**
 * @param {ReturnType<typeof listTable>} table
 * @param {Schedule} schedule
 */
function createScheduleRow(table, { id }) {
  const enabled = savingField(checkbox(), (/** @type {boolean} */ isEnabled) =>
    saveEdit(`${isEnabled ? "Enabled" : "Disabled"} ${nameText(id)}.`, () => api("PUT", pathOf("schedules", id), { enabled: isEnabled })));
  const twoLines = (/** @type {string} */ tag) => nest(make("div"), make(tag), make("small"));
  enabled.setAttribute("aria-label", nameText(id) + " enabled");
  return table.row(twoLines("b"), twoLines("span"), twoLines("span"), nest(make("div", "toolbar"), labelled("Enabled", enabled),
    button("Edit", () => editSchedule(model.schedules.get(id))),
    button("Delete", () => confirmDelete("schedules", id, "The preset is kept, but this schedule will no longer run it."))));
}

/**
 * @param {HTMLTableRowElement} row
 * @param {Schedule} schedule
 */
function updateScheduleRow(row, schedule) {
  const { name, salvo, enabled, next_local: next, problem, last } = schedule;
  const [label, severity] = last ? RUN_RESULTS[last.result] : ["Never run", null];
  const mayEdit = mayOperate() && schedule.may_edit;
  const remarks = [...schedule.deferred.map((run) => `${runStatusText(run)}, ${run.time_local.slice(11)}: ${screensText(run.screens)}`), conflictsText(schedule)].filter(Boolean).join("\n");
  /** @type {[string, string, string | null][]} */
  const cells = [
    [nameText(name), (salvo === name ? "" : `Runs ${nameText(salvo)}\n`) + whenText(schedule), null],
    problem ? [sentence(problem), "", "bad"] : [next ? localTimeText(next) : enabled ? "No more runs" : "Disabled", remarks, schedule.conflicts.length > 0 ? "waiting" : null],
    [label, last ? `${localTimeText(last.due_local)}\n${sentence(last.text)}` : "", severity],
  ];
  cells.forEach(([first, second, colour], index) => {
    const { firstElementChild: heading, lastElementChild: detail } = row.cells[index].firstElementChild;
    heading.classList.add("verdict");
    setText(heading, first);
    setAttribute(heading, "data-severity", colour);
    setText(detail, second);
  });
  setField(row.querySelector("input"), enabled);
  row.querySelector("input").disabled = !mayEdit;
  row.querySelectorAll("button").forEach((action) => setUsable(action, mayEdit));
}

/** @returns {{root: HTMLElement, render: () => void}} */
function schedulesPanel() {
  const box = answerBox();
  const create = button("New schedule", () => editSchedule({}));
  const table = listTable("Schedules", ["Schedule", "Next run", "Last run", ""]);
  table.root.id = "schedules";
  return {
    root: nest(make("div", "card desk"), nest(make("div", "toolbar"), box, create), table.root),
    render() {
      const schedules = scheduleList();
      setRows(table.body, schedules, (/** @type {Schedule} */ { id }) => id, createScheduleRow.bind(null, table), updateScheduleRow);
      setHidden(table.root, schedules.length === 0);
      setUsable(create, mayOperate() && model.salvos.size > 0);
      showAnswer(box, schedules.length > 0 ? count(schedules.length, "schedule") : "No schedules yet",
        model.salvos.size > 0 || schedules.length > 0 ? timeZoneText() : "A schedule runs a preset at set times. Create a preset first.");
    },
  };
}

function schedulesSummary() {
  const troubled = scheduleList().filter(({ problem }) => problem).length;
  const conflicting = scheduleList().filter(({ conflicts }) => conflicts.length > 0).length;
  return (model.schedules.size > 0 ? count(model.schedules.size, "schedule") : "Run presets at set times") + (troubled > 0 ? `, ${troubled} not running` : "") +
    (conflicting > 0 ? `, ${conflicting} in conflict` : "");
}

const scheduleWhenText = whenText;
