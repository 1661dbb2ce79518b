// wall_dialog.js - making, editing, joining and splitting video walls.

/** @typedef {{id: string, label: string, run: () => unknown}} WallAction */

/**
 * A box can enable walls on its receivers.
 * @param {Device} [screen]
 */
const mayJoinWall = (screen) => Boolean(screen?.can.includes("tile") || (screen?.device && screen.box));

/** Sites that cannot have a wall are not offered one. */
const offersVideoWall = () => screenList().filter(mayJoinWall).length > 1;

/**
 * What this account can do with the selected screens.
 * @param {string[]} ids
 * @returns {WallAction[]}
 */
function wallActions(ids) {
  const chosen = new Set(ids);
  const walls = [...new Set(ids.map(wallOf))].filter((wall) => wall && isWallAmong(wall, chosen));
  const only = walls.length === 1 && wallIds(walls[0]).length === ids.length ? walls[0] : undefined;
  const home = ids.every((id) => wallOf(id) === wallOf(ids[0])) ? wallOf(ids[0]) : undefined;
  const joined = walls.filter((wall) => wall.shows !== null);
  const mayMake =
    !only &&
    !walls.some(isOneTile) &&
    layoutsFor(ids.length).length > 0 &&
    ids.every((id) => mayJoinWall(model.screens.get(id)));
  const makeWall = () =>
    ids.some(wallMisfitText)
      ? boxAppliances.enableWalls(ids.filter(wallMisfitText), () => openWallDialog(ids))
      : openWallDialog(ids);
  return [
    mayOperate() && mayMake && { id: "make-wall", label: "Make wall", run: makeWall },
    mayOperate() && joined.length > 0 && { id: "split-wall", label: "Split wall", run: () => splitWall(...joined) },
    maySwitch() && home && !isOneTile(home) && { id: "join-wall", label: "Join wall", run: () => joinWall(home) },
    mayOperate() &&
      only && { id: "edit-wall", label: only.name === null ? "Name wall" : "Edit wall", run: () => editWall(only) },
  ].filter(Boolean);
}

// ---- switching

/**
 * Without `partial`, so that a locked screen cannot leave half a wall.
 * @param {...VideoWall} walls
 */
function splitWall(...walls) {
  const names = fewText(walls.map(wallName));
  return sendSwitch(
    "/switch",
    { screens: walls.map(wallWord), split: true },
    say("Splitting " + names, "", "busy"),
    "Wall split",
  );
}

/**
 * @param {Line[]} lines
 * @returns {Promise<object>}
 */
const sendWall = (lines) =>
  sendSwitch("/switch", { lines, partial: true }, say("Joining the wall", "", "busy"), "Wall joined");

/**
 * The sources that all of these screens can show.
 * @param {string[]} ids
 * @param {string | null} chosen
 * @returns {HTMLSelectElement}
 */
function wallSourceField(ids, chosen) {
  const screens = ids.map((id) => model.screens.get(id)).filter(Boolean);
  /** @type {string[]} */
  const usable = idsOf(
    sourceList().filter((/** @type {ScreenView} */ source) => screens.every((screen) => canShow(screen, source))),
  );
  const value = [chosen, ...screens.map((screen) => screen.shows)].find((id) => usable.includes(id)) ?? "";
  const select = selectOf([["", "Select a source"], ...usable.map((id) => [id, sourceName(id)])], value);
  select.required = true;
  return select;
}

/**
 * Asks for the source unless the wall's screens agree on one.
 * @param {VideoWall} wall
 */
function joinWall(wall) {
  const [source, ...others] = new Set(wallScreens(wall).map((screen) => screen.shows));
  if (source && others.length === 0) {
    sendWall([{ screen: wallWord(wall), source }]);
    return;
  }
  const field = wallSourceField(wallIds(wall), wall.shows);
  openDialog("Join " + wallName(wall), [labelled("Source", field)], "Join wall", () =>
    sendWall([{ screen: wallWord(wall), source: field.value }]),
  );
}

// ---- dialogs

/**
 * Why a screen cannot be part of this wall, or null.
 * @param {string} id
 * @param {VideoWall | undefined} own
 */
function wallObstacleText(id, own) {
  const other = wallOf(id);
  return wallMisfitText(id) ?? (other?.name && other.id !== own?.id ? "already part of " + wallName(other) : null);
}

/**
 * "Bar wall", or "Bar wall 2" if that is taken.
 * @param {string[]} ids
 */
