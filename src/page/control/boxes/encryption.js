// encryption.js - the field of a source's form that chooses who can watch its video.

/**
 * A box before 0.10.0 encrypts only on request, and cannot store the choice not to.
 * @type {Record<string, Encryption>}
 */
const OLD_BOX_ENCRYPTIONS = {
  site: {
    encrypt: null,
    title: "Anyone, until the box is updated",
    hint: "The video is not encrypted. After an update of the box, only this site's screens can show it.",
  },
  players: ENCRYPTIONS.players,
};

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
  const select = forMember("encrypt", make("select"));
  const choice = labelled("Who can watch", select);
  const hint = make("p", "quiet");
  const warning = make("p", "form-warning");
  const isChosenPlain = stored.encrypt === false && stored.encryption === "none"; // as `recreate` reads an export
  const initial = stored.encrypt ? "players" : isChosenPlain ? "none" : "site";
  let offered = ENCRYPTIONS;

  function update() {
    const encryption = isMulticast() ? undefined : offered[select.value];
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
    offer(box) {
      const chosen = select.value || initial;
      offered = natural(box.version, "0.10.0") < 0 ? OLD_BOX_ENCRYPTIONS : ENCRYPTIONS;
      setOptions(
        select,
        Object.entries(offered).map(([name, { title }]) => [name, title]),
      );
      select.value = chosen in offered ? chosen : "site";
      update();
    },
    read() {
      const chosen = isMulticast() ? "site" : select.value || initial;
      return chosen === initial ? {} : { encrypt: ENCRYPTIONS[chosen].encrypt };
    },
  };
}
