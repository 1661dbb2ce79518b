// uplink.js - sends a presentation's records to the server as one byte stream, one request at a time.

/** @typedef {{bytes: number, ms: number}} Transfer what one request delivered, and how long it took */

class Uplink {
  static BODY_BYTES_MAX = 128 * 1024;
  static REQUEST_LIMIT_MS = 3000; // leaves time for a new connection before the source gives up
  static RETRY_MS = 100;
  static SOUND_WAIT_MS = 60; // for a frame to share a request with
  static SOUND_AGE_MAX_MS = 300; // The source would drop older sound.

  #path;
  #onAnswer;
  /** @type {MediaRecord[]} not yet part of the stream */
  #queue = [];
  #queuedAt = Infinity;
  /** The stream from #offset on. It cannot change, because the server may already have it. */
  #batch = new Uint8Array();
  #batchQueuedAt = Infinity;
  #offset = 0;
  /** Infinity during a request */
  #nextRequestAt = 0;

  /**
   * @param {string} path
   * @param {(answer: any, transfer: Transfer) => void} onAnswer also receives errors, after which the request is repeated
   */
  constructor(path, onAnswer) {
    this.#path = path;
    this.#onAnswer = onAnswer;
  }

  /** @param {MediaRecord} record */
  add(record) {
    this.#queue.push(record);
    this.#queuedAt = Math.min(this.#queuedAt, performance.now());
  }

  /**
   * How long the oldest record has waited for the server.
   * @param {number} now
   */
  backlogMs(now) {
    return Math.max(0, now - (this.#batch.length > 0 ? this.#batchQueuedAt : this.#queuedAt));
  }

  /** @param {number} now */
  flush(now) {
    if (now < this.#nextRequestAt) {
      return;
    }
    const isDue =
      now - this.#queuedAt >= Uplink.SOUND_WAIT_MS || this.#queue.some(({ type }) => type !== RECORD_TYPE.sound);
    if (this.#batch.length === 0 && isDue) {
      this.#formBatch(now);
    }
    if (this.#batch.length > 0) {
      this.#request();
    }
  }

  /** @param {number} now */
  #formBatch(now) {
    const records = this.#queue.filter(
      ({ type, timeMs }) => type !== RECORD_TYPE.sound || now - timeMs < Uplink.SOUND_AGE_MAX_MS,
    );
    this.#batch = new Uint8Array(records.reduce((size, { bytes }) => size + bytes.length, 0));
    let at = 0;
    for (const { bytes } of records) {
      this.#batch.set(bytes, at);
      at += bytes.length;
    }
    this.#batchQueuedAt = this.#queuedAt;
    this.#queue = [];
    this.#queuedAt = Infinity;
  }

  async #request() {
    this.#nextRequestAt = Infinity;
    const startedAt = performance.now();
    const body = this.#batch.slice(0, Uplink.BODY_BYTES_MAX).buffer;
    const answer = await api("PUT", `${this.#path}?offset=${this.#offset}`, body, Uplink.REQUEST_LIMIT_MS);
    const taken = (answer.offset ?? this.#offset) - this.#offset;
    this.#batch = this.#batch.subarray(taken);
    this.#offset += taken;
    this.#nextRequestAt = taken > 0 ? 0 : performance.now() + Uplink.RETRY_MS;
    this.#onAnswer(answer, { bytes: taken, ms: performance.now() - startedAt });
  }
}
