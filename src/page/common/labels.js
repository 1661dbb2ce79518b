// labels.js - how both pages describe problems and protocol values.

/**
 * Approximates the server's rule for comparing names, for searches in the page.
 * @param {string} text
 */
const foldName = (text) => text.normalize("NFKC").toLowerCase().replace(/[\u2018-\u201b]/g, "'").replace(/[\u201c-\u201f]/g, '"').replace(/[\u2010-\u2015\u2212]/g, "-");

const REJECTION_TEXTS = new Map([
  ["superseded", "overridden by a later switch"],
  ["unknown-producer", "this source no longer exists"],
  ["driver-error", "the screen's driver reported an error"],
  ["kind-mismatch", "video and USB cannot be mixed"],
  ["self-pair", "a screen cannot be its own source"],
  ["no-previous", "no previous source"],
]);

/** @typedef {{id: string, network?: number, subnet?: string | null, verdict?: {code: string, node: string, remedy?: string}}} PlacedDevice */

/** @param {PlacedDevice | undefined} device */
const isCutOff = (device) => ["network-cut-off", "relay-down"].includes(device?.verdict?.code ?? "");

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
 * Groups faulty devices by the ID of the node to check: an offline source and its screens are one problem.
 * So is a network that is cut off; its first device stands for it.
 * @template {PlacedDevice} Device
 * @param {Device[]} faulty
 * @returns {{id: string, own: Device | undefined, affected: Device[]}[]}
 */
function groupProblems(faulty) {
  const problems = new Map();
  const firstOfNetwork = new Map();
  const standIns = new Map();
  for (const device of faulty.filter(isCutOff)) {
    const network = device.verdict?.code === "relay-down" ? "all" : device.network;
    firstOfNetwork.set(network, firstOfNetwork.get(network) ?? device.id);
    standIns.set(device.id, firstOfNetwork.get(network));
  }
  for (const device of faulty) {
    const cause = device.verdict?.node ?? device.id;
    const id = standIns.get(cause) ?? cause;
    const problem = problems.get(id) ?? { id, own: undefined, affected: [] };
    problems.set(id, problem);
    if (device.id === id) {
      problem.own = device;
    } else {
      problem.affected.push(device);
    }
  }
  return [...problems.values()];
}

/**
 * "command line on desk" for the origin cli-desk-0123456789abcdef.
 * @param {string} sender
 * @returns {string}
 */
function senderText(sender) {
  const [, program, host] = sender.match(/^(cli|control)-(?:(.*)-)?[0-9a-f]{16}$/) ?? [];
  return program ? (program === "cli" ? "command line" : "control server") + (host ? " on " + host : "") : plain(sender);
}
