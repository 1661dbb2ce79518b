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
  { kbits: 200, lines: 540, frameRate: 5, sound: null },
];
const BACKLOG_MAX_MS = 200; // Beyond this, frames are skipped.

class LevelChooser {
  static PERIOD_MS = 2000;
  // Shares of a period during which frames were skipped:
  static TIGHT_SHARE = 0.25;
  static JAMMED_SHARE = 0.6;
  // After a tight period, the level rises only after a hold, which doubles whenever a rise does not last.
  static HOLD_MIN_MS = 4000;
  static HOLD_MAX_MS = 32000;
  static LASTING_MS = 10000;
  static TRIAL_HOLDS = 8; // Small requests understate a link, so after this many holds it rises without evidence.
  static WARNING_MS = 10000; // how long a warning outlasts its cause
  static FIRST_SLOW_INDEX = 2;
  // A single stall is an outage, which says nothing about the rate. A narrow link stalls again within LASTING_MS.
  static STALL_MS = 600;
  static RECOVERY_MS = 1000; // TCP starts slowly after an outage.

  #hasSound;
  #index = 0;
  #holdMs = LevelChooser.HOLD_MIN_MS;
  #period = LevelChooser.#emptyPeriod();
  // Times count from the start of the presentation.
  #now = 0;
  #loweredAt = 0;
  #raisedAt = 0;
  #warnedAt = 0;
  #deliveredAt = 0;
  #stalledAt = -Infinity;
  #earlierStallAt = -Infinity;
  /** What was queued before, at a higher level or in an outage, does not count against this level. */
  #countsFrom = 0;
  /** @type {SendingQuality} */
  quality = "good";

  /** @param {boolean} hasSound */
  constructor(hasSound) {
    this.#hasSound = hasSound;
  }

  static #emptyPeriod() {
    return { ms: 0, backlogMs: 0, encodingMs: 0, requestMs: 0, bytes: 0 };
  }

  get level() {
    return SENDING_LEVELS[this.#index];
  }

  /** @param {Transfer} transfer */
  noteTransfer({ bytes, ms }) {
    this.#period.bytes += bytes;
    this.#period.requestMs += ms;
    if (bytes > 0) {
      this.#deliveredAt = this.#now;
      this.#earlierStallAt = this.#stalledAt;
    }
  }

  /**
   * @param {number} ms the time since the last call
   * @param {number} backlogMs
   * @param {boolean} isEncoderBusy
   */
  advance(ms, backlogMs, isEncoderBusy) {
    this.#now += ms;
    this.#period.ms += ms;
    this.#period.encodingMs += isEncoderBusy ? ms : 0;
    if (Math.min(backlogMs, this.#now - this.#deliveredAt) > LevelChooser.STALL_MS) {
      this.#stalledAt = this.#now;
      if (this.#deliveredAt - this.#earlierStallAt > LevelChooser.LASTING_MS) {
        this.#period = LevelChooser.#emptyPeriod();
        this.#countsFrom = this.#now + LevelChooser.RECOVERY_MS;
      }
    }
    if (backlogMs > BACKLOG_MAX_MS && backlogMs < this.#now - this.#countsFrom) {
      this.#period.backlogMs += ms;
    }
    if (this.#period.ms >= LevelChooser.PERIOD_MS) {
      this.#chooseLevel();
      this.#chooseQuality();
      this.#period = LevelChooser.#emptyPeriod();
    }
  }

  /**
   * The best level that needs at most this share of the measured rate.
   * @param {number} share
   */
  #fittingIndex(share) {
    const linkKbits = (8 * this.#period.bytes) / Math.max(1, this.#period.requestMs);
    const soundKbits = (/** @type {SoundLimits} */ { channels, rate }) =>
      this.#hasSound ? (16 * channels * rate) / 1000 : 0;
    return SENDING_LEVELS.slice(0, -1).filter(({ kbits, sound }) => kbits + soundKbits(sound) > share * linkKbits)
      .length;
  }

  #chooseLevel() {
    const share = this.#period.backlogMs / this.#period.ms;
    const calmMs = this.#now - this.#loweredAt;
    const ampleIndex = this.#fittingIndex(0.6);
    // A large keyframe causes a backlog even on an ample link.
    if (share > LevelChooser.TIGHT_SHARE && ampleIndex > this.#index) {
      this.#lower(share > LevelChooser.JAMMED_SHARE);
    } else if (calmMs >= this.#holdMs) {
      const index = calmMs >= LevelChooser.TRIAL_HOLDS * this.#holdMs ? Math.max(this.#index - 1, 0) : ampleIndex;
      if (index < this.#index) {
        this.#index = index;
        this.#raisedAt = this.#now;
      }
    }
  }

  /**
   * The last level has no sound, so it is used only if the one above it jams.
   * @param {boolean} isJammed
   */
  #lower(isJammed) {
    const last = SENDING_LEVELS.length - 1;
    if (this.#index < last - 1) {
      this.#index = Math.min(Math.max(this.#index + 1, isJammed ? this.#fittingIndex(0.9) : 0), last - 1);
    } else if (isJammed) {
      this.#index = last;
    }
    if (this.#raisedAt > this.#loweredAt) {
      const hasLasted = this.#now - this.#raisedAt > LevelChooser.LASTING_MS;
      this.#holdMs = hasLasted ? LevelChooser.HOLD_MIN_MS : Math.min(2 * this.#holdMs, LevelChooser.HOLD_MAX_MS);
    }
    this.#loweredAt = this.#now;
    this.#countsFrom = this.#now;
  }

  #chooseQuality() {
    const isLinkSlow = this.#index >= LevelChooser.FIRST_SLOW_INDEX;
    if (isLinkSlow || this.#period.encodingMs / this.#period.ms > LevelChooser.JAMMED_SHARE) {
      this.quality = isLinkSlow ? "slow-network" : "slow-computer";
      this.#warnedAt = this.#now;
    } else if (this.#now - this.#warnedAt >= LevelChooser.WARNING_MS) {
      this.quality = "good";
    }
  }
}
