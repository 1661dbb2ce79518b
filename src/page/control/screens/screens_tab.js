// screens_tab.js - the Screens tab. Presets, screens, sources, actions and the toast each have a fixed area.

const PHONE = matchMedia("(max-width: 700px)");

{
  const NO_SOURCE_HEADING = matchMedia("(max-width: 700px), (max-height: 500px)");

  /** @type {Record<string, HTMLElement>} */
  const parts = {};
  /** @type {ReturnType<typeof firstBoxOffer>} */
  let firstBox;

  const savePreset = () => saveAsPreset([...selection.screens]);
  const present = () => askToPresent(tvTargets(), selectedSource(), clearSelection);

  function buildMenu() {
    parts.undo = button("Undo last change", () => undo());
    parts.identify = button("Identify all screens", () => identify([]));
    parts.saveInMenu = button("Save as preset", savePreset);
    parts.menu = nest(make("div"), parts.undo, parts.identify, parts.saveInMenu);
  }

  /**
   * @param {HTMLElement} root
   * @param {{tools: HTMLElement, subtitle: HTMLElement}} head
   */
  function build(root, { tools, subtitle }) {
    firstBox = firstBoxOffer();
    Object.assign(parts, {
      root,
      tools,
      subtitle,
      presets: makeRegion("salvo-buttons", "Presets"),
      save: iconButton("plus", "Save as preset", savePreset, "plain save-preset"),
      filter: segments("Rooms", "pills"),
      sources: makeRegion("sources", "Sources"),
      sourceHeading: nest(make("div", "source-heading"), make("h2", "", "Sources")),
      present: Object.assign(button("Present", present), { id: "present" }),
      empty: nest(
        make("p", "no-screens"),
        glyph("screen"),
        make("b", "", "No screens yet"),
        make("span"),
        firstBox.root,
      ),
      hint: Object.assign(nest(make("p"), make("b"), " ", make("span")), { id: "selection-hint" }),
      clear: button("Clear", clearSelection, "link"),
      nextRun: buildNextRun(),
    });
    setStyle(parts.presets, "--preset-gap", PRESET_GAP_PX + "px");
    setStyle(parts.nextRun, "--least", NEXT_RUN_PX + "px");
    parts.hint.setAttribute("role", "status");
    ["aria-label", "title"].forEach((name) => parts.save.setAttribute(name, "Save as preset")); // a narrow window shows only its icon
    parts.toastArea = nest(make("div", "toast-place"), parts.hint);
    parts.filter.classList.add("room-filter");
    parts.moreRooms = buildMoreRooms(parts.filter);
    parts.filterRow = nest(make("div", "filter-row"), parts.filter, parts.moreRooms);
    parts.presetRow = nest(make("div", "preset-row"), parts.presets, parts.save);
    tools.append(parts.presetRow);
    root.append(
      parts.filterRow,
      buildRoomList(),
      parts.empty,
      nest(make("div", "source-panel"), parts.sourceHeading, parts.sources),
      buildActionBar(),
      nest(make("div", "result-area"), parts.toastArea, parts.clear),
    );
    buildMenu();
  }

  /** @param {number} screens */
  function renderSurroundings(screens) {
    const [bold, text] = screens > 0 ? selectionHint() : ["", ""];
    setText(parts.hint.firstChild, bold);
    setText(parts.hint.lastChild, text);
    setAttribute(parts.hint, "title", `${bold} ${text}`.trim());
    setHidden(parts.clear, !hasSelection());
    setText(parts.clear, isSourceFirst() ? "Done" : "Clear");
    setHidden(parts.empty, screens > 0);
    firstBox.render();
    setText(
      parts.empty.children[2],
      maySetUp()
        ? 'Add a box, or run "yoke add screen" on any other host.'
        : hasAllRooms()
          ? 'Screens appear here automatically. To add one, run "yoke add screen" on its host.'
          : "This account has no access to any screens. Ask an admin to assign a room.",
    );
    setHidden(parts.undo, !hasRole("staff"));
    setUsable(parts.undo, mayUndo());
    setHidden(parts.save, !hasRole("operator") || PHONE.matches);
    setHidden(parts.saveInMenu, !hasRole("operator") || !PHONE.matches);
    setHidden(parts.identify, !hasRole("operator"));
    [parts.save, parts.saveInMenu, parts.identify].forEach((element) =>
      setUsable(element, mayOperate() && screens > 0),
    );
    setHidden(parts.present, !hasRole("staff") || laptopSources().length === 0);
    setUsable(parts.present, maySwitch() && !isPresenting());
    setParent(parts.present, NO_SOURCE_HEADING.matches ? parts.menu : parts.sourceHeading, null);
  }

  function render() {
    const rooms = tileRooms();
    const screens = rooms.flatMap((room) => room.screens);
    if (hasSelection() && (model.status !== "live" || selectedScreens().length < selection.screens.size)) {
      clearSelection();
    }
    renderSurroundings(screens.length);
    renderPresetBar(parts.presets);
    renderNextRun();
    renderRoomFilter(parts.filter, rooms, screens.length);
    arrangeScreensHeader(parts);
    renderRoomList(rooms, screens.length);
    renderSourceList(parts.sources, screens);
    renderActionBar(roomView.shown.flatMap((room) => room.screens));
    fillTilesInView();
    keepTabStops();
  }

  addTab({
    id: "screens",
    title: "Screens",
    hidesTitle: true,
    toastArea: () => parts.toastArea,
    goToScreens,
    build,
    render,
    /** @param {KeyboardEvent} event */
    key(event) {
      if (event.key === "Escape") {
        confirmSalvo(null);
      }
      if (handleScreensKey(event)) {
        event.preventDefault();
      }
    },
    show: () => byId("menu-tools").prepend(parts.menu),
    hide() {
      parts.menu.remove();
      byId("titles").classList.remove("unseen");
      clearSelection();
    },
  });
}
