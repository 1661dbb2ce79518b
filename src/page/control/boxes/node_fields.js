// node_fields.js - the types of node that a box runs, and the fields of each. The box checks every value.

/**
 * @typedef {object} NodeFields
 * @property {HTMLElement} root
 * @property {() => Record<string, unknown>} read the settings that differ from the stored ones
 * @property {(box: BoxDescription) => void} [offer] lists the box's hardware
 * @property {(fingerprint: string) => void} [trust] accepts a certificate until the address is edited
 * @property {() => boolean} [isMulticast] screens receive it directly, so the box cannot encrypt it
 * @property {(node: {id: string, name: string}, link?: string) => void} [added] runs once the box has added the node
 * @property {() => PlannedEdit[]} [laterEdits] those that added() makes to the source in `picture`
 * @typedef {object} NodeType
 * @property {string} title
 * @property {(stored: Partial<BoxNode>) => NodeFields} [fields]
 * @property {{title?: string, icon: string, hint: string, heading: string, example?: string, boxNote?: string, fields?: NodeType["fields"], boxes?: () => AdoptedBox[]}} [adding] without an example, no name is asked for
 * @property {{isPrivate?: boolean}} [availability] it is a source, and the form that adds it has an availabilityField
 * @property {boolean} [isTried] its input is tried before it is saved
 * @property {boolean} [isUsb] it needs no encoder
 * @property {"capture_devices" | "usb_devices"} [needs]
 */

