// model.js - what Monitoring makes of a state (docs/reference/monitoring-api.md). No document in here.
//
// On this page a stream and a frame are video. The frames of the protocol are called control messages.

const monitor = {
  host: null, // the page around it: see view.js
  state: null, // the last one that came
  isCurrent: false, // it is no leftover of a time before the server or the tab was away
  isDeaf: false, // this host cannot receive
  isUnsure: false, // a node that is not heard may be well
  nodes: new Map(), // by id, in the natural order of their titles; see describe()
  selected: null, // id of the node whose details are shown
};

{
  const SILENCE_MS = 6500; // every node that is there is heard within this time
  const SWITCH_MS = 5000; // so long a screen may wait for its picture without needing attention
  const DEAF_NOTES = ["network", "receiving"];
  const SILENCE_NOTES = ["silence", "wrong-key", "clock-behind"]; // why no node at all is heard
  const LOOKS = { // the first need attention, in this order; "bad" is no picture, and "waiting" is degraded
    error: { word: "Failed", glyph: "nopicture", severity: "bad", isTrouble: true },
    nosource: { word: "Source failed", glyph: "nopicture", severity: "bad", isTrouble: true },
    lost: { word: "Offline", glyph: "nopicture", severity: "bad", isTrouble: true },
    unheard: { word: "Offline", glyph: "nopicture", severity: "bad", isTrouble: true },
    pending: { word: "Waiting", glyph: "nopicture", severity: "bad", isTrouble: true },
    gone: { word: "Offline", glyph: "nopicture", severity: "bad", isTrouble: true },
    uncontrolled: { word: "Cannot be controlled", glyph: "warning", severity: "waiting", isTrouble: true },
    disturbed: { word: "Duplicate ID", glyph: "warning", severity: "waiting", isTrouble: true },
    caution: { glyph: "warning", severity: "waiting" },
    switching: { word: "Switching", glyph: "asked", severity: "neutral" },
    unknown: { word: "Unknown", glyph: "unknown", severity: "neutral" },
    off: { word: "Off", glyph: "power", severity: "neutral" },
    setoff: { word: "Off", glyph: "power", severity: "neutral" },
    idle: { word: "Idle", glyph: "idle", severity: "neutral" },
    active: { word: "Active", glyph: "done", severity: "good" },
  };
  let unsureUntil = 0;

  monitor.duration = (ms) => {
    const units = [[86400, "days"], [3600, "h"], [60, "min"]];
    const [seconds, unit] = units.find(([size]) => ms >= 2000 * size) || [1, "s"];
    return Math.floor(ms / 1000 / seconds) + " " + unit;
  };

  monitor.notes = () => (monitor.state?.notes || []).filter((note) => !monitor.host.showsNote(note))
    .map((note) => ({ ...note, isGrave: SILENCE_NOTES.includes(note.what) }));

  monitor.titleOf = (id) => monitor.nodes.get(id)?.title ?? monitor.host.titleOf(id) ?? plain(id);

  monitor.troubled = () => [...monitor.nodes.values()].filter((node) => node.isTrouble).sort((a, b) => a.rank - b.rank);

  // "No problems" only where that was seen.
  monitor.verdict = () => {
    const troubled = groupProblems(monitor.troubled()).length;
    if (troubled > 0) {
      return { text: count(troubled, "problem"), severity: monitor.troubled().some((node) => node.isScreen && node.severity === "bad") ? "bad" : "waiting" };
    }
    if (monitor.isUnsure || monitor.nodes.size === 0) {
      return { text: monitor.state.up_ms < SILENCE_MS ? "Discovering" : "Unknown", severity: "neutral" };
    }
    const [first] = ["caution", "switching"].flatMap((look) => [...monitor.nodes.values()].filter((node) => node.look === look));
    return first ? { text: first.word, severity: first.severity } : { text: "No problems", severity: "good" };
  };

  function lookOf(node, isSwitched) {
    if (monitor.isDeaf || (monitor.isUnsure && ["lost", "unheard"].includes(node.presence))) {
      return "unknown";
    }
    if (node.off) {
      return node.display === "off" ? "off" : "setoff";
    }
    if (node.verdict?.uncontrolled) {
      return "uncontrolled";
    }
    if (node.presence !== "live") {
      return node.presence;
    }
    if (node.verdict?.code === "device-offline") {
      return "lost";
    }
    if (node.verdict?.code === "source-failed") {
      return "nosource";
    }
    if (node.state === "pending" || node.state === "error") {
      return node.state === "pending" && isSwitched ? "switching" : node.state;
    }
    return node.verdict || node.also_at ? "disturbed" : node.caution ? "caution" : node.state;
  }

  function reasonOf(node) {
    if (node.presence === "unheard") {
      return node.verdict?.uncontrolled ? node.verdict.detail : "not seen on this network; check its power and network cable";
    }
    if (node.trouble || node.also_at) {
      return plain(node.trouble || `two hosts use this ID: ${node.address} and ${node.also_at}`);
    }
    return node.caution?.hint ?? (node.role === "consumer" ? plain(node.driver_status?.detail || "") : "");
  }

  function describe(node, isSwitched) {
    const look = lookOf(node, isSwitched);
    return {
      ...node, ...LOOKS[look], look,
      word: (LOOKS[look].isTrouble && node.verdict?.label) || LOOKS[look].word || node.caution.label,
      rank: Object.keys(LOOKS).indexOf(look),
      title: monitor.host.titleOf(node.id, node.name) || nameText(node.name || node.id),
      reason: reasonOf(node),
      isScreen: node.role === "consumer",
      source: node.pairing?.producer ?? null,
      screens: [], // that are switched to it
    };
  }

  // A screen on its fallback has a picture. A receiver that is tuned to a dead source has none, although it is active.
  function correctSeverity(screen) {
    const source = monitor.nodes.get(screen.source);
    if (screen.isTrouble && screen.showing && screen.presence === "live") {
      Object.assign(screen, { severity: "waiting", glyph: "warning" });
    } else if (screen.look === "disturbed" && screen.verdict?.node === source?.id && source?.severity === "bad") {
      Object.assign(screen, { severity: "bad", glyph: "nopicture" });
    }
  }

  // Adds the sources that only their screens name, and the devices that control knows from before its start.
  function withUnheard({ nodes, screens = [], sources = [] }) {
    const unheard = (role) => ({ id, kind, network, subnet, verdict, problem_group }) => ({ id, kind, network, subnet, verdict, problem_group, role, presence: "unheard" });
    const groups = new Map(nodes.map((node) => [node.verdict?.node, node.problem_group])); // by the node to check
    const named = nodes.map(({ pairing, kind }) => ({ id: pairing?.producer, kind, problem_group: groups.get(pairing?.producer) })).filter(({ id }) => id);
    const all = [...[...named, ...sources].map(unheard("producer")), ...screens.map(unheard("consumer")), ...nodes];
    return [...new Map(all.map((node) => [node.id, node])).values()]; // the last one of an id counts
  }

  monitor.handleState = (state) => {
    const hasNote = (words) => state.notes.some((note) => words.includes(note.what));
    const switched = new Set(state.operations.filter((one) => one.outcome === "applied" && one.settled_ms < SWITCH_MS)
      .map((one) => one.consumer));
    unsureUntil = hasNote([...DEAF_NOTES, ...SILENCE_NOTES]) ? performance.now() + SILENCE_MS : unsureUntil;
    monitor.state = state;
    monitor.isDeaf = hasNote(DEAF_NOTES);
    monitor.isUnsure = performance.now() < unsureUntil || state.up_ms < SILENCE_MS;
    const nodes = withUnheard(state).map((node) => describe(node, switched.has(node.id)));
    nodes.sort((a, b) => natural(a.title, b.title));
    for (const namesake of nodes.filter((node, i) => [nodes[i - 1]?.title, nodes[i + 1]?.title].includes(node.title))) {
      namesake.title += ` (${namesake.id})`;
    }
    monitor.nodes = new Map(nodes.map((node) => [node.id, node]));
    nodes.forEach((node) => monitor.nodes.get(node.source)?.screens.push(node));
    nodes.filter((node) => node.isScreen).forEach(correctSeverity);
  };
}
