// forms.js - lists, fields that save themselves, and dialogs: the parts that several tabs use.

const NAME_LENGTH_MAX = 64;
const KEEP_BLOB_MS = 60 * 1000; // the browser reads a download after the click has returned

const isPicture = (device) => device.kind === "hdmi";
const buttonRow = (...children) => nest(make("div", "toolbar"), ...children);

// "News, Music, Menu and 2 more"
function fewText(texts) {
  const all = [...new Set(texts)];
  return all.length > 4 ? `${all.slice(0, 3).join(", ")} and ${all.length - 3} more` : all.join(", ");
}

// ---- lists

// Returns {root, body, row(...cells)}. On a phone a row is a card, and each cell has its title beside it.
function listTable(label, titles) {
  const body = make("tbody");
  const head = nest(make("tr"), ...titles.map((title) => nest(make("th"), title || make("span", "unseen", "Actions"))));
  const root = nest(make("section", "listing"), nest(make("table"), nest(make("thead"), head), body));
  root.tabIndex = 0; // it scrolls
  root.setAttribute("aria-label", label);
  const row = (...cells) => nest(make("tr"), ...titles.map((title, index) => {
    const cell = nest(make("td"), cells[index] ?? "");
    cell.dataset.title = title;
    return cell;
  }));
  return { root, body, row };
}

// ---- saving

/** @type {Promise<any>} */
let lastEdit = Promise.resolve();

// Edits are sent one after the other, so each builds on the one before. Resolves to the answer of send(), which `text` may be a function of.
/** @returns {Promise<any>} */
function saveEdit(text, send) {
  const edit = lastEdit.then(send).then((answer) => {
    if (answer.error === "cancelled") {
      say("Cancelled", "Nothing was changed.", "good");
    } else if (answer.error) {
      say(answer.error === "no-answer" ? "Save not confirmed" : "Not saved", sentence(answer.text), "bad");
    } else if (answer.notes?.length > 0) {
      say("Saved with a warning", answer.notes.map((note) => sentence(note.text)).join("\n"), "waiting");
    } else {
      say("Saved", typeof text === "function" ? text(answer) : text, "good");
    }
    return answer;
  });
  lastEdit = edit.catch(console.error);
  return edit;
}

// What the page itself refuses, in the form of the server's errors.
const pageError = (text) => ({ error: "page", text });

/**
 * Puts a file into the browser's downloads.
 * @param {Blob} file
 * @param {string} name
 */
function saveFile(file, name) {
  const link = Object.assign(make("a"), { href: URL.createObjectURL(file), download: name });
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), KEEP_BLOB_MS);
}

/**
 * Has the browser fetch an attachment, which may not fit into memory. Chromium does not apply an accepted
 * certificate warning to a link with `download`, and a link without it would interrupt this page.
 * @param {string} path below the API
 */
function saveFromServer(path) {
  document.body.append(Object.assign(make("iframe"), { hidden: true, src: "api/v1" + path }));
}

// ---- fields

const inputOf = (properties) => Object.assign(make("input"), { autocomplete: "off", ...properties });
const nameInput = (properties) => inputOf({ maxLength: NAME_LENGTH_MAX, dir: "auto", spellcheck: false, ...properties });
const newNameInput = (placeholder, value = "") => forMember("name", nameInput({ placeholder, value, required: true, pattern: ".*\\S.*" }));
const checkbox = (checked = false) => inputOf({ type: "checkbox", checked });

function labelled(text, field) {
  return field.type === "checkbox" ? nest(make("label", "check"), field, text) : nest(make("label", "field"), text, field);
}

// An option is [value, text].
function setOptions(select, options) {
  setParts(select, JSON.stringify(options), () => options.map(([value, text]) => new Option(text, value)));
  return select;
}

const selectOf = (options, value = options[0][0]) => Object.assign(setOptions(make("select"), options), { value });

// Calls save(value) when the field is changed. Escape drops what was typed. If someone else has saved a text during the typing, it asks first.
function savingField(field, save) {
  const endTyping = () => { field.isTyped = false; wantRender(); };
  field.saves = 0;
  field.addEventListener("input", () => {
    field.typedOver = field.isTyped ? field.typedOver : field.savedValue;
    field.isTyped = true;
  });
  field.addEventListener("blur", endTyping);
  field.addEventListener("keydown", ({ key }) => {
    if (key === "Escape") {
      endTyping();
      setField(field, field.savedValue);
    }
  });
  const saveValue = async (value) => {
    field.saves++;
    field.sentValue = value;
    const answer = await save(value);
    field.saves--;
    wantRender();
    return answer;
  };
  field.addEventListener("change", () => {
    const value = field.type === "checkbox" ? field.checked : field.value.trim();
    const isText = field.isTyped && field.type === "text" && field.inputMode !== "numeric"; // a number also changes by a swap
    endTyping();
    if (isText && ![field.typedOver, field.sentValue, value].includes(field.savedValue)) {
      const text = `Someone else has changed it to \u201c${nameText(field.savedValue)}\u201d while you were typing.`;
      // Later, or the key that has ended the typing would press Cancel.
      setTimeout(openDialog, 0, `Save \u201c${nameText(value)}\u201d?`, [make("p", "", text)], "Save anyway", () => saveValue(value));
    } else {
      saveValue(value);
    }
  });
  return field;
}

// Shows the server's value, except while one is typed or saved.
function setField(field, value) {
  const property = field.type === "checkbox" ? "checked" : "value";
  field.savedValue = value;
  if (!field.isTyped && field.saves === 0 && field[property] !== value) {
    field[property] = value;
  }
}

// The wheel would change a number that has the focus, instead of scrolling its form.
addEventListener("wheel", ({ target }) => target instanceof HTMLInputElement && target.type === "number" && target.blur());

