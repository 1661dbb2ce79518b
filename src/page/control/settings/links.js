// links.js - the dialog with a tablet's sign-in link and, with the built-in CA, its certificate.

/** @returns {Promise<string | null>} the SHA-256 fingerprint of the server's CA certificate, or null if it offers none */
async function fetchAuthorityFingerprint() {
  const limit = new AbortController();
  const timer = setTimeout(() => limit.abort(), CALL_LIMIT_MS);
  try {
    const response = await fetch("authority.crt", { signal: limit.signal });
    if (!response.ok) {
      return null;
    }
    const der = Uint8Array.from(atob((await response.text()).replace(/-----.*-----/g, "")), (character) =>
      character.charCodeAt(0),
    );
    const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", der));
    return [...digest].map((byte) => byte.toString(16).toUpperCase().padStart(2, "0")).join(" ");
  } catch {
    return null; // the link is shown only once, so nothing may keep its dialog from opening
  } finally {
    clearTimeout(timer);
  }
}

/**
 * The download is unencrypted because the tablet does not trust the server yet.
 * @param {string} link
 * @param {string} fingerprint
 */
function authoritySection(link, fingerprint) {
  const address = `http://${new URL(link).hostname}:${new URL(link).port || 443}/authority.crt`;
  return nest(
    make("section", "link-step"),
    make("h3", "", "1. Install the certificate (once per tablet)"),
    qrPicture(address, "QR code of the certificate"),
    make("p", "link-text", address),
    make(
      "p",
      "",
      "iPad: install the profile in Settings, then turn it on under General > About > Certificate Trust Settings. " +
        'Android: search Settings for "CA certificate".',
    ),
    nest(make("p", "quiet"), "Check that its SHA-256 fingerprint is ", make("span", "fingerprint", fingerprint)),
  );
}

/** @param {string} address */
const isLoopbackAddress = (address) => /^(localhost|127\.[\d.]+|\[::1\])$/.test(new URL(address).hostname);

/** @returns {string} the web UI's origin inside the site */
const serversOrigin = () => model.surfaces.find(({ name }) => name === "http")?.origin ?? location.origin;

/** The page's own address is known to work, also behind a proxy; through an SSH tunnel the server knows better. */
function addressForOthers() {
  const isServersBetter = isLoopbackAddress(location.href) && !isLoopbackAddress(serversOrigin());
  return new URL(isServersBetter ? serversOrigin() : location.origin + location.pathname);
}

/** @type {(link: string, fingerprint: string | null) => (HTMLElement | string)[]} */
function linkSteps(link, fingerprint) {
  const warning =
    'A tablet cannot reach this address. Run "yoke control --start" on the server, then create a new link.';
  const signIn = nest(
    make("section", "link-step"),
    fingerprint ? make("h3", "", "2. Sign in") : "",
    isLoopbackAddress(link) ? make("p", "form-problem", warning) : "",
    ...linkParts(make("p", "link-text", link), "QR code of the sign-in link"),
    make(
      "p",
      "",
      "Scan the code to sign the tablet in permanently. The link is shown only once; treat it like a password. To test it here, use a private window.",
    ),
  );
  return [fingerprint ? authoritySection(link, fingerprint) : "", signIn];
}

/**
 * A first box offers each host that its certificate has. The page's port and path apply only to the page's own host.
 * @param {{name: string, token: string}} account
 */
async function showLink({ name, token }) {
  const address = addressForOthers();
  const fingerprint = location.protocol === "https:" ? await fetchAuthorityFingerprint() : null;
  const hosts = webHosts()
    .filter(({ certified }) => certified)
    .map(({ host }) => host);
  const choices = hosts.includes(address.hostname) ? hosts : [...hosts, address.hostname];
  const hintOf = (/** @type {string} */ host) =>
    !hosts.includes(host)
      ? "not in the certificate"
      : /^[\d.]+$/.test(host)
        ? "also for older Android"
        : "survives a new router";
  const select = selectOf(
    choices.map((host) => [host, `${plain(host)} (${hintOf(host)})`]),
    hosts.includes(location.hostname) ? location.hostname : choices[0],
  );
  const steps = make("div", "link-steps");
  function renderSteps() {
    const link = new URL(`#token=${token}`, select.value === address.hostname ? address : serversOrigin());
    link.hostname = select.value;
    steps.replaceChildren(...linkSteps(link.href, fingerprint));
  }
  select.addEventListener("change", renderSteps);
  renderSteps();
  openDialog("Sign-in link for " + nameText(name), [choices.length > 1 ? labelled("Link to", select) : "", steps]);
}
