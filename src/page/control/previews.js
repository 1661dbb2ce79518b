// previews.js - gets the pictures of the sources whose frames are in view, and draws them (docs/control/previews.md).

/**
 * @typedef {{seconds: number | null, series: number | null, reason: string | null, text: string | null}} PreviewStatus
 * @typedef {{id: string, name: string, kind: string, preview: boolean | null, preview_status: PreviewStatus}} PreviewSource
 * @typedef {{series: number, picture: ImageBitmap | null, takenAt: number, dueAt: number}} Preview times are by Date.now(),
 *   which goes on while a tablet sleeps
 * @typedef {[rows: number, columns: number, row: number, column: number]} WallPart
 * @typedef {{sourceId: string | null, part: WallPart | null, isInView: boolean, drawn: ImageBitmap | null}} PreviewFrame
 */

const PREVIEW_TICK_MS = 500;
const PREVIEW_SOON_MS = 1500; // between requests while a picture is expected
const PREVIEW_POLL_MAX_MS = 20000; // the server stops 30 s after the last request
const PREVIEW_LIMIT_MS = 5000;
const PREVIEW_SOURCE_FAILURES = ["no-signal", "no-picture", "too-large", "failed"]; // the source was tried, and gave no picture

const previews = {
  /** @type {Map<string, Preview>} */
  bySource: new Map(),
  /** @type {Map<Element, PreviewFrame>} */
  frames: new Map(),
  /** @type {IntersectionObserver | null} */
  observer: null,
  timer: 0,
  isLoading: false,
};

/** @type {(id: string | null) => PreviewStatus | undefined} */
const previewStatus = (id) => model.sources.get(id)?.preview_status;

const hasPreviews = () =>
  sourceList().some((/** @type {PreviewSource} */ source) => source.preview_status.seconds !== null);

/**
 * Two pictures in a row have not come.
 * @param {PreviewStatus} status
 */
const staleAfterMs = ({ seconds }) => (2 * seconds + 10) * 1000;

/**
 * Null if the source can have none. Pictures of an earlier series are discarded.
 * @param {string | null} id
 */
function previewOf(id) {
  const series = model.status === "signed-out" ? null : previewStatus(id)?.series;
  const old = previews.bySource.get(id);
  if (old?.series !== series) {
    old?.picture?.close();
    previews.bySource.delete(id);
    if (series) {
      previews.bySource.set(id, { series, picture: null, takenAt: 0, dueAt: 0 });
    }
  }
  return previews.bySource.get(id) ?? null;
}

/**
 * "45 s" or "3 min" for a picture that is old, or whose source has since failed to give one; otherwise "".
 * @param {string | null} id
 */
function staleText(id) {
  const preview = previewOf(id);
  if (!preview?.picture) {
    return "";
  }
  const status = previewStatus(id);
  const seconds = Math.abs(Date.now() - preview.takenAt) / 1000;
  if (seconds * 1000 < staleAfterMs(status) && !PREVIEW_SOURCE_FAILURES.includes(status.reason)) {
    return "";
  }
  return seconds < 60
    ? `${Math.floor(seconds / 5) * 5 || Math.floor(seconds)} s`
    : seconds < 3600
      ? `${Math.floor(seconds / 60)} min`
      : `${Math.floor(seconds / 3600)} h`;
}

/**
 * What an empty frame says. Not "No picture": screens may receive a stream that does not reach the server.
 * @param {string | null} id
 */
function emptyText(id) {
  return previewStatus(id)?.reason || model.status !== "live" ? "No preview" : "Loading";
}

// ---- frames

function previewFrame() {
  const element = nest(make("span", "preview"), make("canvas"), nest(make("span", "preview-age"), glyph("waiting")));
  element.setAttribute("aria-hidden", "true");
  previews.observer ??= new IntersectionObserver((changes) => {
    for (const { target, isIntersecting } of changes.filter(
      (change) => change.target.isConnected && previews.frames.has(change.target),
    )) {
      const { sourceId, part } = Object.assign(previews.frames.get(target), { isInView: isIntersecting });
      showPreview(target, sourceId, part);
    }
    loadPreviews();
  });
  previews.observer.observe(element);
  previews.frames.set(element, { sourceId: null, part: null, isInView: false, drawn: null });
  previews.timer ||= setInterval(tickPreviews, PREVIEW_TICK_MS);
  return element;
}

/**
 * A canvas changes from one picture to the next without a blank frame.
 * @param {HTMLCanvasElement} canvas
 * @param {ImageBitmap} picture
 * @param {WallPart | null} part
 */
function drawPicture(canvas, picture, part) {
  const [rows, columns, row, column] = part ?? [1, 1, 1, 1];
  const [width, height] = [picture.width / columns, picture.height / rows];
  Object.assign(canvas, { width: picture.width, height: picture.height });
  canvas
    .getContext("2d")
    .drawImage(picture, (column - 1) * width, (row - 1) * height, width, height, 0, 0, canvas.width, canvas.height);
}

/**
 * The frame's parent gets data-preview="fresh" or "stale" while there is a picture.
 * @param {Element} element
 * @param {string | null} sourceId
 * @param {WallPart | null} part
 */
