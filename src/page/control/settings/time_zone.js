// time_zone.js - the field for the site's time zone.

const isTimeZoneFixed = () => Boolean(model.site.fixed?.includes("time_zone"));
const browserTimeZone = () => new Intl.DateTimeFormat().resolvedOptions().timeZone ?? "";

/**
 * @param {string} timeZone
 * @returns {string} such as "Sunday 14:05"; "" if the browser does not know the zone
 */
function timeIn(timeZone) {
  try {
    const now = new Date(serverNow() * 1000);
    const weekday = now.toLocaleDateString("en-GB", { timeZone, weekday: "long" });
    return `${weekday} ${clockText(now.toLocaleTimeString("en-GB", { timeZone, timeStyle: "short" }))}`;
  } catch {
    return "";
  }
}

/**
 * The zones by region. Each label begins with the city, so that typing finds it.
 * @param {string[]} more zones that the browser may not list
 * @returns {HTMLOptGroupElement[]}
 */
function timeZoneOptions(more) {
  const listed =
    /** @type {{supportedValuesOf?: (key: string) => string[]}} */ (Intl).supportedValuesOf?.("timeZone") ?? [];
  /** @type {Map<string, HTMLOptionElement[]>} */
  const regions = new Map();
  for (const zone of [...new Set([...listed, "UTC", ...more.filter(Boolean)])].sort()) {
    const [region, ...places] = (zone.includes("/") ? zone : "Other/" + zone).replaceAll("_", " ").split("/");
    regions.set(region, [...(regions.get(region) ?? []), new Option(places.reverse().join(", "), zone)]);
  }
  return [...regions].map(([label, options]) =>
    nest(Object.assign(make("optgroup"), { label }), ...options.sort((a, b) => natural(a.text, b.text))),
  );
}

/**
 * @param {string} value "" stands for the server's zone
 * @returns {{parts: HTMLElement[], select: HTMLSelectElement}}
 */
function timeZoneField(value) {
  const select = nest(
    make("select"),
    new Option("Same as the server", ""),
    ...timeZoneOptions([value, browserTimeZone()]),
  );
  const note = make("p", "quiet");
  const describe = () => {
    const now = select.value && timeIn(select.value);
    setText(
      note,
      select.disabled
        ? "Set by site.time_zone in /etc/yoke/control.json."
        : now
          ? `It is ${now} there.`
          : "Each browser then shows its own time.",
    );
  };
  Object.assign(select, { value, disabled: isTimeZoneFixed() });
  select.addEventListener("change", describe);
  describe();
  return { parts: [labelled("Time zone", select), note], select };
}
