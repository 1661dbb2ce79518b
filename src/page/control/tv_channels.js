// tv_channels.js - a source's TV channel as text, and the dialogs that change it and its favourites.

/**
 * @typedef {{channel: string, name: string | null}} Favourite
 * @typedef {{channel: string | null, name: string | null, title: string | null, standby: boolean, assumed: boolean}} Tuned
 * @typedef {{id: string, tuned?: Tuned | null, favourites?: Favourite[]}} Tuner a source; both members are absent without a tuner
 */

const TUNE_WAIT_MS = 12000; // within the limit of a call; a later result corrects the toast

/** @param {Tuner | undefined} source */
const hasTuner = (source) => source?.tuned !== undefined;

/** @param {{set?: Settings}} line its `screen` is then a source */
const isTuning = (line) => Boolean(line.set && "tv_channel" in line.set);

/**
 * "206 ESPN". A favourite's name comes before the tuner's.
 * @param {Tuner | undefined} source
 * @param {string} channel
 */
function channelText(source, channel) {
  const name =
    source?.favourites?.find((favourite) => favourite.channel === channel)?.name ??
    (source?.tuned?.channel === channel && source.tuned.name);
  return name ? `${channel} ${nameText(name)}` : channel;
}

/**
 * The channel and its programme; empty without a tuner, and while the source is offline.
 * @param {Tuner | undefined} source
 * @returns {string[]}
 */
function tunedTexts(source) {
  const tuned = source?.tuned;
  if (!tuned?.channel || tuned.standby) {
    return tuned ? [tuned.standby ? "Standby" : "Channel unknown"] : [];
  }
  return [channelText(source, tuned.channel), tuned.assumed ? "Not confirmed" : nameText(tuned.title ?? "")].filter(
    Boolean,
  );
}

/**
 * The channel that a source is on, or "".
 * @param {string | null} id
 */
function currentChannelText(id) {
  /** @type {Tuner | undefined} */
  const source = model.sources.get(id);
  return source?.tuned?.channel
    ? channelText(source, source.tuned.channel) + (source.tuned.assumed ? " (not confirmed)" : "")
    : "";
}

/**
 * "206 ESPN, on Bar TV 1-3"
 * @param {Line & {screens?: string[]}} result
 */
const tuningText = ({ screen, set, screens = [] }) =>
  "channel " +
  channelText(model.sources.get(screen), set.tv_channel) +
  (screens.length > 0 ? ` (${screensText(screens)})` : "");

/** @type {(id: string, channel: string) => Promise<any>} */
const checkTuning = (id, channel) =>
  api("POST", "/switch", { screens: [id], set: { tv_channel: channel }, partial: true, dry: true });

/** @type {(id: string, channel: string) => Promise<any>} */
function sendChannel(id, channel) {
  const said = say("Changing channel", `${sourceName(id)}: ${channelText(model.sources.get(id), channel)}`, "busy");
  return sendSwitch(
    "/switch",
    { screens: [id], set: { tv_channel: channel }, partial: true, timeout_ms: TUNE_WAIT_MS },
    said,
  );
}

/**
 * A phone's own keyboard would cover the favourites.
 * @param {HTMLInputElement} input
 */
function channelKeypad(input) {
  const keys = [..."12345.67890"].map((key) =>
    button(key, () => {
      input.value += key;
    }),
  );
  const erase = iconButton(
    "left",
    "Delete the last digit",
    () => {
      input.value = input.value.slice(0, -1);
    },
    "icon",
  );
  const keypad = nest(make("div", "channel-keys"), ...[...keys, erase].map(repeating));
  // After a click, Enter tunes. A key that was reached by Tab keeps the focus.
  keypad.addEventListener(
    "click",
    (/** @type {MouseEvent} */ { detail }) => detail > 0 && input.focus({ preventScroll: true }),
  );
  return keypad;
}

/**
 * The server says first which screens would change, or what is in the way.
 * @param {string} id of a source
 */
async function askForChannel(id) {
  const otherChannel = model.sources.get(id)?.tuned?.channel === "1" ? "2" : "1"; // the present one is never refused
  const { results: [line] = [], ...answer } = await checkTuning(id, otherChannel);
  /** @type {Tuner} */
  const source = model.sources.get(id);
  if (!line || !hasTuner(source)) {
    reportCallError("Cannot change the channel", { text: "the source has no tuner", ...answer });
  } else if (!document.querySelector("dialog[open]")) {
    openChannelDialog(source, line.screens ?? [], refusalText(line));
  }
}

/** @type {(source: Tuner, screens: string[], refusal: string | null) => void} */
function openChannelDialog(source, screens, refusal) {
  const effect = refusal
    ? make("p", "form-warning", sentence("cannot be changed now: " + refusal))
    : make(
        "p",
        "",
        screens.length > 0
          ? `Changes the picture on ${screensText(screens).replace(/All (?=of|screens)/g, "all ")}.`
          : "No screen shows this source.",
      );
  const input = inputOf({
    required: true,
    maxLength: 12,
    inputMode: "none",
    autofocus: true,
    placeholder: "For example, 206 or 5.1",
  });
  /** @type {(action: () => unknown) => () => void} */
  const closing = (action) => () => {
    effect.closest("dialog").close();
    action();
  };
  const favourites = source.favourites.map(({ channel, name }) => {
    const element = nest(
      button(
        "",
        closing(() => sendChannel(source.id, channel)),
      ),
      make("b", "", channel),
      " ",
      make("small", "cut", nameText(name ?? "")),
    );
    setAttribute(element, "aria-pressed", channel === source.tuned?.channel && !source.tuned.standby);
    setUsable(element, !refusal);
    return element;
  });
  openDialog(
    "Channel of " + sourceName(source.id),
    [
      make("p", "quiet", tunedTexts(source).join(": ")),
      effect,
      nest(make("div", "channel-favourites"), ...favourites),
      ...(refusal ? [] : [labelled("Channel number", input), channelKeypad(input)]),
      hasRole("operator")
        ? buttonRow(
            button(
              "Edit favourites",
              closing(() => askForFavourites(source)),
              "link",
            ),
          )
        : "",
    ],
    refusal ? undefined : "Change",
    async () => {
      const check = await checkTuning(source.id, input.value.trim());
      if (!check.error) {
        sendChannel(source.id, check.results[0].set.tv_channel);
      }
      return check;
    },
  );
}

/** @param {Tuner} source */
function askForFavourites(source) {
  /** @type {HTMLTextAreaElement} */
  const field = Object.assign(make("textarea", "favourites-field"), {
    rows: 10,
    spellcheck: false,
    placeholder: "206 ESPN\n5.1 Local news",
    value: source.favourites.map(({ channel, name }) => `${channel} ${name ?? ""}`.trim()).join("\n"),
  });
  const read = () => ({
    favourites: field.value
      .split("\n")
      .map((line) => line.trim().split(/\s+/))
      .filter(([channel]) => channel)
      .map(([channel, ...name]) => ({ channel, name: name.join(" ") || null })),
  });
  const save = recordSaver(pathOf("sources", source.id), source, read);
  openDialog(
    "Favourites of " + sourceName(source.id),
    [labelled("One channel per line: its number, then its name", field)],
    "Save",
    () => saveEdit(`Changed the favourites of ${sourceName(source.id)}.`, save),
  );
}
