// press_guard.js - a pointer's press counts, unless it is the second of a double click, or its control has just
// changed its meaning. Keys and screen readers are not guarded.

const PRESS_GUARD_MS = 400;

/** @type {WeakMap<Element, number>} when guardControl() was last called */
const guardedAt = new WeakMap();

/**
 * Guards an element and all that it contains. The guard itself sees a control appear, move or lose its cover.
 * @param {Element} element
 */
function guardControl(element) {
  guardedAt.set(element, performance.now());
}

/**
 * For how many more milliseconds a press on `target` at this point of the window is ignored.
 * @type {(target: Element, x: number, y: number, now?: number) => number}
 */
const pressGuardDelay = (() => {
  const SURVEY_DELAY_MS = 100;
  const MOVE_PX = 6;
  const DOUBLE_TAP_PX = 16;
  const CONTROLS = "button, a[href], summary, label, input, select, textarea, [role=button]";
  const PRESSED = `${CONTROLS}, [role=grid] :is(td, th)`;
  const MEASURED = `${CONTROLS}, [role=grid] tr`; // a grid has too many cells
  const FIELDS = "input:not([type=checkbox], [type=radio], [type=file]), select, textarea";
  const PAGE_COVERS = "dialog[open], .popup[open]"; // these take presses anywhere in the window
  const WHOLE_WINDOW = new DOMRect(0, 0, 1e6, 1e6);

  /** @typedef {{controls: Map<Element, DOMRect>, covers: Map<Element, DOMRect>, until?: number, isScrolled?: boolean}} Layout */

  /** @type {Layout} */
  let layout = { controls: new Map(), covers: new Map() };
  /** @type {Layout[]} those at which a press may still be aimed */
  let pastLayouts = [];
  let changedAt = 0;
  let surveyTimer = 0;
  /** @type {{control: Element & {repeats?: boolean} | null, x: number, y: number, at: number} | null} the last press that has counted */
  let last = null;
  /** @type {{slider: HTMLInputElement | null, value: string} | null} the press that is being ignored */
  let ignored = null;

  // ---- a change of meaning

  /** @param {string} selector */
  const measure = (selector) =>
    new Map(
      /** @type {HTMLElement[]} */ ([...document.querySelectorAll(selector)])
        .filter((element) => element.checkVisibility?.({ visibilityProperty: true }) ?? element.offsetWidth > 0)
        .map((element) => [element, element.getBoundingClientRect()]),
    );

  function survey() {
    clearTimeout(surveyTimer);
    surveyTimer = 0;
    pastLayouts = pastLayouts.filter(({ until }) => changedAt - until < PRESS_GUARD_MS);
    pastLayouts.push({ ...layout, until: changedAt });
    layout = { controls: measure(MEASURED), covers: measure(".covers") };
    document.querySelectorAll(PAGE_COVERS).forEach((cover) => layout.covers.set(cover, WHOLE_WINDOW));
  }

  function noteChange() {
    changedAt = performance.now();
    surveyTimer ||= setTimeout(survey, SURVEY_DELAY_MS);
  }

  // People follow their own scrolling, so what it moves keeps its meaning.
  function noteScroll() {
    [layout, ...pastLayouts].forEach((one) => (one.isScrolled = true));
    noteChange();
  }

  /**
   * Whether the same press would have reached the control in an earlier layout.
   * @type {(past: Layout, control: Element, x: number, y: number) => boolean}
   */
  function wasThere(past, control, x, y) {
    const isHit = (/** @type {DOMRect} */ box) => x >= box.left && x <= box.right && y >= box.top && y <= box.bottom;
    const [old, present] = [past, layout].map(({ controls }) => controls.get(control));
    if ([...past.covers].some(([cover, box]) => !layout.covers.has(cover) && isHit(box))) {
      return false;
    }
    if (!old || !present) {
      return !present;
    }
    return past.isScrolled || isHit(old) || Math.hypot(old.x - present.x, old.y - present.y) <= MOVE_PX;
  }

  /** @type {(target: Element, x: number, y: number) => number} when the control got its meaning */
  function meaningSince(target, x, y) {
    if (surveyTimer) {
      survey();
    }
    const control = target.closest(MEASURED);
    const times = pastLayouts.filter((past) => !wasThere(past, control, x, y)).map(({ until }) => until);
    for (let element = target; element; element = element.parentElement) {
      times.push(guardedAt.get(element) ?? -Infinity);
    }
    return Math.max(...times);
  }

  // ---- a double click

  /**
   * Whether a press is where the last one was. Steppers, keypads and fields have a use for both.
   * @type {(control: Element & {repeats?: boolean}, x: number, y: number) => boolean}
   */
  function isRepeat(control, x, y) {
    if (control.repeats && last?.control?.repeats) {
      return false;
    }
    if (control === last?.control) {
      return !control.matches(FIELDS);
    }
    return last !== null && Math.hypot(x - last.x, y - last.y) <= DOUBLE_TAP_PX;
  }

  // ---- presses

  /** @type {typeof pressGuardDelay} */
  function delayOf(target, x, y, now = performance.now()) {
    const control = target.closest(PRESSED);
    if (!control) {
      return 0;
    }
    const since = Math.max(meaningSince(target, x, y), isRepeat(control, x, y) ? last.at : -Infinity);
    return Math.max(0, since + PRESS_GUARD_MS - now);
  }

  /** @param {Event} event */
  function swallow(event) {
    event.preventDefault();
    event.stopImmediatePropagation();
  }

  /**
   * Returns whether the press is ignored. `detail` counts clicks by the system's limit, which may be longer.
   * @param {MouseEvent} event
   */
  function checkPress(event) {
    const { clientX: x, clientY: y, detail, timeStamp } = event;
    const target = /** @type {Element} */ (event.target);
    const control = target.closest(PRESSED);
    if (control && ((detail > 1 && isRepeat(control, x, y)) || delayOf(target, x, y, timeStamp) > 0)) {
      const slider = /** @type {HTMLInputElement} */ (target.closest("input[type=range]"));
      ignored ??= { slider, value: slider?.value };
    }
    return ignored !== null;
  }

  /** @param {MouseEvent} event */
  function handlePointerDown(event) {
    ignored = null;
    if (checkPress(event)) {
      event.stopImmediatePropagation();
    }
  }

  /** @param {MouseEvent} event */
  function handleClick(event) {
    if (ignored) {
      ignored = null;
      swallow(event);
    } else {
      const control = /** @type {Element} */ (event.target).closest(PRESSED);
      last = { control, x: event.clientX, y: event.clientY, at: event.timeStamp };
    }
  }

  /** @param {Event} event a finger moves a slider even if its events are cancelled */
  function holdSlider(event) {
    if (ignored?.slider === event.target) {
      ignored.slider.value = ignored.value;
      swallow(event);
    }
  }

  addEventListener("pointerdown", handlePointerDown, true);
  // A finger causes this when it lifts, on whatever is there by then.
  addEventListener("mousedown", (event) => checkPress(event) && swallow(event), true);
  // A key or a screen reader clicks with a detail of 0.
  addEventListener("click", (event) => event.detail > 0 && handleClick(event), true);
  addEventListener("keydown", () => (ignored = null), true);
  addEventListener("input", holdSlider, true);
  addEventListener("change", holdSlider, true);
  addEventListener("scroll", noteScroll, true);
  addEventListener("resize", noteChange);
  new MutationObserver(noteChange).observe(document.body, {
    subtree: true,
    childList: true,
    characterData: true,
    attributeFilter: ["class", "hidden", "open", "style"],
  });
  return delayOf;
})();
