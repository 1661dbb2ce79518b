// uploads.js - sends files in pieces, one file per source at a time, whichever tab is shown.

/**
 * @typedef {object} Upload
 * @property {string} sourceId
 * @property {File} file
 * @property {"queued" | "sending" | "retrying" | "failed" | "cancelled" | "done"} state
 * @property {string | null} id the box's, once it has accepted the upload
 * @property {number} offset bytes that the box has confirmed
 * @property {number} pieceBytes
 * @property {number} bytesPerSecond 0 until it is measured
 * @property {string} problem
 */

const contentUploads = (() => {
  // A piece should take about a second on any link, because progress is known only between pieces.
  const PIECE = { leastBytes: 64 * 1024, firstBytes: 512 * 1024, mostBytes: 4 * 1024 * 1024, limitMs: 90000 };
  const RETRY_MS = 2000;

  /** @type {Set<Upload>} */
  const uploads = new Set();
  /** @type {Map<string, Promise<void>>} the end of each source's queue */
  const queues = new Map();

  /** @param {Upload} upload */
  const isActive = ({ state }) => ["queued", "sending", "retrying"].includes(state);

  /** @param {string} sourceId */
  const of = (sourceId) => [...uploads].filter((upload) => upload.sourceId === sourceId);

  /** @param {{error: string, reason?: string}} answer */
  const isTemporary = ({ error, reason }) => ["no-answer", "wait", "offline", "interrupted", "busy", "conflict"].includes(reason ?? error);

  /** @param {Upload} upload */
  async function sendPiece(upload) {
    const { sourceId, file, id, offset, pieceBytes } = upload;
    const start = performance.now();
    // Read first: fetch() would report an unreadable file as a network error.
    const piece = await file.slice(offset, offset + pieceBytes).arrayBuffer().catch(() => /** @type {ArrayBuffer} */ (null));
    if (!piece) {
      return pageError("it is a folder, or it was changed or moved during the upload. Choose the file again");
    }
    const answer = await api("PUT", `${contentPath(sourceId, "uploads", id)}?offset=${offset}`, piece, PIECE.limitMs);
    const rate = answer.error ? 0 : 1000 * piece.byteLength / Math.max(1, performance.now() - start);
    upload.bytesPerSecond = upload.bytesPerSecond ? 0.8 * upload.bytesPerSecond + 0.2 * rate : rate;
    upload.pieceBytes = Math.round(Math.max(PIECE.leastBytes, Math.min(rate, 2 * pieceBytes, PIECE.mostBytes)));
    return answer;
  }

  /**
   * Asks the box where to continue, and sends until the end or the first error. Resolves to the last answer.
   * @param {Upload} upload
   */
  async function sendRest(upload) {
    const { name, size, lastModified } = upload.file;
    let answer = await api("POST", contentPath(upload.sourceId, "uploads"), { name, bytes: size, stamp: String(lastModified) });
    upload.id = answer.error ? upload.id : answer.id;
    while (!answer.error && !answer.done && isActive(upload)) {
      Object.assign(upload, { state: "sending", offset: answer.offset });
      wantBatch();
      answer = await sendPiece(upload);
    }
    return answer;
  }

  /** @param {Upload} upload */
  async function run(upload) {
    const name = nameText(upload.file.name);
    while (isActive(upload)) {
      const answer = await sendRest(upload);
      if (answer.done) {
        say(isActive(upload) ? "Uploaded" : "Too late to cancel", `Added ${name} to ${sourceName(upload.sourceId)}.`, isActive(upload) ? "good" : "waiting");
        upload.state = "done";
      } else if (isActive(upload) && isTemporary(answer)) {
        Object.assign(upload, { state: "retrying", problem: sentence(answer.text) });
        wantBatch();
        await new Promise((resolve) => { setTimeout(resolve, RETRY_MS); });
      } else if (isActive(upload)) {
        Object.assign(upload, { state: "failed", problem: sentence(answer.text) });
        say("Not added: " + name, upload.problem, "bad");
      }
    }
    if (upload.state === "cancelled" && upload.id) {
      // If this fails, the box still lists the part, and its row can remove it.
      await api("DELETE", contentPath(upload.sourceId, "files", upload.id));
    }
    await contentTab.reload(upload.sourceId);
    if (upload.state !== "failed") {
      uploads.delete(upload);
    }
    wantRender();
  }

  /**
   * Also dismisses a failed upload. A piece that is on its way ends first.
   * @param {Upload} upload
   */
  function cancel(upload) {
    if (upload.state === "failed") {
      uploads.delete(upload);
    } else if (isActive(upload)) {
      upload.state = "cancelled";
    }
  }

  /**
   * @param {string} sourceId
   * @param {File} file
   */
  function add(sourceId, file) {
    const namesakes = of(sourceId).filter((other) => other.file.name === file.name);
    if (namesakes.some((other) => isActive(other) && other.file.size === file.size && other.file.lastModified === file.lastModified)) {
      return;
    }
    /** @type {Upload} */
    const upload = { sourceId, file, state: "queued", id: null, offset: 0, pieceBytes: PIECE.firstBytes, bytesPerSecond: 0, problem: "" };
    namesakes.filter(({ state }) => state === "failed").forEach(cancel);
    uploads.add(upload);
    queues.set(sourceId, Promise.resolve(queues.get(sourceId)).then(() => run(upload)));
    wantRender();
  }

  function badge() {
    const active = [...uploads].filter(isActive).length;
    const failed = [...uploads].filter(({ state }) => state === "failed").length;
    return active > 0 ? active + " left" : failed > 0 ? failed + " failed" : "";
  }

  addEventListener("beforeunload", (event) => {
    if ([...uploads].some(isActive)) {
      event.preventDefault();
      event.returnValue = true; // for Chrome before 119
    }
  });
  return { of, add, cancel, badge };
})();
