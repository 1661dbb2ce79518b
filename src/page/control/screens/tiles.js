// tiles.js - the tile of a screen or of a whole video wall: its picture, its marks and one caption.

/**
 * @typedef {HTMLElement & {ids: string[], findBy: string, screen?: ScreenView, marking?: number,
 *   picture?: PictureBox, marks?: HTMLElement, caption?: HTMLElement, seams?: HTMLElement}} TileButton a blank one has no parts
 * @typedef {{kind: "warning" | "message" | "lock" | "takeover" | "note" | "channel" | "desk" | "desk mark-warning", icon?: string, text: string}} TileMark
 */

/** @param {ScreenView} screen */
const isPortrait = (screen) => screen.settings.rotate % 180 === 90;

/**
 * A blank tile has only its screen's name, which is enough for the keyboard and for the browser's search.
 * @returns {TileButton}
 */
function createBlankTile() {
  const tile = regionButton("tile blank", (/** @type {MouseEvent} */ event) => pressTile(tile, event));
  return tile;
}

/** @param {TileButton} tile */
function addTileParts(tile) {
  const [picture, marks] = [createPicture(), make("span", "tile-marks")];
  const caption = nest(
    make("span", "caption"),
    make("b", "cut"),
    " ",
    make("span", "source-mark"),
    make("span", "cut"),
    " ",
    make("span", "tile-volume"),
  );
  tile.classList.remove("blank");
  tile.replaceChildren(caption, " ", nest(make("span", "tile-screen"), picture, marks));
  return Object.assign(tile, { picture, marks, caption });
}

const createTile = () => addTileParts(createBlankTile());

/** @type {(screen: ScreenView | undefined, state: DeviceState) => boolean} */
const hasOnlyKeyboard = (screen, state) =>
  state.severity === "red" && screen?.desk?.state === "connected" && screen.look !== "unreached";

/**
 * What lies on the picture: the reason for amber, a message, a lock, the TV channel, a place in a wall, a desk's keyboard.
 * @param {ScreenView[]} screens
 * @param {DeviceState} state
 * @returns {TileMark[]}
 */
function tileMarks(screens, state) {
  const lock = screens.find((screen) => screen.lock)?.lock;
  const message = screens.find((screen) => screen.settings.message)?.settings.message;
  const atDesk = screens.find((screen) => screen.desk);
  const desk = atDesk && deskWords(atDesk);
  const warning = state.severity === "amber" && (state.picture || state.label === "No source") && state.detail;
  const [{ tile }] = screens;
  const remark = settingWarnings(screens[0])[0]?.label ?? (screens.length === 1 && tile && "Wall: " + tileText(tile));
  const note = remark ? { icon: "alert", label: remark } : pauseOf(screens[0]);
  const hasKeyboardBanner = hasOnlyKeyboard(atDesk, state); // a fault leaves room for one banner
  /** @type {TileMark[]} */
  const marks = [
    { kind: "lock", icon: "locked", text: lock && !lock.takeover && nameText(lock.by) },
    { kind: "takeover", icon: "locked", text: lock?.takeover && "Takeover" },
    { kind: "channel", text: !(warning && message) && currentChannelText(state.picture) },
    { kind: "note", icon: note?.icon, text: !warning && !message && state.picture && note?.label },
    { kind: "message", icon: "message", text: !hasKeyboardBanner && message && nameText(message.text) },
    { kind: "warning", icon: "warning", text: warning !== desk?.text && warning },
    {
      kind: desk?.isWarning ? "desk mark-warning" : "desk",
      icon: atDesk?.desk.devices,
      text: (state.picture || warning || hasKeyboardBanner) && desk?.label,
    },
  ];
  return marks.filter(({ text }) => text);
}

/**
 * The loudest of the screens that play sound, "muted", or null.
 * @param {ScreenView[]} screens
 */
function tileVolume(screens) {
  const audible = screens.filter((screen) => !screen.settings.mute);
  const playing = audible.filter(
    (screen) =>
      canSet(screen, "volume") &&
      screenState(screen).picture &&
      !screen.warnings.some(({ label }) => label === "No audio"),
  );
  if (audible.length === 0) {
    return "muted";
  }
  return playing.length > 0
    ? Math.max(...playing.map(({ settings }) => settings.volume ?? SETTING_DEFAULTS.volume))
    : null;
}

/**
 * @param {ScreenView} screen
 * @param {DeviceState} state
 */
function captionText(screen, state) {
  const asked = askedOf(screen);
  if (asked) {
    return askedText(screen, asked);
  }
  return state.label === "Fallback"
    ? sourceName(screen.showing)
    : screen.shows === null
      ? ""
      : sourceName(screen.shows);
}

/**
 * @param {TileButton} tile
 * @param {{name: string, label: string, lead: ScreenView, screens: ScreenView[], state: DeviceState, part: Tile | null}} shown
 */
