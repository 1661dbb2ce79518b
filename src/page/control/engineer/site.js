// site.js - the Site part of Setup.

/** @param {string} name */
function saveSiteName(name) {
  return saveEdit(name ? `Renamed the site to ${nameText(name)}.` : "Reset the site to its default name.", () => api("PUT", "/site", { name }));
}

setupParts.push({
  step: 5,
  id: "site",
  title: "Site",
  summary: () => model.site.name ? "Name set" : "No name yet",
  hint: () => ["Name the site", "The name appears in the header and in the browser's title."],
  columns: ["Setting", "Value"],
  items: () => [{ id: "name" }],
  tools: {},
  cells() {
    const field = savingField(nameInput({ placeholder: "Unnamed" }), saveSiteName);
    field.setAttribute("aria-label", "Site name");
    return [make("b", "", "Name"), field];
  },
  update: (/** @type {HTMLElement[]} */ [, field]) => setField(field, model.site.name ?? ""),
});
