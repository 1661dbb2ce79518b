// week.js - draws a week: as a calendar, or as a list by day where that would not fit.

const WEEK_LANES_MAX = 3;
const WEEK_WIDTHS = { margins: 60, day: 68, lane: 48 }; // the least, in pixels
const BLOCK_WIDTHS = { textMax: 96, icon: 17, padding: 22, sharedPadding: 9 };
const WEEK_PICTURES_MAX = 100; // with more runs, blocks name their sources
const BLOCK_HEIGHTS = { forName: 66, forPicture: 112, forTwoLines: 146 };

/** @typedef {{isList: boolean, hasPictures: boolean}} WeekStyle */

// ---- one run

/** @type {(name: string, block: WeekBlock) => boolean} */
const mayWrap = (name, { height }) => height >= BLOCK_HEIGHTS.forTwoLines || wrapHeight(name) > 0;

/**
 * The line under a block's name, and the look that it calls for.
 * @param {WeekBlock} block
 * @returns {{text: string, icon: string | null, isWarning: boolean}}
 */
function blockState({ run, isContinued }) {
  const {
    schedule: name,
    status,
    count: screens,
    due_local: due,
    time_local: time,
    partly_deferred: isPartlyDeferred,
  } = run;
  if (isContinued) {
    return { text: "Since " + dateParts(time).weekday, icon: null, isWarning: false };
  }
  /** @type {Schedule | undefined} */
  const schedule = model.schedules.get(name);
  const clock = localClockText(time);
  const warning = (/** @type {string} */ words) => ({ text: words, icon: "warning", isWarning: true });
  if (
    status === "planned" &&
    (schedule?.problem || schedule?.conflicts.some((conflict) => conflict.time_local === due))
  ) {
    return warning(schedule.problem ? "Problem" : "Conflict");
  }
  if (["partial", "failed", "missed", "waiting"].includes(status)) {
    return warning(status === "partial" && screens ? `${screens.done} of ${screens.total}` : RUN_STATUS_WORDS[status]);
  }
  const words = ["skipped", "running", "delayed"].includes(status) ? RUN_STATUS_WORDS[status] : null;
  return {
    text: words ?? (isPartlyDeferred ? `${clock} in part` : clock),
    icon: status === "ok" ? "done" : null,
    isWarning: false,
  };
}

/**
 * @param {WeekBlock} block
 * @param {boolean} isWarning
 * @param {boolean} isOver its day is
 */
function blockLook({ run, source, isContinued }, isWarning, isOver) {
  if (run.status === "skipped" || isWarning) {
    return isWarning ? "warning" : "skipped";
  }
  return isOver ? "past" : run.exception && !isContinued ? "exception" : source ? "showing" : "plain";
}

/**
 * The picture of a block's source, or else its name.
 * @param {HTMLElement} place
 * @param {WeekBlock} block
 * @param {WeekStyle} style
 */
function showBlockSource(place, block, { isList, hasPictures }) {
  const { run, source } = block;
  const room = isList ? Infinity : block.height - wrapHeight(run.title);
  const nameHeight = BLOCK_HEIGHTS.forName + 2 * wrapHeight(sourceName(source)); // three lines in a narrow day
  const isShown = Boolean(source) && !INEFFECTIVE_RUNS.includes(run.status) && room >= nameHeight;
  const preview = isShown && hasPictures && room >= BLOCK_HEIGHTS.forPicture && previewOf(source);
  const hasPicture = Boolean(preview && (preview.picture || !previewStatus(source).reason));
  const name = isShown ? sourceName(source) : "";
  setHidden(place, !isShown);
  setAttribute(place, "title", name || null);
  setParts(place, JSON.stringify([name, isShown && colourOf(source), hasPicture]), () =>
    hasPicture
      ? [previewFrame(), make("span", "unseen", name)]
      : isShown
        ? [nest(make("small", "cut"), sourceMark(source), name)]
        : [],
  );
  place.querySelector(".cut")?.classList.toggle("wraps", isList || mayWrap(name, block));
  place.classList.toggle("has-frame", hasPicture);
  if (hasPicture) {
    showPreview(place.firstElementChild, source);
  } else {
    setAttribute(place, "data-preview", null);
  }
}

/** @param {(run: WeekRun) => void} open */
function createBlock(open) {
  const element = nest(
    make("button", "week-block"),
    make("span", "week-clock"),
    make("b", "cut"),
    make("small", "week-state"),
    make("span", "week-source"),
    make("span", "unseen"),
  );
  return onPressOf(element, () => open(element.run));
}

/**
 * @param {HTMLElement & {run?: WeekRun}} element
 * @param {WeekBlock} block
 * @param {boolean} isOver
 * @param {WeekStyle} style
 */
