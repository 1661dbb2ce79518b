// frame.js - what is around all tabs: head and bars; and when the page is drawn.

const SLOW_START_MS = 1000;
const BATCH = { leastMs: 40, mostMs: 500, timesCost: 25 };
const PASSED_LOCKS_MAX = 3;

/**
 * What goes on while the page is hidden: a presentation. It keeps the event stream open and defers a reload.
 * @typedef {object} Activity
 * @property {string} title begins the document's title, unless it is empty
 * @property {() => Promise<void>} end
 * @property {() => void} abandon ends it without waiting for an answer, because the page is closing
 */

const frame = {
  /** @type {Activity | null} */
  activity: null,
  tabs: [],
  shown: null, // the tab
  isDue: false,
  costMs: 0, // of drawing the tab, lately
  batchTimer: 0,
  batchesUntil: 0,
  hasDeadLink: false,
  wantsSignIn: false,
  said: null, // see toast.js
  hint: "",
  passedLocks: [], // rows of the log; one that continues earlier switches has their first row in `first`
  read: new Set(), // bars that were closed: their text, or their request
};

/** @param {Tab} tab */
function addTab(tab) {
  frame.tabs.push(tab);
}

function wantRender() {
  if (!frame.isDue) {
    frame.isDue = true;
    requestAnimationFrame(renderFrame);
  }
}

// For what nobody has pressed: changes are drawn in batches, rarer on a slow device, so that a press
// seldom waits. What depends on the time asks for batches during the next `forMs`.
function wantBatch(forMs = 0) {
  frame.batchesUntil = Math.max(frame.batchesUntil, performance.now() + forMs);
  frame.batchTimer ||= setTimeout(wantRender, Math.min(BATCH.leastMs + BATCH.timesCost * frame.costMs, BATCH.mostMs));
}

// Every frame draws all changes, so the pause before the next batch starts again.
function endBatch() {
  clearTimeout(frame.batchTimer);
  frame.batchTimer = 0;
  if (performance.now() < frame.batchesUntil) {
    wantBatch();
  }
}

// ---- controls

function button(text, onPress, className) {
  return onPressOf(make("button", className ? "button " + className : "button", text), onPress);
}

/**
 * Lets a stepper or a key of a keypad count each half of a double click, and each repeat of a held key.
 * @type {(element: HTMLButtonElement) => HTMLButtonElement}
 */
const repeating = (element) => Object.assign(element, { repeats: true });

// A held Enter is one press, on any control.
addEventListener("keydown", (event) => {
  if (event.repeat && event.key === "Enter" && !event.target.repeats && !event.target.matches("textarea")) {
    event.preventDefault();
    event.stopPropagation();
  }
}, true);

function onPressOf(element, onPress) {
  element.type = "button";
  element.addEventListener("click", (event) => {
    if (element.getAttribute("aria-disabled") !== "true") {
      onPress(event);
      wantRender();
    } else {
      event.preventDefault(); // a submit button would still submit
    }
  });
  return element;
}

// Unlike a disabled button, it keeps the focus.
function setUsable(element, isUsable) {
  setAttribute(element, "aria-disabled", isUsable ? null : true);
}

// A text that may be cut: all of it is in the title.
function setCutText(element, text) {
  setText(element, text);
  setAttribute(element, "title", text);
}

// Moves an element, unless it is in that parent already.
function setParent(element, parent, before = parent.firstChild) {
  if (element.parentNode !== parent) {
    parent.insertBefore(element, before);
  }
}

function closePopups(except) {
  for (const popup of document.querySelectorAll(".popup[open]")) {
    if (popup !== except) {
      if (popup.contains(document.activeElement)) {
        popup.firstElementChild.focus();
      }
      popup.open = false;
    }
  }
}

// ---- bars: {text, isGrave, isUrgent, actions: {label: function}}. Grave and urgent ones lie over the top bar,
// and the others are listed under the problem button.

const openSetupPage = () => location.assign(`https://${location.hostname}/`);
const repairActions = (problem) => problem.on_box ? { Repair: openSetupPage } : {};

