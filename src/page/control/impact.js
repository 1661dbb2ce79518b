// impact.js - shows what an edit will break, and asks before it is made.

/**
 * @typedef {{method: string, path: string, body?: object}} PlannedEdit
 * @typedef {{accounts: string[], rooms: string[], other_rooms: boolean}} OnlyFor
 * @typedef {{type: string, name: string, lost: number, total: number, partly: number, pattern?: string, settings?: string[], date?: string, owner?: string, only_for?: OnlyFor}} Dependent
 */

/** @type {(who: OnlyFor) => string} */
function staffText({ accounts, rooms, other_rooms: hasOthers }) {
  if (accounts.length > 0) {
    return `the ${accounts.length === 1 ? "account" : "accounts"} ${fewText(accounts.map(nameText))}`;
  }
  return "staff of " + fewText([...rooms.map(nameText), ...(hasOthers ? ["another room"] : [])]);
}

/**
 * A schedule as the Schedules tab lists it. An extra run is listed under its exception date.
 * @param {string} name
 */
function scheduleText(name) {
  const { title = name, added = false, exception_dates: dates = {} } = model.schedules.get(name) ?? {};
  const date = added && Object.values(dates)[0];
  return nameText(title) + (date ? ` on ${nameText(date.name)}` : "");
}

/** @type {(item: Dependent) => string} */
const dependentName = ({ type, name }) =>
  ["schedule", "deferral"].includes(type) ? scheduleText(name) : nameText(name);

/** @type {Record<string, string>} the settings whose label is not their name */
const SETTING_LABELS = { everywhere: "All rooms", mode: "video mode", rotate: "rotation" };

/** @type {(item: Dependent) => string} */
const lostSettingsText = ({ name, settings }) =>
  `${nameText(name)} (${settings.map((key) => SETTING_LABELS[key] ?? key).join(", ")})`;

/** @type {(item: Dependent) => string} */
const lostDateText = ({ name, date }) =>
  `${nameText(name)} (${new Date(date).toLocaleDateString("en-GB", { dateStyle: "medium", timeZone: "UTC" })})`;

/** @type {(item: Dependent) => string} */
function lostScreensText(item) {
  const { lost, total, partly, only_for: onlyFor } = item;
  const isComplete = lost === total && partly === 0;
  if (onlyFor) {
    return `${dependentName(item)} (${isComplete ? "" : "in part, "}for ${staffText(onlyFor)})`;
  }
  const extent = `${partly > 0 ? "in part, " : ""}for ${lost} of ${count(total, "screen")}`;
  return `${dependentName(item)} (${isComplete ? "completely" : extent})`;
}

/** @type {(dependents: Dependent[]) => string[]} */
function patternAdvice(dependents) {
  const patterns = new Set(dependents.flatMap(({ pattern }) => (pattern ? [plain(pattern)] : [])));
  return [...patterns].map(
    (pattern) =>
      `The replacement will not match ${pattern}. Give it a name that matches, or select its room in the preset instead.`,
  );
}

/** @type {(dependents: Dependent[]) => string | false} */
function passedText(dependents) {
  const passed = dependents.filter(({ type }) => type === "passed-schedule");
  const names = passed.map(({ name }) => scheduleText(name)).join(", ");
  return (
    passed.length > 0 && `These schedules will keep running, and belong to ${nameText(passed[0].owner)}: ${names}.`
  );
}

/** @type {[type: string, heading: string, textOf?: (item: Dependent) => string][]} */
const IMPACT_LINES = [
  ["schedule", "These schedules will stop working", lostScreensText],
  ["salvo", "These presets will stop working", lostScreensText],
  ["wall", "These video walls will stop working", lostScreensText],
  ["preset-channel", "The preset will lose the TV channel of these sources"],
  ["preset-setting", "The preset will lose these settings"],
  ["preset-line", "The preset will no longer switch screens that are added to", ({ name }) => groupText(name)],
  ["screen", "It is in use on"],
  ["fallback", "These screens will lose their fallback"],
  ["link", "These devices will lose their link"],
  ["setting", "These devices will lose settings", lostSettingsText],
  ["desk", "These desks will lose a computer, so later ones get lower numbers"],
  ["date", "These exception dates will no longer apply to this schedule", lostDateText],
  ["deleted-date", "These exception dates will be deleted, because they change no other schedule", lostDateText],
  ["deferral", "These schedules will lose a skip or a delay"],
  ["account", "These accounts will lose a room"],
  ["roomless-source", "These sources will have no room, so accounts with all rooms can show them on any screen"],
  ["kept-computer", "These desks have no other computer, so they keep it until you choose another"],
  ["kept-source", "These screens keep showing a source that their room will not offer, until you switch them"],
  ["kept-fallback", "These screens keep a fallback that their room will not offer, until you change it"],
];

