// rooms.js - the part Rooms of Set up.
{
  const screensIn = (name) => roomList().find((room) => room.name === name)?.screens ?? [];

  // Without a name it makes a new one.
  function editRoom(old) {
    const field = newNameInput("Terrace", old);
    const picker = screenPicker(idsOf(screensIn(old)));
    const hint = make("p", "quiet", "Tick its screens. One that is in another room moves here.");
    openDialog(old ? "Change " + nameText(old) : "New room", [labelled("Name", field), hint, picker.root], "Save", () => {
      const [name, screens] = [field.value.trim(), picker.picked()];
      return (!old && checkNewName(model.rooms, name)) || saveEdit(`${nameText(name)} has ${count(screens.length, "screen")}.`,
        () => api("PUT", pathOf("rooms", old ?? name), { screens, ...(old && old !== name && { name }) }));
    });
  }

  setupParts.push({
    step: 2,
    id: "rooms",
    title: "Rooms",
    summary: () => count(model.rooms.size, "room"),
    hint: () => [model.rooms.size > 0 ? "Rooms group the screens" : "No rooms yet", "One press switches a room, and a tablet can be limited to one."],
    columns: ["Room", "Screens", "Sources", ""],
    items: () => inOrder(model.rooms),
    tools: { "New room": editRoom, "Order of rooms": () => askForOrder("Order of rooms", "rooms", inOrder(model.rooms)) },
    cells: (name) => [make("b", "", nameText(name)), make("span"), make("span"), toolbar(
      button("Change", () => editRoom(name)),
      button("Order of screens", () => askForOrder("Order of screens in " + nameText(name), "screens", screensIn(name))),
      button("Delete", () => confirmDelete("rooms", name, "Its screens stay, in no room. Accounts and salvos that name the room lose them.")))],
    update([, screens, sources], room) {
      const offered = sourceList().filter((source) => source.everywhere || room.sources.includes(source.id));
      setText(screens, joinNames(screensIn(room.name).map(shortName)) || "None yet");
      setText(sources, offered.length === model.sources.size ? "All" : fewText(idsOf(offered).map(sourceName)) || "None");
    },
  });
}
