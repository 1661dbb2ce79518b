// editor.js - the dialog that shows and edits one schedule.

const SCHEDULE_TIMES_MAX = 24;
const SCHEDULE_EXCEPTIONS_MAX = 64;
const NIGHT_UNTIL = "06:00";

// ---- fields

/**
 * @param {string[]} times
 * @returns {{root: HTMLElement, value: () => string[]}}
 */
function timeFields(times) {
  const root = forMember("times", make("div", "field-row times"));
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
  return {
    root,
    value: () => [
      ...new Set(
        inputs()
          .map((input) => input.value)
          .filter(Boolean),
      ),
    ],
  };
}

/**
 * @param {string[] | null} [chosen] by default, all
 * @returns {{root: HTMLElement, value: () => string[], isAll: () => boolean}}
 */
function weekdayField(chosen) {
  const boxes = WEEKDAYS.map((day) => checkbox((chosen ?? WEEKDAYS).includes(day)));
  const root = checkGroup("Days", ...WEEKDAYS.map((day, index) => labelled(capitalised(day), boxes[index])));
  root.classList.add("weekdays");
  return {
    root: forMember("days", root),
    value: () => WEEKDAYS.filter((_, index) => boxes[index].checked),
    isAll: () => boxes.every(({ checked }) => checked),
  };
}

/**
 * @param {Partial<Schedule>} old
 * @returns {{parts: HTMLElement[], value: () => {days?: string[], date?: string}}}
 */
function dayFields(old) {
  const repeat = selectOf(
    [
      ["weekly", "Every week"],
      ["once", "Once"],
    ],
    old.date ? "once" : "weekly",
  );
  const days = weekdayField(old.days);
  const date = inputOf({ type: "date", value: old.date ?? "", max: "9999-12-31", required: true });
  const dateField = labelled("Date", forMember("date", date));
  const update = () => {
    date.disabled = dateField.hidden = repeat.value === "weekly";
    days.root.hidden = !date.disabled;
  };
  repeat.addEventListener("change", update);
  update();
  return {
    parts: [labelled("Repeat", repeat), days.root, dateField],
    value: () => (date.disabled ? { days: days.value() } : { date: date.value }),
  };
}

/**
 * Asks which day an early time belongs to, once there is one. A new weekly schedule is taken for a closing.
 * @param {Partial<Schedule>} old
 * @returns {{root: HTMLElement, update: (times: string[], isWeekly: boolean) => void, value: () => string | null}}
 */
function nightField(old) {
  const until = old.night_until ?? NIGHT_UNTIL;
  const select = selectOf(
    [
      ["", "Early on the selected day"],
      [until, "In the night after the selected day"],
    ],
    old.night_until ?? "",
  );
  const label = make("span");
  const root = labelled(label, select);
  let isChosen = Boolean(old.times?.some((time) => time <= until));
  select.addEventListener("input", () => {
    isChosen = true;
  });
  const update = (/** @type {string[]} */ times, /** @type {boolean} */ isWeekly) => {
    const early = times.filter((time) => time <= until);
    root.hidden = early.length === 0;
    setText(label, `${fewText(early.map(clockText))} ${early.length > 1 ? "are" : "is"}`);
    if (!isChosen) {
      select.value = old.night_until ?? (isWeekly && times.some((time) => time < DAWN) ? until : "");
    }
  };
  return { root, update, value: () => select.value || null };
}

/**
 * @param {string[]} ranges
 * @returns {{root: HTMLElement, value: () => string[]}}
 */
function pauseFields(ranges) {
  const root = forMember("except", make("div", "field-rows"));
  const more = button("Add days without runs", () => add("").focus());
  const rows = () => [...root.querySelectorAll(".field-row")];
  const limit = () => setUsable(more, rows().length < SCHEDULE_EXCEPTIONS_MAX);
  /** @param {string} range */
  const add = (range) => {
    const [first, last] = [0, 1].map((index) =>
      inputOf({ type: "date", value: range.split("..")[index] ?? "", max: "9999-12-31", required: index === 0 }),
    );
    const row = nest(
      make("div", "field-row"),
      labelled("Not on", first),
      labelled("Until (optional)", last),
      button("Remove", () => {
        row.remove();
        limit();
        more.focus();
      }),
    );
    more.before(row);
    limit();
    return first;
  };
  root.append(more);
  ranges.forEach(add);
  return {
    root,
    value: () =>
      rows().map((row) =>
        [...new Set([...row.querySelectorAll("input")].map((input) => input.value).filter(Boolean))].join(".."),
      ),
  };
}

/**
 * "Open", or "Open 2" if that is taken.
 * @param {string} stem
 * @param {Set<string>} taken the folded names
 */
function freeScheduleName(stem, taken) {
  let name = stem;
  for (let number = 2; taken.has(foldName(name)); number++) {
    name = `${[...stem].slice(0, NAME_LENGTH_MAX - 4).join("")} ${number}`;
  }
  return name;
}

// ---- the dialog

/**
 * What is wrong with the schedule, and how it has run.
 * @param {Schedule | undefined} schedule
 * @param {WeekRun} [run] the one that was pressed
 * @returns {HTMLElement[]}
 */
