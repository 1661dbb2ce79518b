// icons.js - the page's icons: outlines in a square of 20.

const ICON_RING = "M10 2.5a7.5 7.5 0 1 0 .01 0";
const ICON_SCREEN =
  "M4 3.5h12a1.5 1.5 0 0 1 1.5 1.5v7a1.5 1.5 0 0 1-1.5 1.5H4A1.5 1.5 0 0 1 2.5 12V5A1.5 1.5 0 0 1 4 3.5M7 16.5h6";
const ICON_SPEAKER = "M2.5 7.5v5h3l4 3.5V4l-4 3.5z";
const ICON_PADLOCK = "M5.5 9h9a1 1 0 0 1 1 1v6a1 1 0 0 1-1 1h-9a1 1 0 0 1-1-1v-6a1 1 0 0 1 1-1";
const ICON_FRAME =
  "M4.5 3h11A1.5 1.5 0 0 1 17 4.5v11a1.5 1.5 0 0 1-1.5 1.5h-11A1.5 1.5 0 0 1 3 15.5v-11A1.5 1.5 0 0 1 4.5 3";
const ICON_TRAY = "M3.5 13v2.5A1.5 1.5 0 0 0 5 17h10a1.5 1.5 0 0 0 1.5-1.5V13";

/** @type {Record<string, string>} */
const GLYPHS = {
  // Tabs
  screen: ICON_SCREEN,
  grid: ICON_FRAME + "M7.7 3v14M12.3 3v14M3 7.7h14M3 12.3h14",
  presets: "M10 2.5l7.5 4-7.5 4-7.5-4zM2.5 10.2l7.5 4 7.5-4M2.5 13.7l7.5 4 7.5-4",
  calendar:
    "M4.5 4.5h11A1.5 1.5 0 0 1 17 6v9.5a1.5 1.5 0 0 1-1.5 1.5h-11A1.5 1.5 0 0 1 3 15.5V6a1.5 1.5 0 0 1 1.5-1.5M3 8.5h14M7 2.5v3M13 2.5v3",
  devices:
    "M4 3.5h12a1 1 0 0 1 1 1v3a1 1 0 0 1-1 1H4a1 1 0 0 1-1-1v-3a1 1 0 0 1 1-1M4 11.5h12a1 1 0 0 1 1 1v3a1 1 0 0 1-1 1H4a1 1 0 0 1-1-1v-3a1 1 0 0 1 1-1M6 6h.2M6 14h.2",
  log: "M3 5h.4M3 10h.4M3 15h.4M7 5h10M7 10h10M7 15h7",
  monitoring: "M2 10.5h3.5L8 4l4 12 2.5-5.5H18",
  settings: "M3 6h7M14 6h3M12 4a2 2 0 1 0 .01 0M3 14h3M10 14h7M8 12a2 2 0 1 0 .01 0",
  person: "M10 3a3.2 3.2 0 1 0 .01 0M4 17c.4-3 2.7-4.7 6-4.7s5.6 1.7 6 4.7",

  // States
  box: "M2.5 11l2.2-5.6A1.5 1.5 0 0 1 6.1 4.5h7.8a1.5 1.5 0 0 1 1.4.9l2.2 5.6v3a1.5 1.5 0 0 1-1.5 1.5H4A1.5 1.5 0 0 1 2.5 14zM2.5 11h15M5.5 13.2h.2M8 13.2h.2",
  camera: "M4.5 5.5H11a2 2 0 0 1 2 2v5a2 2 0 0 1-2 2H4.5a2 2 0 0 1-2-2v-5a2 2 0 0 1 2-2M13 9l4.5-2.5v7L13 11",
  globe: ICON_RING + "M2.5 10h15M10 2.5c-4.3 4.3-4.3 10.7 0 15M10 2.5c4.3 4.3 4.3 10.7 0 15",
  capture: "M2.5 6.5h15V11l-3 3h-9l-3-3zM6.2 9.8h7.6",
  usb: "M7 8V2.5h6V8M5.5 8h9v7a2.5 2.5 0 0 1-2.5 2.5H8A2.5 2.5 0 0 1 5.5 15zM9.5 5.2h1",
  keyboard:
    "M3.5 5h13A1.5 1.5 0 0 1 18 6.5v7a1.5 1.5 0 0 1-1.5 1.5h-13A1.5 1.5 0 0 1 2 13.5v-7A1.5 1.5 0 0 1 3.5 5zM6 8.3h.1M10 8.3h.1M14 8.3h.1M6.5 12h7",
  computer:
    "M6.5 2.5h7A1.5 1.5 0 0 1 15 4v12a1.5 1.5 0 0 1-1.5 1.5h-7A1.5 1.5 0 0 1 5 16V4a1.5 1.5 0 0 1 1.5-1.5zM8 6h4M8 9h4M10 14v.1",
  laptop: "M4 13V5.5a1 1 0 0 1 1-1h10a1 1 0 0 1 1 1V13zM2 15.5h16",
  scan: ICON_RING + "M10 6.5a3.5 3.5 0 1 0 3.5 3.5M10 10l5.2-5.2",
  done: "M4 10.5l4 4 8-9",
  alert: ICON_RING + "M10 6.2v4.3M10 13.6v.1",
  warning: "M10 3l8 13.5H2zM10 8.3v3.5M10 14.2v.1",
  nopicture:
    "M7.5 3.5H16a1.5 1.5 0 0 1 1.5 1.5v7a1.5 1.5 0 0 1-.6 1.2M13 13.5H4A1.5 1.5 0 0 1 2.5 12V5a1.5 1.5 0 0 1 1-1.4M7 16.5h6M2 2l16 16",
  nosource: ICON_RING + "M4.7 15.3L15.3 4.7",
  nostream: "M3 5h14v10H3zM4 14l12-8",
  broken: "M2 11h3l2.5-6 4 10 2.5-6h4",
  failed: "M10 4v7M10 15.5v.2",
  asked: "M3 10h13M11 5l5 5-5 5",
  idle: "M7.5 6v8M12.5 6v8",
  unknown: "M7 7a3 3 0 1 1 4.3 2.7c-1 .6-1.3 1-1.3 2M10 15.5v.2",
  clock: ICON_RING + "M10 6v4.2l2.7 1.6",
  locked: ICON_PADLOCK + "M7 9V6a3 3 0 0 1 6 0v3",

  // Actions
  power: "M10 2.5v7M6 5.2a6.5 6.5 0 1 0 8 0",
  volume: ICON_SPEAKER + "M12.5 7.5a3.5 3.5 0 0 1 0 5M15 5a7 7 0 0 1 0 10",
  muted: ICON_SPEAKER + "M13 8l4 4M17 8l-4 4",
  message:
    "M4.5 3.5h11A1.5 1.5 0 0 1 17 5v7a1.5 1.5 0 0 1-1.5 1.5H9.5L6 17v-3.5H4.5A1.5 1.5 0 0 1 3 12V5a1.5 1.5 0 0 1 1.5-1.5",
  wall: "M2.5 4.5h15v11h-15zM10 4.5v11M2.5 10h15",
  split: "M2.5 4h6v4.5h-6zM11.5 4h6v4.5h-6zM2.5 11.5h6V16h-6zM11.5 11.5h6V16h-6z",
  undo: "M7 4L3.5 7.5 7 11M3.5 7.5H12a4.25 4.25 0 0 1 0 8.5H8",
  close: "M5 5l10 10M15 5L5 15",
  plus: "M10 4v12M4 10h12",
  more: "M4.5 9.4a.6.6 0 1 0 .01 0M10 9.4a.6.6 0 1 0 .01 0M15.5 9.4a.6.6 0 1 0 .01 0",
  menu: "M3.5 5.5h13M3.5 10h13M3.5 14.5h13",
  up: "M5 12.5l5-5 5 5",
  down: "M5 7.5l5 5 5-5",
  left: "M12.5 5l-5 5 5 5",
  right: "M7.5 5l5 5-5 5",
  search: "M9 3a6 6 0 1 0 .01 0M13.4 13.4L17 17",
  edit: "M3 17l1-4 9.5-9.5a2.1 2.1 0 0 1 3 3L7 16z",
  eye: "M2 10c2-3.7 4.7-5.5 8-5.5s6 1.8 8 5.5c-2 3.7-4.7 5.5-8 5.5S4 13.7 2 10M10 7.7a2.3 2.3 0 1 0 .01 0",
  swap: "M4 6.5h12.5M13.5 3.5l3 3-3 3M16 13.5H3.5M6.5 10.5l-3 3 3 3",
  trash: "M3.5 5.5h13M7.5 5.5V3h5v2.5M5 5.5L5.8 17h8.4L15 5.5",
  download: ICON_TRAY + "M10 3v9.5M6.5 9l3.5 3.5L13.5 9",

  // Content
  image: ICON_FRAME + "M3 14l4.5-4.5L15 17M13 6a1.2 1.2 0 1 0 .01 0",
  video: ICON_FRAME + "M8 7l5 3-5 3z",
  upload: ICON_TRAY + "M10 12.5V3M6.5 6.5L10 3l3.5 3.5",
  grip: [5, 10, 15].map((y) => `M7.5 ${y}a.4.4 0 1 0 .01 0M12.5 ${y}a.4.4 0 1 0 .01 0`).join(""),
  minus: "M4 10h12",
};
// The server's names for how a device looks.
Object.assign(GLYPHS, { unreached: GLYPHS.close, waiting: GLYPHS.clock });

/** @param {string} name */
function glyph(name) {
  return nest(
    draw("svg", { viewBox: "0 0 20 20", class: "glyph", "aria-hidden": "true" }),
    draw("path", { d: GLYPHS[name] || "" }),
  );
}