// ---- pickers: {root, picked()}

function checkGroup(legend, ...children) {
  return nest(make("fieldset", "check-group"), nest(make("legend"), legend), ...children);
}

// Picks ids of screens. A heading stands for its hdmi screens.
function screenPicker(ids) {
  const boxes = new Map(screenList().map(({ id }) => [id, checkbox(ids.includes(id))]));
  const headings = new Map();
  const labelOf = (screen, all) => shortName(screen) + (all.some(({ id, name }) => id !== screen.id && name === screen.name) ? ` (${screen.id})` : "");
  const heading = (text, screens) => {
    const box = checkbox();
    headings.set(box, (screens.some(isPicture) ? screens.filter(isPicture) : screens).map(({ id }) => boxes.get(id)));
    return labelled(text, box);
  };
  const update = ({ target }) => {
    headings.get(target)?.forEach((box) => { box.checked = target.checked; });
    for (const [box, members] of headings) {
      box.checked = members.every((member) => member.checked);
      box.indeterminate = !box.checked && members.some((member) => member.checked);
    }
  };
  const root = nest(make("div"), roomList().length > 1 ? checkGroup(heading("All screens", screenList())) : "",
    ...roomList().map(({ name, title, screens }) => checkGroup(heading(name === null ? "All " + title.toLowerCase() : "All of " + title, screens),
      ...wallBlocks().filter((wall) => wall.name !== null && wall.room === name).map((wall) => heading(wallName(wall), wallScreens(wall))),
      ...screens.map((screen) => labelled(labelOf(screen, screens), boxes.get(screen.id))))));
  root.addEventListener("change", update);
  update({});
  return { root, picked: () => [...boxes.keys()].filter((id) => boxes.get(id).checked) };
}

// Picks names of rooms, or null for all.
function roomPicker(legend, names) {
  const all = checkbox(names === null);
  const boxes = new Map(inOrder(model.rooms).map(({ name }) => [name, checkbox(names?.includes(name))]));
  const root = checkGroup(legend, labelled("All rooms", all), ...[...boxes].map(([name, box]) => labelled(nameText(name), box)));
  root.addEventListener("change", ({ target }) => (target === all ? boxes : [all]).forEach((box) => { box.checked = false; }));
  return { root, picked: () => all.checked ? null : [...boxes.keys()].filter((name) => boxes.get(name).checked) };
}

// ---- dialogs

/** @typedef {{error?: string, text?: string, field?: string, detail?: string, prompt?: string, action?: string, keepsOpen?: boolean}} FormAnswer */

/**
 * Marks the field for a member of a request, so that an error about that member leads to it.
 * @template {HTMLElement} Field
 * @param {string} member
 * @param {Field} field
 */
function forMember(member, field) {
  field.dataset.member = member;
  return field;
}

/** @type {(dialog: HTMLElement, member?: string) => HTMLElement | null} */
const memberField = (dialog, member = "") => dialog.querySelector(`[data-member="${CSS.escape(member)}"]`);

/**
 * Shows an error and focuses its field. The field's label replaces the API's name for it.
 * @param {HTMLElement} dialog
 * @param {FormAnswer} answer
 */
function showFormError(dialog, { text, field: member, detail, prompt }) {
  const field = memberField(dialog, member);
  const label = (field?.closest(".check") ?? field?.closest(".field, fieldset")?.firstChild)?.textContent;
  setText(dialog.querySelector("form > .form-problem"), sentence(prompt ?? (label && detail ? `${label}: ${detail}` : text)));
  field?.closest("details")?.setAttribute("open", "");
  (field?.querySelector("input, select") ?? field)?.focus();
}

// Stays open, with the error, until submit() resolves to a good answer. Without `action` it only shows something.
function openDialog(title, parts, action, submit, className = "primary") {
  const dialog = make("dialog", "card form-dialog");
  const problem = make("p", "form-problem");
  const confirm = Object.assign(button(action, () => {}, className), { type: "submit" });
  const form = nest(make("form"), make("h2", "", title), nest(make("div", "form-parts"), ...parts), problem,
    buttonRow(button(action ? "Cancel" : "Done", () => dialog.close()), action ? confirm : ""));
  problem.setAttribute("role", "alert");
  dialog.setAttribute("aria-label", title);
  dialog.addEventListener("close", () => dialog.remove());
  dialog.addEventListener("keydown", (event) => event.stopPropagation()); // the tab behind it has keys of its own
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    if (action) {
      setUsable(confirm, false);
      setText(problem, "");
      const answer = await submit();
      setUsable(confirm, true);
      if (answer.error) {
        showFormError(dialog, answer);
        if (answer.action) {
          setText(confirm, answer.action);
          guardControl(confirm);
        }
      } else if (!answer.keepsOpen) {
        dialog.close();
      }
      wantRender();
    }
  });
  document.body.appendChild(nest(dialog, form)).showModal();
  // Chromium focuses the box itself when it scrolls, and then typing goes nowhere.
  if (document.activeElement.matches(".form-parts")) {
    document.activeElement.querySelector("input, select, textarea")?.focus();
  }
  return dialog;
}

/**
 * Calls `update` now, and after each edit. A button may add or remove a field.
 * @type {(dialog: HTMLElement, update: () => void) => void}
 */
function followForm(dialog, update) {
  ["input", "change", "click"].forEach((type) => dialog.addEventListener(type, update));
  update();
}

/** @type {(dialog: HTMLElement, textOf: () => string) => () => void} returns a function that refreshes it */
function showBesideSave(dialog, textOf) {
  const note = make("output", "beside-save");
  const update = () => setText(note, textOf());
  dialog.querySelector("form > .toolbar").prepend(note);
  followForm(dialog, update);
  return update;
}
