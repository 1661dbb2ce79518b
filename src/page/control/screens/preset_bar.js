// preset_bar.js - the presets' buttons in the top bar.

const FEW_PRESETS = 4; // with more, "Save as preset" shows only its icon
const PRESET_WIDTH = 106; // px, at least
const BESIDE_PRESETS_WIDTH = 830; // px for the sidebar, "Save as preset", the next run and the problem button

const presetsNeedWholeBar = () => salvoList().length * PRESET_WIDTH > innerWidth - BESIDE_PRESETS_WIDTH;

/** @typedef {{id: string, name: string, active?: boolean}} PresetButton */

/**
 * @param {string} id
 * @param {MouseEvent} event
 */
function pressPreset(id, event) {
  guardControl(/** @type {HTMLElement} */ (event.currentTarget)); // a double tap would confirm, or lose Undo
  if (confirmSalvo(id, event)) {
    clearSelection();
    runSalvo(id);
  }
}

/** @param {HTMLElement} list */
function renderPresetBar(list) {
  const create = (/** @type {PresetButton} */ { id }) =>
    nest(
      regionButton("button raised", (/** @type {MouseEvent} */ event) => pressPreset(id, event)),
      glyph("done"),
      make("span", "cut"),
    );
  list.classList.toggle("many", salvoList().length > FEW_PRESETS);
  list.classList.toggle("whole-bar", presetsNeedWholeBar());
  setStyle(list, "--count", salvoList().length);
  setRows(
    list,
    salvoList(),
    (/** @type {PresetButton} */ { id }) => id,
    create,
    (/** @type {HTMLElement & {findBy: string}} */ element, /** @type {PresetButton} */ { id, name, active }) => {
      const isAsking = question.salvo === id;
      element.findBy = nameText(name);
      setStyle(element, "--letters", name.length);
      element.classList.toggle("asking", isAsking);
      setCutName(element.lastElementChild, isAsking ? "Confirm" : element.findBy);
      setAttribute(element, "title", element.findBy);
      setAttribute(element, "aria-label", isAsking ? "Confirm " + element.findBy : null);
      setAttribute(element, "aria-pressed", Boolean(active));
      setUsable(element, maySwitch());
    },
  );
}
