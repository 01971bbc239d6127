import assert from "node:assert/strict";
import { test } from "node:test";
import "./browser.js";
import { sizeOf } from "#ui/pages/volumes.js";

/** @param {Partial<NonNullable<Parameters<typeof sizeOf>[0]["Size"]>>} size */
const shown = (size) =>
  sizeOf({ State: "present", Size: { CutShort: false, Measuring: false, ...size } })[0];

test("a size is a number only if a node has counted all files", () => {
  assert.equal(shown({ Bytes: 3 << 20 }), "3 MB");
  assert.equal(shown({ Bytes: 0, Measuring: true }), "0 B");
  assert.equal(shown({ Measuring: true }), "Measuring…");
  assert.equal(shown({ CutShort: true, Measuring: true }), "Timed out");
  assert.equal(shown({}), "Unknown");
});

test("an older node's data has an unknown size, and missing data has none", () => {
  assert.equal(sizeOf({ State: "present" })[0], "Unknown");
  assert.equal(sizeOf({ State: "gone" })[0], "–");
});
