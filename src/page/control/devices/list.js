// list.js - the rows of the Devices tab, and their order.
const deviceList = (() => {
  const PICTURES_BEYOND = 8; // rows above and below those in view that get their picture
  const PAGE_ROWS = 10;

  const rows = make("div", "device-rows");
  const head = nest(
    make("div", "device-head"),
    ...["Device", "Room and address", "State"].map((title) => make("span", "", title)),
  );
  const root = nest(make("nav", "device-list"), head, rows);
  const view = {
    /** @type {string[]} the keys, as they are shown */
    order: [],
    choice: "", // the filter and search that `order` is for
    hasPointer: false,
    /** @type {string | null} the one row that Tab reaches */
    stop: null,
    top: 0,
    height: 0,
    rowHeight: 55,
  };

  /**
   * While the pointer or the focus is in the list, rows keep their places and new ones come last.
   * @param {DeviceEntry[]} all
   * @param {DeviceEntry[]} wanted
   * @param {string} choice
   */
  function arrange(all, wanted, choice) {
    const isHeld = choice === view.choice && (view.hasPointer || rows.contains(document.activeElement));
    const byKey = new Map(all.map((entry) => [entry.key, entry]));
    const kept = new Set(isHeld ? view.order.filter((key) => byKey.has(key)) : []);
    const shown = [
      ...[...kept].map((key) => byKey.get(key)),
      ...wanted.filter(({ key }) => !kept.has(key)).sort(byProblemThenName),
    ];
    if (choice !== view.choice) {
      rows.scrollTop = view.top = 0;
    }
    Object.assign(view, { choice, order: shown.map(({ key }) => key) });
    return shown;
  }

  /** @param {DeviceEntry} entry */
  function createRow({ key }) {
    const row = nest(
      make("a", "device"),
      make("span", "device-picture"),
      nest(make("span", "device-name"), make("b", "cut"), make("small", "cut wraps")),
      make("span", "device-room cut"),
      nest(make("span", "device-state"), make("span", "cut wraps"), make("small", "cut")),
      make("span", "device-address cut"),
    );
    row.href = deviceHref(key);
    row.dataset.device = key;
    return row;
  }

  /**
   * @param {HTMLElement} row
   * @param {DeviceEntry} entry
   */
  function updateTexts(row, { name, kind, room, address, state, table }) {
    const texts = [
      name,
      PHONE.matches && table === "screens" && room ? room : kind,
      room,
      state.label,
      state.detail,
      address,
    ];
    if (hasNewInputs(row, state.severity, ...texts)) {
      row.querySelectorAll(".cut").forEach((element, index) => setCutText(element, texts[index]));
      setAttribute(row, "data-tone", state.severity);
    }
  }

  /**
   * A canvas for each of several hundred rows would take too much memory.
   * @param {Element} cell
   * @param {DeviceEntry} entry
   * @param {number} index
   */
  function updatePicture(cell, entry, index) {
    const first = view.top / view.rowHeight;
    if (index >= first - PICTURES_BEYOND && index <= first + view.height / view.rowHeight + PICTURES_BEYOND) {
      showEntryPicture(/** @type {HTMLElement} */ (cell.firstElementChild) ?? cell.appendChild(createPicture()), entry);
    } else {
      cell.firstElementChild?.remove();
    }
  }

  /**
   * @param {DeviceEntry[]} all
   * @param {DeviceEntry[]} wanted those that the filter and search select
   * @param {string} choice changes when the filter or search does
   * @param {string} openKey
   */
  function render(all, wanted, choice, openKey) {
    const shown = arrange(all, wanted, choice);
    const stop = [view.stop, openKey, view.order[0]].find((key) => view.order.includes(key));
    let index = 0;
    setRows(
      rows,
      shown,
      (/** @type {DeviceEntry} */ entry) => entry.key,
      createRow,
      (/** @type {HTMLElement} */ row, /** @type {DeviceEntry} */ entry) => {
        updateTexts(row, entry);
        updatePicture(row.firstElementChild, entry, index++);
        setAttribute(row, "aria-current", entry.key === openKey || null);
        setAttribute(row, "tabindex", entry.key === stop ? 0 : -1);
      },
    );
    return shown.length;
  }

  /** @param {KeyboardEvent} event */
  function moveFocus(event) {
    const last = rows.children.length - 1;
    const step = new Map([
      ["ArrowUp", -1],
      ["ArrowDown", 1],
      ["PageUp", -PAGE_ROWS],
      ["PageDown", PAGE_ROWS],
      ["Home", -last],
      ["End", last],
    ]).get(event.key);
    if (step !== undefined) {
      const index = Math.min(Math.max([...rows.children].indexOf(document.activeElement) + step, 0), last);
      event.preventDefault();
      /** @type {HTMLElement} */ (rows.children[index]).focus();
    }
  }

  function measure() {
    Object.assign(view, {
      top: rows.scrollTop,
      height: rows.clientHeight,
      rowHeight: rows.firstElementChild?.clientHeight || view.rowHeight,
    });
    wantRender();
  }

  function build() {
    root.setAttribute("aria-label", "Devices");
    head.setAttribute("aria-hidden", "true");
    rows.addEventListener("keydown", moveFocus);
    rows.addEventListener("scroll", measure);
    new ResizeObserver(measure).observe(rows);
    rows.addEventListener("pointerenter", () => {
      view.hasPointer = true;
    });
    rows.addEventListener("pointerleave", () => {
      view.hasPointer = false;
      wantRender();
    });
    rows.addEventListener("focusin", (/** @type {FocusEvent} */ { target }) => {
      view.stop = /** @type {HTMLElement} */ (target).getAttribute("data-device");
      wantRender();
    });
    rows.addEventListener("focusout", wantRender);
    return root;
  }

  return { root, build, render };
})();
