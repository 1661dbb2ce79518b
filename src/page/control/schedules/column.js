// column.js - the column beside the week: the schedules with their switches, and the exception dates.

/**
 * "Next: Sunset runs today at 19:00"
 * @param {string} today the date of this evening
 */
function nextRunLine(today) {
  const run = model.upcoming.runs.find((/** @type {UpcomingRun} */ { status }) => status !== "skipped");
  if (!run) {
    return model.upcoming.runs.length > 0 ? "The next run is skipped" : "No run is planned";
  }
  if (run.waits) {
    return `Next: ${nameText(run.title)} waits for a lock`;
  }
  const [date, time] = run.time_local.split(" ");
  const evening = time < DAWN ? dateAfter(date, -1) : date;
  const day =
    evening === today
      ? time < DAWN
        ? "tonight"
        : "today"
      : date === dateAfter(today, 1)
        ? "tomorrow"
        : "on " + localTimeText(date);
  return `Next: ${nameText(run.title)} runs ${day} at ${clockText(time)}`;
}

// ---- schedules

/** @param {Schedule} schedule */
function createScheduleRow({ id }) {
  const enabled = savingField(switchInput(), (/** @type {boolean} */ isEnabled) =>
    saveEdit(`${isEnabled ? "Enabled" : "Disabled"} ${nameText(id)}.`, () =>
      checkedPut(pathOf("schedules", id), { enabled: isEnabled }),
    ),
  );
  const open = nest(
    make("button"),
    presetMap(),
    nest(make("span"), make("b", "cut wraps"), make("small"), make("small")),
  );
  enabled.setAttribute("aria-label", nameText(id) + " enabled");
  return nest(
    make("div", "schedule-row"),
    onPressOf(open, () => openSchedule(id)),
    enabled,
  );
}

/**
 * @param {Schedule} schedule
 * @returns {[text: string, isWarning: boolean]}
 */
function scheduleRemark({ enabled, problem, conflicts, last, except, deferred, next_local: next }) {
  if (problem || conflicts.length > 0) {
    return [problem ? sentence(problem) : "Conflicts with another schedule", true];
  }
  if (enabled && !last?.incomplete && deferred.some((/** @type {UpcomingRun} */ run) => run.waits)) {
    return ["One run waits for a lock", false];
  }
  if (enabled && (last?.incomplete || ["failed", "missed"].includes(last?.result))) {
    return [`Last run ${last.incomplete ? "incomplete" : last.result}`, true];
  }
  if (enabled && deferred.length > 0) {
    return [`One run ${deferred[0].status} by ${nameText(deferred[0].by)}`, false];
  }
  const pauses = except.map((range) => range.split("..").map(localTimeText).join(" to "));
  return [!enabled ? "Disabled" : !next ? "No more runs" : pauses.length > 0 ? `Except ${fewText(pauses)}` : "", false];
}

/**
 * @param {HTMLElement} row
 * @param {Schedule} schedule
 */
function updateScheduleRow(row, schedule) {
  const { salvo } = schedule;
  const [title, when, remark] = row.firstElementChild.lastElementChild.children;
  const [text, isWarning] = scheduleRemark(schedule);
  const enabled = row.querySelector("input");
  showPresetMap(row.querySelector("canvas"), model.salvos.get(salvo));
  setCutText(title, nameText(schedule.title));
  setText(when, (schedule.title === salvo ? "" : `${nameText(salvo)}: `) + scheduleWhenText(schedule));
  setText(remark, text);
  remark.classList.toggle("amber", isWarning);
  setField(enabled, schedule.enabled);
  enabled.disabled = !mayOperate() || !schedule.may_edit;
}

/**
 * @param {HTMLElement} list
 * @param {Schedule[]} schedules
 */
function renderScheduleRows(list, schedules) {
  const start = (/** @type {Schedule} */ { date, times, night_until: nightUntil }) =>
    (date ?? "") + (times.find((time) => time >= DAWN && time > (nightUntil ?? "")) ?? "24" + times[0]);
  const ordered = [...schedules].sort((a, b) => (start(a) < start(b) ? -1 : Number(start(a) > start(b))));
  setRows(list, ordered, (/** @type {Schedule} */ { id }) => id, createScheduleRow, updateScheduleRow);
}

// ---- exception dates

/**
 * @param {HTMLElement} list
 * @param {ExceptionDate[]} exceptions
 * @param {string} today
 * @param {(date: string) => void} open
 */
function renderExceptionRows(list, exceptions, today, open) {
  const create = (/** @type {ExceptionDate} */ { date }) => {
    const { shortMonth, day } = dateParts(date);
    return onPressOf(
      nest(
        make("button", "exception-row"),
        nest(make("span", "exception-day"), make("small", "", shortMonth), make("b", "", String(day))),
        nest(make("span"), make("b", "cut wraps"), make("small")),
        glyph("right"),
      ),
      () => open(date),
    );
  };
  setRows(
    list,
    exceptions.filter(({ date }) => date >= today),
    (/** @type {ExceptionDate} */ { date }) => date,
    create,
    (/** @type {HTMLElement} */ row, /** @type {ExceptionDate} */ { date, name, schedules }) => {
      const [title, text] = row.children[1].children;
      setCutText(title, nameText(name));
      setText(text, (date > dateAfter(today, 330) ? `${date.slice(0, 4)}: ` : "") + exceptionText(schedules));
    },
  );
}

// ---- the column

/**
 * @param {{close: () => void, openDate: (date: string) => void, addDate: () => void}} actions
 * @returns {{root: HTMLElement, render: (today: string, exceptions: ExceptionDate[], isOpen: boolean) => void}}
 */
function scheduleColumn({ close, openDate, addDate }) {
  const panel = detailPanel({ label: "Schedules and exception dates", close });
  const [weekly, once, dates] = [make("div"), make("div"), make("div")];
  const [empty, onceTitle] = [make("p", "quiet"), make("h2", "", "Once")];
  const add = iconButton("plus", "Add exception date", addDate, "add-exception");
  const [zone, zoneLink] = [make("small"), textLink("Time zone", "#setup/site")];
  panel.root.id = "schedules";
  setText(panel.title, "Every week");
  panel.body.append(empty, weekly, onceTitle, once, make("h2", "", "Exception dates"), dates, add);
  panel.footer.append(zone, zoneLink);
  return {
    root: panel.root,
    render(today, exceptions, isOpen) {
      const schedules = scheduleList().filter(({ added, enabled, problem }) => !added || !enabled || problem);
      setText(panel.subtitle, nextRunLine(today));
      renderScheduleRows(
        weekly,
        schedules.filter(({ days }) => days),
      );
      renderScheduleRows(
        once,
        schedules.filter(({ days }) => !days),
      );
      renderExceptionRows(dates, exceptions, today, openDate);
      setText(
        empty,
        "A schedule runs a preset at set times. " +
          (model.salvos.size > 0 ? "There is no weekly one yet." : "Create a preset first."),
      );
      setHidden(empty, weekly.childElementCount > 0);
      setHidden(onceTitle, once.childElementCount === 0);
      setHidden(add, !hasRole("operator"));
      setUsable(add, mayOperate() && model.salvos.size > 0);
      setText(zone, `${timeZoneText()} A run before ${clockText(DAWN)} is shown under the evening before.`);
      setHidden(zoneLink, !isAdmin() || !hasAllRooms());
      panel.setOpen(isOpen);
    },
  };
}
