// rescue.js - "Forgot your password?", and the new password of an admin who has signed in with a code.
{
  let hasAsked = false;

  /** @param {string} password */
  async function save(password) {
    const needsCode = model.boxes?.recovery.state !== "ready";
    const answer = await putOwnPassword(model.me.account, { password });
    if (!answer.error && needsCode) {
      await recoveryCode.makeNew(password);
    } else if (!answer.error) {
      reminder.follow();
    }
    return answer;
  }

  function askForNewPassword() {
    const password = passwordFields();
    const account = inputOf({ value: model.me.account, autocomplete: "username", hidden: true }); // for password managers
    const hint = make(
      "p",
      "",
      `A code signs you in only once. From now on, sign in as ${nameText(model.me.account)} with this password.`,
    );
    const created = make(
      "p",
      "form-warning",
      `The code has created the account ${nameText(model.me.account)}. Your own account keeps its password; ` +
        "you can set a new one under Settings > Accounts.",
    );
    openDialog(
      "Choose a new password",
      [model.me.new_account ? created : "", hint, account, ...password.parts],
      "Save password",
      () => password.check() ?? save(password.value()),
    );
  }

  // After "Cancel", it returns with the next load of the page.
  onChange((/** @type {string} */ what) => {
    if (what === "state" && model.me.rescued && !model.me.first_visit && !hasAsked) {
      hasAsked = true;
      askForNewPassword();
    }
  });

  byId("setup-link").setAttribute("href", `https://${location.hostname}/`);
}
