// snooper.js - Monitoring as the page of `yoke snoop --http`.

monitor.build(byId("tab-monitoring"), {
  statePath: "api/v1/state",
  titleOf: () => null,
  timeText: (unix) => clockText(new Date(unix * 1000).toLocaleTimeString("en-GB")),
  showsNote: () => false,
  onRender: () => {
    document.title = (monitor.isCurrent ? monitor.verdict().text : "Not connected") + " - yoke";
    if (monitor.state) {
      const start = new Date(monitor.state.time * 1000 - monitor.state.up_ms);
      const day = start.toLocaleDateString("en-GB", { day: "numeric", month: "long" });
      const time = clockText(start.toLocaleTimeString("en-GB", { timeStyle: "short" }));
      setText(byId("monitor-since"), `Listening since ${day}, ${time}. Only nodes that were heard since then are listed.`);
    }
  },
});
monitor.setRunning(true);
// Events only make the next state come sooner, so the page works without them.
new EventSource("api/v1/events").addEventListener("change", monitor.handleChange);
