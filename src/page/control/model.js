// model.js - the site as the server has told it. An object or list is replaced when it changes, and never edited.

const ASKED_AFTER_MS = 150; // most switches are confirmed sooner, and a flicker looks like a fault
const PICTURE_WITHIN_MS = 3000; // until then, no picture after a switch is not a fault
const QUIET_MS = 200; // a switch after such a pause is drawn at once: somebody at a panel may be looking

const model = {
  status: "connecting", // "live", "lost", "signed-out"
  me: null,
  site: { name: "", time_zone: "", schedule_time_zone: "", wait_for_screen: false, limited_accounts: false, fixed: [] },
  notes: [],
  surfaces: [],
  screens: new Map(),
  sources: new Map(),
  rooms: new Map(),
  salvos: new Map(),
  schedules: new Map(),
  walls: new Map(),
  upcoming: { runs: [], missed_channels: [] },
  boxes: null, // {waiting, problem}, only for admins of all rooms
  former: new Map(), // devices that this account saw and sees no more: an undo or a tile may name them
  clockOffset: 0, // seconds that the server's clock is ahead of ours
  sent: new Map(), // screen -> {source, at}: this page's switches that are not answered yet
  switchedAt: 0, // when any screen last got another source
  lists: null, // see ordered()
  listeners: [],
};

// listener(what, object) gets each change of the stream, and "state" after each whole state.
function onChange(listener) {
  model.listeners.push(listener);
}

function reportChange(what, object) {
  model.listeners.forEach((listener) => listener(what, object));
  wantBatch();
}

function serverNow() {
  return Date.now() / 1000 + model.clockOffset;
}

/**
 * A schedule keeps its last known conflicts while the server computes them again.
 * @param {Schedule} schedule
 */
const withKnownConflicts = (schedule) =>
  schedule.conflicts_pending ? { ...schedule, conflicts: model.schedules.get(schedule.id)?.conflicts ?? [] } : schedule;

function handleState(state) {
  state.schedules = state.schedules.map(withKnownConflicts);
  for (const table of ["screens", "sources", "rooms", "salvos", "schedules", "walls"]) {
    model[table] = new Map(state[table].map((object) => [object.id, object]));
  }
  const { me, site, notes, surfaces, upcoming } = state;
  Object.assign(model, { me, site, notes, surfaces, upcoming, boxes: state.boxes ?? null, lists: null, clockOffset: site.time - Date.now() / 1000 });
  reportChange("state", state);
  wantRender();
}

// Notes when a switch began, by this page's clock, and keeps the lists if their order stays.
function handleScreen(screen, old) {
  const now = performance.now();
  screen.askedAt = old.asked ? old.askedAt : now;
  // A desk stops its input before it unpairs the port, so that port's switch begins when it is detached.
  const isBeingLeft = screen.desk_part && old.look === "ok" && screen.look === "nostream";
  screen.switchedAt = screen.shows === old.shows && isSameTile(screen.tile, old.tile) && !old.asked && !isBeingLeft ? old.switchedAt : now;
  if (screen.shows !== old.shows) {
    if (now - model.switchedAt > QUIET_MS) {
      wantRender();
    }
    model.switchedAt = now;
  }
  if (screen.asked || screen.look === "nostream" || screen.tile) {
    wantBatch(PICTURE_WITHIN_MS);
  }
  const room = model.lists?.rooms.find(({ name }) => name === screen.room);
  if (room && ["name", "room", "place", "kind", "no_tv"].every((member) => screen[member] === old[member])) {
    room.screens = Object.freeze(room.screens.map((other) => other === old ? screen : other));
  } else {
    model.lists = null;
  }
}

