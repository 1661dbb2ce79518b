// displays.js - the choices for a screen's rotation and fallback, and the dialog that sets several screens at once.

/** @typedef {[value: string | number | boolean | null, text: string][]} Choices */

/** @type {Choices} */
const ROTATIONS = [0, 90, 180, 270].map((degrees) => [degrees, degrees ? `${degrees}\u00b0` : "None"]);

/**
 * The options of a select whose values are JSON.
 * @param {Choices} choices
 */
const jsonOptions = (choices) => choices.map(([value, text]) => [JSON.stringify(value), text]);

/**
 * A screen's own fallback stays listed when it is no longer available.
 * @param {ScreenView[]} screens
 * @returns {Choices}
 */
function fallbackChoices(screens) {
  /** @type {string[]} */
  const ids = idsOf(
    sourceList().filter((/** @type {Device} */ source) => screens.some((screen) => canShow(screen, source))),
  );
  const own = screens.length === 1 && settingOf(screens[0], "fallback");
  return [null, ...ids, ...(own && !ids.includes(own) ? [own] : [])].map((id) => [
    id,
    id === null ? "None" : sourceName(id) + (ids.includes(id) ? "" : " (unavailable)"),
  ]);
}

function setSeveralScreens() {
  const picker = screenPicker([]);
  /** @type {[SettingKey, string, Choices][]} */
  const settings = [
    [
      "power",
      "Power",
      [
        [null, "Manual"],
        ["auto", "Automatic"],
      ],
    ],
    ["rotate", "Rotation", ROTATIONS],
    ["fallback", "Fallback", fallbackChoices(screenList().filter(isPicture))],
  ];
  const fields = settings.map(([key, title, choices]) => ({
    key,
    title,
    select: selectOf([["", "No change"], ...jsonOptions(choices)]),
  }));
  openDialog(
    "Set several screens",
    [nest(make("div", "field-row names"), ...fields.map(({ title, select }) => labelled(title, select))), picker.root],
    "Save",
    () => {
      const changes = fields
        .filter(({ select }) => select.value)
        .map(({ key, select }) => [key, JSON.parse(select.value)]);
      if (changes.length === 0 || picker.picked().length === 0) {
        return pageError(changes.length === 0 ? "select a setting to change" : "select at least one screen");
      }
      return sendSettings(picker.picked(), Object.fromEntries(changes));
    },
  );
}
