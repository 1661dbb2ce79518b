// key_rotation.js - the Site key part of Settings.
{
  /** @typedef {{state: "running" | "done" | "failed", step?: number, steps?: number, text?: string, ended_ms?: number}} KeyRotation */

  function confirm() {
    openDialog("Replace the site key?", [make("p", "", "Every box listed under Devices gets the new key, and must be on. Any other host loses access to the site. Screens keep playing.")],
      "Replace", () => api("POST", "/key-rotation", {}));
  }

  /** @param {KeyRotation} [rotation] */
  function statusText(rotation) {
    switch (rotation?.state) {
      case "running": return `Replacing the key: step ${rotation.step} of ${rotation.steps}. You can leave this page.`;
      case "done": return `Replaced on ${new Date(rotation.ended_ms).toLocaleDateString(undefined, { dateStyle: "long" })}. The old key no longer works.`;
      case "failed": return `Not finished. ${sentence(rotation.text)} The old key may still work, so try again.`;
      default: return "If a box is gone, first remove its screen and sources under Devices.";
    }
  }

  const replace = button("Replace site key", confirm, "primary");
  const row = settingsRow("Key rotation", "", replace);
  const status = row.querySelector(".settings-hint");
  status.setAttribute("role", "status");

  setupParts.push({
    step: 10,
    id: "key",
    title: "Site key",
    isShown: () => adoptedBoxes().length > 0,
    build: (/** @type {HTMLElement} */ root) => nest(root,
      settingsSection("Site key", "Every box holds this key, which can switch all screens. Replace it if a box is lost or stolen.", row)),
    render() {
      const rotation = model.boxes?.key_rotation;
      setText(status, statusText(rotation));
      status.classList.toggle("amber", rotation?.state === "failed");
      setUsable(replace, rotation?.state !== "running");
    },
  });
}