function handleChange(what, object) {
  const table = model[what + "s"];
  if (table instanceof Map) {
    if (what === "screen" && !object.gone && table.has(object.id)) {
      handleScreen(object, table.get(object.id));
    } else {
      model.lists = null;
    }
    // Only a source that is offline can be removed. Any other has moved to a room that this account does not see.
    if (object.gone && (what === "screen" || table.get(object.id)?.replaceable)) {
      model.former.set(object.id, table.get(object.id));
    }
    if (object.gone) {
      table.delete(object.id);
    } else {
      table.set(object.id, what === "schedule" ? withKnownConflicts(object) : object);
    }
  } else if (what === "surface") {
    model.surfaces = [...model.surfaces.filter(({ name }) => name !== object.name), object].sort((a, b) => natural(a.name, b.name));
  } else if (what === "upcoming") {
    model.upcoming = object;
  } else if (what === "boxes") {
    model.boxes = object.gone ? null : object;
  } else if (what === "site") {
    model.site = object;
  } else if (what === "account" && object.id === model.me.account && !object.gone) {
    const isReadOnly = model.surfaces.some((surface) => surface.name === "http" && surface.read_only);
    model.me = { ...model.me, role: isReadOnly ? "viewer" : object.role, rooms: object.rooms, has_password: object.has_password, has_token: object.has_token };
  }
  reportChange(what, object);
}

// ---- order

/** @type {(objects: readonly {id?: string}[]) => string[]} */
const idsOf = (objects) => objects.map((object) => object.id);

// key -> its items, both in the order of the list.
function groupBy(list, keyOf) {
  const groups = new Map();
  for (const item of list) {
    const key = keyOf(item);
    (groups.get(key) || groups.set(key, []).get(key)).push(item);
  }
  return groups;
}

// Only sources have an arrival, which keeps a new one from moving the others' buttons.
function inOrder(table) {
  const by = (member, a, b) => (a[member] ?? Infinity) - (b[member] ?? Infinity);
  return [...table.values()].sort((a, b) => by("place", a, b) || by("arrival", a, b) || natural(a.name, b.name) || natural(a.id, b.id));
}

// id -> colour number, from 1. Until the server has given a new source its colour, it gets the lowest free one.
function sourceColours(sources) {
  const used = new Set(sources.map((source) => source.colour));
  let free = 0;
  const nextFree = () => {
    do {
      free++;
    } while (used.has(free));
    return free;
  };
  return new Map(sources.map(({ id, colour }) => [id, colour ?? nextFree()]));
}

// The same object until more changes than the state of a screen. Its lists are frozen, so a caller can keep one.
function ordered() {
  if (!model.lists) {
    const members = groupBy(inOrder(model.screens).filter((screen) => !screen.no_tv), (screen) => screen.room);
    const names = new Set([...inOrder(model.rooms).map((room) => room.name), ...members.keys()]);
    const rest = members.size > 1 ? "Other screens" : "Screens";
    const sources = inOrder(model.sources).sort((a, b) => natural(a.kind, b.kind));
    model.lists = {
      rooms: Object.freeze([...names].filter((name) => members.has(name))
        .map((name) => ({ name, title: name === null ? rest : nameText(name), screens: Object.freeze(members.get(name)) }))),
      sources: Object.freeze(sources),
      colours: sourceColours(sources),
      sourcesInRooms: new Set([...model.rooms.values()].flatMap((room) => room.sources || [])),
      salvos: Object.freeze(inOrder(model.salvos)),
    };
  }
  return model.lists;
}

// The rooms that have screens: {name, title, screens}. Screens without a room come last, under the name null.
const roomList = () => ordered().rooms;
const screenList = () => [].concat(...roomList().map((room) => room.screens));
/**
 * Includes the boxes without a TV, which the server lists as screens.
 * @returns {Device[]}
 */
const screensAndBoxes = () => [...new Set([...screenList(), ...model.screens.values()])];
/** @type {(id: string) => Device | undefined} */
const findDevice = (id) => model.screens.get(id) ?? model.sources.get(id);
/** @type {(box: string) => Device[]} */
const devicesOn = (box) => [...screensAndBoxes(), ...sourceList()].filter((device) => box && device.box === box);
const sourceList = () => ordered().sources;
const salvoList = () => ordered().salvos;

// ---- rights: the server decides, these only say what to offer

const ROLE_ORDER = ["viewer", "staff", "operator", "admin"];
const hasRole = (least) => ROLE_ORDER.indexOf(model.me.role) >= ROLE_ORDER.indexOf(least);
const isAdmin = () => hasRole("admin");
const hasAllRooms = () => !model.me.rooms;
const maySetUp = () => isAdmin() && hasAllRooms();
const maySwitch = () => model.status === "live" && hasRole("staff");
const mayOperate = () => model.status === "live" && hasRole("operator"); // lock, identify, edit presets
const lockedOut = (screen) => Boolean(screen.lock) && (screen.lock.takeover || screen.lock.by !== model.me.account);

