// naming.js - the list as a form, to name and number many devices. Rows are in the order of the IDs, so that none moves when it is named.
const deviceNaming = (() => {
  const rows = make("div", "device-rows");
  const head = nest(make("div", "device-head"), ...["ID", "Name", "Number"].map((title) => make("span", "", title)));
  const root = nest(make("fieldset", "device-list device-naming"), head, rows);

  /** @param {DeviceEntry} entry */
  function createRow({ key, table, group, device }) {
    /** @type {(label: string, input: HTMLInputElement, save: (device: Device, text: string) => unknown) => HTMLElement} */
    const field = (label, input, save) => {
      input.setAttribute("aria-label", `${label} of ${key}`);
      return savingField(input, (/** @type {string} */ text) => save(model[table].get(key) ?? device, text));
    };
    const row = nest(
      make("div", "device"),
      nest(make("span", "device-name"), make("b", "cut"), make("small", "cut")),
      field("Name", nameInput({ placeholder: "Unnamed" }), renameDevice),
      group === "usb" ? "" : field("Number", inputOf({ inputMode: "numeric", maxLength: 4 }), renumberDevice),
      group === "screens" ? iconButton("eye", "Identify " + key, () => identify([key]), "icon") : "",
    );
    setCutText(row.querySelector("b"), key);
    return row;
  }

  /** @type {(row: HTMLElement, entry: DeviceEntry) => void} */
  function updateRow(row, { device, kind, room, address, table }) {
    const [name, number] = row.querySelectorAll("input");
    setCutText(
      row.querySelector("small"),
      [kind, table === "screens" && room, address].filter(Boolean).join(" \u00b7 "),
    );
    setField(name, isUnnamed(device) ? "" : device.name);
    if (number) {
      setField(number, String(device.number ?? ""));
    }
  }

  /**
   * Enter goes down the column, as in a spreadsheet. Leaving the field saves it.
   * @param {KeyboardEvent} event
   */
  function moveDown(event) {
    const input = /** @type {HTMLElement} */ (event.target);
    if (event.key === "Enter" && !event.isComposing && input.matches("input")) {
      const below =
        input.parentElement.nextElementSibling?.querySelectorAll("input")[
          [...input.parentElement.querySelectorAll("input")].findIndex((other) => other === input)
        ];
      below?.focus();
      below?.select();
    }
  }

  function build() {
    root.setAttribute("aria-label", "Names and numbers");
    head.setAttribute("aria-hidden", "true");
    rows.addEventListener("keydown", moveDown);
    return root;
  }

  /**
   * The row with the focus stays even if its new name no longer matches the search.
   * @param {DeviceEntry[]} all
   * @param {DeviceEntry[]} wanted
   */
  function render(all, wanted) {
    const focused = /** @type {{rowKey?: string}} */ (document.activeElement?.parentElement)?.rowKey;
    const shown = [
      ...new Set([...wanted, ...all.filter(({ key }) => rows.contains(document.activeElement) && key === focused)]),
    ]
      .filter(({ device }) => device)
      .sort((a, b) => natural(a.table, b.table) || natural(a.key, b.key));
    root.disabled = !mayOperate();
    setRows(rows, shown, (/** @type {DeviceEntry} */ entry) => entry.key, createRow, updateRow);
    return shown.length;
  }

  return { root, build, render };
})();
