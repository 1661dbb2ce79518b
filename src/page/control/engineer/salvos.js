// salvos.js - the tab Salvos: editor, recording, dry run and report. Each change is saved at once.
{
  const RECENT_ROWS_MAX = 20;

  const recentRows = []; // of salvos in the log: the stream can bring a later outcome before the answer has come
  const view = {};
  let chosen = {}; // {name, otherName}: around a new name, the stream may be ahead of the answer or behind it
  let report = null; // {isDry, request, lines, time}

  const current = () => model.salvos.get(chosen.name) ?? model.salvos.get(chosen.otherName);
  const hasPattern = (salvo) => salvo.lines.some(({ screen }) => isPattern(screen) && screen !== "*");
  const screensOf = (salvo) => [...new Set(salvo.lines.flatMap(screensOfLine))].filter((id) => model.screens.has(id));
  const sizeText = (salvo) => hasPattern(salvo) ? "Screens matching a pattern" : count(screensOf(salvo).length, "screen");
  const mayEdit = (salvo) => mayOperate() && (hasAllRooms() || !salvo.lines.some(({ screen }) => isPattern(screen)));
  const isInRow = (line, row) => row?.lines.some((own) => own.screen === line.screen && actionOf(own) === actionOf(line));
  const showsSchedules = () => location.hash === "#salvos/schedules";

  function choose(name) {
    chosen = { name };
    report = null;
    location.hash = "salvos";
    unsay();
  }

  function openSchedules() {
    location.hash = "salvos/schedules";
    unsay();
  }

  // ---- editing

  function edit(text, change) {
    const salvo = chosen;
    report = null;
    return saveEdit(text, () => changeRecord(pathOf("salvos", salvo.name), change));
  }

  // The server saves no line of a device that it has forgotten, so those go too.
  function editLines(text, change) {
    const exists = ({ screen, source }) => (namesSeveral(screen) || model.screens.has(screen)) && (!source || model.sources.has(source));
    return edit(text, ({ lines }) => ({ lines: change(splitWallLines(lines)).filter(exists) }));
  }

  function rename(name) {
    const salvo = Object.assign(chosen, { otherName: name });
    return saveEdit(`Renamed to ${nameText(name)}.`, async () => {
      const answer = await api("PUT", pathOf("salvos", salvo.name), { name });
      Object.assign(salvo, { otherName: salvo.name }, !answer.error && { name: answer.name });
      return answer;
    });
  }

  function create() {
    const field = newNameInput("Match day");
    askForLine("New preset", [labelled("Name", field)], null, async (ids, target) => {
      const name = field.value.trim();
      const lines = linesWith([], ids, target);
      const answer = await saveEdit(`Created preset ${nameText(name)}. Its button is on the Screens tab.`,
        () => api("PUT", pathOf("salvos", name), { create: true, lines, ask: lines.some((line) => line.source === null || line.set?.power === "off") }));
      if (!answer.error) {
        [chosen, report] = [{ name: answer.name }, null];
        location.hash = "salvos";
      }
      return answer;
    });
  }

  // Without a row it adds one. A row whose screens stay keeps its words and its place.
  function changeRow(row) {
    askForLine(row ? row.title : "Add screens", [], row, (ids, target) => editLines("The change takes effect when you run the preset.", (lines) =>
      !target.current && !target.tiles && row?.ids.length === ids.length && ids.every((id) => row.ids.includes(id) && canDecode(model.screens.get(id) ?? {}, target.source))
        ? lines.map((line) => isInRow(line, row) ? { screen: line.screen, ...target } : line)
        : linesWith(lines.filter((line) => !isInRow(line, row)), ids, target)));
  }

  function removeRow(row) {
    editLines(`Removed: ${row.title}.`, (lines) => lines.filter((line) => !isInRow(line, row)));
    view.add.focus();
  }

  function record() {
    const picker = screenPicker(screensOf(current()));
    const settings = checkbox(current().lines.some((line) => line.set));
    openDialog("Record " + nameText(chosen.name), [make("p", "", "Overwrite this preset with the current sources of the selected screens."),
      labelled("Also record power, volume and mute", settings), picker.root],
    "Record", () => edit(`Recorded: ${screensText(picker.picked())}.`, () => ({ record: picker.picked(), settings: settings.checked })));
  }

  function remove() {
    const schedules = schedulesOf(current().name).map(({ name }) => nameText(name));
    confirmDelete("salvos", chosen.name, "Panels and timers will no longer be able to run this preset. No screens are switched." +
      (schedules.length > 0 ? ` These schedules will stop working: ${fewText(schedules)}.` : ""));
  }

  // ---- running

  async function run(isDry) {
    const salvo = chosen;
    await lastEdit;
    const time = serverNow();
    const answer = await (isDry ? api("POST", pathOf("salvos", salvo.name) + "/run", { dry: true, partial: true }) : runSalvo(salvo.name));
    if (answer.error && isDry) {
      say("Dry run failed", sentence(answer.text), "bad");
    } else if (!answer.error && salvo === chosen) {
      report = { isDry, time, request: answer.request, lines: recentRows.find((row) => row.request === answer.request)?.lines ?? answer.results };
      unsay();
    }
  }

  onChange((what, row) => {
    if (what === "switch" && row.what === "salvo") {
      recentRows.unshift(row);
      recentRows.splice(RECENT_ROWS_MAX);
      if (row.request === report?.request) {
        report.lines = row.lines;
      }
    }
  });

  // ---- drawing

  function renderReport({ isDry, lines, time }) {
    const judged = lines.map((line) => ({ ...line, ...verdictOf(line, isDry) })).sort((a, b) => a.rank - b.rank);
    const groups = groupBy(judged, (line) => JSON.stringify([line.text, line.set ?? line.source, wallSuffix(line)]));
    const sums = [...groupBy(judged.filter((line) => line.short), (line) => line.short)].map(([short, group]) => `${new Set(group.map((line) => line.screen)).size} ${short}`).join(", ");
    const failed = lines.filter(refusalText).length;
    setParts(view.report.body, JSON.stringify(judged), () => [...groups.values()].map((group) => {
      const verdict = nest(make("span", "verdict"), glyph(group[0].glyph), " " + group[0].text);
      setAttribute(verdict, "data-severity", group[0].severity);
      return view.report.row(make("b", "", screensText(group.map((line) => line.screen))),
        group[0].set ? capitalised(settingsText(group[0].set)) : nest(make("span"), sourceChip(group[0].source), wallSuffix(group[0])), verdict);
    }));
    if (isDry) {
      showAnswer(view.box, "Dry run: nothing was switched", sums + ".", "busy");
    } else {
      showAnswer(view.box, failed ? failureHeading(lines) : "Done",
        `${sums || count(new Set(lines.map((line) => line.screen)).size, "screen")}. Run at ${timeText(time, true)}.`, failed ? "bad" : judged[0].severity === "waiting" ? "busy" : "good");
    }
  }

  function renderLines(salvo) {
    const rows = rowsOfSalvo(salvo);
    const others = screenList().filter(isPicture).length - screensOf(salvo).filter((id) => isPicture(model.screens.get(id))).length;
    const createRow = () => {
      const element = view.lines.row(make("b"), "", "", toolbar(button("Edit", () => changeRow(element.row)),
        button("Remove", ({ detail }) => detail > 1 || removeRow(element.row)))); // a double click would remove the next row too
      return element;
    };
    setRows(view.lines.body, rows, (row) => row.key, createRow, (element, row) => {
      const [screens, show, now, actions] = Object.assign(element, { row }).cells;
      const [line] = row.lines;
      const shown = row.ids.filter((id) => model.screens.has(id)).map((id) => sourceName(model.screens.get(id).shows));
      setText(screens.firstChild, row.title);
      if (hasNewInputs(show, ordered(), salvo)) {
        show.replaceChildren(line.previous ? "Previous source" : hasRoute(line) ? sourceChip(line.source) : "", line.tile ? wallSummary(row.lines) : "",
          make("div", "", capitalised(settingsText(line.set ?? {}))), make("small", "", row.also.length > 0 ? "Settings also apply to " + screensText(row.also) : ""));
      }
      setText(now, fewText(shown) || (isPattern(line.screen) ? "Use Dry run to list the screens" : "Screen not found"));
      setUsable(actions.firstChild.firstChild, mayEdit(salvo));
      setUsable(actions.firstChild.lastChild, mayEdit(salvo) && rows.length > 1);
    });
    showAnswer(view.box, sizeText(salvo), (others > 0 && !hasPattern(salvo) ? count(others, "other screen is not affected. ", "other screens are not affected. ") : "") +
      (mayEdit(salvo) ? "Changes are saved automatically." : "This account cannot edit this preset."));
  }

  function render() {
    chosen.name ??= salvoList()[0]?.name;
    const salvo = current();
    const items = salvoList().map((one) => ({ id: one.name, title: nameText(one.name), text: sizeText(one) + (one.ask ? ", with confirmation" : "") +
      (schedulesOf(one.name).some(({ next_local: next }) => next) ? ", scheduled" : "") }));
    renderChooser(view.list, items, showsSchedules() ? null : salvo?.name, choose);
    renderChooser(view.schedulesLink, [{ id: "schedules", title: "Schedules", text: schedulesSummary() }], showsSchedules() && "schedules", openSchedules);
    setUsable(view.create, mayOperate());
    setHidden(view.reorder, !hasRole("operator") || !hasAllRooms() || items.length < 2);
    setUsable(view.reorder, mayOperate());
    setHidden(view.schedules.root, !showsSchedules());
    setHidden(view.desk, showsSchedules());
    if (showsSchedules()) {
      view.schedules.render();
      return;
    }
    [view.top, view.bottom].forEach((bar) => setHidden(bar, !salvo));
    [view.lines.root, view.add, view.schedule, view.remove].forEach((part) => setHidden(part, !salvo || report !== null));
    [view.report.root, view.back, view.undo].forEach((part) => setHidden(part, !salvo || report === null));
    if (!salvo) {
      showAnswer(view.box, items.length > 0 ? "Select a preset" : "No presets yet", "A preset switches several screens at once.");
      return;
    }
    setField(view.name, salvo.name);
    setField(view.ask, salvo.ask);
    view.name.disabled = view.ask.disabled = !mayEdit(salvo);
    [view.record, view.add, view.remove].forEach((one) => setUsable(one, mayEdit(salvo)));
    setUsable(view.schedule, mayOperate());
    [view.dry, view.run].forEach((one) => setUsable(one, maySwitch()));
    setUsable(view.undo, maySwitch() && report?.isDry === false);
    setText(view.run, question.salvo === salvo.id ? "Confirm" : "Run");
    if (report) {
      renderReport(report);
    } else {
      renderLines(salvo);
    }
  }

  function build(root) {
    const closeReport = () => { report = null; view.dry.focus(); };
    Object.assign(view, {
      list: make("div"),
      schedulesLink: make("div", "schedules-link"),
      schedules: schedulesPanel(),
      create: button("New preset", create),
      reorder: button("Reorder presets", () => askForOrder("Reorder presets", "salvos", salvoList())),
      name: savingField(nameInput(), rename),
      ask: savingField(checkbox(), (ask) => edit(ask ? "Confirmation turned on." : "Confirmation turned off.", () => ({ ask }))),
      record: button("Record", record),
      dry: button("Dry run", () => run(true)),
      run: button("Run", (event) => confirmSalvo(current().id, event) && run(false), "primary salvo-run"),
      box: answerBox(),
      lines: listTable("Preset contents", ["Screens", "Source and settings", "Current", ""]),
      report: listTable("Results", ["Screens", "Source and settings", "Result"]),
      add: button("Add screens", () => changeRow(null)),
      schedule: button("Add schedule", () => editSchedule({ salvo: current().name }, openSchedules)),
      remove: button("Delete preset", remove),
      back: button("Back to preset", closeReport),
      undo: button("Revert", () => { undo(report.request); closeReport(); }),
    });
    view.run.addEventListener("keydown", (event) => event.repeat && event.key === "Enter" && event.preventDefault()); // a held key is one press
    view.top = toolbar(labelled("Name", view.name), labelled("Confirm before running", view.ask), toolbar(view.record, view.dry, view.run));
    view.bottom = toolbar(view.add, view.schedule, view.remove, view.back, view.undo);
    view.desk = nest(make("div", "card desk"), view.top, view.box, view.lines.root, view.report.root, view.bottom);
    nest(root, nest(make("div", "split"), nest(make("div", "chooser"), view.schedulesLink, view.list, view.create, view.reorder), view.desk, view.schedules.root));
  }

  addTab({ id: "salvos", title: "Presets", may: (me) => me.role !== "staff", build, render });
}
