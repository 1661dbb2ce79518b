// details.js - one preset's own page: its screens, settings and schedules, and the buttons that run it.

const RECENT_PRESET_ROWS_MAX = 20;

/**
 * Runs of presets from the log: the stream can bring a later outcome before the answer has come.
 * @type {{request: number, lines: PresetResult[]}[]}
 */
const recentPresetRows = [];

onChange((/** @type {string} */ what, /** @type {{what: string, request: number, lines: PresetResult[]}} */ row) => {
  if (what === "switch" && row.what === "salvo") {
    recentPresetRows.unshift(row);
    recentPresetRows.splice(RECENT_PRESET_ROWS_MAX);
    if (row.request === presetTab.report?.request) {
      presetTab.report.lines = correctedLines(presetTab.report.lines, row);
    }
  }
});

/** @param {boolean} isPreview */
async function runOpenPreset(isPreview) {
  const { chosen } = presetTab;
  await lastEdit;
  const time = serverNow();
  const answer = await (isPreview
    ? api("POST", pathOf("salvos", chosen.name) + "/run", { dry: true, partial: true })
    : runSalvo(chosen.name));
  if (answer.error && isPreview) {
    say("Preview failed", sentence(answer.text), "bad");
  } else if (!answer.error && chosen === presetTab.chosen) {
    presetTab.report = {
      isPreview,
      time,
      request: answer.request,
      earlierUndo: undoRequestOf(presetTab.report),
      lines: correctedLines(
        answer.results,
        recentPresetRows.find((row) => row.request === answer.request),
      ),
    };
    unsay();
  }
}

/**
 * The request that a report's Undo takes back. A second run that changes nothing keeps that of the first.
 * @param {PresetReport | null} report
 */
function undoRequestOf(report) {
  if (!report || report.isPreview) {
    return undefined;
  }
  return hasUndoStep(report.lines) ? report.request : report.earlierUndo;
}

/** @param {Preset} preset */
const hasUnlistedScreens = (preset) => preset.lines.some(({ screen }) => isPattern(screen) && screen !== "*");

/** @param {Preset} preset */
const presetSizeText = (preset) =>
  hasUnlistedScreens(preset) ? "Screens matching a pattern" : screenCountText(presetScreens(preset));

/**
 * @param {string} title
 * @param {HTMLElement | string} action at the right of the title
 * @param {...HTMLElement} parts
 * @returns {HTMLElement}
 */
const presetSection = (title, action, ...parts) =>
  nest(make("div", "preset-section"), nest(make("div", "preset-heading"), make("h3", "", title), action), ...parts);

/** @typedef {{root: HTMLElement, render: (preset: Preset) => void}} PresetPart */

/**
 * @param {HTMLTableRowElement & {row?: PresetRow}} element
 * @param {PresetRow} row
 * @param {Preset} preset
 */
function updatePresetRow(element, row, preset) {
  const [screens, gets, now] = Object.assign(element, { row }).cells;
  const [line] = row.lines;
  const shown = row.ids.filter((id) => model.screens.has(id)).map((id) => sourceName(model.screens.get(id).shows));
  if (hasNewInputs(gets, ordered(), wallBlocks(), preset)) {
    const named = line.tile && wallOfLines(row.lines);
    const removed = row.lines.map(({ screen }) => screen).filter(isRemovedScreen);
    const set = { ...line.set };
    if (preset.takeover && set.message) {
      set.message = { text: set.message.text, style: set.message.style };
    }
    screens.replaceChildren(
      make("b", "", named ? wallName(named) : row.title),
      named
        ? make("small", "", wallShapeText(named))
        : line.source && !line.tile && namedWallWith(row.ids)
          ? make("small", "", "Split into separate screens")
          : "",
      removed.length > 0
        ? make("div", "amber", removed.length < row.ids.length ? "Removed: " + screensText(removed) : "Removed")
        : "",
    );
    gets.replaceChildren(
      line.previous ? "Previous source" : hasRoute(line) ? presetSourceLabel(line.source) : "",
      line.tile && !named ? wallSummary(row.lines) : "",
      make("div", hasRoute(line) ? "quiet" : "", capitalised(settingsText(set))),
      make("small", "", row.also.length > 0 ? "Settings also apply to " + screensText(row.also) : ""),
    );
  }
  setText(now, fewText(shown) || (isPattern(line.screen) ? "Use Preview to list the screens" : "Screen not found"));
}

