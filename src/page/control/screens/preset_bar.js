// preset_bar.js - the presets' buttons, and the row that has room for them.

/**
 * @typedef {{id: string, name: string, active?: boolean}} PresetButton
 * @typedef {"beside-next-run" | "top-bar" | "own-row"} PresetPlace with "top-bar", the next run is beside the room filter
 */

const ONE_ROW_PRESETS_MAX = 8;
// In px, with their gaps, as in layout.css. Without the sidebar, the bar has the logo and the menu.
const TOP_BAR_WIDTHS = {
  sidebar: 208,
  margins: 40,
  logoAndMenu: 114,
  problem: 140,
  nextRun: 388,
  saveIcon: 52,
  saveLabel: 112,
  gap: 6,
};

/**
 * On two lines, and on one line with the tick. They follow the name and not the content, so that "Confirm" moves nothing.
 * @param {PresetButton} preset
 */
function presetWidths({ name }) {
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
    (/** @type {number} */ sum, /** @type {PresetButton} */ preset) =>
      sum + presetWidths(preset)[size] + TOP_BAR_WIDTHS.gap,
    0,
  );

/**
 * The first place where the presets fit. It does not depend on whether there is a next run or a problem.
 * @param {boolean} hasFilter
 * @returns {{place: PresetPlace, spare: number}} `spare` is the px left beside presets of full width
 */
function presetLayout(hasFilter) {
  const { sidebar, margins, logoAndMenu, problem, nextRun, saveIcon, saveLabel, gap } = TOP_BAR_WIDTHS;
  const [icon, label] = hasRole("operator") ? [saveIcon, saveLabel] : [0, 0];
  const row = innerWidth - margins - icon - (hasSidebar() ? sidebar : 0);
  const siteName = Math.min(siteTitle().length * 8, 260);
  const bar = row - problem - (hasSidebar() ? 0 : logoAndMenu + siteName) + gap;
  const least = presetBarWidth("least") || label;
  /** @type {(place: PresetPlace, width: number) => ReturnType<typeof presetLayout>} */
  const layout = (place, width) => ({ place, spare: width - presetBarWidth("full") });
  if (salvoList().length === 0 && hasAllRooms()) {
    return layout("beside-next-run", row); // nothing can be scheduled yet
  }
  if (PHONE.matches || least <= Math.max(0, bar - nextRun)) {
    return layout("beside-next-run", bar - nextRun);
  }
  return hasFilter && least <= bar ? layout("top-bar", bar) : layout("own-row", row);
}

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
  list.classList.toggle("many", salvoList().length > ONE_ROW_PRESETS_MAX);
  setStyle(list, "--full", presetBarWidth("full") + "px");
  setRows(
    list,
    salvoList(),
    (/** @type {PresetButton} */ { id }) => id,
    create,
    (/** @type {HTMLElement & {findBy: string}} */ element, /** @type {PresetButton} */ { id, name, active }) => {
      const isAsking = question.salvo === id;
      element.findBy = nameText(name);
      Object.entries(presetWidths({ id, name })).forEach(([size, px]) => setStyle(element, "--" + size, px + "px"));
      element.classList.toggle("asking", isAsking);
      setCutName(element.lastElementChild, isAsking ? "Confirm" : element.findBy, TWO_LINES);
      setAttribute(element, "title", element.findBy);
      setAttribute(element, "aria-label", isAsking ? "Confirm " + element.findBy : null);
      setAttribute(element, "aria-pressed", Boolean(active));
      setUsable(element, maySwitch());
    },
  );
}