function statusBars() {
  if (model.status === "lost" && server.databaseError) {
    return [{ isGrave: true, text: `${sentence(server.databaseError.text)} Screens keep playing.`, actions: repairActions(server.databaseError) }];
  }
  if (model.status === "lost") {
    const since = timeText(server.heardAt / 1000 + model.clockOffset, true);
    const then = model.me ? " Showing the last known state." : "";
    return [{ isGrave: true, text: `Connection lost at ${since}. Screens keep playing.${then} Reconnecting automatically.` }];
  }
  if (!model.me && performance.now() > SLOW_START_MS) {
    return [{ text: "Connecting to the server.", isUrgent: true }];
  }
  if (model.status === "live" && frame.hasDeadLink) {
    const Close = () => { frame.hasDeadLink = false; };
    return [{ text: `That sign-in link is no longer valid. You are still signed in as ${nameText(model.me.account)}.`, isUrgent: true, actions: { Close } }];
  }
  const actions = { "Sign in": () => { frame.wantsSignIn = true; } };
  return model.status === "signed-out" ? [{ isGrave: true, text: "Signed out. Showing the last known state.", actions }] : [];
}

function noteBar(note) {
  if (note.what === "schedules") {
    return [];
  }
  if (note.what !== "lock-ended") {
    // Without a network or with a wrong clock, every device appears offline. Only an admin can deal with a second server.
    const isUrgent = ["network", "clock", "box-clock", ...(model.me && isAdmin() ? ["old-box"] : [])].includes(note.what) && !frame.read.has(note.what);
    const remedies = ["clock", "box-clock", "clock-jump"].includes(note.what) ? clockActions() : repairActions(note);
    return { text: sentence(note.text), isUrgent, actions: { ...remedies, ...(isUrgent && { Close: () => frame.read.add(note.what) }) } };
  }
  const text = plain(note.text);
  const ids = model.notes.filter((other) => other.text === note.text).map((other) => other.id);
  const whole = `${screensText(ids)}: ${text}`;
  return note.id !== ids[0] || frame.read.has(whole) ? [] : { text: whole, actions: { Close: () => frame.read.add(whole) } };
}

const directLines = (row) => row.lines.filter((line) => !line.follower && !line.released);
const bypassKey = (row) => directLines(row).map((line) => [line.screen, ...Object.keys(line.set ?? {})].join()).sort().join(" ");

// Undo takes back only the last of several switches, but the lock protected the source before the first.
function revertBypass(row) {
  const isCurrent = directLines(row).every((line) => model.screens.get(line.screen)?.shows === line.source);
  return isCurrent && row.first && bypassKey(row.first) === bypassKey(row)
    ? switchLines(directLines(row.first).map(({ screen, before }) => ({ screen, source: before }))) : undo(row.request);
}

// Whether `row` switches on from the sources of an open bar, which has only sources to restore.
function continuesBypass(row, older) {
  return !frame.read.has(older.request) && directLines(older).every((line) => !line.set && !line.before_tile && !line.before_unknown &&
    row.lines.some(({ screen, before }) => screen === line.screen && before === line.source));
}

// A newer row for the same screens replaces the older one. The stream repeats a row when its outcome changes.
function notePassedLock(row) {
  const known = frame.passedLocks.find((other) => other.request === row.request);
  const earlier = frame.passedLocks.find((other) => other !== known && bypassKey(other) === bypassKey(row));
  if (!earlier || earlier.request < row.request) {
    const first = earlier && continuesBypass(row, earlier) ? earlier.first ?? earlier : known?.first;
    frame.passedLocks = [...frame.passedLocks.filter((other) => other !== known && other !== earlier), { ...row, first }].slice(-PASSED_LOCKS_MAX);
  }
}

function passedLockBar(row) {
  const Close = () => frame.read.add(row.request);
  const putBack = () => { Close(); revertBypass(row); };
  return frame.read.has(row.request) ? [] : {
    request: row.request,
    text: `${screensText(row.lines.map((line) => line.screen))}: lock bypassed at ${timeText(row.time, true)} (${senderText(row, screenName)}).`,
    isUrgent: true,
    actions: maySwitch() ? { Revert: putBack, Close } : { Close },
  };
}

