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

/**
 * Groups faulty devices by the ID of the node to check: an offline source and its screens are one problem.
 * @template {{id: string, verdict?: {node: string}}} Device
 * @param {Device[]} faulty
 * @returns {{id: string, own: Device | undefined, affected: Device[]}[]}
 */
function groupProblems(faulty) {
  const problems = new Map();
  for (const device of faulty) {
    const id = device.verdict?.node ?? device.id;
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
