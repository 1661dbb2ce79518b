// exception_editor.js - the dialog that skips, moves and adds the runs of one date.

/** @typedef {{root: HTMLElement, value: () => string, setShown: (isShown: boolean) => void}} EveningTimeField */

/**
 * A time of an evening. One in the morning can be before the evening, or after its night.
 * @param {string} label
 * @param {string} time
 * @returns {EveningTimeField}
 */
function eveningTimeField(label, time) {
  const { clock, isNextMorning } = time ? splitEveningTime(time) : { clock: "", isNextMorning: false };
  const input = inputOf({ type: "time", value: clock, required: true });
  const nextMorning = checkbox(isNextMorning || (clock !== "" && clock < DAWN)); // a closing that is moved past dawn
  const question = labelled("Next morning", nextMorning);
  const root = nest(make("div", "evening-time"), input, question);
  const update = () => setHidden(question, input.value < DAWN || input.value >= "12:00");
  input.setAttribute("aria-label", label);
  input.addEventListener("input", update);
  update();
  return {
    root,
    value: () =>
      !question.hidden && nextMorning.checked
        ? Number(input.value.slice(0, 2)) + 24 + input.value.slice(2)
        : input.value,
    setShown(isShown) {
      root.hidden = input.disabled = !isShown;
    },
  };
}

/**
 * One run of a schedule.
 * @param {string} title
 * @param {string | undefined} usual undefined if the run exists only on this date
 * @param {string | undefined} time undefined if it is skipped
 * @returns {{root: HTMLElement, skip: () => void, value: () => string[]}}
 */
function changedRunRow(title, usual, time) {
  const label = usual ? `${title} at ${eveningTimeText(usual)}` : title;
  const choices = [
    ["usual", "As usual"],
    ["skip", "Skip"],
    ["move", "Run at"],
  ].slice(usual ? 0 : 1);
  const choice = selectOf(choices, !time ? "skip" : time === usual ? "usual" : "move");
  const field = eveningTimeField(`Time of ${label}`, time ?? usual);
  const update = () => field.setShown(choice.value === "move");
  choice.setAttribute("aria-label", label);
  choice.addEventListener("change", update);
  update();
  return {
    root: nest(
      make("div", "exception-run"),
      nest(make("span"), make("b", "", title), make("small", "", usual ? "Usually " + eveningTimeText(usual) : "")),
      choice,
      field.root,
    ),
    skip() {
      choice.value = "skip";
      update();
    },
    value: () => (choice.value === "skip" ? [] : [choice.value === "usual" ? usual : field.value()]),
  };
}

/**
 * Pairs each usual time that is gone with a new one.
 * @param {ExceptionPart} part
 * @returns {(ReturnType<typeof changedRunRow> & {order: string})[]}
 */
function changedRunRows({ schedule, title, usual, times }) {
  const moved = (times ?? []).filter((time) => !usual.includes(time));
  const pairs = usual.map((time) => [time, (times ?? usual).includes(time) ? time : moved.shift()]);
  return [...pairs, ...moved.map((time) => [undefined, time])].map(([from, to]) => ({
    ...changedRunRow(
      nameText(title) + (model.schedules.get(schedule)?.enabled === false ? " (disabled)" : ""),
      from,
      to,
    ),
    order: (from ?? to) < DAWN ? "24" + (from ?? to) : (from ?? to),
  }));
}

/**
 * @param {ExceptionPart[]} parts
 * @returns {{root: HTMLElement, value: () => {salvo: string, times: string[]}[]}}
 */
