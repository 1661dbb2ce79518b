// map.js - a preset as a small map: a tile for each screen or wall, with the picture of the source that it gets.

/**
 * @typedef {{id: string, name: string, lines: Line[], channels: Record<string, string>, ask: boolean, by_room: boolean, active: boolean,
 *   takeover: boolean, holds: boolean, has_recorded_settings?: boolean}} Preset
 * @typedef {{route?: Line, power?: string}} PresetTarget what a preset gives to one screen
 * @typedef {{row: number, column: number, rows: number, columns: number}} MapPlace in cells
 * @typedef {{look: "source" | "off" | "kept", source?: string}} MapPaint
 * @typedef {{rows: number, columns: number, paints: MapPaint[]}} MapBlock a screen or a wall; one paint covers it, several share it
 * @typedef {{side: number, rows: number, tiles: (MapPlace & MapPaint)[], sources: string[]}} MapLayout `side` is its width in cells
 * @typedef {{lists: object, walls: object, targets: Map<string, PresetTarget>, layout?: MapLayout}} PresetPlan
 * @typedef {{preset?: Preset, isInView: boolean, drawn: unknown[]}} MapState
 */

const MAP_ALL_SCREENS_MAX = 64; // on a larger site, a map has only the screens of its preset
const MAP_TICK_MS = 500;
const MAP_PICTURE_MIN_PX = 8; // a smaller tile has its source's colour

/** @type {WeakMap<Preset, PresetPlan>} */
const presetPlans = new WeakMap();
const presetMaps = {
  /** @type {Map<HTMLCanvasElement, MapState>} */
  states: new Map(),
  /** @type {IntersectionObserver | null} */
  observer: null,
};

// ---- what each screen gets

/**
 * A screen's own line wins over a room and a pattern.
 * @param {Preset} preset
 * @returns {Map<string, PresetTarget>}
 */
function presetTargets({ lines }) {
  const targets = new Map();
  for (const line of [
    ...lines.filter(({ screen }) => namesSeveral(screen)),
    ...lines.filter(({ screen }) => !namesSeveral(screen)),
  ]) {
    for (const id of screensOfLine(line).filter((/** @type {string} */ one) => model.screens.has(one))) {
      targets.set(id, {
        ...targets.get(id),
        ...(hasRoute(line) && { route: line }),
        ...(line.set?.power && { power: line.set.power }),
      });
    }
  }
  return targets;
}

/**
 * The same object until the preset, the order of the screens or a wall changes.
 * @param {Preset} preset
 */
function presetPlan(preset) {
  const old = presetPlans.get(preset);
  if (old?.lists !== ordered() || old.walls !== wallBlocks()) {
    presetPlans.set(preset, { lists: ordered(), walls: wallBlocks(), targets: presetTargets(preset) });
  }
  return presetPlans.get(preset);
}

/**
 * @param {PresetTarget | undefined} target
 * @returns {MapPaint}
 */
function mapPaintOf(target) {
  const source = target?.route?.source;
  return target?.power === "off" || source === null
    ? { look: "off" }
    : source
      ? { look: "source", source }
      : { look: "kept" };
}

/**
 * The source on most screens. Null if the preset mostly clears screens or turns them off; undefined if it does neither.
 * @param {Preset | undefined} preset
 * @returns {string | null | undefined}
 */
function presetMainSource(preset) {
  if (!preset) {
    return undefined;
  }
  const known = [...presetPlan(preset).targets]
    .filter(([id]) => isPicture(model.screens.get(id)))
    .map(([, target]) => target);
  // Only the server matches patterns.
  const targets = known.length > 0 ? known : preset.lines.map((line) => ({ route: line, power: line.set?.power }));
  const groups = groupBy(
    targets.map(mapPaintOf).filter(({ look }) => look !== "kept"),
    (/** @type {MapPaint} */ paint) => paint.source ?? null,
  );
  return [...groups].sort(([, a], [, b]) => b.length - a.length)[0]?.[0];
}

// ---- layout

/**
 * In the order of the Screens tab. A named wall keeps its cells when the preset splits it.
 * @param {Preset} preset
 * @returns {MapBlock[]}
 */