function showPreview(element, sourceId, part = null) {
  const state = previews.frames.get(element);
  const picture = previewOf(sourceId)?.picture ?? null;
  const age = staleText(sourceId);
  if (picture && (picture !== state.drawn || String(part) !== String(state.part))) {
    drawPicture(element.querySelector("canvas"), picture, part);
  }
  Object.assign(state, { sourceId, part, drawn: picture });
  element.classList.toggle("part", Boolean(part));
  element.classList.toggle("wide", Math.abs(picture?.width / picture?.height - 16 / 9) < 0.05);
  setAttribute(element, "data-empty", picture || !sourceId ? null : emptyText(sourceId));
  setAttribute(element.lastElementChild, "data-age", age || null);
  setAttribute(element.parentElement, "data-preview", picture && (age ? "stale" : "fresh"));
}

function refreshFrames() {
  for (const [element, { sourceId, part, isInView, drawn }] of previews.frames) {
    if (!element.isConnected) {
      previews.observer.unobserve(element);
      previews.frames.delete(element);
    } else if (isInView || !drawn !== !previewOf(sourceId)?.picture) {
      // the others get their new picture when they come into view
      showPreview(element, sourceId, part);
    }
  }
}

// ---- requests

/**
 * The part of a preview between its black bars, whose size is in a comment at the JPEG's start.
 * @param {Blob} jpeg
 */
async function contentOf(jpeg) {
  const [width, height] =
    /content=(\d+)x(\d+)/
      .exec(await jpeg.slice(0, 64).text())
      ?.slice(1)
      .map(Number) ?? [];
  const whole = await createImageBitmap(jpeg);
  if (!(
    width &&
    height &&
    width <= whole.width &&
    height <= whole.height &&
    width * height < whole.width * whole.height
  )) {
    return whole;
  }
  const evenHalf = (/** @type {number} */ bars) => 2 * Math.floor(bars / 4);
  return createImageBitmap(
    whole,
    evenHalf(whole.width - width),
    evenHalf(whole.height - height),
    width,
    height,
  ).finally(() => whole.close());
}

/**
 * Null if the server has no picture; undefined if it did not say.
 * @param {string} id
 * @returns {Promise<{picture: ImageBitmap, takenAt: number} | null | undefined>}
 */
async function fetchPreview(id) {
  const limit = new AbortController();
  const timer = setTimeout(() => limit.abort(), PREVIEW_LIMIT_MS);
  const askedAt = Date.now();
  try {
    const response = await fetch(`api/v1${pathOf("sources", id)}/preview`, { cache: "no-store", signal: limit.signal });
    const body = await response.blob();
    if (!response.ok) {
      return response.status === 404 ? null : undefined;
    }
    return { picture: await contentOf(body), takenAt: askedAt - 1000 * Number(response.headers.get("Age")) };
  } catch {
    return undefined;
  } finally {
    clearTimeout(timer);
  }
}

/** @param {string} id */
async function loadPreview(id) {
  const preview = previewOf(id);
  const answer = await fetchPreview(id);
  if (preview !== previewOf(id)) {
    answer?.picture.close();
    return;
  }
  if (answer !== undefined) {
    preview.picture?.close();
    Object.assign(preview, answer ?? { picture: null });
  }
  const { seconds, reason } = previewStatus(id);
  const untilNext = answer === undefined || reason ? 1000 * seconds : preview.takenAt + 1000 * seconds - Date.now();
  preview.dueAt = Date.now() + Math.min(Math.max(untilNext, PREVIEW_SOON_MS), PREVIEW_POLL_MAX_MS);
  refreshFrames();
}

// The source in view that has been due for longest. A time far ahead means that the clock was set back.
function duePreview() {
  const now = Date.now();
  const ids = new Set(
    [...previews.frames.values()]
      .filter(({ isInView }) => isInView)
      .map(({ sourceId }) => sourceId)
      .concat(frame.tabs.flatMap((tab) => tab.previewSources?.() ?? [])),
  );
  const dueAt = (/** @type {string} */ id) => previewOf(id).dueAt;
  return [...ids]
    .filter((id) => previewOf(id) && (dueAt(id) <= now || dueAt(id) > now + PREVIEW_POLL_MAX_MS))
    .sort((a, b) => dueAt(a) - dueAt(b))[0];
}

// One request at a time: a browser has only six connections to the server, and a switch needs one.
async function loadPreviews() {
  if (previews.isLoading) {
    return;
  }
  previews.isLoading = true;
  try {
    for (let id; !document.hidden && model.status === "live" && (id = duePreview());) {
      await loadPreview(id);
    }
  } finally {
    previews.isLoading = false;
  }
}

function tickPreviews() {
  if (!document.hidden) {
    refreshFrames();
    loadPreviews();
  }
}

// A source that recovers is not left waiting for the slower requests after a failure.
onChange((/** @type {string} */ what, /** @type {PreviewSource} */ source) => {
  const preview = what === "source" && previewOf(source.id);
  if (preview && !source.preview_status.reason) {
    preview.dueAt = Math.min(preview.dueAt, Date.now() + PREVIEW_SOON_MS);
  }
});
