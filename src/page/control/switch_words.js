// switch_words.js - the results of switches, salvos and undo in words.

function changeText(line) {
  if (line.released) {
    return `${["waiting", "unanswered"].includes(line.outcome) ? "not responding, asked to release" : "released"} ${line.before ? sourceName(line.before) : "its source"}`;
  }
  return isTuning(line) ? tuningText(line) : isSettingResult(line) ? settingsText(line.set) : line.previous ? "previous source" : lineSourceName(line) + wallSuffix(line);
}

// The name of a wall alone would suggest one picture.
function splitSuffix(results) {
  const whole = results.filter((line) => line.outcome && line.source && !line.tile && !isSettingResult(line));
  return wallNamesText(whole.map((line) => line.screen)).names.length > 0 ? " (wall split)" : "";
}

// A line for each source: "All of Bar: Satellite 3\nTerrace TV 1: News"
function linesText(lines, textOf = changeText) {
  return [...groupBy(lines, textOf)].map(([text, group]) => `${screensText(group.map((line) => line.screen))}: ${text}${textOf === changeText ? splitSuffix(group) : ""}`).join("\n");
}

// Left out on purpose, such as a preset's volume for a screen that has none. This is not a failure.
const isSkipped = (line) => line.outcome === "skipped";
const skippedText = (line) => `skipped (${plain(line.text)})`;
const isApplied = (line) => !refusalText(line) && !isSkipped(line);

// Why a screen may not show what it has saved; otherwise undefined.
const doubtText = (line) => line.verdict?.node === line.screen ? line.verdict.label : line.unconfirmed && "Not confirmed by the device";

// The lines that were applied by a screen with a problem of its own, and those that were switched to a source with a fault.
const faultyLines = (lines) => lines.filter((line) => isApplied(line) && doubtText(line));
const darkLines = (lines) => lines.filter((line) => isApplied(line) && line.verdict && line.verdict.node !== line.screen && !isSettingResult(line));

// The lines that gave a source to a TV that stays off.
const unseenLines = (lines) => lines.filter((line) => isApplied(line) && line.off);

const awaitsDisk = (line) => line.outcome === "error" && model.screens.get(line.screen)?.verdict?.code === "usb-disk-busy";

const cautionedLines = (lines) => lines.filter((line) => isApplied(line) && line.caution);

// A line for each fault: "No signal: Sky 1, Sky 2"
function darkText(dark) {
  return [...groupBy(dark, (line) => line.verdict.label)].map(([label, group]) => `${label}: ${[...new Set(group.map(lineSourceName))].join(", ")}`).join("\n");
}

// Lists only the screens without a picture, so that the warning fits in the toast.
function darkOutcome(dark, done) {
  const [{ source, verdict, offline }] = dark;
  const sources = new Set(dark.map((line) => line.source)).size;
  const state = offline === "source" ? "is offline" : verdict.code === "no-signal" ? "has no signal" : "has a fault";
  return sources === 1
    ? { bold: verdict.label, text: `${linesText(dark)}\n${done}, but ${sourceName(source)} ${state}.`, severity: "bad" }
    : { bold: `${sources} sources not working`, text: linesText(dark), severity: "bad" };
}

// The heading for results of which some have failed. It counts screens, and sources before settings.
function failureHeading(lines, isUndo = false) {
  const isPortThatFollowed = (line) => (line.released || (line.follower && model.screens.get(line.screen)?.kind !== "hdmi")) && !refusalText(line);
  const routes = lines.filter((line) => !isSettingResult(line) && !isPortThatFollowed(line));
  const [counted, usualVerb] = routes.length > 0 ? [routes, "switched"] : [lines, "changed"];
  const verb = isUndo ? "undone" : usualVerb;
  const screens = [...groupBy(counted, (line) => line.screen).values()];
  const done = screens.filter((own) => !own.some(refusalText)).length;
  if (done === screens.length) {
    return `${capitalised(verb)}, but ${lines.filter(refusalText).every(isTuning) ? "a channel was not changed" : "not all settings applied"}`;
  }
  if (done === 0 && !lines.every(refusalText)) {
    return isUndo ? "Partly undone" : "Partly changed";
  }
  return done === 0 ? "Not " + verb : `${done} of ${screens.length} ${verb}`;
}

