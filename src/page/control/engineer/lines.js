// lines.js - the lines of salvos and of answers: what they stand for, and how an edit changes them.

const ROOM_PREFIX = "room:";

const isPattern = (word) => !word.startsWith(ROOM_PREFIX) && /[*?[]/.test(word);
const namesSeveral = (word) => word.startsWith(ROOM_PREFIX) || isPattern(word);
const capitalised = (text) => text.replace(/^[a-z]/, (first) => first.toUpperCase());

// Why the server would refuse this source for this screen, or null.
function misfitText(screen, sourceId) {
  const source = model.sources.get(sourceId);
  const outcome = source && (source.kind !== screen.kind ? "kind-mismatch" : !isOffered(screen, source) && "forbidden");
  return outcome ? refusalText({ screen: screen.id, source: sourceId, outcome }) : null;
}

// The ids that a line stands for now. Patterns other than * are left to the server.
function screensOfLine({ screen: word, source }) {
  if (!namesSeveral(word)) {
    return [word];
  }
  const kind = model.sources.get(source)?.kind ?? "hdmi";
  return idsOf(screenList().filter((screen) => screen.kind === kind && (word === "*" || (screen.room && word === ROOM_PREFIX + screen.room))));
}

// As the editor shows a salvo: {key, lines, ids, title}. Screens of one room with one source share a row.
function rowsOfSalvo(salvo) {
  const named = new Set(salvo.lines.map((line) => line.screen));
  const keyOf = ({ screen, source, previous }) => JSON.stringify([namesSeveral(screen) ? [screen] : model.screens.get(screen)?.room, source, previous]);
  return [...groupBy(salvo.lines, keyOf)].map(([key, lines]) => {
    const word = lines[0].screen;
    const all = lines.flatMap(screensOfLine);
    if (!namesSeveral(word)) {
      return { key, lines, ids: all, title: screensText(all) };
    }
    const ids = all.filter((id) => !named.has(id));
    const whole = word === "*" ? "the screens" : isPattern(word) ? nameText(word) : nameText(word.slice(ROOM_PREFIX.length));
    return { key, lines, ids, title: ids.length < all.length ? "The rest of " + whole : word === "*" ? "All screens" : "All of " + whole };
  });
}

// A whole room is kept as the room and the whole site as *, so that they include the screens that come later.
function wordsForScreens(ids) {
  const isWhole = (screens) => screens.filter(isPicture).length > 1 && screens.filter(isPicture).every(({ id }) => ids.includes(id));
  const isAll = hasAllRooms() && isWhole(screenList()) && (roomList().length > 1 || roomList()[0].name === null);
  return [...new Set(roomList().flatMap(({ name, screens }) => {
    const whole = isAll ? "*" : name !== null && isWhole(screens) && ROOM_PREFIX + name;
    return screens.filter(({ id }) => ids.includes(id)).map((screen) => (isPicture(screen) && whole) || screen.id);
  }))];
}

// The lines after these screens were given `target`: {source}, {previous}, or null for what each shows now.
function linesWith(lines, ids, target) {
  const kept = lines.filter((line) => screensOfLine(line).length === 0 || !screensOfLine(line).every((id) => ids.includes(id)));
  // The server refuses a room and a pattern that overlap; a screen that is named itself wins over both.
  const words = target && !kept.some((line) => isPattern(line.screen)) ? wordsForScreens(ids) : ids;
  return [...kept, ...words.map((screen) => ({ screen, ...(target ?? { source: model.screens.get(screen)?.shows ?? null }) }))];
}

// What became of a line, or would: {rank, severity, glyph, text, short}. The lowest rank is the worst; `short` is for sums.
function verdictOf(line, isDry) {
  const refusal = refusalText(line);
  const verdict = (rank, severity, glyph, text, short) => ({ rank, severity, glyph, text: capitalised(text), short });
  if (line.outcome === "locked") {
    return verdict(0, "bad", "locked", refusal + (isDry ? ", will not switch" : ", not switched"), "locked");
  }
  if (line.outcome === "waiting" || line.outcome === "unanswered") {
    return verdict(1, "waiting", "unreached", refusal, line.outcome === "waiting" ? "offline" : "not responding");
  }
  if (refusal) {
    return verdict(0, "bad", "failed", refusal, line.outcome === "error" ? "failed" : "rejected");
  }
  if (line.verdict) {
    return verdict(2, "waiting", "nosource", line.verdict.label, "with a source fault");
  }
  if (line.outcome === "pending") {
    return verdict(2, "waiting", "nostream", "switched, no picture yet", "without a picture");
  }
  if (isDry ? line.outcome === "active" : line.source === line.before) {
    return verdict(4, null, "done", "no change", isDry && "unchanged");
  }
  return isDry ? verdict(3, null, "asked", "will switch", "would switch") : verdict(3, "good", "done", "switched");
}
