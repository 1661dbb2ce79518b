// name_clash.js - what becomes of an upload whose name its source already has, or had.

/** @typedef {"replace" | "keep" | "cancel"} ClashChoice */

/**
 * @param {Upload} upload
 * @param {boolean} hasMore other uploads are waiting
 * @returns {Promise<{choice: ClashChoice, isForAll: boolean}>}
 */
function askAboutClash({ sourceId, file }, hasMore) {
  /** @type {ClashChoice} */
  let choice = "cancel";
  const forAll = checkbox();
  const text = `${sourceName(sourceId)} already has a file with this name, or someone is uploading one. Replacing deletes that file.`;
  const dialog = openDialog(
    `Replace ${nameText(file.name)}?`,
    [make("p", "", text), hasMore ? labelled("Do the same for the waiting uploads", forAll) : ""],
    "Keep both",
    () => ({ choice: (choice = "keep") }),
  );
  dialog.querySelector("form > .toolbar > :last-child").before(
    button(
      "Replace",
      () => {
        choice = "replace";
        dialog.close();
      },
      "danger",
    ),
  );
  return new Promise((resolve) => {
    dialog.addEventListener("close", () => resolve({ choice, isForAll: forAll.checked }));
  });
}

/**
 * The file as "image 2.jpg". An unfinished upload of its size keeps its name, so that it resumes.
 * @param {File} file
 * @param {Listing} listing
 */
function withFreeName(file, { files, uploads, lost = [] }) {
  const taken = new Set(
    [...files, ...lost, ...uploads.filter(({ bytes }) => bytes !== file.size)].map(({ name }) => name.normalize()),
  );
  for (let number = 2; ; number++) {
    const name = file.name.replace(/(\.[^.]*)?$/, ` ${number}$1`);
    if (!taken.has(name.normalize())) {
      return new File([file], name, { lastModified: file.lastModified });
    }
  }
}

/** @type {(name: string) => string} without the characters that Windows forbids */
const portableName = (name) => name.replace(/[\\/:*?"<>|]|[. ]$/g, "_");

/**
 * Gives a file the name of its stored or lost version, which a download or macOS may have spelled differently.
 * @param {File} file
 * @param {Partial<Listing>} listing
 */
function withKnownName(file, { files = [], lost = [] }) {
  const matches = [...files, ...lost].filter(({ name }) =>
    [name, portableName(name)].some((one) => one.normalize() === file.name.normalize()),
  );
  return matches.length === 1 && matches[0].name !== file.name
    ? new File([file], matches[0].name, { lastModified: file.lastModified })
    : file;
}
