// message_dialog.js - the dialog that shows or removes a message on the selected screens.

/** @param {ScreenView[]} screens */
function askForMessage(screens) {
  const ids = idsOf(screens);
  const current = screens.map((screen) => settingOf(screen, "message")).find(Boolean);
  const fields = messageFields(current);
  /** @type {(text: string, set: Settings) => HTMLElement} */
  const action = (text, set) =>
    button(text, () => {
      fields.root.closest("dialog").close();
      keepSelectionBriefly();
      sendSettings(ids, set);
    });
  fields.text.required = true;
  openDialog(
    "Message",
    [
      make("p", "quiet", screensText(ids) + (current ? ": " + messageText(current) : "")),
      fields.root,
      current ? buttonRow(action("Remove message", { message: null })) : "",
    ],
    "Show",
    async () => {
      const set = { message: fields.value() };
      const check = await api("POST", "/switch", { screens: ids, set, partial: true, dry: true });
      if (!check.error) {
        keepSelectionBriefly();
        sendSettings(ids, set);
      }
      return check;
    },
  );
}
