// fields.js - the settings in a device's panel. Each account gets those that it may change.

/**
 * @typedef {object} DeviceField
 * @property {string} label
 * @property {(device: Device) => boolean} [applies]
 * @property {SettingKey} [key] a setting that the screen must support and confirm
 * @property {(current: () => Device) => HTMLElement} create
 * @property {(control: any, device: Device) => void} update
 * @property {(device: Device) => string} [note]
 * @typedef {Pick<DeviceField, "create" | "update">} DeviceControl
 */

/**
 * Tells an admin why a tablet lacks the source.
 * @param {Device} source
 */
function availabilityNote(source) {
  const rooms = roomsOffering(source);
  if (rooms === null || model.rooms.size === 0) {
    return "";
  }
  if (source.desk_part) {
    return "It is always available in the room of its desk.";
  }
  if (rooms.length > 0) {
    return "Screens and tablets of other rooms do not get it.";
  }
  const cause = source.computer ? "It shows a computer. " : "";
  return cause + "Tablets and other accounts that are limited to rooms do not get it until you choose rooms here.";
}

/** @type {Record<DeviceEntry["table"] | "boxes", {main: DeviceField[], title: string, advanced: DeviceField[]}>} */
const DEVICE_FIELDS = (() => {
  /** @type {Choices} */
  const PREVIEW_CHOICES = [
    [null, "Automatic"],
    [true, "On"],
    [false, "Off"],
  ];

  /** @type {(properties: () => object, read: (device: Device) => string, save: (device: Device, text: string) => unknown) => DeviceControl} */
  const text = (properties, read, save) => ({
    create: (current) => savingField(nameInput(properties()), (/** @type {string} */ value) => save(current(), value)),
    update: (input, device) => setField(input, read(device)),
  });

  /** @type {(choices: (device: Device) => Choices, read: (device: Device) => unknown, save: (device: Device, value: any) => unknown) => DeviceControl} */
  const choice = (choices, read, save) => ({
    create: (current) =>
      savingField(make("select"), (/** @type {string} */ value) => save(current(), JSON.parse(value))),
    update(select, device) {
      if (hasNewInputs(select, ordered(), device)) {
        setOptions(select, jsonOptions(choices(device)));
      }
      setField(select, JSON.stringify(read(device) ?? null));
    },
  });

  /** @type {(read: (device: Device) => string, open: (device: Device) => void) => DeviceControl} */
  const opener = (read, open) => ({
    create: (current) =>
      nest(
        button("", () => open(current()), "plain device-opener"),
        make("span", "cut"),
        glyph("right"),
      ),
    update: (element, device) => setCutText(element.firstChild, read(device)),
  });

  /** @type {(label: string, read: (device: Device) => string, applies?: (device: Device) => boolean) => DeviceField} */
  const fact = (label, read, applies = (device) => Boolean(read(device))) => ({
    label,
    applies,
    create: () => make("span", "cut"),
    update: (element, device) => setCutText(element, read(device)),
  });

  /** @type {(label: string, key: SettingKey, choices: (device: Device) => Choices) => DeviceField} */
  const adminSetting = (label, key, choices) => ({
    label,
    key,
    applies: (screen) => isPicture(screen) && isAdmin(),
    ...choice(
      choices,
      (screen) => settingOf(screen, key),
      (screen, value) => sendSettings([screen.id], { [key]: value }),
    ),
  });

  /** @type {(label: string, key: SettingKey, on: string | boolean, off: boolean | null) => DeviceField} */
  const toggle = (label, key, on, off) => ({
    label,
    key,
    applies: (screen) => isPicture(screen),
    create: (current) =>
      savingField(switchInput(false), (/** @type {boolean} */ isOn) =>
        sendSettings([current().id], { [key]: isOn ? on : off }),
      ),
    update: (input, screen) => setField(input, settingOf(screen, key) === on),
  });

  /** @type {(none: string, ids: string[], nameOf: (id: string) => string) => Choices} */
  const named = (none, ids, nameOf) => [null, ...ids].map((id) => [id, id === null ? none : nameOf(id)]);

  /** @type {(screen: Device, typed: string) => unknown} */
  const setVolume = (screen, typed) =>
    /^(100|\d\d?)$/.test(typed)
      ? sendSettings([screen.id], { volume: Number(typed) })
      : say("Not saved", `${deviceName(screen)}: enter a volume from 0 to 100.`, "bad");

  /** @param {Device} screen */
  const leadersFor = (screen) =>
    idsOf(
      screenList().filter(
        (other) => other.id !== screen.id && !other.follows && (isPicture(other) || !isPicture(screen)),
      ),
    );

  /** @type {(screen: Device, follows: string | null) => unknown} */
  const follow = (screen, follows) =>
    putDevice(
      screen,
      { follows },
      `${deviceName(screen)} ${follows ? "now follows " + screenName(follows) : "no longer follows a screen"}.`,
    );

  /** @param {string} id */
  const ownerName = (id) => (model.screens.has(id) ? "screen " + screenName(id) : sourceName(id));

  /** @type {(node: Device, belongs: string | null) => unknown} */
  const link = (node, belongs) =>
    putDevice(
      node,
      { belongs },
      `${deviceName(node)} is ${belongs ? "linked to " + ownerName(belongs) : "no longer linked"}.`,
    );

  /**
   * Those on the node's own host come first.
   * @param {Device} node
   * @returns {Device[]}
   */
  const ownersFor = (node) =>
    [...(tableOf(node) === "sources" ? screenList() : []), ...sourceList()]
      .filter(isPicture)
      .sort((a, b) => Number(sharesHost(node, b)) - Number(sharesHost(node, a)));

  /** @type {(a: Device, b: Device) => boolean} */
  const sharesHost = (a, b) => Boolean(a.host) && a.host === b.host && a.subnet === b.subnet && !b.device;

  /** @param {Device} node */
  function linkNote(node) {
    if (node.belongs) {
      return tableOf(node) === "screens"
        ? "Gets the USB devices of a desk that shows that source."
        : model.screens.has(node.belongs)
          ? "Goes to the computer that this screen shows."
          : "A port that follows a screen with that source gets this device.";
    }
    const near = ownersFor(node).filter((other) => sharesHost(node, other));
    return node.desk_part
      ? "No link is needed for the computers on a desk's list."
      : near.length > 0
        ? `On the same host: ${fewText(idsOf(near).map(ownerName))}.`
        : "Link a desk's devices to its screen, and a computer's port to its source.";
  }

  /** @type {(source: Device, preview: boolean | null) => unknown} */
  const choosePreview = (source, preview) =>
    putDevice(
      source,
      { preview },
      `The preview of ${deviceName(source)} is ${new Map(PREVIEW_CHOICES).get(preview).toLowerCase()}.`,
    );

  /** @param {Device} source */
  function previewNote({ id, verdict, preview_status: { reason, text: why, seconds } }) {
    if (reason) {
      return reason === "fault" && verdict ? `The source has a fault: ${verdict.label}.` : sentence(why);
    }
    return previewOf(id)?.picture && !staleText(id)
      ? `Updated every ${seconds} s, for everybody who sees the source.`
      : "Waiting for a picture.";
  }

  /**
   * A chosen mode stays in the list while the TV is away or lacks it.
   * @param {Device} screen
   */
  const modeChoices = (screen) =>
    named(
      "Automatic",
      [...new Set([...(screen.tv?.modes ?? []), settingOf(screen, "mode")])].filter(Boolean),
      modeText,
    );

  /** @type {Record<string, DeviceField>} */
  const fields = {
    name: {
      label: "Name",
      applies: maySetUp,
      ...text(
        () => ({ placeholder: "Unnamed" }),
        (device) => (isUnnamed(device) ? "" : device.name),
        renameDevice,
      ),
    },
    note: {
      label: "Note",
      ...text(
        () => ({ placeholder: "None", maxLength: NOTE_LENGTH_MAX }),
        (device) => device.note ?? "",
        (device, note) => putDevice(device, { note }, `${deviceName(device)}: ${nameText(note) || "note removed"}.`),
      ),
    },
    number: {
      label: "Number",
      applies: (device) => isPicture(device) && maySetUp(),
      note: () => "Used by button panels.",
      ...text(
        () => ({ inputMode: "numeric", maxLength: 4 }),
        (device) => String(device.number ?? ""),
        renumberDevice,
      ),
    },
    room: {
      label: "Room",
      applies: maySetUp,
      ...choice(
        () => named("No room", idsOf(inOrder(model.rooms)), nameText),
        (screen) => screen.room,
        moveScreen,
      ),
    },
    volume: {
      label: "Volume",
      key: "volume",
      applies: (screen) => isPicture(screen),
      note: ({ device }) => (device ? "Of the receiver's analog output, not of the TV." : ""),
      ...text(
        () => ({ inputMode: "numeric", maxLength: 3 }),
        (screen) => String(settingOf(screen, "volume")),
        setVolume,
      ),
    },
    bezel: {
      label: "Bezel",
      key: "bezel",
      applies: (screen) => isPicture(screen) && isAdmin(),
      ...opener(
        (screen) => (settingOf(screen, "bezel") ? bezelText(settingOf(screen, "bezel")) : "None"),
        (screen) => askForBezel(screen),
      ),
    },
    tv: {
      ...fact("TV", ({ tv }) => (tv ? [tv.name, tv.port].filter(Boolean).join(" \u00b7 ") : "")),
      note: ({ tv }) => (tv.mode ? `Runs at ${modeText(tv.mode)}.` : ""),
    },
    mode: {
      ...adminSetting("Video mode", "mode", modeChoices),
      applies: (screen) => canSet(screen, "mode") && isAdmin(),
    },
    follows: {
      label: "Follows",
      applies: maySetUp,
      ...choice(
        (screen) => named("None", leadersFor(screen), screenName),
        (screen) => screen.follows,
        follow,
      ),
      note: (screen) =>
        isPicture(screen)
          ? "Switches together with that screen."
          : "Gets the USB device that is linked to that screen's source.",
    },
    offered: {
      label: "Available in",
      applies: maySetUp,
      note: availabilityNote,
      ...opener((source) => offeredText(roomsWithDesk(source)), askForRooms),
    },
    linked: {
      label: "Linked to",
      applies: (node) => !isPicture(node) && maySetUp(),
      note: linkNote,
      ...choice(
        (node) =>
          named("None", idsOf(ownersFor(node)), (id) =>
            model.screens.has(id) ? "Screen: " + screenName(id) : sourceName(id),
          ),
        (node) => node.belongs,
        link,
      ),
    },
    channel: {
      label: "TV channel",
      applies: hasTuner,
      note: (source) => tunedTexts(source)[1] ?? "",
      ...opener(
        (source) => tunedTexts(source)[0] ?? "Unknown",
        (source) => askForChannel(source.id),
      ),
    },
    favourites: {
      label: "Favourites",
      applies: hasTuner,
      ...opener(
        (/** @type {Tuner} */ source) => fewText(source.favourites.map(({ channel }) => channel)) || "None",
        askForFavourites,
      ),
    },
    stream: {
      ...fact("Stream address", (/** @type {Device & {stream_url?: string}} */ source) =>
        isAdmin() && isEncrypted(source) ? "None" : (source.stream_url ?? ""),
      ),
      note: (source) =>
        isEncrypted(source)
          ? "The video is encrypted. " + sentence(`for VLC or a hotel's TVs, ${plainRemedy(source)}`)
          : "",
      create: () => make("span", "stream-address"),
    },
    preview: {
      label: "Preview",
      applies: (source) => isPicture(source) && hasPreviews() && maySetUp(),
      note: previewNote,
      ...choice(
        () => PREVIEW_CHOICES,
        (source) => source.preview,
        choosePreview,
      ),
    },
  };
  const facts = [
    fact("ID", ({ id }) => id),
    fact("Controlled from", ({ device, host }) => (device && host ? host : "")),
    fact("Network", ({ subnet }) => subnet ?? ""),
    fact("Video", (device) => (isEncrypted(device) ? "Encrypted" : "")),
  ];

  return {
    screens: {
      main: [
        fields.name,
        fields.room,
        fields.linked,
        adminSetting("Fallback", "fallback", (screen) => fallbackChoices([screen])),
        {
          ...toggle("Automatic power", "power", "auto", null),
          note: (screen) => (settingOf(screen, "power") === "auto" ? "Until somebody presses On or Off." : ""),
        },
        fields.tv,
        fields.mode,
      ],
      title: "Rotation, sound and advanced",
      advanced: [
        adminSetting("Rotation", "rotate", () => ROTATIONS),
        fields.volume,
        toggle("Mute", "mute", true, false),
        toggle("Captions", "captions", true, false),
        fields.bezel,
        fields.note,
        fields.number,
        fields.follows,
        ...facts,
      ],
    },
    sources: {
      main: [
        fields.name,
        fields.note,
        fields.channel,
        fields.favourites,
        fields.offered,
        fields.linked,
        fields.preview,
        fields.stream,
      ],
      title: "Advanced",
      advanced: [fields.number, ...facts],
    },
    boxes: { main: [fields.name], title: "Advanced", advanced: [fields.note, ...facts] }, // without a TV
    walls: { main: [fields.bezel], title: "", advanced: /** @type {DeviceField[]} */ ([]) }, // of the wall's first screen; its dialog offers all
  };
})();

