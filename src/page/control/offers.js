// offers.js - the rooms that offer a source. Accounts that are limited to rooms can use no other sources.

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
 * The same, with the room of the desk that it is a part of.
 * @param {Device} source
 */
function roomsWithDesk(source) {
  const rooms = roomsOffering(source);
  return rooms && source.desk_room ? [...new Set([source.desk_room, ...rooms])] : rooms;
}

/**
 * Unlike an edit of a room, this works before the server has heard the sources.
 * @param {string[]} ids
 * @param {string | null} room null: all
 * @param {{devices?: object[], dry?: boolean}} [more] further items and members of the call
 * @returns {Promise<FormAnswer & {also_offered?: {source: string, room: string}[]}>}
 */
const offerNewSources = (ids, room, { devices = [], dry } = {}) =>
  api("PUT", "/devices", {
    dry,
    devices: [...ids.map((id) => ({ id, role: "source", room, everywhere: room === null })), ...devices],
  });