function scheduleFacts(schedule, run) {
  const { problem, last, deferred = [] } = schedule ?? {};
  const next = schedule?.next_change_local;
  const warning = noticeBox();
  const facts = make("dl", "schedule-facts");
  /** @type {(title: string, local: string, text: string) => void} */
  const add = (title, local, text) =>
    facts.append(make("dt", "", title), make("dd", "", `${localTimeText(local)}. ${text}`));
  if (schedule) {
    setNotice(
      warning,
      "amber",
      problem ? "Needs attention" : schedule.conflicts.length > 0 ? "Conflict" : "",
      problem ? sentence(problem) : conflictsText(schedule),
    );
  }
  if (run && run.status !== "planned") {
    add("This run", run.time_local, weekRunText(run));
  }
  if (last && last.due_local !== run?.due_local) {
    add("Last run", last.due_local, `${RUN_STATUS_WORDS[last.result]}. ${sentence(last.text)}`);
  }
  if (next) {
    add("Next run", next, "");
  }
  deferred.forEach(({ status, by, screens, time_local: time }) =>
    add(RUN_STATUS_WORDS[status], time, `By ${nameText(by)}, on ${screensText(screens)}.`),
  );
  return [warning, facts].filter((part) => !part.hidden && part.childElementCount > 0);
}

/**
 * A button that closes its dialog, and then asks.
 * @param {string} text
 * @param {() => void} ask
 */
function deleteFromDialog(text, ask) {
  const element = iconButton(
    "trash",
    text,
    () => {
      element.closest("dialog").close();
      ask();
    },
    "plain dialog-delete",
  );
  return element;
}

/**
 * @param {Partial<Schedule>} old
 * @param {string} name
 * @param {() => Promise<any>} send
 * @returns {Promise<{error?: string}>}
 */
async function saveSchedule(old, name, send) {
  const answer = await send();
  /** @type {Schedule["exception_dates"]} */
  const dates = answer.exception_dates ?? {};
  const skips = Object.keys(dates)
    .filter((date) => !old.exception_dates?.[date])
    .sort()
    .map((date) => nameText(dates[date].name));
  if (answer.conflicts?.length > 0 || answer.conflicts_pending || skips.length > 0) {
    const conflicts = answer.conflicts_pending
      ? "Its conflicts are not known yet. Look at the schedule again in a moment."
      : conflictsText(answer);
    const skipText =
      skips.length > 0 && `A run is skipped on ${fewText(skips)}. To restore it, edit the exception date.`;
    say("Saved with a warning", [conflicts, skipText].filter(Boolean).join("\n"), "waiting");
  } else if (!answer.error) {
    const next = answer.next_change_local;
    const noRun = answer.next_local ? "the next run is skipped" : "no run is planned";
    say("Saved", `${nameText(name)}: ${next ? "next run on " + localTimeText(next) : noRun}.`, "good");
  }
  return answer;
}

/**
 * @param {Partial<Schedule>} old has no `name` for a new schedule
 * @param {WeekRun} [run]
 */
function editSchedule(old, run) {
  const salvo = selectOf(schedulablePresets(), model.salvos.has(old.salvo) ? old.salvo : "");
  const nameField = forMember("name", nameInput({ value: old.name ?? "", placeholder: "Same as the preset" }));
  const days = dayFields(old);
  const times = timeFields(old.times ?? [""]);
  const night = nightField(old);
  const pauses = pauseFields(old.except ?? []);
  const hint = make("p", "quiet", `${timeZoneText()} Clear a time to remove it.`);
  const remove = deleteFromDialog("Delete schedule", () =>
    confirmDelete("schedules", old.name, "The preset is kept, but this schedule will no longer run it."),
  );
  salvo.required = true;
  const read = () => ({
    salvo: salvo.value,
    ...days.value(),
    times: times.value(),
    night_until: night.value(),
    except: pauses.value(),
  });
  // A save whose response was lost has taken its name, and must not be repeated under another.
  const taken = new Set(scheduleList().map((schedule) => foldName(schedule.name)));
  const name = () =>
    nameField.value.trim() || (old.name === salvo.value ? old.name : freeScheduleName(salvo.value, taken));
  const send = old.name
    ? recordSaver(pathOf("schedules", old.name), old, () => ({ days: null, date: null, ...read(), name: name() }))
    : () => api("PUT", pathOf("schedules", name()), { ...read(), create: true });
  const dialog = openDialog(
    old.name ? "Edit schedule " + nameText(old.name) : "New schedule",
    [
      ...scheduleFacts(model.schedules.get(old.name), run),
      nest(make("div", "field-row names"), labelled("Preset", salvo), labelled("Name", nameField)),
      ...days.parts,
      times.root,
      night.root,
      pauses.root,
      hint,
      old.name ? remove : "",
    ],
    "Save",
    () => {
      const missing =
        read().times.length === 0 ? "enter a time" : read().days?.length === 0 && "select at least one day";
      return missing ? pageError(missing) : saveSchedule(old, name(), send);
    },
  );
  followForm(dialog, () => night.update(times.value(), Boolean(days.value().days)));
  showBesideSave(dialog, () => (old.enabled === false ? "" : firstRunText({ ...read(), deferred: old.deferred })));
}

/**
 * Opens the editor, or only the facts if this account may not edit the schedule.
 * @param {string} name
 * @param {WeekRun} [run]
 */
function openSchedule(name, run) {
  const schedule = model.schedules.get(name);
  if (schedule?.may_edit && mayOperate()) {
    editSchedule(schedule, run);
    return;
  }
  const about = schedule
    ? `Runs ${nameText(schedule.salvo)}: ${scheduleWhenText(schedule)}.`
    : `Runs at ${localClockText(run.time_local)}. Only an account with all rooms can edit it.`;
  openDialog(nameText(name), [make("p", "", about), ...scheduleFacts(schedule, run)]);
}
