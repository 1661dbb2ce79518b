// video.js - encodes the shared picture. The newest frame is kept, so only older ones are ever skipped.

class PictureEncoder {
  static REPEAT_MS = 200;
  // The gaps before the first repeats, for decoders that hold two frames back: see src/video/encoder/cadence.c.
  // The first is longer than a video's, so that no repeat delays its next frame.
  static FIRST_REPEATS_MS = [75, 25, ...Array(8).fill(100)];
  static SKIP_MAX_MS = 2000; // Sound alone can fill a link, but the source needs frames.
  static SIDE_MIN = 16;
  static PENDING_MAX = 2;
  static PENDING_LIMIT_MS = 1000; // An encoder may drop a frame without reporting it.

  #codec;
  #isMislabelled;
  #matrix = RECORD_MATRIX.asEncoded;
  #encoder;
  #config = "";
  /** @type {VideoFrame | null} */
  #frame = null;
  /** @type {number | null} when #frame was captured; null once it has been encoded */
  #capturedAt = null;
  #encodedAt = -Infinity;
  #repeats = 0;
  #nextAt = -Infinity;
  #timeMs = 0;
  /** @type {number[]} the timestamps of the frames in the encoder */
  #pending = [];
  #wantsKeyframe = true;
  #size = { width: 0, height: 0 };

  /**
   * @param {VideoCodec} codec
   * @param {boolean} isMislabelled frames that claim to be BT.709 are BT.601
   * @param {(record: MediaRecord, isKeyframe: boolean) => void} onRecord
   * @param {(error: Error) => void} onError
   */
  constructor(codec, isMislabelled, onRecord, onError) {
    this.#codec = codec;
    this.#isMislabelled = isMislabelled;
    this.#encoder = new VideoEncoder({
      output: (chunk) => {
        this.#pending = this.#pending.filter((timestamp) => timestamp > chunk.timestamp);
        const header = {
          type: codec.type,
          detail: this.#matrix,
          size: chunk.byteLength,
          timeMs: chunk.timestamp / 1000,
        };
        const record = mediaRecord(header, (payload) => chunk.copyTo(payload));
        onRecord(record, chunk.type === "key");
      },
      error: onError,
    });
  }

  /**
   * @param {VideoFrame | null} frame is closed by this object
   * @param {number} timeMs
   */
  replaceFrame(frame, timeMs) {
    this.#frame?.close();
    this.#frame = frame;
    this.#capturedAt = timeMs;
  }

  wantKeyframe() {
    this.#wantsKeyframe = true;
  }

  /** @param {number} now */
  isBusy(now) {
    const mayBeDropped = this.#encoder.encodeQueueSize === 0 && now - this.#encodedAt > PictureEncoder.PENDING_LIMIT_MS;
    return this.#pending.length >= PictureEncoder.PENDING_MAX && !mayBeDropped;
  }

  /** @param {number} now */
  isOverdue(now) {
    return now - this.#encodedAt > PictureEncoder.SKIP_MAX_MS;
  }

  /** @param {number} now */
  isReady(now) {
    return now >= this.#nextAt && !this.isBusy(now);
  }

  /**
   * Encodes the frame if it is new, or due to be repeated.
   * @param {number} now
   * @param {SendingLevel} level
   */
  encode(now, level) {
    const isRepeat = this.#capturedAt === null && !this.#wantsKeyframe;
    const gapMs = PictureEncoder.FIRST_REPEATS_MS[this.#repeats] ?? PictureEncoder.REPEAT_MS;
    if (!this.#frame || (isRepeat && now - this.#encodedAt < gapMs)) {
      return;
    }
    // Cropping an odd size keeps text sharper than scaling it.
    const { x, y, width, height } = this.#frame.visibleRect;
    const visibleRect = { x, y, width: width & ~1 || 1, height: height & ~1 || 1 };
    this.#configure(visibleRect, level);
    this.#matrix = this.#matrixOf(this.#frame);

    const intervalMs = 1000 / level.frameRate;
    this.#timeMs = Math.max(this.#capturedAt ?? now, now - PictureEncoder.REPEAT_MS, this.#timeMs + 1);
    const timestamp = Math.round(this.#timeMs * 1000);
    const frame = new VideoFrame(this.#frame, { visibleRect, timestamp, duration: Math.round(intervalMs * 1000) });
    this.#encoder.encode(frame, { keyFrame: this.#wantsKeyframe });
    frame.close();
    this.#pending.push(timestamp);
    this.#wantsKeyframe = false;
    this.#capturedAt = null;
    this.#encodedAt = now;
    this.#repeats = isRepeat ? this.#repeats + 1 : 0;
    // One frame may be early, so that a new slide does not wait after a repetition.
    this.#nextAt = Math.max(this.#nextAt + intervalMs, now);
  }

  /** @param {VideoFrame} frame */
  #matrixOf({ colorSpace }) {
    if (colorSpace.matrix === "rgb") {
      return RECORD_MATRIX.asEncoded;
    }
    return colorSpace.matrix === "bt709" && !this.#isMislabelled ? RECORD_MATRIX.bt709 : RECORD_MATRIX.bt601;
  }

  /**
   * The encoder scales each frame to the configured size.
   * @param {{width: number, height: number}} captured
   * @param {SendingLevel} level
   */
  #configure(captured, level) {
    const lines = Math.min(this.#codec.lines, level.lines);
    const scale = Math.min(1, widthOfLines(lines) / captured.width, lines / captured.height);
    const fit = (/** @type {number} */ side) => Math.max(PictureEncoder.SIDE_MIN, Math.round(side * scale) & ~1);
    const size = { width: fit(captured.width), height: fit(captured.height) };
    const config = encoderConfig(this.#codec, size, level);
    if (JSON.stringify(config) !== this.#config) {
      this.#wantsKeyframe ||= size.width !== this.#size.width || size.height !== this.#size.height;
      this.#size = size;
      this.#config = JSON.stringify(config);
      this.#encoder.configure(config);
    }
  }

  close() {
    this.replaceFrame(null, 0);
    closeEncoder(this.#encoder);
  }
}
