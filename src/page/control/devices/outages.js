// outages.js - the recent outages of the device whose panel is open, from the log.
const deviceOutages = (() => {
  /** @typedef {{request: number, problem: Omit<LoggedProblem, "nodes" | "screens"> & {degraded?: boolean, nodes: OutageDevice[], screens: OutageDevice[]}}} OutageRow */
  /** @typedef {LoggedDevice & {label?: string, offline?: string, fallback?: boolean, uncontrolled?: boolean}} OutageDevice */

  const SHOWN_MAX = 5;
  const REQUESTS_MAX = 4; // the server ends each search of a long log early
  const SCREEN_WORDS = { consumer: "Screen", down: "No picture", glyph: "nopicture" };
  const USB_WORDS = { consumer: "USB port", down: "Not working", glyph: "warning" };

  const list = make("ul", "outages");
  const status = make("p", "quiet");
  const root = nest(make("section"), make("h3", "", "Recent outages"), list, status);

  /** @type {{key: string, words: typeof SCREEN_WORDS, ids: string[], rows: Map<number, OutageRow>, empty: string} | null} `empty` is shown without rows */
  let loaded = null;

  /** @param {DeviceEntry} entry */
  async function load({ key, table, group, device, wall }) {
    const ids = wall ? wallIds(wall) : [device.id];
    const mine = { key, words: group === "usb" ? USB_WORDS : SCREEN_WORDS, ids, rows: new Map(), empty: "Loading." };
    const query = new URLSearchParams({
      [table === "sources" ? "source" : "screen"]: wall ? "wall:" + wall.id : device.id,
      problems: "true",
      limit: String(SHOWN_MAX),
    });
    let answer;
    let requests = 0;
    loaded = mine;
    do {
      answer = await api("GET", "/log?" + query.toString().replaceAll("+", "%20"));
      // A row that the stream has brought meanwhile is newer.
      answer.rows
        ?.filter((/** @type {OutageRow} */ row) => !mine.rows.has(row.request))
        .forEach((/** @type {OutageRow} */ row) => mine.rows.set(row.request, row));
      query.set("before", answer.before);
    } while (answer.before && loaded === mine && mine.rows.size < SHOWN_MAX && ++requests < REQUESTS_MAX);
    mine.empty = answer.error
      ? "The log cannot be read. " + sentence(answer.text)
      : answer.before
        ? "None in the newest part of the log."
        : "None in the log.";
    wantRender();
  }

  onChange((/** @type {string} */ what, /** @type {OutageRow} */ row) => {
    if (what === "state") {
      loaded = null;
    } else if (
      what === "switch" &&
      row.problem &&
      [...row.problem.nodes, ...row.problem.screens].some(({ id }) => loaded?.ids.includes(id))
    ) {
      loaded.rows.set(row.request, row);
    }
  });

  /**
   * "Today 00:31", "Tue 19:04" or "12 Dec 16:20"
   * @param {number} time
   */
  function startText(time) {
    const dayOf = (/** @type {number} */ timestamp) => formatTime(timestamp, { dateStyle: "short" });
    const day =
      dayOf(time) === dayOf(serverNow())
        ? "Today"
        : formatTime(
            time,
            Math.abs(serverNow() - time) < 6 * DAY_S ? { weekday: "short" } : { day: "numeric", month: "short" },
          );
    return `${day} ${timeOfDayText(time)}`;
  }

  /**
   * The device's own fault, or else that of its source or of a wall's screen.
   * @param {OutageRow["problem"]} problem
   * @param {string} key
   */
  function causeText({ nodes, detail }, key) {
    const own = nodes.filter(({ id }) => loaded.ids.includes(id));
    const blamed = own.length > 0 ? own : nodes.filter(({ role }) => role === "source");
    if (blamed.length === 0 || !blamed[0].label) {
      return sentence(detail).slice(0, -1);
    }
    const [{ id, name, role, label, offline }] = blamed;
    const kind = role === "screen" ? loaded.words.consumer : "Source";
    const subject = blamed.length > 1 ? count(blamed.length, role) : id === key ? kind : nameText(name);
    return id === key && !offline ? label : subjectFaultText(subject, blamed[0]);
  }

  /** @type {(item: HTMLElement, row: OutageRow) => void} */
  function updateItem(item, { problem }) {
    const { began, ended, down, failures, degraded, nodes, screens } = problem;
    const [icon, start, cause, duration] = item.children;
    const affected = [...screens, ...nodes.filter(({ role }) => role === "source")].filter(({ id }) =>
      loaded.ids.includes(id),
    );
    const hadPicture =
      degraded || (affected.length > 0 && affected.every(({ fallback, uncontrolled }) => fallback || uncontrolled));
    setParts(icon, hadPicture ? "amber" : "red", () => [
      glyph(hadPicture ? "warning" : loaded.words.glyph),
      make("span", "unseen", hadPicture ? "Degraded" : loaded.words.down),
    ]);
    setAttribute(icon, "class", hadPicture ? "amber" : "red");
    setText(start, startText(began));
    setText(cause, causeText(problem, loaded.key) + (failures > 1 ? ` (${failures} times)` : ""));
    setText(duration, ended === null ? lastedText(Math.max(serverNow() - began, 0)) + " so far" : lastedText(down));
  }

  /** @param {DeviceEntry | undefined} entry */
  function render(entry) {
    if (!entry) {
      loaded = null;
      return;
    }
    if (loaded?.key !== entry.key) {
      load(entry);
    }
    const rows = [...loaded.rows.values()].sort((a, b) => b.request - a.request).slice(0, SHOWN_MAX);
    setRows(
      list,
      rows,
      (/** @type {OutageRow} */ row) => row.request,
      () => nest(make("li"), make("span"), make("span"), make("span"), make("span")),
      updateItem,
    );
    setText(status, rows.length > 0 ? "" : loaded.empty);
  }

  return { root, render };
})();
