// preset_bar.js - the presets' buttons.

/** @typedef {{id: string, name: string, active?: boolean, takeover?: boolean, holds?: boolean}} PresetButton */

const ONE_ROW_PRESETS_MAX = 8;
const PRESET_GAP_PX = 6;

/**
 * On two lines, and on one line with the tick. They follow the name and not the content, so that "Confirm" moves nothing.
 * @param {PresetButton} preset
 */
function presetWidths(preset) {
  const name = (preset.takeover ? "End " : "") + preset.name;
  const line = Math.max(...nameParts(name, TWO_LINES).map((part) => part.trim().length));
  const letter = name === name.toUpperCase() ? 8.5 : 7;
  return {
    least: Math.min(Math.max(64, line * letter + 14), 164),
    full: Math.min(Math.max(104, name.length * (letter + 0.5) + 40), 200),
  };
}

/** @param {"least" | "full"} size */
const presetBarWidth = (size) =>
  salvoList().reduce(
    (/** @type {number} */ sum, /** @type {PresetButton} */ preset) => sum + presetWidths(preset)[size] + PRESET_GAP_PX,
    0,
  );

/** @param {string} id */
function pressPreset(id) {
  if (model.salvos.get(id)?.takeover) {
    askForTakeover(model.salvos.get(id));
  } else if (confirmSalvo(id)) {
    clearSelection();
    runSalvo(id);
  }
}

/** @param {HTMLElement} list */
function renderPresetBar(list) {
  const create = (/** @type {PresetButton} */ { id }) =>
    nest(
      regionButton("button raised", () => pressPreset(id)),
      glyph("done"),
      make("span", "cut"),
    );
  list.classList.toggle("many", salvoList().length > ONE_ROW_PRESETS_MAX);
  setStyle(list, "--full", presetBarWidth("full") + "px");
  setRows(
    list,
    salvoList(),
    (/** @type {PresetButton} */ { id }) => id,
    create,
    (/** @type {HTMLElement & {findBy: string}} */ element, /** @type {PresetButton} */ preset) => {
      const { id, name, active, takeover, holds } = preset;
      const isAsking = question.salvo === id;
      element.findBy = takeoverLabel({ name, holds: holds && hasRole("operator") });
      Object.entries(presetWidths(preset)).forEach(([size, px]) => setStyle(element, "--" + size, px + "px"));
      element.classList.toggle("asking", isAsking);
      element.classList.toggle("holding", Boolean(holds));
      setCutName(element.lastElementChild, isAsking ? "Confirm" : element.findBy, TWO_LINES);
      setAttribute(element, "title", element.findBy);
      setAttribute(element, "aria-label", isAsking ? "Confirm " + element.findBy : null);
      setAttribute(element, "aria-pressed", Boolean(active) && !takeover);
      setUsable(element, takeover ? mayOperate() : maySwitch());
    },
  );
}
