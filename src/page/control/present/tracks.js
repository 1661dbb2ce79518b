// tracks.js - reads the frames and samples of a shared tab, window or monitor, with times by performance.now().

const CAN_READ_TRACKS = "MediaStreamTrackProcessor" in window;

/**
 * Passes each item to `onItem`, which must close it, until the track ends.
 * Each track has a clock of its own. The item that arrived fastest gives its offset from the page's clock.
 * @template {VideoFrame | AudioData} Item
 * @param {MediaStreamTrack} track
 * @param {number} maxBufferSize how many items the browser keeps while the page is busy
 * @param {(item: Item, timeMs: number) => void} onItem
 */
async function readTrack(track, maxBufferSize, onItem) {
  const DRIFT_MAX = 0.001;
  const JUMP_MS = 1000;
  const reader = new MediaStreamTrackProcessor({ track, maxBufferSize }).readable.getReader();
  let offsetMs = Infinity;
  let readAt = 0;
  for (let next = await reader.read(); !next.done; next = await reader.read()) {
    const now = performance.now();
    const stampMs = next.value.timestamp / 1000;
    offsetMs += (now - readAt) * DRIFT_MAX;
    readAt = now;
    const ageMs = now - (stampMs + offsetMs);
    if (ageMs < 0 || ageMs > JUMP_MS) {
      offsetMs = now - stampMs;
    }
    onItem(next.value, stampMs + offsetMs);
  }
}

/**
 * For browsers that cannot read a track. They do not report when the picture changes, so this compares it.
 * @param {MediaStreamTrack} track
 * @param {(frame: VideoFrame, timeMs: number) => void} onFrame as for readTrack()
 * @returns {() => Promise<void>} looks at the picture once
 */
function trackSampler(track, onFrame) {
  const video = document.createElement("video");
  video.muted = true;
  video.srcObject = new MediaStream([track]);
  video.play().catch(() => {}); // The capture reports that no picture arrives.
  let [previous, pixels] = [new Int32Array(), new Int32Array()];
  return async () => {
    if (video.readyState < video.HAVE_CURRENT_DATA) {
      return;
    }
    const frame = new VideoFrame(video, { timestamp: 0 });
    const length = Math.ceil(frame.allocationSize() / pixels.BYTES_PER_ELEMENT);
    [previous, pixels] = [pixels, previous.length === length ? previous : new Int32Array(length)];
    await frame.copyTo(pixels);
    let same = 0;
    while (same < length && pixels[same] === previous[same]) {
      same++;
    }
    if (same < Math.max(length, previous.length)) {
      onFrame(frame, performance.now());
    } else {
      frame.close();
    }
  };
}

/**
 * Chromium labels a tab's frames as BT.709, but converts them with BT.601 unless it uses a GPU.
 * @param {MediaStreamTrack} track
 */
function mislabelsColours(track) {
  if (track.getSettings().displaySurface !== "browser") {
    return false;
  }
  const gpu = new OffscreenCanvas(1, 1).getContext("webgl", { failIfMajorPerformanceCaveat: true });
  gpu?.getExtension("WEBGL_lose_context")?.loseContext();
  return !gpu;
}
