// wall_arranger.js - the form part that chooses a video wall's layout, and which screen goes where.

/**
 * @typedef {{layout: number[] | undefined, ids: string[]}} Arrangement the screens are in reading order
 * @typedef {{root: HTMLElement, setScreens: (ids: string[]) => void, tiles: () => Map<string, Tile> | null, render: () => void}} Arranger
 */

/**
 * The layouts for so many screens: the squarest first, and wide before tall.
 * @param {number} screens
 */
function layoutsFor(screens) {
  const layouts = Array.from({ length: WALL_SIDE_MAX }, (_, index) => [index + 1, screens / (index + 1)]).filter(
    ([, columns]) => screens > 1 && Number.isInteger(columns) && columns <= WALL_SIDE_MAX,
  );
  return layouts.sort((a, b) => Math.abs(a[0] - a[1]) - Math.abs(b[0] - b[1]) || a[0] - b[0]);
}

/** @param {number} screens */
const noLayoutText = (screens) =>
  screens < 2
    ? "select at least two screens for a video wall"
    : `${screens} screens do not make a rectangle of at most ${WALL_SIDE_MAX} by ${WALL_SIDE_MAX}`;

/**
 * Uses the first of these assignments whose wall has as many tiles as there are screens, or else their order.
 * Screens that it does not place fill its gaps.
 * @param {string[]} ids
 * @param {((id: string) => Tile | null | undefined)[]} known
 * @returns {Arrangement}
 */
function arrangementOf(ids, known) {
  for (const tileOf of known) {
    const layout = ids.map(tileOf).find(Boolean)?.slice(0, 2);
    const holders = new Map(ids.map((id) => [String(tileOf(id)), id]));
    const placed = layout ? tilesOf(layout).map((tile) => holders.get(String(tile))) : [];
    const others = ids.filter((id) => !placed.includes(id));
    if (layout && placed.length === ids.length) {
      return { layout, ids: placed.map((id) => id ?? others.shift()) };
    }
  }
  return { layout: layoutsFor(ids.length)[0], ids: [...ids] };
}

/**
 * Where a screen is or was in a wall, so that nobody has to arrange the same wall twice.
 * @param {Line[]} lines come first
 * @returns {((id: string) => Tile | null | undefined)[]}
 */
function knownTiles(lines) {
  const inLines = (/** @type {Line[]} */ some) => (/** @type {string} */ id) =>
    some.find((line) => line.screen === id && line.tile)?.tile;
  return [
    inLines(lines),
    namedTileOf,
    (id) => model.screens.get(id)?.tile ?? model.screens.get(id)?.before_tile,
    ...salvoList().map((/** @type {{lines: Line[]}} */ salvo) => inLines(salvo.lines)),
  ];
}

/**
 * @param {Line[]} lines that have the arrangement so far
 * @param {(id: string) => string | null} obstacleOf marks a screen
 * @returns {Arranger}
 */
function wallArranger(lines, obstacleOf) {
  const [layouts, picture, hint] = [make("div", "wall-layouts"), make("div", "wall-picture"), make("p", "quiet")];
  hint.setAttribute("role", "status");
  /** @type {Arrangement} */
  let chosen = { layout: undefined, ids: [] };
  let lifted = -1; // the place that was pressed first

  function pressPlace(/** @type {number} */ place) {
    if (lifted >= 0) {
      [chosen.ids[lifted], chosen.ids[place]] = [chosen.ids[place], chosen.ids[lifted]];
    }
    lifted = lifted >= 0 ? -1 : place;
    render();
  }

  function updatePlace(/** @type {HTMLElement} */ element, /** @type {number} */ place) {
    const id = chosen.ids[place];
    const screen = model.screens.get(id);
    const isOneRoom = chosen.ids.every((other) => model.screens.get(other)?.room === screen?.room);
    setCutText(element.firstChild, screen && isOneRoom ? shortName(screen) : screenName(id));
    setAttribute(element, "aria-label", `${screenName(id)}, ${tileText(tilesOf(chosen.layout)[place])}`);
    setAttribute(element, "aria-pressed", place === lifted);
    element.classList.toggle("danger", Boolean(obstacleOf(id)));
  }

  function render() {
    const createLayout = (/** @type {number[]} */ layout) =>
      nest(
        button("", () => {
          chosen.layout = layout;
          render();
        }),
        wallIcon(layout),
        layoutText(layout),
      );
    setRows(
      layouts,
      layoutsFor(chosen.ids.length),
      String,
      createLayout,
      (/** @type {HTMLElement} */ element, /** @type {number[]} */ layout) => {
        setAttribute(element, "aria-pressed", String(layout) === String(chosen.layout));
        setAttribute(
          element,
          "aria-label",
          `${layoutText(layout)}: ${count(layout[0], "row")} of ${count(layout[1], "screen")}`,
        );
      },
    );
    setStyle(picture, "--columns", chosen.layout?.[1] ?? 1);
    setStyle(picture, "--rows", chosen.layout?.[0] ?? 1);
    setRows(
      picture,
      chosen.layout ? [...chosen.ids.keys()] : [],
      String,
      (/** @type {number} */ place) =>
        nest(
          button("", () => pressPlace(place)),
          make("span", "cut wraps"),
        ),
      updatePlace,
    );
    setText(
      hint,
      !chosen.layout
        ? sentence(noLayoutText(chosen.ids.length))
        : lifted >= 0
          ? "Now select the other screen."
          : "Front view. Select two screens to swap them.",
    );
  }

  for (const [part, label] of /** @type {[HTMLElement, string][]} */ ([
    [layouts, "Layout"],
    [picture, "Position of each screen"],
  ])) {
    part.setAttribute("role", "group");
    part.setAttribute("aria-label", label);
  }
  return {
    root: nest(make("div", "wall-arranger"), layouts, picture, hint),
    setScreens(ids) {
      if (ids.length !== chosen.ids.length || ids.some((id) => !chosen.ids.includes(id))) {
        [chosen, lifted] = [arrangementOf(ids, knownTiles(lines)), -1];
      }
      render();
    },
    tiles: () =>
      chosen.layout ? new Map(tilesOf(chosen.layout).map((tile, place) => [chosen.ids[place], tile])) : null,
    render,
  };
}

/**
 * Why a screen cannot be part of a wall, or null.
 * @param {string} id
 */
function wallMisfitText(id) {
  const screen = model.screens.get(id);
  return !screen
    ? "no longer exists"
    : screen.can.includes("tile")
      ? null
      : screen.device && screen.box
        ? "needs video walls enabled, with Change under Devices"
        : "does not support video walls";
}
