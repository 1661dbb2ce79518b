// grid.js - the tab Grid: sources across, screens down. A room has a row too, which stands for its screens, and a joined wall has one row.
{
  const OPEN_SCREENS_MAX = 30; // a larger site starts with its first room open
  const PAGE_ROWS = 10;
  const QUEUE_MS = 3600 * 1000; // an older queue does not outlast a reconnection
  const SEVERITY_ICONS = { red: "nopicture", amber: "warning", off: "power" };

  const held = new Map(); // screen -> source, until Take
  const opened = new Map(); // room -> whether it is open, where somebody has said so
  const view = {};
  let drops = 0; // how often the held cells were discarded
  let queuedAt = 0; // by the wall clock, which goes on while a tablet sleeps
  let columns = []; // ids of sources; null is "No source"
  let tabStop = null; // the cell that Tab goes to
  let pointed = null; // the cell under the mouse or the keyboard

  const isOpen = (room) => opened.get(room.name) ?? (model.screens.size <= OPEN_SCREENS_MAX || room === roomList()[0]);
  const sourceAt = (cell) => columns[cell.cellIndex - 1];

  // The screens that a cell switches. "No source" for a room leaves its USB ports alone, and a wall switches whole or not at all.
  function targetsOf({ screen, screens, wall }, source) {
    return areTooMany(screens, source) || (wall && screens.some((one) => misfitText(one, source))) ? [] : screens.filter((one) => !misfitText(one, source) && (screen || source !== null || isPicture(one)));
  }

  // ---- pressing

  function press(cell) {
    const { row } = cell.parentNode;
    const source = sourceAt(cell);
    const ids = idsOf(targetsOf(row, source));
    const unable = idsOf(undecodable(row.screens, source));
    if (!maySwitch()) {
      say("Not switched", model.me.role === "viewer" ? "This account cannot switch screens." : "Connection lost. Try again.", "bad");
    } else if (ids.length === 0) {
      say("Not switched", `${row.name}: ${(!areTooMany(row.screens, source) && row.screens.map((one) => misfitText(one, source)).find(Boolean)) || "switch its USB ports individually"}.`, "bad");
    } else if (view.hold.checked) {
      hold(ids, unable, source);
    } else {
      // The result names the screens that are left out.
      switchLines([...ids, ...unable].map((screen) => ({ screen, source })));
    }
  }

  // The lock that would refuse a switch of this screen. A joined wall switches whole or not at all.
  function lockOn(id) {
    const wall = wallOf(id);
    return (wall && isOneTile(wall) ? wallScreens(wall) : [model.screens.get(id)]).find(lockedOut)?.lock;
  }

  // A second press takes the screens out of the queue.
  function hold(ids, unable, source) {
    const free = ids.filter((id) => !lockOn(id));
    const isHeld = free.length > 0 && free.every((id) => held.get(id) === source);
    const leftOut = [...ids.filter(lockOn), ...unable].map((screen) => ({ screen }));
    const reasonOf = ({ screen }) => misfitText(model.screens.get(screen), source) ?? "locked by " + lockText(lockOn(screen));
    ids.forEach((id) => isHeld || lockOn(id) ? held.delete(id) : held.set(id, source));
    queuedAt = Date.now();
    unsay();
    if (free.length === 0) {
      say("Not queued", linesText(leftOut, reasonOf), "waiting");
    } else if (!isHeld && leftOut.length > 0) {
      say(idleWords()[0], linesText(leftOut, (line) => reasonOf(line) + ", not queued"), "waiting");
    }
  }

  function activate(cell) {
    if (cell.cellIndex > 0) {
      press(cell);
    } else if (!cell.parentNode.row.screen) {
      fold(cell);
    }
  }

  function fold(cell) {
    const { room } = cell.parentNode.row;
    opened.set(room.name, !isOpen(room));
    cell.closest("tbody").rows[0].cells[cell.cellIndex].focus();
    wantRender();
  }

  const heldLines = () => [...held].map(([screen, source]) => ({ screen, source }));

  function dropHeld() {
    held.clear();
    drops++;
    wantRender();
  }

  /** @param {Line} line */
  function stillApplies({ screen, source }) {
    const exists = model.screens.has(screen) && (source === null || model.sources.has(source));
    return exists && !lockOn(screen) && !misfitText(model.screens.get(screen), source);
  }

  // The page has missed changes. After a night's sleep, Take would apply choices made for another situation.
  function reviewHeld() {
    const stale = heldLines().filter((line) => !stillApplies(line));
    if (Date.now() - queuedAt > QUEUE_MS) {
      if (held.size > 0) {
        say("Queue cleared", "The page has reconnected. Select the changes again.", "waiting");
      }
      dropHeld();
    } else if (stale.length > 0) {
      stale.forEach(({ screen }) => held.delete(screen));
      say("Removed from the queue", linesText(stale, () => "this change is no longer possible"), "waiting");
    }
  }

  onChange((what) => what === "state" && reviewHeld());

  // What the server did not take stays held.
  async function sendHeld() {
    const lines = heldLines();
    const dropsBefore = drops;
    held.clear();
    if ((await switchLines(lines)).error && drops === dropsBefore) {
      lines.forEach(({ screen, source }) => held.has(screen) || held.set(screen, source));
    }
  }

  function handleCellKey(event) {
    const cell = event.target;
    const rows = [...view.table.rows].slice(1);
    const within = (list, index) => list[Math.max(0, Math.min(index, list.length - 1))];
    const [y, x] = [cell.parentNode.rowIndex - 1, cell.cellIndex];
    const goal = {
      ArrowUp: [y - 1, x], ArrowDown: [y + 1, x], ArrowLeft: [y, x - 1], ArrowRight: [y, x + 1],
      PageUp: [y - PAGE_ROWS, x], PageDown: [y + PAGE_ROWS, x], Home: [y, 1], End: [y, columns.length],
    }[event.key];
    if (event.ctrlKey || event.metaKey || event.altKey || !(goal || event.key === "Enter" || event.key.length === 1)) {
      return;
    }
    event.preventDefault();
    if (goal) {
      within(within(rows, goal[0]).cells, goal[1]).focus();
    } else if (event.key === "Enter") {
      activate(cell);
    } else if (event.key === " ") {
      fold(cell);
    } else {
      findByTyping(event, rows.map(({ cells, row }) => Object.assign(cells[x], { findBy: row.title })));
    }
    document.activeElement.scrollIntoView({ block: "nearest", inline: "nearest" });
  }

  function key(event) {
    if (event.key === "Escape") {
      dropHeld();
    } else if ((event.ctrlKey || event.metaKey) && event.key === "z" && held.size === 0 && mayUndo() && !event.repeat) {
      undo();
    }
  }

  // ---- drawing

  function renderCell(cell, row, source) {
    const showing = row.screens.filter((screen) => screen.shows === source);
    const severities = showing.map(deviceSeverity);
    const severity = ["red", "amber", "off"].find((one) => severities.includes(one)) ?? null;
    const isMixed = severities.some((one) => one !== severity);
    const coming = row.screens.filter((screen) => held.get(screen.id) === source || askedOf(screen)?.source === source);
    const added = coming.filter((screen) => screen.shows !== source).length;
    const isShown = showing.length > 0;
    const mark = coming.length > 0 ? "asked" : isShown && (SEVERITY_ICONS[severity] ?? "done");
    const sums = row.screen && [0, row.screens.length].includes(showing.length) ? "" : [showing.length, added && "+" + added].filter(Boolean).join(" ");
    const label = [sums, isShown && "current source", showing.find(hasProblem)?.verdict.label, severity === "off" && !isMixed && "off", mark === "asked" && "switch pending"].filter(Boolean).join(", ");
    setAttribute(cell, "class", (isShown ? "grid-set" : "") + (mark === "asked" ? " grid-asked" : "") + (isMixed ? " grid-mixed" : ""));
    setAttribute(cell, "data-tone", severity);
    setAttribute(cell, "aria-label", label || null);
    setUsable(cell, targetsOf(row, source).length > 0);
    setStyle(cell, "--colour", isShown ? colourOf(source) : "");
    setParts(cell, label + mark, () => mark ? [sums || glyph(mark)] : []);
  }

  function renderRowHead(head, { room, screen, wall, title }) {
    const fault = screen && hasProblem(screen);
    const name = make("span", "cut wraps");
    const note = make("span", "cut wraps");
    setCutText(name, screen ? title : `${title} (${room.screens.length})`);
    const remark = nest(make("small"), screen?.lock ? glyph("locked") : "", note);
    setAttribute(remark, "data-tone", wall && wallTrouble(wall) ? "amber" : screen ? deviceSeverity(screen) : null);
    setCutText(note, (wall && wallTrouble(wall)) || (fault && !isOnFallback(screen) ? screen.verdict.label : screen?.lock ? nameText(screen.lock.by)
      : (screen && tvStateOf(screen)?.label) ?? (wall ? wallShapeText(wall) : "")));
    setAttribute(head, "aria-expanded", screen ? null : isOpen(room));
    head.replaceChildren(nest(make("div"), screen ? "" : glyph(isOpen(room) ? "down" : "right"), name, remark));
  }

  // Only a row that has changed is drawn: there may be ten thousand cells.
  function renderRow(element, row) {
    const signature = JSON.stringify([isOpen(row.room), row.wall, row.screens.map((screen) =>
      [screen.shows, deviceSeverity(screen), screen.verdict?.code, askedOf(screen), String(held.get(screen.id)), screen.lock?.by, tvStateOf(screen), screen.decodes, screen.system, screen.network])]);
    if (element.signature !== signature || element.row.room !== row.room) {
      setRows(element, [undefined, ...columns], (source) => source,
        (source) => Object.assign(make(source === undefined ? "th" : "td"), { tabIndex: -1 }, source === undefined && { scope: "row" }),
        (cell, source) => source === undefined ? renderRowHead(cell, row) : renderCell(cell, row, source));
    }
    Object.assign(element, { row, signature });
  }

  function makeRoom() {
    const body = make("tbody");
    const point = (cell) => { pointed = cell; wantRender(); };
    body.addEventListener("click", (event) => event.target.matches("td, th") && activate(event.target));
    body.addEventListener("keydown", handleCellKey);
    body.addEventListener("focusin", ({ target }) => { setTabStop(target); point(target); });
    body.addEventListener("mousemove", ({ target }) => target === pointed || point(target.closest("td, th")));
    body.addEventListener("mouseleave", () => point(null));
    return body;
  }

  function renderRoom(body, room) {
    const rowOf = (one) => one.rows ? { room, wall: one, screen: wallLead(one), screens: wallScreens(one), title: wallName(one), name: wallName(one) }
      : { room, screen: one, screens: [one], title: shortName(one), name: screenName(one.id) };
    const rows = () => [...new Set(room.screens.map((screen) => wallOf(screen.id) && isOneTile(wallOf(screen.id)) ? wallOf(screen.id) : screen))].map(rowOf);
    setRows(body, [{ room, screens: room.screens, title: room.title, name: room.title }, ...(isOpen(room) ? rows() : [])],
      (row) => row.wall ? wallWord(row.wall) : row.screen?.id, (row) => make("tr", row.screen ? "" : "grid-room"), renderRow);
  }

  function renderColumnHead(head, id) {
    const source = model.sources.get(id);
    setCutText(head.firstChild, id === undefined ? "Screen" : sourceName(id));
    setStyle(head.children[1], "visibility", source ? "" : "hidden");
    setStyle(head.children[1], "--colour", colourOf(id));
    setText(head.lastChild, source && (source.look !== "ok" || !sourceState(source).picture) ? sourceState(source).label : "");
    setAttribute(head.lastChild, "data-tone", source ? deviceSeverity(source) : null);
  }

  function renderCursor() {
    pointed = pointed?.isConnected ? pointed : null;
    const heads = pointed ? [pointed.parentNode.cells[0], view.head.cells[pointed.cellIndex]] : [];
    [...view.pointedHeads ?? [], ...heads].forEach((head) => head.classList.toggle("grid-pointed", heads.includes(head)));
    view.pointedHeads = heads;
    if (!tabStop?.isConnected && view.table.rows.length > 1) {
      setTabStop(view.table.rows[1].cells[1]);
    }
  }

  function setTabStop(cell) {
    tabStop?.setAttribute("tabindex", -1);
    tabStop = Object.assign(cell, { tabIndex: 0 });
  }

  function idleWords() {
    if (held.size > 0) {
      return [screenCountText([...held.keys()]) + " queued: press Take", linesText(heldLines())];
    }
    if (pointed) {
      const { screen, screens, name } = pointed.parentNode.row;
      return [name + (pointed.cellIndex > 0 ? " \u2190 " + sourceName(sourceAt(pointed)) : ""),
        screen ? sentencesOf(screen) : "Current sources: " + fewText(screens.map((one) => sourceName(one.shows)))];
    }
    if (roomList().length === 0) {
      return ["No screens yet", "They appear here automatically once they are online"];
    }
    return maySwitch() ? ["Select a cell to switch a screen", view.hold.checked ? "Changes apply when you press Take" : "Changes apply immediately"]
      : ["View only", "This account cannot switch screens"];
  }

  function render() {
    const before = String(columns);
    columns = [...idsOf(sourceList()), null];
    if (String(columns) !== before) {
      guardControl(view.table); // the press guard watches only its rows
    }
    held.forEach((source, id) => (model.screens.has(id) && columns.includes(source)) || held.delete(id));
    setStyle(view.table, "--columns", columns.length);
    setRows(view.head, [undefined, ...columns], (id) => id, () => nest(make("th"), make("div", "cut wraps"), sourceMark(null), make("small")), renderColumnHead);
    setRows(view.table, [{}, ...roomList()], (room) => room.name, (room) => room.screens ? makeRoom() : nest(make("thead"), view.head),
      (body, room) => room.screens && renderRoom(body, room));
    renderCursor();
    setHint(idleWords().join(". ").replaceAll("\n", "; "));
    setUsable(view.send, maySwitch() && held.size > 0);
    setUsable(view.undo, mayUndo());
    setStyle(view.undo, "visibility", held.size > 0 ? "hidden" : ""); // it would seem to take back a queued change
  }

  function build(root, head) {
    Object.assign(view, { hold: switchInput(), send: button("Take", sendHeld, "primary"), undo: iconButton("undo", "Undo", () => undo(), "raised"),
      table: make("table"), head: make("tr") });
    view.table.setAttribute("role", "grid");
    view.table.setAttribute("aria-label", "Screens and sources");
    view.hold.addEventListener("change", dropHeld);
    head.tools.append(labelled("Queue changes", view.hold), view.send, view.undo);
    nest(root, nest(make("div", "card grid-frame"), view.table),
      make("p", "quiet grid-keys", "Keyboard: arrows move, Enter switches, Space collapses a room, typing t7 finds TV 7, Escape clears the queue."));
  }

  addEventListener("beforeunload", (event) => held.size > 0 && event.preventDefault());
  addTab({ id: "grid", title: "Grid", build, render, key });
}
