// conflicts.js - saves an edit without undoing what someone else has saved in the meantime.

/** @typedef {Record<string, any>} Members */

const SAVE_ATTEMPTS = 5;
/** What a record shows of a request's member, if not the member itself. @type {Record<string, string[]>} */
const SHOWN_AS = {
  layout: ["rows", "columns"],
  record: ["lines", "channels"],
  changes: ["schedules"],
  url: ["host"],
  password: ["host", "port", "tls", "user"],
};
/** Lists in which two people can add and remove items without a conflict. */
const SET_MEMBERS = ["days", "except", "screens", "rooms", "content", "addresses", "to"];

/** @type {(a: unknown, b: unknown) => boolean} */
const isSameValue = (a, b) => JSON.stringify(a ?? null) === JSON.stringify(b ?? null);

/**
 * Sends change(record), unless that is an error. The server refuses it if the record is gone or these members have changed;
 * in the second case it is made again from the record as it is now.
 * @param {string} path
 * @param {(record: any) => Members} change
 * @param {Members} [known] the record as the page knows it, which saves a request
 * @param {typeof checkedPut} [put] for an edit that has been checked already
 * @returns {Promise<any>}
 */
async function changeRecord(path, change, known, put = checkedPut) {
  let record = known ?? (await api("GET", path));
  for (let attempt = 1; ; attempt++) {
    const body = record.error ? record : change(record);
    if (body.error) {
      return body;
    }
    const members = Object.keys(body).flatMap((member) => SHOWN_AS[member] ?? member);
    const answer = await put(path, {
      ...body,
      expect: Object.fromEntries(members.map((member) => [member, record[member] ?? null])),
    });
    if (answer.error !== "changed" || attempt === SAVE_ATTEMPTS) {
      return answer;
    }
    record = answer.current;
  }
}

/**
 * Keeps a dialog open, and makes its next save replace the other change.
 * @param {string} what
 * @returns {FormAnswer}
 */
const conflictError = (what) => ({
  error: "conflict",
  action: "Save anyway",
  text: `someone else has changed ${what} since you opened this form. Saving replaces that change`,
});

/**
 * '"times" to 23:45'
 * @param {string} member
 * @param {unknown} value
 */
function otherValueText(member, value) {
  const items =
    member === "channels"
      ? Object.values(value ?? {})
      : [value ?? []].flat().map((/** @type {any} */ item) => item.channel ?? item);
  const text =
    value === null && member === "rooms"
      ? "all"
      : fewText(items.map((item) => (member === "times" ? clockText(item) : nameText(String(item)))));
  return `\u201c${member === "salvo" ? "preset" : plain(member).replace(/^(\w+)_/, "$1 ")}\u201d to ${text || "none"}`;
}

/**
 * Call it when a form opens. Returns a function that compares the form with the saved values, and gives only what was edited.
 * If someone else has changed the same member, it gives an error instead, once.
 * @param {() => Members} read what the form has now
 * @param {Members | null} opened the saved values under the same names; null: there are none yet, or no more
 * @param {Members} [initial] what counts as not edited
 * @returns {(saved: Members | null) => Members}
 */
function trackEdits(read, opened, initial = opened ? read() : {}) {
  const seen = { ...opened };
  /** @type {Set<string>} after a conflict, a member is sent even if it is set back to its first value */
  const disputed = new Set();
  return (saved) => {
    if (opened && !saved) {
      return pageError("someone else has deleted this since you opened the form");
    }
    const typed = read();
    /** @type {Members} */
    const edits = {};
    const conflicts = [];
    for (const member of Object.keys({ ...initial, ...typed }).filter(
      (one) => disputed.has(one) || !isSameValue(typed[one], initial[one]),
    )) {
      const [before, mine, theirs] = [initial[member], typed[member], saved?.[member] ?? null];
      edits[member] = mine;
      if (isSameValue(theirs, seen[member]) || isSameValue(theirs, mine)) {
        continue;
      }
      if (SET_MEMBERS.includes(member) && [before, mine, theirs].every(Array.isArray)) {
        edits[member] = [...new Set([...theirs, ...mine])].filter(
          (item) => !before.includes(item) || (mine.includes(item) && theirs.includes(item)),
        );
      } else {
        conflicts.push(otherValueText(member, theirs));
        seen[member] = theirs;
        disputed.add(member);
      }
    }
    return conflicts.length > 0 ? conflictError(conflicts.join(" and ")) : edits;
  };
}

/**
 * Call it when a form opens. Returns the function that saves the form's edits to the record.
 * @param {string} path
 * @param {Members} record
 * @param {() => Members} read the members of the request
 * @param {Members} [initial]
 * @returns {() => Promise<any>}
 */
function recordSaver(path, record, read, initial) {
  const editsOf = trackEdits(read, record, initial);
  let known = record;
  return () => changeRecord(path, (current) => editsOf((known = current)), known);
}
