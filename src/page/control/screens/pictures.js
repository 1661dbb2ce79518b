// pictures.js - where the Screens tab shows previews: on tiles, on source buttons and in a small room's rows.

const SOURCE_CARD_PX = 124; // the least height of a source button that has its picture above its name
const NO_SOURCE_ROW_PX = 50;

const pictures = {
  isOn: false,
  sourcesHeight: 0,
  /** @type {ResizeObserver | null} */
  observer: null,
};

/**
 * Only a screen that has confirmed its source, and that people can see, has a picture. A video wall with a gap counts as a fault.
 * @param {(ScreenView & {asked?: object | null}) | undefined} screen
 */
const pictureOn = (screen) => screen?.look === "ok" && !askedOf(screen) && !tvStateOf(screen) && !wallGapText(screen) ? screen.shows : null;

/**
 * The frame in this element, which is added when it is missing. The first and last child stay what they are.
 * @param {Element} parent
 */
function frameIn(parent) {
  return parent.querySelector(":scope > .preview") ?? parent.insertBefore(previewFrame(), parent.matches(".tile") ? parent.querySelector(".remark").nextSibling : parent.lastChild);
}

function renderTilePictures() {
  for (const tile of wallTiles()) {
    const screen = model.screens.get(tile.dataset.screen);
    showPreview(frameIn(tile), tile.classList.contains("unavailable") ? null : pictureOn(screen), screen.tile ?? null);
  }
}

// The first row offers each source. In a screen's own row, the highlighted button stands for the screen.
function renderRowPictures() {
  [...byId("small-room").children].forEach((row, index) => {
    const screen = model.screens.get(row.getAttribute("data-screen"));
    for (const element of row.lastElementChild.children) {
      const id = element.getAttribute("data-source") || null;
      if (screen?.shows === id) {
        showPreview(frameIn(element), pictureOn(screen), screen.tile ?? null);
      } else {
        showPreview(frameIn(element), index === 0 ? id : null);
      }
    }
  });
}

function renderSourcePictures() {
  const list = byId("sources");
  const buttons = [...list.children].filter((element) => element.getAttribute("data-source"));
  const rows = Math.ceil(buttons.length / 2);
  if (!pictures.observer) {
    pictures.observer = new ResizeObserver(([{ contentRect }]) => {
      pictures.sourcesHeight = contentRect.height || pictures.sourcesHeight;
      wantRender();
    });
    pictures.observer.observe(list);
  }
  list.classList.toggle("cards", !PHONE.matches && (pictures.sourcesHeight - NO_SOURCE_ROW_PX) / rows >= SOURCE_CARD_PX);
  setStyle(list, "--rows", rows);
  buttons.forEach((element) => showPreview(frameIn(element.firstElementChild), element.getAttribute("data-source")));
}

/** @param {HTMLElement} root */
function renderPictures(root) {
  const wasOn = pictures.isOn;
  pictures.isOn = hasPreviews();
  root.classList.toggle("has-previews", pictures.isOn);
  if (pictures.isOn) {
    renderTilePictures();
    renderRowPictures();
    renderSourcePictures();
  } else if (wasOn) {
    root.querySelectorAll(".preview").forEach((element) => {
      element.parentElement.removeAttribute("data-preview");
      element.remove();
    });
  }
}
