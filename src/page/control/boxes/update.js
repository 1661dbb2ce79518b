// update.js - sends an update file to one box after another, and waits until each runs it.

/** @typedef {{version: string, built: string, state: "idle" | "installing" | "restarting" | "checking", problem: string | null, has_control: boolean, key_fingerprint?: string}} BoxImage */

const boxUpdates = (() => {
  /** @typedef {{box: string, chosen: HTMLInputElement, release: HTMLElement, status: HTMLElement, image?: BoxImage, version?: string}} Row */

  const POLL_MS = 2000;
  const MANIFEST_BYTES = 1024;
  const RETRIES = 30;
  const SILENCE_MINUTES = 15; // a box returns to its old version after 10
  const STATES = { idle: "", installing: "Installing", restarting: "Restarting", checking: "Checking the new version" };

  /** @type {HTMLDialogElement | null} the dialog of the update in progress, also while it is closed */
  let running = null;

  const pause = () =>
    new Promise((resolve) => {
      setTimeout(resolve, POLL_MS);
    });

  /** @param {string} built a date */
  function ageText(built) {
    const days = Math.floor((Date.now() - Date.parse(built)) / 86400000);
    return days > 0 ? count(days, "day") + " ago" : "Today";
  }

  /** @param {BoxImage} [image] */
  const facts = (image) =>
    image
      ? {
          Version: image.version,
          "Image built": ageText(image.built),
          "Update key": image.key_fingerprint,
          Update: STATES[image.state],
        }
      : { Updates: "With apt, on the host" };

  /** @type {(row: Row, file: File) => Promise<FormAnswer>} */
  async function send({ box, status }, file) {
    const upload = contentUploads.create("", file);
    for (let failures = 0; ;) {
      setText(status, `Uploading, ${Math.floor((100 * upload.offset) / file.size)} %`);
      const answer = await contentUploads.advance(upload, pathOf("boxes", box) + "/uploads");
      if (answer.done) {
        return askBox("POST", box, "/update", { file: upload.id });
      } else if (!answer.error) {
        [upload.offset, failures] = [answer.offset, 0];
      } else if (contentUploads.TEMPORARY_ERRORS.has(answer.error) && ++failures < RETRIES) {
        await pause();
      } else {
        return answer;
      }
    }
  }

  /** @type {(row: Row) => Promise<FormAnswer>} */
  async function awaitIdle(row) {
    for (let heard = performance.now(); performance.now() - heard < SILENCE_MINUTES * 60000; await pause()) {
      const answer = await askBox("GET", row.box, "/update");
      row.image = answer.image;
      if (answer.error ? model.status === "signed-out" || answer.error === "unknown" : row.image?.state === "idle") {
        return answer;
      }
      heard = row.image ? performance.now() : heard;
      setText(row.status, row.image ? STATES[row.image.state] : "Waiting for the box");
    }
    return pageError(
      `the box has not responded for ${SILENCE_MINUTES} minutes; unplug it and plug it in again, which also undoes a failed update`,
    );
  }

  /** @type {(row: Row, file: File, version: string) => Promise<FormAnswer & {isUnchanged?: boolean}>} */
  async function updateOne(row, file, version) {
    let answer = await awaitIdle(row);
    if (answer.error || natural(row.image.version, version) >= 0) {
      setText(row.status, "Up to date");
      return { ...answer, isUnchanged: true };
    }
    answer = await send(row, file);
    answer = answer.error ? answer : await awaitIdle(row);
    setText(row.status, "Updated");
    return answer.error || row.image.version === version
      ? answer
      : pageError(row.image.problem ?? "someone else has installed another update");
  }

  /** @type {(row: Row, answer: FormAnswer) => FormAnswer} */
  function stopAt({ box, status }, { text }) {
    setText(status, "Failed");
    return pageError(`Stopped at ${screenName(box)}. ${sentence(text)}`);
  }

  /**
   * The web pages that would stop working if these boxes lost their browser.
   * @type {(rows: Row[]) => Promise<string[]>}
   */
  async function pagesOn(rows) {
    /** @type {BoxDescription[]} */
    const boxes = await Promise.all(rows.map(({ box }) => askBox("GET", box)));
    return boxes.flatMap(({ browser_built, nodes }) =>
      browser_built ? nodes.filter(({ type }) => type === "page").map((node) => deviceName(node)) : [],
    );
  }

  /** @type {(listed: Row[], file: File, dropsPages: HTMLInputElement) => Promise<FormAnswer>} */
  async function updateAll(listed, file, dropsPages) {
    const rows = listed.filter(({ chosen }) => chosen.checked);
    const manifest = await file
      .slice(0, MANIFEST_BYTES)
      .text()
      .catch(() => "");
    const version = /^yoke-update \d+\n([\d.-]+)\n/.exec(manifest)?.[1];
    if (!version || rows.length === 0) {
      return pageError(
        version ? "choose at least one box" : "this is not an update; choose a file named yoke-VERSION.update",
      );
    }
    for (const row of rows) {
      const answer = await askBox("GET", row.box, "/update");
      if (answer.error) {
        return stopAt(row, answer);
      }
      row.image = answer.image;
      setText(row.status, row.image ? "Queued" : "Debian host: update it with apt");
    }
    const pages =
      dropsPages.checked || /^with .*yoke-web/m.test(manifest)
        ? []
        : await pagesOn(rows.filter(({ image }) => image && natural(image.version, version) < 0));
    if (pages.length > 0) {
      setHidden(dropsPages.closest("label"), false);
      return pageError(
        `this update has no web browser, so these web pages would stop working: ${pages.join(", ")}; choose the update with web pages (-web.update)`,
      );
    }
    let updated = 0;
    for (const row of rows
      .filter(({ image }) => image)
      .sort((a, b) => Number(runsThisSite(a.box, a.image)) - Number(runsThisSite(b.box, b.image)))) {
      const answer = await updateOne(row, file, version);
      boxPanel.reload();
      renderReleases(listed);
      if (answer.error) {
        return stopAt(row, answer);
      }
      updated += answer.isUnchanged ? 0 : 1;
    }
    if (updated === 0) {
      const cause = rows.some(({ image }) => image)
        ? `the file's version, ${version}, is not newer than the installed one; choose a newer file`
        : "the file is not for Debian hosts; update them with apt";
      return pageError("no box was updated, because " + cause);
    }
    say("Updated " + count(updated, "box", "boxes"), `The new version is ${version}.`, "good");
    return {};
  }

  /**
   * The version of an image ends with the time of its build. A Debian host has only a release.
   * @param {Row[]} rows
   */
  function renderReleases(rows) {
    const versions = rows.map(({ image, version }) => image?.version ?? version ?? "");
    rows.forEach(({ release }, index) => {
      const own = versions[index];
      const isBehind = versions.some((other) => natural(other, own) > 0 && !other.startsWith(own + "-"));
      setText(release, own && plain(own) + (isBehind ? " (behind)" : ""));
      release.className = isBehind ? "amber" : "quiet";
    });
  }

  /** @param {Row[]} rows */
  function loadReleases(rows) {
    rows
      .filter(({ box }) => !isBoxOffline(box))
      .forEach(async (row) => {
        const { image, version } = await askBox("GET", row.box);
        row.version = image?.version ?? version;
        renderReleases(rows);
      });
  }

  /** @param {string} [only] the box to choose, instead of all that are online */
  function open(only) {
    if (running) {
      document.body.appendChild(running).showModal();
      return;
    }
    const chooser = inputOf({ type: "file", required: true, id: "update-file" });
    const rows = [...adoptedBoxes()]
      .sort((a, b) => natural(a.name, b.name))
      .map(({ id }) => ({
        box: id,
        chosen: checkbox(only ? id === only : !isBoxOffline(id)),
        release: make("span"),
        status: make("span", "quiet"),
      }));
    const resetStates = () => rows.forEach(({ box, status }) => setText(status, isBoxOffline(box) ? "Offline" : ""));
    resetStates();
    loadReleases(rows);
    const list = checkGroup(
      "Boxes",
      ...rows.map(({ box, chosen, release, status }) =>
        nest(make("div", "box-update"), labelled(screenName(box), chosen), release, status),
      ),
    );
    const hint = make(
      "p",
      "",
      "This browser sends the whole file to each box in turn, and waits while that box restarts. The control server's box is last. Allow several minutes for each box. Keep this page open, and this device awake and plugged in, until all have finished.",
    );
    const dropsPages = checkbox();
    const consent = Object.assign(labelled("Update anyway, and remove the browser", dropsPages), { hidden: true });
    const dialog = openBoxDialog(
      "Update boxes",
      [hint, labelled("Update file", chooser), list, consent],
      "Update",
      async () => {
        [running, list.disabled, chooser.disabled] = [dialog, true, true];
        resetStates();
        const answer = await updateAll(rows, chooser.files[0], dropsPages);
        rows
          .filter(({ status }) => status.textContent === "Queued")
          .forEach(({ status }) => setText(status, "Not updated"));
        [running, list.disabled, chooser.disabled] = [null, false, false];
        if (!answer.error && dialog.open) {
          list.disabled = true;
          setTimeout(openDialog, 0, "Update finished", [list]); // after this dialog has given the focus back
        }
        return answer;
      },
    );
  }

  addEventListener("beforeunload", (event) => running && event.preventDefault());
  return { open, facts, ageText };
})();
