// save_dialog.js - saves what screens show now, as a new preset or over an old one.

/**
 * The fields of both dialogs. A wall can only be saved whole, so one of its screens stands for all.
 * @param {string[]} ids
 * @param {boolean} hasSettings
 * @param {boolean} [hasChannels]
 * @returns {{parts: HTMLElement[], save: (send: (body: {record: string[], settings: boolean, record_channels?: boolean}, ids: string[]) => Promise<object>) => Promise<object> | object}}
 */
function currentStateFields(ids, hasSettings, hasChannels = false) {
  /** @type {(some: string[]) => string[]} */
  const withWalls = (some) => [
    ...new Set([
      ...some,
      ...wallList()
        .filter((one) => isOneTile(one) && one.shows && wallIds(one).some((id) => some.includes(id)))
        .flatMap(wallIds),
    ]),
  ];
  const picker = screenPicker(withWalls(ids));
  const [settings, channels] = [checkbox(hasSettings), checkbox(hasChannels)];
  return {
    parts: [
      labelled("Also save power, volume and mute", settings),
      ...(sourceList().some(hasTuner) ? [labelled("Also save their sources' TV channels", channels)] : []),
      picker.root,
    ],
    save(send) {
      const picked = withWalls(picker.picked());
      return picked.length === 0
        ? pageError("select at least one screen")
        : send(
            {
              record: wordsForScreens(picked),
              settings: settings.checked,
              ...(channels.checked && { record_channels: true }),
            },
            picked,
          );
    },
  };
}

/** @param {string[]} [ids] of the selected screens; none stands for all */
function saveAsPreset(ids = []) {
  const field = newNameInput("Match day");
  const fields = currentStateFields(ids.length > 0 ? ids : idsOf(screenList().filter(isPicture)), false);
  openDialog(
    "Save as preset",
    [
      make("p", "quiet", "Saves what these screens show now, including walls."),
      labelled("Name", field),
      ...fields.parts,
    ],
    "Save",
    () =>
      fields.save((body, picked) => {
        const name = field.value.trim();
        const ask = picked.every((id) => !model.screens.get(id)?.shows);
        return saveEdit(`Created preset ${nameText(name)}.`, () =>
          api("PUT", pathOf("salvos", name), { ...body, create: true, ask }),
        );
      }),
  );
}
