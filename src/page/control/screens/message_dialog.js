// message_dialog.js - the dialog that shows or removes a message, and switches captions, on the selected screens.

/** @param {ScreenView[]} screens */
function askForMessage(screens) {
  const ids = idsOf(screens);
  const current = screens.map((screen) => settingOf(screen, "message")).find(Boolean);
  const fields = messageFields(current);
  const hasCaptions = screens.every((screen) => settingOf(screen, "captions"));
  /** @type {(text: string, set: Settings) => HTMLElement} */
  const action = (text, set) => button(text, () => {
    fields.root.closest("dialog").close();
    keepSelectionBriefly();
    sendSettings(ids, set);
  });
  fields.text.required = true;
  openDialog("Message and captions", [make("p", "quiet", screensText(ids) + (current ? ": " + messageText(current) : "")), fields.root,
    nest(make("div", "toolbar"), current ? action("Remove message", { message: null }) : "", action(hasCaptions ? "Hide captions" : "Show captions", { captions: !hasCaptions }))],
  "Show", async () => {
    const set = { message: fields.value() };
    const check = await api("POST", "/switch", { screens: ids, set, partial: true, dry: true });
    if (!check.error) {
      keepSelectionBriefly();
      sendSettings(ids, set);
    }
    return check;
  });
}
