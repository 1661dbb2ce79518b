// waiting.js - says that boxes are waiting for adoption, in places where nothing else has to move.

/** @returns {{id: string, address: string}[]} */
const waitingBoxes = () => (maySetUp() && model.boxes?.waiting) || [];

const waitingText = () =>
  waitingBoxes().length > 0 ? count(waitingBoxes().length, "new box is", "new boxes are") + " waiting" : "";
const waitingBadge = () => (waitingBoxes().length > 0 ? waitingBoxes().length + " new" : "");

/** @returns {{root: HTMLElement, render: () => void}} a banner for the foot of the device list */
function waitingBanner() {
  const text = make("b");
  const enter = nest(
    button("Enter code", () => boxAdoption.open(), "link"),
    glyph("right"),
  );
  const root = nest(make("div", "waiting-boxes covers"), glyph("box"), text, enter);
  text.setAttribute("role", "status");
  return {
    root,
    render() {
      setHidden(root, waitingBoxes().length === 0);
      setText(text, waitingText());
      setUsable(enter, mayOperate());
    },
  };
}

/** @returns {{root: HTMLElement, render: () => void}} the first step for a site without screens */
function firstBoxOffer() {
  const add = iconButton("plus", "Add a box", () => boxAdoption.open(), "primary");
  const text = make("span");
  const root = nest(make("span", "first-box"), add, text);
  text.setAttribute("role", "status");
  return {
    root,
    render() {
      setHidden(root, !maySetUp());
      setText(text, waitingText());
      setUsable(add, mayOperate());
    },
  };
}
