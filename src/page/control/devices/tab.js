// tab.js - the Devices tab: search, filters and tools around the list and the panel.
{
  /** @type {{id: string, title: string, test: (entry: DeviceEntry) => boolean}[]} */
  const FILTERS = [
    { id: "all", title: "All", test: () => true },
    ...[
      ["screens", "Screens"],
      ["sources", "Sources"],
      ["walls", "Walls"],
      ["usb", "USB"],
    ].map(([id, title]) => ({ id, title, test: (/** @type {DeviceEntry} */ entry) => entry.group === id })),
    { id: "problems", title: "With problems", test: entryHasProblem },
  ];

  /** @type {Record<string, any>} */
  const view = { filter: "all", isNaming: false };

  // In a narrow window the panel covers the list, but not its tools.
  function uncoverList() {
    if (NARROW.matches && view.open) {
      location.hash = "devices";
    }
    wantRender();
  }

  /** @param {boolean} isNaming */
  function setNaming(isNaming) {
    view.isNaming = isNaming;
    uncoverList();
    guardControl(view.naming);
  }

  /** @type {(root: HTMLElement, head: {tools: HTMLElement}) => void} */
  function build(root, { tools }) {
    view.search = searchField("Name, room or address");
    view.search.input.addEventListener("input", uncoverList);
    view.naming = button("", () => setNaming(!view.isNaming), "raised");
    view.add = addMenu();
    view.banners = [...boxReplacement.banners(), waitingBanner()];
    view.tools = [
      { may: maySetUp, element: button("Edit names and numbers", () => setNaming(true)) },
      { may: () => true, element: button("Identify all screens", () => identify([])) },
      { may: isAdmin, element: button("Set several screens", setSeveralScreens) },
      {
        may: maySetUp,
        element: button("Reorder sources", () => askForOrder("Reorder sources", "sources", sourceList())),
      },
      { may: () => adoptedBoxes().length > 0, element: button("Update boxes", () => boxUpdates.open()) },
    ];
    const menu = moreMenu(
      "More actions",
      ...view.tools.map((/** @type {{element: HTMLElement}} */ tool) => tool.element),
    );
    menu.classList.add("device-tools");
    view.filters = segments("Filter devices");
    view.empty = make("p", "device-none quiet");
    nest(tools, view.naming, view.search.root, ...view.add.parts, menu);
    nest(
      root,
      nest(make("div", "card device-card"), view.filters, view.empty, deviceList.build(), deviceNaming.build()),
      ...view.banners.map((/** @type {{root: HTMLElement}} */ banner) => banner.root),
      devicePanel.build(),
    );
  }

  /** @param {DeviceEntry[]} all */
  function renderTools(all) {
    const unnamed = all.filter(({ device }) => device && isUnnamed(device)).length;
    view.isNaming &&= maySetUp();
    setText(view.naming, view.isNaming ? "Done" : "Name " + count(unnamed, "device"));
    setHidden(view.naming, !view.isNaming && (unnamed === 0 || !maySetUp() || PHONE.matches));
    view.add.render();
    view.banners.forEach((/** @type {{render: () => void}} */ banner) => banner.render());
    for (const { may, element } of view.tools) {
      setHidden(element, !may());
      setUsable(element, mayOperate());
    }
  }

  /**
   * A kind of device that the site lacks has no filter. The counts follow the search.
   * @param {DeviceEntry[]} all
   * @param {DeviceEntry[]} found
   */
  function renderFilters(all, found) {
    const offered = FILTERS.filter(({ id, test }) => ["all", "problems", view.filter].includes(id) || all.some(test));
    renderSegments(
      view.filters,
      offered.map(({ id, title, test }) => ({ id, title, count: found.filter(test).length })),
      view.filter,
      (/** @type {string} */ id) => {
        view.filter = id;
      },
    );
  }

  /**
   * The entry that the address names. The panel of a wall follows it to a new name.
   * @param {DeviceEntry[]} all
   */
  function openEntry(all) {
    const key = addressPart();
    const wall = view.open?.key === key && view.open.wall;
    const entry =
      all.find((other) => other.key === key) ??
      (wall ? all.find((other) => String(other.wall?.screens) === String(wall.screens)) : undefined);
    if (entry && entry.key !== key) {
      history.replaceState(null, "", deviceHref(entry.key));
    }
    view.open = entry;
    return entry;
  }

  function render() {
    const all = deviceEntries();
    const search = view.search.input.value;
    const found = all.filter(entryMatcher(search));
    const wanted = found.filter(FILTERS.find(({ id }) => id === view.filter).test);
    const open = openEntry(all);
    renderTools(all);
    renderFilters(all, found);
    const listed = deviceList.render(
      all,
      view.isNaming ? [] : wanted,
      JSON.stringify([view.filter, search, view.isNaming]),
      open?.key,
    );
    const named = deviceNaming.render(all, view.isNaming ? wanted : []);
    setHidden(deviceList.root, listed === 0);
    setHidden(deviceNaming.root, named === 0);
    setHidden(view.empty, listed + named > 0);
    setText(
      view.empty,
      all.length === 0
        ? "No devices yet. Screens and sources appear here once they are online."
        : view.filter === "problems" && !search
          ? "No device has a problem."
          : "No device matches.",
    );
    devicePanel.render(open);
    setHint(
      view.isNaming
        ? "Enter saves and moves to the next row."
        : addressPart() && !open
          ? "That device is not listed. It may have been removed."
          : "",
    );
  }

  function hide() {
    view.isNaming = false;
    deviceOutages.render(undefined);
    boxPanel.render(undefined);
  }

  addTab({
    id: "devices",
    title: "Devices",
    may: () => hasRole("operator"),
    badge: () => waitingBadge(),
    bars: () => [...continuedBars(), ...lostKeysBars(), ...boxAuthority.bars()],
    deviceHref,
    build,
    render,
    hide,
  });
}
