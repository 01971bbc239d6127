import assert from "node:assert/strict";
import { test } from "node:test";
import { Lines } from "#ui/logs/lines.js";

/** @param {Lines} lines @param {string} all "a1" is a line of task a at time 1; task "w" warns */
function add(lines, all) {
  for (const [task, time] of all.split(" ")) {
    const rest = { details: "", stream: 1, text: "", cut: 0, name: "", hue: 0, plain: "" };
    lines.add({ ...rest, task, time, warning: task === "w" });
  }
  lines.trim();
  return lines.all.map(({ task, time }) => task + time).join(" ");
}

test("lines are ordered by time, and then by arrival", () => {
  assert.equal(add(new Lines(9), "b1 b3 a2 a3"), "b1 a2 b3 a3");
});

test("a resumed stream adds only what is new, also within one instant", () => {
  const lines = new Lines(9);
  add(lines, "a1 a2 a2");
  assert.equal(lines.resume(), "1");
  assert.equal(add(lines, "a1 b1 a2 a2 a2 a3"), "a1 b1 a2 a2 a2 a3");
});

test("the oldest lines make room, but a warning stays", () => {
  assert.equal(add(new Lines(2), "w1 a2 a3 a4"), "w1 a3 a4");
});

test("a repeated warning stands once", () => {
  assert.equal(add(new Lines(9), "w1 a2 w3"), "a2 w3");
});
