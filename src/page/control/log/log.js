// log.js - the tab Log. The server decides what a search finds, also among new entries.
{
  const ROWS_STEP = 100; // that are shown at first, and added by "Load more"
  const ROWS_MAX = 2000;
  const READ_ROWS = 500; // in one call, at most
  const CSV_LINES_MAX = 200000;
  const TYPING_MS = 250;
  const SENT = ["saved", "active", "pending", "error", "waiting", "unanswered"];
  const SURFACES = { socket: "command line", videohub: "Videohub", line: "line protocol", network: "direct", schedule: "schedule", presentation: "after its end", takeover: "after 12 hours" };

  const FILTERS = [{ id: "all", title: "All entries" }, { id: "failed", title: "Failures only" }, { id: "problems", title: "Outages only" }];

  const view = { filter: "all" };
  // {query, rows: request -> row, limit, hasMore, isReading, problem, after, streamed}; null while the tab is hidden.
  // The server has yet to be asked about the requests above `after`. `streamed` has the rows that arrive during a call.
  let search = null;
  let shown = []; // the rows on the page
  let timer = 0;

  const isSwitch = (row) => ["switch", "salvo", "undo"].includes(row.what);
  const hasFailed = (row) => row.past_lock || row.failed || row.what === "schedule" || row.lines.some((line) => line.failed);
  const canGoBack = (row) => !row.takeover && row.lines.some((line) => SENT.includes(line.outcome) && !line.follower &&
    (isSettingResult(line) ? isChange(line) : line.source !== line.before || !isSameTile(line.tile, line.before_tile)));
  // A wall's name also stands for its screens when they are split.
  const loggedChangeText = (/** @type {Line} */ line) => line.tile ? `${lineSourceName(line)} as a ${layoutText(line.tile)} video wall` : changeText(line);
  const whoOf = (row) => row.account ?? row.sender ?? (row.presentation ? "Presentation by " + row.presentation.presenter : "yoke");
  const whereOf = (row) => row.panel ?? (row.schedule && row.surface === "schedule" ? "schedule " + row.schedule : [SURFACES[row.surface], row.address].filter(Boolean).join(", "));
  const userText = (row) => row.sender && !row.account ? senderText(row, screenName) : nameText(whoOf(row));
  const titleOf = (row) => ["edit", "deferral", "problem", "silence", "alerts", "backup", "adoption", "box"].includes(row.what) ? capitalised(plain(row.summary))
    : row.takeover ? `${row.takeover === "end" ? "Ended" : "Started"} ${row.salvo ? "takeover " + nameText(row.salvo) : "a takeover"}`
    : { salvo: (row.salvo ? "Ran preset " + nameText(row.salvo) : "Ran a preset") + (row.late || row.delayed ? `, due at ${timeText(row.due)}` : ""),
      schedule: row.due && `Run due at ${timeText(row.due)}`, switch: row.lines.every(isTuning) ? "Channel" : row.lines.every(isSettingResult) ? "Settings" : "Switch", undo: "Undo", lock: "Lock", unlock: "Unlock" }[row.what];
  const newestFirst = (rows) => [...rows.values()].sort((a, b) => b.request - a.request);

  // ---- searching

  function currentQuery() {
    const words = view.words.value.trim();
    return { ...(words && { q: words }), ...(view.filter !== "all" && { [view.filter]: true }) };
  }

  const passesFilter = ({ failed, problems }, row) => (!failed || hasFailed(row)) && (!problems || row.problem);

  // Gives pages of matching rows to handle(rows), newest first, while it returns true. Resolves to the last answer.
  // The server limits the time of each call, so a page can be short or empty although older rows match.
  async function readLog(filter, wanted, handle) {
    let answer = {};
    do {
      const query = Object.entries({ ...filter, limit: Math.min(wanted(), READ_ROWS), ...(answer.before && { before: answer.before }) });
      answer = await api("GET", "/log?" + String(new URLSearchParams(query)).replaceAll("+", "%20"));
    } while (!answer.error && handle(answer.rows) && answer.before);
    return answer;
  }

  function keep(mine, rows) {
    for (const row of rows) {
      mine.rows.set(row.request, row);
      // A problem or an edit has the names that its devices had then. Older rows come later, and do not replace a name.
      const named = [...row.problem?.nodes ?? [], ...row.problem?.screens ?? [], ...row.device ? [row.device] : []];
      named.filter(({ id }) => !findDevice(id) && !model.former.has(id)).forEach((gone) => model.former.set(gone.id, gone));
    }
    for (const row of newestFirst(mine.rows).slice(mine.limit)) {
      mine.rows.delete(row.request);
      mine.hasMore = true;
    }
  }

  async function load(mine) {
    const { after } = mine;
    let wanted = mine.limit + 1;
    Object.assign(mine, { after: Infinity, streamed: new Map() });
    const answer = await readLog({ ...mine.query, ...(after > 0 && { after }) }, () => wanted, (rows) => {
      const found = rows.map((row) => mine.streamed.get(row.request) ?? row).filter((row) => passesFilter(mine.query, row)); // the stream's are newer
      keep(mine, found);
      wanted -= found.length;
      return mine === search && wanted > 0;
    });
    Object.assign(mine, { isFresh: mine.isFresh || mine.isReading, isReading: false, streamed: null, problem: answer.error && answer.text });
    if (answer.error) {
      mine.after = Math.min(mine.after, after); // tried again with the next new row
    } else if (mine === search && mine.after < Infinity) {
      load(mine);
    }
    wantRender();
  }

  function find(limit = ROWS_STEP) {
    clearTimeout(timer);
    search = { query: currentQuery(), rows: new Map(), limit, isReading: true, after: 0 };
    load(search);
    wantRender();
  }

  onChange((what, row) => {
    if (search && what === "state") {
      find(search.limit);
    } else if (search && what === "switch") {
      search.streamed?.set(row.request, row);
      // A row that the server has found stays, unless it was listed for a failure that is gone.
      if (!passesFilter(search.query, row)) {
        search.rows.delete(row.request);
      } else if (!search.query.q || search.rows.has(row.request)) {
        keep(search, [row]);
      } else {
        search.after = Math.min(search.after, row.request - 1);
        if (!search.streamed) {
          load(search);
        }
      }
    }
  });

  // ---- CSV

  // A spreadsheet would run a name that looks like a formula.
  const csvLine = (values) => values.map((value) => `"${String(value ?? "").replace(/^\s*[=+\-@]/, "'$&").replaceAll('"', '""')}"`).join(",") + "\r\n";

  function csvLinesOf(row) {
    const lines = row.problem ? problemCsvLines(row) : row.lines.map((line) => isSettingResult(line) ? { ...line, source: null, before: null } : line);
    return (lines.length > 0 ? lines : [{}]).map((line) => csvLine([
      new Date(row.time * 1000).toISOString(), row.request, whoOf(row), row.panel, row.surface, row.address, row.what, row.salvo,
      line.screen, model.screens.get(line.screen)?.name, line.source, model.sources.get(line.source)?.name,
      line.before, line.outcome, line.text ?? (row.what === "box" && row.text ? `${row.summary}: ${row.text}` : row.text ?? row.summary), row.past_lock, line.set && settingsText(line.set), line.was && settingsText(line.was), row.schedule,
      line.tile && `${layoutText(line.tile)} ${tileText(line.tile)}`]));
  }

  async function saveCsv() {
    const lines = [];
    say("Loading the log", "", "busy");
    const answer = await readLog(currentQuery(), () => READ_ROWS, (rows) => {
      rows.forEach((row) => lines.push(...csvLinesOf(row)));
      return lines.length < CSV_LINES_MAX;
    });
    if (answer.error) {
      say("Export failed", sentence(answer.text), "bad");
      return;
    }
    const head = "\ufefftime,request,who,panel,surface,address,what,salvo,screen,screen_name,source,source_name,before,outcome,text,past_lock,settings,settings_before,schedule,tile\r\n";
    URL.revokeObjectURL(view.file);
    view.file = URL.createObjectURL(new Blob([head, lines.join("")], { type: "text/csv" }));
    Object.assign(make("a"), { href: view.file, download: "yoke-log.csv" }).click();
    say("Exported yoke-log.csv", count(lines.length, "line") + (answer.before ? " (newest only). Narrow the search to export older entries." : ""), "good");
  }

  // ---- drawing

  // In the past tense, and not from what the screen does today.
  function failureText(line, isScheduled) {
    const texts = isSettingResult(line) ? { waiting: "offline, change queued", unanswered: "no response" }
      : { superseded: REJECTION_TEXTS.get("superseded"), waiting: "offline, switch queued", unanswered: "no response", pending: "no picture at the time" };
    return line.outcome === "superseded" && line.text && isScheduled ? plain(line.text) : texts[effectiveOutcome(line)] ?? refusalText(line);
  }

  // [bold, small, severity]
  function answerOf(row) {
    const { lines } = row;
    if (row.problem) {
      return problemResult(row.problem);
    }
    if (row.presentation && !isSwitch(row)) {
      const { reason } = row.presentation;
      return [reason ? "Ended" : "Started", sentence(lines[0].text), reason && reason !== "stopped" ? "waiting" : "good"];
    }
    if (row.what === "lock") {
      return ["Locked until " + timeText(lines[0].until), plain(lines[0].reason ?? "")];
    }
    if (row.what === "adoption") {
      return row.failed ? ["Not adopted", "", "bad"] : ["Adopted", "", "good"];
    }
    if (row.what === "box") {
      return row.failed ? ["Failed", sentence(withFieldLabel(row).text ?? ""), "bad"] : ["Done", "", "good"];
    }
    if (row.what === "schedule") {
      return ["Not run", sentence(row.text), "bad"];
    }
    if (!isSwitch(row)) {
      return row.what === "unlock" ? ["Unlocked", fewText(lines.filter((line) => line.by !== row.account).map((line) => plain(line.text)))] : [row.test ? "" : "Saved", ""];
    }
    const reasonOf = (line) => failureText(line, Boolean(row.schedule));
    const failed = withoutRepeats(lines.filter(reasonOf));
    const dark = darkLines(lines);
    const faulty = faultyLines(lines);
    const details = [lines.length === 1 ? capitalised(reasonOf(lines[0]) ?? "") : linesText(failed, reasonOf), darkText(dark),
      linesText(faulty, doubtText), linesText(cautionedLines(lines), (line) => line.caution.label),
      linesText(unseenLines(lines), () => "the TV is off")].filter(Boolean).join("\n");
    if (row.past_lock || !details) {
      return row.past_lock ? ["Lock bypassed", details, "bad"] : ["Done", linesText(lines.filter(isSkipped), skippedText), "good"];
    }
    return [lines.some(refusalText) ? failureHeading(lines) : lines.every(isSettingResult) ? "Saved" : "Switched", details,
      dark.length + faulty.length > 0 || failed.some((line) => verdictOf(line).severity === "bad") ? "bad" : "waiting"];
  }

  function renderRow(element, row) {
    const [when, who, what, show, answer, actions] = element.cells;
    setText(when.firstChild.firstChild, timeText(row.time, true));
    setText(when.firstChild.lastChild, row.clock_ahead_ms ? "Server clock " + clockErrorText(row.clock_ahead_ms / 1000) : "");
    setUsable(actions.firstChild, maySwitch());
    const isDark = Boolean(row.problem) && isStillDark(row.problem);
    if (element.row === row && element.names === ordered() && element.isDark === isDark) {
      return;
    }
    Object.assign(element, { row, names: ordered(), isDark });
    const screens = screensText(row.problem ? idsOf(row.problem.screens) : row.lines.flatMap((line) => row.presentation && !isSwitch(row) ? line.screens ?? [] : line.screen));
    const sources = isSwitch(row) ? [...groupBy(row.lines.filter((line) => !isSettingResult(line)), (line) => line.source_hidden ?? line.source).values()].map(([line]) => line)
      : row.presentation ? [{ source: row.lines[0].screen }]
      : (row.problem?.nodes ?? []).filter(({ role }) => role === "source").map(({ id }) => ({ source: id }));
    const [bold, small, severity] = answerOf(row);
    who.replaceChildren(make("b", "", userText(row)), make("small", "", nameText(whereOf(row))));
    what.replaceChildren(titleOf(row), make("small", "", sources.length > 1 || row.lines.some((line) => line.set || line.tile) ? linesText(row.lines, loggedChangeText) : screens));
    show.replaceChildren(...(sources.length > 2 ? [count(sources.length, "source")] : sources.map((line) => nest(make("span", "log-source"), model.sources.has(line.source) ? sourceMark(line.source) : "", lineSourceName(line)))));
    answer.replaceChildren(make("span", isDark ? "verdict red" : "verdict", bold), make("small", "", small));
    setAttribute(answer.firstChild, "data-severity", severity ?? null);
    setHidden(actions.firstChild, !canGoBack(row));
  }

  function idleWords() {
    if (search.isReading || search.problem) {
      return search.isReading ? ["Loading the log"] : ["Cannot load the log", sentence(search.problem)];
    }
    if (shown.length === 0) {
      return ["No matching entries", "Searched the entire log"];
    }
    return [(search.hasMore ? "Latest " : "") + count(shown.length, "entry", "entries"),
      search.limit < ROWS_MAX ? "Revert restores sources and settings" : "Search or export to see older entries"];
  }

  function render() {
    // A new row must not push another button under a mouse that is about to press.
    const isAimedAt = matchMedia("(hover: hover)").matches && !frame.said && view.list.body.querySelector("button:hover");
    if (!search.isReading && (search.isFresh || !isAimedAt)) {
      shown = newestFirst(search.rows);
      search.isFresh = false;
    }
    setRows(view.list.body, shown, (row) => row.request,
      (row) => view.list.row(nest(make("div"), make("span"), make("small")), "", "", "", "", button("Revert", () => undo(row.request), "link")), renderRow);
    setHidden(view.older, !search.isReading && !(search.hasMore && search.limit < ROWS_MAX));
    setUsable(view.older, !search.isReading);
    renderSegments(view.filters, FILTERS, view.filter, chooseFilter);
    setHint(idleWords().join(". "));
  }

  function chooseFilter(filter) {
    view.filter = filter;
    find();
  }

  function build(root, head) {
    const field = searchField("Screen, source or user");
    Object.assign(view, {
      words: Object.assign(field.input, { maxLength: 200 }),
      filters: segments("Filter"),
      list: listTable("Entries", ["Time", "User", "Action", "Source", "Result", ""]),
      older: button("Load more", () => find(search.limit + ROWS_STEP)),
    });
    view.list.root.append(view.older);
    head.tools.append(field.root, iconButton("download", "Export CSV", saveCsv, "raised"));
    root.append(nest(make("div", "card log"), view.filters, view.list.root));
    view.words.addEventListener("input", () => {
      clearTimeout(timer);
      timer = setTimeout(find, TYPING_MS);
    });
  }

  function hide() {
    clearTimeout(timer);
    search = null;
  }

  addTab({ id: "log", title: "Log", build, render, show: find, hide });
}
