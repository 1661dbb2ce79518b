// field_labels.js - puts a field's label in place of the API's member at the start of an error.

/** The members whose label is not their own words. */
const FIELD_LABELS = new Map([
  ["channels", "TV channels"],
  ["except", "Not on"],
  ["minutes", "Duration"],
  ["old_password", "Current password"],
  ["panel", "Panel name"],
  ["salvo", "Preset"],
  ["tv_channel", "Channel"],
  ["url", "URL"],
]);

/**
 * "First day: ..." for the field "first_day", and "Times: ..." for "changes[0].times". A dialog puts the label of a
 * field from forMember() before `detail` instead.
 * @template {FormAnswer} Failure
 * @param {Failure} failure an error or a log entry
 * @returns {Failure}
 */
function withFieldLabel(failure) {
  if (!failure.detail) {
    return failure;
  }
  const member = failure.field.match(/[a-z]\w*/g).pop();
  const label = FIELD_LABELS.get(member) ?? capitalised(member.replaceAll("_", " "));
  return { ...failure, text: `${label}: ${failure.detail}` };
}
