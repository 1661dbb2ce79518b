// alert_destinations.js - the rows of Settings > Alerts that set and test the webhook, mail and the heartbeat.

/**
 * @typedef {"webhook" | "mail" | "heartbeat"} AlertChannel
 * @typedef {{host: string, format: string, text_only: boolean}} AlertWebhook
 * @typedef {{host: string, port: number, tls: string, user: string | null, has_password: boolean, from: string, to: string[]}} AlertMail
 * @typedef {{webhook: AlertWebhook | null, mail: AlertMail | null, heartbeat: {host: string} | null, fixed: AlertChannel[]}} AlertDestinations
 * @typedef {(read: () => Members) => () => Promise<unknown>} SaveDestination takes the form's members, and returns the function that saves it
 */

const ALERT_TEST_LIMIT_MS = 30000; // the server gives up after 25 s
const WEBHOOK_FORMATS = {
  slack: "Slack",
  discord: "Discord",
  teams: "Microsoft Teams",
  ntfy: "ntfy",
  json: "JSON",
  text: "JSON, text only",
};

/** @param {AlertWebhook} webhook */
const webhookFormatOf = ({ format, text_only }) =>
  /** @type {keyof typeof WEBHOOK_FORMATS} */ (format === "json" && text_only ? "text" : format);

/** @param {{host: string} | null} saved */
function secretUrlField(saved) {
  const url = inputOf({
    inputMode: "url",
    autocapitalize: "off",
    spellcheck: false,
    required: !saved,
    placeholder: saved ? `Unchanged (${saved.host})` : "https://",
  });
  const hint = make("p", "quiet", "Copy the URL from the receiving service. It is a secret, so it is not shown again.");
  return { parts: [labelled("URL", url), hint], read: () => url.value.trim() || undefined };
}

/**
 * @param {AlertWebhook | null} saved
 * @param {SaveDestination} save
 */
function askForWebhook(saved, save) {
  const format = selectOf(Object.entries(WEBHOOK_FORMATS), saved ? webhookFormatOf(saved) : "slack");
  const url = secretUrlField(saved);
  openDialog(
    "Webhook",
    [labelled("Format", format), ...url.parts],
    "Save",
    save(() => ({
      url: url.read(),
      format: format.value === "text" ? "json" : format.value,
      text_only: format.value === "text",
    })),
  );
}

/**
 * @param {AlertMail | null} saved
 * @param {SaveDestination} save
 */
function askForMail(saved, save) {
  /** @type {(value: string | null | undefined, placeholder: string, required?: boolean) => HTMLInputElement} */
  const textInput = (value, placeholder, required = true) =>
    inputOf({ value: value ?? "", placeholder, required, autocapitalize: "off", spellcheck: false });
  const host = textInput(saved?.host, "smtp.example.com");
  const tls = selectOf(
    [
      ["starttls", "STARTTLS"],
      ["implicit", "SSL/TLS"],
    ],
    saved?.tls,
  );
  const port = inputOf({ type: "number", value: saved?.port ?? "", placeholder: "Default" });
  const user = textInput(saved?.user, "No login", false);
  const password = inputOf({
    type: "password",
    autocomplete: "new-password",
    placeholder: saved?.has_password ? "Unchanged" : "",
  });
  const from = textInput(saved?.from, "yoke@example.com");
  const to = textInput(saved?.to.join(", "), "owner@example.com, av@example.com");
  const pair = (/** @type {HTMLElement[]} */ ...fields) => nest(make("div", "field-row"), ...fields);
  const hint = saved?.has_password
    ? "If you change the server, port or encryption, enter the password again."
    : "Many providers require an app password.";
  tls.addEventListener("change", () => {
    port.value = "";
  });
  openDialog(
    "Mail",
    [
      labelled("Server name", host),
      pair(labelled("Encryption", tls), labelled("Port", port)),
      pair(labelled("User name", user), labelled("Password", password)),
      make("p", "quiet", hint),
      labelled("Sender", from),
      labelled("Recipients", to),
    ],
    "Save",
    save(() => ({
      host: host.value,
      tls: tls.value,
      port: port.value ? Number(port.value) : null,
      user: user.value.trim() || null,
      password: password.value || undefined,
      from: from.value,
      to: to.value
        .split(/[,;]/)
        .map((/** @type {string} */ address) => address.trim())
        .filter(Boolean),
    })),
  );
}

