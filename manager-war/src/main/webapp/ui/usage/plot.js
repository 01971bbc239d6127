// The geometry of a chart: a column for each step, and heights from 0 at the top to 100.

/** @typedef {NonNullable<import("./source.js").ServiceUsage["Chart"]>} Chart */
/** @typedef {{at: number, point?: Chart["Points"][number], marks: Chart["Marks"]}} Step */

/** The axis lengths. A leader with only a few minutes of data gets a shorter axis. */
const SPANS_MS = [10, 20, 30, 60].map((minutes) => minutes * 60_000);

/** Every step up to now, also those without a point. @param {Chart} chart @param {string} now by the leader's clock @returns {Step[]} */
export function stepsOf({ StepSeconds, Points, Marks }, now) {
  const ms = StepSeconds * 1000;
  const step = (/** @type {string} */ at) => Math.floor(Date.parse(at) / ms);
  // The leader's steps are not aligned with the clock.
  const nearest = (/** @type {string} */ at) => Math.round(Date.parse(at) / ms);
  const last = Math.max(step(now), ...Points.map(({ At }) => nearest(At)));
  const seen = (last - nearest(Points[0]?.At ?? now)) * ms;
  const length = (SPANS_MS.find((span) => span >= seen) ?? Math.max(...SPANS_MS)) / ms + 1;
  const first = last - length + 1;
  /** @type {Step[]} */
  const steps = Array.from({ length }, (_, i) => ({ at: (first + i) * ms, marks: [] }));
  for (const point of Points) Object.assign(steps[nearest(point.At) - first] ?? {}, { point });
  for (const mark of Marks) steps[Math.min(last, step(mark.At)) - first]?.marks.push(mark);
  return steps;
}

/** Rounds up to an axis maximum whose half is also a round number. @param {number} max @param {2 | 10} base */
export function roundUp(max, base) {
  const unit = base ** Math.floor(Math.log(max) / Math.log(base));
  const factors = base === 2 ? [1, 1.5] : [1, 1.2, 1.6, 2, 3, 4, 6, 8];
  return unit * (factors.find((factor) => factor * unit >= max) ?? base);
}

/**
 * SVG paths through the values. None crosses a gap, and a lone value is as wide as its step.
 * @param {(number | undefined)[]} values @param {number} top
 */
export function paths(values, top) {
  const drawn = { line: "", area: "", stairs: "" };
  values.forEach((value, x) => {
    if (value === undefined) return;
    const y = Number((100 - (100 * value) / top).toFixed(1));
    const begins = values[x - 1] === undefined;
    const ends = values[x + 1] === undefined;
    const piece = `L${x + 0.5} ${y}${ends ? `H${x + 1}` : ""}`;
    drawn.line += `${begins ? `M${x} ${y}` : ""}${piece}`;
    drawn.area += `${begins ? `M${x} 100V${y}` : ""}${piece}${ends ? "V100Z" : ""}`;
    drawn.stairs += `${begins ? `M${x} ` : "V"}${y}H${x + 1}`;
  });
  return drawn;
}

/**
 * Returns a reservation or limit for each step. For a service it scales with the task count;
 * otherwise usage from before a scale-down would appear to exceed the limit.
 * @param {Step[]} steps @param {number} sum @param {number} [running] the tasks in a service's sum
 */
export const bound = (steps, sum, running) =>
  steps.map(({ point }) =>
    !running ? sum : point?.Tasks ? (sum / running) * point.Tasks : undefined,
  );
