// records.js - the records of a presentation (docs/api/presentation-records.md#records).

const RECORD_TYPE = { h264: 1, vp8: 2, sound: 3 };
const RECORD_MATRIX = { asEncoded: 0, bt709: 1, bt601: 6 };
const RECORD_HEADER_BYTES = 20;

/** @typedef {{type: number, timeMs: number, bytes: Uint8Array}} MediaRecord */

/**
 * @param {{type: number, detail: number, rate?: number, size: number, timeMs: number}} header
 * @param {(payload: DataView) => void} fill
 * @returns {MediaRecord}
 */
function mediaRecord({ type, detail, rate = 0, size, timeMs }, fill) {
  const bytes = new Uint8Array(RECORD_HEADER_BYTES + size);
  const header = new DataView(bytes.buffer);
  header.setUint16(0, type);
  header.setUint16(2, detail);
  header.setUint32(4, rate);
  header.setUint32(8, size);
  header.setBigUint64(12, BigInt(Math.round(timeMs * 1000)));
  fill(new DataView(bytes.buffer, RECORD_HEADER_BYTES));
  return { type, timeMs, bytes };
}
