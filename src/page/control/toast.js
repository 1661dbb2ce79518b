// toast.js - the result of the last action, in an area that is reserved for it.

/**
 * @typedef {{label: string, act: () => unknown, isUndo?: boolean}} Offer a next step, as a button
 * @typedef {"busy" | "good" | "waiting" | "bad"} Severity "busy" stays until it is replaced, and "bad" until it is dismissed or its fault ends
 * @typedef {{bold: string, text?: string, severity?: Severity, offers: Offer[]}} Answer
 */

const TOAST_MS = 10000;
const TOAST_ICONS = { busy: "clock", good: "done", waiting: "warning", bad: "warning" };

let toastTimer = 0;
/** @type {Answer | null} */
let drawnAnswer = null;

/**
 * Returns what was said, which is frame.said until the next answer.
 * @param {string} bold
 * @param {string} [text]
 * @param {Severity} [severity]
 * @param {...(Offer | undefined | false | null)} offers the first is the toast's button, and an Undo after it an icon; the details have all
 */
function say(bold, text, severity, ...offers) {
  unsay();
  frame.said = { bold, text, severity, offers: offers.filter(Boolean) };
  if (severity !== "busy" && severity !== "bad") {
    toastTimer = setTimeout(unsay, TOAST_MS);
  }
  return frame.said;
}

function unsay() {
  clearTimeout(toastTimer);
  frame.said = null;
  wantRender();
}

/** @param {Answer} answer */
function openAnswerDetails({ bold, text, offers }) {
  const buttons = offers.map(({ label, act }) =>
    button(label, (/** @type {Event} */ event) => {
      /** @type {Element} */ (event.target).closest("dialog").close();
      act();
    }),
  );
  openDialog(bold, [
    ...(text ?? "").split("\n").map((line) => make("p", "", line)),
    buttons.length > 0 ? buttonRow(...buttons) : "",
  ]);
}

/** @param {Answer} answer */
function makeToast(answer) {
  const {
    bold,
    text,
    severity = "good",
    offers: [offer, second],
  } = answer;
  const [heading, detail] = [make("b", text ? "cut" : "cut wraps"), make("small", "cut")];
  const words = nest(
    button("", () => openAnswerDetails(answer), "toast-words"),
    glyph(TOAST_ICONS[severity]),
    nest(make("span"), heading, detail),
  );
  const toast = nest(
    make("div", "toast covers"),
    words,
    offer ? button(offer.label, () => offer.act(), "toast-offer") : "",
    severity !== "bad" && second?.isUndo ? iconButton("undo", second.label, () => second.act(), "icon") : "",
    severity === "bad" ? iconButton("close", "Dismiss", unsay, "icon") : "",
  );
  setCutText(heading, bold);
  detail.append(...(text ?? "").split("\n").map((line) => make("span", "", line + " ")));
  detail.title = detail.textContent;
  words.setAttribute("aria-haspopup", "dialog");
  toast.dataset.severity = severity;
  return toast;
}

/** @param {Answer | null} answer */
const answerSignature = (answer) =>
  JSON.stringify(answer && [answer.bold, answer.text, answer.severity, answer.offers.map(({ label }) => label)]);

const toastHolder = byId("toast");

/** @param {HTMLElement} area */
function renderToast(area) {
  const answer = model.status === "live" || frame.said?.severity === "bad" ? frame.said : null;
  setParent(toastHolder, area, null);
  if (answer && answerSignature(answer) === answerSignature(drawnAnswer)) {
    drawnAnswer.offers.forEach((offer, index) => {
      offer.act = answer.offers[index].act;
    }); // the same words keep their buttons
  } else if (answer || drawnAnswer) {
    if (toastHolder.contains(document.activeElement)) {
      toastHolder.focus();
    }
    drawnAnswer = answer && { ...answer, offers: answer.offers.map((/** @type {Offer} */ offer) => ({ ...offer })) };
    toastHolder.replaceChildren(...(answer ? [makeToast(drawnAnswer)] : []));
  }
}

/**
 * The text beside the toast. A tab calls this while it renders.
 * @param {string} text
 */
function setHint(text) {
  frame.hint = text;
}
