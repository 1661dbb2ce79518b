// theme.js - light or dark: the system's setting, unless this browser has stored a choice.

const SYSTEM_IS_DARK = matchMedia("(prefers-color-scheme: dark)");

/** @typedef {"system" | "light" | "dark"} ThemeChoice */

/** @returns {ThemeChoice} */
function storedTheme() {
  try {
    const stored = localStorage.getItem("theme");
    return stored === "light" || stored === "dark" ? stored : "system";
  } catch {
    return "system"; // the browser blocks storage
  }
}

let themeChoice = storedTheme();

function applyTheme() {
  document.documentElement.dataset.theme =
    themeChoice === "system" ? (SYSTEM_IS_DARK.matches ? "dark" : "light") : themeChoice;
}

/** @param {ThemeChoice} choice */
function chooseTheme(choice) {
  themeChoice = choice;
  applyTheme();
  try {
    localStorage.setItem("theme", choice);
  } catch {
    // Without storage, the choice lasts until the page is reloaded.
  }
}

SYSTEM_IS_DARK.addEventListener("change", applyTheme);
applyTheme();
