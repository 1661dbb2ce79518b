// desk.js - what is beside the wall: the answer box, the actions, and the sources or the times of a lock.

const NO_SOURCE = { id: null, look: "ok" };
const LOCK_MINUTES = [30, 60, 120, 240, 480, 1440];

const desk = {}; // its elements

function sourceNote(source) {
  if (source.removed) {
    return { glyph: "nosource", text: "Removed" };
  }
  if (source.look === "unreached") {
    return { glyph: "nosource", text: source.verdict.label };
  }
  if (source.look !== "ok") {
    return { glyph: source.look, text: source.verdict.label };
  }
  return source.note ? { text: nameText(source.note) } : source.kind === "usb" ? { text: "USB" } : null;
}

function createSourceButton({ id }) {
  const element = regionButton("button", (event) => pressSource(id, event));
  element.dataset.source = id ?? "";
  return nest(element, make("span", "swatch"), nest(make("span", "source-words"), make("b", "cut"), make("span", "remark"), make("small")));
}

// `unable` of the `selected` screens cannot decode the source.
function updateSourceButton(element, source, showing, unable, selected) {
  const [swatch, words] = element.children;
  const note = sourceNote(source);
  element.findBy = sourceName(source.id);
  element.classList.toggle("troubled", source.look !== "ok");
  paintSource(swatch, source.id, source.look !== "ok" && "failed");
  const usage = showing > 0 ? "on " + count(showing, source.kind === "usb" ? "port" : "screen") : "";
  setText(words.lastChild, unable.length === 0 ? usage : unable.length === selected ? "not available" : "skips " + count(unable.length, "screen"));
  words.lastChild.classList.toggle("skips", unable.length > 0);
  element.classList.toggle("unavailable", unable.length > 0 && unable.length === selected);
  setText(words.firstChild, element.findBy);
  words.firstChild.classList.toggle("wraps", !note);
  setRemark(words.children[1], note);
  setAttribute(element, "title", `${element.findBy}${note ? ", " + note.text : ""}: on ${count(showing, "screen")}` +
    (unable.length > 0 ? `. Not available for ${screensText(unable)}` : ""));
}

function renderSourceButtons(screens, sources) {
  const showing = groupBy(screens, (screen) => screen.shows);
  const selected = selectedScreens();
  setRows(desk.sources, [...sources, NO_SOURCE], (source) => source.id, createSourceButton, (element, source) => {
    const number = showing.get(source.id)?.length ?? 0;
    const unable = idsOf(undecodable(selected, source.id));
    if (hasNewInputs(element, ordered(), number, source.look !== "ok" && server.heardAt, unable.length === selected.length, ...unable)) {
      updateSourceButton(element, source, number, unable, selected.length);
    }
    element.classList.toggle("pale", selected.length > 0 && (areTooMany(selected, source.id) || !selected.some((screen) => canShow(screen, source))));
    setAttribute(element, "aria-pressed", selection.source === source.id);
    setUsable(element, model.status === "live");
  });
}

// ---- locks

function twoLineButton(text, onPress) {
  return nest(regionButton("button two-lines", onPress), make("span", "", text), make("small", "cut"));
}

function buildLocking() {
  desk.times = LOCK_MINUTES.map((minutes) =>
    twoLineButton(minutes < 60 ? count(minutes, "minute") : count(minutes / 60, "hour"), () => lockScreens(minutes)));
  desk.reason = Object.assign(make("input"), { maxLength: 200, oninput: wantRender });
  desk.release = twoLineButton("Unlock", () => releaseScreens(desk.reason.value.trim()));
  return nest(makeRegion("locking", "Lock duration"), ...desk.times, nest(make("label", "field", "Reason for unlocking (shown to the lock's owner)"), desk.reason),
    desk.release, twoLineButton("Cancel", toggleLocking));
}

function toggleLocking() {
  desk.reason.value = "";
  changeSelection({ isLocking: !selection.isLocking });
}

function renderLocking() {
  const held = releasableScreens();
  desk.times.forEach((element, index) => {
    setText(element.lastChild, "until " + timeText(serverNow() + 60 * LOCK_MINUTES[index]));
    setUsable(element, lockableScreens().length > 0);
  });
  setHidden(desk.reason.parentNode, !held.some(lockedOut));
  setText(desk.release.lastChild, held.length > 0 ? count(held.length, "lock") : "");
  setUsable(desk.release, held.length > 0 && (!held.some(lockedOut) || desk.reason.value.trim() !== ""));
}

// ---- all of it

function renderActions(hasRows) {
  const befores = [...new Set(selectedScreens().map((screen) => screen.before))];
  setUsable(desk.undo, mayUndo());
  setUsable(desk.previous, maySwitch() && befores.length > 0);
  setCutText(desk.previous.lastChild, befores.length === 1 && befores[0] !== null ? sourceName(befores[0]) : "");
  setHidden(desk.videoWall, !offersVideoWall());
  setUsable(desk.videoWall, maySwitch());
  desk.videoWall.parentNode.classList.toggle("has-wall", !desk.videoWall.hidden);
  desk.videoWall.parentNode.classList.toggle("has-rows", hasRows);
  setHidden(desk.lock, model.me.role === "staff");
  setUsable(desk.lock, mayOperate() && lockableScreens().length + releasableScreens().length > 0);
  setText(desk.lock.lastChild, releasableScreens().length > 0 ? "or unlock" : "");
  setAttribute(desk.lock, "aria-pressed", selection.isLocking);
  setUsable(desk.clear, hasSelection());
}

function idleWords(hasRows) {
  if (!maySwitch()) {
    return ["View only", "This account cannot switch screens"];
  }
  return hasRows ? ["Select a source for a screen", "The current source is highlighted"]
    : ["Select screens, then a source", "Or a source, then one screen or room"];
}

function renderDesk(screens, sources, hasRows) {
  desk.element.classList.toggle("short", hasRows || (PHONE.matches && !hasSelection()));
  showAnswer(desk.answer, ...(hasSelection() ? [...selectionWords(hasRows), "busy"] : idleWords(hasRows)));
  renderActions(hasRows);
  wallDialog.render();
  if (!selection.isLocking && desk.locking.contains(document.activeElement)) {
    desk.lock.focus();
  }
  setHidden(desk.locking, !selection.isLocking);
  setHidden(desk.sources, selection.isLocking);
  if (selection.isLocking) {
    renderLocking();
  } else {
    renderSourceButtons(screens, sources);
  }
}

function buildDesk() {
  const actions = {
    undo: twoLineButton("Undo", pressUndo),
    previous: twoLineButton("Previous", () => switchScreens([...selection.screens], { previous: true })),
    videoWall: Object.assign(twoLineButton("Video wall", openWallDialog), { id: "video-wall" }),
    lock: twoLineButton("Lock", toggleLocking),
    clear: twoLineButton("Clear", clearSelection),
  };
  Object.assign(desk, actions, { element: make("div"), answer: answerBox(), sources: makeRegion("sources", "Sources"), locking: buildLocking() });
  desk.element.id = "desk";
  return nest(desk.element, desk.answer, nest(makeRegion("actions", "Actions"), ...Object.values(actions)), desk.sources, desk.locking);
}
