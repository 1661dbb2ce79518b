// server.js - calls of the API, and the stream that keeps the model current (docs/reference/control-api.md).

const CALL_LIMIT_MS = 15000; // a switch waits 5 s for a screen, and as long for its follower
const LONG_CALL_LIMIT_MS = 30000 + CALL_LIMIT_MS; // on a large site, a check or a week takes up to 30 s, and edits wait for it
const SILENCE_LIMIT_MS = 7000; // the server sends a heartbeat every 2 s
const RECONNECT_MS = [250, 1000, 2000, 3000];

const server = {
  events: null, // the EventSource
  early: null, // its changes, while the state has not come yet
  heardAt: Date.now(), // by the wall clock, which goes on while a tablet sleeps
  databaseError: null, // if that is why the last attempt to connect or sign in has failed
  failures: 0,
  timer: 0,
};

// A URL cannot carry the names "." and "..", which earlier releases accepted. The server ignores the added blank.
const pathOf = (table, name) => `/${table}/${encodeURIComponent(/^\.\.?$/.test(name) ? name + " " : name)}`;

const noAnswer = () => ({ error: "no-answer", text: "the server is not responding" });

// Resolves to the answer, which has `error` and `text` when the call has failed. It never rejects.
// A body is sent as JSON, unless it is an ArrayBuffer.
async function api(method, path, body, limitMs = LONG_CALL_LIMIT_MS, { keepalive = false } = {}) {
  const limit = new AbortController();
  const timer = setTimeout(() => limit.abort(), limitMs);
  try {
    const response = await fetch("api/v1" + path, {
      method, keepalive, cache: "no-store", signal: limit.signal,
      ...(body instanceof ArrayBuffer ? { body, headers: { "Content-Type": "application/octet-stream" } }
        : body && { body: JSON.stringify(body), headers: { "Content-Type": "application/json" } }),
    });
    // Behind a proxy with a password of its own, "sign-in" has the status 403.
    const isSignedOut = response.status === 401 || (response.status === 403 && (await response.clone().json()).error === "sign-in");
    if (isSignedOut && path !== "/session") {
      server.databaseError = null;
      disconnect("signed-out");
      return { error: "sign-in", text: "your session has ended; sign in, and try again" };
    }
    const answer = await response.json();
    return response.ok ? answer : withFieldLabel({ error: "server", text: response.statusText, retryAfter: response.headers.get("Retry-After"), ...answer });
  } catch {
    return noAnswer();
  } finally {
    clearTimeout(timer);
  }
}

function noteDatabaseError(answer) {
  server.databaseError = answer.error === "database" ? answer : null;
  wantRender();
}

function disconnect(status) {
  clearTimeout(server.timer);
  server.events?.close();
  server.events = null;
  model.status = status;
  wantRender();
}

function loseServer() {
  disconnect("lost");
  server.timer = setTimeout(connect, RECONNECT_MS[Math.min(server.failures++, RECONNECT_MS.length - 1)]);
}

function expectServer(withinMs) {
  clearTimeout(server.timer);
  server.timer = setTimeout(loseServer, withinMs);
}

function handleMessage(message) {
  const change = JSON.parse(message.data);
  handleChange(change.what, change[change.what]);
}

function handleHeartbeat(message) {
  const heartbeat = JSON.parse(message.data);
  server.heardAt = Date.now();
  model.clockOffset = heartbeat.time - Date.now() / 1000;
  model.notes = heartbeat.notes;
  expectServer(SILENCE_LIMIT_MS);
  wantBatch();
}

// Also after the stream has failed: only a call tells whether the session has ended.
async function loadState(events) {
  const state = await api("GET", "/state", undefined, CALL_LIMIT_MS);
  const numberOf = (id) => Number(id.split("-")[1]);
  if (events !== server.events) {
    return;
  }
  noteDatabaseError(state);
  if (state.error || events.readyState !== EventSource.OPEN) {
    loseServer();
    return;
  }
  const newer = server.early.filter((message) => numberOf(message.lastEventId) > numberOf(state.event));
  Object.assign(server, { early: null, failures: 0, heardAt: Date.now() });
  model.status = "live";
  handleState(state);
  newer.forEach(handleMessage);
}

// The stream is opened before the state is fetched, so no change falls between them. A hidden, idle page has none.
function connect() {
  disconnect(model.status === "lost" ? "lost" : "connecting");
  if (document.hidden && !frame.activity) {
    return;
  }
  const events = new EventSource("api/v1/events");
  Object.assign(server, { events, early: [] });
  expectServer(server.failures ? CALL_LIMIT_MS : SILENCE_LIMIT_MS);
  events.addEventListener("open", () => loadState(events));
  events.addEventListener("change", (message) => server.early ? server.early.push(message) : handleMessage(message));
  events.addEventListener("beat", handleHeartbeat);
  events.addEventListener("missed", connect);
  events.addEventListener("error", () => {
    events.close();
    model.status = model.status === "live" ? "connecting" : model.status;
    wantRender();
    loadState(events);
  });
}

// Timers stand still while a device sleeps, and not every device hides the page for that.
function noticeSleep() {
  if (model.status === "live" && Date.now() - server.heardAt > 2 * SILENCE_LIMIT_MS) {
    connect();
  }
}
