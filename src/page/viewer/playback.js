// Plays the gateway's fragments with Media Source Extensions, close behind the newest one.

const DELAY_S = 0.45; // a still picture has a frame every 0.2 s, and decoders need two
const DELAY_MAX_S = 2.5;
const DELAY_STEP_S = 0.25; // added when the data has run out
const DELAY_DECAY_S = 0.01; // per second
const RESERVE_S = 0.3; // while more is buffered, new fragments are appended in batches
const JUMP_S = 1.5; // a larger excess is skipped, and a smaller one played faster
const JUMP_PERIOD_MS = 5000; // a jump decodes all frames since the keyframe
const KEPT_S = 10; // of played data
// WebKit stalls at each change of speed, so it only jumps. Chromium calls itself AppleWebKit/537.
const HAS_FIXED_SPEED = /AppleWebKit\/6/.test(navigator.userAgent);

/** @type {"" | "sound" | "video"} what the browser refuses to play until a press */
let blocked = "";

/** Call this during a press. WebKit remembers a press only if the video is told to play in it. */
function allowSound() {
  const wasPaused = video.paused;

  blocked = "";
  video.play().catch(() => {}); // there may be nothing to play yet
  if (wasPaused) {
    video.pause();
  }
}

/**
 * @param {Uint8Array[]} parts
 * @returns {Uint8Array<ArrayBuffer>}
 */
function joinBytes(parts) {
  const all = new Uint8Array(parts.reduce((size, part) => size + part.length, 0));
  let at = 0;

  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}

/**
 * @param {Uint8Array} bytes
 * @returns {string}
 */
