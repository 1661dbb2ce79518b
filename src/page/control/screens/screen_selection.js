// screen_selection.js - what is selected on the Screens tab, and what the next press does with it.

const SELECTION_MS = 120000; // a forgotten selection would switch the wrong screens
const USED_SELECTION_MS = 30000; // after a setting: time enough to adjust it or to select a source
const SOURCE_FIRST_MS = 10000;

/**
 * Either screens or a source are selected; a drag is the only moment with both.
 * @type {{screens: Set<string>, source: string | null | undefined, anchor: string | null, isUsed: boolean, timer: number}}
 */
const selection = {
  screens: new Set(),
  source: undefined, // a source that was pressed first; null is "No source"
  anchor: null, // the screen at which a range begins
  isUsed: false, // for a setting; pressing another screen starts a new selection
  timer: 0,
};

const isSourceFirst = () => selection.source !== undefined;
const hasSelection = () => selection.screens.size > 0 || isSourceFirst();

/** @type {() => SiteSource | undefined} */
const selectedSource = () => model.sources.get(selection.source);

/** @type {() => ScreenView[]} */
const selectedScreens = () => [...selection.screens].map((id) => model.screens.get(id)).filter(Boolean);

/**
 * A USB port that follows a screen or is part of a computer is switched with a screen, and needs no tile.
 * @param {ScreenView} screen
 */
const hasTile = (screen) => isPicture(screen) || !(screen.follows || screen.desk_part);

/**
 * The screens that sources and actions apply to. An account's only screen needs no selection.
 * @returns {ScreenView[]}
 */
function targetScreens() {
  const tiles = screenList().filter(hasTile);
  return tiles.length === 1 ? tiles : selectedScreens();
}

/**
 * @param {Partial<typeof selection>} members
 * @param {number} forMs
 */
function changeSelection(members, forMs = SELECTION_MS) {
  clearTimeout(selection.timer);
  Object.assign(selection, { isUsed: false }, members);
  selection.timer = hasSelection() ? setTimeout(clearSelection, forMs) : 0;
  wantRender();
}

function clearSelection() {
  changeSelection({ screens: new Set(), source: undefined, anchor: null });
}

// The connection can go and come back between two frames, after a night's sleep too.
onChange((/** @type {string} */ what) => what === "state" && clearSelection());

const keepSelectionBriefly = () => changeSelection({ source: undefined, isUsed: true }, USED_SELECTION_MS);

/** @param {string[]} ids */
const selectScreens = (ids) => changeSelection({ screens: new Set(ids) });

/** @param {string | null | undefined} source */
const selectSource = (source) => changeSelection({ screens: new Set(), source }, SOURCE_FIRST_MS);

/**
 * The screens that "all" means for a source: those of its kind, if there are any.
 * @param {readonly ScreenView[]} screens
 * @param {string | null} [sourceId]
 */
function screensFor(screens, sourceId) {
  const kind = model.sources.get(sourceId)?.kind ?? "hdmi";
  const fitting = screens.filter((screen) => screen.kind === kind);
  return fitting.length > 0 ? fitting : screens;
}

/** @type {(screen: ScreenView, source: {id: string | null, kind?: string}) => boolean} */
const canShow = (screen, source) =>
  source.id === null || (screen.kind === source.kind && isOffered(screen, source) && canDecode(screen, source.id));

/**
 * The screens of a source's kind that cannot decode it.
 * @type {(screens: ScreenView[], sourceId: string | null) => ScreenView[]}
 */
const undecodable = (screens, sourceId) =>
  screens.filter((screen) => screen.kind === model.sources.get(sourceId)?.kind && !canDecode(screen, sourceId));

// ---- presses

/**
 * @param {string[]} ids
 * @param {string | null} source
 */
const showSourceOn = (ids, source) => switchLines(ids.map((screen) => ({ screen, source })));

/** @param {string[]} ids the screens of a tile or a room */
function pressScreens(ids) {
  const areAllSelected = ids.every((id) => selection.screens.has(id));
  if (isSourceFirst() && maySwitch()) {
    showSourceOn([...new Set([...selection.screens, ...ids])], selection.source);
    selectSource(selection.source);
    return;
  }
  if (PHONE.matches && frame.said?.severity === "bad") {
    unsay(); // it covers the only line that names the selection
  }
  const screens = new Set(selection.isUsed && !areAllSelected ? [] : selection.screens);
  ids.forEach((id) => (areAllSelected ? screens.delete(id) : screens.add(id)));
  changeSelection({ screens, source: undefined, anchor: ids[0] });
}

/** @param {string | null} source */
function pressSource(source) {
  const ids = idsOf(targetScreens());
  if (maySwitch() && ids.length > 0) {
    clearSelection();
    showSourceOn(ids, source);
  } else {
    selectSource(selection.source === source ? undefined : source);
  }
}

function pressPrevious() {
  const lines = targetScreens().map(({ id }) => ({ screen: id, previous: true }));
  clearSelection();
  switchLines(lines);
}

// ---- in words

/**
 * The bold and the plain part of the hint.
 * @returns {[string, string]}
 */
function selectionHint() {
  const screens = targetScreens();
  if (model.status !== "live") {
    return ["View only", model.status === "signed-out" ? "Sign in to switch." : "Reconnecting to the server."];
  }
  if (isSourceFirst()) {
    const showing = screenList().filter((screen) => screen.shows === selection.source && hasTile(screen));
    const namesOf = (/** @type {ScreenView[]} */ some) =>
      screensText(idsOf(some)).replace(/All (?=of|screens)/g, "all ");
    const unable = namesOf(undecodable(screenList(), selection.source));
    const tuned = tunedTexts(selectedSource()).join(": ");
    return [
      sourceName(selection.source),
      (tuned && tuned + ". ") + `On ${namesOf(showing) || "no screens"}.` + (unable && ` Not available for ${unable}.`),
    ];
  }
  if (screens.length === 0) {
    return maySwitch() ? ["", "Select screens, then a source."] : ["View only", "This account cannot switch screens."];
  }
  const wall = wallOf(screens[0].id);
  if (wall && isOneTile(wall) && screens.every(({ id }) => wallOf(id) === wall)) {
    return [wallName(wall), describeWall(wall)];
  }
  if (screens.length === 1) {
    return [screenName(screens[0].id), [sentencesOf(screens[0]), plain(screens[0].note ?? "")].join(" ").trim()];
  }
  const locked = screens.filter(lockedOut).length;
  const advice = !maySwitch()
    ? ""
    : locked > 0
      ? `${count(locked, "locked screen")} will not switch.`
      : "Select a source.";
  return [screensText(idsOf(screens)), advice];
}
