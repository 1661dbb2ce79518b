// video_wall.js - tiles of video walls as text and as small pictures, and whether a wall is complete.

/**
 * @typedef {[rows: number, columns: number, row: number, column: number]} Tile row and column count from 1
 * @typedef {{members: ScreenView[], missing: Tile[]}} VideoWall `missing` are the tiles that no screen shows
 */

const WALL_SIDE_MAX = 16;
const ROW_NAMES = [[""], ["top", "bottom"], ["top", "middle", "bottom"]];
const COLUMN_NAMES = [[""], ["left", "right"], ["left", "centre", "right"]];

/** @type {Map<string, VideoWall> | null} by screen */
let videoWalls = null;
onChange(() => { videoWalls = null; });

/** @type {(a?: Tile | null, b?: Tile | null) => boolean} */
const isSameTile = (a, b) => String(a ?? "") === String(b ?? "");

/** @type {(layout: number[]) => string} */
const layoutText = ([rows, columns]) => `${rows}\u00d7${columns}`;

/**
 * The tiles of a layout in reading order.
 * @param {number[]} layout
 * @returns {Tile[]}
 */
function tilesOf([rows, columns]) {
  return Array.from({ length: rows * columns }, (_, index) => [rows, columns, Math.floor(index / columns) + 1, index % columns + 1]);
}

/**
 * "top left", or "row 2, column 4" in a large wall.
 * @param {Tile} tile
 */
function tileText([rows, columns, row, column]) {
  const names = [ROW_NAMES[rows - 1]?.[row - 1], COLUMN_NAMES[columns - 1]?.[column - 1]];
  return names.includes(undefined) ? `row ${row}, column ${column}` : names.join(" ").trim().replace("middle centre", "centre");
}

/** @param {{tile?: Tile | null}} line */
const wallSuffix = ({ tile }) => tile ? ` as a ${layoutText(tile)} video wall` : "";

/**
 * Draws a layout, and fills the tile if there is one.
 * @param {number[]} tile
 */
function wallIcon([rows, columns, row, column]) {
  const [width, height] = [Math.min(12, 24 / columns), Math.min(8, 16 / rows)];
  const [left, top] = [13 - width * columns / 2, 9 - height * rows / 2];
  const cell = (/** @type {number[]} */ [, , down, across]) => `M${left + (across - 1) * width} ${top + (down - 1) * height}h${width}v${height}h${-width}z`;
  return nest(draw("svg", { viewBox: "0 0 26 18", class: "wall-icon", "aria-hidden": "true" }),
    draw("path", { d: tilesOf([rows, columns]).map(cell).join("") }), row ? draw("path", { d: cell([rows, columns, row, column]), class: "own" }) : "");
}

// ---- the state of a wall

/**
 * Several walls can show one source, so a tile is missing when fewer screens have it than have another.
 * @param {ScreenView[]} members
 * @returns {VideoWall}
 */
function videoWallOf(members) {
  const holders = groupBy(members, (/** @type {ScreenView} */ screen) => String(screen.tile));
  const most = Math.max(...[...holders.values()].map((screens) => screens.length));
  return { members, missing: tilesOf(members[0].tile).filter((tile) => (holders.get(String(tile))?.length ?? 0) < most) };
}

/** Nothing records a wall: it is the screens with one source and layout, in one room if they are complete there. */
function findVideoWalls() {
  const alike = groupBy(screenList().filter((screen) => screen.tile), (/** @type {ScreenView} */ screen) => screen.shows + " " + layoutText(screen.tile));
  const walls = [...alike.values()].flatMap((screens) => {
    const byRoom = [...groupBy(screens, (/** @type {{room: string}} */ screen) => screen.room).values()].map(videoWallOf);
    const rest = byRoom.flatMap(({ members, missing }) => missing.length > 0 ? members : []);
    return [...byRoom.filter(({ missing }) => missing.length === 0), ...(rest.length > 0 ? [videoWallOf(rest)] : [])];
  });
  return new Map(walls.flatMap((found) => found.members.map(({ id }) => [id, found])));
}

/** @type {(screen: ScreenView) => VideoWall | undefined} */
const videoWallWith = (screen) => screen.tile ? (videoWalls ??= findVideoWalls()).get(screen.id) : undefined;

/**
 * The screens of a wall confirm one after the other.
 * @param {ScreenView & {asked?: object, switchedAt?: number}} screen
 */
function isSettling(screen) {
  return screen.look !== "unreached" &&
    (Boolean(screen.asked) || model.sent.has(screen.id) || performance.now() - screen.switchedAt < PICTURE_WITHIN_MS);
}

/**
 * What the rest of a working screen's wall lacks, or "".
 * @param {ScreenView} screen
 */
function wallGapText(screen) {
  const found = videoWallWith(screen);
  if (!found || faultOf(screen) || isOff(screen)) {
    return "";
  }
  const missing = found.missing.length > 0 && !found.members.some(isSettling) ? found.missing : [];
  /** @type {(member: ScreenView & {verdict?: {label: string}}) => string} */
  const troubleOf = (member) => `${screenName(member.id)}: ${faultOf(member) ? member.verdict.label : tvStateOf(member).label}`;
  return fewText([...missing.map((tile) => "no screen shows " + tileText(tile)),
    ...found.members.filter((member) => faultOf(member) || isOff(member)).map(troubleOf)]);
}

/** @param {ScreenView} screen */
function wallSentence(screen) {
  const gaps = wallGapText(screen);
  return screen.tile && `${layoutText(screen.tile)} video wall, ${tileText(screen.tile)}.` + (gaps && ` The wall is incomplete (${gaps}).`);
}

/**
 * The walls that lack a tile. A screen with a fault is a problem of its own.
 * @returns {Problem[]}
 */
function wallProblems() {
  const walls = [...new Set(screenList().map(videoWallWith))].filter((found) => found?.missing.length > 0 && found.members.some(wallGapText));
  return walls.filter(({ members }) => !members.some(isSettling)).map(({ members, missing }) => ({
    id: "wall of " + members[0].id,
    title: "Video wall incomplete",
    text: `${screensText(idsOf(members))}: no screen shows ${fewText(missing.map(tileText))}. Select all its screens and set it up again, or select a source.`,
    screens: idsOf(members),
  }));
}

/**
 * Why the server has refused a line of a wall.
 * @param {{blocked_by?: string, text: string}} line
 */
const wallRefusalText = (line) => line.blocked_by ? "the video wall needs " + screenName(line.blocked_by) : plain(line.text);