/**
 * @param {{host: string} | null} saved
 * @param {SaveDestination} save
 */
function askForHeartbeat(saved, save) {
  const url = secretUrlField(saved);
  const about = make(
    "p",
    "",
    "In Healthchecks.io, add a check with a period of 1 minute and a grace time of 10 minutes. In Uptime Kuma, add a Push monitor with an interval of 600 seconds.",
  );
  openDialog(
    "Heartbeat",
    [about, ...url.parts],
    "Save",
    save(() => ({ url: url.read() })),
  );
}

const DROPS_ALERTS = "Alerts that have not been delivered there yet are dropped.";
const ALERT_CHANNELS = {
  webhook: {
    title: "Webhook",
    noun: "the webhook",
    ask: askForWebhook,
    removal: DROPS_ALERTS,
    unset: "Not set. Posts to Slack, Discord, Teams, ntfy or another service.",
    describe: (/** @type {AlertWebhook} */ webhook) =>
      `${WEBHOOK_FORMATS[webhookFormatOf(webhook)]} \u00b7 ${webhook.host}`,
  },
  mail: {
    title: "Mail",
    noun: "the mail settings",
    ask: askForMail,
    removal: DROPS_ALERTS,
    unset: "Not set. Sends through your mail provider.",
    describe: (/** @type {AlertMail} */ mail) => `To ${fewText(mail.to)} \u00b7 ${mail.host}`,
  },
  heartbeat: {
    title: "Heartbeat",
    noun: "the heartbeat",
    ask: askForHeartbeat,
    removal: "The service will report this site as down, unless you pause its check.",
    unset: "Not set. Lets an outside service tell you when this site has no power or internet.",
    describe(/** @type {{host: string}} */ heartbeat) {
      const note = model.notes.find((/** @type {{what: string}} */ one) => one.what === "heartbeat");
      return `${note ? capitalised(plain(note.text)) : "Every minute"} \u00b7 ${heartbeat.host}`;
    },
  },
};

/**
 * `reload` fetches the destinations again after a change.
 * @param {() => Promise<void>} reload
 * @returns {{root: HTMLElement, render: (destinations: AlertDestinations, problem: string | null) => void}}
 */
