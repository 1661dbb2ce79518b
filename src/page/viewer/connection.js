// Reads the gateway's records, reports what is shown, and reconnects (gateway/routes.h).

/**
 * @typedef {{type: string, value: number, bytes: Uint8Array}} GatewayRecord
 * @typedef {"connecting" | "connected" | "unknown-link" | "replaced"} PageState
 */

const RECORD_FORMAT = 2;
const HEADER_SIZE = 12;
const SILENCE_MS = 4000; // the gateway sends a record twice a second
const RETRY_MS = 1000;
const TURN_MS = 100;
const CODE_LENGTH = 16;

/** @type {Record<number, [PageState, string]>} by HTTP status */
const REFUSALS = {
  404: [
    "unknown-link",
    location.hash.slice(1).length < CODE_LENGTH
      ? `This link is incomplete. Open the whole link, which ends with # and ${CODE_LENGTH} letters and digits.`
      : "This link is no longer valid, or its screen is offline. Check the address, or ask for a new link.",
  ],
  409: ["replaced", "Another browser shows this screen now. Tap or press OK to show it here."],
  429: ["unknown-link", "Too many wrong links were tried. This page tries again by itself."],
};

const pageId = window.crypto.getRandomValues(new Uint32Array(3)).join("-");
/** @type {Sequence | null} */
let sequence = null;
/** @type {GatewayRecord | null} */
let videoHeader = null;
let heardAt = 0;
let takesOver = true; // until it has the screen, after it was opened or pressed
let isReporting = false;

/**
 * @param {string} route
 * @returns {string}
 */
function urlOf(route) {
  return `/${ticket}/${route}?page=${pageId}`;
}

/**
 * @param {PageState} state
 * @param {string} notice
 */
function setState(state, notice) {
  document.body.dataset.state = state;
  showNotice(notice);
}

function report() {
  if (isReporting) {
    return;
  }
  const request = new XMLHttpRequest(); // unlike fetch, it has a timeout in old browsers

  isReporting = true;
  request.open("POST", urlOf("report"));
  request.timeout = SILENCE_MS;
  request.onloadend = () => {
    isReporting = false;
  };
  request.send(
    JSON.stringify({
      sequence: sequence ? sequence.number : 0,
      frames: sequence ? sequence.frames : 0,
      position_ms: Math.round(video.currentTime * 1000),
      dropped_frames: countFrames().dropped,
      hidden: document.hidden,
      sound_blocked: sequence !== null && sequence.isSoundBlocked(),
      lacks_video_codec: sequence !== null && sequence.lacksVideo,
      lacks_audio_codec: sequence !== null && sequence.lacksAudio,
    }),
  );
}

function advance() {
  if (sequence && sequence.advance()) {
    report();
  }
  showHint(sequence !== null && (sequence.isSoundBlocked() || blocked === "video"));
}

/** Appending each fragment at once costs more than decrypting it, so most wait for the next turn. */
function advanceIfUrgent() {
  if (!(sequence && sequence.playback && sequence.playback.hasReserve())) {
    advance();
  }
}

/** The black cover can lie over the frame of an earlier, private source. */
const hidesPrivateVideo = () => document.hidden && (display.private || display.black);

/** A hidden page gets no video, so it would return with an old picture. */
function dropPrivatePicture() {
  if (hidesPrivateVideo()) {
    dropPicture();
    if (sequence) {
      sequence.playback = null;
    }
  }
}

/** @param {GatewayRecord} record */
function handleRecord(record) {
  if (record.type === "D" && record.value !== RECORD_FORMAT) {
    location.reload();
    return;
  }
  record.bytes = unseal(record.bytes);
  if (record.type === "D") {
    showDisplay(JSON.parse(new TextDecoder().decode(record.bytes)));
    dropPrivatePicture();
    report(); // timers would be throttled in a hidden tab
  } else if (record.type === "V") {
    videoHeader = record;
  } else if (record.type === "A" && videoHeader) {
    sequence = new Sequence(videoHeader, record, advance);
  } else if (sequence && !hidesPrivateVideo()) {
    sequence.add(record);
  }
}

/**
 * @param {Uint8Array<ArrayBuffer>} bytes
 * @returns {Uint8Array<ArrayBuffer>} the start of an incomplete record
 */
function handleRecords(bytes) {
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  let at = 0;

  while (bytes.length - at >= HEADER_SIZE) {
    const end = at + HEADER_SIZE + view.getUint32(at + 8);

    if (end > bytes.length) {
      break;
    }
    handleRecord({
      type: String.fromCharCode(view.getUint32(at)),
      value: view.getUint32(at + 4),
      bytes: bytes.subarray(at + HEADER_SIZE, end),
    });
    at = end;
  }
  return bytes.subarray(at);
}

/**
 * @template T
 * @param {Promise<T>} promise
 * @returns {Promise<T>}
 */
function withTimeout(promise) {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error("the gateway is silent")), SILENCE_MS);

    promise.then(resolve, reject).then(() => clearTimeout(timer));
  });
}

/** @returns {string} Only a person makes one visible page replace another, so two never take turns. */
function claim() {
  return document.hidden ? "&resume" : takesOver ? "" : "&resume=visible";
}

/** @returns {Promise<number>} the HTTP status, once the stream has ended */
async function readStream() {
  const abort = window.AbortController ? new AbortController() : null;
  const options = abort ? { signal: abort.signal } : {};

  try {
    await withTimeout(renewTicket(options));
    const response = await withTimeout(fetch(urlOf("stream") + claim(), options));

    if (response.ok && response.body) {
      const reader = response.body.getReader();
      let rest = joinBytes([]);
      let part;

      takesOver = false;
      sequence = null; // a restarted gateway uses its number again
      setState("connected", "");
      while ((part = (await withTimeout(reader.read())).value)) {
        heardAt = performance.now();
        rest = handleRecords(rest.length > 0 ? joinBytes([rest, part]) : part);
        advanceIfUrgent();
      }
    }
    return response.status;
  } finally {
    if (abort) {
      abort.abort();
    }
  }
}

async function stayConnected() {
  setState("connecting", "");
  for (;;) {
    const startedAt = performance.now();
    const refusal = REFUSALS[await readStream().catch(() => 0)];

    if (refusal || performance.now() - heardAt >= STILL_MS) {
      const [state, notice] = refusal || ["connecting", "No connection. Trying again…"];

      sequence = null;
      dropPicture();
      clearDisplay();
      setState(state, notice);
    } else if (document.body.dataset.state === "connected") {
      setState("connecting", "");
    }
    await new Promise((resolve) => setTimeout(resolve, startedAt + RETRY_MS - performance.now()));
  }
}

function handlePress() {
  const { state } = document.body.dataset;

  if (state === "replaced") {
    takesOver = true;
  }
  if (state !== "unknown-link") {
    allowSound();
    advance();
    enterFullScreen();
  }
}

if (Source && window.ReadableStream) {
  document.addEventListener("click", handlePress);
  document.addEventListener("keydown", (event) => {
    if (event.key !== "Escape" && !event.ctrlKey && !event.altKey && !event.metaKey) {
      handlePress();
    }
  });
  document.addEventListener("visibilitychange", dropPrivatePicture);
  document.addEventListener("visibilitychange", report);
  // A browser does not load the page again for a link that differs at most in its fragment.
  window.addEventListener("popstate", () => location.reload());
  window.addEventListener("resize", fitLettering);
  video.addEventListener("seeked", advance);
  setInterval(advance, TURN_MS);
  stayConnected();
}
