// key_rotation.js - the Site key part of Settings.

/** @returns {HTMLElement[]} what the new site key interrupts, because it restarts the encoders */
function rotationEffects() {
  const talks = [...model.sources.values()]
    .filter((source) => source.laptop?.presenter && isEncrypted(source))
    .map(
      ({ id, laptop }) =>
        `${nameText(laptop.presenter)} is presenting on ${sourceName(id)}, and must then press Present again.`,
    );
  return [
    make("p", "", "Each encrypted picture freezes briefly, and a presentation on an encrypted source ends."),
    ...talks.map((text) => make("p", "form-warning", text)),
  ];
}

function replaceAllKeys() {
  openDialog(
    "Replace all keys?",
    [
      make(
        "p",
        "",
        "Do this if the first box, a backup or the recovery code is lost or stolen. Every box listed under Devices gets new keys, so first remove or replace all devices of a lost one.",
      ),
      make("p", "", "All older backups and the recovery code stop working."),
      ...rotationEffects(),
    ],
    "Replace all keys",
    () => api("POST", "/key-rotation", { lost: true }),
    "danger",
  );
}

/** @returns {string} how far the last replacement of all keys has come; "": there was none */
function lostKeysText() {
  /** @type {Record<string, string>} */
  const CAUSES = { offline: "offline", outdated: "needs an update", failed: "cannot save its key" };
  const { lost, key_rotation: rotation } = (maySetUp() && model.boxes) || {};
  const open = adoptedBoxes()
    .filter(({ unlocked }) => unlocked)
    .map((box) => `${deviceName(box)} (${CAUSES[box.unlocked] ?? box.unlocked})`);
  if (!lost) {
    return "";
  }
  if (lost.done_ms) {
    return (
      `All keys were replaced on ${formatTime(lost.done_ms / 1000, { dateStyle: "medium" })}. Make a new recovery code, and then download a new backup. Give every account a new password or sign-in link. ` +
      "Change the mail password, the webhook, the heartbeat's URL, and the logins of cameras, web pages and projectors on all boxes. On tablets, remove the lost box's certificate authority."
    );
  }
  return rotation?.state === "running"
    ? "Replacing all keys."
    : open.length > 0
      ? `The lost keys still work. Waiting for a new key: ${open.join(", ")}. If a box is gone, replace or remove all its devices.`
      : "The lost site key still works. Finish with Replace site key.";
}

/** @returns {object[]} bars, as in frame.js */
function lostKeysBars() {
  const [text, done] = [lostKeysText(), model.boxes?.lost?.done_ms];
  const close = () => frame.read.add(text);
  if (!text || (done && (frame.read.has(text) || serverNow() * 1000 > done + CONTINUED_ADVICE_MS))) {
    return [];
  }
  return [
    {
      text,
      isUrgent: !done && !frame.read.has(text),
      actions: done
        ? { Close: close }
        : {
            "Site key": () => {
              location.hash = "setup/key";
              close();
            },
          },
    },
  ];
}

{
  /** @typedef {{state: "running" | "done" | "failed", step?: number, steps?: number, text?: string, ended_ms?: number}} KeyRotation */

  function confirm() {
    openDialog(
      "Replace the site key?",
      [
        make(
          "p",
          "",
          "Every box listed under Devices gets the new key, and must be on. Any other host loses access to the site.",
        ),
        ...rotationEffects(),
      ],
      "Replace",
      () => api("POST", "/key-rotation", {}),
    );
  }

  /** @param {KeyRotation} [rotation] */
  function statusText(rotation) {
    switch (rotation?.state) {
      case "running":
        return `Replacing the key: step ${rotation.step} of ${rotation.steps}. You can leave this page.`;
      case "done":
        return `Replaced on ${new Date(rotation.ended_ms).toLocaleDateString(undefined, { dateStyle: "long" })}. The old key no longer works.`;
      case "failed":
        return `Not finished. ${sentence(rotation.text)} The old key may still work, so press Replace site key again.`;
      default:
        return (
          "If a box is gone, first remove its screen and sources under Devices. Its presets and schedules then lose them. " +
          "With a spare at hand, replace the box instead, set up or remove each device that still waits, and replace the key at once."
        );
    }
  }

  const replace = button("Replace site key", confirm, "primary");
  const row = settingsRow("Key rotation", "", replace);
  const status = row.querySelector(".settings-hint");
  const replaceAll = button("Replace all keys", replaceAllKeys);
  const lostRow = settingsRow("Lost or stolen", "", replaceAll);
  const lostStatus = lostRow.querySelector(".settings-hint");
  status.setAttribute("role", "status");
  lostStatus.setAttribute("role", "status");

  setupParts.push({
    step: 10,
    id: "key",
    title: "Site key",
    isShown: () => adoptedBoxes().length > 0,
    build: (/** @type {HTMLElement} */ root) =>
      nest(
        root,
        settingsSection(
          "Site key",
          "Every box holds this key, which can switch all screens. Replace it if a box is lost or stolen.",
          row,
          lostRow,
        ),
      ),
    render() {
      const rotation = model.boxes?.key_rotation;
      setText(status, statusText(rotation));
      status.classList.toggle("amber", rotation?.state === "failed");
      setText(
        lostStatus,
        lostKeysText() || "The first box's disk, a backup and the recovery code each give access to every box.",
      );
      lostStatus.classList.toggle("amber", Boolean(model.boxes?.lost && !model.boxes.lost.done_ms));
      [replace, replaceAll].forEach((one) => setUsable(one, rotation?.state !== "running"));
    },
  });
}
