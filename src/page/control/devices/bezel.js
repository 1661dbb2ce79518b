// bezel.js - the bezel compensation of video wall screens. The API has it per mille, the page in percent.

const BEZEL_MAX_PERCENT = 25;

/** @param {ScreenView} screen */
function askForBezel(screen) {
  const [across, down] = bezelPercents(settingOf(screen, "bezel")).map((value) =>
    inputOf({ type: "number", min: 0, max: BEZEL_MAX_PERCENT, step: 0.1, required: true, value }),
  );
  const picker = screenPicker(wallOf(screen.id) ? wallIds(wallOf(screen.id)) : [screen.id]);
  const valuesOf = (/** @type {number[]} */ [horizontal, vertical]) => ({ horizontal, vertical });
  const saved = () =>
    model.screens.has(screen.id) ? valuesOf(bezelPercents(settingOf(model.screens.get(screen.id), "bezel"))) : null;
  const editsOf = trackEdits(() => valuesOf([across.valueAsNumber, down.valueAsNumber]), saved());
  openDialog(
    "Bezel",
    [
      make(
        "p",
        "",
        "Measure the gap between the pictures of two neighbouring screens, and divide it by the width or height of one picture. " +
          "A gap of 12 mm beside a picture that is 1000 mm wide is 1.2%.",
      ),
      nest(
        make("div", "field-row"),
        labelled("Horizontal gap (% of width)", across),
        labelled("Vertical gap (% of height)", down),
      ),
      picker.root,
    ],
    "Save",
    () => {
      const edits = editsOf(saved());
      const perMille = Object.values({ ...saved(), ...edits }).map((percent) => Math.round(percent * 10));
      return edits.error
        ? edits
        : picker.picked().length === 0
          ? pageError("select at least one screen")
          : sendSettings(picker.picked(), { bezel: perMille.some(Boolean) ? perMille.join(",") : null });
    },
  );
}
