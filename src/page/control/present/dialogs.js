// dialogs.js - what Present checks and says before the picker opens, and stopping somebody's presentation.

/** @returns {SiteSource[]} */
const laptopSources = () => sourceList().filter((/** @type {SiteSource} */ source) => source.laptop && !source.removed);

/**
 * The Laptop sources that the selection could mean. Without one, only a single source in use is unambiguous.
 * @param {ScreenView[]} selected
 */
function laptopCandidates(selected) {
  const screens = selected.length > 0 ? selected : screenList();
  const used = laptopSources().filter(({ id }) => screens.some(({ shows }) => shows === id));
  if (selected.length === 0) {
    return used.length === 1 ? used : [];
  }
  return used.length > 0 ? used : laptopSources();
}

/**
 * Asks the server about each source. Of those that it accepts, the best reaches the fewest screens that are not selected.
 * @param {SiteSource[]} sources
 * @param {string[]} selected
 */
async function chooseLaptop(sources, selected) {
  const checks = sources.map(async (source) => {
    const answer = await api("POST", presentationPath(source.id), {
      screens: screensToSwitch(selected, source.id),
      dry: true,
    });
    return {
      source,
      answer,
      reach: answer.error ? Number.MAX_VALUE : new Set([...selected, ...answer.screens]).size + answer.other_screens,
    };
  });
  return (await Promise.all(checks)).sort((a, b) => a.reach - b.reach)[0];
}

/**
 * The answer's own text names only one screen, by its ID.
 * @param {{text: string, results?: {screen: string}[]}} answer
 * @returns {string[]}
 */
const refusalSentences = ({ text, results }) =>
  (results ? linesText(results.filter(refusalText), refusalText).split("\n") : [text]).map(sentence);

/**
 * @param {SiteSource} source
 * @param {() => void} [onStopped]
 */
function askToStopPresentation({ id, laptop }, onStopped) {
  const stop = async () => {
    const answer = await api("DELETE", presentationPath(id));
    if (!answer.error) {
      onStopped?.();
    }
    return answer;
  };
  const text = `${nameText(laptop.presenter)} is presenting on ${sourceName(id)}. Stopping removes the picture from every screen.`;
  openDialog("Stop this presentation?", [make("p", "", text)], "Stop presentation", stop, "danger");
}

/**
 * The picker needs a fresh click, which this dialog's button provides.
 * @param {string} sourceId
 * @param {string[]} selected
 * @param {Audience} audience
 * @param {() => void} onStart
 */
function offerPicker(sourceId, selected, audience, onStart) {
  /** @type {OwnPresentation | undefined} */
  let presentation;
  const sound = canCaptureSound()
    ? "To include sound, choose a browser tab and share its audio."
    : "This browser shares no sound. For sound, use Chrome.";
  const parts = [
    ...expectedAudienceTexts(audience, selected).map((text) => make("p", "", text)),
    make("p", "quiet", sound),
  ];
  const dialog = openDialog("Present via " + sourceName(sourceId), parts, "Choose what to share", async () => {
    presentation = new OwnPresentation(sourceId);
    const answer = await presentation.start(selected);
    if (presentation.state === "running") {
      onStart();
    }
    return answer;
  });
  dialog.addEventListener("close", () => presentation?.state === "choosing" && presentation.end());
}

/**
 * @param {ScreenView[]} screens those that are selected
 * @param {SiteSource | undefined} source
 * @param {() => void} onStart
 */
async function askToPresent(screens, source, onStart) {
  const said = say("Checking this browser", "", "busy");
  const candidates = source?.laptop ? [source] : laptopCandidates(screens);
  const [obstacle, choice] = await Promise.all([captureObstacle(), chooseLaptop(candidates, idsOf(screens))]);
  if (frame.said !== said) {
    return; // The user has pressed something since.
  }
  unsay();
  if (choice?.answer.error === "in-use" && choice.source.laptop.presenter) {
    // The stopped page switches its screens back, so they count as selected.
    const taken = screens.length > 0 ? screens : screenList().filter(({ shows }) => shows === choice.source.id);
    askToStopPresentation(choice.source, () => obstacle ?? askToPresent(taken, choice.source, onStart));
  } else if (obstacle || choice?.answer.error) {
    openDialog(
      "Cannot present",
      (obstacle ? [obstacle] : refusalSentences(choice.answer)).map((text) => make("p", "", text)),
    );
  } else if (choice?.reach > 0) {
    offerPicker(choice.source.id, idsOf(screens), choice.answer, onStart);
  } else {
    say("Select screens first", "Then press Present.", "waiting");
  }
}