// A source of another room, which this account sees because it manages its files.
const isOnlyManaged = (source) => Boolean(source.content) && !hasAllRooms() && !source.everywhere && !ordered().sourcesInRooms.has(source.id);

function isOffered(screen, source) {
  const areLinked = hasAllRooms() && Boolean(screen.belongs && source.belongs); // a computer's port need not be in a desk's room
  return areLinked || source.desk_room === screen.room || (!ordered().sourcesInRooms.has(source.id) && !isOnlyManaged(source)) || Boolean(model.rooms.get(screen.room)?.sources?.includes(source.id));
}

/**
 * @typedef {{id?: string, verdict?: {code: string, node: string} | null, network?: number, network_name?: string,
 *   receives_from?: string[], routed?: boolean}} DeviceInNetwork
 */

/**
 * The network of an ID that exists twice is not known.
 * @param {DeviceInNetwork} screen
 * @param {DeviceInNetwork} source
 */
function isOutOfReach(screen, source) {
  const others = screen.receives_from;
  const isUnheard = others && source.network_name && ![screen.network_name, ...others].includes(source.network_name);
  const isAmbiguous = [screen, source].some(({ id, verdict }) => verdict?.code === "duplicate-id" && verdict.node === id);
  return !isAmbiguous && Boolean(isUnheard || (source.routed === false && source.network !== screen.network));
}

/** @param {{id: string, formats?: string[] | null} | undefined} source */
const isEncrypted = (source) => Boolean(source?.formats?.includes("sealed"));

/** @type {(decodes: string[], formats: string[]) => boolean} */
const sharesFormat = (decodes, formats) => formats.some((format) => decodes.includes(format));

/**
 * Why the screen cannot play the source, as the API names it. Formats that are not announced fit all unencrypted ones.
 * @param {DeviceInNetwork & {decodes?: string[] | null, system?: string}} screen
 * @param {string | null | undefined} sourceId
 * @returns {"other-network" | "cannot-decode" | null}
 */
function playObstacle(screen, sourceId) {
  const source = model.sources.get(sourceId);
  const decodes = screen.decodes ?? (screen.system || isEncrypted(source) ? [] : null);
  if (source && isOutOfReach(screen, source)) {
    return "other-network";
  }
  if (source?.system) {
    return source.system === screen.system ? null : "cannot-decode";
  }
  return !decodes || !source?.formats || sharesFormat(decodes, source.formats) ? null : "cannot-decode";
}

// True when these screens include more of the source's kind than the server says it can serve.
function areTooMany(screens, sourceId) {
  const source = model.sources.get(sourceId);
  return screens.filter((screen) => screen.kind === source?.kind && isOffered(screen, source)).length > (source?.max_screens ?? Infinity);
}

const canDecode = (screen, sourceId) => !playObstacle(screen, sourceId);

// ---- the state of a screen

function awaitsPicture(screen) {
  return screen.look === "nostream" && performance.now() - screen.switchedAt < PICTURE_WITHIN_MS;
}

// {source} of a switch that has been under way for long enough to be shown, or null.
function askedOf(screen) {
  const sent = model.sent.get(screen.id);
  const asked = (sent && sent.source !== screen.shows && sent) ||
    (screen.asked && { source: screen.asked.source, at: screen.askedAt ?? -Infinity }) ||
    (awaitsPicture(screen) && { source: screen.shows, at: screen.switchedAt });
  return asked && performance.now() - asked.at >= ASKED_AFTER_MS ? asked : null;
}

// Its look when something is wrong, or null.
function faultOf(screen) {
  return screen.look === "ok" || screen.discovering || awaitsPicture(screen) ? null : screen.look;
}

/** @returns {{host: string, certified: boolean}[]} a first box's names, and then its address; none on another host */
const webHosts = () => model.surfaces.find(({ name }) => name === "http")?.hosts ?? [];
