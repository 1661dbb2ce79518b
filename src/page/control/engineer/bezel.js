// bezel.js - the bezel compensation of video wall screens. The API has it per mille, the page in percent.

const BEZEL_MAX_PERCENT = 25;

/** @param {ScreenView} screen */
function askForBezel(screen) {
  const [across, down] = bezelPercents(settingOf(screen, "bezel"))
    .map((value) => inputOf({ type: "number", min: 0, max: BEZEL_MAX_PERCENT, step: 0.1, required: true, value }));
  const picker = screenPicker(wallOf(screen.id) ? wallIds(wallOf(screen.id)) : [screen.id]);
  openDialog("Bezel", [
    make("p", "", "Measure the gap between the pictures of two neighbouring screens, and divide it by the width or height of one picture. " +
      "A gap of 12 mm beside a picture that is 1000 mm wide is 1.2%."),
    nest(make("div", "field-row"), labelled("Horizontal gap (% of width)", across), labelled("Vertical gap (% of height)", down)), picker.root,
  ], "Save", () => {
    const perMille = [across, down].map((field) => Math.round(field.valueAsNumber * 10));
    return picker.picked().length === 0 ? pageError("select at least one screen")
      : sendSettings(picker.picked(), { bezel: perMille.some(Boolean) ? perMille.join(",") : null });
  });
}

/** @param {string} id */
function createBezelCell(id) {
  return nest(make("div", "setting-cell"), button("", () => askForBezel(model.screens.get(id)), "setup-value"), make("span", "quiet"));
}

/**
 * @param {HTMLElement} cell
 * @param {ScreenView} screen
 */
function updateBezelCell(cell, screen) {
  const [opener, remark] = cell.children;
  const text = settingOf(screen, "bezel") ? bezelText(settingOf(screen, "bezel")) : "None";
  setText(opener, text);
  setAttribute(opener, "aria-label", `Bezel of ${screen.id}: ${text}`);
  setHidden(opener, !canSet(screen, "bezel"));
  setText(remark, !canSet(screen, "bezel") ? unsupportedLabel([screen]) : "bezel" in screen.asked_settings ? "Not confirmed yet" : "");
}
