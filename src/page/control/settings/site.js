// site.js - the Site part of Settings: name and time zone.
{
  /** @param {string} name */
  const saveName = (name) =>
    saveEdit(name ? `Renamed the site to ${nameText(name)}.` : "Reset the site to its default name.", () =>
      api("PUT", "/site", { name }),
    );

  // A dialog, because arrow keys in a list that saves itself would pass through other zones, and run their schedules.
  function askForTimeZone() {
    const { parts, select } = timeZoneField(model.site.time_zone ?? browserTimeZone());
    const effect = make(
      "p",
      "",
      "Schedules keep their times of day. If the change skips a run, it is caught up now; no run is repeated.",
    );
    // Without a saved zone, the browser's is only a suggestion, so it counts as edited.
    const send = recordSaver("/site", model.site, () => ({ time_zone: select.value || null }), {
      time_zone: model.site.time_zone,
    });
    openDialog("Change the time zone", [...parts, model.schedules.size > 0 ? effect : ""], "Save", () =>
      saveEdit(
        (/** @type {Members} */ site) =>
          site.time_zone ? `The time zone is ${site.time_zone}.` : "The site uses the server's time zone.",
        send,
      ),
    );
  }

  const name = savingField(nameInput({ placeholder: "Unnamed" }), saveName);
  const zone = make("span", "settings-value");
  const change = button("Change", askForTimeZone);
  const zoneRow = settingsRow("Time zone", "", zone, change);
  const timeRow = settingsRow(
    "Time",
    "Sets the clocks of all boxes, if no time server does.",
    button(USE_OWN_TIME, askToSetSiteTime),
  );
  change.setAttribute("aria-label", "Change the time zone");

  setupParts.push({
    step: 1,
    id: "site",
    title: "Site",
    build: (root) =>
      nest(
        root,
        settingsSection(
          "Name and time",
          "",
          settingsRow("Site name", "Shown on every page and in alerts.", name),
          zoneRow,
          timeRow,
        ),
      ),
    render() {
      const { time_zone: chosen, schedule_time_zone: inForce } = model.site;
      setField(name, model.site.name ?? "");
      setText(zone, plain(chosen ?? `${inForce} (the server's)`));
      setRowHint(
        zoneRow,
        chosen
          ? "For schedules, messages and the log."
          : "For schedules and messages. Until you choose one, each browser shows its own time.",
      );
      setFixed(zoneRow, isTimeZoneFixed() ? "site.time_zone" : null);
      setHidden(timeRow, !canSetSiteTime());
      setHidden(change, isTimeZoneFixed());
    },
  });
}
