import "./browser.js";
import assert from "node:assert/strict";
import { test } from "node:test";
import { MAX_LINES } from "#ui/logs/lines.js";
import { wantedBy } from "#ui/logs/range.js";
import { LogSearch } from "#ui/logs/search.js";

/** The manager's clock, which is not the browser's. */
const DATE = "Thu, 08 Jan 2026 12:00:00 GMT";

/** @param {number} nanos @param {string} details @param {string} text */
function frame(nanos, details, text) {
  const time = `2026-01-08T11:59:59.${String(nanos).padStart(9, "0")}Z`;
  const bytes = new TextEncoder().encode(`\x01\0\0\0\0\0\0\0${time} ${details} ${text}\n`);
  new DataView(bytes.buffer).setUint32(4, bytes.length - 8);
  return bytes;
}

/** A line whose text is its time. @param {number} nanos */
const line = (nanos, slot = 1) =>
  frame(
    nanos,
    `com.docker.swarm.service.name=web,com.docker.swarm.task.id=t${slot},dev.waggle.node=h,dev.waggle.replica=${slot}`,
    String(nanos),
  );

/** @param {import("#ui/router.js").Query} query @param {"services" | "stacks"} kind */
const searching = (query, kind = "services") =>
  new LogSearch(wantedBy(query, { kind, name: "web", id: "s1" }), () => {});

/** Lets the search read these frames, and returns the query that it sent. @param {LogSearch} search @param {Uint8Array<ArrayBuffer>[]} frames */
async function answer(search, frames) {
  let sent = "";
  const headers = { Date: DATE, "Content-Type": "application/vnd.docker.multiplexed-stream" };
  globalThis.fetch = async (address) => {
    sent = String(address);
    return new Response(new Blob(frames), { headers });
  };
  await search.read(new AbortController().signal);
  return sent.split("?")[1] ?? "";
}

/** @param {LogSearch} search */
const texts = ({ lines }) => lines.all.map(({ text }) => text);

test("the nodes get the search and a stack's services", async () => {
  assert.equal(
    await answer(searching({ q: "a b", around: "3", service: "x,y" }, "stacks"), []),
    "grep=a+b&ignoreCase=1&before=3&after=3&tail=5001&service=x&service=y",
  );
  assert.equal(
    await answer(searching({ q: "A", case: "1", id: "t1" }), []),
    "grep=A&tail=5001&task=t1",
  );
});

test("an open range is followed by the manager's clock, and keeps its warning", async () => {
  const search = searching({ since: "all" });
  await answer(search, [line(1), line(3), frame(9, "dev.waggle.warning=true", "h2 is Down")]);
  const since = new URLSearchParams(await answer(search, [line(2, 2), line(3), line(4)])).get(
    "since",
  );
  assert.ok(Number(since) > 0 && Number(since) <= Date.parse(DATE) / 1000 - 10);
  assert.deepEqual(texts(search), ["1", "2", "3", "4"]);
  assert.deepEqual([search.state, ...search.warnings], ["open", "h2 is Down"]);
});

test("a range that has ended is read once", async () => {
  const search = searching({ until: "2026-01-08T11:00:00Z" });
  await answer(search, []);
  assert.equal(search.state, "complete");
});

test("of too many lines the last stay, and a chosen task's are not pushed out", async () => {
  const frames = Array.from({ length: 3 * MAX_LINES }, (_, nanos) => line(nanos, nanos ? 1 : 2));
  const [all, one] = [searching({ since: "all" }), searching({ since: "all", task: "web.2" })];
  await answer(all, frames);
  await answer(one, frames);
  assert.deepEqual(
    [texts(all).length, texts(all)[0], all.lines.trimmed],
    [MAX_LINES, "10000", true],
  );
  assert.deepEqual(
    [texts(one), one.lines.trimmed, one.names.all],
    [["0"], false, ["web.1", "web.2"]],
  );
});
