// devices.js - the parts Screens and Sources of Set up. Rows are in the order of the ids, so none moves when it is named.
{
  const NUMBER_MAX = 9999;

  const byIds = (table) => [...table.values()].sort((a, b) => natural(a.id, b.id));
  const isGone = (device) => device.replaceable;
  // Any other online node can take over from a host, but only a spare can take over from an appliance.
  const needsCommand = (device) => Boolean(device.device) && device.spares.length === 0;
  const replaceCommand = (id) => `yoke replace ${id} --host ADDRESS`;
  // An appliance's agent keeps running, and the server cannot stop it.
  const leftToDo = ({ id, device }) => device ? ` To finish, run "yoke remove ${id}" on the host that controls it.` : "";
  const put = (table, id, body, text) => saveEdit(text, () => api("PUT", pathOf(table, id), body));

  function summaryOf(table, word, ...more) {
    const all = [...table.values()];
    const tasks = [[(device) => device.name === device.id, "unnamed"], ...more, [isGone, "offline"]];
    return [count(all.length, word), ...tasks.filter(([test]) => all.some(test)).map(([test, text]) => `${all.filter(test).length} ${text}`)].join(", ");
  }

  // ---- what screens and sources share

  function hintOf(table, bold, text) {
    const gone = idsOf(byIds(model[table]).filter(isGone));
    return model[table].size === 0 ? [`No ${table} yet`, "They appear here automatically once they are online."]
      : [bold, gone.length > 0 ? `Offline: ${fewText(gone)}. Replace or remove a device that will not return.` : text];
  }

  function fieldOf(id, label, field, save) {
    field.setAttribute("aria-label", `${label} of ${id}`);
    return savingField(field, save);
  }

  // An empty field is not sent: for the server, no number means "forget this device".
  function saveNumber(table, id, text) {
    const number = Number(text);
    const holder = [...model[table].values()].find((other) => other.number === number && other.id !== id);
    return Number.isInteger(number) && number >= 1 && number <= NUMBER_MAX
      ? put(table, id, { number }, `${id} is now number ${number}.` + (holder ? ` It swapped numbers with ${nameText(holder.name)}.` : ""))
      : say("Not saved", `${id}: enter a number from 1 to ${NUMBER_MAX}.`, "bad");
  }

  function firstCells(table, id) {
    return [
      nest(make("span"), make("b", "", id), make("small", "address"), make("small", "verdict")),
      fieldOf(id, "Name", nameInput({ placeholder: "Unnamed" }),
        (name) => put(table, id, { name }, name ? `Renamed ${id} to ${nameText(name)}.` : `Reset ${id} to its default name.`)),
      fieldOf(id, "Number", inputOf({ inputMode: "numeric", maxLength: 4 }), (text) => saveNumber(table, id, text)),
    ];
  }

  function updateFirstCells([{ children: [, address, state] }, name, number], device) {
    setText(address, plain(device.device ?? ""));
    setText(state, faultOf(device) ? device.verdict.label : device.removed ? "Removed" : isPicture(device) ? "" : "USB");
    setAttribute(state, "data-severity", faultOf(device) ? "bad" : null);
    setField(name, device.name === device.id ? "" : device.name);
    setField(number, String(device.number ?? ""));
    setHidden(number, !isPicture(device));
  }

  const nameIn = (table, id) => table === "screens" ? screenName(id) : sourceName(id);

  function askToRemove(table, id) {
    const name = nameIn(table, id);
    const rest = leftToDo(model[table].get(id));
    const hint = make("p", "", `${id} will no longer be listed, and its name, number and rooms are discarded. If it comes online again, it appears as a new device.${rest}`);
    openDialog(`Remove ${name}?`, [hint], "Remove", () => put(table, id, { number: null }, `Removed ${name}.${rest}`), "danger");
  }

  const offlineButtons = (table, id) => [button("", () => (needsCommand(model[table].get(id)) ? showReplaceCommand : askForSuccessor)(table, id)), button("Remove", () => askToRemove(table, id))];

  function updateOfflineButtons([replace, remove], device) {
    [replace, remove].forEach((action) => setHidden(action, !isGone(device)));
    setText(replace, needsCommand(device) ? "How to replace" : "Replace");
  }

  function showReplaceCommand(table, id) {
    openDialog("Replace " + nameIn(table, id), [make("p", "", "There is no spare. Connect a new device, then run this command with its address on the host that controls the appliances:"),
      make("p", "link-text", replaceCommand(id)), make("p", "", "The name, room, presets and route are kept.")]);
  }

  // A working device can pass for a spare, so the dialog says what speaks against that.
  function usageText(table, id) {
    const device = model[table].get(id);
    if (!device) {
      return "";
    }
    const viewers = screenList().filter((screen) => screen.shows === id);
    const presets = salvoList().filter(({ lines }) => lines.some((line) => line[table === "screens" ? "screen" : "source"] === id));
    const uses = [device.room && "is in " + nameText(device.room), device.shows && "is set to " + sourceName(device.shows),
      viewers.length > 0 && "is on " + count(viewers.length, "screen"),
      presets.length > 0 && `is used by ${fewText(presets.map(({ name }) => nameText(name)))}`].filter(Boolean);
    return uses.length > 0 ? `${nameText(device.name)} ${uses.join(" and ")}. Make sure that it is a spare.` : "";
  }

  // Nothing is chosen beforehand: the wrong successor would lose its own place.
  function askForSuccessor(table, id) {
    const gone = model[table].get(id);
    const name = nameIn(table, id);
    const others = gone.device ? [] : byIds(model[table]).filter((other) => other.kind === gone.kind && !isGone(other));
    const candidates = [...new Set([...gone.spares.map((spare) => model[table].get(spare)).filter(Boolean), ...others])];
    const textOf = (other) => other.id + (other.name === other.id ? "" : ` (${nameText(other.name)})`) + (other.device ? " at " + plain(other.device) : "");
    const select = selectOf([["", "Select a device"], ...candidates.map((other) => [other.id, textOf(other)])]);
    const usage = make("p", "form-problem");
    usage.setAttribute("role", "status");
    select.required = true;
    select.addEventListener("change", () => setText(usage, usageText(table, select.value)));
    const hint = make("p", "", `Connect the new device first. It takes over the name, number, room, presets, followers and ${table === "screens" ? "source" : "screens"} of ${id}, replacing its own.${leftToDo(gone)}`);
    openDialog("Replace " + name, [hint, labelled("Replacement", select), usage], "Replace", () =>
      put(table, select.value, { replaces: id, ...(gone.name !== id && { name: gone.name }) }, `Replaced ${name} with ${select.value}.${leftToDo(gone)}`), "danger");
  }

  // ---- screens

  function moveScreen(id, room) {
    return saveEdit(`Moved ${nameText(model.screens.get(id).name)} ${room ? "to " + nameText(room) : "out of its room"}.`, () => {
      const changed = room || model.screens.get(id).room;
      return changed ? changeRecord(pathOf("rooms", changed), ({ screens }) => ({ screens: screens.filter((other) => other !== id).concat(room ? id : []) })) : {};
    });
  }

  function askForLeader(id) {
    const screen = model.screens.get(id);
    const leaders = screenList().filter((other) => other.id !== id && !other.follows && (isPicture(other) || !isPicture(screen)));
    const select = selectOf([["", "None"], ...leaders.map((other) => [other.id, screenName(other.id)])], screen.follows ?? "");
    const hint = isPicture(screen) ? "This screen switches to the same source as the screen it follows."
      : "This port switches to the USB source that is linked to the screen's video source. Link them under Sources.";
    openDialog(screenName(id), [labelled("Follows", select), make("p", "", hint)], "Save",
      () => put("screens", id, { follows: select.value || null }, `${screenName(id)} ${select.value ? "now follows " + screenName(select.value) : "no longer follows a screen"}.`));
  }

  setupParts.push({
    step: 1,
    id: "screens",
    title: "Screens",
    summary: () => summaryOf(model.screens, "screen", [(screen) => model.rooms.size > 0 && !screen.room, "without a room"]),
    hint: () => hintOf("screens", "Name each screen", "Enter saves and moves to the next row. Numbers are used by button panels."),
    columns: ["ID", "Name", "Number", "Room", "Follows", ""],
    items: () => byIds(model.screens),
    tools: { "Identify all screens": () => identify([]) },
    cells: (id) => [...firstCells("screens", id), fieldOf(id, "Room", make("select"), (room) => moveScreen(id, room)),
      button("", () => askForLeader(id), "setup-value"),
      toolbar(button("Identify", () => identify([id])), ...offlineButtons("screens", id))],
    update(cells, screen) {
      const [room, follows, { children: [identifier, ...offline] }] = cells.slice(3);
      updateFirstCells(cells, screen);
      if (room.names !== ordered()) {
        room.names = ordered();
        setOptions(room, [["", "No room"], ...inOrder(model.rooms).map(({ name }) => [name, nameText(name)])]);
      }
      setField(room, screen.room ?? "");
      setText(follows, screen.follows ? screenName(screen.follows) : "None");
      setHidden(identifier, isGone(screen));
      setUsable(identifier, isPicture(screen));
      updateOfflineButtons(offline, screen);
    },
  });

  // ---- sources

  const roomsOffering = (id) => idsOf(inOrder(model.rooms).filter((room) => room.sources.includes(id)));

  async function offer(id, rooms) {
    for (const { name, sources } of rooms ? inOrder(model.rooms) : []) {
      const isWanted = rooms.includes(name);
      const answer = sources.includes(id) !== isWanted && await changeRecord(pathOf("rooms", name),
        (room) => ({ sources: room.sources.filter((other) => other !== id).concat(isWanted ? id : []) }));
      if (answer.error) {
        return answer;
      }
    }
    return api("PUT", pathOf("sources", id), { everywhere: rooms === null });
  }

  const offeredText = (rooms) => rooms ? fewText(rooms.map(nameText)) || "No room" : "All rooms";

  function askForRooms(id) {
    const picker = roomPicker("Available in", model.sources.get(id).everywhere ? null : roomsOffering(id));
    const hint = make("p", "", "Only screens in these rooms can show this source. If no room is selected, only accounts with access to all rooms can use it.");
    openDialog(sourceName(id), [picker.root, hint], "Save",
      () => saveEdit(`${sourceName(id)} is available in: ${offeredText(picker.picked())}.`, () => offer(id, picker.picked())));
  }

  function askForPicture(id) {
    const select = selectOf([["", "None"], ...idsOf(sourceList().filter(isPicture)).map((other) => [other, sourceName(other)])], model.sources.get(id).belongs ?? "");
    const hint = make("p", "", "When a screen switches to the linked video source, the USB port that follows the screen switches to this source.");
    openDialog(sourceName(id), [labelled("Linked to", select), hint], "Save",
      () => put("sources", id, { belongs: select.value || null }, `${sourceName(id)} is ${select.value ? "linked to " + sourceName(select.value) : "no longer linked"}.`));
  }

  setupParts.push({
    step: 3,
    id: "sources",
    title: "Sources",
    summary: () => summaryOf(model.sources, "source"),
    hint: () => hintOf("sources", "Name each source", "To identify a source, switch a screen to it. Notes appear below the name."),
    columns: ["ID", "Name", "Number", "Note", "Available in", ""],
    items: () => byIds(model.sources),
    tools: { "Reorder sources": () => askForOrder("Reorder sources", "sources", sourceList()) },
    cells: (id) => [...firstCells("sources", id),
      fieldOf(id, "Note", nameInput({ maxLength: NOTE_LENGTH_MAX }), (note) => put("sources", id, { note }, `${sourceName(id)}: ${nameText(note) || "note removed"}.`)),
      button("", () => askForRooms(id), "setup-value"),
      toolbar(button("", () => askForPicture(id), "setup-value"), ...offlineButtons("sources", id))],
    update(cells, source) {
      const [note, rooms, { children: [belongs, ...offline] }] = cells.slice(3);
      updateFirstCells(cells, source);
      setField(note, source.note ?? "");
      setText(rooms, offeredText(source.everywhere ? null : roomsOffering(source.id)));
      setText(belongs, source.belongs ? "Linked to " + sourceName(source.belongs) : "Not linked");
      setHidden(belongs, isPicture(source));
      updateOfflineButtons(offline, source);
    },
  });
}
