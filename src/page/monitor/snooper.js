// snooper.js - Monitoring as the page of `yoke snoop --http`.

monitor.build(byId("tab-monitoring"), {
  statePath: "api/v1/state",
  titleOf: () => null,
  timeText: (unix) => clockText(new Date(unix * 1000).toLocaleTimeString("en-GB")),
  showsNote: () => false,
  onRender: () => {
    document.title = (monitor.isCurrent ? monitor.verdict().text : "Not connected") + " - yoke";
  },
});
monitor.setRunning(true);
// Events only make the next state come sooner, so the page works without them.
new EventSource("api/v1/events").addEventListener("change", monitor.handleChange);
