// edits.js - changes to a device's name, number, rooms and links. Each resolves to the server's answer.

const DEVICE_NUMBER_MAX = 9999;

/**
 * @param {Device} device
 * @param {object} body
 * @param {string} text for the toast
 */
const putDevice = (device, body, text) => saveEdit(text, () => checkedPut(pathOf(tableOf(device), device.id), body));

/**
 * A preset may select the device by a pattern of its name.
 * @param {Device} device
 * @param {string} name
 */
function renameDevice(device, name) {
  return putDevice(device, { name }, name ? `Renamed ${deviceName(device)} to ${nameText(name)}.` : `Reset ${deviceName(device)} to its default name.`);
}

/**
 * An empty field is not sent: for the server, no number means "remove this device".
 * @param {Device} device
 * @param {string} text
 */
function renumberDevice(device, text) {
  const number = Number(text);
  const holder = [...model[tableOf(device)].values()].find((other) => other.number === number && other.id !== device.id);
  return Number.isInteger(number) && number >= 1 && number <= DEVICE_NUMBER_MAX
    ? putDevice(device, { number }, `${deviceName(device)} is now number ${number}.` + (holder ? ` It swapped numbers with ${deviceName(holder)}.` : ""))
    : say("Not saved", `${deviceName(device)}: enter a number from 1 to ${DEVICE_NUMBER_MAX}.`, "bad");
}

/**
 * @param {{id: string, name: string}} screen
 * @param {string | null} room
 */
function moveScreen({ id, name }, room) {
  const verb = room && !model.screens.get(id)?.room ? "Added" : "Moved";
  return saveEdit(`${verb} ${nameText(name)} ${room ? "to " + nameText(room) : "out of its room"}.`, () => {
    const changed = room ?? model.screens.get(id)?.room;
    const change = (/** @type {{screens: string[]}} */ { screens }) => ({ screens: screens.filter((other) => other !== id).concat(room ? id : []) });
    return changed ? changeRecord(pathOf("rooms", changed), change) : {};
  });
}

/**
 * @param {string} id
 * @param {string[] | null} rooms null: all
 */
function offerSource(id, rooms) {
  /** @type {(room: {name: string, sources: string[]}) => object} */
  const change = ({ name, sources }) => ({ sources: sources.filter((other) => other !== id).concat(rooms.includes(name) ? id : []) });
  const changed = (rooms ? inOrder(model.rooms) : []).filter(({ name, sources }) => sources.includes(id) !== rooms.includes(name));
  const last = { method: "PUT", path: pathOf("sources", id), body: { everywhere: rooms === null } };
  // Only all steps together tell which rooms lose it.
  return unlessItBreaks([...changed.map((room) => ({ method: "PUT", path: pathOf("rooms", room.name), body: change(room) })), last], async () => {
    for (const { name } of changed) {
      const answer = await changeRecord(pathOf("rooms", name), change, undefined, (path, body) => api("PUT", path, body));
      if (answer.error) {
        return answer;
      }
    }
    return api(last.method, last.path, last.body);
  });
}

/** @param {Device} source */
function askForRooms(source) {
  const picker = roomPicker("Available in", roomsOffering(source));
  const hint = make("p", "quiet", "Only screens in these rooms can be switched to this source. If no room is selected, only accounts with access to all rooms can use it. All rooms lapses if the source later becomes a computer or a desktop.");
  const saved = () => model.sources.has(source.id) ? { rooms: roomsOffering(model.sources.get(source.id)) } : null;
  const editsOf = trackEdits(() => ({ rooms: picker.picked() }), saved());
  openDialog(deviceName(source), [picker.root, hint], "Save", () => {
    const edits = editsOf(saved());
    const { rooms } = { ...saved(), ...edits };
    return edits.error ? edits : saveEdit(`${deviceName(source)} is available in: ${offeredText(rooms)}.`, () => "rooms" in edits ? offerSource(source.id, rooms) : {});
  });
}
