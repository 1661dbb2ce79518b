// availability.js - the field "Available in" of the forms that add sources.

/** @type {Record<string, string>} */
const AVAILABILITY_HINTS = {
  "": "A room's tablet gets only the sources that are available in that room.",
  all: "Available to every account, including guests and the rooms' tablets.",
  none: "Available only to accounts with access to all rooms.",
};

/**
 * The field appears if the site has an account that is limited to rooms.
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
  const isAsked = model.site.limited_accounts || (isPrivate && rooms.length > 0);
  const room = () => (select.value === "all" ? null : rooms[select.value]);
  const isChosen = () => !root.hidden && room() !== undefined;
  /** @param {boolean} isNeeded false while the form adds no source that could get a room */
  const setNeeded = (isNeeded) => {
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
  setNeeded(true);
  /** @type {(ids: string[], more?: Parameters<typeof offerNewSources>[2]) => ReturnType<typeof offerNewSources>} */
  const offer = async (ids, more) => (isChosen() ? offerNewSources(ids, room(), more) : {});
  return {
    root,
    setNeeded,
    offer,
    /** @type {(id: string) => PlannedEdit[]} what save() does to a known source, in the form that the check takes */
    edits(id) {
      const sources = [...(model.rooms.get(room())?.sources ?? []), id];
      const [path, body] = room()
        ? [pathOf("rooms", room()), { sources }]
        : [pathOf("sources", id), { everywhere: true }];
      return isChosen() ? [{ method: "PUT", path, body }] : [];
    },
    /** @type {(source: {id: string, name: string}) => unknown} also reports the result */
    save: (source) =>
      isChosen() &&
      saveEdit(`Added ${deviceName(source)} to ${room() === null ? "all rooms" : nameText(room())}.`, () =>
        offer([source.id]),
      ),
  };
}
