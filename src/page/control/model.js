// model.js - the site as the server has told it. An object is replaced when it changes, and never edited.

const ASKED_AFTER_MS = 150; // most switches are confirmed sooner, and a flicker looks like a fault
const PICTURE_WITHIN_MS = 3000; // until then, no picture after a switch is not a fault
const QUIET_MS = 200; // a switch after such a pause is drawn at once: somebody at a panel may be looking

const model = {
  status: "connecting", // "live", "lost", "signed-out"
  me: null,
  site: {},
  notes: [],
  surfaces: [],
  screens: new Map(),
  sources: new Map(),
  rooms: new Map(),
  salvos: new Map(),
  former: new Map(), // screens that this account saw and sees no more: an undo may name them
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

function handleState(state) {
  for (const table of ["screens", "sources", "rooms", "salvos"]) {
    model[table] = new Map(state[table].map((object) => [object.id, object]));
  }
  const { me, site, notes, surfaces } = state;
  Object.assign(model, { me, site, notes, surfaces, lists: null, clockOffset: site.time - Date.now() / 1000 });
  reportChange("state", state);
  wantRender();
}

// Notes when a switch began, by this page's clock, and keeps the lists if their order stays.
function handleScreen(screen, old) {
  const now = performance.now();
  screen.askedAt = old.asked ? old.askedAt : now;
  screen.switchedAt = screen.shows === old.shows && !old.asked ? old.switchedAt : now;
  if (screen.shows !== old.shows) {
    if (now - model.switchedAt > QUIET_MS) {
      wantRender();
    }
    model.switchedAt = now;
  }
  if (screen.asked || screen.look === "nostream") {
    wantBatch(PICTURE_WITHIN_MS);
  }
  if (model.lists && ["name", "room", "place", "kind"].every((member) => screen[member] === old[member])) {
    const { screens } = model.lists.rooms.find((room) => room.name === screen.room);
    screens[screens.indexOf(old)] = screen;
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
    if (what === "screen" && object.gone) {
      model.former.set(object.id, table.get(object.id));
    }
    if (object.gone) {
      table.delete(object.id);
    } else {
      table.set(object.id, object);
    }
  } else if (what === "surface") {
    model.surfaces = model.surfaces.map((surface) => surface.name === object.name ? object : surface);
  } else if (what === "account" && object.id === model.me.account && !object.gone) {
    model.me = { ...model.me, role: object.role, rooms: object.rooms };
  }
  reportChange(what, object);
}

// ---- order

// key -> its items, both in the order of the list.
function groupBy(list, keyOf) {
  const groups = new Map();
  for (const item of list) {
    const key = keyOf(item);
    (groups.get(key) || groups.set(key, []).get(key)).push(item);
  }
  return groups;
}

function inOrder(table) {
  return [...table.values()].sort((a, b) =>
    (a.place ?? Infinity) - (b.place ?? Infinity) || natural(a.name, b.name) || natural(a.id, b.id));
}

// The same object until more changes than the state of a screen.
function ordered() {
  if (!model.lists) {
    const members = groupBy(inOrder(model.screens), (screen) => screen.room);
    const names = new Set([...inOrder(model.rooms).map((room) => room.name), ...members.keys()]);
    const rest = members.size > 1 ? "Other screens" : "Screens";
    const sources = inOrder(model.sources).sort((a, b) => natural(a.kind, b.kind));
    model.lists = {
      rooms: [...names].filter((name) => members.has(name))
        .map((name) => ({ name, title: name === null ? rest : nameText(name), screens: members.get(name) })),
      sources,
      sourceIndex: new Map(sources.map((source, index) => [source.id, index])),
      sourcesInRooms: new Set([...model.rooms.values()].flatMap((room) => room.sources || [])),
      salvos: inOrder(model.salvos),
    };
  }
  return model.lists;
}

// The rooms that have screens: {name, title, screens}. Screens without a room come last, under the name null.
const roomList = () => ordered().rooms;
const screenList = () => [].concat(...roomList().map((room) => room.screens));
const sourceList = () => ordered().sources;
const salvoList = () => ordered().salvos;

// ---- rights: the server decides, these only say what to offer

const isAdmin = () => model.me.role === "admin";
const hasAllRooms = () => !model.me.rooms;
const maySwitch = () => model.status === "live" && model.me.role !== "viewer";
const lockedOut = (screen) => Boolean(screen.lock) && screen.lock.by !== model.me.account;

function isOffered(screen, source) {
  return !ordered().sourcesInRooms.has(source.id) || Boolean(model.rooms.get(screen.room)?.sources?.includes(source.id));
}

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
  return screen.look === "ok" || awaitsPicture(screen) ? null : screen.look;
}
