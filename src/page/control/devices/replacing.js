// replacing.js - the dialogs that replace or remove a device (docs/control/replacing.md).
const deviceDialogs = (() => {
  let successor = ""; // until its box has answered the server, which sends it the old appliance's settings

  onChange(
    (
      /** @type {string} */ what,
      /** @type {{action?: string, node?: string, failed?: boolean, text?: string}} */ row,
    ) => {
      if (what === "switch" && row.action === "change" && row.node === successor) {
        successor = "";
        boxPanel.reload();
        if (row.failed && !document.querySelector("dialog[open]")) {
          say("Settings not copied", `${sentence(row.text)} Press Change to enter them for the replacement.`, "bad");
        }
      }
    },
  );

  /**
   * An appliance's agent keeps running, and the server cannot stop it.
   * @param {Device} gone
   */
  const leftToDo = ({ id, device, host, box }) =>
    box !== id && model.screens.has(box) && !isBoxOffline(box)
      ? ` To finish, remove it in the panel of ${screenName(box)}.`
      : device && !box
        ? ` To finish, run "yoke remove ${id}" on ${host ?? "the host that controls it"}.`
        : "";

  /**
   * Any other online node can take over from a host, but only a spare can take over from an appliance.
   * @param {Device} gone
   * @returns {Device[]}
   */
  function candidatesFor(gone) {
    const table = model[tableOf(gone)];
    const others = gone.device
      ? []
      : [...table.values()]
          .filter((other) => other.kind === gone.kind && !other.replaceable && (gone.no_tv || !other.no_tv))
          .sort((a, b) => natural(deviceName(a), deviceName(b)));
    return [...new Set([...gone.spares.map((id) => table.get(id)).filter(Boolean), ...others])];
  }

  /**
   * What depends on a device, or "". A working device can pass for a spare.
   * @param {Device} device
   */
  function usageText(device) {
    const member = tableOf(device) === "screens" ? "screen" : "source";
    const viewers = screenList().filter((screen) => screen.shows === device.id);
    /** @type {{name: string, lines: Line[]}[]} */
    const presets = salvoList().filter((/** @type {{lines: Line[]}} */ { lines }) =>
      lines.some((line) => line[member] === device.id),
    );
    const uses = [
      device.room && "is in " + nameText(device.room),
      device.shows && "is set to " + sourceName(device.shows),
      viewers.length > 0 &&
        (isPicture(device)
          ? "is on " + count(viewers.length, "screen")
          : "is connected to " + screensText(idsOf(viewers))),
      presets.length > 0 && `is used by ${fewText(presets.map(({ name }) => nameText(name)))}`,
    ].filter(Boolean);
    return uses.length > 0 ? `${nameText(device.name)} ${uses.join(" and ")}. Make sure that it is a spare.` : "";
  }

  /**
   * What its replacement does not get; or "". Logins return only with a whole box.
   * @param {Device} [gone]
   */
  function lossText(gone) {
    const sources = devicesOn(boxOf(gone)?.id).filter(
      (device) =>
        [device.box, device.id].includes(gone?.id) &&
        tableOf(device) === "sources" &&
        isPicture(device) &&
        !device.device &&
        !device.laptop,
    );
    const [uploads, inputs] = [true, false].map((hasFiles) =>
      sources
        .filter(({ id, content }) => Boolean(content) === hasFiles && (hasFiles || id === gone.id))
        .map((source) => deviceName(source))
        .sort(natural)
        .join(", "),
    );
    return [
      uploads && `The files that were uploaded to ${uploads} are lost, unless a backup has them.`,
      inputs &&
        `Logins and some addresses of streams and web pages are not copied. You may have to enter them again for ${inputs}.`,
    ]
      .filter(Boolean)
      .join(" ");
  }

  /**
   * Opens the panel of `key` once an edit has succeeded.
   * @param {Promise<{error?: string}>} edit
   * @param {string} key
   */
  async function thenShow(edit, key) {
    const answer = await edit;
    if (!answer.error) {
      location.replace(key ? deviceHref(key) : "#devices");
    }
    return answer;
  }

  /**
   * @param {Device} gone
   * @returns {HTMLElement[]}
   */
  function newBoxOffer(gone) {
    const offer = iconButton("plus", "Use a new box", () => {
      offer.closest("dialog").close();
      boxAdoption.openToReplace(() => (model.screens.get(gone.box)?.replaceable ? gone.box : gone.id)); // its other screens follow
    });
    return !gone.device && tableOf(gone) === "screens" && isPicture(gone) && maySetUp() ? [buttonRow(offer)] : [];
  }

  /**
   * Nothing is chosen beforehand: the wrong successor would lose its own place.
   * @param {Device} gone
   * @param {Device[]} candidates
   */
  function askForSuccessor(gone, candidates) {
    const name = deviceName(gone);
    const table = tableOf(gone);
    const isAmbiguous = (/** @type {Device} */ one) =>
      candidates.some((other) => other !== one && deviceName(other) === deviceName(one));
    const textOf = (/** @type {Device} */ other) =>
      deviceName(other) + (other.device ? " at " + plain(other.device) : isAmbiguous(other) ? ` (${other.id})` : "");
    const select = selectOf([["", "Select a device"], ...candidates.map((other) => [other.id, textOf(other)])]);
    const usage = make("p", "form-problem");
    const exchange =
      table === "screens"
        ? `source of ${name}, and loses its own`
        : `screens of ${name}. It keeps its own presets and screens, under the new name`;
    const hint = make(
      "p",
      "",
      `The replacement takes over the name, number, room, presets, followers and ${exchange}.${leftToDo(gone)}`,
    );
    usage.setAttribute("role", "status");
    select.required = true;
    select.addEventListener("change", () =>
      setText(usage, model[table].has(select.value) ? usageText(model[table].get(select.value)) : ""),
    );
    function send() {
      successor = select.value;
      return checkedPut(pathOf(table, successor), { replaces: gone.id, ...(!isUnnamed(gone) && { name: gone.name }) });
    }
    openDialog(
      "Replace " + name,
      [hint, make("p", "form-warning", lossText(gone)), labelled("Replacement", select), usage, ...newBoxOffer(gone)],
      "Replace",
      () =>
        thenShow(
          saveEdit(`Replaced ${name} with ${deviceName({ id: select.value })}.${leftToDo(gone)}`, send),
          select.value,
        ),
      "danger",
    );
  }

  /** @type {(verb: string, device: Device) => void} */
  const reportStillOnline = (verb, device) =>
    openDialog(`${verb} ${deviceName(device)}`, [
      make(
        "p",
        "",
        `${deviceName(device)} is still online. Turn it off or unplug it, wait until it is shown as offline, and press ${verb} again.`,
      ),
    ]);

  /** @param {Device} gone */
  function replace(gone) {
    const title = "Replace " + deviceName(gone);
    const candidates = candidatesFor(gone);
    if (!gone.replaceable) {
      reportStillOnline("Replace", gone);
    } else if (candidates.length > 0) {
      askForSuccessor(gone, candidates);
    } else if (boxOf(gone)) {
      openDialog(title, [
        make(
          "p",
          "",
          "There is no spare. Set up the new device with the Add button, and press Replace again once it is listed.",
        ),
        ...newBoxOffer(gone),
      ]);
    } else if (gone.device) {
      openDialog(title, [
        make(
          "p",
          "",
          `There is no spare. Connect a new device, then run this command with its address on ${gone.host ?? "the host that controls the appliances"}:`,
        ),
        make("p", "link-text", `yoke replace ${gone.id} --host ADDRESS`),
        make("p", "", "The name, room, presets and route are kept."),
      ]);
    } else {
      openDialog(title, [
        make(
          "p",
          "",
          'No other device of this kind is online. Set up the new one with "yoke add", and press Replace again once it is listed.',
        ),
        ...newBoxOffer(gone),
      ]);
    }
  }

  /** @param {Device} gone */
  function remove(gone) {
    if (!gone.replaceable) {
      reportStillOnline("Remove", gone);
      return;
    }
    const name = deviceName(gone);
    const hint = make(
      "p",
      "",
      `${name} will no longer be listed, and its name, number and rooms are discarded. To keep them for a spare, use Replace instead. If it comes online again, it appears as a new device.${leftToDo(gone)}`,
    );
    /** @type {PlannedEdit} */
    const edit = { method: "PUT", path: pathOf(tableOf(gone), gone.id), body: { number: null } };
    const send = () => api(edit.method, edit.path, edit.body);
    confirmRemoval(edit, `Remove ${name}?`, [hint], "Remove", () =>
      thenShow(saveEdit(`Removed ${name}.${leftToDo(gone)}`, send), ""),
    );
  }

  return { replace, remove, lossText };
})();
