// labels.js - events, switch outcomes and media descriptions as text for Monitoring.

const EVENT_LABELS = new Map([
  ["node-new", "Discovered"],
  ["node-gone", "Offline (shut down)"],
  ["pairing-applied", "Source selection saved"],
  ["media-up", "Active"],
  ["media-pending", "Waiting"],
  ["media-down", "Idle"],
  ["driver-error", "Failed"],
  ["driver-retry", "Retrying"],
  ["peer-lost", "Offline"],
  ["peer-returned", "Back online"],
  ["started", "Started"],
  ["stopping", "Shutting down"],
  ["identify", "Asked screens to identify themselves"],
  ["identified", "Showing its ID"],
  ["set", "Sent settings"],
  ["removed", "Removed a node"],
]);

// When a screen reports these itself, they are about its source.
const SOURCE_EVENT_LABELS = new Map([
  ["peer-lost", "Source offline"],
  ["peer-returned", "Source back online"],
]);

const OUTCOME_LABELS = new Map([
  ["waiting", "Requested"],
  ["applied", "Accepted"],
  ["active", "Switched"],
  ["idle", "Switched"],
  ["refused", "Rejected"],
  ["superseded", "Overridden"],
  ["unanswered", "No response"],
  ["ambiguous", "Conflicting requests"],
]);

/**
 * @param {{what: string, said: boolean, detail: {detail?: unknown}}} event
 * @returns {string}
 */
function eventText({ what, said, detail }) {
  const label =
    (said && SOURCE_EVENT_LABELS.get(what)) || EVENT_LABELS.get(what) || `Other event (${what.replaceAll("-", " ")})`;
  return plain(typeof detail.detail === "string" && what !== "media-up" ? `${label}: ${detail.detail}` : label);
}

/**
 * @param {{outcome: string, reason: string | null}} operation
 * @returns {string}
 */
function outcomeText({ outcome, reason }) {
  const cause = outcome === "refused" && REJECTION_TEXTS.get(reason);
  return OUTCOME_LABELS.get(outcome) + (cause ? ` (${cause})` : "");
}

/**
 * "group: 239.10.0.5, port: 5004"
 * @param {unknown} media any JSON value
 * @returns {string}
 */
function mediaText(media) {
  if (media === null || typeof media !== "object") {
    return String(media ?? "none");
  }
  return Array.isArray(media)
    ? media.map(mediaText).join(" ")
    : Object.entries(media)
        .map(([name, value]) => `${name}: ${mediaText(value)}`)
        .join(", ");
}
