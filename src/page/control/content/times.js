// times.js - when a file plays, and when none does. The box works that out; this file has the texts and the dialog.
const fileTimes = (() => {
  /** @param {string} day YYYY-MM-DD */
  const dayText = (day) =>
    new Date(day).toLocaleDateString("en-GB", { dateStyle: "medium", timeZone: "UTC" }).replaceAll(" ", "\u00a0");

  /**
   * One line for each limit.
   * @param {ContentFile} file
   */
  function lines({ first_day: first, last_day: last, days, hours, expired }) {
    return [
      days && daysText(days),
      hours?.split("-").map(clockText).join(" to "),
      first && "From " + dayText(first),
      last && `${expired ? "Ended" : "Until"} ${dayText(last)}`,
    ].filter(Boolean);
  }

  /**
   * Empty for a file that has ended, while all files play all day, and while the source is down.
   * @type {(playlist: Playlist, file: ContentFile) => string}
   */
  function stateText(playlist, file) {
    if (file.paused) {
      return "Paused";
    }
    if (
      file.expired ||
      playlist.isDown ||
      playlist.files.every((other) => other.plays_now && !other.days && !other.hours)
    ) {
      return "";
    }
    return file.plays_now
      ? "Plays now"
      : file.next_local
        ? "Next: " + localTimeText(file.next_local)
        : "Will not play again";
  }

  /**
   * What the screens lose with this file. Empty if another one plays at any time.
   * @type {(playlist: Playlist, file: ContentFile) => string}
   */
  function lossText(playlist, file) {
    const source = sourceName(playlist.sourceId);
    const others = playlist.files.filter((other) => other.id !== file.id && (other.plays_now || other.next_local));
    if (file.expired || (file.paused && others.length > 0)) {
      return "";
    }
    if (others.length === 0) {
      return `${source} will have nothing left to play.`;
    }
    if (!others.some((other) => other.plays_now)) {
      const [next] = others.map((other) => other.next_local).sort();
      return `${source} will have nothing to play until ${localTimeText(next)}.`;
    }
    return others.every(({ days, hours }) => days || hours)
      ? `${source} will play only at the other files' times.`
      : "";
  }

  /** @param {Gap} gap */
  const gapText = ({ from_local: from, until_local: until }) =>
    `${from ? localTimeText(from) : "now"} until ${localTimeText(until)}`;

  /** @type {(soon: HTMLElement, end: HTMLElement, listing: Listing | null) => void} */
  function renderGaps(soon, end, listing) {
    const gaps = listing?.files.length ? (listing.gaps ?? []) : [];
    const [next, last] = [gaps.find((gap) => gap.until_local), gaps.find((gap) => !gap.until_local)];
    setNotice(soon, "info", next && "Nothing plays from " + gapText(next), "Screens show their fallback, or black.");
    setNotice(
      end,
      "amber",
      last &&
        (last.from_local ? "Nothing will play from " + localTimeText(last.from_local) : "Nothing is left to play"),
      listing?.files.some(({ paused }) => paused)
        ? "Switch a paused file on, or add a file."
        : "Add a file, or set a later last day.",
    );
  }

  /** @param {ContentFile} file */
  function hoursFields(file) {
    const days = weekdayField(file.days);
    const [from, to] = [0, 1].map((index) => inputOf({ type: "time", value: file.hours?.split("-")[index] ?? "" }));
    return {
      first: forMember("first_day", inputOf({ type: "date", value: file.first_day ?? "", max: "9999-12-31" })),
      parts: [days.root, nest(make("div", "field-row"), labelled("From", from), labelled("To", to))],
      value: () => ({
        days: days.isAll() ? null : days.value(),
        hours: from.value || to.value ? `${from.value || "00:00"}-${to.value || "00:00"}` : null,
      }),
    };
  }

  /**
   * A dialog, because a date field reports changes while its year is half typed, which would end the file at once.
   * @type {(playlist: Playlist, file: ContentFile) => void}
   */
  function ask(playlist, file) {
    const last = forMember("last_day", inputOf({ type: "date", value: file.last_day ?? "", max: "9999-12-31" }));
    const more = hoursFields(file);
    const read = () => ({ last_day: last.value || null, first_day: more.first.value || null, ...more.value() });
    const editsOf = trackEdits(read, file);
    const clear = button("Clear all", () =>
      dialog.querySelectorAll("input").forEach((/** @type {HTMLInputElement} */ input) => {
        Object.assign(input, { checked: true, value: "" });
        input.dispatchEvent(new Event("input"));
      }),
    );
    const hint = "Empty fields set no limit. Hours that pass midnight belong to the day on which they begin.";
    const dialog = openDialog(
      "Times of " + nameText(file.name),
      [
        nest(make("div", "field-row"), labelled("First day", more.first), labelled("Last day", last)),
        ...more.parts,
        buttonRow(clear),
        make("p", "quiet", `${hint} ${timeZoneText()}`),
      ],
      "Save",
      async () => {
        await playlist.load();
        const edits = editsOf(playlist.files.find(({ id }) => id === file.id) ?? null);
        return edits.error
          ? edits
          : edits.days?.length === 0
            ? pageError("select at least one day")
            : playlist.edit(file, edits);
      },
    );
  }

  return { lines, stateText, lossText, gapText, renderGaps, ask };
})();
