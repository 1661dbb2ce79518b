// tab.js - Monitoring as a tab of control, with the names that screens and sources have there.

addTab({
  id: "monitoring",
  title: "Monitoring",
  may: hasAllRooms,
  build: (root) => monitor.build(root, {
    statePath: "api/v1/state?all",
    titleOf: (id, name) => deviceName({ id, name }),
    timeText: (unix) => timeText(unix, true),
    showsNote: (note) => model.notes.some((own) => own.what === note.what),
    authorOf,
    addressOf: deviceAddress,
  }),
  show: loadAuthors,
  render: () => monitor.setRunning(model.status === "live"),
  hide: () => monitor.setRunning(false),
});
onChange(monitor.handleChange);
document.addEventListener("visibilitychange", () => monitor.setRunning(false)); // a hidden page is not rendered
