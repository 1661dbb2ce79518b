// header.js - chooses the rows of the presets, the next run and the room filter.

/**
 * @typedef {"beside-next-run" | "top-bar" | "own-row"} PresetPlace with "top-bar", the next run is beside the room filter
 */

const FILTER_FITS_TOP_BAR = matchMedia("(min-width: 1000px)");
const NEXT_RUN_PX = 380;
// The px that are reserved for each part and its gap, also while it is hidden. Without the sidebar, the bar has the
// logo and the menu.
const TOP_BAR_WIDTHS = {
  margins: 40,
  logoAndMenu: 114,
  problem: 140,
  nextRun: NEXT_RUN_PX + 8,
  saveIcon: 52,
  saveLabel: 112,
};

/**
 * The first place where the presets fit. It does not depend on whether there is a next run or a problem.
 * @param {boolean} hasFilter and the next run may be beside it
 * @returns {{place: PresetPlace, spare: number}} `spare` is the px left beside presets of full width
 */
function presetLayout(hasFilter) {
  const { margins, logoAndMenu, problem, nextRun, saveIcon, saveLabel } = TOP_BAR_WIDTHS;
  const [icon, label] = hasRole("operator") ? [saveIcon, saveLabel] : [0, 0];
  const row = innerWidth - margins - icon - (hasSidebar() ? SIDEBAR_PX : 0);
  const siteName = Math.min(siteTitle().length * 8, 260);
  const bar = row - problem - (hasSidebar() ? 0 : logoAndMenu + siteName) + PRESET_GAP_PX;
  const least = presetBarWidth("least") || label;
  /** @type {(place: PresetPlace, width: number) => ReturnType<typeof presetLayout>} */
  const layout = (place, width) => ({ place, spare: width - presetBarWidth("full") });
  if (salvoList().length === 0 && hasAllRooms()) {
    return layout("beside-next-run", row); // nothing can be scheduled yet
  }
  if (PHONE.matches || least <= Math.max(0, bar - nextRun)) {
    return layout("beside-next-run", bar - nextRun);
  }
  return hasFilter && least <= bar ? layout("top-bar", bar) : layout("own-row", row);
}

/**
 * The padding of its last button may be cut off.
 * @param {HTMLElement} filter
 */
const overflows = (filter) => filter.scrollWidth > filter.clientWidth + 10;

/**
 * Beside the next run and a problem, even while there are none.
 * @param {HTMLElement} filter
 */
function fitsTopBar(filter) {
  const { margins, logoAndMenu, problem, nextRun } = TOP_BAR_WIDTHS;
  const width = [...filter.children].reduce((sum, room) => sum + room.clientWidth, 0);
  return width <= innerWidth - margins - problem - nextRun - (hasSidebar() ? SIDEBAR_PX : logoAndMenu);
}

/**
 * It shows the next rooms. At the end, it points back to the first.
 * @param {HTMLElement} filter
 */
function buildMoreRooms(filter) {
  const isAtEnd = () => filter.scrollLeft + filter.clientWidth >= filter.scrollWidth - 1;
  const scroll = () => filter.scrollTo({ left: isAtEnd() ? 0 : filter.scrollLeft + filter.clientWidth * 0.75 });
  const more = repeating(iconButton("right", "More rooms", scroll, "icon more-rooms"));
  filter.addEventListener("scroll", () => more.classList.toggle("back", isAtEnd()));
  return more;
}

/**
 * @param {Record<string, HTMLElement>} parts
 * @param {ReturnType<typeof presetLayout>} layout
 * @param {boolean} isFilterOnTop
 */
function placeHeaderParts(parts, { place, spare }, isFilterOnTop) {
  const nextRunRow = place === "top-bar" ? parts.filterRow : parts.tools;
  const arePresetsOnTop = place !== "own-row" && salvoList().length > 0;
  parts.presetRow.classList.toggle("tight", PHONE.matches || spare < 0);
  parts.save.classList.toggle("icon-only", spare < TOP_BAR_WIDTHS.saveLabel);
  byId("titles").classList.toggle("unseen", isFilterOnTop || (arePresetsOnTop && hasSidebar()));
  setParent(parts.filter, isFilterOnTop ? parts.tools : parts.filterRow);
  setParent(parts.presetRow, place === "own-row" ? parts.root : parts.tools);
  setParent(parts.nextRun, PHONE.matches ? parts.subtitle : nextRunRow, null);
}

/**
 * The filter shares a row with the next run if it fits there. Finding that out forces a layout, so it is not repeated
 * in every frame.
 * @param {Record<string, HTMLElement>} parts of the Screens tab
 */
function arrangeScreensHeader(parts) {
  const { filter, filterRow, moreRooms } = parts;
  const shared = presetLayout(!filter.hidden);
  const isOnTop = shared.place === "own-row" && !filter.hidden && FILTER_FITS_TOP_BAR.matches;
  const isNew = hasNewInputs(filterRow, filter.textContent, shared.place, innerWidth, innerHeight);
  if (isNew) {
    setHidden(moreRooms, true);
    placeHeaderParts(parts, shared, isOnTop);
    filterRow.classList.toggle("own-row", isOnTop ? !fitsTopBar(filter) : overflows(filter));
  }
  const hasOwnRow = filterRow.classList.contains("own-row");
  placeHeaderParts(parts, hasOwnRow ? presetLayout(false) : shared, isOnTop && !hasOwnRow);
  if (isNew) {
    setHidden(moreRooms, !overflows(filter));
    filter.querySelector("[aria-pressed=true]")?.scrollIntoView({ block: "nearest", inline: "nearest" });
  }
}
