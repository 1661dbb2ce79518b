// uploads.js - sends files in pieces, one file per source at a time, whichever tab is shown.

/**
 * @typedef {object} Upload
 * @property {string} sourceId
 * @property {File} file
 * @property {"queued" | "sending" | "retrying" | "failed" | "cancelled" | "done"} state
 * @property {string | null} id the box's, once it has accepted the upload
 * @property {number} offset of the next piece
 * @property {number} pieces sent so far
 * @property {boolean} confirmsAll after an error, whose cause may have been in an unconfirmed piece
 * @property {number} pieceBytes
 * @property {number} bytesPerSecond 0 until it is measured
 * @property {string} problem
 * @property {string[]} [replaces] the IDs of the files and uploads that it may replace, once the box's list has been checked
 * @property {ClashChoice} [choice] made in advance, for a name that is taken
 * @property {Promise<void>} [ended]
 */

const contentUploads = (() => {
  // A piece should take about a second on any link, because progress is known only between pieces.
  const PIECE = { leastBytes: 64 * 1024, firstBytes: 512 * 1024, mostBytes: 4 * 1024 * 1024, limitMs: 90000 };
  const CONFIRM_EVERY = 16; // other pieces do not wait for the box, so both hops work at once
  const RETRY_MS = 2000;
  const TEMPORARY_ERRORS = new Map([
    ["no-answer", "No connection to the server."],
    ["box-offline", "The box is offline."],
    ["wait", "The box is busy."],
  ]);

  /** @type {Set<Upload>} */
  const uploads = new Set();
  /** @type {Map<string, Promise<void>>} the end of each source's queue */
  const queues = new Map();

  /** @param {Upload} upload */
  const isActive = ({ state }) => ["queued", "sending", "retrying"].includes(state);

  /** @param {string} sourceId */
  const of = (sourceId) => [...uploads].filter((upload) => upload.sourceId === sourceId);

  /** @type {(sourceId: string, file: File) => Upload} */
  const create = (sourceId, file) => ({
    sourceId,
    file,
    state: "queued",
    id: null,
    offset: 0,
    pieces: 0,
    confirmsAll: false,
    pieceBytes: PIECE.firstBytes,
    bytesPerSecond: 0,
    problem: "",
  });

  /** @type {(upload: Upload, path: string) => Promise<any>} */
  async function sendPiece(upload, path) {
    const { file, id, offset, pieceBytes } = upload;
    const start = performance.now();
    // Read first: fetch() would report an unreadable file as a network error.
    const piece = await file
      .slice(offset, offset + pieceBytes)
      .arrayBuffer()
      .catch(() => /** @type {ArrayBuffer} */ (null));
    if (!piece) {
      return pageError("it is a folder, or it was changed or moved during the upload. Choose the file again");
    }
    const waits = upload.confirmsAll || upload.pieces % CONFIRM_EVERY === 0 || offset + pieceBytes >= file.size;
    const answer = await api(
      "PUT",
      `${path}/${encodeURIComponent(id)}?wait=${Number(waits)}&offset=${offset}`,
      piece,
      PIECE.limitMs,
    );
    upload.pieces++;
    upload.confirmsAll ||= Boolean(answer.error);
    const rate = answer.error ? 0 : (1000 * piece.byteLength) / Math.max(1, performance.now() - start);
    upload.bytesPerSecond = upload.bytesPerSecond ? 0.8 * upload.bytesPerSecond + 0.2 * rate : rate;
    upload.pieceBytes = Math.round(Math.max(PIECE.leastBytes, Math.min(rate, 2 * pieceBytes, PIECE.mostBytes)));
    return answer;
  }

  /**
   * Creates the upload on the box, or learns where it continues.
   * @param {Upload} upload
   * @param {string} path
   */
  async function begin(upload, path) {
    const { name, size, lastModified } = upload.file;
    const answer = await api("POST", path, { name, bytes: size, stamp: String(lastModified) });
    upload.id = answer.id ?? upload.id;
    return answer;
  }

  /**
   * A file that was completed unnoticed may have replaced another, so it stays. If this fails, the part gets a row.
   * @param {Upload} upload
   */
  async function discardPart({ sourceId, id }) {
    const listing = await api("GET", contentPath(sourceId, "files"));
    if (listing.uploads?.some((/** @type {PartialFile} */ part) => part.id === id)) {
      await api("DELETE", contentPath(sourceId, "files", id));
    }
  }

  /** @type {(upload: Upload, renamed: File) => Promise<{offset: number}>} */
  async function restart(upload, renamed) {
    await discardPart(upload);
    Object.assign(upload, { file: renamed, id: null, pieces: 0, replaces: undefined });
    return { offset: 0 };
  }

  /**
   * An unanswered piece is repeated. If it had arrived, the box reports a conflict, or that the file is complete.
   * @param {Upload} upload
   * @param {string} path of the uploads, in the API
   */
  async function advance(upload, path) {
    const sent = upload.id && (await sendPiece(upload, path));
    return sent && sent.reason !== "conflict" ? sent : begin(upload, path);
  }

  /**
   * Asks before the upload replaces anything. The box lists the upload by now, so of two at once, at least one sees the other.
   * The last piece checks again, for a file that has arrived since. Resolves to null if the next piece may go.
   * @param {Upload} upload
   * @returns {Promise<any>}
   */
  async function settleName(upload) {
    const { sourceId, file, id, offset, pieceBytes, replaces } = upload;
    if (!id || (replaces && offset + pieceBytes < file.size)) {
      return null;
    }
    const listing = await api("GET", contentPath(sourceId, "files"));
    if (listing.error) {
      return listing;
    }
    const renamed = withKnownName(file, listing); // its namesake may have arrived since it was chosen
    if (renamed !== file) {
      return restart(upload, renamed);
    }
    const namesakes = idsOf(
      [...listing.files, ...(replaces ? [] : listing.uploads)].filter(
        (other) => other.name === file.name && other.id !== id,
      ),
    );
    let choice = namesakes.every((other) => replaces?.includes(other)) ? "replace" : upload.choice;
    if (!choice && isActive(upload)) {
      const waiting = of(sourceId).filter((other) => other !== upload && other.state === "queued");
      const given = await askAboutClash(upload, waiting.length > 0);
      choice = given.choice;
      waiting.forEach((other) => {
        other.choice = given.isForAll ? given.choice : other.choice;
      });
    }
    if (choice === "replace" && isActive(upload)) {
      upload.replaces = [...(replaces ?? []), ...namesakes];
      return null;
    }
    if (choice === "keep" && isActive(upload)) {
      upload.choice = choice;
      return restart(upload, withFreeName(file, listing));
    }
    cancel(upload);
    return { offset: 0 };
  }

  /** @param {Upload} upload */
  async function run(upload) {
    while (isActive(upload)) {
      const answer = (await settleName(upload)) ?? (await advance(upload, contentPath(upload.sourceId, "uploads")));
      const name = nameText(upload.file.name);
      wantBatch();
      if (answer.done) {
        if (!frame.said?.offers.length) {
          // keep a switch's Undo
          say(
            isActive(upload) ? "Uploaded" : "Too late to cancel",
            `${upload.replaces?.length ? `Replaced ${name} in` : `Added ${name} to`} ${sourceName(upload.sourceId)}.`,
            isActive(upload) ? "good" : "waiting",
          );
        }
        upload.state = "done";
      } else if (isActive(upload) && !answer.error) {
        Object.assign(upload, { state: "sending", offset: answer.offset });
      } else if (isActive(upload) && TEMPORARY_ERRORS.has(answer.error)) {
        Object.assign(upload, { state: "retrying", problem: TEMPORARY_ERRORS.get(answer.error) });
        await new Promise((resolve) => {
          setTimeout(resolve, RETRY_MS);
        });
      } else if (isActive(upload)) {
        Object.assign(upload, { state: "failed", problem: sentence(answer.text) });
        say("Not added: " + name, upload.problem, "bad");
      }
    }
    const isEmptyFailure = upload.state === "failed" && upload.offset === 0; // a folder, for example
    if ((upload.state === "cancelled" || isEmptyFailure) && upload.id) {
      await discardPart(upload);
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
   * @returns {Upload} a new one, unless this file is on its way
   */
  function add(sourceId, file) {
    const namesakes = of(sourceId).filter((other) => other.file.name === file.name);
    const running = namesakes.find(
      (other) => isActive(other) && other.file.size === file.size && other.file.lastModified === file.lastModified,
    );
    if (running) {
      return running;
    }
    const upload = create(sourceId, file);
    namesakes.filter(({ state }) => state === "failed").forEach(cancel);
    uploads.add(upload);
    upload.ended = Promise.resolve(queues.get(sourceId)).then(() => run(upload));
    queues.set(sourceId, upload.ended);
    wantRender();
    return upload;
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
  return { of, add, cancel, badge, create, advance, TEMPORARY_ERRORS };
})();
