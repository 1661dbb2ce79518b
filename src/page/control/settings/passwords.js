// passwords.js - entering and saving a new password.

const PASSWORD_MIN = 8; // characters; the API keeps accepting shorter ones from existing scripts

/** @returns {{parts: HTMLElement[], check: () => {error: string, text: string} | null, value: () => string}} */
function passwordFields() {
  const [first, again] = [0, 1].map(() => inputOf({ type: "password", autocomplete: "new-password", required: true }));
  return {
    parts: [labelled("New password", first), labelled("Confirm password", again)],
    check: () => [...first.value].length < PASSWORD_MIN ? pageError(`the password is too short; use at least ${PASSWORD_MIN} characters`)
      : first.value === again.value ? null : pageError("the passwords do not match"),
    value: () => first.value,
  };
}

/** Asks again for the password of the account that is signed in. */
function ownPasswordField() {
  const password = forMember("password", inputOf({ type: "password", autocomplete: "current-password" }));
  const account = inputOf({ autocomplete: "username", value: model.me.account, hidden: true }); // for password managers
  return { parts: [account, labelled("Your password", password)], value: () => password.value };
}

/** @typedef {{password: string, old_password?: string}} PasswordChange */

/**
 * @param {string} name
 * @param {PasswordChange} body
 */
const putPassword = (name, body) => saveEdit(`Changed the password for ${nameText(name)}.`, () => api("PUT", pathOf("accounts", name), { ...body, expect: {} }));

/**
 * A new password ends all sessions of the account, so the page signs in again. A session that lasted goes on lasting.
 * @param {string} name
 * @param {PasswordChange} body
 */
async function putOwnPassword(name, body) {
  const { password } = body;
  disconnect("connecting");
  const answer = await putPassword(name, body);
  if (!answer.error) {
    await api("POST", "/session", { name, password, ...(model.me.lasts && { panel: model.me.panel ?? name }) });
  }
  connect();
  return answer;
}
