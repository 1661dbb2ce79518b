// switching.js - switches, salvos and undo, and their answers in words. Each resolves to the server's answer.

// The request that the answer box is about: {request, title, lines, said}.
let lastSwitch = {};
// For each call under way, the rows of the log by request: the stream can be quicker than the answer.
const earlyRows = new Set();

// A line for each source: "All of Bar: Satellite 3\nTerrace TV 1: News"
function linesText(lines, textOf = (line) => line.previous ? "previous source" : lineSourceName(line)) {
  return [...groupBy(lines, textOf)].map(([text, group]) => `${screensText(group.map((line) => line.screen))}: ${text}`).join("\n");
}

// Lists only the screens without a picture, so that the warning fits in the answer box.
function reportDark(dark) {
  const [{ source, verdict }] = dark;
  const sources = new Set(dark.map((line) => line.source)).size;
  const state = verdict.code === "source-offline" ? "is offline" : "has a fault";
  return sources === 1
    ? say(verdict.label, `${linesText(dark)}\nSwitched, but ${sourceName(source)} ${state}.`, "bad")
    : say(`${sources} sources not working`, linesText(dark), "bad");
}

function reportOutcome({ title, lines }) {
  const failed = lines.filter(refusalText);
  if (failed.length === 0) {
    const dark = lines.filter((line) => line.verdict);
    return dark.length > 0 ? reportDark(dark) : say(title, linesText(lines), "good");
  }
  const bold = lines.length === 1 ? "Not switched" : `${lines.length - failed.length} of ${lines.length} switched`;
  return say(bold, linesText(failed, refusalText), "bad");
}

function reportError(bold, answer) {
  return answer.error === "no-answer"
    ? say("No response from the server", "Check the screens before trying again.", "bad")
    : say(bold, sentence(answer.text), "bad");
}

// `said` announces the call. Its success does not replace what a later press has put into the box.
async function sendSwitch(path, body, said, title) {
  const rows = new Map();
  earlyRows.add(rows);
  const answer = await api("POST", path, body);
  earlyRows.delete(rows);
  if (answer.error === "nothing-to-undo") {
    model.me.may_undo &&= "request" in body;
    reportError("Nothing to undo", answer);
  } else if (answer.error) {
    reportError("Not switched", answer);
  } else {
    model.me.may_undo = answer.may_undo;
    if (frame.said === said || answer.results.some(refusalText)) {
      lastSwitch = { request: answer.request, title, lines: answer.results };
      correctLines(rows.get(answer.request));
      lastSwitch.said = reportOutcome(lastSwitch);
    }
  }
  wantRender();
  return answer;
}

// What the screens announce after their acknowledgment corrects the answer. A row lacks the screens of other rooms.
function correctLines(row) {
  const newer = new Map(row?.lines.map((line) => [line.screen, line]));
  lastSwitch.lines = lastSwitch.lines.map((line) => ({ verdict: line.verdict, ...(newer.get(line.screen) || line) }));
}

onChange((what, row) => {
  if (what !== "switch") {
    return;
  }
  earlyRows.forEach((rows) => rows.set(row.request, row));
  if (row.request === lastSwitch.request && frame.said === lastSwitch.said) {
    correctLines(row);
    lastSwitch.said = reportOutcome(lastSwitch);
  }
});

// A line is {screen, source} or {screen, previous: true}, with ids.
async function switchLines(lines) {
  const at = performance.now();
  const free = lines.filter((line) => model.screens.has(line.screen) && !lockedOut(model.screens.get(line.screen)));
  for (const { screen, source, previous } of free) {
    model.sent.set(screen, { source: previous ? model.screens.get(screen).before : source, at });
  }
  setTimeout(wantRender, ASKED_AFTER_MS + 1);
  const said = say("Switching " + count(free.length || lines.length, "screen"), linesText(lines), "busy");
  const answer = await sendSwitch("/switch", { lines, partial: true }, said, "Done");
  free.filter((line) => model.sent.get(line.screen)?.at === at).forEach((line) => model.sent.delete(line.screen));
  return answer;
}

const CONFIRM_MS = 4000;
const question = { salvo: null, timer: 0 }; // "Close: confirm"

// Returns whether this press runs the salvo. One that asks first needs a second press, and a double click is one.
function confirmSalvo(id, event) {
  const asks = model.salvos.get(id)?.ask && (question.salvo !== id || event.detail > 1);
  clearTimeout(question.timer);
  Object.assign(question, { salvo: asks ? id : null, timer: asks && setTimeout(confirmSalvo, CONFIRM_MS, null) });
  wantRender();
  return !asks;
}

// Timers stop during a sleep, so the first press could otherwise count the next morning.
onChange((what) => what === "state" && confirmSalvo(null));

function runSalvo(name) {
  const said = say("Running " + nameText(name), "", "busy");
  return sendSwitch(pathOf("salvos", name) + "/run", { partial: true }, said, nameText(name) + ": done");
}

const mayUndo = () => maySwitch() && Boolean(model.me.may_undo);

// This panel's last request, or that one of the log.
function undo(request) {
  return sendSwitch("/undo", typeof request === "number" ? { request } : {}, say("Undoing", "", "busy"), "Undone");
}
