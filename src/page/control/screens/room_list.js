// room_list.js - the rooms with their tiles, in a grid whose columns depend on the width alone.

/**
 * @typedef {{key: string, screen?: ScreenView, wall?: VideoWall}} RoomCell
 * @typedef {{name: string | null, title: string, cells: RoomCell[], screens: ScreenView[]}} TileRoom
 * @typedef {{columns: number, width: number, height: number, gapX: number, gapY: number, caption: number,
 *   wrapsScreens: boolean, wrapsSources: boolean}} TileGrid sizes of one cell, in px
 */

const ROOM_FILTER_ABOVE = 16; // screens
const BLANK_TILES_ABOVE = 64; // tiles; those that are out of view are then blank
const NEAR_VIEW_PX = 150;
const SPLIT_TILE_MIN_PX = 72;
const WALL_SHAPE_LINE_PX = 24;
const TILE_SIZES = {
  phone: { least: 104, gapX: 8, gapY: 6, caption: 34 },
  other: { least: 140, gapX: 12, gapY: 8, caption: 38 },
};
const PHONE_CAPTION = { letter: 6.3, line: 15 }; // px
const LAPTOP_COLUMNS_MIN = 5; // as on a tablet, which has no sidebar
const SMALL_COLUMNS_MAX = 6; // more columns need tiles of LARGE_TILE_PX
const LARGE_TILE_PX = 184;

/**
 * @type {{element: HTMLElement & {tabStop?: HTMLElement}, width: number, grid: TileGrid | null, filter: string | null | undefined, shown: TileRoom[],
 *   drag: {from: HTMLElement, before: string[], hasMoved?: boolean} | null}}
 */
const roomView = {
  element: null,
  width: 0,
  grid: null,
  filter: undefined, // the name of the room that is shown alone
  shown: [],
  drag: null,
};

/** @type {() => TileButton[]} */
const allTiles = () => /** @type {TileButton[]} */ ([...roomView.element.querySelectorAll(".tile")]);

/**
 * Named walls come first in their room, so that tiles fill the rows beside them. A wall brings along its screens of other rooms.
 * @returns {TileRoom[]}
 */
function tileRooms() {
  const placed = new Set();
  /** @type {(screen: ScreenView) => RoomCell | []} */
  const cellOf = (screen) => {
    const wall = wallOf(screen.id);
    if (!wall) {
      return hasTile(screen) ? { key: screen.id, screen } : [];
    }
    if (placed.has(wall) || wallScreens(wall)[0].room !== screen.room) {
      return [];
    }
    placed.add(wall);
    return { key: "wall:" + wall.id, wall };
  };
  return roomList()
    .map((/** @type {TileRoom} */ { name, title, screens }) => {
      const cells = screens.flatMap(cellOf).sort((a, b) => Number(!a.wall?.name) - Number(!b.wall?.name));
      return { name, title, cells, screens: cells.flatMap(({ screen, wall }) => screen ?? wallScreens(wall)) };
    })
    .filter((/** @type {TileRoom} */ { cells }) => cells.length > 0);
}

// ---- sizes

/**
 * On a phone, all captions get a second line for a name if one of the site's names needs it,
 * so that a switch moves no tile.
 * @param {number} width
 * @returns {TileGrid}
 */
function tileGrid(width) {
  const { least, gapX, gapY, caption: twoLines } = PHONE.matches ? TILE_SIZES.phone : TILE_SIZES.other;
  const columnsOf = (/** @type {number} */ px) => Math.floor((width + gapX) / (px + gapX));
  const columns = Math.max(
    NARROW.matches ? 2 : LAPTOP_COLUMNS_MIN,
    Math.min(columnsOf(least), SMALL_COLUMNS_MAX),
    columnsOf(LARGE_TILE_PX),
  );
  const cell = (width + gapX) / columns - gapX;
  const isLong = (/** @type {string} */ name) => name.length * PHONE_CAPTION.letter > cell;
  const wrapsScreens = PHONE.matches && screenList().map(shortName).some(isLong);
  const wrapsSources = PHONE.matches && idsOf(sourceList()).map(sourceName).some(isLong);
  const caption = twoLines + PHONE_CAPTION.line * (Number(wrapsScreens) + Number(wrapsSources));
  return {
    columns,
    width: cell,
    height: Math.ceil((cell * 9) / 16) + caption,
    gapX,
    gapY,
    caption,
    wrapsScreens,
    wrapsSources,
  };
}

/**
 * A wall's block has the same size whether the wall is joined or split, so that no other tile moves.
 * @param {HTMLElement} block
 * @param {VideoWall} wall
 */
