// cause.js - what a device's panel says about a fault: the server's diagnosis, which is also that of `yoke why`.

/** @typedef {{severity: "red" | "amber" | "info", title: string, text: string, link?: {text: string, href: string}}} Cause */

/**
 * The server's cause and remedy, with a time in place of an age that would grow stale.
 * @param {Device} device one with a verdict
 */
function diagnosisText(device) {
  const { why, since, verdict: { detail, remedy } } = device;
  const [cause, ...advice] = (why === null || why === "offline" ? detail : why).split("; " + remedy);
  const timed = cause.replace(/last seen [^;]+ ago; last state: \w+/, () => "last seen " + timeText(since));
  const start = since && timed === cause ? ` It began ${timeText(since).replace(/^\d\d:/, "at $&")}.` : "";
  return `${sentence(timed + advice.join(""))}${start} ${isServerClockWrong() && device.replaceable ? offlineAdvice() : sentence(remedy)}`;
}

/**
 * "Racing offline" or "Tennis: no signal"
 * @param {string} subject
 * @param {string} label of a fault
 */
const subjectFaultText = (subject, label) => /offline$/i.test(label) ? subject + " offline" : `${subject}: ${label.replace(/^[A-Z](?=[a-z])/, (first) => first.toLowerCase())}`;

/**
 * A fault that a screen has from its source is explained by the source's own diagnosis, if this account sees it.
 * @param {Device} device
 * @returns {Omit<Cause, "severity">}
 */
function faultCause(device) {
  const source = device.verdict.node !== device.id && model.sources.get(device.verdict.node);
  const fault = source?.verdict ? subjectFaultText(deviceName(source), source.verdict.label) : device.verdict.label;
  return {
    title: device.showing ? `${fault}${fault.includes(":") ? ";" : ":"} showing ${sourceName(device.showing)}` : fault,
    text: diagnosisText(source?.verdict ? source : device),
    link: source ? { text: "Go to " + deviceName(source), href: deviceHref(source.id) } : undefined,
  };
}

/**
 * @param {VideoWall} wall
 * @returns {Omit<Cause, "severity">}
 */
function wallCause(wall) {
  const faulty = wallScreens(wall).find(faultOf);
  if (!faulty) {
    return wallProblems().find(({ id }) => id === "wall " + wall.id) ?? { title: wallTrouble(wall) || screenState(wallLead(wall)).detail, text: "" };
  }
  const { title, text, link } = faultCause(faulty);
  return { title: wallTrouble(wall) || title, text, link: link ?? { text: "Go to " + nameText(faulty.name), href: deviceHref(faulty.id) } };
}

/**
 * Null if there is nothing to explain. It has the device's colour, and none if the device is off or works.
 * @param {DeviceEntry} entry
 * @returns {Cause | null}
 */
function entryCause(entry) {
  const { device, wall, state } = entry;
  const severity = /** @type {Cause["severity"]} */ (entryHasProblem(entry) ? state.severity : "info");
  if (wall) {
    return entryHasProblem(entry) ? { severity, ...wallCause(wall) } : null;
  }
  if (device.removed) {
    return { severity, title: "Removed from its host", text: 'Somebody ran "yoke remove". It stays listed until an admin replaces or removes it here.' };
  }
  if (faultOf(device) && device.verdict) {
    return { severity, ...faultCause(device) };
  }
  const warnings = /** @type {FaultyDevice["verdict"][]} */ (device.warnings);
  return warnings.length === 0 ? null
    : { severity, title: fewText(warnings.map(({ label }) => label)), text: warnings.map(({ detail, remedy }) => `${sentence(detail)} ${sentence(remedy)}`).join("\n") };
}
