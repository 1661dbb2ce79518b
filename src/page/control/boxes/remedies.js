// remedies.js - links to the controls that the server's remedy for a device on a box refers to.

/** @param {Device} source */
const contentLink = ({ id }) => ({ text: "Manage images and videos", href: contentHref(id) });

/**
 * Undefined where the remedy needs no control.
 * @param {Device} device
 * @param {string} code
 * @returns {NoticeLink | undefined}
 */
function remedyLink(device, code) {
  const link = device.box ? FAULT_LINKS.get(code) : undefined;
  switch (link?.to) {
    case "field":
      return boxOf(device) && { text: link.text, act: () => boxPanel.change(link.field) };
    case "log":
      return boxOf(device) && { text: "Read its log", act: boxPanel.showLog };
    case "renew":
      return boxOf(device) && { text: "Renew link", act: boxPanel.renewLink };
    case "files":
      return device.content ? contentLink(device) : undefined;
    default:
      return undefined;
  }
}