function addedRunFields(parts) {
  /** @type {Set<{preset: HTMLSelectElement, time: EveningTimeField}>} */
  const runs = new Set();
  const more = iconButton("plus", "Run another preset", () => add("", "").focus());
  const root = nest(make("div", "field-rows"), more);
  /** @type {(salvo: string, time: string) => HTMLElement} */
  const add = (salvo, time) => {
    const preset = selectOf(schedulablePresets(), model.salvos.has(salvo) ? salvo : "");
    const run = { preset, time: eveningTimeField("Time of the extra run", time) };
    const row = nest(
      make("div", "exception-run added"),
      preset,
      run.time.root,
      iconButton(
        "close",
        "Remove the extra run",
        () => {
          runs.delete(run);
          row.remove();
          more.focus();
        },
        "icon",
      ),
    );
    preset.required = true;
    preset.setAttribute("aria-label", "Preset of the extra run");
    runs.add(run);
    more.before(row);
    return preset;
  };
  parts.forEach(({ salvo, times }) => times.forEach((time) => add(salvo, time)));
  return {
    root,
    value: () =>
      [...groupBy([...runs], (/** @type {{preset: HTMLSelectElement}} */ { preset }) => preset.value)].map(
        ([salvo, group]) => ({
          salvo,
          times: group.map((/** @type {{time: EveningTimeField}} */ { time }) => time.value()),
        }),
      ),
  };
}

/**
 * @param {ExceptionDate} exception
 * @returns {{parts: (HTMLElement | string)[], value: () => Record<string, string[]>, newTimes: () => string[]}} the times under the names of exceptionValues()
 */
function exceptionRunFields({ schedules }) {
  const own = schedules.filter((part) => part.may_edit);
  const others = schedules.filter((part) => !part.may_edit && part.times);
  const usual = own.filter((part) => !part.added).map((part) => ({ part, rows: changedRunRows(part) }));
  const rows = usual
    .flatMap((schedule) => schedule.rows)
    .sort((a, b) => (a.order < b.order ? -1 : Number(a.order > b.order)));
  const added = addedRunFields(own.filter((part) => part.added));
  const heading = nest(
    make("div", "exception-heading"),
    make("h3", "", rows.length > 0 ? "Runs on that day and night" : "No runs on that day"),
    rows.length > 1 ? button("Skip all", () => rows.forEach((row) => row.skip()), "link") : "",
  );
  const changes = () =>
    usual
      .map(({ part, rows: its }) => ({ part, hasRows: its.length > 0, times: its.flatMap((row) => row.value()) }))
      .filter(({ part, hasRows, times }) => !hasRows || String(times) !== String(part.usual))
      .map(({ part, times }) => ["schedule " + part.schedule, times]);
  return {
    parts: [
      heading,
      ...rows.map((row) => row.root),
      added.root,
      others.length > 0 ? make("p", "quiet", `Set for all rooms: ${exceptionText(others)}.`) : "",
    ],
    value: () =>
      Object.fromEntries([...changes(), ...added.value().map(({ salvo, times }) => ["preset " + salvo, times])]),
    newTimes: () => [
      ...usual.flatMap(({ part, rows: its }) =>
        its.flatMap((row) => row.value()).filter((time) => !part.usual.includes(time)),
      ),
      ...added.value().flatMap(({ times }) => times),
    ],
  };
}

/** @param {ExceptionDate} exception */
function confirmDeleteException({ date, name }) {
  const text = `Its skipped, moved and extra runs are deleted. The schedules will run as usual on ${localTimeText(date)}.`;
  confirmDelete("exceptions", date, text, name);
}

/**
 * The date's name, and the times of each "schedule NAME" and "preset NAME" that this account may edit; null without any.
 * @param {ExceptionDate} exception
 * @returns {Members | null}
 */
function exceptionValues({ name, schedules }) {
  const own = schedules.filter((part) => part.times && part.may_edit);
  const runs = groupBy(own, (/** @type {ExceptionPart} */ part) =>
    part.added ? "preset " + part.salvo : "schedule " + part.schedule,
  );
  return own.length > 0
    ? {
        name,
        ...Object.fromEntries(
          [...runs].map(([key, parts]) => [key, parts.flatMap((/** @type {ExceptionPart} */ part) => part.times)]),
        ),
      }
    : null;
}

/**
 * @param {string} date
 * @param {ReturnType<typeof trackEdits>} editsOf
 * @returns {Promise<{error?: string}>}
 */