/** @type {Record<string, NodeType>} */
const NODE_TYPES = (() => {
  /** @typedef {NodeFields & {control: HTMLInputElement | HTMLSelectElement}} Field */
  /** @typedef {Partial<BoxNode>} Stored */

  const MULTICAST = /^(udp:|rtp:|([\d.]*@)?2(2[4-9]|3\d)\.)/i; // only selects the fields to show
  const HOTKEYS = [
    ["", "Right Ctrl"],
    ["right-alt", "Right Alt"],
    ["caps-lock", "Caps Lock"],
    ["scroll-lock", "Scroll Lock"],
    ["menu", "Menu"],
  ];
  const HDMI_INPUTS = [["", "Leave as it is"], ...[1, 2, 3, 4].map((number) => [`hdmi${number}`, `HDMI ${number}`])];
  const RELOADS = [
    ["60", "Minute"],
    ["300", "5 minutes"],
    ["900", "15 minutes"],
    ["3600", "Hour"],
    ["86400", "Day"],
  ];
  const RATES = ["60", "50", "30", "25"].map((rate) => [rate, rate + " per second"]);
  const SIZES = [
    ...["1280x720", "1920x1080", "3840x2160"].map((size) => [size, size.replace("x", " \u00d7 ")]),
    ...["720x1280", "1080x1920", "2160x3840"].map((size) => [size, size.replace("x", " \u00d7 ") + " (portrait)"]),
  ];

  /** @type {(stored: Stored, member: string, label: string, control: Field["control"]) => Field} */
  function field(stored, member, label, control) {
    const initial = String(stored[member] ?? "");
    const typed = () => (control.type === "password" ? control.value : control.value.trim());
    const value = () => (typed() === "" ? null : control.type === "number" ? Number(typed()) : typed());
    control.value = initial;
    return {
      control,
      root: labelled(label, forMember(member, control)),
      read: () => (typed() === initial ? {} : { [member]: value() }),
    };
  }

  /** @type {(stored: Stored, member: string, label: string, properties: object) => Field} */
  const text = (stored, member, label, properties) =>
    field(stored, member, label, inputOf({ spellcheck: false, autocapitalize: "none", ...properties }));

  /** @type {(member: string, isStored: boolean) => Field} */
  const password = (member, isStored) =>
    text({}, member, "Password", {
      type: "password",
      autocomplete: "new-password",
      placeholder: isStored ? "Unchanged" : "Optional",
    });

  /** @param {BoxHardware[]} devices */
  const hardwareOptions = (devices) => devices.map(({ id, name }) => [id, plain(name)]);

  /** @type {(options: string[][], stored: string[], note: string) => string[][]} */
  const withStored = (options, stored, note) => [
    ...options,
    ...stored.filter((id) => id && !options.some(([other]) => other === id)).map((id) => [id, plain(id) + note]),
  ];

  /** @type {(stored: Stored, member: string, label: string, optionsOf: (box: BoxDescription) => string[][], unlisted?: string) => Field} */
  function choice(stored, member, label, optionsOf, unlisted = " (not connected)") {
    const select = make("select");
    const offer = (/** @type {BoxDescription} */ box) => {
      const chosen = select.length > 0 ? select.value : stored[member];
      const options = withStored(optionsOf(box), [stored[member]], unlisted);
      setOptions(select, options).selectedIndex = Math.max(
        options.findIndex(([id]) => id === chosen),
        0,
      );
    };
    return { ...field(stored, member, label, select), offer };
  }

  /** @type {(className: string, parts: NodeFields[]) => NodeFields} */
  const group = (className, parts) => ({
    root: nest(make("div", className), ...parts.map(({ root }) => root)),
    read: () => Object.assign({}, ...parts.filter(({ root }) => !root.hidden).map((part) => part.read())),
    offer: (box) => parts.forEach((part) => part.offer?.(box)),
  });
  const rows = (/** @type {NodeFields[]} */ ...parts) => group("field-rows", parts);
  const row = (/** @type {NodeFields[]} */ ...parts) => group("field-row", parts);
  const note = (/** @type {string} */ words) => ({ root: make("p", "quiet", words), read: () => ({}) });
  const roomOptions = () => idsOf(inOrder(model.rooms)).map((/** @type {string} */ id) => [id, nameText(id)]);
  const roomField = (/** @type {HTMLSelectElement} */ select) => ({
    root: labelled("Room", forMember("room", select)),
    read: () => ({}), // the box does not know rooms
  });
  const size = (/** @type {Stored} */ stored) =>
    choice(stored, "size", "Picture size", () => [["", "Automatic"], ...SIZES], "");

  /** @type {(stored: Stored, member: string, label: string) => NodeFields & {control: HTMLInputElement}} */
  function flag(stored, member, label) {
    const control = forMember(member, checkbox(Boolean(stored[member])));
    return {
      control,
      root: labelled(label, control),
      read: () => (control.checked === Boolean(stored[member]) ? {} : { [member]: control.checked }),
    };
  }

  /** @type {(fieldsOf: (stored: Stored) => NodeFields) => (stored: Stored) => NodeFields} */
  const withEncryption = (fieldsOf) => (stored) => {
    const fields = fieldsOf(stored);
    const encryption = encryptionField(stored, () => Boolean(fields.isMulticast?.()));
    fields.root.addEventListener("input", encryption.update);
    return { ...fields, ...rows(fields, encryption) };
  };

  /**
   * The fields of a source's TV tuner, folded unless it has one. Only a shell can change a tuner that is a command.
   * @param {Stored} stored
   * @param {Field["control"]} [url] of a stream
   * @returns {NodeFields}
   */
  function tuner(stored, url) {
    const address = text({ tuner: stored.tuner?.replace("directv:", "") }, "tuner", "DirecTV receiver's address", {
      placeholder: "None",
    });
    const receiver = {
      root: address.root,
      read: () =>
        Object.fromEntries(Object.entries(address.read()).map(([member, host]) => [member, host && "directv:" + host])),
    };
    const first = text(stored, "first_channel", "First channel", { placeholder: "For example, 5.1" });
    const hasChannel = () => (url?.value ? url.value.includes("{channel}") : Boolean(stored.first_channel));
    const all = rows(
      note(
        "Lets staff change the channel of the set-top box that feeds this source." +
          (url
            ? " For a network tuner such as HDHomeRun, write {channel} in the address instead: http://10.0.5.40:5004/auto/v{channel}"
            : ""),
      ),
      receiver,
      first,
    );
    const root = settingGroup("TV tuner", all.root);
    const update = () => {
      setHidden(first.root, !hasChannel());
      setHidden(receiver.root, hasChannel() && !stored.tuner);
      root.open ||= hasChannel() || Boolean(stored.tuner);
    };
    url?.addEventListener("input", update);
    update();
    setHidden(root, stored.tuner === "command");
    return {
      root,
      read: () => ({
        ...all.read(),
        ...(url?.value &&
          (hasChannel() || stored.first_channel) && {
            first_channel: (hasChannel() && first.control.value.trim()) || null,
          }),
      }),
    };
  }

  /** @type {(label: string, member: string, replaced: NodeFields) => NodeFields} */
  function removal(label, member, replaced) {
    const forget = checkbox();
    forget.addEventListener("input", () => setHidden(replaced.root, forget.checked));
    return { root: labelled(label, forget), read: () => (forget.checked ? { [member]: "" } : {}) };
  }

  /**
   * The box sends a stored login or token only to the scheme, host and port that it was entered for.
   * tests/browser/rules.json has the cases for both sides.
   * @type {(stored: Stored, address: Field, name: string, secret: NodeFields) => NodeFields}
   */
  function otherHostWarning(stored, { control }, name, secret) {
    const root = make("p", "form-warning");
    const comparable = (/** @type {string} */ origin) =>
      name === "token" ? origin.toLowerCase().replace(/^(http:.*):80$|^(https:.*):443$/, "$1$2") : origin;
    control.addEventListener("input", () => {
      const url = control.value.trim();
      const [, scheme = "", login, host] = /^(?:page:)?([a-z]+:\/\/)([^/?#]*@)?([^/?#]*)/i.exec(url) ?? [];
      const isKept = !url || (!login && comparable(scheme.toLowerCase() + host) === comparable(stored.host));
      const reason = login
        ? "this address has a login of its own."
        : "it must not go to another host. Enter it again if this address needs it.";
      setText(root, isKept ? "" : `Saving deletes the stored ${name}, because ${reason}`);
      secret.root.querySelectorAll("input").forEach((input) => (input.placeholder = isKept ? "Unchanged" : "Optional"));
    });
    return { root, read: () => ({}) };
  }

  /** @type {(stored: Stored, example: string) => {address: Field, login: NodeFields, warnings: NodeFields[], removals: NodeFields[]}} */
  function urlFields(stored, example) {
    const address = text({}, "url", "Address", {
      inputMode: "url",
      required: !stored.id,
      placeholder: stored.id ? `Unchanged (${plain(stored.host)})` : example,
    });
    const login = row(
      text({}, "user", "Username", { placeholder: stored.has_login ? "Unchanged" : "Optional" }),
      password("password", stored.has_login),
    );
    const readUrl = address.read;
    let trusted = {};
    address.read = () => ({ ...readUrl(), ...trusted });
    address.trust = (certificate) => {
      trusted = { certificate };
    };
    address.control.addEventListener("input", () => {
      trusted = {};
    });
    return {
      address,
      login,
      warnings: stored.has_login ? [otherHostWarning(stored, address, "login", login)] : [],
      removals: stored.has_login ? [removal("Remove the stored login", "user", login)] : [],
    };
  }

  /** @param {Stored} stored */
  function stream(stored) {
    const { address, login, warnings, removals } = urlFields(stored, "rtsp://10.0.5.30/stream1 or udp://\u2026");
    const relayed = rows(login, row(size(stored), ...removals));
    const selection = row(
      text(stored, "program", "Program", { type: "number", placeholder: "First with video" }),
      text(stored, "language", "Audio language", { placeholder: "Optional, such as en" }),
    );
    const all = rows(address, ...warnings, relayed, selection, tuner(stored, address.control));
    const update = () => {
      const isMulticast = MULTICAST.test(address.control.value.trim() || (stored.host ?? ""));
      setHidden(relayed.root, isMulticast);
      setHidden(selection.root, !isMulticast);
    };
    address.control.addEventListener("input", update);
    update();
    return { ...all, isMulticast: () => Boolean(relayed.root.hidden), trust: address.trust };
  }

  /** @param {Stored} stored */
  function page(stored) {
    const { address, login, warnings, removals } = urlFields(stored, "https://example.com/menu");
    const token = text({}, "token", "Token, instead of a login", {
      type: "password",
      autocomplete: "new-password",
      placeholder: stored.has_token ? "Unchanged" : "Optional",
    });
    const seconds = stored.seconds ?? 900;
    const reload = setOptions(make("select"), withStored(RELOADS, [String(seconds)], " seconds"));
    const interval = {
      ...field({ seconds }, "seconds", "Reload every", reload),
      read: () => (Number(reload.value) === seconds ? {} : { seconds: Number(reload.value) }),
    };
    const zone = text(stored, "time_zone", "Time zone", { placeholder: "The box's own" });
    if (!stored.id && /^[a-z]/i.test(model.site.schedule_time_zone ?? "")) {
      // a box does not know the site's
      zone.control.value ||= model.site.schedule_time_zone;
    }
    const language = text(stored, "language", "Language", { placeholder: "en-US" });
    const asIs = flag(stored, "show_as_is", "Show as is: do not check for login forms, failed frames or slow scripts");
    const all = rows(
      address,
      ...warnings,
      login,
      ...removals,
      token,
      ...(stored.has_token
        ? [otherHostWarning(stored, address, "token", token), removal("Remove the stored token", "token", token)]
        : []),
      row(size(stored), text(stored, "zoom", "Zoom (%)", { type: "number", placeholder: "100" })),
      row(interval, zone),
      language,
      text(stored, "allow", "Other private addresses that it may use", {
        placeholder: "Optional, such as 10.0.5.9:8086",
      }),
      asIs,
    );
    return { ...all, trust: address.trust };
  }

  /** @param {Stored} stored */
  const files = (stored) =>
    row(text(stored, "seconds", "Seconds per image", { type: "number", placeholder: "10" }), size(stored));

  /**
   * A capture card's size and rate. A new source gets "auto".
   * @param {Stored} stored
   * @returns {NodeFields}
   */
  function captureFormat(stored) {
    const select = make("select");
    const rate = choice(
      { frame_rate: stored.frame_rate?.toString() },
      "frame_rate",
      "Frame rate",
      () => [["", "Automatic"], ...RATES],
      " per second",
    );
    const all = row(field(stored, "size", "Picture size", select), rate);
    const standard = stored.has_own_size ? "Own size" : "Default (720p)";
    const nameRate = () =>
      setText(rate.control.firstElementChild, select.value === "auto" ? "Automatic" : "Default (30)");
    setOptions(select, withStored([["auto", "Automatic"], ["", standard], ...SIZES], [stored.size], ""));
    select.value = stored.type ? (stored.size ?? "") : "auto";
    select.addEventListener("change", nameRate);
    return {
      root: all.root,
      offer(box) {
        rate.offer(box);
        nameRate();
      },
      read() {
        const values = all.read();
        return values.frame_rate ? { ...values, frame_rate: Number(values.frame_rate) } : values;
      },
    };
  }

  /**
   * A new source gets its card's own sound, until somebody chooses another.
   * @param {Stored} stored
   * @param {Field} card
   * @param {boolean} isProposed
   * @returns {NodeFields}
   */
  function soundInput(stored, card, isProposed) {
    /** @type {BoxDescription} */
    let offered;
    let isChosen = !isProposed;
    const hasSound = () => offered.capture_devices.some(({ id, has_sound }) => has_sound && id === card.control.value);
    const sound = choice(stored, "sound_input", "Sound input", (box) => [
      ["", "None"],
      ...(hasSound() || stored.sound_input === "auto" ? [["auto", "The card's own"]] : []),
      ...hardwareOptions(box.sound_inputs),
    ]);
    const lowDelay = flag(stored, "low_delay", "Low delay: for a mouse or a game; needs a sound input");
    // The box's rule, which has cases in tests/browser/rules.json. A new source has no keyboard yet.
    const isComputer = () =>
      stored.id ? offered.nodes.some(({ id }) => id === stored.id + "-input") : stored.has_own_size;
    const followSound = () => {
      lowDelay.control.checked ||= lowDelay.control.disabled && isComputer(); // it gets its first sound
      lowDelay.control.disabled = sound.control.value === "";
      lowDelay.control.checked &&= !lowDelay.control.disabled;
      lowDelay.root.classList.toggle("quiet", lowDelay.control.disabled);
    };
    const offer = (/** @type {BoxDescription} */ box) => {
      offered = box;
      sound.offer(box);
      if (!isChosen && hasSound()) {
        sound.control.value = "auto";
      }
      followSound();
    };
    card.control.addEventListener("change", () => offer(offered));
    sound.control.addEventListener("change", () => (isChosen = true));
    sound.control.addEventListener("change", followSound);
    const all = rows(sound, lowDelay);
    const statesLowDelay = () => sound.read().sound_input; // its default depends on the source
    return {
      ...all,
      offer,
      read: () => ({ ...all.read(), ...(statesLowDelay() && { low_delay: lowDelay.control.checked }) }),
    };
  }

  /**
   * @param {Stored} stored
   * @param {boolean} proposesSound
   */
  function capture(stored, proposesSound = !stored.type) {
    const card = choice(stored, "device", "Capture card", (box) => hardwareOptions(box.capture_devices));
    return rows(card, soundInput(stored, card, proposesSound), captureFormat(stored));
  }

  /** @param {Stored} stored */
  function usb({ devices = [] }) {
    const root = forMember("devices", checkGroup("Devices to share"));
    const picked = () => [...root.querySelectorAll(":checked")].map(({ value }) => value).sort();
    const offer = (/** @type {BoxDescription} */ box) => {
      const chosen = root.elements.length > 0 ? picked() : devices;
      root.replaceChildren(
        root.firstChild,
        ...withStored(hardwareOptions(box.usb_devices), devices, " (not connected)").map(([id, name]) =>
          labelled(name, Object.assign(checkbox(chosen.includes(id)), { value: id })),
        ),
      );
    };
    return { root, offer, read: () => ({ devices: picked() }) }; // the same ports may have other devices by now
  }

  /** @param {Stored} stored */
  const desk = (stored) =>
    rows(
      computerList(stored.computers ?? []),
      choice(stored, "hotkey", "Hotkey", () => HOTKEYS, ""),
      note(
        (stored.id ? "" : "The desk takes over all keyboards and mice on this box. ") +
          "Hold the hotkey and press a number to select that computer. This ignores locks and rooms.",
      ),
    );

  /** @returns {NodeFields} */
  function computer() {
    const picture = choice({}, "picture", "Picture", (box) => [
      ["", "New source from a capture card"],
      ...box.nodes
        .filter(({ type, role }) => NODE_TYPES[type]?.isTried || role === "source")
        .map((node) => [node.id, deviceName(node)]),
    ]);
    const name = text({}, "name", "Name", { placeholder: "For example, Edit PC", autocapitalize: "sentences" });
    const card = capture({ has_own_size: true }, false); // sound would delay the pointer
    const availability = availabilityField({ isPrivate: true, isOptional: true });
    const kept = note("");
    const update = () => {
      const rooms = inOrder(model.rooms).filter(({ sources }) => sources.includes(picture.control.value));
      [name, card].forEach(({ root }) => setHidden(root, picture.control.value !== ""));
      availability.setNeeded(rooms.length === 0);
      setHidden(kept.root, rooms.length === 0);
      setText(kept.root, `It stays available in: ${fewText(idsOf(rooms).map(nameText))}.`);
    };
    picture.control.addEventListener("change", update);
    return {
      ...rows(picture, name, { root: availability.root, read: () => ({}) }, kept, card, {
        ...note("Connect the box's USB device port to the computer. The box acts as its keyboard and mouse."),
        offer: update,
      }),
      laterEdits: () => availability.edits(picture.control.value),
      async added(node) {
        const source = model.sources.get(picture.control.value) ?? node;
        // A choice of all rooms lapses when the server first hears the port.
        await boxNodes.waitUntil(() => findDevice(source.id + "-input"));
        availability.save(source);
      },
    };
  }

  /** @param {Stored} stored */
  function displayControl(stored) {
    const isOffered = (/** @type {string} */ id) =>
      id === stored.power || ({ other: false, cec: stored.type === "screen" }[id] ?? true);
    const power = choice(stored, "power", "Display control", (box) =>
      Object.keys(DISPLAY_CONTROLS)
        .filter(isOffered)
        .map((id) => [
          id,
          displayControlName({ ...stored, power: id }) + (id === "cec" && !box.has_cec ? " (no adapter found)" : ""),
        ]),
    );
    const host = text(stored, "power_host", "Address", { placeholder: "10.0.5.9" });
    const isProjector = stored.power === "pjlink";
    const code = text(isProjector ? stored : {}, "power_input", "Input", { placeholder: "Optional" });
    const hdmi = choice(isProjector ? {} : stored, "power_input", "Input", () => HDMI_INPUTS, "");
    const id = text(stored, "power_id", "Display ID", { type: "number", placeholder: "Automatic" });
    const signage = ["samsung", "lg", "sony"];
    /** @type {[NodeFields, string[]][]} */
    const parts = [
      [host, ["pjlink", ...signage]],
      [
        rows(
          row(password("power_password", stored.has_power_password), code),
          note("HDMI inputs are usually 31 or 32."),
        ),
        ["pjlink"],
      ],
      [row(hdmi, id), signage],
      [
        rows(
          flag({}, "power_test", "Check that it switches off and on"),
          note("The display goes dark for about a minute. It needs network standby to wake up."),
        ),
        ["pjlink", ...signage],
      ],
    ];
    const show = () => {
      parts.forEach(([part, types]) => setHidden(part.root, !types.includes(power.control.value)));
      setHidden(id.root, power.control.value === "sony");
    };
    power.control.addEventListener("change", show);
    const all = rows({ ...power, offer: (box) => [power.offer(box), show()] }, ...parts.map(([part]) => part));
    const typed = () => ({
      power_host: host.control.value.trim(),
      power_input: (power.control.value === "pjlink" ? code : hdmi).control.value.trim() || null,
    });
    return {
      ...all,
      read: () => ({ ...all.read(), ...(power.control.value !== stored.power && !host.root.hidden && typed()) }),
    };
  }

  /** @param {Stored} stored */
  function screen(stored) {
    const tv = rows(
      choice(stored, "sound_output", "Sound output", (box) => [
        ["auto", "Automatic"],
        ...hardwareOptions(box.sound_outputs),
      ]),
      displayControl(stored),
    );
    if (!("no_tv" in stored)) {
      return tv;
    }
    const noTv = flag(stored, "no_tv", "This box has no TV");
    const hint = note(
      "It is then not a screen, and shows no source. Its own sources and browser screens keep working.",
    );
    const update = () => {
      setHidden(hint.root, !noTv.control.checked);
      setHidden(tv.root, noTv.control.checked);
    };
    noTv.control.addEventListener("input", update);
    update();
    return rows(noTv, hint, tv);
  }

  /** @returns {NodeFields} */
  function newBrowserScreen() {
    const room = selectOf([["", "No room"], ...roomOptions()]);
    return {
      ...rows(
        roomField(room),
        note("You get a link to open on a tablet, PC or TV. The box sends it the picture, and keeps its own screen."),
      ),
      added(node, link) {
        screenLinks.show(deviceName(node), link);
        if (room.value) {
          moveScreen(node, room.value);
        }
      },
    };
  }

  const usbPort = () => note("Shared USB devices that you switch to this port appear on this box.");

  /** @returns {NodeFields} */
  function newUsbPort() {
    const room = selectOf([["", "No room"], ...roomOptions()]);
    let isChosen = false;
    room.addEventListener("change", () => (isChosen = true));
    return {
      ...rows(roomField(room), usbPort()),
      offer({ nodes }) {
        if (!isChosen) {
          room.value = findDevice(nodes.find(({ type }) => type === "screen")?.id)?.room ?? "";
        }
      },
      added: (node) => room.value && moveScreen(node, room.value),
    };
  }

  const laptop = () =>
    note("To use it, sign in on a laptop, select screens, and press Present. It serves one presenter at a time.");

  /**
   * Has the fields that the box lists for this appliance.
   * @param {Stored} stored
   */
  function appliance(stored) {
    const walls = flag(stored, "video_wall", "Allow video walls");
    walls.control.disabled = Boolean(stored.video_wall && model.screens.get(stored.id)?.tile); // it would keep its tile
    /** @type {Record<string, [NodeFields, string]>} */
    const fields = {
      mode: [
        choice(stored, "mode", "Switching mode", () => Object.entries(APPLIANCE_MODES), ""),
        "Tells yoke which mode the device is in. It does not change the device.",
      ],
      audio_channel: [
        text(stored, "audio_channel", "Audio channel", {
          type: "number",
          min: 0,
          placeholder: `Same as video (${stored.channel})`,
        }),
        "Used by receivers in Flexible mode.",
      ],
      video_wall: [
        walls,
        walls.control.disabled
          ? "Split its wall before you turn this off."
          : "yoke then replaces any wall layout that was set on the receiver.",
      ],
      analog_volume: [
        flag(stored, "analog_volume", "Control the analog output's volume"),
        "Staff, presets and schedules can then change it, and with it the level of any amplifier on that output. The TV's own volume stays as it is.",
      ],
    };
    return rows(
      ...Object.entries(fields)
        .filter(([member]) => member in stored)
        .flatMap(([, [part, hint]]) => [part, note(hint)]),
      ...("power" in stored ? [displayControl(stored)] : []),
      ...("tuner" in stored ? [tuner(stored)] : []),
    );
  }

  return {
    browser_screen: {
      title: "Browser screen",
      fields: displayControl,
      adding: {
        icon: "screen",
        hint: "Open a link on a tablet, PC or TV",
        heading: "Add a browser screen",
        example: "Patio",
        fields: newBrowserScreen,
      },
    },
    stream: {
      title: "Camera or stream",
      availability: {},
      fields: withEncryption(stream),
      isTried: true,
      adding: {
        icon: "camera",
        hint: "Also HDMI encoders and IPTV",
        heading: "Add a camera or stream",
        example: "Front door",
      },
    },
    page: {
      title: "Web page",
      availability: {},
      fields: withEncryption(page),
      isTried: true,
      adding: {
        icon: "globe",
        hint: "Show a dashboard, calendar or menu",
        heading: "Add a web page",
        example: "Sales dashboard",
      },
    },
    files: {
      title: "Images and videos",
      availability: {},
      fields: withEncryption(files),
      adding: {
        icon: "image",
        hint: "Upload files to play in a loop",
        heading: "Add images and videos",
        example: "Menu board",
        boxNote: "Choose the box at the TV, and it plays even without the network.",
      },
    },
    capture: {
      title: "Capture card",
      availability: {},
      fields: withEncryption((stored) => rows(capture(stored), tuner(stored))),
      isTried: true,
      needs: "capture_devices",
      adding: {
        icon: "capture",
        hint: "Use an HDMI input on a box",
        heading: "Add a capture card",
        example: "Satellite 1",
      },
    },
    laptop: {
      title: "Laptop",
      availability: { isPrivate: true },
      fields: withEncryption(laptop),
      adding: {
        icon: "laptop",
        hint: "Present from a laptop's browser",
        heading: "Add a Laptop source",
        example: "Boardroom laptop",
        boxes: serverBoxes,
      },
    },
    test: {
      title: "Test pattern",
      availability: {},
      fields: withEncryption(size),
      adding: { icon: "grid", hint: "Check screens and the network", heading: "Add a test pattern", example: "Test" },
    },
    usb: {
      title: "USB device",
      availability: {},
      fields: usb,
      isUsb: true,
      needs: "usb_devices",
      adding: { icon: "usb", hint: "Share a device on a box", heading: "Add a USB device", example: "Keyboard" },
    },
    usb_port: {
      title: "USB port",
      fields: usbPort,
      isUsb: true,
      adding: {
        icon: "usb",
        hint: "Use shared devices on a box",
        heading: "Add a USB port",
        example: "Office PC",
        fields: newUsbPort,
      },
    },
    computer: {
      title: "Computer's keyboard",
      fields: computer,
      isUsb: true,
      adding: { title: "Computer", icon: "computer", hint: "Connect one for use at desks", heading: "Add a computer" },
    },
    desk: {
      title: "Desk's keyboard",
      fields: desk,
      isUsb: true,
      adding: { title: "Desk", icon: "keyboard", hint: "Control computers from a box", heading: "Add a desk" },
    },
    screen: { title: "Screen", fields: screen },
    manual: {
      title: "Configured manually",
      fields: withEncryption(() => note("Its input can be changed only in a shell on the box.")),
    },
    appliance: { title: "Appliance", fields: appliance },
    kept: { title: "From a moved disk" },
    other: { title: "Configured manually" },
  };
})();

/** @type {Record<string, string>} */
const DISPLAY_CONTROLS = {
  none: "None",
  cec: "HDMI-CEC",
  pjlink: "PJLink projector",
  samsung: "Samsung signage (MDC)",
  lg: "LG signage",
  sony: "Sony BRAVIA",
  other: "Configured manually",
};

/** @param {Partial<BoxNode>} node */
const displayControlName = ({ type, power }) =>
  type === "appliance" && power === "none" ? "The receiver's HDMI-CEC" : DISPLAY_CONTROLS[power];

/** @type {Record<string, string>} */
const APPLIANCE_MODES = { "": "Automatic", unified: "Unified", flexible: "Flexible" };

/** @param {BoxNode} node */
const nodeTypeOf = (node) => NODE_TYPES[node.type] ?? NODE_TYPES.other;
