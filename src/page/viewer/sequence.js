// Plays one sequence of the gateway (gateway/record.h), recovers from errors, and describes the result.

const STUCK_MS = 8000; // without a new frame on the display
const FAILURES_MAX = 3; // in a row, until a codec is blamed: first the audio's, then the video's
const PROVEN_S = 0.5; // of playback, after which an error is due to damaged data
const AUDIO_TYPE = 'audio/mp4; codecs="mp4a.40.2"';

/** @type {typeof MediaSource} iPhones have only the managed one, and some browsers neither. */
const Source = window.MediaSource || Reflect.get(window, "ManagedMediaSource");

/**
 * @param {Uint8Array} header
 * @returns {string} with the profile, constraints and level from the header's avcC box
 */
function videoType(header) {
  const at = new TextDecoder("latin1").decode(header).indexOf("avcC") + "avcC".length + 1;

  return `video/mp4; codecs="avc1.${toHex(header.subarray(at, at + 3))}"`;
}

/** @returns {{shown: number, dropped: number}} Old browsers count no frames, so time stands in. */
function countFrames() {
  const quality = video.getVideoPlaybackQuality && video.getVideoPlaybackQuality();

  if (!quality || quality.totalVideoFrames === 0) {
    return { shown: Math.floor(video.currentTime * 10), dropped: 0 };
  }
  const dropped = quality.droppedVideoFrames;

  return { shown: Math.max(1, quality.totalVideoFrames - dropped), dropped };
}

class Sequence {
  /**
   * @param {GatewayRecord} videoHeader
   * @param {GatewayRecord} audioHeader
   * @param {() => void} onReady is called when `advance` has work
   */
  constructor(videoHeader, audioHeader, onReady) {
    this.number = videoHeader.value;
    this.videoHeader = videoHeader.bytes;
    this.audioHeader = audioHeader.bytes;
    this.onReady = onReady;
    this.videoType = ""; // with which the last playback started
    this.lacksVideo = false;
    this.lacksAudio = !Source.isTypeSupported(AUDIO_TYPE);
    this.failures = 0;
    this.lost = 0; // at the last failure
    this.isProven = false;
    this.frames = 0;
    this.movedAt = 0;
    /** @type {Playback | null} null: waiting for a keyframe */
    this.playback = null;
  }

  start() {
    const source = new Source();
    const type = videoType(this.videoHeader);
    const tracks = [new Track(type, this.videoHeader)];

    if (type !== this.videoType) {
      this.videoType = type;
      this.lacksVideo = !Source.isTypeSupported(type);
      this.isProven = false;
    }
    if (this.audioHeader.length > 0 && !this.lacksAudio) {
      tracks.push(new Track(AUDIO_TYPE, this.audioHeader));
    }
    source.addEventListener("sourceopen", this.onReady);
    this.playback = new Playback(source, tracks);
    this.frames = 0;
    this.movedAt = performance.now();
  }

  /** @param {GatewayRecord} record */
  add(record) {
    if (record.type === "H") {
      this.videoHeader = record.bytes;
    } else if (record.type === "K" && (!this.playback || performance.now() - this.movedAt >= STUCK_MS)) {
      this.start();
    }
    if (this.playback) {
      this.playback.add(record);
    }
  }

  /** @param {Playback} playback */
  fail(playback) {
    this.playback = null;
    if (display.lost !== this.lost) {
      this.lost = display.lost;
      this.failures = 0;
    } else if (!this.isProven && ++this.failures === FAILURES_MAX) {
      this.failures = 0;
      this[playback.tracks.length > 1 ? "lacksAudio" : "lacksVideo"] = true;
    }
  }

  /** @returns {boolean} true when the video has just started to play */
  advance() {
    const playback = this.playback;
    const before = this.frames;

    if (!playback) {
      return false;
    }
    try {
      playback.advance(this.onReady);
    } catch (error) {
      console.warn(error);
      this.fail(playback);
      return false;
    }
    if (playback.isShown) {
      releasePicture();
    }
    this.frames = playback.hasPlayed() ? countFrames().shown : before;
    if (this.frames === before) {
      return false;
    }
    this.movedAt = performance.now();
    if (video.played.length > 0 && video.currentTime - video.played.start(0) >= PROVEN_S) {
      this.isProven = true;
      this.lacksVideo = false;
    }
    return before === 0;
  }

  /** @returns {boolean} */
  isSoundBlocked() {
    return blocked !== "" && this.playback !== null && this.playback.wantsSound();
  }
}
