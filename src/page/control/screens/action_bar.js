// action_bar.js - the foot of the Screens tab: a summary at rest, and the actions while something is selected.

// How much of the bar these take, in px. What does not fit is under the three dots; the selection has no influence on that.
const ACTION_WIDTHS = { essentials: 396, count: 124, wall: 92, lock: 58, previous: 84, message: 86, icons: 140 };

/** @type {Record<string, HTMLElement>} */
const actionBar = {};
let actionBarWidth = 0;

const tvTargets = () => targetScreens().filter(isPicture);

/** @type {(key: SettingKey) => ScreenView[]} */
const targetsWith = (key) => tvTargets().filter((screen) => canSet(screen, key));

/** @type {(key: "mute" | "captions") => boolean} */
const allTargetsHave = (key) =>
  targetsWith(key).length > 0 && targetsWith(key).every((screen) => settingOf(screen, key));

/** @type {() => WallAction[]} */
const targetWallActions = () => (selection.screens.size > 0 ? wallActions([...selection.screens]) : []);

/** The source with a tuner that is selected, or that all the targets show. */
function targetTuner() {
  const ids = new Set(isSourceFirst() ? [selection.source] : tvTargets().map((screen) => screen.shows));
  return ids.size === 1 ? [...ids].find((id) => hasTuner(model.sources.get(id))) : undefined;
}

// ---- presses

function pressChannel() {
  askForChannel(targetTuner());
  clearSelection();
}

/** @param {Settings} set */
function pressSetting(set) {
  keepSelectionBriefly();
  sendSettings(idsOf(tvTargets()), set);
}

// Without a screen that can show one, the server's answer gives the reason.
function pressMessage() {
  if (targetsWith("message").length > 0) {
    askForMessage(tvTargets());
  } else {
    pressSetting({ message: null });
  }
}

/** @param {number} index */
function pressWallAction(index) {
  targetWallActions()[index]?.run();
  clearSelection();
}

function showScreenDetails() {
  const screens = targetScreens();
  /** @type {(screen: ScreenView) => HTMLElement} */
  const describe = (screen) =>
    nest(make("p"), make("b", "", screenName(screen.id)), ` ${sentencesOf(screen)} ${plain(screen.note ?? "")}`);
  const address = screens.length === 1 && deviceAddress(screens[0].id);
  const link = address ? textLink("Open in Devices", address) : null;
  link?.addEventListener("click", () => link.closest("dialog").close());
  openDialog("Details", [...screens.map(describe), link ?? ""]);
}

// ---- the summary

/** @param {ScreenView} screen */
function summaryKind(screen) {
  const severity = deviceSeverity(screen);
  if (severity === "red" || severity === "off") {
    return severity === "red" ? "dark" : "off";
  }
  if (screen.caution) {
    return screen.caution.summary;
  }
  if (severity) {
    return isOnFallback(screen) ? "fallback" : isUncontrolled(screen) ? "uncontrolled" : "degraded";
  }
  return screen.shows === null ? "idle" : (blackPauseOf(screen)?.code ?? "playing");
}

/** @param {ScreenView[]} screens */
function renderSummary(screens) {
  const pictures = screens.filter((one) => isPicture(one) && !one.discovering);
  const totals = Object.fromEntries([...groupBy(pictures, summaryKind)].map(([kind, own]) => [kind, own.length]));
  const cautions = new Set(pictures.map(({ caution }) => caution?.summary).filter(Boolean));
  /** @typedef {[number, string, string, string | null]} Part */
  /** @type {Part[]} */
  const parts = [
    [totals.playing, "playing", "", null],
    [totals.degraded, "degraded", "amber", "warning"],
    ...[...cautions].map((text) => /** @type {Part} */ ([totals[text], text, "amber", "warning"])),
    [totals.fallback, "on fallback", "amber", "warning"],
    [totals.uncontrolled, "cannot be controlled", "amber", "warning"],
    [totals.dark, "without picture", "red", "nopicture"],
    [totals.off, "off", "", "power"],
    ...SOURCE_PAUSES.map(({ code, summary, icon }) => /** @type {Part} */ ([totals[code], summary, "", icon])),
    [totals.idle, "without source", "", null],
  ];
  setParts(actionBar.totals, JSON.stringify(totals), () =>
    parts
      .filter(([number]) => number > 0)
      .map(([number, text, severity, icon]) =>
        nest(make("span", severity), icon ? glyph(icon) : "", `${number} ${text} `),
      ),
  );
  setAttribute(actionBar.all, "aria-label", roomView.filter === undefined ? "Select all screens" : "Select all shown");
  setText(actionBar.all.lastChild, roomView.filter === undefined ? " screens" : " shown");
}

