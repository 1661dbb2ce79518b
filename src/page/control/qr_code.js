// qr_code.js - shows a link so that another device can scan it.

const QR_QUIET_ZONE = 4; // white modules around a QR code

/**
 * @param {string} text
 * @param {string} label
 */
function qrPicture(text, label) {
  const code = qrcode(0, "M");
  code.addData(text);
  code.make();
  const range = [...Array(code.getModuleCount()).keys()];
  const size = range.length + 2 * QR_QUIET_ZONE;
  const squares = range.flatMap((y) => range.filter((x) => code.isDark(y, x)).map((x) => `M${x} ${y}h1v1h-1z`));
  return nest(
    draw("svg", {
      viewBox: `${-QR_QUIET_ZONE} ${-QR_QUIET_ZONE} ${size} ${size}`,
      class: "qr-code",
      role: "img",
      "aria-label": label,
    }),
    draw("path", { d: squares.join("") }),
  );
}

/**
 * Adds a warning if the request for a new link may have succeeded although its answer was lost.
 * @template {FormAnswer & {reason?: string}} Answer
 * @param {Answer} answer
 * @returns {Answer}
 */
function warnOfLostLink(answer) {
  const text = `${sentence(answer.text ?? "")} The old link may no longer work, so try again to get a new one`;
  return answer.error === "no-answer" || answer.reason === "interrupted" ? { ...answer, text } : answer;
}

/**
 * A link's QR code, its text and a button that copies it.
 * @type {(text: HTMLElement, label: string) => Element[]}
 */
function linkParts(text, label) {
  const copy = button("Copy link", () => {
    getSelection()?.selectAllChildren(text);
    setText(copy, document.execCommand("copy") ? "Copied" : "Copy the link manually"); // navigator.clipboard needs TLS
  });
  return [qrPicture(text.textContent, label), text, nest(make("div", "toolbar"), copy)];
}
