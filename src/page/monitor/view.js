// view.js - Monitoring as a whole: bars and sums, the selection, and fetching the state.
//
// The page around it (tab.js, snooper.js) gives monitor.build() a host:
//   statePath         where the state is
//   titleOf(id, name) what a node is called there, or null
//   timeText(unix)    a time of day
//   showsNote(note)   does that page show this note itself?
//   authorOf(op)      optional: the account that made a switch
//   addressOf(id)     optional: where that page manages the node
//   onRender()        optional
{
  const FETCH_LIMIT_MS = 10000;
  const REFRESH_MS = 2000;
  const SOON_MS = 250; // after a change
  const REST_FACTOR = 10; // server and page rest so many times as long as a state took ...
  const REST_MAX_MS = 5000; // ... but no longer than this
  const DEAF_TEXT = "The monitoring host is offline. Screens and sources may still be working, but their state is unknown.";

  const bars = make("div", "monitor-bars");
  const sums = make("dl", "monitor-sums");
  const body = make("div", "monitor-body");
  const announcement = make("p", "unseen monitor-announcement");
  let run = null; // {hasChanged, hasFailed} while states are fetched
  let opener = null; // the button that has opened the details

  function statusBars() {
    if (run?.hasFailed) {
      const since = monitor.state ? ` at ${monitor.host.timeText(monitor.state.time)}. Showing the last known state` : "";
      return [{ text: `Connection lost${since}. Reconnecting automatically.`, isGrave: true }];
    }
    return !monitor.state ? [{ text: "Connecting" }] : monitor.isDeaf ? [{ text: DEAF_TEXT, isGrave: true }] : [];
  }

  function renderBars() {
    setRows(bars, [...statusBars(), ...monitor.notes()], (bar) => (bar.what ? bar.what + bar.id : bar.text),
      (bar) => nest(make("p", bar.isGrave ? "alert grave" : "alert"), make("span")),
      (element, bar) => setText(element.firstChild, sentence(bar.text)));
    setAttribute(bars, "tabindex", bars.scrollHeight > bars.clientHeight ? 0 : null);
  }

  function renderSums() {
    const nodes = [...monitor.nodes.values()];
    const share = (list, test) => (list.some((node) => node.look === "unknown") ? "?" : list.filter(test).length) + " of " + list.length;
    const { text, severity } = monitor.verdict();
    const all = {
      Status: text,
      "Nodes online": share(nodes, (node) => node.presence === "live" && node.verdict?.code !== "device-offline"),
      "Screens active": share(nodes.filter((node) => node.source && node.kind !== "usb"), (node) => node.look === "active"),
      "Control messages/s": monitor.state.frames.heard_per_s.toFixed(1),
    };
    setRows(sums, Object.keys(all), (name) => name, (name) => nest(make("div", "card"), make("dt", "quiet", name), make("dd")),
      (tile, name) => setText(tile.lastChild, all[name]));
    setAttribute(sums.firstChild, "data-severity", severity);
  }

  // Screen readers are told what needs attention, and not each switch.
  function renderAnnouncement() {
    const worst = monitor.troubled()[0];
    setText(announcement, worst ? `${monitor.verdict().text}. ${worst.title}: ${worst.word}.` : "");
  }

  function render() {
    renderBars();
    setHidden(body, !monitor.state);
    setAttribute(body, "data-current", monitor.isCurrent);
    if (monitor.state) {
      renderSums();
      monitor.renderNodes();
      monitor.renderPanels();
      renderAnnouncement();
    }
    monitor.host.onRender?.();
  }

  // ---- the selection

  function select(button) {
    monitor.selected = button?.dataset.id ?? null;
    opener = button || opener;
    render();
    if (button) {
      byId("monitor-details").scrollIntoView({ block: "nearest" });
    } else {
      opener.focus();
    }
  }

  function handleClick({ target }) {
    const button = target.closest("[data-id]");
    if (button || target.closest(".monitor-close")) {
      select(button?.dataset.id === monitor.selected ? null : button);
    }
  }

  monitor.build = (root, host) => {
    monitor.host = host;
    bars.setAttribute("role", "log"); // new bars are read out, and not each new age in them
    bars.setAttribute("aria-relevant", "additions");
    announcement.setAttribute("role", "status");
    root.append(bars, nest(body, sums, monitor.buildNodes(), monitor.buildPanels()), announcement);
    root.addEventListener("click", handleClick);
    root.addEventListener("keydown", (event) => event.key === "Escape" && monitor.selected && select(null));
    render();
  };

  // ---- fetching

  const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

  // Resolves to null when none comes.
  async function fetchState() {
    const limit = new AbortController();
    setTimeout(() => limit.abort(), FETCH_LIMIT_MS);
    try {
      const response = await fetch(monitor.host.statePath, { signal: limit.signal, cache: "no-store" });
      return response.ok ? await response.json() : null;
    } catch {
      return null;
    }
  }

  async function follow(own) {
    while (own === run) {
      const start = performance.now();
      own.hasChanged = false;
      const state = await fetchState();
      if (own !== run) {
        return;
      }
      own.hasFailed = !state;
      monitor.isCurrent = Boolean(state);
      if (state) {
        monitor.handleState(state);
      }
      render();
      await sleep(state ? Math.min(REST_MAX_MS, REST_FACTOR * (performance.now() - start)) : 0);
      do {
        await sleep(SOON_MS);
      } while (!own.hasChanged && performance.now() < start + REFRESH_MS);
    }
  }

  // Starts or ends the fetching.
  monitor.setRunning = (isWanted) => {
    if (isWanted && !run) {
      follow(run = {});
    } else if (!isWanted && run) {
      run = null;
      monitor.isCurrent = false;
      render();
    }
  };

  monitor.handleChange = () => {
    if (run) {
      run.hasChanged = true;
    }
  };
}
