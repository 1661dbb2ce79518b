// channels.js - the TV channels that the open preset sets.

/** @param {Preset} preset */
const hasChannels = (preset) => Object.keys(preset.channels).length > 0;

/** A channel of a source that is gone, or has lost its tuner, has no field and is dropped. */
function editPresetChannels() {
  const { chosen } = presetTab;
  const preset = openPreset();
  /** @type {Tuner[]} */
  const sources = sourceList().filter(hasTuner);
  const fields = sources.map((source) => {
    const list = Object.assign(
      nest(
        make("datalist"),
        ...source.favourites.map(({ channel, name }) => new Option(nameText(name ?? ""), channel)),
      ),
      { id: "favourites-" + source.id },
    );
    const input = inputOf({ placeholder: "No change", value: preset.channels[source.id] ?? "" });
    input.setAttribute("list", list.id);
    return { id: source.id, input, root: nest(labelled(sourceName(source.id), input), list) };
  });
  const read = () => ({
    channels: Object.fromEntries(
      fields.map(({ id, input }) => [id, input.value.trim()]).filter(([, channel]) => channel),
    ),
  });
  const editsOf = trackEdits(read, preset, { channels: preset.channels });
  const dropped = Object.keys(preset.channels).filter((id) => !hasTuner(model.sources.get(id)));
  const loss = `Saving deletes the channel of each source that has no tuner now: ${fewText(dropped.map(sourceName))}.`;
  openDialog(
    "TV channels",
    [
      make("p", "quiet", "A channel changes on every screen that shows its source."),
      dropped.length > 0 ? make("p", "form-warning", loss) : "",
      ...fields.map(({ root }) => root),
    ],
    "Save",
    () => editPreset("The change takes effect when you run the preset.", editsOf, chosen),
  );
}

/** @returns {PresetPart} */
function presetChannelsPart() {
  const list = make("div");
  const edit = iconButton("edit", "Edit channels", editPresetChannels, "link");
  const root = presetSection("TV channels", edit, list);
  return {
    root,
    render(preset) {
      const rows = Object.entries(preset.channels).map(([id, channel]) => [
        presetSourceName(id),
        channelText(model.sources.get(id), channel),
      ]);
      setParts(list, JSON.stringify(rows), () =>
        rows.length > 0
          ? rows.map(([name, channel]) => settingRow(name, channel))
          : [make("p", "quiet", "This preset changes no channel.")],
      );
      setHidden(root, rows.length === 0 && !sourceList().some(hasTuner));
      setUsable(edit, mayEditPreset(preset));
    },
  };
}