// A screen that is locked or offline is named once, not also for its settings.
function withoutRepeats(failed) {
  const routes = new Set(failed.filter((line) => !isSettingResult(line)).map((line) => line.screen + " " + line.outcome));
  return failed.filter((line) => !isSettingResult(line) || line.outcome === "refused" || !routes.has(line.screen + " " + line.outcome));
}

function offerPower(lines, power) {
  const ids = lines.map((line) => line.screen).filter((id) => model.screens.get(id)?.can.includes("power"));
  return ids.length > 0 ? { label: "Turn " + power, act: () => sendSettings(ids, { power }) } : undefined;
}

// A request that changed nothing has no undo step.
function isChange({ set, was, source, before, tile, before_tile: beforeTile }) {
  return set ? Boolean(was) && was.tv_channel !== null && Object.keys(set).some((key) => JSON.stringify(set[key]) !== JSON.stringify(was[key] ?? null))
    : source !== before || !isSameTile(tile, beforeTile);
}

const hasUndoStep = (lines) => lines.some((line) => (isApplied(line) || effectiveOutcome(line) === "waiting") && isChange(line));

// The agent of a receiver saves a switch before it finds out whether the device responds.
const isUnderWay = (line) => !isSettingResult(line) && ["saved", "pending"].includes(line.outcome) && Boolean(model.screens.get(line.screen)?.device);

const HEADING_MAX = 24; // characters that fit in the toast

// "Volume 40 on 3 screens"
function successHeading(lines) {
  const asked = directLines({ lines }).filter(isApplied);
  if (asked.length > 0 && asked.every(isTuning)) {
    return "Channel changed";
  }
  const changes = new Set(asked.map((line) => isSettingResult(line) ? settingsText(line.set) : lineSourceName(line)));
  const screens = screenCountText(asked.map((line) => line.screen));
  const isSetting = asked.every(isSettingResult);
  const change = isSetting ? capitalised([...changes].join()) : [...changes].join();
  const heading = `${change} ${/ o(n|ff)$/.test(change) ? "for" : "on"} ${screens}`;
  return changes.size === 1 && heading.length <= HEADING_MAX ? heading : `${screens} ${isSetting ? "changed" : "switched"}`;
}

// "1 of 9 screens" if some have skipped everything, or a message; otherwise undefined.
function skippedHeading(lines) {
  const screens = [...groupBy(lines.filter((line) => !isTuning(line)), (line) => line.screen).values()];
  const reached = screens.filter((own) => !own.every(isSkipped) && !own.some((line) => isSkipped(line) && line.set?.message));
  return reached.length < screens.length ? `${reached.length} of ${screenCountText(screens.map(([line]) => line.screen))}` : undefined;
}

// For a switch that has worked, but leaves nothing to watch; otherwise undefined.
function idleOutcome(lines, done) {
  const turnedOff = new Set(lines.filter((line) => line.set?.power === "off").map((line) => line.screen));
  const routes = lines.filter((line) => isApplied(line) && !isSettingResult(line) && !turnedOff.has(line.screen) && model.sources.has(line.source));
  const cautioned = cautionedLines(lines);
  const pauses = routes.map(({ source }) => pauseOf(model.sources.get(source)));
  const pause = pauses.find(Boolean);
  const paused = routes.filter((_, index) => pauses[index]?.code === pause?.code);
  if (cautioned.length > 0) {
    const [{ caution, source }] = cautioned;
    const wake = model.sources.get(source)?.tuned?.standby && { label: "Channel", act: () => askForChannel(source) };
    return cautioned.every((line) => line.caution.code === caution.code)
      ? { bold: caution.label, text: `${linesText(cautioned)}\n${caution.hint}.`, severity: "waiting", offer: wake }
      : { bold: "Not playing", text: linesText(cautioned, (line) => line.caution.label), severity: "waiting" };
  }
  return pause && { bold: pause.label, text: [pause.advice, linesText(paused), `${done}, but ${pause.cause}.`].filter(Boolean).join("\n"), severity: "waiting" };
}

