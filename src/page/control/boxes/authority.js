// authority.js - offers a new certificate authority for the first box's name and current address.
const boxAuthority = {
  /** @param {string} box */
  confirm(box) {
    const parts = [
      make(
        "p",
        "",
        `The new authority is for ${webHosts()
          .map(({ host }) => plain(host))
          .join(" and ")}.`,
      ),
      make(
        "p",
        "form-warning",
        "Every tablet and laptop then shows a warning until you install it there. Under Settings > Accounts, each sign-in link comes with its QR code. Screens keep playing.",
      ),
    ];
    openBoxDialog(
      "Replace the certificate authority?",
      parts,
      "Replace",
      async () => {
        const answer = await askBox("POST", box, "/authority", {});
        if (!answer.error) {
          say(
            "Replaced the certificate authority",
            "Reload this page, and continue past the browser's warning.",
            "good",
          );
        }
        return answer;
      },
      "danger",
    );
  },

  /**
   * Only for an admin who uses a host that the certificate lacks. A link-local address lasts only while the router is down.
   * @returns {object[]}
   */
  bars() {
    const [hosts, host] = [webHosts(), location.hostname];
    const box = adoptedBoxes().find(({ address }) => address === hosts.at(-1)?.host);
    const other = hosts.find(({ certified }) => certified);
    const text = `Tablets show a warning at ${host}. ${other ? `Use ${plain(other.host)}, or make` : "Make"} a new authority.`;
    const isUncertified =
      hosts.some((known) => known.host === host && !known.certified) && !host.startsWith("169.254.");
    return box && isUncertified && !frame.read.has(text)
      ? [{ text, actions: { "New authority": () => this.confirm(box.id), Close: () => frame.read.add(text) } }]
      : [];
  },
};