function mapBlocks(preset) {
  const { targets } = presetPlan(preset);
  const tiled = preset.lines.filter((line) => line.tile);
  const isInNamedWall = (/** @type {ScreenView} */ { id }) => Number(Boolean(wallOf(id)?.name));
  /** @type {readonly {screens: readonly ScreenView[]}[]} */
  const rooms = roomList();
  const pictures = rooms.flatMap((room) =>
    room.screens.filter(isPicture).sort((a, b) => isInNamedWall(b) - isInNamedWall(a)),
  );
  const screens = pictures.length > MAP_ALL_SCREENS_MAX ? pictures.filter(({ id }) => targets.has(id)) : pictures;
  const isTiled = (/** @type {string | null} */ id) => Boolean(targets.get(id)?.route?.tile);
  /** @type {Map<unknown, MapBlock>} */
  const blocks = new Map();
  for (const { id } of screens) {
    const target = targets.get(id);
    const named = wallOf(id);
    if (isTiled(id)) {
      blocks.set(wallKeyOf(target.route, tiled), {
        rows: target.route.tile[0],
        columns: target.route.tile[1],
        paints: [mapPaintOf(target)],
      });
    } else if (named && !named.screens.some(isTiled)) {
      const paints = named.screens.map((/** @type {string | null} */ member) => mapPaintOf(targets.get(member)));
      const isWhole = paints.every(({ look }) => look !== "source" && look === paints[0].look);
      blocks.set(named, { rows: named.rows, columns: named.columns, paints: isWhole ? [paints[0]] : paints });
    } else {
      blocks.set(id, { rows: 1, columns: 1, paints: [mapPaintOf(target)] });
    }
  }
  return [...blocks.values()];
}

/**
 * Puts each block into the first gap that it fits, in a grid that is about square.
 * @param {MapBlock[]} blocks
 * @returns {MapLayout}
 */
function mapLayout(blocks) {
  const area = blocks.reduce((sum, { rows, columns }) => sum + rows * columns, 0);
  const side = Math.max(1, Math.ceil(Math.sqrt(area)), ...blocks.map(({ columns }) => columns));
  const taken = new Set();
  let firstFree = 0;
  const tiles = blocks.flatMap(({ rows, columns, paints }) => {
    const cellsAt = (/** @type {number} */ start) =>
      Array.from({ length: rows * columns }, (_, i) => start + Math.floor(i / columns) * side + (i % columns));
    while (taken.has(firstFree)) {
      firstFree++;
    }
    let start = firstFree;
    while ((start % side) + columns > side || cellsAt(start).some((cell) => taken.has(cell))) {
      start++;
    }
    const cells = cellsAt(start);
    const size = paints.length === 1 ? { rows, columns } : { rows: 1, columns: 1 };
    cells.forEach((cell) => taken.add(cell));
    return paints.map((paint, i) => ({ ...paint, ...size, row: Math.floor(cells[i] / side), column: cells[i] % side }));
  });
  return {
    side,
    tiles,
    rows: Math.max(1, ...tiles.map(({ row, rows }) => row + rows)),
    sources: [...new Set(tiles.map(({ source }) => source).filter(Boolean))],
  };
}

/** @param {Preset | undefined} preset */
const mapLayoutOf = (preset) => (preset ? (presetPlan(preset).layout ??= mapLayout(mapBlocks(preset))) : null);

// ---- drawing

/**
 * @param {CanvasRenderingContext2D} pen
 * @param {MapPaint} paint
 * @param {[x: number, y: number, width: number, height: number]} box
 * @param {string} grey
 */
