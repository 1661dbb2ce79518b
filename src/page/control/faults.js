// faults.js - faults as sentences, with this site's names and times and the address of the box to check.

/**
 * @typedef {{id: string, look: string, why: string | null, since: number | null, device: string | null, box?: string | null,
 *   verdict: {code: string, node: string, label: string, detail: string, remedy: string, uncontrolled?: boolean, cause?: string}, diagnosis?: {offline?: string, cause?: string | null, remedy?: string | null}}} FaultyDevice
 */

const offlineAdvice = () =>
  isServerClockWrong() ? "The server's clock is wrong; correct that first." : "Check its power and network cable.";

/**
 * A device's own report names addresses and programs, which only those who run the site can use.
 * @param {FaultyDevice} device
 */
const reportText = ({ why, verdict }) => sentence((hasRole("operator") && why) || verdict.detail);

/**
 * The server chooses a next step that this account can follow. Staff have the fault's label, and get only that
 * step, so that it fits on a phone.
 * @param {FaultyDevice} device
 */
function reportWithRemedy(device) {
  const remedy = sentence(device.verdict.remedy);
  if (!hasRole("operator")) {
    return remedy;
  }
  return device.diagnosis?.remedy ? reportText(device) : `${reportText(device)} ${remedy}`;
}

/**
 * "transmitter at 10.0.5.21"
 * @param {FaultyDevice} appliance
 */
const applianceText = (appliance) =>
  `${model.screens.has(appliance.id) ? "receiver" : "transmitter"} at ${plain(appliance.device)}`;

/**
 * For an offline device whose messages arrive but are dropped, as after a missed key rotation. Empty for any other.
 * @param {FaultyDevice} device
 */
const droppedText = ({ diagnosis }) =>
  diagnosis?.remedy
    ? [hasRole("operator") && diagnosis.cause, diagnosis.remedy].filter(Boolean).map(sentence).join(" ")
    : "";

/**
 * The cause of a device's own fault, and what to do.
 * @param {FaultyDevice} device
 */
function adviceText(device) {
  const { code } = device.verdict;
  const cause = reportText(device);
  if (isCutOff(device) || device.verdict.cause) {
    return sentence(device.verdict.remedy);
  }
  if (code === "other-network") {
    return reportWithRemedy(device);
  }
  if (droppedText(device) && ["offline", "host-down"].includes(code)) {
    return droppedText(device);
  }
  if (!device.device) {
    return ["offline", "host-down"].includes(code) ? offlineAdvice() : reportWithRemedy(device);
  }
  switch (code) {
    case "offline":
    case "host-down":
      return isServerClockWrong() ? offlineAdvice() : `Check the host that controls the ${applianceText(device)}.`;
    case "device-offline":
      return `Check power and network of the ${applianceText(device)}.`;
    case "no-signal":
      return `Check the input of the ${applianceText(device)}.`;
    default:
      return cause.includes(device.device) ? reportWithRemedy(device) : `${cause} Check the ${applianceText(device)}.`;
  }
}

/** @param {string} sourceId */
function offlineText(sourceId) {
  const since = sinceText(model.sources.get(sourceId));
  return `${sourceName(sourceId)} ${since ? "has been" : "is"} offline${since}.`;
}

/** @param {FaultyDevice} device */
const deviceFaultText = (device) => `${device.verdict.label}${sinceText(device)}. ${adviceText(device)}`;

/** @param {FaultyDevice} screen whether faultText says which source it has */
function faultNamesSource(screen) {
  const { code, cause, uncontrolled } = (faultOf(screen) && screen.verdict) || {};
  return !cause && (code === "source-offline" ? !uncontrolled : ["source-failed", "no-stream"].includes(code));
}

/** @param {FaultyDevice & {shows?: string | null, asked?: {at: number} | null}} screen */
function faultText(screen) {
  if (!faultOf(screen)) {
    return "";
  }
  const { code, node, label, remedy } = screen.verdict;
  if (screen.verdict.cause) {
    return deviceFaultText(screen);
  }
  const source = model.sources.get(screen.shows);
  const sourceAdvice = source?.verdict ? adviceText(source) : reportWithRemedy(screen);
  switch (code) {
    case "offline":
    case "host-down":
    case "network-cut-off":
    case "relay-down":
      return screen.asked && !droppedText(screen)
        ? `${deviceFaultText(screen)} It will switch when it reconnects.`
        : deviceFaultText(screen);
    case "source-offline":
      return screen.verdict.uncontrolled
        ? `${label}${sinceText(source)}. ${sourceAdvice}`
        : `${offlineText(screen.shows)} ${source?.verdict ? sourceAdvice : sentence(remedy)}`;
    case "source-failed":
      return `${screen.diagnosis?.offline ? offlineText(screen.shows) : sourceName(screen.shows) + " has failed."} ${sourceAdvice}`;
    case "no-stream":
      return `${label}${sinceText(screen)}. The stream from ${sourceInSentence(screen.shows)} is not reaching ${node === screen.id ? "this" : "any"} screen. ${sentence(remedy)}`;
    default:
      return node === screen.id
        ? deviceFaultText(screen)
        : `${label}${sinceText(screen)}. ${source?.device ? sourceAdvice : reportWithRemedy(screen)}`;
  }
}
