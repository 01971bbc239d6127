import assert from "node:assert/strict";
import { test } from "node:test";
import { pieces } from "#ui/logs/ansi.js";

test("a look lasts until it is switched off or reset", () => {
  assert.deepEqual(pieces("a\x1b[1;31mb\x1b[22mc\x1b[md"), [
    { text: "a", classes: "" },
    { text: "b", classes: "bold ink-red" },
    { text: "c", classes: "ink-red" },
    { text: "d", classes: "" },
  ]);
});

test("each colour becomes the nearest hue, and a grey none", () => {
  for (const [codes, classes] of [
    ["92", "ink-green"],
    ["44", "on-blue"],
    ["105", "on-magenta"],
    ["30", ""],
    ["38;5;9", "ink-red"],
    ["38;5;51", "ink-cyan"],
    ["38;5;244", ""],
    ["48;2;250;240;10;4", "on-yellow underline"],
    ["38;2;120;125;130", ""],
  ]) {
    assert.deepEqual(pieces(`\x1b[${codes}mx`), [{ text: "x", classes }], codes);
  }
});

test("other escape sequences stay in the text", () => {
  assert.deepEqual(pieces("\x1b[2Jx"), [{ text: "\x1b[2Jx", classes: "" }]);
});
