// first_visit.js - asks the first admin for a password, the site's name and its time zone.
{
  const DRAFT_KEY = "yoke-first-visit";

  /** @type {HTMLDialogElement | null} */
  let dialog = null;

  /** @returns {{name?: string, zone?: string}} what was entered before a reload; never the password */
  function readDraft() {
    try {
      return JSON.parse(sessionStorage.getItem(DRAFT_KEY)) ?? {};
    } catch {
      return {};
    }
  }

  /** @param {{name: string, zone: string} | null} draft */
  function writeDraft(draft) {
    try {
      sessionStorage.setItem(DRAFT_KEY, JSON.stringify(draft));
    } catch {
      // Without storage, a reload shows the defaults again.
    }
  }

  /**
   * The password comes last: it ends the first visit. An unchanged name is not stored, or it would
   * override later changes in control.json.
   * @param {string} name
   * @param {string} zone
   * @param {string} password
   * @returns {Promise<{error?: string, text?: string}>}
   */
  async function save(name, zone, password) {
    const changes = {
      ...(name !== (model.site.name ?? "") && { name }),
      ...(!isTimeZoneFixed() && { time_zone: zone || null }),
    };
    const site = Object.keys(changes).length > 0 ? await api("PUT", "/site", changes) : {};
    const answer = site.error ? site : await putOwnPassword(model.me.account, { password });
    if (!answer.error) {
      writeDraft(null);
      say("You are set up", `Next time, sign in as ${nameText(model.me.account)}.`, "good");
      await recoveryCode.makeNew(password, name); // if that fails, Settings still offers one
    }
    return answer;
  }

  function open() {
    const draft = readDraft();
    const name = newNameInput("Harbour Sports Bar", draft.name ?? model.site.name ?? "");
    const zone = timeZoneField((isTimeZoneFixed() ? null : draft.zone) ?? model.site.time_zone ?? browserTimeZone());
    const password = passwordFields();
    const account = inputOf({ value: model.me.account, autocomplete: "username", hidden: true }); // for password managers
    const logo = Object.assign(make("img"), { src: "icon.svg", alt: "", width: 44, height: 44 });
    const hint = make(
      "p",
      "quiet",
      `The link works only once. From now on, sign in as ${nameText(model.me.account)} with this password.`,
    );
    openDialog(
      "Welcome to yoke",
      [labelled("Site name", name), ...zone.parts, account, ...password.parts, hint],
      "Finish setup",
      () => password.check() ?? save(name.value.trim(), zone.select.value, password.value()),
    );
    dialog = name.closest("dialog");
    dialog.classList.add("first-visit");
    dialog.querySelector("h2").before(logo);
    dialog
      .querySelector("h2")
      .after(make("p", "quiet", "Name your site and choose a password. You can change all this later in Settings."));
    setText(dialog.querySelector(".toolbar > .button"), "Not now");
    dialog.addEventListener("input", () => writeDraft({ name: name.value, zone: zone.select.value }));
  }

  // After "Not now", it returns with the next load of the page.
  onChange((/** @type {string} */ what) => {
    if (what === "state" && !model.me.first_visit) {
      dialog?.close();
    } else if (what === "state" && !dialog) {
      open();
    }
  });
}