function sizeWallBlock(block, wall) {
  const { columns, width, height, gapX, gapY, caption } = roomView.grid;
  const isTall = wallScreens(wall).every(isPortrait);
  const across = Math.min(wall.columns, columns);
  const blockWidth = across * (width + gapX) - gapX;
  const splitColumns = Math.min(wall.columns, Math.floor((blockWidth + gapX) / (SPLIT_TILE_MIN_PX + gapX)));
  const splitRow = (((blockWidth + gapX) / splitColumns - gapX) * 9) / 16 + caption + gapY;
  const down =
    Math.ceil((Math.ceil(wall.screens.length / splitColumns) * splitRow) / (height + gapY) - 0.01) *
    (isTall && wall.rows === 1 ? 2 : 1);
  const shape = (wall.columns / wall.rows) * (isTall ? 9 / 16 : 16 / 9);
  const pictureHeight = down * (height + gapY) - gapY - caption - (down > 1 ? WALL_SHAPE_LINE_PX : 0);
  block.classList.toggle("low", down === 1);
  setStyle(block, "--area", `span ${down} / span ${across}`);
  setStyle(block, "--across", splitColumns);
  setStyle(block, "--shape", shape);
  setStyle(block, "--picture-width", Math.min(blockWidth, pictureHeight * shape) + "px");
}

// ---- rooms

/**
 * @param {HTMLElement} block
 * @param {VideoWall} wall
 */
function updateWallBlock(block, wall) {
  sizeWallBlock(block, wall);
  block.classList.toggle("parted", !isOneTile(wall));
  if (isOneTile(wall)) {
    setRows(block, [wall], () => wall.id + " joined", createWallTile, updateWallTile);
    return;
  }
  const places = wall.screens.map((id, index) => ({
    key: model.screens.has(id) ? id : index,
    screen: model.screens.get(id),
  }));
  setRows(
    block,
    places,
    (/** @type {RoomCell} */ { key }) => key,
    (/** @type {RoomCell} */ { screen }) => (screen ? createTile() : make("span")),
    (/** @type {TileButton} */ tile, /** @type {RoomCell} */ { screen }) => screen && updateScreenTile(tile, screen),
  );
}

/** @param {readonly ScreenView[]} screens */
const pressAllOf = (screens) => pressScreens(idsOf(screensFor(screens, selection.source)));

function createRoom() {
  const all = nest(
    regionButton("button plain room-all", () => pressAllOf(section.room.screens)),
    "Select all",
  );
  const section = nest(
    make("div", "room"),
    nest(make("div", "room-head"), make("h2", "cut"), make("span", "quiet"), all),
    make("div", "tiles"),
  );
  section.setAttribute("role", "group");
  return section;
}

/**
 * @param {HTMLElement & {room: TileRoom}} section
 * @param {TileRoom} room
 */
function updateRoom(section, room) {
  const [heading, size, all] = /** @type {(HTMLElement & {findBy: string})[]} */ ([
    ...section.firstElementChild.children,
  ]);
  const isWhole = selection.screens.size > 0 && screensFor(room.screens).every(({ id }) => selection.screens.has(id));
  const action = isSourceFirst() && maySwitch() ? "Switch all" : isWhole ? "Deselect all" : "Select all";
  section.room = room;
  if (hasNewInputs(section, room.title, deviceCountText(room.screens), action)) {
    all.findBy = room.title;
    setAttribute(section, "aria-label", room.title);
    setCutText(heading, room.title);
    setText(size, deviceCountText(room.screens));
    setText(all, action);
    setAttribute(all, "aria-label", `${action} in ${room.title}`);
    setAttribute(all, "data-room", room.name ?? "");
    setHidden(all, room.screens.length === 1);
  }
  setRows(
    section.lastChild,
    room.cells,
    (/** @type {RoomCell} */ { key }) => key,
    (/** @type {RoomCell} */ { wall }) => (wall ? make("div", "wall-block") : createBlankTile()),
    (/** @type {TileButton} */ element, /** @type {RoomCell} */ { screen, wall }) =>
      wall ? updateWallBlock(element, wall) : updateScreenTile(element, screen),
  );
}

/** @param {string | null | undefined} name */
function filterRooms(name) {
  roomView.filter = name;
  roomView.element.scrollTop = 0;
}

/**
 * @param {HTMLElement} element
 * @param {TileRoom[]} rooms
 * @param {number} total screens
 */
function renderRoomFilter(element, rooms, total) {
  const hasFilter = total > ROOM_FILTER_ABOVE && rooms.length > 1;
  const idOf = (/** @type {string | null} */ name) => JSON.stringify(name) ?? "all";
  if (!hasFilter || !rooms.some(({ name }) => name === roomView.filter)) {
    roomView.filter = undefined;
  }
  setHidden(element, !hasFilter);
  renderSegments(
    element,
    hasFilter
      ? [
          { id: "all", title: "All rooms", count: total },
          ...rooms.map(({ name, title, screens }) => ({ id: idOf(name), title, count: screens.length })),
        ]
      : [],
    idOf(roomView.filter),
    (/** @type {string} */ id) => filterRooms(id === "all" ? undefined : JSON.parse(id)),
  );
}

/**
 * @param {TileRoom[]} rooms
 * @param {number} total screens
 */
