// wall.js - rooms with a tile for each screen; or, where those would be too small, a card for each room.

const PHONE_TILES_MAX = 24;
const CARD_SOURCES = 3;
const NARROW_CARD_PX = 260; // below this, a card has two lines of totals in one column
const NUMBERED_DOT_PX = 30;

const wall = {
  element: null,
  size: { width: 0, height: 0 },
  opened: undefined, // the name of the room that is shown alone
  isFolded: false,
  drag: null, // {from: a tile, before: the ids that were selected, hasMoved}
  hadClick: false, // the last one
};

// A USB port that follows a screen is switched with it, and needs no tile.
const isOnWall = (screen) => screen.kind === "hdmi" || !screen.follows;
const wallTiles = () => [...wall.element.querySelectorAll(".tile")];

function wallRooms() {
  return roomList().map((room) => ({ ...room, screens: room.screens.filter(isOnWall) })).filter((room) => room.screens.length > 0);
}

// ---- parts that the sources and the rows have too

// Fills an element with a source's colour, unless `look` says that it is hollow, red or switched off.
function paintSource(element, sourceId, look) {
  setStyle(element, "--source", colourOf(sourceId));
  setAttribute(element, "data-paint", look === "unreached" ? "away" : look === "off" || look === "partial" ? look : look ? "fault" : sourceId === null ? "none" : "source");
}

// For paintSource(). The fault of a TV that was switched off is named, but not red.
function lookOfScreen(screen) {
  const fault = screen.removed ? "unreached" : faultOf(screen);
  return isOff(screen) && !hasProblem(screen) && fault !== "unreached" ? "off" : wallGapText(screen) ? "partial" : fault;
}

function setRemark(element, note) {
  setParts(element, JSON.stringify(note), () => note ? [note.glyph ? glyph(note.glyph) : "", note.text] : []);
}

// Whether an element has to be drawn again: a large site changes in every frame, but few of its screens do.
function hasNewInputs(element, ...inputs) {
  const old = element.inputs;
  element.inputs = inputs;
  return old?.length !== inputs.length || inputs.some((input, index) => input !== old[index]);
}

// Draws what a tile and a dot have in common. Returns false when nothing has changed.
function paintScreen(element, screen) {
  const asked = askedOf(screen);
  const fault = faultOf(screen);
  const isSelected = selection.screens.has(screen.id);
  const showsOther = selection.source !== undefined && selection.source !== screen.shows;
  const isUnable = !canDecode(screen, selection.source);
  const time = (fault || screen.lock) && server.heardAt; // "tomorrow" becomes today
  if (!hasNewInputs(element, screen, ordered(), asked?.source, fault, isSelected, showsOther, isUnable, time, wallGapText(screen))) {
    return false;
  }
  paintSource(element, screen.shows, lookOfScreen(screen));
  element.classList.toggle("asked", Boolean(asked));
  element.classList.toggle("selected", isSelected);
  element.classList.toggle("other", showsOther);
  element.classList.toggle("unavailable", isUnable);
  return true;
}

// ---- tiles

function pressTile(id, event) {
  const ids = wallTiles().map((tile) => tile.rowKey);
  const ends = [ids.indexOf(selection.anchor), ids.indexOf(id)];
  if (event.shiftKey && ends[0] >= 0) {
    selectScreens([...selection.screens, ...ids.slice(Math.min(...ends), Math.max(...ends) + 1)]);
  } else {
    pressScreens([id]);
  }
}

function createTile({ id }) {
  const tile = regionButton("tile", (event) => pressTile(id, event));
  tile.dataset.screen = id;
  return nest(tile, make("span", "cut"), " ", make("b", "cut"), " ", make("span", "remark"));
}

