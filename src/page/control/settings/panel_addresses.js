// panel_addresses.js - the fields for the addresses that may use the panel protocols, and the state of their ports.

const PANELS_ACCOUNT = "panels";
const PANEL_PROTOCOLS = [
  { name: "videohub", title: "Videohub protocol" },
  { name: "line", title: "Line protocol" },
];

/** @type {(protocol: {name: string, title: string}) => string} */
function panelPortText({ name, title }) {
  const { open, listen, why, configured } = model.surfaces.find((surface) => surface.name === name) ?? {};
  const state = open ? "open on " + listen.replace(/^0\.0\.0\.0:/, "port ") : why ? `closed (${plain(why)})` : "closed";
  const source = configured ? ` Set by ${name} in /etc/yoke/control.json, so these addresses do not apply to it.` : "";
  return `${title}: ${state}.${source}`;
}

/**
 * @param {{addresses?: string[]} | undefined} account undefined: saving creates it
 * @returns {{parts: HTMLElement[], read: () => string[]}}
 */
function panelAddressFields(account) {
  const field = Object.assign(make("textarea", "addresses-field"), {
    rows: 3,
    spellcheck: false,
    required: !account,
    placeholder: "10.0.9.21\n10.0.9.32/28",
    value: account?.addresses?.join("\n") ?? "",
  });
  return {
    parts: [
      make(
        "p",
        "form-warning",
        "The panel protocols have no password or encryption. " +
          "Any device at one of these addresses gets the role and rooms below.",
      ),
      labelled("Addresses", forMember("addresses", field)),
      make("p", "quiet", "One IPv4 address or range on each line. An empty list closes the ports."),
      nest(make("div"), ...PANEL_PROTOCOLS.map((protocol) => make("p", "", panelPortText(protocol)))),
    ],
    read: () => field.value.split(/[\s,;]+/).filter(Boolean),
  };
}
