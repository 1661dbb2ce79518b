// tab.js - the Content tab: the images and videos of one source, and the ways to add more.
const contentTab = (() => {
  const REFRESH_MS = 10000; // for other people's changes, and a box that comes back

  /** @type {Record<string, any>} */
  const view = {};
  /** @type {Playlist | null} null while another tab is shown */
  let playlist = null;

  /** @param {FileList} files */
  function upload(files) {
    [...files]
      .sort((a, b) => natural(a.name, b.name))
      .forEach((file) => contentUploads.add(view.sourceId, withKnownName(file, playlist?.listing ?? {})));
    requestAnimationFrame(() => view.list.lastElementChild?.scrollIntoView({ block: "nearest" }));
  }

  /**
   * The whole window takes files, because a browser leaves the page for a file that is dropped beside its target.
   * @param {DragEvent} event
   */
  function handleDrag(event) {
    if (playlist && event.dataTransfer.types.includes("Files")) {
      event.preventDefault();
      view.drop.classList.toggle("ready", event.type === "dragover");
      if (event.type === "drop") {
        upload(event.dataTransfer.files);
      }
    }
  }

  /** @type {(root: HTMLElement, head: {tools: HTMLElement}) => void} */
  function build(root, { tools }) {
    const chooser = inputOf({
      type: "file",
      id: "content-chooser",
      multiple: true,
      accept: "image/*,video/*,.pdf,.heic,.heif,.avif,.mkv,.ts",
      hidden: true,
    });
    chooser.addEventListener("change", () => {
      upload(chooser.files);
      chooser.value = "";
    });
    Object.assign(view, {
      sources: segments("Sources", "pills"),
      notice: noticeBox(),
      lost: noticeBox(),
      recovered: noticeBox(),
      gap: noticeBox(),
      end: noticeBox(),
      list: make("ol", "file-list"),
      empty: make("p", "device-none quiet"),
    });
    view.head = nest(
      make("div", "file-head"),
      ...["Order", "File", "Seconds", "Times", "Play"].map((title) => make("span", "", title)),
    );
    view.drop = nest(
      button("", () => chooser.click(), "plain file-drop"),
      glyph("upload"),
      nest(
        make("span"),
        make("b", "", "Drop images, PDFs and videos here"),
        make("small", "", "Each file joins the loop when its upload is complete."),
      ),
    );
    view.notice.setAttribute("role", "status");
    view.list.setAttribute("aria-label", "Files");
    view.list.tabIndex = 0; // it scrolls
    nest(
      tools,
      view.sources,
      iconButton("upload", "Upload", () => chooser.click(), "primary"),
      chooser,
    );
    view.lost.classList.add("lost-files");
    nest(
      root,
      view.notice,
      view.lost,
      view.recovered,
      view.end,
      view.gap,
      nest(make("div", "card device-card"), view.head, view.list, view.empty),
      view.drop,
      contentPanel.build(),
    );
    /** @type {const} */ (["dragover", "dragleave", "drop"]).forEach((type) => addEventListener(type, handleDrag));
  }

  /** @param {Playlist} shown */
  async function keepCurrent(shown) {
    if (shown === playlist) {
      await (model.status === "live" && shown.load());
      setTimeout(keepCurrent, REFRESH_MS, shown);
    }
  }

  /** @param {string | undefined} sourceId */
  function open(sourceId) {
    view.list.replaceChildren();
    playlist = sourceId ? new Playlist(sourceId) : null;
    if (playlist) {
      view.sourceId = sourceId;
      keepCurrent(playlist);
    }
  }

  function renderList() {
    const rows = [
      ...playlist.files.map((file, index) => ({ key: file.id + file.name, index, stored: file })), // recovery renames a file
      ...uploadRow.viewsOf(playlist),
    ];
    const isReadOnly = Boolean(playlist.problem) || model.status !== "live";
    setRows(
      view.list,
      rows,
      (/** @type {any} */ item) => item.key,
      (/** @type {any} */ item) => (item.stored ? fileRow.create(playlist, item.stored) : uploadRow.create(item)),
      (/** @type {any} */ row, /** @type {any} */ item) =>
        item.stored ? fileRow.update(row, playlist, item.stored, item.index) : uploadRow.update(row, item),
    );
    for (const control of view.list.querySelectorAll(".file:not(.upload) :is(button, input)")) {
      setAttribute(control, "disabled", isReadOnly ? "" : null);
    }
    [view.head, view.list].forEach((part) => setHidden(part, rows.length === 0));
    setHidden(view.empty, rows.length > 0);
    setText(
      view.empty,
      playlist.listing
        ? "No files yet. Select Upload to add images, PDFs and videos."
        : playlist.problem
          ? ""
          : "Loading the files.",
    );
  }

  function askToForgetLost() {
    const shown = playlist;
    openDialog(
      "Forget the lost files?",
      [make("p", "", "Their names, order and times are discarded.")],
      "Forget",
      async () => {
        let answer = {};
        for (const file of shown.listing.lost) {
          answer = await shown.remove(file);
        }
        return answer;
      },
      "danger",
    );
  }

  function render() {
    const sources = contentSources();
    const sourceId = [addressPart(), view.sourceId].find((id) => model.sources.get(id)?.content) ?? sources[0].id;
    if (sourceId !== playlist?.sourceId) {
      open(sourceId);
    }
    renderSegments(
      view.sources,
      sources.map(({ id }) => ({ id, title: sourceName(id) })),
      sourceId,
      (id) => {
        location.hash = contentHref(id);
      },
    );
    if (addressPart() && addressPart() !== sourceId) {
      setNotice(view.notice, "info", "That source is not available", `These are the files of ${sourceName(sourceId)}.`);
    } else {
      setNotice(view.notice, "amber", playlist.problem && "Cannot load the files", playlist.problem);
    }
    const lost = (playlist.listing?.lost ?? []).map(({ name }) => nameText(name));
    setNotice(
      view.lost,
      "amber",
      lost.length > 0 && `${count(lost.length, "file was", "files were")} lost with the old box`,
      `An admin can restore them under Settings > Backup. An upload with the same name also gets order and times back: ${lost.join(", ")}`,
      { text: "Forget them", act: askToForgetLost },
    );
    const recovered = playlist.files.filter(isRecoveredFile).length;
    setNotice(
      view.recovered,
      "amber",
      recovered > 0 && `The playlist was lost; ${count(recovered, "file was", "files were")} recovered`,
      "Their names, order, days and hours are gone. Set their times again, or upload the originals and remove these.",
    );
    fileTimes.renderGaps(view.gap, view.end, playlist.listing);
    renderList();
    contentPanel.render(playlist);
  }

  /** @param {string} sourceId */
  const reload = (sourceId) => (playlist?.sourceId === sourceId ? playlist.load() : null);

  onChange((/** @type {string} */ what) => what === "state" && playlist?.load());
  addTab({
    id: "content",
    title: "Content",
    may: () => contentSources().length > 0,
    badge: contentUploads.badge,
    build,
    render,
    hide: () => open(undefined),
  });
  return { reload };
})();
