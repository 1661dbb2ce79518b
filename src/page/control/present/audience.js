// audience.js - which screens show a Laptop source, in words.

/** @typedef {{screens: string[], other_screens: number, several_rooms?: boolean}} Audience the screens that the server lists on the source */

/** @param {number} screens */
const otherRoomsText = (screens) =>
  screens > 0 ? count(screens, "screen in another room", "screens in other rooms") : "";

/**
 * "Bar TV 1-2 (Off); Bar TV 3 (Screen offline)"
 * @param {string[]} ids
 */
function absentScreensText(ids) {
  const reasonOf = (/** @type {string} */ id) => {
    const screen = model.screens.get(id);
    return screen && faultOf(screen)
      ? faultLabel(screen)
      : (screen && (tvStateOf(screen) || screen.caution)?.label) || "Not confirmed";
  };
  return [...groupBy(ids, reasonOf)].map(([reason, own]) => `${screensText(own)} (${reason})`).join("; ");
}

/**
 * The sentences before a presentation.
 * @param {Audience} audience
 * @param {string[]} selected
 */
function expectedAudienceTexts(audience, selected) {
  const ids = [...new Set([...selected, ...audience.screens])];
  const isAbsent = (/** @type {ScreenView} */ screen) =>
    !screen || isOff(screen) || screen.look === "unreached" || screen.caution?.code === "browser-closed";
  const absent = ids.filter((id) => isAbsent(model.screens.get(id)));
  const present = ids.filter((id) => !absent.includes(id));
  const shown = [screensText(present), otherRoomsText(audience.other_screens)].filter(Boolean).join("; ");
  const off = absent.map((id) => model.screens.get(id)).filter((screen) => screen && isOff(screen));
  return [
    shown ? `Will show on: ${shown}.` : "No screen can show it now.",
    absent.length > 0 && `Not showing for now: ${absentScreensText(absent)}.`,
    off.some((screen) => canSet(screen, "power")) && "To turn a TV on, select it and press On.",
    audience.several_rooms && "Other rooms can switch to this source and watch. An admin can limit it to one room.",
  ].filter(Boolean);
}

/**
 * The heading and the sentences during a presentation. Only a screen that reports the picture counts as showing it.
 * @param {Audience} audience
 * @param {string} sourceId
 */
function audienceTexts(audience, sourceId) {
  const others = otherRoomsText(audience.other_screens);
  if (model.status !== "live") {
    const all = [screensText(audience.screens), others].filter(Boolean).join("; ");
    return ["Presenting, screens not confirmed", all && `Sent to: ${all}.`];
  }
  const showing = idsOf(screenList().filter((screen) => screen.playing === sourceId));
  const absent = audience.screens.filter((id) => !showing.includes(id));
  const heading =
    showing.length > 0
      ? "Presenting on " + screensText(showing)
      : `Presenting, but no screen ${others && "here "}shows it`;
  const hint = showing.length > 0 ? "" : `To show it, switch a screen to ${sourceName(sourceId)}.`;
  return [
    heading + (others && `; also sent to ${others}`),
    absent.length > 0 ? `Not showing: ${absentScreensText(absent)}.` : hint,
  ];
}
