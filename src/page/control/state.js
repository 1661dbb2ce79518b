// state.js - the state of a screen or a source in a few words, and the picture that stands for it.

/**
 * `picture` is the source whose preview to draw. Without one, the box shows `icon`, `label` and `detail`.
 * @typedef {{severity: "red" | "amber" | "off" | null, label: string, detail: string, icon: string | null, picture: string | null}} DeviceState
 * @typedef {{id: string | null, kind?: string, look: string, note?: string | null, removed?: boolean, discovering?: boolean, desk_part?: boolean,
 *   laptop?: {ready: boolean, presenter: string | null}, warnings?: {code: string, label: string}[], caution?: Caution, verdict?: FaultyDevice["verdict"] | null}} SiteSource
 * @typedef {{code: string, label: string, hint: string, summary: string}} Caution
 * @typedef {HTMLElement & {frame?: HTMLElement}} PictureBox
 */

/** @type {DeviceState} */
const HEALTHY = { severity: null, label: "", detail: "", icon: null, picture: null };
/** @type {DeviceState} */
const DISCOVERING = { ...HEALTHY, label: "Checking", icon: "unknown" };
/** @type {(caution: Caution) => DeviceState} */
const cautionState = ({ label, hint }) => ({ ...HEALTHY, severity: "amber", label, detail: hint, icon: "warning" });

/**
 * A verdict with a cause, such as a failed switcher, has that cause's label.
 * @param {ScreenView} screen
 */
const faultLabel = ({ verdict, diagnosis }) =>
  diagnosis?.offline === "device" && !verdict.cause ? "Screen offline" : verdict.label;

/**
 * "Racing offline"
 * @param {ScreenView} screen
 */
function fallbackCause({ shows, verdict, diagnosis }) {
  if (shows === null || !verdict) {
    return shows === null ? "No source" : sourceName(shows) + " interrupted";
  }
  return diagnosis?.offline === "source" ? sourceName(shows) + " offline" : `${sourceName(shows)}: ${verdict.label}`;
}

/**
 * A picture that is there, but not as it should be; or "".
 * @param {ScreenView} screen
 */
function degradedText(screen) {
  const warning = screen.caution ?? settingWarnings(screen).find(({ code }) => !MODEL_WARNINGS.includes(code));
  const desk = deskWords(screen);
  return faultOf(screen)
    ? screen.verdict.label
    : (warning?.label ?? (desk?.isWarning ? (screen.desk.verdict?.label ?? desk.text) : ""));
}

/**
 * @param {ScreenView} screen
 * @returns {DeviceState}
 */
function screenState(screen) {
  const fault = faultOf(screen);
  if (screen.removed) {
    return { ...HEALTHY, severity: "off", label: "Removed", icon: "nosource" };
  }
  if (screen.display === "changing" || (isOff(screen) && !hasProblem(screen))) {
    const detail = fault ? faultLabel(screen) : ["off", "changing"].includes(screen.display) ? "" : "Not confirmed";
    return { ...HEALTHY, severity: "off", label: tvStateOf(screen).label, detail, icon: "power" };
  }
  if (screen.caution && screen.shows !== null && (!fault || isOnFallback(screen))) {
    return cautionState(screen.caution);
  }
  if (isOnFallback(screen) && pauseOf(screen) && !fault) {
    return {
      ...HEALTHY,
      label: "Fallback",
      detail: `${sourceName(screen.shows)}: ${pauseOf(screen).label.toLowerCase()}`,
      picture: screen.showing,
    };
  }
  if (isOnFallback(screen)) {
    return {
      severity: "amber",
      label: "Fallback",
      detail: fallbackCause(screen),
      icon: "warning",
      picture: screen.showing,
    };
  }
  if (screen.discovering) {
    return DISCOVERING;
  }
  if (lacksPicture(screen)) {
    return {
      ...HEALTHY,
      severity: "red",
      label: "No picture",
      detail: screen.verdict.code === "no-picture" ? "" : faultLabel(screen),
      icon: "nopicture",
    };
  }
  // A receiver that was switched to a transmitter without an agent still shows an earlier source.
  if (fault && (!isPicture(screen) || isOff(screen) || (isUncontrolled(screen) && screen.verdict.node !== screen.id))) {
    return { ...HEALTHY, severity: "amber", label: screen.verdict.label, icon: "warning" };
  }
  const asked = askedOf(screen);
  const detail = degradedText(screen);
  const pause = blackPauseOf(screen);
  if (!asked && !detail && pause) {
    return awaitsSwitchBack(screen)
      ? { ...HEALTHY, label: "Will switch back", detail: pause.label, icon: pause.icon }
      : { ...HEALTHY, label: pause.label, detail: sourceName(screen.shows), icon: pause.icon };
  }
  const label = asked
    ? askedText(screen, asked)
    : screen.shows === null
      ? "No source"
      : (screen.kind === "usb" ? "Using " : isUncontrolled(screen) ? "Last showed " : "Showing ") +
        sourceInSentence(screen.shows);
  return { severity: detail ? "amber" : null, label, detail, icon: detail ? "warning" : null, picture: screen.shows };
}

