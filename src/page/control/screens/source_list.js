// source_list.js - the buttons of the sources: a list beside the screens, or two rows at the foot of a phone.

/** @type {SiteSource} */
const NO_SOURCE = { id: null, look: "ok" };
const PHONE_SOURCE_COLUMNS = 4;

/**
 * @param {string | null} id
 * @param {(event: MouseEvent) => void} onPress
 */
function createSourceButton(id, onPress) {
  const element = onPressOf(make("button", "source"), onPress);
  element.dataset.source = id ?? "";
  const name = nest(make("span", "source-name"), make("b", "cut"), id === null ? "" : make("span", "source-mark"));
  const tuned = nest(make("span", "source-tuned"), make("span", "cut"), make("span", "cut"));
  return nest(
    element,
    createPicture(),
    nest(make("span", "source-words"), name, make("small", "cut"), tuned, make("small", "cut source-use")),
  );
}

/**
 * The line below a source's name. A source that works but gives no preview does not lack a picture.
 * @param {SiteSource} source
 */
function sourceRemark(source) {
  if (source.look !== "ok" || source.removed) {
    return sourceState(source).label;
  }
  const status = previewStatus(source.id);
  const lacksPreview = isPicture(source) && status.seconds !== null && status.reason && !previewOf(source.id)?.picture;
  return source.note
    ? nameText(source.note)
    : source.kind === "usb"
      ? "USB"
      : lacksPreview && !hasTuner(source) && !source.laptop && !pauseOf(source)
        ? "No preview"
        : "";
}

/**
 * What is on a source now.
 * @param {SiteSource} source
 */
function programmeTexts(source) {
  if (source.laptop?.presenter) {
    return [nameText(source.laptop.presenter), "is presenting"];
  }
  return source.look === "ok" && pauseOf(source) ? [sourceState(source).label] : tunedTexts(source);
}

/**
 * @param {HTMLElement & {findBy?: string}} element
 * @param {SiteSource} source
 * @param {string} use such as "On 2 screens"
 */
function updateSourceButton(element, source, use = "") {
  const [picture, words] = /** @type {HTMLElement[]} */ ([...element.children]);
  const [name, remark, tuned, usage] = words.children;
  const state = sourceState(source);
  const programme = programmeTexts(source);
  element.findBy = sourceName(source.id);
  updatePicture(picture, { ...state, label: "" });
  setAttribute(element, "data-tone", state.severity);
  setStyle(element, "--colour", colourOf(source.id));
  setCutName(name.firstElementChild, element.findBy, TWO_LINES);
  setText(remark, sourceRemark(source));
  setText(usage, use);
  [...tuned.children].forEach((line, index) => setText(line, programme[index] ?? ""));
  setAttribute(element, "title", [element.findBy, remark.textContent, ...programme, use].filter(Boolean).join(", "));
}

/**
 * @param {SiteSource} source
 * @param {number} screens how many are set to it
 */
function sourceUseText(source, screens) {
  const verb = sourceState(source).picture ? "On " : "Set on ";
  return screens > 0 && source.id !== null ? verb + count(screens, source.kind === "usb" ? "port" : "screen") : "";
}

/**
 * @param {HTMLElement} list
 * @param {ScreenView[]} screens
 */
function renderSourceList(list, screens) {
  const sources = [
    ...sourceList().filter((/** @type {SiteSource} */ source) =>
      isPicture(source)
        ? !isOnlyManaged(source)
        : !source.desk_part && screens.some(({ kind }) => kind === source.kind),
    ),
    NO_SOURCE,
  ];
  const users = groupBy(screens, (/** @type {ScreenView} */ screen) => screen.showing ?? screen.shows);
  const waiting = groupBy(
    screens.filter((screen) => screen.showing),
    (/** @type {ScreenView} */ screen) => screen.shows,
  );
  const targets = targetScreens();
  const create = (/** @type {SiteSource} */ { id }) =>
    Object.assign(
      createSourceButton(id, () => pressSource(id)),
      { tabIndex: -1 },
    );
  list.classList.toggle("paged", sources.length > 2 * PHONE_SOURCE_COLUMNS);
  setRows(
    list,
    sources,
    (/** @type {SiteSource} */ source) => source.id,
    create,
    (/** @type {HTMLElement} */ element, /** @type {SiteSource} */ source) => {
      const unable = undecodable(targets, source.id).length;
      const use =
        unable === 0
          ? sourceUseText(source, (users.get(source.id)?.length ?? 0) + (waiting.get(source.id)?.length ?? 0))
          : unable === targets.length
            ? "Not available"
            : "Skips " + count(unable, "screen");
      const index = sources.indexOf(source);
      if (hasNewInputs(element, ordered(), use, index, sourceRemark(source))) {
        const row = Math.floor(index / PHONE_SOURCE_COLUMNS);
        updateSourceButton(element, source, use);
        setStyle(
          element,
          "--cell",
          `${(row % 2) + 1} / ${Math.floor(row / 2) * PHONE_SOURCE_COLUMNS + (index % PHONE_SOURCE_COLUMNS) + 1}`,
        );
      }
      element.classList.toggle("skips", unable > 0);
      element.classList.toggle(
        "unavailable",
        targets.length > 0 && (areTooMany(targets, source.id) || !targets.some((screen) => canShow(screen, source))),
      );
      setAttribute(element, "aria-pressed", selection.source === source.id);
      setUsable(element, model.status === "live");
    },
  );
}
