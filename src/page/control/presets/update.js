// update.js - "Update from current": records what the screens show over the open preset.

function updatePresetFromCurrent() {
  const preset = openPreset();
  const fields = currentStateFields(presetScreens(preset), Boolean(preset.has_recorded_settings), hasChannels(preset));
  const { chosen } = presetTab;
  let seen = preset;

  /** @type {(current: Preset, body: object) => object} */
  const change = (current, body) => {
    const isAsSeen = isSameValue([current.lines, current.channels], [seen.lines, seen.channels]);
    seen = current;
    return isAsSeen ? body : conflictError("this preset");
  };

  const text =
    "Replaces this preset's sources with what these screens show now, including walls. " +
    "Whatever is not ticked is removed from the preset. The ticked screens keep their other settings.";
  openDialog(
    `Update ${nameText(preset.name)} from current`,
    [make("p", "quiet", text), ...fields.parts],
    "Update",
    () =>
      fields.save((body, ids) =>
        saveEdit(`Updated from ${screensText(ids)}.`, () =>
          changeRecord(pathOf("salvos", chosen.name), (current) => change(current, body)),
        ),
      ),
  );
}
