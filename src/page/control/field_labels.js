// field_labels.js - puts a field's label in place of the API's member at the start of an error.

/** The members whose label is not their own words, and those that a request can have in its path or not at all. */
const FIELD_LABELS = new Map([
  ["channels", "TV channels"],
  ["code", "Code"],
  ["date", "Date"],
  ["except", "Not on"],
  ["minutes", "Duration"],
  ["name", "Name"],
  ["old_password", "Current password"],
  ["panel", "Panel name"],
  ["reason", "Reason"],
  ["salvo", "Preset"],
  ["tv_channel", "Channel"],
  ["url", "URL"],
]);

/** @type {(value: unknown, member: string) => boolean} at any depth */
const hasMember = (value, member) =>
  Object.entries(value instanceof Object ? value : {}).some(
    ([key, inner]) => key === member || hasMember(inner, member),
  );

/**
 * "First day: ..." for "first_day: ...", and "Times: ..." for "changes[0].times: ...". An error can also begin with
 * a name or a host, which stays as it is. A dialog puts the label of a field from forMember() before `detail`.
 * @template {FormAnswer} Refusal
 * @param {Refusal} answer
 * @param {unknown} [body] of the request
 * @returns {Refusal}
 */
function withFieldLabel(answer, body) {
  const [, path, detail] = answer.text.match(/^([a-z][\w.[\]]*): (.*)$/s) ?? [];
  const members = path?.match(/[a-z]\w*/g) ?? [];
  const isMember = (/** @type {string} */ word) => FIELD_LABELS.has(word) || hasMember(body, word);
  if (!path || !(path === answer.field || members.every(isMember))) {
    return answer;
  }
  const member = members.pop();
  const label = FIELD_LABELS.get(member) ?? capitalised(member.replaceAll("_", " "));
  return { field: member, detail, ...answer, text: `${label}: ${detail}` };
}
