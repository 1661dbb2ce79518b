// continued.js - what remains to be done after a site was continued on a new box.

const CONTINUED_ADVICE_MS = 7 * 24 * 3600 * 1000;

/** @typedef {{time_ms: number, backup_ms: number, box: string, old_box: string | null}} Continued */

/**
 * For a box with a control server: true if the site now runs on another box, which has continued it.
 * @param {string} box
 */
const isFormerFirstBox = (box) => (model.boxes?.continued?.box ?? box) !== box;

/** @type {(box: string, image: BoxImage) => boolean} */
const runsThisSite = (box, image) => image.has_control && !isFormerFirstBox(box);

/**
 * A former box has the name of its replacement, so only the address tells them apart.
 * @param {string} box
 */
function boxPlaceText(box) {
  const address = adoptedBoxes().find(({ id }) => id === box)?.address ?? findDevice(box)?.host;
  return address ? `${screenName(box)} at ${plain(address)}` : screenName(box);
}

function onlyOfflineBox() {
  const offline = adoptedBoxes().filter(({ id }) => model.screens.get(id)?.replaceable);
  return offline.length === 1 ? offline[0].id : "";
}

/** @param {Continued} continued */
function adoptThisBox({ box, old_box }) {
  const isFound = waitingBoxes().some(({ id }) => id === box);
  boxAdoption.openToReplace(
    () => old_box ?? onlyOfflineBox(),
    isFound || !/^[\d.]+$/.test(location.hostname) ? "" : location.hostname,
  );
}

/** @returns {object[]} bars, as in frame.js */
function continuedBars() {
  /** @type {Continued | undefined} */
  const continued = maySetUp() && model.boxes?.continued;
  if (!continued) {
    return [];
  }
  if (!adoptedBoxes().some(({ id }) => id === continued.box)) {
    const old = model.screens.has(continued.old_box) ? screenName(continued.old_box) : "the old first box";
    const text = `The site runs on a new box. Adopt it in place of ${old}.`;
    const isUrgent = !frame.read.has(text);
    return [
      {
        text,
        isUrgent,
        actions: {
          "Adopt this box": () => adoptThisBox(continued),
          ...(isUrgent && { Later: () => frame.read.add(text) }),
        },
      },
    ];
  }
  const text =
    `The site was restored from the backup of ${formatTime(continued.backup_ms / 1000, { dateStyle: "medium" })}, ${timeOfDayText(continued.backup_ms / 1000)}. Check its accounts. Each tablet that opens the web UI needs a new sign-in link` +
    (continued.box === continued.old_box ? "." : ", and this box's certificate authority.");
  const isRecent = serverNow() * 1000 < continued.time_ms + CONTINUED_ADVICE_MS;
  const offersKeys = continued.box !== continued.old_box && !(model.boxes.lost?.time_ms > continued.time_ms);
  return isRecent && !frame.read.has(text)
    ? [
        {
          text,
          actions: {
            ...(offersKeys && { "The old box is lost or stolen": replaceAllKeys }),
            Close: () => frame.read.add(text),
          },
        },
      ]
    : [];
}
