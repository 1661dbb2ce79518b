// tab.js - the Presets tab: the list, with the open preset beside it or, in a narrow window, in its place.
{
  const ONE_COLUMN = matchMedia("(max-width: 999px)");
  const list = make("nav", "card preset-list");
  const empty = nest(
    make("div", "card preset-empty"),
    glyph("presets"),
    make("h2"),
    make("p", "quiet", "A preset switches several screens with one press."),
  );
  /** @type {{details: PresetPart, create: HTMLElement, reorder: HTMLElement}} */
  let view;
  /** @type {(() => HTMLElement | null) | null} finds what gets the focus after the next render */
  let nextFocus = null;

  ONE_COLUMN.addEventListener("change", wantRender);

  /** @param {Preset} preset */
  function summaryOf(preset) {
    const schedules = presetSchedules(preset.name).filter((schedule) => schedule.next_local);
    const when = schedules.length > 1 ? count(schedules.length, "schedule") : schedules.map(scheduleWhenText)[0];
    return [presetSizeText(preset), when].filter(Boolean).join(" \u00b7 ");
  }

  /** @param {Preset} preset */
  function createItem({ id }) {
    const item = nest(
      make("button"),
      presetMap(),
      nest(make("span"), make("b", "cut wraps"), make("small")),
      make("span", "badge", "Active"),
    );
    return onPressOf(item, () => {
      choosePreset(id);
      unsay();
      nextFocus = ONE_COLUMN.matches ? () => view.details.root.querySelector("button") : null;
    });
  }

  /**
   * @param {HTMLElement} item
   * @param {Preset} preset
   */
  function updateItem(item, preset) {
    const [map, words, badge] = item.children;
    showPresetMap(/** @type {HTMLCanvasElement} */ (map), preset);
    setCutText(words.firstChild, nameText(preset.name));
    setText(words.lastChild, summaryOf(preset));
    setHidden(badge, !preset.active);
    setAttribute(item, "aria-current", preset === openPreset() || null);
  }

  function render() {
    if (!openPreset() && !presetTab.isOpen) {
      presetTab.chosen = { name: salvoList()[0]?.name };
    }
    const preset = openPreset();
    const hasAny = salvoList().length > 0;
    const coversList = ONE_COLUMN.matches && presetTab.isOpen && Boolean(preset);
    setRows(list, salvoList(), (/** @type {Preset} */ one) => one.id, createItem, updateItem);
    setHidden(list, !hasAny || coversList);
    setHidden(view.details.root, ONE_COLUMN.matches ? !coversList : !preset);
    setHidden(empty, hasAny && (ONE_COLUMN.matches || Boolean(preset)));
    setText(empty.children[1], hasAny ? "Select a preset" : "No presets yet");
    setHidden(view.create, coversList);
    setHidden(view.reorder, coversList || !hasRole("operator") || !hasAllRooms() || salvoList().length < 2);
    [view.create, view.reorder].forEach((one) => setUsable(one, mayOperate()));
    if (!view.details.root.hidden) {
      view.details.render(preset);
    }
    nextFocus?.()?.focus();
    nextFocus = null;
  }

  function closeDetails() {
    Object.assign(presetTab, { isOpen: false, report: null });
    nextFocus = () => list.querySelector("[aria-current]");
  }

  /**
   * @param {HTMLElement} root
   * @param {{tools: HTMLElement}} head
   */
  function build(root, head) {
    view = {
      details: presetDetails(closeDetails),
      create: iconButton("plus", "New preset", createPreset, "primary"),
      reorder: button("Reorder presets", () => askForOrder("Reorder presets", "salvos", salvoList()), "raised"),
    };
    list.setAttribute("aria-label", "Presets");
    nest(head.tools, view.reorder, view.create);
    nest(root, nest(make("div", "preset-columns"), list, view.details.root, empty));
  }

  addTab({ id: "salvos", title: "Presets", previewSources: presetMapSources, build, render });
}
