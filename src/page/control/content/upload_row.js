// upload_row.js - the row of a file that is on its way, was refused, or is only partly on the box.

/** @param {string} label */
function contentMeter(label) {
  const meter = make("progress", "content-meter");
  meter.setAttribute("aria-label", label);
  return meter;
}

const uploadRow = (() => {
  /** @typedef {{key: unknown, name: string, bytes: number, offset: number, state: Upload["state"] | "partial", text: string, end: () => unknown}} UploadView */

  /** @param {Upload} upload */
  function statusText({ state, file, offset, pieceBytes, bytesPerSecond, problem }) {
    const left =
      bytesPerSecond > 0 ? ` \u00b7 about ${runningTimeText((file.size - offset) / bytesPerSecond)} left` : "";
    switch (state) {
      case "queued":
        return "Waiting \u00b7 " + bytesText(file.size);
      case "retrying":
        return `Paused. ${problem} The upload resumes automatically.`;
      case "failed":
        return "Not added. " + problem;
      default:
        return offset + pieceBytes >= file.size
          ? "Checking the file"
          : `Uploading ${bytesText(offset)} of ${bytesText(file.size)}${left}`;
    }
  }

  /**
   * This page's uploads, and then those of other or closed pages.
   * @param {Playlist} playlist
   * @returns {UploadView[]}
   */
  function viewsOf(playlist) {
    const own = contentUploads.of(playlist.sourceId);
    const others = (playlist.listing?.uploads ?? []).filter(
      ({ name, bytes }) => !own.some(({ file }) => file.name === name && file.size === bytes),
    );
    /** @param {PartialFile} part */
    const askToDiscard = (part) =>
      openDialog(
        `Discard the upload of ${nameText(part.name)}?`,
        [
          make(
            "p",
            "",
            "The uploaded part will be deleted. If someone else is still uploading this file, their upload will stop.",
          ),
        ],
        "Discard",
        () => playlist.remove(part),
        "danger",
      );
    return [
      ...own
        .filter(({ state }) => state !== "cancelled")
        .map((upload) => ({
          ...upload,
          key: upload,
          name: upload.file.name,
          bytes: upload.file.size,
          text: statusText(upload),
          end: () => contentUploads.cancel(upload),
        })),
      ...others.map(
        (part) =>
          /** @type {UploadView} */ ({
            ...part,
            key: "part " + part.id,
            state: "partial",
            text: "Not finished. To resume, upload the same file again.",
            end: () => askToDiscard(part),
          }),
      ),
    ];
  }

  /** @param {UploadView} view */
  function create({ name, end }) {
    const parts = {
      picture: make("span", "file-picture"),
      title: make("b"),
      percent: make("b", "file-percent"),
      meter: contentMeter("Upload of " + nameText(name)),
      status: make("small"),
      close: iconButton("close", "", end, "icon file-remove"),
    };
    return nest(
      Object.assign(make("li", "file upload"), { parts }),
      parts.picture,
      nest(make("div", "file-words"), nest(make("p"), parts.title, parts.percent), parts.meter, parts.status),
      parts.close,
    );
  }

  /** @type {(row: HTMLElement & {parts: Record<string, HTMLElement>}, view: UploadView) => void} */
  function update(row, { name, bytes, offset, state, text }) {
    const { picture, title, percent, meter, status, close } = row.parts;
    const hasFailed = state === "failed";
    const share = offset / Math.max(bytes, 1);
    setAttribute(row, "data-state", state);
    setText(title, nameText(name));
    setParts(picture, hasFailed, () => [glyph(hasFailed ? "warning" : "upload")]);
    setText(percent, hasFailed ? "" : Math.floor(100 * share) + " %");
    setHidden(meter, hasFailed);
    setAttribute(meter, "value", share);
    setText(status, text);
    setAttribute(close, "aria-label", (hasFailed ? "Dismiss " : "Cancel the upload of ") + nameText(name));
  }

  return { viewsOf, create, update };
})();
