// rooms.js - the Rooms part of Settings.
{
  const screensIn = (name) => roomList().find((room) => room.name === name)?.screens ?? [];

  // Without a name it makes a new one.
  function editRoom(old) {
    const field = newNameInput("Terrace", old);
    const picker = screenPicker(idsOf(screensIn(old)));
    const hint = make("p", "quiet", "Select the screens in this room. Screens selected from another room are moved.");
    const name = () => field.value.trim();
    const send = old ? recordSaver(pathOf("rooms", old), model.rooms.get(old), () => ({ screens: picker.picked(), name: name() }))
      : () => checkedPut(pathOf("rooms", name()), { screens: picker.picked(), create: true });
    openDialog(old ? "Edit " + nameText(old) : "New room", [labelled("Name", field), hint, picker.root], "Save",
      () => saveEdit((room) => `${nameText(room.name)} has ${deviceCountText(room.screens.map((id) => model.screens.get(id)))}.`, send));
  }

  setupParts.push({
    step: 2,
    id: "rooms",
    title: "Rooms",
    hint: () => [model.rooms.size > 0 ? "Group screens into rooms" : "No rooms yet", "Switch a whole room at once, or restrict a tablet to one room."],
    columns: ["Room", "Screens", "Sources", ""],
    items: () => inOrder(model.rooms),
    tools: { "New room": editRoom, "Offer sources": askToOfferSources, "Reorder rooms": () => askForOrder("Reorder rooms", "rooms", inOrder(model.rooms)) },
    cells: (name) => [make("b", "", nameText(name)), make("span"), make("span"), buttonRow(
      button("Edit", () => editRoom(name)),
      button("Reorder screens", () => askForOrder("Reorder screens in " + nameText(name), "screens", screensIn(name))),
      button("Delete", () => confirmDelete("rooms", name, "Its screens are kept, without a room. Accounts and presets that use this room will no longer include them.")))],
    update([, screens, sources], room) {
      const offered = sourceList().filter((source) => source.everywhere || room.sources.includes(source.id));
      setText(screens, joinNames(screensIn(room.name).map(shortName)) || "None yet");
      setText(sources, offered.length === model.sources.size ? "All" : fewText(idsOf(offered).map(sourceName)) || "None");
    },
  });
}
