// capture.js - shares a tab, window or monitor, and sends it to a Laptop source (docs/reference/presenting.md).

/**
 * @typedef {object} CaptureListener
 * @property {(answer: any) => void} onAnswer
 * @property {(quality: SendingQuality) => void} onQuality called on each change; it begins as "good"
 * @property {() => void} onInterrupted called repeatedly while send() may continue with a new presentation
 * @property {(text: string | null) => void} onEnd null: the user stopped sharing with the browser's own button
 */

/** @returns {Promise<string | null>} why this browser cannot present */
async function captureObstacle() {
  if (!isSecureContext) {
    return "Browsers share their screen only over HTTPS. Open this page at its https:// address.";
  }
  if (!navigator.mediaDevices?.getDisplayMedia) {
    return "This browser cannot share its screen. Use Chrome or Firefox on a laptop or desktop computer.";
  }
  return (await usableCodec()) ? null : "This browser cannot encode video. Use a current version of Chrome or Firefox.";
}

function canCaptureSound() {
  return CAN_READ_TRACKS;
}

/**
 * Opens the browser's picker. Call it from a click, after captureObstacle().
 * @returns {Promise<Capture | null>} once a frame has been encoded; null if the user has cancelled
 */
async function openCapture() {
  const codec = await usableCodec();
  const options = {
    video: {
      width: { max: widthOfLines(codec.lines) },
      height: { max: codec.lines },
      frameRate: SENDING_LEVELS[0].frameRate,
    },
    audio: canCaptureSound() && {
      echoCancellation: false,
      noiseSuppression: false,
      autoGainControl: false,
      suppressLocalAudioPlayback: true, // The screens play it later, which would be an echo.
    },
    selfBrowserSurface: "exclude",
    surfaceSwitching: "include",
  };
  const stream = await navigator.mediaDevices.getDisplayMedia(options).catch((error) => {
    // Only Chromium's message distinguishes the system's refusal from the user's.
    if (error.name !== "NotAllowedError" || /system/.test(error.message)) {
      throw new Error(
        `The browser could not share the screen (${error.message}). Allow it to record the screen in the system's settings.`,
      );
    }
  });
  if (!stream) {
    return null;
  }
  return new Promise((resolve, reject) => {
    const capture = new Capture(stream, codec, {
      onReady: () => resolve(capture),
      onEnd: (text) => (text ? reject(new Error(text)) : resolve(null)),
    });
  });
}

class Capture {
  static TICK_MS = 20;
  static FIRST_FRAME_LIMIT_MS = 30000;
  static SILENCE_LIMIT_MS = 6000; // By then, the source has ended the presentation.
  static RESUME_LIMIT_MS = 30000;
  static PAUSE_MS = 2000; // A page that stood still for this long may have been asleep.
  static SOUND_BLOCKS_MAX = 50;
  static ASLEEP_TEXT = "This computer was asleep or not responding. Present again to continue.";

  /** @type {"opening" | "ready" | "starting" | "sending" | "interrupted" | "closed"} "starting" awaits a keyframe */
  #state = "opening";
  #stream;
  #picture;
  #sound = new SoundPacker();
  #levels;
  #ticker = new Worker("ticker.js");
  /** @type {(() => Promise<void>) | undefined} */
  #sample;
  /** @type {Uplink | undefined} */
  #uplink;
  /** @type {Partial<CaptureListener> & {onReady?: () => void}} */
  #listener;
  /** @type {string | null | undefined} */
  #endText;
  // These use the wall clock, because performance.now() can stand still while a laptop sleeps.
  #steppedAt = Date.now();
  #answeredAt = Date.now();
  #wokeAt = -Infinity;

  /**
   * @param {MediaStream} stream
   * @param {VideoCodec} codec
   * @param {{onReady: () => void, onEnd: CaptureListener["onEnd"]}} listener applies until send()
   */
  constructor(stream, codec, listener) {
    const [video] = stream.getVideoTracks();
    const [audio] = stream.getAudioTracks();
    const fail = this.#fail.bind(this);
    this.hasSound = Boolean(audio);
    this.#levels = new LevelChooser(this.hasSound);
    this.#stream = stream;
    this.#listener = listener;
    this.#picture = new PictureEncoder(codec, mislabelsColours(video), this.#handleEncoded.bind(this), fail);
    video.addEventListener("ended", () => this.#end(null));
    if (CAN_READ_TRACKS) {
      readTrack(video, 1, this.#handleFrame.bind(this)).catch(fail);
    } else {
      this.#sample = trackSampler(video, this.#handleFrame.bind(this));
    }
    if (audio) {
      readTrack(audio, Capture.SOUND_BLOCKS_MAX, this.#handleSound.bind(this)).catch(fail);
    }
    this.#ticker.addEventListener("error", () => this.#loseServer());
    this.#ticker.addEventListener("message", () => this.#tick());
    this.#tick();
  }

  get soundState() {
    const shared = this.#levels.level.sound ? "sent" : "dropped";
    return this.hasSound ? shared : "none";
  }

  /**
   * @param {string} path of the presentation, as for api()
   * @param {CaptureListener} listener
   */
  send(path, listener) {
    this.#step();
    if (this.#state === "ready" || this.#state === "interrupted") {
      const uplink = new Uplink(path, (...result) => uplink === this.#uplink && this.#handleAnswer(...result));
      this.#state = "starting";
      this.#listener = listener;
      this.#uplink = uplink;
      this.#answeredAt = Date.now();
      this.#picture.wantKeyframe();
    } else if (this.#endText !== undefined) {
      queueMicrotask(() => listener.onEnd(this.#endText));
    }
  }

  close() {
    this.#state = "closed";
    this.#uplink = undefined;
    this.#listener = {};
    this.#ticker.terminate();
    this.#stream.getTracks().forEach((track) => track.stop());
    this.#picture.close();
  }

  /** @param {{error: string, text: string, retryAfter?: string}} answer of a failed request */
  endIfRefused({ error, text, retryAfter }) {
    if (error === "sign-in") {
      this.#end("You were signed out. Sign in, then present again.");
    } else if (!["no-answer", "server", "wait"].includes(error) && !retryAfter) {
      this.#end(sentence(text));
    }
  }

  /** @param {string | null} text */
  #end(text) {
    const listener = this.#listener;
    this.#endText = text;
    this.close();
    listener.onEnd?.(text);
  }

  /** @param {Error} error */
  #fail(error) {
    this.#end(`The browser could not encode what you share (${error.message}). Present again, or use another browser.`);
  }

  #interrupt() {
    this.#state = "interrupted";
    this.#uplink = undefined;
  }

  #loseServer() {
    this.#end("The connection to the server was lost. Check the network, then present again.");
  }

  /**
   * @param {VideoFrame} frame
   * @param {number} timeMs
   */
  #handleFrame(frame, timeMs) {
    if (this.#state === "closed") {
      frame.close();
      return;
    }
    this.#picture.replaceFrame(frame, timeMs);
    this.#step();
  }

  /**
   * @param {AudioData} block
   * @param {number} timeMs
   */
  #handleSound(block, timeMs) {
    const limits = this.#levels.level.sound;
    if (this.#state === "sending" && limits) {
      this.#uplink.add(this.#sound.pack(block, timeMs, limits));
    }
    block.close();
  }

