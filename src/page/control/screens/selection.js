// selection.js - what is chosen on the Screens tab, and what the second press does with it.

const SELECTION_MS = 120000; // a forgotten selection would switch the wrong screens
const USED_SELECTION_MS = 30000; // after a setting: time enough to adjust it or to select a source

const selection = {
  screens: new Set(), // ids
  source: undefined, // the id of a source that was pressed first; null is "No source"
  anchor: null, // the screen at which a range begins
  isLocking: false,
  isUsed: false, // for a setting; the next screen that is pressed starts a new selection
  timer: 0,
};

const hasSelection = () => selection.screens.size > 0 || selection.source !== undefined;
const selectedScreens = () => [...selection.screens].map((id) => model.screens.get(id)).filter(Boolean);
const idsOf = (objects) => objects.map((object) => object.id);

function clearSelection() {
  Object.assign(selection, { screens: new Set(), source: undefined, anchor: null, isLocking: false, isUsed: false });
  wantRender();
}

// The connection can go and come back between two frames, after a night's sleep too.
onChange((what) => what === "state" && clearSelection());

function changeSelection(members) {
  clearTimeout(selection.timer);
  Object.assign(selection, members, { isUsed: false, timer: setTimeout(clearSelection, SELECTION_MS) });
  selection.isLocking &&= selection.screens.size > 0;
  unsay();
}

function keepSelectionBriefly() {
  clearTimeout(selection.timer);
  Object.assign(selection, { source: undefined, isUsed: true, timer: setTimeout(clearSelection, USED_SELECTION_MS) });
}

function selectScreens(ids) {
  changeSelection({ screens: new Set(ids) });
}

// The screens that "all" means for a source: those of its kind, if there are any.
function screensFor(screens, sourceId) {
  const kind = model.sources.get(sourceId)?.kind ?? "hdmi";
  const fitting = screens.filter((screen) => screen.kind === kind);
  return fitting.length > 0 ? fitting : screens;
}

function canShow(screen, source) {
  return source.id === null || (screen.kind === source.kind && isOffered(screen, source) && canDecode(screen, source.id));
}

// The screens of a source's kind that cannot decode it.
function undecodable(screens, sourceId) {
  return screens.filter((screen) => screen.kind === model.sources.get(sourceId)?.kind && !canDecode(screen, sourceId));
}

// `goal` is {source} or {previous: true}.
function switchScreens(ids, goal) {
  clearSelection();
  switchLines(ids.map((screen) => ({ screen, ...goal })));
}

function pressScreens(ids) {
  if (selection.source !== undefined && maySwitch()) {
    switchScreens([...new Set([...selection.screens, ...ids])], { source: selection.source });
    return;
  }
  if (selection.isUsed) {
    changeSelection({ screens: new Set(ids), anchor: ids[0] });
    return;
  }
  const areAllSelected = ids.every((id) => selection.screens.has(id));
  ids.forEach((id) => areAllSelected ? selection.screens.delete(id) : selection.screens.add(id));
  changeSelection({ source: undefined, anchor: ids[0] });
}

// The second half of a double click must not choose the source again: the next screen would be switched.
function pressSource(id, event) {
  if (selection.screens.size > 0 && maySwitch()) {
    switchScreens([...selection.screens], { source: id });
  } else if (event.detail < 2) {
    changeSelection({ screens: new Set(), source: selection.source === id ? undefined : id });
  }
}

function pressUndo() {
  clearSelection();
  undo();
}

// ---- calls that switch nothing

// `call` resolves to the server's answer; `describe` gives the plain line of a good one.
async function actOnScreens([busy, done, failed], call, describe) {
  clearSelection();
  say(busy, "", "busy");
  const answer = await call();
  if (answer.error) {
    reportError(failed, answer);
  } else {
    say(done, describe(answer), "good");
  }
}

const lockableScreens = () => selectedScreens().filter((screen) => !lockedOut(screen));
const releasableScreens = () => selectedScreens().filter((screen) => screen.lock && (isAdmin() || !lockedOut(screen)));

function lockScreens(minutes) {
  const screens = idsOf(lockableScreens());
  actOnScreens(["Locking", "Locked", "Lock failed"], () => api("PUT", "/locks", { screens, minutes }),
    ({ locks }) => `${screensText(screens)}: until ${timeText(locks[0].until)}`);
}

function releaseScreens(reason) {
  const screens = idsOf(releasableScreens());
  const release = (id) => api("DELETE", `${pathOf("locks", id)}?reason=${encodeURIComponent(reason)}`);
  const releaseAll = async () => (await Promise.all(screens.map(release))).find((answer) => answer.error) || {};
  actOnScreens(["Unlocking", "Unlocked", "Unlock failed"], releaseAll, () => screensText(screens));
}

function identifyScreens() {
  identify([...selection.screens]);
  clearSelection();
}

// ---- in words

// [bold, plain] for the answer box, while something is selected.
function selectionWords(hasRows) {
  const screens = selectedScreens();
  const next = (what) => maySwitch() ? ": select " + what : "";
  if (selection.source !== undefined) {
    const showing = screenList().filter((screen) => screen.shows === selection.source && isOnWall(screen));
    const namesOf = (some) => screensText(idsOf(some)).replace(/All (?=of|screens)/g, "all ");
    const unable = namesOf(undecodable(screenList(), selection.source));
    return [sourceName(selection.source) + next("a screen or room"), "On " + (namesOf(showing) || "no screens") + (unable && "\nNot available for " + unable)];
  }
  const free = lockableScreens().length;
  if (selection.isLocking) {
    return free > 0 ? ["Lock " + count(free, "screen"), `Select a duration. Only you will be able to switch ${free === 1 ? "it" : "them"}.`]
      : ["Unlock " + count(screens.length, "screen"), "Locked by another user. Enter a reason to unlock."];
  }
  if (screens.length === 1) {
    return [screenName(screens[0].id), [sentencesOf(screens[0]), plain(screens[0].note ?? "")].join(" ")];
  }
  const locked = screens.length - free;
  return [count(screens.length, "screen") + (hasRows ? " selected" : next("a source")), screensText(idsOf(screens)) + (locked ? `\n${count(locked, "locked screen")} will not switch` : "")];
}