function alertDestinationsSection(reload) {
  const notice = noticeBox();
  /** @type {AlertDestinations} */
  let saved = { webhook: null, mail: null, heartbeat: null, fixed: [] };
  /** @type {{severity: "info" | "amber", title: string, text?: string, isRunning?: boolean} | null} */
  let lastTest = null;
  /** @type {{channel: AlertChannel, destination: unknown} | null} a result is shown only while this is unchanged */
  let tested = null;

  addEventListener("hashchange", () => {
    tested = null;
  });

  /** @type {(channel: AlertChannel, verb: string, send: () => Promise<any>) => Promise<unknown>} */
  const save = (channel, verb, send) =>
    saveEdit(`${verb} ${ALERT_CHANNELS[channel].noun}.`, async () => {
      const answer = await send();
      tested = answer.error || (lastTest?.isRunning && tested?.channel !== channel) ? tested : null;
      await reload();
      return answer;
    });

  /**
   * A secret is not shown, so the place that it belongs to stands for it.
   * @param {AlertChannel} channel
   */
  function edit(channel) {
    const opened = saved[channel];
    /** @type {(destination: Members | null) => Members | null} */
    const valuesOf = (destination) =>
      destination?.host
        ? {
            ...destination,
            url: destination.host,
            password: `the one of ${destination.user ?? "nobody"} at ${destination.host}:${destination.port}`,
          }
        : null;
    ALERT_CHANNELS[channel].ask(/** @type {never} */ (opened), (read) => {
      const editsOf = trackEdits(read, valuesOf(opened));
      return () =>
        save(channel, "Saved", () =>
          changeRecord("/alerts/" + channel, (current) => editsOf(valuesOf(current)), saved[channel] ?? {}),
        );
    });
  }

  /** @param {AlertChannel} channel */
  async function test(channel) {
    const { title } = ALERT_CHANNELS[channel];
    tested = { channel, destination: saved[channel] };
    lastTest = {
      severity: "info",
      title: `${title}: sending a test\u2026`,
      text: "This can take 25 seconds.",
      isRunning: true,
    };
    wantRender();
    const answer = await api("POST", "/alerts/test", { channel }, ALERT_TEST_LIMIT_MS);
    lastTest = answer.delivered
      ? { severity: "info", title: `${title}: test sent`, text: sentence(answer.channels[0].text) }
      : { severity: "amber", title: `${title}: test failed`, text: sentence(answer.text) };
    await reload();
  }

  const rows = /** @type {AlertChannel[]} */ (Object.keys(ALERT_CHANNELS)).map((channel) =>
    alertDestinationRow(channel, {
      test: () => lastTest?.isRunning || test(channel),
      edit: () => edit(channel),
      remove: () =>
        openDialog(
          `Remove ${ALERT_CHANNELS[channel].noun}?`,
          [make("p", "", ALERT_CHANNELS[channel].removal)],
          "Remove",
          () => save(channel, "Removed", () => api("DELETE", "/alerts/" + channel)),
          "danger",
        ),
    }),
  );
  const result = nest(make("div", "alert-result"), notice);
  result.setAttribute("role", "status");

  return {
    root: settingsSection(
      "Where alerts go",
      "A message is sent when a problem lasts, and again when it has ended.",
      ...rows.map((row) => row.root),
      result,
    ),
    render(destinations, problem) {
      saved = destinations;
      rows.forEach((row) => row.render(destinations, !lastTest?.isRunning));
      if (lastTest?.isRunning || (tested && isSameValue(saved[tested.channel], tested.destination))) {
        setNotice(notice, lastTest.severity, lastTest.title, lastTest.text);
      } else if (saved.mail?.user && !saved.mail.has_password) {
        setNotice(notice, "amber", "Mail has no password", "No mail is sent until you enter it under Edit.");
      } else {
        setNotice(notice, "amber", problem ? "Delivery problem" : "", sentence(problem ?? ""));
      }
    },
  };
}

/**
 * @param {AlertChannel} channel
 * @param {{test: () => unknown, edit: () => unknown, remove: () => unknown}} actions
 * @returns {{root: HTMLElement, render: (destinations: AlertDestinations, canTest: boolean) => void}}
 */
function alertDestinationRow(channel, actions) {
  const { title, noun, unset, describe } = ALERT_CHANNELS[channel];
  const [test, edit] = [button("Test", actions.test), button("Add", actions.edit)];
  const remove = iconButton("trash", `Remove ${noun}`, actions.remove, "icon");
  const root = Object.assign(settingsRow(title, unset, test, edit, remove), { id: "alerts-" + channel });
  test.setAttribute("aria-label", `Test ${channel}`);
  return {
    root,
    render(destinations, canTest) {
      const [destination, isFixed] = [destinations[channel], destinations.fixed.includes(channel)];
      setRowHint(root, destination ? describe(/** @type {never} */ (destination)) : unset);
      setFixed(root, isFixed ? "alerts." + channel : null);
      setText(edit, destination ? "Edit" : "Add");
      setAttribute(edit, "aria-label", `${edit.textContent} ${channel}`);
      setHidden(edit, isFixed);
      setHidden(remove, isFixed || !destination);
      setHidden(test, !destination);
      setUsable(test, canTest);
    },
  };
}