/** @returns {PresetPart} */
function presetLinesPart() {
  const table = listTable("Preset contents", ["Screens", "Source and settings", "Current", ""]);
  const add = iconButton("plus", "Add screens", () => changePresetRow(null), "link");
  const createRow = () => {
    const element = table.row(
      "",
      "",
      "",
      nest(
        make("div", "toolbar"),
        iconButton("edit", "Edit", () => changePresetRow(element.row), "icon"),
        iconButton("trash", "Remove", () => askToRemovePresetRow(element.row, add), "icon"),
      ),
    );
    return element;
  };
  /** @type {PresetRow[]} */
  let rows = [];
  return {
    root: presetSection("Screens", add, table.root),
    render(preset) {
      rows = hasNewInputs(table.root, ordered(), wallBlocks(), preset) ? rowsOfSalvo(preset) : rows;
      setRows(
        table.body,
        rows,
        (/** @type {PresetRow} */ row) => row.key,
        createRow,
        (/** @type {HTMLTableRowElement} */ element, /** @type {PresetRow} */ row) => {
          const [edit, remove] = element.querySelectorAll("button");
          updatePresetRow(element, row, preset);
          setUsable(edit, mayEditPreset(preset));
          setUsable(remove, mayEditPreset(preset) && (rows.length > 1 || hasChannels(preset)));
        },
      );
      setUsable(add, mayEditPreset(preset));
    },
  };
}

/** @returns {PresetPart} */
function presetSettingsPart() {
  /** @type {(member: string, on: string, off: string) => HTMLInputElement} */
  const flag = (member, on, off) =>
    savingField(switchInput(), (/** @type {boolean} */ value) =>
      editPreset(value ? on : off, () => ({ [member]: value })),
    );
  const name = savingField(nameInput(), renamePreset);
  const ask = flag("ask", "Confirmation turned on.", "Confirmation turned off.");
  const byRoom = flag("by_room", "Each room can now run its part.", "Rooms can no longer run their part.");
  const byRoomRow = settingRow("Rooms can run their part", byRoom, "A room's tablet switches only its own screens.");
  const askRow = settingRow("Confirm before running", ask);
  const takeover = flag("takeover", "This preset is now a takeover.", "This preset is no longer a takeover.");
  const takeoverRow = settingRow("Takeover", takeover, "Passes locks, and holds its screens until somebody ends it.");
  return {
    root: presetSection("Settings", "", settingRow("Name", name), askRow, byRoomRow, takeoverRow),
    render(preset) {
      setField(name, preset.name);
      setField(ask, preset.ask);
      setField(byRoom, preset.by_room);
      name.disabled = ask.disabled = !mayEditPreset(preset);
      setField(takeover, preset.takeover);
      byRoom.disabled = takeover.disabled = !mayEditPreset(preset) || !isAdmin();
      setHidden(askRow, preset.takeover);
      setHidden(takeoverRow, !hasAllRooms());
      setHidden(byRoomRow, preset.takeover || !hasAllRooms() || (model.rooms.size === 0 && !preset.by_room));
    },
  };
}

/** @returns {PresetPart} */
function presetSchedulesPart() {
  const list = make("div");
  const none = make("p", "quiet", "This preset runs only when someone presses it.");
  const add = iconButton("plus", "Add schedule", () => editSchedule({ salvo: openPreset().name }), "link");
  return {
    root: presetSection("Schedules", add, list, none, textLink("Week view", "#schedules")),
    render(preset) {
      const schedules = presetSchedules(preset.name);
      setRows(
        list,
        schedules,
        (/** @type {Schedule} */ schedule) => schedule.id,
        () => nest(make("div", "preset-schedule"), glyph("clock"), nest(make("div"), make("div"), make("small"))),
        (/** @type {HTMLElement} */ row, /** @type {Schedule} */ schedule) => {
          const [when, state] = row.lastElementChild.children;
          setText(when, scheduleWhenText(schedule));
          setText(
            state,
            nameText(schedule.name) +
              (schedule.problem ? ": " + sentence(schedule.problem) : schedule.enabled ? "" : ": disabled"),
          );
          state.classList.toggle("amber", Boolean(schedule.problem));
        },
      );
      setHidden(none, schedules.length > 0);
      setUsable(add, mayOperate() && !preset.takeover);
    },
  };
}

