// reminder.js - shows why the server asks for a new recovery code or backup, and leads to them.

/**
 * @typedef {object} Due
 * @property {string} reason
 * @property {"code" | "backup" | "restore"} remedy
 * @property {boolean} is_urgent
 * @property {boolean} may_dismiss
 */

const reminder = (() => {
  const LABELS = { code: "Make a code", backup: "Download a backup", restore: "Restore from a backup" };

  // Before the boxes have new keys, an old backup could ask them for the new site key.
  const offersSiteKey = (/** @type {Due} */ due) => due.reason === "old-keys" && model.boxes?.adopted.length > 0;

  function openSiteKey() {
    location.hash = "setup/key";
    return {};
  }

  function offerSiteKey() {
    openDialog(
      "Replace the site key too?",
      [
        make("p", "", "The former admin may have copied the site key, which can switch all screens."),
        make("p", "", "Only boxes get the new key, and all must be on. Any other host would lose access to the site."),
      ],
      "Open Site key",
      openSiteKey,
    );
  }

  /** @param {Due} due */
  function remedy(due) {
    if (due.remedy === "code") {
      recoveryCode.renew(due);
    } else if (due.remedy === "restore") {
      restoreUploads();
    } else if (offersSiteKey(due)) {
      downloadBackup().addEventListener("close", offerSiteKey);
    } else {
      downloadBackup();
    }
  }

  /** Opens the next step, if an edit has made one urgent. The edit's event may not have arrived yet. */
  async function follow() {
    const due = (await api("GET", "/state")).boxes?.recovery.due;
    if (due?.is_urgent) {
      remedy(due);
    }
  }

  /** @returns {object[]} bars, as in frame.js */
  function bars() {
    /** @type {{notice?: string, due?: Due}} */
    const { notice, due } = model.boxes?.recovery ?? {};
    if (!due) {
      return [];
    }
    const dismiss = () => saveEdit("Dismissed the notice.", () => api("DELETE", pathOf("reminders", due.reason)));
    const isUrgent = due.is_urgent && !frame.read.has(notice);
    const actions = {
      [LABELS[due.remedy]]: () => remedy(due),
      ...(offersSiteKey(due) && { "Site key": offerSiteKey }),
      ...(due.may_dismiss && { Dismiss: dismiss }),
      ...(isUrgent && !due.may_dismiss && { Later: () => frame.read.add(notice) }),
    };
    return [{ text: sentence(notice), isUrgent, actions }];
  }

  return { follow, bars };
})();
