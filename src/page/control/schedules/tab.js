// tab.js - the Schedules tab. The server computes each week; it is fetched again when anything in it may have changed.

const WEEK_INPUTS = ["state", "schedule", "upcoming", "salvo", "room", "site"];
const WEEK_RETRY_MS = 3000;

const schedulesTab = {
  /** @type {string | null} in the week to show; null: this week */
  date: null,
  /** @type {string | null} */
  room: null,
  /** @type {Week | null} */
  week: null,
  /** @type {ExceptionDate[]} */
  exceptions: [],
  /** @type {string | null} what the last request was for */
  loaded: null,
  changes: 0,
  isLoading: false,
  failedAt: -Infinity,
  error: "",
  hasOverlap: false, // once it has, the room filter stays
  isColumnOpen: false,
  wantsToday: true, // a list is then scrolled there
  /** @type {() => void} */
  render: () => {},
};

onChange((/** @type {string} */ what) => {
  schedulesTab.changes += Number(WEEK_INPUTS.includes(what));
});

async function refreshWeek() {
  const tab = schedulesTab;
  const query = String(
    new URLSearchParams({ ...(tab.date && { date: tab.date }), ...(tab.room && { room: tab.room }) }),
  );
  const wanted = [query, tab.changes, Math.floor(serverNow() / 60)].join();
  if (
    tab.isLoading ||
    wanted === tab.loaded ||
    model.status !== "live" ||
    performance.now() < tab.failedAt + WEEK_RETRY_MS
  ) {
    return;
  }
  tab.isLoading = true;
  const [week, dates] = await Promise.all([api("GET", query ? "/week?" + query : "/week"), api("GET", "/exceptions")]);
  const failure = [week, dates].find(({ error }) => error);
  Object.assign(
    tab,
    { isLoading: false },
    failure
      ? { error: failure.text, failedAt: performance.now() }
      : { error: "", loaded: wanted, week, exceptions: dates.exceptions },
  );
  wantRender();
}

/**
 * @param {HTMLElement} tools
 * @returns {(week: Week | null) => void}
 */
function buildWeekTools(tools) {
  const tab = schedulesTab;
  const turn = (/** @type {number} */ days) => () => {
    tab.date = dateAfter(tab.date ?? tab.week.today, days);
  };
  const [back, forward] = [
    iconButton("left", "Previous week", turn(-7), "icon"),
    iconButton("right", "Next week", turn(7), "icon"),
  ].map(repeating);
  const range = make("b", "week-range");
  const today = button("Today", () => Object.assign(tab, { date: null, wantsToday: true }), "raised");
  const add = iconButton("plus", "Add schedule", () => editSchedule({}), "primary add-schedule");
  range.setAttribute("aria-live", "polite");
  add.setAttribute("aria-label", "Add schedule");
  tools.append(nest(make("div", "week-turner"), back, range, forward), today, add);
  return (week) => {
    setText(range, week ? weekRangeText(week, PHONE.matches) : "");
    setUsable(back, Boolean(week) && week.days[0].date > week.earliest);
    setUsable(forward, Boolean(week));
    setHidden(add, !hasRole("operator"));
    setUsable(add, mayOperate() && model.salvos.size > 0);
  };
}

/**
 * The row above the week.
 * @returns {{root: HTMLElement, render: () => void}}
 */
function weekFilters() {
  const tab = schedulesTab;
  const rooms = segments("Room", "pills");
  const all = iconButton(
    "calendar",
    "All schedules",
    () => {
      tab.isColumnOpen = true;
    },
    "raised",
  );
  const next = make("p", "quiet");
  const root = nest(make("div", "week-filters"), rooms, next, all);
  return {
    root,
    render() {
      /** @type {{name: string | null, title: string}[]} */
      const list = roomList();
      const named = list.filter(({ name }) => name !== null).map(({ name, title }) => ({ id: name, title }));
      tab.room = named.some(({ id }) => id === tab.room) ? tab.room : null;
      renderSegments(rooms, [{ id: null, title: "All rooms" }, ...named], tab.room, (room) => {
        tab.room = room;
      });
      setHidden(rooms, !tab.hasOverlap || list.length < 2);
      setText(next, tab.week ? nextRunLine(tab.week.today) : "");
      setHidden(next, !rooms.hidden);
      setHidden(all, !NARROW.matches);
      setHidden(root, rooms.hidden && all.hidden);
    },
  };
}

/** @param {Week} week */
function weekHint({ days }) {
  if (model.salvos.size === 0 && model.schedules.size === 0) {
    return "A schedule runs a preset at set times. Create a preset first.";
  }
  if (days.every(({ runs }) => runs.length === 0)) {
    return "Nothing runs in this week.";
  }
  return hasRole("operator") ? "Press a run to edit it, or a day to add an exception." : "";
}

/**
 * @param {HTMLElement} root
 * @param {{tools: HTMLElement}} head
 */
function buildSchedulesTab(root, { tools }) {
  const tab = schedulesTab;
  const openDate = (/** @type {string} */ date) => openException(date, tab.week.today);
  const view = weekView({
    openDate,
    openRun: (run, date) =>
      date && run.exception && ["planned", "skipped"].includes(run.status)
        ? openDate(date)
        : openSchedule(run.schedule, run),
  });
  const addDate = () => {
    let date = tab.week.today;
    while (tab.exceptions.some((exception) => exception.date === date)) {
      date = dateAfter(date, 1);
    }
    openDate(date);
  };
  const column = scheduleColumn({
    close: () => {
      tab.isColumnOpen = false;
    },
    openDate,
    addDate,
  });
  const [filters, renderTools, problem] = [weekFilters(), buildWeekTools(tools), noticeBox()];
  root.append(filters.root, problem, view.root, column.root);
  tab.render = () => {
    const { week } = tab;
    filters.render();
    refreshWeek();
    renderTools(week);
    setNotice(problem, "amber", tab.error && "The week could not be loaded", sentence(tab.error));
    setHidden(column.root, !week);
    if (!week) {
      return;
    }
    if (view.render(week) && !tab.hasOverlap) {
      tab.hasOverlap = true;
      wantRender();
    }
    column.render(week.today, tab.exceptions, tab.isColumnOpen && NARROW.matches);
    setHint(weekHint(week));
    const today = tab.wantsToday && view.root.querySelector("[aria-current]")?.parentElement;
    if (today) {
      view.root.scrollTop = view.root.dataset.layout === "list" ? today.offsetTop : 0;
      tab.wantsToday = false;
    }
  };
}

// In place of the server's note, which is worded for the shell too. Staff can do nothing about a schedule.
function scheduleBars() {
  const troubled = scheduleList().filter((schedule) => schedule.problem && schedule.may_edit);
  if (troubled.length === 0) {
    return [];
  }
  const names = fewText(troubled.map(({ name }) => scheduleText(name)));
  const text =
    troubled.length === 1
      ? `Schedule ${names}: ${plain(troubled[0].problem)}.`
      : `These schedules have a problem: ${names}.`;
  const Show = () => {
    location.hash = "schedules";
    schedulesTab.isColumnOpen = true; // this week may have no run of it
  };
  return frame.read.has(text) ? [] : [{ text, actions: { Show, Close: () => frame.read.add(text) } }];
}

addTab({
  id: "schedules",
  title: "Schedules",
  build: buildSchedulesTab,
  render: () => schedulesTab.render(),
  bars: scheduleBars,
  show() {
    schedulesTab.loaded = null;
  },
  hide() {
    schedulesTab.isColumnOpen = false;
  },
});
