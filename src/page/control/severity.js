// severity.js - which colour a device has, on every tab: red for no picture, amber for degraded, grey for off.

/** @typedef {"red" | "amber" | "off" | null} DeviceSeverity */

/** @param {ScreenView} screen */
const isOnFallback = (screen) => Boolean(screen.showing) && screen.look !== "unreached";

/** The warnings with which a healthy source sends black. */
const SOURCE_PAUSES = [
  { code: "off-hours", summary: "outside hours", cause: "nothing is due now", icon: "clock" },
  {
    code: "no-presenter",
    summary: "without presenter",
    cause: "nobody is presenting",
    advice: "Press Present on a laptop",
    icon: "laptop",
  },
];

/**
 * Why a source has nothing to show, or a screen shows its fallback. The server knows of a presenter before the source does.
 * @param {Pick<SiteSource, "warnings" | "laptop">} device
 */
function pauseOf({ warnings, laptop } = {}) {
  const warningOf = (/** @type {{code: string}} */ pause) => warnings?.find(({ code }) => code === pause.code);
  const pause = laptop?.presenter ? undefined : SOURCE_PAUSES.find(warningOf);
  return pause && { ...pause, label: warningOf(pause).label };
}

/**
 * The pause of a screen's source, if the screen has no fallback and so shows black.
 * @param {ScreenView} screen
 */
const blackPauseOf = (screen) => (isOnFallback(screen) ? undefined : pauseOf(model.sources.get(screen.shows)));

/**
 * Its presentation has broken off, and the server still waits for the laptop.
 * @param {ScreenView} screen
 */
const awaitsSwitchBack = (screen) => Boolean(screen.goes_back && pauseOf(model.sources.get(screen.shows)));

/**
 * An appliance goes on playing or sending while the host that controls it is offline.
 * @param {ScreenView | SiteSource} device
 */
const isUncontrolled = (device) => Boolean(device.verdict?.uncontrolled);

/**
 * With the look "broken", packets are being lost but a picture remains.
 * @param {ScreenView} screen
 */
const lacksPicture = (screen) =>
  isPicture(screen) &&
  hasProblem(screen) &&
  !isOnFallback(screen) &&
  screen.look !== "broken" &&
  !isUncontrolled(screen);

/**
 * @param {ScreenView} screen
 * @returns {DeviceSeverity}
 */
function screenSeverity(screen) {
  if (screen.display === "changing") {
    return "off";
  }
  if (lacksPicture(screen)) {
    return "red";
  }
  if (hasProblem(screen)) {
    return "amber";
  }
  return isOff(screen) ? "off" : (isOnFallback(screen) && !pauseOf(screen)) || degradedText(screen) ? "amber" : null;
}

/**
 * @param {ScreenView | SiteSource} device
 * @returns {DeviceSeverity}
 */
function deviceSeverity(device) {
  if (device.removed) {
    return "off";
  }
  if ("shows" in device) {
    return screenSeverity(device);
  }
  if (!faultOf(device)) {
    return device.caution ? "amber" : null;
  }
  return device.look === "broken" || isUncontrolled(device) || !isPicture(device) ? "amber" : "red";
}
