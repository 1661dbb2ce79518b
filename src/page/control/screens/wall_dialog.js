// wall_dialog.js - "Video wall" on the Screens tab: arranges the selected screens, and switches them to a source.

const wallDialog = { render: () => {} };

/** Sites that cannot have a wall do not see the button. */
const offersVideoWall = () => hasRole("staff") && screenList().filter((screen) => screen.can.includes("tile")).length > 1;

/**
 * Why a screen cannot join a wall now, or null.
 * @param {string} id
 */
function wallObstacleText(id) {
  const screen = model.screens.get(id);
  return wallMisfitText(id) ?? (lockedOut(screen) ? "locked by " + lockText(screen.lock)
    : screen.look === "unreached" || screen.faults.includes("device-offline") ? "offline" : null);
}

/**
 * @param {HTMLElement} list
 * @param {string[]} ids
 * @param {(source: string) => void} choose
 */
function renderWallSources(list, ids, choose) {
  const screens = ids.map((id) => model.screens.get(id)).filter(Boolean);
  // On a phone a source lies where "Video wall" was, and the second half of a double tap must not choose it.
  const create = (/** @type {{id: string}} */ { id }) => nest(button("", (/** @type {MouseEvent} */ { detail }) => detail > 1 || choose(id)), make("span", "swatch"),
    nest(make("span", "source-words"), make("b", "cut wraps"), make("span", "remark")));
  setRows(list, sourceList().filter(isPicture), (/** @type {{id: string}} */ source) => source.id, create,
    (/** @type {HTMLElement} */ element, /** @type {{id: string, look: string}} */ source) => {
      const [swatch, words] = element.children;
      const fits = screens.every((screen) => canShow(screen, source));
      element.dataset.source = source.id;
      element.classList.toggle("troubled", fits && source.look !== "ok");
      paintSource(swatch, source.id, source.look !== "ok" && "failed");
      if (pictures.isOn) {
        showPreview(frameIn(swatch), source.id);
      }
      setCutText(words.firstChild, sourceName(source.id));
      setRemark(words.lastChild, fits ? sourceNote(source) : { text: "Not available" });
      setUsable(element, fits && maySwitch() && !ids.some(wallObstacleText));
    });
}

function openWallDialog() {
  const ids = idsOf(screenList().filter((screen) => isPicture(screen) && selection.screens.has(screen.id)));
  if (layoutsFor(ids.length).length === 0) {
    say("Video wall", sentence(noLayoutText(ids.length)), "waiting");
    return;
  }
  const arranger = wallArranger([], wallObstacleText);
  const [warning, sources] = [make("p", "form-warning"), make("div", "wall-sources")];
  const choose = (/** @type {string} */ source) => {
    dialog.close();
    clearSelection();
    switchLines([...arranger.tiles()].map(([screen, tile]) => ({ screen, source, tile })));
  };
  sources.classList.toggle("has-previews", pictures.isOn);
  warning.setAttribute("role", "status");
  arranger.setScreens(ids);
  openDialog("Video wall", [arranger.root, warning, make("h3", "", "Select a source"), sources]);
  const dialog = sources.closest("dialog");
  dialog.classList.add("wall-dialog");
  wallDialog.render = () => {
    const blocked = ids.filter(wallObstacleText).map((/** @type {string} */ screen) => ({ screen }));
    if (dialog.open && selection.screens.size === 0) { // the selection has timed out, or the page has reconnected
      dialog.close();
    } else if (dialog.open) {
      arranger.render();
      setText(warning, blocked.length > 0 ? linesText(blocked, (/** @type {Line} */ line) => wallObstacleText(line.screen)) + "\nA video wall needs all of its screens." : "");
      renderWallSources(sources, ids, choose);
    }
  };
  wallDialog.render();
}