const CHECK_SIGN_MS = 500; // a quicker check would only flicker

/**
 * Like api(), for a question that a dialog waits for. A slow one shows a message until it is answered.
 * @type {(method: string, path: string, body: object) => Promise<any>}
 */
async function apiCheck(method, path, body) {
  /** @type {Answer | undefined} */
  let sign;
  const timer = setTimeout(() => {
    sign = say("Checking what this affects", "", "busy");
  }, CHECK_SIGN_MS);
  const answer = await api(method, path, body);
  clearTimeout(timer);
  if (frame.said === sign) {
    unsay();
  }
  return answer;
}

/**
 * An edit that the server would refuse breaks nothing; sending it gives the error.
 * @param {PlannedEdit[]} edits
 * @returns {Promise<FormAnswer & {warning?: string}>} the warning is "" if nothing depends on them
 */
async function impactOf(edits) {
  const answer = await apiCheck("POST", "/impact", { edits });
  if (answer.error === "database") {
    return { warning: "" }; // a box can still be managed, and other edits fail by themselves
  }
  if (answer.error) {
    return { ...answer, error: "impact" }; // unlike a save without a response, this has changed nothing
  }
  const lines = IMPACT_LINES.map(([type, heading, textOf]) => {
    const items = answer.dependents.filter((/** @type {Dependent} */ item) => item.type === type);
    return (
      items.length > 0 && `${heading}: ${textOf ? items.map(textOf).join(", ") : fewText(items.map(dependentName))}.`
    );
  });
  const hidden =
    answer.hidden > 0 &&
    `This affects ${count(answer.hidden, "preset, schedule or wall", "presets, schedules or walls")} outside your rooms.`;
  const paragraphs = [passedText(answer.dependents), ...lines, ...patternAdvice(answer.dependents), hidden];
  return { warning: paragraphs.filter(Boolean).join("\n\n") };
}

const UNCHECKED_TEXT = "The server could not check what this affects. It checks again when you confirm.";
const removal = { isOpening: false };

/**
 * Asks before a removal. If other things depend on it by the time it is confirmed, the dialog shows them and stays open.
 * @param {PlannedEdit} edit
 * @param {string} title
 * @param {HTMLElement[]} parts
 * @param {string} action
 * @param {(...more: any[]) => Promise<FormAnswer>} submit
 * @param {(title: string, parts: HTMLElement[], action: string, submit: (...more: any[]) => Promise<FormAnswer>, className: string) => unknown} [open]
 */
async function confirmRemoval(edit, title, parts, action, submit, open = openDialog) {
  if (removal.isOpening) {
    return;
  }
  removal.isOpening = true;
  const notice = make("p", "form-warning", (await impactOf([edit])).warning ?? UNCHECKED_TEXT);
  removal.isOpening = false;
  open(
    title,
    [...parts, notice],
    action,
    async (...more) => {
      const { warning, ...answer } = await impactOf([edit]);
      if (!notice.closest("dialog[open]")) {
        return {}; // it was cancelled during the check
      }
      if (warning && warning !== notice.textContent) {
        setText(notice, warning);
        return pageError(`the list above has changed; check it, and press ${action} again`);
      }
      return answer.error ? answer : submit(...more);
    },
    "danger",
  );
}

/** @type {(table: string, key: string, consequence: string, name?: string) => void} */
function confirmDelete(table, key, consequence, name = key) {
  const path = pathOf(table, key);
  confirmRemoval({ method: "DELETE", path }, `Delete ${nameText(name)}?`, [make("p", "", consequence)], "Delete", () =>
    saveEdit(`Deleted ${nameText(name)}.`, () => api("DELETE", path)),
  );
}

/**
 * Calls send() at once if the edits break nothing, and otherwise when the user agrees.
 * @param {PlannedEdit[]} edits
 * @param {() => Promise<any>} send
 * @returns {Promise<any>}
 */
async function unlessItBreaks(edits, send) {
  const { warning, ...answer } = await impactOf(edits);
  const isAgreed =
    !warning ||
    (await new Promise((resolve) => {
      openDialog(
        "Save this change?",
        [make("p", "form-warning", warning)],
        "Save anyway",
        () => {
          resolve(true);
          return {};
        },
        "danger",
      ).addEventListener("close", () => resolve(false));
    }));
  return answer.error ? answer : isAgreed ? send() : { error: "cancelled", text: "" };
}

/**
 * Staff may not ask for the check, and can only edit notes.
 * @type {(path: string, body: object) => Promise<any>}
 */
function checkedPut(path, body) {
  const send = () => api("PUT", path, body);
  return hasRole("operator") ? unlessItBreaks([{ method: "PUT", path, body }], send) : send();
}
