// words.js - names, times, colours and sentences. All that these functions return is fit to be shown.

const DAY_S = 86400;
const NAMES_MAX = 8; // of one room in one sentence
const GENERATED_ID = /^box-(?=[a-z]{0,7}\d)[0-9a-hjkmnp-tv-z]{8}\b/; // see tests/browser/rules.json
const HIDDEN_SOURCE = "A source of another room";

// Hue, saturation, lightness. White text is readable on each, and neighbours differ. Red, amber and grey are for states.
const SOURCE_COLOURS = [[145, 60, 32], [208, 78, 42], [182, 80, 28], [266, 70, 57], [315, 58, 47], [85, 68, 29], [234, 68, 58], [196, 85, 26]];

function colourOf(sourceId) {
  if (!ordered().colours.has(sourceId)) {
    return "hsl(220, 10%, 38%)";
  }
  const index = ordered().colours.get(sourceId) - 1;
  const [hue, saturation, lightness] = SOURCE_COLOURS[index % SOURCE_COLOURS.length];
  const [turn, darker] = [[0, 1], [0, 0.66], [14, 0.84]][Math.floor(index / SOURCE_COLOURS.length) % 3];
  return `hsl(${hue + turn}, ${saturation}%, ${Math.round(lightness * darker)}%)`;
}

// ---- times

const timeFormats = new Map();

// In the site's time zone; in the browser's if that is not set or not known.
function formatTime(unixSeconds, options) {
  const timeZone = model.site.time_zone || undefined;
  const key = JSON.stringify([timeZone, options]);
  if (!timeFormats.has(key)) {
    try {
      timeFormats.set(key, new Intl.DateTimeFormat("en-GB", { ...options, timeZone }));
    } catch {
      timeFormats.set(key, new Intl.DateTimeFormat("en-GB", options));
    }
  }
  return timeFormats.get(key).format(unixSeconds * 1000);
}

const timeOfDayText = (unixSeconds, timeStyle = "short") => clockText(formatTime(unixSeconds, { timeStyle }));

// "22:00" within twelve hours from now; beyond them with the day, unless that is today.
function timeText(unixSeconds, withSeconds) {
  const clock = timeOfDayText(unixSeconds, withSeconds ? "medium" : "short");
  if (Math.abs(unixSeconds - serverNow()) < DAY_S / 2) {
    return clock;
  }
  const dayOf = (time) => formatTime(time, { dateStyle: "medium" });
  const near = [-DAY_S, 0, DAY_S].findIndex((offset) => dayOf(serverNow() + offset) === dayOf(unixSeconds));
  return (["yesterday ", "", "tomorrow "][near] ?? dayOf(unixSeconds) + " ") + clock;
}

// ---- names

/**
 * What the page calls a device, also one that is gone or hidden. It uses only names that the server has sent to this account.
 * @param {{id: string, name?: string}} node `name` is for a node that the server does not list; a box knows only its first name
 * @param {"device" | "screen" | "source"} [role]
 * @returns {string}
 */
function deviceName({ id, name }, role = "device") {
  const hosted = !findDevice(id) && model.boxes?.adopted.some((box) => box.id === id) ? devicesOn(id) : [];
  if (hosted.length > 0) {
    return "Box of " + fewText(hosted.map((device) => deviceName(device))); // its own screen was removed or replaced
  }
  const device = findDevice(id) ?? model.former.get(id) ?? (name && { name, room: null });
  if (device) {
    return (device.room && device.room !== device.name ? nameText(device.room) + " " : "") + shortName(device);
  }
  // A source that is not online may as well have been removed.
  if (role === "source" && !hasAllRooms()) {
    return screenList().some(({ verdict }) => verdict?.code === "source-offline" && verdict.node === id) ? "Unknown source" : HIDDEN_SOURCE;
  }
  return GENERATED_ID.test(id) ? "Unknown " + role : nameText(id);
}

const screenName = (id) => deviceName({ id }, "screen");
const sourceName = (id) => id === null ? "No source" : deviceName({ id }, "source");
const sourceInSentence = (id) => sourceName(id).replace(HIDDEN_SOURCE, HIDDEN_SOURCE.toLowerCase());

// A log entry can name a source that this account does not see.
const lineSourceName = (line) => line.source_hidden ? HIDDEN_SOURCE : sourceName(line.source);

// For under the heading of its room.
function shortName({ name, room }) {
  return nameText((room && name.startsWith(room + " ") && name.slice(room.length + 1)) || name);
}

