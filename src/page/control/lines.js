// lines.js - the lines of salvos and of answers: what they stand for, and how an edit changes them.

const ROOM_PREFIX = "room:";

const isPattern = (word) => !word.startsWith(ROOM_PREFIX) && /[*?[]/.test(word);
const namesSeveral = (word) => word.startsWith(ROOM_PREFIX) || isPattern(word);
const capitalised = (text) => text.replace(/^[a-z]/, (first) => first.toUpperCase());

/** @param {string} word a room or a pattern */
const groupText = (word) => word === "*" ? "the site" : nameText(isPattern(word) ? word : word.slice(ROOM_PREFIX.length));

// "3 screens", "1 USB port", or "4 devices" for both kinds: short enough for a heading.
function screenCountText(ids) {
  const screens = [...new Set(ids)].map((id) => model.screens.get(id));
  const isMixed = new Set(screens.map((screen) => screen?.kind === "usb")).size > 1;
  return isMixed ? count(screens.length, "device") : deviceCountText(screens);
}

// Why the server would refuse this source for this screen, or null.
function misfitText(screen, sourceId) {
  const source = model.sources.get(sourceId);
  const outcome = source && (source.kind !== screen.kind ? "kind-mismatch" : !isOffered(screen, source) ? "forbidden" : playObstacle(screen, sourceId));
  return outcome ? refusalText({ screen: screen.id, source: sourceId, outcome }) : null;
}

// The ids that a line stands for now. Patterns other than * are left to the server.
/** @param {Line} line */
function screensOfLine({ screen: word, source }) {
  if (!namesSeveral(word)) {
    return [word];
  }
  const kind = model.sources.get(source)?.kind ?? "hdmi";
  return idsOf(screenList().filter((screen) => screen.kind === kind && (word === "*" || (screen.room && word === ROOM_PREFIX + screen.room))));
}

// The part of a line that selects a source: {source} with its tile if any, {previous} or nothing.
const routeOf = (line) => line.previous ? { previous: true } : hasRoute(line) ? { source: line.source, ...(line.tile && { tile: line.tile }) } : {};

// Equal for lines that do the same.
const actionOf = (line) => JSON.stringify([routeOf(line), settingsText(line.set ?? {})]);

/**
 * Gives the settings of a wall's screens lines of their own, so that the wall stays one row.
 * @param {Line[]} lines
 * @returns {Line[]}
 */
function splitWallLines(lines) {
  return lines.flatMap(({ set, ...route }) => !set ? [route] : route.tile ? [route, { screen: route.screen, set }] : [{ ...route, set }]);
}

/**
 * Equal for the lines of one wall. As on the server, the second line with some tile belongs to the second wall.
 * @param {Line} line
 * @param {Line[]} lines
 */
function wallKeyOf(line, lines) {
  const alike = lines.filter((other) => other.source === line.source && isSameTile(other.tile, line.tile));
  return JSON.stringify([line.source, layoutText(line.tile), alike.indexOf(line)]);
}

/** @param {string} word of a line */
const isRemovedScreen = (word) => !namesSeveral(word) && (!model.screens.has(word) || Boolean(model.screens.get(word).removed));

// As the editor shows a salvo: {key, lines, ids, title, also}. Screens of one room with the same action share a row.
// `also` are screens that have a source of their own, but get this row's settings.
function rowsOfSalvo(salvo) {
  const byScreen = groupBy(salvo.lines, (line) => line.screen);
  const split = splitWallLines(salvo.lines);
  const keyOf = (line) => line.tile ? wallKeyOf(line, split) : JSON.stringify([namesSeveral(line.screen) || isRemovedScreen(line.screen) ? [line.screen] : model.screens.get(line.screen)?.room, actionOf(line)]);
  return [...groupBy(split, keyOf)].map(([key, lines]) => {
    const word = lines[0].screen;
    const all = lines.flatMap(screensOfLine);
    if (!namesSeveral(word)) {
      return { key, lines, ids: all, title: screensText(all), also: [] };
    }
    const ownLines = (id) => byScreen.get(id) ?? [];
    const getsSettings = (id) => Object.keys(lines[0].set ?? {}).some((name) => !ownLines(id).some(({ set }) => set && name in set));
    const ids = all.filter((id) => hasRoute(lines[0]) ? !ownLines(id).some(hasRoute) : getsSettings(id));
    const also = all.filter((id) => !ids.includes(id) && getsSettings(id));
    const whole = word === "*" ? "the screens" : groupText(word);
    return { key, lines, ids, also, title: ids.length < all.length ? "The rest of " + whole : word === "*" ? "All screens" : "All of " + whole };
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

// What is left of a line when `target` applies to the same screens: a line or none.
function remainderOf(line, target) {
  const set = Object.entries(line.set ?? {}).filter(([key]) => !(key in (target.set ?? {})));
  const rest = { ...(!hasRoute(target) && routeOf(line)), ...(set.length > 0 && { set: Object.fromEntries(set) }) };
  return Object.keys(rest).length > 0 ? [{ screen: line.screen, ...rest }] : [];
}

// One line for each word.
function mergeLines(lines) {
  return [...groupBy(lines, (line) => line.screen).values()].map((same) => {
    const set = Object.assign({}, ...same.map((line) => line.set));
    return { screen: same[0].screen, ...routeOf(same.filter(hasRoute).pop() ?? {}), ...(Object.keys(set).length > 0 && { set }) };
  });
}

// The lines after these screens were given `target`: {source}, {previous} or {current}, and {set} and {tiles} or {walls}.
// A screen that cannot decode the source gets only the settings.
/** @type {(lines: Line[], ids: string[], target: Target) => Line[]} */
function linesWith(lines, ids, { current, tiles, walls, ...target }) {
  if (walls) {
    const joined = new Map(walls.flatMap(wallIds).map((id) => [id, namedTileOf(id)]));
    return linesWith(linesWith(lines, ids, target), [...joined.keys()], { source: target.source, tiles: joined });
  }
  const unable = ids.filter((id) => model.screens.has(id) && !canDecode(model.screens.get(id), target.source));
  if (unable.length > 0) {
    return linesWith(target.set ? linesWith(lines, ids, { set: target.set }) : lines, ids.filter((id) => !unable.includes(id)), routeOf(target));
  }
  const isCovered = (line) => screensOfLine(line).length > 0 && screensOfLine(line).every((id) => ids.includes(id));
  const kept = lines.flatMap((line) => isCovered(line) ? remainderOf(line, current ? { ...target, source: null } : target) : line);
  // The server refuses a room and a pattern that conflict; a screen that is named itself wins over both.
  const conflicts = (line) => isPattern(line.screen) && actionOf(remainderOf(line, target)[0] ?? {}) !== actionOf(line);
  const words = current || tiles || kept.some(conflicts) ? ids : wordsForScreens(ids);
  const ownRoute = (id) => current ? { source: model.screens.get(id)?.shows ?? null, tile: model.screens.get(id)?.tile } : { tile: tiles?.get(id) };
  return mergeLines([...kept, ...words.map((screen) => ({ screen, ...target, ...ownRoute(screen) }))]);
}

// True when the screen had these settings already. Power is sent to the TV in any case.
function keepsSettings({ screen: id, set, was }, isDry) {
  const screen = model.screens.get(id);
  const before = isDry ? screen?.settings ?? { tv_channel: model.sources.get(id)?.tuned?.channel } : was;
  const isKept = ([key, value]) => (before[key] ?? SETTING_DEFAULTS[key]) === (value ?? SETTING_DEFAULTS[key]) && (key !== "power" || (isDry && (screen?.display ?? value) === value));
  return Boolean(before) && Object.entries(set).every(isKept);
}

// What became of a line, or would: {rank, severity, glyph, text, short}. The lowest rank is the worst; `short` is for sums.
function verdictOf(line, isDry) {
  const refusal = refusalText(line);
  const verdict = (rank, severity, glyph, text, short) => ({ rank, severity, glyph, text: capitalised(text), short });
  if (line.outcome === "locked") {
    return verdict(0, "bad", "locked", refusal + (isSettingResult(line) ? "" : isDry ? ", will not switch" : ", not switched"), "locked");
  }
  if (line.outcome === "waiting" || line.outcome === "unanswered") {
    return verdict(1, "waiting", "unreached", refusal, line.outcome === "waiting" ? "offline" : "not responding");
  }
  if (refusal) {
    return verdict(0, "bad", "failed", refusal, line.outcome === "error" ? "failed" : "rejected");
  }
  if (isSkipped(line)) {
    return verdict(5, null, "done", skippedText(line), isSettingResult(line) ? "with a setting skipped" : "skipped");
  }
  if (doubtText(line)) {
    return verdict(2, "waiting", "failed", doubtText(line), line.verdict ? "with a fault" : "not confirmed");
  }
  if (line.caution) {
    return verdict(2, "waiting", "warning", line.caution.label, line.caution.summary);
  }
  const changed = (future, past) => isDry ? verdict(3, null, "asked", future, "would change") : verdict(3, "good", "done", past, "changed");
  const unchanged = verdict(4, null, "done", "no change", "unchanged");
  if (isSettingResult(line)) {
    return keepsSettings(line, isDry) ? unchanged : changed("will be set", "set");
  }
  if (line.verdict) {
    return verdict(2, "waiting", "nosource", line.verdict.label, "with a source fault");
  }
  if (line.off) {
    return verdict(2, "waiting", "power", (isDry ? "will switch" : "switched") + ", but the TV is off", "with the TV off");
  }
  if (line.outcome === "pending") {
    return verdict(2, "waiting", "nostream", "switched, no picture yet", "without a picture");
  }
  if (isDry ? line.outcome === "active" : line.source === line.before && isSameTile(line.tile, line.before_tile)) {
    return unchanged;
  }
  return changed("will switch", "switched");
}
