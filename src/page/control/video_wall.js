// video_wall.js - tiles of video walls as text and as small pictures, and the walls that the server reports.

/**
 * @typedef {[rows: number, columns: number, row: number, column: number]} Tile row and column count from 1
 * @typedef {{id: string, name: string | null, rows: number, columns: number, screens: (string | null)[], room: string | null,
 *   state: "joined" | "incomplete" | "split", shows: string | null, missing: number[], affected: string[], overlaps: boolean}} VideoWall
 */

const WALL_SIDE_MAX = 16;
const ROW_NAMES = [[""], ["top", "bottom"], ["top", "middle", "bottom"]];
const COLUMN_NAMES = [[""], ["left", "right"], ["left", "centre", "right"]];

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
  return Array.from({ length: rows * columns }, (_, index) => [
    rows,
    columns,
    Math.floor(index / columns) + 1,
    (index % columns) + 1,
  ]);
}

/**
 * "top left", or "row 2, column 4" in a large wall.
 * @param {Tile} tile
 */
function tileText([rows, columns, row, column]) {
  const names = [ROW_NAMES[rows - 1]?.[row - 1], COLUMN_NAMES[columns - 1]?.[column - 1]];
  return names.includes(undefined)
    ? `row ${row}, column ${column}`
    : names.join(" ").trim().replace("middle centre", "centre");
}

/**
 * A named wall needs none: its name stands for its screens.
 * @param {{screen?: string, tile?: Tile | null}} line
 */
const wallSuffix = ({ screen, tile }) =>
  tile && !isSameTile(tile, namedTileOf(screen)) ? ` as a ${layoutText(tile)} video wall` : "";

/** @type {(screen: ScreenView) => string | null} */
const wallSentence = ({ tile }) => tile && `${layoutText(tile)} video wall, ${tileText(tile)}.`;

/**
 * Draws a layout, and fills the tile if there is one.
 * @param {number[]} tile
 */
function wallIcon([rows, columns, row, column]) {
  const [width, height] = [Math.min(12, 24 / columns), Math.min(8, 16 / rows)];
  const [left, top] = [13 - (width * columns) / 2, 9 - (height * rows) / 2];
  const cell = (/** @type {number[]} */ [, , down, across]) =>
    `M${left + (across - 1) * width} ${top + (down - 1) * height}h${width}v${height}h${-width}z`;
  return nest(
    draw("svg", { viewBox: "0 0 26 18", class: "wall-icon", "aria-hidden": "true" }),
    draw("path", { d: tilesOf([rows, columns]).map(cell).join("") }),
    row ? draw("path", { d: cell([rows, columns, row, column]), class: "own" }) : "",
  );
}

// ---- the walls of the site

/** @type {{blocks: readonly VideoWall[], byScreen: Map<string, VideoWall>} | null} */
let wallIndex = null;
onChange((/** @type {string} */ what) => {
  wallIndex = what === "wall" || what === "state" ? null : wallIndex;
});

/** @type {() => VideoWall[]} */
const wallList = () => [...model.walls.values()].sort((a, b) => natural(a.id, b.id));

/** @type {(wall: VideoWall) => string[]} */
const wallIds = (wall) => wall.screens.filter((id) => model.screens.has(id));

/** @type {(wall: VideoWall) => ScreenView[]} */
const wallScreens = (wall) => wallIds(wall).map((id) => model.screens.get(id));

function indexWalls() {
  const blocks = Object.freeze(wallList().filter((wall) => !wall.overlaps && wall.screens.some(Boolean)));
  return { blocks, byScreen: new Map(blocks.flatMap((wall) => wall.screens.filter(Boolean).map((id) => [id, wall]))) };
}

/** The walls that have cells of their own on the Screens tab. They share no screen. */
const wallBlocks = () => (wallIndex ??= indexWalls()).blocks;

/** @type {(screenId: string) => VideoWall | undefined} also while it is split */
const wallOf = (screenId) => (wallIndex ??= indexWalls()).byScreen.get(screenId);

/** @type {(wall: VideoWall) => boolean} */
const isOneTile = (wall) => wall.state !== "split";

/** @type {(wall: VideoWall) => string} */
const wallName = (wall) => (wall.name === null ? "Video wall" : nameText(wall.name));

/** @type {(wall: VideoWall) => string} */
const wallShapeText = (wall) => `${wall.rows} \u00d7 ${wall.columns} screens`;

/** @type {(wall: VideoWall) => string} for the API; a screen may have taken the bare name */
const wallWord = (wall) => (wall.name === null ? wall.id : "wall:" + wall.name);

/** @type {(wall: VideoWall, cell: number) => Tile} */
const wallTileAt = ({ rows, columns }, cell) => [rows, columns, Math.floor(cell / columns) + 1, (cell % columns) + 1];

/** @type {(wall: VideoWall, ids: Set<string>) => boolean} */
const isWallAmong = (wall, ids) => wall.screens.every((id) => id === null || ids.has(id));

/**
 * The screen's place in a named wall, whatever it shows now.
 * @param {string} screenId
 * @returns {Tile | undefined}
 */
function namedTileOf(screenId) {
  const wall = wallOf(screenId);
  return wall?.name ? wallTileAt(wall, wall.screens.indexOf(screenId)) : undefined;
}

/**
 * "Main wall, top left", or "".
 * @param {string} screenId
 */
