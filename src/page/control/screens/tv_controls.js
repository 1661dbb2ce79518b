// tv_controls.js - On, Off, Mute, Message and the volume slider, which act on the selected screens.

const VOLUME_INTERVAL_MS = 150; // between the requests of a drag
const VOLUME_TIMEOUT_MS = 1000; // one silent screen delays the next position by no more than this
const VOLUME_SETTLE_MS = 400; // the event stream can be slower than the response

const tvControls = {
  element: /** @type {HTMLElement} */ (null),
  buttons: /** @type {Record<string, HTMLElement>} */ ({}),
  caption: make("span"),
  slider: Object.assign(make("input"), { id: "volume", type: "range", min: 0, max: 100 }),
  isHeld: false, // by a finger or the mouse
  isSending: false,
  settlesAt: 0,
  /** @type {Map<string, {ids: string[], volume: number}>} the newest unsent position for each selection */
  unsent: new Map(),
};

/**
 * The only screen of a room needs no selection.
 * @returns {ScreenView[]}
 */
function tvTargets() {
  const all = screenList().filter(isPicture);
  return all.length === 1 ? all : selectedScreens().filter(isPicture);
}

/** @type {(key: SettingKey) => ScreenView[]} */
const targetsWith = (key) => tvTargets().filter((screen) => canSet(screen, key));

const areTargetsMuted = () => targetsWith("mute").length > 0 && targetsWith("mute").every((screen) => settingOf(screen, "mute"));

/** @param {Settings} set */
function pressSetting(set) {
  keepSelectionBriefly();
  sendSettings(idsOf(tvTargets()), set);
}

// Without a screen that can show one, the server's answer gives the reason.
function pressMessage() {
  if (targetsWith("message").length > 0) {
    askForMessage(tvTargets());
  } else {
    pressSetting({ message: null });
  }
}

async function sendVolumes() {
  tvControls.isSending = true;
  // The iterator also visits the entries that are added while a request is in flight.
  for (const [key, { ids, volume }] of tvControls.unsent) {
    const interval = new Promise((resolve) => setTimeout(resolve, VOLUME_INTERVAL_MS));
    tvControls.unsent.delete(key);
    const answer = await sendSettings(ids, { volume }, { timeout_ms: VOLUME_TIMEOUT_MS });
    if (answer.error === "no-answer") {
      tvControls.unsent.clear(); // too old to apply by now
    }
    await interval;
  }
  tvControls.isSending = false;
  tvControls.settlesAt = performance.now() + VOLUME_SETTLE_MS;
  wantBatch(VOLUME_SETTLE_MS);
}

function moveSlider() {
  const ids = idsOf(tvTargets());
  keepSelectionBriefly();
  tvControls.unsent.set(ids.join(), { ids, volume: tvControls.slider.valueAsNumber });
  if (!tvControls.isSending) {
    sendVolumes();
  }
}

/** @param {ScreenView[]} targets */
function renderSlider(targets) {
  const { slider, caption } = tvControls;
  const volumes = targetsWith("volume").map((screen) => settingOf(screen, "volume"));
  const [lowest, highest] = [Math.min(...volumes), Math.max(...volumes)];
  const isMoving = !hasNewInputs(slider, ...idsOf(targets)) && (tvControls.isHeld || tvControls.isSending || performance.now() < tvControls.settlesAt);
  slider.disabled = !maySwitch() || volumes.length === 0;
  tvControls.isHeld &&= !slider.disabled;
  if (volumes.length === 0) {
    slider.valueAsNumber = 0;
    setText(caption, targets.length === 0 ? "Volume: select screens" : "Volume: " + unsupportedLabel(targets).toLowerCase());
    return;
  }
  // With different volumes the thumb is at the lowest, so that a small move makes no screen much louder.
  if (!isMoving) {
    slider.valueAsNumber = lowest;
  }
  setText(caption, `Volume ${slider.value}${isMoving || lowest === highest ? "" : " to " + highest}`);
}

function renderTvControls() {
  const targets = tvTargets();
  setHidden(tvControls.element, !hasRole("staff") || !screenList().some(isPicture) || (PHONE.matches && (targets.length === 0 || selection.isLocking)));
  for (const [name, element] of Object.entries(tvControls.buttons)) {
    setUsable(element, maySwitch() && targets.length > 0);
    // A pale button still responds, with the reason.
    element.classList.toggle("pale", targets.length > 0 && targetsWith(name === "mute" || name === "message" ? name : "power").length === 0);
  }
  setText(tvControls.buttons.mute, areTargetsMuted() ? "Unmute" : "Mute");
  tvControls.buttons.message.classList.toggle("has-message", targets.some((screen) => settingOf(screen, "message")));
  renderSlider(targets);
}

function buildTvControls() {
  const { slider, caption } = tvControls;
  const release = () => {
    tvControls.isHeld = false;
    wantRender();
  };
  tvControls.buttons = {
    on: nest(regionButton("button", () => pressSetting({ power: "on" })), glyph("power"), "On"),
    off: nest(regionButton("button", () => pressSetting({ power: "off" })), glyph("power"), "Off"),
    message: nest(regionButton("button message-button", pressMessage), glyph("message"), make("span", "", "Message")),
    mute: regionButton("button", () => pressSetting({ mute: !areTargetsMuted() })),
  };
  // A phone shows only the glyph.
  ["aria-label", "title"].forEach((name) => tvControls.buttons.message.setAttribute(name, "Message and captions"));
  slider.addEventListener("input", moveSlider);
  slider.addEventListener("pointerdown", () => { tvControls.isHeld = true; });
  ["pointerup", "pointercancel", "blur"].forEach((name) => addEventListener(name, release));
  tvControls.element = nest(makeRegion("tv-controls", "Power and sound"), ...Object.values(tvControls.buttons), nest(make("label"), caption, slider));
  return tvControls.element;
}