function toHex(bytes) {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** A source buffer, which accepts one operation at a time, and its queue. */
class Track {
  /**
   * @param {string} type
   * @param {Uint8Array} header
   */
  constructor(type, header) {
    this.type = type;
    this.queue = [header];
    this.removeUntil = 0;
    /** @type {SourceBuffer | null} */
    this.buffer = null;
  }

  /**
   * @param {MediaSource} source
   * @param {() => void} onReady
   */
  open(source, onReady) {
    if (!this.buffer) {
      this.buffer = source.addSourceBuffer(this.type);
      this.buffer.addEventListener("updateend", onReady);
    }
  }

  feed() {
    if (!this.buffer || this.buffer.updating) {
      return;
    }
    if (this.removeUntil > 0) {
      this.buffer.remove(0, this.removeUntil);
      this.removeUntil = 0;
    } else if (this.queue.length > 0) {
      this.buffer.appendBuffer(joinBytes(this.queue.splice(0)));
    }
  }
}

/** One use of the video element: from a keyframe until an error or the next sequence. */
class Playback {
  /**
   * @param {MediaSource} source
   * @param {Track[]} tracks the video, and perhaps the audio
   */
  constructor(source, tracks) {
    this.source = source;
    this.tracks = tracks;
    /** @type {number[]} the times of the buffered keyframes */
    this.keyframes = [];
    this.frameTime = 0; // the latest of the video fragments
    this.frameStep = 0;
    this.reordering = 0; // the most that a B-frame was behind `frameTime`
    this.delay = DELAY_S;
    this.end = 0; // of the buffered data
    this.lead = 0; // the most that was buffered ahead since `pacedAt`
    this.pacedAt = 0;
    this.jumpedAt = 0;
    this.jumpedTo = 0;
    this.isStarved = false;
    this.isStarted = false;
    this.isShown = false;
    holdPicture();
    URL.revokeObjectURL(video.src);
    video.src = URL.createObjectURL(source);
  }

  /** @param {GatewayRecord} record a fragment, or a further header of the video */
  add({ type, value, bytes }) {
    const track = this.tracks[type === "a" ? 1 : 0];
    const time = value / 1000;

    if (track) {
      track.queue.push(bytes);
    }
    if (type === "K" || type === "v") {
      this.frameStep = time - (this.frameTime || time);
      this.frameTime = Math.max(this.frameTime, time);
      this.reordering = Math.max(this.reordering, -this.frameStep);
    }
    if (type === "K") {
      this.keyframes.push(time);
    }
  }

  /** @param {() => void} onReady is called when a track can take more */
  advance(onReady) {
    if (video.error) {
      throw new Error(video.error.message);
    }
    if (this.source.readyState !== "open") {
      return;
    }
    this.removePlayed();
    this.tracks.forEach((track) => track.open(this.source, onReady));
    this.tracks.forEach((track) => track.feed());
    const ranges = video.buffered;
    let last = ranges.length - 1;

    // In Firefox, a frame has a range of its own until the B-frames before it arrive.
    while (last > 0 && ranges.end(last) - ranges.start(last) < DELAY_S) {
      last--;
    }
    if (last >= 0 && video.readyState >= video.HAVE_METADATA) {
      this.follow(ranges.start(last), ranges.end(last));
    }
  }

  /** Browsers remove up to the next keyframe, so this must end before one that was played. */
  removePlayed() {
    const played = this.keyframes.filter((time) => time < video.currentTime - KEPT_S);
    const last = played[played.length - 1];

    if (last - played[0] >= KEPT_S) {
      this.keyframes.splice(0, played.length - 1);
      for (const track of this.tracks) {
        track.removeUntil = last - 0.01;
      }
    }
  }

  /**
   * @param {number} start of the newest data without a gap
   * @param {number} end
   */
  follow(start, end) {
    const now = performance.now();
    const lead = end - video.currentTime;
    const mayJump = !video.seeking && (!this.isStarted || now - this.jumpedAt >= JUMP_PERIOD_MS);

    this.end = end;
    if (!video.seeking && video.currentTime >= start) {
      this.isShown = this.isShown || video.readyState >= video.HAVE_CURRENT_DATA;
      this.isStarted = this.isStarted || lead >= this.delay - 0.1;
    }
    if (video.currentTime < start || (lead > this.delay + JUMP_S && mayJump)) {
      video.currentTime = this.jumpedTo = Math.max(start + 0.001, end - this.delay);
      this.jumpedAt = this.pacedAt = now;
      this.lead = 0;
    } else if (this.isStarted && !video.seeking) {
      this.pace(lead, now);
      this.play();
    }
  }

  /**
   * Adapts the delay to the network, and the speed to the delay.
   * @param {number} lead
   * @param {number} now
   */
  pace(lead, now) {
    this.lead = Math.max(this.lead, lead);
    this.isStarved = this.isStarved || (lead < 0.1 && video.readyState < video.HAVE_FUTURE_DATA);
    if (now - this.pacedAt < 1000) {
      return;
    }
    const delay = this.delay + (this.isStarved ? DELAY_STEP_S : -DELAY_DECAY_S);

    this.delay = Math.min(Math.max(delay, DELAY_S + this.reordering, 2 * this.frameStep), DELAY_MAX_S);
    const excess = this.lead - this.delay;

    if (!HAS_FIXED_SPEED) {
      video.playbackRate = Math.abs(excess) < 0.06 ? 1 : 1 + Math.min(Math.max(excess / 2, -0.1), 0.25);
    }
    this.pacedAt = now;
    this.lead = 0;
    this.isStarved = false;
  }

  /** @returns {boolean} */
  hasReserve() {
    return this.isStarted && this.end - video.currentTime > RESERVE_S;
  }

  /** @returns {boolean} false after a jump, which shows a new frame even in a stuck video */
  hasPlayed() {
    return this.isShown && video.currentTime > this.jumpedTo + 0.05;
  }

  /** @returns {boolean} */
  wantsSound() {
    return this.tracks.length > 1 && display.volume > 0;
  }

  play() {
    const isMuted = blocked !== "" || !this.wantsSound();

    video.muted = isMuted;
    video.volume = Math.pow(display.volume / 100, 3); // the curve of yoke's own player
    if (video.paused) {
      video.play().catch((error) => {
        if (error.name === "NotAllowedError") {
          blocked = isMuted ? "video" : "sound";
        }
      });
    }
  }
}
