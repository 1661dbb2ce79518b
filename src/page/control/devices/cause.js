// cause.js - what a device's panel says about a fault: the server's diagnosis, which is also that of `yoke why`.

/** @typedef {{severity: "red" | "amber" | "info", title: string, text: string, link?: NoticeLink}} Cause */

/**
 * The server's cause and remedy as two sentences. Advice in the device's own report is more exact than the general remedy.
 * @param {Device} device one with a verdict
 */
function diagnosisText(device) {
  const {
    since,
    verdict,
    diagnosis: { cause, remedy, presence, about_appliance: isAboutAppliance },
  } = device;
  const stated = isAboutAppliance ? `the ${applianceText(device)} ${cause}` : (cause ?? verdict.detail);
  const timed = verdict.uncontrolled
    ? verdict.detail + (since ? ` (since ${timeText(since)})` : "")
    : presence
      ? [presence === "gone" && "agent stopped", "last seen " + timeText(since), cause].filter(Boolean).join("; ")
      : since
        ? `${stated} (since ${timeText(since)})`
        : stated;
  return `${sentence(timed)} ${isServerClockWrong() && device.replaceable ? offlineAdvice() : sentence(remedy ?? verdict.remedy)}`;
}

/**
 * "Racing offline" or "Tennis: no signal"
 * @param {string} subject
 * @param {{label?: string, offline?: string}} fault
 */
const subjectFaultText = (subject, { label, offline }) =>
  offline ? subject + " offline" : `${subject}: ${label.replace(/^[A-Z](?=[a-z])/, (first) => first.toLowerCase())}`;

/**
 * A fault that a screen has from its source is explained by the source's own diagnosis, if this account sees it.
 * @param {Device} device
 * @returns {Omit<Cause, "severity">}
 */
function faultCause(device) {
  const source = device.verdict.node !== device.id && model.sources.get(device.verdict.node);
  const fault = source?.verdict
    ? subjectFaultText(deviceName(source), { ...source.verdict, ...source.diagnosis })
    : device.verdict.label;
  return {
    title:
      device.showing && device.playing
        ? `${fault}${source?.verdict && !source.diagnosis.offline ? ";" : ":"} showing ${sourceName(device.showing)}`
        : fault,
    text: source?.verdict ? `${deviceName(source)}: ${diagnosisText(source)}` : diagnosisText(device),
    link: source
      ? { text: "Go to " + deviceName(source), href: deviceHref(source.id) }
      : remedyLink(device, device.verdict.code),
  };
}

/**
 * @param {VideoWall} wall
 * @returns {Omit<Cause, "severity">}
 */
function wallCause(wall) {
  const faulty = membersOf(wall).find(faultOf);
  if (!faulty) {
    return (
      wallProblems().find(({ id }) => id === "wall " + wall.id) ?? {
        title: wallTrouble(wall) || wallState(wall).detail,
        text: "",
      }
    );
  }
  const { title, text, link } = faultCause(faulty);
  return {
    title: wallTrouble(wall) || title,
    text,
    link: link?.href ? link : { text: "Go to " + nameText(faulty.name), href: deviceHref(faulty.id) },
  };
}

/**
 * @param {Device} screen
 * @returns {Omit<Cause, "severity">}
 */
function deskCause(screen) {
  const { verdict } = screen.desk;
  const node = findDevice(verdict?.node);
  return {
    title: deskWords(screen).text,
    text: verdict
      ? `${sentence(verdict.detail)} ${sentence(verdict.remedy)}`
      : "Switch this screen again. If that computer's USB port is locked, unlock it first.",
    link: node && { text: "Go to " + deviceName(node), href: deviceHref(node.id) },
  };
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
    return {
      severity,
      title: "Removed from its host",
      text: `${device.box ? "" : 'Somebody ran "yoke remove". '}It stays listed until an admin replaces or removes it here.`,
    };
  }
  if (faultOf(device) && device.verdict) {
    return { severity, ...(boxReplacement.causeOf(device) ?? faultCause(device)) };
  }
  if (deskWords(device)?.isWarning) {
    return { severity, ...deskCause(device) };
  }
  const warnings = /** @type {(FaultyDevice["verdict"] & {report?: string})[]} */ (device.warnings);
  return warnings.length === 0
    ? null
    : {
        severity,
        title: fewText(warnings.map(({ label }) => label)),
        link: warnings.map(({ code }) => remedyLink(device, code)).find(Boolean),
        text: warnings
          .map(({ report, detail, remedy }) => (report ? sentence(report) : `${sentence(detail)} ${sentence(remedy)}`))
          .join("\n"),
      };
}
