// encryption.js - the field of a source's form that chooses who can watch its video.

/**
 * Names the screens that would lose the source or their fallback.
 * @type {(source: string, formats: string[]) => string}
 */
function blankedText(source, formats) {
  const blanked = screenList().filter(
    (/** @type {ScreenView} */ screen) =>
      [screen.shows, askedOf(screen)?.source, screen.settings?.fallback].includes(source) &&
      !sharesFormat(screen.decodes ?? [], formats),
  );
  return blanked.length > 0 ? `These screens use this source, and would go blank: ${screensText(idsOf(blanked))}.` : "";
}

/**
 * @param {Partial<BoxNode>} stored
 * @param {() => boolean} isMulticast
 * @returns {NodeFields & {update: () => void}}
 */
function encryptionField(stored, isMulticast) {
  const isChosenPlain = stored.encrypt === false && stored.encryption === "none"; // as `recreate` reads an export
  const isOnOldBox = stored.id && !stored.encryption; // which encrypts only on request
  const initial = stored.encrypt ? "players" : isChosenPlain || isOnOldBox ? "none" : "site";
  const titles = Object.entries(ENCRYPTIONS).map(([name, { title }]) => [name, title]);
  const select = forMember("encrypt", selectOf(titles, initial));
  const choice = labelled("Who can watch", select);
  const hint = make("p", "quiet");
  const warning = make("p", "form-warning");

  function update() {
    const encryption = isMulticast() ? undefined : ENCRYPTIONS[select.value];
    setHidden(choice, isMulticast());
    setText(
      hint,
      isMulticast()
        ? "Anyone on the network can watch a multicast stream. The box cannot encrypt it."
        : (encryption?.hint ?? ""),
    );
    setText(warning, stored.id && encryption?.formats ? blankedText(stored.id, encryption.formats) : "");
    setHidden(warning, !warning.textContent);
  }

  warning.setAttribute("role", "status");
  select.addEventListener("change", update);
  update();
  return {
    root: nest(make("div", "field-rows"), choice, hint, warning),
    update,
    read() {
      const chosen = isMulticast() ? "site" : select.value;
      return chosen === initial ? {} : { encrypt: ENCRYPTIONS[chosen].encrypt };
    },
  };
}
