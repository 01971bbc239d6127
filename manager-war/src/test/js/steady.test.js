import assert from "node:assert/strict";
import { test } from "node:test";
import { steady } from "#ui/parts/steady.js";

/** "a2" is row a with the value 2. @param {string} row */
const key = (row) => row[0];

test("rows behind all others appear at once", () => {
  assert.deepEqual(steady(["a1"], ["a2", "b1"], key), {
    rows: ["a2", "b1"],
    gone: new Set(),
    news: "",
  });
});

test("rows keep their places and get their newest values", () => {
  assert.deepEqual(steady(["a1", "b1"], ["b2", "a2"], key), {
    rows: ["a2", "b2"],
    gone: new Set(),
    news: "New order",
  });
});

test("a removed row stays, and a new one in front is held back", () => {
  assert.deepEqual(steady(["b1", "c1"], ["a1", "b1"], key), {
    rows: ["b1", "c1"],
    gone: new Set(["c"]),
    news: "1 new, 1 gone",
  });
});
