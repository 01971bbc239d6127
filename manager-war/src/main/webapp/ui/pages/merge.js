/** @param {unknown} value @returns {value is Record<string, unknown>} */
const isObject = (value) => typeof value === "object" && value !== null && !Array.isArray(value);

/**
 * Applies what somebody changed from `base` to `edited` to the `newest` version, field by field.
 * So an edit does not undo what others changed meanwhile. A list counts as one field.
 * @param {unknown} base @param {unknown} edited @param {unknown} newest @returns {unknown}
 */
export function merge(base, edited, newest) {
  if (JSON.stringify(base) === JSON.stringify(edited)) return newest;
  if (!isObject(base) || !isObject(edited) || !isObject(newest)) return edited;
  const names = new Set([...Object.keys(newest), ...Object.keys(edited)]);
  const fields = [...names].map((name) => [name, merge(base[name], edited[name], newest[name])]);
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined));
}