/**
 * Rows are kept while they are for the same device, so that typing is not disturbed.
 * @param {HTMLElement} list
 * @param {DeviceField[]} fields
 * @param {Device} [device]
 */
function renderDeviceFields(list, fields, device) {
  const table = device ? tableOf(device) : null;
  const current = () => model[table].get(device.id) ?? device;
  const isSupported = (/** @type {DeviceField} */ { key }) => !key || canSet(device, key);
  const create = (/** @type {DeviceField} */ field) => {
    const control = isSupported(field) ? field.create(current) : make("span", "quiet");
    const note = make("small");
    return Object.assign(nest(make("div", "device-field"), settingRow(field.label, control), note), { control, note });
  };
  /** @type {(row: {control: HTMLElement, note: HTMLElement, dataset: DOMStringMap}, field: DeviceField) => void} */
  const update = ({ control, note, dataset }, field) => {
    dataset.field ??= field.label;
    if (isSupported(field)) {
      field.update(control, device);
    } else {
      setText(control, unsupportedLabel([device], field.key));
    }
    setText(
      note,
      !isSupported(field)
        ? ""
        : field.key in device.asked_settings
          ? "Not confirmed yet."
          : (field.note?.(device) ?? ""),
    );
  };
  setRows(
    list,
    fields.filter((field) => device && (field.applies?.(device) ?? true)),
    (/** @type {DeviceField} */ field) => `${device.id} ${field.label} ${isSupported(field)}`,
    create,
    update,
  );
}
