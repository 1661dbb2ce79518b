// trial.js - a dialog that tries an input on a box, and shows its picture or the cause before it saves.

/**
 * @typedef {FormAnswer & {works?: boolean, picture?: string | null, width?: number, height?: number, cause?: string, certificate?: string}} Trial
 * @typedef {object} NodeForm
 * @property {string} title
 * @property {HTMLElement[]} parts
 * @property {string} action
 * @property {() => [box: string, settings: object]} input what to try
 * @property {NodeFields["trust"]} trust
 * @property {(showProgress: (text: string) => void) => Promise<FormAnswer>} save
 */

/**
 * @param {Trial | null} trial
 * @returns {HTMLElement[]}
 */
function trialParts(trial) {
  if (!trial) {
    return [make("p", "quiet", "Press Try to see the picture before you save.")];
  }
  if (trial.picture) {
    return [
      Object.assign(make("img"), { src: "data:image/jpeg;base64," + trial.picture, alt: "The input's picture" }),
      make("small", "", trial.width ? `The input works: ${trial.width} \u00d7 ${trial.height}` : "The input works."),
    ];
  }
  const notice = noticeBox();
  setNotice(notice, trial.works ? "info" : "red", trial.works ? "No preview" : "No picture", sentence(trial.cause));
  return [notice];
}

/** @param {NodeForm} form */
function openTrialDialog({ title, parts, action, input, trust, save }) {
  /** @type {{input: string, trial: Trial} | null} */
  let last = null;
  let skipsTrial = false;
  const current = () => (last?.input === JSON.stringify(input()) ? last.trial : null);
  const result = make("div", "box-trial");
  const dialog = openBoxDialog(title, [...parts, result], "Try", (showProgress) =>
    (skipsTrial || current()?.works ? save : run)(showProgress),
  );
  const confirm = /** @type {HTMLElement} */ (dialog.querySelector(".primary"));
  const anyway = button(action + " anyway", () => {
    skipsTrial = true;
    confirm.click();
    skipsTrial = false;
  });
  const trusting = button("Trust this certificate", () => {
    trust(current().certificate);
    confirm.focus();
    confirm.click();
  });

  function render() {
    const trial = current();
    setParts(result, trial, () => [
      ...trialParts(trial),
      ...(trial?.certificate
        ? [make("small", "", "SHA-256: " + trial.certificate.replace(/.{8}/g, "$& ")), trusting]
        : []),
    ]);
    setText(confirm, trial?.works ? action : trial ? "Try again" : "Try");
    setHidden(anyway, !trial || trial.works);
  }

  /** @param {(text: string) => void} showProgress */
  async function run(showProgress) {
    const [box, settings] = input();
    last = null;
    render();
    showProgress("Trying the input.");
    const trial = await askBox("POST", box, "/try", { ...settings, tuner: undefined });
    if (trial.error) {
      return trial;
    }
    last = { input: JSON.stringify([box, settings]), trial };
    render();
    guardControl(confirm);
    result.scrollIntoView({ block: "nearest" });
    return { keepsOpen: true };
  }

  result.setAttribute("role", "status");
  confirm.before(anyway);
  dialog.addEventListener("input", render);
  render();
  return dialog;
}
