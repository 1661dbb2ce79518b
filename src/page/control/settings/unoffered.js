// unoffered.js - the sources that no room has, and the dialog that offers them.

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
