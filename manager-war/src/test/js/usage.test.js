import assert from "node:assert/strict";
import { afterEach, test } from "node:test";
import "./browser.js";
import { closeUnusedFeeds, connection } from "#ui/live.js";
import { drawWith } from "#ui/redraw.js";
import { amount, cpus, MISSING, partial, size } from "#ui/usage/figures.js";
import { resourceOf } from "#ui/usage/hints.js";
import { usage } from "#ui/usage/source.js";

const { now } = Date;
let requests = 0;
let status = 200;

Object.assign(globalThis, {
  fetch: async () => Response.json({ At: String(++requests) }, { status }),
  // No second poll outlasts a test.
  setTimeout() {},
});

function draw() {
  const reading = usage({});
  closeUnusedFeeds();
  return reading;
}

const answered = () =>
  new Promise((done) => drawWith(() => (draw().data || draw().why) && done(0)));

afterEach(() => {
  drawWith(() => {});
  closeUnusedFeeds();
  [requests, status, Date.now, location.hash] = [0, 200, now, "#/"];
  Object.assign(connection, { paused: false, frame: undefined });
  Object.assign(document, { hidden: false });
});

test("an old answer is missing; a pause neither ages it nor brings it back", async () => {
  await answered();
  Date.now = () => now() + 30_000;
  const shown = [true, false, true].map((paused) => {
    connection.paused = paused;
    return !!draw().data;
  });
  assert.deepEqual(shown, [true, false, false]);
});

test("an error is named as the reason", async () => {
  status = 404;
  await answered();
  assert.match(draw().why, /^Usage is missing: /);
});

test("nothing is asked in the past, or without a leader", () => {
  location.hash = "#/nodes?at=1";
  assert.match(draw().why, /history/);
  location.hash = "#/nodes";
  Object.assign(connection, { frame: { Leaderless: {} } });
  assert.match(draw().why, /leader/);
  assert.equal(requests, 0);
});

test("a hidden tab does not poll", () => {
  Object.assign(document, { hidden: true });
  draw();
  assert.equal(requests, 0);
});

test("only 0 is shown as 0", () => {
  const shown = [undefined, 0, 1000, 254e6, 12.34e9].map((nano) => amount(cpus, nano));
  assert.deepEqual(shown, [MISSING, "0", "<0.01", "0.25", "12.3"]);
  assert.deepEqual([0, 1536, 200.4 * 2 ** 20].map(size), ["0 B", "1.5 KB", "200 MB"]);
});

test("a sum says what it lacks", () => {
  assert.equal(partial({ Running: 3, Measured: 2 }), "2 of 3 tasks measured");
  assert.equal(partial({ Running: 3, Measured: 3 }), "");
});

test("a hint is applied as docker would read it, or not at all", () => {
  const read = (/** @type {string} */ Option, /** @type {string} */ Value) =>
    resourceOf({ Option, Value });
  assert.deepEqual(read("--reserve-cpu", "0.07"), ["Reservations", { NanoCPUs: 7e7 }]);
  assert.deepEqual(read("--limit-memory", "1.5G"), ["Limits", { MemoryBytes: 1536 * 2 ** 20 }]);
  assert.equal(read("--limit-pids", "100"), undefined);
  assert.equal(read("--limit-memory", "much"), undefined);
});
