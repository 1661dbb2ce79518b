// bar.js - the presenter's bar, which is above every tab.

/** @type {Record<SendingQuality, string>} */
const QUALITY_NOTICES = {
  good: "",
  "slow-network": "Weak network: quality is reduced. Move closer to the access point, or use a cable.",
  "slow-computer": "Slow computer: quality is reduced. Close other programs, or share a smaller window.",
};
const SOUND_TEXTS = { none: "No sound.", sent: "With sound.", dropped: "Sound is off until the network improves." };
const RESUMING_BAR = /** @type {const} */ ({
  heading: "Reconnecting",
  text: "",
  notice: `Your picture has left the screens. It returns by itself after an outage of up to ${Capture.RESUME_LIMIT_MS / 1000} s.`,
  action: "Stop",
});

/**
 * @param {() => void} onPress
 * @returns {HTMLElement}
 */
function createPresenterBar(onPress) {
  const words = nest(make("span"), make("b"), " ", make("span"), " ", make("strong"));
  words.setAttribute("role", "status");
  const bar = nest(make("section", "alert"), glyph("laptop"), words, button("", onPress, "primary"));
  bar.setAttribute("aria-label", "Your presentation");
  return Object.assign(bar, { id: "presenting" });
}

/**
 * @param {HTMLElement} bar
 * @param {{heading: string, text: string, notice?: string, action: "Stop" | "Close"}} content
 */
function updatePresenterBar(bar, { heading, text, notice = "", action }) {
  const [, words, control] = bar.children;
  [heading, text, notice].forEach((part, index) => setText(words.children[index], part));
  setText(control, action);
  setAttribute(bar, "data-tone", notice ? "amber" : null);
  setParent(bar, document.body, byId("tabs"));
}
