// severity.js - which colour a device has, on every tab: red for no picture, amber for degraded, grey for off.

/** @typedef {"red" | "amber" | "off" | null} DeviceSeverity */

/** @param {ScreenView} screen */
const isOnFallback = (screen) => Boolean(screen.showing) && screen.look !== "unreached";

/**
 * With the look "broken", packets are being lost but a picture remains.
 * @param {ScreenView} screen
 */
const lacksPicture = (screen) => isPicture(screen) && hasProblem(screen) && !isOnFallback(screen) && screen.look !== "broken";

/**
 * @param {ScreenView} device a screen or a source
 * @returns {DeviceSeverity}
 */
function deviceSeverity(device) {
  if (!model.screens.has(device.id)) {
    return !faultOf(device) ? null : device.look === "broken" || !isPicture(device) ? "amber" : "red";
  }
  if (lacksPicture(device)) {
    return "red";
  }
  if (hasProblem(device)) {
    return "amber";
  }
  return isOff(device) ? "off" : isOnFallback(device) || degradedText(device) ? "amber" : null;
}
