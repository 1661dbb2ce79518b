// dom.js - elements and text. What others announced gets into the document by textContent alone, with
// every character made visible that could hide or reorder what is read.
"use strict";

const SVG = "http://www.w3.org/2000/svg";
const TEXT_MAX = 2000; // characters of one text that are shown

// Controls, format characters (zero width, direction) and separators, as the other faces escape them.
const HIDDEN = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}]/gu;

// An emoji with the joiner that ties it to the next one, which hides nothing.
const JOINED_EMOJI = /\p{Extended_Pictographic}[\ufe0f\p{Emoji_Modifier}]?\u200d(?=\p{Extended_Pictographic})/u;
const EMOJI_OR_HIDDEN = new RegExp(`(${JOINED_EMOJI.source})|${HIDDEN.source}`, "gu");

// Marks stacked so high that they would be drawn over the lines above.
const STACKED = /(\p{M}{4})\p{M}+/gu;

const RIGHT_TO_LEFT = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;

function escapeOne(character) {
  const point = character.codePointAt(0);
  const hex = point.toString(16);
  if (point < 0x80) {
    return { 9: "\\t", 10: "\\n", 13: "\\r" }[point] || "\\x" + hex.padStart(2, "0");
  }
  return point > 0xffff ? "\\U" + hex.padStart(8, "0") : "\\u" + hex.padStart(4, "0");
}

// Text of somebody else, fit to be shown.
function plain(text) {
  const whole = String(text);
  const shown = whole.length > TEXT_MAX ? whole.slice(0, TEXT_MAX) + "\u2026" : whole;
  return shown.replace(EMOJI_OR_HIDDEN, (match, emoji) => emoji ?? escapeOne(match)).replace(STACKED, "$1\u2026");
}

// A name for a sentence: its direction does not reach the words beside it.
function nameText(name) {
  return RIGHT_TO_LEFT.test(name) ? "\u2068" + plain(name) + "\u2069" : plain(name);
}

const sentence = (text) => plain(text).replace(/^[a-z](?=[a-z]*( |$))/, (first) => first.toUpperCase()).replace(/([^.?])$/, "$1.");

function byId(id) {
  return document.getElementById(id);
}

// An element with a class and a text, both optional.
function make(tag, className, text) {
  const element = document.createElement(tag);
  if (className) {
    element.className = className;
  }
  if (text !== undefined) {
    element.textContent = text;
  }
  return element;
}

function draw(tag, attributes) {
  const element = document.createElementNS(SVG, tag);
  for (const [name, value] of Object.entries(attributes)) {
    element.setAttribute(name, value);
  }
  return element;
}

// Only what differs is touched: selections, focus and screen readers are left in peace.
function setText(element, text) {
  const { firstChild } = element;
  if (element.textContent === text) {
    return;
  }
  if (text && firstChild instanceof Text && !firstChild.nextSibling) {
    firstChild.data = text; // a new node would have to be styled
  } else {
    element.textContent = text;
  }
}

function setHidden(element, hidden) {
  if (element.hidden !== hidden) {
    element.hidden = hidden;
  }
}

// Makes the children of `list` those of `items`: an element a key, made by create(item), brought up to
// date by update(element, item). An element that is moved loses the keyboard: it gets it back.
function setRows(list, items, keyOf, create, update) {
  const old = new Map();
  const focused = list.contains(document.activeElement) ? document.activeElement : null;
  for (const element of list.children) {
    old.set(element.rowKey, element);
  }
  items.forEach((item, index) => {
    const key = keyOf(item);
    let element = old.get(key);
    if (element) {
      old.delete(key);
    } else {
      element = create(item);
      element.rowKey = key;
    }
    update(element, item);
    if (list.children[index] !== element) {
      list.insertBefore(element, list.children[index] || null);
    }
  });
  while (list.children.length > items.length) {
    list.lastElementChild.remove();
  }
  if (focused && focused.isConnected && focused !== document.activeElement) {
    focused.focus({ preventScroll: true });
  }
}

// A signature of children that are created again as a whole when they change.
function setParts(element, signature, parts) {
  if (element.partsAre !== signature) {
    element.partsAre = signature;
    element.replaceChildren(...parts());
  }
}

// Whether an element has to be drawn again: a large site changes in every frame, but few of its parts do.
function hasNewInputs(element, ...inputs) {
  const old = element.inputs;
  element.inputs = inputs;
  return old?.length !== inputs.length || inputs.some((input, index) => input !== old[index]);
}

// null removes it.
function setAttribute(element, name, value) {
  if (value === null) {
    element.removeAttribute(name);
  } else if (element.getAttribute(name) !== String(value)) {
    element.setAttribute(name, value);
  }
}

function setStyle(element, property, value) {
  if (element.style.getPropertyValue(property) !== String(value)) {
    element.style.setProperty(property, value);
  }
}

function nest(parent, ...children) {
  parent.append(...children);
  return parent;
}

function count(number, one, many) {
  return number + " " + (number === 1 ? one : many || one + "s");
}

// Compares two names: TV 2 comes before TV 10.
const natural = new Intl.Collator("en", { numeric: true }).compare;

const ARROWS = { ArrowLeft: ["x", "y", -1], ArrowRight: ["x", "y", 1], ArrowUp: ["y", "x", -1], ArrowDown: ["y", "x", 1] };
const isDrawn = (element) => Boolean(element?.offsetParent);
const buttonsIn = (region) => [...region.querySelectorAll("button")].filter(isDrawn);

// The nearest button in a direction; what is straight ahead comes first.
function buttonTowards(region, from, [along, across, sign]) {
  const size = { x: "width", y: "height" };
  const start = from.getBoundingClientRect();
  const gap = (box, axis) => Math.max(box[axis] - start[axis] - start[size[axis]], start[axis] - box[axis] - box[size[axis]]);
  return buttonsIn(region).map((element) => ({ element, box: element.getBoundingClientRect() }))
    .filter(({ box }) => gap(box, along) > -1 && sign * (box[along] - start[along]) > 0)
    .map(({ element, box }) => ({ element, distance: gap(box, along) + 50 * Math.max(0, gap(box, across)) }))
    .sort((a, b) => a.distance - b.distance)[0]?.element;
}
