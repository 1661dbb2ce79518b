// adoption.js - the dialog that adopts a box. The server checks every value.
const boxAdoption = (() => {
  const RETRY = { label: "Try again", act: show };
  const CHECK_POLL_MS = 100;

  /** @typedef {FormAnswer & {reason?: string, id?: string, screen?: {name: string} | null, problem?: string | null}} Adoption */

  // The fields outlive the dialog: preparing a disk takes a while, and so can an adoption.
  const code = inputOf({
    id: "adopt-code",
    placeholder: "XXXX-XXXX-XXXX",
    spellcheck: false,
    autocapitalize: "characters",
  });
  const name = nameInput({ id: "adopt-name", placeholder: "For example, Bar TV", autocapitalize: "words" });
  const room = nameInput({ id: "adopt-room", placeholder: "Optional", autocapitalize: "words" });
  const rooms = Object.assign(make("datalist"), { id: "adopt-rooms" });
  const replaces = Object.assign(make("select"), { id: "adopt-replaces" });
  const address = inputOf({ id: "adopt-address", spellcheck: false, autocapitalize: "none" });
  const [discovery, fileResult, progress] = ["quiet", "", "adopt-progress"].map((className) => make("p", className));
  const discoveryProblem = make("p", "form-problem");
  const losses = make("p", "form-warning");

  /** @type {HTMLDialogElement | null} */
  let dialog = null;
  let isRunning = false;
  /** @type {(() => string) | null} gives the screen to replace, until the server knows which are offline */
  let findReplaced = null;
  /** @type {string[] | null} the name and room that were typed, while the fields show those of the replaced screen */
  let typedPlace = null;

  const isChecking = () =>
    Boolean(findReplaced || replaces.value) &&
    screensAndBoxes().some((/** @type {Device} */ screen) => screen.discovering);

  Object.entries({ code, name, room, replaces, address }).forEach(([member, field]) => forMember(member, field));
  code.setAttribute("autocorrect", "off");
  room.setAttribute("list", rooms.id);
  [discovery, fileResult, progress].forEach((element) => element.setAttribute("role", "status"));

  function discoveryText() {
    const boxes = waitingBoxes();
    if (boxes.length > 0) {
      return waitingText() + (boxes.length === 1 ? ` at ${plain(boxes[0].address)}.` : ".");
    }
    return model.boxes?.problem ? "Boxes cannot be found automatically." : "No new box has been found yet.";
  }

  function renderPlace() {
    const replaced = findDevice(replaces.value);
    name.disabled = room.disabled = replaces.value !== "" || isChecking();
    if (name.disabled) {
      typedPlace ??= [name.value, room.value];
      [name.value, room.value] = [replaced?.name ?? "", replaced?.room ?? ""];
    } else if (typedPlace) {
      [name.value, room.value] = typedPlace;
      typedPlace = null;
    }
  }

  function render() {
    if (dialog?.open) {
      if (!isRunning) {
        // the box stops announcing itself before the adoption ends
        setText(discovery, discoveryText());
        renderReplaces();
        renderPlace();
        setText(losses, deviceDialogs.lossText(findDevice(replaces.value)));
      }
      setText(
        progress,
        isRunning
          ? "Adopting the box. This can take a minute or more, and continues if you close this dialog."
          : isChecking()
            ? "Checking which screens are offline."
            : "",
      );
      setText(dialog.querySelector("form > .toolbar > .button"), isRunning ? "Close" : "Cancel");
      setUsable(dialog.querySelector("#adopt-submit"), !isRunning);
    }
  }

  async function downloadFile() {
    const answer = await api("POST", "/box-file", {});
    fileResult.className = answer.error ? "form-problem" : "";
    if (answer.error) {
      setText(fileResult, sentence(answer.text));
    } else {
      saveFile(new Blob([answer.text], { type: "text/plain" }), "yoke.txt");
      code.value = answer.code;
      fileResult.replaceChildren(
        "Its code is ",
        make("b", "adopt-file-code", answer.code),
        ", and has been entered above. Start the box, then press Adopt.",
      );
    }
    fileResult.scrollIntoView({ block: "nearest" });
  }

  /** @param {Adoption} adoption */
  function reportSuccess({ id, screen, problem }) {
    if (problem) {
      say("Adoption not finished", sentence(problem), "bad", RETRY);
    } else {
      [code, name, replaces, address].forEach((field) => {
        field.value = "";
      }); // the next box is often in the same room
      typedPlace = null;
      setText(fileResult, "");
      say("Adopted " + nameText(screen?.name ?? id), "The box is now a screen.", "good");
    }
    if (dialog.open && screen && frame.shown?.id === "devices") {
      location.hash = deviceHref(id);
    }
    dialog.close();
    if (!problem) {
      boxReplacement.openIfAny(id);
    }
  }

  /** @param {Adoption} failure */
  function reportFailure(failure) {
    const { error, text, reason, field } = failure;
    if (dialog.open) {
      showFormError(dialog, { ...failure, field: reason === "wrong-code" ? "code" : field });
    } else {
      say(error === "no-answer" ? "Adoption not confirmed" : "Box not adopted", sentence(text), "bad", RETRY);
    }
  }

  /** The dialog may have been closed, or opened again, by the time that the server responds. */
  async function adopt() {
    isRunning = true;
    render();
    while (isChecking() && model.status !== "signed-out") {
      await new Promise((resolve) => {
        setTimeout(resolve, CHECK_POLL_MS);
      });
    }
    renderReplaces();
    renderPlace();
    const place = replaces.value
      ? { replaces: replaces.value }
      : { name: name.value.trim() || null, room: room.value.trim() || null };
    const answer = await api(
      "POST",
      "/boxes",
      { code: code.value, address: address.value.trim() || null, ...place },
      BOX_LIMIT_MS,
    );
    isRunning = false;
    render();
    (answer.error ? reportFailure : reportSuccess)(answer);
    return { keepsOpen: true };
  }

  // A screen may go offline while the dialog is open. If the chosen one returns, the server refuses.
  function renderReplaces() {
    const wanted = findReplaced?.() ?? replaces.value;
    /** @type {Device[]} */
    const offline = screensAndBoxes().filter(
      (/** @type {Device} */ screen) => (screen.replaceable || screen.id === wanted) && isPicture(screen),
    );
    const options = [["", "Nothing: it is a new screen"], ...offline.map(({ id }) => [id, screenName(id)])];
    const chosen = offline.find(({ id }) => id === wanted)?.id ?? "";
    if (setOptions(replaces, options).value !== chosen) {
      replaces.value = chosen;
    }
    findReplaced = isChecking() ? findReplaced : null;
  }

  function placeParts() {
    setOptions(
      rooms,
      idsOf(inOrder(model.rooms)).map((/** @type {string} */ id) => [id, ""]),
    );
    renderReplaces();
    return [
      nest(make("div", "field-row names"), labelled("Name", name), labelled("Room", room), rooms),
      ...(screensAndBoxes().length > 0
        ? [
            labelled("Replaces", replaces),
            losses,
            make(
              "p",
              "quiet",
              "A box can take over the name, room, presets and source of a screen that is offline. If that was a box, its other devices follow.",
            ),
          ]
        : []),
    ];
  }

  function foldedParts() {
    const problem = model.boxes?.problem;
    const remote = settingGroup(
      "Box in another VLAN, or not found",
      nest(make("div", "field-rows"), discoveryProblem, labelled("Address shown on its TV", address)),
    );
    const headless = settingGroup(
      "Box without a TV",
      nest(
        make("div", "field-rows"),
        make(
          "p",
          "",
          "After flashing the disk, copy this file to its first partition, YOKE, which you may have to mount by hand. Keep the name yoke.txt. Each box needs its own file.",
        ),
        buttonRow(iconButton("download", "Download yoke.txt", downloadFile)),
        fileResult,
        make("p", "quiet", "If it will never have a TV, say so after the adoption, with Change in its details."),
      ),
    );
    setText(discoveryProblem, problem ? sentence(problem) : "");
    remote.open = Boolean(problem || address.value);
    headless.open = fileResult.textContent !== "";
    return nest(make("div"), remote, headless);
  }

  function show() {
    dialog = openDialog(
      "Add a box",
      [discovery, labelled("Code shown on its TV", code), ...placeParts(), foldedParts()],
      "Adopt",
      adopt,
    );
    dialog.classList.add("adoption");
    dialog.querySelector(".primary").id = "adopt-submit";
    dialog.querySelector("form > .form-problem").before(progress);
    render();
  }

  /** Only an adoption that is running, or is tried again, keeps the screen that it replaces. */
  function open() {
    if (!isRunning) {
      findReplaced = null;
      replaces.value = "";
    }
    show();
  }

  /**
   * @param {() => string} findScreen gives the ID of an offline screen, or ""
   * @param {string} [at] the new box's address
   */
  function openToReplace(findScreen, at) {
    address.value = at ?? address.value;
    open();
    findReplaced = findScreen;
    render();
  }

  replaces.addEventListener("change", () => {
    findReplaced = null;
    render();
  });
  onChange(render);
  return { open, openToReplace };
})();
