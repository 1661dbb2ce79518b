// edits.js - the changes to the preset that is open. Each is saved at once.

/** @typedef {{key: string, lines: Line[], ids: string[], title: string, also: string[]}} PresetRow */

/**
 * Around a new name, the stream may be ahead of the answer or behind it, so the open preset has two names.
 * @type {{chosen: {name?: string, otherName?: string}, isOpen: boolean, report: PresetReport | null}}
 */
const presetTab = { chosen: {}, isOpen: false, report: null };

/** @returns {Preset | undefined} */
const openPreset = () => model.salvos.get(presetTab.chosen.name) ?? model.salvos.get(presetTab.chosen.otherName);

/** @param {string} name */
function choosePreset(name) {
  Object.assign(presetTab, { chosen: { name }, isOpen: true, report: null });
  wantRender();
}

/** @param {Preset} preset */
const mayEditPreset = (preset) => mayOperate() && (hasAllRooms() || !(preset.by_room || preset.lines.some(({ screen }) => isPattern(screen))));

/** @param {Preset} preset */
const presetScreens = (preset) => [...presetPlan(preset).targets.keys()];

/** @param {string} name */
const presetSchedules = (name) => inOrder(model.schedules).filter((schedule) => schedule.salvo === name);

/** @type {(line: Line, row: PresetRow | null) => boolean} */
const isInPresetRow = (line, row) => Boolean(row?.lines.some((own) => own.screen === line.screen && actionOf(own) === actionOf(line)));

/**
 * @param {string} text for the toast
 * @param {(preset: Preset) => object} change
 */
function editPreset(text, change) {
  const { chosen } = presetTab;
  presetTab.report = null;
  return saveEdit(text, () => changeRecord(pathOf("salvos", chosen.name), change));
}

/**
 * The server saves no line of a device that it has forgotten, so those go too.
 * @param {string} text
 * @param {(lines: Line[]) => Line[]} change
 */
function editPresetLines(text, change) {
  const exists = (/** @type {Line} */ { screen, source }) => (namesSeveral(screen) || model.screens.has(screen)) && (!source || model.sources.has(source));
  return editPreset(text, ({ lines }) => ({ lines: change(splitWallLines(lines)).filter(exists) }));
}

/** @param {string} name */
function renamePreset(name) {
  const chosen = Object.assign(presetTab.chosen, { otherName: name });
  return saveEdit(`Renamed to ${nameText(name)}.`, async () => {
    const answer = await api("PUT", pathOf("salvos", chosen.name), { name });
    Object.assign(chosen, { otherName: chosen.name }, !answer.error && { name: answer.name });
    return answer;
  });
}

function createPreset() {
  const field = newNameInput("Match day");
  askForLine("New preset", [labelled("Name", field)], null, async (ids, target) => {
    const name = field.value.trim();
    const lines = linesWith([], ids, target);
    const answer = await saveEdit(`Created preset ${nameText(name)}. Its button is on the Screens tab.`,
      () => api("PUT", pathOf("salvos", name), { create: true, lines, ask: lines.some((line) => line.source === null || line.set?.power === "off") }));
    if (!answer.error) {
      choosePreset(answer.name);
    }
    return answer;
  });
}

/**
 * A row whose screens stay keeps its words and its place.
 * @param {PresetRow | null} row null adds one
 */
function changePresetRow(row) {
  askForLine(row ? row.title : "Add screens", [], row, (ids, target) => editPresetLines("The change takes effect when you run the preset.", (lines) =>
    !target.current && !target.tiles && !target.walls && row?.ids.length === ids.length && ids.every((id) => row.ids.includes(id) && canDecode(model.screens.get(id) ?? {}, target.source))
      ? lines.map((line) => isInPresetRow(line, row) ? { screen: line.screen, ...target } : line)
      : linesWith(lines.filter((line) => !isInPresetRow(line, row)), ids, target)));
}

/** @param {PresetRow} row */
const removePresetRow = (row) => editPresetLines(`Removed ${row.title}.`, (lines) => lines.filter((line) => !isInPresetRow(line, row)));

function updatePresetFromCurrent() {
  const preset = openPreset();
  const fields = currentStateFields(presetScreens(preset), preset.lines.some((line) => line.set));
  openDialog(`Update ${nameText(preset.name)} from current`, [make("p", "quiet", "Replaces this preset with what these screens show now, including walls."), ...fields.parts],
    "Update", () => fields.save((body, ids) => editPreset(`Updated from ${screensText(ids)}.`, () => body)));
}

function deletePreset() {
  const { name } = openPreset();
  const schedules = presetSchedules(name).map((schedule) => nameText(schedule.name));
  confirmDelete("salvos", name, "Panels and timers will no longer be able to run this preset. No screens are switched." +
    (schedules.length > 0 ? ` These schedules will stop working: ${fewText(schedules)}.` : ""));
}
