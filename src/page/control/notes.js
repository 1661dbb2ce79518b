// notes.js - the dialog in which staff edit the notes shown below the sources' names.

const NOTE_LENGTH_MAX = 200;

const sourceNotesButton = byId("menu-tools").appendChild(button("Edit source notes", editSourceNotes));

function renderSourceNotesButton() {
  setHidden(sourceNotesButton, !hasRole("staff") || model.sources.size === 0);
  setUsable(sourceNotesButton, maySwitch());
}

function editSourceNotes() {
  /** @type {{id: string, unedited: string | null, input: HTMLInputElement, send: () => Promise<any>}[]} */
  const fields = sourceList().map((/** @type {{id: string, note: string | null}} */ { id, note }) => {
    const input = nameInput({ maxLength: NOTE_LENGTH_MAX, value: note ?? "" });
    return {
      id,
      unedited: note ?? "",
      input,
      send: recordSaver(pathOf("sources", id), { note }, () => ({ note: input.value.trim() || null }), { note: false }),
    };
  });
  const saveChanged = async () => {
    for (const field of fields.filter(({ unedited, input }) => input.value.trim() !== unedited)) {
      const answer = await field.send();
      field.unedited = answer.error ? null : (answer.note ?? "");
      if (answer.error) {
        field.input.focus();
        return { ...answer, text: `${sourceName(field.id)}: ${answer.text}` };
      }
    }
    return {};
  };
  openDialog(
    "Source notes",
    [
      make("p", "quiet", "A note appears below the source's name, for example to say what is on."),
      ...fields.map(({ id, input }) => labelled(sourceName(id), input)),
    ],
    "Save",
    () => saveEdit("Updated the source notes.", saveChanged),
  );
}