// ---- the actions

function fitActions() {
  const { element, more, secondWall } = actionBar;
  const wanted = /** @type {(keyof typeof ACTION_WIDTHS)[]} */ ([
    "count",
    ...(hasRole("operator") ? [...(offersVideoWall() ? ["wall"] : []), "lock"] : []),
    "previous",
    "message",
    "icons",
  ]);
  let free = PHONE.matches ? 0 : actionBarWidth - ACTION_WIDTHS.essentials;
  const fitting = wanted.filter((name) => (free -= ACTION_WIDTHS[name]) >= 0);
  element.parentElement.classList.toggle("compact", !fitting.includes("count"));
  element.classList.toggle("has-icons", fitting.includes("icons"));
  for (const name of /** @type {const} */ (["message", "lock", "wall", "previous"])) {
    (fitting.includes(name) ? more : secondWall).before(actionBar[name]);
  }
}

/** @param {ScreenView[]} targets */
function renderCount(targets) {
  const [title, names] = actionBar.count.children;
  const tiles = [
    ...new Set(
      targets.map((screen) => (wallOf(screen.id) && isOneTile(wallOf(screen.id)) ? wallOf(screen.id) : screen)),
    ),
  ];
  const nameOf = (/** @type {ScreenView | VideoWall} */ one) => ("rows" in one ? wallName(one) : shortName(one));
  if (isSourceFirst()) {
    setCutText(title, sourceName(selection.source));
    setCutText(names, maySwitch() ? "Press each screen that should show it" : "Its screens are highlighted");
  } else {
    setCutText(title, hasSelection() ? `${tiles.length} selected` : nameOf(targets[0]));
    setCutText(names, hasSelection() ? joinNames(tiles.map(nameOf)) : "");
  }
}

/** @param {ScreenView[]} tvs */
function renderTvActions(tvs) {
  const { on, off, mute, message, captions, volume } = actionBar;
  for (const [element, key] of /** @type {[HTMLElement, SettingKey][]} */ ([
    [on, "power"],
    [off, "power"],
    [mute, "mute"],
    [message, "message"],
    [captions, "captions"],
  ])) {
    setUsable(element, maySwitch() && tvs.length > 0);
    // It still responds, with the reason.
    element.classList.toggle("unsupported", !tvs.some((screen) => canSet(screen, key)));
  }
  setText(mute.lastChild, allTargetsHave("mute") ? "Unmute" : "Mute");
  ["aria-label", "title"].forEach((name) => setAttribute(mute, name, mute.lastChild.textContent));
  mute.classList.toggle("is-on", allTargetsHave("mute"));
  message.classList.toggle(
    "is-on",
    tvs.some((screen) => settingOf(screen, "message")),
  );
  setText(captions.lastChild, allTargetsHave("captions") ? "Hide captions" : "Show captions");
  setHidden(volume, on.hidden);
  renderVolume(tvs);
}

function renderOperatorActions() {
  const { lock, wall, secondWall, identify } = actionBar;
  const actions = targetWallActions();
  setUsable(lock, mayOperate() && lockableScreens().length + releasableScreens().length > 0);
  lock.classList.toggle("is-on", releasableScreens().length > 0);
  setText(lock.lastChild, isOnlyHeld() ? "Unlock" : "Lock");
  setText(wall.lastChild, actions[0]?.label ?? "Make wall");
  setUsable(wall, actions.length > 0);
  setHidden(wall, actions.length === 0 && (lock.hidden || !offersVideoWall()));
  setText(secondWall.lastChild, actions[1]?.label ?? "");
  setHidden(secondWall, actions.length < 2);
  setUsable(identify, mayOperate());
}

