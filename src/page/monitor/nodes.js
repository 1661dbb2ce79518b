// nodes.js - a card for each source and each screen. A few stand in two columns, with a line from each source to its
// screens; more than that fill rows. A switch moves no card.
{
  const LINKED_MAX = 10; // cards of one column
  const CARDS_MAX = 500;

  const find = Object.assign(make("input"), { id: "monitor-find", type: "search", placeholder: "Find a node", maxLength: 80 });
  const only = Object.assign(make("input"), { id: "monitor-only", type: "checkbox" });
  const leftOut = make("p", "quiet monitor-left-out");
  const board = make("div", "monitor-board");
  const sources = make("div", "monitor-cards");
  const screens = make("div", "monitor-cards");
  const screensHeading = make("h2");
  const links = draw("svg", { class: "monitor-links", preserveAspectRatio: "none", "aria-hidden": "true" });
  let tabStop = null; // id of the one card that Tab reaches

  const cards = () => [...sources.children, ...screens.children];

  // ---- cards

  // "Showing" is said only of what the screen has confirmed.
  function statusOf(node) {
    const isUsb = node.kind === "usb";
    if (!node.isScreen) {
      const users = count(node.screens.length, isUsb ? "USB port" : "screen");
      return node.look !== "active" ? node.word : node.screens.length > 0 ? "On " + users : "Not in use";
    }
    if (!node.source) {
      return node.look === "idle" ? "No source" : node.word;
    }
    const source = monitor.titleOf(node.source);
    if (node.off && node.look !== "unknown") {
      return `${node.word}\n${node.verdict?.label ?? "Source: " + source}`;
    }
    if (node.isTrouble && node.showing && node.presence === "live") {
      return `${node.word}\nFallback: ${monitor.titleOf(node.showing)}`;
    }
    if (node.isTrouble || node.look === "caution") {
      return `${node.word}\n${node.look === "pending" && node.verdict?.node === node.source ? "Waiting for" : "Set to"} ${source}`;
    }
    const verbs = { active: isUsb ? "Using" : "Showing", switching: "Switching to", idle: "Idle. Set to", unknown: "Last set to" };
    return verbs[node.look] + " " + source;
  }

  // The faults of an active node are warnings. The brief of unknown media is JSON.
  function remarkOf({ faults, media_brief: brief }) {
    return faults?.length > 0 ? count(faults.length, "warning") + ": see details" : /^[^{"]+$/.test(brief ?? "") ? plain(brief) : "";
  }

  function createCard(node) {
    const card = nest(make("button", "monitor-node"), make("bdi", "monitor-name"), make("span"), make("bdi", "monitor-why"));
    card.dataset.id = node.id;
    return card;
  }

  function updateCard(card, node) {
    const [name, status, why] = card.children;
    const selected = monitor.nodes.get(monitor.selected);
    setAttribute(card, "data-look", node.look);
    setAttribute(card, "data-severity", node.severity);
    setAttribute(card, "aria-pressed", node === selected);
    setAttribute(card, "tabindex", node.id === tabStop ? 0 : -1);
    setAttribute(card, "title", node.reason);
    card.classList.toggle("monitor-paired", node.source === selected?.id || node.id === selected?.source);
    setText(name, node.title);
    setParts(status, node.look + statusOf(node), () => [glyph(node.glyph), statusOf(node)]);
    setText(why, node.look === "active" ? remarkOf(node) : "");
  }

  // One unit is one row of cards.
  function renderLinks(left, right) {
    const rowOf = (column, id) => column.findIndex((node) => node.id === id) + 0.5;
    const rows = Math.max(left.length, right.length);
    setAttribute(links, "viewBox", `0 0 2 ${rows}`);
    setStyle(links, "--rows", rows);
    setRows(links, right.filter((node) => rowOf(left, node.source) > 0), (node) => node.id, () => draw("path", {}), (path, node) => {
      const [from, to] = [rowOf(left, node.source), rowOf(right, node.id)];
      setAttribute(path, "d", `M0 ${from}C1 ${from} 1 ${to} 2 ${to}`);
      setAttribute(path, "data-look", node.look);
      setAttribute(path, "data-severity", node.severity);
    });
  }

  // ---- all of them

  function isWanted(node) {
    const text = foldName(find.value);
    return (!only.checked || node.isTrouble) &&
      [node.id, node.title, node.address, node.source && monitor.titleOf(node.source)].some((one) => one && foldName(one).includes(text));
  }

  function leftOutText(wanted, all) {
    if (wanted > CARDS_MAX) {
      return `Showing ${CARDS_MAX} of ${wanted} nodes, problems first. Search to find the others.`;
    }
    return all === 0 ? "No nodes found yet. Nodes announce themselves every 2 s."
      : (wanted < all ? wanted + " of " : "") + count(all, "node");
  }

  monitor.renderNodes = () => {
    const wanted = [...monitor.nodes.values()].filter(isWanted);
    const kept = new Set([...wanted].sort((a, b) => a.rank - b.rank).slice(0, CARDS_MAX));
    const nodes = wanted.filter((node) => kept.has(node));
    const [left, right] = [false, true].map((isScreen) => nodes.filter((node) => node.isScreen === isScreen));
    tabStop = kept.has(monitor.nodes.get(tabStop)) ? tabStop : nodes[0]?.id;
    setRows(sources, left, (node) => node.id, createCard, updateCard);
    setText(screensHeading, right.some((node) => node.kind === "usb") ? "Screens and USB ports" : "Screens");
    setRows(screens, right, (node) => node.id, createCard, updateCard);
    if (board.classList.toggle("monitor-linked", Math.max(left.length, right.length) <= LINKED_MAX)) {
      renderLinks(left, right);
    }
    setText(leftOut, leftOutText(wanted.length, monitor.nodes.size));
  };

  function handleKey(event) {
    const next = ARROWS[event.key] ? buttonTowards(board, event.target, ARROWS[event.key])
      : { Home: cards()[0], End: cards().pop() }[event.key];
    if (next) {
      event.preventDefault();
      next.focus();
    }
  }

  monitor.buildNodes = () => {
    const tools = nest(make("div", "monitor-head"), leftOut, nest(make("div", "search"), glyph("search"), find), nest(make("label", "check"), only, "Problems only"));
    find.setAttribute("aria-label", "Find a node by name, ID, address or source");
    tools.addEventListener("input", monitor.renderNodes);
    board.addEventListener("keydown", handleKey);
    board.addEventListener("focusin", ({ target }) => {
      tabStop = target.dataset.id;
      cards().forEach((card) => setAttribute(card, "tabindex", card === target ? 0 : -1));
    });
    board.append(nest(make("div"), make("h2", "", "Sources"), sources), links, nest(make("div"), screensHeading, screens));
    return nest(make("div", "card monitor-nodes"), tools, board);
  };
}
