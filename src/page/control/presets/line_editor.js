// line_editor.js - the dialog that gives some screens of a preset a source and settings.

/** @typedef {{source?: string | null, previous?: boolean, current?: boolean, tiles?: Map<string, Tile>, walls?: VideoWall[], set?: Settings}} Target as linesWith() takes it */

/**
 * Fields for power, volume, mute, captions and a message. Other settings of the line are kept.
 * @param {Settings} old
 * @returns {{root: HTMLElement, value: () => Settings}}
 */
function settingFields(old) {
  /** @type {(key: "power" | "mute" | "captions", options: [string | boolean, string][]) => HTMLSelectElement} */
  const choice = (key, options) => {
    const isOther = key in old && !options.some(([value]) => value === old[key]);
    const all = isOther ? [...options, [old[key], capitalised(settingsText({ [key]: old[key] }))]] : options;
    return selectOf(
      [["", "No change"], ...all.map(([value, text]) => [JSON.stringify(value), text])],
      JSON.stringify(old[key]) ?? "",
    );
  };
  const fields = {
    power: choice("power", [
      ["on", "On"],
      ["off", "Off"],
    ]),
    volume: inputOf({
      type: "number",
      min: 0,
      max: 100,
      placeholder: "No change",
      value: "volume" in old ? (old.volume ?? SETTING_DEFAULTS.volume) : "",
    }),
    mute: choice("mute", [
      [true, "Muted"],
      [false, "Not muted"],
    ]),
    captions: choice("captions", [
      [true, "On"],
      [false, "Off"],
    ]),
  };
  const messageChoice = selectOf(
    [
      ["", "No change"],
      ["show", "Show"],
      ["remove", "Remove"],
    ],
    old.message ? "show" : "message" in old ? "remove" : "",
  );
  const message = messageFields(old.message);
  const updateMessage = () => {
    message.text.required = messageChoice.value === "show";
    setHidden(message.root, !message.text.required);
  };
  const enteredMessage = () =>
    messageChoice.value === "" ? [] : [["message", message.text.required ? message.value() : null]];
  messageChoice.addEventListener("change", updateMessage);
  updateMessage();
  const entered = () =>
    Object.entries(fields)
      .filter(([, field]) => field.value !== "")
      .map(([key, field]) => [key, key === "volume" ? field.valueAsNumber : JSON.parse(field.value)]);
  return {
    root: nest(
      make("div", "field-rows"),
      nest(
        make("div", "field-row"),
        labelled("Power", fields.power),
        labelled("Volume (0 to 100)", fields.volume),
        labelled("Sound", fields.mute),
      ),
      nest(make("div", "field-row"), labelled("Captions", fields.captions), labelled("Message", messageChoice)),
      message.root,
    ),
    value: () =>
      Object.fromEntries([
        ...Object.entries(old).filter(([key]) => !(key in fields) && key !== "message"),
        ...entered(),
        ...enteredMessage(),
      ]),
  };
}

/**
 * Says which of these screens will not get the source or a setting.
 * @param {ScreenView[]} screens
 * @param {Target} target
 */
function leftOutText(screens, { source, set = {} }) {
  /** @type {(screen: ScreenView) => string} */
  const reasonOf = (screen) => {
    const lacking = SETTING_KEYS.filter((key) => key in set && !canSet(screen, key));
    return [
      !canDecode(screen, source) &&
        `${refusalText({ screen: screen.id, source, outcome: playObstacle(screen, source) })}, keeps its source`,
      lacking.length > 0 && "does not support " + lacking.join(" or "),
    ]
      .filter(Boolean)
      .join("; ");
  };
  return linesText(
    screens.filter(reasonOf).map(({ id }) => ({ screen: id })),
    (/** @type {Line} */ line) => reasonOf(model.screens.get(line.screen)),
  );
}

/**
 * @param {Line | undefined} line
 * @returns {HTMLSelectElement}
 */
function sourceField(line) {
  const sources = sourceList().filter(
    (/** @type {SiteSource} */ source) => !source.desk_part || source.id === line?.source,
  );
  /** @type {[Target, string][]} */
  const targets = [
    [{ current: true }, "Each screen's current source"],
    [{}, "No change"],
    ...[...idsOf(sources), null].map((source) => /** @type {[Target, string]} */ ([{ source }, sourceName(source)])),
    [{ previous: true }, "Previous source"],
  ];
  const select = selectOf(
    targets.map(([target, text]) => [JSON.stringify(target), text]),
    line && JSON.stringify({ ...routeOf(line), tile: undefined }),
  );
  select.required = true;
  return select;
}

/**
 * @param {string} title
 * @param {HTMLElement[]} fields are shown first
 * @param {{lines: Line[], ids: string[]} | null} row of the preset, or null for a new one
 * @param {(ids: string[], target: Target) => Promise<object>} save
 */
function askForLine(title, fields, row, save) {
  const picker = screenPicker(row?.ids ?? []);
  const source = sourceField(row?.lines[0]);
  const settings = settingFields(row?.lines[0].set ?? {});
  const videoWall = wallFields(row?.lines ?? [], picker.picked);
  const keptWalls = keptWallsField(row);
  const warning = make("p", "form-warning");
  const screens = () =>
    picker
      .picked()
      .map((id) => model.screens.get(id))
      .filter(Boolean);
  /** @type {() => Target} */
  const target = () => ({
    ...JSON.parse(source.value || "{}"),
    ...(Object.keys(settings.value()).length > 0 && { set: settings.value() }),
  });
  /** @type {(id: string | undefined) => boolean} */
  const isUndecodable = (id) => screens().length > 0 && !screens().some((screen) => canDecode(screen, id));
  const update = () => {
    [...source.options].forEach((option) => {
      option.disabled = !option.selected && isUndecodable(JSON.parse(option.value).source);
    });
    videoWall.update();
    keptWalls.update(videoWall.tiles(target()) ? [] : picker.picked(), target().source);
    setText(warning, [keptWalls.warning(), leftOutText(screens(), target())].filter(Boolean).join("\n"));
  };
  [source, settings.root, picker.root, videoWall.root].forEach((part) => part.addEventListener("change", update));
  warning.setAttribute("role", "status");
  update();
  openDialog(
    title,
    [...fields, labelled("Source", source), settings.root, picker.root, videoWall.root, keptWalls.root],
    "Save",
    () => {
      const [ids, wanted] = [picker.picked(), target()];
      /** @type {(line: Line) => string | null} */
      const misfitOf = ({ screen }) =>
        (isUndecodable(wanted.source) || canDecode(model.screens.get(screen), wanted.source)) &&
        misfitText(model.screens.get(screen), wanted.source);
      const misfits = screens()
        .map(({ id }) => ({ screen: id }))
        .filter(misfitOf);
      if (ids.length === 0 && (wanted.current || row?.ids.length !== 0)) {
        return pageError("select at least one screen");
      }
      if (Object.keys(wanted).length === 0) {
        return pageError("select a source or a setting");
      }
      if (areTooMany(screens(), wanted.source)) {
        return pageError(refusalText({ source: wanted.source, outcome: "several-ports" }));
      }
      if (videoWall.problem(wanted)) {
        return pageError(videoWall.problem(wanted));
      }
      return misfits.length > 0
        ? pageError(linesText(misfits, misfitOf).replaceAll("\n", ". "))
        : save(ids, {
            ...wanted,
            ...(videoWall.tiles(wanted) ? { tiles: videoWall.tiles(wanted) } : keptWalls.value()),
          });
    },
  );
  picker.root.parentNode.after(warning); // always in view, and it moves no checkbox
}
