// identify.js - asks screens to show their names, and reports only what they confirm.

const IDENTIFY_WAIT_MS = 2500;
const IDENTIFY_REPEAT_S = 2; // a screen does not confirm again if it has just done so

/** @type {{asked: string[], since: number, isWaiting: boolean, said: object} | null} */
let identifying = null;

/**
 * @param {string[]} asked
 * @param {string[]} silent
 * @returns {[string, string, "good" | "bad"]} for say()
 */
function identifyWords(asked, silent) {
  const shown = asked.length - silent.length;
  const lacksText = (/** @type {ScreenView} */ screen) => screen?.system || screen?.faults.includes("no-osd");
  const unable = silent.filter((id) => lacksText(model.screens.get(id)));
  const missing = linesText(
    silent.map((screen) => ({ screen })),
    (/** @type {Line} */ { screen }) =>
      unable.includes(screen) ? "cannot show text" : (model.screens.get(screen)?.caution?.label ?? "not confirmed"),
  );
  if (shown === 0) {
    return ["No screen shows its name", missing || "No screen is online.", "bad"];
  }
  return missing
    ? [`Names shown on ${shown} of ${asked.length} screens`, missing, "bad"]
    : [`${shown === 1 ? "Name" : "Names"} shown for one minute`, screensText(asked), "good"];
}

// A late confirmation corrects the result, unless something else has been said since.
function reportIdentified() {
  if (identifying && identifying.said === frame.said) {
    const { asked, since, isWaiting } = identifying;
    const silent = asked.filter((id) => !(model.screens.get(id)?.identified >= since));
    const [bold, text, severity] = identifyWords(asked, silent);
    if ((!isWaiting || silent.length === 0) && (bold !== frame.said.bold || text !== frame.said.text)) {
      identifying.said = say(bold, text, severity);
    }
  }
}

onChange((/** @type {string} */ what) => what === "screen" && reportIdentified());

/** @param {string[]} ids none: all screens */
async function identify(ids) {
  const since = serverNow() - IDENTIFY_REPEAT_S;
  const said = say("Identifying", "Waiting for the screens to confirm", "busy");
  const answer = await api("POST", "/identify", ids.length > 0 ? { screens: ids } : {});
  if (answer.error) {
    reportCallError("Identify failed", answer);
    return;
  }
  const mine = { asked: answer.asked, since, isWaiting: true, said };
  identifying = mine;
  reportIdentified();
  setTimeout(() => {
    mine.isWaiting = false;
    reportIdentified();
  }, IDENTIFY_WAIT_MS);
}