onChange((what, row) => {
  if (what === "switch" && row.past_lock) {
    notePassedLock(row);
  }
});

function renderBars(list, bars) {
  const create = ({ text, isGrave, actions = {} }) => nest(make("p", isGrave ? "alert covers grave" : "alert covers"),
    make("span", "", text), ...Object.entries(actions).map(([label, act]) => button(label, act)));
  setRows(list, bars, (bar) => [bar.request, bar.text, ...Object.keys(bar.actions ?? {})].join(), create, () => {});
}

// ---- head and tabs

function buildTab(tab) {
  tab.root = byId("tabs").appendChild(Object.assign(make("section", "tab"), { id: "tab-" + tab.id }));
  tab.head = {
    tools: byId("head-tools").appendChild(Object.assign(make("div", "tab-tools"), { id: "tools-" + tab.id })),
    subtitle: byId("subtitles").appendChild(make("div")),
  };
  tab.build(tab.root, tab.head);
}

function setTabHidden(tab, isHidden) {
  [tab.root, tab.head.tools, tab.head.subtitle].forEach((part) => setHidden(part, isHidden));
}

function showTab(tab) {
  if (frame.shown) {
    setTabHidden(frame.shown, true);
    frame.shown.hide?.();
  }
  frame.shown = tab;
  if (frame.said?.severity !== "bad") {
    unsay();
  }
  if (tab && !tab.root) {
    buildTab(tab);
  }
  setAttribute(document.body, "data-shown", tab?.id ?? null);
  document.body.classList.toggle("has-panel", Boolean(tab?.root.querySelector(".detail")));
  if (tab) {
    setTabHidden(tab, false);
    tab.show?.();
  } else {
    document.body.classList.remove("has-sidebar");
    setHidden(byId("sidebar"), true);
  }
}

function renderTab(tab) {
  frame.hint = "";
  tab.render();
  setCutText(byId("hint"), frame.hint);
  renderToast(tab.toastArea?.() ?? byId("toast-area"));
}

function renderFrame() {
  frame.isDue = false;
  endBatch();
  const signsIn = model.status === "signed-out" && (!model.me || frame.wantsSignIn || frame.hasDeadLink);
  const tabs = model.me && !signsIn ? allowedTabs() : [];
  const wanted = tabs.find((tab) => "#" + tab.id === location.hash.split("/")[0]) || tabs[0] || null;
  const tasks = (model.me && !signsIn ? frame.tabs : []).flatMap((tab) => tab.bars?.() ?? []);
  const bars = signsIn ? [] : [...statusBars(), ...clockBars(), ...model.notes.flatMap(noteBar), ...tasks, ...frame.passedLocks.flatMap(passedLockBar)];
  const isOnTop = (bar) => bar.isGrave || bar.isUrgent;
  setAttribute(document.body, "data-status", model.status);
  setHidden(byId("head"), !wanted);
  setHidden(byId("tabs"), !wanted);
  setHidden(byId("foot"), !wanted || Boolean(wanted.toastArea));
  setHidden(byId("repair"), !server.databaseError?.on_box);
  if (byId("sign-in").hidden === signsIn) {
    byId("sign-in").hidden = !signsIn;
    byId("sign-in").querySelector("input").focus();
  }
  renderBars(byId("bars"), bars.filter(isOnTop));
  byId("bars").classList.toggle("has-task", tasks.some(isOnTop));
  if (wanted !== frame.shown) {
    showTab(wanted);
  }
  if (wanted) {
    renderNavigation(tabs);
    renderSourceNotesButton();
    const start = performance.now();
    renderTab(wanted);
    renderProblems(bars.filter((bar) => !isOnTop(bar)));
    setTimeout(() => { frame.costMs = (frame.costMs + performance.now() - start) / 2; }); // after the browser has painted
  }
}
