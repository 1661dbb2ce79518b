// playlist.js - the files of the source that the Content tab shows, as its box last listed them, and their edits.

/**
 * @typedef {{id: string, name: string, kind: "image" | "video", bytes: number, width: number, height: number,
 *   duration_ms: number | null, pages?: number | null, seconds: number | null, last_day: string | null, expired: boolean,
 *   first_day?: string | null, days?: string[] | null, hours?: string | null, paused?: boolean, plays_now?: boolean, next_local?: string | null}} ContentFile
 * @typedef {{from_local: string | null, until_local: string | null}} Gap
 * @typedef {{id: string, name: string, bytes: number, offset: number}} PartialFile
 * @typedef {{files: ContentFile[], uploads: PartialFile[], lost?: ContentFile[], gaps?: Gap[], revision: number, default_seconds?: number,
 *   free_bytes: number, total_bytes: number}} Listing
 */

/** @param {string} sourceId */
const contentHref = (sourceId) => "#content/" + encodeURIComponent(sourceId);

/** @returns {Device[]} */
const contentSources = () => sourceList().filter((/** @type {{content?: boolean}} */ source) => source.content);

/** @type {(sourceId: string, ...parts: string[]) => string} */
const contentPath = (sourceId, ...parts) => [pathOf("sources", sourceId), ...parts.map(encodeURIComponent)].join("/");

/**
 * "21.8 GB"
 * @param {number} bytes
 */
function bytesText(bytes) {
  const units = ["bytes", "kB", "MB", "GB", "TB"];
  const power = Math.min(Math.floor(Math.log10(Math.max(bytes, 1)) / 3), units.length - 1);
  return `${Number((bytes / 1000 ** power).toFixed(1))} ${units[power]}`;
}

/**
 * "1 min 20 s"
 * @param {number} seconds
 */
function runningTimeText(seconds) {
  const whole = Math.max(1, Math.round(seconds));
  const parts = [
    [Math.floor(whole / 3600), "h"],
    [Math.floor(whole / 60) % 60, "min"],
    [whole % 60, "s"],
  ];
  return parts
    .filter(([number]) => number)
    .slice(0, 2)
    .flat()
    .join(" ");
}

/**
 * A box that has lost its playlist lists the files that it finds, and knows only their size in bytes.
 * @param {ContentFile} file
 */
const isRecoveredFile = (file) => !file.width && !file.pages;

class Playlist {
  /** @param {string} sourceId */
  constructor(sourceId) {
    this.sourceId = sourceId;
    /** @type {Listing | null} */
    this.listing = null;
    /** Why the last load failed. */
    this.problem = "";
    /** @type {string[] | null} an order of IDs that is shown but not saved yet */
    this.order = null;
    /** Drags and unanswered edits. Nothing is loaded during one, so that the box can detect a conflict. */
    this.holds = 0;
    this.loads = 0;
  }

  get files() {
    const files = this.listing?.files ?? [];
    return this.order ? this.order.flatMap((id) => files.filter((file) => file.id === id)) : files;
  }

  /** True if the source is offline or has failed, or if the listing may be outdated. */
  get isDown() {
    return Boolean(this.problem) || ["unreached", "failed"].includes(model.sources.get(this.sourceId)?.look);
  }

  /** @param {ContentFile} file */
  secondsOf(file) {
    return file.kind === "video" ? file.duration_ms / 1000 : (file.seconds ?? this.listing.default_seconds);
  }

  async load() {
    const mine = ++this.loads;
    const answer = this.holds === 0 && (await api("GET", contentPath(this.sourceId, "files")));
    if (answer && mine === this.loads && this.holds === 0) {
      this.problem = answer.error ? sentence(answer.text) : "";
      this.listing = answer.error ? this.listing : answer;
      wantRender();
    }
  }

  hold() {
    this.holds++;
  }

  release() {
    if (--this.holds === 0) {
      this.order = null;
      this.load();
    }
    wantRender();
  }

  /**
   * @param {string} text for the toast
   * @param {() => Promise<any>} send
   */
  save(text, send) {
    this.hold();
    return saveEdit(text, async () => {
      const answer = await send();
      this.listing = answer.error ? this.listing : answer;
      this.release();
      return answer;
    });
  }

  /**
   * @param {ContentFile} file
   * @param {Partial<ContentFile>} change
   */
  edit({ id, name }, change) {
    return this.save(`Updated ${nameText(name)}.`, () => api("PUT", contentPath(this.sourceId, "files", id), change));
  }

  /**
   * @param {ContentFile} file
   * @param {boolean} paused
   */
  setPaused({ id, name }, paused) {
    return this.save(`${paused ? "Paused" : "Resumed"} ${nameText(name)}.`, () =>
      api("PUT", contentPath(this.sourceId, "files", id), { paused }),
    );
  }

  /** @param {ContentFile | PartialFile} file */
  remove({ id, name }) {
    return this.save(`Removed ${nameText(name)}.`, () => api("DELETE", contentPath(this.sourceId, "files", id)));
  }

  /** @param {ContentFile} file */
  indexOf(file) {
    return this.files.findIndex(({ id }) => id === file.id);
  }

  /**
   * Shows a file at another place, without saving.
   * @param {ContentFile} file
   * @param {number} index
   */
  move(file, index) {
    this.order = this.files.map(({ id }) => id).filter((id) => id !== file.id);
    this.order.splice(index, 0, file.id);
    wantRender();
  }

  /** @param {ContentFile} moved */
  saveOrder(moved) {
    const { order } = this;
    return this.save(`Moved ${nameText(moved.name)} to position ${this.indexOf(moved) + 1} of ${order.length}.`, () =>
      api("PUT", contentPath(this.sourceId, "files"), { revision: this.listing.revision, order }),
    );
  }
}
