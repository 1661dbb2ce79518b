// update.js - "Update from current": records what the screens show over the open preset.

const RECORDED_SETTINGS = ["power", "volume", "mute"];

/** @param {string} key */
const isRecordedSetting = (key) => RECORDED_SETTINGS.includes(key);

/**
 * A tuner that is offline or in standby has no channel to record.
 * @param {Preset} preset
 */
function unknownChannelsText({ channels }) {
  const isKnown = (/** @type {Tuned} */ tuned) => tuned?.channel && !tuned.standby;
  const unknown = Object.keys(channels).filter((id) => !isKnown(model.sources.get(id)?.tuned));
  return unknown.length > 0
    ? `These sources are on no channel now, so the preset loses theirs: ${fewText(unknown.map(sourceName))}.`
    : "";
}

function updatePresetFromCurrent() {
  const preset = openPreset();
  const hasRecordedSettings = preset.lines.some((line) => Object.keys(line.set ?? {}).some(isRecordedSetting));
  const fields = currentStateFields(presetScreens(preset), hasRecordedSettings, hasChannels(preset));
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
    "Their messages and captions are kept. Whatever is not ticked is removed from the preset.";
  openDialog(
    `Update ${nameText(preset.name)} from current`,
    [make("p", "quiet", text), make("p", "form-warning", unknownChannelsText(preset)), ...fields.parts],
    "Update",
    () =>
      fields.save((body, ids) =>
        saveEdit(`Updated from ${screensText(ids)}.`, () =>
          changeRecord(pathOf("salvos", chosen.name), (current) => change(current, body)),
        ),
      ),
  );
}
