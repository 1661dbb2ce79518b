// entries.js - screens, sources and named walls in the one form that the Devices tab lists.

/**
 * @typedef {ScreenView & PreviewSource & FaultyDevice & {host?: string | null, alias?: string, computer?: boolean, number: number | null, belongs?: string | null,
 *   everywhere?: boolean, desk_room?: string, replaceable: boolean, spares: string[], subnet?: string | null, box?: string | null, content?: boolean,
 *   no_tv?: boolean, system?: string, network?: number, laptop?: SiteSource["laptop"],
 *   diagnosis?: {offline?: string, cause: string | null, remedy: string | null, about_appliance: boolean, presence: "lost" | "gone" | null}}} Device a screen or a source
 * @typedef {object} DeviceEntry
 * @property {string} key its address after "#devices/"
 * @property {"screens" | "sources" | "walls"} table
 * @property {"screens" | "sources" | "walls" | "usb" | "boxes"} group the filter that it is under; boxes have none
 * @property {Device} [device]
 * @property {VideoWall} [wall]
 * @property {string} name
 * @property {string} kind
 * @property {string} room
 * @property {string} address
 * @property {DeviceState} state
 */

/** @param {string} key */
const deviceHref = (key) => "#devices/" + encodeURIComponent(key).replace("%2F", "/");

/** @param {VideoWall} wall */
const membersOf = (wall) => /** @type {Device[]} */ (wallScreens(wall));

/** @type {(device: Device) => "screens" | "sources"} */
const tableOf = (device) => (model.screens.has(device.id) ? "screens" : "sources");

/** @param {Device} device */
const isUnnamed = (device) => device.name === device.id;

/** @param {Device} device */
const addressOf = (device) => plain(device.device ?? device.system ?? device.host ?? "");

/** @param {string[] | null} rooms */
const offeredText = (rooms) => (rooms ? fewText(rooms.map(nameText)) || "No room" : "All rooms");

/**
 * The state that the Screens tab shows, with a second line where it has none.
 * @param {Device} device
 * @param {DeviceState} state
 * @param {string} healthyDetail
 * @returns {DeviceState}
 */
const withDetail = (device, state, healthyDetail) =>
  state.detail
    ? state
    : {
        ...state,
        detail:
          faultOf(device) && device.since ? "Since " + timeText(device.since) : state.severity ? "" : healthyDetail,
      };

/** @param {Device} screen */
const soundText = ({ settings: { mute, volume } }) => (mute ? "Muted" : volume === undefined ? "" : "Volume " + volume);

/**
 * @param {Device} screen
 * @returns {DeviceEntry}
 */
function screenEntry(screen) {
  const isVideo = isPicture(screen);
  const place = wallOf(screen.id)?.name
    ? wallPlaceText(screen.id)
    : screen.device
      ? "receiver"
      : screen.system
        ? "switcher"
        : screen.decodes?.includes("browser")
          ? "browser"
          : screen.box === screen.id && "box";
  return {
    key: screen.id,
    table: "screens",
    group: isVideo ? "screens" : "usb",
    device: screen,
    name: nameText(screen.name),
    kind: isVideo ? (screen.desk ? "Desk" : "Screen") + (place ? " \u00b7 " + place : "") : "USB port",
    room: nameText(screen.room ?? ""),
    address: addressOf(screen),
    state: withDetail(screen, screenState(screen), deskWords(screen)?.text ?? soundText(screen)),
  };
}

/**
 * @param {Device} box one without a TV
 * @returns {DeviceEntry}
 */
function boxEntry(box) {
  const entry = screenEntry(box);
  const label = box.discovering ? entry.state.label : box.replaceable ? "Offline" : (box.verdict?.label ?? "Online");
  const state = { ...entry.state, label, detail: "", icon: "box" };
  return { ...entry, group: "boxes", kind: "Box \u00b7 no TV", room: "", state };
}

/**
 * @param {Device} source
 * @param {number} users the screens or ports that show it
 * @returns {DeviceEntry}
 */
