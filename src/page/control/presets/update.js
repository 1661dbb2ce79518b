// update.js - "Update from current": records what the screens show over the open preset.

const RECORDED_SETTINGS = ["power", "volume", "mute"];

/** @param {string} key */
const isRecordedSetting = (key) => RECORDED_SETTINGS.includes(key);

/**
 * Lines with only the wanted settings of these screens. A line for a room stays one if all its screens stay.
 * @type {(preset: Preset, ids: string[], isWanted: (key: string) => boolean) => Line[]}
 */
function presetSettingLines({ lines }, ids, isWanted) {
  const ownLast = [...lines].sort((a, b) => Number(namesSeveral(b.screen)) - Number(namesSeveral(a.screen)));
  return ownLast.flatMap((line) => {
    const set = Object.fromEntries(Object.entries(line.set ?? {}).filter(([key]) => isWanted(key)));
    /** @type {string[]} */
    const all = screensOfLine(line);
    const staying = all.filter((id) => ids.includes(id));
    const words = staying.length === all.length ? [line.screen] : staying;
    return Object.keys(set).length > 0 ? words.map((screen) => ({ screen, set })) : [];
  });
}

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

  /**
   * Recording replaces all lines, so a second call puts the other settings back. The check covers both calls.
   * @type {(path: string, body: Members, ids: string[]) => Promise<any>}
   */
  function record(path, body, ids) {
    const kept = presetSettingLines(preset, ids, (key) => !isRecordedSetting(key));
    if (kept.length === 0) {
      return checkedPut(path, body);
    }
    const expected = body.settings ? presetSettingLines(preset, ids, () => true) : kept;
    const edits = [body, { lines: linesWith(expected, ids, { current: true }) }];
    return unlessItBreaks(
      edits.map((one) => ({ method: "PUT", path, body: one })),
      async () => {
        const recorded = await api("PUT", path, body);
        if (recorded.error) {
          return recorded;
        }
        seen = recorded;
        const answer = await api("PUT", path, {
          lines: mergeLines([...recorded.lines, ...kept]),
          expect: { lines: recorded.lines },
        });
        return answer.error
          ? pageError(`the sources were saved, but not the other settings (${answer.text}); press Update again`)
          : { ...answer, notes: recorded.notes };
      },
    );
  }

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
          changeRecord(
            pathOf("salvos", chosen.name),
            (current) => change(current, body),
            undefined,
            (path, all) => record(path, all, ids),
          ),
        ),
      ),
  );
}
