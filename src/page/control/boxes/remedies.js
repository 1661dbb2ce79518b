// remedies.js - remedies for devices on a box. The general ones name commands and files, and a box has no shell.

/** @param {Device} source */
const contentLink = ({ id }) => ({ text: "Manage images and videos", href: contentHref(id) });

/**
 * Undefined where the general remedy applies.
 * @type {(device: Device, code: string) => {text: string, link?: NoticeLink} | undefined}
 */
const boxRemedy = (() => {
  /** @typedef {(device: Device) => NoticeLink | undefined} LinkOf */

  /** @type {(text: string, member: string) => LinkOf} */
  const change = (text, member) => (device) => boxOf(device) && { text, act: () => boxPanel.change(member) };
  /** @type {LinkOf} */
  const log = (device) => boxOf(device) && { text: "Read its log", act: boxPanel.showLog };
  /** @type {LinkOf} */
  const files = (device) => device.content ? contentLink(device) : undefined;

  /** @type {[codes: string[], text: string, linkOf?: LinkOf][]} */
  const REMEDIES = [
    [["offline", "host-down", "no-network"], "check the box's power and network cable; if both are fine, restart the box"],
    [["login-refused"], "correct the username or password", change("Change the login", "password")],
    [["server-unreachable"], "check the camera's or server's power, network and address", change("Change the address", "url")],
    [["server-error"], "check the stream's address and the server's certificate", change("Change the address", "url")],
    [["input-failed"], "check that the capture card is plugged in", change("Choose another card", "device")],
    [["audio-input-failed"], "check that the sound input is plugged in", change("Choose another input", "sound_input")],
    [["source-too-slow"], "choose a smaller picture size, or run fewer sources on this box", change("Change the size", "size")],
    [["folder-empty"], "upload an image or a video, or check the files' last days", files],
    [["file-unreadable", "file-skipped"], "upload the file again, or remove it", files],
    [["usb-failed"], "check that the device is plugged in", log],
    [["sound-no-device", "sound-failed"], "turn the TV on, or choose another sound output", change("Change the sound output", "sound_output")],
    [["display-password"], "enter the projector's password, then set the power again", change("Change the password", "power_password")],
    [["display-control-failed"], "check the CEC adapter and its cable", change("Change the display control", "power")],
    [["wrong-device"], "scan for appliances again, and import those whose address has changed"],
    [["fallback-failed"], "check the fallback source, or choose another one"],
    [["hwdec-no-device", "hwdec-denied", "hwdec-failed", "hwdec-hung"], "if the picture stutters, restart the box or use a smaller source"],
    [["player-missing", "player-failed", "process-failed", "driver-failed", "device-refused", "no-uinput", "sound-denied", "no-picture", "not-ready"], "if this persists, restart the box", log],
  ];

  return (device, code) => {
    const remedy = device.box && REMEDIES.find(([codes]) => codes.includes(code));
    return remedy ? { text: remedy[1], link: remedy[2]?.(device) } : undefined;
  };
})();