function sourceEntry(source, users) {
  const isVideo = isPicture(source);
  const state = withDetail(source, sourceState(source), nameText(source.note ?? ""));
  const usage = users === 0 ? "Not in use" : "On " + count(users, isVideo ? "screen" : "port");
  return {
    key: source.id,
    table: "sources",
    group: isVideo ? "sources" : "usb",
    device: source,
    name: nameText(source.name),
    kind: isVideo
      ? "Source" +
        (source.device
          ? " \u00b7 transmitter"
          : source.system
            ? " \u00b7 switcher"
            : model.screens.has(source.box)
              ? " \u00b7 on " + screenName(source.box)
              : "")
      : "USB device",
    room: source.everywhere ? "All" : offeredText(roomsWithDesk(source)),
    address: addressOf(source),
    state: state.severity ? state : { ...state, label: usage },
  };
}

/**
 * @param {VideoWall} wall
 * @returns {DeviceState}
 */
function namedWallState(wall) {
  const lead = /** @type {Device} */ (wallLead(wall));
  if (!lead || !isOneTile(wall)) {
    return {
      severity: null,
      label: lead ? "Split" : "No screens",
      detail: lead ? "Each screen has its own source" : "",
      icon: "wall",
      picture: null,
    };
  }
  return withDetail(lead, wallState(wall), soundText(lead));
}

/**
 * @param {VideoWall} wall
 * @returns {DeviceEntry}
 */
function wallEntry(wall) {
  const addresses = [...new Set(membersOf(wall).map(addressOf))].filter(Boolean);
  return {
    key: "walls/" + wall.id,
    table: "walls",
    group: "walls",
    wall,
    name: wallName(wall),
    kind: "Wall \u00b7 " + wallShapeText(wall),
    room: nameText(wall.room ?? ""),
    address: addresses.length > 1 ? addresses.length + " addresses" : addresses.join(""),
    state: namedWallState(wall),
  };
}

/** @returns {DeviceEntry[]} */
function deviceEntries() {
  const screens = screensAndBoxes();
  const users = groupBy(screens, (/** @type {Device} */ screen) => screen.showing ?? screen.shows);
  return [
    ...screens.map((screen) => (screen.no_tv ? boxEntry : screenEntry)(screen)),
    ...sourceList().map((/** @type {Device} */ source) => sourceEntry(source, users.get(source.id)?.length ?? 0)),
    ...wallList()
      .filter((/** @type {VideoWall} */ wall) => wall.name)
      .map(wallEntry),
  ];
}

/** @param {DeviceEntry} entry */
const problemRank = ({ state }) => (state.severity === "red" ? 0 : state.severity === "amber" ? 1 : 2);

/** @param {DeviceEntry} entry */
const entryHasProblem = (entry) => problemRank(entry) < 2;

/** @type {(a: DeviceEntry, b: DeviceEntry) => number} */
const byProblemThenName = (a, b) =>
  problemRank(a) - problemRank(b) || natural(a.name, b.name) || natural(a.room, b.room) || natural(a.key, b.key);

/**
 * A test for the entries that contain every word of a search.
 * @param {string} search
 * @returns {(entry: DeviceEntry) => boolean}
 */
function entryMatcher(search) {
  const words = foldName(search)
    .split(/\s+(?!\d+(?:\s|$))/)
    .filter(Boolean); // "tv 1" is one word
  return ({ key, name, kind, room, address, device }) => {
    const text =
      words.length > 0
        ? foldName([key, name, kind, room, address, device?.host, device?.alias, device?.note].join("\0"))
        : "";
    return words.every((word) => text.includes(word));
  };
}

/**
 * @param {HTMLElement} picture from createPicture()
 * @param {DeviceEntry} entry
 */
function showEntryPicture(picture, { table, device, wall, state }) {
  const isJoined = wall && isOneTile(wall) && state.picture;
  updatePicture(picture, state, device && !device.showing ? (device.tile ?? null) : null);
  setAttribute(picture, "data-of", isJoined ? "joined-wall" : table);
  if (isJoined) {
    setStyle(picture, "--cell", `calc(100% / ${wall.columns} + 1px) calc(100% / ${wall.rows} + 1px)`);
  }
}