function drawTile(tile, { name, label, lead, screens, state, part }) {
  const [title, mark, source, sound] = /** @type {HTMLElement[]} */ ([...tile.caption.children]);
  const marks = tileMarks(screens, state);
  const banners = marks.filter(({ kind }) => kind !== "lock").length;
  const volume = tileVolume(screens);
  const isInUse = lead.shows !== null || (!isPicture(lead) && faultOf(lead)); // a USB port may keep a disk
  tile.findBy = name;
  updatePicture(
    tile.picture,
    state.picture || state.severity === "red" || state.severity === "off" || isInUse
      ? state
      : { ...HEALTHY, label: "No source" },
    part,
  );
  setParts(tile.marks, JSON.stringify(marks), () =>
    marks.map(({ kind, icon, text }) =>
      nest(make("span", "mark-" + kind), icon ? glyph(icon) : "", make("span", "cut", text), " "),
    ),
  );
  setParts(sound, String(volume), () =>
    volume === null
      ? []
      : volume === "muted"
        ? [glyph("muted"), make("span", "unseen", "Muted")]
        : [glyph("volume"), make("span", "", String(volume))],
  );
  sound.classList.toggle("muted", volume === "muted");
  setCutName(title, name, ONE_LINE);
  setCutName(source, captionText(lead, state), ONE_LINE);
  setHidden(mark, !state.picture || state.label === "Fallback" || Boolean(askedOf(lead)));
  setStyle(mark, "--colour", colourOf(state.picture));
  tile.classList.toggle("has-banner", banners > 0);
  tile.classList.toggle("has-banners", banners > 1);
  tile.classList.toggle("asked", Boolean(askedOf(lead)));
  tile.classList.toggle("source-fault", Boolean(lead.verdict) && lead.verdict.node !== lead.id);
  tile.classList.toggle("fallback", state.label === "Fallback");
  setAttribute(tile, "data-tone", state.severity);
  setAttribute(
    tile,
    "title",
    [label, ...marks.filter(({ text }) => !label.includes(text)).map(({ text }) => text + ".")].join(" "),
  );
}

/**
 * @param {TileButton} tile
 * @param {ScreenView[]} screens
 */
function markSelection(tile, screens) {
  const isSelected = screens.every(({ id }) => selection.screens.has(id));
  const isUnable = isSourceFirst() && !screens.every((screen) => canDecode(screen, selection.source));
  const isDim =
    Boolean(tile.caption) &&
    hasSelection() &&
    !isSelected &&
    !(isSourceFirst() && screens.every(({ shows }) => shows === selection.source));
  const marking = Number(isSelected) + 2 * Number(isUnable) + 4 * Number(isDim);
  if (tile.marking !== marking) {
    tile.marking = marking;
    setAttribute(tile, "aria-pressed", isSelected);
    tile.classList.toggle("unavailable", isUnable);
    tile.classList.toggle("dim", isDim);
  }
}

/**
 * What a screen's tile depends on. A large site changes in every frame, but few of its screens do.
 * @param {ScreenView} screen
 */
function tileInputs(screen) {
  const fault = faultOf(screen);
  const day = (fault || screen.lock) && server.heardAt; // "tomorrow" becomes today
  return [screen, askedOf(screen)?.source, fault, day];
}

/**
 * @param {TileButton} tile
 * @param {ScreenView} screen
 */
function updateScreenTile(tile, screen) {
  if (!tile.screen) {
    tile.ids = [screen.id];
    tile.dataset.screen = screen.id;
  }
  if (!tile.caption && (screen.name !== tile.screen?.name || screen.room !== tile.screen.room)) {
    tile.textContent = tile.findBy = shortName(screen);
  }
  tile.screen = screen;
  if (tile.caption && hasNewInputs(tile.caption, ordered(), wallBlocks(), ...tileInputs(screen))) {
    const label = `${screenName(screen.id)}: ${sentencesOf(screen)}`;
    tile.classList.toggle("portrait", isPortrait(screen));
    drawTile(tile, {
      name: shortName(screen),
      label,
      lead: screen,
      screens: [screen],
      state: screenState(screen),
      part: screen.showing ? null : screen.tile,
    });
  }
  markSelection(tile, [screen]);
}

/** @param {TileButton} tile of a screen */
function fillTile(tile) {
  if (!tile.caption) {
    updateScreenTile(addTileParts(tile), tile.screen);
  }
}

/** @param {TileButton} tile of a screen */
function blankTile(tile) {
  if (tile.caption) {
    Object.assign(tile, { picture: undefined, marks: undefined, caption: undefined, textContent: tile.findBy });
    tile.classList.add("blank");
    tile.removeAttribute("title");
  }
}

// ---- video walls

function createWallTile() {
  const tile = createTile();
  tile.classList.add("wall");
  tile.seams = tile.picture.parentNode.insertBefore(make("span", "seams"), tile.marks);
  return nest(tile, " ", make("small", "cut"));
}

/**
 * @param {VideoWall} wall
 * @returns {DeviceState}
 */
function wallState(wall) {
  const state = screenState(wallLead(wall));
  const trouble = wallTrouble(wall);
  return trouble && state.picture ? { ...state, severity: "amber", detail: trouble } : state;
}

/** @param {VideoWall} wall */
function describeWall(wall) {
  const lock = wallScreens(wall).find((/** @type {ScreenView} */ screen) => screen.lock)?.lock;
  const trouble = wallTrouble(wall);
  return [sentencesOf({ ...wallLead(wall), tile: null, lock }), trouble && sentence(trouble)].filter(Boolean).join(" ");
}

/**
 * @param {TileButton} tile
 * @param {VideoWall} wall
 */
function updateWallTile(tile, wall) {
  /** @type {ScreenView[]} */
  const screens = wallScreens(wall);
  if (hasNewInputs(tile, ordered(), wall, ...screens.flatMap(tileInputs))) {
    const gaps = wallGaps(wall);
    const label = `${wallName(wall)}, ${wallShapeText(wall)}: ${describeWall(wall)}`;
    tile.ids = idsOf(screens);
    tile.dataset.wall = wall.id;
    drawTile(tile, { name: wallName(wall), label, lead: wallLead(wall), screens, state: wallState(wall), part: null });
    setStyle(tile.seams, "--across", wall.columns);
    setParts(tile.seams, [wall.screens.length, ...gaps].join(), () =>
      wall.screens.map((_, index) => make("i", gaps.includes(index) ? "gap" : "")),
    );
    setText(tile.lastChild, wallShapeText(wall));
  }
  markSelection(tile, screens);
}
