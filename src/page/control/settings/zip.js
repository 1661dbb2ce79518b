// zip.js - writes an uncompressed ZIP64 archive (PKWARE's APPNOTE.TXT). Files stay blobs, which a browser can keep on disk.
const zipOf = (() => {
  const VERSION = 45;
  const MADE_ON_UNIX = 0x300; // unzip reads the names of other systems in a DOS code page
  const UTF8_NAMES = 0x800;
  const FILE_MODE = 0o100644;
  const IN_ZIP64 = -1;
  const SLICE_BYTES = 512 << 10; // a stream that always has data would freeze the page
  const CRC_TABLE = Int32Array.from({ length: 256 }, (_, byte) =>
    Array.from({ length: 8 }).reduce((/** @type {number} */ crc) => (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0), byte),
  );

  /** @type {(widths: string, ...values: number[]) => Uint8Array<ArrayBuffer>} little-endian; each digit is a value's size in bytes */
  const pack = (widths, ...values) =>
    Uint8Array.from(
      values.flatMap((value, at) => Array.from({ length: Number(widths[at]) }, (_, k) => Math.floor(value / 256 ** k))),
    );

  /** @param {Blob} blob */
  async function crcOf(blob) {
    let crc = -1;
    for (let start = 0; start < blob.size; start += SLICE_BYTES) {
      const bytes = new Uint8Array(await blob.slice(start, start + SLICE_BYTES).arrayBuffer());
      for (let at = 0; at < bytes.length; at++) {
        crc = CRC_TABLE[(crc ^ bytes[at]) & 255] ^ (crc >>> 8);
      }
    }
    return ~crc;
  }

  return async (/** @type {{path: string, blob: Blob}[]} */ files) => {
    const now = new Date();
    const time = (now.getHours() << 11) | (now.getMinutes() << 5);
    const day = ((now.getFullYear() - 1980) << 9) | ((now.getMonth() + 1) << 5) | now.getDate();
    const entries = [];
    const directory = [];
    let offset = 0;
    for (const { path, blob } of files) {
      const [name, crc] = [new TextEncoder().encode(path), await crcOf(blob)];
      const header = pack("222224442", VERSION, UTF8_NAMES, 0, time, day, crc, IN_ZIP64, IN_ZIP64, name.length);
      const sizes = pack("2288", 1, 16, blob.size, blob.size);
      const place = pack("22888", 1, 24, blob.size, blob.size, offset);
      const entry = new Blob(["PK\x03\x04", header, pack("2", sizes.length), name, sizes, blob]);
      const attributes = pack("222244", place.length, 0, 0, 0, FILE_MODE << 16, IN_ZIP64);
      directory.push("PK\x01\x02", pack("2", MADE_ON_UNIX | VERSION), header, attributes, name, place);
      entries.push(entry);
      offset += entry.size;
    }
    const { size } = new Blob(directory);
    const end = [
      ["PK\x06\x06", pack("822448888", 44, VERSION, VERSION, 0, 0, files.length, files.length, size, offset)],
      ["PK\x06\x07", pack("484", 0, offset + size, 1)],
      ["PK\x05\x06", pack("2222442", 0, 0, IN_ZIP64, IN_ZIP64, IN_ZIP64, IN_ZIP64, 0)],
    ];
    return new Blob([...entries, ...directory, ...end.flat()], { type: "application/zip" });
  };
})();
