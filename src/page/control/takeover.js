// takeover.js - starts and ends a preset that takes over its screens.

/** @typedef {{name: string, holds: boolean}} Takeover */

/** @param {Takeover} preset */
const takeoverLabel = ({ name, holds }) => (holds ? "End " : "") + nameText(name);

/**
 * The dialog sends what it has said, even if somebody else is quicker.
 * @param {Takeover} preset
 */
function askForTakeover({ name, holds: end }) {
  const verb = end ? "End" : "Start";
  const text = end
    ? "Its screens go back to their former sources, settings and locks. Scheduled runs that have waited then take place."
    : "It switches its screens even if they are locked, and holds them until somebody ends it, for at most 12 hours.";
  const send = async () => {
    const said = say(`${verb}ing ${nameText(name)}`, "", "busy");
    const done = `${nameText(name)} has ${verb.toLowerCase()}ed`;
    sendSwitch(pathOf("salvos", name) + "/run", { end }, said, done);
    return {};
  };
  openDialog(`${verb} ${nameText(name)}?`, [make("p", "", text)], verb, send, end ? "primary" : "danger");
}

/** The choices of a form: no schedule can run a takeover. */
const schedulablePresets = () => [
  ["", "Select a preset"],
  ...salvoList()
    .filter((/** @type {Preset} */ preset) => !preset.takeover)
    .map((/** @type {Preset} */ { id }) => [id, nameText(id)]),
];