function suggestWallName(ids) {
  const room = model.screens.get(ids[0])?.room;
  const stem = room && room.length < NAME_LENGTH_MAX / 2 && !/[*?[:]/.test(room) ? room + " wall" : "Main wall";
  const taken = new Set([...wallList(), ...screenList()].map(({ name }) => name?.toLowerCase()));
  return Array.from({ length: taken.size + 1 }, (_, index) => (index ? `${stem} ${index + 1}` : stem)).find(
    (name) => !taken.has(name.toLowerCase()),
  );
}

/**
 * The members of PUT /walls/NAME for an arrangement.
 * @param {Map<string, Tile>} tiles
 */
function wallBodyOf(tiles) {
  const [[rows, columns]] = tiles.values();
  return { layout: `${rows}x${columns}`, screens: [...tiles.keys()] };
}

/**
 * Saves a new wall and switches it. Screens of a named wall can only make a wall without a name.
 * @param {string[]} ids
 */
function openWallDialog(ids) {
  const owner = ids.map(wallOf).find((wall) => wall?.name);
  const name = newNameInput("Main wall", suggestWallName(ids));
  const arranger = wallArranger([], wallMisfitText);
  const source = wallSourceField(ids, null);
  const naming = owner
    ? make("p", "", `This wall uses screens of ${wallName(owner)}, so it is not saved and has no name.`)
    : labelled("Name", name);
  arranger.setScreens(ids);
  openDialog("Make wall", [naming, arranger.root, labelled("Source", source)], "Make wall", async () => {
    if (!arranger.tiles()) {
      return pageError(noLayoutText(ids.length));
    }
    if (owner) {
      return sendWall([...arranger.tiles()].map(([screen, tile]) => ({ screen, source: source.value, tile })));
    }
    // A wall whose screens were all removed has no tile to delete it by, so its name can be used again.
    const isVacant = model.walls
      .get(name.value.trim())
      ?.screens.every((/** @type {string | null} */ id) => id === null);
    const wall = await api("PUT", pathOf("walls", name.value.trim()), {
      create: !isVacant,
      ...wallBodyOf(arranger.tiles()),
    });
    if (!wall.error) {
      sendWall([{ screen: wallWord(wall), source: source.value }]);
    }
    return wall;
  });
  arranger.root.closest("dialog").classList.add("wall-dialog");
  name.select();
}

/**
 * Layout and screens are one value, because they must fit each other.
 * @param {VideoWall} wall
 */
const wallValues = ({ name, rows, columns, screens }) => ({ name, arrangement: [`${rows}x${columns}`, ...screens] });

/**
 * A wall that shows a source is switched again if its arrangement was edited.
 * @param {VideoWall} opened
 * @param {ReturnType<typeof trackEdits>} editsOf
 */
async function saveWall(opened, editsOf) {
  let wall = opened;
  const change = (/** @type {VideoWall} */ current) => {
    wall = current;
    const { arrangement, ...edits } = editsOf(wall.name === null ? null : wallValues(wall));
    return { ...edits, ...(arrangement && { layout: arrangement[0], screens: arrangement.slice(1) }) };
  };
  const create = (/** @type {Members} */ { name, ...body }) =>
    api("PUT", pathOf("walls", name), { create: true, ...body });
  const saved = await saveEdit(
    (/** @type {VideoWall} */ { name }) => `Saved ${nameText(name)}.`,
    () => (wall.name === null ? create(change(wall)) : changeRecord(pathOf("walls", wall.name), change)),
  );
  const source = model.walls.get(wall.id)?.shows ?? wall.shows;
  if (!saved.error && source !== null && String([saved.rows, saved.screens]) !== String([wall.rows, wall.screens])) {
    const former = wallScreens(wall).filter((screen) => screen.tile && !saved.screens.includes(screen.id));
    sendWall([{ screen: wallWord(saved), source }, ...former.map(({ id, shows }) => ({ screen: id, source: shows }))]);
  }
  return saved;
}

/**
 * Renames, rearranges or deletes a wall, or gives it its first name.
 * @param {VideoWall} wall
 */
function editWall(wall) {
  const ids = wallIds(wall);
  const name = newNameInput("Main wall", wall.name ?? suggestWallName(ids));
  const picker = screenPicker(ids);
  const arranger = wallArranger(
    wall.screens.map((screen, cell) => ({ screen, tile: wallTileAt(wall, cell) })),
    (id) => wallObstacleText(id, wall),
  );
  const screens = settingGroup("Screens", picker.root);
  // A wall that has lost a screen can be renamed without first getting another.
  const keepsGap = () =>
    wall.name !== null &&
    ids.length < wall.screens.length &&
    String(picker.picked().sort()) === String([...ids].sort());
  const update = () => {
    arranger.setScreens(picker.picked());
    setHidden(arranger.root, keepsGap());
  };
  screens.open = ids.length < wall.screens.length;
  picker.root.addEventListener("change", update);
  update();
  const read = () => ({
    name: name.value.trim(),
    arrangement: keepsGap() || !arranger.tiles() ? undefined : Object.values(wallBodyOf(arranger.tiles())).flat(),
  });
  const editsOf = trackEdits(read, wall.name === null ? null : wallValues(wall));
  openDialog(
    wall.name === null ? "Name wall" : "Edit wall",
    [labelled("Name", name), arranger.root, screens],
    "Save",
    () => (keepsGap() || arranger.tiles() ? saveWall(wall, editsOf) : pageError(noLayoutText(picker.picked().length))),
  );
  const dialog = name.closest("dialog");
  dialog.classList.add("wall-dialog");
  if (wall.name !== null) {
    dialog.querySelector("form > .toolbar").prepend(
      button(
        "Delete",
        () => {
          dialog.close();
          confirmDelete(
            "walls",
            wall.name,
            "Panels and scripts can no longer switch it by name. No screens are switched, and presets keep their video wall.",
          );
        },
        "danger",
      ),
    );
  }
}
