// press_guard.js - a pointer's press counts, unless it is the second of a double click, or something other than
// the user has just changed its control's meaning. Keys and screen readers are not guarded.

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

  /** @typedef {{controls: Map<Element, DOMRect>, covers: Map<Element, DOMRect>}} Layout */

  /** @type {Layout} */
  let layout = { controls: new Map(), covers: new Map() };
  /** @type {{before: Layout, after: Layout, at: number}[]} those that a press may not have been aimed at yet */
  let changes = [];
  let changedAt = 0; // of the first mutation since the last survey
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
    const before = layout;
    layout = { controls: measure(MEASURED), covers: measure(".covers") };
    changes = changes.filter(({ at }) => changedAt - at < PRESS_GUARD_MS);
    changes.push({ before, after: layout, at: changedAt });
  }

  function noteChange() {
    changedAt = surveyTimer ? changedAt : performance.now();
    surveyTimer ||= setTimeout(survey, SURVEY_DELAY_MS);
  }

  // People expect what their own press or scrolling changes, so that counts as long past.
  function noteOwnChange() {
    noteChange();
    changedAt = -Infinity;
  }

  /**
   * Whether the same press would have reached the control before a change.
   * @type {(change: (typeof changes)[0], control: Element, x: number, y: number) => boolean}
   */
  function wasThere({ before, after }, control, x, y) {
    const isHit = (/** @type {DOMRect} */ box) => x >= box.left && x <= box.right && y >= box.top && y <= box.bottom;
    const [old, present] = [before, after].map(({ controls }) => controls.get(control));
    if ([...before.covers].some(([cover, box]) => !after.covers.has(cover) && isHit(box))) {
      return false;
    }
    return !present || (Boolean(old) && (isHit(old) || Math.hypot(old.x - present.x, old.y - present.y) <= MOVE_PX));
  }

  /** @type {(target: Element, x: number, y: number) => number} when the control got its meaning */
  function meaningSince(target, x, y) {
    if (surveyTimer) {
      survey();
    }
    const control = target.closest(MEASURED);
    const times = changes.filter((change) => !wasThere(change, control, x, y)).map(({ at }) => at);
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
      noteOwnChange();
      requestAnimationFrame(noteOwnChange); // a slow device draws the result after the survey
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
  addEventListener("scroll", noteOwnChange, true);
  addEventListener("resize", noteChange);
  new MutationObserver(noteChange).observe(document.body, {
    subtree: true,
    childList: true,
    characterData: true,
    attributeFilter: ["class", "hidden", "open", "style"],
  });
  return delayOf;
})();
