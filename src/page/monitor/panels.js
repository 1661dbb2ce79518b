// panels.js - what stands beside the cards: details, what needs attention, switches, events, control messages.
{
  const ATTENTION_MAX = 6;
  const SWITCHES_MAX = 4;
  const FAILED = ["unanswered", "refused", "ambiguous"];
  const DROP_WORDS = {
    malformed: "Not of this protocol",
    version: "Of another version",
    auth: "Signed with another key",
    stale: "Out of date",
    oversize: "Too long",
    dup: "Heard twice (normal)",
  };
  const EVENT_SEVERITIES = new Map(Object.entries({
    "media-up": "good", "driver-error": "bad", "peer-lost": "bad", "rx-drop": "waiting", "media-pending": "waiting",
    "driver-retry": "waiting", stopping: "waiting", "node-gone": "waiting",
  }));
  const SEVERITY_GLYPHS = { good: "done", bad: "failed", waiting: "waiting" };

  function panel(id, heading, tag) {
    const [title, aside, list] = [make("h2", "", heading), make("span", "quiet"), make(tag, "monitor-list")];
    const box = nest(make("div", "card"), nest(make("div", "monitor-head"), title, aside), list);
    box.id = "monitor-" + id;
    return { box, title, aside, list };
  }

  const details = panel("details", "", "dl");
  const attention = panel("attention", "Needs attention", "div");
  const switches = panel("switches", "Switches", "ul");
  const events = panel("events", "Last events", "ol");
  const messages = panel("messages", "Control messages", "dl");

  const sourceTitle = (id) => (id ? monitor.titleOf(id) : "No source");
  const shareText = (most, all) => (all > most ? `${most} of ${all}` : all > 0 ? "" : "None");

  // `facts` is {name: value}; those without a value are left out.
  function renderFacts(list, facts) {
    setRows(list, Object.entries(facts).filter(([, value]) => value), ([name]) => name,
      ([name]) => nest(make("div", "monitor-fact"), make("dt", "", name), make("dd")),
      (row, [, value]) => setText(row.lastChild, String(value)));
  }

  function renderRow(row, severity, mark, head, text) {
    if (!row.firstChild) {
      row.append(make("span"), make("bdi", "monitor-name"), make("bdi", "quiet"));
    }
    setAttribute(row, "data-severity", severity);
    setParts(row.children[0], String(mark), () => [glyph(mark)]);
    setText(row.children[1], head);
    setText(row.children[2], text);
  }

  function renderDetails(node) {
    setText(details.title, node.title);
    renderFacts(details.list, {
      State: node.word + (node.isTrouble ? ": " + node.reason : ""),
      Fault: node.isTrouble && node.verdict ? `${node.verdict.label} (${node.verdict.code})` : "",
      Remedy: node.isTrouble ? node.verdict?.remedy : "",
      Id: node.id,
      Kind: node.kind.toUpperCase() + " " + node.role,
      Source: node.pairing && sourceTitle(node.source),
      For: node.screens.map((screen) => screen.title).join(", "),
      Evidence: plain(node.driver_status?.detail ?? ""),
      Media: node.media && plain(JSON.stringify(node.media)),
      Version: node.pairing?.version.join(" / "),
      Address: node.also_at ? node.address + " and " + node.also_at : node.address,
      Key: node.key,
      "Last heard": node.address && monitor.duration(node.age_ms) + " ago",
      Messages: node.address && node.frames_per_s.toFixed(1) + " a second",
    });
  }

  function renderAttention() {
    const all = monitor.troubled();
    setText(attention.aside, all.length > 0 ? shareText(ATTENTION_MAX, all.length) : monitor.verdict().text);
    setRows(attention.list, all.slice(0, ATTENTION_MAX), (node) => node.id, () => make("button", "monitor-row"), (row, node) => {
      setAttribute(row, "data-id", node.id);
      renderRow(row, node.severity, node.glyph, node.title, node.word + ": " + node.reason);
    });
  }

  // An acknowledgment ("applied") is no picture yet.
  function severityOfOutcome(outcome) {
    return outcome === "active" ? "good" : FAILED.includes(outcome) ? "bad" : "neutral";
  }

  function renderSwitch(row, { op, consumer, producer, outcome, reason, sender, settled_ms: settled }) {
    const severity = severityOfOutcome(outcome);
    const source = !op ? "" : " \u2192 " + sourceTitle(producer);
    const why = outcome === "refused" ? ` (${reason})` : "";
    const who = sender ? ", by " + plain(sender.replace(/-[0-9a-f]{16}$/, "")) : "";
    renderRow(row, severity, SEVERITY_GLYPHS[severity], monitor.titleOf(consumer) + source,
      `${outcome}${why} ${monitor.duration(settled)} ago${who}`);
  }

  // A failure comes first until its screen is switched again.
  function renderSwitches({ operations, operations_left_out: leftOut }) {
    const failed = operations.filter((one) => FAILED.includes(one.outcome) &&
      one === operations.find((other) => other.consumer === one.consumer));
    const shown = [...new Set([...failed, ...operations])].slice(0, SWITCHES_MAX);
    setText(switches.aside, shareText(SWITCHES_MAX, operations.length + leftOut));
    setRows(switches.list, shown, (one) => shown.indexOf(one), () => make("li", "monitor-row"), renderSwitch);
  }

  // [severity, text]. A node may say any word, also "operation".
  function describeEvent({ what, said, detail, text, no_network: isOurs }) {
    if (what === "operation" && !said) {
      return [severityOfOutcome(detail.outcome), `switch to ${sourceTitle(detail.producer)}: ${detail.outcome}`];
    }
    const words = plain(typeof detail.detail === "string" ? what + ": " + detail.detail : text);
    return isOurs ? ["neutral", "not heard: the monitoring host is cut off"] : [EVENT_SEVERITIES.get(what) || "neutral", words];
  }

  function renderEvents(all) {
    setText(events.aside, all.length > 0 ? "" : "None");
    setRows(events.list, [...all].reverse(), (event) => event.event, () => make("li", "monitor-row"), (row, event) => {
      const [severity, text] = describeEvent(event);
      row.time ??= monitor.host.timeText(event.time);
      renderRow(row, severity, SEVERITY_GLYPHS[severity], monitor.titleOf(event.id), row.time + " " + text);
    });
  }

  function renderMessages({ frames, network, key, build, up_ms: up }) {
    setText(messages.aside, `${frames.heard} in ${monitor.duration(up)}`);
    renderFacts(messages.list, {
      Group: `${network.group}:${network.port} on ${plain(network.interface)}`,
      Key: key || "OPEN: no key",
      "Heard by": `${build.program} ${build.version}`,
      ...Object.fromEntries(Object.entries(frames.drops).map(([word, number]) => [DROP_WORDS[word] || word, number])),
      "Lost on this host": frames.lost_before_reading,
      "Nodes and switches not kept": frames.not_kept,
    });
  }

  monitor.renderPanels = () => {
    const selected = monitor.nodes.get(monitor.selected);
    setHidden(details.box, !selected);
    if (selected) {
      renderDetails(selected);
    }
    renderAttention();
    renderSwitches(monitor.state);
    renderEvents(monitor.state.events);
    renderMessages(monitor.state);
  };

  monitor.buildPanels = () => {
    const link = (text, href) => Object.assign(make("a", "button", text), { href });
    details.aside.replaceWith(make("button", "button monitor-close", "Close"));
    events.list.tabIndex = 0; // it scrolls
    events.list.setAttribute("aria-label", "Last events, the newest first");
    messages.box.append(link("State as JSON", monitor.host.statePath), " ", link("Metrics", "metrics"));
    return nest(make("div", "monitor-panels"), ...[details, attention, switches, events, messages].map((one) => one.box));
  };
}