function drawMapTile(pen, { look, source }, [x, y, width, height], grey) {
  const picture = look === "source" && width >= MAP_PICTURE_MIN_PX * devicePixelRatio && previewOf(source)?.picture;
  if (look === "kept") {
    const line = Math.ceil(devicePixelRatio);
    Object.assign(pen, { strokeStyle: grey, lineWidth: line }).strokeRect(
      x + line / 2,
      y + line / 2,
      width - line,
      height - line,
    );
    return;
  }
  Object.assign(pen, { fillStyle: picture ? "#000" : look === "off" ? grey : colourOf(source) }).fillRect(
    x,
    y,
    width,
    height,
  );
  if (picture) {
    const scale = Math.min(width / picture.width, height / picture.height);
    // Rounding makes a tile differ slightly from a picture of its own shape.
    const [shownWidth, shownHeight] = [
      [width, picture.width],
      [height, picture.height],
    ].map(([room, size]) => (room - size * scale < 3 * devicePixelRatio ? room : size * scale));
    pen.drawImage(picture, x + (width - shownWidth) / 2, y + (height - shownHeight) / 2, shownWidth, shownHeight);
  }
}

/**
 * Does nothing unless the layout, a picture, the size or the theme has changed.
 * @param {HTMLCanvasElement} canvas
 * @param {MapState} state
 */
function drawPresetMap(canvas, state) {
  const layout = mapLayoutOf(state.preset);
  const width = Math.round(canvas.clientWidth * devicePixelRatio);
  const grey = getComputedStyle(canvas).color;
  const inputs = [layout, width, grey, ...(layout?.sources ?? []).map((id) => previewOf(id)?.picture)];
  if (inputs.every((input, i) => input === state.drawn[i])) {
    return;
  }
  state.drawn = inputs;
  Object.assign(canvas, { width, height: Math.round((width * 9) / 16) });
  const pen = Object.assign(canvas.getContext("2d"), { imageSmoothingQuality: "high" });
  const cells = Math.max(layout?.side, layout?.rows);
  const gap = Math.min(Math.round(width / 110), Math.floor(width / cells / 6));
  /** @type {(size: number, used: number, first: number, span: number) => [number, number]} */
  const extent = (size, used, first, span) => {
    const edge = (/** @type {number} */ cell) => Math.round(((cell + (cells - used) / 2) * (size + gap)) / cells);
    return [edge(first), edge(first + span) - edge(first) - gap];
  };
  for (const tile of layout?.tiles ?? []) {
    const [[x, across], [y, down]] = [
      extent(width, layout.side, tile.column, tile.columns),
      extent(canvas.height, layout.rows, tile.row, tile.rows),
    ];
    drawMapTile(pen, tile, [x, y, across, down], grey);
  }
}

function drawPresetMaps() {
  for (const [canvas, state] of presetMaps.states) {
    if (!canvas.isConnected) {
      presetMaps.observer.unobserve(canvas);
      presetMaps.states.delete(canvas);
    } else if (state.isInView && !document.hidden) {
      drawPresetMap(canvas, state);
    }
  }
  loadPreviews();
}

/** @returns {HTMLCanvasElement} */
function presetMap() {
  const canvas = make("canvas", "preset-map");
  canvas.setAttribute("aria-hidden", "true");
  return canvas;
}

/**
 * @param {HTMLCanvasElement} canvas
 * @param {Preset | undefined} preset
 */
function showPresetMap(canvas, preset) {
  if (!presetMaps.observer) {
    presetMaps.observer = new IntersectionObserver((changes) => {
      changes.forEach(({ target, isIntersecting }) =>
        Object.assign(presetMaps.states.get(/** @type {HTMLCanvasElement} */ (target)) ?? {}, {
          isInView: isIntersecting,
        }),
      );
      drawPresetMaps();
    });
    setInterval(drawPresetMaps, MAP_TICK_MS);
  }
  if (!presetMaps.states.has(canvas)) {
    presetMaps.states.set(canvas, { isInView: false, drawn: [] });
    presetMaps.observer.observe(canvas);
  }
  const state = presetMaps.states.get(canvas);
  const isNew = state.preset !== preset;
  state.preset = preset;
  if (isNew && state.isInView) {
    drawPresetMap(canvas, state);
  }
}

/** The sources whose pictures the maps in view need. */
const presetMapSources = () =>
  [...presetMaps.states.values()].flatMap(({ preset, isInView }) => (isInView && mapLayoutOf(preset)?.sources) || []);