function wallPlaceText(screenId) {
  const wall = wallOf(screenId);
  return wall ? `${wallName(wall)}, ${tileText(wallTileAt(wall, wall.screens.indexOf(screenId)))}` : "";
}

/**
 * The named wall that these lines of a preset make.
 * @param {Line[]} lines
 */
function wallOfLines(lines) {
  const wall = wallOf(lines[0]?.screen);
  return lines.length === wall?.screens.length &&
    lines.every(({ screen, tile }) => tile && wallOf(screen) === wall && isSameTile(tile, namedTileOf(screen)))
    ? wall
    : undefined;
}

/**
 * Puts the names of walls in the place of their screens.
 * @param {string[]} ids
 * @returns {{names: string[], rest: string[]}}
 */
function wallNamesText(ids) {
  const chosen = new Set(ids);
  const walls = [...new Set(ids.map(wallOf))].filter((wall) => wall?.name && isWallAmong(wall, chosen));
  return { names: walls.map(wallName), rest: ids.filter((id) => !walls.includes(wallOf(id))) };
}

/**
 * Replaces the lines that switch all screens of a wall alike with one line for the wall, so that it stays a wall.
 * @param {Line[]} lines of a switch
 * @returns {Line[]}
 */
function keepWalls(lines) {
  /** @type {(line: Line) => VideoWall | undefined} */
  const joinedWallOf = ({ screen, tile }) =>
    !tile && wallOf(screen) && isOneTile(wallOf(screen)) ? wallOf(screen) : undefined;
  /** @type {(line: Line) => string} */
  const targetOf = (line) => JSON.stringify({ ...line, screen: undefined });
  /** @type {[VideoWall | undefined, Line[]][]} */
  const groups = [...groupBy(lines, joinedWallOf)];
  return groups.flatMap(([wall, own]) =>
    wall && isWallAmong(wall, new Set(own.map((line) => line.screen))) && new Set(own.map(targetOf)).size === 1
      ? [{ ...own[0], screen: wallWord(wall) }]
      : own,
  );
}

// ---- the state of a wall

/** @type {(screen: ScreenView) => boolean} */
const isWorking = (screen) => !faultOf(screen) && !isOff(screen);

/**
 * The screen whose picture and state stand for the wall.
 * @param {VideoWall} wall
 * @returns {ScreenView | undefined}
 */
function wallLead(wall) {
  const showing = wall.screens.map((id, cell) => !wall.missing.includes(cell) && model.screens.get(id)).filter(Boolean);
  return (
    showing.find(isWorking) ??
    showing.find((screen) => screen.look !== "unreached") ??
    showing[0] ??
    wallScreens(wall)[0]
  );
}

/**
 * The cells that lack their part of the picture, unless their state is that of the whole wall.
 * @param {VideoWall} wall
 * @returns {number[]}
 */
function wallGaps(wall) {
  const lead = wallLead(wall);
  /** @type {(screen: ScreenView) => string} */
  const stateOf = (screen) => `${faultOf(screen)} ${isOff(screen)}`;
  return !isOneTile(wall)
    ? []
    : [...wall.screens.keys()].filter((cell) => {
        const screen = model.screens.get(wall.screens[cell]);
        return !screen || wall.missing.includes(cell) || (!isWorking(screen) && stateOf(screen) !== stateOf(lead));
      });
}

/**
 * @param {VideoWall} wall
 * @param {number} cell
 */
function wallCellText(wall, cell) {
  const screen = model.screens.get(wall.screens[cell]);
  if (!screen) {
    return "No screen for " + tileText(wallTileAt(wall, cell));
  }
  if (!wall.missing.includes(cell)) {
    return `${shortName(screen)}: ${hasProblem(screen) ? (screen.verdict?.label ?? "No picture") : "Off"}`;
  }
  const { source } = screen.asked ?? { source: screen.shows };
  return `${shortName(screen)} ${source === null ? "has no source" : source === wall.shows ? "has left the wall" : "shows " + sourceInSentence(source)}`;
}

/** @type {(wall: VideoWall) => string} such as "Wall 2 shows Tennis", or "" */
const wallTrouble = (wall) => fewText(wallGaps(wall).map((cell) => wallCellText(wall, cell)));

/** @type {(wall: VideoWall) => string} */
function wallRemedy(wall) {
  if (wall.screens.includes(null)) {
    return "An operator can edit or split the wall.";
  }
  const misfit = wallIds(wall).find(wallMisfitText);
  if (misfit) {
    return `${screenName(misfit)} ${wallMisfitText(misfit)}. An operator can edit or split the wall.`;
  }
  return "Select the wall and a source, or split it.";
}

/**
 * Each incomplete wall is one problem. A screen with a fault is a problem of its own.
 * @returns {Problem[]}
 */
function wallProblems() {
  return wallList()
    .filter((wall) => wall.affected.length > 0)
    .map((wall) => ({
      id: "wall " + wall.id,
      title: wallName(wall) + " incomplete",
      text: `${fewText(wall.missing.map((cell) => wallCellText(wall, cell)))}. ${wallRemedy(wall)}`,
      screens: wallIds(wall),
    }));
}

/**
 * Why the server has refused a line of a wall.
 * @param {{blocked_by?: string, text: string}} line
 */
const wallRefusalText = (line) =>
  line.blocked_by ? "the video wall needs " + screenName(line.blocked_by) : plain(line.text);
