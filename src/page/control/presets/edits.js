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
const mayEditPreset = (preset) =>
  mayOperate() &&
  (isAdmin() || !preset.takeover) &&
  (hasAllRooms() || !(preset.by_room || preset.lines.some(({ screen }) => isPattern(screen))));

/** @param {Preset} preset */
const presetScreens = (preset) => [...presetPlan(preset).targets.keys()];

/** @param {string} name */
const presetSchedules = (name) => inOrder(model.schedules).filter((schedule) => schedule.salvo === name);

/** @type {(line: Line, row: PresetRow | null) => boolean} */
const isInPresetRow = (line, row) =>
  Boolean(row?.lines.some((own) => own.screen === line.screen && actionOf(own) === actionOf(line)));

/**
 * @param {string} text for the toast
 * @param {(preset: Preset) => object} change
 * @param {{name?: string}} [chosen] a dialog keeps its own, because another preset opens if this one is deleted
 */
function editPreset(text, change, chosen = presetTab.chosen) {
  presetTab.report = null;
  return saveEdit(text, () => changeRecord(pathOf("salvos", chosen.name), change));
}

/** @param {Line} line */
const hasKnownDevices = ({ screen, source }) =>
  (namesSeveral(screen) || model.screens.has(screen)) && (!source || model.sources.has(source));

/**
 * For a dialog that calls editPresetLines.
 * @param {PresetRow | null} row the one that the dialog replaces or removes
 */
function droppedLinesWarning(row) {
  const dropped = splitWallLines(openPreset().lines).filter(
    (line) => !hasKnownDevices(line) && !isInPresetRow(line, row),
  );
  const text = `This also deletes ${count(dropped.length, "line")} with a removed screen or source.`;
  return dropped.length > 0 ? [make("p", "form-warning", text)] : [];
}

/**
 * The server saves no line of a device that it has forgotten, so those go too.
 * @param {string} text
 * @param {(lines: Line[]) => Line[] | FormAnswer} change
 * @param {{name?: string}} [chosen]
 */
function editPresetLines(text, change, chosen) {
  return editPreset(
    text,
    ({ lines }) => {
      const changed = change(splitWallLines(lines));
      return Array.isArray(changed) ? { lines: changed.filter(hasKnownDevices) } : changed;
    },
    chosen,
  );
}

/** @param {string} name */
function renamePreset(name) {
  const chosen = Object.assign(presetTab.chosen, { otherName: name });
  return saveEdit(`Renamed to ${nameText(name)}.`, async () => {
    const answer = await api("PUT", pathOf("salvos", chosen.name), { name, expect: {} });
    Object.assign(chosen, { otherName: chosen.name }, !answer.error && { name: answer.name });
    return answer;
  });
}

function createPreset() {
  const field = newNameInput("Match day");
  askForLine("New preset", [labelled("Name", field)], null, async (ids, target) => {
    const name = field.value.trim();
    const lines = linesWith([], ids, target);
    const answer = await saveEdit(`Created preset ${nameText(name)}. Its button is on the Screens tab.`, () =>
      api("PUT", pathOf("salvos", name), {
        create: true,
        lines,
        ask: lines.some((line) => line.source === null || line.set?.power === "off"),
      }),
    );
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
  const { chosen } = presetTab;
  let seen = splitWallLines(openPreset().lines);
  /** @type {(lines: Line[], others: Line[]) => Line[]} */
  const without = (lines, others) =>
    lines.filter((line) => !others.some((other) => other.screen === line.screen && actionOf(other) === actionOf(line)));
  askForLine(row ? row.title : "Add screens", droppedLinesWarning(row), row, (ids, target) =>
    editPresetLines(
      "The change takes effect when you run the preset.",
      (lines) => {
        const staysInPlace =
          !target.current &&
          !target.tiles &&
          !target.walls &&
          row?.ids.length === ids.length &&
          without(row.lines, lines).length === 0 &&
          ids.every((id) => row.ids.includes(id) && canDecode(model.screens.get(id) ?? {}, target.source));
        const changed = staysInPlace
          ? lines.map((line) => (isInPresetRow(line, row) ? { screen: line.screen, ...target } : line))
          : linesWith(
              lines.filter((line) => !isInPresetRow(line, row)),
              ids,
              target,
            );
        // What someone else has added and this edit would drop, or has removed from this row.
        const disputed = [
          ...without(without(lines, seen), splitWallLines(changed)),
          ...without(
            seen.filter((line) => isInPresetRow(line, row)),
            lines,
          ),
        ];
        seen = disputed.length > 0 ? lines : seen;
        return disputed.length > 0
          ? conflictError(
              "what this preset does with " +
                (screensText([...new Set(disputed.flatMap(screensOfLine))]) || "these screens"),
            )
          : changed;
      },
      chosen,
    ),
  );
}

/**
 * @param {PresetRow} row
 * @param {HTMLElement} next gets the focus once the row is gone
 */
function askToRemovePresetRow(row, next) {
  const { chosen } = presetTab;
  const text = `This line will be deleted from ${nameText(openPreset().name)}. No screens are switched.`;
  const remove = async () => {
    const without = (/** @type {Line[]} */ lines) => lines.filter((line) => !isInPresetRow(line, row));
    const answer = await editPresetLines(`Removed ${row.title}.`, without, chosen);
    dialog.onclose = () => answer.error || next.focus();
    return answer;
  };
  const dialog = openDialog(
    `Remove ${row.title}?`,
    [make("p", "", text), ...droppedLinesWarning(row)],
    "Remove",
    remove,
    "danger",
  );
}

function deletePreset() {
  const { name } = openPreset();
  const users = presetSchedules(name).length > 0 ? "Its schedules, panels and timers" : "Panels and timers";
  confirmDelete("salvos", name, `${users} will no longer be able to run this preset. No screens are switched.`);
}