function renderRoomList(rooms, total) {
  const { element, width } = roomView;
  if (hasNewInputs(element, width, PHONE.matches && ordered(), NARROW.matches)) {
    const { columns, height, gapX, gapY, caption, wrapsScreens, wrapsSources } = (roomView.grid = tileGrid(width));
    element.classList.toggle("long-screen-names", wrapsScreens);
    element.classList.toggle("long-source-names", wrapsSources);
    setStyle(element, "--columns", columns);
    Object.entries({ row: height, "gap-x": gapX, "gap-y": gapY, caption }).forEach(([name, px]) =>
      setStyle(element, "--" + name, px + "px"),
    );
  }
  roomView.shown = rooms.filter(({ name }) => roomView.filter === undefined || name === roomView.filter);
  element.classList.toggle("single", total === 1);
  setRows(element, width > 0 ? roomView.shown : [], (/** @type {TileRoom} */ { name }) => name, createRoom, updateRoom);
}

/**
 * The index of the first tile that ends below `y` of the window.
 * @param {TileButton[]} tiles from top to bottom
 * @param {number} y
 */
function firstTileBelow(tiles, y) {
  let [low, high] = [0, tiles.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    [low, high] = tiles[middle].getBoundingClientRect().bottom > y ? [low, middle] : [middle + 1, high];
  }
  return low;
}

// The browser's work for each frame grows with the tiles that have parts, even if they are out of view. Walls always have theirs.
function fillTilesInView() {
  const tiles = /** @type {TileButton[]} */ ([...roomView.element.querySelectorAll(".tiles > .tile")]);
  let [first, end] = [0, tiles.length];
  if (tiles.length > BLANK_TILES_ABOVE) {
    const { top, bottom } = roomView.element.getBoundingClientRect();
    [first, end] = [
      firstTileBelow(tiles, top - NEAR_VIEW_PX),
      firstTileBelow(tiles, bottom + NEAR_VIEW_PX + roomView.grid.height),
    ];
  }
  const focused = document.activeElement;
  tiles.forEach((tile, index) =>
    (index >= first && index < end) || tile === focused ? fillTile(tile) : blankTile(tile),
  );
}

// ---- presses

/**
 * @param {TileButton} tile
 * @param {MouseEvent} event
 */
function pressTile(tile, event) {
  const tiles = event.shiftKey && !isSourceFirst() ? allTiles() : [];
  const ends = [tiles.findIndex(({ ids }) => ids.includes(selection.anchor)), tiles.indexOf(tile)];
  if (ends[0] >= 0) {
    selectScreens([
      ...selection.screens,
      ...tiles.slice(Math.min(...ends), Math.max(...ends) + 1).flatMap(({ ids }) => ids),
    ]);
  } else {
    pressScreens(tile.ids);
  }
}

/**
 * The mouse selects the rectangle between two tiles. A finger scrolls.
 * @param {PointerEvent} event
 */
function dragOver({ target, buttons }) {
  const { drag } = roomView;
  const to = /** @type {Element} */ (target).closest(".tile");
  if (drag && to && buttons === 1 && (drag.hasMoved || to !== drag.from)) {
    const [a, b] = [drag.from, to].map(middleOf);
    const isInside = (/** @type {{x: number, y: number}} */ { x, y }) =>
      (x - a.x) * (x - b.x) <= 0 && (y - a.y) * (y - b.y) <= 0;
    drag.hasMoved = to !== drag.from;
    selectScreens([
      ...drag.before,
      ...allTiles()
        .filter((tile) => drag.hasMoved && isInside(middleOf(tile)))
        .flatMap(({ ids }) => ids),
    ]);
  }
}

function buildRoomList() {
  const element = (roomView.element = makeRegion("rooms", "Screens"));
  element.addEventListener("scroll", fillTilesInView);
  element.addEventListener(
    "focusin",
    (/** @type {FocusEvent & {target: TileButton}} */ { target }) => target.screen && fillTile(target),
  );
  new ResizeObserver(([{ contentRect }]) => {
    roomView.width = contentRect.width || roomView.width; // 0 while another tab is shown
    wantRender();
  }).observe(element);
  element.addEventListener("pointerdown", (/** @type {PointerEvent} */ { pointerType, target }) => {
    const from =
      pointerType === "mouse" && /** @type {HTMLElement} */ (/** @type {Element} */ (target).closest(".tile"));
    roomView.drag = from ? { from, before: selection.isUsed ? [] : [...selection.screens] } : null;
  });
  element.addEventListener("pointerover", dragOver);
  addEventListener("pointerup", () => {
    if (roomView.drag?.hasMoved && isSourceFirst()) {
      pressScreens([]);
    }
    roomView.drag = null;
  });
  return element;
}

/**
 * Selects the screens on the Screens tab, so that the next press gives them another source.
 * @param {string[]} ids
 */
function goToScreens(ids) {
  const known = ids
    .filter((id) => model.screens.has(id) && !model.screens.get(id).desk_part)
    .flatMap((id) => (wallOf(id) && isOneTile(wallOf(id)) ? wallIds(wallOf(id)) : id));
  location.hash = "screens";
  renderFrame();
  if (known.length > 0) {
    filterRooms(undefined);
    changeSelection({ screens: new Set(known), source: undefined, anchor: known[0] });
    renderFrame();
    allTiles()
      .find((tile) => tile.ids.includes(known[0]))
      ?.focus();
  }
}
