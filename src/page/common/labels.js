// labels.js - how both pages describe problems and protocol values.

/** @param {string} text */
const straightened = (text) =>
  text
    .replace(/[\u00b4\u02b9\u02bb\u02bc\u2018-\u201b\u2032\u2039\u203a]/g, "'")
    .replace(/[\u00ab\u00bb\u02ba\u201c-\u201f\u2033\u301d-\u301f]/g, '"')
    .replace(/[\u2010-\u2015\u2212\u2e3a\u2e3b]/g, "-");

/**
 * The key by which names are compared, as yk_name_fold. Going through upper case expands a sharp s and gives a dotless i its dot.
 * @param {string} text
 */
const foldName = (text) =>
  straightened(straightened(text.normalize("NFD")).normalize("NFKD"))
    .replace(/\p{Default_Ignorable_Code_Point}/gu, "")
    .toLowerCase()
    .toUpperCase()
    .toLowerCase()
    .replace(/\u03c2/g, "\u03c3")
    .replace(/i\u0307+/g, "i")
    .replace(/[\s\u0085]+/g, " ")
    .trim()
    .normalize("NFC");

const REJECTION_TEXTS = new Map([
  ["superseded", "overridden by a later switch"],
  ["unknown-producer", "this source no longer exists"],
  ["driver-error", "the screen reported an error"],
  ["kind-mismatch", "video and USB cannot be mixed"],
  ["self-pair", "a screen cannot be its own source"],
  ["no-previous", "no previous source"],
]);

/** @typedef {{id: string, network?: number, subnet?: string | null, system?: string, problem_group?: string | null,
 *   verdict?: {code: string, node: string, remedy?: string, cause?: string}}} PlacedDevice */

/** @param {PlacedDevice | undefined} device */
const isCutOff = (device) => CUT_OFF_FAULTS.includes(device?.verdict?.code ?? "");

/**
 * "Switcher bar" for a screen whose switcher has failed as a whole; otherwise "".
 * @param {PlacedDevice | undefined} device
 */
const failedSwitcherTitle = (device) =>
  device?.verdict?.cause === "switcher-failed" ? "Switcher " + device.system : "";

/**
 * Names the networks of a problem whose `own` device is cut off.
 * @param {{own?: PlacedDevice, affected: PlacedDevice[]}} problem
 */
function cutOffTitle({ own, affected }) {
  if (own?.verdict?.code === "relay-down") {
    return "All other networks";
  }
  const subnet = [own, ...affected].find((device) => device?.network === own?.network && device?.subnet)?.subnet;
  return subnet ? "Network " + subnet : "Network of " + own?.id;
}

/**
 * Collects faulty devices by their `problem_group`.
 * `id` is the first node to check, and `own` is that node if it is among the devices.
 * `isOutage` is true if the problem has several nodes to check: a host, a switcher or a network is down.
 * @template {PlacedDevice} Device
 * @param {Device[]} faulty
 * @returns {{key: string, id: string, own: Device | undefined, affected: Device[], isOutage: boolean}[]}
 */
function groupProblems(faulty) {
  /** @param {Device} device */
  const suspectOf = (device) => device.verdict?.node ?? device.id;
  /** @type {Map<string, Device[]>} */
  const groups = new Map();
  for (const device of faulty) {
    const key = device.problem_group ?? device.id;
    const devices = groups.get(key) ?? [];
    devices.push(device);
    groups.set(key, devices);
  }
  return [...groups].map(([key, devices]) => {
    // A host that failed may also have nodes that were stopped earlier.
    const own =
      devices.find((device) => device.verdict?.code === "host-down") ??
      devices.find((device) => suspectOf(device) === device.id);
    const id = suspectOf(own ?? devices[0]);
    return {
      key,
      id,
      own,
      affected: devices.filter((device) => device !== own),
      isOutage: devices.some((device) => suspectOf(device) !== id),
    };
  });
}

/**
 * "1 source, 12 screens and 2 USB ports"
 * @param {readonly ({kind?: string} | undefined)[]} screens includes USB ports, as in the API
 * @param {number} [sources]
 */
function deviceCountText(screens, sources = 0) {
  const ports = screens.filter((screen) => screen?.kind === "usb").length;
  const numbers = { source: sources, screen: screens.length - ports, "USB port": ports };
  const parts = Object.entries(numbers).flatMap(([noun, number]) => (number > 0 ? [count(number, noun)] : []));
  return parts.join(", ").replace(/, ([^,]*)$/, " and $1") || "0 screens";
}

/**
 * "command line on desk" for the origin cli-desk-0123456789abcdef.
 * @param {{sender: string, sent_by?: {program: "cli" | "control" | "desk", name: string | null}}} record
 * @param {(id: string) => string} nameOf names a desk's screen
 * @returns {string}
 */
function senderText({ sender, sent_by: by }, nameOf) {
  if (!by) return plain(sender);
  if (by.program === "desk") return by.name ? "keyboard of " + nameOf(by.name) : "a desk's keyboard";
  return (by.program === "cli" ? "command line" : "control server") + (by.name ? " on " + by.name : "");
}

const HAS_AM_PM = Boolean(new Intl.DateTimeFormat([], { hour: "numeric" }).resolvedOptions().hour12);

/**
 * A time of day in the browser's hour format: "11:30 PM" for "23:30".
 * @param {string} time HH:MM or HH:MM:SS
 */
function clockText(time) {
  const hour = Number(time.slice(0, 2));
  return HAS_AM_PM ? `${hour % 12 || 12}${time.slice(2)}\u00a0${hour < 12 ? "AM" : "PM"}` : time;
}
