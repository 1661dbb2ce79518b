// reorder.js - the handle that moves a file, by pointer, touch or arrow keys.
const reorderHandle = (() => {
  const SCROLL = { edgePx: 40, stepPx: 14, everyMs: 30 };
  const HOLD_MS = 300;

  /** @type {(element: Element | null) => boolean} */
  const scrolls = (element) =>
    Boolean(element) && (element.scrollHeight > element.clientHeight || scrolls(element.parentElement));

  /**
   * The list captures the pointer, because a row would lose it when it is moved.
   * @param {PointerEvent} press
   * @param {HTMLElement} row
   * @param {Playlist} playlist
   * @param {ContentFile} file
   */
  function drag(press, row, playlist, file) {
    const list = row.parentElement;
    const from = playlist.indexOf(file);
    let y = press.clientY;
    // Measured once, or rows of different heights would swap back and forth.
    const edges = [...list.children]
      .slice(0, playlist.files.length - 1)
      .map((other) => other.getBoundingClientRect().bottom + list.scrollTop);
    const follow = () => playlist.move(file, edges.filter((edge) => edge < y + list.scrollTop).length);
    const timer = setInterval(() => {
      const { top, bottom } = list.getBoundingClientRect();
      const direction = Number(y > bottom - SCROLL.edgePx) - Number(y < top + SCROLL.edgePx);
      if (direction * (y - press.clientY) > 0) {
        list.scrollBy(0, direction * SCROLL.stepPx);
        follow();
      }
    }, SCROLL.everyMs);
    const types = /** @type {const} */ (["pointermove", "pointerup", "pointercancel"]);

    /** @param {PointerEvent} event */
    function track({ type, pointerId, clientY }) {
      if (pointerId === press.pointerId && type === "pointermove") {
        y = clientY;
        follow();
      } else if (pointerId === press.pointerId) {
        types.forEach((other) => removeEventListener(other, track));
        clearInterval(timer);
        row.classList.remove("dragged");
        if (type === "pointerup" && playlist.indexOf(file) !== from) {
          playlist.saveOrder(file);
        }
        playlist.release();
      }
    }
    playlist.hold();
    row.classList.add("dragged");
    list.setPointerCapture(press.pointerId);
    types.forEach((type) => addEventListener(type, track));
  }

  return (/** @type {Playlist} */ playlist, /** @type {ContentFile} */ file) => {
    const handle = iconButton(
      "grip",
      "Move " + nameText(file.name),
      () => say("To reorder", "Hold the handle and then drag it, or press the Up and Down keys."),
      "icon file-handle",
    );
    handle.addEventListener("pointerdown", (press) => {
      const row = handle.closest("li");
      const start = () => {
        handle.onpointermove = null;
        if (press.isPrimary && press.button === 0 && !handle.disabled) {
          drag(press, row, playlist, file);
        }
      };
      row.style.setProperty("--hold", HOLD_MS + "ms");
      if (press.pointerType === "touch" && scrolls(row.parentElement)) {
        // A finger that moves sooner scrolls, and the browser then cancels its pointer.
        handle.onpointermove = (move) => {
          if (move.pointerId === press.pointerId && move.timeStamp - press.timeStamp >= HOLD_MS) {
            start();
          }
        };
      } else {
        start();
      }
    });
    handle.addEventListener(
      "touchmove",
      (event) => event.cancelable && handle.closest(".dragged") && event.preventDefault(),
    );
    handle.addEventListener("keydown", (event) => {
      const step = Number(event.key === "ArrowDown") - Number(event.key === "ArrowUp");
      const index = playlist.indexOf(file) + step;
      if (step !== 0 && playlist.files[index]) {
        event.preventDefault();
        playlist.move(file, index);
        playlist.saveOrder(file);
        requestAnimationFrame(() => handle.closest("li").scrollIntoView({ block: "nearest" }));
      }
    });
    return handle;
  };
})();