// An undo cannot turn a TV off whose power had never been set, because its earlier state is not known.
function stillOnOutcome(lines) {
  const stillOn = lines.filter((line) => isApplied(line) && line.set?.power === null && line.was?.power === "on");
  const text = [linesText(stillOn, () => "still on"), linesText(lines.filter((line) => isApplied(line) && !stillOn.includes(line)))].join("\n").trim();
  const bold = stillOn.length === 1 ? "Undone, but TV stays on" : "Undone, but TVs stay on";
  return stillOn.length > 0 && { bold, text, severity: "waiting", offer: offerPower(stillOn, "off") };
}

/**
 * Words the result of a switch, wherever it was started.
 * @param {{lines: any[], title?: string, isUndo?: boolean}} result `title` is the heading if all has worked
 * @returns {{bold: string, text: string, severity: Severity, offer?: Offer}}
 */
function outcomeOf({ lines, title, isUndo }) {
  const done = isUndo ? "Undone" : lines.every(isSettingResult) ? "Saved" : "Switched";
  // The toast has room for the cause, but not also for the screens of a wall that it holds back.
  const failed = withoutRepeats(lines.filter(refusalText)).sort((a, b) => Boolean(a.blocked_by) - Boolean(b.blocked_by));
  const dark = darkLines(lines);
  const faulty = faultyLines(lines);
  const unseen = unseenLines(lines);
  const turnOn = isUndo ? undefined : offerPower(unseen, "on"); // it would take the place of Undo, under the finger
  // A missing picture matters more than a setting that was not applied.
  if (dark.length > 0 && failed.every(isSettingResult)) {
    return darkOutcome(dark, done);
  }
  // The server's sentence has the remedy last, where the toast would cut it off.
  if (failed.length > 0 && failed.every(awaitsDisk)) {
    return { bold: "Disk in use", text: `Close its files, or eject it where it is now. It then moves to ${screensText(failed.map((line) => line.screen))} by itself.`, severity: "bad" };
  }
  if (failed.length + faulty.length > 0) {
    const ids = faulty.map((line) => line.screen);
    const bold = failed.length > 0 ? failureHeading(lines, isUndo) : `${done}, but check ${faulty.every(isTuning) ? count(ids.length, "channel") : screenCountText(ids)}`;
    const texts = [linesText(failed, refusalText), darkText(dark), linesText(faulty, doubtText), linesText(unseen, () => done.toLowerCase() + ", but the TV is off")];
    return { bold, text: texts.filter(Boolean).join("\n"), severity: "bad", offer: turnOn };
  }
  if (unseen.length > 0) {
    const [bold, subject] = unseen.length === 1 ? ["TV off", "the TV is"] : [`${unseen.length} TVs off`, "the TVs are"];
    return { bold, text: `${linesText(unseen)}\n${done}, but ${subject} off.`, severity: "waiting", offer: turnOn };
  }
  const texts = [linesText(lines.filter(isApplied)), linesText(lines.filter(isSkipped), skippedText)].filter(Boolean);
  const shortfall = skippedHeading(lines);
  return (isUndo && stillOnOutcome(lines)) || idleOutcome(lines, done) || (shortfall
    ? { bold: shortfall, text: texts.reverse().join("\n"), severity: "waiting" }
    : { bold: title ?? successHeading(lines), text: texts.join("\n"), severity: "good" });
}