function updateBlock(element, block, isOver, style) {
  const { run, isContinued, top, height, lane, lanes } = block;
  const [clock, title, state, source, detail] = /** @type {HTMLElement[]} */ ([...element.children]);
  const { text, icon, isWarning } = blockState(block);
  const time = localClockText(run.time_local);
  const words = style.isList ? text.replace(time, "").trim() || RUN_STATUS_WORDS[run.status] || "" : text;
  element.run = run;
  setAttribute(element, "data-look", blockLook(block, isWarning, isOver));
  element.classList.toggle("shares-day", lanes > 1);
  element.classList.toggle("continued", isContinued);
  setText(clock, isContinued ? "All day" : time);
  setHidden(state, !words);
  title.classList.toggle("wraps", style.isList || mayWrap(run.title, block));
  setCutText(title, nameText(run.title));
  setParts(state, words + icon, () => [
    icon === "warning" ? glyph(icon) : "",
    Object.assign(make("span", "cut", capitalised(words)), { title: words }),
    icon === "done" ? glyph(icon) : "",
  ]);
  state.querySelector(".cut").classList.toggle("wraps", height >= BLOCK_HEIGHTS.forTwoLines);
  setText(
    detail,
    [localTimeText(run.time_local), run.exception ? nameText(run.exception) : "", weekRunText(run)]
      .filter(Boolean)
      .join(". "),
  );
  Object.entries({ "--top": top + "px", "--height": height + "px", "--lane": lane, "--lanes": lanes }).forEach(
    ([name, value]) => setStyle(element, name, value),
  );
  showBlockSource(source, block, style);
}

// ---- one day

const textRuler = document.createElement("canvas").getContext("2d");

/**
 * The least width of a text in the ruler's font.
 * @param {string} text
 * @param {boolean} hasTwoLines
 */
function blockTextWidth(text, hasTwoLines) {
  const words = hasTwoLines ? text.split(" ") : [text];
  const widthOf = (/** @type {string[]} */ line) => textRuler.measureText(line.join(" ")).width;
  return Math.min(...words.map((_, at) => Math.max(widthOf(words.slice(0, at)), widthOf(words.slice(at)))));
}

/**
 * The width that a day needs to show its blocks' names and states whole, except for long names.
 * @param {WeekBlock[]} blocks
 * @param {string} font its family
 */
function dayWidth(blocks, font) {
  return Math.ceil(
    Math.max(
      WEEK_WIDTHS.day,
      ...blocks.map((block) => {
        const { run, height, lanes } = block;
        const { text, icon } = blockState(block);
        textRuler.font = `600 ${lanes > 1 ? 12 : 13}px ${font}`;
        const name = Math.min(blockTextWidth(run.title, mayWrap(run.title, block)), BLOCK_WIDTHS.textMax);
        textRuler.font = `${icon === "warning" ? 600 : 400} 12px ${font}`;
        const widest = Math.max(
          name,
          blockTextWidth(text, height >= BLOCK_HEIGHTS.forTwoLines) + (icon ? BLOCK_WIDTHS.icon : 0),
        );
        return (
          lanes * Math.max(WEEK_WIDTHS.lane, widest + (lanes > 1 ? BLOCK_WIDTHS.sharedPadding : BLOCK_WIDTHS.padding))
        );
      }),
    ),
  );
}

/** @param {(date: string) => void} open */
function createDay(open) {
  const heading = nest(
    make("button", "week-heading"),
    nest(make("span"), make("span"), " ", make("b")),
    make("span", "week-marks"),
    make("span", "unseen"),
  );
  const element = nest(
    make("div", "week-day"),
    heading,
    make("div", "week-runs"),
    make("small", "week-note"),
    make("span", "week-now"),
  );
  element.setAttribute("role", "group");
  onPressOf(heading, () => open(element.rowKey));
  return element;
}

/**
 * @param {HTMLElement} heading
 * @param {WeekDay} day
 * @param {string} today
 * @param {boolean} isList
 */
function updateDayHeading(heading, { date, exception, clock_change: change }, today, isList) {
  const { weekday, day, shortMonth } = dateParts(date);
  const [name, marks, action] = heading.children;
  const mayAdd = mayOperate() && date >= today && model.salvos.size > 0;
  const clocks = change !== 0 && `Clocks ${change > 0 ? "+" : "\u2212"}${Math.abs(change) / 60} h`;
  setText(name.firstChild, weekday);
  setText(name.lastChild, isList ? `${day} ${shortMonth}` : String(day));
  setParts(marks, JSON.stringify([date === today, exception, clocks, isList]), () => [
    date === today ? make("small", "week-today", "Today") : "",
    exception
      ? Object.assign(make("span", "badge cut", isList ? nameText(exception) : "Exception"), {
          title: nameText(exception),
        })
      : "",
    clocks ? make("small", "", clocks) : "",
  ]);
  setText(action, exception ? nameText(exception) : mayAdd ? "Add an exception" : "");
  setAttribute(heading, "aria-current", date === today ? "date" : null);
  setUsable(heading, Boolean(exception) || mayAdd);
}

