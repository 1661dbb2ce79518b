// round_trip.js - measures the round trip to the server. A probe has one byte, so the link's rate does not delay it.

class RoundTrip {
  static PROBE_GAP_MS = 2000;
  static MAX_MS = 400;

  ms = 0; // the shortest request from the last probe on
  isInDoubt = true; // at first, and after a backlog, which a longer round trip may have caused
  #probedAt = -Infinity;

  /** @param {number} now */
  isProbeDue(now) {
    return this.isInDoubt && now - this.#probedAt > RoundTrip.PROBE_GAP_MS;
  }

  /**
   * @param {number} startedAt of a successful request
   * @param {number} ms
   */
  noteRequest(startedAt, ms) {
    const isProbe = this.isProbeDue(startedAt);
    this.ms = Math.min(ms, isProbe ? RoundTrip.MAX_MS : this.ms);
    this.#probedAt = isProbe ? startedAt : this.#probedAt;
  }
}
