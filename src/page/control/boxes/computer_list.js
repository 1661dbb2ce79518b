// computer_list.js - the field that chooses and orders the computers of a desk.

/** @param {string} id */
const computerName = (id) => sourceName(id) + (model.sources.has(id) ? "" : " (not found)");

/** @type {(stored: string[]) => NodeFields} */
function computerList(stored) {
  const ids = [...stored];
  const [list, select] = [make("ol", "computer-list"), make("select")];
  /** @type {Device | undefined} */
  let screen;
  const wanted = () => (select.value ? [...ids, select.value] : ids);

  /** @type {(id: string, index: number) => HTMLElement} */
  function row(id, index) {
    const name = computerName(id);
    /** @type {(direction: "up" | "down", to: number) => HTMLElement} */
    function mover(direction, to) {
      const control = iconButton(
        direction,
        `Move ${name} ${direction}`,
        () => {
          ids.splice(to, 0, ...ids.splice(index, 1));
          render();
          [...list.children[to].querySelectorAll(".move:enabled")].at(direction === "up" ? 0 : -1).focus();
        },
        "icon move",
      );
      return Object.assign(repeating(control), { disabled: !(to in ids) });
    }
    const remove = iconButton(
      "close",
      "Remove " + name,
      () => {
        ids.splice(index, 1);
        render();
        select.focus();
      },
      "icon",
    );
    return nest(
      make("li"),
      make("b", "", String(index + 1)),
      Object.assign(make("span", "cut", name), { title: name }),
      mover("up", index - 1),
      mover("down", index + 1),
      remove,
    );
  }

  const include = button("Add to list", () => {
    if (select.value) {
      ids.push(select.value);
      render();
    }
    select.focus();
  });

  function render() {
    const chosen = select.value;
    const others = idsOf(sourceList().filter((/** @type {Device} */ { kind }) => kind !== "usb")).filter(
      (/** @type {string} */ id) => !ids.includes(id) && (!screen || canDecode(screen, id)),
    );
    list.replaceChildren(...ids.map(row));
    setOptions(select, [
      ["", others.length > 0 ? "Select a computer" : "No more sources"],
      ...others.map((/** @type {string} */ id) => [id, computerName(id)]),
    ]).value = others.includes(chosen) ? chosen : "";
    include.disabled = others.length === 0;
  }

  select.setAttribute("aria-label", "Computer to add");
  render();
  return {
    root: forMember("computers", checkGroup("Computers", list, nest(make("div", "computer-choice"), select, include))),
    offer({ nodes }) {
      screen = findDevice(nodes.find(({ type }) => type === "screen")?.id);
      render();
    },
    read: () => (String(wanted()) === String(stored) ? {} : { computers: wanted() }),
  };
}
