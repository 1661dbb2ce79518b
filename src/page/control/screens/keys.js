// keys.js - the Screens tab by keyboard. A region is a group of buttons with one stop of the Tab key.

const TYPING_MS = 1200;
const F6_REGIONS = ["rooms", "sources", "salvo-buttons"];

const keyRegions = [];
const typing = { text: "", at: 0, from: null };

function middleOf(element) {
  const box = element.getBoundingClientRect();
  return { x: Math.round(box.x + box.width / 2), y: Math.round(box.y + box.height / 2) };
}

function setTabStop(region, element) {
  region.tabStop?.setAttribute("tabindex", -1);
  region.tabStop = element;
  element?.setAttribute("tabindex", 0);
}

function makeRegion(id, label) {
  const region = Object.assign(make("div"), { id });
  region.setAttribute("role", "toolbar");
  region.setAttribute("aria-label", label);
  region.addEventListener("focusin", ({ target }) => target.matches("button") && setTabStop(region, target));
  keyRegions.push(region);
  return region;
}

// Typing finds it by its `findBy`.
function regionButton(className, onPress) {
  return Object.assign(onPressOf(make("button", className), onPress), { tabIndex: -1 });
}

function keepTabStops() {
  for (const region of keyRegions.filter((one) => isDrawn(one) && !isDrawn(one.tabStop))) {
    setTabStop(region, buttonsIn(region)[0]);
  }
}

function moveByArrow(region, event) {
  const to = buttonTowards(region, event.target, ARROWS[event.key]);
  to?.focus();
  if (event.shiftKey && region === roomView.element) {
    selectScreens([...selection.screens, ...[event.target, to].filter((one) => one?.matches(".tile")).flatMap((tile) => tile.ids)]);
  }
}

// "t7" finds TV 7: in this room first, then in this region. Typed again, it finds the next one.
function findByTyping(event, elements = F6_REGIONS.map(byId).flatMap(buttonsIn)) {
  const [isDigit, hadDigit] = [event.key, typing.text].map((text) => /\d/.test(text));
  if (isDigit === hadDigit ? event.timeStamp - typing.at > TYPING_MS : hadDigit || typing.text === "") {
    Object.assign(typing, { text: "", from: event.target });
  }
  Object.assign(typing, { text: (typing.text + foldName(event.key)).slice(-64), at: event.timeStamp });
  const [, letters, digits] = typing.text.match(/^(\D*)(\d*)$/);
  const found = elements.filter(({ findBy }) => findBy && foldName(findBy).replaceAll(" ", "").startsWith(letters) &&
    (!digits || findBy.match(/\d+/g)?.some((number) => Number(number) === Number(digits))));
  const from = typing.from || event.target;
  const near = (selector) => found.find((element) => from.closest(selector)?.contains(element));
  ((found.includes(from) ? found[found.indexOf(from) + 1] : near("[role=group], tbody") || near("[role=toolbar]")) || found[0])?.focus();
}

// Returns false for a key that is the browser's.
function handleScreensKey(event) {
  const region = keyRegions.find((one) => one.contains(event.target));
  const key = (event.ctrlKey || event.metaKey ? "Control+" : "") + event.key;
  if (key === "Escape") {
    clearSelection();
    unsay();
  } else if (event.altKey || event.target.closest("input, dialog")) {
    return false;
  } else if (key === "F6") {
    const regions = F6_REGIONS.map(byId).filter((one) => isDrawn(one.tabStop));
    regions[(regions.indexOf(region) + (event.shiftKey ? regions.length - 1 : 1)) % regions.length]?.tabStop.focus();
  } else if (key === "Control+a") {
    changeSelection({ screens: new Set(idsOf(screensFor(roomView.shown.flatMap((room) => room.screens), selection.source))), source: undefined });
  } else if (key === "Control+z" && mayUndo() && !event.repeat) {
    undo();
  } else if (ARROWS[key] && region) {
    moveByArrow(region, event);
  } else if (/^[\p{L}\d]$/u.test(key)) {
    findByTyping(event);
  } else {
    return false;
  }
  return true;
}
