// alerts.js - the Alerts part of Settings: where alerts go, the open alerts, and silences.
{
  /**
   * @typedef {{id: string, summary: string, by: string, reason: string | null, until: number}} Silence
   * @typedef {{id: string, summary: string, since?: number, silence?: Silence}} AlertItem
   */

  const REFRESH_MS = 5000; // alerts have no events
  const DURATIONS = [
    ["60", "1 hour"],
    ["240", "4 hours"],
    ["720", "12 hours"],
    ["1440", "1 day"],
    ["10080", "7 days"],
    ["43200", "30 days"],
  ];

  /** @type {{configured: boolean, destinations: AlertDestinations, problem: string | null, alerts: {id: number, summary: string, since: number}[], silences: Silence[]}} */
  let status = {
    configured: false,
    destinations: { webhook: null, mail: null, heartbeat: null, fixed: [] },
    problem: null,
    alerts: [],
    silences: [],
  };
  let timer = 0;
  /** @type {ReturnType<typeof alertDestinationsSection>} */
  let destinations;

  async function load() {
    const answer = await api("GET", "/alerts");
    status = answer.error ? status : answer;
    clearTimeout(timer);
    timer = setTimeout(() => location.hash.startsWith("#setup") && model.status !== "signed-out" && load(), REFRESH_MS);
    wantRender();
  }

  /** @returns {AlertItem[]} */
  function items() {
    const silences = new Map(status.silences.map((silence) => [silence.id, silence]));
    const open = status.alerts.map(({ id, summary, since }) => ({
      id: String(id),
      summary,
      since,
      silence: silences.get(String(id)),
    }));
    open.forEach(({ id }) => silences.delete(id));
    return [
      ...open,
      ...[...silences.values()].map((silence) => ({ id: silence.id, summary: silence.summary, silence })),
    ];
  }

  /** @type {(text: string, method: string, id: string, body?: object) => Promise<unknown>} */
  const save = (text, method, id, body) =>
    saveEdit(text, async () => {
      const answer = await api(method, pathOf("silences", id), body);
      await load();
      return answer;
    });

  /**
   * Without an ID, the admin chooses a device.
   * @param {string} [id]
   */
  function askForSilence(id) {
    const devices = [
      ...idsOf(sourceList()).map((/** @type {string} */ one) => [one, sourceName(one)]),
      ...idsOf(screenList()).map((/** @type {string} */ one) => [one, screenName(one)]),
    ];
    if (!id && devices.length === 0) {
      say("Nothing to silence", "There are no devices yet.", "waiting");
      return;
    }
    const device = id ? null : selectOf(devices);
    const duration = selectOf(DURATIONS);
    const reason = inputOf({ maxLength: 200, placeholder: "Optional" });
    const subject = device
      ? labelled("Device", device)
      : make("p", "", sentence(items().find((item) => item.id === id)?.summary ?? ""));
    const hint = make("p", "quiet", "If the problem outlasts the silence, its alert is sent then.");
    openDialog(
      id ? "Silence this problem" : "Silence a device",
      [subject, labelled("For", duration), labelled("Reason", reason), hint],
      "Silence",
      () =>
        save(`Silenced for ${duration.selectedOptions[0].text}.`, "PUT", id ?? device.value, {
          minutes: Number(duration.value),
          reason: reason.value.trim(),
        }),
    );
  }

  const waits = savingField(switchInput(), (/** @type {boolean} */ isOn) =>
    saveEdit(isOn ? "Unused sources are ignored." : "Unused sources raise alerts.", () =>
      api("PUT", "/site", { wait_for_screen: isOn }),
    ),
  );
  const waitRow = settingsRow(
    "Ignore unused sources",
    "A source that is offline or has no signal counts only while a TV that is on shows it. For sources that are off at night.",
    waits,
  );

  setupParts.push({
    step: 8,
    id: "alerts",
    title: "Alerts",
    build(/** @type {HTMLElement} */ root) {
      destinations = alertDestinationsSection(load);
      nest(root, destinations.root, settingsSection("What raises an alert", "", waitRow));
    },
    render() {
      destinations.render(status.destinations, status.configured ? status.problem : null);
      setField(waits, Boolean(model.site.wait_for_screen));
      setFixed(waitRow, model.site.fixed?.includes("wait_for_screen") ? "alerts.wait_for_screen" : null);
    },
    hint: () =>
      !status.configured
        ? ["Alerts are off", "Add a webhook or mail to turn them on. The log records problems either way."]
        : [
            status.alerts.length > 0 ? count(status.alerts.length, "open alert") : "No open alerts",
            "Silence a problem that you know of, or a device before you work on it.",
          ],
    load,
    columns: ["Problem", "Since", "Silenced", ""],
    items,
    tools: { "Silence a device": askForSilence },
    cells: (/** @type {string} */ id) => [
      make("b"),
      make("span"),
      make("span"),
      nest(
        make("div", "toolbar"),
        button("Silence", () => askForSilence(id)),
        button("End silence", () => save("Ended the silence.", "DELETE", id)),
      ),
    ],
    /** @type {(cells: HTMLElement[], item: AlertItem) => void} */
    update([problem, began, silenced, actions], { summary, since, silence }) {
      setText(problem, capitalised(plain(summary)));
      setText(began, since ? timeText(since) : "");
      setText(
        silenced,
        silence
          ? `Until ${timeText(silence.until)}, by ${nameText(silence.by)}` +
              (silence.reason ? `: ${plain(silence.reason)}` : "")
          : "No",
      );
      setHidden(actions.lastChild, !silence);
    },
  });
}
