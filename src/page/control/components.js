// components.js - controls and containers that several tabs use.

/**
 * With the class "icon", the text is only the button's label.
 * @param {string} icon
 * @param {string} text
 * @param {(event: MouseEvent) => unknown} onPress
 * @param {string} [className]
 * @returns {HTMLButtonElement}
 */
function iconButton(icon, text, onPress, className) {
  const element = nest(button("", onPress, className), glyph(icon));
  if (!element.classList.contains("icon")) {
    return nest(element, make("span", "", text));
  }
  element.setAttribute("aria-label", text);
  return Object.assign(element, { title: text });
}

/**
 * @param {string} text
 * @param {string} href
 * @returns {HTMLAnchorElement}
 */
const textLink = (text, href) => nest(Object.assign(make("a", "text-link", text), { href }), glyph("right"));

/**
 * @param {string | null} id of a source
 * @returns {HTMLElement}
 */
function sourceMark(id) {
  const mark = make("span", "source-mark");
  setStyle(mark, "--colour", colourOf(id));
  return mark;
}

/**
 * @param {string} placeholder
 * @returns {{root: HTMLElement, input: HTMLInputElement}}
 */
function searchField(placeholder) {
  const input = inputOf({ type: "search", placeholder, spellcheck: false });
  input.setAttribute("aria-label", "Search: " + placeholder);
  return { root: nest(make("div", "search"), glyph("search"), input), input };
}

/**
 * Three dots that open a list of buttons.
 * @param {string} label
 * @param {...HTMLElement} buttons
 * @returns {HTMLDetailsElement}
 */
function moreMenu(label, ...buttons) {
  const summary = nest(make("summary", "button icon"), glyph("more"));
  summary.setAttribute("aria-label", label);
  return nest(make("details", "popup more-menu"), summary, nest(make("div", "card menu-items"), ...buttons));
}

// ---- names

/** @typedef {{whole: number, end: number}} NameRoom the characters of a name that always fits, and of the last words to keep */

/** @type {NameRoom} */
const ONE_LINE = { whole: 14, end: 9 };
/** @type {NameRoom} */
const TWO_LINES = { whole: 10, end: 12 };
const LAST_WORD_MAX = 13; // characters; a longer one might be cut too

/**
 * A long name as its beginning and its last words, as equal in length as the room allows.
 * @param {string} name
 * @param {NameRoom} room
 */
function nameParts(name, { whole, end }) {
  let at = name.lastIndexOf(" ") + 1;
  if (name.length <= whole || at === 0 || name.length - at > LAST_WORD_MAX || RIGHT_TO_LEFT.test(name)) {
    return [name];
  }
  for (let start = at - 1; start >= name.length - end; start--) {
    if (name[start - 1] === " " && name.length - start < at - 1) {
      at = start;
    }
  }
  return [name.slice(0, at), name.slice(at)];
}

/**
 * A name that wraps or is cut before its last words, because names such as "Window TV 12" often differ only there.
 * @param {Element} element of the class "cut"
 * @param {string} name
 * @param {NameRoom} room
 */
function setCutName(element, name, room) {
  const parts = nameParts(name, room);
  element.classList.toggle("keeps-end", parts.length > 1);
  element.classList.toggle("may-wrap", room === TWO_LINES);
  setParts(element, parts.length, () => (parts.length > 1 ? parts.map(() => make("span", "cut")) : []));
  parts.forEach((part, index) => setText(element.children[index] ?? element, part));
}

// ---- segmented tabs

/**
 * Lets a mouse wheel scroll a row that has no scroll bar.
 * @param {HTMLElement} row
 */
function scrollsSideways(row) {
  row.addEventListener("wheel", ({ deltaX, deltaY }) => deltaX === 0 && row.scrollBy(deltaY, 0), { passive: true });
  return row;
}

/**
 * @param {string} label
 * @param {"pills"} [className]
 * @returns {HTMLElement}
 */
function segments(label, className) {
  const element = scrollsSideways(make("div", className ? "segments " + className : "segments"));
  element.setAttribute("role", "group");
  element.setAttribute("aria-label", label);
  return element;
}

/**
 * @template Id
 * @param {HTMLElement} element
 * @param {{id: Id, title: string, count?: number}[]} items
 * @param {Id} chosenId
 * @param {(id: Id) => unknown} choose
 */
function renderSegments(element, items, chosenId, choose) {
  /** @typedef {(typeof items)[number]} Item */
  setRows(
    element,
    items,
    (/** @type {Item} */ item) => item.id,
    (/** @type {Item} */ item) =>
      onPressOf(nest(make("button"), make("span", "cut"), make("small")), () => choose(item.id)),
    (/** @type {HTMLElement} */ segment, /** @type {Item} */ item) => {
      setCutText(segment.firstChild, item.title);
      setText(segment.lastChild, String(item.count ?? ""));
      setHidden(segment.lastChild, item.count === undefined);
      setAttribute(segment, "aria-pressed", item.id === chosenId);
    },
  );
}

