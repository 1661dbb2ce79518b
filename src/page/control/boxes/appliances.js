// appliances.js - the dialogs that scan a range from a box, review the appliances, import them and enable their walls.
const boxAppliances = (() => {
  /**
   * @typedef {{id: string, name: string | null, host: string, role: string | null, channel: number | null, model: string | null, mac: string | null,
   *   added: boolean, listed?: Device, problem: string | null}} Appliance
   * @typedef {{appliance: Appliance, chosen: HTMLInputElement, name: HTMLInputElement, room: HTMLInputElement, role: HTMLSelectElement,
   *   channel: HTMLInputElement}} ReviewRow
   * @typedef {ReturnType<typeof availabilityField>} Availability
   */

  const ROLES = [
    ["", "Select a type"],
    ["screen", "Receiver"],
    ["source", "Transmitter"],
  ];

  // What was typed outlives the dialogs, so that a second scan does not discard a rack's names.
  const range = forMember("range", inputOf({ placeholder: "10.0.5.0/24", required: true, spellcheck: false }));
  const mode = selectOf(Object.entries(APPLIANCE_MODES), "");
  /** @type {Map<string, ReviewRow>} */
  const drafts = new Map();

  /**
   * A scan knows only the appliances of its own box. Another network can have the same addresses.
   * @type {(box: string, appliance: Appliance) => Device | undefined}
   */
  const listedAs = (box, { host }) =>
    [...screensAndBoxes(), ...sourceList()].find(
      ({ device, removed, network }) => device === host && !removed && network === devicesOn(box)[0]?.network,
    );

  /** @type {(appliance: Appliance) => string | undefined} the address that its node still has, if that is another */
  function formerHost({ id, host, added }) {
    const known = added ? findDevice(id)?.device : undefined;
    return known === host ? undefined : known;
  }

  /** @type {(appliance: Appliance) => ReviewRow} */
  function reviewRow(appliance) {
    const { id, host, mac, added, listed, problem } = appliance;
    const draft = drafts.get(mac ?? host);
    const row = {
      appliance,
      chosen: checkbox(!problem && (Boolean(formerHost(appliance)) || (!added && !listed))),
      role: selectOf(ROLES, appliance.role ?? draft?.role.value),
      name: forMember(
        host,
        nameInput({
          value: added ? (findDevice(id) ?? appliance).name : (draft?.name.value ?? appliance.name ?? ""),
          placeholder: id,
          disabled: added,
        }),
      ),
      room: nameInput({
        value: (added ? model.screens.get(id)?.room : draft?.room.value) ?? "",
        placeholder: "Optional",
      }),
      channel: forMember(
        host + "/channel",
        inputOf({ type: "number", min: 0, value: draft?.channel.value ?? "", placeholder: "Channel" }),
      ),
    };
    Object.entries({ Name: row.name, Room: row.room, Type: row.role, Channel: row.channel }).forEach(([label, field]) =>
      field.setAttribute("aria-label", `${label} of ${host}`),
    );
    row.room.setAttribute("list", "appliance-rooms");
    drafts.set(mac ?? host, row);
    return row;
  }

  /** @type {(row: ReviewRow) => boolean} */
  const needsChannel = ({ appliance, role }) =>
    role.value === "source" && (appliance.channel === null || mode.value === "flexible");

  /** @type {(row: ReviewRow) => HTMLElement[]} */
  function cellsOf({ appliance, chosen, name, room, role, channel }) {
    const facts = [
      plain(appliance.model ?? ""),
      appliance.channel !== null && "channel " + appliance.channel,
      appliance.added ? "already added" : appliance.listed && "already added as " + deviceName(appliance.listed),
    ]
      .filter(Boolean)
      .join(" \u00b7 ");
    const device = nest(
      make("div"),
      appliance.role ? role.selectedOptions[0].text : role,
      make("small", "", facts),
      channel,
      formerHost(appliance) ? make("p", "form-warning", `Moved from ${plain(formerHost(appliance))}.`) : "",
      appliance.problem ? make("p", "form-warning", sentence("it " + appliance.problem)) : "",
    );
    return [labelled(plain(appliance.host), chosen), device, name, room];
  }

  /** @type {(row: ReviewRow) => boolean} */
  const isNewSource = ({ appliance, role }) => role.value === "source" && !appliance.added && !appliance.listed;

  /**
   * A box knows no rooms, and would refuse a name that screens in other rooms have. The server says which those are,
   * and gives them after the import.
   * @type {(rows: ReviewRow[]) => Promise<FormAnswer & {namedLater?: ReviewRow[]}>}
   */
  async function checkNames(rows) {
    const named = rows.filter(
      ({ appliance, role, name }) => role.value === "screen" && !appliance.added && name.value.trim(),
    );
    const devices = named.map(({ appliance: { id }, name, room }) => ({
      id,
      role: "screen",
      name: name.value,
      room: room.value.trim() || null,
    }));
    const { problems = [], shared_names: shared = [] } = await api("PUT", "/devices", { devices, dry: true });
    const problem = problems.find((/** @type {{member: string}} */ { member }) => member === "name");
    return problem
      ? { ...pageError(problem.text), field: named[problem.index].name.dataset.member }
      : { namedLater: named.filter(({ name }) => shared.includes(name.value.trim())) };
  }

  /** @type {(receiver: ReviewRow) => (row: ReviewRow) => boolean} in Flexible mode, the channels found may be old numbers */
  const isShownBy = (receiver) => (row) =>
    isNewSource(row) &&
    mode.value !== "flexible" &&
    (row.appliance.channel ?? Number(row.channel.value)) === receiver.appliance.channel;

  /**
   * Without an error, `text` names the further rooms that transmitters have got.
   * @type {(rows: ReviewRow[], ids: string[], namedLater: ReviewRow[], availability: Availability) => Promise<FormAnswer>}
   */
  async function assignPlaces(rows, ids, namedLater, availability) {
    const devices = rows
      .map(({ name, room, role }, index) => ({
        id: ids[index],
        role: "screen",
        room: (role.value === "screen" && room.value.trim()) || null,
        name: namedLater.includes(rows[index]) ? name.value : null,
        shows: ids[rows.findIndex(isShownBy(rows[index]))],
      }))
      .filter(({ name, room }) => name || room);
    const answers = [devices.length > 0 ? await api("PUT", "/devices", { devices }) : {}];
    for (const [index, row] of rows.entries()) {
      const screen = model.screens.get(ids[index]);
      if (screen?.room && !row.room.value.trim()) {
        answers.push(await moveScreen(screen, null));
      }
    }
    const sources = ids.filter((_, index) => isNewSource(rows[index]));
    const { also_offered: also = [] } = await availability.offer(sources, { devices, dry: true });
    const nameOf = (/** @type {string} */ id) =>
      nameText(rows[ids.indexOf(id)].name.value.trim() || rows[ids.indexOf(id)].appliance.id);
    const notes = also.map(
      ({ source, room }) => `${nameOf(source)} is also available in ${nameText(room)}, where a TV shows it.`,
    );
    answers.push(await availability.offer(sources, { devices }));
    return answers.find(({ error }) => error) ?? { text: notes.join("\n") };
  }

  /** @type {(box: string, rows: ReviewRow[], isForced: boolean, availability: Availability) => Promise<FormAnswer>} */
  async function importRows(box, rows, isForced, availability) {
    const { namedLater, ...failure } = await checkNames(rows);
    if (!namedLater) {
      return failure;
    }
    const appliances = rows.map(({ appliance: { id, host, mac, added, name: known }, name, role, channel }, index) => ({
      id,
      host,
      mac,
      added,
      name: added ? known : namedLater.includes(rows[index]) ? null : name.value.trim() || null,
      role: role.value || null,
      channel: channel.hidden || channel.value === "" ? null : Number(channel.value),
      switching: mode.value || null,
      force: isForced,
    }));
    const answer = await askBox("POST", box, "/import", { appliances });
    if (answer.error) {
      const row = rows[answer.field?.split(".")[1]];
      const lacksChannel = row && needsChannel(row) && row.channel.value === "";
      return { ...answer, field: (lacksChannel ? row.channel : row?.name)?.dataset.member };
    }
    const rooms = await assignPlaces(rows, idsOf(answer.imported), namedLater, availability);
    const remaining = rooms.error ? `Check their rooms and names under Devices. ${sentence(rooms.text)}` : rooms.text;
    say("Imported " + count(rows.length, "appliance"), remaining, rooms.error ? "bad" : "good");
    rows.forEach(({ appliance }) => drafts.delete(appliance.mac ?? appliance.host));
    boxPanel.reload();
    return answer;
  }

  /** @type {(box: string, appliances: Appliance[]) => void} */
  function review(box, appliances) {
    const rows = appliances.map((appliance) => reviewRow({ ...appliance, listed: listedAs(box, appliance) }));
    const picked = () => rows.filter(({ chosen }) => chosen.checked);
    const table = listTable("Appliances", ["Address", "Device", "Name", "Room"]);
    const rooms = setOptions(
      Object.assign(make("datalist"), { id: "appliance-rooms" }),
      idsOf(inOrder(model.rooms)).map((/** @type {string} */ id) => [id, ""]),
    );
    const [all, isForced] = [checkbox(), checkbox()];
    const consent = Object.assign(labelled("Take over: the former host is off and will not return", isForced), {
      hidden: true,
    });
    const hint = make(
      "p",
      "quiet",
      "New appliances, and those that have moved, are selected unless they have a problem. Importing one again updates its address.",
    );
    const modeHint = make(
      "p",
      "quiet",
      "In Flexible mode, the channels found may be old numbers. Enter each transmitter's video channel from its web interface. " +
        "New receivers keep their picture, and are listed without a source until you switch them.",
    );
    const availability = availabilityField({ label: "New transmitters are available in" });
    table.body.append(...rows.map((row) => table.row(...cellsOf(row))));
    const dialog = openBoxDialog(
      "Import appliances",
      [
        labelled("Switching mode", mode),
        modeHint,
        availability.root,
        hint,
        labelled(`All ${rows.length} found`, all),
        table.root,
        consent,
        rooms,
      ],
      "Import",
      async (showProgress) => {
        showProgress("Importing. This can take a few minutes.");
        /** @type {FormAnswer & {reason?: string}} */
        const answer =
          picked().length > 0
            ? await importRows(box, picked(), isForced.checked, availability)
            : pageError("select at least one appliance");
        consent.hidden &&= answer.reason !== "conflict";
        return answer;
      },
    );
    function render() {
      all.checked = picked().length === rows.length;
      all.indeterminate = !all.checked && picked().length > 0;
      rows.forEach(({ room, role }) => setHidden(room, role.value !== "screen"));
      rows.forEach((row) => setHidden(row.channel, !needsChannel(row)));
      availability.setNeeded(picked().some(isNewSource));
      setHidden(modeHint, mode.value !== "flexible");
      setText(dialog.querySelector(".primary"), "Import " + picked().length);
    }
    all.addEventListener("change", () =>
      rows.forEach(({ chosen }) => {
        chosen.checked = all.checked;
      }),
    );
    // Enter after one name must not import the whole rack.
    table.body.addEventListener(
      "keydown",
      (/** @type {KeyboardEvent} */ event) =>
        event.key === "Enter" && event.target instanceof HTMLInputElement && event.preventDefault(),
    );
    dialog.addEventListener("change", render);
    dialog.classList.add("box-wide");
    render();
  }

  function scan() {
    const select = boxSelect();
    const hint = make(
      "p",
      "quiet",
      "The box looks for Just Add Power transmitters and receivers, and controls those that you import. A scan changes nothing.",
    );
    const dialog = openBoxDialog(
      "Add appliances",
      [nest(make("div", "field-row names"), labelled("Address range", range), labelled("Box", select)), hint],
      "Scan",
      async (showProgress) => {
        const [box, typed] = [select.value, range.value.trim()];
        showProgress("Scanning.");
        const answer = await askBox("POST", box, "/scan", { range: typed });
        if (answer.appliances?.length === 0) {
          return {
            ...pageError(
              `no appliance responded in ${typed}; check the range, and that the box can reach that network`,
            ),
            field: "range",
          };
        }
        if (!answer.error && dialog.open) {
          dialog.close();
          review(box, answer.appliances);
        }
        return answer;
      },
    );
  }

  /** @type {(id: string) => Promise<FormAnswer>} */
  const enableWall = (id) => askBox("PUT", model.screens.get(id).box, pathOf("nodes", id), { video_wall: true });

  /**
   * Asks first, because a receiver may be part of a wall that was made without yoke.
   * @type {(ids: string[], then: () => void) => void}
   */
  function enableWalls(ids, then) {
    const reason = make(
      "p",
      "",
      `${screensText(ids)}: video walls are not enabled yet. ` +
        (maySetUp()
          ? "Once they are, yoke replaces any wall layout that was set on these receivers."
          : "Ask an admin to enable them."),
    );
    if (!maySetUp()) {
      openDialog("Make wall", [reason]);
      return;
    }
    const unable = () => ids.filter(wallMisfitText);
    const dialog = openBoxDialog("Enable video walls?", [reason], "Enable", async (showProgress) => {
      for (const id of unable()) {
        showProgress(`Enabling walls on ${screenName(id)}.`);
        const answer = await enableWall(id);
        if (answer.error) {
          return answer;
        }
      }
      await boxNodes.waitUntil(() => unable().length === 0);
      if (unable().length > 0) {
        return pageError(`${screensText(unable())}: the receiver is offline, or its model has no video walls`);
      }
      if (dialog.open) {
        dialog.close();
        then();
      }
      return {};
    });
  }

  return { scan, enableWalls };
})();
