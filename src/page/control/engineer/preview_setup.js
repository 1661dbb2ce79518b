// preview_setup.js - the Previews part of Setup: each source's picture or why it has none, and the admin's choice.
{
  const CHOICES = [["null", "Automatic"], ["true", "On"], ["false", "Off"]];
  const INTENDED = ["disabled", "private", "old-agent", "appliance-off", "other-network", "unsupported"]; // reasons that are not faults

  /** @returns {PreviewSource[]} */
  const videoSources = () => sourceList().filter(isPicture).sort((/** @type {PreviewSource} */ a, /** @type {PreviewSource} */ b) => natural(a.id, b.id));

  function summary() {
    const without = videoSources().filter((source) => source.preview_status.reason).length;
    return without > 0 ? `${count(without, "source")} without a preview` : "Pictures of the sources";
  }

  /** @param {string} id */
  function choiceField(id) {
    const select = savingField(selectOf(CHOICES), (/** @type {string} */ value) =>
      saveEdit(`The preview of ${sourceName(id)} is ${CHOICES.find(([choice]) => choice === value)[1].toLowerCase()}.`,
        () => api("PUT", pathOf("sources", id), { preview: JSON.parse(value) })));
    select.setAttribute("aria-label", `Preview of ${id}`);
    return select;
  }

  /** @param {PreviewSource & FaultyDevice} source */
  function statusText(source) {
    const { reason, text, seconds } = source.preview_status;
    if (reason) {
      return reason === "fault" ? `The source has a fault: ${source.verdict.label}.` : sentence(text);
    }
    return previewOf(source.id)?.picture && !staleText(source.id) ? `Updated every ${seconds} s.` : "Waiting for a picture.";
  }

  setupParts.push({
    step: 7,
    id: "previews",
    title: "Previews",
    isShown: hasPreviews,
    summary,
    hint: () => ["Choose which sources have a preview", "Everybody who sees a source sees its preview. Automatic is on, except for desktops."],
    columns: ["Source", "Picture", "Preview", "Status"],
    items: videoSources,
    tools: {},
    cells: (/** @type {string} */ id) => [make("b"), nest(make("span", "preview-cell"), previewFrame()), choiceField(id), make("span", "verdict")],
    /** @type {(cells: HTMLElement[], source: PreviewSource & FaultyDevice) => void} */
    update([name, picture, choice, status], source) {
      const { reason } = source.preview_status;
      setText(name, sourceName(source.id));
      showPreview(picture.firstElementChild, source.id);
      setField(choice, String(source.preview));
      setText(status, statusText(source));
      setAttribute(status, "data-severity", reason && !INTENDED.includes(reason) ? "bad" : null);
    },
  });
}