// "TV 1-3, 7, Window"
function joinNames(names) {
  const runs = [];
  for (const name of names) {
    const [, stem, digits] = name.match(/^(.*?)(\d*)$/);
    const last = runs[runs.length - 1];
    const isAlike = digits && last?.digits && last.stem === stem;
    if (isAlike && digits - last.digits === 1) {
      Object.assign(last, { digits, size: last.size + 1 });
    } else {
      runs.push({ stem, digits, first: isAlike ? digits : name, size: 1 });
    }
  }
  const more = runs.splice(NAMES_MAX).reduce((sum, run) => sum + run.size, 0);
  return runs.map((run) => run.first + (run.size > 1 ? (run.stem.endsWith("-") ? " to " : "-") + run.digits : "")).join(", ") + (more ? ` and ${more} more` : "");
}

// "Bar TV 1-3", but "Bar: Wall 1, TV 1", where the room's name could seem to belong to the first screen alone.
const inRoomText = (room, names) => room + (names.includes(", ") ? ": " : " ") + names;

// "All of Bar; Terrace TV 1-3". A room is whole without its USB ports.
function screensText(ids) {
  const chosen = new Set(ids);
  const isWhole = (screens) => screens.every((screen) => chosen.has(screen.id) || screen.kind !== "hdmi") &&
    screens.filter((screen) => screen.kind === "hdmi").length > 1;
  const unknown = [joinNames([...chosen].filter((id) => !model.screens.has(id)).map((id) => screenName(id.replace(ROOM_PREFIX, ""))))].filter(Boolean);
  const walls = wallNamesText([...chosen]);
  if (walls.names.length > 0 && walls.rest.length === 0) {
    return joinNames(walls.names);
  }
  if (isWhole(screenList()) && (roomList().length > 1 || roomList()[0].name === null)) {
    return ["All screens", ...unknown].join("; ");
  }
  return roomList().flatMap((room) => {
    const own = wallNamesText(idsOf(room.screens).filter((id) => chosen.has(id)));
    const names = [...own.names, ...own.rest.map((id) => shortName(model.screens.get(id)))];
    if (names.length === 0) {
      return [];
    }
    if (room.name === null || names[0] === room.title) {
      return joinNames(names);
    }
    return isWhole(room.screens) ? "All of " + room.title : inRoomText(room.title, joinNames(names));
  }).concat(unknown).join("; ");
}

// ---- a screen

const sinceText = (device) => device?.since ? " since " + timeText(device.since) : "";
const lockText = (lock) => lock.takeover ? "the takeover " + nameText(lock.by) : `${nameText(lock.by)} until ${timeText(lock.until)}`;
const askedText = (screen, asked) => (screen.look === "unreached" ? "Will show " : "Switching to ") + sourceInSentence(asked.source);

// All that is to be said of a screen, as one text.
function sentencesOf(screen) {
  const asked = askedOf(screen);
  const { lock, shows } = screen;
  const lockSentence = lock && `Locked by ${lockText(lock)}${lock.reason ? ": " + nameText(lock.reason) : ""}.`;
  return [
    lock?.takeover && lockSentence,
    asked && askedText(screen, asked) + ".",
    cautionText(screen),
    !awaitsPicture(screen) && !faultNamesSource(screen) && (shows === null ? "No source." : `${faultOf(screen) ? "Set to" : screen.playing === shows ? "Showing" : "Source:"} ${sourceInSentence(shows)}.`),
    awaitsSwitchBack(screen) && "Nobody is presenting, so it will switch back.",
    wallSentence(screen),
    faultText(screen),
    screen.desk && deskWords(screen).text + ".",
    screen.desk?.verdict && sentence(screen.desk.verdict.remedy),
    ...settingSentences(screen),
    !lock?.takeover && lockSentence,
  ].filter(Boolean).join(" ");
}

/**
 * @typedef {object} Encryption
 * @property {boolean | null} encrypt as a request has it
 * @property {string} title
 * @property {string} hint
 * @property {string[]} [formats] that the source then announces, if it is encrypted
 */

/**
 * Who can watch a source, by the `encryption` that its box lists.
 * @type {Record<string, Encryption>}
 */
const ENCRYPTIONS = {
  site: {
    encrypt: null,
    title: "This site's screens",
    hint: "The video is encrypted. Somebody who can change a browser screen's traffic can still watch it.",
    formats: ["sealed", "browser"],
  },
  players: {
    encrypt: true,
    title: "This site's screens, except browsers",
    hint: "The video is encrypted all the way to the screen. Browser screens cannot show it.",
    formats: ["sealed"],
  },
  none: {
    encrypt: false,
    title: "Anyone on the network",
    hint: "The video is not encrypted. Choose this for VLC, a hotel's TVs or a third-party player.",
  },
};

