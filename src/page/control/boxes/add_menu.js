// add_menu.js - the Add button of the Devices tab. Until a box is adopted, a box is all that it can add.

/** @returns {{parts: HTMLElement[], render: () => void}} */
function addMenu() {
  const first = Object.assign(iconButton("plus", "Add a box", boxAdoption.open, "primary add-button"), {
    id: "adopt-open",
    title: "Add a box",
  });
  const summary = Object.assign(
    nest(make("summary", "button primary add-button"), glyph("plus"), make("span", "", "Add")),
    { title: "Add a device" },
  );

  /** @type {(icon: string, title: string, hint: string, open: () => void) => HTMLElement} */
  const item = (icon, title, hint, open) =>
    nest(
      button("", () => {
        closePopups(); // first, so that the dialog returns the focus to the menu's button
        open();
      }),
      glyph(icon),
      nest(make("span", "", title), make("small", "", hint)),
    );

  const items = [
    item("box", "Box", "Enter the code that its TV shows", boxAdoption.open),
    ...Object.entries(NODE_TYPES)
      .filter(([, type]) => type.adding)
      .map(([id, { title, adding }]) => item(adding.icon, adding.title ?? title, adding.hint, () => boxNodes.add(id))),
    item("scan", "Appliances", "Scan for transmitters and receivers", boxAppliances.scan),
  ];
  const menu = nest(make("details", "popup add-menu"), summary, nest(make("div", "card menu-items"), ...items));
  [first, summary].forEach((control) => control.setAttribute("aria-label", control.title)); // a narrow window shows only the icon
  return {
    parts: [first, menu],
    render() {
      setHidden(first, !maySetUp() || adoptedBoxes().length > 0);
      setHidden(menu, adoptedBoxes().length === 0);
      [first, ...items].forEach((control) => setUsable(control, mayOperate()));
    },
  };
}