  /**
   * @param {MediaRecord} record
   * @param {boolean} isKeyframe
   */
  #handleEncoded(record, isKeyframe) {
    if (this.#state === "opening") {
      this.#state = "ready";
      this.#listener.onReady();
    } else if (this.#state === "sending" || (this.#state === "starting" && isKeyframe)) {
      this.#state = "sending";
      this.#uplink.add(record);
      this.#step();
    }
  }

  /**
   * @param {any} answer
   * @param {Transfer} transfer
   */
  #handleAnswer(answer, transfer) {
    this.#levels.noteTransfer(transfer);
    if (answer.ended?.reason === "silent") {
      this.#interrupt();
    } else if (answer.ended) {
      this.#end(sentence(answer.ended.text));
    } else if (!answer.error) {
      this.#answeredAt = Date.now();
      if (answer.keyframe) {
        this.#picture.wantKeyframe();
      }
      this.#step();
      this.#listener.onAnswer?.(answer);
    } else {
      this.endIfRefused(answer);
    }
  }

  async #tick() {
    await this.#sample?.().catch((error) => this.#fail(error));
    this.#ticker.postMessage(Capture.TICK_MS);
    this.#step();
    if (this.#state === "sending") {
      // A late tick counts as one tick: a busy page says nothing about the network.
      const now = performance.now();
      const before = this.#levels.quality;
      this.#levels.advance(Capture.TICK_MS, this.#uplink.backlogMs(now), this.#picture.isBusy(now));
      if (this.#levels.quality !== before) {
        this.#listener.onQuality(this.#levels.quality);
      }
    } else if (this.#state === "interrupted") {
      this.#listener.onInterrupted();
    }
  }

  // Only this sends, so that nothing leaves after a sleep.
  #step() {
    const pausedMs = Date.now() - this.#steppedAt;
    const waitedMs = Date.now() - this.#answeredAt;
    this.#steppedAt = Date.now();
    this.#wokeAt = pausedMs > Capture.PAUSE_MS ? Date.now() : this.#wokeAt;
    if (this.#state === "opening") {
      if (waitedMs > Capture.FIRST_FRAME_LIMIT_MS) {
        this.#end(
          "The browser delivered no picture. Check that the shared window is not minimized, then present again.",
        );
      } else {
        this.#encode();
      }
    } else if (this.#state === "interrupted") {
      // An answer from before a sleep can be delivered after it.
      if (this.#wokeAt > this.#answeredAt - Capture.PAUSE_MS) {
        this.#end(Capture.ASLEEP_TEXT);
      } else if (waitedMs > Capture.RESUME_LIMIT_MS) {
        this.#loseServer();
      }
    } else if (this.#state === "starting" || this.#state === "sending") {
      if (pausedMs > Capture.SILENCE_LIMIT_MS) {
        this.#end(Capture.ASLEEP_TEXT);
      } else if (waitedMs > Capture.SILENCE_LIMIT_MS && this.#uplink.backlogMs(performance.now()) === 0) {
        this.#fail(new Error("its encoder has stalled"));
      } else if (waitedMs > Capture.SILENCE_LIMIT_MS) {
        this.#interrupt();
      } else {
        this.#uplink.flush(performance.now());
        if (this.#uplink.backlogMs(performance.now()) <= BACKLOG_MAX_MS || this.#picture.isOverdue(performance.now())) {
          this.#encode();
        }
      }
    }
  }

  #encode() {
    const now = performance.now();
    if (!this.#picture.isReady(now)) {
      return;
    }
    try {
      this.#picture.encode(now, this.#levels.level);
    } catch (error) {
      this.#fail(/** @type {Error} */ (error));
    }
  }
}
