// ticker.js - the Worker that drives a capture. A hidden tab's own timers run once a second at most.

addEventListener("message", (event) => setTimeout(() => postMessage(null), event.data));
