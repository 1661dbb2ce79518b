// maintenance.js - a node's log, and a box's report and restart.
const boxMaintenance = {
  /** @type {(box: string, device: Device) => void} */
  showLog(box, device) {
    const lines = Object.assign(make("section", "box-log", "Loading."), { tabIndex: 0 });
    async function load() {
      const answer = await askBox("GET", box, pathOf("nodes", device.id) + "/log");
      setText(lines, answer.error ? sentence(answer.text) : answer.lines.map(plain).join("\n") || "The log is empty.");
      lines.scrollTop = lines.scrollHeight;
    }
    lines.setAttribute("aria-label", "Latest lines");
    const dialog = openDialog("Log of " + deviceName(device), [lines]);
    dialog.classList.add("box-wide");
    dialog.querySelector(".toolbar").prepend(button("Refresh", load));
    load();
  },

  /** @param {string} box */
  downloadReport(box) {
    const hint = make("p", "", "The report lists the box's versions, hardware, recent logs and the results of a self-test. It contains names and addresses, but no keys or passwords.");
    openBoxDialog("Report of " + screenName(box), [hint], "Download", async (showProgress) => {
      showProgress("Creating the report. This can take a minute.");
      const answer = await askBox("POST", box, "/report", {});
      if (!answer.error) {
        const name = `yoke-report-${box}.txt`;
        saveFile(new Blob([answer.text], { type: "text/plain" }), name);
        say("Report ready", `Look for ${name} in your downloads.`, "good");
      }
      return answer;
    });
  },

  /** @param {string} box */
  restart(box) {
    const hint = make("p", "", "Its screen and its sources stop until the box has started again. If it runs the control server, so does this page.");
    openBoxDialog(`Restart ${screenName(box)}?`, [hint], "Restart", async (showProgress) => {
      showProgress("Contacting the box.");
      const answer = await askBox("POST", box, "/restart", {});
      if (!answer.error) {
        say("Restarting " + screenName(box), "", "good");
      }
      return answer;
    }, "danger");
  },
};
