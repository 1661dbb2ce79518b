// codecs.js - finds the video codec that this browser can encode without delay.

/** @typedef {{type: number, lines: number, options: {codec: string, avc?: AvcEncoderConfig}}} VideoCodec */

/** @type {VideoCodec[]} The source copies H.264, but must encode VP8 again. */
const VIDEO_CODECS = [
  { type: RECORD_TYPE.h264, lines: 1080, options: { codec: "avc1.42E028", avc: { format: "annexb" } } },
  { type: RECORD_TYPE.vp8, lines: 720, options: { codec: "vp8" } },
];

/** @param {number} lines */
const widthOfLines = (lines) => (lines * 16) / 9;

/**
 * @param {VideoCodec} codec
 * @param {{width: number, height: number}} size
 * @param {SendingLevel} level
 * @returns {VideoEncoderConfig}
 */
function encoderConfig(codec, size, level) {
  return {
    ...codec.options,
    ...size,
    bitrate: level.kbits * 1000,
    framerate: level.frameRate,
    latencyMode: "realtime",
  };
}

/**
 * Firefox accepts H.264, but holds many frames back. So a frame must return without a flush.
 * The first one is flushed, so that a slow start does not count.
 * @param {VideoCodec} codec
 * @returns {Promise<boolean>}
 */
async function returnsTestFrame(codec) {
  const START_LIMIT_MS = 20000;
  const frameLimitMs = codec === VIDEO_CODECS.at(-1) ? START_LIMIT_MS : 1000; // Load must not rule out the last one.
  const [width, height] = [640, 360];
  let onOutput = () => {};
  const encoder = new VideoEncoder({ output: () => onOutput(), error: () => {} });
  const expiry = (/** @type {number} */ ms) => new Promise((_, reject) => setTimeout(reject, ms));
  const encode = (/** @type {number} */ timestamp) => {
    const frame = new VideoFrame(new Uint8Array(width * height * 1.5), {
      format: "I420",
      codedWidth: width,
      codedHeight: height,
      timestamp,
    });
    encoder.encode(frame, { keyFrame: true });
    frame.close();
  };
  try {
    encoder.configure(encoderConfig(codec, { width, height }, SENDING_LEVELS[0]));
    encode(0);
    await Promise.race([encoder.flush(), expiry(START_LIMIT_MS)]);
    const output = new Promise((resolve) => {
      onOutput = () => resolve(true);
    });
    encode(1e6);
    return await Promise.race([output, expiry(frameLimitMs)]);
  } catch {
    return false;
  } finally {
    closeEncoder(encoder);
  }
}

/** @param {VideoEncoder} encoder has closed itself after an error */
function closeEncoder(encoder) {
  if (encoder.state !== "closed") {
    encoder.close();
  }
}

/** @type {Promise<VideoCodec | null> | undefined} */
let codecSearch;

function usableCodec() {
  codecSearch ??= (async () => {
    for (const codec of "VideoEncoder" in window ? VIDEO_CODECS : []) {
      if (await returnsTestFrame(codec)) {
        return codec;
      }
    }
    return null;
  })();
  return codecSearch;
}
