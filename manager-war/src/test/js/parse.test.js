import assert from "node:assert/strict";
import { test } from "node:test";
import { LogParser, originOf } from "#ui/logs/parse.js";

const TIME = "2026-01-02T03:04:05.000000006Z";
const DETAILS = "com.docker.swarm.node.id=n1,com.docker.swarm.task.id=t1";
const LINE = { time: TIME, details: DETAILS, task: "t1", stream: 1, cut: 0, warning: false };

/** @param {string} text */
const raw = (text, details = DETAILS) => new TextEncoder().encode(`${TIME} ${details} ${text}\n`);

/** @param {number} stream @param {string} text */
function frame(stream, text, details = DETAILS) {
  const bytes = Uint8Array.of(stream, 0, 0, 0, 0, 0, 0, 0, ...raw(text, details));
  new DataView(bytes.buffer).setUint32(4, bytes.length - 8);
  return bytes;
}

test("frames give the same lines wherever the network splits them", () => {
  const bytes = Uint8Array.of(...frame(1, "grüß 🐝"), ...frame(2, "a\nb"));
  for (let at = 0; at <= bytes.length; at++) {
    const parser = new LogParser(true);
    const lines = [...parser.take(bytes.slice(0, at)), ...parser.take(bytes.slice(at))];
    assert.deepEqual(lines, [
      { ...LINE, text: "grüß 🐝" },
      { ...LINE, stream: 2, text: "a\nb" },
    ]);
  }
});

test("a terminal's line waits for its line break", () => {
  const parser = new LogParser(false);
  assert.deepEqual(parser.take(raw("one\r").slice(0, -1)), []);
  assert.deepEqual(parser.take(Uint8Array.of(10)), [{ ...LINE, text: "one" }]);
});

test("a terminal's line is what was drawn last, and any other line is as written", () => {
  for (const [written, drawn] of [
    ["\x1b[?25l\x1b]0;title\x07\x1b[2J\x1b[Hstarting", "starting"],
    ["\x1b[32m\x1b[Kready\x1b(B\x1b[m", "\x1b[32mready\x1b[m"],
    ["10%\r50%\x1b[1G100%\r\x1b[K\x1b[0m", "100%"],
    ["work |\b/\bdone", "work done"],
  ]) {
    assert.equal(new LogParser(false).take(raw(`${written}\r\r`))[0].text, drawn);
    assert.equal(new LogParser(true).take(frame(1, written))[0].text, written);
  }
});

test("a long line is cut between characters, and counts the bytes left out", () => {
  const text = "x".repeat(1999);
  assert.deepEqual(new LogParser(true).take(frame(1, `${text}🐝yz`)), [{ ...LINE, text, cut: 6 }]);
});

test("a line longer than the buffer leaves the next one whole", () => {
  const parser = new LogParser(true);
  assert.equal(parser.take(frame(1, "x".repeat(20_000)))[0].text.length, 2000);
  assert.deepEqual(parser.take(frame(1, "next")), [{ ...LINE, text: "next" }]);
});

test("only stderr carries the manager's warnings", () => {
  const text = "warning: incomplete logs: n2 is down";
  const parser = new LogParser(true);
  assert.deepEqual(parser.take(frame(1, text)), [{ ...LINE, text }]);
  assert.deepEqual(parser.take(frame(2, text)), [
    { ...LINE, stream: 2, text: "incomplete logs: n2 is down", warning: true },
  ]);
});

test("a search marks its warnings, so a task cannot print one", () => {
  const parser = new LogParser(true);
  const found = `${DETAILS},dev.waggle.node=host1,dev.waggle.replica=1`;
  assert.equal(parser.take(frame(2, "warning: incomplete logs: x", found))[0].warning, false);
  const [{ warning, text }] = parser.take(frame(2, "host3 is Down", "dev.waggle.warning=true"));
  assert.deepEqual([warning, text], [true, "host3 is Down"]);
});

test("a found line of a terminal shows what was drawn last", () => {
  const found = `${DETAILS},dev.waggle.replica=1`;
  assert.equal(new LogParser(true).take(frame(1, "10 %\rdone\r", found))[0].text, "done");
});

test("a found line is named after its slot, its run, or a global service's node", () => {
  const origin = (/** @type {string} */ replica) => {
    const details = `com.docker.swarm.service.name=web,dev.waggle.node=a%2Cb,dev.waggle.replica=${replica}`;
    return originOf({ ...LINE, text: "", task: "1abcdef", details });
  };
  assert.deepEqual(origin("1"), { service: "web", node: "a,b", name: "web.1", context: false });
  assert.equal(origin("run-1abc").name, "web.run-1abc");
  assert.equal(origin("1abc,dev.waggle.job=true").name, "web.1abc");
  assert.equal(origin("1abc").name, "web.a,b");
  assert.equal(origin("1,dev.waggle.context=true").context, true);
});
