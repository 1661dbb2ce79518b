// What a browser screen shows besides the video. The gateway decides it (gateway/display.c).
// For the sake of TVs, the scripts of this page use nothing newer than Chromium 63.
"use strict";

/**
 * @typedef {{text: string, large: boolean}} Lettering
 * @typedef {object} Display
 * @property {number} lost packets of the stream
 * @property {boolean} black hides the video
 * @property {boolean} off the screen is switched off
 * @property {boolean} private a hidden page keeps no frame of the video
 * @property {number} rotate degrees clockwise
 * @property {number} volume 0 to 100
 * @property {Lettering} words the agent's own, with small print after an empty line
 * @property {Lettering} message
 */

const HINT_MS = 10000;
const SMALLEST_VMIN = 5;
const STILL_MS = 7000; // after this, people would mistake a held picture for the current source

/**
 * @param {string} id
 * @returns {HTMLElement}
 */
function element(id) {
  return /** @type {HTMLElement} */ (document.getElementById(id));
}

const video = /** @type {HTMLVideoElement} */ (element("video"));
const still = /** @type {HTMLCanvasElement} */ (element("still"));

/** @type {Display} */
let display = {
  lost: 0,
  black: true,
  off: false,
  private: false,
  rotate: 0,
  volume: 0,
  words: { text: "", large: false },
  message: { text: "", large: false },
};
let hintUntil = performance.now() + HINT_MS;
let stillTimer = 0;

/**
 * @param {HTMLElement} box
 * @param {string[]} texts one for each of its children
 * @param {boolean} isLarge
 */
function letter(box, texts, isLarge) {
  box.hidden = texts.join("") === "";
  box.classList.toggle("large", isLarge);
  texts.forEach((text, index) => {
    box.children[index].textContent = text;
  });
}

/** Sizes large texts by their length, and shrinks them rather than break a word. */
function fitLettering() {
  for (const box of [element("text"), element("message")]) {
    const text = /** @type {HTMLElement} */ (box.firstElementChild);
    let size = Math.min(14, 80 / Math.sqrt(String(text.textContent).length));

    text.style.overflowWrap = "normal";
    do {
      box.style.setProperty("--large-size", `${size}vmin`);
      size *= 0.9;
    } while (text.scrollWidth > text.clientWidth && size >= SMALLEST_VMIN);
    text.style.overflowWrap = "";
  }
}

/** @param {Display} next */
function showDisplay(next) {
  if (JSON.stringify(next) === JSON.stringify(display)) {
    return;
  }
  const [words, ...smallPrint] = next.words.text.split("\n\n");

  display = next;
  element("cover").hidden = !next.black;
  element("stage").style.setProperty("--rotate", `${next.rotate}deg`);
  element("stage").classList.toggle("sideways", next.rotate % 180 !== 0);
  letter(element("text"), [words, smallPrint.join("\n")], next.words.large);
  letter(element("message"), [next.message.text], next.message.large);
  fitLettering();
}

/** Hides the video and the texts, which may no longer be true. */
function clearDisplay() {
  const none = { text: "", large: false };

  showDisplay(Object.assign({}, display, { black: true, words: none, message: none }));
}

/** @param {string} text about the link or the connection; "" for none */
function showNotice(text) {
  element("notice").textContent = text;
  element("notice").hidden = text === "" || display.off;
}

/** @param {boolean} needsPress */
function showHint(needsPress) {
  element("hint").hidden = display.off || !element("notice").hidden || !(needsPress || performance.now() < hintUntil);
}

function releasePicture() {
  clearTimeout(stillTimer);
  still.hidden = true;
}

function dropPicture() {
  releasePicture();
  video.removeAttribute("src");
  video.load();
}

/** Keeps the video's current frame in front of it. */
function holdPicture() {
  const context = still.getContext("2d");

  if (display.black) {
    releasePicture();
  } else if (still.hidden && video.videoWidth > 0 && context) {
    still.width = video.videoWidth;
    still.height = video.videoHeight;
    context.drawImage(video, 0, 0, still.width, still.height);
    still.hidden = false;
    stillTimer = window.setTimeout(releasePicture, STILL_MS);
  }
}

function enterFullScreen() {
  const root = document.documentElement;
  const request = root.requestFullscreen || Reflect.get(root, "webkitRequestFullscreen");

  hintUntil = 0;
  if (request) {
    Promise.resolve(request.call(root)).catch(() => {}); // the picture still fills the window
  }
}
