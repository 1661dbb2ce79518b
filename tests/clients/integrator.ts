// What an integrator's program does with the generated client: node integrator.js URL TOKEN
// Each call throws if its request or its response does not match the document.
import { strict as assert } from "node:assert";
import { client } from "./api/client.gen";
import * as yoke from "./api/sdk.gen";
import type { Event } from "./api/types.gen";

const patient = { timeout_ms: 60000 };

async function data<T>(call: Promise<{ data?: T }>): Promise<NonNullable<T>> {
  const result = (await call).data;
  assert.ok(result);
  return result;
}

async function switchAndUndo(): Promise<void> {
  const first = await data(yoke.switch_({ body: { screens: ["tv"], source: "sat", ...patient } }));
  assert.ok(first.request !== null && first.request > 2 ** 31);
  assert.equal((await data(yoke.switch_({ body: { screens: ["tv"], source: null, dry: true } }))).request, null);
  const undone = await data(yoke.undo({ body: { request: first.request, ...patient } }));
  assert.deepEqual(undone.results.map((line) => [line.outcome, line.source]), [["saved", null]]);

  const message = { text: "Last orders", end: Math.round(Date.now() / 1000) + 600 };
  for (const rotate of [90, "180", null] as const) {
    const set = { power: "auto", volume: 40, rotate, message } as const;
    const { results } = await data(yoke.switch_({ body: { screens: ["tv"], set, ...patient } }));
    assert.equal(results[0].outcome, "saved");
  }
  const refused = await yoke.switch_({ body: { screens: ["seat"], source: "sat" }, throwOnError: false });
  assert.equal(refused.error?.error, "kind-mismatch");
}

async function editAndRead(): Promise<void> {
  const preset = { name: "Day / night" };
  await yoke.putSalvo({ path: preset, body: { lines: [{ screen: "*", source: "news" }], place: 2 ** 40 } });
  assert.equal((await data(yoke.runSalvo({ path: preset, body: patient }))).results.length, 2);
  await yoke.putSchedule({ path: { name: "open" }, body: { salvo: preset.name, days: ["mon"], times: ["10:00"], enabled: false } });
  await yoke.putWall({ path: { name: "Main" }, body: { layout: "1x2", screens: ["tv", "patio"] } });
  await yoke.lock({ body: { screens: ["patio"], minutes: 5 } });
  await yoke.putSilence({ path: { name: "sat" }, body: { minutes: 5 } });

  const state = await data(yoke.getState({ query: { all: "" } }));
  assert.deepEqual(state.screens.map((screen) => screen.off), [null, null, null]);
  assert.equal(state.salvos[0].place, 2 ** 40);
  for (const read of [yoke.getSchedules, yoke.getUpcoming, yoke.getWeek, yoke.getExceptions, yoke.getAlerts, yoke.getAccounts]) {
    await read();
  }
  assert.match(await data(yoke.getMetrics()), /^# TYPE yoke_/m);
  await yoke.unlock({ path: { screen: "patio" } });
}

async function pageThroughTheLog(): Promise<void> {
  const rows = [];
  for (let before: number | null | undefined; before !== null; ) {
    const page: { rows: unknown[]; before: number | null } = await data(yoke.getLog({ query: { limit: 3, problems: false, before } }));
    rows.push(...page.rows);
    before = page.before;
  }
  assert.match(JSON.stringify(rows), /"was":{[^}]*"power":null/);
}

/** Makes changes, and reads the stream from `after` until it has shown them. */
async function followEvents(after: string): Promise<void> {
  const stop = new AbortController();
  const onSseError = (error: unknown) => assert.fail(String(error));
  const { stream } = await yoke.getEvents({ query: { after }, signal: stop.signal, onSseError });
  const missing = new Set(["beat", "screen", "switch", "room"]);
  await yoke.switch_({ body: { screens: ["tv"], source: "sat", ...patient } });
  await yoke.putRoom({ path: { name: "Den" }, body: {} });
  for await (const item of stream) {
    const event = item as Event;
    missing.delete(event.type === "change" ? event.what : event.type);
    if (missing.size === 0) break;
  }
  stop.abort();
}

async function fetchPreview(): Promise<void> {
  let picture: Blob | undefined;
  while (!picture) picture = (await yoke.getPreview({ path: { id: "camera" }, throwOnError: false })).data;
  assert.equal(picture.type, "image/jpeg");
}

async function main(): Promise<void> {
  client.setConfig({ baseUrl: process.argv[2], auth: process.argv[3], throwOnError: true });
  await switchAndUndo();
  await editAndRead();
  await pageThroughTheLog();
  await fetchPreview();
  await followEvents((await data(yoke.getState())).event);
  console.log("done");
}

main().then(() => process.exit(0), (error) => {
  console.error(error);
  process.exit(1);
});
