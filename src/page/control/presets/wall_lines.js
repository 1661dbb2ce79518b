// wall_lines.js - video walls in the preset editor.

/**
 * A picture of which screen goes where.
 * @param {Line[]} lines of one wall
 */
function wallSummary(lines) {
  const picture = nest(
    make("div", "wall-summary"),
    ...tilesOf(lines[0].tile).map((tile) => {
      const id = lines.find((line) => isSameTile(line.tile, tile))?.screen;
      const screen = model.screens.get(id);
      return make("span", screen ? "" : "missing", screen ? shortName(screen) : "Missing");
    }),
  );
  setStyle(picture, "--columns", lines[0].tile[1]);
  return nest(make("div"), `${layoutText(lines[0].tile)} video wall`, picture);
}

/**
 * The named wall that has exactly these screens.
 * @param {string[]} ids
 */
function namedWallWith(ids) {
  const wall = wallOf(ids[0]);
  return wall?.name && wall.screens.length === ids.length && ids.every((id) => wallOf(id) === wall) ? wall : undefined;
}

/**
 * The checkbox "Video wall" with the arrangement. `tiles` and `problem` are null while it is not checked.
 * Picking the screens of a named wall checks it, which has no effect on a row that only has settings.
 * @param {Line[]} lines of the row that is edited
 * @param {() => string[]} picked
 * @returns {{root: HTMLElement, update: () => void, tiles: (target: Target) => Map<string, Tile> | null, problem: (target: Target) => string | null}}
 */
function wallFields(lines, picked) {
  const box = checkbox(lines.some((line) => line.tile));
  const arranger = wallArranger(lines, wallMisfitText);
  const root = nest(make("div"), labelled("Video wall", box), arranger.root);
  let named = namedWallWith(picked());
  /** @type {(target: Target) => boolean} */
  const isWanted = ({ source }) => box.checked && Boolean(source || !named);
  setHidden(root, !box.checked && screenList().filter((screen) => screen.can.includes("tile")).length < 2);
  return {
    root,
    update() {
      const wall = namedWallWith(picked());
      box.checked = wall?.id === named?.id ? box.checked : Boolean(wall);
      named = wall;
      setHidden(arranger.root, !box.checked);
      arranger.setScreens(box.checked ? picked() : []);
    },
    tiles: (target) => (isWanted(target) ? arranger.tiles() : null),
    problem({ source }) {
      const misfitOf = (/** @type {Line} */ { screen }) =>
        wallMisfitText(screen) ?? misfitText(model.screens.get(screen), source);
      if (!isWanted({ source })) {
        return null;
      }
      return !arranger.tiles()
        ? noLayoutText(picked().length)
        : !source
          ? "select a source for the video wall"
          : linesText(
              picked()
                .map((screen) => ({ screen }))
                .filter(misfitOf),
              misfitOf,
            ).replaceAll("\n", ". ") || null;
    },
  };
}

/**
 * The checkbox that keeps named walls whole in a row that has other screens too. A row that splits one keeps doing so.
 * `warning` names the walls that the row splits in any case, because a preset can only contain whole walls.
 * @param {{lines: Line[], ids: string[]} | null} row
 * @returns {{root: HTMLElement, update: (ids: string[], source?: string | null) => void, value: () => Target, warning: () => string}}
 */
function keptWallsField(row) {
  /** @type {(ids: string[], source?: string | null) => {whole: VideoWall[], broken: VideoWall[]}} */
  const wallsAmong = (ids, source) => {
    const among =
      !source || namedWallWith(ids)
        ? []
        : wallList().filter(
            (wall) => wall.name && wallIds(wall).length > 0 && wallIds(wall).every((id) => ids.includes(id)),
          );
    const whole = among.filter((wall) =>
      wall.screens.every((id) => !wallMisfitText(id) && canDecode(model.screens.get(id), source)),
    );
    return { whole, broken: among.filter((wall) => !whole.includes(wall)) };
  };
  /** @param {VideoWall} wall */
  const splitText = (wall) =>
    `${wallName(wall)}: will be split, because a screen ${wallIds(wall).length < wall.screens.length ? "is missing" : "cannot show its part"}`;
  const box = checkbox(
    !row || Boolean(row.lines[0].tile) || wallsAmong(row.ids, row.lines[0].source).whole.length === 0,
  );
  const root = labelled("Keep walls as one picture", box);
  let walls = wallsAmong([]);
  return {
    root,
    update(ids, source) {
      walls = wallsAmong(ids, source);
      setHidden(root, walls.whole.length === 0);
    },
    value: () => (box.checked && walls.whole.length > 0 ? { walls: walls.whole } : {}),
    warning: () => walls.broken.map(splitText).join("\n"),
  };
}
