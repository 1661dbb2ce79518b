// settings.js - a screen's settings and the state of its TV, as values and as text.

/**
 * @typedef {keyof Settings} SettingKey
 * @typedef {{power?: string, volume?: number, mute?: boolean, rotate?: number, mode?: string, fallback?: string, bezel?: string,
 *   captions?: boolean, message?: Message, tv_channel?: string}} Settings null resets a key
 * @typedef {{id: string, name: string, kind: string, look: string, shows: string | null, can: string[], decodes: string[] | null,
 *   settings: Settings, asked_settings: Settings, display: string | null, off: string | null, showing: string | null, playing: string | null, tile: Tile | null,
 *   room: string | null, note: string | null, before: string | null, follows: string | null, removed?: boolean, discovering?: boolean, faults: string[],
 *   verdict: FaultyDevice["verdict"] | null, lock: {by: string, until: number, takeover?: boolean} | null, desk?: Desk, desk_part?: boolean, no_tv?: boolean, goes_back?: boolean,
 *   warnings: {code: string, label: string, detail: string, remedy: string}[], caution?: Caution, diagnosis?: {offline?: string},
 *   system?: string, tv?: {port: string, name: string | null, mode: string | null, modes: string[]}}} ScreenView
 * @typedef {{screen: string, source?: string | null, tile?: Tile, previous?: boolean, set?: Settings}} Line
 */

/** @type {{[Key in SettingKey]: (value: Settings[Key]) => string}} in the order in which they are listed */
const SETTING_TEXTS = {
  power: (power) => "power " + (power === "auto" ? "automatic" : (power ?? "manual")),
  volume: (volume) => `volume ${volume}`,
  mute: (mute) => (mute ? "muted" : "not muted"),
  rotate: (rotate) => (rotate ? `rotated ${rotate}\u00b0` : "not rotated"),
  mode: (mode) => "video mode " + (mode ? modeText(mode) : "automatic"),
  fallback: (fallback) => (fallback ? "fallback " + sourceName(fallback) : "no fallback"),
  bezel: (bezel) => (bezel ? "bezel " + bezelText(bezel) : "no bezel"),
  captions: (captions) => (captions ? "captions on" : "captions off"),
  message: (message) => messageText(message),
  tv_channel: (channel) => "channel " + (channel ?? "unknown"),
};
const SETTING_KEYS = /** @type {SettingKey[]} */ (Object.keys(SETTING_TEXTS));

/**
 * The newest value, whether or not the screen has confirmed it.
 * @template {SettingKey} Key
 * @param {ScreenView} screen
 * @param {Key} key
 * @returns {Settings[Key]}
 */
function settingOf(screen, key) {
  return { ...screen.settings, ...screen.asked_settings }[key] ?? SETTING_DEFAULTS[key];
}

/** @type {(screen: ScreenView, key: SettingKey) => boolean} */
const canSet = (screen, key) => screen.can.includes(key);

/**
 * Why none of these screens can apply a setting.
 * @param {(ScreenView & {device?: string | null})[]} screens
 * @param {SettingKey} [key]
 */
const unsupportedLabel = (screens, key) =>
  key === "volume" &&
  screens.every(({ device, faults }) => device && faults.every((code) => MODEL_WARNINGS.includes(code)))
    ? "Not enabled"
    : "Not supported";

/** @param {string | null} bezel such as "12,20", per mille of width and height */
const bezelPercents = (bezel) => (bezel ?? "0,0").split(",").map((perMille) => Number(perMille) / 10);

/** @param {string} bezel */
const bezelText = (bezel) =>
  bezelPercents(bezel)
    .map((percent) => percent + "%")
    .join(" \u00d7 ");

/** @param {string} mode such as "1920x1080@50" */
const modeText = (mode) => mode.replace("x", " \u00d7 ").replace("@", ", ") + " Hz";

/** @type {<Key extends SettingKey>(key: Key, set: Settings) => string} */
const settingText = (key, set) => SETTING_TEXTS[key](set[key] ?? SETTING_DEFAULTS[key]);

/**
 * "power on, volume 40, not muted"
 * @param {Settings} set
 */
const settingsText = (set) =>
  SETTING_KEYS.filter((key) => key in set)
    .map((key) => settingText(key, set))
    .join(", ");

// ---- the TV

/** @param {ScreenView} screen */
const isOff = (screen) => Boolean(screen.off) || screen.display === "off";

/**
 * The fault of a TV that somebody has switched off is shown, but not counted.
 * @param {ScreenView} screen
 */
const hasProblem = (screen) => Boolean(faultOf(screen)) && !screen.off;

/**
 * Other warnings, such as slow decoding, are left to Monitoring.
 * @param {ScreenView} screen
 */
const settingWarnings = (screen) =>
  screen.warnings.filter(({ code }) => SETTING_WARNINGS.includes(code) || MODEL_WARNINGS.includes(code));

/**
 * What people see instead of the screen's source, or null.
 * @param {ScreenView} screen
 * @returns {{label: string, text: string} | null}
 */
function tvStateOf(screen) {
  if (screen.display === "changing") {
    const { power } = screen.settings;
    const way = power === "off" || (power === "auto" && screen.shows === null) ? "off" : "on";
    return { label: "Turning " + way, text: `The TV is turning ${way}.` };
  }
  if (isOff(screen)) {
    const doubt =
      screen.display === "unknown" ? "Off, not confirmed: the TV does not report its state." : "Off, not confirmed.";
    return { label: "Off", text: screen.display === "off" ? "The TV is off." : doubt };
  }
  const verb = screen.playing ? "Showing" : "Switched to";
  return screen.showing ? { label: "Fallback", text: `${verb} the fallback, ${sourceName(screen.showing)}.` } : null;
}

/**
 * The sentences about power, sound, warnings and unconfirmed settings.
 * @param {ScreenView} screen
 * @returns {string[]}
 */
function settingSentences(screen) {
  const pending = settingsText(screen.asked_settings);
  return [
    tvStateOf(screen)?.text,
    screen.settings.mute && "Muted.",
    screen.settings.captions && "Captions are on.",
    screen.settings.message && `Has the ${messageText(screen.settings.message)}.`,
    ...settingWarnings(screen).map(({ detail, remedy }) => `${sentence(detail)} ${sentence(remedy)}`),
    pending && `Not confirmed yet: ${pending}.`,
  ].filter(Boolean);
}

/**
 * An admin is also told where a closed browser's link is. The page cannot show it, because only its hash is stored.
 * @param {{caution?: Caution, box?: string | null}} screen
 */
function cautionHint({ caution, box }) {
  if (!maySetUp() || FAULT_LINKS.get(caution.code)?.to !== "renew") {
    return caution.hint;
  }
  return box ? caution.hint + ", or renew it under Devices" : "Open the link printed at setup, or see Devices";
}

/** @param {ScreenView} screen */
const cautionText = (screen) =>
  screen.caution && !screen.verdict?.cause && `${screen.caution.label}. ${cautionHint(screen)}.`;

// ---- lines

/**
 * A result is about either a source or settings. A line of a preset can have both.
 * @param {Line} result
 */
const isSettingResult = (result) => Boolean(result.set);

/** @param {Line} line */
const hasRoute = (line) => "source" in line || Boolean(line.previous);
