// settings_rows.js - the sections and rows that the parts of Settings are made of.

/**
 * @param {string} heading
 * @param {string} text "" for none
 * @param {...(HTMLElement | string)} children
 * @returns {HTMLElement}
 */
const settingsSection = (heading, text, ...children) =>
  nest(make("section", "settings-section"), make("h2", "", heading), text ? make("p", "quiet", text) : "", ...children);

/**
 * @param {string} label also names the first control, if that is a field without a name
 * @param {string} hint
 * @param {...HTMLElement} controls
 * @returns {HTMLElement}
 */
function settingsRow(label, hint, ...controls) {
  if (controls[0]?.matches("input:not([aria-label]), select:not([aria-label])")) {
    controls[0].setAttribute("aria-label", label);
  }
  const fixed = Object.assign(nest(make("p", "quiet settings-fixed"), glyph("locked"), make("span")), { hidden: true });
  return nest(
    make("div", "settings-row"),
    nest(make("div"), make("b", "", label), make("p", "quiet settings-hint", hint), fixed),
    nest(make("div", "toolbar"), ...controls),
  );
}

/**
 * @param {HTMLElement} row
 * @param {string} text
 */
function setRowHint(row, text) {
  setText(row.querySelector(".settings-hint"), text);
}

/**
 * Shows that the configuration file sets a row's value, and disables its fields.
 * @param {HTMLElement} row
 * @param {string | null} member of that file; null: the value can be changed here
 */
function setFixed(row, member) {
  const note = row.querySelector(".settings-fixed");
  setHidden(note, member === null);
  setText(note.lastChild, member === null ? "" : `Set by ${member} in /etc/yoke/control.json`);
  row
    .querySelectorAll("input, select")
    .forEach((field) => setAttribute(field, "disabled", member === null ? null : ""));
}
