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

test("a conflict is refused, and a list without names is one field", () => {
  assert.throws(() => merge({ a: [1, 1] }, { a: [2, 1] }, { a: [1, 3] }), /changed a while/);
  assert.throws(() => merge({ a: 1 }, {}, { a: 2 }), /changed a while/);
  assert.throws(() => merge({ a: 1 }, { a: 2 }, {}), /changed a while/);
});

test("the same change on both sides is no conflict, nor is a null that was not shown", () => {
  assert.deepEqual(merge({ a: 1, b: null }, { a: 2 }, { a: 2, b: 1 }), { a: 2, b: 1 });
});

test("both sides may begin the same object or list", () => {
  assert.deepEqual(merge({}, { in: { Env: ["A=1"] } }, { in: { Env: ["B=1"] } }), {
    in: { Env: ["B=1", "A=1"] },
  });
});
