// answer.js - the answer box: the result of the last action, or else a hint.

/**
 * @typedef {{label: string, act: () => Promise<object>}} Offer the next step, as a button; `act` resolves to the server's answer
 * @typedef {{bold: string, text?: string, severity?: "busy" | "good" | "waiting" | "bad", offer?: Offer}} Answer
 */

const ANSWER_MS = 30000; // how long an answer stays

function answerBox() {
  const box = nest(make("div", "answer"), make("b"), " ", make("span"), " ");
  box.setAttribute("role", "status");
  box.tabIndex = 0; // a long hint scrolls
  return box;
}

/**
 * Returns what was said, which is frame.said until the next answer.
 * @param {Answer["bold"]} bold
 * @param {Answer["text"]} text
 * @param {Answer["severity"]} severity
 * @param {Offer} [offer]
 */
function say(bold, text, severity, offer) {
  unsay();
  frame.said = { bold, text, severity, offer };
  frame.answerTimer = setTimeout(unsay, ANSWER_MS);
  return frame.said;
}

function unsay() {
  clearTimeout(frame.answerTimer);
  frame.said = null;
  wantRender();
}

/**
 * @param {HTMLElement} box
 * @param {{label: string, act: () => unknown}} [offer]
 */
function setAnswerButton(box, offer) {
  const old = box.querySelector("button");
  if (old === document.activeElement) {
    box.focus();
  }
  old?.remove();
  box.classList.toggle("offers", Boolean(offer));
  if (offer) {
    box.append(button(offer.label, offer.act));
  }
}

/**
 * The box keeps its size, so that no button moves. A result that is too long is shortened, and More shows all of it.
 * @param {HTMLElement} box
 * @param {Answer} answer
 */
function shortenAnswer(box, { bold, text, offer }) {
  const overflows = () => box.scrollHeight > box.clientHeight + 1;
  if (!text || !overflows()) {
    return;
  }
  const act = () => openDialog(bold, text.split("\n").map((line) => make("p", "", line)), offer?.label, offer?.act);
  setAnswerButton(box, { label: "More", act });
  let kept = text;
  while (overflows() && /\s/.test(kept)) {
    kept = kept.replace(kept.includes("\n") ? /\n[^\n]*$/ : /\s\S*$/, "");
    setText(box.children[1], kept + " \u2026");
  }
}

/**
 * Shows this hint, unless the server is away or something was said.
 * @param {HTMLElement} box
 * @param {Answer["bold"]} bold
 * @param {Answer["text"]} [text]
 * @param {Answer["severity"]} [severity]
 */
function showAnswer(box, bold, text, severity) {
  const away = model.status === "signed-out" ? "Sign in to switch" : "Reconnecting to the server";
  /** @type {Answer} */
  const shown = model.status === "live" ? frame.said || { bold, text, severity } : { bold: "View only", text: away };
  const isResult = shown === frame.said && shown.severity !== "busy";
  if (!hasNewInputs(box, shown.bold, shown.text, shown.severity, shown.offer, isResult && box.offsetWidth, isResult && box.offsetHeight)) {
    return;
  }
  setText(box.children[0], shown.bold);
  setText(box.children[1], shown.text || "");
  setAttribute(box, "data-severity", shown.severity || null);
  setAnswerButton(box, shown.offer);
  if (isResult) {
    shortenAnswer(box, shown);
  }
}