/**
 * @param {() => unknown} close
 * @returns {PresetPart & {preview: HTMLElement}}
 */
function presetHeaderPart(close) {
  const [map, title, summary, badge] = [presetMap(), make("h2"), make("p", "quiet"), make("span", "badge", "Active")];
  const preview = iconButton("eye", "Preview", () => runOpenPreset(true));
  const press = (/** @type {Preset} */ preset) =>
    preset.takeover ? askForTakeover(preset) : confirmSalvo(preset.id) && runOpenPreset(false);
  const run = button("Run", () => press(openPreset()), "primary salvo-run");
  return {
    root: nest(
      make("header"),
      iconButton("left", "All presets", close, "icon"),
      map,
      nest(make("div", "preset-title"), nest(make("div"), title, badge), summary),
      nest(make("div", "toolbar"), preview, run),
    ),
    preview,
    render(preset) {
      const others = screenList().filter(
        (screen) => isPicture(screen) && !presetPlan(preset).targets.has(screen.id),
      ).length;
      showPresetMap(map, preset);
      setText(title, nameText(preset.name));
      setHidden(badge, !preset.active);
      setText(
        summary,
        presetSizeText(preset) +
          (others > 0 && !hasUnlistedScreens(preset)
            ? `; ${count(others, "other is", "others are")} not affected`
            : ""),
      );
      const takeoverVerb = preset.takeover && (preset.holds ? "End" : "Start");
      setText(run, takeoverVerb || (question.salvo === preset.id ? "Confirm" : "Run"));
      setUsable(run, preset.takeover ? mayOperate() : maySwitch());
      setUsable(preview, preset.takeover ? mayOperate() && !preset.holds : maySwitch());
    },
  };
}

/**
 * @param {() => unknown} close goes back to the list, in a narrow window
 * @returns {PresetPart}
 */
function presetDetails(close) {
  const header = presetHeaderPart(close);
  const [lines, settings, schedules, report] = [
    presetLinesPart(),
    presetSettingsPart(),
    presetSchedulesPart(),
    presetReportView(),
  ];
  const channels = presetChannelsPart();
  const editor = nest(make("div", "preset-editor"), settings.root, schedules.root, lines.root, channels.root);
  const body = nest(make("div", "preset-body"), editor, report.root);
  const closeReport = () => {
    presetTab.report = null;
    header.preview.focus();
  };
  const update = button("Update from current", updatePresetFromCurrent);
  const remove = iconButton("trash", "Delete preset", deletePreset);
  const revert = iconButton("undo", "Undo", () => {
    undo(undoRequestOf(presetTab.report));
    closeReport();
  });
  const editorTools = nest(make("footer"), update, moreMenu("More actions", remove));
  const reportTools = nest(make("footer"), iconButton("left", "Back to preset", closeReport), revert);
  body.tabIndex = 0; // it scrolls
  return {
    root: nest(make("section", "card preset-details"), header.root, body, editorTools, reportTools),
    render(preset) {
      const shown = presetTab.report;
      header.render(preset);
      [editor, editorTools].forEach((part) => setHidden(part, shown !== null));
      [report.root, reportTools].forEach((part) => setHidden(part, shown === null));
      if (shown) {
        report.render(shown);
        setHidden(revert, !undoRequestOf(shown));
        setUsable(revert, maySwitch());
      } else {
        [lines, channels, settings, schedules].forEach((part) => part.render(preset));
        [update, remove].forEach((one) => setUsable(one, mayEditPreset(preset)));
        setHint(mayEditPreset(preset) ? "Changes are saved automatically." : "This account cannot edit this preset.");
      }
    },
  };
}