/**
 * @param {SiteSource} source
 * @returns {DeviceState}
 */
function sourceState(source) {
  if (source.id === null) {
    return { ...HEALTHY, label: "No source", icon: "nosource" };
  }
  if (source.removed) {
    return { ...HEALTHY, severity: "off", label: "Removed", icon: "nosource" };
  }
  if (source.discovering) {
    return DISCOVERING;
  }
  const severity = deviceSeverity(source);
  if (source.look === "ok") {
    const pause = pauseOf(source);
    return source.caution
      ? { ...cautionState(source.caution), detail: "" }
      : pause
        ? { ...HEALTHY, label: pause.label, icon: pause.icon }
        : { ...HEALTHY, label: "Online", picture: source.id };
  }
  const hasPicture = source.look === "broken";
  return {
    severity,
    label: source.verdict.label,
    detail: "",
    icon: severity === "red" ? "nopicture" : "warning",
    picture: hasPicture ? source.id : null,
  };
}

// ---- the picture

/**
 * "S2" for Satellite 2 and "GSN" for Gull Sports News, which stand in for a preview.
 * @param {string} sourceId
 */
function sourceInitials(sourceId) {
  const words = String(model.sources.get(sourceId)?.name ?? "").match(/\p{L}+|\d+/gu) ?? [];
  const number = words
    .slice(1)
    .filter((word) => /^\d{1,3}$/.test(word))
    .pop();
  const [first = "", ...others] = words.map((word) => [...word][0].toUpperCase());
  return first + (number ?? others.slice(-2).join(""));
}

/** @returns {PictureBox} */
const createPicture = () => nest(make("span", "picture"), make("span", "picture-words"));

/**
 * @param {PictureBox} box
 * @param {DeviceState} state
 * @param {Tile | null} part the part of a video wall to draw
 */
function updatePicture(box, state, part = null) {
  const { severity, picture } = state;
  const presenter = model.sources.get(picture)?.laptop?.presenter;
  const { icon, label, detail } = presenter ? { icon: "laptop", label: nameText(presenter), detail: "" } : state;
  const hasInitials = picture && !presenter;
  const words = box.lastElementChild;
  const isUsb = model.sources.get(picture)?.kind === "usb";
  setAttribute(box, "data-shows", picture ? "source" : (severity ?? "nothing"));
  setAttribute(box, "data-initials", hasInitials ? (isUsb ? "USB" : sourceInitials(picture)) : null);
  setStyle(box, "--source", picture ? colourOf(picture) : "");
  setParts(words, hasInitials ? "" : [icon, label, detail].join("\n"), () =>
    hasInitials ? [] : [icon ? glyph(icon) : "", make("b", "", label), " ", detail ? make("span", "", detail) : ""],
  );
  if (!box.frame && previewOf(picture)) {
    box.frame = box.insertBefore(previewFrame(), words);
  }
  if (box.frame) {
    showPreview(box.frame, picture, part);
  }
}
