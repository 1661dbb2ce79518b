// encryption.js - the field of a source's form that chooses who can watch its video.

/**
 * A box before 0.10.0 encrypts only on request, and cannot store the choice not to.
 * @type {Record<string, Audience>}
 */
const OLD_BOX_AUDIENCES = {
  site: {
    encrypt: null,
    title: "Anyone, until the box is updated",
    hint: "The video is not encrypted. After an update of the box, only this site's screens can show it.",
  },
  players: AUDIENCES.players,
};

/**
 * Names the screens that would lose the source or their fallback.
 * @type {(source: string, formats: string[]) => string}
 */
function blankedText(source, formats) {
  const blanked = screenList().filter(
    (/** @type {ScreenView} */ screen) =>
      [screen.shows, screen.asked?.source, screen.settings?.fallback].includes(source) &&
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
  let audiences = AUDIENCES;

  function update() {
    const audience = isMulticast() ? undefined : audiences[select.value];
    setHidden(choice, isMulticast());
    setText(
      hint,
      isMulticast()
        ? "Anyone on the network can watch a multicast stream. The box cannot encrypt it."
        : (audience?.hint ?? ""),
    );
    setText(warning, stored.id && audience?.formats ? blankedText(stored.id, audience.formats) : "");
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
      audiences = natural(box.version, "0.10.0") < 0 ? OLD_BOX_AUDIENCES : AUDIENCES;
      setOptions(
        select,
        Object.entries(audiences).map(([name, { title }]) => [name, title]),
      );
      select.value = chosen in audiences ? chosen : "site";
      update();
    },
    read() {
      const chosen = isMulticast() ? "site" : select.value || initial;
      return chosen === initial ? {} : { encrypt: AUDIENCES[chosen].encrypt };
    },
  };
}
