// recovery_code.js - makes and shows the recovery code, and says which boxes hold a sealed copy.

/**
 * @typedef {object} Recovery
 * @property {"none" | "ready" | "used" | "revoked" | "discarded"} state
 * @property {number | null} made_ms
 * @property {number} holders
 * @property {{name: string, problem?: string | null}[]} missing
 * @property {boolean} is_current
 * @property {boolean} needs_backup
 * @property {string | null} notice
 * @property {Due | null} due
 */

const recoveryCode = (() => {
  /** @returns {Recovery | undefined} */
  const recovery = () => model.boxes?.recovery;
  const hasKey = () => ["ready", "used", "revoked"].includes(recovery()?.state ?? "");
  const dateText = (/** @type {number} */ ms) => new Date(ms).toLocaleDateString(undefined, { dateStyle: "long" });

  /** @type {(code: string, siteName: string) => void} */
  function show(code, siteName) {
    let isConfirmed = false;
    const confirm = async () => {
      const answer = await api("PUT", "/recovery-code", { code });
      isConfirmed ||= !answer.error;
      return answer;
    };
    // A printed code must work, even if the dialog is then just closed.
    const printButton = button("Print", async () => {
      const answer = await confirm();
      if (answer.error) {
        showFormError(dialog, answer);
      } else {
        window.print();
      }
    });
    const dialog = openDialog(
      "Your recovery code",
      [
        make(
          "p",
          "",
          `For ${siteName ? nameText(siteName) : "the yoke site"} at ${addressForOthers().host}, made on ${dateText(Date.now())}.`,
        ),
        make("p", "recovery-code", code),
        make(
          "p",
          "",
          `If the password of ${nameText(model.me.account)} is lost, choose \u201cForgot your password?\u201d on the sign-in page.`,
        ),
        make(
          "p",
          "",
          "If the first box is dead, start a new one, open the address on its TV, and choose \u201cContinue a site\u201d. " +
            "That needs a second box; for a site of one box, also download backups under Settings > Backup.",
        ),
        make(
          "p",
          "",
          "Anyone on your network who has this code can take over the site, so lock it away. It is shown only now.",
        ),
        make(
          "p",
          "quiet not-printed",
          "It works once you press \u201cPrint\u201d or \u201cI have saved it\u201d." +
            (hasKey() ? " Keep the old code until Settings > Backup says that the boxes hold the newest copy." : ""),
        ),
      ],
      "I have saved it",
      confirm,
    );
    dialog.classList.add("recovery-sheet");
    document.body.classList.add("shows-recovery-code");
    dialog.addEventListener("close", () => {
      document.body.classList.remove("shows-recovery-code");
      if (isConfirmed) {
        reminder.follow();
      }
    });
    dialog.querySelector(".toolbar > .button").after(printButton);
    printButton.focus();
  }

  /**
   * @param {string} password
   * @param {string} [siteName] one that was just saved, and may not be in the model yet
   * @returns {Promise<FormAnswer>}
   */
  async function makeNew(password, siteName = model.site.name) {
    const answer = await api("POST", "/recovery-code", { password });
    if (!answer.error) {
      show(answer.code, siteName);
    }
    return answer;
  }

  /** @param {Due | null} [due] one that may not be in the model yet */
  function renew(due = recovery()?.due) {
    const password = ownPasswordField();
    const text = hasKey()
      ? "The old code ends when you print or confirm the new one."
      : "The code can sign in to your account, so enter your password again.";
    const keys =
      due?.reason === "former-admin"
        ? " Because an admin has left, the boxes then get new keys, which all older backups lack. Download a new backup next."
        : "";
    openDialog("Make a recovery code", [make("p", "", text + keys), ...password.parts], "Make code", () =>
      makeNew(password.value()),
    );
  }

  /** @param {Recovery} now */
  function copiesText({ holders, missing, is_current, needs_backup }) {
    const total = holders + missing.length;
    const problems = missing
      .filter(({ problem }) => problem)
      .map(({ name, problem }) => `${nameText(name)}: ${plain(problem)}.`);
    return [
      total > 0 ? `${holders} of ${count(total, "box holds", "boxes hold")} the newest copy.` : "",
      ...problems.slice(0, 5),
      total > 0 && !is_current && problems.length === 0 ? "The last changes follow within a minute." : "",
      needs_backup ? "If this server's disk dies, its copy is lost too, so download backups." : "",
    ]
      .filter(Boolean)
      .join(" ");
  }

  /** @type {Record<string, string>} */
  const ENDS = {
    used: " It has been used, and no longer signs in.",
    revoked: " It no longer signs in, because an admin has left.",
  };
  const codeRow = settingsRow(
    "Printed code",
    "",
    button("Make a new code", () => renew()),
  );
  const copiesRow = settingsRow("Sealed copies", "");

  function render() {
    const now = recovery();
    if (now) {
      setRowHint(
        codeRow,
        !hasKey() ? "The site has none." : `Made on ${dateText(now.made_ms ?? 0)}.${ENDS[now.state] ?? ""}`,
      );
      setRowHint(copiesRow, hasKey() ? copiesText(now) : "Boxes keep copies once the site has a recovery code.");
    }
  }

  const section = () =>
    settingsSection(
      "Recovery code",
      "It replaces a lost password, and opens the copy of the database that every box keeps.",
      codeRow,
      copiesRow,
    );

  return { makeNew, renew, section, render };
})();
