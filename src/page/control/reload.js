// reload.js - loads the page again when the server has another one, as after an upgrade, and nobody is using it.
{
  const IDLE_MS = 60 * 1000;
  const LOOK_AGAIN_MS = 5000;

  /** @type {string | undefined} */
  let ownChecksum;
  let usedAt = -Infinity;
  let timer = 0;

  // Uploads, updates and queued switches cancel "beforeunload". A presentation that the upgrade has ended does not,
  // but it still has to show its notice and switch its screens back.
  function reloadWhenIdle() {
    const isBusy =
      Date.now() - usedAt < IDLE_MS ||
      frame.activity ||
      document.querySelector("dialog[open]") ||
      /** @type {{isTyped?: boolean}} */ (document.activeElement)?.isTyped ||
      !dispatchEvent(new Event("beforeunload", { cancelable: true }));
    clearTimeout(timer);
    if (isBusy || model.status !== "live") {
      timer = setTimeout(reloadWhenIdle, LOOK_AGAIN_MS);
    } else {
      location.reload();
    }
  }

  async function compareWithServer() {
    try {
      const response = await fetch("page.checksum", { cache: "no-store" });
      const checksum = response.ok ? await response.text() : ownChecksum;
      ownChecksum ??= checksum;
      if (checksum !== ownChecksum) {
        reloadWhenIdle();
      }
    } catch {
      // The connection is lost, and the next one compares again.
    }
  }

  ["pointerdown", "keydown", "wheel"].forEach((type) =>
    addEventListener(
      type,
      () => {
        usedAt = Date.now();
      },
      { capture: true, passive: true },
    ),
  );
  onChange((/** @type {string} */ what) => what === "state" && compareWithServer());
  compareWithServer();
}