// ---- the week

/**
 * @param {HTMLElement} hours
 * @param {WeekLayout} layout
 */
function renderHours(hours, { from, to, scale }) {
  const step = scale >= 1 ? 60 : 120;
  const minutes = Array.from(
    { length: Math.ceil((to - from - 2 * WEEK_HOURS.margin) / step) },
    (_, index) => from + WEEK_HOURS.margin + index * step,
  );
  setRows(
    hours,
    minutes,
    String,
    (/** @type {number} */ minute) => make("small", "", clockText(minuteText(minute)).replace(/:00(?=\s)/, "")),
    (/** @type {HTMLElement} */ label, /** @type {number} */ minute) =>
      setStyle(label, "--top", `${(minute - from) * scale}px`),
  );
}

/** @returns {(run: WeekRun) => string | null | undefined} */
function mainSourceFinder() {
  const sources = new Map();
  return ({ salvo }) => {
    if (!sources.has(salvo)) {
      sources.set(salvo, model.salvos.has(salvo) ? presetMainSource(model.salvos.get(salvo)) : undefined);
    }
    return sources.get(salvo);
  };
}

/**
 * render() returns whether runs overlap. openRun() gets no date for a run of an earlier day.
 * @param {{openRun: (run: WeekRun, date: string | null) => void, openDate: (date: string) => void}} actions
 * @returns {{root: HTMLElement, render: (week: Week) => boolean}}
 */
function weekView({ openRun, openDate }) {
  const [hours, days] = [make("div", "week-hours"), make("div", "week-days")];
  const root = nest(make("section", "card week"), nest(make("div", "week-sheet"), hours, days));
  root.tabIndex = 0; // it scrolls
  root.setAttribute("aria-label", "Week");
  hours.setAttribute("aria-hidden", "true");
  root.addEventListener("keydown", (/** @type {KeyboardEvent} */ event) => {
    const direction = /** @type {[string, string, number] | undefined} */ (
      ARROWS[/** @type {keyof typeof ARROWS} */ (event.key)]
    );
    const next = direction && event.target !== root && !event.altKey && buttonTowards(root, event.target, direction);
    if (next) {
      event.preventDefault();
      next.focus();
    }
  });

  /** @param {Week} week */
  function render(week) {
    const layout = layOutWeek(
      week.days,
      root.clientHeight - parseInt(getComputedStyle(root).getPropertyValue("--heading-height")) - 8,
      mainSourceFinder(),
    );
    const { from, to, scale } = layout;
    const lanes = Math.max(1, ...layout.days.flat().map((block) => block.lanes));
    const widths = layout.days.map((blocks) => dayWidth(blocks, getComputedStyle(root).fontFamily));
    const isList =
      PHONE.matches ||
      lanes > WEEK_LANES_MAX ||
      widths.reduce((sum, width) => sum + width, WEEK_WIDTHS.margins) > root.offsetWidth;
    const style = { isList, hasPictures: layout.days.flat().length <= WEEK_PICTURES_MAX };
    setAttribute(root, "data-layout", isList ? "list" : "calendar");
    setStyle(root, "--day-height", `${Math.floor((to - from) * scale)}px`);
    renderHours(hours, layout);
    setRows(
      days,
      week.days,
      (/** @type {WeekDay} */ day) => day.date,
      () => createDay(openDate),
      (/** @type {HTMLElement} */ element, /** @type {WeekDay} */ day) => {
        const [heading, runs, note, now] = /** @type {HTMLElement[]} */ ([...element.children]);
        const index = week.days.indexOf(day);
        const isPast = day.date < week.today;
        setAttribute(element, "aria-label", localTimeText(day.date));
        setStyle(element, "--day-width", widths[index]);
        updateDayHeading(heading, day, week.today, isList);
        const blocks = layout.days[index].filter(
          ({ run, isContinued }) => !isList || !isContinued || run.until === null,
        );
        setRows(
          runs,
          blocks,
          (/** @type {WeekBlock} */ { run }) => run.schedule + "\n" + run.due_local,
          (/** @type {WeekBlock} */ { isContinued }) =>
            createBlock((run) => openRun(run, isContinued ? null : day.date)),
          (/** @type {HTMLElement} */ block, /** @type {WeekBlock} */ placed) =>
            updateBlock(block, placed, isPast, style),
        );
        const isEmpty = blocks.length === 0 && !day.omitted;
        setText(
          note,
          day.omitted > 0 ? `${count(day.omitted, "more run")} not shown` : isEmpty && !isPast ? "No runs" : "",
        );
        setHidden(element, PHONE.matches && isPast && isEmpty && !day.exception);
        setHidden(now, isList || day.date !== week.today || week.minute < from || week.minute > to);
        setStyle(now, "--top", `${(week.minute - from) * scale}px`);
      },
    );
    return lanes > 1;
  }
  return { root, render };
}
