// press_guard.js - a control that has just appeared, moved or been uncovered ignores pointer presses.
//
// After the document changes, the positions of all controls are compared with the last survey. Surveys are
// rare and never delay drawing: a press that comes before one measures only its own control.
//
// The class "fixed-cells" marks an area whose controls keep their size whatever they contain. A survey skips
// them, unless the area has moved, has another size, or has changed outside its controls.

const PRESS_GUARD_MS = 400;

/** @type {WeakMap<Element, number>} when guardControl() was last called */
const guardedAt = new WeakMap();

/**
 * Guards an element and all that it contains, for a control that changes its meaning without moving.
 * @param {Element} element
 */
function guardControl(element) {
  guardedAt.set(element, performance.now());
}

/** @param {Element | null} element */
function releaseControl(element) {
  guardedAt.delete(element);
}

/**
 * For how many more milliseconds a press on `target` at this point of the window is ignored.
 * @type {(target: Element, x: number, y: number, now?: number) => number}
 */
const pressGuardDelay = (() => {
  const SURVEY_DELAY_MS = 60;
  const TOLERANCE_PX = 6;
  const CONTROLS = "button, a[href], summary, label, input, select, textarea, [role=button], [role=grid] tr";
  const PAGE_COVERS = "dialog[open], .popup[open]"; // these take presses anywhere in the window
  const FIXED_CELLS = ".fixed-cells";
  const WHOLE_WINDOW = new DOMRect(0, 0, 1e6, 1e6);

  /** @typedef {{x: number, y: number, since: number}} Place */

  /** @type {Map<Element, Place>} */
  let places = new Map();
  /** @type {Map<Element, DOMRect>} */
  let covers = new Map();
  /** @type {{area: DOMRect, since: number}[]} */
  let uncovered = [];
  /** @type {Map<Element, {shape: string, places: Map<Element, Place>}>} of the areas with fixed cells; a change empties `shape` */
  const areas = new Map();
  let changedAt = 0;
  let surveyTimer = 0;
  /** @type {{slider: HTMLInputElement | null, value: string} | null} the press that is being ignored */
  let ignored = null;

  /**
   * The position in the layout, which scrolling does not change.
   * @param {HTMLElement | null} element
   * @param {Map<Element, number[]>} known
   * @returns {number[]}
   */
  function positionOf(element, known) {
    if (element && !known.has(element)) {
      const [x, y] = positionOf(/** @type {HTMLElement} */ (element.offsetParent), known);
      known.set(element, [x + element.offsetLeft, y + element.offsetTop]);
    }
    return known.get(element) ?? [0, 0];
  }

  /** @param {Element} control */
  const lastPlaceOf = (control) => places.get(control) ?? areas.get(control.closest(FIXED_CELLS))?.places.get(control);

  /**
   * @param {HTMLElement} control
   * @param {Map<Element, number[]>} known
   * @returns {Place}
   */
  function placeOf(control, known) {
    const [x, y] = positionOf(control, known);
    const old = lastPlaceOf(control);
    return old && Math.abs(old.x - x) <= TOLERANCE_PX && Math.abs(old.y - y) <= TOLERANCE_PX
      ? old
      : { x, y, since: changedAt };
  }

  /** @param {HTMLElement} element */
  const isVisible = (element) => element.checkVisibility?.({ visibilityProperty: true }) ?? element.offsetWidth > 0;

  /** @type {(selector: string, root?: ParentNode) => HTMLElement[]} */
  const visible = (selector, root = document) =>
    /** @type {HTMLElement[]} */ ([...root.querySelectorAll(selector)]).filter(isVisible);

  function surveyCovers() {
    const old = covers;
    covers = new Map(
      visible(PAGE_COVERS + ", .covers").map((cover) => [
        cover,
        cover.matches(PAGE_COVERS) ? WHOLE_WINDOW : cover.getBoundingClientRect(),
      ]),
    );
    uncovered = uncovered
      .filter(({ since }) => changedAt - since < PRESS_GUARD_MS)
      .concat([...old].filter(([cover]) => !covers.has(cover)).map(([, area]) => ({ area, since: changedAt })));
  }

  function survey() {
    const known = new Map();
    const placesOf = (/** @type {HTMLElement[]} */ controls) =>
      new Map(controls.map((control) => [control, placeOf(control, known)]));
    surveyTimer = 0;
    for (const area of /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(FIXED_CELLS))) {
      const shape = String([isVisible(area), positionOf(area, known), area.scrollWidth, area.scrollHeight]);
      if (areas.get(area)?.shape !== shape) {
        areas.set(area, { shape, places: placesOf(visible(CONTROLS, area)) });
      }
    }
    places = placesOf(visible(`:is(${CONTROLS}):not(${FIXED_CELLS} *)`));
    surveyCovers();
  }

  function noteChange() {
    changedAt = performance.now();
    surveyTimer ||= setTimeout(survey, SURVEY_DELAY_MS);
  }

  /** @param {Element} element */
  function noteChangeAt(element) {
    const area = areas.get(element.closest(FIXED_CELLS));
    if (area) {
      area.shape = "";
    }
    noteChange();
  }

  /** @param {MutationRecord[]} records */
  function noteMutations(records) {
    // A node that is no longer connected has a record of its removal too.
    for (const { target, type, attributeName } of records.filter((record) => record.target.isConnected)) {
      const element = /** @type {Element} */ (type === "characterData" ? target.parentElement : target);
      const cell = element.closest(`${FIXED_CELLS} button`);
      if (!cell || (cell === element && attributeName === "hidden")) {
        noteChangeAt(element);
      }
    }
  }

  /** @type {typeof pressGuardDelay} */
  function delayOf(target, x, y, now = performance.now()) {
    const control = /** @type {HTMLElement} */ (target.closest(CONTROLS));
    if (!control) {
      return 0;
    }
    if (surveyTimer) {
      surveyCovers();
    }
    if (!surveyTimer && placeOf(control, new Map()) !== lastPlaceOf(control)) {
      noteChangeAt(control); // it has moved without a change of the document, as when an image loads
    }
    const times = uncovered
      .filter(({ area }) => x >= area.left && x <= area.right && y >= area.top && y <= area.bottom)
      .map(({ since }) => since);
    for (let element = target; element; element = element.parentElement) {
      times.push(guardedAt.get(element) ?? -Infinity);
    }
    return Math.max(0, Math.max(placeOf(control, new Map()).since, ...times) + PRESS_GUARD_MS - now);
  }

  /** @param {MouseEvent} event */
  const isTooEarly = (event) =>
    delayOf(/** @type {Element} */ (event.target), event.clientX, event.clientY, event.timeStamp) > 0;

  /** @param {Event} event */
  function swallow(event) {
    event.preventDefault();
    event.stopImmediatePropagation();
  }

  addEventListener(
    "pointerdown",
    (event) => {
      const slider = /** @type {HTMLInputElement} */ (
        /** @type {Element} */ (event.target).closest("input[type=range]")
      );
      ignored = isTooEarly(event) ? { slider, value: slider?.value } : null;
      if (ignored) {
        event.stopImmediatePropagation();
      }
    },
    true,
  );
  addEventListener("mousedown", (event) => ignored && swallow(event), true);
  // A key or a screen reader clicks with a detail of 0. A finger's click goes to whatever is there when it lifts.
  addEventListener("click", (event) => event.detail > 0 && (ignored || isTooEarly(event)) && swallow(event), true);
  addEventListener(
    "keydown",
    () => {
      ignored = null;
    },
    true,
  );
  // A finger moves a slider even if its events are cancelled.
  for (const type of ["input", "change"]) {
    addEventListener(
      type,
      (event) => {
        if (ignored?.slider === event.target) {
          ignored.slider.value = ignored.value;
          swallow(event);
        }
      },
      true,
    );
  }
  addEventListener("resize", noteChange);
  new MutationObserver(noteMutations).observe(document.body, {
    subtree: true,
    childList: true,
    characterData: true,
    attributeFilter: ["class", "hidden", "open", "style"],
  });
  return delayOf;
})();
