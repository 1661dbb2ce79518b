// settings_tab.js - the Settings tab: one card, with its parts along the top.

/**
 * A part has content of its own (build and render), a list (columns and the members after it), or both.
 * @typedef {object} SetupPart
 * @property {number} step its place among the parts
 * @property {string} id its address is #setup/ID
 * @property {string} title
 * @property {() => unknown} [load] called whenever the tab is shown
 * @property {() => boolean} [isShown]
 * @property {(root: HTMLElement) => void} [build]
 * @property {() => void} [render]
 * @property {string[]} [columns]
 * @property {() => string[]} [hint] the list's heading and text; with a third item they are a warning
 * @property {Record<string, () => unknown>} [tools] buttons above the list, by label
 * @property {() => {id: string}[]} [items]
 * @property {(id: string) => HTMLElement[]} [cells] makes the cells of a row
 * @property {(cells: any[], item: any) => void} [update]
 */

/** @type {SetupPart[]} */
const setupParts = [];

{
  const chooser = segments("Settings");
  const content = make("fieldset", "settings-content");
  /** @type {Map<SetupPart, {root: HTMLElement, renderList: (() => void) | null}>} */
  const built = new Map();
  /** @type {SetupPart | null} */
  let shown = null;

  /**
   * @param {SetupPart} part
   * @param {HTMLElement} root
   * @returns {() => void} renders it
   */
  function buildList(part, root) {
    const [heading, text] = [make("h2"), make("p", "quiet")];
    const tools = Object.entries(part.tools ?? {}).map(([label, act], index) =>
      label.startsWith("New ")
        ? iconButton("plus", label, () => act(), index === 0 ? "primary" : "")
        : button(label, () => act()),
    );
    const list = listTable(part.title, part.columns);
    list.root.id = "setup-" + part.id;
    nest(
      root,
      nest(
        make("header", "settings-list-head"),
        nest(make("div"), heading, text),
        nest(make("div", "toolbar"), ...tools),
      ),
      list.root,
    );
    return () => {
      const [title, sentence, severity] = part.hint();
      setText(heading, title);
      setText(text, sentence ?? "");
      heading.classList.toggle("amber", Boolean(severity));
      setRows(
        list.body,
        part.items(),
        (/** @type {{id: string}} */ item) => item.id,
        (/** @type {{id: string}} */ item) => list.row(...part.cells(item.id)),
        (/** @type {HTMLTableRowElement} */ row, /** @type {object} */ item) =>
          part.update(
            [...row.cells].map((cell) => cell.firstChild),
            item,
          ),
      );
      setHidden(list.root, list.body.rows.length === 0);
    };
  }

  /** @param {SetupPart} part */
  function showPart(part) {
    if (!built.has(part)) {
      const root = make("div", "settings-part");
      part.build?.(root);
      built.set(part, { root, renderList: part.columns ? buildList(part, root) : null });
    }
    content.replaceChildren(built.get(part).root);
    shown = part;
  }

  function render() {
    const parts = setupParts.filter((one) => one.isShown?.() ?? true).sort((a, b) => a.step - b.step);
    const part = parts.find(({ id }) => id === addressPart()) ?? parts[0];
    renderSegments(chooser, parts, part.id, (id) => {
      location.hash = "setup/" + id;
    });
    if (part !== shown) {
      showPart(part);
    }
    content.disabled = model.status === "lost" || model.status === "signed-out";
    part.render?.();
    built.get(part).renderList?.();
  }

  addTab({
    id: "setup",
    title: "Settings",
    may: () => isAdmin() && hasAllRooms(),
    build: (/** @type {HTMLElement} */ root) => nest(root, nest(make("div", "card settings-card"), chooser, content)),
    render,
    bars: () => reminder.bars(),
    show: () => setupParts.forEach((part) => part.load?.()),
  });
}
