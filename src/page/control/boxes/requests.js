// requests.js - the adopted boxes, requests to them, and the dialog that waits for one.

/**
 * @typedef {{id: string, name: string, address: string, unlocked?: string}} AdoptedBox
 * @typedef {{id: string, name: string, has_sound?: boolean}} BoxHardware
 * @typedef {{id: string, name: string, type: string, revision: string} & Record<string, any>} BoxNode with the settings of its type
 * @typedef {FormAnswer & {version: string, free_bytes: number, total_bytes: number, can_encode: boolean, has_cec: boolean, has_usb_controller: boolean, nodes: BoxNode[], image?: BoxImage,
 *   host_name?: string, mac?: string, runs_control?: boolean, browser_built?: string | null,
 *   can_present?: boolean, has_gateway?: boolean} & Record<"capture_devices" | "sound_inputs" | "sound_outputs" | "usb_devices", BoxHardware[]>} BoxDescription
 */

const BOX_LIMIT_MS = 250 * 1000; // the server responds within 4 minutes

/** @returns {AdoptedBox[]} */
const adoptedBoxes = () => (maySetUp() && model.boxes?.adopted) || [];

/**
 * The box that runs a device, if this account may manage it.
 * @param {Device} [device]
 */
const boxOf = (device) => device && adoptedBoxes().find(({ id }) => id === device.box);

/**
 * A box stays adopted after its screen was removed, for as long as it has other devices.
 * @param {string} box
 */
const isBoxOffline = (box) => devicesOn(box).every(({ replaceable }) => replaceable);

/** @type {(method: string, box: string, path?: string, body?: object) => Promise<any>} */
const askBox = (method, box, path = "", body = undefined) =>
  api(method, pathOf("boxes", box) + path, body, BOX_LIMIT_MS);

/** @returns {AdoptedBox[]} those that may be the server's: the first box if its address is known, and otherwise all */
function serverBoxes() {
  const first = adoptedBoxes().filter(({ address }) => webHosts().some(({ host }) => host === address));
  return first.length > 0 ? first : adoptedBoxes();
}

/** @returns {HTMLSelectElement} with the box of the open panel chosen, or else one that is online */
function boxSelect(offered = adoptedBoxes()) {
  const boxes = [...offered].sort(
    (a, b) => Number(isBoxOffline(a.id)) - Number(isBoxOffline(b.id)) || natural(a.name, b.name),
  );
  const open = boxOf(findDevice(addressPart()));
  return selectOf(
    boxes.map(({ id, name, address }) => [
      id,
      `${deviceName({ id, name })} (${isBoxOffline(id) ? "offline" : plain(address)})`,
    ]),
    boxes.includes(open) ? open.id : undefined,
  );
}

/**
 * A box can take a while, and continues if the dialog is closed. A failure then goes to the toast.
 * @param {string} title
 * @param {(HTMLElement | string)[]} parts
 * @param {string} action
 * @param {(showProgress: (text: string) => void) => Promise<FormAnswer>} submit
 * @param {string} [className] of the action's button
 * @returns {HTMLDialogElement}
 */
function openBoxDialog(title, parts, action, submit, className) {
  const progress = make("p", "box-progress");
  const dialog = openDialog(
    title,
    parts,
    action,
    async () => {
      const cancel = dialog.querySelector("form > .toolbar > .button");
      setText(cancel, "Close");
      const answer = await submit((text) => setText(progress, text));
      setText(cancel, "Cancel");
      setText(progress, "");
      if (answer.error && answer.error !== "cancelled" && !dialog.open) {
        say(
          `${title.replace(/\?$/, "")}: ${answer.error === "no-answer" ? "not confirmed" : "failed"}`,
          sentence(answer.text),
          "bad",
        );
      }
      return answer;
    },
    className,
  );
  progress.setAttribute("role", "status");
  dialog.classList.add("box-dialog");
  dialog.querySelector("form > .form-problem").before(progress);
  return dialog;
}
