// A three-way merge of an edited spec with concurrent changes.

/** Lists that are merged entry by entry, by name. Any other list counts as one value. @type {Map<unknown, (entry: any) => string>} */
const NAMED = new Map([
  ["Env", (/** @type {any} */ entry) => `the variable ${String(entry).split("=")[0]}`],
  ["Constraints", (entry) => `the constraint on ${String(entry).split(/\s*[=!]=/)[0]}`],
  ["Ports", (entry) => `port ${entry?.TargetPort}/${entry?.Protocol}`],
]);

/** The API treats null as absent. @param {unknown} value */
export const withoutNulls = (value) => JSON.stringify(value, (_, one) => one ?? undefined, 2);

/** @param {unknown} a @param {unknown} b */
const same = (a, b) => withoutNulls(a) === withoutNulls(b);

/** @param {unknown[]} list @param {(entry: unknown) => string} nameOf */
function byName(list, nameOf) {
  const groups = new Map();
  for (const entry of list)
    groups.set(nameOf(entry), [...(groups.get(nameOf(entry)) ?? []), entry]);
  return groups;
}

/**
 * Applies what changed from `base` to `edited` to the `newest` version. Throws if both sides
 * changed the same thing in different ways.
 * @param {any} base @param {any} edited @param {any} newest @returns {any}
 */
export function merge(base, edited, newest, called = "the spec") {
  if (same(base, edited) || same(edited, newest)) return newest;
  if (same(base, newest)) return edited;
  const members = (/** @type {(side: any) => Map<string, unknown>} */ split) => {
    const [before, ours, theirs] = [split(base), split(edited), split(newest)];
    return [...new Set([...theirs.keys(), ...ours.keys()])]
      .map((name) => [name, merge(before.get(name), ours.get(name), theirs.get(name), name)])
      .filter(([, value]) => value !== undefined);
  };
  const sides = [base, edited, newest].filter((side) => side !== undefined && side !== null);
  const nameOf = NAMED.get(called);
  if (nameOf && sides.every(Array.isArray))
    return members((side) => byName(side ?? [], nameOf)).flatMap(([, entries]) => entries);
  if (sides.every((side) => Object.getPrototypeOf(side) === Object.prototype))
    return Object.fromEntries(members((side) => new Map(Object.entries(side ?? {}))));
  throw new Error(
    `Somebody else changed ${called} while you edited. Nothing was overwritten. Undo your change of it, or cancel and edit again.`,
  );
}
