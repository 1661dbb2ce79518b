// panel.js - beside the files: what the source sends now, the screens that show it, and the space on its box.
const contentPanel = (() => {
  /** @type {Record<string, any>} */
  const view = {};

  function showOnScreens() {
    location.hash = "screens";
    selectSource(view.sourceId);
  }

  function build() {
    const panel = detailPanel({ label: "Playing now", close: () => {} });
    Object.assign(view, {
      panel,
      picture: createPicture(),
      loop: make("p", "quiet"),
      heading: make("h3"),
      screens: make("p", "quiet"),
      meter: contentMeter("Used space"),
      free: make("p", "quiet"),
      settings: make("a", "button", "Source settings"),
    });
    view.show = button("Show on screens", showOnScreens, "content-show");
    view.space = nest(make("div"), make("h3", "", "Space on the box"), view.meter, view.free);
    view.gapList = make("p", "quiet file-gaps");
    view.gaps = nest(make("div"), make("h3", "", "Nothing plays"), view.gapList);
    setText(panel.title, "Playing now");
    nest(panel.body, view.picture, view.loop, view.heading, view.screens, view.gaps, view.space);
    nest(panel.footer, view.settings);
    return panel.root;
  }

  /** @param {Playlist} playlist */
  function loopText(playlist) {
    const times = playlist.files
      .filter((file) => file.plays_now)
      .map((file) => playlist.secondsOf(file) * (file.pages ?? 1));
    const length = times.every(Boolean)
      ? " in a loop of " + runningTimeText(times.reduce((sum, time) => sum + time, 0))
      : "";
    return times.length === 0 ? "No file to play now" : count(times.length, "file") + length;
  }

  /** @param {Playlist} playlist */
  function render(playlist) {
    const { sourceId, listing } = playlist;
    const ids = idsOf(
      screenList().filter((screen) => (isOnFallback(screen) ? screen.showing : screen.shows) === sourceId),
    );
    const address = deviceAddress(sourceId);
    setText(view.panel.subtitle, sourceName(sourceId));
    updatePicture(view.picture, sourceState(model.sources.get(sourceId)));
    setText(view.loop, listing && !playlist.isDown ? loopText(playlist) : "");
    setText(
      view.heading,
      ids.length > 0
        ? "On " + count(ids.length, "screen")
        : hasAllRooms()
          ? "Not on any screen"
          : "Not on any of your screens",
    );
    setText(view.screens, ids.length > 0 ? screensText(ids) : "");
    setText(
      view.gapList,
      (listing?.gaps ?? [])
        .filter((gap) => gap.until_local)
        .map((gap) => capitalised(fileTimes.gapText(gap)))
        .join("\n"),
    );
    setHidden(view.gaps, !view.gapList.textContent);
    view.sourceId = sourceId;
    setParent(view.show, NARROW.matches ? byId("tab-content") : view.panel.footer, null);
    setUsable(view.show, maySwitch());
    setHidden(
      view.show,
      !hasRole("staff") || !screenList().some((screen) => canShow(screen, model.sources.get(sourceId))),
    );
    setHidden(view.space, !listing);
    setHidden(view.settings, !address);
    setAttribute(view.settings, "href", address);
    view.panel.setOpen(false); // a narrow window has the hint instead
    if (listing) {
      setAttribute(view.meter, "value", 1 - listing.free_bytes / Math.max(listing.total_bytes, 1));
      setText(view.free, `${bytesText(listing.free_bytes)} free of ${bytesText(listing.total_bytes)}`);
      const missing = uploadRow
        .viewsOf(playlist)
        .filter(({ state }) => state === "partial" || state === "failed").length;
      const summary = NARROW.matches
        ? [view.loop.textContent, view.free.textContent].filter(Boolean).join(" \u00b7 ")
        : "";
      setHint(missing > 0 ? `${count(missing, "file")} not added; see the end of the list.` : summary);
    }
  }

  return { build, render };
})();