/**
 * How to change who can watch a source: in its form if a box runs it, and otherwise in a shell.
 * @type {(source: Device, encryption: Encryption, option: string) => string}
 */
const encryptionRemedy = (source, { title }, option) => source.box
  ? `an admin can change the source's "Who can watch" to "${title}"`
  : `an admin can run "yoke change ${source.id} ${option}" on the source's host`;

/** @param {Device} source */
const plainRemedy = (source) =>
  encryptionRemedy(source, ENCRYPTIONS.none, "--plain") + (source.box ? "" : "; anyone on the network can then watch");

/** @type {(screen: ScreenView | undefined, source: Device) => string} */
const cannotDecryptText = (screen, source) => `cannot decrypt ${sourceName(source.id)} ` + (screen?.decodes?.includes("browser")
  ? `in a browser; ${encryptionRemedy(source, ENCRYPTIONS.site, "--reset encrypt")}`
  : `without yoke's own player; for another player, ${plainRemedy(source)}`);

// A row of the log has the state of a receiver's agent, which keeps trying while the receiver is offline.
const effectiveOutcome = (line) => line.reason === "device-offline" && !isSettingResult(line) ? "waiting" : line.outcome;

// Why a line of a switch did not go, or null when it went.
function refusalText(line) {
  const screen = model.screens.get(line.screen);
  const room = model.former.get(line.screen)?.room;
  const given = plain(line.text ?? line.reason ?? line.outcome);
  if (isTuning(line) && !["saved", "active", "skipped"].includes(line.outcome)) {
    return line.holder ? `${screenName(line.holder)} is locked by ${lockText(line)}` : given;
  }
  if (line.holder) {
    return `${sourceName(line.source)} is in use at ${screenName(line.holder)}` + (line.outcome === "locked" ? ", locked by " + lockText(line) : "");
  }
  if (line.released && ["waiting", "unanswered", "superseded"].includes(line.outcome)) {
    return null; // the move goes on without this port
  }
  if (line.reason === "other-key") {
    return "not reached, probably missed a key rotation";
  }
  switch (line.outcome === "refused" ? line.reason : effectiveOutcome(line)) {
  case "saved": case "active": case "pending": case "skipped":
    return null;
  case "locked":
    return "locked by " + lockText(line);
  case "kind-mismatch":
    return screen?.kind === "usb" ? "requires a USB source" : "requires a video source";
  case "cannot-decode": {
    const source = line.set?.fallback ?? line.source;
    const isOfEncryption = isEncrypted(model.sources.get(source)) && !screen?.device && (!screen?.system || screen.decodes);
    return isOfEncryption ? cannotDecryptText(screen, model.sources.get(source)) : "cannot decode " + sourceName(source);
  }
  case "other-network":
    return `cannot receive ${sourceName(line.set?.fallback ?? line.source)} from another network`;
  case "several-ports":
    return sourceName(line.source) + " can serve only one port at a time";
  case "in-use":
    return sourceName(line.source) + " is in use at another port";
  case "wall":
    return wallRefusalText(line);
  case "upgrade":
    return "does not support settings";
  case "superseded":
    if (isSettingResult(line)) {
      return "overridden by a later change";
    }
    if (line.blocked_by) {
      return wallRefusalText(line);
    }
    if (line.outcome === "refused") {
      return given; // the version counter is exhausted
    }
    // With a reason, the screen has not announced its new source.
    return REJECTION_TEXTS.get("superseded") + (screen && !line.reason ? " to " + sourceInSentence((screen.asked ?? { source: screen.shows }).source) : "");
  case "unknown": case "unknown-producer":
    if (screen || (line.source && !model.sources.has(line.source))) {
      return REJECTION_TEXTS.get("unknown-producer");
    }
    return namesSeveral(line.screen) ? "has no screens" : "this screen no longer exists";
  case "waiting":
    return isSettingResult(line) ? "offline, will change when it reconnects" : "offline, will switch when it reconnects";
  case "unanswered":
    if (line.reason === "state-not-saved") {
      return "cannot save, check its disk";
    }
    if (line.reason === "control-blocked") {
      return "receives no commands, check its firewall";
    }
    return screen?.look === "unreached" ? "offline, try again when it reconnects" : "no response yet";
  case "forbidden":
    return isSettingResult(line) ? given : line.source ? sourceName(line.source) + " is not available in this room"
        + (maySetUp() ? " (see Devices > Available in)" : "")
      : room ? `${nameText(model.me.account)} has no access to ${nameText(room)}` : given;
  default:
    return REJECTION_TEXTS.get(line.reason) ?? given;
  }
}
