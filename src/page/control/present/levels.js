// levels.js - decides how much a presentation sends, and what the presenter is told about it. It reads no clock.

/** @typedef {{channels: number, rate: number}} SoundLimits */
/** @typedef {{kbits: number, lines: number, frameRate: number, sound: SoundLimits | null}} SendingLevel */
/** @typedef {"good" | "slow-network" | "slow-computer"} SendingQuality */

/** @type {SendingLevel[]} */
const SENDING_LEVELS = [
  { kbits: 8000, lines: 1080, frameRate: 30, sound: { channels: 2, rate: 48000 } },
  { kbits: 4000, lines: 1080, frameRate: 30, sound: { channels: 2, rate: 48000 } },
  { kbits: 2000, lines: 1080, frameRate: 20, sound: { channels: 1, rate: 48000 } },
  { kbits: 1000, lines: 720, frameRate: 15, sound: { channels: 1, rate: 24000 } },
  { kbits: 400, lines: 720, frameRate: 10, sound: { channels: 1, rate: 16000 } },
  { kbits: 200, lines: 360, frameRate: 5, sound: null },
];
const BACKLOG_MAX_MS = 200; // Beyond this, frames are skipped.

class LevelChooser {
  static PERIOD_MS = 2000;
  static CALM_MS = 6000; // includes a keyframe, which tests the link
  static WARNING_MS = 10000; // how long a warning outlasts its cause
  static FIRST_SLOW_LEVEL = 2;

  #index = 0;
  #period = { ms: 0, congestedMs: 0, encodingMs: 0 };
  #calmMs = 0;
  #warningMs = 0;
  /** @type {SendingQuality} */
  quality = "good";

  get level() {
    return SENDING_LEVELS[this.#index];
  }

  /**
   * @param {number} ms the time since the last call
   * @param {number} backlogMs
   * @param {boolean} isEncoderBusy
   */
  observe(ms, backlogMs, isEncoderBusy) {
    const period = this.#period;
    period.ms += ms;
    period.congestedMs += backlogMs > BACKLOG_MAX_MS ? ms : 0;
    period.encodingMs += isEncoderBusy ? ms : 0;
    this.#calmMs = backlogMs > BACKLOG_MAX_MS ? 0 : this.#calmMs + ms;
    this.#warningMs -= ms;
    if (period.congestedMs > LevelChooser.PERIOD_MS / 3) {
      this.#index = Math.min(this.#index + 1, SENDING_LEVELS.length - 1);
    } else if (period.ms < LevelChooser.PERIOD_MS) {
      return;
    } else if (this.#calmMs >= LevelChooser.CALM_MS) {
      this.#index = Math.max(this.#index - 1, 0);
    }
    const isLinkSlow = this.#index >= LevelChooser.FIRST_SLOW_LEVEL;
    if (isLinkSlow || period.encodingMs > 0.8 * LevelChooser.PERIOD_MS) {
      this.quality = isLinkSlow ? "slow-network" : "slow-computer";
      this.#warningMs = LevelChooser.WARNING_MS;
    } else if (this.#warningMs <= 0) {
      this.quality = "good";
    }
    this.#period = { ms: 0, congestedMs: 0, encodingMs: 0 };
  }
}
