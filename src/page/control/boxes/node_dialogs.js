// node_dialogs.js - the dialogs that add, change and remove a node on a box.
const boxNodes = (() => {
  const LISTED_WITHIN_MS = 10000;
  const POLL_MS = 100;
  const UNKNOWN_BOX = /** @type {BoxDescription} */ ({
    nodes: [],
    capture_devices: [],
    sound_inputs: [],
    usb_devices: [],
  });

  /** @type {(type: NodeType, form: NodeForm) => HTMLDialogElement} */
  const openForm = (type, form) =>
    type.isTried ? openTrialDialog(form) : openBoxDialog(form.title, form.parts, form.action, form.save);

  /** @type {(type: NodeType, box: BoxDescription) => string} */
  function obstacleText(type, box) {
    if (box.error) {
      return sentence(box.text);
    }
    if (type === NODE_TYPES.browser_screen) {
      return box.has_gateway
        ? ""
        : "This box cannot run browser screens. Install the package yoke-gateway on it, or choose another box.";
    }
    if (type === NODE_TYPES.computer && !box.has_usb_controller) {
      return "This box has no USB device port, so it cannot act as a keyboard. Choose another box.";
    }
    if (type === NODE_TYPES.laptop && !box.can_present) {
      return (
        "A Laptop source must run on the control server's host. Choose that box, " +
        `or run "yoke add source laptop --from share${model.rooms.size > 0 ? " --room ROOM" : ""}" in a shell there.`
      );
    }
    if (type === NODE_TYPES.page && !box.browser_built) {
      return (
        "This box has no web browser. " +
        (box.image ? "Install the update with web pages (-web.update)" : "Install the package yoke-web on it") +
        ", or choose another box."
      );
    }
    if (!type.isUsb && !box.can_encode) {
      return "This box cannot send video, because yoke-encoder is not installed. Choose another box.";
    }
    return box[type.needs]?.length === 0
      ? "No such device is connected to this box. Plug it in, or choose another box."
      : "";
  }

  /**
   * Keeps the fields' lists in step with the chosen box, and says why that box cannot run the source.
   * @type {(type: NodeType, select: HTMLSelectElement, fields: NodeFields) => HTMLElement}
   */
  function hardwareCheck(type, select, fields) {
    const warning = make("p", "form-warning");
    const root = nest(make("div", "box-check"), warning, button(type.needs ? "Refresh devices" : "Check again", check));
    async function check() {
      const id = select.value;
      setText(warning, "");
      const box = await askBox("GET", id);
      if (id === select.value) {
        setText(warning, obstacleText(type, box));
        setHidden(root, !warning.textContent && !type.needs);
        if (!box.error) {
          fields.offer?.(box);
        }
      }
    }
    warning.setAttribute("role", "status");
    select.addEventListener("change", () => {
      fields.offer?.(UNKNOWN_BOX); // the same port of another box has another device
      check();
    });
    setHidden(root, !type.needs);
    check();
    return root;
  }

  /**
   * A box responds before the server has heard the result. Gives up silently.
   * @param {() => unknown} isHeard
   */
  async function waitUntil(isHeard) {
    for (let waited = 0; waited < LISTED_WITHIN_MS && !isHeard(); waited += POLL_MS) {
      await new Promise((resolve) => {
        setTimeout(resolve, POLL_MS);
      });
    }
  }

  /**
   * Adds a node, and opens it once the server has heard it.
   * @type {(dialog: HTMLDialogElement, box: string, source: {type: string, name?: string, kept?: string, size?: string, frame_rate?: number}, showProgress: (text: string) => void) => Promise<FormAnswer & {node?: string, link?: string}>}
   */
  async function create(dialog, box, source, showProgress) {
    showProgress("Adding.");
    const answer = await askBox("POST", box, "/nodes", source);
    if (answer.error) {
      return answer;
    }
    await waitUntil(() => findDevice(answer.node)?.[source.type === "files" ? "content" : "box"]); // `content` can arrive later
    const listed = findDevice(answer.node);
    if (dialog.open && listed) {
      location.hash = listed.content ? contentHref(listed.id) : deviceHref(listed.id);
    }
    say(
      "Added " + deviceName({ id: answer.node, name: source.name }),
      listed ? `It runs on ${screenName(box)}.` : "It will be listed once it is online.",
      "good",
    );
    return answer;
  }

  /** @param {string} typeId */
  function add(typeId) {
    const type = NODE_TYPES[typeId];
    const [name, box, fields] = [
      forMember("name", newNameInput("For example, " + type.adding.example)),
      boxSelect(type.adding.boxes?.()),
      (type.adding.fields ?? type.fields)({}),
    ];
    const availability = type.availability && availabilityField(type.availability);
    const settings = () => ({ type: typeId, ...fields.read() });
    const check = hardwareCheck(type, box, fields);
    /** @type {HTMLDialogElement} */
    const dialog = openForm(type, {
      title: type.adding.heading,
      action: "Add",
      trust: fields.trust,
      parts: [
        nest(make("div", "field-row names"), type.adding.example ? labelled("Name", name) : "", labelled("Box", box)),
        type.adding.boxNote ? make("p", "quiet", type.adding.boxNote) : "",
        availability?.root ?? "",
        fields.root,
        check,
      ],
      input: () => [box.value, settings()],
      async save(showProgress) {
        const node = { name: name.isConnected ? name.value.trim() : undefined, ...settings() };
        const edit = { method: "POST", path: pathOf("boxes", box.value) + "/nodes", body: node };
        const send = () => create(dialog, box.value, node, showProgress);
        const answer = await ("picture" in node ? unlessItBreaks([edit, ...fields.laterEdits()], send) : send());
        if (!answer.error) {
          fields.added?.({ id: answer.node, name: node.name }, answer.link);
          availability?.save({ id: answer.node, name: node.name });
        }
        return answer;
      },
    });
    dialog.addEventListener("submit", () => setText(check.firstElementChild, "")); // the response replaces the warning
  }

  /** @type {(box: string, kept: BoxNode) => void} */
  function restore(box, kept) {
    const name = forMember("name", newNameInput("", kept.name));
    const hint = make(
      "p",
      "",
      kept.host
        ? "This source was set aside when the disk was moved or copied. It becomes a new source, with its login."
        : "These files were uploaded before the disk was moved or copied. They become a new source.",
    );
    const { kept_type: type, size, frame_rate, seconds, zoom, allow, time_zone, language, show_as_is } = kept;
    const typed = type === "page" ? { type, seconds, zoom, allow, time_zone, language, show_as_is } : { type };
    const availability = availabilityField();
    /** @type {HTMLDialogElement} */
    const dialog = openBoxDialog(
      "Restore " + deviceName(kept),
      [hint, labelled("Name", name), availability.root],
      "Restore",
      async (showProgress) => {
        const node = { ...typed, name: name.value.trim(), kept: kept.id, size, frame_rate };
        const answer = await create(dialog, box, node, showProgress);
        if (!answer.error) {
          availability.save({ id: answer.node, name: node.name });
        }
        return answer;
      },
    );
  }

  /** @type {(box: string, description: BoxDescription, node: BoxNode, focusedMember?: string) => void} */
  function change(box, description, node, focusedMember) {
    const type = nodeTypeOf(node);
    const fields = type.fields(node);
    const hint = make(
      "p",
      "quiet",
      node.type === "appliance"
        ? "Saving does not restart the device."
        : "Saving restarts it briefly. Its routes and presets are kept.",
    );
    fields.offer?.(description);
    fields.root.addEventListener("input", () => setHidden(hint, Boolean(fields.read().no_tv)));
    const dialog = openForm(type, {
      title: "Change " + deviceName(node),
      action: "Save",
      trust: fields.trust,
      parts: [fields.root, hint],
      input: () => [box, { type: node.type, node: node.id, ...fields.read() }],
      async save(showProgress) {
        if (Object.keys(fields.read()).length === 0) {
          return {};
        }
        const [path, body] = [pathOf("nodes", node.id), { revision: node.revision, ...fields.read() }];
        const answer = await unlessItBreaks([{ method: "PUT", path: pathOf("boxes", box) + path, body }], () => {
          showProgress(fields.read().power_test ? "Switching the display off and on." : "Saving.");
          return askBox("PUT", box, path, body);
        });
        boxPanel.reload();
        if (!answer.error) {
          say(
            "Saved",
            fields.read().power_test ? "The display switched off and on." : `Changed ${deviceName(node)}.`,
            "good",
          );
        }
        return answer;
      },
    });
    memberField(dialog, focusedMember)?.focus();
  }

  /** @type {(box: string, node: {id: string, name: string}, hasFiles: boolean) => void} */
  function remove(box, node, hasFiles) {
    const name = deviceName(node);
    const edit = { method: "DELETE", path: pathOf("boxes", box) + pathOf("nodes", node.id) };
    const keyboard = findDevice(node.id + "-input");
    const hint = make(
      "p",
      "",
      `This removes it from ${screenName(box)} and deletes its ${hasFiles ? "images and videos" : "settings, including any login or link"}.` +
        `${keyboard ? ` ${deviceName(keyboard)} is removed with it.` : ""} You cannot undo this.`,
    );
    confirmRemoval(
      edit,
      `Remove ${name}?`,
      [hint],
      "Remove",
      async (showProgress) => {
        showProgress("Removing.");
        const answer = await askBox("DELETE", box, pathOf("nodes", node.id));
        if (!answer.error) {
          say("Removed " + name, "", "good");
          if (location.hash === deviceHref(node.id)) {
            location.replace("#devices");
          }
        }
        boxPanel.reload();
        return answer;
      },
      openBoxDialog,
    );
  }

  return { openForm, waitUntil, add, restore, change, remove };
})();
