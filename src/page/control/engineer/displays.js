// displays.js - the Displays part of Setup: automatic power, rotation, fallback and bezel.
{
  const UNCHANGED = "unchanged";

  /** @type {{key: SettingKey, title: string, options: (screens: ScreenView[]) => [string | number | null, string][]}[]} */
  const FIELDS = [
    { key: "power", title: "Power", options: () => [[null, "Manual"], ["auto", "Automatic"]] },
    { key: "rotate", title: "Rotation", options: () => [0, 90, 180, 270].map((degrees) => [degrees, degrees ? `${degrees}\u00b0` : "None"]) },
    { key: "fallback", title: "Fallback", options: fallbackOptions },
  ];

  /**
   * A screen's own fallback stays listed when it is no longer available.
   * @param {ScreenView[]} screens
   * @returns {[string | null, string][]}
   */
  function fallbackOptions(screens) {
    /** @type {string[]} */
    const ids = idsOf(sourceList().filter((/** @type {object} */ source) => screens.some((screen) => canShow(screen, source))));
    const own = screens.length === 1 && settingOf(screens[0], "fallback");
    return [null, ...ids, ...(own && !ids.includes(own) ? [own] : [])]
      .map((id) => [id, id === null ? "None" : sourceName(id) + (ids.includes(id) ? "" : " (unavailable)")]);
  }

  /** @type {(field: typeof FIELDS[0], screens: ScreenView[]) => string[][]} */
  const optionsOf = (field, screens) => field.options(screens).map(([value, text]) => [JSON.stringify(value), text]);

  /** @returns {ScreenView[]} */
  const displays = () => screenList().filter(isPicture);

  function setSeveral() {
    const picker = screenPicker([]);
    const selects = FIELDS.map((field) => selectOf([[UNCHANGED, "No change"], ...optionsOf(field, displays())]));
    openDialog("Set several screens", [nest(make("div", "field-row"), ...FIELDS.map(({ title }, index) => labelled(title, selects[index]))), picker.root], "Save", () => {
      const entries = FIELDS.flatMap(({ key }, index) => selects[index].value === UNCHANGED ? [] : [[key, JSON.parse(selects[index].value)]]);
      if (entries.length === 0 || picker.picked().length === 0) {
        return pageError(entries.length === 0 ? "select a setting to change" : "select at least one screen");
      }
      return sendSettings(picker.picked(), Object.fromEntries(entries));
    });
  }

  /**
   * @param {string} id
   * @param {typeof FIELDS[0]} field
   */
  function createCell(id, { key, title }) {
    const select = savingField(make("select"), (/** @type {string} */ value) => sendSettings([id], { [key]: JSON.parse(value) }));
    select.setAttribute("aria-label", `${title} of ${id}`);
    return nest(make("div", "setting-cell"), select, make("span", "quiet"));
  }

  /**
   * @param {HTMLElement} cell
   * @param {typeof FIELDS[0]} field
   * @param {ScreenView} screen
   */
  function updateCell(cell, field, screen) {
    const [select, remark] = [cell.firstElementChild, cell.lastElementChild];
    const value = settingOf(screen, field.key);
    if (hasNewInputs(select, ordered(), screen)) {
      setOptions(select, optionsOf(field, [screen]));
    }
    setField(select, JSON.stringify(field.key === "power" && value !== "auto" ? null : value));
    setHidden(select, !canSet(screen, field.key));
    setText(remark, !canSet(screen, field.key) ? unsupportedLabel([screen]) : field.key in screen.asked_settings ? "Not confirmed yet" : "");
  }

  setupParts.push({
    step: 6,
    id: "displays",
    title: "Displays",
    summary: () => "Power, rotation, fallback",
    hint: () => ["Set up each display", "Automatic power follows the source, until somebody presses On or Off."],
    columns: ["Screen", ...FIELDS.map(({ title }) => title), "Bezel"],
    items: displays,
    tools: { "Set several screens": setSeveral },
    cells: (/** @type {string} */ id) => [nest(make("span"), make("b"), make("small", "verdict")), ...FIELDS.map((field) => createCell(id, field)), createBezelCell(id)],
    /** @type {(cells: HTMLElement[], screen: ScreenView & FaultyDevice) => void} */
    update([heading, ...cells], screen) {
      const problem = faultOf(screen) ? screen.verdict : settingWarnings(screen)[0];
      setText(heading.firstChild, screenName(screen.id));
      setText(heading.lastChild, problem?.label ?? tvStateOf(screen)?.label ?? "");
      setAttribute(heading.lastChild, "data-severity", problem ? "bad" : null);
      FIELDS.forEach((field, index) => updateCell(cells[index], field, screen));
      updateBezelCell(cells[FIELDS.length], screen);
    },
  });
}
