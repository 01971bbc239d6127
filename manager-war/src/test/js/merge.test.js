import assert from "node:assert/strict";
import { test } from "node:test";
import { merge } from "#ui/pages/merge.js";

test("an edit keeps what others changed in other fields", () => {
  const merged = merge({ in: { a: 1, b: 1 } }, { in: { a: 2, b: 1 } }, { in: { a: 1, b: 3 } });
  assert.deepEqual(merged, { in: { a: 2, b: 3 } });
});

test("both sides may add and remove fields", () => {
  assert.deepEqual(merge({ a: 1, b: 1 }, { b: 1, c: 1 }, { a: 1, d: 1 }), { c: 1, d: 1 });
});

test("the edit wins a conflict, and a list is one field", () => {
  assert.deepEqual(merge({ a: [1, 1] }, { a: [2, 1] }, { a: [1, 3] }), { a: [2, 1] });
});
