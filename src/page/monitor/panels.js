// panels.js - what stands beside the cards: details, what needs attention, switches, events, control messages.
{
  const ATTENTION_MAX = 6;
  const SWITCHES_MAX = 4;
  const FAILED = ["unanswered", "refused", "ambiguous"];
  const DROP_WORDS = {
    malformed: "Malformed",
    version: "Unsupported version",
    auth: "Wrong key",
    stale: "Stale",
    oversize: "Oversized",
    dup: "Duplicates (normal)",
  };
  const EVENT_SEVERITIES = new Map(Object.entries({
    "media-up": "good", "driver-error": "bad", "peer-lost": "bad", "media-pending": "waiting",
    "driver-retry": "waiting", stopping: "waiting", "node-gone": "bad",
  }));
  const SEVERITY_GLYPHS = { good: "done", bad: "nopicture", waiting: "warning" };

  function panel(id, heading, tag) {
    const [title, aside, list] = [make("h2", "", heading), make("span", "quiet"), make(tag, "monitor-list")];
    const box = nest(make("div", "card"), nest(make("div", "monitor-head"), title, aside), list);
    box.id = "monitor-" + id;
    return { box, title, aside, list };
  }

  const details = panel("details", "", "dl");
  const attention = panel("attention", "Problems", "div");
  const switches = panel("switches", "Recent switches", "ul");
  const events = panel("events", "Recent events", "ol");
  const messages = panel("messages", "Control messages", "dl");

  const link = (text, href) => nest(Object.assign(make("a", "text-link", text), { href }), glyph("right"));
  const deviceLink = link("Open in Devices", "#devices");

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
    const address = monitor.host.addressOf?.(node.id);
    setHidden(deviceLink, !address);
    setAttribute(deviceLink, "href", address || null);
    setText(details.title, node.title);
    renderFacts(details.list, {
      State: node.word,
      Cause: (node.isTrouble || node.trouble) && node.reason,
      Remedy: node.isTrouble ? node.verdict?.remedy : "",
      ID: node.id,
      Type: node.kind.toUpperCase() + (!node.isScreen ? " source" : node.kind === "usb" ? " port" : " screen"),
      Source: node.pairing && sourceTitle(node.source),
      [node.kind === "usb" ? "USB ports" : "Screens"]: node.screens.map((screen) => screen.title).join(", "),
      Driver: node.driver_status?.detail !== node.trouble && plain(node.driver_status?.detail ?? ""),
      Media: node.media && plain(mediaText(node.media)),
      Revision: node.pairing?.version[0],
      Address: node.also_at ? node.address + " and " + node.also_at : node.address,
      Network: node.relay && `${node.subnet ?? "Another network"}, through the relay ${node.relay}`,
      Device: node.device && plain(node.device),
      Switcher: node.system,
      Fallback: node.showing && (node.playing ? "Showing " : "") + monitor.titleOf(node.showing),
      Key: node.key,
      "Last seen": (node.address || node.relay) && monitor.duration(node.age_ms) + " ago",
      Messages: (node.address || node.relay) && node.frames_per_s.toFixed(1) + " per second",
    });
  }

  // [title, what it affects]
  function describeGroup({ id, own, affected, isOutage }) {
    if (isOutage && own && !isCutOff(own)) {
      const nodes = [own, ...affected];
      const screens = nodes.filter((node) => node.isScreen);
      return [failedSwitcherTitle(own) || (own.address ? "Host " + own.address : "Host of " + own.title), deviceCountText(screens, nodes.length - screens.length)];
    }
    const several = isCutOff(own) ? count(affected.length, "more node") : deviceCountText(affected);
    const impact = affected.length > 1 ? several : affected[0]?.title;
    return [isCutOff(own) ? cutOffTitle({ own, affected }) : monitor.titleOf(id), impact];
  }

  function renderAttention() {
    const all = groupProblems(monitor.troubled());
    setText(attention.aside, all.length > 0 ? shareText(ATTENTION_MAX, all.length) : monitor.verdict().text);
    setRows(attention.list, all.slice(0, ATTENTION_MAX), ({ key }) => key, () => make("button", "monitor-row"), (row, group) => {
      const node = group.own ?? group.affected[0];
      const { severity, glyph: mark } = (node.look === "uncontrolled" && group.affected.find((other) => other.severity === "bad")) || node;
      const [title, impact] = describeGroup(group);
      setAttribute(row, "data-id", node.id);
      renderRow(row, severity, mark, title, `${node.word}: ${node.reason}${impact ? "\nAffected: " + impact : ""}`);
    });
  }

  // An acknowledgment ("applied") is no picture yet.
  function severityOfOutcome(outcome) {
    return outcome === "active" ? "good" : FAILED.includes(outcome) ? "waiting" : "neutral";
  }

  function renderSwitch(row, operation) {
    const { op, consumer, producer, outcome, sender, settled_ms: settled } = operation;
    const severity = severityOfOutcome(outcome);
    const source = !op ? "" : " \u2192 " + sourceTitle(producer);
    const account = sender && monitor.host.authorOf?.(operation);
    const who = account ? ", requested by " + nameText(account) : sender ? ` (${senderText(operation, monitor.titleOf)})` : "";
    renderRow(row, severity, SEVERITY_GLYPHS[severity], monitor.titleOf(consumer) + source,
      `${outcomeText(operation)} ${monitor.duration(settled)} ago${who}`);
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
  function describeEvent({ id, what, said, detail, no_network: isOurs }) {
    if (what === "operation" && !said) {
      return [severityOfOutcome(detail.outcome), outcomeText(detail) + (detail.op ? ": " + sourceTitle(detail.producer) : "")];
    }
    const words = eventText({ what, said, detail });
    const lacksOnlyAgent = ["peer-lost", "node-gone"].includes(what) && !said && monitor.nodes.get(id)?.device;
    return isOurs ? ["neutral", "State unknown: the monitoring host is offline"] : [lacksOnlyAgent ? "waiting" : EVENT_SEVERITIES.get(what) || "neutral", words];
  }

  function renderEvents(all) {
    setText(events.aside, all.length > 0 ? "" : "None");
    setRows(events.list, [...all].reverse(), (event) => event.event, () => make("li", "monitor-row"), (row, event) => {
      const [severity, text] = describeEvent(event);
      row.time ??= monitor.host.timeText(event.time);
      renderRow(row, severity, SEVERITY_GLYPHS[severity], event.sent_by ? senderText({ ...event, sender: event.id }, monitor.titleOf) : monitor.titleOf(event.id), row.time + " " + text);
    });
  }

  function renderMessages({ frames, network, key, build, up_ms: up }) {
    setText(messages.aside, `${frames.heard} in ${monitor.duration(up)}`);
    renderFacts(messages.list, {
      Group: `${network.group}:${network.port} on ${plain(network.interface)}`,
      Key: key || "None (open mode)",
      "Received by": `${build.program} ${build.version}`,
      ...Object.fromEntries(Object.entries(frames.drops).map(([word, number]) => [DROP_WORDS[word] || word, number])),
      "Senders with another key": (frames.other_keys ?? []).map(({ id, from }) => `${plain(id)} at ${from}`).sort(natural).join(", "),
      "Dropped by this host": frames.lost_before_reading,
      "Untracked nodes and switches": frames.not_kept,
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
    renderEvents(monitor.state.notable_events);
    renderMessages(monitor.state);
  };

  monitor.buildPanels = () => {
    const close = nest(make("button", "button icon monitor-close"), glyph("close"));
    close.setAttribute("aria-label", "Close");
    details.aside.replaceWith(close);
    details.list.before(deviceLink);
    events.list.tabIndex = 0; // it scrolls
    events.list.setAttribute("aria-label", "Recent events, newest first");
    messages.box.append(link("State as JSON", monitor.host.statePath), " ", link("Metrics", "metrics"));
    return nest(make("div", "monitor-panels"), ...[details, attention, switches, events, messages].map((one) => one.box));
  };
}
