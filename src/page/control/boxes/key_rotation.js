// key_rotation.js - the Site key part of Settings.

function replaceAllKeys() {
  openDialog("Replace all keys?", [
    make("p", "", "Do this if the first box, a backup or the recovery code is lost or stolen. Every box listed under Devices gets new keys, so remove a lost one first. Screens keep playing."),
    make("p", "", "All older backups and the recovery code stop working. Make a new code and download a backup right afterwards.")],
  "Replace all keys", () => api("POST", "/key-rotation", { lost: true }), "danger");
}

{
  /** @typedef {{state: "running" | "done" | "failed", step?: number, steps?: number, text?: string, ended_ms?: number}} KeyRotation */

  const dateText = (/** @type {number} */ ms) => new Date(ms).toLocaleDateString(undefined, { dateStyle: "long" });

  function confirm() {
    openDialog("Replace the site key?", [make("p", "", "Every box listed under Devices gets the new key, and must be on. Any other host loses access to the site. Screens keep playing.")],
      "Replace", () => api("POST", "/key-rotation", {}));
  }

  function lostText() {
    /** @type {Record<string, string>} */
    const CAUSES = { offline: "offline", outdated: "needs an update", failed: "cannot save its key; read its log" };
    const open = adoptedBoxes().filter(({ unlocked }) => unlocked).map(({ name, unlocked }) => `${nameText(name)} (${CAUSES[unlocked] ?? unlocked})`);
    const time = model.boxes?.lost?.time_ms;
    return open.length > 0 ? `Not yet locked: ${open.join(", ")}. The lost keys still work there.`
      : time ? `Begun on ${dateText(time)}. Give every account a new password or sign-in link, and change the mail password and webhook. On tablets, remove the old box's certificate authority.`
      : "The first box's disk, a backup and the recovery code each give access to every box.";
  }

  /** @param {KeyRotation} [rotation] */
  function statusText(rotation) {
    switch (rotation?.state) {
      case "running": return `Replacing the key: step ${rotation.step} of ${rotation.steps}. You can leave this page.`;
      case "done": return `Replaced on ${dateText(rotation.ended_ms)}. The old key no longer works.`;
      case "failed": return `Not finished. ${sentence(rotation.text)} The old key may still work, so press Replace site key again.`;
      default: return "If a box is gone, first remove its screen and sources under Devices.";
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
    build: (/** @type {HTMLElement} */ root) => nest(root,
      settingsSection("Site key", "Every box holds this key, which can switch all screens. Replace it if a box is lost or stolen.", row, lostRow)),
    render() {
      const rotation = model.boxes?.key_rotation;
      setText(status, statusText(rotation));
      status.classList.toggle("amber", rotation?.state === "failed");
      setText(lostStatus, lostText());
      lostStatus.classList.toggle("amber", adoptedBoxes().some(({ unlocked }) => unlocked));
      [replace, replaceAll].forEach((one) => setUsable(one, rotation?.state !== "running"));
    },
  });
}
