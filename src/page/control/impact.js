// impact.js - shows what an edit will break, and asks before it is made.

/**
 * @typedef {{method: string, path: string, body?: object}} PlannedEdit
 * @typedef {{accounts: string[], rooms: string[], other_rooms: boolean}} OnlyFor
 * @typedef {{type: string, name: string, lost: number, total: number, partly: number, pattern?: string, only_for?: OnlyFor}} Dependent
 */

/** @type {(who: OnlyFor) => string} */
function staffText({ accounts, rooms, other_rooms: hasOthers }) {
  if (accounts.length > 0) {
    return `the ${accounts.length === 1 ? "account" : "accounts"} ${fewText(accounts.map(nameText))}`;
  }
  return "staff of " + fewText([...rooms.map(nameText), ...(hasOthers ? ["another room"] : [])]);
}

/** @type {(item: Dependent) => string} */
function lostScreensText({ name, lost, total, partly, only_for: onlyFor }) {
  const isComplete = lost === total && partly === 0;
  if (onlyFor) {
    return `${nameText(name)} (${isComplete ? "" : "in part, "}for ${staffText(onlyFor)})`;
  }
  const extent = `${partly > 0 ? "in part, " : ""}for ${lost} of ${count(total, "screen")}`;
  return `${nameText(name)} (${isComplete ? "completely" : extent})`;
}

/** @type {(dependents: Dependent[]) => string[]} */
function patternAdvice(dependents) {
  const patterns = new Set(dependents.flatMap(({ pattern }) => (pattern ? [plain(pattern)] : [])));
  return [...patterns].map(
    (pattern) =>
      `The replacement will not match ${pattern}. Give it a name that matches, or select its room in the preset instead.`,
  );
}

/** @type {[type: string, heading: string, textOf?: (item: Dependent) => string][]} */
const IMPACT_LINES = [
  ["schedule", "These schedules will stop working", lostScreensText],
  ["salvo", "These presets will stop working", lostScreensText],
  ["wall", "These video walls will stop working", lostScreensText],
  ["screen", "It is in use on"],
  ["fallback", "These screens will lose their fallback"],
  ["link", "These devices will lose their link"],
  ["kept-source", "These screens keep showing a source that their room will not offer, until you switch them"],
  ["kept-fallback", "These screens keep a fallback that their room will not offer, until you change it"],
];

/**
 * An edit that the server would refuse breaks nothing; sending it gives the error.
 * @param {PlannedEdit[]} edits
 * @returns {Promise<FormAnswer & {warning?: string}>} the warning is "" if nothing depends on them
 */
async function impactOf(edits) {
  const answer = await api("POST", "/impact", { edits });
  if (answer.error === "database") {
    return { warning: "" }; // a box can still be managed, and other edits fail by themselves
  }
  if (answer.error) {
    return { ...answer, error: "impact" }; // unlike a save without a response, this has changed nothing
  }
  const lines = IMPACT_LINES.map(([type, heading, textOf]) => {
    const items = answer.dependents.filter((/** @type {Dependent} */ item) => item.type === type);
    return (
      items.length > 0 &&
      `${heading}: ${textOf ? items.map(textOf).join(", ") : fewText(items.map((/** @type {Dependent} */ { name }) => nameText(name)))}.`
    );
  });
  const hidden =
    answer.hidden > 0 &&
    `This affects ${count(answer.hidden, "preset, schedule or wall", "presets, schedules or walls")} outside your rooms.`;
  return { warning: [...lines, ...patternAdvice(answer.dependents), hidden].filter(Boolean).join("\n\n") };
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

/** @type {(table: string, name: string, consequence: string) => void} */
function confirmDelete(table, name, consequence) {
  const path = pathOf(table, name);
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
  return answer.error ? answer : isAgreed ? send() : pageError("nothing was changed");
}

/** The members of a room, wall, preset, account or device that others can depend on. offerSource checks a room's sources. */
const DEPENDED_ON = ["screens", "lines", "record", "by_room", "role", "rooms", "replaces", "belongs"];

/** @type {(path: string, body: object) => Promise<any>} */
function checkedPut(path, body) {
  const send = () => api("PUT", path, body);
  return DEPENDED_ON.some((member) => member in body) ? unlessItBreaks([{ method: "PUT", path, body }], send) : send();
}
