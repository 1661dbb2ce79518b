// navigation.js - addresses, the sidebar, the menu and the title in the top bar.

const NARROW = matchMedia("(max-width: 1199px)");

/** The tabs in their order. Those from "devices" on are listed under "Manage". @type {Record<string, string>} */
const TAB_ICONS = {
  screens: "screen",
  grid: "grid",
  salvos: "presets",
  schedules: "calendar",
  content: "image",
  devices: "devices",
  log: "log",
  monitoring: "monitoring",
  setup: "settings",
};
const TAB_ORDER = Object.keys(TAB_ICONS);
const STAFF_TABS = ["screens", "content"];

/**
 * @typedef {object} Tab
 * @property {string} id a key of TAB_ICONS, and the tab's address
 * @property {string} title
 * @property {(root: HTMLElement, head: {tools: HTMLElement, subtitle: HTMLElement}) => void} build called before it is first shown
 * @property {() => void} render
 * @property {(me: any) => boolean} [may]
 * @property {() => string} [badge] shown beside its link, unless it is empty
 * @property {() => void} [show]
 * @property {() => void} [hide]
 * @property {(event: KeyboardEvent) => void} [key]
 * @property {boolean} [hidesTitle] without the sidebar, the top bar has the site's name instead
 * @property {() => HTMLElement} [toastArea] replaces the foot of the page
 * @property {() => object[]} [bars] shown above every tab
 * @property {() => string[]} [previewSources] the sources whose pictures it draws itself
 * @property {(id: string) => string} [deviceHref] the address of a device's panel
 * @property {(ids: string[]) => void} [goToScreens] opens the tab with these screens selected
 */

/** The decoded text after "#tab/". */
function addressPart() {
  const part = location.hash.split("/").slice(1).join("/");
  try {
    return decodeURIComponent(part);
  } catch {
    return part; // typed with a stray "%"
  }
}

/** @returns {Tab[]} */
function allowedTabs() {
  /** @type {Tab[]} */
  const tabs = frame.tabs;
  const allowed = tabs
    .filter((tab) => (model.me.role !== "staff" || STAFF_TABS.includes(tab.id)) && (!tab.may || tab.may(model.me)))
    .sort((a, b) => TAB_ORDER.indexOf(a.id) - TAB_ORDER.indexOf(b.id));
  const content = allowed.find(({ id }) => id === "content");
  return content && model.me.rooms?.length === 0 ? [content] : allowed;
}

/**
 * The address of a device's panel, or null if this account has none for it.
 * @param {string | undefined} id
 */
function deviceAddress(id) {
  const isKnown = model.screens.has(id) || model.sources.has(id);
  return (
    (isKnown &&
      allowedTabs()
        .find((tab) => tab.deviceHref)
        ?.deviceHref(id)) ||
    null
  );
}

/** @param {Tab[]} tabs */
function renderPageLinks(tabs) {
  const firstManaged = tabs.find((tab) => TAB_ORDER.indexOf(tab.id) >= TAB_ORDER.indexOf("devices"));
  setHidden(byId("pages"), tabs.length === 1);
  setRows(
    byId("pages"),
    tabs.flatMap((tab) => (tab === firstManaged ? [null, tab] : [tab])),
    (/** @type {Tab} */ tab) => tab?.id,
    (/** @type {Tab} */ tab) =>
      tab
        ? nest(
            Object.assign(make("a"), { href: "#" + tab.id }),
            glyph(TAB_ICONS[tab.id]),
            tab.title,
            tab.badge ? make("span", "badge") : "",
          )
        : make("small", "", "Manage"),
    (/** @type {HTMLElement} */ link, /** @type {Tab} */ tab) => {
      setAttribute(link, "aria-current", tab === frame.shown ? "page" : null);
      if (tab?.badge) {
        setText(link.lastElementChild, tab.badge());
      }
    },
  );
}

const SIDEBAR_PX = 208;
const hasSidebar = () => !NARROW.matches && model.me.role !== "staff";

function renderMenu() {
  const { account, role, panel } = model.me;
  const summary = byId("person").firstElementChild;
  setParent(byId("person"), byId(hasSidebar() ? "sidebar" : "head"), null);
  setParent(byId("pages"), ...(hasSidebar() ? [byId("sidebar"), byId("person")] : [byId("menu")]));
  setAttribute(summary, "class", hasSidebar() ? "button plain" : "button icon");
  setParts(summary, hasSidebar() + account, () => [
    glyph(hasSidebar() ? "person" : "menu"),
    hasSidebar()
      ? Object.assign(make("span", "cut", plain(account)), { title: plain(account) })
      : make("span", "unseen", "Menu"),
  ]);
  setText(byId("person-facts"), `Signed in as ${nameText(account)} (${role})${panel ? " on " + nameText(panel) : ""}`);
}

const siteTitle = () => plain(model.me.rooms?.length === 1 ? model.me.rooms[0] : model.site.name || "yoke");

function renderTitle() {
  setText(
    document.querySelector("title"),
    `${frame.activity?.title || frame.shown?.title || "Sign in"} - ${siteTitle()}`,
  );
}

/** @param {Tab[]} tabs */
function renderNavigation(tabs) {
  const { title, hidesTitle = false } = frame.shown;
  const site = siteTitle();
  const hasSiteName = hidesTitle && !hasSidebar();
  document.body.classList.toggle("has-sidebar", hasSidebar());
  setHidden(byId("sidebar"), !hasSidebar());
  renderTitle();
  setCutText(byId("brand").lastElementChild, site);
  setCutText(byId("site"), hasSiteName ? site : title);
  setAttribute(byId("site"), "class", hasSiteName ? "cut site-name" : "cut");
  byId("titles").classList.toggle("has-site-name", hasSiteName);
  renderMenu();
  renderPageLinks(tabs);
}

function buildThemeChoice() {
  const select = selectOf(
    [
      ["system", "System"],
      ["light", "Light"],
      ["dark", "Dark"],
    ],
    themeChoice,
  );
  select.id = "theme";
  select.addEventListener("change", () => chooseTheme(select.value));
  byId("menu-tools").before(settingRow("Appearance", select));
}