function updateTile(tile, screen) {
  if (paintScreen(tile, screen)) {
    const [name, source, remark] = tile.children;
    const state = tvStateOf(screen);
    const note = noteOf(screen);
    const isMuteHidden = Boolean(screen.settings.mute) && note.glyph !== "muted";
    const content = state?.label ?? sourceName(screen.shows);
    const bottom = note ?? (state && { text: sourceName(screen.shows) });
    tile.findBy = shortName(screen);
    setParts(name, tile.findBy + isMuteHidden + screen.tile, () => [screen.tile ? wallIcon(screen.tile) : "", isMuteHidden ? glyph("muted") : "", tile.findBy]);
    setText(source, content);
    setRemark(remark, bottom);
    source.classList.toggle("tv-state", Boolean(state));
    tile.classList.toggle("noted", Boolean(bottom));
    setAttribute(tile, "aria-pressed", selection.screens.has(screen.id));
    setAttribute(tile, "aria-label", `${screenName(screen.id)}: ${content}${bottom ? ", " + bottom.text : ""}. ${sentencesOf(screen)}`);
    setAttribute(tile, "title", `${screenName(screen.id)}: ${sentencesOf(screen)}`);
  }
}

// The mouse selects the rectangle between two tiles. A finger scrolls.
function dragOver(event) {
  const { drag } = wall;
  const to = event.target.closest(".tile");
  if (drag && to && event.buttons === 1) {
    const [a, b] = [drag.from, to].map(middleOf);
    const isInside = ({ x, y }) => (x - a.x) * (x - b.x) <= 0 && (y - a.y) * (y - b.y) <= 0;
    drag.hasMoved = to !== drag.from;
    selectScreens([...drag.before, ...wallTiles().filter((tile) => drag.hasMoved && isInside(middleOf(tile))).map((tile) => tile.rowKey)]);
  }
}

// ---- rooms

function openRoom(name) {
  const from = wall.opened;
  wall.opened = name;
  renderWall(wallRooms());
  wall.element.scrollTop = 0;
  const room = [...wall.element.children].find((element) => element.room.name === from) || wall.element;
  room.querySelector(".tile, .room-map")?.focus();
}

function createRoom({ name }) {
  const section = make("div", wall.isFolded ? "wall-card" : "wall-room");
  const heading = nest(regionButton("room-all", () => pressScreens(idsOf(screensFor(section.room.screens, selection.source)))), make("b", "cut wraps"), make("span"));
  section.setAttribute("role", "group");
  section.heading = heading;
  if (wall.isFolded) {
    return nest(section, heading, nest(regionButton("room-map", () => openRoom(name)), make("span", "room-dots"), make("span", "room-sums")));
  }
  section.back = nest(regionButton("button", () => openRoom(undefined)), "All rooms");
  return nest(section, nest(make("div", "room-side"), section.back, heading), make("div", "room-tiles"));
}

function updateDot(dot, screen) {
  if (paintScreen(dot, screen)) {
    dot.dataset.mark = faultOf(screen) ? "!" : screen.name.match(/\d{1,3}$/)?.[0] ?? shortName(screen).match(/\p{L}{0,2}/u)[0];
  }
}

function updateRoomMap(map, room) {
  const [dots, sums] = map.children;
  const faults = room.screens.filter(hasProblem).length;
  const shown = !wall.element.classList.contains("narrow") ? CARD_SOURCES : faults ? 1 : 2;
  setRows(dots, room.screens, (screen) => screen.id, () => make("i"), updateDot);
  if (!hasNewInputs(map, ordered(), faults, shown, ...room.screens)) {
    return;
  }
  const parts = [...groupBy(room.screens, (screen) => isOff(screen) ? undefined : screen.shows)].sort((a, b) => b[1].length - a[1].length).slice(0, shown)
    .map(([source, screens]) => ({ source, number: screens.length,
      ...(source === undefined ? { text: "Off", look: "off" } : { text: sourceName(source), look: screens.every(faultOf) && "failed" }) }))
    .concat(faults ? { number: faults, text: "Fault", look: "failed" } : []);
  setRows(sums, parts, (part) => parts.indexOf(part), () => nest(make("span"), make("b", "swatch"), " ", make("span", "cut"), " "), (element, part) => {
    paintSource(element.firstChild, part.source, part.look);
    setText(element.firstChild, part.number + "\u00d7");
    setText(element.lastElementChild, part.text);
  });
  setAttribute(map, "aria-label", `Open ${room.title}: ${parts.map((part) => `${part.number}\u00d7 ${part.text}`).join(", ")}`);
}

