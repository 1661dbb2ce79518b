// screen_links.js - the dialogs that show and renew the link of a browser screen.
const screenLinks = {
  /** @type {(name: string, link: string) => void} */
  show(name, link) {
    const { hostname } = new URL(link);
    const codeAt = link.search(/\w+$/);
    const groups = link.slice(codeAt).match(/.{1,4}/g); // set apart by CSS, so that a copy has no spaces
    const text = nest(
      make("p", "link-text screen-link"),
      make("span", "", link.slice(0, codeAt)),
      nest(make("span"), ...groups.map((group) => make("b", "", group))),
    );
    openDialog("Link for " + name, [
      nest(
        make("section", "link-step"),
        ...linkParts(text, "QR code of the screen's link"),
        make("p", "", "Scan it on the tablet or TV, or type it without spaces, and bookmark it."),
        make("p", "form-warning", "The link is shown only once. Anyone who has it can watch this screen."),
        make("p", "quiet", `Reserve ${hostname} for the box in your router, so that the link keeps working.`),
      ),
    ]);
  },

  /** @type {(box: string, node: {id: string, name: string}) => void} */
  renew(box, node) {
    const name = deviceName(node);
    const hint = "The old link stops working at once. The screen has no picture until you open the new link on it.";
    openBoxDialog(
      `Renew the link of ${name}?`,
      [make("p", "", hint)],
      "Renew link",
      async (showProgress) => {
        showProgress("Renewing.");
        const answer = await askBox("PUT", box, pathOf("nodes", node.id), { renew_link: true });
        boxPanel.reload();
        if (!answer.error) {
          this.show(name, answer.link);
        }
        return warnOfLostLink(answer);
      },
      "danger",
    );
  },
};
