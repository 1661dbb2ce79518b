// panel.js - the part of a device's panel that comes from its box.
const boxPanel = (() => {
  const root = make("fieldset", "device-settings box-panel");

  /** @type {{box: string, device: Device, signature: string, request: Promise<BoxDescription>, description?: BoxDescription} | null} */
  let shown = null;

  /** @param {BoxDescription} description */
  const shownNode = (description) => description.nodes?.find(({ id }) => id === shown.device.id);

  async function reload() {
    if (shown) {
      const request = (shown.request = askBox("GET", shown.box));
      const description = await request;
      if (shown?.request === request) {
        shown.description = description;
        wantRender();
      }
    }
  }

  /** @param {string} [focusedMember] */
  async function change(focusedMember) {
    reload(); // somebody else may have changed the node or the hardware
    const { box, device, request } = shown;
    const description = await request;
    if (shown?.device.id !== device.id || document.querySelector("dialog[open]")) {
      return;
    }
    const node = shownNode(description);
    if (node && nodeTypeOf(node).fields) {
      boxNodes.change(box, description, node, focusedMember);
    } else {
      say(
        "Cannot change " + deviceName(device),
        description.error ? sentence(description.text) : "It was not set up in the web UI.",
        "bad",
      );
    }
  }

  const showLog = () => boxMaintenance.showLog(shown.box, shown.device);

  /** @type {(devices: BoxHardware[], id: string) => string} */
  const hardwareName = (devices, id) =>
    id && (devices.find((device) => device.id === id)?.name ?? id + " (not connected)");

  /** @type {(description: BoxDescription, node: BoxNode) => string[][]} */
  function factsOf(description, node) {
    const browserAge = description.browser_built && boxUpdates.ageText(description.browser_built);
    const facts =
      node.id === shown.box
        ? {
            "Control server": description.runs_control && "Runs on this box",
            "Host name": description.host_name,
            "MAC address": description.mac,
            Version: description.version,
            ...boxUpdates.facts(description.image),
            "Browser built": browserAge,
            "Free space": `${bytesText(description.free_bytes)} of ${bytesText(description.total_bytes)}`,
            ...(node.no_tv
              ? { TV: "None" }
              : {
                  "Sound output":
                    node.sound_output === "auto"
                      ? "Automatic"
                      : hardwareName(description.sound_outputs, node.sound_output),
                  "Display control": displayControlName(node),
                }),
          }
        : {
            Type: nodeTypeOf(node).title,
            Address: node.host,
            "Link starts with": node.link_base,
            Program: node.program?.toString(),
            [node.type === "page" ? "Language" : "Audio language"]: node.language,
            "Switching mode": node.mode && APPLIANCE_MODES[node.mode],
            Channel: node.channel?.toString(),
            "Audio channel": node.audio_channel?.toString(),
            "Video walls": node.video_wall && "Allowed",
            "Analog volume": node.analog_volume && "Controlled",
            "Display control": displayControlName(node),
            "TV tuner": node.first_channel
              ? "In the address"
              : node.tuner?.replace("directv:", "DirecTV at ").replace(/^command$/, "Configured manually"),
            Login: (node.has_login || node.has_token) && "Stored on the box",
            Card: hardwareName(description.capture_devices, node.device),
            Devices: node.devices
              ?.map((/** @type {string} */ id) => hardwareName(description.usb_devices, id))
              .join(", "),
            ...Object.fromEntries(
              (node.computers ?? []).map((/** @type {string} */ id, /** @type {number} */ index) => [
                `Computer ${index + 1}`,
                computerName(id),
              ]),
            ),
            ...(node.type === "page"
              ? {
                  "Reload every": messageDurationText(node.seconds),
                  Zoom: node.zoom && node.zoom + " %",
                  "May also use": node.allow,
                  "Show as is": node.show_as_is && "On",
                  "Browser built": browserAge,
                }
              : { "Seconds per image": node.seconds }),
            "Picture size": node.size === "auto" ? "Automatic" : node.size?.replace("x", " \u00d7 "),
            "Frame rate": node.frame_rate && node.frame_rate + " per second",
            "Low delay": node.low_delay && "On",
          };
    return Object.entries(facts)
      .filter(([, value]) => value)
      .map(([label, value]) => [label, plain(value)]);
  }

  /** @param {BoxNode} node */
  const isListed = ({ id, type }) => type !== "kept" && Boolean(deviceAddress(id));

  /**
   * A node that the server does not list has no panel, so its actions are here.
   * @param {BoxNode} node
   */
  function nodeRow(node) {
    const [name, { title }] = [deviceName(node), nodeTypeOf(node)];
    if (isListed(node)) {
      return Object.assign(
        nest(
          make("a"),
          Object.assign(make("span", "cut", name), { title: name }),
          make("span", "cut", title),
          glyph("right"),
        ),
        { href: deviceHref(node.id) },
      );
    }
    return settingRow(
      name,
      buttonRow(
        node.type === "kept" ? button("Restore", () => boxNodes.restore(shown.box, node), "link") : "",
        iconButton(
          "trash",
          "Remove " + name,
          () => boxNodes.remove(shown.box, node, ["kept", "files"].includes(node.type) && !node.host),
          "icon",
        ),
      ),
      title,
    );
  }

  const renewLink = () => screenLinks.renew(shown.box, shown.device);

  const view = {
    title: make("h3"),
    status: make("p", "quiet"),
    facts: make("div"),
    owner: make("div"),
    nodesTitle: make("h3", "", "On this box"),
    nodes: make("div", "wall-members"),
    retry: button("Check again", () => {
      shown.description = undefined;
      reload();
    }),
    change: iconButton("edit", "Change", () => change()),
    linkHint: make(
      "p",
      "quiet link-hint",
      "If the box's address has changed, correct it in the browser's bookmark. If the link is lost, renew it.",
    ),
    renew: iconButton("globe", "Renew link", renewLink),
    log: iconButton("log", "Show log", showLog),
    report: iconButton("download", "Download report", () => boxMaintenance.downloadReport(shown.box)),
    restart: iconButton("power", "Restart", () => boxMaintenance.restart(shown.box)),
    update: iconButton("upload", "Update", () => boxUpdates.open()),
    authority: iconButton("locked", "New authority", () => boxAuthority.confirm(shown.box)),
    reset: iconButton("trash", "Factory reset", () => boxMaintenance.reset(shown.box, shown.description.image)),
    problem: make("p", "form-warning"),
  };
  nest(
    root,
    view.title,
    view.status,
    view.facts,
    view.problem,
    view.linkHint,
    buttonRow(
      view.retry,
      view.change,
      view.renew,
      view.log,
      view.report,
      view.restart,
      view.update,
      view.authority,
      view.reset,
    ),
    view.owner,
    view.nodesTitle,
    view.nodes,
  );

  function renderDescription() {
    const { box, device, description } = shown;
    const isBox = device.id === box;
    const owner = isBox ? null : deviceAddress(box);
    const node = description && shownNode(description);
    const facts = node ? factsOf(description, node) : [];
    const others =
      isBox && node
        ? description.nodes.filter((other) => other !== node).sort((a, b) => natural(deviceName(a), deviceName(b)))
        : [];
    setText(view.title, isBox || device.device || model.screens.has(device.id) ? "Box" : "Input");
    setText(
      view.status,
      node
        ? ""
        : !description
          ? "Contacting the box."
          : description.error
            ? sentence(description.text)
            : "The box no longer has this device.",
    );
    setParts(view.facts, JSON.stringify(facts), () => facts.map(([label, value]) => settingRow(label, value)));
    setParts(view.owner, owner + screenName(box), () => (owner ? [textLink("Runs on " + screenName(box), owner)] : []));
    setRows(
      view.nodes,
      others,
      (/** @type {BoxNode} */ other) => [other.id, deviceName(other), isListed(other)].join(),
      nodeRow,
      () => {},
    );
    setHidden(view.nodesTitle, others.length === 0);
    setHidden(view.retry, !description?.error);
    setHidden(view.change, !isBox || !node); // other devices have it in the panel's footer
    [view.linkHint, view.renew].forEach((part) => setHidden(part, !node?.link_base));
    setHidden(view.log, !node);
    [view.report, view.restart].forEach((action) => setHidden(action, !isBox || !description?.nodes));
    [view.update, view.reset].forEach((action) => setHidden(action, !isBox || !description?.image));
    setHidden(view.authority, !isBox || !description?.runs_control || isFormerFirstBox(box) || webHosts().length === 0);
    setText(view.problem, sentence(description?.image?.problem ?? ""));
    setHidden(view.problem, !isBox || !description?.image?.problem);
    root.disabled = !mayOperate();
  }

  /**
   * The box is asked again when it goes offline, returns or moves, and when it gains or loses a node.
   * @param {Device} [device]
   */
  function render(device) {
    const box = boxOf(device)?.id;
    setHidden(root, !box || Boolean(boxReplacement.causeOf(device)));
    if (!box) {
      shown = null;
      return;
    }
    const signature = [device.id, isBoxOffline(box), boxOf(device).address, devicesOn(box).length].join();
    if (signature !== shown?.signature) {
      shown = {
        box,
        device,
        signature,
        request: null,
        description: shown?.device.id === device.id ? shown.description : undefined,
      };
      reload();
    }
    renderDescription();
  }

  /**
   * Whether the box can remove the open device. If not, only the server's record of it can be removed.
   * @returns {boolean}
   */
  const canRemove = () =>
    Boolean(shown) &&
    shown.device.id !== shown.box &&
    !isBoxOffline(shown.box) &&
    !(shown.description?.nodes && !shownNode(shown.description));

  return { root, render, reload, change, showLog, renewLink, canRemove };
})();
