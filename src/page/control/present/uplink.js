// uplink.js - sends a presentation's records to the server as one byte stream, one request at a time.

/** @typedef {{bytes: number, ms: number}} Transfer what one request delivered, and its time beyond a round trip */

class Uplink {
  // Bodies grow while requests are quick, so that a long round trip does not limit the rate.
  static BODY_BYTES = 128 * 1024;
  static BODY_BYTES_MAX = 512 * 1024;
  static QUICK_MS = 800;
  static TRIP_ERROR_MS = 10; // Without this margin, a tiny request could prove any rate.
  static REQUEST_LIMIT_MS = 3000; // leaves time for a new connection before the source gives up
  static RETRY_MS = 100;
  static SOUND_WAIT_MS = 60; // for a frame to share a request with
  static SOUND_AGE_MAX_MS = 300; // plus a round trip; the source would drop older sound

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
  #bodyBytes = Uplink.BODY_BYTES;
  #trip = new RoundTrip();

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
   * How long the oldest record has waited for the server, without round trips: it needs its own request's, and
   * may have waited for the one before.
   * @param {number} now
   */
  backlogMs(now) {
    return Math.max(0, now - (this.#batch.length > 0 ? this.#batchQueuedAt : this.#queuedAt) - 2 * this.#trip.ms);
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
      ({ type, timeMs }) => type !== RECORD_TYPE.sound || now - timeMs < Uplink.SOUND_AGE_MAX_MS + this.#trip.ms,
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
    const isProbe = this.#trip.isProbeDue(startedAt);
    const body = this.#batch.slice(0, isProbe ? 1 : Math.min(this.#bodyBytes, Uplink.BODY_BYTES_MAX)).buffer;
    const answer = await api("PUT", `${this.#path}?offset=${this.#offset}`, body, Uplink.REQUEST_LIMIT_MS);
    const taken = (answer.offset ?? this.#offset) - this.#offset;
    const ms = performance.now() - startedAt;
    if (taken > 0) {
      this.#trip.noteRequest(startedAt, ms);
    }
    this.#trip.isInDoubt = this.backlogMs(performance.now()) > BACKLOG_MAX_MS;
    this.#bodyBytes = ms < Uplink.QUICK_MS ? Math.max(this.#bodyBytes, 2 * taken) : Uplink.BODY_BYTES;
    this.#batch = this.#batch.subarray(taken);
    this.#offset += taken;
    if (taken > 0 && this.#batch.length > 0) {
      // The rest costs every record one more round trip.
      this.#batchQueuedAt += this.#trip.ms;
      this.#queuedAt += this.#trip.ms;
    }
    this.#nextRequestAt = taken > 0 ? 0 : performance.now() + Uplink.RETRY_MS;
    this.#onAnswer(answer, { bytes: taken, ms: ms - Math.max(0, Math.min(ms, this.#trip.ms) - Uplink.TRIP_ERROR_MS) });
  }
}
