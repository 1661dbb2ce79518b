// order.js - the dialog that reorders rooms, screens, sources or presets.

// Gives these rooms, screens, sources or presets their places, and stops at the first error.
async function savePlaces(table, ids, placeAt) {
  for (const [index, id] of ids.entries()) {
    const place = placeAt(index);
    const answer = model[table].has(id) && (model[table].get(id).place ?? null) !== place && await api("PUT", pathOf(table, id), { place, expect: {} });
    if (answer.error) {
      return answer;
    }
  }
  return {};
}

function askForOrder(title, table, given) {
  const noun = table === "salvos" ? "presets" : table;
  if (given.length < 2) {
    say("Nothing to reorder", `At least two ${noun} are required.`);
    return;
  }
  const list = make("ol", "order");
  const byName = [...given].sort((a, b) => natural(a.name, b.name));
  let items = given;
  const arrow = (item, way, step) => {
    const element = nest(button("", () => {
      const others = items.filter((other) => other !== item);
      others.splice(Math.max(0, items.indexOf(item) + step), 0, item);
      show(others);
      element.scrollIntoView({ block: "nearest" });
    }), glyph(way));
    element.setAttribute("aria-label", `Move ${shortName(item)} ${way}`);
    return repeating(element);
  };
  const show = (next) => setRows(list, items = next, (item) => item.id,
    (item) => nest(make("li"), make("span", "", shortName(item)), arrow(item, "up", -1), arrow(item, "down", 1)), () => {});
  show(items);
  // What is in the order of its names needs no places: what comes later then falls into line.
  // Sources always need them, because they would otherwise be in the order of their arrival.
  const needsPlaces = () => table === "sources" || items.some((item, at) => item !== byName[at]);
  const savedOrder = () => ({ order: inOrder(new Map(given.map((item) => [item.id, model[table].get(item.id) ?? item]))).map(({ id }) => given.find((item) => item.id === id).name) });
  const editsOf = trackEdits(() => ({ order: items.map(({ name }) => name) }), savedOrder(), {});
  openDialog(title, [buttonRow(button("Sort by name", () => show(byName))), list], "Save", () => saveEdit(`Reordered the ${noun}.`, () => {
    const edits = editsOf(savedOrder());
    return edits.error ? edits : savePlaces(table, idsOf(items), (index) => needsPlaces() ? index + 1 : null);
  }));
}
