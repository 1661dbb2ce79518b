// reset.js - asks before a box's factory reset.

/** @type {(box: string, image: BoxImage) => void} */
function askToResetBox(box, image) {
  const parts = [make("p", "", "This erases the box's sources, uploaded files and settings, and removes its devices from the site. Its TV then shows a new code. This cannot be undone.")];
  if (image.has_control) {
    parts.push(make("p", "form-warning", "This box runs the control server. The reset also erases all rooms, presets, schedules and accounts, and this page stops working. The other boxes keep playing, but cannot be managed. Download a backup first."),
      labelled("Erase the whole site", inputOf({ type: "checkbox", required: true })));
  }
  openBoxDialog(`Reset ${screenName(box)}?`, parts, "Erase and reset", async (showProgress) => {
    showProgress("Contacting the box.");
    const answer = await askBox("POST", box, "/reset", {});
    if (!answer.error) {
      say("Resetting " + screenName(box), "", "good");
    }
    return answer;
  }, "danger");
}