// ---- settings

/** @returns {HTMLInputElement} */
function switchInput(checked = false) {
  const input = Object.assign(checkbox(checked), { className: "switch" });
  input.setAttribute("role", "switch");
  return input;
}

/**
 * @param {string} label
 * @param {HTMLElement | string} control
 * @param {HTMLElement | string} [note] shown under the label
 * @returns {HTMLElement}
 */
function settingRow(label, control, note) {
  const value = typeof control === "string" ? make("span", "", control) : control;
  const icon = value.matches("select") ? "down" : value.matches("input:not([type=checkbox], [type=range])") && "edit";
  return nest(
    make(value.matches("input, select") ? "label" : "div", "setting-row"),
    nest(make("span"), label, note ? nest(make("small"), note) : ""),
    value,
    icon ? glyph(icon) : "",
  );
}

/**
 * Rows that are folded under a title.
 * @param {string} title
 * @param {...HTMLElement} rows
 * @returns {HTMLDetailsElement}
 */
const settingGroup = (title, ...rows) =>
  nest(
    make("details", "setting-group"),
    nest(make("summary", "setting-row"), make("span", "", title), glyph("right")),
    ...rows,
  );

// ---- notices

/** @typedef {{text: string, href?: string, act?: () => unknown}} NoticeLink */

const NOTICE_ICONS = { red: "nopicture", amber: "warning", info: "alert" };

/** @returns {HTMLElement} */
const noticeBox = () => Object.assign(make("div", "notice"), { hidden: true });

/**
 * @param {HTMLElement} box
 * @param {"red" | "amber" | "info"} severity
 * @param {string} title if it is empty, the box is hidden
 * @param {string} [text]
 * @param {NoticeLink | null} [link]
 */
function setNotice(box, severity, title, text, link) {
  setHidden(box, !title);
  setAttribute(box, "data-tone", severity);
  setParts(box, JSON.stringify([severity, title, text, link]), () => [
    nest(make("b"), glyph(NOTICE_ICONS[severity]), title ?? ""),
    text ? make("p", "", text) : "",
    link?.act
      ? nest(onPressOf(make("button", "text-link", link.text), link.act), glyph("right"))
      : link
        ? textLink(link.text, link.href)
        : "",
  ]);
}

// ---- a list's detail panel

/**
 * A column beside the tab, or a cover over it in a narrow window. `empty` is shown in the column while the panel
 * is closed; without it, the column always shows the content.
 * @param {{label: string, close: () => unknown, empty?: string}} options
 * @returns {{root: HTMLElement, title: HTMLElement, subtitle: HTMLElement, body: HTMLElement, footer: HTMLElement, setOpen: (isOpen: boolean) => void}}
 */
function detailPanel({ label, close, empty }) {
  const [title, subtitle, body, footer] = [make("h2"), make("small"), make("div", "detail-body"), make("footer")];
  const header = nest(
    make("header"),
    nest(make("div"), title, subtitle),
    iconButton("close", "Close", () => close(), "icon"),
  );
  const placeholder = make("p", "detail-empty quiet", empty);
  const root = nest(
    make("section", empty ? "card detail" : "card detail permanent"),
    header,
    body,
    footer,
    placeholder,
  );
  let wasOpen = false;
  /** @type {HTMLElement | null} */
  let opener = null;
  root.tabIndex = -1;
  body.tabIndex = 0; // it scrolls
  root.setAttribute("aria-label", label);
  root.addEventListener(
    "keydown",
    (/** @type {KeyboardEvent} */ event) => {
      const isTyping = /** @type {{isTyped?: boolean}} */ (event.target).isTyped; // Escape then drops what was typed
      if (event.key === "Escape" && wasOpen && !isTyping && !root.querySelector(".popup[open]")) {
        close();
        wantRender();
      }
    },
    true,
  );

  /** @param {boolean} isOpen */
  function setOpen(isOpen) {
    const covers = isOpen && NARROW.matches;
    const hasContent = isOpen || !empty;
    const hadFocus = root.contains(document.activeElement);
    opener =
      isOpen && !hadFocus && root.parentNode.contains(document.activeElement)
        ? /** @type {HTMLElement} */ (document.activeElement)
        : opener;
    setHidden(root, NARROW.matches && !isOpen);
    root.classList.toggle("covers", covers);
    [header, body, footer].forEach((part) => setHidden(part, !hasContent));
    setHidden(placeholder, hasContent);
    for (const sibling of root.parentNode.children) {
      setAttribute(sibling, "inert", covers && sibling !== root ? "" : null);
    }
    if (isOpen && !wasOpen) {
      root.focus({ preventScroll: true });
    } else if (wasOpen && !isOpen && hadFocus) {
      opener?.focus({ preventScroll: true });
    }
    wasOpen = isOpen;
  }
  return { root, title, subtitle, body, footer, setOpen };
}
