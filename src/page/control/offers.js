// offers.js - makes new sources available in rooms. Until then, accounts that are limited to rooms cannot use them.

/** @type {Record<string, string>} */
const AVAILABILITY_HINTS = {
  "": "A room's tablet gets only the sources that are available in that room.",
  all: "Available to every account, including guests and the rooms' tablets.",
  none: "Available only to accounts with access to all rooms.",
};

/**
 * The names of the rooms that can show a source, or null for all.
 * @param {Device} source
 * @returns {string[] | null}
 */
const roomsOffering = (source) =>
  source.everywhere
    ? null
    : idsOf(
        inOrder(model.rooms).filter((/** @type {{sources?: string[]}} */ room) => room.sources?.includes(source.id)),
      );

/**
 * Unlike an edit of a room, this works before the server has heard the sources.
 * @param {string[]} ids
 * @param {string | null} room null: all
 * @returns {Promise<FormAnswer>}
 */
async function offerNewSources(ids, room) {
  let answer = await api("PUT", "/devices", { devices: ids.map((id) => ({ id, role: "source", room })) });
  for (const id of room === null ? ids : []) {
    answer = answer.error ? answer : await api("PUT", pathOf("sources", id), { everywhere: true });
  }
  return answer;
}

/**
 * The field of a form that adds sources. It appears if the site has an account that is limited to rooms.
 * @param {{label?: string, isPrivate?: boolean, isOptional?: boolean}} [options] a private source is asked for in any
 *   site with rooms; an optional field starts at "No room"
 */
function availabilityField({ label = "Available in", isPrivate = false, isOptional = false } = {}) {
  const rooms = idsOf(inOrder(model.rooms));
  const select = selectOf([
    ...(isOptional ? [] : [["", "Choose"]]),
    ["all", "All rooms"],
    ...rooms.map((/** @type {string} */ room, /** @type {number} */ index) => [String(index), nameText(room)]),
    ["none", "No room"],
  ]);
  const hint = make("p", "quiet");
  const root = nest(make("div", "field-rows"), labelled(label, forMember("room", select)), hint);
  let isAsked = isPrivate && rooms.length > 0;
  let isNeeded = true;
  const room = () => (select.value === "all" ? null : rooms[select.value]);
  const isChosen = () => !root.hidden && room() !== undefined;
  const show = () => {
    setHidden(root, !(isAsked && isNeeded));
    select.required = !root.hidden;
  };
  const explain = () =>
    setText(
      hint,
      AVAILABILITY_HINTS[select.value] ?? "Not available in other rooms. You can add more rooms afterwards.",
    );
  select.value = isOptional ? "none" : "";
  select.addEventListener("change", explain);
  explain();
  show();
  api("GET", "/accounts").then((/** @type {{accounts?: {rooms: string[] | null}[]}} */ { accounts = [] }) => {
    isAsked ||= accounts.some((account) => account.rooms);
    show();
  });
  /** @type {(ids: string[]) => Promise<FormAnswer>} */
  const offer = async (ids) => (isChosen() ? offerNewSources(ids, room()) : {});
  return {
    root,
    /** @param {boolean} needs false while the form adds no source that could get a room */
    setNeeded(needs) {
      isNeeded = needs;
      show();
    },
    offer,
    /** @type {(source: {id: string, name: string}) => unknown} also reports the result */
    save: (source) =>
      isChosen() &&
      saveEdit(`Added ${deviceName(source)} to ${room() === null ? "all rooms" : nameText(room())}.`, () =>
        offer([source.id]),
      ),
  };
}

/**
 * Tells an admin why a tablet lacks the source.
 * @param {Device} source
 */
function availabilityNote(source) {
  const rooms = roomsOffering(source);
  if (rooms === null || model.rooms.size === 0 || source.desk_part) {
    return "";
  }
  if (rooms.length > 0) {
    return "Screens and tablets of other rooms do not get it.";
  }
  const cause = source.computer ? "It shows a computer. " : "";
  return cause + "Tablets and other accounts that are limited to rooms do not get it until you choose rooms here.";
}

/** @returns {Device[]} the sources that accounts with limited rooms cannot use; a desk's own go with its screen */
const unofferedSources = () =>
  sourceList().filter((/** @type {Device} */ source) => !source.desk_part && roomsOffering(source)?.length === 0);

function askToOfferSources() {
  const boxes = new Map(unofferedSources().map(({ id }) => [id, checkbox()]));
  if (boxes.size === 0) {
    openDialog("Offer sources", [make("p", "", "Every source is available in at least one room.")]);
    return;
  }
  const all = checkbox();
  const isComputer = (/** @type {string} */ id) => Boolean(model.sources.get(id)?.computer);
  const ordinary = [...boxes].filter(([id]) => !isComputer(id)).map(([, box]) => box);
  const picked = () => [...boxes.keys()].filter((id) => boxes.get(id).checked);
  const hint =
    "No room has these sources, so accounts that are limited to rooms cannot use them. " +
    "To offer one in some rooms only, open it under Devices.";
  const group = checkGroup(
    "Make available in all rooms",
    labelled(ordinary.length < boxes.size ? "All except computers" : "All of them", all),
    ...[...boxes].map(([id, box]) => labelled(sourceName(id) + (isComputer(id) ? " (computer)" : ""), box)),
  );
  group.addEventListener("change", (/** @type {Event} */ { target }) => {
    ordinary.forEach((box) => (box.checked = target === all ? all.checked : box.checked));
    all.checked = ordinary.length > 0 && ordinary.every((box) => box.checked);
  });
  openDialog("Offer sources", [make("p", "quiet", hint), group], "Save", () =>
    picked().length > 0
      ? saveEdit(`Added ${count(picked().length, "source")} to all rooms.`, () => offerNewSources(picked(), null))
      : pageError("select at least one source"),
  );
}

/**
 * Warns in an account's form.
 * @param {string[] | null} rooms null: all
 */
const noSourceText = (rooms) =>
  rooms?.length > 0 &&
  unofferedSources().length > 0 &&
  !sourceList().some(
    (/** @type {Device} */ source) => roomsOffering(source)?.some((room) => rooms.includes(room)) ?? true,
  )
    ? "No source is available in these rooms yet. After saving, press Offer sources under Rooms."
    : "";
