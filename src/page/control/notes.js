// notes.js - the dialog in which staff edit the notes shown below the sources' names.

const NOTE_LENGTH_MAX = 200;

const sourceNotesButton = byId("menu-tools").appendChild(button("Edit source notes", editSourceNotes));

function renderSourceNotesButton() {
  setHidden(sourceNotesButton, !hasRole("staff") || model.sources.size === 0);
  setUsable(sourceNotesButton, maySwitch());
}

function editSourceNotes() {
  /** @type {{id: string, saved: string, input: HTMLInputElement}[]} */
  const fields = sourceList().map((/** @type {{id: string, note: string | null}} */ { id, note }) =>
    ({ id, saved: note ?? "", input: nameInput({ maxLength: NOTE_LENGTH_MAX, value: note ?? "" }) }));
  // Only edited fields are sent, so that notes changed elsewhere in the meantime are kept.
  const saveChanged = async () => {
    for (const field of fields.filter(({ saved, input }) => input.value.trim() !== saved)) {
      const note = field.input.value.trim();
      const answer = await api("PUT", pathOf("sources", field.id), { note });
      if (answer.error) {
        return answer;
      }
      field.saved = note;
    }
    return {};
  };
  openDialog("Source notes", [make("p", "quiet", "A note appears below the source's name, for example to say what is on."),
    ...fields.map(({ id, input }) => labelled(sourceName(id), input))], "Save", () => saveEdit("Updated the source notes.", saveChanged));
}
