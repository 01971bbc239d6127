import assert from "node:assert/strict";
import { test } from "node:test";
import { bound, paths, roundUp, stepsOf } from "#ui/usage/plot.js";

const at = (/** @type {string} */ time) => `2026-01-01T${time}Z`;

/** At 12:00:10. The first point has one task, the next two. @param {string[]} points @param {string[]} [marks] */
const steps = (points, marks = []) =>
  stepsOf(
    {
      StepSeconds: 30,
      Points: points.map((time, index) => ({ At: at(time), Tasks: index + 1 })),
      Marks: marks.map((time) => ({ At: at(time), Kind: "deploy", Text: time })),
    },
    at("12:00:10"),
  );

test("a step without a point stays empty, also the newest", () => {
  const tasks = steps(["11:58:29", "11:59:29"]).map(({ point }) => point?.Tasks);
  assert.deepEqual(tasks.slice(-4), [1, undefined, 2, undefined]);
});

test("the axis grows with what the leader has seen, up to an hour", () => {
  const lengths = [[], ["11:50:00"], ["11:49:30"], ["09:00:00"]].map((seen) => steps(seen).length);
  assert.deepEqual(lengths, [21, 21, 41, 121]);
});

test("a mark stands in its step, also in a gap or ahead of the clock", () => {
  const all = steps([], ["09:00:00", "11:59:59", "12:00:31"]);
  const placed = all.flatMap(({ marks }, index) => marks.map(({ Text }) => `${index} ${Text}`));
  assert.deepEqual(placed, ["19 11:59:59", "20 12:00:31"]);
});

test("no path crosses a gap, and 0 is no gap", () => {
  assert.deepEqual(paths([2, undefined, 0, 4], 4), {
    line: "M0 50L0.5 50H1M2 100L2.5 100L3.5 0H4",
    area: "M0 100V50L0.5 50H1V100ZM2 100V100L2.5 100L3.5 0H4V100Z",
    stairs: "M0 50H1M2 100H3V0H4",
  });
});

test("the top is round, and never below the peak", () => {
  assert.deepEqual(
    [1e9, 1.3e9, 8.1e9].map((most) => roundUp(most, 10)),
    [1e9, 1.6e9, 1e10],
  );
  assert.deepEqual(
    [512, 513, 800].map((most) => roundUp(most, 2)),
    [512, 768, 1024],
  );
});

test("a service's limit follows its tasks, and a node's does not", () => {
  const last = steps(["11:59:30", "12:00:00"]).slice(-3);
  assert.deepEqual(bound(last, 100, 2), [undefined, 50, 100]);
  assert.deepEqual(bound(last, 100), [100, 100, 100]);
});