/** @param {ScreenView[]} screens those that are shown */
function renderActionBar(screens) {
  const { element, summary, previous, clear, more } = actionBar;
  const targets = isSourceFirst() ? [] : targetScreens();
  const hadFocus = element.contains(document.activeElement);
  setHidden(element, !hasSelection() && (targets.length === 0 || !hasRole("staff")));
  setHidden(summary, !element.hidden || screens.length === 0);
  if (hasNewInputs(element, actionBarWidth, PHONE.matches, model.me.role, offersVideoWall())) {
    fitActions();
  }
  if (element.hidden) {
    more.removeAttribute("open");
    if (hadFocus) {
      roomView.element.tabStop?.focus({ preventScroll: true });
    }
    renderSummary(screens);
    return;
  }
  const canAct = targets.length > 0 && hasRole("staff");
  ["on", "off", "mute", "message", "captions", "previous"].forEach((name) => setHidden(actionBar[name], !canAct));
  ["lock", "identify"].forEach((name) => setHidden(actionBar[name], !canAct || !hasRole("operator")));
  element.classList.toggle("count-only", !canAct);
  setHidden(more, targets.length === 0);
  setHidden(actionBar.channel, !isSourceFirst() || !targetTuner() || !maySwitch());
  setHidden(actionBar.stop, !selectedSource()?.laptop?.presenter || !maySwitch() || isPresenting());
  setHidden(actionBar.channelInMenu, !canAct || !targetTuner());
  renderCount(targets);
  renderTvActions(targets.filter(isPicture));
  renderOperatorActions();
  const befores = [...new Set(targets.map((screen) => screen.before))];
  setUsable(previous, maySwitch());
  setAttribute(
    previous,
    "title",
    befores.length === 1 && befores[0] !== null ? "Back to " + sourceInSentence(befores[0]) : null,
  );
  setText(clear.lastChild, isSourceFirst() ? "Done" : "Clear");
  setUsable(clear, hasSelection());
}

function buildActionBar() {
  /** @type {(icon: string, text: string, onPress: () => void, className?: string) => HTMLElement} */
  const action = (icon, text, onPress, className = "plain") => iconButton(icon, text, onPress, className);
  Object.assign(actionBar, {
    count: nest(make("div", "action-count"), make("b", "cut"), " ", make("small", "cut")),
    on: action("power", "On", () => pressSetting({ power: "on" }), "power"),
    off: action("power", "Off", () => pressSetting({ power: "off" }), "power"),
    mute: action("muted", "Mute", () => pressSetting({ mute: !allTargetsHave("mute") }), "plain mute"),
    volume: buildVolume(),
    message: action("message", "Message", pressMessage),
    lock: action("locked", "Lock", openLockDialog),
    wall: action("wall", "Make wall", () => pressWallAction(0), "plain wall-action"),
    previous: action("undo", "Previous", pressPrevious),
    secondWall: action("edit", "", () => pressWallAction(1)),
    captions: action("message", "Show captions", () => pressSetting({ captions: !allTargetsHave("captions") })),
    channel: button("Channel", pressChannel, "primary channel"),
    stop: button("Stop presentation", () => askToStopPresentation(selectedSource())),
    channelInMenu: action("screen", "Change channel", pressChannel),
    identify: action("eye", "Identify", () => identify(idsOf(targetScreens()))),
    clear: action("close", "Clear", clearSelection, "plain clear"),
    totals: make("p", "totals"),
    all: nest(
      button("", () => pressAllOf(roomView.shown.flatMap((room) => room.screens)), "link"),
      nest(make("span"), "Select all"),
      make("span"),
    ),
  });
  const { count, on, off, mute, volume, secondWall, captions, clear, totals, all } = actionBar;
  actionBar.more = moreMenu(
    "More actions",
    secondWall,
    actionBar.channelInMenu,
    captions,
    actionBar.identify,
    action("alert", "Details", showScreenDetails),
  );
  actionBar.element = Object.assign(
    nest(make("div"), count, actionBar.channel, actionBar.stop, on, off, mute, volume, actionBar.more, clear),
    { id: "actions" },
  );
  actionBar.element.setAttribute("role", "group");
  actionBar.element.setAttribute("aria-label", "Actions");
  actionBar.summary = nest(make("div", "summary"), all, totals);
  const area = nest(make("div", "action-area"), actionBar.summary, actionBar.element);
  new ResizeObserver(([{ contentRect }]) => {
    actionBarWidth = contentRect.width || actionBarWidth;
    wantRender();
  }).observe(area);
  return area;
}
