// uploaded_files.js - the section of Settings > Backup that saves uploads as one archive, with a folder for each source.
const uploadedFiles = (() => {
  const FILE_LIMIT_MS = 4 * 3600 * 1000;
  const INTERRUPTED =
    "the connection was lost, or the browser ran out of space; try again, or download large files under Content";

  const [list, progress, failures] = [make("div", "upload-sources"), make("p"), make("div", "form-problem")];
  const section = settingsSection(
    "Uploaded files",
    "No backup has them. On a replacement box, upload them under the same names to get their order and times back.",
    settingsRow(
      "All sources",
      "One ZIP file, with a folder for each source.",
      iconButton("download", "Download all", () => download(idsOf(contentSources()))),
    ),
    nest(make("div", "upload-outcome"), progress, failures),
    list,
  );
  let lastListing = Promise.resolve(); // one at a time, because an offline box ties up a connection
  let isRunning = false;

  progress.setAttribute("role", "status");

  /** @returns {(name: string) => string} makes the names in one folder safe to unpack, and unique in any letter case and form of accents */
  function namer() {
    const taken = new Set();
    return (name) => {
      let safe = portableName(name);
      while (taken.has(safe.toLowerCase().normalize())) {
        safe = "_" + safe;
      }
      taken.add(safe.toLowerCase().normalize());
      return safe;
    };
  }

  /** @type {(id: string, add: (name: string, blob: Blob) => void) => Promise<string>} resolves to its problem, or "" */
  async function fetchSource(id, add) {
    const playlist = new Playlist(id);
    setText(progress, `Listing the files of ${sourceName(id)}.`);
    await playlist.load();
    for (const [index, file] of playlist.files.entries()) {
      const place = `file ${index + 1} of ${playlist.files.length}`;
      setText(progress, `Downloading ${place} of ${sourceName(id)}. Keep this page open.`);
      const answer = await api("GET", contentPath(id, "files", file.id, "download"), undefined, FILE_LIMIT_MS);
      if (answer.error) {
        return sentence(`stopped at ${place}: ${answer.error === "no-answer" ? INTERRUPTED : answer.text}`);
      }
      add(file.name, answer.file);
    }
    return playlist.problem;
  }

  /** @param {string[]} ids */
  async function save(ids) {
    /** @type {{path: string, blob: Blob}[]} */
    const files = [];
    const nameFolder = namer();
    failures.replaceChildren();
    for (const [id, folder] of ids.map((one) => [one, nameFolder(model.sources.get(one).name)])) {
      const nameFile = namer();
      const problem = await fetchSource(id, (name, blob) => files.push({ path: `${folder}/${nameFile(name)}`, blob }));
      nest(failures, ...(problem ? [make("p", "", `Files of ${sourceName(id)} are missing. ${problem}`)] : []));
    }
    if (files.length === 0) {
      return "No files were saved.";
    }
    const name = `uploads-${todayText()}${failures.hasChildNodes() ? "-incomplete" : ""}.zip`;
    setText(progress, "Packing the files. Keep this page open.");
    saveFile(await zipOf(files), name);
    return `Look for ${name} in your downloads. It has ${count(files.length, "file")}.`;
  }

  /** @param {string[]} ids */
  async function download(ids) {
    if (!isRunning) {
      isRunning = true;
      render();
      progress.scrollIntoView({ block: "center" });
      setText(progress, await save(ids).catch(() => sentence("no files were saved: " + INTERRUPTED)));
      isRunning = false;
      reload();
    }
  }

  /** @param {string} id */
  function createRow(id) {
    const row = settingsRow(
      sourceName(id),
      "Loading.",
      iconButton("download", "Download " + sourceName(id), () => download([id]), "icon"),
    );
    const playlist = new Playlist(id);
    lastListing = lastListing.then(async () => {
      await (row.parentNode && playlist.load());
      const { files, problem } = playlist;
      const bytes = bytesText(files.reduce((sum, file) => sum + file.bytes, 0));
      const names = make("p", "quiet", files.map(({ name }) => nameText(name)).join(", "));
      setRowHint(row, problem || (files.length > 0 ? "" : "No files."));
      nest(row.firstChild, files.length > 0 ? settingGroup(`${count(files.length, "file")}, ${bytes}`, names) : "");
    });
    return row;
  }

  function render() {
    setRows(list, idsOf(contentSources()), String, createRow, () => {});
    setHidden(section, !list.hasChildNodes());
    section.querySelectorAll("button").forEach((one) => setUsable(one, !isRunning));
  }

  function reload() {
    list.replaceChildren();
    wantRender();
  }

  return { section, render, reload };
})();
