// panel.js - the panel of one device or wall: picture, state, cause, settings, outages and actions.
const devicePanel = (() => {
  /** @type {Record<string, any>} */
  const view = {};
  /** @type {DeviceEntry | undefined} */
  let shown;

  /** @param {DeviceEntry} entry */
  const screensOf = ({ wall, group, device }) => (wall ? membersOf(wall) : group === "screens" ? [device] : []);

  function buildFooter() {
    view.identify = iconButton("eye", "Identify", () => identify(idsOf(screensOf(shown))));
    view.change = iconButton("edit", "Change", () => boxPanel.change());
    view.replace = iconButton("swap", "Replace", () => deviceDialogs.replace(shown.device));
    view.editWall = iconButton("edit", "Edit wall", () => editWall(shown.wall));
    view.remove = button("Remove", () =>
      boxPanel.canRemove()
        ? boxNodes.remove(boxOf(shown.device).id, shown.device, shown.device.content)
        : deviceDialogs.remove(shown.device),
    );
    view.more = moreMenu("More actions for this device", view.remove);
    nest(view.panel.footer, view.identify, view.change, view.replace, view.editWall, view.more);
  }

  function build() {
    const panel = detailPanel({
      label: "Device",
      empty: "Select a device to see its state, settings and outages.",
      close: () => {
        location.hash = "devices";
      },
    });
    Object.assign(view, {
      panel,
      picture: make("div", "device-view"),
      state: nest(make("p", "device-now"), make("span"), make("small")),
      notice: noticeBox(),
      content: make("div"),
      main: make("div"),
      advanced: make("div"),
      members: make("div", "wall-members"),
      settings: make("fieldset", "device-settings"),
    });
    view.group = settingGroup("Advanced", view.advanced);
    view.wall = nest(make("section"), make("h3", "", "Screens"), view.members);
    nest(view.settings, make("h3", "", "Settings"), view.main, view.group);
    nest(
      panel.body,
      view.picture,
      view.state,
      view.notice,
      view.content,
      view.settings,
      boxPanel.root,
      view.wall,
      deviceOutages.root,
    );
    panel.root.classList.add("device-panel");
    buildFooter();
    return panel.root;
  }

  /** @param {DeviceEntry} entry */
  function renderState(entry) {
    const cause = entryCause(entry);
    const { label, detail } = entry.state;
    const lock = entry.device?.lock;
    const files = entry.device?.content ? contentLink(entry.device) : null;
    setParts(view.picture, entry.key, () => [createPicture()]);
    showEntryPicture(view.picture.firstChild, entry);
    setText(view.state.firstChild, label);
    setText(view.state.lastChild, [detail, lock && "Locked by " + lockText(lock)].filter(Boolean).join(" \u00b7 "));
    setHidden(view.state, Boolean(cause) && cause.severity !== "info");
    setNotice(view.notice, cause?.severity ?? "info", cause?.title ?? "", cause?.text ?? "", cause?.link);
    setParts(view.content, files?.href, () => (files ? [textLink(files.text, files.href)] : []));
    setHidden(view.content, !files || files.href === cause?.link?.href);
  }

  /** @param {DeviceEntry} entry */
  function renderSettings({ table, group, device, wall }) {
    const { main, title, advanced } = DEVICE_FIELDS[group === "boxes" ? group : table];
    renderDeviceFields(view.main, main, device ?? membersOf(wall)[0]);
    renderDeviceFields(view.advanced, advanced, device);
    setText(
      view.group.querySelector("summary > span"),
      group === "screens" && isAdmin() ? title : group === "screens" ? "Sound and advanced" : "Advanced",
    );
    setHidden(view.group, !device);
    setHidden(view.settings, !device && view.main.children.length === 0);
    view.settings.disabled = !mayOperate();
  }

  /** @param {VideoWall} [wall] */
  function renderMembers(wall) {
    setHidden(view.wall, !wall);
    setRows(
      view.members,
      wall ? membersOf(wall) : [],
      (/** @type {Device} */ screen) => screen.id,
      (/** @type {Device} */ screen) =>
        Object.assign(nest(make("a"), make("span", "cut"), make("span", "cut"), glyph("right")), {
          href: deviceHref(screen.id),
        }),
      (/** @type {HTMLElement} */ link, /** @type {Device} */ screen) => {
        const { severity, label } = screenState(screen);
        setCutText(link.children[0], nameText(screen.name));
        setCutText(link.children[1], label);
        setAttribute(link, "data-tone", severity);
      },
    );
  }

  /** @param {DeviceEntry} entry */
  function renderFooter(entry) {
    const actions = [view.identify, view.change, view.replace, view.editWall, view.more];
    const offered = [
      screensOf(entry).length > 0,
      Boolean(
        boxOf(entry.device) &&
        (entry.table === "sources" || (entry.group === "screens" && entry.device.box !== entry.key)),
      ),
      !entry.wall && maySetUp(),
      Boolean(entry.wall),
      !entry.wall && maySetUp(),
    ];
    actions.forEach((action, index) => setHidden(action, !offered[index]));
    [view.change, view.replace, view.editWall, view.remove].forEach((action) => setUsable(action, mayOperate()));
    setUsable(
      view.identify,
      mayOperate() && screensOf(entry).some((/** @type {Device} */ screen) => !screen.replaceable),
    );
  }

  /** @param {DeviceEntry | undefined} entry */
  function render(entry) {
    const isOther = entry?.key !== shown?.key;
    shown = entry;
    if (entry) {
      setText(view.panel.title, entry.name);
      setText(
        view.panel.subtitle,
        [entry.kind, entry.table !== "sources" && entry.room, entry.address].filter(Boolean).join(" \u00b7 "),
      );
      renderState(entry);
      renderSettings(entry);
      renderMembers(entry.wall);
      renderFooter(entry);
    }
    boxPanel.render(entry?.device);
    deviceOutages.render(entry);
    view.panel.setOpen(Boolean(entry));
    if (isOther) {
      view.panel.root.scrollTop = view.panel.body.scrollTop = 0;
    }
  }

  return { build, render };
})();