function updateRoom(section, room) {
  const { heading } = section;
  const all = screensFor(room.screens, selection.source);
  section.room = room;
  heading.findBy = room.title;
  setAttribute(section, "aria-label", room.title);
  setCutText(heading.firstChild, room.title);
  setText(heading.lastChild, "All " + all.length);
  setAttribute(heading, "aria-pressed", all.every((screen) => selection.screens.has(screen.id)));
  if (wall.isFolded) {
    updateRoomMap(section.lastChild, room);
  } else {
    setHidden(section.back, wall.opened === undefined);
    setRows(section.lastChild, room.screens, (screen) => screen.id, createTile, updateTile);
  }
}

function fitWall(rooms) {
  const { element, size: { width, height } } = wall;
  const sizes = rooms.map((room) => room.screens.length);
  if (!hasNewInputs(element, width, height, PHONE.matches, wall.opened, ordered(), ...sizes)) {
    return;
  }
  const isCrowded = rooms.length > 1 && (PHONE.matches ? sumOf(sizes) > PHONE_TILES_MAX : !fitTiles(sizes, width, height).fits);
  const opened = isCrowded ? rooms.find((room) => room.name === wall.opened) : undefined;
  wall.opened = opened?.name;
  wall.isFolded = isCrowded && !opened;
  const fit = wall.isFolded ? fitCards(sizes, width, height) : fitTiles(opened ? [opened.screens.length] : sizes, width, height);
  element.classList.toggle("folded", wall.isFolded);
  element.classList.toggle("numbered", fit.dot >= NUMBERED_DOT_PX && !PHONE.matches);
  element.classList.toggle("narrow", fit.width < NARROW_CARD_PX && !PHONE.matches);
  setStyle(element, "--columns", fit.columns);
  ["width", "height", "dot"].forEach((name) => setStyle(element, "--" + name, (fit[name] ?? 0) + "px"));
}

function renderWall(rooms) {
  fitWall(rooms);
  setRows(wall.element, rooms.filter((room) => wall.opened === undefined || room.name === wall.opened),
    (room) => JSON.stringify([wall.isFolded, room.name]), createRoom, updateRoom);
}

// A phone's sheet closes under the first half of a double click: the second must not select what lay below.
function stopStrayClick(event) {
  const isOurs = wall.element.contains(event.target);
  if (isOurs && !wall.hadClick && event.detail > 1) {
    event.stopPropagation();
  }
  wall.hadClick = isOurs;
}

function buildWall() {
  const element = wall.element = makeRegion("wall", "Screens");
  new ResizeObserver(([{ contentRect }]) => {
    if (contentRect.width > 0) {
      wall.size = contentRect;
      wallTiles().find((tile) => tile.rowKey === selection.anchor)?.scrollIntoView({ block: "nearest" }); // a phone's sheet has risen
      wantRender();
    }
  }).observe(element);
  element.addEventListener("pointerdown", (event) => {
    const from = event.pointerType === "mouse" && event.target.closest(".tile");
    wall.drag = from && { from, before: selection.isUsed ? [] : [...selection.screens] };
  });
  element.addEventListener("pointerover", dragOver);
  addEventListener("click", stopStrayClick, true);
  addEventListener("pointerup", () => {
    if (wall.drag?.hasMoved && selection.source !== undefined) {
      pressScreens([]);
    }
    wall.drag = null;
  });
  return element;
}
