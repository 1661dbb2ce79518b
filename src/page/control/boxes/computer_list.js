// computer_list.js - the field that chooses and orders the computers of a desk.

/** @param {string} id */
const computerName = (id) => sourceName(id) + (model.sources.has(id) ? "" : " (not found)");

/** @type {(stored: string[]) => NodeFields} */
function computerList(stored) {
  const ids = [...stored];
  const [list, select] = [make("ol", "computer-list"), make("select")];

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
    ids.push(select.value);
    render();
    select.focus();
  });

  function render() {
    const others = sourceList().filter((/** @type {Device} */ { id, kind }) => kind !== "usb" && !ids.includes(id));
    list.replaceChildren(...ids.map(row));
    setOptions(
      select,
      others.length > 0
        ? others.map((/** @type {Device} */ { id }) => [id, computerName(id)])
        : [["", "No more sources"]],
    );
    include.disabled = others.length === 0;
  }

  select.setAttribute("aria-label", "Computer to add");
  render();
  return {
    root: forMember("computers", checkGroup("Computers", list, nest(make("div", "computer-choice"), select, include))),
    read: () => (String(ids) === String(stored) ? {} : { computers: ids }),
  };
}
