// message.js - a screen's message as text, and the fields that order one.

/**
 * One that was sent has `end`; an order, as in a preset, has `for` (seconds) or `until`.
 * @typedef {{text: string, style?: string, end?: number, for?: number, until?: string}} Message
 */

/** @type {[number, string][]} */
const MESSAGE_DURATIONS = [
  [60, "1 minute"],
  [300, "5 minutes"],
  [600, "10 minutes"],
  [1800, "30 minutes"],
  [3600, "1 hour"],
  [14400, "4 hours"],
];
const MESSAGE_DURATION_FIRST = 600;

/** @param {number} seconds */
const messageDurationText = (seconds) =>
  seconds % 3600 === 0
    ? count(seconds / 3600, "hour")
    : seconds % 60 === 0
      ? count(seconds / 60, "minute")
      : count(seconds, "second");

/**
 * 'message “Last orders” until 23:00'. One without an end is a takeover's.
 * @param {Message | null | undefined} message
 */
function messageText(message) {
  if (!message) {
    return "no message";
  }
  const end = message.until ? clockText(message.until) : message.end ? timeText(message.end) : "the takeover ends";
  const duration = message.for ? "for " + messageDurationText(message.for) : "until " + end;
  return `${message.style === "full" ? "full-screen message" : "message"} \u201c${nameText(message.text)}\u201d ${duration}`;
}

/**
 * The server checks what is entered.
 * @param {Message | null | undefined} old
 * @returns {{root: HTMLElement, text: HTMLInputElement, value: () => Message}}
 */
function messageFields(old) {
  const seconds = old?.for ?? MESSAGE_DURATION_FIRST;
  const other = MESSAGE_DURATIONS.some(([value]) => value === seconds) ? [] : [[seconds, messageDurationText(seconds)]];
  const text = inputOf({ dir: "auto", placeholder: "Last orders", value: old?.text ?? "" });
  const style = selectOf(
    [
      ["banner", "Banner"],
      ["full", "Full screen"],
    ],
    old?.style ?? "banner",
  );
  const kept = old?.end ? [["kept", "Until " + timeText(old.end)]] : [];
  // A time that somebody has entered is a whole minute. A duration that is running out begins again.
  const keepsEnd = old?.end % 60 === 0 || old?.end > serverNow() + seconds;
  const end = selectOf(
    [...kept, ...MESSAGE_DURATIONS, ...other, ["until", "Until a time"]],
    keepsEnd ? "kept" : old?.until ? "until" : seconds,
  );
  const until = inputOf({ type: "time", value: old?.until ?? "" });
  const untilField = labelled("Until", until);
  const update = () => {
    until.required = end.value === "until";
    setHidden(untilField, !until.required);
  };
  end.addEventListener("change", update);
  update();
  return {
    root: nest(
      make("div", "field-rows"),
      labelled("Text", text),
      nest(make("div", "field-row"), labelled("Style", style), labelled("Show for", end), untilField),
    ),
    text,
    value: () => ({
      text: text.value,
      style: style.value,
      ...(until.required
        ? { until: until.value }
        : end.value === "kept"
          ? { end: old.end }
          : { for: Number(end.value) }),
    }),
  };
}
