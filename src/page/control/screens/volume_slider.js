// volume_slider.js - the slider that sets the volume of the selected screens while it is dragged.

const VOLUME_INTERVAL_MS = 150; // between the requests of a drag
const VOLUME_TIMEOUT_MS = 1000; // one silent screen delays the next position by no more than this
const VOLUME_SETTLE_MS = 400; // the event stream can be slower than the response
const VOLUME_DRAG_PX = 8; // a finger that moves less has only tapped
const VOLUME_RANGE_MIN_PX = 100; // a finger's way from 0 to 100, even if the track is shorter

const volumeControl = {
  /** @type {HTMLInputElement} */
  slider: Object.assign(make("input"), { id: "volume", type: "range", min: 0, max: 100 }),
  value: make("b", "volume-value"),
  isHeld: false, // by a finger or the mouse
  /** @type {{press: PointerEvent, from: number, value: number, isDragging?: boolean} | null} */
  finger: null,
  isSending: false,
  settlesAt: 0,
  /** @type {Map<string, {ids: string[], volume: number}>} the newest unsent position for each selection */
  unsent: new Map(),
};

async function sendVolumes() {
  volumeControl.isSending = true;
  // The iterator also visits the entries that are added while a request is in flight.
  for (const [key, { ids, volume }] of volumeControl.unsent) {
    const interval = new Promise((resolve) => setTimeout(resolve, VOLUME_INTERVAL_MS));
    volumeControl.unsent.delete(key);
    const answer = await sendSettings(ids, { volume }, { timeout_ms: VOLUME_TIMEOUT_MS });
    if (answer.error === "no-answer") {
      volumeControl.unsent.clear(); // too old to apply by now
    }
    await interval;
  }
  volumeControl.isSending = false;
  volumeControl.settlesAt = performance.now() + VOLUME_SETTLE_MS;
  wantBatch(VOLUME_SETTLE_MS);
}

function moveSlider() {
  const ids = idsOf(tvTargets());
  keepSelectionBriefly();
  volumeControl.unsent.set(ids.join(), { ids, volume: volumeControl.slider.valueAsNumber });
  if (!volumeControl.isSending) {
    sendVolumes();
  }
}

/**
 * A browser moves the thumb to a finger as soon as it lands, even if it came to scroll. Here the thumb follows only a
 * sideways drag, and by the distance of that drag. A swipe that scrolls often starts diagonally.
 * @param {PointerEvent} event
 */
function followFinger({ pointerId, x, y }) {
  const { slider, finger } = volumeControl;
  if (finger?.press.pointerId !== pointerId) {
    return;
  }
  finger.isDragging ||= Math.abs(x - finger.press.x) > Math.max(VOLUME_DRAG_PX, 2 * Math.abs(y - finger.press.y));
  if (finger.isDragging) {
    slider.valueAsNumber =
      finger.from + (100 * (x - finger.press.x)) / Math.max(slider.offsetWidth, VOLUME_RANGE_MIN_PX);
    finger.value = slider.valueAsNumber;
    moveSlider();
  }
}

/** @param {ScreenView[]} targets */
function renderVolume(targets) {
  const { slider, value } = volumeControl;
  const volumes = targets.filter((screen) => canSet(screen, "volume")).map((screen) => settingOf(screen, "volume"));
  const [lowest, highest] = [Math.min(...volumes), Math.max(...volumes)];
  const isMoving =
    !hasNewInputs(slider, ...idsOf(targets)) &&
    (volumeControl.isHeld || volumeControl.isSending || performance.now() < volumeControl.settlesAt);
  const isMixed = !isMoving && lowest < highest;
  slider.disabled = !maySwitch() || volumes.length === 0;
  volumeControl.isHeld &&= !slider.disabled;
  // With different volumes the thumb is at the lowest, so that a small move makes no screen much louder.
  if (!isMoving) {
    slider.valueAsNumber = volumes.length > 0 ? lowest : 0;
  }
  setStyle(slider, "--value", slider.value + "%");
  setText(value, volumes.length === 0 ? "\u2013" : slider.value + (isMixed ? "+" : ""));
  setAttribute(
    slider.parentElement,
    "title",
    volumes.length === 0
      ? "Volume: " + unsupportedLabel(targets, "volume").toLowerCase()
      : `Volume ${slider.value}${isMixed ? " to " + highest : ""}`,
  );
}

function buildVolume() {
  const { slider, value } = volumeControl;
  const release = () => {
    volumeControl.isHeld = false;
    wantRender();
  };
  slider.setAttribute("aria-label", "Volume");
  slider.addEventListener("input", () =>
    volumeControl.finger ? (slider.valueAsNumber = volumeControl.finger.value) : moveSlider(),
  );
  slider.addEventListener("pointerdown", (press) => {
    const from = slider.valueAsNumber;
    volumeControl.isHeld = true;
    volumeControl.finger = press.pointerType === "touch" ? { press, from, value: from } : null;
  });
  slider.addEventListener("pointermove", followFinger);
  slider.addEventListener("touchend", (event) => event.cancelable && event.preventDefault()); // or a click follows
  for (const type of /** @type {const} */ (["touchend", "touchcancel"])) {
    slider.addEventListener(type, ({ targetTouches }) => targetTouches.length === 0 && (volumeControl.finger = null));
  }
  ["pointerup", "pointercancel", "blur"].forEach((name) => addEventListener(name, release));
  return nest(make("div", "volume-control"), slider, value);
}
