// While the pointer or the focus is in a list, its rows keep their places.

/**
 * Keeps the `shown` rows in place, each with its newest values or marked as gone. `news` summarizes
 * the deferred changes, and is "" if there are none.
 * @template R
 * @param {R[]} shown @param {R[]} newest @param {(row: R) => string} key
 */
export function steady(shown, newest, key) {
  // Rows appended at the end move no others, so they are shown at once.
  const inPlace = shown.every(
    (row, index) => index < newest.length && key(row) === key(newest[index]),
  );
  if (inPlace) return { rows: newest, gone: new Set(), news: "" };
  const byKey = new Map(newest.map((row) => [key(row), row]));
  const rows = shown.map((row) => byKey.get(key(row)) ?? row);
  const gone = new Set(shown.map(key).filter((name) => !byKey.has(name)));
  const added = newest.length - (shown.length - gone.size);
  const counts = [added && `${added} new`, gone.size && `${gone.size} gone`]
    .filter(Boolean)
    .join(", ");
  return { rows, gone, news: counts || "New order" };
}
