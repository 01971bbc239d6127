import assert from "node:assert/strict";
import { afterEach, test } from "node:test";
import { virtualTime } from "./browser.js";
import { closeUnusedFeeds, connection, followSwarm, view } from "#ui/live.js";
import { drawWith } from "#ui/redraw.js";

/** @type {{name: string, signal?: AbortSignal | null, respond: (response: Response) => void}[]} */
let requests = [];

/** @param {RequestInfo | URL} address @param {RequestInit} [init] */
globalThis.fetch = (address, { headers, signal } = {}) =>
  new Promise((respond, reject) => {
    const kind = new Headers(headers).has("Accept") ? "stream" : "get";
    requests.push({
      name: `${kind} ${String(address).replace("/waggle/v1/", "")}`,
      signal,
      respond,
    });
    signal?.addEventListener("abort", reject);
  });

const open = () => requests.filter(({ signal }) => !signal?.aborted).map(({ name }) => name);

/** One drawing, as app.js makes it. @template T @param {() => T} page */
function draw(page) {
  const drawn = page();
  followSwarm();
  closeUnusedFeeds();
  return drawn;
}

/** Draws two views of one path, and waits until each has its answer. */
async function twoAnswered() {
  // The past is read once, so no timer outlasts the test.
  location.hash = "#/services/web?at=1";
  const sources = draw(() => [view("tasks", { q: "a" }), view("tasks", { q: "b" })]);
  requests[0].respond(Response.json("first"));
  requests[1].respond(Response.json("second"));
  await new Promise((done) => drawWith(() => sources.every(({ data }) => data) && done(0)));
}

afterEach(() => {
  closeUnusedFeeds();
  requests = [];
  location.hash = "#/";
});

test("the first view of a drawing is its one stream", () => {
  draw(() => [view("nodes"), view("tasks")]);
  assert.deepEqual(open(), ["stream view/nodes", "get view/tasks"]);
});

test("the same calls in the same order open nothing new", () => {
  draw(() => [view("nodes"), view("tasks")]);
  draw(() => [view("nodes"), view("tasks"), view("tasks")]);
  assert.equal(requests.length, 2);
  assert.equal(open().length, 2);
});

test("another first call moves the stream", () => {
  draw(() => [view("nodes"), view("tasks")]);
  draw(() => [view("tasks"), view("nodes")]);
  assert.deepEqual(open(), ["stream view/tasks", "get view/nodes"]);
});

test("a page without a view closes the others, and follows the frame", () => {
  draw(() => view("nodes"));
  draw(() => {});
  assert.deepEqual(open(), ["stream view/frame"]);
});

test("the past is no stream", () => {
  location.hash = "#/nodes?at=1";
  draw(() => view("nodes"));
  assert.deepEqual(open(), ["get past/nodes?at=1", "stream view/frame"]);
});

test("a new filter shows the answer of the call in the same position meanwhile", async () => {
  await twoAnswered();
  const sources = draw(() => ["x", "y", "z"].map((q) => view("tasks", { q })));
  assert.deepEqual(
    sources.map(({ data, earlier }) => earlier && data),
    ["first", "second", false],
  );
});

test("another object's page inherits no answer", async () => {
  await twoAnswered();
  location.hash = "#/services/db?at=1";
  assert.equal(draw(() => view("tasks", { q: "x" })).data, undefined);
});

/** Answers the newest request with a stream and its first event. Returns its heartbeat. */
function answerStream() {
  const { respond, signal } = requests[requests.length - 1];
  let write = (/** @type {string} */ text) => void text;
  const body = new ReadableStream({
    start(stream) {
      write = (text) => void stream.enqueue(new TextEncoder().encode(text));
      signal?.addEventListener("abort", () => stream.error(signal.reason));
    },
  });
  respond(new Response(body));
  write("event: all\ndata: {}\n\n");
  return () => write(": alive\n\n");
}

test("a silent manager is lost, unless a new connection gets an answer", async () => {
  const pass = virtualTime();
  draw(() => view("nodes"));
  await pass(10);
  const beat = answerStream();
  for (let beats = 0; beats < 5; beats++) await pass(2).then(beat);
  assert.deepEqual([requests.length, connection.lostAt], [1, ""]);

  await pass(5);
  assert.deepEqual([requests.length, connection.lostAt], [2, ""]);
  answerStream();
  await pass(5);
  assert.equal(connection.lostAt, "");

  await pass(1);
  assert.ok(connection.lostAt);
  answerStream();
  await pass(1);
  assert.equal(connection.lostAt, "");
});