async function saveException(date, editsOf) {
  const answer = await changeRecord(pathOf("exceptions", date), (current) => {
    const edits = editsOf(exceptionValues(current));
    const { name, ...runs } = { ...exceptionValues(current), ...edits };
    const changes = Object.entries(runs)
      .filter(([, times]) => times)
      .map(([key, times]) => ({
        [key.startsWith("preset ") ? "salvo" : "schedule"]: key.slice(key.indexOf(" ") + 1),
        times,
      }));
    return edits.error
      ? edits
      : changes.length > 0
        ? { name, changes }
        : pageError("skip or move a run, or run another preset");
  });
  if (answer.notes?.length > 0) {
    say(
      "Saved with a warning",
      answer.notes.map((/** @type {{text: string}} */ { text }) => sentence(text)).join("\n"),
      "waiting",
    );
  } else if (!answer.error) {
    say(
      "Saved",
      `${nameText(answer.name)}: ${exceptionText(answer.schedules.filter((/** @type {ExceptionPart} */ part) => part.times))}.`,
      "good",
    );
  }
  return answer;
}

/** @param {ExceptionDate} exception */
const isOwnException = (exception) => exceptionValues(exception) !== null;

/**
 * A new exception can be given another date, which brings that date's runs.
 * @param {ExceptionDate} first
 * @param {string} today
 */
function editException(first, today) {
  const exists = isOwnException(first);
  const nameField = newNameInput("Christmas Eve", first.name ?? "");
  const date = inputOf({
    type: "date",
    value: first.date,
    min: today,
    max: "9999-12-31",
    required: true,
    disabled: exists,
  });
  const runs = make("div", "field-rows");
  const formFor = (/** @type {ExceptionDate} */ exception) => {
    const { parts, value, newTimes } = exceptionRunFields(exception);
    const saved = exceptionValues(exception);
    return {
      date: exception.date,
      parts,
      newTimes,
      editsOf: trackEdits(() => ({ ...value(), name: nameField.value.trim() }), saved, {
        ...value(),
        name: saved?.name,
      }),
    };
  };
  let shown = formFor(first);
  const follow = async () => {
    const wanted = date.value;
    const answer = date.validity.valid && wanted !== shown.date ? await api("GET", pathOf("exceptions", wanted)) : null;
    if (answer && !answer.error && wanted === date.value && wanted !== shown.date) {
      shown = formFor(answer);
      nameField.value ||= answer.name ?? "";
      runs.replaceChildren(...shown.parts);
      updateFirstRun();
    }
  };
  date.addEventListener("input", follow);
  runs.append(...shown.parts);
  const dialog = openDialog(
    exists ? "Edit exception date" : "New exception date",
    [
      nest(make("div", "field-row"), labelled("Name", nameField), labelled("Date", date)),
      runs,
      make("p", "quiet", `${timeZoneText()} A time before ${clockText(DAWN)} is in the night after this date.`),
      exists ? deleteFromDialog("Delete exception date", () => confirmDeleteException(first)) : "",
    ],
    "Save",
    () => {
      if (shown.date === date.value) {
        return saveException(shown.date, shown.editsOf);
      }
      follow();
      return pageError("the runs of that date have not loaded yet; check them, and save again");
    },
  );
  const updateFirstRun = showBesideSave(dialog, () => firstNewRunText(shown.date, shown.newTimes()));
}

/**
 * Opens the editor, or only the facts if the date is over or this account may not edit it.
 * @param {string} date
 * @param {string} today
 */
async function openException(date, today) {
  const answer = await api("GET", pathOf("exceptions", date));
  if (answer.error) {
    say("Cannot open that date", sentence(answer.text), "bad");
  } else if (document.querySelector("dialog")) {
    return; // a second press was answered first
  } else if (mayOperate() && date >= today) {
    editException(answer, today);
  } else if (answer.name) {
    const text = `${localTimeText(date)}: ${exceptionText(answer.schedules.filter((/** @type {ExceptionPart} */ part) => part.times))}.`;
    openDialog(nameText(answer.name), [
      make("p", "", text),
      mayOperate() && isOwnException(answer)
        ? deleteFromDialog("Delete exception date", () => confirmDeleteException(answer))
        : "",
    ]);
  }
}
