// file_row.js - the row of a file that is on the box.
const fileRow = (() => {
  const STEP_SECONDS = 5;
  const THUMBNAIL_RETRY_MS = 10000;

  /** @typedef {HTMLElement & {file: ContentFile, parts: Record<string, any>}} FileRow */

  /** @type {Promise<unknown>} */
  let lastThumbnail = Promise.resolve();

  /**
   * One at a time: a box has few connections, and uploads and edits need them too.
   * @param {HTMLElement} box
   * @param {string} src
   */
  function loadThumbnail(box, src) {
    lastThumbnail = lastThumbnail.then(async () => {
      const image = Object.assign(new Image(), { alt: "", draggable: false });
      if (box.isConnected) {
        image.src = src;
        await image.decode().then(
          () => box.replaceChildren(image),
          () => setTimeout(loadThumbnail, THUMBNAIL_RETRY_MS, box, src),
        );
      }
    });
  }

  /** @type {(playlist: Playlist, file: ContentFile) => void} */
  function askToRemove(playlist, file) {
    openDialog(
      `Remove ${nameText(file.name)}?`,
      [
        make("p", "", "The file will be deleted from the box."),
        make("p", "form-warning", fileTimes.lossText(playlist, file)),
      ],
      "Remove",
      () => playlist.remove(file),
      "danger",
    );
  }

  /** @type {(playlist: Playlist, file: ContentFile) => void} */
  const download = (playlist, file) => saveFromServer(contentPath(playlist.sourceId, "files", file.id, "download"));

  /** @type {(playlist: Playlist, file: ContentFile) => HTMLElement} */
  function secondsStepper(playlist, file) {
    const name = nameText(file.name);
    // The server checks the value.
    const input = savingField(inputOf({ inputMode: "numeric" }), (/** @type {any} */ text) =>
      playlist.edit(file, { seconds: text === "" ? null : /^\d{1,9}$/.test(text) ? Number(text) : text }),
    );
    /** @param {number} direction */
    const step = (direction) => {
      const round = direction > 0 ? Math.floor : Math.ceil;
      input.value = Math.max(1, (round((Number(input.value) || 0) / STEP_SECONDS) + direction) * STEP_SECONDS);
      input.dispatchEvent(new Event("change"));
    };
    input.setAttribute("aria-label", "Seconds for " + name);
    return nest(
      make("div", "file-seconds file-stepper"),
      make("small", file.pages > 1 ? "per-page" : "", file.pages > 1 ? "s per page" : "seconds"),
      repeating(iconButton("minus", "Less time for " + name, () => step(-1), "icon")),
      input,
      repeating(iconButton("plus", "More time for " + name, () => step(1), "icon")),
    );
  }

  /** @type {(playlist: Playlist, file: ContentFile) => HTMLElement} */
  function playSwitch(playlist, file) {
    const input = savingField(switchInput(), (/** @type {boolean} */ plays) => playlist.setPaused(file, !plays));
    input.setAttribute("aria-label", "Play " + nameText(file.name));
    return input;
  }

  /** @type {(file: ContentFile) => string[]} */
  function formatOf(file) {
    if (isRecoveredFile(file)) return ["Recovered file"];
    return file.pages
      ? ["PDF", count(file.pages, "page")]
      : [capitalised(file.kind), `${file.width} \u00d7 ${file.height}`];
  }

  /** @type {(playlist: Playlist, file: ContentFile) => FileRow} */
  function create(playlist, file) {
    const row = make("li", "file");
    const isVideo = file.kind === "video";
    const facts = [...formatOf(file), bytesText(file.bytes)].join(" \u00b7 ");
    const [picture, name, place] = [
      nest(make("span", "file-picture"), glyph(file.kind)),
      make("b", "", nameText(file.name)),
      make("span", "file-place"),
    ];
    const day = button("", () => fileTimes.ask(playlist, row.file), "plain file-day");
    const seconds = !isVideo
      ? secondsStepper(playlist, file)
      : nest(
          make("div", "file-seconds"),
          make("b", "", file.duration_ms ? runningTimeText(playlist.secondsOf(file)) : ""),
          make("small", "", "Whole video"),
        );
    loadThumbnail(picture, "api/v1" + contentPath(playlist.sourceId, "files", file.id, "picture"));
    const plays = playSwitch(playlist, file);
    row.parts = { place, day, plays, state: make("small", "file-state"), input: seconds.querySelector("input") };
    return nest(
      row,
      reorderHandle(playlist, file),
      place,
      picture,
      nest(make("div", "file-words"), name, make("small", "", facts), row.parts.state),
      nest(make("div", "file-times"), seconds, day),
      nest(make("span", "file-plays"), plays),
      iconButton("download", "Download " + nameText(file.name), () => download(playlist, file), "icon file-download"),
      iconButton("trash", "Remove " + nameText(file.name), () => askToRemove(playlist, row.file), "icon file-remove"),
    );
  }

  /** @type {(row: FileRow, playlist: Playlist, file: ContentFile, index: number) => void} */
  function update(row, playlist, file, index) {
    const { place, day, plays, state, input } = row.parts;
    setText(place, String(index + 1));
    setText(state, fileTimes.stateText(playlist, file));
    if (file !== row.file) {
      const lines = fileTimes.lines(file);
      setText(day, lines.join("\n") || "Any time");
      setAttribute(day, "aria-label", `${lines.join(", ") || "Any time"}: ${nameText(file.name)}`);
      setAttribute(
        row,
        "data-day",
        file.expired ? "past" : !file.plays_now ? "later" : lines.length > 0 ? "set" : null,
      );
      row.file = file;
    }
    setField(plays, !file.paused);
    if (input) {
      setField(input, String(playlist.secondsOf(file) ?? ""));
    }
  }

  return { create, update };
})();
