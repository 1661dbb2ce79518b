// desks.js - the state of a desk's keyboard and USB devices, in words.

/**
 * @typedef {{devices: "keyboard" | "usb", state: string, computer: string | null, holder: string | null,
 *   verdict: FaultyDevice["verdict"] | null}} Desk
 * @typedef {{label: string, text: string, isWarning?: boolean}} DeskWords `label` fits on a tile
 */

/**
 * @param {{desk?: Desk}} screen
 * @returns {DeskWords | null}
 */
function deskWords({ desk }) {
  if (!desk) {
    return null;
  }
  const [short, devices] = desk.devices === "usb" ? ["USB", "USB devices"] : ["Keyboard", "Keyboard and mouse"];
  const nameOf = (/** @type {string} */ id) => deviceName({ id }, "source");
  const computer = desk.computer ? nameOf(desk.computer) : "another computer";
  const holder = desk.holder ? nameOf(desk.holder) : "another desk";
  const neighbour = model.screens.get(desk.holder);
  switch (desk.state) {
    case "connected":
      return {
        label: desk.computer ? computer : "Connected",
        text: `${devices}: ${desk.computer ? computer : "connected"}`,
      };
    case "elsewhere":
      return { label: `${short} at ${computer}`, text: `${devices}: still at ${computer}`, isWarning: true };
    case "connecting":
      return { label: "Connecting", text: devices + ": connecting" };
    case "watching":
      return {
        label: neighbour ? `View only: ${shortName(neighbour)} has it` : "View only",
        text: `View only: in use at ${holder}`,
      };
    case "fault":
      return {
        label: `${short}: ${desk.verdict.label}`,
        text: `${devices}: ${desk.verdict.label} (${nameOf(desk.verdict.node)})`,
        isWarning: true,
      };
    default:
      return { label: "Not connected", text: devices + ": not connected" };
  }
}
